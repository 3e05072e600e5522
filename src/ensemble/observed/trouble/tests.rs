//! Tests that each cause is diagnosed from its symptoms.

mod admission;
mod election;
mod finalizers;
mod lifecycle;
mod pending;
mod unreadable_data;
mod unresponsive;

use super::*;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Claim;
use crate::ensemble::observed::ContainerExit;
use crate::ensemble::observed::Workload;
use crate::ensemble::observed::fixture;
use crate::ensemble::observed::server_stage::Stage;
use crate::ensemble::observed::trouble::pod::EX_CONFIG;

fn member(pod: Pod) -> Member {
    let mut member = Member::new(ServerId::try_from(1).unwrap());
    member.pod = Some(Pod {
        name: "zk-server-1-0".to_owned(),
        image: "zookeeper:x".to_owned(),
        created: Some(0),
        ..pod
    });
    member
}

/// Diagnoses a server of the ensemble `zk` at `now`, in Unix seconds.
fn trouble(member: &Member, now: i64) -> Option<Trouble> {
    let mut seen = fixture::ensemble(3, 0);
    for other in seen.members.values_mut() {
        other.probe = Probe::NotServing;
    }
    member.trouble(&Observed { now, ..seen })
}

#[track_caller]
fn check(member: &Member, now: i64, what: &str, lasting: bool) {
    let trouble = trouble(member, now).unwrap();
    assert_eq!((trouble.what.as_str(), trouble.lasting), (what, lasting));
}

fn waiting(reason: &str, message: &str) -> Member {
    member(Pod {
        waiting: Some((reason.to_owned(), message.to_owned())),
        node: Some("n1".to_owned()),
        ..Pod::default()
    })
}

fn ended(code: i32, reason: &str, message: &str, restarts: i32) -> Member {
    let end = ContainerExit {
        reason: reason.to_owned(),
        code,
        message: message.to_owned(),
    };
    member(Pod {
        last_end: Some(end),
        restarts,
        node: Some("n1".to_owned()),
        ..Pod::default()
    })
}

#[test]
fn pods_without_a_node() {
    let pod = member(Pod {
        unschedulable: Some("0/3 nodes".to_owned()),
        ..Pod::default()
    });
    check(&pod, 12, "its pod cannot be scheduled: 0/3 nodes", false);
    check(&pod, 9999, "its pod cannot be scheduled: 0/3 nodes", false);
    assert_eq!(pod.stage(), Stage::Pending);
    let roomy = member(Pod {
        unschedulable: Some("0/3 nodes".to_owned()),
        makes_room: true,
        ..Pod::default()
    });
    check(
        &roomy,
        99,
        "its pod cannot be scheduled: 0/3 nodes (a node is being prepared for it)",
        false,
    );
    let claim = Claim {
        source: None,
        uuid: None,
        version: String::new(),
        name: "data".to_owned(),
        uid: String::new(),
        deleting: false,
        marked: false,
        phase: "Pending".to_owned(),
        reason: Some("no capacity".to_owned()),
        size: String::new(),
    };
    let unheard = "0/3 nodes: persistentvolumeclaim \"data\" not found";
    let lost = member(Pod {
        unschedulable: Some(unheard.to_owned()),
        ..Pod::default()
    });
    let what = format!("its pod cannot be scheduled: {unheard}");
    check(&lost, 13, &what, true);
    let existing = Member {
        claim: Some(Claim {
            reason: None,
            ..claim.clone()
        }),
        ..lost
    };
    check(&existing, 13, &what, false);
    check(
        &Member {
            claim: Some(claim),
            ..pod
        },
        13,
        "its disk data is not available: no capacity",
        false,
    );
}

#[test]
fn images() {
    check(
        &waiting("ErrImagePull", "tag not found"),
        0,
        "image zookeeper:x cannot be pulled: tag not found",
        true,
    );
    check(
        &waiting("ErrImagePull", "i/o timeout"),
        12,
        "image zookeeper:x cannot be pulled: i/o timeout",
        false,
    );
    check(
        &waiting("ImagePullBackOff", ""),
        0,
        "image zookeeper:x cannot be pulled: ImagePullBackOff",
        false,
    );
    assert_eq!(trouble(&waiting("ContainerCreating", ""), 12), None);
    check(
        &waiting("ContainerCreating", ""),
        13,
        "node n1 has not created its container yet",
        false,
    );
    check(
        &waiting("CreateContainerConfigError", "no secret"),
        13,
        "its container cannot be created: CreateContainerConfigError: no secret",
        true,
    );
}

