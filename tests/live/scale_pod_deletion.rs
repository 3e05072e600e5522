//! Pods are deleted while `scale` runs, or after it was killed. It succeeds, or a rerun does.

use serde_json::Value;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::random::Rng;
use crate::harness::scaling::findings;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::stays;
use crate::harness::writers::Writers;
use crate::scale_refusals::refused_or_warned_and_nothing_changed;

/// How many pods are deleted in one scale.
const DELETIONS: usize = 3;

#[live_test(tier = full, area = scale, minutes = 2)]
fn pods_deleted_at_random() {
    let namespace = Namespace::new("storm");
    let zk = namespace.create("zk", &[]);
    let (mut rng, writers) = (Rng::new(), zk.start_writers(1..=3));
    for voters in [5, 3] {
        scale_while_deleting_pods(&zk, &writers, &mut rng, voters);
        writers.lap(&format!("to {voters} in a storm"));
    }
    writers.stop("3→5→3 in storms");
}

#[live_test(tier = full, area = scale, minutes = 2)]
fn the_pods_of_removed_servers_deleted() {
    let namespace = Namespace::new("removed");
    let zk = namespace.create("zk", &[]);
    refused_or_warned_and_nothing_changed(&zk);
    let writers = zk.start_writers(1..=3);
    zk.scale_to("--replicas 5").ok();
    a_removed_server_is_restarted(&zk);
    writers.stop("5→3 killed, and the removed restarted");
}

#[track_caller]
fn scale_while_deleting_pods(zk: &Ensemble<'_>, writers: &Writers<'_>, rng: &mut Rng, voters: u8) {
    let goal = format!("--replicas {voters}");
    let scale = zk.start_scale(&format!("{goal} --timeout 90s"));
    await_until("it has begun", || zk.intent() == (u64::from(voters), 0));
    for _ in 0..DELETIONS {
        let id = u8::try_from(1 + rng.below(5)).unwrap();
        println!("delete the pod of server {id}");
        let pod = zk.pod(id);
        let delete = ["delete", "pod", &pod, "--wait=false", "--ignore-not-found"];
        zk.namespace.kubectl(&delete).ok();
        writers.await_more();
    }
    let ended = scale.end();
    println!("{goal} in a storm: {:?} {}", ended.code, ended.error());
    let told = matches!(ended.code, Some(1 | 124)) && !ended.error().is_empty();
    assert!(ended.code == Some(0) || told, "{ended:?}");
    // The scale may be unfinished; the rerun completes it.
    await_until("nothing is left but to go on", || {
        let status = zk.status();
        let is_left = |it: &Value| it["id"] == "unfinished-scale";
        status.is_object() && findings(&status).iter().all(is_left)
    });
    zk.scale_to(&goal).ok();
    zk.await_healthy();
    zk.assert_members(voters, 0);
}

/// A server that has left the member list restarts before it is stopped. It must not form a quorum
/// with the other removed server.
#[track_caller]
fn a_removed_server_is_restarted(zk: &Ensemble<'_>) {
    let namespace = zk.namespace;
    let scale = zk.start_scale("--replicas 3");
    await_until("the list has three voters", || zk.lists_three());
    let killed = scale.kill();
    assert_eq!(killed.code, None, "{killed:?}");
    let uid = |id| namespace.get("pod", &zk.pod(id))["metadata"]["uid"].clone();
    let before = [4, 5].map(uid);
    for pod in [4, 5].map(|id| zk.pod(id)) {
        let delete = ["delete", "pod", &pod, "--wait=false"];
        namespace.kubectl(&delete).ok();
    }
    for (id, before) in [4, 5].into_iter().zip(&before) {
        await_until("it serves again", || uid(id) != *before && serves(zk, id));
        println!("{}", zk.server(id));
    }
    stays("three vote, and one of them leads", 10, || {
        // A slow leader may be missing from the status, which is no new leader.
        let status = zk.status();
        let leader = status["leader"].as_u64();
        status.is_null() || status["voters"] == 3 && leader.is_none_or(|id| id <= 3)
    });
    assert!(zk.leader() <= 3);
    zk.scale_to("--replicas 3").ok();
    zk.assert_members(3, 0);
}

/// Whether the server serves. It must not lead.
#[track_caller]
fn serves(zk: &Ensemble<'_>, id: u8) -> bool {
    let server = zk.server(id);
    assert_ne!(server["role"], "leader", "{server}");
    server["state"] == "serving"
}
