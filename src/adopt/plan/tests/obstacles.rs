//! Tests every reason to refuse a source, and similar sources that are accepted.

use serde_json::json;

use crate::adopt::plan::inspection::Inspection;
use crate::adopt::plan::obstacles::obstacles;
use crate::adopt::plan::tests::layout::object;
use crate::adopt::plan::tests::layout::service;

#[track_caller]
fn check(found: &Inspection, expected: &[&str]) {
    let reasons = obstacles(found, &found.record());
    let matches = reasons
        .iter()
        .zip(expected)
        .all(|(reason, part)| reason.contains(part));
    assert!(
        matches && reasons.len() == expected.len(),
        "{reasons:?} instead of {expected:?}"
    );
}

#[track_caller]
fn refused(size: u8, reason: &str, change: fn(&mut Inspection)) {
    let mut found = Inspection::chart(size);
    change(&mut found);
    check(&found, &[reason]);
}

#[test]
fn common_layouts_are_accepted() {
    check(&Inspection::chart(1).with_entries("sslQuorum=true"), &[]);
    check(
        &Inspection::chart(2).with_entries("reconfigEnabled=true"),
        &[],
    );
    check(&Inspection::chart(3).with_members(0, "old-headless"), &[]);
    check(&Inspection::chart(9), &[]);
    check(&Inspection::pulsar(), &[]);
    let mut found = Inspection::chart(3)
        .with_entries("authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider");
    found.servers[0]
        .config
        .add_entries("server.1=0.0.0.0:2888:3888\nsecureClientPort=");
    check(&found, &[]);
}

#[test]
fn a_static_list_may_name_the_service_of_one_server() {
    for host in ["one", "one.default.svc", "10.96.0.1"] {
        let mut found = Inspection::chart(3).with_entries(&format!("server.1={host}:2888:3888"));
        found
            .objects
            .services
            .push(service("one", "10.96.0.1", &json!([{"port": 2888}])));
        check(&found, &[host]);
        found.objects.services[2].spec.as_mut().unwrap().selector = Some(found.leader().labels());
        check(&found, &[]);
    }
}

#[test]
fn settings_that_the_new_servers_cannot_match_are_refused() {
    for (entries, reason) in [
        ("sslQuorum=true", "TLS among themselves"),
        ("secureClientPort=2281", "clients over TLS"),
        ("client.portUnification=true", "clients over TLS"),
        ("authProvider.1=com.example.Auth", "authentication provider"),
        (
            "DigestAuthenticationProvider.digestAlg=SHA-256",
            "digest algorithm",
        ),
        ("oraclePath=/oracle", "an oracle"),
    ] {
        check(&Inspection::chart(3).with_entries(entries), &[reason]);
    }
    refused(3, "client port is 12181", |it| {
        it.servers[2].facts.client_port = Some(12181);
    });
}

#[test]
fn member_lists_that_cannot_be_joined_are_refused() {
    for (entries, reason) in [
        ("server.1=nonsense", "cannot be read"),
        ("group.1=1:2:3\nweight.1=2", "weighted quorum"),
        (
            "server.1=old-0.old-headless:2889:3888",
            "the ports 2888 and 3888",
        ),
        (
            "server.1=old-0.old-headless2:2888:3888",
            "names old-0.old-headless2",
        ),
        (
            "server.1=old-1.old-headless:2888:3888",
            "names old-1.old-headless",
        ),
        (
            "server.4=old-3.old-headless:2888:3888:observer",
            "has observers",
        ),
        (
            "dynamicConfigFile=/zoo.cfg.dynamic.100000000",
            "but not reconfigEnabled",
        ),
        (
            "reconfigEnabled=true\nserver.5=far:2888:3888",
            "but its pods",
        ),
        (
            "reconfigEnabled=true\nserver.1=0.0.0.0:2888:3888",
            "no other server can reach",
        ),
        (
            "reconfigEnabled=true\nserver.1=127.0.0.1:2888:3888",
            "no other server can reach",
        ),
    ] {
        check(&Inspection::chart(4).with_entries(entries), &[reason]);
    }
    check(
        &Inspection::chart(3).with_members(89, "old-headless"),
        &["ids of 91 or more"],
    );
    check(&Inspection::chart(2), &["needs three voters"]);
    check(&Inspection::chart(10), &["more than nine"]);
    refused(3, "only some", |it| {
        it.servers[1].config.add_entries("reconfigEnabled=true");
    });
    refused(3, "standalone servers", |it| {
        it.servers[0].is_standalone = true;
    });
}

#[test]
fn pods_that_cannot_be_stopped_or_replaced_are_refused() {
    refused(3, "Strimzi", |it| {
        let labels = it.servers[0].pod.metadata.labels.as_mut().unwrap();
        labels.insert("strimzi.io/cluster".to_owned(), "kafka".to_owned());
    });
    refused(3, "not among its servers", |it| {
        it.leader_workload()["spec"]["replicas"] = json!(4);
    });
    refused(3, "addresses of their nodes", |it| {
        it.leader_spec().host_network = Some(true);
    });
    refused(3, "no label in common", |it| {
        it.leader_workload()["spec"]["selector"] = json!({});
    });
    refused(3, "rollout", |it| {
        it.leader_workload()["status"] = json!({"updateRevision": "next"});
    });
    refused(3, "belong to daemonset/old", |it| {
        for server in &mut it.servers {
            (server.workload, server.facts.owner) = (None, Some("daemonset/old".to_owned()));
        }
    });
    refused(1, "bare pod", |it| it.servers[0].workload = None);
    refused(1, "PersistentVolumeClaim", |it| {
        it.servers[0].config.add_entries("dataLogDir=/app/datalog");
    });
}

#[test]
fn services_must_select_the_servers_and_nothing_else() {
    refused(1, "no Service selects", |it| it.objects.services.clear());
    let mut found = Inspection::pulsar();
    let mut other = found.objects.pods[0].clone();
    other.metadata.name = Some("twin".to_owned());
    found.objects.pods.push(other);
    check(
        &found,
        &["no labels tell pod old-0", "old also selects pod twin"],
    );
    found.objects.pods[3].status = object(json!({"phase": "Failed"}));
    found.objects.pods.push(object(json!({"metadata": {
        "name": "zk-server-91-0",
        "labels": {"app": "old", "kubectl-zk/adopting": "old"},
    }})));
    check(&found, &[]);
}

#[test]
fn all_reasons_are_given_once_each() {
    let mut found = Inspection::chart(3).with_entries("reconfigEnabled=true\nsslQuorum=true");
    found.servers[2].config.id = None;
    check(
        &found,
        &["TLS", "has replicas", "but its pods", "myid in pod old-2"],
    );
}

#[test]
fn a_budget_for_the_whole_namespace_is_refused() {
    refused(3, "PodDisruptionBudget all", |it| {
        it.objects.budgets =
            object(json!([{"metadata": {"name": "all"}, "spec": {"selector": {}}}]));
    });
}
