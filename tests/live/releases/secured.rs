//! Runs the current verbs on an adopted ensemble with TLS and SASL users that f68acf43 recorded.
//! Its clients must keep their names, passwords and certificates.

use std::fs;

use tempfile::TempDir;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::releases::infos;
use crate::releases::recorded::replay;
use crate::security::client::Client;
use crate::security::client::NO_AUTH;
use crate::security::fixture::password;
use crate::security::fixture::plugin;
use crate::security::fixture::secret;

#[live_test(tier = gate, area = releases, minutes = 1)]
fn of_f68acf43() {
    let namespace = Namespace::new("release-f68acf43");
    let (zk, clients) = open(&namespace);
    zk.roll(&format!("restart --id {}", zk.follower())).ok();
    clients.assert_served(&zk);
}

#[live_test(tier = full, area = releases, minutes = 4)]
fn of_f68acf43_under_the_changing_verbs() {
    let namespace = Namespace::new("release-f68acf43-verbs");
    let (zk, clients) = open(&namespace);
    let writers = zk.start_writers([1]);
    for line in [
        "scale zk --observers 1",
        "replace zk --id 2",
        "scale zk --replicas 1 --observers 0 --delete-data",
    ] {
        plugin(&zk, line).ok();
        writers.lap(line);
        clients.assert_served(&zk);
    }
    writers.stop("of an earlier release");
    for line in [
        "update zk --config snapCount=50000",
        "user create zk third",
        "restore zk --from tests/releases/f68acf43/backup.tgz --no-backup --confirm zk",
    ] {
        plugin(&zk, line).ok();
        clients.assert_served(&zk);
    }
    plugin(&zk, "delete zk").ok();
    plugin(&zk, "create zk").ok();
    clients.assert_served(&zk);
}

/// The credentials that the release gave to its clients.
struct Credentials {
    kafka_password: String,
    solr_password: String,
    solr_files: TempDir,
}

fn open(namespace: &Namespace) -> (Ensemble<'_>, Credentials) {
    let zk = replay(namespace, "f68acf43");
    let clients = Credentials {
        kafka_password: password(&zk, "kafka"),
        solr_password: password(&zk, "solr"),
        solr_files: tempfile::tempdir().unwrap(),
    };
    for name in ["ca.crt", "tls.crt", "tls.key"] {
        let contents = secret(&zk, "zk-tls-solr", name);
        fs::write(clients.solr_files.path().join(name), contents).unwrap();
    }
    await_until("all voters are in sync", || zk.status()["inSync"] == 3);
    // The client ports' certificate names the recorded namespace, and is valid for only a year. The
    // CAs stay.
    plugin(&zk, "tls rotate zk").ok();
    // That release did not exclude the adopted DNS records from backups.
    let report = plugin(&zk, "check zk").stdout;
    let (_, finding) = report.split_once("Velero would copy").expect(&report);
    let fix = &finding[finding.find("kubectl zk adopt").expect(&report)..];
    run_hint(&format!("{} --yes", fix.lines().next().unwrap()));
    assert_eq!(infos(&zk), ["inherited-names", "missing-protection"]);
    clients.assert_served(&zk);
    (zk, clients)
}

impl Credentials {
    #[track_caller]
    fn assert_served(&self, zk: &Ensemble<'_>) {
        let inherited = |name: &str| {
            Client::new(zk).host(&format!("{name}.{}.svc.cluster.local", zk.namespace.name))
        };
        let values = [
            inherited("bn-zookeeper-2.bn-zookeeper-headless").get("/before-adoption"),
            inherited("bn-zookeeper")
                .sasl("kafka", &self.kafka_password)
                .get("/kafka"),
            Client::new(zk)
                .digest("solr", &self.solr_password)
                .get("/solr"),
            Client::new(zk).x509(self.solr_files.path()).get("/solr"),
            Client::new(zk).get("/solr"),
        ];
        let _data = DataCheck;
        assert_eq!(
            values,
            [
                "inherited",
                "private to kafka",
                "private to solr",
                "private to solr",
                NO_AUTH
            ]
        );
    }
}
