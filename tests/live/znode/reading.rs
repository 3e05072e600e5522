//! `get`, `stat`, `ls`, `tree`, `find`, `du` and completion on the tree that the Java client wrote.

use std::path::Path;

use jiff::Timestamp;
use serde_json::Value;
use serde_json::json;

use crate::completion::installed;
use crate::completion::offered;
use crate::create_failures::run_hint;
use crate::harness::failure_log::DataCheck;
use crate::harness::subprocess::await_some;
use crate::harness::terminal::Shell;
use crate::harness::terminal::Terminal;
use crate::znode::fixture::Fixture;
use crate::znode::fixture::in_walk_order;
use crate::znode::fixture::is_within;
use crate::znode::java_client::JavaTree;
use crate::znode::java_client::JavaZnode;

pub(super) fn verify(test: &Fixture<'_>) {
    let tree = test.java.tree("/sample");
    get_and_stat(test, &tree);
    list(test, &tree);
    find(test, &tree);
    usage(test, &tree);
    complete(test);
    assert!(
        test.java.tree("/sample") == tree,
        "reading changed the tree"
    );
}

/// The fields that all views of a znode have.
fn summary(path: &str, znode: &JavaZnode) -> Value {
    let time = |milliseconds| format!("{:.3}", Timestamp::from_millisecond(milliseconds).unwrap());
    let session = (znode.owner != 0).then(|| format!("{:#x}", znode.owner));
    json!({"path": path, "created": time(znode.ctime), "modified": time(znode.mtime),
        "version": znode.version, "session": session, "bytes": znode.size, "children": znode.children})
}

#[track_caller]
fn assert_fields(view: &Value, expected: &Value) {
    for (field, value) in expected.as_object().unwrap() {
        assert_eq!(view.get(field), Some(value), "{field} of {}", view["path"]);
    }
}

#[track_caller]
fn assert_items(list: &Value, paths: &[String], tree: &JavaTree) {
    let items = list["items"].as_array().unwrap();
    assert_eq!(items.len(), paths.len(), "{list}");
    for (item, path) in items.iter().zip(paths) {
        assert_fields(item, &summary(path, &tree[path]));
    }
}

fn get_and_stat(test: &Fixture<'_>, tree: &JavaTree) {
    for (path, znode) in tree {
        let data = test.get(path);
        let view = serde_json::from_str(&test.run_with("stat zk -o json", &[path]).ok()).unwrap();
        let [czxid, mzxid, pzxid] =
            [znode.czxid, znode.mzxid, znode.pzxid].map(|it| format!("{it:#x}"));
        let acl: Vec<&str> = znode.acl.split(',').collect();
        let details = json!({"data": znode.data, "acl": acl, "cversion": znode.cversion,
            "aversion": znode.aversion, "czxid": czxid, "mzxid": mzxid, "pzxid": pzxid});
        let _data = DataCheck;
        assert_eq!(data, znode.bytes().unwrap_or_default(), "{path}");
        assert_fields(&view, &summary(path, znode));
        assert_fields(&view, &details);
    }
    let missing = test.fails("get zk /sample/empty/typo", "not found");
    assert_eq!(run_hint(&missing.hinted()[0]).stdout, "child\n");
}

fn list(test: &Fixture<'_>, tree: &JavaTree) {
    let descendants = &in_walk_order(tree.keys())[1..];
    let names = descendants.iter().map(|it| &it["/sample/".len()..]);
    let names: Vec<&str> = names.filter(|it| !it.contains('/')).collect();
    assert_eq!(test.lines("ls zk /sample"), names);
    assert_eq!(test.lines("ls zk /sample -R"), descendants);
    assert_eq!(test.lines("ls zk /sample --depth 1").len(), names.len());
    assert_items(
        &test.json("znode-list", "ls zk /sample -R"),
        descendants,
        tree,
    );

    // The indentation of the drawing gives each znode's path.
    let mut parts: Vec<String> = Vec::new();
    let drawn = test
        .lines("tree zk /sample")
        .into_iter()
        .skip(1)
        .map(|line| {
            let (indent, name) = line.split_once("── ").unwrap();
            parts.truncate(indent.chars().count() / 4);
            parts.push(name.to_owned());
            format!("/sample/{}", parts.join("/"))
        });
    assert_eq!(drawn.collect::<Vec<_>>(), descendants);
}

