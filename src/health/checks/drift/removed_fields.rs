//! The rule `removed-field`, for fields removed from a server's StatefulSet. Kubernetes does not
//! record who removed a field.

use std::collections::BTreeMap;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::health::checks::required_objects::is_idle;
use crate::health::checks::required_objects::reconcile_command;
use crate::health::declaration::Change;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(crate) const REMOVED_FIELD: Rule = Rule {
    id: "removed-field",
    severity: Severity::Warning,
    fine: "its pod templates have what the servers need",
    sees: &[Source::Settled, Source::Sets],
    check: removed_field,
};

/// Reports pod templates that lack a field required for the next start.
fn removed_field(seen: &Observed) -> Vec<Case> {
    let mut same: BTreeMap<String, Vec<ServerId>> = BTreeMap::new();
    for member in seen.members.values().filter(|_| is_idle(seen)) {
        if let Some(set) = member.workload.as_ref().filter(|it| !it.lacks.is_empty()) {
            same.entry(set.lacks.join(", "))
                .or_default()
                .push(member.id);
        }
    }
    let case = |(fields, ids): (String, Vec<ServerId>)| {
        let whose = servers(ids.iter().copied());
        let what = format!("someone removed {fields} from the pod template of {whose}");
        Case::new(what).about(ids).with_fix(reconcile_command(seen))
    };
    same.into_iter().map(case).collect()
}

/// Of these fields, a server can do without only its readiness probe.
pub(crate) fn harm(seen: &Observed, change: &Change<'_>) -> Vec<Case> {
    let is_broken = |id: &ServerId| {
        let set = seen.members.get(id).and_then(|it| it.workload.as_ref());
        set.is_some_and(|set| set.lacks.iter().any(|field| field != "readinessProbe"))
    };
    let mut cases = removed_field(seen);
    cases.retain(|case| change.uses_template_of(&case.servers));
    for case in &mut cases {
        case.severity = case
            .servers
            .iter()
            .any(is_broken)
            .then_some(Severity::Critical);
    }
    cases
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn a_server_without_the_seal() {
        let mut seen = fixture::ensemble(3, 3);
        seen.sealed = Fact::Known(true);
        assert!(finding_lines(&REMOVED_FIELD, &seen).is_empty());
        let last = seen.members.values_mut().last().unwrap();
        last.workload.as_mut().unwrap().lacks = vec!["volumeMounts[/founded]".to_owned()];
        assert_eq!(
            finding_lines(&REMOVED_FIELD, &seen),
            [
                "removed-field: someone removed volumeMounts[/founded] from the pod template of server 3 [kubectl zk update zk --force-conflicts -n default]"
            ]
        );
        assert!(
            seen.has_template_drift(ServerId::any(3)) && !seen.has_template_drift(ServerId::any(2))
        );
    }
}
