//! Tests the findings for external edits.

use super::*;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::Relabelled;
use crate::ensemble::observed::fixture;
use crate::health::assess;
use crate::health::checks::tests::finding_lines;
use crate::health::verdict::Verdict;

fn set(by: &str, field: &str, of: &str, part: EditScope) -> ExternalEdit {
    let server = of.strip_prefix("statefulset.apps/zk-server-");
    ExternalEdit {
        object: of.to_owned(),
        server: server.map(|id| id.parse().unwrap()),
        field: field.to_owned(),
        part,
        by: by.to_owned(),
        since: Some(1_796_032_800),
    }
}

fn of(fields: &[ExternalEdit]) -> Observed {
    let mut seen = fixture::ensemble(3, 3);
    seen.sealed = Fact::Known(true);
    seen.foreign = fields.to_vec();
    seen
}

#[test]
fn drift_names_the_field_object_and_manager() {
    let selector = |of| {
        set(
            "kubectl-patch",
            "spec.template.spec.nodeSelector",
            of,
            EditScope::Pod,
        )
    };
    let seen = of(&[
        selector("statefulset.apps/zk-server-1"),
        selector("statefulset.apps/zk-server-2"),
        set(
            "a",
            "spec.sessionAffinity",
            "service/zk-client",
            EditScope::Rest,
        ),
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
    assert_eq!(finding_lines(&FOREIGN_FIELD, &seen), lines);
    let servers = FOREIGN_FIELD.findings(&seen).pop().unwrap().servers;
    let altered = [1, 2].map(|id| ServerId::try_from(id).unwrap());
    assert_eq!(servers, altered);
    let is_altered = |id: &ServerId| seen.has_template_drift(*id);
    let found: Vec<ServerId> = seen.members.keys().copied().filter(is_altered).collect();
    assert_eq!(found, altered, "a restart would run it");
    assert_eq!(assess(&seen).summary.verdict, Verdict::Degraded);
}

#[test]
fn image_changes_and_running_updates_are_not_foreign_fields() {
    let set_in = "statefulset.apps/zk-server-2";
    let image = set(
        "a",
        "spec.template.spec.containers[…].image",
        set_in,
        EditScope::Value,
    );
    let seen = of(&[image]);
    assert!(finding_lines(&FOREIGN_FIELD, &seen).is_empty());
    assert!(!seen.has_template_drift(ServerId::try_from(2).unwrap()));
    let mut seen = of(&[set("a", "spec.updateStrategy", set_in, EditScope::Rest)]);
    assert!(!seen.has_template_drift(ServerId::try_from(2).unwrap()));
    seen.updating = true;
    assert!(finding_lines(&FOREIGN_FIELD, &seen).is_empty());
}

#[test]
fn objects_with_the_label_of_another() {
    let mut seen = of(&[]);
    assert!(finding_lines(&RELABELLED, &seen).is_empty());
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
    assert_eq!(finding_lines(&RELABELLED, &seen), [says("set to app")]);
    seen.relabelled[0].label.clear();
    assert_eq!(
        finding_lines(&RELABELLED, &seen),
        [says("removed or set to app")]
    );
}

#[test]
fn foreign_pods_with_the_ensembles_labels_are_reported() {
    let mut seen = of(&[]);
    let stranger = |pod: &str, owner: Option<&str>| StrayPod {
        pod: pod.to_owned(),
        owner: owner.map(str::to_owned),
    };
    seen.strangers = vec![
        stranger("web", None),
        stranger("web-1", Some("deployment/web")),
    ];
    let says = "has the ensemble's labels, but is not one of its servers: Service zk-client and the disruption budget count it as one";
    assert_eq!(
        finding_lines(&STRANGER, &seen),
        [
            format!(
                "stranger: pod web {says} [kubectl label pod web app.kubernetes.io/instance- -n default]"
            ),
            format!(
                "stranger: pod web-1 (of deployment/web) {says}; ask its owner to change the label app.kubernetes.io/instance [kubectl describe pod web-1 -n default]"
            ),
        ]
    );
}

#[test]
fn a_changed_service_between_servers_without_a_quorum_comes_first() {
    let first = |service, looking| {
        let mut seen = of(&[set(
            "a",
            "spec.internalTrafficPolicy",
            service,
            EditScope::Rest,
        )]);
        for member in seen.members.values_mut().take(looking) {
            member.probe = Probe::NotServing;
        }
        assess(&seen).findings[0].id
    };
    assert_eq!(first("service/zk-peer-2", 3), "foreign-field");
    assert_eq!(first("service/zk-election-1", 3), "foreign-field");
    assert_eq!(first("service/zk-client", 3), "server-down");
    assert_eq!(first("service/zk-peer-2", 1), "server-down");
}
