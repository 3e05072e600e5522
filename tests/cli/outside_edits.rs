//! Changing verbs after people or controllers have edited the ensemble's objects.
//!
//! The matrix runs a sample by default. `EDITS=all` runs every pair, and `EDITS=claim/` those of the
//! edits with that prefix.

mod cases;
mod foresight;
pub(crate) mod pair;
mod table;

use std::panic::AssertUnwindSafe;

use futures::FutureExt as _;
use kubectl_zk::testing::Exit;
use serde_json::Value;

use crate::backup::disk_archives::files;
use crate::backup::disk_archives::packed;
use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::members::Members;
use crate::fake::objects::Store;
use crate::outside_edits::pair::Cluster;
use crate::outside_edits::pair::Ran;
use crate::outside_edits::table::EDITS;
use crate::outside_edits::table::Edit;
use crate::outside_edits::table::Verb;

const VERBS: &[Verb] = &[
    table::RESTART,
    table::RESTART_ONE,
    table::REPLACE,
    table::UPDATE,
    table::ANNOTATE,
    table::COMPLETE,
    table::ROTATE,
    table::SHRINK,
    table::RECREATE,
    table::RESTORE,
    &["scale zk --replicas 5"],
    &["scale zk --replicas 1 --delete-data"],
    &["update zk --storage 9Gi"],
    &["update zk --replace-disks --storage-class fast"],
    &["apply -f tests/cli/outside_edits/zk.yaml"],
    &["user create zk app"],
    &["user passwd zk --superuser"],
    &["repair zk --addresses"],
    &["repair zk --quorum --confirm zk --save-to {dir}"],
    &["delete zk --delete-data"],
];

const SAMPLE: [&str; 4] = [
    "statefulset/rolling-update",
    "statefulset/deletes-claims",
    "claim/copied",
    "service/copied",
];

impl Cluster for World {
    async fn plugin(&self, line: &str) -> Ran {
        let electing = if line.contains("--quorum") {
            vec![1, 2, 3]
        } else {
            Vec::new()
        };
        for &id in &electing {
            let disk = packed(&files("version-2", 1, 1).await);
            self.servers.helper_pod(|it| it.disks.insert(id, disk));
            self.servers
                .set_behaviour(id, Behaviour::Electing(usize::MAX));
        }
        let mut fewest_running = usize::MAX;
        self.api
            .store(|it| it.fewest_running = Some(fewest_running));
        let timeout = if line.starts_with("status") {
            ""
        } else {
            "--timeout 30s"
        };
        let outcome = Box::pin(self.zk(&format!("{line} --yes {timeout}"))).await;
        self.api
            .store(|it| fewest_running = it.fewest_running.take().unwrap());
        for id in electing {
            self.servers
                .reset_server(&format!("zk-server-{id}-0"), true);
        }
        Ran {
            succeeded: outcome.exit == Exit::Success,
            stdout: outcome.stdout,
            stderr: outcome.stderr,
            fewest_running,
        }
    }

    fn kubectl(&self, words: &[&str]) {
        self.api.store(|it| it.kubectl(words));
    }

    fn list(&self, kind: &str) -> Vec<Value> {
        let mut found = Vec::new();
        self.api
            .store(|it| found.extend(it.of(&format!("{kind}s")).cloned()));
        found
    }

    fn create(&self, kind: &str, object: Value) {
        self.api
            .store(|it| it.put(&format!("{kind}s"), "default", object));
    }
}

/// An ensemble whose pods take time to start, so that simultaneous restarts show.
async fn ensemble_for(edit: &Edit, verb: Verb) -> World {
    let world = World::default();
    world.api.store(Store::add_storage_classes);
    world.servers.set_members(Members::new(3, 0, 1));
    let is_secured = edit.name.starts_with("secret/")
        || ["tls", "user create", "apply"]
            .iter()
            .any(|it| verb[0].starts_with(it));
    let flags = if is_secured { "--tls --sasl" } else { "" };
    world.zk(&format!("create zk {flags}")).await.succeeded();
    world.api.store(|it| it.controllers.pace.starting = 2);
    world
}

#[tokio::test(start_paused = true)]
async fn matrix() {
    let chosen = std::env::var("EDITS").ok();
    let is_chosen = |edit: &Edit, verb| match chosen.as_deref() {
        None => SAMPLE.contains(&edit.name) && verb == edit.verb,
        Some(prefix) => prefix == "all" || edit.name.starts_with(prefix),
    };
    let (mut count, mut failed) = (0, Vec::new());
    for edit in EDITS {
        for &verb in VERBS.iter().filter(|it| is_chosen(edit, **it)) {
            println!("{} and {}", edit.name, verb[0]);
            let trial = Box::pin(async {
                let world = ensemble_for(edit, verb).await;
                if verb == edit.verb {
                    Box::pin(pair::try_and_revert(&world, edit)).await;
                } else {
                    Box::pin(pair::try_pair(&world, edit, verb)).await;
                }
            });
            count += 1;
            if AssertUnwindSafe(trial).catch_unwind().await.is_err() {
                failed.push(format!("{} and {}", edit.name, verb[0]));
            }
        }
    }
    assert!(
        0 < count && failed.is_empty(),
        "of {count} pairs, these failed: {failed:#?}"
    );
}
