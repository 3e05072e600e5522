//! Tests which differences the transcript comparison ignores.

use super::is_same;

#[test]
fn only_volatile_values_are_ignored() {
    let row = |row: &str| vec![row.to_owned()];
    let shown = row("1   follower   serving   zk-server-1-0   n2   0.3ms   14s");
    assert!(is_same(
        &shown,
        "server 1: pending\n1   leader   serving   zk-server-1-0   n1   11ms   3m2s\n"
    ));
    assert!(!is_same(
        &shown,
        "1   leader   stopped   zk-server-1-0   n1   11ms   3m2s\n"
    ));
    assert!(!is_same(&shown, ""));
    let together = "info: servers 1 and 3 are on the same node n1: they would fail together";
    assert!(is_same(&row("a"), &format!("a\n\n{together}\n")));
    assert!(is_same(&["a".into(), "…".into(), "b".into()], "a\nx\ny\nb"));
    assert!(is_same(&["a".into(), "…".into(), "b".into()], "a\nb\n\n"));
    assert!(!is_same(&["a".into(), "…".into(), "b".into()], "a\nb\nc"));
    assert!(is_same(
        &row("healthy · leader 2 · 3 of 3"),
        "healthy · leader 1 · 3 of 3"
    ));
    assert!(is_same(&row("healthy 3"), "healthy 2"));
    assert!(is_same(&row("zk · 03:02:11 UTC"), "zk · 23:59:59 UTC"));
    assert!(is_same(
        &row("n1   0   0   0.0ms   6s"),
        "n2   0   1   0.1ms   6s"
    ));
    assert!(!is_same(
        &row("n1   0   0   0.0ms   6s"),
        "n2   7   0   0.0ms   6s"
    ));
    assert!(!is_same(
        &row("healthy · leader 2 · 3 of 3"),
        "healthy · leader 2 · 2 of 3"
    ));
}

#[test]
fn restart_order_is_ignored_but_not_the_servers() {
    let same = |shown: &str, said: &str| {
        let shown: Vec<String> = shown.lines().map(str::to_owned).collect();
        is_same(&shown, said)
    };
    assert!(same(
        "(1 of 3) mark\n(2 of 3) restart server 1\n(3 of 3) restart server 2, the leader",
        "(1 of 3) mark\n(2 of 3) restart server 2\n(3 of 3) restart server 1, the leader"
    ));
    assert!(!same(
        "(2 of 3) restart server 1",
        "(1 of 3) restart server 1"
    ));
    let shown =
        "mark\nrestart server 1\n…\nrestart server 2\n…\nrestart server 3, the leader\n…\nend";
    let turns = |turns: &str| format!("mark\n{turns}\nwaiting: a while\nend");
    let said = "restart server 2\nwaiting: a while\nrestart server 3\nrestart server 1, the leader";
    assert!(same(shown, &turns(said)));
    for other in [
        "restart server 1\nrestart server 2\nrestart server 3",
        "restart server 1, the leader\nrestart server 2\nrestart server 3",
        "restart server 1\nrestart server 3, the leader",
        "restart server 1\nrestart server 2\nrestart server 4, the leader",
        "restart server 1, which is not serving\nrestart server 2\nrestart server 3, the leader",
        "restart server 1\nrestart server 2\nelse\nrestart server 3, the leader",
    ] {
        assert!(!same(shown, &turns(other)), "{other}");
    }
    assert!(same("restart server 3", "restart server 3, the leader"));
    assert!(!same("restart server 3", "restart server 2"));
    assert!(!same(
        "restart server 3",
        "restart server 3, which is not serving"
    ));
}

#[test]
fn the_rest_of_a_line_may_be_left_out_and_nothing_before_it() {
    let shown = |line: &str| vec![line.to_owned()];
    let said = "error: server 1: image z:9 cannot be pulled: no such host";
    assert!(is_same(
        &shown("error: server 1: image z:9 cannot be pulled: …"),
        said
    ));
    assert!(!is_same(
        &shown("error: server 1: image z:8 cannot be pulled: …"),
        said
    ));
    assert!(!is_same(
        &shown("error: server 1: image z:9 …"),
        "error: server 1:"
    ));
    let damaged = |node: &str, zxid: u64| {
        format!("server 2 (node {node}): older than the last zxid, {zxid}; x")
    };
    assert!(is_same(
        &shown(&damaged("n1", 17)),
        &damaged("n3", 4_294_967_296)
    ));
    assert!(!is_same(&shown("the last zxid, 17"), "the first zxid, 17"));
}
