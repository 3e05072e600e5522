//! Tests for unresponsive servers, and for servers blocked by another container.

use super::*;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::FailingContainer;
use crate::ensemble::observed::trouble::exception::without_password;

#[test]
fn a_silent_server_on_a_node_that_is_not_ready() {
    let mut member = member(Pod {
        node: Some("n1".to_owned()),
        node_trouble: Some("Kubelet stopped posting node status".to_owned()),
        running: true,
        was_started: true,
        ..Pod::default()
    });
    member.probe = Probe::Unreachable("no answer in time".to_owned());
    let what = "no answer in time; node n1 is not ready: Kubelet stopped posting node status";
    check(&member, 0, what, false);
    let fix = trouble(&member, 0).unwrap().fix;
    assert_eq!(fix.unwrap(), "kubectl describe node n1");
}

/// Diagnoses the unreachable third server while the leader reports `counted` followers.
fn diagnose_last_server(counted: u64, change: impl Fn(&mut Member)) -> (String, Option<String>) {
    let mut seen = fixture::ensemble(3, 3);
    let (leader, last) = (
        ServerId::try_from(1).unwrap(),
        ServerId::try_from(3).unwrap(),
    );
    let answer = fixture::response_mut(seen.members.get_mut(&leader).unwrap());
    answer.monitor.as_mut().unwrap().synced_followers = Some(counted);
    let member = seen.members.get_mut(&last).unwrap();
    member.probe = Probe::Unreachable("no answer within 3s".to_owned());
    change(member);
    let trouble = seen.members[&last].trouble(&seen).unwrap();
    (trouble.what, trouble.fix.map(|it| it.unscoped()))
}

#[test]
fn the_limit_is_not_lifted_without_a_leader_that_answers() {
    let lifts = |id: u8| {
        let (mut seen, id) = (fixture::ensemble(3, 3), ServerId::try_from(id).unwrap());
        seen.members.get_mut(&id).unwrap().probe = Probe::UsedUp("used up".to_owned());
        let trouble = seen.members[&id].trouble(&seen).unwrap();
        trouble.description().shown().contains("maxClientCnxns=0")
    };
    assert_eq!([1, 2].map(lifts), [false, true]);
}

#[test]
fn a_server_hangs_if_the_leader_has_lost_it_and_its_node_is_well() {
    let hangs = "no answer within 3s, and the leader does not count it as a follower in sync";
    let restart = Some("kubectl zk restart zk --id 3".to_owned());
    let hangs = (hangs.to_owned(), restart);
    assert_eq!(diagnose_last_server(1, |_| ()), hangs);
    let probed = |member: &mut Member| {
        let pod = member.pod.as_mut().unwrap();
        (pod.ready, pod.fails_probe) = (false, true);
    };
    assert_eq!(
        diagnose_last_server(1, probed),
        hangs,
        "its node has seen it, too"
    );
    let silent = "no answer within 3s".to_owned();
    let describe = Some("kubectl describe pod zk-server-3-0".to_owned());
    let unknown = (silent, describe);
    assert_eq!(diagnose_last_server(2, |_| ()), unknown, "it follows");
    let [first, last] = [1, 3].map(|id| ServerId::try_from(id).unwrap());
    let mut seen = fixture::ensemble(3, 3);
    let leader = fixture::response_mut(seen.members.get_mut(&first).unwrap());
    leader.monitor.as_mut().unwrap().synced_followers = Some(1);
    let members = leader.config.as_mut().unwrap();
    members.servers.get_mut(&last).unwrap().role = Role::Observer;
    seen.members.get_mut(&last).unwrap().probe = Probe::NotServing;
    assert!(
        !seen.is_uncounted_by_leader(last),
        "an observer is never counted"
    );
    let away = |member: &mut Member| member.pod.as_mut().unwrap().ready = false;
    assert_eq!(
        diagnose_last_server(1, away),
        unknown,
        "its node may be away"
    );
}

/// An injected container runs before the server's.
#[test]
fn another_container_holds_it_up() {
    let mut held = waiting("PodInitializing", "");
    let pod = held.pod.as_mut().unwrap();
    pod.node = Some("n3".to_owned());
    pod.other = Some(FailingContainer {
        name: "setup".to_owned(),
        what: "init container setup: it exited with code 4".to_owned(),
        has_ended: true,
        holds_up: true,
    });
    let what = "its container waits for another: init container setup: it exited with code 4";
    check(&held, 1, what, false);
    check(&held, 60, what, true);
    let fix = trouble(&held, 1).unwrap().fix;
    assert_eq!(fix.unwrap(), "kubectl logs zk-server-1-0 -c setup");
    let mut looking = member(Pod {
        container: "zookeeper-server-1".to_owned(),
        running: true,
        after_others: true,
        ..Pod::default()
    });
    looking.probe = Probe::NotServing;
    let fix = trouble(&looking, 1).unwrap().fix;
    let logs = "kubectl logs zk-server-1-0 -c zookeeper-server-1";
    assert_eq!(fix.unwrap(), logs);
}

