//! `znode quota`: the znodes that it writes, its refusals and its warnings.

use crate::znode::Fixture;

#[test]
fn a_quota_is_set_changed_and_removed() {
    let zk = Fixture::new(&["/a/b/c", "/a/d"]);
    zk.properties(&[]);
    insta::assert_snapshot!(zk.transcript(&["quota set zk /a/b --count 5"]), @r"
    $ quota set zk /a/b --count 5 (exit 0)
    quota of /a/b set
    Warning: any client can change this quota, because it was not set with --superuser or --login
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
        ("set zk /a/d --count 9", "NoAuth"),
        ("rm zk /a/d", "NoAuth"),
        ("rm zk /a", "has no quota"),
    ] {
        zk.fails(&format!("quota {line}"), message);
    }
    zk.ok("quota rm zk /a/b");
    assert_eq!(zk.ok("quota get zk -o name"), "/a/d\n");
    zk.ok("quota rm zk /a/d --superuser");
    assert_eq!(zk.ok("ls zk /zookeeper -R"), "/zookeeper/quota\n");
}
