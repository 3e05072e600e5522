//! Tests the advice for sources in the shapes of charts, operators and GitOps controllers.

use serde_json::Value;
use serde_json::json;

use crate::adopt::plan::advice::next_steps::next_steps;
use crate::adopt::plan::advice::next_steps::preview;
use crate::adopt::plan::advice::preconditions;
use crate::adopt::plan::advice::preconditions::Controllers;
use crate::adopt::plan::advice::preconditions::PolicyEffects;
use crate::adopt::plan::advice::preconditions::Waivers;
use crate::adopt::plan::advice::surroundings::Release;
use crate::adopt::plan::advice::surroundings::Surroundings;
use crate::adopt::plan::briefing;
use crate::adopt::plan::inspection::Inspection;
use crate::adopt::plan::namespace_objects::NamespaceObjects;
use crate::adopt::plan::tests::layout::object;
use crate::ensemble::Ensemble;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::source::Owner;
use crate::ensemble::adoption::tests::fixture::new_ensemble;
use crate::ensemble::adoption::tests::fixture::record;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::text::Text;
use crate::text::wording::Wording;

const UNINSTALL: &str = ": helm uninstall bn";

fn named(kind: &str, name: &str) -> Value {
    json!({"kind": kind, "metadata": {"name": name}})
}

/// Release `bn`, whose policy selects every ZooKeeper.
fn release() -> Surroundings {
    let mut source = record(Method::Seats, 1..=3).source;
    source.helm_release = Some("bn".to_owned());
    let mut set = named("StatefulSet", "old");
    set["spec"]["template"] = json!({
        "metadata": {"labels": {labels::INSTANCE: "bn", labels::APPLICATION: "zookeeper"}},
        "spec": {"volumes": [{"configMap": {"name": "old-configmap"}}, {"configMap": {"name": "shared"}}]},
    });
    let kinds = [
        "StatefulSet",
        "Service",
        "NetworkPolicy",
        "Secret",
        "ConfigMap",
        "StorageClass",
    ];
    let objects = kinds.map(|it| ("zookeeper/templates/all.yaml".to_owned(), named(it, "old")));
    Surroundings {
        namespace: "demo".to_owned(),
        source,
        workloads: vec![set],
        release: Some(Release {
            objects: objects.into(),
            ..Release::default()
        }),
        objects: NamespaceObjects {
            claims: object(
                json!([{"metadata": {"name": "data-old-0"}}, {"metadata": {"name": "other"}}]),
            ),
            policies: object(json!([{
                "metadata": {"name": "old"},
                "spec": {"podSelector": {"matchLabels": {labels::APPLICATION: "zookeeper"}}},
            }])),
            ..NamespaceObjects::default()
        },
        ..Surroundings::default()
    }
}

fn subchart_of(parent: &str) -> Surroundings {
    let mut around = release();
    let objects = &mut around.release.as_mut().unwrap().objects;
    for (path, _) in objects.iter_mut() {
        *path = format!("{parent}/charts/{path}");
    }
    objects.push((
        format!("{parent}/templates/app.yaml"),
        named("Deployment", "app"),
    ));
    around
}

fn under_flux() -> Surroundings {
    let mut around = release();
    around.release = None;
    around.workloads[0]["metadata"]["labels"] = json!({
        "kustomize.toolkit.fluxcd.io/name": "apps",
        "helm.toolkit.fluxcd.io/name": "hr",
        "helm.toolkit.fluxcd.io/namespace": "flux-system",
    });
    around
}

fn ensemble(mode: PolicyMode) -> Ensemble {
    Ensemble {
        network_policy: true,
        network_policy_mode: Some(mode),
        ..new_ensemble(3)
    }
}

fn steps_with(around: &Surroundings, mode: PolicyMode, mut spec: Value) -> String {
    let ensemble = ensemble(mode);
    spec["template"]["metadata"]["labels"] = json!(labels::common(&ensemble.name));
    Text::join(next_steps(around, &ensemble, &json!({"spec": spec})), "\n")
        .render(&Wording::default().in_namespace("demo"))
}

fn steps(around: &Surroundings) -> String {
    steps_with(around, PolicyMode::Open, json!({}))
}

fn refusal(around: &Surroundings, is_suspended: Option<bool>, flags: &str) -> String {
    let waivers = Waivers {
        controller_stopped: flags.contains("stopped"),
        keep_release: flags.contains("keep"),
        policy_mode: false,
    };
    let controllers = Some(Controllers {
        owner_exists: true,
        is_suspended,
    });
    let all = preconditions::unmet(
        around,
        &new_ensemble(3).name,
        &PolicyEffects::default(),
        controllers,
        waivers,
    );
    let lines = all
        .into_iter()
        .flat_map(|it| [vec![it.reason.into()], it.hints].concat());
    Text::join(lines, "\n").render(&Wording::default().in_namespace("demo"))
}

#[track_caller]
fn check(text: &str, present: &[&str], absent: &[&str]) {
    for part in present.iter().chain(absent) {
        assert_eq!(
            text.contains(part),
            present.contains(part),
            "{part}\n{text}"
        );
    }
}

