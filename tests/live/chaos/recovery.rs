//! Rounds with `restore` in place or `repair --quorum`: what is prepared before the command, and which writes must be there
//! after it.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use crate::backup::acknowledged;
use crate::backup::assert_exact;
use crate::backup::has_no_torn_multi;
use crate::chaos::command_runner::CommandRunner;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Writing;
use crate::harness::ensemble::Written;
use crate::harness::random::Rng;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::poll_until;

/// For how long a recovery that failed is run again.
const RETRYING: Duration = Duration::from_secs(420);

/// Takes a backup, and returns the paths of its znodes. It must have everything that these writers have had acknowledged.
/// The first writer sends multis.
#[track_caller]
pub(crate) fn back_up(zk: &Ensemble<'_>, file: &Path, writers: &[Written]) -> BTreeSet<String> {
    let before = writers.iter().flat_map(acknowledged).collect();
    let to = format!("--file={}", file.display());
    await_until("a backup is taken", || {
        zk.namespace.zk(&["backup", zk.name, &to]).code == Some(0)
    });
    let znodes = assert_exact(file, &before);
    if let Some(first) = writers.first() {
        has_no_torn_multi(&znodes, &first.path);
    }
    znodes.into_keys().collect()
}

/// The paths of the znodes that the ensemble has now.
#[track_caller]
pub(crate) fn znodes(zk: &Ensemble<'_>) -> BTreeSet<String> {
    let folder = tempfile::tempdir().unwrap();
    back_up(zk, &folder.path().join("now.tgz"), &[])
}

/// Stops a majority of the voters under a writer, and deletes some of their disks.
///
/// Before the last of them stops, the running voters are a bare majority, so each of them logs every write. The surviving disks
/// therefore have every acknowledged write, and a repair may lose none.
#[track_caller]
pub(crate) fn lose_quorum(zk: &Ensemble<'_>, lost: &[u8], writing: &Writing, rng: &mut Rng) {
    for &id in lost {
        writing.await_more(20);
        zk.scale(id, 0);
        if rng.below(2) == 0 {
            let claim = format!("data-{}", zk.pod(id));
            zk.namespace.kubectl(&["delete", "pvc", &claim]).ok();
        }
    }
    await_until("no server serves", || {
        let status = zk.status();
        let has_left_quorum = |server: &serde_json::Value| {
            server["state"] == "looking" || lost.iter().any(|id| server["id"] == *id)
        };
        let servers = status["servers"].as_array();
        servers.is_some_and(|all| all.iter().all(has_left_quorum))
    });
}

/// Runs the command again until it has succeeded, and checks that the ensemble no longer accepts its old disks.
#[track_caller]
pub(crate) fn finish(runner: &CommandRunner<'_>, line: &str, mut runs: Vec<Run>, old_uuid: &str) {
    // A repair that was killed after its last step is refused when it runs again.
    let is_done = |run: &Run| run.code == Some(0) || run.stderr.contains("has a quorum");
    let finished = poll_until(RETRYING, || {
        if !runs.iter().any(is_done) {
            let last = runs.last().unwrap().stderr.lines();
            let error = last.filter(|it| it.to_lowercase().starts_with("error"));
            println!("chaos: run again after: {}", error.collect::<String>());
            runs.push(runner.run(line));
        }
        runs.iter().any(is_done)
    });
    assert!(finished, "the same command does not finish it: {runs:#?}");
    runner.follow_hints(&runs);
    assert_ne!(runner.zk.identity(), old_uuid, "{runs:#?}");
}
