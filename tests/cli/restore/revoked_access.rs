//! A restore to an existing ensemble keeps current passwords working, and revoked ones revoked.

use serde_json::json;

use crate::backup::disk_archives::packed;
use crate::backup::log_of;
use crate::backup::unpacked;
use crate::clone::ready;
use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::restore::access_fixture::Source;
use crate::restore::access_fixture::data;
use crate::restore::access_fixture::digest;
use crate::restore::access_fixture::live_acl;
use crate::restore::access_fixture::run;
use crate::restore::access_fixture::sent_acl;
use crate::restore::in_place::changes;
use crate::sample::sample;

const IN_PLACE: &str = "restore zk --no-backup --confirm zk --timeout 20s";

/// Returns an ensemble whose users have changed since its backup.
async fn changed(flags: &str) -> (Source, String) {
    let source = Source::new(flags).await;
    let from = source.backup().await;
    source.revoke().await;
    source.world.api.reset();
    (source, from)
}

fn remove_znodes(world: &World) {
    for path in ["/own", "/gone", "/solr"] {
        world.servers.tree(|it| it.remove(path));
    }
}

#[track_caller]
fn assert_matches_secrets(world: &World, acl: fn(&World, &str) -> Vec<String>) {
    let mut own = acl(world, "/own");
    own.retain(|it| it.starts_with("digest"));
    assert_eq!(own, [digest(world, "app", "zk-user-app")]);
    assert_eq!(acl(world, "/gone"), ["digest:gone:revoked"]);
    assert_eq!(acl(world, "/solr"), ["digest:solr:hash"]);
}

#[tokio::test(start_paused = true)]
async fn the_users_are_named_first_and_the_secrets_win() {
    let source = Source::new("--tls=both --sasl").await;
    let (world, from) = (&source.world, source.encrypted_backup("old").await);
    assert_eq!(live_acl(world, "/gone").len(), 3);
    source.revoke().await;
    remove_znodes(world);
    let before = data(world, "zk-user-app");
    for flag in ["--dry-run", ""] {
        let said = world
            .zk_answering("no", &format!("restore zk {from} {flag}"))
            .await;
        let (notes, _) = said.stderr.split_once("Warning: this ").unwrap();
        for text in [
            "user app has another password",
            "user gone was deleted",
            "admit: solr\n",
        ] {
            assert!(notes.contains(text), "{said}");
        }
    }
    run(world, &format!("{IN_PLACE} {from}")).await;
    assert_matches_secrets(world, sent_acl);
    assert_eq!(sent_acl(world, "/own")[1..], ["sasl:app", "x509:CN=app"]);
    assert_eq!(data(world, "zk-user-app"), before);
    assert!(data(world, "zk-user-gone").is_null());
}

#[tokio::test(start_paused = true)]
async fn a_resumed_restore_sends_the_same_acls() {
    let (whole, from) = changed("").await;
    run(&whole.world, &format!("{IN_PLACE} {from}")).await;
    for at in sample(3, changes(&whole.world).into_iter().step_by(3)) {
        let (source, from) = changed("").await;
        let (world, line) = (&source.world, format!("{IN_PLACE} {from}"));
        world.api.fault(Trigger::After(at), ApiFault::Drop);
        assert_ne!(world.zk(&line).await.exit.code(), 0);
        world.api.reset();
        run(world, &line).await;
        assert_matches_secrets(world, sent_acl);
    }
}

#[tokio::test(start_paused = true)]
async fn both_passwords_work_during_a_rotation() {
    let source = Source::new("").await;
    let (world, from) = (&source.world, source.backup().await);
    let old = digest(world, "app", "zk-user-app");
    run(world, "user passwd zk app").await;
    run(world, &format!("{IN_PLACE} {from}")).await;
    assert_eq!(
        sent_acl(world, "/own"),
        [old, digest(world, "app", "zk-user-app")]
    );
}

#[tokio::test(start_paused = true)]
async fn an_application_with_a_users_name_keeps_its_password() {
    let source = Source::new("").await;
    let world = &source.world;
    run(world, "user create zk solr").await;
    world
        .servers
        .tree(|it| it.protect("/admin", "digest:super:theirs:rwcda"));
    let from = source.backup().await;
    world.servers.tree(|it| it.remove("/admin"));
    let said = run(world, &format!("{IN_PLACE} {from}")).await;
    assert!(said.contains("user create zk solr --path /solr"), "{said}");
    assert_eq!(sent_acl(world, "/solr"), ["digest:solr:hash"]);
    assert_eq!(sent_acl(world, "/admin"), ["digest:super:theirs"]);
}

