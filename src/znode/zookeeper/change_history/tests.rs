//! Tests of the folding of deletions, and of the grouping into incidents.

use super::*;

use crate::znode::zookeeper::incidents;

/// Each line is `SECOND SESSION OPERATION…`, and its number is its zxid. An operation is a path
/// after `+` (create), `e` (create an ephemeral), `=` (set) or `-` (delete), or `!` (end the session).
fn changes(root: &str, log: &str) -> Changes {
    let root = root.parse().unwrap();
    let mut collector = ChangeCollector::new(&root);
    for (zxid, line) in (1..).zip(log.split("; ")) {
        let words: Vec<&str> = line.split(' ').collect();
        let session = words[1].parse().unwrap();
        let operation = |word: &&str| match (&word[..1], word[1..].to_owned()) {
            ("-", path) => TxnOp::Delete(path),
            ("!", _) => TxnOp::End(None),
            ("=", path) => TxnOp::Data {
                path,
                data: None,
                version: 1,
            },
            (kind, path) => TxnOp::Create {
                path,
                data: None,
                acl: Vec::new(),
                owner: if kind == "e" { session } else { 0 },
                cversion: -1,
            },
        };
        collector.add(&Transaction {
            session,
            zxid,
            time: words[0].parse::<i64>().unwrap() * 1000,
            changes: words[2..].iter().map(operation).collect(),
            digest: None,
        });
    }
    collector.finish()
}

fn describe(it: LoggedChange<'_>) -> String {
    format!(
        "{} {:?} {} {}",
        it.start.zxid,
        it.kind,
        it.path(),
        it.znodes
    )
}

#[track_caller]
fn check(root: &str, log: &str, expected: &str) {
    let lines: Vec<String> = changes(root, log).iter().map(describe).collect();
    assert_eq!(lines.join("; "), expected);
}

#[test]
fn a_recursive_deletion_is_one_change_in_any_order() {
    for log in [
        "0 1 -/a/b/c; 0 1 -/a/b; 0 1 -/a/d/e; 0 1 -/a/d; 0 1 -/a",
        "0 1 -/a/d/e; 50 1 -/a/b/c; 100 1 -/a/d; 150 1 -/a/b; 200 1 -/a",
        "0 1 -/a/d/e -/a/b/c -/a/d; 0 1 =/other; 0 1 -/a/b -/a -/ab",
    ] {
        check("/a", log, "1 Deleted /a 5");
    }
}

#[test]
fn writes_elsewhere_and_of_other_sessions_do_not_split_it() {
    let log = "0 1 -/a/b; 0 1 =/; 0 2 +/a/c; 0 1 -/a/c; 0 1 -/a";
    check(
        "/",
        log,
        "1 Deleted /a 3; 2 DataChanged / 1; 3 Created /a/c 1",
    );
}

#[test]
fn an_earlier_deletion_stays_apart() {
    let apart = "1 Deleted /a/b 1; 2 Deleted /a 1";
    check("/", "0 2 -/a/b; 0 1 -/a", apart);
    check("/", "0 1 -/a/b; 61 1 -/a", apart);
    let written = "1 Deleted /a/b 1; 2 Created /a/c 1; 3 Deleted /a 2";
    check("/", "0 1 -/a/b; 0 1 +/a/c; 0 1 -/a/c -/a", written);
    check("/", "0 1 -/a/b; 1 2 +/a/c; 3 1 -/a/c -/a", written);
    let twice = "1 Deleted /a 2; 2 Created /a 1; 3 Deleted /a 1";
    check("/", "0 1 -/a/b -/a; 0 2 +/a; 0 1 -/a", twice);
}

#[test]
fn the_servers_own_deletions_are_expiries() {
    check(
        "/a",
        "0 1 e/a/b e/a/c e/d; 0 2 -/a/c; 0 1 !; 0 0 -/a",
        "1 Created /a/b 1; 1 Created /a/c 1; 2 Deleted /a/c 1; 3 Expired /a/b 1; 4 Expired /a 1",
    );
}

#[test]
fn incidents_are_grouped_and_the_likeliest_comes_first() {
    let beats = "0 9 =/beat; 40 9 =/beat; 80 9 =/beat";
    let queue = "0 8 -/q/a; 1 7 +/q/b +/q/c +/q/d; 1 8 -/q/b; 1 1 =/x; 2 8 -/q/c; 3 8 -/q/d";
    for (log, expected) in [
        ("0 1 -/q/a -/q/b; 30 2 =/c/a; 31 2 =/c/b", "2-3 /c; 1-1 /q"),
        (
            "0 1 =/c/a; 9 2 =/c/b; 10 3 -/d; 13 3 -/e/f",
            "4-4 /e/f; 1-3 /",
        ),
        (
            "0 1 -/a/b -/a; 1 1 +/a; 1 1 +/a/b; 1 2 +/a/c; 9 1 +/a/d",
            "1-3 /a",
        ),
        ("0 1 =/c/a =/c/b; 1 2 =/c/a =/c/b", "2-2 /c; 1-1 /c"),
        ("0 1 =/c/a =/c/b; 1 2 =/c/a", "1-1 /c; 2-2 /c/a"),
        ("0 1 =/c/a =/c/b; 601 2 =/c/a", "2-2 /c/a; 1-1 /c"),
        (&format!("{beats}; 80 1 =/a; 81 9 =/beat"), "4-4 /a"),
        (
            "0 1 =/c/a; 100 1 =/c/a; 900 1 =/c/a; 900 1 =/c/b",
            "3-4 /c; 2-2 /c/a; 1-1 /c/a",
        ),
        ("0 1 -/x; 0 1 +/x; 1 1 =/x", "1-3 /x"),
        (queue, "4-4 /x; 1-6 /q"),
        ("0 1 -/a; 5 1 e/lock; 9 1 -/lock", "1-1 /a"),
        ("0 1 -/a; 9 2 +/a; 9 2 =/a; 9 2 +/a/x -/a/x", "1-1 /a"),
        ("0 1 +/a; 0 0 -/a; 0 1 =/zookeeper/config", ""),
    ] {
        let all = changes("/", log);
        let found = incidents::find(&all, 0).into_iter().map(|it| {
            format!(
                "{}-{} {}",
                it.start.zxid,
                it.end.zxid,
                ZnodePath::from_server(it.prefix)
            )
        });
        assert_eq!(found.collect::<Vec<_>>().join("; "), expected, "{log}");
    }
}