#[test]
fn a_server_that_started_without_the_leaders_service_is_to_be_restarted() {
    let fix = |service: i64, started: i64| {
        let mut seen = fixture::ensemble(3, 3);
        for pod in seen.members.values_mut().filter_map(|it| it.pod.as_mut()) {
            (pod.created, pod.running_since) = (Some(100), Some(started));
        }
        if let Fact::Known(routes) = &mut seen.routes {
            routes.get_mut("zk-peer-1").unwrap().created = Some(service);
        }
        let last = ServerId::any(3);
        seen.members.get_mut(&last).unwrap().probe = Probe::NotServing;
        seen.members[&last].trouble(&seen).unwrap().fix.unwrap()
    };
    assert_eq!(fix(500, 400), "kubectl zk restart zk --id 3");
    for (service, started) in [(100, 101), (500, 600), (990, 995)] {
        assert_eq!(fix(service, started), "kubectl logs zk-server-3-0");
    }
}

#[test]
fn a_server_that_has_just_started_is_not_restarted_while_it_may_load() {
    let started = |since| {
        diagnose_last_server(1, |member| {
            let pod = member.pod.as_mut().unwrap();
            (pod.ready, pod.fails_probe) = (false, true);
            (pod.running_since, pod.unready_since) = (Some(since), Some(690));
        })
    };
    let loads = "no answer within 3s; it may still be loading its data";
    assert_eq!(started(701).0, loads);
    assert_eq!(started(700).1.unwrap(), "kubectl zk restart zk --id 3");
}

#[test]
fn an_observer_or_the_only_server_hangs_if_its_probe_fails_too() {
    let fix = |mut seen: Observed, id, fails: bool| {
        let member = seen.members.get_mut(&ServerId::any(id)).unwrap();
        member.probe = Probe::Unreachable("no answer within 3s".to_owned());
        member.claim.get_or_insert_default().phase = "Bound".to_owned();
        let pod = member.pod.as_mut().unwrap();
        (pod.ready, pod.fails_probe) = (!fails, fails);
        (pod.running_since, pod.unready_since) = (Some(1), Some(2));
        let trouble = seen.members[&ServerId::any(id)].trouble(&seen);
        trouble.unwrap().fix.unwrap()
    };
    let one = fixture::ensemble(1, 1);
    assert_eq!(
        fix(one.clone(), 1, true),
        "kubectl delete pod zk-server-1-0"
    );
    assert_eq!(fix(one, 1, false), "kubectl describe pod zk-server-1-0");
    let mut three = fixture::ensemble(3, 3);
    for member in three.members.values_mut() {
        let list = &mut fixture::response_mut(member)
            .config
            .as_mut()
            .unwrap()
            .servers;
        list.get_mut(&ServerId::any(3)).unwrap().role = Role::Observer;
    }
    assert_eq!(fix(three, 3, true), "kubectl zk restart zk --id 3");
}

#[test]
fn a_server_with_an_unusable_key_store_is_not_said_to_be_loading() {
    let cause = "java.security.cert.CertificateParsingException: Empty issuer DN not allowed in X509Certificates";
    let (what, fix) = diagnose_last_server(1, |member| {
        let pod = member.pod.as_mut().unwrap();
        (pod.ready, pod.fails_probe, pod.running_since) = (false, true, Some(900));
        pod.security.tls = ClientTls::Both;
        pod.exception = Some(format!(
            "org.apache.zookeeper.common.X509Exception$KeyManagerException: {cause}"
        ));
    });
    assert_eq!(
        what,
        format!("it cannot load the key store from its TLS Secret: {cause}")
    );
    assert_eq!(fix.unwrap(), "kubectl zk tls status zk");
}

#[test]
fn no_part_of_a_password_is_quoted_from_a_log() {
    let log = "Caused by: java.io.IOException: unable to expand property Qx\ny\n\tat sun.security";
    assert_eq!(
        without_password(log.to_owned()),
        "Caused by: java.io.IOException: a value in the JAAS file, such as a SASL password, contains ${…}"
    );
}