#[tokio::test(start_paused = true)]
async fn a_new_user_of_the_same_name_revives_no_certificate() {
    let (source, from) = changed("--tls=both").await;
    let world = &source.world;
    run(world, "user create zk gone").await;
    run(world, &format!("{IN_PLACE} {from}")).await;
    let current = digest(world, "gone", "zk-user-gone");
    remove_znodes(world);
    run(world, &format!("restore zk {from} --path /gone")).await;
    assert_eq!(live_acl(world, "/gone"), [&current, "digest:gone:revoked"]);
    assert_eq!(sent_acl(world, "/gone"), [&current, "digest:gone:revoked"]);
}

/// The backup's list of users shows the deletion, and for a bare snapshot the current ACLs do.
#[tokio::test(start_paused = true)]
async fn a_deletion_by_an_earlier_release_holds() {
    for is_bare in [false, true] {
        let (source, from) = changed("").await;
        let world = &source.world;
        world.api.store(|store| {
            store.change("secrets", "zk-identity", |it| {
                it["metadata"]["annotations"]["kubectl-zk/deleted-users"] = json!("");
            });
        });
        if is_bare {
            std::fs::write(source.file("zk.tgz"), disk(&source)).unwrap();
        } else {
            remove_znodes(world);
        }
        run(world, &format!("{IN_PLACE} {from}")).await;
        assert_matches_secrets(world, sent_acl);
    }
}