#[test]
fn a_release_that_nothing_needs_is_uninstalled() {
    let mut around = release();
    insta::assert_snapshot!(steps(&around), @r"
    uninstall the release, which keeps the adopted objects: helm uninstall bn -n demo
    after that, when you no longer need the old disks: kubectl delete statefulset/old pvc/data-old-0 --ignore-not-found -n demo
    ");
    around.release.as_mut().unwrap().has_delete_hooks = true;
    check(&steps(&around), &["helm uninstall bn --no-hooks"], &[]);
}

#[test]
fn a_release_stays_while_the_ensemble_needs_one_of_its_objects() {
    for (mode, spec, kept) in [
        (PolicyMode::Isolated, json!({}), "--network-policy=open"),
        (
            PolicyMode::Open,
            json!({"template": {"spec": {"imagePullSecrets": [{"name": "old"}]}}}),
            "keep secret/old",
        ),
        (
            PolicyMode::Open,
            json!({"volumeClaimTemplates": [{"spec": {"storageClassName": "old"}}]}),
            "keep storageclass/old",
        ),
    ] {
        check(&steps_with(&release(), mode, spec), &[kept], &[UNINSTALL]);
    }
}

#[test]
fn objects_that_clients_use_are_kept() {
    let client = json!([{"metadata": {"name": "app"}, "spec": {"containers": [], "volumes": [
        {"name": "login", "secret": {"secretName": "old"}},
        {"name": "data", "persistentVolumeClaim": {"claimName": "data-old-0"}},
    ]}}]);
    for (mut around, step) in [
        (release(), "do not uninstall Helm release bn yet"),
        (
            subchart_of("kafka"),
            "kubectl annotate secret/old helm.sh/resource-policy=keep",
        ),
    ] {
        around.objects.pods = object(client.clone());
        check(
            &steps(&around),
            &["keep secret/old, on which pod app depends", step],
            &[UNINSTALL, "pvc/"],
        );
    }
}

#[test]
fn a_parent_chart_is_pointed_to_the_inherited_service() {
    let values = "lists the values with which they use old:2181";
    check(
        &steps(&subchart_of("shop")),
        &["also has deployment/app", values],
        &[UNINSTALL],
    );
    check(&steps(&under_flux()), &[values], &[UNINSTALL]);
}

#[test]
fn each_flag_waives_only_its_own_obstacle() {
    let (suspend, keep) = (
        "flux suspend helmrelease hr -n flux-system",
        "--keep-release",
    );
    let mut around = under_flux();
    check(&refusal(&around, None, ""), &[suspend, keep], &[]);
    check(&refusal(&around, None, "stopped"), &[keep], &[suspend]);
    check(&refusal(&around, None, "keep"), &[suspend], &[keep]);
    check(
        &refusal(&around, Some(false), "stopped keep"),
        &[suspend],
        &[keep],
    );
    assert_eq!(refusal(&around, None, "stopped keep"), "");
    assert_eq!(refusal(&around, Some(true), "keep"), "");
    check(
        &steps(&around),
        &[suspend, "do not uninstall it"],
        &[UNINSTALL],
    );

    around.workloads[0]["metadata"]["labels"] = json!({});
    check(&refusal(&around, None, ""), &[keep], &[suspend]);
    assert_eq!(refusal(&around, None, "stopped"), "");
    around.release = Some(Release {
        status: "pending-upgrade".to_owned(),
        ..Release::default()
    });
    check(
        &refusal(&around, None, "stopped keep"),
        &["Helm is changing"],
        &[],
    );
    around.workloads[0]["metadata"]["labels"] = json!({"argocd.argoproj.io/instance": "a"});
    check(
        &refusal(&around, None, ""),
        &["Helm is changing", "ApplicationSet"],
        &[],
    );
}

#[test]
fn the_solr_operator_counts_for_more_than_the_labels_that_it_copies() {
    let mut around = under_flux();
    around.source.owner = Some(Owner::pravega("old"));
    around
        .source
        .labels
        .insert("solr-cloud".to_owned(), "ex".to_owned());
    for text in [steps(&around), refusal(&around, None, "")] {
        let present = [
            "Solr Operator",
            "SolrCloud ex",
            "zk.address=old:2181",
            "acl and readOnlyAcl",
        ];
        check(&text, &present, &["uninstall", "Flux"]);
    }
}

#[test]
fn an_orphaned_source_without_disks_is_cleaned_up() {
    let mut around = release();
    around.source.owner = Some(Owner::pravega("old"));
    check(&refusal(&around, None, ""), &["first keep its disks"], &[]);
    around.source.claims.clear();
    let service =
        |name: &str| json!({"metadata": {"name": name}, "spec": {"selector": {"app": "old"}}});
    around.objects.services = object(json!(
        ["old", "old-headless", "old-admin-server"].map(service)
    ));
    around.objects.budgets = object(
        json!([{"metadata": {"name": "old"}, "spec": {"selector": {"matchLabels": {"app": "old"}}}}]),
    );
    check(
        &refusal(&around, None, ""),
        &["--cascade=orphan"],
        &["disks", "persistence"],
    );
    let delete =
        "delete statefulset/old configmap/old-configmap pdb/old service/old-admin-server --";
    check(
        &steps(&around),
        &["a backup is the only way back", delete],
        &["old disks"],
    );
}

#[test]
fn the_name_differs_from_the_instance_label_of_pods_and_claims() {
    let mut around = release();
    around.objects.claims[0].metadata.labels = object(json!({labels::INSTANCE: "earlier"}));
    for (name, conflicts) in [("bn", true), ("earlier", true), ("zk", false)] {
        let conflict = preconditions::label_conflict(&around, &name.parse().unwrap());
        assert_eq!(conflict.is_some(), conflicts, "{name}");
    }
}

#[test]
fn selectors_that_no_name_avoids_do_not_decide_the_mode_and_are_named() {
    let (mut around, zk) = (release(), ensemble(PolicyMode::Isolated));
    let pod = labels::common(&zk.name);
    assert_eq!(
        preconditions::lasting_policy_mode(&around, &zk.name, &pod),
        PolicyMode::Open
    );
    assert!(preconditions::risks(&around, &zk, &pod, None).is_empty());

    around.objects.policies.push(object(
        json!({"metadata": {"name": "deny"}, "spec": {"podSelector": {}}}),
    ));
    around.source.labels = object(json!({labels::APPLICATION: "zookeeper"}));
    around.workloads[0]["spec"]["template"]["spec"]["affinity"]["podAntiAffinity"] = json!({
        "requiredDuringSchedulingIgnoredDuringExecution": [{"labelSelector": {"matchLabels": around.source.labels}}],
    });
    assert_eq!(
        preconditions::lasting_policy_mode(&around, &zk.name, &pod),
        PolicyMode::Isolated
    );
    let risks = preconditions::risks(&around, &zk, &pod, None).join("\n");
    check(&risks, &["anti-affinity", "only by name"], &[]);
}

#[test]
fn the_briefing_names_the_mode_the_labels_and_the_unread_policies() {
    let found = Inspection::chart(3);
    let zk = ensemble(PolicyMode::Open).with_adoption(found.record());
    let policies = PolicyEffects {
        unexamined: vec!["Cilium's".to_owned()],
        ..PolicyEffects::default()
    };
    let text = briefing::lines(&found, &zk, &[], &policies, Vec::new()).join("\n");
    check(
        &text,
        &[
            "mode open",
            "instance=zk,name=zookeeper-pod",
            "not examined: Cilium's",
        ],
        &[],
    );
}

#[test]
fn the_preview_deletes_nothing() {
    for (around, line) in [
        (release(), "remove nothing"),
        (subchart_of("druid"), "lists the values"),
        (under_flux(), "flux suspend helmrelease hr"),
    ] {
        let text = Text::join(preview(&around, &new_ensemble(3), &Value::Null), "\n")
            .render(&Wording::default().in_namespace("demo"));
        check(&text, &[line], &["helm uninstall", "kubectl delete"]);
    }
}

#[test]
fn objects_that_flux_would_prune_are_annotated() {
    let server = json!({"template": {"spec": {"volumes": [{"configMap": {"name": "shared"}}]}}});
    check(
        &steps_with(&under_flux(), PolicyMode::Open, server),
        &["kubectl annotate configmap/shared"],
        &[],
    );
}

#[test]
fn the_controller_that_applies_the_owner_is_suspended_first() {
    let (mut around, zk) = (release(), new_ensemble(3));
    around.source.owner = Some(Owner::pravega("old"));
    around.owner_metadata = json!({"labels": {"kustomize.toolkit.fluxcd.io/name": "apps"}});
    let text = refusal(&around, None, "");
    let (before, _) = text.split_once("kubectl patch").unwrap();
    check(before, &["flux suspend kustomization apps -n demo"], &[]);
    let controllers = Some(Controllers {
        owner_exists: true,
        is_suspended: None,
    });
    let risks = preconditions::risks(&around, &zk, &labels::common(&zk.name), controllers);
    check(
        &risks.concat(),
        &["also confirms that the operator", "it is unknown whether"],
        &[],
    );
}

#[test]
fn clients_are_lost_only_with_a_stated_mode() {
    let policies = PolicyEffects {
        losing_clients: vec!["old".to_owned()],
        ..PolicyEffects::default()
    };
    for policy_mode in [false, true] {
        let waivers = Waivers {
            policy_mode,
            controller_stopped: true,
            keep_release: true,
        };
        let unmet =
            preconditions::unmet(&release(), &new_ensemble(3).name, &policies, None, waivers);
        assert_eq!(unmet.is_empty(), policy_mode);
    }
}

#[test]
fn an_uninstalled_release_is_not_mentioned() {
    let mut around = release();
    around.release = None;
    let metadata = json!({"name": "old", "annotations": {"kubectl-zk/release-edited": "true"}});
    around.objects.services = object(json!([{"metadata": metadata}]));
    check(&steps(&around), &["kubectl delete"], &["Helm", "upgrade"]);
}
