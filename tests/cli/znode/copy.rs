//! `znode cp`: round trips, interruptions, and the files that it must not write.

use std::fs;

use serde_json::Value;
use walkdir::WalkDir;

use crate::fake::operations::digest;
use crate::fake::traffic::SessionFault::DropResponse;
use crate::fake::traffic::SessionFault::Meanwhile;
use crate::znode::Fixture;
use crate::znode::KAFKA_SESSION;
use crate::znode::WRITES;

/// Describes each znode of a subtree by its relative path, data and ACL.
fn contents(zk: &Fixture, root: &str) -> Vec<String> {
    let nodes = zk.tree(|tree| tree.nodes.clone());
    nodes
        .iter()
        .filter_map(|(path, it)| {
            Some(format!(
                "{} {:?} {:?}",
                path.strip_prefix(root)?,
                it.data,
                it.acl
            ))
        })
        .collect()
}

#[test]
fn a_round_trip_loses_nothing_but_ephemerals() {
    let zk = Fixture::new(&[
        "/a=top",
        "/a/both=data",
        "/a/both/größe 1",
        "/a/.hidden",
        "/a/zknode.data=1",
        "/a/zknode.json/x=2",
        "/a/Case=3",
        "/a/case=4",
        "/a/..\\up=5",
        "/a/queue/n-0000000006",
    ]);
    zk.fill("/a/long", 2, 300);
    zk.tree(|tree| {
        tree.set("/a/null", None);
        tree.set("/a/binary", Some(b"\0\xff\r\n"));
        tree.set("/a/queue", None);
        tree.znode("/a/queue").counter = 9;
        tree.protect("/a/both", "world:anyone:r");
        tree.protect("/a/binary", &format!("digest:{}:rw", digest("app:secret")));
    });
    let expected = contents(&zk, "/a");
    zk.tree(|tree| tree.znode("/a/lock").owner = KAFKA_SESSION);
    for copy in ["zk:/a DIR/a", "DIR/a zk:/new/b", "zk:/a zk:/c"] {
        let line = format!("cp zk -r {copy} --superuser");
        zk.ok(&line);
        let writes = zk.requests(&WRITES);
        assert!(
            zk.ok(&line).ends_with(": 0 created, 0 overwritten\n"),
            "{line}"
        );
        assert_eq!(zk.requests(&WRITES), writes);
    }
    for copy in ["/new/b", "/c"] {
        assert_eq!(contents(&zk, copy), expected);
        let next = zk.ok(&format!("create zk {copy}/queue/n- --sequential -o name"));
        assert_eq!(next, format!("{copy}/queue/n-0000000009\n"));
    }
    assert_eq!(fs::read(zk.file("a/both/zknode.data")).unwrap(), b"data");
    #[cfg(unix)]
    for private in ["a/binary", "a/zknode.json"] {
        let mode = std::os::unix::fs::MetadataExt::mode(&fs::metadata(zk.file(private)).unwrap());
        assert_eq!(mode & 0o777, 0o600, "{private}");
    }
}

#[test]
fn an_upload_keeps_what_the_directory_does_not_name() {
    let zk = Fixture::new(&["/a=kept", "/a/other", "/a/file=old"]);
    zk.write_file("a/file", b"new");
    zk.write_file("a/new", b"");
    let line = "cp zk -r DIR/a zk:/a --yes --acl world:anyone:r";
    zk.tree(|tree| tree.znode("/a/file").owner = KAFKA_SESSION);
    zk.fails(line, "is ephemeral");
    zk.tree(|tree| tree.znode("/a/file").owner = 0);
    zk.fault(
        "multi",
        1,
        Meanwhile(|tree| tree.set("/a/file", Some(b"newer"))),
    );
    zk.fails(line, "BadVersion");
    zk.ok(line);
    assert_eq!(zk.paths(), ["/a", "/a/file", "/a/new", "/a/other"]);
    assert_eq!(
        [zk.ok("get zk /a"), zk.ok("get zk /a/file")],
        ["kept", "new"]
    );
    assert_eq!(
        zk.tree(|tree| [tree.acl("/a/file"), tree.acl("/a/new")]),
        ["world:anyone:rwcda", "world:anyone:r"]
    );
}

