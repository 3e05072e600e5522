//! `znode history` and `backup --before` recover what the Java client saw at an earlier moment.

use std::path::Path;

use jiff::Timestamp;

use crate::backup::has_no_torn_multi;
use crate::backup::read;
use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::start_writing;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::random::Rng;
use crate::harness::subprocess::await_until;
use crate::security::fixture::plugin;
use crate::znode::fixture::Fixture;
use crate::znode::fixture::is_within;
use crate::znode::java_client::JavaClient;
use crate::znode::java_client::JavaTree;
use crate::znode::java_client::OPEN;
use crate::znode::java_client::encode;

const MOMENTS: usize = 20;

/// The Java client deletes a subtree, and the printed command brings it back.
pub(super) fn verify(test: &Fixture<'_>) {
    for path in ["/undo", "/undo/a", "/undo/a/b", "/undo/c"] {
        test.java.create(path, path);
    }
    test.java.ok(&["deleteall", "/undo"]);
    let history = test.run("history zk /undo").exits_with(0);
    let last: Vec<&str> = history
        .stdout
        .lines()
        .last()
        .unwrap()
        .split_whitespace()
        .collect();
    let (session, pod) = (
        test.java.ask(&["session"]),
        format!("{}/clients", test.zk.namespace.name),
    );
    assert_eq!(last[2..], [&session, &pod, "deleted", "4", "/undo"]);
    for hint in history.hinted() {
        run_hint(&hint);
    }
    assert_eq!(test.java.text("/undo/a/b"), "/undo/a/b", "DATA LOSS");
}

#[live_test(tier = full, area = backup, minutes = 4)]
fn a_deleted_subtree_loses_nothing_since_its_backup() {
    for flags in [&[][..], &["--tls=only", "--sasl", "--require-auth=sasl"]] {
        let (namespace, folder) = (Namespace::new("undo"), tempfile::tempdir().unwrap());
        let (zk, folder) = (namespace.create("zk", flags), folder.path().display());
        let run = |line: &str| plugin(&zk, line).ok();
        run("user create zk app --path /app");
        run("znode create zk /app/old first --login app");
        run(&format!("backup zk -o {folder}/nightly.tgz"));
        run("znode set zk /app/old second --login app");
        for number in 0..11 {
            run(&format!(
                "znode create zk /app/new/{number} hidden -p --login app --acl auth::cdrwa"
            ));
        }
        run(&format!("backup zk -o {folder}/expected.tgz"));
        let pods = zk.uids();
        run("znode rm zk /app -r --login app");

        let on_call = namespace.user_for("on-call", &["znode.history", "restore"]);
        let history = on_call
            .zk(&["znode", "history", "zk", "/app"])
            .exits_with(0);
        println!("{}{}", history.stdout, history.stderr);
        assert_eq!(history.stdout.matches("deleted").count(), 1);
        assert!(!history.stdout.contains("hidden") && !history.stdout.contains("app:"));
        let [restore] = history.hinted().try_into().unwrap();
        run_hint(&format!("{restore} --kubeconfig {}", on_call.kubeconfig()));
        let _data = DataCheck;
        assert_eq!(run(&format!("backup diff {folder}/expected.tgz zk")), "");
        assert_eq!(run("znode get zk /app/new/10 --login app").trim(), "hidden");
        assert_eq!(zk.uids(), pods);
    }
}

#[live_test(tier = full, area = backup, minutes = 2)]
fn an_incident_of_several_kinds_is_undone() {
    let (namespace, folder) = (Namespace::new("incident"), tempfile::tempdir().unwrap());
    let zk = namespace.create(
        "zk",
        &["--replicas=1", "--config=extendedTypesEnabled=true"],
    );
    let run = |line: &str| plugin(&zk, line).ok();
    let deleted_part = |name: &str| {
        let file = folder.path().join(name);
        run(&format!("backup zk -o {}", file.display()));
        let znodes = read(&file)
            .1
            .into_values()
            .filter(|it| it.is_within("/app/box"));
        znodes
            .map(|it| (it.path, it.data, it.stat.owner, it.stat.version))
            .collect::<Vec<_>>()
    };
    for line in [
        "/app/a old -p",
        "/app/b old",
        "/app/box --container",
        "/app/box/ttl 0 --ttl 1h",
    ] {
        run(&format!("znode create zk {line}"));
    }
    for data in ["1", "2", "3"] {
        run(&format!("znode set zk /app/box/ttl {data}"));
    }
    let before = deleted_part("before.tgz");
    for line in [
        "set zk /app/a wrong",
        "set zk /app/b wrong",
        "acl set zk /app/a world:anyone:r",
        "rm zk /app/box -r",
    ] {
        run(&format!("znode {line}"));
    }
    let zxids = run("znode history zk /app -o jsonpath={.items[*].lastZxid}");
    let [.., first, _, _, last] = zxids.split_whitespace().collect::<Vec<_>>()[..] else {
        panic!("{zxids}");
    };
    run("znode set zk /app/b newer");
    let done = plugin(
        &zk,
        &format!("restore zk --path /app --transactions {first}-{last}"),
    );
    assert!(done.exits_with(0).stderr.contains("\n  /app/b\n"));
    let _data = DataCheck;
    assert_eq!(deleted_part("after.tgz"), before);
    assert_eq!(run("znode get zk /app/a").trim(), "old");
    assert_eq!(run("znode get zk /app/b").trim(), "newer");
    assert!(run("znode acl get zk /app/a").contains("cdrwa"));
}

