//! What the flags of `apply` allow, and for how long.

use super::*;

const APP: &str = "users: [{name: app, paths: [/app]}]";

#[tokio::test(start_paused = true)]
async fn a_revoked_certificate_stays_revoked() {
    let spec = &format!("tls: both, {APP}");
    let world = applied(spec).await;
    world.zk("user delete zk app --yes").await.succeeded();
    assert_refused(&world, spec, "--yes", "--weaken-security=user/app").await;
    // Nor does it return in two steps.
    apply(&world, "tls: both, users: [{name: app}]", "")
        .await
        .succeeded();
    assert_refused(&world, spec, "--yes", "revoked certificate").await;
    apply(&world, spec, "--weaken-security=user/app")
        .await
        .succeeded();
    assert!(acl(&world, "/app").contains("x509"));
}

#[tokio::test(start_paused = true)]
async fn a_revoked_password_stays_revoked() {
    for commands in [
        &["delete zk app"][..],
        &["passwd zk app", "passwd zk app --drop-old"],
    ] {
        let world = applied("").await;
        store_password(&world, "leaked");
        apply(&world, APP, "").await.succeeded();
        // As after a restore, the identity does not know the password.
        world.api.store(|it| {
            it.change("secrets", "zk-identity", |it| {
                it["data"].as_object_mut().unwrap().remove("applied.app");
            });
        });
        for command in commands {
            world.zk(&format!("user {command} --yes")).await.succeeded();
        }
        store_password(&world, "leaked");
        assert_refused(&world, APP, "--yes", "revoked password").await;
        store_password(&world, "new");
        apply(&world, APP, "").await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn backups_do_not_end_unnoticed() {
    let world = with_claim(BACKUP).await;
    assert_refused(&world, "", "--yes", "--weaken-security").await;
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, document("replicas: 3")).unwrap();
    world.api.reset();
    world
        .zk_answering("n", &format!("apply -f {}", file.path().display()))
        .await
        .failed();
    assert_eq!(world.api.applied_changes(), "");
    apply(&world, "replicas: 3", "").await.succeeded();
    assert_eq!(findings(&world, "status zk").await, ["removed-backups"]);
    apply(&world, BACKUP, "").await.succeeded();
    assert!(
        !findings(&world, "status zk")
            .await
            .contains(&"removed-backups".to_owned())
    );
}

#[tokio::test(start_paused = true)]
async fn a_named_consent_covers_only_its_object() {
    let world = applied("allowFrom: [shop], users: [{name: a}, {name: b}]").await;
    let flags = "--yes --delete-users=a --weaken-security=allowFrom/pay";
    for (spec, text) in [
        ("allowFrom: [shop]", "the file deletes user/b\n"),
        (
            "allowFrom: [shop, pay, lab], users: [{name: b}]",
            "allowFrom/lab",
        ),
        ("users: [{name: b}]", "widens allowFrom"),
        (
            "networkPolicy: false, users: [{name: b}]",
            "removes the NetworkPolicy",
        ),
    ] {
        assert_refused(&world, spec, flags, text).await;
    }
    apply(&world, "allowFrom: [shop, pay], users: [{name: b}]", flags)
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_rollback_repeats_only_the_change_of_its_release() {
    let (world, first) = (
        applied("users: [{name: old}]").await,
        "--yes --delete-users --release 1",
    );
    apply(&world, "", first).await.succeeded();
    apply(&world, "users: [{name: old}]", "--release 2")
        .await
        .succeeded();
    apply(&world, "", first).await.succeeded();

    world.zk("user create zk oncall").await.succeeded();
    apply(&world, "", "--yes --release 3").await.failed();
    apply(&world, "", first).await.failed();
    apply(&world, "users: [{name: oncall}]", "--release 4")
        .await
        .succeeded();
    assert_refused(&world, "", first, "has run before").await;
    assert!(exists(&world, "secrets/zk-user-oncall"));
    apply(&world, "", "--yes --delete-users --release 5")
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn neither_a_refused_release_nor_its_night_keeps_a_consent_for_later() {
    let (world, first) = (with_claim(APP).await, "--yes --replace-disks --release 1");
    assert_refused(&world, "", first, "deletes user/app").await;
    apply(
        &world,
        "storageClass: fast",
        "--yes --replace-disks --delete-users --release 2",
    )
    .await
    .succeeded();
    assert_refused(&world, "", first, "has run before").await;
    assert_refused(
        &world,
        "",
        "--yes --scheduled --replace-disks",
        "does not replace them",
    )
    .await;
}
