//! The refusals, warnings and prompts of `scale`.

use crate::harness::ensemble::Ensemble;

#[track_caller]
pub(crate) fn refused_or_warned_and_nothing_changed(zk: &Ensemble<'_>) {
    let namespace = zk.namespace;
    let scale = |flags: &[&str]| namespace.zk(&[&["scale", "zk"], flags].concat());
    let other = scale(&["--replicas", "5", "--current-replicas", "1"]);
    other
        .exits_with(1)
        .stderr_contains("ensemble zk has 3 voters, not 1");
    let unasked = scale(&["--replicas", "1"]).exits_with(1);
    unasked
        .stderr_contains("stop servers 2 and 3")
        .stderr_contains("cannot ask for confirmation without a terminal; pass --yes to go ahead");
    let many = scale(&["--observers", "17"]).exits_with(2);
    many.stderr_contains("invalid argument \"17\" for \"--observers\" flag: 17 is not in 0..=16");
    let none = scale(&[]).exits_with(2);
    none.stderr_contains("--replicas");
    let even = scale(&["--replicas", "4", "--dry-run=server"]).exits_with(0);
    even.stderr_contains("Warning: 4 servers survive the loss of 1, as 3 would")
        .stderr_contains("ensemble/zk scaled (server dry run)");
    zk.assert_members(3, 0);
    assert_eq!(zk.disks(), [1, 2, 3].into());
}
