//! `znode quota`: the znodes that it writes, its refusals and its warnings, and what `cp` and `check` make of a quota.

use serde_json::Value;

use crate::znode::Fixture;
use crate::znode::WRITES;

#[test]
fn a_quota_is_set_changed_and_removed() {
    let zk = Fixture::new(&["/a/b/c", "/a/d"]);
    zk.properties(&[]);
    insta::assert_snapshot!(zk.transcript(&["quota set zk /a/b --count 5"]), @"
    $ quota set zk /a/b --count 5 (exit 0)
    quota of /a/b set
    Warning: the servers do not enforce quotas, because they lack enforceQuota=true
    hint: to enforce them, with a rolling restart: kubectl zk update zk --config enforceQuota=true -n default
    ");
    zk.properties(&[("zookeeper.enforceQuota", "true")]);
    zk.ok("quota set zk /a/b --bytes 1Ki --hard");
    // A login closes a quota that was open.
    zk.ok("quota set zk /a/d --count 3");
    zk.ok("quota set zk /a/d --count 2 --superuser");
    insta::assert_snapshot!(zk.transcript(&["quota get zk"]), @r"
    $ quota get zk (exit 0)
    PATH   ZNODES   ZNODE-LIMIT   DATA   DATA-LIMIT
    /a/b   0        5 (soft)      0      1Ki (hard)
    /a/d   0        2 (soft)      0      <none>
    ");
    assert!(
        zk.ok("quota get zk /a/b/c -o json")
            .contains("\"hardLimit\": 1024")
    );
    for (line, message) in [
        ("set zk /a --count 1", "cannot be nested"),
        ("set zk /a/b/c --count 1", "cannot be nested"),
        ("set zk / --count 1", "cannot keep a quota"),
        ("set zk /none --count 1", "not found"),
        ("rm zk /a", "has no quota"),
    ] {
        zk.fails(&format!("quota {line}"), message);
    }
    zk.ok("quota rm zk /a/b");
    assert_eq!(zk.ok("quota get zk -o name"), "/a/d\n");
    zk.ok("quota rm zk /a/d --superuser");
    assert_eq!(zk.ok("ls zk /zookeeper -R"), "/zookeeper/quota\n");
}

#[test]
fn a_hard_limit_that_the_servers_would_ignore_is_refused() {
    let zk = Fixture::new(&["/a"]);
    zk.properties(&[]);
    let before = zk.paths();
    insta::assert_snapshot!(zk.transcript(&["quota set zk /a --count 5 --hard"]), @"
    $ quota set zk /a --count 5 --hard (exit 1)
    error: no quota was set: the servers do not enforce quotas, because they lack enforceQuota=true
    hint: to enforce them, with a rolling restart: kubectl zk update zk --config enforceQuota=true -n default
    ");
    assert_eq!(zk.paths(), before);
}

#[test]
fn a_hard_limit_stays_hard() {
    let zk = with_quota("--count 5 --hard");
    for (flags, shown) in [
        ("--count 6", "6 (hard)"),
        ("--count 7 --hard=false", "7 (soft)"),
    ] {
        zk.ok(&format!("quota set zk /t {flags}"));
        assert!(zk.ok("quota get zk /t").contains(shown), "{flags}");
    }
}

/// `/t` holds two znodes and four bytes. The fake servers neither count nor enforce that.
fn with_quota(limit: &str) -> Fixture {
    let zk = Fixture::new(&["/t/old=1234", "/s/a=12345", "/s/b=1", "/queue"]);
    zk.properties(&[("zookeeper.enforceQuota", "true")]);
    zk.ok(&format!("quota set zk /t {limit} --superuser"));
    zk.tree(|tree| {
        tree.set(
            "/zookeeper/quota/t/zookeeper_stats",
            Some(b"count=2,bytes=4"),
        );
        tree.znode("/queue").counter = 5;
    });
    zk.write_file("root/t/new", b"");
    zk.write_file("root/t2/new", b"");
    zk
}

#[test]
fn a_copy_must_fit_a_hard_quota() {
    for (copy, flag, needed) in [
        ("-r zk:/s zk:/t/a", "count", 5),
        ("-r zk:/s zk:/t/x/y/a", "count", 7),
        ("-r DIR/root zk:/", "count", 3),
        ("-r zk:/queue zk:/t/a", "count", 4),
        ("-r zk:/s zk:/t/a", "bytes", 10),
        ("zk:/s/a zk:/t/old", "bytes", 5),
    ] {
        let zk = with_quota(&format!("--hard --{flag} {}", needed - 1));
        let (line, writes) = (format!("cp zk {copy} --yes"), zk.requests(&WRITES));
        zk.fails(
            &format!("{line} --dry-run"),
            &format!("would hold {needed} "),
        );
        let refused = zk.run(&line);
        assert_eq!(zk.requests(&WRITES), writes);
        zk.type_hint(&refused.failed().stderr);
        zk.ok(&format!("{line} --dry-run"));
        zk.ok(&format!(
            "quota set zk /t --hard --{flag} {needed} --superuser"
        ));
        zk.ok(&line);
    }
}

#[test]
fn a_quota_stops_no_harmless_copy() {
    with_quota("--count 1").ok("cp zk -r zk:/s zk:/t/a");
    let zk = with_quota("--hard --count 1 --bytes 1");
    zk.ok("cp zk zk:/s/b zk:/t/old --yes");
    let warns = |text: &str| {
        let outcome = zk.run("cp zk -r zk:/s zk:/t/a --dry-run");
        assert!(outcome.succeeded().stderr.contains(text), "{outcome}");
    };
    zk.properties(&[]);
    warns("do not enforce quotas");
    zk.tree(|tree| tree.protect("/zookeeper/quota/t", "sasl:other:r"));
    warns("not all quotas were checked");
}

#[test]
fn check_reports_a_full_hard_quota() {
    let checked = |zk: &Fixture| {
        let view: Value =
            serde_json::from_str(&zk.run_verb("check zk -o json", None).stdout).unwrap();
        let mut checks = view["checks"].as_array().unwrap().iter();
        checks
            .find(|it| it["id"] == "filling-quota")
            .cloned()
            .unwrap_or_default()
    };
    assert_eq!(checked(&with_quota("--count 2")), Value::Null);
    let zk = with_quota("--count 2 --hard");
    assert_eq!(checked(&zk)["result"], "warning");
    zk.properties(&[]);
    assert_eq!(checked(&zk)["result"], "info");
    zk.type_hint(checked(&zk)["fix"].as_str().unwrap());
    assert_eq!(checked(&zk)["result"], "ok");
    zk.tree(|tree| tree.protect("/zookeeper/quota/t", "sasl:other:r"));
    assert_eq!(checked(&zk)["result"], "unknown");
}

#[test]
fn without_an_admin_server_the_intent_says_whether_quotas_are_enforced() {
    let line = "cp zk -r zk:/s zk:/t/a";
    for (flags, text) in [
        ("", "do not enforce quotas"),
        (
            "--config enforceQuota=true",
            "unknown whether the servers enforce quotas",
        ),
    ] {
        let zk = Fixture::with_flags(flags, &["/t", "/s/a", "/s/b"]);
        zk.ok("quota set zk /t --hard --count 1 --superuser");
        if !flags.is_empty() {
            zk.fails(line, "its hard quota is 1");
            zk.world.api.deny("get configmaps");
        }
        let outcome = zk.run(line);
        assert!(outcome.succeeded().stderr.contains(text), "{outcome}");
        assert!(zk.paths().contains(&"/t/a/b".to_owned()));
    }
}

#[test]
fn a_dry_run_of_one_write_checks_the_hard_quota() {
    let zk = with_quota("--count 3 --bytes 5 --hard");
    zk.ok("create zk /t/a x --dry-run");
    zk.ok("set zk /t/old 12345 --dry-run");
    zk.fails("create zk /t/a/b -p --dry-run", "would hold 4 znodes");
    zk.fails("set zk /t/old 123456 --dry-run", "would hold 6 bytes");
}
