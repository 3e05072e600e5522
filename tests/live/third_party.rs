//! Third-party ensembles are detected at once and left unchanged. Their status must match what the
//! servers report directly, with all up and with some stopped. Each test prints its rows of a
//! shared table.

pub(crate) mod deployment;
mod disk_backup;
mod layout;
mod scenarios;
mod unusual;

use crate::third_party::layout::Layout;
use crate::third_party::layout::USUAL;
use crate::third_party::scenarios::goes_through_its_states;
use crate::third_party::scenarios::moves;
use crate::third_party::scenarios::wants_sasl;

#[live_test(tier = full, area = third_party, minutes = 4)]
fn of_cp_helm_charts() {
    goes_through_its_states(Layout {
        manifest: include_str!("third_party/cp-helm.yaml"),
        name: "cp-cp-zookeeper",
        made_by: "Helm release cp (chart cp-zookeeper-0.1.0)",
        service: ("cp-cp-zookeeper", 2181),
        backs_up: true,
        container: "cp-zookeeper-server",
        found: &["unsafe-rollout", "exposed-admin", "wildcard-address"],
        ..USUAL
    });
}

#[live_test(tier = full, area = third_party, minutes = 3)]
fn of_the_chart_of_cloudpirates() {
    goes_through_its_states(Layout {
        manifest: include_str!("third_party/cloudpirates.yaml"),
        name: "clp-zookeeper",
        first: 0,
        made_by: "Helm release clp (chart zookeeper-0.13.7)",
        service: ("clp-zookeeper", 2181),
        backs_up: true,
        ..USUAL
    });
}

/// Also migrates its data, as docs/migrate.md describes.
#[live_test(tier = full, area = third_party, minutes = 4)]
fn of_the_chart_of_bitnami() {
    let layout = Layout {
        manifest: include_str!("third_party/bitnami.yaml"),
        name: "bn-zookeeper",
        made_by: "Helm release bn (chart zookeeper-13.8.8)",
        service: ("bn-zookeeper", 2181),
        backs_up: true,
        found: &["unsafe-rollout", "anonymous-login", "exposed-admin"],
        ..USUAL
    };
    moves(layout, "/bitnami/zookeeper/data");
}

#[live_test(tier = full, area = third_party, minutes = 5)]
fn of_the_operator_of_pravega() {
    goes_through_its_states(Layout {
        manifest: include_str!("third_party/pravega.yaml"),
        name: "pv",
        service: ("pv-client", 2181),
        backs_up: true,
        found: &["unsafe-rollout", "skip-acl", "exposed-admin"],
        ..USUAL
    });
}

#[live_test(tier = full, area = third_party, minutes = 2)]
fn of_the_operator_of_stackable() {
    goes_through_its_states(Layout {
        manifest: include_str!("third_party/stackable.yaml"),
        name: "simple-zk-server-default",
        made_by: "ZookeeperCluster simple-zk (Stackable operator)",
        service: ("simple-zk-server", 2282),
        backs_up: true,
        port: 2282,
        ..USUAL
    });
}

#[live_test(tier = full, area = third_party, minutes = 3)]
fn of_strimzi() {
    goes_through_its_states(Layout {
        manifest: include_str!("third_party/strimzi.yaml"),
        name: "my-cluster-zookeeper",
        made_by: "Kafka my-cluster (Strimzi)",
        service: ("my-cluster-zookeeper-client", 2181),
        port: 12181,
        found: &["skip-acl?", "exposed-admin?"],
        ..USUAL
    });
}

#[live_test(tier = full, area = third_party, minutes = 4)]
fn of_the_tutorial_of_kubernetes() {
    goes_through_its_states(TUTORIAL);
}

const TUTORIAL: Layout = Layout {
    manifest: include_str!("third_party/tutorial.yaml"),
    name: "zk",
    service: ("zk-cs", 2181),
    container: "kubernetes-zookeeper",
    ..USUAL
};

#[live_test(tier = full, area = third_party, minutes = 2)]
fn of_altinity() {
    goes_through_its_states(Layout {
        manifest: include_str!("third_party/altinity.yaml"),
        container: "kubernetes-zookeeper",
        alone: 1,
        found: &["unsafe-drain", "unsafe-rollout", "exposed-admin"],
        ..USUAL
    });
}

pub(crate) fn like_the_tutorial(but: &[(&str, &str)]) -> &'static str {
    let replaced = but
        .iter()
        .fold(TUTORIAL.manifest.to_owned(), |text, (old, new)| {
            assert!(text.contains(old), "{old}");
            text.replace(old, new)
        });
    replaced.leak()
}

/// Ids from 7, other labels, and clients that need a certificate. The port for plain text is declared nowhere.
#[live_test(tier = full, area = third_party, minutes = 4)]
fn custom_layout_with_tls() {
    let secure = "clientPort 4712 secureClientPort 5281 serverCnxnFactory org.apache.zookeeper.server.NettyServerCnxnFactory \
        ssl.keyStore.location /tls/store.pem ssl.trustStore.location /tls/store.pem ssl.hostnameVerification false";
    let other = [
        ("app.kubernetes.io/name: zk}", "team: locks}"),
        ("name: zk}", "name: vault}"),
        ("zk-", "vault-"),
        ("clientPort 2181", secure),
        ("127.0.0.1 2181", "127.0.0.1 4712"),
        ("2181", "5281"),
        ("2888", "6001"),
        ("3888", "6002"),
        ("name: client,", "name: secure-client,"),
        ("n + 1", "n + 7"),
        ("in 1 2 3", "in 7 8 9"),
        ("i - 1", "i - 7"),
        (
            "volumeMounts:",
            "volumeMounts:\n        - {name: tls, mountPath: /tls}",
        ),
        (
            " volumes:",
            " volumes:\n      - {name: tls, secret: {secretName: tls}}",
        ),
    ];
    goes_through_its_states(Layout {
        manifest: like_the_tutorial(&other),
        name: "vault",
        first: 7,
        service: ("vault-cs", 5281),
        port: 4712,
        only_tls: true,
        ..TUTORIAL
    });
}

#[live_test(tier = full, area = third_party, minutes = 1)]
fn custom_layout_with_sasl() {
    let sasl = "whitelist srvr,mntr,ruok sessionRequireClientSASLAuth true authProvider.1 org.apache.zookeeper.server.auth.SASLAuthenticationProvider";
    wants_sasl(Layout {
        manifest: like_the_tutorial(&[("whitelist '*'", sasl)]),
        ..TUTORIAL
    });
}

/// Names, ports and ids that no tool uses.
#[live_test(tier = full, area = third_party, minutes = 4)]
fn custom_layout() {
    let other = [
        ("name: zk}", "name: depot}"),
        ("zk-", "depot-"),
        ("2181", "4711"),
        ("name: client,", "name: door,"),
        ("kubernetes-zookeeper", "box"),
        ("n + 1", "n + 200"),
        ("in 1 2 3", "in 200 201 202"),
        ("i - 1", "i - 200"),
    ];
    goes_through_its_states(Layout {
        manifest: like_the_tutorial(&other),
        name: "depot",
        first: 200,
        service: ("depot-cs", 4711),
        container: "box",
        port: 4711,
        ..USUAL
    });
}
