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
    for flags in ["", "--weaken-security"] {
        assert_refused(&world, "replicas: 3", flags, "--yes").await;
    }
    apply(&world, "replicas: 3", "--yes").await.succeeded();
    assert_eq!(findings(&world, "status zk").await, ["removed-backups"]);
    apply(&world, BACKUP, "").await.succeeded();
    assert!(
        !findings(&world, "status zk")
            .await
            .contains(&"removed-backups".to_owned())
    );
}

#[tokio::test(start_paused = true)]
async fn an_omitted_retention_deletes_no_backups_without_consent() {
    let omitted = &BACKUP.replace(", keep: 30", "");
    for retention in ["keep: 30", "keepDays: 2"] {
        let world = with_claim(&BACKUP.replace("keep: 30", retention)).await;
        assert_refused(&world, omitted, "--yes", "--weaken-security=backup").await;
        apply(&world, omitted, "--weaken-security=backup")
            .await
            .succeeded();
    }
    let world = with_claim(&BACKUP.replace("30", "3")).await;
    apply(&world, omitted, "").await.succeeded();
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

#[tokio::test(start_paused = true)]
async fn a_release_keeps_the_backups_unless_it_has_the_consent() {
    for spec in ["memory: 2Gi", ""] {
        let world = with_claim(BACKUP).await;
        for flags in [
            "--release 2",
            "--release 2",
            NIGHT,
            "--release 3 --weaken-security=tls",
        ] {
            assert_says(
                apply(&world, spec, flags).await.succeeded(),
                "--weaken-security=backup",
            );
            assert!(exists(&world, "cronjobs/zk-backup"));
            assert_eq!(intent(&world).contains("2Gi"), !spec.is_empty());
        }
        apply(&world, spec, "--release 4 --weaken-security=backup")
            .await
            .succeeded();
        assert!(!exists(&world, "cronjobs/zk-backup"));
    }
}

/// Returns the flags with this prefix that a refusal suggests.
fn suggested(refusal: &Outcome, prefix: &str) -> String {
    let words = refusal.failed().stderr.split_whitespace();
    words
        .filter(|it| it.starts_with(prefix))
        .collect::<Vec<_>>()
        .join(" ")
        .replace('\'', "")
}

#[tokio::test(start_paused = true)]
async fn a_refusal_names_the_values_that_lift_it() {
    for (spec, flags) in [
        ("memory: 512Mi", "--force=memory=512Mi"),
        ("allowFrom: [a, b]", "--force=allowFrom=a,b"),
        (BAD_IMAGE, "--force=image=zookeeper:3.9.55"),
        (
            "heap: 300Mi, replicas: 5",
            "--force=heap=300Mi --force=replicas=5",
        ),
        (
            "heap: 300Mi, jvmFlags: -Dpassword=hunter2",
            "--force=heap=300Mi --force=jvmFlags=sha256:",
        ),
    ] {
        let (world, spec) = (
            applied("networkPolicy: open").await,
            &format!("networkPolicy: open, {spec}"),
        );
        set_data_size(&world, 150);
        run_client_in(&world, "app");
        world.api.store(|it| {
            it.controllers.trial = Some(PodOutcome::Waits("ErrImagePull", "it is not found"));
        });
        let given = suggested(&apply(&world, spec, "--release 2").await, "--force");
        assert!(given.starts_with(flags), "{given}");
        apply(&world, spec, &format!("--release 3 {given}"))
            .await
            .succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_forced_value_covers_its_interrupted_update_and_nothing_else() {
    let (world, spec, flag) = (
        applied("networkPolicy: open").await,
        "networkPolicy: open, memory: 512Mi",
        "--force=memory=512Mi",
    );
    set_data_size(&world, 150);
    run_client_in(&world, "app");
    let other = "networkPolicy: open, memory: 512Mi, allowFrom: [shop]";
    assert_refused(&world, other, flag, "--force").await;
    let eviction = Trigger::Always("create pods/zk-server-3-0/eviction");
    kill(&world, eviction, apply(&world, spec, flag)).await;
    expire_lease(&world);
    apply(&world, spec, &format!("{NIGHT} {flag}"))
        .await
        .succeeded();
    for later in ["networkPolicy: open, memory: 500Mi", other] {
        assert_refused(&world, later, flag, "--force").await;
    }
    for invalid in ["--force=memory", "--force=memroy=1Gi", "--force=false"] {
        assert_eq!(apply(&world, spec, invalid).await.exit, Exit::Usage);
    }
}

#[tokio::test(start_paused = true)]
async fn a_release_recreates_a_policy_that_denies_a_client_only_by_force() {
    let spec = "allowFrom: [shop]";
    let world = applied(spec).await;
    run_client_in(&world, "app");
    remove(&world, "networkpolicies/zk");
    let flag = "--force=allowFrom=shop";
    assert_says(apply(&world, spec, "--release 2").await.failed(), flag);
    apply(&world, spec, &format!("--release 3 {flag}"))
        .await
        .succeeded();
    // The value stays in Git, and does not overrule the next emergency.
    remove(&world, "networkpolicies/zk");
    assert_says(
        apply(&world, spec, &format!("{NIGHT} {flag}"))
            .await
            .failed(),
        "holds",
    );
}

#[tokio::test(start_paused = true)]
async fn a_refused_rollback_names_all_that_a_new_release_needs() {
    let open = "networkPolicy: open";
    let (world, first) = (applied(open).await, "--release 1 --weaken-security");
    apply(&world, open, first).await.succeeded();
    apply(
        &world,
        "networkPolicy: open, allowFrom: [10.0.0.0/8]",
        "--release 2",
    )
    .await
    .succeeded();
    let flags = suggested(&apply(&world, open, first).await, "--weaken-security=");
    apply(&world, open, &format!("--release 3 {flags}"))
        .await
        .succeeded();
}
