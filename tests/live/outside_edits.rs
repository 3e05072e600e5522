//! Each outside edit with the verb that it is most likely to mislead. The edits of one kind share an
//! ensemble, and `EDITS=claim/copied,pod/` runs only those with one of these prefixes.

#[path = "../cli/outside_edits/pair.rs"]
mod pair;
#[path = "../cli/outside_edits/table.rs"]
pub(crate) mod table;

use std::time::Duration;
use std::time::Instant;

use futures::FutureExt as _;
use serde_json::Value;

use crate::harness::api_client;
use crate::harness::ensemble::Ensemble;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::killed_after;
use crate::harness::testbed;
use crate::outside_edits::pair::Cluster;
use crate::outside_edits::pair::Ran;
use crate::outside_edits::pair::is_running_server;
use crate::outside_edits::table::EDITS;
use crate::outside_edits::table::Edit;

#[live_test(tier = full, area = rolling, minutes = 6)]
fn of_stateful_sets() {
    try_edits(&["statefulset/", "template/"], &[]);
}

#[live_test(tier = full, area = disks, minutes = 4)]
fn of_pods_and_claims() {
    try_edits(&["pod/", "claim/"], &[]);
}

#[live_test(tier = full, area = rolling, minutes = 4)]
fn of_services_and_secrets() {
    try_edits(&["service/", "secret/"], &["--tls"]);
}

fn try_edits(kinds: &[&str], flags: &[&str]) {
    let chosen = std::env::var("EDITS").unwrap_or_default();
    let edits = EDITS
        .iter()
        .filter(|edit| kinds.iter().any(|it| edit.name.starts_with(it)));
    let namespace = Namespace::new("edits");
    let zk = namespace.create("zk", &[flags, &["--shutdown-delay=1s"]].concat());
    let written = zk.write(20);
    for edit in edits.filter(|edit| chosen.split(',').any(|it| edit.name.starts_with(it))) {
        try_edit(&zk, edit);
        let _data = DataCheck;
        for id in 1..=3 {
            zk.verify_at(id, &written);
        }
    }
}

/// Leaves the ensemble healthy and without the edit.
pub(crate) fn try_edit(zk: &Ensemble<'_>, edit: &Edit) {
    println!("  edit {}", edit.name);
    pair::try_and_revert(zk, edit)
        .now_or_never()
        .expect("the test bed's commands block");
    zk.await_healthy();
}

fn running_servers(zk: &Ensemble<'_>) -> usize {
    zk.list("pod")
        .iter()
        .filter(|it| is_running_server(it))
        .count()
}

impl Cluster for Ensemble<'_> {
    async fn plugin(&self, line: &str) -> Ran {
        let args: Vec<&str> = line.split(' ').chain(["--yes"]).collect();
        let command = self.namespace.zk_command(testbed::kubeconfig(), &args);
        let (mut running, began) = (
            Running::start(killed_after("900", &command)),
            Instant::now(),
        );
        let mut fewest_running = usize::MAX;
        while !running.is_over() {
            fewest_running = fewest_running.min(running_servers(self));
            std::thread::sleep(Duration::from_millis(500));
        }
        let run = running.end();
        println!(
            "    {line} ({} s) {}",
            began.elapsed().as_secs(),
            run.error()
        );
        Ran {
            succeeded: run.code == Some(0),
            stdout: run.stdout,
            stderr: run.stderr,
            fewest_running,
        }
    }

    fn kubectl(&self, words: &[&str]) {
        self.namespace.kubectl(words).ok();
        await_until("the controllers have reacted", || {
            let is_observed =
                |it: &Value| it["status"]["observedGeneration"] == it["metadata"]["generation"];
            let is_settled = |it: &Value| {
                it["status"]["phase"] != "Pending" && it["metadata"]["deletionTimestamp"].is_null()
            };
            self.list("statefulset").iter().all(is_observed)
                && self.list("pod").iter().all(is_settled)
        });
        if words.starts_with(&["delete", "pod"]) {
            self.namespace.zk(&["status", "zk", "--wait=synced"]).ok();
        }
    }

    fn list(&self, kind: &str) -> Vec<Value> {
        let kind = match kind {
            "persistentvolumeclaim" => "pvc",
            "poddisruptionbudget" => "pdb",
            other => other,
        };
        let list = await_some("the objects are listed", || {
            api_client::read(&self.namespace.name, kind, "")
        });
        let mut items = list["items"].as_array().unwrap().clone();
        for item in &mut items {
            item["apiVersion"] = list["apiVersion"].clone();
            item["kind"] = list["kind"].as_str().unwrap().strip_suffix("List").into();
        }
        items
    }

    fn create(&self, _: &str, object: Value) {
        self.namespace.apply(&object);
    }
}
