//! `scale` through all sizes under writers, matching its dry run. Also with retained disks whose
//! member lists no longer name their servers, which elsewhere causes a crash loop with "My id 4 not
//! in the peer list".

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;

#[live_test(tier = full, area = scale, minutes = 3)]
fn up_and_down_through_all_sizes() {
    let namespace = Namespace::new("scale");
    let zk = namespace.create("zk", &["--replicas", "1"]);
    let writers = zk.start_writers(1..=1);
    let (mut before, mut kept) = (1, 1);
    for voters in [3, 5, 3, 7, 5, 1] {
        as_told(&zk, &format!("--replicas {voters}"));
        writers.lap(&format!("{before}→{voters}"));
        zk.assert_members(voters, 0);
        for id in before + 1..=kept.min(voters) {
            assert_eq!(zk.restarts(id), "0", "server {id} with its old disk");
        }
        kept = kept.max(voters);
        assert_eq!(zk.disks(), (1..=kept).collect(), "disks are kept");
        before = voters;
    }
    writers.stop("1→3→5→3→7→5→1");
}

/// Scales. The steps must match the dry run, and nothing may be left to do.
#[track_caller]
fn as_told(zk: &Ensemble<'_>, goal: &str) {
    let mut told = zk.scale_steps(&format!("{goal} --dry-run"));
    let done = zk.scale_steps(goal);
    assert_eq!(told["dryRun"], true);
    told["dryRun"] = false.into();
    assert_eq!(told, done);
    let again = zk.scale_to(goal).exits_with(0);
    again.stderr_contains("ensemble/zk unchanged");
}
