//! `--dry-run` predicts the result of a change, and sends no write.

use crate::fake::Outcome;
use crate::znode::Fixture;
use crate::znode::KAFKA_SESSION;
use crate::znode::WRITES;

fn sample() -> Fixture {
    let zk = Fixture::new(&["/a/b=old", "/closed/child", "/lock"]);
    zk.ok("quota set zk /closed --count 9 --superuser");
    zk.tree(|tree| {
        tree.protect("/closed", "world:anyone:r");
        tree.znode("/lock").owner = KAFKA_SESSION;
    });
    zk
}

/// Returns the outcomes of the dry run and of the real one.
#[track_caller]
fn preview_and_run(zk: &Fixture, line: &str) -> (Outcome, Outcome) {
    let before = zk.requests(&WRITES);
    let preview = zk.run(&format!("{line} --dry-run"));
    assert_eq!(zk.requests(&WRITES), before, "{line}");
    (preview, zk.run(&format!("{line} --yes")))
}

#[test]
fn a_success_is_predicted() {
    let zk = sample();
    for line in [
        "create zk /new x",
        "create zk /a/n- --sequential",
        "create zk /x/y/ --sequential --parents",
        "create zk /closed/new --superuser --acl world:anyone:r",
        "set zk /a/b new --version 0",
        "set zk / --null",
        "quota set zk /a/b --count 5",
        "quota set zk /a/b --count 6",
        "quota rm zk /a/b",
    ] {
        let (preview, done) = preview_and_run(&zk, line);
        assert_eq!(
            preview.succeeded().stdout,
            done.succeeded().stdout.replace('\n', " (dry run)\n")
        );
    }
    for format in [
        "name",
        "jsonpath={.path},{.data},{.bytes},{.version},{.acl}",
    ] {
        for line in ["create zk /a/ one --sequential", "set zk /a/b three"] {
            let (preview, done) = preview_and_run(&zk, &format!("{line} -o {format}"));
            assert_eq!(preview.succeeded().stdout, done.succeeded().stdout);
        }
    }
}

#[test]
fn a_failure_is_predicted() {
    let zk = sample();
    for line in [
        "create zk /a",
        "create zk /x/y",
        "create zk /lock/x",
        "create zk /closed/x",
        "create zk /closed/x/y --parents",
        "set zk /none x",
        "set zk /a/b x --version 7",
        "set zk /closed x",
        "quota set zk /closed/child --count 1",
        "quota rm zk /a",
    ] {
        let (preview, done) = preview_and_run(&zk, line);
        assert_eq!(preview.failed().stderr, done.failed().stderr);
    }
    zk.tree(|tree| tree.protect("/a", "world:anyone:w"));
    zk.fails("set zk /a x --dry-run", "a dry run must read the ACL");
    zk.properties(&[("zookeeper.skipACL", "yes")]);
    zk.ok("set zk /closed x --dry-run");
}

#[test]
fn a_reader_can_preview_a_change_of_a_subtree_and_is_warned() {
    let zk = sample();
    for line in [
        "rm zk /closed/child",
        "cp zk:/a/b zk:/closed/b",
        "acl set zk /closed world:anyone:cdrwa",
    ] {
        let (preview, done) = preview_and_run(&zk, line);
        let error = done
            .failed()
            .stderr
            .lines()
            .find_map(|it| it.strip_prefix("error: "));
        let warning = format!("the change may fail: {}", error.unwrap());
        assert!(preview.succeeded().stderr.contains(&warning), "{preview}");
    }
}

#[test]
fn a_new_quota_is_compared_with_the_subtree() {
    let zk = sample();
    for (limits, is_exceeded) in [
        ("--count 2 --bytes 3", false),
        ("--count 1", true),
        ("--bytes 2", true),
    ] {
        let preview = zk.run(&format!("quota set zk /a {limits} --dry-run"));
        assert_eq!(
            preview.succeeded().stderr.contains("already exceeds"),
            is_exceeded,
            "{limits}"
        );
    }
}
