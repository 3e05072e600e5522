//! Tests for the patches that detach, stop and restart the source.

use serde_json::Value;
use serde_json::json;

use crate::adopt::manifest::source_patches::detach_patch;
use crate::adopt::manifest::source_patches::fence_patch;
use crate::adopt::manifest::source_patches::restart_patch;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::adoption::source::SourceWorkload;
use crate::ensemble::adoption::tests::fixture::old_workload;
use crate::ensemble::adoption::tests::fixture::record;

const GATES: &str = "/spec/template/spec/schedulingGates";

#[test]
fn the_gate_never_reaches_a_server_that_must_keep_running() {
    let mut adoption = record(Method::Seats, 0..=2);
    adoption.phase = Phase::MovingVotes;
    for running in 0..=3 {
        adoption.stopped = (running..3).collect();
        let patch = fence_patch(&adoption, &old_workload());
        let spec = &patch["spec"];
        assert_eq!(patch.pointer(GATES).is_some(), running < 3);
        assert_eq!(
            spec.get("replicas").cloned(),
            (running < 3).then(|| json!(running))
        );
        assert_eq!(
            spec["updateStrategy"]["rollingUpdate"]["partition"],
            running
        );
        assert_eq!(
            spec["persistentVolumeClaimRetentionPolicy"],
            json!({"whenDeleted": "Retain", "whenScaled": "Retain"})
        );
    }
}

#[test]
fn a_deployment_is_fenced_only_for_its_own_server() {
    let mut adoption = record(Method::Seats, 1..=3);
    let deployment = |id: u8| SourceWorkload::Deployment(format!("old-{id}"));
    for (id, server) in &mut adoption.source.servers {
        server.workload = Some(deployment(*id));
    }
    adoption.stopped = [3].into();
    assert_eq!(fence_patch(&adoption, &deployment(2)), json!({"spec": {}}));
    assert_eq!(
        fence_patch(&adoption, &deployment(3))["spec"]["replicas"],
        0
    );
}

#[test]
fn stopping_a_single_server_can_be_undone() {
    let mut adoption = record(Method::Copy, 1..=1);
    adoption.stopped = [1].into();
    assert_eq!(
        fence_patch(&adoption, &old_workload())["spec"].get("updateStrategy"),
        None
    );
    let restart = restart_patch("one");
    assert_eq!(restart.pointer(GATES), Some(&Value::Null));
    assert_eq!(restart["spec"]["replicas"], 1);
    assert_ne!(restart, restart_patch("two"));
}

#[test]
fn a_detached_object_has_no_owner() {
    let metadata = &detach_patch(&"zk".parse().unwrap())["metadata"];
    for removed in [
        "/ownerReferences",
        "/labels/app.kubernetes.io~1managed-by",
        "/annotations/meta.helm.sh~1release-name",
    ] {
        assert_eq!(metadata.pointer(removed), Some(&Value::Null), "{removed}");
    }
    assert_eq!(metadata["labels"]["kubectl-zk/adopted-by"], "zk");
    assert_eq!(metadata["annotations"]["helm.sh/resource-policy"], "keep");
    assert_eq!(
        metadata["annotations"]["argocd.argoproj.io/compare-options"],
        "IgnoreExtraneous"
    );
}
