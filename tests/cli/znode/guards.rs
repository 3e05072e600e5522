//! What `znode` refuses, and that a refused or previewed command writes nothing.

use kubectl_zk::testing::Exit;

use crate::znode::Fixture;
use crate::znode::WRITES;

#[test]
fn the_root_and_zookeepers_own_znodes() {
    let zk = Fixture::new(&["/a", "/zookeeper2/a"]);
    zk.write_file("tree/zookeeper/x", b"");
    for line in [
        "rm zk /zookeeper -r",
        "set zk /zookeeper/ x",
        "rm zk /zookeeper/quota",
        "create zk /zookeeper/a/b -p",
        "create zk /zookeeper/ --sequential",
        "set zk /zookeeper/quota x",
        "edit zk /zookeeper/config",
        "acl set zk /zookeeper world:anyone:r",
        "cp zk zk:/a zk:/zookeeper/a",
        "cp zk -r DIR/tree zk:/",
    ] {
        zk.fails(
            &format!("{line} --yes --superuser"),
            "belongs to ZooKeeper itself",
        );
    }
    zk.fails(
        "rm zk / -r --yes --superuser",
        "root znode cannot be deleted",
    );
    assert_eq!(zk.requests(&WRITES), []);

    zk.ok("rm zk /zookeeper2 -r --yes");
    zk.ok("acl set zk / world:anyone:ra -R --yes --superuser");
    let changed = zk.requests(&["setacl"]);
    assert!(
        changed.iter().map(|it| &it.path).eq(["/", "/a"]),
        "{changed:?}"
    );
}

#[test]
fn bad_input_reaches_no_server() {
    let zk = Fixture::new(&["/a"]);
    let before = zk.world.servers.queries();
    let refused = |(line, message): (&str, &str)| {
        let outcome = zk.run(line);
        assert!(
            outcome.exit == Exit::Usage && outcome.stderr.contains(message),
            "{line}: {outcome}"
        );
        assert_eq!(zk.world.servers.queries(), before, "{line}");
    };
    for case in [
        ("rm zk '' -r --yes", "must begin with /"),
        ("rm zk // -r --yes", "invalid znode path"),
        ("rm zk /a/.. -r --yes", "named .."),
        ("rm zk -r --yes", "PATH"),
        ("rm zk /a/ -r --yes", "must not end with /"),
        ("acl set zk /a/ world:anyone:r", "must not end with /"),
        ("cp zk zk:/a other:/a --dry-run", "within one ensemble"),
        ("cp zk:/a other:/a", "within one ensemble"),
        ("cp zk:/a b:/a", "within one ensemble"),
        ("cp DIR/a DIR/b", "NAME:/PATH"),
        ("rm zk /a -r --rate 0", "--rate"),
        ("rm zk /a -r --version 1", "--version"),
        ("get zk /a\u{1b}", "U+001B"),
        ("get zk /a --login a --superuser", "--superuser"),
        ("get zk /a --login a:b", "a user name consists of"),
        ("get zk /a --password-file DIR/none", "--login"),
        ("set zk /a x --null", "--null"),
        ("set zk /a x --version=-1", "--version"),
        ("create zk /b --container --ttl 1s", "--ttl"),
        ("create zk /b --ttl 0s", "--ttl"),
        ("find zk / --data (", "--data"),
        ("find zk / --name [", "--name"),
        ("find zk / --min-size 1m", "a size is"),
        ("find zk / --owner 0xg", "hexadecimal"),
        ("cp zk zk:a DIR/a", "must begin with /"),
        ("quota set zk /a", "--count"),
    ] {
        refused(case);
        assert_eq!(zk.world.api.log(), "", "{case:?}");
    }
    // These are checked after the ensemble was looked up.
    for case in [
        ("set zk /a", "the data is missing"),
        ("create zk /b/c -p -f DIR/none", "cannot read DIR/none"),
        ("acl set zk /a world:anyone:z", "invalid ACL"),
        ("create zk /b --acl auth::r", "this session is anonymous"),
        ("cp zk /a /b", "write a znode as zk:/PATH"),
        ("cp zk zk:/a", "the destination is missing"),
        ("cp missing-file zk:/a", "cannot read missing-file"),
        ("cp zk DIR zk:/b", "add -r"),
        ("cp zk -r zk:/a zk:/a/b", "overlap"),
        ("watch zk /a -o yaml", "json"),
    ] {
        refused(case);
    }
}

