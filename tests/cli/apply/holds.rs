//! A scheduled run of an unchanged file does not undo what a person did in an emergency.

use super::*;

#[tokio::test(start_paused = true)]
async fn a_reversal_that_may_do_harm_is_held_until_an_unscheduled_run() {
    for (spec, command, line) in [
        (
            "serviceType: LoadBalancer, networkPolicy: open",
            "update zk --load-balancer-source-range 192.0.2.0/24",
            "- 192.0.2.0/24",
        ),
        (
            "serviceType: LoadBalancer, networkPolicy: open",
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
        .zk("update zk --jvm-flags=-Xss2m --service-annotation team=a")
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
async fn no_server_is_restarted_or_removed_to_reverse_a_change() {
    let cases = [
        ("", "update zk --memory 4Gi", "memory: 4Gi"),
        (
            "jvmFlags: -Dzookeeper.enforceQuota=true",
            "update zk --unset jvm-flags",
            "jvmFlags:",
        ),
        ("", "scale zk --replicas 5", "replicas: 5"),
        (
            "observers: 2",
            "scale zk --replicas 5 --observers 0",
            "observers: 0",
        ),
        ("memory: 2Gi", "update zk --memory 1Gi", "memory: 1Gi"),
        (
            "config: {maxCnxns: 500}",
            "update zk --unset config",
            "config: null",
        ),
        (
            "podTemplate: {spec: {dnsConfig: {searches: [example.com]}}}",
            "update zk --unset pod-template",
            "podTemplate: null",
        ),
        ("", "update zk --log-level debug", "logLevel: debug"),
        ("", "update zk --label team=a", "team: a"),
        ("", "update zk --shutdown-delay 9s", "shutdownDelay: 9s"),
    ];
    for (spec, command, line) in cases {
        let world = applied("").await;
        apply(&world, spec, "").await.succeeded();
        world.zk(&format!("{command} --yes")).await.succeeded();
        let cured = (intent(&world), pod_starts(&world));
        let night = apply(&world, spec, NIGHT).await;
        assert_says(night.failed(), &format!("  {line}"));
        let (_, lines) = night.stderr.split_once("\nspec:").unwrap();
        let (lines, _) = lines.split_once("hint:").unwrap();
        with_file(
            &world,
            "apply --release 2",
            document("").replace(" {}", lines),
        )
        .await
        .succeeded();
        assert_eq!((intent(&world), pod_starts(&world)), cured, "{command}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_harmless_reversal_is_held_if_its_update_would_restart_a_server() {
    let world = applied("").await;
    world
        .zk("update zk --service-annotation team=a")
        .await
        .succeeded();
    world.api.store(|it| {
        it.change("statefulsets", "zk-server-2", |set| {
            let container = &mut set["spec"]["template"]["spec"]["containers"][0];
            container
                .as_object_mut()
                .unwrap()
                .remove("readinessProbe")
                .unwrap();
        });
        it.remove_pod(&("pods".into(), "default".into(), "zk-server-2-0".into()));
    });
    let starts = pod_starts(&world);
    assert_says(apply(&world, "", NIGHT).await.failed(), "team: a");
    assert_eq!(pod_starts(&world), starts);
}

#[tokio::test(start_paused = true)]
async fn a_value_that_weakens_security_is_held_but_not_advised() {
    let cases = [
        ("allowFrom: [shop]", "--unset allow-from"),
        (
            "allowFrom: [shop]",
            "--unset allow-from --network-policy=false",
        ),
        ("tls: both", "--tls=off"),
        ("sasl: true, users: [{name: app}]", "--sasl=false"),
        ("sasl: true, requireAuth: sasl", "--require-auth none"),
        (
            "networkPolicy: open",
            "--service-type LoadBalancer --network-policy=open",
        ),
        (
            "",
            "--jvm-flags=-Dcom.sun.management.jmxremote.authenticate=false",
        ),
    ];
    for (spec, flags) in cases {
        let world = applied(spec).await;
        world
            .zk(&format!("update zk --yes --force --cpu 2 {flags}"))
            .await
            .succeeded();
        let starts = pod_starts(&world);
        let night = apply(&world, spec, NIGHT).await;
        assert_says(night.failed(), "weakens security");
        assert_says(&night, "spec:\n  cpu: \"2\"\nhint");
        assert_eq!(pod_starts(&world), starts, "{flags}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_value_with_which_no_server_has_served_is_not_advised() {
    let world = applied("").await;
    apply(&world, "", "--release 1").await.succeeded();
    break_image(&world);
    apply(&world, &format!("{BAD_IMAGE}, memory: 640Gi"), "")
        .await
        .failed();
    let night = apply(&world, "", NIGHT).await;
    assert!(!night.failed().stderr.contains("640Gi"), "{night}");
    assert_says(&night, "a new --release");
    apply(&world, "", "--release 2").await.succeeded();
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
