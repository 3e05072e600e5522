//! `restart`, `update`, `replace` and `diff`: output, order of steps, and resuming.

mod admission;
mod adverse_conditions;
mod concurrent;
mod diff;
mod endpoints;
mod image_trial;
mod interference;
mod interrupted;
mod max_buffer;
mod missing_intent;
mod move_disks;
mod next_pod;
mod polling_cost;
mod refusals;
mod repairs;
mod replace;
mod restart;
#[cfg(unix)]
mod signals;
mod steadiness;
mod undo;
mod unfinished_update;
mod unresponsive;
mod update;
mod update_without_restart;

use std::collections::BTreeMap;

use crate::fake::World;
use crate::scale::ensemble;

/// The uid of each server's pod.
fn pods(world: &World) -> BTreeMap<u8, String> {
    let uid = |id: u8| {
        let pod = world.api.object("pods", &format!("zk-server-{id}-0"))?;
        Some((id, pod["metadata"]["uid"].as_str()?.to_owned()))
    };
    (1..=9).filter_map(uid).collect()
}

/// The servers whose pod UID has changed.
fn restarted(world: &World, before: &BTreeMap<u8, String>) -> Vec<u8> {
    let now = pods(world).into_iter();
    let others = now.filter(|(id, uid)| before.get(id) != Some(uid));
    others.map(|(id, _)| id).collect()
}

/// The mutating requests, one per line.
fn done(world: &World) -> String {
    world.api.applied_changes()
}

/// Asserts that a real run performs the steps that its dry run printed.
async fn assert_matches_dry_run(world: &World, line: &str) {
    let told = world.zk(&format!("{line} -o json --dry-run")).await;
    let told = &told.succeeded().stdout;
    let done = world.zk(&format!("{line} -o json")).await;
    let told = told.replace("\"dryRun\": true", "\"dryRun\": false");
    assert_eq!(told, done.succeeded().stdout, "{line}");
}
