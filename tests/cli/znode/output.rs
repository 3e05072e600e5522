//! What `znode` prints: tables, owners, JSON, and untrusted names and data.

use serde_json::Value;

use crate::control_characters::EVIL;
use crate::control_characters::harmless;
use crate::fake::schema::schema_errors;
use crate::znode::Fixture;
use crate::znode::KAFKA_SESSION;

fn sample() -> Fixture {
    let zk = Fixture::new(&["/a/b/c=hello", "/a/empty", "/a/lock=1\n"]);
    zk.tree(|tree| {
        tree.set("/a/b", None);
        tree.znode("/a/b").counter = 2_000_000_000;
        tree.znode("/a/lock").owner = KAFKA_SESSION;
    });
    zk
}

#[test]
fn tables_and_owners() {
    insta::assert_snapshot!(sample().transcript(&[
        "tree zk /a",
        "ls zk /a -o wide",
        "get zk /a/lock",
        "stat zk /a/lock",
        "find zk --owner kafka-0 -q",
        "du zk /a",
        "du zk /a/b/c",
        "du zk /a --top 2 -o wide",
    ]), @r"
    $ tree zk /a (exit 0)
    /a
    ├── b
    │   └── c
    ├── empty
    └── lock
    $ ls zk /a -o wide (exit 0)
    PATH       CHILDREN   DATA   VERSION   MODIFIED                   OWNER
    /a/b       1          0      1         1970-01-01T00:00:00.000Z   <none>
    /a/empty   0          0      0         1970-01-01T00:00:00.000Z   <none>
    /a/lock    0          2      0         1970-01-01T00:00:00.000Z   default/kafka-0
    $ get zk /a/lock (exit 0)
    1
    ephemeral: session 0x100000c59a30000, address 10.99.0.1, pod default/kafka-0
    $ stat zk /a/lock (exit 0)
    Path:            /a/lock
    Data:            2 bytes
    Children:        0
    ACL:             world:anyone:cdrwa
    Created:         1970-01-01T00:00:00.000Z, zxid 0x0
    Modified:        1970-01-01T00:00:00.000Z, zxid 0x0
    Version:         0
    Child version:   0, zxid 0x0
    ACL version:     0
    Owner session:   0x100000c59a30000
    Owner address:   10.99.0.1
    Owner pod:       default/kafka-0
    $ find zk --owner kafka-0 -q (exit 0)
    /a/lock
    $ du zk /a (exit 0)
    PATH       ZNODES   DATA
    /a/b       2        5
    /a/lock    1        2
    /a/empty   1        0

    in all:   5 znodes with 7 bytes of data
    counter:  /a/b, 2000000000; sequence numbers overflow after 2147483647
    $ du zk /a/b/c (exit 0)
    in all:   1 znode with 5 bytes of data
    $ du zk /a --top 2 -o wide (exit 0)
    PATH      ZNODES   DATA
    /a/b      2        5
    /a/lock   1        2

    znode:    /a, version 0
    acl:      world:anyone:cdrwa
    in all:   5 znodes with 7 bytes of data
    large:    /a, 22 bytes in 3 child names
    large:    /a/b/c, 5 bytes
    large:    /a/b, 5 bytes in 1 child name
    large:    /a/lock, 2 bytes
    counter:  /a/b, 2000000000; sequence numbers overflow after 2147483647
    these are the 2 largest of 3 subtrees; --top 0 shows all
    the znodes were read one after another, so this is not a picture of one moment
    ");
}

#[test]
fn json_matches_the_schemas() {
    let zk = sample();
    for (line, kind, field, value) in [
        ("get zk /a/b/c", "Znode", "/data", r#""aGVsbG8=""#),
        ("get zk /a/b", "Znode", "/data", "null"),
        ("get zk /a/empty", "Znode", "/data", r#""""#),
        (
            "stat zk /a/lock",
            "Znode",
            "/owner/pod",
            r#""default/kafka-0""#,
        ),
        ("create zk /new x", "Znode", "/bytes", "1"),
        ("set zk /new y", "Znode", "/version", "1"),
        ("ls zk /a", "ZnodeList", "/items/0/children", "1"),
        ("tree zk /a", "ZnodeList", "/items/1/path", r#""/a/b/c""#),
        ("find zk --name none", "ZnodeList", "/items", "[]"),
        ("du zk /a", "ZnodeUsage", "/bytes", "7"),
        (
            "acl get zk /a",
            "ZnodeAclList",
            "/items/0/acl",
            r#"["world:anyone:cdrwa"]"#,
        ),
        ("acl audit zk /a", "ZnodeAclAudit", "/items/0/nodes", "5"),
        ("quota get zk", "ZnodeQuotaList", "/enforced", "null"),
    ] {
        let mut view: Value = serde_json::from_str(&zk.ok(&format!("{line} -o json"))).unwrap();
        assert_eq!(schema_errors(kind, &view), [""; 0], "{line}");
        assert_eq!(view.pointer(field).unwrap().to_string(), value, "{line}");
        view["unknown"] = Value::Null;
        assert_ne!(schema_errors(kind, &view), [""; 0], "{line}");
    }
}

#[test]
fn data_is_exact_in_a_pipe_and_escaped_on_a_terminal() {
    let (zk, data) = (sample(), b"a\x1b[2J\xff\0\nb");
    zk.tree(|tree| tree.set("/a", Some(data)));
    assert_eq!(zk.run("get zk /a").bytes, data);
    let shown = ["/a", "/a/b", "/a/empty"].map(|path| {
        let outcome = zk.answering("", &format!("get zk {path}"));
        outcome.stdout + &outcome.stderr
    });
    insta::assert_snapshot!(shown.concat(), @r"
    a^[[2J\xff^@
    b
    the data is null
    the data is empty
    ");
    zk.fails("edit zk /a", "is not text");
}

#[test]
fn names_and_acls_from_a_server_are_escaped() {
    let zk = Fixture::new(&[]);
    let name = EVIL.replace('/', "");
    zk.tree(|tree| {
        let znode = tree.add_child("/a", &name);
        (znode.data, znode.owner) = (Some(EVIL.into()), KAFKA_SESSION);
        tree.protect("/a", &format!("world:anyone:rwcda,x509:{EVIL}:r"));
        tree.protect(&format!("/b/{name}"), &format!("sasl:{EVIL}:r"));
    });
    let mut lines = ["rm zk /a -r", "rm zk /b -r", "acl set zk /a world:anyone:r"]
        .map(str::to_owned)
        .to_vec();
    for verb in [
        "ls",
        "tree",
        "find",
        "du",
        "stat",
        "acl get -R",
        "acl audit",
    ] {
        let formats = ["table", "wide", "json", "yaml", "name", "jsonpath={..path}"];
        lines.extend(formats.map(|format| format!("{verb} zk /a -o {format}")));
    }
    let mut forged = Vec::new();
    for line in lines {
        let outcome = zk.answering("n", &line);
        assert_eq!(
            outcome.exit.code(),
            u8::from(!line.contains(" -o ")),
            "{line}: {outcome}"
        );
        harmless(&line, &outcome);
        // JSONPath prints values with their line breaks.
        if outcome.to_string().contains("\nhint: rm -rf") && !line.contains("jsonpath") {
            forged.push(format!("{line}: {outcome}"));
        }
    }
    assert!(forged.is_empty(), "{}", forged.concat());
}

#[test]
fn a_pod_without_its_own_address_is_no_owner() {
    let changes: [fn(&mut Value); 2] = [
        |pod| pod["spec"]["hostNetwork"] = true.into(),
        |pod| pod["status"]["phase"] = "Succeeded".into(),
    ];
    for change in changes {
        let zk = sample();
        zk.world
            .api
            .store(|store| store.change("pods", "kafka-0", change));
        zk.fails("find zk --owner kafka-0", "no address of its own");
        assert!(zk.run("get zk /a/lock").stderr.ends_with("pod unknown\n"));
    }
}

#[test]
fn large_znodes_and_long_copies_are_pointed_out() {
    let zk = sample();
    zk.tree(|tree| tree.set("/a/empty", Some(&vec![0; 200 << 10])));
    let usage = zk.ok("du zk /a");
    let large: Vec<&str> = usage
        .lines()
        .filter(|it| it.starts_with("large:"))
        .collect();
    assert_eq!(large, ["large:    /a/empty, 200Ki"]);
    for (children, has_note) in [(2, false), (1000, true)] {
        zk.fill("/q", children, 4);
        let copy = zk.run("cp -r zk:/q DIR/q --dry-run");
        assert_eq!(copy.succeeded().stderr.contains("one moment"), has_note);
    }
}

#[test]
fn without_headers_a_table_has_only_its_rows() {
    let zk = sample();
    zk.ok("quota set zk /a --count 9");
    for (verb, rows) in [
        ("ls -o wide", 3),
        ("find -o wide", 5),
        ("du", 3),
        ("du -o wide", 3),
        ("acl get", 1),
        ("acl audit", 1),
        ("quota ls", 1),
    ] {
        let table = zk.ok(&format!("{verb} zk /a --no-headers"));
        assert_eq!(table.lines().count(), rows, "{verb}: {table}");
        assert!(table.lines().all(|it| it.starts_with("/a")), "{table}");
    }
}

#[test]
fn a_pod_and_a_trailing_slash_name_the_same_znode() {
    let zk = sample();
    for verb in [
        "ls",
        "tree",
        "get",
        "stat",
        "find",
        "du",
        "acl get",
        "acl audit",
        "quota get",
        "quota set --count 9",
        "set --null --dry-run",
    ] {
        assert_eq!(
            zk.ok(&format!("{verb} pod/zk-server-1-0 /a/")),
            zk.ok(&format!("{verb} zk /a"))
        );
    }
    assert_eq!(zk.ok("create zk /b/"), "znode /b created\n");
}
