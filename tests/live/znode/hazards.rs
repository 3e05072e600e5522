//! Copies and ACL changes that meet counters, quotas, a small heap, a writer and an earlier password.

use std::fs::File;
use std::thread;

use crate::create_failures::run_hint;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::znode::fixture::Fixture;
use crate::znode::java_client::OPEN;

#[live_test(tier = full, area = znode, minutes = 2)]
fn copies_and_acl_changes_do_no_silent_harm() {
    let namespace = Namespace::new("znode-hazards");
    let test = Fixture::new(&namespace, &["--config=enforceQuota=true"]);
    counters(&test);
    quota(&test);
    too_much_data(&test);
    namespace.zk(&["user", "create", "zk", "app"]).ok();
    acls_beside_a_writer(&test);
    stale_hash(&test);
}

fn counters(test: &Fixture<'_>) {
    test.run("create zk /ch/blocks -p").ok();
    for _ in 0..7 {
        test.java.create("/ch/blocks/lock", "");
        test.java.ok(&["delete", "/ch/blocks/lock"]);
    }
    let directory = test.file("ch");
    for copy in [
        ["zk:/ch", &directory],
        [&directory, "zk:/a"],
        ["zk:/ch", "zk:/b"],
    ] {
        test.run_with("cp zk -r", &copy).ok();
    }
    for prefix in ["/a/blocks/n", "/b/blocks/n"] {
        assert_eq!(
            test.lines(&format!("create zk {prefix} --sequential -o name")),
            [format!("{prefix}0000000007")]
        );
    }
}

fn quota(test: &Fixture<'_>) {
    let (namespace, backup) = (test.zk.namespace, test.file("backup.tgz"));
    test.java.create("/tenant", "");
    test.run("quota set zk /tenant --count 3 --hard --superuser")
        .ok();
    let (copy, why) = ("cp zk -r zk:/a zk:/tenant/a", "would hold 4 znodes");
    let refused = test.fails(copy, why);
    namespace.zk(&["backup", "zk", "-o", &backup]).ok();
    namespace
        .zk(&[
            "restore",
            "zk",
            "--from",
            &backup,
            "--path=/a",
            "--to=/tenant/a",
        ])
        .exits_with(1)
        .stderr_contains(why);
    assert_eq!(test.java.znode("/tenant").children, 0);
    run_hint(&refused.hinted()[0]);
    test.run(copy).ok();
}

/// The files are sparse, and larger than both the plugin's memory and the server's heap.
fn too_much_data(test: &Fixture<'_>) {
    let (namespace, directory) = (&test.zk.namespace.name, test.file("large"));
    std::fs::create_dir(&directory).unwrap();
    for number in 0..3000 {
        File::create(format!("{directory}/{number}"))
            .unwrap()
            .set_len(900 << 10)
            .unwrap();
    }
    let line =
        format!("ulimit -d 500000; kubectl zk znode cp zk -r {directory} zk:/large -n {namespace}");
    run(testbed::shell(&line), None)
        .exits_with(1)
        .stderr_contains("would grow to about 2.6Gi");
    assert!(!test.java.exists("/large"));
}

/// The writer stops at the first changes, so its last znodes are missing from the first listing.
fn acls_beside_a_writer(test: &Fixture<'_>) {
    let directory = test.file("many");
    std::fs::create_dir(&directory).unwrap();
    for number in 0..3000 {
        File::create(format!("{directory}/{number}")).unwrap();
    }
    test.run_with("cp zk -r", &[&directory, "zk:/w"]).ok();
    let command = test.command("acl set zk /w auth::cdrwa -R --login app --yes", &[]);
    let change = thread::spawn(|| run(command, None));
    while !change.is_finished() && test.java.znode("/w/0").aversion == 0 {
        test.java
            .create_with("/w/n", "", "PERSISTENT_SEQUENTIAL", OPEN);
    }
    change.join().unwrap().ok();
    assert!(
        !test
            .run("acl get zk /w -R --superuser")
            .ok()
            .contains("world")
    );
}

fn stale_hash(test: &Fixture<'_>) {
    let old = test.file("password");
    std::fs::write(&old, "old").unwrap();
    test.run_with(
        "create zk /app --acl auth::cdrwa --login app --password-file",
        &[&old],
    )
    .ok();
    assert!(
        test.run("acl audit zk /app --superuser")
            .ok()
            .contains("stale-password")
    );
    let refused = test.fails("get zk /app --login app", "not in the Secret");
    run_hint(&format!("{} --yes", refused.hinted()[0]));
    test.run("get zk /app --login app").ok();
}