#[live_test(tier = full, area = backup, minutes = 6)]
fn before_reproduces_the_tree_at_twenty_moments() {
    let (namespace, mut random) = (Namespace::new("moments"), Rng::new());
    let zk = namespace.create(
        "zk",
        &[
            "--config=snapCount=400",
            "--config=autopurge.snapRetainCount=10000",
            "--config=preAllocSize=256",
        ],
    );
    let java = JavaClient::start(&namespace, "zk-client:2181");
    java.create("/t", "");
    // A second client writes while the servers take their snapshots.
    zk.fill("/ballast", 3000, 10);
    let writing = zk.start_writing(&["--multis"]);
    writing.await_more(10);
    let mut moments: Vec<(String, JavaTree)> = Vec::new();
    for number in 0..MOMENTS {
        if number % 5 == 2 {
            change_leader(&zk, number == 12);
            java.ok(&["login", "new:session"]);
            await_until("the old session's znodes are gone", || {
                java.tree("/t").values().all(|it| it.owner == 0)
            });
        }
        let paths: Vec<String> = java.tree("/t").into_keys().collect();
        for _ in 0..random.between(10, 40) {
            write_at_random(&java, &paths, &mut random);
        }
        let tree = java.tree("/t");
        java.set("/t", &number.to_string());
        let next = java.znode("/t");
        let time = Timestamp::from_millisecond(next.mtime).unwrap();
        let forms = [format!("{:#x}", next.mzxid), time.to_string()];
        moments.push((forms[number % 2].clone(), tree));
    }
    let (written, folder) = (writing.stop(), tempfile::tempdir().unwrap());
    let files = zk.in_pod(zk.leader(), &["ls", "/data/version-2"]).ok();
    assert!(3 < files.matches("snapshot.").count() && 4 < java.znode("/t").mzxid >> 32);
    // The logs also grow while they are read.
    let writing = start_writing(&zk.addresses(), "/later", &[]);
    for (moment, expected) in &moments {
        let file = folder.path().join(moment);
        let recovered = plugin(
            &zk,
            &format!("backup zk --before {moment} -o {}", file.display()),
        );
        print!("{}", recovered.exits_with(0).stderr);
        assert_tree(&file, expected, &written.path);
    }
    writing.stop();
}

/// Kills the leader, or gives it an empty disk.
fn change_leader(zk: &Ensemble<'_>, replaces_disk: bool) {
    let leader = zk.leader();
    if replaces_disk {
        plugin(zk, &format!("replace zk --id {leader}")).ok();
    } else {
        let pod = zk.pod(leader);
        zk.namespace
            .kubectl(&["delete", "pod", &pod, "--grace-period=1"])
            .ok();
    }
    zk.await_healthy();
}

/// Some requests fail, which ZooKeeper logs too.
fn write_at_random(java: &JavaClient, paths: &[String], random: &mut Rng) {
    let [one, other] = [(); 2].map(|()| random.pick(paths).unwrap().as_str());
    let child = format!("{one}/{}", random.below(4));
    let data = encode(Some(&random.below(u64::MAX).to_be_bytes()));
    let mode = *random
        .pick(&["PERSISTENT", "PERSISTENT_SEQUENTIAL", "EPHEMERAL"])
        .unwrap();
    let reply = java.ask(&match random.below(10) {
        0 => vec!["deleteall", &child],
        1 if one != "/t" => vec!["delete", one],
        2 | 3 => vec!["set", one, &data],
        4..=6 => vec!["multi", &child, other, &data],
        _ => vec!["create", &child, &data, mode, OPEN],
    });
    assert!(reply == "OK" || reply.starts_with("NO"), "{reply}");
}

fn assert_tree(file: &Path, expected: &JavaTree, writer: &str) {
    let ((manifest, mut znodes), _data) = (read(file), DataCheck);
    assert_eq!(manifest["verified"], true, "{manifest}");
    has_no_torn_multi(&znodes, writer);
    znodes.retain(|path, _| is_within(path, "/t"));
    assert_eq!(
        znodes.keys().collect::<Vec<_>>(),
        expected.keys().collect::<Vec<_>>()
    );
    for (znode, seen) in znodes.values().zip(expected.values()) {
        let stat = &znode.stat;
        let numbers = [
            stat.czxid,
            stat.mzxid,
            stat.pzxid,
            stat.owner,
            stat.version.into(),
            stat.cversion.into(),
        ];
        assert_eq!(
            (&znode.data, numbers.map(i64::cast_unsigned)),
            (
                &seen.bytes(),
                [
                    seen.czxid,
                    seen.mzxid,
                    seen.pzxid,
                    seen.owner,
                    seen.version,
                    seen.counter()
                ]
            ),
            "{} in {}",
            znode.path,
            file.display()
        );
    }
}
