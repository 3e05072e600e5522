//! Rules for drift: external edits to an ensemble's objects, which may only take effect at the next
//! restart (`foreign-field`, `relabelled`), and unrelated objects that have its labels
//! (`stranger`). `config`, `image` and `removed_fields` have the rules for those edits.

pub(crate) mod config;
pub(super) mod image;
pub(crate) mod removed_fields;

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use jiff::Timestamp;

use crate::ensemble::ObjectRef;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::assumptions::Action;
use crate::ensemble::assumptions::violations;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::EditScope;
use crate::ensemble::observed::ExternalEdit;
use crate::ensemble::observed::StrayPod;
use crate::ensemble::observed::server_stage::Stage;
use crate::ensemble::suggestion::command;
use crate::health::checks::required_objects::is_idle;
use crate::health::checks::required_objects::is_settled;
use crate::health::checks::required_objects::reconcile_command;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;

pub(crate) const FOREIGN_FIELD: Rule = Rule {
    id: "foreign-field",
    severity: Severity::Warning,
    fine: "nobody else has set fields of its objects",
    sees: &[
        Source::Settled,
        Source::Sets,
        Source::Services,
        Source::Budgets,
    ],
    check: foreign_field,
};

/// Reports externally set fields of StatefulSets and Services.
fn foreign_field(seen: &Observed) -> Vec<Case> {
    if !is_settled(seen) {
        return harmful_edits(seen);
    }
    let told = seen.foreign.iter().filter(|it| it.part != EditScope::Value);
    let mut by_object: BTreeMap<(&str, &str), Vec<&ExternalEdit>> = BTreeMap::new();
    for field in told {
        by_object
            .entry((&field.by, &field.object))
            .or_default()
            .push(field);
    }
    let mut same: BTreeMap<(&str, Vec<&str>), Vec<&ExternalEdit>> = BTreeMap::new();
    for ((by, _), fields) in by_object {
        let names = fields.iter().map(|it| it.field.as_str()).collect();
        same.entry((by, names)).or_default().extend(fields);
    }
    let cases = same.into_iter().map(|((by, names), fields)| {
        escalate_service_edit(edit_case(by, &names, &fields), &fields, seen)
    });
    cases
        .map(|case| case.with_fix(reconcile_command(seen)))
        .chain(harmful_edits(seen))
        .collect()
}

/// Says what an edit will do when the servers are next restarted or stopped. A running change checks
/// its own steps.
fn harmful_edits(seen: &Observed) -> Vec<Case> {
    if !is_idle(seen) {
        return Vec::new();
    }
    foreseen_refusals(seen, &[Action::Mark, Action::Restart, Action::Stop])
}

/// Reports why a verb would refuse these actions. A missing StatefulSet or pod has a finding of its
/// own.
pub(super) fn foreseen_refusals(seen: &Observed, actions: &[Action]) -> Vec<Case> {
    let objects = &seen.objects;
    let members = seen
        .members
        .values()
        .filter(|it| it.workload.is_some() && it.pod.is_some());
    let actions = members.flat_map(|member| actions.iter().map(|it| (member.id, *it)));
    let cases = violations(seen, objects, &actions.collect())
        .into_iter()
        .map(|it| {
            Case::new(it.what)
                .about(it.servers)
                .with_fix(Text::join(it.cures, " && "))
        });
    cases.collect()
}

/// Escalates an edit of a peer or election Service to critical if all servers are looking for a
/// quorum. That edit is then the first one to revert.
fn escalate_service_edit(mut case: Case, fields: &[&ExternalEdit], seen: &Observed) -> Case {
    let services = |id: &ServerId| [seen.name.peer_service(*id), seen.name.election_service(*id)];
    let is_changed = |name: String| {
        fields
            .iter()
            .any(|it| it.object_ref() == Some(ObjectRef::new("service", &name)))
    };
    let all_look = seen.members.values().all(|it| it.stage() == Stage::Looking);
    if !all_look || !seen.members.keys().flat_map(services).any(is_changed) {
        return case;
    }
    case.what += ": this may be why the servers have no quorum";
    case.with_severity(Severity::Critical)
}

