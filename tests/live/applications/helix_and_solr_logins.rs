//! Helix, through which Pinot uses ZooKeeper, Solr's client under a security manager, and the clients
//! of Flink and `BookKeeper` log in with the printed settings.

use crate::applications::application::APP;
use crate::applications::application::fetch;
use crate::create_failures::run_hint;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::security::fixture;
use crate::security::fixture::plugin;

#[live_test(tier = full, area = clients, minutes = 2)]
fn write_below_a_protected_chroot() {
    let applications = ["pinot", "solr"];
    applications.into_iter().for_each(fetch);
    let namespace = Namespace::new("helix-solr");
    let zk = &namespace.create("zk", &["--replicas=1", "--tls=only", "--sasl"]);
    for name in applications {
        plugin(zk, &format!("user create zk {name} --path /{name}")).ok();
        let files = tempfile::tempdir().unwrap();
        let directory = files.path().to_str().unwrap();
        plugin(zk, &format!("tls client zk {name} -o {directory}")).ok();
        let flags = format!("--for {name} --login {name} --chroot /{name} --tls-dir {directory}");
        let printed = plugin(zk, &format!("connection-string zk {flags}")).exits_with(0);
        std::fs::write(files.path().join("connection"), &printed.stdout).unwrap();
        let mut notes = printed.stderr.lines();
        let options = notes.find_map(|it| it.strip_prefix("note: add to JAVA_OPTS: "));

        let mut connect = testbed::inside(APP);
        connect
            .args(["connect", name, directory])
            .env("JAVA_OPTS", options.unwrap_or_default())
            .env("ZOOKEEPER_PASSWORD", fixture::password(zk, name));
        run(connect, None).ok();
        plugin(zk, &format!("znode stat zk /{name}/cluster --superuser")).ok();
    }
}

#[live_test(tier = full, area = clients, minutes = 2)]
fn flink_and_bookkeeper_log_in_with_the_printed_files() {
    let applications = [("flink", "cluster"), ("bookkeeper", "ledgers")];
    applications.map(|it| it.0).into_iter().for_each(fetch);
    let namespace = Namespace::new("flink-bookkeeper");
    let zk = &namespace.create("zk", &["--replicas=1", "--sasl"]);
    for (name, znode) in applications {
        plugin(zk, &format!("user create zk {name} --path /{name}")).ok();
        let files = tempfile::tempdir().unwrap();
        let directory = files.path().to_str().unwrap();
        let flags =
            format!("--for {name} --login {name} --chroot /{name} --jaas-file {directory}/jaas");
        let printed = plugin(zk, &format!("connection-string zk {flags}")).exits_with(0);
        std::fs::write(files.path().join("connection"), &printed.stdout).unwrap();
        run_hint(&format!("{} >{directory}/jaas", printed.hinted()[0]));
        let note = printed
            .stderr
            .lines()
            .find_map(|it| it.strip_prefix("note: add to "));

        let mut connect = testbed::inside(APP);
        connect
            .args(["connect", name, directory])
            .env("JAVA_OPTS", note.unwrap().split_once(": ").unwrap().1);
        run(connect, None).ok();
        let acl = plugin(zk, &format!("znode acl get zk /{name}/{znode} --superuser")).ok();
        assert!(
            acl.contains(&format!("sasl:{name}:cdrwa")) && !acl.contains("world"),
            "{acl}"
        );
    }
}
