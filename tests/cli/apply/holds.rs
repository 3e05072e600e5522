//! A scheduled run of an unchanged file does not undo what a person did in an emergency.

use super::*;

#[tokio::test(start_paused = true)]
async fn a_reversal_that_may_do_harm_is_held_until_an_unscheduled_run() {
    for (spec, command, line) in [
        (
            "serviceType: LoadBalancer",
            "update zk --load-balancer-source-range 192.0.2.0/24",
            "- 192.0.2.0/24",
        ),
        (
            "serviceType: LoadBalancer",
            "update zk --service-annotation internal=on",
            "internal:",
        ),
        (
            "networkPolicy: false",
            "update zk --network-policy --allow-from shop --force",
            "- shop",
        ),
        (
            "",
            "update zk --jvm-flags=-Dssl.keyPassword=hunter2",
            "jvmFlags: -Dssl.keyPassword=(left out)",
        ),
        ("", "user create zk oncall --path /oncall", "- /oncall"),
        (
            "users: [{name: app, paths: [/app]}]",
            "user delete zk app",
            "users: null",
        ),
        (
            BACKUP,
            "backup zk --schedule @daily --to pvc/backups --image zk:1 --keep 365",
            "keep: 365",
        ),
    ] {
        let world = with_claim(spec).await;
        world.zk(&format!("{command} --yes")).await.succeeded();
        let cured = world.zk("export zk").await.stdout;
        for _ in 0..2 {
            assert_says(apply(&world, spec, NIGHT).await.failed(), line);
            assert_eq!(world.zk("export zk").await.stdout, cured);
        }
        apply(&world, spec, "--yes --delete-users --weaken-security")
            .await
            .succeeded();
        assert_ne!(world.zk("export zk").await.stdout, cured);
        apply(&world, spec, NIGHT).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn harmless_changes_and_the_upkeep_go_ahead_during_a_hold() {
    let world = with_claim(BACKUP).await;
    world
        .zk("update zk --jvm-flags=-Xss2m --label team=a")
        .await
        .succeeded();
    remove(&world, "cronjobs/zk-backup");
    apply(&world, BACKUP, NIGHT).await.failed();
    assert!(intent(&world).contains("-Xss2m") && !intent(&world).contains("team"));
    assert!(exists(&world, "cronjobs/zk-backup"));
    let starts = pod_starts(&world);
    apply(&world, &format!("{BACKUP}, jvmFlags: -Xss2m"), NIGHT)
        .await
        .succeeded();
    assert_eq!(pod_starts(&world), starts);
}

#[tokio::test(start_paused = true)]
async fn memory_is_taken_back_only_if_nothing_needs_it() {
    for (mebibytes, had_outage, is_held) in [(0, false, false), (400, false, true), (0, true, true)]
    {
        let world = applied("").await;
        set_data_size(&world, mebibytes);
        if had_outage {
            world.servers.set_behaviour(3, Behaviour::Refuses);
        }
        world.zk("update zk --memory 4Gi").await.succeeded();
        let night = apply(&world, "", NIGHT).await;
        assert_eq!(night.stderr.contains("  memory: 4Gi\n"), is_held, "{night}");
        assert_eq!(intent(&world).contains("4Gi"), is_held);
    }
}

#[tokio::test(start_paused = true)]
async fn a_change_that_a_person_undid_is_not_repeated() {
    for (spec, command) in [
        (BAD_IMAGE, "update zk --undo"),
        (BAD_IMAGE, "update zk --unset image"),
        ("memory: 2Gi", "update zk --undo"),
    ] {
        let world = applied("").await;
        break_image(&world);
        apply(&world, spec, "").await;
        world.zk(command).await.succeeded();
        let starts = pod_starts(&world);
        apply(&world, spec, NIGHT).await.failed();
        assert_eq!(pod_starts(&world), starts, "{spec}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_disk_move_that_a_person_undid_is_not_repeated() {
    let (world, spec) = (with_claim("").await, "storageClass: fast");
    let second = Trigger::Always("delete persistentvolumeclaims/data-zk-server-3-0");
    kill(&world, second, apply(&world, spec, "--yes --replace-disks")).await;
    expire_lease(&world);
    world
        .zk("update zk --undo --replace-disks --yes")
        .await
        .succeeded();
    let starts = pod_starts(&world);
    apply(&world, spec, "--yes --scheduled --replace-disks")
        .await
        .failed();
    assert_eq!(pod_starts(&world), starts);
}

#[tokio::test(start_paused = true)]
async fn a_cure_that_came_in_another_file_is_held() {
    for (first, again) in [
        ("", NIGHT),
        ("--release 1", NIGHT),
        ("--release 1", "--release 1"),
    ] {
        let world = applied("").await;
        apply(&world, "", first).await.succeeded();
        apply(&world, "jvmFlags: -Xss2m", "").await.succeeded();
        assert_refused(&world, "", again, "jvmFlags: -Xss2m").await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_user_stays_deleted_after_a_failed_release() {
    let world = applied("users: [{name: app}]").await;
    break_image(&world);
    let spec = format!("users: [{{name: app}}], {BAD_IMAGE}");
    apply(&world, &spec, "--release 2").await.failed();
    world.zk("user delete zk app --yes").await.succeeded();
    apply(&world, &spec, NIGHT).await.failed();
    assert!(!exists(&world, "secrets/zk-user-app"));
}
