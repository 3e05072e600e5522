//! The server enforces what `acl set` wrote, and the other subcommands report what it refuses.

use serde_json::Value;
use serde_json::json;

use crate::znode::fixture::Fixture;
use crate::znode::java_client::encode;

pub(super) fn verify(test: &Fixture<'_>) {
    test.zk.namespace.zk(&["user", "create", "zk", "app"]).ok();
    for path in ["/acl", "/acl/open", "/acl/private", "/acl/private/key"] {
        test.java.create(path, "value");
    }
    test.run("acl set zk /acl/private digest:app:x:cdrwa -R --yes")
        .ok();
    assert_only_app_reads(test, "/acl/private/key");
    let shown = test.json("znode-acl-list", "acl get zk /acl/private -R --login app");
    let item = |path| json!({"path": path, "acl": ["digest:app:x:cdrwa"], "aversion": test.java.znode(path).aversion});
    assert_eq!(
        shown["items"],
        json!(["/acl/private", "/acl/private/key"].map(item))
    );

    refusals(test);
    audit(test);

    test.run("create zk /acl/own value --login app --acl auth::r")
        .ok();
    assert_only_app_reads(test, "/acl/own");
    // Without the permission `a`, the server hides the hash.
    test.fails(
        "cp zk zk:/acl/own zk:/acl/locked --login app",
        "would lock that user out",
    );
    let directory = test.file("private");
    test.run_with("cp zk -r --superuser zk:/acl/private", &[&directory])
        .ok();
    test.run_with("cp zk -r --superuser", &[&directory, "zk:/acl/copy"])
        .ok();
    assert_only_app_reads(test, "/acl/copy/key");
    test.run("rm zk /acl -r --superuser --yes").ok();
    assert!(!test.java.exists("/acl"));
}

#[track_caller]
fn assert_only_app_reads(test: &Fixture<'_>, path: &str) {
    let login = format!("app:{}", test.password("zk-user-app"));
    assert_eq!(test.java.ask(&["read", path]), "NOAUTH");
    assert_eq!(
        test.java.ask(&["read", path, &login]),
        encode(Some(b"value"))
    );
}

fn refusals(test: &Fixture<'_>) {
    let (before, refused) = (test.java.tree("/acl"), "may not read 1 znode");
    assert_eq!(
        test.fails("ls zk /acl -R", refused).stdout,
        "/acl/open\n/acl/private\n"
    );
    for source in ["walk", "snapshot"] {
        let find = format!("find zk /acl --data value --source {source}");
        assert_eq!(test.fails(&find, refused).stdout, "/acl\n/acl/open\n");
        assert_eq!(
            test.lines(&format!("{find} --superuser")).len(),
            before.len()
        );
    }
    test.fails("rm zk /acl -r --yes", "nothing was deleted");
    test.fails("set zk /acl/private/key other", "NoAuth")
        .stderr_contains("is digest:app:x:cdrwa")
        .stderr_contains("anonymous (ip:");
    assert_eq!(test.java.tree("/acl"), before, "DATA LOSS");
}

fn audit(test: &Fixture<'_>) {
    test.java.create_with(
        "/acl/private/lost",
        "",
        "PERSISTENT",
        "digest:old:not-a-hash:cdrwa",
    );
    let audit = test.json("znode-acl-audit", "acl audit zk /acl --superuser");
    let rows = audit["items"].as_array().unwrap().iter();
    let rows: Value = rows
        .map(|it| json!([it["path"], it["nodes"], it["problems"]]))
        .collect();
    let open = ["world-write", "world-admin", "world-create", "world-delete"];
    assert_eq!(
        rows,
        json!([
            ["/acl", 2, open],
            ["/acl/private", 1, ["world-delete"]],
            ["/acl/private/lost", 1, ["unsatisfiable"]]
        ])
    );
    test.java.ok(&["delete", "/acl/private/lost"]);
}
