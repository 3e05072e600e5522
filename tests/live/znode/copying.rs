//! `cp` loses nothing on the way through a directory, or from one subtree to another.

use std::collections::BTreeMap;
use std::fs;

use crate::harness::failure_log::DataCheck;
use crate::znode::fixture::Fixture;

pub(super) fn verify(test: &Fixture<'_>) {
    let directory = test.file("sample");
    test.run_with("cp zk -r zk:/sample", &[&directory])
        .stderr_contains("1 ephemeral znode skipped")
        .ok();
    let binary = format!("{directory}/binary");
    assert_eq!(
        fs::read(&binary).ok(),
        test.java.znode("/sample/binary").bytes()
    );

    let upload = || {
        test.run_with("cp zk -r --yes", &[&directory, "zk:/copies/uploaded"])
            .ok()
    };
    upload();
    assert_copy(test, "/copies/uploaded");
    test.run("cp zk -r zk:/sample zk:/copies/direct").ok();
    assert_copy(test, "/copies/direct");

    test.java.set("/copies/uploaded/binary", "changed");
    test.java.ok(&["delete", "/copies/uploaded/null"]);
    let report = upload();
    assert!(report.ends_with(": 1 created, 1 overwritten\n"), "{report}");
    assert_copy(test, "/copies/uploaded");

    test.run_with("cp zk", &[&binary, "zk:/copies/file"]).ok();
    assert_eq!(
        test.java.znode("/copies/file").bytes(),
        fs::read(&binary).ok()
    );
}

/// Asserts that a subtree has the persistent znodes of `/sample`, with their data and ACLs.
#[track_caller]
fn assert_copy(test: &Fixture<'_>, copy: &str) {
    let [original, copied] = ["/sample", copy].map(|root| {
        let persistent = test
            .java
            .tree(root)
            .into_iter()
            .filter(|(_, it)| it.owner == 0);
        persistent
            .map(|(path, it)| (path[root.len()..].to_owned(), it))
            .collect::<BTreeMap<_, _>>()
    });
    let _data = DataCheck;
    assert_eq!(
        copied.keys().collect::<Vec<_>>(),
        original.keys().collect::<Vec<_>>()
    );
    for (path, znode) in &original {
        assert_eq!(copied[path].data, znode.data, "{path}");
        assert_eq!(copied[path].acl, znode.acl, "{path}");
    }
    assert_eq!(copied["/queue"].counter(), original["/queue"].counter());
}
