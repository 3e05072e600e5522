//! Tests of the folding of deletions, and of the choice of the change to undo.

use super::*;

use crate::zookeeper::snapshot::likely_mistake::LikelyMistake;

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
    let all = changes("/", log);
    let missed = LikelyMistake::find(&all, 0).unwrap().concurrent_writes;
    assert!(missed.into_iter().map(describe).eq(["3 Created /a/c 1"]));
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
fn the_likely_mistake_is_the_latest_large_deletion() {
    let large = "0 1 -/a/0 -/a/1 -/a/2 -/a/3 -/a/4 -/a/5 -/a/6 -/a/7 -/a/8 -/a";
    for (log, expected) in [
        (&*format!("{large}; 9 1 -/job"), Some("1 Deleted /a 10")),
        (&format!("{large}; 9 1 -/b/c -/b"), Some("2 Deleted /b 2")),
        ("0 1 -/a/b/c; 0 2 =/x; 1 1 -/a/d", Some("1 Deleted /a 2")),
        ("0 1 -/a; 5 1 e/lock; 9 1 -/lock", Some("1 Deleted /a 1")),
        ("0 1 -/q/1; 1 2 +/q/2; 1 1 -/q/2", Some("3 Deleted /q/2 1")),
        (
            "0 1 =/a; 0 1 =/b; 0 1 =/zookeeper/config",
            Some("2 DataChanged /b 1"),
        ),
        ("0 1 -/a; 9 2 +/a +/a/x -/a/x", Some("1 Deleted /a 1")),
        ("0 1 +/a; 0 0 -/a", None),
    ] {
        let all = changes("/", log);
        let found = LikelyMistake::find(&all, 0).map(|it| it.change);
        assert_eq!(found.map(describe).as_deref(), expected, "{log}");
    }
}

#[test]
fn earlier_attempts_and_later_deletions_are_found() {
    for (log, earlier, later) in [
        ("0 1 -/a/1 -/a/2; 5 2 -/a/3 -/a", Some("1 Deleted /a 2"), 0),
        ("0 1 -/a/1; 1 2 -/a/2; 2 3 -/a/3", Some("1 Deleted /a 2"), 0),
        ("0 1 -/a/1; 590 2 -/b; 601 3 -/a", None, 0),
        (
            "0 1 -/0 -/1 -/2 -/3 -/4 -/5 -/6 -/7 -/8 -/9; 5 2 -/b",
            None,
            1,
        ),
    ] {
        let all = changes("/", log);
        let found = LikelyMistake::find(&all, 0).unwrap();
        assert_eq!(found.earlier_deletions.map(describe).as_deref(), earlier);
        assert_eq!(found.later_deletions, later, "{log}");
    }
}