/// Builds one case for the fields that a field manager set identically in one or more objects.
fn edit_case(by: &str, names: &[&str], fields: &[&ExternalEdit]) -> Case {
    let objects: BTreeSet<&str> = fields.iter().map(|it| it.object.as_str()).collect();
    let servers: BTreeSet<ServerId> = fields.iter().filter_map(|it| it.server).collect();
    let last = fields.iter().filter_map(|it| it.since).max();
    let last = last.and_then(|last| Timestamp::from_second(last).ok());
    let when = last.map_or_else(String::new, |when| format!(", last at {when}"));
    let (names, objects) = (names.join(", "), Vec::from_iter(objects).join(", "));
    let what = format!("{by} set {names} of {objects}{when}, outside the ensemble's own settings");
    Case::new(what).about(servers)
}

pub(super) const STRANGER: Rule = Rule {
    id: "stranger",
    severity: Severity::Warning,
    fine: "no other pod has the ensemble's labels",
    sees: &[Source::Intent],
    check: unrelated_pods,
};

/// Reports unrelated pods that have the ensemble's labels.
fn unrelated_pods(seen: &Observed) -> Vec<Case> {
    let ours = seen.strangers.iter().filter(|_| seen.is_managed());
    let case = |stranger: &StrayPod| {
        let StrayPod { pod, owner } = stranger;
        let of = owner.as_ref().map(|owner| format!(" (of {owner})"));
        let what = format!(
            "pod {pod}{} has the ensemble's labels, but is not one of its servers: Service {} and the disruption budget count it as one",
            of.unwrap_or_default(),
            seen.name.client_service(),
        );
        // A workload's own selectors may need the label, and an edit restarts its pods.
        let (what, fix) = match owner {
            Some(_) => (
                format!(
                    "{what}; ask its owner to change the label {}",
                    labels::INSTANCE
                ),
                command!("kubectl describe pod {}", pod),
            ),
            None => (
                what,
                command!("kubectl label pod {} {}-", pod, labels::INSTANCE),
            ),
        };
        Case::new(what).with_fix(fix)
    };
    ours.map(case).chain(lookalikes(seen)).collect()
}

/// Lists the other objects with the ensemble's labels, which do no harm by themselves.
fn lookalikes(seen: &Observed) -> Option<Case> {
    let objects = Some(&seen.objects.lookalikes).filter(|it| !it.is_empty())?;
    let what = format!(
        "copies or leftovers have the ensemble's labels, and no command changes or deletes them: {}",
        objects.join(", ")
    );
    let fix = command!("kubectl get").args(objects);
    Some(Case::new(what).with_fix(fix).with_severity(Severity::Info))
}

pub(super) const RELABELLED: Rule = Rule {
    id: "relabelled",
    severity: Severity::Warning,
    fine: "every object has the ensemble's label",
    sees: &[Source::Sets, Source::Services, Source::Intent],
    check: relabelled,
};

/// Reports objects whose instance label was changed or removed, so that selectors miss them.
fn relabelled(seen: &Observed) -> Vec<Case> {
    let labels: BTreeSet<&str> = seen.relabelled.iter().map(|it| it.label.as_str()).collect();
    let Some(back) = seen.relabel_command() else {
        return Vec::new();
    };
    let told = |label: &str| match label {
        "" => "removed".to_owned(),
        label => format!("set to {label}"),
    };
    let (key, count) = (labels::INSTANCE, seen.relabelled.len());
    let how: Vec<String> = labels.into_iter().map(told).collect();
    let what = format!(
        "the label {key} of {count} of its objects was {}: what selects by labels does not find them",
        how.join(" or ")
    );
    vec![Case::new(what).with_fix(back)]
}

#[cfg(test)]
mod tests;
