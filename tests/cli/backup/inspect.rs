//! `backup verify`, `show` and `diff`, on every kind of file and against an ensemble.

use std::fs;

use kubectl_zk::testing::Exit;
use serde_json::Value;
use serde_json::json;

use crate::backup::log;
use crate::fake::World;

async fn said(line: &str) -> String {
    let line = line.replace("FILE", "tests/cli/restore/nodes.tgz");
    World::default()
        .zk(&format!("backup {line}"))
        .await
        .succeeded()
        .stdout
        .clone()
}

#[tokio::test(start_paused = true)]
async fn counts_tree_and_access_lists() {
    insta::assert_snapshot!(said("show FILE /app -o wide").await, @"
    backup:   zk at 2026-12-23T09:15:19Z, transaction 0x100000005
    znode:    /app, version 0, modified 1970-01-01T00:00:01.000Z
    acl:      world:anyone:cdrwa
    in all:   2 znodes with 8 bytes of data
    large:    /app, 5 bytes
    large:    /app, 5 bytes in 1 child name
    large:    /app/a, 3 bytes

    PATH     ZNODES   DATA
    /app/a   1        3
    ");
    insta::assert_snapshot!(said("show FILE /app --tree").await, @"
    /app
    /app/a
    ");
    let all: Value = serde_json::from_str(&said("show FILE -o json").await).unwrap();
    assert_eq!(all["nodes"], all["backup"]["nodes"]);
    assert_eq!(
        (&all["node"]["path"], &all["backup"]["exact"]),
        (&"/".into(), &true.into())
    );
    let none = World::default()
        .zk("backup show tests/cli/restore/nodes.tgz /ap --children")
        .await;
    assert!(
        none.failed().stderr.contains("has no znode \"/ap\""),
        "{none}"
    );
}

#[tokio::test(start_paused = true)]
async fn zstd_by_the_flag_or_by_the_name() {
    let (world, folder) = (World::with_zk().await, tempfile::tempdir().unwrap());
    let place = folder.path().display();
    for flags in [
        format!("{place}/ --compression zstd"),
        format!("-o {place}/a.tar.zst"),
    ] {
        world.zk(&format!("backup zk {flags}")).await.succeeded();
    }
    let files: Vec<_> = fs::read_dir(folder.path())
        .unwrap()
        .map(|it| it.unwrap().path())
        .collect();
    assert_eq!(files.len(), 2);
    for path in files {
        let (mut bytes, name) = (fs::read(&path).unwrap(), path.display().to_string());
        assert!(
            name.ends_with(".tar.zst") && bytes.starts_with(b"\x28\xb5\x2f\xfd"),
            "{name}"
        );
        assert!(
            said(&format!("verify {name}"))
                .await
                .starts_with("4 znodes")
        );
        bytes.truncate(bytes.len() / 2);
        fs::write(&path, bytes).unwrap();
        assert_eq!(
            world.zk(&format!("backup verify {name}")).await.exit,
            Exit::Usage
        );
    }
    assert_eq!(
        world.zk(&format!("backup zk {place}/none/")).await.exit,
        Exit::Usage
    );
}

#[tokio::test(start_paused = true)]
async fn a_single_log() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let name = file.path().display();
    let entry = |zxid| log(zxid)[16..log(zxid).len() - 64].to_vec();
    fs::write(&file, [&log(5)[..16], &entry(5), &entry(6)].concat()).unwrap();
    assert_eq!(
        said(&format!("verify {name}")).await,
        "2 transactions, from 0x5 to 0x6\n"
    );
    insta::assert_snapshot!(said(&format!("show {name}")).await, @"
    0x5 1970-01-01T00:00:00.000Z 0x7 create /late
    0x6 1970-01-01T00:00:00.000Z 0x7 create /late
    ");
    fs::write(&file, [&log(5)[..16], &entry(5), &entry(7)].concat()).unwrap();
    let gap = World::default().zk(&format!("backup verify {name}")).await;
    assert!(
        gap.failed().stderr.contains("lacks transactions after 0x5"),
        "{gap}"
    );
}

#[tokio::test(start_paused = true)]
async fn against_an_ensemble() {
    let (world, file) = (
        World::with_zk().await,
        tempfile::NamedTempFile::new().unwrap(),
    );
    let name = file.path().display();
    world.zk(&format!("backup zk -o {name}")).await.succeeded();
    assert_eq!(
        world
            .zk(&format!("backup diff {name} zk"))
            .await
            .succeeded()
            .stdout,
        ""
    );
    let other = world.zk("backup diff tests/cli/restore/zk.tgz zk").await;
    assert!(other.failed().stdout.contains("+ /app/a\n"), "{other}");
    let none = world.zk(&format!("backup diff {name} zk2")).await;
    assert!(
        none.failed().stderr.contains("ensemble \"zk2\" not found"),
        "{none}"
    );
}

/// As in a loop over namespaces, whose ensembles have the same name.
#[tokio::test(start_paused = true)]
async fn two_in_one_second_are_both_kept() {
    let folder = tempfile::tempdir().unwrap();
    let line = format!("backup zk {}/", folder.path().display());
    let now = jiff::Timestamp::now();
    let soon = (0..60).map(|it| now + jiff::SignedDuration::from_secs(it));
    let name = |it: jiff::Timestamp| it.strftime("zk-backup-%Y%m%d-%H%M%S.tgz").to_string();
    let taken: Vec<_> = soon.map(|it| folder.path().join(name(it))).collect();
    for path in &taken {
        fs::write(path, "another").unwrap();
    }
    let said = World::with_zk().await.zk(&line).await;
    let written = said.succeeded().stderr.split([' ', ':']).nth(1).unwrap();
    assert!(fs::exists(written).unwrap(), "{said}");
    assert!(taken.iter().all(|it| fs::read(it).unwrap() == b"another"));
}

#[tokio::test(start_paused = true)]
async fn invalid_s3_destinations_fail_before_any_request() {
    let (world, mut all) = (World::with_zk().await, String::new());
    for line in [
        "zk -o s3://",
        "zk -o s3://b/zk.tgz --keep 1 --s3-endpoint http://127.0.0.1:1",
        "zk -o s3://b/ --s3-endpoint s3.example.com",
    ] {
        let said = world.zk(&format!("backup {line}")).await;
        assert_eq!(said.exit, Exit::Usage, "{said}");
        all.extend([said.stderr.lines().next().unwrap(), "\n"]);
    }
    insta::assert_snapshot!(all, @r#"
    error: invalid address "s3://": expected s3://BUCKET/KEY
    error: --keep needs an existing folder, not s3://b/zk.tgz
    error: invalid argument "s3.example.com" for "--s3-endpoint" flag: expected a URL such as https://s3.example.com:9000
    "#);
    assert_eq!(world.api.log(), "");
}

/// The manifest holds the settings, and only the compression's checksum protects it.
#[tokio::test(start_paused = true)]
async fn no_changed_bit_and_no_missing_byte_passes() {
    let world = World::with_zk().await;
    let file = tempfile::NamedTempFile::new().unwrap();
    let verify = format!("backup verify {}", file.path().display());
    for method in ["gzip", "zstd"] {
        let made = world
            .zk(&format!("backup zk -o - --compression {method}"))
            .await;
        let whole = &made.succeeded().bytes;
        let changed = (10..whole.len()).step_by(7).map(|at| {
            let mut bytes = whole.clone();
            bytes[at] ^= 0x10;
            bytes
        });
        let cut = [whole.len() / 3, whole.len() - 3].map(|at| whole[..at].to_vec());
        let content = |bytes: &[u8]| match method {
            "gzip" => std::io::copy(
                &mut flate2::read::GzDecoder::new(bytes),
                &mut std::io::sink(),
            )
            .map(drop),
            _ => zstd::decode_all(bytes).map(drop),
        };
        for bytes in changed.chain(cut).filter(|it| content(it).is_err()) {
            std::fs::write(file.path(), bytes).unwrap();
            let said = world.zk(&verify).await;
            assert!(
                said.stderr.starts_with("error: ") && !said.stderr.contains("later version"),
                "{said}"
            );
        }
    }
}

/// Two clusters share a directory. Their ensembles have the same name, and no ConfigMap that
/// distinguishes them.
#[tokio::test(start_paused = true)]
async fn keep_leaves_the_backups_of_a_namesake() {
    let folder = tempfile::tempdir().unwrap();
    let line = format!("backup zk {}/ --keep 1", folder.path().display());
    let mut left = Vec::new();
    for uid in ["staging", "production", "production"] {
        let world = World::with_zk().await;
        world.api.store(|store| {
            store.remove("configmaps", "zk");
            store.change("pods", "zk-server-1-0", |pod| {
                let owner = json!({"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "zk-server-1", "uid": uid, "controller": true});
                pod["metadata"]["ownerReferences"] = json!([owner]);
            });
        });
        world.zk(&line).await.succeeded();
        left.push(folder.path().read_dir().unwrap().count());
    }
    assert_eq!(left, [1, 2, 2]);
    let of_disk = format!("{line} --from tests/wire/3.9.5/disk.tgz");
    let said = World::default().zk(&of_disk).await;
    assert!(
        said.succeeded().stderr.contains("no backup is deleted"),
        "{said}"
    );
}
