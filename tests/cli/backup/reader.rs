//! The inputs that the backup reader accepts, and its errors for all others.

use std::fmt::Write as _;

use serde_json::Value;

use crate::backup::samples::BACKUP;
use crate::backup::samples::DISK;
use crate::backup::samples::OLD_DISK;
use crate::backup::samples::Scratch;
use crate::backup::samples::forms;
use crate::backup::samples::snapshot;
use crate::backup::samples::tree;
use crate::backup::without_origin;
use crate::fake::World;

#[tokio::test(start_paused = true)]
async fn every_form_has_the_same_tree_for_every_verb() {
    for (original, script) in forms() {
        let scratch = Scratch::new(original, &script);
        let out = scratch.path("out");
        let read = tree(&out).unwrap_or_else(|error| panic!("{original}, `{script}`: {error:?}"));
        assert!(read == tree(original).unwrap(), "{original}, `{script}`");
        for verb in [
            "backup verify",
            "backup show",
            &format!("backup diff {original}"),
            "restore new --from",
        ] {
            World::default()
                .zk(&format!("{verb} {}", out.display()))
                .await
                .succeeded();
        }
    }
}

#[test]
fn any_pipe_is_read() {
    let scratch = Scratch::new(BACKUP, "mkfifo fifo; zip -qr out.zip in");
    for script in [
        "zk backup verify <(cat original)",
        "cat out.zip | zk backup verify /dev/stdin",
        "(head -c 1 original; sleep 0.1; tail -c +2 original) | zk backup verify -",
        "cat original >fifo & zk backup verify fifo",
    ] {
        let (code, output) = scratch.run(script);
        assert!(
            code == 0 && output.contains("\n23 znodes"),
            "{script}: {output}"
        );
    }
}

/// Runs `backup verify out` after each script, and checks that `restore` refuses whatever that refuses.
async fn verdicts(original: &str, scripts: &[&str]) -> String {
    let mut all = String::new();
    for script in scripts {
        let put = r#"put() { printf "$3" | dd of="$1" bs=1 seek="$2" conv=notrunc status=none; }"#;
        let scratch = Scratch::new(
            original,
            &format!("{put}; {script}; [ -e out ] || mv in out"),
        );
        let (code, output) = scratch.run("zk backup verify out");
        let output = without_origin(&output);
        writeln!(all, "$ {script}\n{output}exit {code}").unwrap();
        let world = World::default();
        let restored = world
            .zk(&format!(
                "restore new --from {}",
                scratch.path("out").display()
            ))
            .await;
        assert_eq!(
            i32::from(restored.exit.code()),
            code,
            "{script}: {restored}"
        );
        assert!(code == 0 || world.api.log().is_empty(), "{script}");
    }
    all
}