#[tokio::test(start_paused = true)]
async fn revocations_include_the_superuser_and_outlive_the_namespace() {
    let source = Source::new("").await;
    let entry = digest(&source.world, "super", "zk-identity") + ":rwcda";
    source.world.servers.tree(|it| it.protect("/admin", &entry));
    let old = source.encrypted_backup("old").await;
    source.revoke().await;
    run(&source.world, "user passwd zk --superuser").await;
    remove_znodes(&source.world);
    let (successor, new) = (World::default(), source.encrypted_backup("new").await);
    ready(&successor);
    run(&successor, &format!("create zk {new}")).await;
    for world in [&source.world, &successor] {
        run(world, &format!("{IN_PLACE} {old}")).await;
        assert_matches_secrets(world, sent_acl);
        assert_eq!(
            sent_acl(world, "/admin"),
            [digest(world, "super", "zk-identity")]
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_ensemble_that_never_had_the_users_gets_them() {
    let source = Source::new("--tls=both").await;
    let (world, from) = (&source.world, source.encrypted_backup("old").await);
    let (password, acl) = (data(world, "zk-user-app"), live_acl(world, "/own"));
    run(world, "delete zk --delete-data").await;
    remove_znodes(world);
    run(world, "create zk --tls=both").await;
    let ca = data(world, "zk-client-ca");
    let said = run(world, &format!("{IN_PLACE} {from}")).await;
    assert!(
        said.contains("user app comes back") && said.contains("keeps its client CA"),
        "{said}"
    );
    assert_eq!(
        (data(world, "zk-user-app"), data(world, "zk-client-ca")),
        (password, ca)
    );
    assert_eq!(sent_acl(world, "/own"), acl);
    assert!(
        world
            .zk("user list zk")
            .await
            .stdout
            .contains("zk-user-app")
    );
}

#[tokio::test(start_paused = true)]
async fn a_forbidden_secret_is_named_and_the_current_acl_decides() {
    let (source, from) = changed("").await;
    let world = &source.world;
    world.api.fault(
        Trigger::Always("get secrets/zk-user-app"),
        ApiFault::Forbidden,
    );
    let said = run(world, &format!("{IN_PLACE} {from}")).await;
    assert!(
        said.contains("not compared with Secret zk-user-app"),
        "{said}"
    );
    assert_matches_secrets(world, sent_acl);
}

/// A server's disk with the data of the backup.
fn disk(source: &Source) -> Vec<u8> {
    let mut files = unpacked(&std::fs::read(source.file("zk.tgz")).unwrap());
    files.remove("manifest.json");
    files.insert("currentEpoch".to_owned(), b"1".to_vec());
    files.insert("log.100000006".to_owned(), log_of(0x1_0000_0006, "/late"));
    let within = |(name, bytes)| (format!("version-2/{name}"), bytes);
    packed(&files.into_iter().map(within).collect::<Vec<_>>())
}

#[tokio::test(start_paused = true)]
async fn a_quorum_repair_from_older_disks_revives_nobody() {
    let (source, _) = changed("").await;
    let world = &source.world;
    own_secret(world);
    run(world, "user create zk solr").await;
    for id in 1..=3 {
        world
            .servers
            .helper_pod(|it| it.disks.insert(id, disk(&source)));
        world
            .servers
            .set_behaviour(id, Behaviour::Electing(usize::MAX));
    }
    run(
        world,
        &format!(
            "repair zk --quorum --confirm zk --save-to {}",
            source.file("")
        ),
    )
    .await;
    assert_matches_secrets(world, sent_acl);
}

#[tokio::test(start_paused = true)]
async fn a_subtree_gets_the_current_acls() {
    let (source, from) = changed("--tls=both --sasl").await;
    let (world, line) = (&source.world, format!("restore zk {from} --path /"));
    remove_znodes(world);
    let said = run(world, &format!("{line} --dry-run")).await;
    assert!(
        said.contains("user app has another") && said.contains("user gone was deleted"),
        "{said}"
    );
    run(world, &line).await;
    assert_matches_secrets(world, live_acl);
    run(world, &format!("{line}own --to /copy")).await;
    assert_eq!(live_acl(world, "/copy"), live_acl(world, "/own"));
}

#[tokio::test(start_paused = true)]
async fn a_subtree_follows_a_password_that_changes_during_its_writes() {
    let (source, from) = changed("").await;
    let (world, line) = (&source.world, format!("restore zk {from} --path /"));
    remove_znodes(world);
    run(world, &line).await;
    let requests = world.api.count();
    for at in 1..=requests {
        let (source, from) = changed("").await;
        let (world, line) = (&source.world, format!("restore zk {from} --path /"));
        remove_znodes(world);
        let passwd = ApiFault::Meanwhile(|store| {
            store.change("secrets", "zk-user-app", |it| {
                it["data"]["password"] = json!("bmV3");
            });
        });
        world.api.fault(Trigger::At(at), passwd);
        if world.zk(&line).await.stderr.contains("have just changed") {
            run(world, &line).await;
        }
        assert_matches_secrets(world, live_acl);
    }
}

#[tokio::test(start_paused = true)]
async fn a_subtree_is_refused_only_beside_a_change_that_would_harm_it() {
    for (change, request, is_refused) in [
        (
            "restore zk --no-backup --confirm zk FROM",
            "delete statefulsets",
            true,
        ),
        ("delete zk", "delete statefulsets", true),
        ("user passwd zk app", "patch secrets/zk-user-app", true),
        (
            "scale zk --replicas 5",
            "patch statefulsets/zk-server-4",
            false,
        ),
    ] {
        let (source, from) = changed("").await;
        let world = &source.world;
        world.api.fault(Trigger::Always(request), ApiFault::Hangs);
        let change = change.replace("FROM", &from) + " --yes";
        let stalled = tokio::time::timeout(std::time::Duration::from_secs(5), world.zk(&change));
        assert!(stalled.await.is_err(), "{change}");
        let said = world.zk(&format!("restore zk {from} --path /app")).await;
        assert_eq!(
            said.stderr.contains("wait for that change"),
            is_refused,
            "{said}"
        );
        assert_eq!(
            world.servers.tree(|it| it.nodes.contains_key("/app")),
            !is_refused,
            "{said}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_lost_identity_deletes_no_user() {
    let (source, from) = changed("").await;
    let world = &source.world;
    remove_znodes(world);
    world.api.store(|it| it.remove("secrets", "zk-identity"));
    run(world, "create zk").await;
    run(world, &format!("{IN_PLACE} {from}")).await;
    assert_matches_secrets(world, sent_acl);
}

/// Stores the Secret of the user `solr` as its operator would.
fn own_secret(world: &World) {
    let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "zk-user-solr"},
        "data": {"username": "c29scg==", "password": "bmV3"}});
    world.api.store(|it| it.put("secrets", "default", secret));
}

#[tokio::test(start_paused = true)]
async fn without_current_acls_only_a_rotation_removes_a_password() {
    let source = Source::new("").await;
    let world = &source.world;
    own_secret(world);
    run(world, "user create zk solr").await;
    let from = source.backup().await;
    let both = [
        "digest:solr:hash".to_owned(),
        digest(world, "solr", "zk-user-solr"),
    ];
    remove_znodes(world);
    run(world, &format!("{IN_PLACE} {from}")).await;
    assert_eq!(sent_acl(world, "/solr"), both);
    run(world, &format!("restore zk {from} --path /")).await;
    assert_eq!(live_acl(world, "/solr"), both);
    let other = World::default();
    own_secret(&other);
    run(&other, &format!("restore zk {from}")).await;
    assert_eq!(sent_acl(&other, "/solr"), both);

    // The current ACL has both passwords, as after a restore that generated one.
    run(world, &format!("{IN_PLACE} {from}")).await;
    assert_eq!(sent_acl(world, "/solr"), both);

    remove_znodes(world);
    run(world, "user passwd zk solr").await;
    run(world, "user passwd zk solr --drop-old").await;
    run(world, &format!("{IN_PLACE} {from}")).await;
    assert_eq!(
        sent_acl(world, "/solr"),
        [digest(world, "solr", "zk-user-solr")]
    );
}

#[tokio::test(start_paused = true)]
async fn a_password_that_changes_after_the_prompt_stops_the_restore() {
    let (source, from) = changed("").await;
    let (world, line) = (&source.world, format!("{IN_PLACE} {from}"));
    let passwd = ApiFault::Meanwhile(|store| {
        store.change("secrets", "zk-user-app", |it| {
            it["data"]["password"] = json!("bmV3");
        });
    });
    world
        .api
        .fault(Trigger::Once("patch configmaps/zk "), passwd);
    let said = world.zk(&line).await;
    assert!(said.failed().stderr.contains("have just changed"), "{said}");
    let intent = world.api.object("configmaps", "zk").unwrap();
    assert!(intent["metadata"]["annotations"]["kubectl-zk/change"].is_null());
    assert!(!world.api.applied_changes().contains("delete "));
    run(world, &line).await;
    assert_matches_secrets(world, sent_acl);
}

/// Returns an empty cluster with copies of the identity and the users' Secrets.
fn with_secrets_of(source: &World) -> World {
    let world = World::default();
    for name in ["zk-identity", "zk-user-app", "zk-user-gone"] {
        let secret = source.api.object("secrets", name).unwrap();
        world.api.store(|it| it.put("secrets", "default", secret));
    }
    world
}

#[tokio::test(start_paused = true)]
async fn a_password_that_another_tool_replaced_stays_revoked() {
    let source = Source::new("").await;
    let (world, from) = (&source.world, source.backup().await);
    world.api.store(|store| {
        store.change("secrets", "zk-user-app", |it| {
            it["data"]["password"] = json!("bmV3");
        });
    });
    run(world, "user create zk app --path /own").await;
    remove_znodes(world);
    let other = with_secrets_of(world);
    for (world, line) in [(world, IN_PLACE), (&other, "restore zk")] {
        run(world, &format!("{line} {from}")).await;
        assert_eq!(
            sent_acl(world, "/own"),
            [digest(world, "app", "zk-user-app")]
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_unfinished_deletion_holds() {
    let source = Source::new("--sasl").await;
    let (world, before) = (&source.world, source.backup().await);
    world.api.store(|store| {
        store.change("secrets", "zk-identity", |it| {
            it["metadata"]["annotations"]["kubectl-zk/deleting-users"] = json!("gone");
        });
    });
    let during = source.encrypted_backup("during").await;
    remove_znodes(world);
    let (empty, other) = (World::default(), with_secrets_of(world));
    ready(&empty);
    for (world, line) in [
        (&empty, format!("create zk {during}")),
        (&other, format!("restore zk {before}")),
        (world, format!("{IN_PLACE} {before}")),
    ] {
        run(world, &line).await;
        assert_matches_secrets(world, sent_acl);
    }
    assert!(data(&empty, "zk-user-gone").is_null());
    assert!(!empty.zk("user list zk").await.stdout.contains("gone"));
}

#[tokio::test(start_paused = true)]
async fn a_certificate_from_between_two_deletions_is_named() {
    let source = Source::new("--tls=both").await;
    let world = &source.world;
    run(world, "user delete zk app").await;
    run(world, "user create zk app --path /own").await;
    let line = format!("{IN_PLACE} {} --dry-run", source.backup().await);
    remove_znodes(world);
    assert!(!run(world, &line).await.contains("x509:CN=app"));
    run(world, "user delete zk app").await;
    run(world, "user create zk app").await;
    let said = run(world, &line).await;
    assert!(said.contains("admit x509:CN=app"), "{said}");
    assert!(said.contains("user delete zk app"), "{said}");
}

/// The users and Secrets in such a backup are newer than its ACLs.
#[tokio::test(start_paused = true)]
async fn a_tree_from_the_logs_revives_no_access() {
    for is_recreated in [false, true] {
        let source = Source::new("--tls=both").await;
        let (world, disk) = (&source.world, source.file("disk.tgz"));
        let mut files = unpacked(&world.zk("backup zk -o -").await.bytes);
        files.remove("manifest.json");
        files.insert("log.100000006".to_owned(), log_of(0x1_0000_0006, "/late"));
        std::fs::write(&disk, packed(&Vec::from_iter(files))).unwrap();
        source.revoke().await;
        remove_znodes(world);
        let mut gone = vec!["digest:gone:revoked".to_owned()];
        if is_recreated {
            run(world, "user create zk gone").await;
            gone.insert(0, digest(world, "gone", "zk-user-gone"));
        }
        let flags = format!("--before 0x100000006 --from {disk}");
        let from = source.encrypted_backup_with("past", &flags).await;
        for line in [IN_PLACE, "restore new"] {
            run(world, &format!("{line} {from}")).await;
            assert_eq!(sent_acl(world, "/gone"), gone, "{line}");
            assert_eq!(
                sent_acl(world, "/own")[0],
                digest(world, "app", "zk-user-app"),
                "{line}"
            );
        }
    }
}
