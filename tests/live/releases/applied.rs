//! Runs the ensemble file, the chart's values, the backup schedule and the encrypted backup of
//! 34f17e07 against the ensemble that it applied.

use crate::harness::ensemble::Ensemble;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::releases::recorded::replay;
use crate::security::client::Client;
use crate::security::client::NO_AUTH;
use crate::security::fixture::password;
use crate::security::fixture::plugin;

const RELEASE: &str = "tests/releases/34f17e07";

#[live_test(tier = full, area = releases, minutes = 4)]
fn of_34f17e07() {
    testbed::load_plugin();
    let namespace = Namespace::new("release-34f17e07");
    let zk = replay(&namespace, "34f17e07");
    let recorded_password = password(&zk, "kafka");
    await_until("all voters are in sync", || zk.status()["inSync"] == 3);
    // The client ports' certificate names the recorded namespace.
    plugin(&zk, "tls rotate zk").ok();
    let pods = zk.uids();

    // The current image runs under the recorded CronJob and its Role.
    namespace
        .kubectl(&["create", "job", "now", "--from=cronjob/zk-backup"])
        .ok();
    namespace
        .kubectl(&[
            "wait",
            "--for=condition=Complete",
            "--timeout=180s",
            "job/now",
        ])
        .ok();

    let file = format!("-f {RELEASE}/ensemble.yaml");
    assert_eq!(plugin(&zk, &format!("diff {file}")).ok(), "");
    assert_eq!(
        plugin(&zk, &format!("apply {file}")).ok(),
        "ensemble/zk unchanged\n"
    );

    let mut helm = testbed::admin(&testbed::helm());
    helm.args(["install", "zk", "chart", "--wait", "-n", &namespace.name]);
    helm.arg(format!("--values={RELEASE}/values.yaml"));
    run(helm, None).ok();
    let logs = namespace.kubectl(&["logs", "-l=kubectl-zk/apply=zk"]).ok();
    assert!(logs.contains("ensemble/zk unchanged"), "{logs}");
    assert_eq!(zk.uids(), pods);
    assert_served(&zk, &recorded_password);

    plugin(&zk, "znode set zk /kafka overwritten --login kafka").ok();
    let backup = format!("--from {RELEASE}/backup.tgz.age --decrypt-with {RELEASE}/backup-key.txt");
    plugin(
        &zk,
        &format!("restore zk {backup} --no-backup --confirm zk"),
    )
    .ok();
    assert_served(&zk, &recorded_password);
}

#[track_caller]
pub(super) fn assert_served(zk: &Ensemble<'_>, kafka_password: &str) {
    let kafka = Client::new(zk).sasl("kafka", kafka_password);
    let values = ["/kafka", "/solr"].map(|path| kafka.get(path));
    let _data = DataCheck;
    assert_eq!(values, ["private to kafka", NO_AUTH]);
}
