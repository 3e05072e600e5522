//! ZooKeeper's own parser reads what `quota set` wrote, and the server enforces it.

use serde_json::json;

use crate::create_failures::run_hint;
use crate::znode::fixture::Fixture;
use crate::znode::java_client::OPEN;
use crate::znode::java_client::encode;

const HARD_LIMIT: &str = "quota set zk /limited --count 2 --hard --superuser";

/// Sets a quota that the server ignores, and returns the hinted command that changes that.
pub(super) fn verify_unenforced(test: &Fixture<'_>) -> String {
    let java = &test.java;
    java.create("/limited", "12345");
    java.create("/limited/a", "678");
    let refused = test.fails(HARD_LIMIT, "do not enforce quotas");
    test.run("quota set zk /limited --bytes 10 --superuser")
        .exits_with(0)
        .stderr_contains("do not enforce quotas");
    java.create("/limited/b", "");
    test.fails("quota set zk /limited/a --count 1", "cannot be nested");
    refused.hinted().remove(0)
}

pub(super) fn verify_enforced(test: &Fixture<'_>) {
    let java = &test.java;
    test.run(HARD_LIMIT).exits_with(0);
    assert_eq!(
        java.ask(&["quota", "/limited"]),
        "soft -1/10 hard 2/-1 used 3/8"
    );
    let view = test.json("znode-quota-list", "quota get zk");
    let expected = json!([{"path": "/limited",
        "count": {"used": 3, "softLimit": null, "hardLimit": 2},
        "bytes": {"used": 8, "softLimit": 10, "hardLimit": null}}]);
    assert_eq!(view["enforced"], true);
    assert_eq!(view["items"], expected);

    let create = ["create", "/limited/c", "-", "PERSISTENT", OPEN];
    assert_eq!(java.ask(&create), "QUOTAEXCEEDED");
    let refused = test.fails("create zk /limited/c", "QuotaExceeded");
    assert!(run_hint(&refused.hinted()[0]).stdout.contains("2 (hard)"));

    java.set("/limited/a", "over the soft limit");
    test.run("quota set zk /limited --bytes 1Ki --hard --superuser")
        .ok();
    let grow = ["set", "/limited/a", &encode(Some(&[0; 1024]))];
    assert_eq!(java.ask(&grow), "QUOTAEXCEEDED");

    test.run("quota rm zk /limited").ok();
    assert_eq!(java.znode("/zookeeper/quota").children, 0);
    java.ok(&create);
    java.ok(&grow);
}
