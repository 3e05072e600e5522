//! What others set in an ensemble's objects: it comes to bear at the next restart, or it does already. And what poses as
//! one of its servers.

pub(crate) mod config;
pub(super) mod image;
pub(crate) mod removed;

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use jiff::Timestamp;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Foreign;
use crate::ensemble::observed::Part;
use crate::ensemble::observed::Stranger;
use crate::health::checks::objects::is_settled;
use crate::health::checks::objects::take_back;
use crate::health::finding::Severity;
use crate::health::finding::in_namespace;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;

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

/// Fields of StatefulSets and Services that others set.
fn foreign_field(seen: &Observed) -> Vec<Case> {
    if !is_settled(seen) {
        return Vec::new();
    }
    let told = seen.foreign.iter().filter(|it| it.part != Part::Value);
    let mut by_object: BTreeMap<(&str, &str), Vec<&Foreign>> = BTreeMap::new();
    for field in told {
        by_object
            .entry((&field.by, &field.object))
            .or_default()
            .push(field);
    }
    let mut same: BTreeMap<(&str, Vec<&str>), Vec<&Foreign>> = BTreeMap::new();
    for ((by, _), fields) in by_object {
        let names = fields.iter().map(|it| it.field.as_str()).collect();
        same.entry((by, names)).or_default().extend(fields);
    }
    let cases = same
        .into_iter()
        .map(|((by, names), fields)| told_of(by, &names, &fields));
    cases.map(|case| case.mended_by(take_back(seen))).collect()
}

/// The same fields, which the same one set in one or several objects.
fn told_of(by: &str, names: &[&str], fields: &[&Foreign]) -> Case {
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
    check: strangers,
};

/// Pods of others with the ensemble's labels.
fn strangers(seen: &Observed) -> Vec<Case> {
    let ours = seen.strangers.iter().filter(|_| seen.is_ours());
    let case = |stranger: &Stranger| {
        let Stranger { pod, owner } = stranger;
        let of = owner.as_ref().map(|owner| format!(" (of {owner})"));
        let what = format!(
            "pod {pod}{} has the ensemble's labels, but is not one of its servers: Service {} and the disruption budget count it as one",
            of.unwrap_or_default(),
            seen.name.client_service(),
        );
        // A kind and a name of an owner may be anything: not in a command that is typed.
        let edited = owner.as_ref().filter(|owner| is_plain(owner));
        let fix = match (edited, owner) {
            (Some(owner), _) => format!("kubectl edit {owner}"),
            (None, Some(_)) => format!("kubectl get pod {pod} -o yaml"),
            (None, None) => format!("kubectl label pod {pod} {}-", labels::INSTANCE),
        };
        Case::new(what).mended_by(in_namespace(seen, &fix))
    };
    ours.map(case).collect()
}

pub(super) const RELABELLED: Rule = Rule {
    id: "relabelled",
    severity: Severity::Warning,
    fine: "every object has the ensemble's label",
    sees: &[Source::Sets, Source::Services, Source::Intent],
    check: relabelled,
};