#[test]
fn crashes() {
    check(
        &ended(78, "Error", "this disk belongs to 'b 1', not to 'a 1'\n", 0),
        0,
        "it refuses to start: this disk belongs to 'b 1', not to 'a 1'",
        true,
    );
    check(
        &ended(1, "Error", "boom", 0),
        0,
        "it exited with code 1: boom",
        false,
    );
    check(
        &ended(1, "Error", "boom", 1),
        0,
        "it exited with code 1: boom",
        true,
    );
    check(
        &ended(137, "OOMKilled", "", 2),
        0,
        "it exited with code 137: it exceeded its memory limit",
        true,
    );
    assert_eq!(ended(1, "Error", "", 2).stage(), Stage::Crashed);
}

#[test]
fn a_kubelet_that_knows_a_service_late() {
    let message = "no Service address for server 3 in the environment";
    let refused = ended(EX_CONFIG, "Error", message, 9);
    assert!(!trouble(&refused, 120).unwrap().lasting);
    assert!(trouble(&refused, 121).unwrap().lasting);
}

#[test]
fn servers_without_a_pod() {
    let mut member = Member::new(ServerId::try_from(1).unwrap());
    check(&member, 0, "it has neither a StatefulSet nor a pod", false);
    let workload = Workload {
        name: "zk-server-1".to_owned(),
        replicas: 1,
        revision: None,
        failed_create: Some("exceeded quota".to_owned()),
        marked: None,
        mark: None,
        ..Workload::default()
    };
    member.workload = Some(workload.clone());
    check(
        &member,
        0,
        "its pod cannot be created: exceeded quota",
        true,
    );
    let young = "pods \"p\" is forbidden: error looking up service account a/default: serviceaccount \"default\" not found";
    let started = "pods is forbidden: User \"system:serviceaccount:kube-system:statefulset-controller\" cannot create resource \"pods\"";
    for soon in [young, started] {
        member.workload = Some(Workload {
            failed_create: Some(soon.to_owned()),
            ..workload.clone()
        });
        let what = format!("its pod cannot be created yet: {soon}");
        check(&member, 0, &what, false);
    }
    member.workload = Some(Workload {
        failed_create: None,
        marked: None,
        ..workload.clone()
    });
    check(&member, 0, "its pod does not exist yet", false);
    member.workload = Some(Workload {
        unlabelled: true,
        ..workload.clone()
    });
    let lost = "its pod zk-server-1-0 has lost its labels: no Service leads to it";
    check(&member, 0, lost, true);
    assert_eq!(
        trouble(&member, 0).unwrap().fix.unwrap(),
        "kubectl label pod zk-server-1-0 app.kubernetes.io/instance=zk app.kubernetes.io/name=zookeeper name=zookeeper-pod server=1 --overwrite"
    );
    member.workload = Some(Workload {
        replicas: 0,
        ..workload
    });
    check(&member, 0, "StatefulSet zk-server-1 was scaled to 0", true);
}

#[test]
fn a_refusal_is_reported_until_the_next_start_succeeds() {
    let starting = |code, was_started| {
        let mut member = ended(code, "Error", "this disk is b's", 1);
        let pod = member.pod.as_mut().unwrap();
        (pod.running, pod.was_started) = (true, was_started);
        member
    };
    let refused = starting(EX_CONFIG, false);
    assert_eq!(refused.stage(), Stage::Starting);
    check(
        &refused,
        100,
        "it refuses to start: this disk is b's",
        false,
    );
    assert_eq!(trouble(&starting(EX_CONFIG, true), 100), None);
    assert_eq!(trouble(&starting(1, false), 100), None);
}

#[test]
fn each_cause_has_its_fix_command() {
    let fix = |member: &Member| trouble(member, 99).unwrap().fix.unwrap();
    let lost = waiting(
        "CreateContainerConfigError",
        "secret \"zk-identity\" not found",
    );
    assert_eq!(fix(&lost), "kubectl zk create zk");
    let mut crashed = ended(EX_CONFIG, "Error", "no", 1);
    assert_eq!(fix(&crashed), "kubectl logs zk-server-1-0");
    crashed.pod.as_mut().unwrap().running = true;
    assert_eq!(fix(&crashed), "kubectl logs zk-server-1-0 --previous");
}
