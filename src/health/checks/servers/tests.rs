//! Tests the findings for servers that are down because of their resource limits.

use super::*;
use crate::ensemble::observed::ContainerExit;
use crate::ensemble::observed::EditScope;
use crate::ensemble::observed::ExternalEdit;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::fixture;
use crate::health::checks::tests::finding_lines;

/// Returns the finding for an unresponsive server 1, with `change` applied to its pod.
fn down_finding(foreign: Option<ExternalEdit>, change: impl FnOnce(&mut Pod)) -> String {
    let mut seen = fixture::ensemble(3, 3);
    seen.foreign.extend(foreign);
    let first = seen.members.values_mut().next().unwrap();
    first.probe = Probe::Refused;
    change(first.pod.as_mut().unwrap());
    finding_lines(&SERVER_DOWN, &seen).concat()
}

fn by_hand() -> ExternalEdit {
    ExternalEdit {
        object: "statefulset.apps/zk-server-1".to_owned(),
        server: Some(ServerId::any(1)),
        field: "spec.template.spec.containers[zookeeper-server-1].resources".to_owned(),
        part: EditScope::Pod,
        by: "kubectl-set".to_owned(),
        since: None,
    }
}

fn slow_at(limit: &str, foreign: Option<ExternalEdit>) -> String {
    down_finding(foreign, |pod| {
        pod.cpu_limit = limit.parse().ok();
        (pod.ready, pod.was_started) = (false, true);
    })
}

fn killed_at(limit: &str, foreign: Option<ExternalEdit>) -> String {
    down_finding(foreign, |pod| {
        pod.memory_limit = limit.parse().ok();
        pod.running = false;
        pod.waiting = Some(("CrashLoopBackOff".to_owned(), String::new()));
        pod.last_end = Some(ContainerExit {
            reason: "OOMKilled".to_owned(),
            code: 137,
            message: String::new(),
        });
    })
}

#[test]
fn memory_that_someone_took_is_given_back() {
    let said = killed_at("48Mi", Some(by_hand()));
    let end = "its pod has 48Mi, not the ensemble's 1Gi [kubectl zk update zk --force-conflicts -n default]";
    assert!(said.ends_with(end), "{said}");
}

#[test]
fn memory_that_someone_added_is_not_taken_away() {
    let said = killed_at("4Gi", Some(by_hand()));
    let end = "memory limit [kubectl zk update zk --memory 8Gi --force-conflicts -n default]";
    assert!(said.ends_with(end), "{said}");
}

#[test]
fn a_cpu_limit_is_named_only_if_it_is_very_low() {
    let with = |limit| slow_at(limit, None);
    let end = "; its CPU limit is only 10m [kubectl zk update zk --cpu-limit 500m -n default]";
    assert!(with("10m").ends_with(end), "{}", with("10m"));
    assert_eq!(with("100m"), with(""));
}

#[test]
fn a_cpu_limit_that_someone_set_is_reverted() {
    let said = slow_at("10m", Some(by_hand()));
    assert!(said.contains("update zk --force-conflicts -n"), "{said}");
}

#[test]
fn no_update_where_it_may_not_help() {
    let ready = down_finding(None, |pod| pod.cpu_limit = "10m".parse().ok());
    for said in [ready, killed_at("48Mi", None)] {
        assert!(
            said.contains("; its ") && !said.contains("update"),
            "{said}"
        );
    }
}
