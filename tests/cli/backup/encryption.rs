//! `--encrypt-to` and `--decrypt-with`, checked against the `age` program.

use std::fs;

use age::secrecy::ExposeSecret as _;
use kubectl_zk::testing::Exit;
use serde_json::Value;

use crate::backup::create_namesake;
use crate::backup::samples::BACKUP;
use crate::backup::samples::Scratch;
use crate::backup::unpacked;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::fake::schema::schema_errors;

/// A folder with three key files, and the flag that encrypts to the first, `key`.
pub(super) fn keys() -> (Scratch, String) {
    let scratch = Scratch::new(
        BACKUP,
        "for it in key second wrong; do age-keygen -o $it; done; mkdir out",
    );
    let flag = format!("--encrypt-to={}", scratch.run("age-keygen -y key").1.trim());
    (scratch, flag)
}

pub(super) async fn after(lines: &[&str]) -> World {
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    for line in lines {
        world.zk(line).await.succeeded();
    }
    world
}

async fn with_user() -> World {
    after(&["create zk", "user create zk app"]).await
}

fn file(archive: &[u8], name: &str) -> Value {
    serde_json::from_slice(&unpacked(archive)[name]).unwrap()
}

#[tokio::test(start_paused = true)]
async fn only_an_encrypted_backup_has_the_secrets() {
    const NAMES: [&str; 5] = [
        "zk-client-ca",
        "zk-quorum-ca",
        "zk-tls-app",
        "zk-user-app",
        "zk-user-kubectl-zk",
    ];
    let world = after(&[
        "create zk --tls --sasl",
        "user create zk app",
        "tls client zk app --secret",
    ])
    .await;
    let (scratch, flag) = keys();
    scratch.run("cp in/snapshot.* snapshot");
    let line = format!(
        "backup zk -o - --from {}",
        scratch.path("snapshot").display()
    );
    let plain = world.zk(&line).await;
    assert!(
        plain.succeeded().stderr.contains(&NAMES.join(", ")),
        "{}",
        plain.stderr
    );
    assert_eq!(unpacked(&plain.bytes).len(), 2);
    assert_eq!(file(&plain.bytes, "manifest.json")["users"][0], "app");

    let second = scratch.run("age-keygen -y second").1;
    let encrypted = world
        .zk(&format!("{line} {flag} --encrypt-to {second}"))
        .await;
    fs::write(scratch.path("b.age"), &encrypted.succeeded().bytes).unwrap();
    let (code, said) = scratch.run(
        "age -d -i key b.age >b.tgz; age -d -i second b.age | cmp - b.tgz; zk backup verify b.tgz",
    );
    assert!(
        code == 0 && NAMES.iter().all(|it| said.contains(it)),
        "{said}"
    );
    let saved = file(&fs::read(scratch.path("b.tgz")).unwrap(), "secrets.json");
    let manifest = file(&fs::read(scratch.path("b.tgz")).unwrap(), "manifest.json");
    assert_eq!(schema_errors("Backup", &manifest), [""; 0]);
    let places = [
        "/clientCa",
        "/quorumCa",
        "/clientCertificates/app",
        "/users/app",
        "/users/kubectl-zk",
    ];
    for (name, place) in NAMES.iter().zip(places) {
        assert_eq!(
            saved.pointer(place).unwrap()["data"],
            world.api.object("secrets", name).unwrap()["data"]
        );
    }
    assert!(!saved.to_string().contains("superDigest"));
    let (code, said) = scratch
        .run("tar -xf b.tgz -C out; sed -i s/app/apq/ out/secrets.json; zk backup verify out");
    assert!(code == 2 && said.contains("it is damaged"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn users_without_sasl_are_named_too() {
    let world = after(&[
        "create zk",
        "user create zk app",
        "user create zk old",
        "user delete zk old --yes",
    ])
    .await;
    let made = world.zk("backup zk -o -").await;
    assert!(
        made.succeeded()
            .stderr
            .contains("certificates: zk-user-app\nhint: "),
        "{}",
        made.stderr
    );
    let manifest = file(&made.bytes, "manifest.json");
    assert_eq!(
        [&manifest["users"][0], &manifest["deletedUsers"][0]],
        ["app", "old"]
    );
}

#[test]
fn every_reader_opens_what_age_encrypted() {
    let (scratch, _) = keys();
    let (code, said) = scratch.run(
        r#"age -e -i key original >b.age; age -e -a -i key original >armored; zip -q b.zip b.age
        (printf '\n \r\n'; cat armored) >padded
        for it in b.age armored padded b.zip -; do zk backup verify $it --decrypt-with key <b.age; done
        zk backup show b.age --tree --decrypt-with wrong --decrypt-with key | cmp - <(zk backup show original --tree)
        zk backup diff b.age armored --decrypt-with - <key
        zk backup diff original b.age --decrypt-with <(cat key)
        sed 's/$/\r/' key >crlf; iconv -t UTF-16 crlf >utf16; echo $(cat key) >joined; cat wrong key >both
        printf '\xef\xbb\xbf  %s ' $(tail -1 key) >bom; echo "KEY=\"$(tail -1 key)\"" >quoted
        for it in crlf utf16 joined both bom quoted; do zk backup verify b.age --decrypt-with $it; done"#,
    );
    assert_eq!(code, 0, "{said}");
}

#[test]
fn an_unusable_key_or_file_is_explained() {
    let (scratch, _) = keys();
    scratch.run("age -e -i key original >b.age; age-keygen -y key >public; head -c -9 key >short");
    let key = scratch.run("tail -1 key").1;
    for (arguments, expected) in [
        ("b.age", "add --decrypt-with FILE"),
        ("b.age --decrypt-with wrong", "not encrypted to any key"),
        ("b.age --decrypt-with absent", "cannot read absent"),
        ("b.age --decrypt-with public", "only a public key"),
        ("b.age --decrypt-with short", "mistyped or incomplete"),
        ("b.age --decrypt-with original", "no private key"),
        ("key --decrypt-with b.age", "encrypted itself"),
        (
            "b.age --decrypt-with \"$(cat key)\"",
            "was given a private key",
        ),
        ("- --decrypt-with - <b.age", "cannot both"),
        ("<(head -c 60 b.age) --decrypt-with key", "cut short"),
        ("<(head -c 184 b.age) --decrypt-with key", "cut short"),
        ("<(head -c -1 b.age) --decrypt-with key", "cut short"),
        ("<(cat b.age public) --decrypt-with key", "damaged"),
    ] {
        let (code, said) = scratch.run(&format!("zk backup verify {arguments}"));
        assert!(
            code == 2 && said.contains(expected) && !said.contains(&key[16..30]),
            "{arguments}: {said}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_wrong_recipient_is_refused_and_not_repeated() {
    let (world, (scratch, _)) = (World::with_zk().await, keys());
    let [private, public] = ["tail -1 key", "age-keygen -y key"].map(|it| scratch.run(it).1);
    for (value, expected) in [
        (private.trim(), "a private key"),
        (&public[..50], "mistyped"),
        ("Cargo.toml", "the name of a file"),
        ("ssh-ed25519", "an SSH key"),
    ] {
        for place in ["-o -", "--schedule @daily --to pvc/b --image zk:1"] {
            let said = world
                .zk(&format!("backup zk {place} --encrypt-to {value}"))
                .await;
            assert_eq!(said.exit, Exit::Usage);
            assert!(
                said.stderr.contains(expected) && !said.to_string().contains(value),
                "{said}"
            );
        }
    }
    assert_eq!(world.api.log(), "");
}

#[tokio::test(start_paused = true)]
async fn post_quantum_keys_work_but_do_not_mix() {
    let (world, (scratch, classic)) = (World::with_zk().await, keys());
    let key = age::pq::Identity::generate();
    fs::write(scratch.path("pq"), key.to_string().expose_secret()).unwrap();
    let line = format!(
        "backup zk -o {} --encrypt-to {}",
        scratch.path("b.age").display(),
        key.to_public()
    );
    world.zk(&line).await.succeeded();
    assert_eq!(scratch.run("zk backup verify b.age --decrypt-with pq").0, 0);
    assert_eq!(
        world.zk(&format!("{line} {classic}")).await.exit,
        Exit::Usage
    );
}

#[tokio::test(start_paused = true)]
async fn an_unreadable_secret_fails_the_backup_and_displaces_nothing() {
    for denied in ["get secrets/zk-user-app", "get secrets/zk-identity"] {
        let (world, (scratch, flag)) = (with_user().await, keys());
        let [to_folder, to_file] = ["out --keep 1", "b.tar.zst.age"]
            .map(|it| format!("backup zk {flag} -o {}", scratch.path(it).display()));
        world.zk(&to_folder).await.succeeded();
        world.zk(&to_file).await.succeeded();
        assert_eq!(
            scratch
                .run("age -d -i key b.* | zstd -t; sha256sum b.* out/* >sums")
                .0,
            0
        );
        world
            .api
            .fault(Trigger::Always(denied), ApiFault::Forbidden);
        let expected = denied.replace("get secrets/", "cannot read these Secrets: ");
        for line in [&to_folder, &to_folder, &to_file] {
            let said = world.zk(line).await;
            assert!(said.failed().stderr.contains(&expected), "{said}");
        }
        let (code, said) =
            scratch.run("sha256sum -c sums; zk backup verify out/*-partial.* --decrypt-with key");
        assert!(code == 0 && said.contains("it is incomplete"), "{said}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_deleted_secret_is_named() {
    let (world, (_, flag)) = (with_user().await, keys());
    world.api.store(|it| it.remove("secrets", "zk-user-app"));
    let made = world.zk(&format!("backup zk -o - {flag}")).await;
    assert!(
        made.succeeded()
            .stderr
            .contains("do not exist: zk-user-app")
    );
}

#[tokio::test(start_paused = true)]
async fn retention_needs_no_key() {
    let (world, (scratch, flag)) = (World::with_zk().await, keys());
    create_namesake(&world).await;
    let back_up = async |flags: &str| {
        let line = format!("backup zk {} {flags}", scratch.path("out").display());
        let made = world.zk(&line).await;
        let path = made.succeeded().stderr.split_once("wrote ").unwrap().1;
        path.split_once(':').unwrap().0.to_owned()
    };
    let exists = |path: &String| fs::exists(path).unwrap();
    let keep = format!("{flag} --keep 2");
    let foreign = back_up(&format!("{flag} -n other")).await;
    let plain = back_up("").await;
    let good = back_up(&keep).await;
    let renamed = good.replace(".tgz", "-golden.tgz");
    fs::copy(&good, &renamed).unwrap();
    let damaged = back_up(&keep).await;
    let mut bytes = fs::read(&damaged).unwrap();
    bytes[600] ^= 1;
    fs::write(&damaged, bytes).unwrap();
    let newer = back_up(&keep).await;
    assert_eq!([&plain, &good, &damaged].map(exists), [false, true, true]);
    back_up(&format!("{flag} --keep-days 1")).await;
    back_up("--keep 1").await;
    assert_eq!([&good, &newer].map(exists), [true; 2]);
    back_up(&keep).await;
    assert_eq!(
        [&good, &newer, &foreign, &renamed].map(exists),
        [false, false, true, true]
    );
}

#[tokio::test(start_paused = true)]
async fn retention_spares_the_last_copy_of_each_lost_secret() {
    let (world, (scratch, flag)) = (with_user().await, keys());
    let line = format!(
        "backup zk {} {flag} --keep 1",
        scratch.path("out").display()
    );
    let files_after_two_backups = async || {
        world.zk(&line).await.succeeded();
        world.zk(&line).await.succeeded();
        fs::read_dir(scratch.path("out")).unwrap().count()
    };
    assert_eq!(files_after_two_backups().await, 1);
    world.api.store(|it| it.remove("secrets", "zk-user-app"));
    world.zk("user create zk late").await.succeeded();
    assert_eq!(files_after_two_backups().await, 2);
    world.api.store(|it| it.remove("secrets", "zk-user-late"));
    assert_eq!(files_after_two_backups().await, 3);
    let (_, said) =
        scratch.run("for it in out/*; do zk backup verify $it --decrypt-with key; done");
    for user in ["app", "late"] {
        assert!(
            said.contains(&format!("includes these Secrets: zk-user-{user}")),
            "{said}"
        );
        world
            .zk(&format!("user delete zk {user} --yes"))
            .await
            .succeeded();
    }
    assert_eq!(files_after_two_backups().await, 1);
}

#[tokio::test(start_paused = true)]
async fn a_file_that_may_have_a_lost_secret_is_not_overwritten() {
    let (world, (scratch, flag)) = (with_user().await, keys());
    let path = scratch.path("b.age");
    let line = format!("backup zk {flag} -o {}", path.display());
    world.zk(&line).await.succeeded();
    let before = fs::read(&path).unwrap();
    world.api.store(|it| it.remove("secrets", "zk-user-app"));
    assert!(
        world
            .zk(&line)
            .await
            .failed()
            .stderr
            .contains("is not replaced")
    );
    assert_eq!(fs::read(&path).unwrap(), before);
}

#[tokio::test(start_paused = true)]
async fn recent_partial_backups_are_kept_beside_the_complete_ones() {
    let (world, (scratch, flag)) = (with_user().await, keys());
    let line = format!(
        "backup zk {} {flag} --keep 2",
        scratch.path("out").display()
    );
    for _ in 0..2 {
        world.zk(&line).await.succeeded();
    }
    world.api.fault(
        Trigger::Always("get secrets/zk-user-app"),
        ApiFault::Forbidden,
    );
    for _ in 0..3 {
        world.zk(&line).await.failed();
    }
    let (_, names) = scratch.run("ls out");
    let partial: Vec<bool> = names.lines().map(|it| it.contains("-partial")).collect();
    assert_eq!(partial, [false, false, true, true]);
}

#[tokio::test(start_paused = true)]
async fn passwords_that_the_identity_forgot_keep_their_last_backup() {
    for is_recreated in [false, true] {
        let (world, (scratch, flag)) = (with_user().await, keys());
        let [to_folder, to_file] = ["out --keep 1", "b.age"]
            .map(|it| format!("backup zk {flag} -o {}", scratch.path(it).display()));
        world.zk(&to_folder).await.succeeded();
        world.zk(&to_file).await.succeeded();
        scratch.run("sha256sum b.age out/* >sums");
        for name in ["zk-identity", "zk-user-app"] {
            world.api.store(|it| it.remove("secrets", name));
        }
        if is_recreated {
            world.zk("create zk").await.succeeded();
            world.zk("user create zk late").await.succeeded();
        }
        for _ in 0..3 {
            let made = world.zk(&to_folder).await;
            for text in ["zk-user-app", "-missing", "is kept"] {
                assert!(made.succeeded().stderr.contains(text), "{made}");
            }
        }
        world.zk(&to_file).await.failed();
        let files = || fs::read_dir(scratch.path("out")).unwrap().count();
        assert_eq!((files(), scratch.run("sha256sum -c sums").0), (2, 0));
        for line in ["create zk", "user create zk app", &to_folder, &to_file] {
            world.zk(line).await.succeeded();
        }
        assert_eq!(files(), 1);
    }
}

#[tokio::test(start_paused = true)]
async fn a_backup_without_an_index_is_kept_if_the_identity_is_newer() {
    let (world, (scratch, flag)) = (with_user().await, keys());
    let line = format!(
        "backup zk {flag} --keep 1 {}",
        scratch.path("out").display()
    );
    world.zk(&line).await.succeeded();
    let (code, said) = scratch.run(
        "owner=$(ls out | cut -d. -f2 | cut -c-12); age -d -i key out/* | age -e -i key >old; rm out/*
        mv old out/zk-backup-20200101-000000.$owner-$(sha256sum old | cut -c-12).tgz.age",
    );
    assert_eq!(code, 0, "{said}");
    for (created, files) in [(2021, 2), (2021, 2), (2019, 1)] {
        world.api.store(|store| {
            store.change("secrets", "zk-identity", |it| {
                it["metadata"]["creationTimestamp"] = format!("{created}-01-01T00:00:00Z").into();
            });
        });
        world.zk(&line).await.succeeded();
        assert_eq!(fs::read_dir(scratch.path("out")).unwrap().count(), files);
    }
}

#[tokio::test(start_paused = true)]
async fn an_emptied_secret_keeps_its_backup_although_another_has_returned() {
    let (world, (scratch, flag)) = (with_user().await, keys());
    let line = format!(
        "backup zk {flag} --keep 1 {}",
        scratch.path("out").display()
    );
    world.api.store(|it| it.remove("secrets", "zk-user-app"));
    for line in ["user create zk late", &line, "user create zk app --yes"] {
        world.zk(line).await.succeeded();
    }
    scratch.run("sha256sum out/* >sums");
    world.api.store(|store| {
        store.change("secrets", "zk-user-late", |it| {
            it["data"]["password"] = "".into();
        });
    });
    for _ in 0..2 {
        world.zk(&line).await.succeeded();
    }
    assert_eq!(scratch.run("sha256sum -c sums").0, 0);
}

#[tokio::test(start_paused = true)]
async fn a_file_without_an_index_is_not_replaced_if_the_identity_is_newer() {
    let (world, (scratch, flag)) = (with_user().await, keys());
    let line = format!("backup zk {flag} -o {}", scratch.path("b.age").display());
    scratch.run("age -e -i key original >b.age; touch -d 2020-01-01 b.age");
    for (created, code) in [(2021, 1), (2019, 0)] {
        world.api.store(|store| {
            store.change("secrets", "zk-identity", |it| {
                it["metadata"]["creationTimestamp"] = format!("{created}-01-01T00:00:00Z").into();
            });
        });
        let made = world.zk(&line).await;
        assert_eq!(made.exit.code(), code, "{made}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_file_without_secrets_is_replaced_although_the_identity_is_missing() {
    let (world, (scratch, flag)) = (World::with_zk().await, keys());
    let line = format!("backup zk {flag} -o {}", scratch.path("b.age").display());
    world.zk(&line).await.succeeded();
    world.api.store(|it| it.remove("secrets", "zk-identity"));
    world.zk(&line).await.succeeded();
}
