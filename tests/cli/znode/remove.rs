//! `znode rm` beside other clients and under faults, and the size and pace of its batches.

use std::time::Duration;

use crate::fake::traffic::SessionFault::DropResponse;
use crate::fake::traffic::SessionFault::Meanwhile;
use crate::znode::Fixture;
use crate::znode::KAFKA_SESSION;
use crate::znode::WRITES;

const REMOVE: &str = "rm zk /a -r --yes";

#[test]
fn the_question_follows_the_count_and_the_ephemerals() {
    let zk = Fixture::new(&["/a/b=data"]);
    zk.tree(|tree| tree.znode("/a/lock").owner = KAFKA_SESSION);
    insta::assert_snapshot!(zk.answering("n", "rm zk /a -r").failed().stderr, @r#"
    /a holds 3 znodes with 4 bytes of data
    Warning: /a/lock is an ephemeral znode of a live client: session 0x100000c59a30000, address 10.99.0.1, pod default/kafka-0
    Delete 3 znodes at "/a" of ensemble zk in namespace default, context test? (y/N): error: nothing was changed
    "#);
}

#[test]
fn znodes_that_vanish_or_appear_meanwhile() {
    for moment in ["children /a/b", "exists /a/b/c", "delete", "multi"] {
        for fault in [
            Meanwhile(|tree| tree.remove("/a/b")),
            Meanwhile(|tree| tree.remove("/a")),
            Meanwhile(|tree| tree.add(["/a/new", "/a/b/c/new/leaf"])),
        ] {
            let zk = Fixture::new(&["/a/b/c", "/a/d", "/ab"]);
            zk.fault(moment, 1, fault);
            let outcome = zk.run(&format!("{REMOVE} --ignore-not-found"));
            assert_eq!(outcome.exit.code(), 0, "{moment}: {outcome}");
            assert_eq!(zk.paths(), ["/ab"], "{moment}");
            assert!(
                zk.world.servers.traffic(|it| it.faults.is_empty()),
                "{moment}"
            );
        }
    }
}

#[test]
fn a_znode_that_changed_after_the_question_stays() {
    for (flags, fault, message) in [
        ("", Meanwhile(|tree| tree.add(["/a/b"])), "NotEmpty"),
        (
            "--version 0",
            Meanwhile(|tree| tree.set("/a", None)),
            "BadVersion",
        ),
    ] {
        let zk = Fixture::new(&["/a"]);
        zk.fault("delete", 1, fault);
        zk.fails(&format!("rm zk /a --yes {flags}"), message);
        assert_eq!(zk.paths()[0], "/a");
    }
}

#[test]
fn it_gives_up_on_a_client_that_keeps_creating() {
    let zk = Fixture::new(&["/a/b"]);
    let create = Meanwhile(|tree| tree.add([format!("/a/{}", tree.nodes["/a"].counter)]));
    for number in 1..100 {
        zk.fault("multi", number, create);
    }
    zk.fails(REMOVE, "a client keeps creating znodes below \"/a\"");
}

#[test]
fn nothing_is_deleted_if_a_part_is_unreadable_or_must_stay() {
    let zk = Fixture::new(&["/a/b/c", "/a/z/secret"]);
    let before = zk.paths();
    zk.tree(|tree| tree.protect("/a/z", "sasl:app:rwcda"));
    zk.fails(
        REMOVE,
        "nothing was deleted: this session may not read 1 znode",
    );
    assert_eq!(zk.requests(&WRITES), []);
    // A whole batch precedes the protected znode.
    zk.tree(|tree| tree.protect("/a/z", "world:anyone:r"));
    zk.fails(
        &format!("{REMOVE} --rate 1"),
        "cannot delete znode \"/a/z/secret\"",
    );
    zk.tree(|tree| tree.protect("/a", "world:anyone:r"));
    zk.fails("rm zk /a/b -r --yes", "the ACL of \"/a\" is world:anyone:r");
    assert_eq!(zk.paths(), before);
}

#[test]
fn batches_are_bounded_in_znodes_and_bytes() {
    for (count, digits, expected) in [(2500, 4, 3), (300, 1000, 5)] {
        let zk = Fixture::new(&[]);
        zk.fill("/a", count, digits);
        assert_eq!(
            zk.ok(REMOVE),
            format!("znode /a and {count} descendants deleted\n")
        );
        let batches = zk.requests(&["multi"]);
        assert_eq!(batches.len(), expected);
        assert!(
            batches
                .iter()
                .all(|it| it.parts.len() <= 1000 && it.size <= 64 << 10)
        );
        assert_eq!(zk.paths(), [""; 0]);
    }
}

#[test]
fn the_rate_holds_in_every_second() {
    for rate in [1, 50] {
        let zk = Fixture::new(&[]);
        zk.fill("/a", 30 * rate, 4);
        zk.ok(&format!("{REMOVE} --rate {rate}"));
        let requests = zk.world.servers.traffic(|it| it.requests.clone());
        let times: Vec<_> = requests
            .iter()
            .flat_map(|(time, it)| vec![*time; it.parts.len()])
            .collect();
        assert_eq!(times.len(), 30 * rate + 1);
        // The last batch is smaller, and so comes earlier.
        assert!(
            times[..30 * rate]
                .windows(rate + 1)
                .all(|it| Duration::from_secs(1) <= it[rate] - it[0])
        );
        assert!(times[30 * rate] - times[0] < Duration::from_secs(31));
    }
}

#[test]
fn after_a_lost_connection_a_second_run_finishes() {
    let zk = Fixture::new(&["/b"]);
    zk.fill("/a", 2500, 4);
    zk.fault("multi", 2, DropResponse);
    insta::assert_snapshot!(zk.transcript(&[REMOVE, REMOVE, REMOVE]), @r#"
    $ rm zk /a -r --yes (exit 1)
    /a holds 2501 znodes with 0 bytes of data
    error: cannot delete znode "/a": connection closed
    hint: the change may have been applied; to check: kubectl zk znode ls -o wide zk / -n default
    hint: 1000 znodes deleted so far; run the same command again to continue
    $ rm zk /a -r --yes (exit 0)
    znode /a and 500 descendants deleted
    /a holds 501 znodes with 0 bytes of data
    $ rm zk /a -r --yes (exit 1)
    error: znode "/a" not found in ensemble zk
    hint: kubectl zk znode ls zk / -n default
    hint: to see whether it was deleted, and undo that: kubectl zk znode history zk /a -n default
    "#);
    assert_eq!(zk.paths(), ["/b"]);
}

#[test]
fn an_answer_does_not_cover_a_subtree_that_has_grown() {
    let zk = Fixture::new(&["/a/b"]);
    zk.fault("multi", 1, Meanwhile(|tree| tree.add(["/a/new"])));
    let outcome = zk.answering("y", "rm zk /a -r");
    assert!(
        outcome
            .failed()
            .stderr
            .contains("has grown since you confirmed"),
        "{outcome}"
    );
    assert_eq!(zk.paths(), ["/a", "/a/new"]);
}