/// Objects that somebody gave another ensemble's label: what selects by labels misses them.
fn relabelled(seen: &Observed) -> Vec<Case> {
    let labels: BTreeSet<&str> = seen.relabelled.iter().map(|it| it.label.as_str()).collect();
    let Some(back) = seen.labels_back() else {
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
    vec![Case::new(what).mended_by(in_namespace(seen, &back))]
}

/// `deployment/web`, and the like: of a kind whose template can be edited.
fn is_plain(owner: &str) -> bool {
    let Some((kind, name)) = owner.split_once('/') else {
        return false;
    };
    let plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || "-.".contains(c);
    ["daemonset", "deployment", "replicaset", "statefulset"].contains(&kind)
        && name.chars().all(plain)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::Relabelled;
    use crate::ensemble::observed::fixture;
    use crate::health::assess;
    use crate::health::checks::tests::told;
    use crate::health::verdict::Verdict;

    fn set(by: &str, field: &str, of: &str, part: Part) -> Foreign {
        let server = of.strip_prefix("statefulset.apps/zk-server-");
        Foreign {
            object: of.to_owned(),
            server: server.map(|id| id.parse().unwrap()),
            field: field.to_owned(),
            part,
            by: by.to_owned(),
            since: Some(1_796_032_800),
        }
    }

    fn of(fields: &[Foreign]) -> Observed {
        let mut seen = fixture::ensemble(3, 3);
        seen.sealed = Fact::Known(true);
        seen.foreign = fields.to_vec();
        seen
    }

    #[test]
    fn what_and_where_and_who() {
        let selector = |of| {
            set(
                "kubectl-patch",
                "spec.template.spec.nodeSelector",
                of,
                Part::Pod,
            )
        };
        let seen = of(&[
            selector("statefulset.apps/zk-server-1"),
            selector("statefulset.apps/zk-server-2"),
            set("a", "spec.sessionAffinity", "service/zk-client", Part::Rest),
        ]);
        let take_back = "[kubectl zk update zk --force-conflicts -n default]";
        let lines = [
            format!(
                "foreign-field: a set spec.sessionAffinity of service/zk-client, last at 2026-11-30T10:00:00Z, outside the ensemble's own settings {take_back}"
            ),
            format!(
                "foreign-field: kubectl-patch set spec.template.spec.nodeSelector of statefulset.apps/zk-server-1, statefulset.apps/zk-server-2, last at 2026-11-30T10:00:00Z, outside the ensemble's own settings {take_back}"
            ),
        ];
        assert_eq!(told(&FOREIGN_FIELD, &seen), lines);
        let servers = FOREIGN_FIELD.findings(&seen).pop().unwrap().servers;
        let altered = [1, 2].map(|id| ServerId::try_from(id).unwrap());
        assert_eq!(servers, altered);
        let is_altered = |id: &ServerId| seen.is_altered(*id);
        let found: Vec<ServerId> = seen.members.keys().copied().filter(is_altered).collect();
        assert_eq!(found, altered, "a restart would run it");
        assert_eq!(assess(&seen).summary.verdict, Verdict::Degraded);
    }

    #[test]
    fn what_has_its_own_rule_and_what_changes_now() {
        let set_in = "statefulset.apps/zk-server-2";
        let image = set(
            "a",
            "spec.template.spec.containers[…].image",
            set_in,
            Part::Value,
        );
        let seen = of(&[image]);
        assert!(told(&FOREIGN_FIELD, &seen).is_empty());
        assert!(!seen.is_altered(ServerId::try_from(2).unwrap()));
        let mut seen = of(&[set("a", "spec.updateStrategy", set_in, Part::Rest)]);
        assert!(!seen.is_altered(ServerId::try_from(2).unwrap()));
        seen.updating = true;
        assert!(told(&FOREIGN_FIELD, &seen).is_empty());
    }

    #[test]
    fn objects_with_the_label_of_another() {
        let mut seen = of(&[]);
        assert!(told(&RELABELLED, &seen).is_empty());
        let moved = |object: &str, label: &str| Relabelled {
            object: object.to_owned(),
            label: label.to_owned(),
        };
        seen.relabelled = vec![
            moved("statefulset/zk-server-1", "app"),
            moved("service/zk-client", "app"),
        ];
        let back = "[kubectl label --overwrite statefulset/zk-server-1 service/zk-client app.kubernetes.io/instance=zk -n default]";
        let says = |how: &str| {
            format!(
                "relabelled: the label app.kubernetes.io/instance of 2 of its objects was {how}: what selects by labels does not find them {back}"
            )
        };
        assert_eq!(told(&RELABELLED, &seen), [says("set to app")]);
        seen.relabelled[0].label.clear();
        assert_eq!(told(&RELABELLED, &seen), [says("removed or set to app")]);
    }

    #[test]
    fn pods_of_others_with_its_labels() {
        let mut seen = of(&[]);
        let stranger = |pod: &str, owner: Option<&str>| Stranger {
            pod: pod.to_owned(),
            owner: owner.map(str::to_owned),
        };
        seen.strangers = vec![
            stranger("web", None),
            stranger("web-1", Some("deployment/web")),
        ];
        let says = "has the ensemble's labels, but is not one of its servers: Service zk-client and the disruption budget count it as one";
        assert_eq!(
            told(&STRANGER, &seen),
            [
                format!(
                    "stranger: pod web {says} [kubectl label pod web app.kubernetes.io/instance- -n default]"
                ),
                format!(
                    "stranger: pod web-1 (of deployment/web) {says} [kubectl edit deployment/web -n default]"
                ),
            ]
        );
    }
}