#[test]
fn an_interrupted_copy_continues() {
    let zk = Fixture::new(&[]);
    zk.tree(|tree| (0..8).for_each(|it| tree.set(&format!("/a/{it}"), Some(&vec![it; 100_000]))));
    zk.fault("multi", 2, DropResponse);
    zk.fails("cp zk -r zk:/a zk:/b", "run the same command again");
    assert_eq!(
        zk.ok("cp zk -r zk:/a zk:/b"),
        "9 znodes copied to zk:/b: 4 created, 0 overwritten\n"
    );
    assert!(contents(&zk, "/a") == contents(&zk, "/b"));
}

#[test]
fn no_name_from_a_server_leads_out_of_the_destination() {
    for name in [
        "..",
        ".",
        "..\\out",
        "a\0b",
        "../out",
        "x/../../out",
        "DIR/out",
    ] {
        let zk = Fixture::new(&[]);
        let name = name.replace("DIR/out", zk.file("out").to_str().unwrap());
        zk.tree(|tree| {
            tree.add_child("/a", &name);
            tree.add_child(&format!("/a/{name}"), "leaf").data = Some(b"payload".to_vec());
        });
        let outcome = zk.run("cp zk -r zk:/a DIR/copy --yes");
        assert_eq!(
            outcome.exit.code(),
            u8::from(name.contains('/')),
            "{name}: {outcome}"
        );
        let mut files = fs::read_dir(zk.file("")).unwrap();
        assert!(files.all(|it| it.unwrap().file_name() == "copy"), "{name}");
        assert!(!zk.file("copy/leaf").exists(), "{name}");
        let written = WalkDir::new(zk.file("")).into_iter().map(Result::unwrap);
        let leaves: Vec<_> = written.filter(|it| it.file_name() == "leaf").collect();
        assert_eq!(leaves.len(), usize::from(!name.contains('/')), "{name}");
        for leaf in leaves {
            assert_eq!(fs::read(leaf.path()).unwrap(), b"payload", "{name}");
            // The directory has a substitute name, and the metadata has the real one.
            let directory = leaf.path().parent().unwrap();
            let substitute = directory.strip_prefix(zk.file("copy")).unwrap();
            let metadata = fs::read(zk.file("copy/zknode.json")).unwrap();
            let metadata: Value = serde_json::from_slice(&metadata).unwrap();
            assert_eq!(metadata[substitute.to_str().unwrap()]["name"], name);
        }
    }
}

#[cfg(unix)]
#[test]
fn a_download_never_writes_through_a_link() {
    for (link, target) in [
        ("dir", ""),
        ("file", "file"),
        ("file", "missing"),
        ("zknode.data", "file"),
        ("zknode.json", "file"),
    ] {
        let zk = Fixture::new(&["/a/dir/file=new", "/a/file=new"]);
        zk.write_file("outside/file", b"old");
        fs::create_dir(zk.file("copy")).unwrap();
        std::os::unix::fs::symlink(zk.file("outside").join(target), zk.file("copy").join(link))
            .unwrap();
        zk.fails("cp zk -r zk:/a DIR/copy --yes", "is a symbolic link");
        assert_eq!(fs::read(zk.file("outside/file")).unwrap(), b"old");
        assert_eq!(
            ["outside", "copy"].map(|it| fs::read_dir(zk.file(it)).unwrap().count()),
            [1, 1]
        );
    }
}

#[cfg(unix)]
#[test]
fn an_upload_follows_links_but_no_loop() {
    let zk = Fixture::new(&[]);
    zk.write_file("a/file", b"data");
    std::os::unix::fs::symlink("file", zk.file("a/link")).unwrap();
    zk.ok("cp zk -r DIR/a zk:/a");
    assert_eq!(zk.ok("get zk /a/link"), "data");
    std::os::unix::fs::symlink(".", zk.file("a/loop")).unwrap();
    assert_eq!(zk.run("cp zk -r DIR/a zk:/b").exit.code(), 2);
    assert_eq!(zk.paths(), ["/a", "/a/file", "/a/link"]);
}

