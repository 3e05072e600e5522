//! Rules for an adoption in progress, and for what a finished one has left: `adoption` and
//! `inherited-names`.

use serde_json::json;

use crate::ensemble::Observed;
use crate::ensemble::adoption::ADOPTED_BY;
use crate::ensemble::adoption::Phase;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::inheritance::Inheritance;
use crate::ensemble::observed::inheritance::InheritedRoute;
use crate::ensemble::observed::inheritance::retire_command;
use crate::ensemble::security::CLIENT;
use crate::ensemble::settings::access::TLS;
use crate::ensemble::suggestion::command;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;
use crate::text::text;

pub(super) const ADOPTION: Rule = Rule {
    id: "adoption",
    severity: Severity::Warning,
    fine: "no adoption is unfinished",
    sees: &[Source::Services],
    check: unfinished_adoption,
};

fn unfinished_adoption(seen: &Observed) -> Vec<Case> {
    if let Some(name) = seen.maker.as_ref().and_then(|it| it.adopted_by.as_ref()) {
        let fix = command!("kubectl zk adopt {} --name {}", seen.name, name);
        return vec![
            Case::new(format!("it is being adopted as ensemble {name}"))
                .with_severity(Severity::Info)
                .with_fix(fix),
        ];
    }
    let Some(adoption) = seen.unfinished_adoption() else {
        return Vec::from_iter(adopted_source(seen));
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
        .with_fix(adoption.command(&seen.name)),
    ]
}

/// Reports a source that was started again, in its own status and in its adopter's.
fn adopted_source(seen: &Observed) -> Option<Case> {
    let found = inheritance(seen)?;
    let (adopter, source) = (&found.adopter, found.source());
    let is_source = *adopter != seen.name;
    if !found.is_source_started {
        let case = Case::new(format!(
            "it was adopted as ensemble {adopter}, and its servers are stopped for good"
        ));
        let fix = command!("kubectl zk status {}", adopter);
        return is_source.then(|| case.with_severity(Severity::Info).with_fix(fix));
    }
    let subject = if is_source {
        format!("it was adopted as ensemble {adopter}, and")
    } else {
        format!("ensemble {}, which it adopted,", source.name)
    };
    let owner = source.owner.as_ref().map(|it| {
        format!(
            "; if {it} exists again, stop whatever creates it and the operator that runs it first"
        )
    });
    let what = format!(
        "{subject} was started again; writes that the old servers accept do not reach {adopter}{}",
        owner.unwrap_or_default()
    );
    Some(Case::new(Text::from(what) + caution(found)).with_fix(repair_command(found)))
}

fn inheritance(seen: &Observed) -> Option<&Inheritance> {
    seen.inspection.inheritance.known()?.as_deref()
}

/// Returns the clause that keeps a user from taking over a new ensemble with the source's names.
fn caution(found: &Inheritance) -> Text {
    if found.recreated.is_empty() {
        return Text::default();
    }
    let services: Vec<String> = found.routes.keys().cloned().collect();
    text!(
        "; the repair takes over {}, so if that is a new ensemble, run `{}` instead",
        found.recreated.join(", "),
        retire_command(&found.adopter, &services, true)
    )
}

/// `adopt` changes no object without the label, because it may belong to a new ensemble.
fn repair_command(found: &Inheritance) -> Text {
    let adopt = found.record.command(&found.adopter);
    if found.recreated.is_empty() {
        return adopt.into();
    }
    let label = command!("kubectl label")
        .args(&found.recreated)
        .args([format!("{ADOPTED_BY}={}", found.adopter)]);
    text!("{} && {}", label, adopt)
}

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, _| true,
    unknown_reason: |_, seen| {
        (seen.ensemble()?.adoption.is_some() && inheritance(seen).is_none())
            .then(|| "the adopted objects could not be listed".to_owned())
    },
};

pub(super) const INHERITED_NAMES: Rule = Rule {
    id: "inherited-names",
    severity: Severity::Info,
    fine: "no name is inherited from another ensemble",
    sees: &[Source::Intent, Source::Services],
    check: inherited_names,
};

