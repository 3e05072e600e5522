//! Rules for an adoption in progress, and for the names that an ensemble inherited.

use crate::ensemble::Observed;
use crate::ensemble::adoption::ADOPTED_BY;
use crate::ensemble::adoption::Phase;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Fact;
use crate::health::finding::Severity;
use crate::health::finding::in_namespace;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(super) const ADOPTION: Rule = Rule {
    id: "adoption",
    severity: Severity::Warning,
    fine: "no adoption is unfinished",
    sees: &[Source::Services],
    check: unfinished_adoption,
};

fn unfinished_adoption(seen: &Observed) -> Vec<Case> {
    if let Some(name) = seen.maker.as_ref().and_then(|it| it.adopted_by.as_ref()) {
        let fix = in_namespace(
            seen,
            &format!("kubectl zk adopt {} --name {name}", seen.name),
        );
        return vec![
            Case::new(format!("it is being adopted as ensemble {name}"))
                .with_severity(Severity::Info)
                .with_fix(fix),
        ];
    }
    let Some(adoption) = seen.unfinished_adoption() else {
        return Vec::new();
    };
    let state = match adoption.phase {
        Phase::Undoing => "the adoption is being undone",
        Phase::Joining if !adoption.stopped.is_empty() => {
            "the old server is stopped, and clients have no server until the adoption continues or is undone with --undo"
        }
        Phase::Joining => "the old servers have all votes, and --undo is still possible",
        Phase::Detaching | Phase::MovingVotes => "the votes are moving to the new servers",
        Phase::StoppingSource => {
            "the new servers have all votes, and the old servers are being stopped"
        }
        _ => {
            "the old servers are stopped, and the new servers are getting their final ids and settings"
        }
    };
    let is_outage = adoption.can_undo() && !adoption.stopped.is_empty();
    let case = Case::new(format!(
        "it is adopting ensemble {}: {state}",
        adoption.source.name
    ));
    vec![
        case.with_severity(if is_outage {
            Severity::Critical
        } else {
            Severity::Warning
        })
        .with_fix(in_namespace(seen, &adoption.command(&seen.name))),
    ]
}

pub(super) const INHERITED_NAMES: Rule = Rule {
    id: "inherited-names",
    severity: Severity::Info,
    fine: "no name is inherited from another ensemble",
    sees: &[Source::Intent, Source::Services],
    check: inherited_names,
};

/// Lists the inherited names, and reports a Service that no longer leads to the servers.
fn inherited_names(seen: &Observed) -> Vec<Case> {
    let adoption = seen
        .ensemble()
        .and_then(|it| it.adoption.as_ref())
        .filter(|it| !it.is_in_progress());
    let (Some(adoption), Fact::Known(routes)) = (adoption, &seen.routes) else {
        return Vec::new();
    };
    let source = &adoption.source;
    let selects_servers = |name: &String| {
        routes
            .get(name)
            .is_some_and(|it| it.selector == labels::query(&labels::selector(&seen.name)))
    };
    let (mut cases, mut names): (Vec<Case>, Vec<String>) = (Vec::new(), Vec::new());
    for (name, service) in &source.services {
        let Some(route) = routes.get(name) else {
            continue;
        };
        let works = if service.is_headless {
            route.selector.contains(ADOPTED_BY) && selects_servers(&seen.name.inherited_service())
        } else {
            selects_servers(name)
        };
        if works {
            names.extend(source.client_names(name));
        } else {
            let case = Case::new(format!(
                "Service {name}, which it inherited from {}, no longer leads to its servers",
                source.name
            ));
            cases.push(
                case.with_severity(Severity::Critical)
                    .with_fix(in_namespace(seen, &adoption.command(&seen.name))),
            );
        }
    }
    cases.extend((!names.is_empty()).then(|| {
        Case::new(format!(
            "it inherited these names from {}: {}",
            source.name,
            names.join(", ")
        ))
    }));
    cases
}

#[cfg(test)]
mod tests;