#[test]
fn a_trailing_slash_creates_a_child_and_overwrites_are_named() {
    let zk = Fixture::new(&["/a=kept"]);
    zk.write_file("file", b"1");
    zk.ok("cp zk DIR/file zk:/a/");
    assert_eq!([zk.ok("get zk /a"), zk.ok("get zk /a/file")], ["kept", "1"]);
    zk.write_file("file", b"2");
    for (copy, name) in [
        ("DIR/file zk:/a/", "/a/file"),
        ("zk:/a/file DIR", "DIR/file"),
    ] {
        assert_eq!(
            zk.run(&format!("cp zk {copy} --dry-run")).stderr,
            format!("to overwrite: {name}\n")
        );
    }
}

#[test]
fn a_second_download_leaves_no_file_without_its_acl() {
    let (zk, line) = (Fixture::new(&[]), "cp zk -r zk:/a DIR/a --yes");
    zk.tree(|tree| tree.protect("/a/old", "world:anyone:r"));
    assert_eq!(
        zk.ok(line),
        "2 znodes copied to DIR/a: 2 created, 0 overwritten\n"
    );
    zk.tree(|tree| tree.remove("/a/old"));
    zk.tree(|tree| tree.add(["/a/new"]));
    zk.fails(line, "old is no longer in the source");
    fs::remove_file(zk.file("a/old")).unwrap();
    zk.ok(line);
    let metadata: Value =
        serde_json::from_slice(&fs::read(zk.file("a/zknode.json")).unwrap()).unwrap();
    assert_eq!(metadata, serde_json::json!({".": {"counter": 2}}));
}

#[test]
fn counters_survive_without_sequential_children() {
    let zk = Fixture::new(&["/a/blocks", "/a/plain/file", "/a/log/kubectl-zk"]);
    for counter in [7, 9] {
        zk.tree(|tree| {
            tree.znode("/a/blocks").counter = counter;
            tree.znode("/a/log").counter = counter;
        });
        // A higher counter alone is no reason to ask.
        for copy in [
            "-r zk:/a DIR/a",
            "-r DIR/a zk:/b",
            "-r zk:/a zk:/c",
            "zk:/a/blocks zk:/d",
        ] {
            zk.ok(&format!("cp zk {copy}"));
        }
        for path in ["/b/blocks", "/b/log", "/c/blocks", "/c/log", "/d"] {
            assert_eq!(zk.tree(|tree| tree.nodes[path].counter), counter, "{path}");
        }
        assert_eq!(contents(&zk, "/b"), contents(&zk, "/a"));
    }
    assert!(!zk.file("a/plain/zknode.json").exists());
}

#[test]
fn a_counter_that_cannot_be_kept_is_named() {
    let zk = Fixture::new(&[]);
    zk.tree(|tree| {
        tree.protect("/a/closed", "world:anyone:rc");
        tree.znode("/a/closed").counter = 7;
        tree.znode("/a/huge").counter = 2_000_000;
    });
    for destination in ["new", "existing"] {
        let before = zk.paths();
        zk.fails("cp zk -r zk:/a zk:/b", "--yes");
        assert_eq!(zk.paths(), before);
        let outcome = zk.run("cp zk -r zk:/a zk:/b --yes");
        for text in [
            "1 sequence counter cannot be kept",
            "--superuser",
            "/b/huge begin again",
        ] {
            assert!(
                outcome.succeeded().stderr.contains(text),
                "{destination}: {outcome}"
            );
        }
    }
    zk.ok("cp zk -r zk:/a zk:/b --superuser --yes");
    assert_eq!(zk.tree(|tree| tree.nodes["/b/closed"].counter), 7);
}