/// Lists the inherited names, and reports those through which clients cannot work.
fn inherited_names(seen: &Observed) -> Vec<Case> {
    let (Some(ensemble), Some(found)) = (seen.ensemble(), inheritance(seen)) else {
        return Vec::new();
    };
    let source = found.source();
    let retire = |services: &[String]| retire_command(&seen.name, services, true);
    let mut cases = Vec::from_iter(vanished_names(seen, found));
    for (name, route) in &found.routes {
        let state = match route {
            InheritedRoute::ClientPort => continue,
            InheritedRoute::Elsewhere
                if source.services.get(name).is_some_and(|it| it.is_headless) =>
            {
                text!(
                    "no longer leads to its servers, because its selector, its DNS records or Service {} was changed or deleted{}",
                    seen.name.inherited_service(),
                    caution(found)
                )
            }
            InheritedRoute::Elsewhere => {
                text!("no longer leads to its servers{}", caution(found))
            }
            InheritedRoute::Deleted => text!(
                "was deleted; if that was meant, retire it with `{}`{}; otherwise, restore it",
                retire(std::slice::from_ref(name)),
                caution(found)
            ),
        };
        let case = Case::new(text!(
            "Service {name}, which it inherited from {}, {}",
            source.name,
            state
        ));
        cases.push(
            case.with_severity(Severity::Critical)
                .with_fix(repair_command(found)),
        );
    }
    let services = found.client_services();
    let names: Vec<String> = services
        .iter()
        .flat_map(|it| source.client_names(it))
        .collect();
    let names = names.join(", ");
    if !ensemble.security.tls.client_ports().contains(&CLIENT) {
        let case = Case::new(text!(
            "TLS mode only has closed the port to which these inherited names lead: {names}; if no client needs them, retire them with `{}`; otherwise, open the port again",
            retire(&services)
        ));
        let fix = seen.advice(&TLS.set("both").urgent());
        cases.extend(
            (!names.is_empty()).then(|| case.with_severity(Severity::Warning).with_fix(fix)),
        );
        return cases;
    }
    cases.extend(
        found
            .egress_policies
            .iter()
            .map(|it| stale_egress(seen, &source.name, it)),
    );
    if !names.is_empty() {
        cases.push(Case::new(format!(
            "it inherited these names from {}: {names}",
            source.name
        )));
    }
    cases.extend(found.copyable_records.iter().map(|it| {
        Case::new(format!(
            "Velero would copy the DNS records of Service {it}, which would lead the \
             clients in a restored namespace to these servers"
        ))
        .with_fix(found.record.command(&seen.name))
    }));
    cases.extend(found.notes.iter().copied().map(Case::new));
    cases
}

/// Reports deletions that may or may not have been meant.
fn vanished_names(seen: &Observed, found: &Inheritance) -> Option<Case> {
    if found.has_orphaned_alias {
        let alias = seen.name.inherited_service();
        let case = Case::new(format!(
            "the headless Service whose pod names led to Service {alias} was deleted, and no record has its name; create it again with the label {ADOPTED_BY}={}, or delete {alias} if no client uses those names",
            seen.name
        ));
        let fix = command!("kubectl delete service {}", alias);
        return Some(case.with_severity(Severity::Warning).with_fix(fix));
    }
    let services: Vec<String> = found.source().services.keys().cloned().collect();
    let mark = |is_retired| retire_command(&seen.name, &services, is_retired);
    found.is_presumed_retired.then(|| {
        Case::new(text!(
            "all inherited Services were deleted, and count as retired: {}; confirm that with \
             `{}`, or restore them",
            services.join(", "),
            mark(true)
        ))
        .with_fix(text!("{} && {}", mark(false), repair_command(found)))
    })
}

fn stale_egress(seen: &Observed, source: &str, policy: &str) -> Case {
    let servers = json!({"podSelector": {"matchLabels": labels::selector(&seen.name)}});
    let rule = json!({"to": [servers], "ports": [{"port": CLIENT.1}]});
    let patch = json!([{"op": "add", "path": "/spec/egress/-", "value": rule}]);
    let fix = command!(
        "kubectl patch networkpolicy {} --type json -p {}",
        policy,
        patch
    );
    Case::new(format!(
        "NetworkPolicy {policy} lets clients connect to the pods of {source}, but not to the \
         servers that replaced them"
    ))
    .with_severity(Severity::Warning)
    .with_fix(fix)
}

#[cfg(test)]
mod tests;