#[tokio::test(start_paused = true)]
async fn each_kind_of_disk_damage_is_named() {
    insta::assert_snapshot!(verdicts(DISK, &[
        "cp original out; put out $(($(wc -c <out) - 8)) XX",
        "ln -sf /gone in/*/log.100000011; tar -czf out in",
        "ln -s /gone in/datalog",
        "rm in/*/log.*",
        ": >in/version-2/log.100000011",
        "head -c 65552 /dev/zero >in/version-2/log.100000012",
        "truncate -s 7 in/*/log.100000011",
        "truncate -s 40 in/*/log.100000011",
        "put in/*/log.100000011 40 X",
        "mv in/version-2/log.100000011{,.part}",
        "mkdir in/data; cp -r in/version-2 in/data; rm in/version-2/log.100000011",
        "cp in/version-2/snapshot.{0,202612290300}",
        "rm in/*/log.100000009",
        "truncate -s 99 in/*/snapshot.10000000f",
        "rm in/*/snapshot.* in/*/log.100000001",
        "mkfifo in/version-2/log.100000012",
        "mkdir out; cp -r in out/zk-0; mv in out/zk-1",
        "tar -cb1 in | head -c -1024 >out",
    ]).await, @"
    $ cp original out; put out $(($(wc -c <out) - 8)) XX
    error: cannot read the backup out: it is a gzip file that is damaged
    hint: if the damage came from copying, copy it again; otherwise use another backup or another server's data
    exit 2
    $ ln -sf /gone in/*/log.100000011; tar -czf out in
    error: cannot read the backup out: in/version-2/log.100000011 is a link to /gone, which is missing
    hint: copy the data again and follow links: tar -h, or cp -L
    exit 2
    $ ln -s /gone in/datalog
    error: out may lack data: datalog is a link to /gone, which is missing
    hint: copy the data again and follow links: tar -h, or cp -L
    exit 1
    $ rm in/*/log.*
    error: out may lack data: it has no transaction log
    hint: if the server has a dataLogDir, such as /datalog in the official image, copy that too, and name the folder that has both; only a server that has had no client since its restore has no log
    exit 1
    $ : >in/version-2/log.100000011
    error: out may lack data: version-2/log.100000011 is empty
    hint: copy it again; if the server's own disk is the same, a crash probably left it so, and restore --allow-inexact accepts it
    exit 1
    $ head -c 65552 /dev/zero >in/version-2/log.100000012
    error: out may lack data: version-2/log.100000012 has only zeros
    hint: copy the data again, best from a stopped server, or use another server's data
    exit 1
    $ truncate -s 7 in/*/log.100000011
    error: out may lack data: version-2/log.100000011 is cut short in its header
    hint: copy it again; if the server's own disk is the same, a crash probably left it so, and restore --allow-inexact accepts it
    exit 1
    $ truncate -s 40 in/*/log.100000011
    error: out may lack data: version-2/log.100000011 is cut short within a transaction
    hint: copy the data again, best from a stopped server, or use another server's data
    exit 1
    $ put in/*/log.100000011 40 X
    error: cannot read the backup out: version-2/log.100000011: it is damaged in its first transaction: a checksum is wrong
    hint: if the damage came from copying, copy it again; otherwise use another backup or another server's data
    hint: as a last resort, give up all writes from there on: in an unpacked copy, delete the later logs, run truncate -s 16 version-2/log.100000011, and restore it with --allow-inexact
    exit 2
    $ mv in/version-2/log.100000011{,.part}
    error: out may lack data: version-2/log.100000011.part was not used, although it reaches transaction 0x100000011
    hint: give the server's files their original names, and name a folder that has only them
    exit 1
    $ mkdir in/data; cp -r in/version-2 in/data; rm in/version-2/log.100000011
    error: out may lack data: data/version-2/log.100000011 was not used, although it reaches transaction 0x100000011
    hint: give the server's files their original names, and name a folder that has only them
    exit 1
    $ cp in/version-2/snapshot.{0,202612290300}
    error: out may lack data: version-2/snapshot.202612290300 may have been renamed, as nothing else shows the epoch in its name
    hint: give the server's files their original names, and name a folder that has only them
    exit 1
    $ rm in/*/log.100000009
    error: out may lack data: the transactions between 0x10000000f and 0x100000011 are missing; its digest is not the one that the server computed
    hint: copy the data again, best from a stopped server, or use another server's data
    exit 1
    $ truncate -s 99 in/*/snapshot.10000000f
    Warning: out: skipped version-2/snapshot.10000000f: it is cut short
    13 znodes with 171 bytes of data, as after transaction 0x100000011
    exit 0
    $ rm in/*/snapshot.* in/*/log.100000001
    error: cannot read the backup out: it has no snapshot, and its transaction logs start at 0x100000009, not at the first transaction
    hint: copy the server's dataDir as well as its dataLogDir, and name the folder that has both
    exit 2
    $ mkfifo in/version-2/log.100000012
    error: cannot read the backup out: version-2/log.100000012: it is not a regular file
    exit 2
    $ mkdir out; cp -r in out/zk-0; mv in out/zk-1
    error: cannot read the backup out: it has the data of several servers, in zk-0/version-2 and zk-1/version-2
    hint: name one of them
    exit 2
    $ tar -cb1 in | head -c -1024 >out
    error: cannot read the backup out: it is a tar archive that is cut short
    hint: if the damage came from copying, copy it again; otherwise use another backup or another server's data
    exit 2
    ");
}

/// ZooKeeper 3.4 has no digest that would reveal the loss.
#[tokio::test(start_paused = true)]
async fn a_damaged_snapshot_shows_how_far_the_logs_must_reach() {
    insta::assert_snapshot!(verdicts(OLD_DISK, &["truncate -s 99 in/*/snapshot.100000010; rm in/*/log.100000008"]).await, @"
    $ truncate -s 99 in/*/snapshot.100000010; rm in/*/log.100000008
    Warning: out: skipped version-2/snapshot.100000010: it is cut short
    error: out may lack data: the logs do not lead up to version-2/snapshot.100000010, which cannot be read
    hint: copy it again; if the server's own disk is the same, a crash probably left it so, and restore --allow-inexact accepts it
    exit 1
    ");
}

#[tokio::test(start_paused = true)]
async fn each_kind_of_backup_damage_is_named() {
    insta::assert_snapshot!(verdicts(BACKUP, &[
        ": >out",
        "echo 'Error from server' | gzip >out",
        "echo Salted__1234 >out",
        "printf '\\xff\\xfe\\x1f\\0' >out",
        "mkdir out; cp original 'out/my zk.tgz'",
        "head -c 900 original >out",
        "zcat <original | zstd -q | head -c 900 >out",
        "tar -cJ in | head -c 900 >out",
        "zip -qr - in | head -c 900 >out",
        "zip -qr -P secret - in >out",
        "rm in/snapshot.*",
        "truncate -s 99 in/manifest.json",
        "sed -i 's/\"nodes\": 23/\"nodes\": 22/' in/manifest.json",
        "sed -i 's/\"0x1/\"0x3/' in/manifest.json",
        "sed -i 's/\"replicas\": 1/\"replicas\": 3/' in/manifest.json",
        "sed -i 's,zk/v1,zk/v2,' in/manifest.json",
    ]).await, @r#"
    $ : >out
    error: cannot read the backup out: it is empty
    hint: the command that wrote it may have failed: copy it again, or use another backup
    exit 2
    $ echo 'Error from server' | gzip >out
    error: cannot read the backup out: it is a gzip file, and its content is text
    hint: name a file that `kubectl zk backup` wrote, a server's data directory, a tar or zip archive of either, or a snapshot
    exit 2
    $ echo Salted__1234 >out
    error: cannot read the backup out: it is encrypted with OpenSSL
    hint: unpack or decrypt it first, and name the result
    exit 2
    $ printf '\xff\xfe\x1f\0' >out
    error: cannot read the backup out: it is UTF-16 text
    hint: Windows PowerShell turns binary output into text when you redirect it with >: copy the data again with -o FILE or kubectl cp
    exit 2
    $ mkdir out; cp original 'out/my zk.tgz'
    error: cannot read the backup out: it is a folder with archives in it: name one of them
    hint: 'out/my zk.tgz'
    exit 2
    $ head -c 900 original >out
    error: cannot read the backup out: it is a gzip file that is cut short
    hint: if the damage came from copying, copy it again; otherwise use another backup or another server's data
    exit 2
    $ zcat <original | zstd -q | head -c 900 >out
    error: cannot read the backup out: it is a zstd file that is cut short
    hint: if the damage came from copying, copy it again; otherwise use another backup or another server's data
    exit 2
    $ tar -cJ in | head -c 900 >out
    error: cannot read the backup out: it is an xz file that is cut short
    hint: if the damage came from copying, copy it again; otherwise use another backup or another server's data
    exit 2
    $ zip -qr - in | head -c 900 >out
    error: cannot read the backup out: it is a zip archive that is cut short
    hint: if the damage came from copying, copy it again; otherwise use another backup or another server's data
    exit 2
    $ zip -qr -P secret - in >out
    error: cannot read the backup out: it is a zip archive that is encrypted, split, or compressed by a rare method
    hint: unpack or decrypt it first, and name the result
    exit 2
    $ rm in/snapshot.*
    error: cannot read the backup out: it is a backup's manifest without the file snapshot.100000017 that holds the data
    hint: if the damage came from copying, copy it again; otherwise use another backup or another server's data
    exit 2
    $ truncate -s 99 in/manifest.json
    error: cannot read the backup out: its manifest.json is damaged at line 5
    hint: use another copy; or unpack it and name its snapshot file, which has the data without the settings
    exit 2
    $ sed -i 's/"nodes": 23/"nodes": 22/' in/manifest.json
    error: cannot read the backup out: it is damaged: the field nodes of its manifest.json does not match the data
    hint: use another copy; or unpack it and name its snapshot file, which has the data without the settings
    exit 2
    $ sed -i 's/"0x1/"0x3/' in/manifest.json
    error: cannot read the backup out: it is damaged: the field zxid of its manifest.json does not match the data
    hint: use another copy; or unpack it and name its snapshot file, which has the data without the settings
    exit 2
    $ sed -i 's/"replicas": 1/"replicas": 3/' in/manifest.json
    Warning: out: no checksum covers the settings in its manifest.json
    error: out may be damaged: its manifest.json has no checksum, and says replicas: 3 while the member list in the data has 1
    hint: use the compressed file that backup wrote, whose checksum covers the manifest
    exit 1
    $ sed -i 's,zk/v1,zk/v2,' in/manifest.json
    error: cannot read the backup out: its manifest.json is of version "kubectl-zk/v2", which this plugin version does not know
    hint: if a later plugin version wrote it, upgrade: kubectl krew upgrade zk
    exit 2
    "#);
}

#[tokio::test(start_paused = true)]
async fn a_new_manifest_has_a_checksum_of_its_own() {
    let backup = crate::restore::backup("with-checksum.tgz").await;
    insta::assert_snapshot!(verdicts(&backup, &[
        "sed -i 's/1Gi/3Gi/' in/manifest.json",
        "python3 -m json.tool --sort-keys in/manifest.json new; mv new in/manifest.json",
        "sed -i 's/1Gi/3Gi/; s/checksum/removed/' in/manifest.json",
    ]).await, @r#"
    $ sed -i 's/1Gi/3Gi/' in/manifest.json
    error: cannot read the backup out: its manifest.json is damaged or was edited: its checksum is wrong
    hint: use another copy; if you edited it, remove its field "checksum"
    exit 2
    $ python3 -m json.tool --sort-keys in/manifest.json new; mv new in/manifest.json
    4 znodes with 8 bytes of data, as after transaction 0x100000005
    exit 0
    $ sed -i 's/1Gi/3Gi/; s/checksum/removed/' in/manifest.json
    Warning: out: no checksum covers the settings in its manifest.json
    4 znodes with 8 bytes of data, as after transaction 0x100000005
    exit 0
    "#);
}

#[test]
fn show_and_diff_warn_of_missing_data() {
    let scratch = Scratch::new(DISK, ": >in/version-2/log.100000011");
    for line in [
        "zk backup show in",
        "zk backup diff in original",
        "zk backup diff original in",
    ] {
        assert!(
            scratch.run(line).1.contains("Warning: in may lack data"),
            "{line}"
        );
    }
    assert!(
        scratch
            .run("zk backup diff original in")
            .1
            .contains("for the ensemble, write ensemble/in")
    );
}

#[test]
fn the_temporary_folder_takes_the_blame_for_itself() {
    let scratch = Scratch::new(DISK, "true");
    for script in [
        "TMPDIR=missing zk backup verify in",
        "TMPDIR=missing zk backup verify - <original",
        "trap '' XFSZ; ulimit -f 1; zk backup verify original",
    ] {
        let (code, output) = scratch.run(script);
        assert!(
            code == 2
                && output.starts_with("error: cannot write a temporary file in ")
                && output.contains("TMPDIR"),
            "{output}"
        );
    }
}

#[test]
fn names_stay_text_in_hints_and_diffs() {
    let scratch = Scratch::new(BACKUP, "mv original 'my $(id) zk.tgz'");
    let (_, output) = scratch.run("zk backup show my* /nope");
    assert_eq!(
        scratch.run(output.split_once("kubectl ").unwrap().1).0,
        0,
        "{output}"
    );
    let [old, new] = ["/a", "/nl\n+ fake"].map(|path| snapshot([(path, 0)]));
    let diff = format!(
        "zk backup diff {} {}",
        old.path().display(),
        new.path().display()
    );
    assert_eq!(scratch.run(&diff).1, "- /a\n+ /nl^J+ fake\n");
}

#[tokio::test(start_paused = true)]
async fn a_long_list_of_children_is_the_same_in_every_format() {
    let file = snapshot((0..20_001).map(|it| (format!("/größe-{it}"), it % 3)));
    let show = async |format| {
        let line = format!("backup show {} {format}", file.path().display());
        World::default().zk(&line).await.succeeded().stdout.clone()
    };
    let json: Value = serde_json::from_str(&show("-o json").await).unwrap();
    assert_eq!(json["children"].as_array().unwrap().len(), 20_001);
    assert!(show("-o yaml").await == kubectl_zk::testing::yaml(&json).unwrap());
    let table = show("").await;
    assert!(
        table
            .lines()
            .skip(1)
            .map(|it| it.split(' ').next().unwrap())
            .eq(show("-o name").await.lines())
    );
    assert!(show("-o wide").await.ends_with(&table));
}

/// Each archive announces a huge file, and ends after a few megabytes: to read on would give "cut short" instead.
#[test]
fn input_beyond_a_limit_is_refused_before_it_is_read() {
    let scratch = Scratch::new(BACKUP, "true");
    let verify = |file: &str, expected: &str| {
        let (code, output) = scratch.run(&format!("ulimit -v 2000000; zk backup verify {file}"));
        assert!(
            code == 2 && output.contains(expected) && output.len() < 600,
            "{file}: {output}"
        );
    };
    for (name, kind, start, expected) in [
        ("manifest.json", b'0', "{", "has 20Gi, and the limit is 8Mi"),
        ("name", b'L', "a", "the name or the attributes"),
        ("attributes", b'x', "a", "the name or the attributes"),
        (
            "snapshot.1",
            b'0',
            "",
            "snapshot.1: it is a file that starts with zeros",
        ),
        ("log.1", b'0', "ZKLG", "the limit is 16Gi"),
    ] {
        let mut header = tar::Header::new_gnu();
        header.set_path(name).unwrap();
        header.set_size(20 << 30);
        header.set_entry_type(tar::EntryType::new(kind));
        header.set_cksum();
        std::fs::write(
            scratch.path("out"),
            [header.as_bytes(), start.as_bytes(), &vec![0; 4 << 20]].concat(),
        )
        .unwrap();
        verify("out", expected);
    }
    verify("- </dev/zero", "starts with zeros");
    verify("<(gzip <original | gzip | gzip)", "more than 3 times");
    verify(
        snapshot([("/a".repeat(20_000), 0)])
            .path()
            .to_str()
            .unwrap(),
        "is missing",
    );
}

#[tokio::test(start_paused = true)]
async fn backups_of_2efd1db_restore_whole() {
    let ada = "these logins are no users of ensemble new, and keep the passwords that the restored \
               ACLs admit: ada\n";
    for (name, znodes, logins) in [
        ("backup.tgz", 22, ada),
        ("backup.tar.zst", 22, ada),
        ("of-disk.tgz", 11, ""),
    ] {
        let line = format!("restore new --from tests/releases/2efd1db/{name}");
        let restored = World::default().zk(&line).await;
        assert!(
            restored.succeeded().stderr.contains(&format!(
                "default\n{logins}the disk of server 1 has {znodes} znodes"
            )),
            "{restored}"
        );
    }
    assert_eq!(
        tree(BACKUP).unwrap()["/app/größe"].0.data,
        Some((0..=255).collect())
    );
}

#[test]
fn the_backup_of_f68acf43_keeps_its_data_and_acls() {
    let znodes = tree("tests/releases/f68acf43/backup.tgz").unwrap();
    assert_eq!(znodes.len(), 6);
    for (path, data, schemes) in [
        ("/before-adoption", "inherited", "world"),
        ("/kafka", "private to kafka", "digest sasl x509"),
        ("/solr", "private to solr", "digest sasl x509"),
    ] {
        let (znode, acl) = &znodes[path];
        assert_eq!(znode.data.as_deref(), Some(data.as_bytes()));
        let found: Vec<&str> = acl.iter().map(|it| it.scheme.as_str()).collect();
        assert_eq!(found.join(" "), schemes);
    }
}

#[tokio::test(start_paused = true)]
async fn the_last_resort_for_a_wrong_checksum_works() {
    let scratch = Scratch::new(
        DISK,
        "rm in/*/snapshot.10000000f in/*/log.100000011; printf X | dd of=in/version-2/log.100000009 bs=1 seek=300 conv=notrunc",
    );
    let (_, output) = scratch.run("zk backup verify in");
    let truncate = output
        .split(", ")
        .find_map(|it| it.strip_prefix("run "))
        .unwrap();
    assert_eq!(scratch.run(&format!("cd in; {truncate}")).0, 0);
    let last = output
        .split_once("after transaction ")
        .unwrap()
        .1
        .split(':')
        .next()
        .unwrap();
    let restored = World::default()
        .zk(&format!(
            "restore new --allow-inexact --from {}",
            scratch.path("in").display()
        ))
        .await;
    assert!(
        restored
            .succeeded()
            .stderr
            .contains(&format!("as after transaction {last}")),
        "{restored}"
    );
}

/// One flipped bit in a long name of a tar archive has this effect.
#[tokio::test(start_paused = true)]
async fn a_snapshot_with_a_later_zxid_in_its_name_is_noticed() {
    for (disk, script) in [
        (DISK, "mv in/version-2/snapshot.10000{0,1}007"),
        (OLD_DISK, "mv in/version-2/snapshot.1000000{0,1}6"),
    ] {
        let verdict = verdicts(disk, &[script]).await;
        assert!(
            verdict.contains("may have been renamed, as it lacks transaction")
                && verdict.ends_with("exit 1\n"),
            "{verdict}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_sound_file_that_cannot_be_read_as_it_is_leads_to_one_that_can() {
    let packed = |packer: &str| format!("tar -c in | {packer} >out");
    let exhibitor = "for log in $(find in -name 'log.*'); do to=out/${log##*/}; mkdir -p $to; gzip <$log >$to/1700000000000; done";
    for (script, why) in [
        (packed("zstd --long=30"), "limit of 128 MiB"),
        (packed("xz --lzma2=dict=300MiB,mf=hc3"), "limit of 256 MiB"),
        (exhibitor.to_owned(), "a folder for each transaction log"),
    ] {
        let said = verdicts(DISK, &[&script]).await;
        assert!(said.contains(why) && !said.contains("damaged"), "{said}");
    }
}