#[cfg(unix)]
#[test]
fn a_config_map_volume_is_uploaded_once() {
    let (zk, dated) = (Fixture::new(&[]), "..2026_01_02_03_04_05.678");
    zk.write_file(&format!("a/conf/{dated}/lang/en"), b"words");
    zk.write_file("a/..data", b"an ordinary file");
    for (target, link) in [(dated, "a/conf/..data"), ("..data/lang", "a/conf/lang")] {
        std::os::unix::fs::symlink(target, zk.file(link)).unwrap();
    }
    zk.ok("cp zk -r DIR/a zk:/a");
    assert_eq!(
        zk.paths(),
        [
            "/a",
            "/a/..data",
            "/a/conf",
            "/a/conf/lang",
            "/a/conf/lang/en"
        ]
    );
}

#[test]
fn a_dry_run_lists_what_is_not_excluded() {
    let zk = Fixture::new(&["/a/.git/config", "/a/tmp/x", "/a/sub/tmp", "/a/sub/x.json"]);
    zk.tree(|tree| {
        tree.protect("/a/.git", "sasl:other:r");
        tree.protect("/a/sub/tmp", "world:anyone:r");
    });
    zk.ok("cp zk -r zk:/a DIR/a --superuser");
    let flags = "-r --exclude .git/ --exclude /tmp --exclude *.json";
    for (copy, root) in [
        ("zk:/a zk:/b", "/b"),
        ("DIR/a zk:/b", "/b"),
        ("zk:/a DIR/b", "DIR/b"),
    ] {
        let outcome = zk.run(&format!("cp zk {copy} {flags} --dry-run"));
        let said = outcome.succeeded().stderr.replace('\\', "/");
        let listed: Vec<&str> = said
            .lines()
            .filter_map(|it| it.strip_prefix("to create: "))
            .collect();
        assert_eq!(
            listed,
            ["", "/sub", "/sub/tmp"].map(|it| format!("{root}{it}"))
        );
    }
    zk.ok(&format!("cp zk DIR/a zk:/b {flags}"));
    assert_eq!(zk.tree(|tree| tree.acl("/b/sub/tmp")), "world:anyone:r");
}

#[test]
fn data_that_is_not_held_in_memory_is_copied_and_compared() {
    let zk = Fixture::new(&[]);
    zk.tree(|tree| {
        (10..30).for_each(|it| tree.set(&format!("/a/{it}"), Some(&vec![it; 1_000_000])));
    });
    let copies = ["zk:/a DIR/a", "DIR/a zk:/b", "zk:/b zk:/c"];
    for result in ["21 created, 0 overwritten", "0 created, 1 overwritten"] {
        for copy in copies {
            let report = zk.ok(&format!("cp zk -r {copy} --yes"));
            assert!(report.contains(result), "{report}");
        }
        zk.tree(|tree| {
            assert!(
                (10..30).all(|it| tree.nodes[&format!("/a/{it}")].data
                    == tree.nodes[&format!("/c/{it}")].data)
            );
            tree.set("/a/29", Some(&vec![0; 1_000_000]));
        });
    }
}

#[test]
fn the_counters_of_a_copy_have_a_total_limit() {
    let zk = Fixture::new(&[]);
    zk.tree(|tree| {
        for index in 10..50 {
            tree.znode(&format!("/a/{index}")).counter = 999_999;
        }
        tree.znode("/a/small").counter = 7;
    });
    for flags in ["--dry-run", "--yes"] {
        let outcome = zk.run(&format!("cp zk -r zk:/a zk:/b {flags}"));
        for text in [
            "created and deleted 7 times",
            "/b/10 begin again",
            "40 sequence counters cannot be kept",
            "restore --path",
        ] {
            assert!(outcome.succeeded().stderr.contains(text), "{outcome}");
        }
    }
    assert_eq!(zk.tree(|tree| tree.nodes["/b/small"].counter), 7);
    assert_eq!(zk.tree(|tree| tree.nodes["/b/49"].counter), 0);
}

#[test]
fn a_znode_can_name_its_ensemble_as_in_kubectl() {
    let zk = Fixture::new(&["/a=one"]);
    for operands in ["zk:/a DIR/a", "DIR/a pod/zk-server-1-0:/b", "zk:/b zk:/c"] {
        zk.ok(&format!("cp {operands}"));
    }
    assert_eq!(zk.ok("get zk /c"), "one");
    zk.fails("cp DIR/a other:/d", "\"other\" not found");
}
