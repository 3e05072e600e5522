//! Runs the `sh` blocks of `docs/applications.md` against Debian's MIT KDC.

use std::fs;
use std::path::Path;

use tempfile::TempDir;

use crate::applications::application::Application;
use crate::applications::application::HBASE;
use crate::applications::reads_back;
use crate::applications::sessions;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::command_within;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::security::client::Client;
use crate::security::client::LOGIN_REQUIRED;
use crate::security::fixture::plugin;
use crate::transcripts::code_blocks;

const KDC: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/testbed/apps/kdc");

/// A running KDC, and the folder with the page's files.
struct Realm {
    kdc: Option<Running>,
    folder: TempDir,
}

impl Realm {
    /// `slot` keeps the ports of two tests apart.
    fn follow_page(namespace: &Namespace, slot: u32) -> Self {
        let folder = tempfile::tempdir_in("/tmp").unwrap();
        let port = 18_000 + std::process::id() % 500 * 2 + slot;
        let mut create = command_within("600", KDC);
        create
            .arg("create")
            .arg(folder.path())
            .arg(port.to_string());
        create.arg(format!(
            "zookeeper.keytab=zookeeper/zk-client.{}.svc.cluster.local",
            namespace.name
        ));
        create.arg("hbase.keytab=hbase").envs(std::env::vars_os());
        run(create, None).ok();
        let mut serve = killed_after("2400", &testbed::inside(KDC));
        serve.arg("serve").arg(folder.path());
        let realm = Self {
            kdc: Some(Running::start(serve)),
            folder,
        };

        let script = code_blocks("docs/applications.md", "sh")
            .concat()
            .replace("demo", &namespace.name);
        let mut shell = killed_after(
            "600",
            &testbed::shell(&format!(
                "set -eu; cd {}\n{}",
                realm.folder.path().display(),
                script.replace("zk create zk", "zk create zk --memory 384Mi --cpu 0")
            )),
        );
        shell.env("KUBECONFIG", testbed::kubeconfig());
        run(shell, None).ok();
        realm
    }

    fn path(&self) -> &Path {
        self.folder.path()
    }

    fn read(&self, file: &str) -> String {
        fs::read_to_string(self.path().join(file)).unwrap()
    }
}

impl Drop for Realm {
    fn drop(&mut self) {
        self.kdc.take().map(Running::kill);
    }
}

#[live_test(tier = full, area = users, minutes = 4)]
fn only_a_ticket_or_a_certificate_admits() {
    let namespace = Namespace::new("kerberos");
    let (realm, zk) = (Realm::follow_page(&namespace, 0), namespace.ensemble("zk"));
    let files = realm.path().join("tls");
    for stranger in [
        Client::new(&zk),
        Client::new(&zk).tls(&files),
        Client::new(&zk).tls(&files).digest("invented", "password"),
        Client::new(&zk).digest("invented", "password"),
    ] {
        assert_eq!(stranger.get("/"), LOGIN_REQUIRED);
    }
    plugin(
        &zk,
        &format!("tls client zk app -o {}/app", realm.path().display()),
    )
    .ok();
    Client::new(&zk)
        .x509(&realm.path().join("app"))
        .create("/certified", "value");

    // This client also reconnects.
    let variable = realm.read("hbase-env.sh");
    let flags = variable
        .split('"')
        .nth(1)
        .unwrap()
        .replace("$HBASE_OPTS", "");
    let mut curator = testbed::on_host("in", &testbed::clients().0.join("client"));
    curator.env("JAVA_TOOL_OPTIONS", flags);
    curator.args([
        "curator",
        &format!("zk-client.{}.svc:2181", namespace.name),
        "value",
    ]);
    run(curator, None).ok();

    // The plugin has no ticket.
    zk.scale_to("--replicas 3 --observers 1").ok();
    plugin(&zk, "backup zk -o /dev/null").ok();
    plugin(&zk, "znode create zk /hbase --acl sasl:hbase:cdrwa").ok();
    plugin(&zk, "znode ls zk /hbase")
        .exits_with(1)
        .stderr_contains("use --superuser");
    plugin(&zk, "znode ls zk /hbase --superuser").ok();
}

#[live_test(tier = soak, area = clients, minutes = 6)]
fn hbase_keeps_its_sessions_through_a_restart() {
    HBASE.fetch();
    let namespace = Namespace::new("hbase");
    let (realm, zk) = (Realm::follow_page(&namespace, 1), namespace.ensemble("zk"));
    let settings = vec![("HBASE_CONF_DIR", realm.path().display().to_string())];
    let mut hbase = Application::start(&HBASE, &realm.read("zookeeper.xml"), settings);
    hbase.start_load("first");
    hbase.await_progress("its start");
    let before = sessions(&zk, "/hbase");
    assert_eq!(before.len(), 2, "the master and the region server");
    assert!(plugin(&zk, "exec zk cons").ok().contains("to=90000"));
    assert!(
        plugin(&zk, "logs zk")
            .ok()
            .contains("authorizationID: hbase")
    );

    zk.roll("restart").ok();
    hbase.await_progress("the restart");
    assert_eq!(sessions(&zk, "/hbase"), before);
    let journal = hbase.stop_load();
    reads_back(&mut hbase, &journal);
    println!("hbase: {journal}; all were read back");
}