#[test]
fn nothing_is_destroyed_without_consent_or_in_a_dry_run() {
    for line in [
        "rm zk /a/b",
        "rm zk /a -r",
        "acl set zk /a world:anyone:ra -R",
        "acl set zk /a world:anyone:r",
        "acl set zk /a world:anyone:a",
        "acl set zk /a world:anyone:r,sasl:app:a",
        "cp zk DIR/copy/b zk:/a",
        "cp zk -r DIR/copy zk:/a",
        "cp zk -r zk:/a DIR/copy",
    ] {
        let zk = Fixture::new(&["/a/b=remote"]);
        zk.write_file("copy/b", b"local");
        let is_unchanged = || {
            zk.requests(&WRITES).is_empty()
                && std::fs::read(zk.file("copy/b")).unwrap() == b"local"
                && !zk.file("copy/zknode.data").exists()
        };
        let unasked = zk.run(line);
        assert!(
            unasked.exit != Exit::Success && unasked.stderr.contains("--yes"),
            "{unasked}"
        );
        zk.answering("n", line).failed();
        let preview = zk.ok(&format!("{line} --dry-run"));
        assert_eq!(zk.ok(&format!("{line} --dry-run=server --yes")), preview);
        assert!(is_unchanged(), "{line}");
        let done = zk.answering("y", line);
        assert_eq!(
            done.succeeded().stdout.replace('\n', " (dry run)\n"),
            preview
        );
        assert!(!is_unchanged(), "{line}");
    }
}

#[test]
fn data_must_fit_the_servers_buffer() {
    let zk = Fixture::new(&["/a"]);
    zk.write_file("large", &vec![b'x'; 1 << 20]);
    let lines = [
        "set zk /a -f DIR/large",
        "create zk /b/c -p -f DIR/large",
        "cp zk DIR/large zk:/d/e",
    ];
    zk.properties(&[]);
    for line in lines {
        zk.fails(line, "jute.maxbuffer is 1048575");
    }
    assert_eq!(zk.requests(&WRITES), []);
    zk.properties(&[("jute.maxbuffer", "2000000")]);
    for line in lines {
        zk.ok(line);
    }
    assert_eq!(zk.ok("get zk /d/e").len(), 1 << 20);
}

#[test]
fn the_commands_of_zkcli_point_to_znode() {
    let zk = Fixture::new(&[]);
    for (line, pointer) in [
        ("get zk /a", "get"),
        ("ls /", "ls"),
        ("exec zk get /a", "get"),
        ("exec zk stat /a", "stat"),
        ("exec zk deleteall /a", "rm -r"),
    ] {
        let outcome = zk.run_verb(line, None);
        let points = outcome
            .stderr
            .contains(&format!("kubectl zk znode {pointer}"));
        assert!(outcome.exit == Exit::Usage && points, "{line}: {outcome}");
    }
}

#[test]
fn no_parent_is_created_whose_acl_forbids_its_children() {
    let zk = Fixture::new(&["/a/b"]);
    for line in ["create zk /c/d -p", "cp zk -r zk:/a zk:/c"] {
        zk.fails(
            &format!("{line} --acl world:anyone:r"),
            "would not let this session create children",
        );
    }
    assert_eq!(zk.requests(&WRITES), []);
}

#[test]
fn the_version_flag_of_zkcli_is_not_ignored_silently() {
    let zk = Fixture::new(&["/a"]);
    for verb in ["set zk /a x", "acl set zk /a world:anyone:rwa", "rm zk /a"] {
        let writes = zk.requests(&WRITES);
        for flag in ["-v 0", "-v0", "-qv=0", "-v 0 --yes", "-v 0 --dry-run"] {
            let refused = zk.run(&format!("{verb} {flag}"));
            assert_eq!(refused.exit, Exit::Usage, "{refused}");
            assert!(refused.stderr.contains("--version 0"), "{refused}");
        }
        let large = zk.run(&format!("{verb} -v 300"));
        assert!(
            large.exit == Exit::Usage && large.stderr.contains("--version N"),
            "{large}"
        );
        assert_eq!(zk.requests(&WRITES), writes);
    }
    for line in [
        "set zk /a x -v 1 --version 0",
        "set zk /a x --v 1",
        "set zk /a x --v=1",
        "set zk /a x",
        "set zk /a x --create -v 1",
        "get zk /a -v 1",
    ] {
        assert_eq!(zk.answering("n", line).succeeded().stderr, "", "{line}");
    }
}
