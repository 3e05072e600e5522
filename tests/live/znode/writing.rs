//! The Java client reads what `create`, `set`, `edit` and `rm` did.

use std::fs;
use std::fs::File;

use crate::create_failures::run_hint;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::znode::fixture::Fixture;
use crate::znode::sample_tree;

pub(super) fn verify(test: &Fixture<'_>) {
    create(test);
    create_special_kinds(test);
    set(test);
    edit(test);
    remove(test);
    interrupt_removal(test);
}

pub(super) fn enable_ttls_as_hinted(test: &Fixture<'_>) {
    let refused = test.fails("create zk /ttl --ttl 1s", "do not support this kind");
    test.restart_with(&refused.hinted()[0]);
}

fn create(test: &Fixture<'_>) {
    let file = test.file("data");
    for (path, data) in sample_tree::znodes() {
        let path = format!("/written{path}");
        let mut args = vec![path.as_str()];
        if let Some(data) = &data {
            fs::write(&file, data).unwrap();
            args.extend(["-f", &file]);
        }
        test.run_with("create zk", &args).ok();
        assert_eq!(test.java.znode(&path).bytes(), data, "DATA LOSS: {path}");
    }
    test.fails("create zk /written", "NodeExists");
    test.fails("create zk /written/a/b/c text", "add --parents");
    test.run("create zk /written/a/b/c text --parents").ok();
    assert_eq!(test.java.text("/written/a/b/c"), "text");
}

/// A client cannot see the kind of a znode, only that the server deletes it.
fn create_special_kinds(test: &Fixture<'_>) {
    let java = &test.java;
    let numbered = test.lines("create zk /kinds/n- first -p --sequential -o name");
    assert_eq!(numbered, ["/kinds/n-0000000000"]);
    test.run("create zk /kinds/ second --sequential --ttl 1h")
        .ok();
    test.run("create zk /kinds/container --container").ok();
    java.create("/kinds/container/child", "");
    test.run("create zk /kinds/brief --ttl 100ms").ok();
    await_until("the TTL znode has expired", || !java.exists("/kinds/brief"));
    java.ok(&["delete", "/kinds/container/child"]);
    await_until("the empty container is gone", || {
        !java.exists("/kinds/container")
    });
    assert_eq!(java.text(&numbered[0]), "first");
    assert_eq!(java.text("/kinds/0000000001"), "second");
}

fn set(test: &Fixture<'_>) {
    let (file, stored) = (test.file("data"), || test.java.znode("/value").bytes());
    let from_stdin = |data: &[u8]| {
        fs::write(&file, data).unwrap();
        let mut command = test.command("set zk /value -", &[]);
        command.stdin(File::open(&file).unwrap());
        run(command, None)
    };
    test.java.create("/value", "first");
    test.run("set zk /value --null").ok();
    assert_eq!(stored(), None);
    test.run_with("set zk /value --version 1", &[""]).ok();
    let stale = test.fails("set zk /value late --version 1", "BadVersion");
    assert_eq!(
        run_hint(&format!("{} -o jsonpath={{.version}}", stale.hinted()[0]))
            .stdout
            .trim(),
        "2"
    );
    assert_eq!(stored(), Some(Vec::new()));

    let nearly_full: Vec<u8> = (0..=255).cycle().take(1_048_400).collect();
    from_stdin(&nearly_full).ok();
    from_stdin(&vec![0; 1 << 20])
        .exits_with(1)
        .stderr_contains("too large");
    from_stdin(&[]).exits_with(2).stderr_contains("is empty");
    assert!(stored() == Some(nearly_full), "DATA LOSS: /value differs");
}

fn edit(test: &Fixture<'_>) {
    let start = |editor: &str| {
        let mut command = test.command("edit zk /value", &[]);
        command.env("KUBE_EDITOR", editor).env("EDITOR", "false");
        Running::start(command)
    };
    test.java.set("/value", "size=1");
    let mut preview = test.command("edit zk /value --dry-run", &[]);
    preview.env("KUBE_EDITOR", "sed -i s/1/7/");
    assert!(run(preview, None).ok().ends_with(" (dry run)\n"));
    assert_eq!(test.java.text("/value"), "size=1");
    start("sed -i s/1/2/").end().ok();
    assert_eq!(test.java.text("/value"), "size=2");

    let marker = test.file("editing");
    let editing = start(&format!(
        "touch {marker}; while [ -e {marker} ]; do sleep 0.1; done; sed -i s/2/3/"
    ));
    await_until("the editor is open", || fs::exists(&marker).unwrap());
    test.java.set("/value", "size=9");
    fs::remove_file(&marker).unwrap();
    let conflict = editing.end();
    assert_eq!(test.java.text("/value"), "size=9", "DATA LOSS");
    let hints = conflict
        .exits_with(1)
        .stderr_contains("BadVersion")
        .hinted();
    run_hint(hints.last().unwrap());
    assert_eq!(test.java.text("/value"), "size=3");
}

fn remove(test: &Fixture<'_>) {
    let before = test.java.tree("/written");
    test.fails("rm zk / -r --yes", "cannot be deleted");
    test.fails("rm zk /zookeeper -r --yes", "belongs to ZooKeeper");
    test.fails("rm zk /written --yes", "add -r");
    test.fails("rm zk /written/null --version 1 --yes", "BadVersion");
    assert_ne!(
        test.run("rm zk /written -r").stderr_contains("--yes").code,
        Some(0)
    );
    test.run("rm zk /written -r --dry-run")
        .stderr_contains(&format!("holds {} znodes", before.len()))
        .ok();
    assert!(
        test.java.tree("/written") == before,
        "DATA LOSS: /written changed"
    );

    // These paths would not fit into one request.
    let parent = format!("/written/{}", "p".repeat(4_000));
    test.zk.fill(&parent, 300, 0);
    let report = format!(
        "znode /written and {} descendants deleted",
        before.len() + 300
    );
    assert_eq!(test.lines("rm zk /written -r --yes"), [report]);
    assert!(!test.java.exists("/written"));
}

fn interrupt_removal(test: &Fixture<'_>) {
    test.zk.fill("/slow", 200, 0);
    let removal = Running::start(test.command("rm zk /slow -r --rate 4 --yes", &[]));
    // The reply to the first deletion has arrived once the second one is done.
    await_until("two children are deleted", || !test.java.exists("/slow/10"));
    removal.stop().stderr_contains("run the same command again");
    assert!(test.java.exists("/slow/99"));
    test.run("rm zk /slow -r --yes").ok();
    assert!(!test.java.exists("/slow"));
}
