//! Kafka with `zookeeper.set.acl=true` on an ensemble that requires TLS and SASL.

use crate::applications::application::Application;
use crate::applications::application::SECURE_KAFKA;
use crate::applications::reads_back;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::run;
use crate::harness::testbed;

#[live_test(tier = full, area = users, minutes = 2)]
fn kafka_sets_acls_over_tls_and_sasl() {
    SECURE_KAFKA.fetch();
    let namespace = Namespace::new("secure-kafka");
    let zk = namespace.create("zk", &["--replicas=1", "--tls=only", "--require-auth=sasl"]);
    namespace
        .zk(&["user", "create", "zk", "kafka", "--path=/kafka"])
        .ok();
    // Without --login, both steps use the plugin's own SASL user.
    print(&zk, "--chroot /open --create-chroot --verify --wait").ok();

    let files = tempfile::tempdir_in("/tmp").unwrap();
    let directory = files.path().to_str().unwrap();
    let login = format!(
        "--chroot /kafka --login kafka --tls-dir {directory} --jaas-file {directory}/jaas.conf"
    );
    let printed = print(&zk, &format!("--for kafka {login} --verify"))
        .stderr_contains("a session was opened over TLS as user kafka");
    let hints = printed.hinted();
    let follow = |words: &str| {
        let hint = hints.iter().find(|it| it.contains(words)).unwrap();
        run(testbed::shell(hint), None).ok()
    };
    follow("tls client zk kafka -o");
    std::fs::write(files.path().join("jaas.conf"), follow("--for jaas")).unwrap();
    let mut notes = printed.stderr.lines();
    let options = notes.find_map(|it| it.strip_prefix("note: add to KAFKA_OPTS: "));
    let environment = vec![("KAFKA_OPTS", options.unwrap().to_owned())];

    let mut kafka = Application::start(&SECURE_KAFKA, &printed.ok(), environment);
    kafka.start_load("secure");
    kafka.await_progress("its start");
    let journal = kafka.stop_load();
    reads_back(&mut kafka, &journal);
    println!("kafka: {journal}; all were read back");
    drop(kafka);

    let settings = print(&zk, &format!("--for java {login}")).ok();
    let acl = zk_cli(&zk, directory, &settings, "getAcl /brokers/topics/records");
    let entries: Vec<&str> = acl
        .lines()
        .filter(|it| it.starts_with(['\'', ':']))
        .collect();
    assert_eq!(
        entries,
        ["'sasl,'kafka", ": cdrwa", "'world,'anyone", ": r"],
        "{acl}"
    );
}

fn print(zk: &Ensemble<'_>, flags: &str) -> Run {
    let words = ["connection-string", zk.name]
        .into_iter()
        .chain(flags.split(' '));
    zk.namespace.zk(&words.collect::<Vec<&str>>())
}

/// Runs the server's own `zkCli.sh`, which unlike Kafka's older client defaults to FIPS mode.
#[track_caller]
fn zk_cli(zk: &Ensemble<'_>, directory: &str, settings: &str, command: &str) -> String {
    let copies = ["ca.crt", "jaas.conf"].map(|file| {
        let text = std::fs::read_to_string(format!("{directory}/{file}")).unwrap();
        format!("printf %s '{text}' >{directory}/{file}\n")
    });
    let script = format!(
        "set -ae\nmkdir {directory}\n{}{settings}JVMFLAGS='-Xmx48m -XX:TieredStopAtLevel=1' zkCli.sh -server \"$ZOOKEEPER\" {command}\n",
        copies.concat()
    );
    let shell = ["exec", "-i", &zk.pod(1), "--", "bash"];
    zk.namespace.kubectl_with(&shell, Some(&script)).ok()
}