fn find(test: &Fixture<'_>, tree: &JavaTree) {
    type Filter = fn(&str, &JavaZnode) -> bool;
    let owner = format!("--owner {}", test.java.ask(&["session"]));
    let filters: [(&str, Filter); 8] = [
        ("--newer-than 1h", |_, _| true),
        ("--older-than 1h", |_, _| false),
        ("--name item-*", |path, _| path.contains("/item-")),
        ("--data ^ne+dle", |_, it| {
            it.bytes().is_some_and(|it| it == b"needle")
        }),
        ("--min-size 256", |_, it| 256 <= it.size),
        ("--max-size 0 --max-children 0", |_, it| {
            it.size + it.children == 0
        }),
        ("--min-children 2", |_, it| 2 <= it.children),
        (&owner, |_, it| it.owner != 0),
    ];
    for (flags, matches) in filters {
        let expected = in_walk_order(tree.keys().filter(|it| matches(it, &tree[*it])));
        for found in by_walk_and_snapshot(test, &format!("find zk /sample {flags}")) {
            assert_items(&found, &expected, tree);
        }
    }
}

/// Returns the JSON from both sources, and verifies that neither fell back to the other.
#[track_caller]
fn by_walk_and_snapshot(test: &Fixture<'_>, line: &str) -> [Value; 2] {
    ["walk", "snapshot"].map(|source| {
        let run = test.run_with(line, &["-o=json", "--source", source]);
        assert_eq!(
            run.stderr.contains("copying a snapshot"),
            source == "snapshot",
            "{}",
            run.stderr
        );
        serde_json::from_str(&run.ok()).unwrap()
    })
}

fn usage(test: &Fixture<'_>, tree: &JavaTree) {
    let totals = |root: &str| {
        let sizes = tree
            .iter()
            .filter(|(path, _)| is_within(path, root))
            .map(|(_, it)| it.size);
        json!({"nodes": sizes.clone().count(), "bytes": sizes.sum::<u64>()})
    };
    for view in by_walk_and_snapshot(test, "du zk /sample") {
        assert_fields(&view, &totals("/sample"));
        let children = view["children"].as_array().unwrap();
        assert_eq!(children.len() as u64, tree["/sample"].children);
        for child in children {
            assert_fields(child, &totals(child["path"].as_str().unwrap()));
        }
        assert_eq!(view["largest"][0]["path"], "/sample/large");
        let queue = json!({"path": "/sample/queue", "children": 2, "counter": 3});
        assert_fields(&view["longestLists"][1], &queue);
    }
}

fn complete(test: &Fixture<'_>) {
    let (dir, namespace) = (installed(), &test.zk.namespace.name);
    for (line, expected) in [
        (
            "ls zk /sample/em",
            &["/sample/empty/", "/sample/empty-leaf"][..],
        ),
        ("acl get zk /sample/b", &["/sample/binary"]),
        ("cp zk zk:/sample/q", &["zk:/sample/queue/"]),
    ] {
        // Completion times out and offers nothing on a busy cluster.
        let output = await_some(&format!("{line} is completed"), || {
            let line = format!("-n {namespace} znode {line}");
            Some(offered(Path::new("kubectl"), dir.path(), &line)).filter(|it| !it.starts_with(':'))
        });
        let paths: Vec<&str> = output.lines().filter(|it| !it.starts_with(':')).collect();
        assert_eq!(paths, expected, "{line}");
    }

    let terminal = Terminal::start(Shell::Bash, &dir.path().display().to_string());
    terminal.types(&format!("kubectl zk znode get -n {namespace} zk /sam"));
    terminal.completes("zk /sample/");
    terminal.types("bin");
    terminal.completes("zk /sample/binary");
    terminal.presses("Enter");
    terminal.await_screen("^Y^Z^[");
}
