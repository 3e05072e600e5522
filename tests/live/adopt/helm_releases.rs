//! Adopts Helm releases in the shape of bitnami's chart.

use std::path::Path;

use crate::adopt::adoption::Adoption;
use crate::adopt::adoption::assert_taken_over;
use crate::adopt::helm;
use crate::adopt::helm::helm;
use crate::adopt::source::Source;
use crate::applications::application::ADOPTED_KAFKA;
use crate::applications::application::Application;
use crate::applications::reads_back;
use crate::applications::sessions;
use crate::backup;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::security::client::AUTH_FAILED;
use crate::security::client::Client;
use crate::security::client::NO_AUTH;

const CHROOT: &str = "/kafka";

#[live_test(tier = gate, area = adopt, minutes = 3)]
fn a_swap_and_then_helm_uninstall() {
    let namespace = Namespace::new("adopt");
    let source = helm::install(&namespace, 3, &["reconfig=true"]);
    let mut adoption = Adoption::prepare(&source);
    adoption.complete();
    helm(&namespace, &["uninstall", "bn"]).ok();
    adoption.verify("a Helm release with reconfiguration", "swap");
}

#[live_test(tier = full, area = adopt, minutes = 4)]
fn seat_by_seat_under_kafka() {
    ADOPTED_KAFKA.fetch();
    let namespace = &Namespace::new("adopt-helm");
    let source = helm::install(
        namespace,
        3,
        &[
            "fourLetterWords={srvr,mntr,ruok,dump}",
            "networkPolicy=true",
            "maxBuffer=4000000",
        ],
    );
    helm::upgrade(namespace, "note=second").ok();
    write_large_znode(&source, "/large-before");
    let connection = namespace
        .zk(&[
            "connection-string",
            source.name,
            "--for=kafka",
            "--chroot",
            CHROOT,
        ])
        .ok();
    let mut kafka = Application::start(&ADOPTED_KAFKA, &connection, Vec::new());
    kafka.start_load("load");
    kafka.await_progress("its start");
    let brokers = sessions(&source.ensemble(), CHROOT);
    assert_eq!(brokers.len(), 2);

    let mut adoption = Adoption::prepare(&source);
    adoption.complete();
    let zk = &adoption.zk;
    kafka.await_progress("the adoption");
    write_large_znode(&source, "/large-after");

    let pods = zk.uids();
    helm(namespace, &["rollback", "bn", "1"]).ok();
    assert_taken_over(&source, zk);
    helm::upgrade(namespace, "note=third")
        .exits_with(1)
        .stderr_contains("invalid ownership metadata");
    assert_taken_over(&source, zk);
    source.assert_cannot_scale_up();
    assert_taken_over(&source, zk);
    helm(namespace, &["uninstall", "bn"]).ok();
    assert!(namespace.get("configmap", "bn-zookeeper-scripts").is_null());
    kafka.await_progress("helm uninstall");
    assert_eq!(zk.uids(), pods);

    assert_eq!(sessions(zk, CHROOT), brokers, "a broker lost its session");
    assert_kafka_lost_nothing(kafka, zk, &adoption.backups.path().join("after.tgz"));
    adoption.verify("a Helm release under Kafka", "seats");
}

/// Writes a znode that exceeds the default of `jute.maxbuffer`.
#[track_caller]
fn write_large_znode(source: &Source<'_>, path: &str) {
    let mut writer = killed_after("120", &testbed::writer());
    writer
        .args(["fill", "1", "1500000", "--path", path])
        .arg(format!("--servers={}:2181", source.service_host()));
    run(writer, None).ok();
}

/// A running broker lists topics from its memory, so they are also looked up in a backup.
#[track_caller]
fn assert_kafka_lost_nothing(mut kafka: Application, zk: &Ensemble<'_>, file: &Path) {
    let journal = kafka.stop_load();
    println!("kafka: {journal}");
    reads_back(&mut kafka, &journal);
    zk.namespace
        .zk(&["backup", zk.name, "-o", file.to_str().unwrap()])
        .ok();
    let znodes: Vec<String> = backup::read(file).1.into_keys().collect();
    let topics = znodes
        .join("\n")
        .replace(&format!("{CHROOT}/brokers/topics/"), "object ");
    let mut faults = journal.faults(&topics);
    faults.retain(|it| it.starts_with("object "));
    assert!(faults.is_empty(), "DATA LOSS: {faults:?}");
    assert_eq!(journal.count("failed record "), 0, "{journal}");
    // Kafka reports that a topic exists if it repeats the creation after a lost connection.
    assert!(
        journal.count("failed object ") * 5 <= journal.count("object "),
        "{journal}"
    );
}

#[live_test(tier = gate, area = adopt, minutes = 1)]
fn standalone() {
    let namespace = Namespace::new("adopt-standalone");
    let source = helm::install(&namespace, 1, &[]);
    let mut adoption = Adoption::prepare(&source);
    adoption
        .run(&["--observe"])
        .exits_with(1)
        .stderr_contains("no server can join a standalone server");
    adoption.complete();
    source.assert_cannot_scale_up();
    helm(&namespace, &["uninstall", "bn"]).ok();
    adoption.verify("a standalone server", "copy");
}

#[live_test(tier = full, area = adopt, minutes = 9)]
fn client_and_quorum_sasl() {
    let namespace = Namespace::new("adopt-sasl");
    let source = helm::install(
        &namespace,
        3,
        &[
            "users.zookeeperUser=first-secret",
            "users.other=second-secret",
            "quorumPassword=third-secret",
        ],
    );
    let old = source.ensemble();
    let client = || Client::new(&old).host(&source.service_host());
    let owner = client().sasl("zookeeperUser", "first-secret");
    owner.create("/private", "value");

    let mut adoption = Adoption::prepare(&source);
    adoption.complete();
    helm(&namespace, &["uninstall", "bn"]).ok();
    adoption.verify("client and quorum SASL", "seats");
    assert_eq!(owner.get("/private"), "value");
    assert_eq!(client().get("/private"), NO_AUTH);
    assert_eq!(
        client().sasl("other", "second-secret").get("/private"),
        NO_AUTH
    );
    assert_eq!(
        client().sasl("zookeeperUser", "wrong").get("/private"),
        AUTH_FAILED
    );
    let pod = namespace.get("pod", "zk-server-1-0").to_string();
    assert!(
        pod.contains("zk-quorum-tls") && !pod.contains("zk-client-tls"),
        "{pod}"
    );
}
