//! Tests that slow dependencies stay transient however long they take, and that permanent failures
//! do not.

use super::*;
use crate::ensemble::observed::FailingContainer;

const UNBOUND: &str =
    "0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims. preemption: none";

fn with_claim(unschedulable: Option<&str>, warning: Option<&str>) -> Member {
    let claim = Claim {
        name: "data".to_owned(),
        phase: "Pending".to_owned(),
        reason: warning.map(str::to_owned),
        ..Claim::default()
    };
    let pod = Pod {
        unschedulable: unschedulable.map(str::to_owned),
        ..Pod::default()
    };
    Member {
        claim: Some(claim),
        ..member(pod)
    }
}

fn is_final(member: &Member) -> bool {
    trouble(member, 9999).unwrap().lasting
}

fn is_stuck(member: &Member, now: i64) -> bool {
    let seen = fixture::ensemble(3, 0);
    member.is_stuck(&Observed { now, ..seen })
}

#[test]
fn a_volume_that_is_being_provisioned() {
    let what = "its disk data is waiting for a volume to be provisioned";
    // The second is a StorageClass with `WaitForFirstConsumer`.
    for member in [with_claim(Some(UNBOUND), None), with_claim(None, None)] {
        check(&member, 9999, what, false);
        assert!(!is_stuck(&member, 300) && is_stuck(&member, 301));
    }
    assert_eq!(trouble(&with_claim(None, None), 2), None);
}

#[test]
fn a_claim_that_waits_for_its_pod_is_not_the_cause() {
    let full = with_claim(Some("0/3 nodes are available: 3 Insufficient cpu."), None);
    let what = "its pod cannot be scheduled: 0/3 nodes are available: 3 Insufficient cpu";
    check(&full, 9999, what, false);
    assert!(!is_stuck(&full, 12) && is_stuck(&full, 13));
}

#[test]
fn only_a_missing_storage_class_ends_the_wait_for_a_volume() {
    for (warning, expected) in [
        (
            "failed to provision volume with StorageClass \"gp3\": error generating accessibility requirements: no topology key found on CSINode n4",
            false,
        ),
        ("failed to get target node: node \"n4\" not found", false),
        ("storageclass.storage.k8s.io \"fast\" not found", true),
        (
            "no persistent volumes available for this claim and no storage class is set",
            true,
        ),
    ] {
        let member = with_claim(Some(UNBOUND), Some(warning));
        assert_eq!(is_final(&member), expected, "{warning}");
    }
}

#[test]
fn only_a_refusal_or_an_unknown_registry_ends_the_wait_for_an_image() {
    for (error, expected) in [
        (
            "429 Too Many Requests - Server message: toomanyrequests: You have reached your pull rate limit",
            false,
        ),
        ("pull QPS exceeded", false),
        ("dial tcp 192.0.2.1:443: i/o timeout", false),
        ("dial tcp: lookup registry.example: i/o timeout", false),
        ("dial tcp 192.0.2.1:443: connect: connection refused", false),
        ("unexpected status: 503 Service Unavailable", false),
        ("an error that nobody has seen yet", false),
        ("docker.io/library/zookeeper:x: not found", true),
        ("pull access denied, repository does not exist", true),
        (
            "reading manifest x in docker.io/library/zookeeper: manifest unknown",
            true,
        ),
        ("dial tcp: lookup registry.example: no such host", true),
        (
            "dial tcp: lookup registry.example: server misbehaving",
            true,
        ),
    ] {
        let bare = "Back-off pulling image \"zookeeper:x\"";
        let mut old_kubelet = waiting("ImagePullBackOff", bare);
        let event = format!("Failed to pull image \"zookeeper:x\": {error}");
        old_kubelet.pod.as_mut().unwrap().event = Some(event);
        let what = format!("image zookeeper:x cannot be pulled: {error}");
        check(&old_kubelet, 9999, &what, expected);
        check(&waiting("ErrImagePull", error), 9999, &what, expected);
        let back_off = format!("{bare}: ErrImagePull: {error}");
        check(
            &waiting("ImagePullBackOff", &back_off),
            9999,
            &what,
            expected,
        );
        let mut held = waiting("PodInitializing", "");
        held.pod.as_mut().unwrap().other = Some(FailingContainer {
            name: "mesh".to_owned(),
            what: format!("init container mesh: ImagePullBackOff: {back_off}"),
            has_ended: false,
            holds_up: true,
        });
        assert_eq!(is_final(&held), expected, "{error}");
    }
}

#[test]
fn a_busy_container_runtime_is_waited_for() {
    let busy = waiting("CreateContainerError", "context deadline exceeded");
    assert!(!is_final(&busy));
    let unsynced = "failed to sync secret cache: timed out waiting for the condition";
    assert!(!is_final(&waiting("CreateContainerConfigError", unsynced)));
}

#[test]
fn a_short_name_on_cri_o() {
    let refusal = "Failed to inspect image \"\": rpc error: code = Unknown desc = short name mode is enforcing, but image name zookeeper:x returns ambiguous list";
    for (image, full) in [
        ("zookeeper:x", "docker.io/library/zookeeper:x"),
        ("team/zookeeper:x", "docker.io/team/zookeeper:x"),
    ] {
        let mut member = waiting("ImageInspectError", refusal);
        image.clone_into(&mut member.pod.as_mut().unwrap().image);
        let trouble = trouble(&member, 0).unwrap();
        assert!(
            trouble.lasting && trouble.what.ends_with(full),
            "{trouble:?}"
        );
        let update = format!("kubectl zk update zk --image {full}");
        assert_eq!(trouble.fix.unwrap(), update.as_str());
    }
}
