//! Tests the record that is derived from an inspection.

use serde_json::json;

use crate::adopt::plan::advice::surroundings::GitOps;
use crate::adopt::plan::inspection::Inspection;
use crate::adopt::plan::tests::layout::object;
use crate::adopt::plan::tests::layout::service;
use crate::ensemble::adoption::Method;

#[test]
fn the_method_fits_the_source() {
    for (size, is_standalone, reconfigures, method) in [
        (3, false, true, Method::Swap),
        (1, false, true, Method::Swap),
        (3, false, false, Method::Seats),
        (1, false, false, Method::Copy),
        (1, true, true, Method::Copy),
    ] {
        let mut found = Inspection::chart(size).with_entries(&format!(
            "reconfigEnabled={reconfigures}\nquorum.auth.enableSasl=true"
        ));
        found.servers[0].is_standalone = is_standalone;
        let record = found.record();
        assert_eq!(record.method, method);
        assert_eq!(record.source.disk.is_some(), method == Method::Copy);
        assert_eq!(record.quorum_sasl, method != Method::Copy);
    }
}

#[test]
fn a_chart_like_pulsars_has_its_names_and_claims_recorded() {
    let source = Inspection::pulsar().record().source;
    assert_eq!(
        source.client_names("old"),
        ["old", "old-0.old", "old-1.old", "old-2.old"]
    );
    assert_eq!(
        Vec::from_iter(source.claims),
        ["data-old-0", "data-old-1", "data-old-2"]
    );
    assert_eq!(json!(source.labels), json!({"app": "old"}));
}

#[test]
fn the_index_counts_from_the_first_ordinal() {
    let mut found = Inspection::chart(3);
    found.servers.reverse();
    assert_eq!(found.record().source.servers[&3].index, 2);
    found.leader_workload()["spec"]["ordinals"] = json!({"start": 1});
    assert_eq!(found.record().source.servers[&3].index, 1);
}

#[test]
fn services_are_inherited_by_their_target_ports() {
    let mut found = Inspection::chart(3);
    found.objects.services = vec![
        service(
            "metrics",
            "10.96.0.1",
            &json!([{"port": 2181, "targetPort": 7000}]),
        ),
        service(
            "mapped",
            "10.96.0.2",
            &json!([{"port": 80, "targetPort": "tcp-client"}]),
        ),
        service("ours", "10.96.0.3", &json!([{"port": 2181}])),
    ];
    found.objects.services[2].metadata.labels =
        object(json!({"app.kubernetes.io/managed-by": "kubectl-zk"}));
    let services = found.record().source.services;
    assert_eq!(services.keys().collect::<Vec<_>>(), ["mapped"]);
    assert_eq!(services["mapped"].targets[&80], 2181);
}

#[test]
fn the_innermost_mount_has_the_data() {
    let mut found = Inspection::chart(1).with_entries("dataDir=data/zk\ndataLogDir=/app/data/log");
    found.leader_spec().containers[0].volume_mounts = object(json!([
        {"name": "data", "mountPath": "/app/data/"},
        {"name": "data", "mountPath": "/app/data/log", "subPath": "wal"},
    ]));
    let disk = found.record().source.disk.unwrap();
    assert_eq!([disk.snapshots.path, disk.logs.path], ["zk", "wal"]);
    let mounts = found.leader_spec().containers[0]
        .volume_mounts
        .as_mut()
        .unwrap();
    mounts[0].sub_path_expr = Some("$(POD)".to_owned());
    assert_eq!(found.record().source.disk, None);
}

#[test]
fn only_a_budget_for_both_ensembles_overlaps() {
    let mut found = Inspection::chart(3);
    found.objects.budgets = object(json!([
        {"metadata": {"name": "both"}, "spec": {"selector": {}}},
        {"metadata": {"name": "none"}, "spec": {}},
        {"metadata": {"name": "old"}, "spec": {"selector": {"matchLabels": {"app": "old"}}}},
    ]));
    assert_eq!(
        Vec::from_iter(found.record().source.overlapping_budgets),
        ["both"]
    );
}

#[test]
fn the_tools_that_control_the_workload_are_found() {
    let mut found = Inspection::chart(3);
    let gitops = |it: &mut Inspection| GitOps::of(&it.leader_workload()["metadata"], "default");
    assert_eq!(gitops(&mut found), None);
    found.leader_workload()["metadata"] = json!({
        "annotations": {"meta.helm.sh/release-name": "bn"},
        "ownerReferences": [
            {"apiVersion": "app.k8s.io/v1beta1", "kind": "Application", "name": "shop"},
            {"apiVersion": "example.com/v1", "kind": "ZkCluster", "name": "pv", "controller": true},
        ],
        "managedFields": [{"manager": "argocd-controller"}],
    });
    let source = found.record().source;
    assert_eq!(source.helm_release.unwrap(), "bn");
    assert_eq!(
        source.owner.unwrap().to_string(),
        "zkcluster.example.com/pv"
    );
    assert_eq!(gitops(&mut found), Some(GitOps::ArgoCd));
    found.leader_workload()["metadata"] = json!({"labels": {"helm.toolkit.fluxcd.io/name": "bn"}});
    assert!(matches!(gitops(&mut found), Some(GitOps::Flux(_))));
}
