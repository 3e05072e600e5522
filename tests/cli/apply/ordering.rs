//! `apply` and `diff -f`: the order of the workflows, refusals, interruptions and concurrent runs.

use crate::fake::controllers::PodOutcome;
use crate::sample::is_exhaustive;

use kubectl_zk::testing::named;

use super::*;

#[tokio::test(start_paused = true)]
async fn one_server_grows_to_three_before_a_single_update() {
    let world = empty(1);
    assert_eq!(
        apply(&world, "replicas: 1", "").await.succeeded().stdout,
        "ensemble/zk created\n",
    );
    let spec = "replicas: 5, memory: 2Gi, sasl: true, users: [{name: app}, {name: solr}]";
    world.api.reset();
    let planned = apply(&world, spec, "--dry-run").await;
    assert_eq!(world.api.applied_changes(), "");
    let mut steps: Vec<&str> = planned.succeeded().stdout.lines().collect();
    assert_eq!(steps.pop(), Some("ensemble/zk configured (dry run)"));
    assert_eq!(steps.len(), 5, "{planned}");
    for (step, part) in steps.iter().zip([
        "scale to 3",
        "1Gi -> 2Gi",
        "scale to 5",
        "user/app",
        "user/solr",
    ]) {
        assert!(step.contains(part), "{planned}");
    }
    let planned = apply(&world, spec, "--dry-run -o json").await;
    let planned: Value = serde_json::from_str(&planned.stdout).unwrap();
    let steps = planned["steps"].as_array().unwrap().iter();
    let steps: Vec<&str> = steps.map(|it| it["what"].as_str().unwrap()).collect();
    assert_eq!(steps.len(), 5);
    let outcome = apply(&world, spec, "-o json").await;
    assert_says(outcome.succeeded(), "ensemble/zk configured");
    let view: Value = serde_json::from_str(&outcome.stdout).unwrap();
    let done = view["steps"].as_array().unwrap().iter();
    assert_eq!(
        done.map(|it| it["what"].as_str().unwrap())
            .collect::<Vec<_>>(),
        steps
    );
    assert_eq!(pod_starts(&world), 5 + 3);
    assert_unchanged(&world, spec).await;
}

#[tokio::test(start_paused = true)]
async fn an_unchanged_file_keeps_the_templates_of_another_release() {
    let world = applied("").await;
    world.api.store(|it| {
        it.change("statefulsets", "zk-server-1", |set| {
            set["spec"]["template"]["spec"]["terminationGracePeriodSeconds"] = 7.into();
        });
    });
    world.zk("diff zk").await.failed();
    assert_unchanged(&world, "").await;
}

#[tokio::test(start_paused = true)]
async fn an_ensemble_without_a_quorum_is_a_failure() {
    let world = applied("").await;
    for id in 1..=3 {
        world.servers.set_behaviour(id, Behaviour::Refuses);
    }
    assert_refused(&world, "", "--timeout 3s", "no quorum").await;
}

#[tokio::test(start_paused = true)]
async fn each_loss_needs_its_flag() {
    for (from, to, flag) in [
        ("tls: only", "tls: both", "--weaken-security"),
        ("requireAuth: sasl", "sasl: true", "--weaken-security"),
        ("", "networkPolicy: false", "--weaken-security"),
        (
            "networkPolicy: isolated",
            "networkPolicy: open",
            "--weaken-security",
        ),
        (
            "networkPolicy: open, allowFrom: [10.0.0.0/8]",
            "networkPolicy: open",
            "--weaken-security",
        ),
        ("users: [{name: app}]", "", "--delete-users"),
        ("", "storageClass: fast", "--replace-disks"),
    ] {
        let world = applied(from).await;
        world.api.store(Store::add_storage_classes);
        assert_refused(&world, to, "--yes --force", &format!("add {flag}\n")).await;
        apply(&world, to, &format!("--yes {flag}"))
            .await
            .succeeded();
        assert_unchanged(&world, to).await;
    }
}

#[tokio::test(start_paused = true)]
async fn the_refusal_of_a_later_step_precedes_the_first() {
    let world = empty(1);
    apply(&world, "replicas: 1", "").await.succeeded();
    assert_refused(
        &world,
        "tls: only",
        "--yes",
        "set spec.tls to both in the ensemble's file",
    )
    .await;
    assert_refused(&world, "tls: both, tlsSecret: absent", "--yes", "absent").await;
    let world = applied("").await;
    assert_refused(&world, "replicas: 1, memory: 2Gi", "", "--yes").await;
}

#[tokio::test(start_paused = true)]
async fn a_broken_update_is_reverted_by_the_old_file() {
    let world = applied("").await;
    break_image(&world);
    let broken = apply(&world, &format!("sasl: true, {BAD_IMAGE}"), "").await;
    assert_says(broken.failed(), "revert the file");
    apply(&world, "", "").await.succeeded();
    assert_eq!(pod_starts(&world), 3 + 2);
    assert_unchanged(&world, "").await;
}

#[tokio::test(start_paused = true)]
async fn a_broken_creation_is_corrected_by_the_file() {
    let world = empty(3);
    break_image(&world);
    apply(&world, BAD_IMAGE, "").await.failed();
    // A fake leader needs no quorum, so it must not be the first server to restart.
    world.servers.set_members(Members::new(3, 0, 2));
    let spec = "image: 'zookeeper:3.9.5'";
    apply(&world, spec, "--timeout 100s").await.succeeded();
    assert_unchanged(&world, spec).await;
}

/// Kills the run at evenly spaced writes. The next run must finish, and start no pod twice.
async fn continues_after_kills(exists: bool, spec: &str, flags: &str) {
    let begin = async || {
        let world = empty(3);
        if exists {
            apply(&world, "", "").await.succeeded();
        }
        world.api.reset();
        world
    };
    let whole = begin().await;
    apply(&whole, spec, flags).await.succeeded();
    let (log, changes) = (whole.api.log(), whole.api.applied_changes());
    let writes: Vec<_> = log
        .lines()
        .enumerate()
        .filter(|(_, line)| changes.lines().any(|it| it == *line))
        .collect();
    let kills = std::env::var("APPLY_KILLS").map_or(if is_exhaustive() { 4 } else { 2 }, |it| {
        it.parse().unwrap()
    });
    for (count, request) in writes.iter().skip(2).step_by(writes.len().div_ceil(kills)) {
        let case = format!("killed at request {count}: {request}");
        let world = begin().await;
        kill(&world, Trigger::After(*count), apply(&world, spec, flags)).await;
        expire_lease(&world);
        let resumed = apply(&world, spec, flags).await;
        assert_eq!(resumed.exit.code(), 0, "{case}: {resumed}");
        assert_eq!(pod_starts(&world), pod_starts(&whole), "{case}");
        let objects = |it: &World| {
            let mut names = it.api.names();
            names.retain(|it| !it.starts_with("controllerrevisions"));
            names
        };
        assert_eq!(objects(&world), objects(&whole), "{case}");
        assert_unchanged(&world, spec).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_killed_creation_continues() {
    continues_after_kills(false, "sasl: true, users: [{name: app, paths: [/app]}]", "").await;
}

#[tokio::test(start_paused = true)]
async fn a_scheduled_run_continues_a_killed_migration() {
    continues_after_kills(true, "tls: both", "--scheduled").await;
}

#[tokio::test(start_paused = true)]
async fn a_scheduled_run_continues_a_killed_scale_and_user() {
    continues_after_kills(
        true,
        "replicas: 5, users: [{name: app, paths: [/app]}]",
        "--scheduled",
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_scheduled_run_continues_a_killed_disk_move() {
    continues_after_kills(
        true,
        "storageClass: fast",
        "--scheduled --yes --replace-disks",
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn another_commands_change_is_awaited_left_alone_or_taken_over() {
    let world = applied("").await;
    kill(
        &world,
        Trigger::Always("patch statefulsets/zk-server-4"),
        world.zk("scale zk --replicas 5"),
    )
    .await;
    let waited = apply(&world, "", "--yes --timeout 5s").await;
    assert_eq!(waited.exit, Exit::Deadline, "{waited}");
    assert_eq!(world.api.changes(), "");
    expire_lease(&world);
    assert_refused(&world, "", "--yes --scheduled", "leaves that change alone").await;
    apply(&world, "", "--yes").await.succeeded();
    assert_eq!(pod_starts(&world), 3);
    assert_unchanged(&world, "").await;
}

#[tokio::test(start_paused = true)]
async fn two_runs_of_one_file_may_overlap() {
    for lead in [0, 20, 60] {
        let world = empty(3);
        for spec in [
            "sasl: true, users: [{name: app}]",
            "sasl: true, users: [{name: app}, {name: solr, paths: [/solr]}], replicas: 5",
        ] {
            world.api.reset();
            let (first, second) = tokio::join!(apply(&world, spec, ""), async {
                world.api.await_requests(lead).await;
                apply(&world, spec, "").await
            });
            first.succeeded();
            second.succeeded();
            assert_unchanged(&world, spec).await;
        }
        assert_eq!(pod_starts(&world), 5 + 3);
    }
}

#[tokio::test(start_paused = true)]
async fn a_superseded_run_stops_before_its_next_step() {
    let world = applied("").await;
    let supersede = ApiFault::Meanwhile(|it| {
        edit_annotation(it, "applied", |record| record["file"] = "other".into());
    });
    world
        .api
        .fault(Trigger::Once("patch persistentvolumeclaims"), supersede);
    assert_says(
        apply(&world, "memory: 2Gi, replicas: 5", "").await.failed(),
        "a different file",
    );
    assert_eq!(world.api.object("statefulsets", "zk-server-4"), None);
}

#[tokio::test(start_paused = true)]
async fn only_data_starts_without_bootstrap() {
    let world = empty(3);
    let backup = "backup: {schedule: '@daily', to: pvc/lost, image: 'zk:1'}";
    assert_refused(&world, backup, "--bootstrap=false", "create zk --from FILE").await;
    assert_refused(&world, "", "--scheduled", "creates no ensemble").await;
    kill(
        &world,
        Trigger::Always("patch statefulsets"),
        apply(&world, "", ""),
    )
    .await;
    expire_lease(&world);
    assert_refused(&world, "", "--bootstrap=false", "no data").await;
    apply(&world, "sasl: true", "").await.succeeded();
    world.zk("delete zk --yes").await.succeeded();
    assert_refused(&world, "sasl: true", "--scheduled", "creates no ensemble").await;
    assert_refused(&world, "", "", "--weaken-security").await;
    apply(&world, "sasl: true, replicas: 5", "--bootstrap=false")
        .await
        .succeeded();
    assert_unchanged(&world, "sasl: true, replicas: 5").await;
}

#[tokio::test(start_paused = true)]
async fn a_refused_scheduled_run_renews_certificates() {
    let world = applied("tls: both, clientCertificates: [{name: web, days: 1}]").await;
    world.api.set_clock_ahead(23);
    let outcome = apply(&world, "", "--scheduled").await;
    assert_says(outcome.failed(), "renewed the client certificate");
    let changes = changes_but_the_record(&world);
    assert!(
        changes.lines().count() == 1 && changes.contains("web"),
        "{changes}"
    );
}

#[tokio::test(start_paused = true)]
async fn diff_has_the_exit_codes_of_kubectl() {
    let missing = with_file(&empty(3), "diff", document("")).await;
    assert_eq!(missing.failed().stdout, "ensemble/zk\n  missing\n");
    let world = applied("").await;
    assert_eq!(
        with_file(&world, "diff", document(""))
            .await
            .succeeded()
            .stdout,
        ""
    );
    let differs = with_file(
        &world,
        "diff",
        document("replicas: 5, users: [{name: app}]"),
    )
    .await;
    assert_eq!(
        differs.failed().stdout,
        "ensemble/zk\n  replicas: 3 -> 5\nuser/app\n  missing\n"
    );
    assert_eq!(
        with_file(&world, "diff --memory 2Gi", document(""))
            .await
            .exit,
        Exit::Usage
    );
    world.api.deny("list pods");
    let denied = with_file(&world, "diff", document("")).await;
    assert_eq!(denied.exit, Exit::Usage);
    assert_says(&denied, "rbac apply.diff");
    world.zk("rbac apply.diff -n default").await.succeeded();
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn each_document_has_its_own_namespace_and_result() {
    let world = applied("").await;
    let elsewhere = document("").replace("name: zk", "name: zk, namespace: team");
    let both = format!("{elsewhere}---\n{}", document("memory: 2Gi"));
    assert_eq!(
        with_file(&world, "apply -n default", &both).await.exit,
        Exit::Usage
    );
    assert_eq!(world.api.changes(), "");
    let outcome = with_file(&world, "apply --bootstrap=false", &both).await;
    assert_says(outcome.failed(), "--from FILE -n team");
    assert_eq!(outcome.stdout, "ensemble/zk configured\n");
}

#[tokio::test(start_paused = true)]
async fn a_growth_whose_servers_cannot_start_is_corrected_by_the_file() {
    let world = empty(1);
    apply(&world, &format!("replicas: 1, {BAD_IMAGE}"), "")
        .await
        .succeeded();
    break_image(&world);
    assert_ne!(
        apply(&world, BAD_IMAGE, "--timeout 20s").await.exit,
        Exit::Success
    );
    apply(&world, "", "--yes --timeout 60s").await.succeeded();
    assert_unchanged(&world, "").await;
}

#[tokio::test(start_paused = true)]
async fn a_rejected_creation_starts_with_the_corrected_settings() {
    let world = empty(3);
    break_image(&world);
    world.api.fault(
        Trigger::Always("patch statefulsets"),
        ApiFault::Message(400, "this registry is not allowed"),
    );
    apply(&world, BAD_IMAGE, "").await.failed();
    world.api.reset();
    apply(&world, "", "").await.succeeded();
    assert_eq!(pod_starts(&world), 3);
}

#[tokio::test(start_paused = true)]
async fn a_scheduled_run_seals_a_creation_that_timed_out() {
    // With two of three servers, the first run already seals the ensemble.
    for late in [&[3][..], &[1, 2, 3]] {
        let world = empty(3);
        let is_sealed = || world.api.object("configmaps", "zk-founded").is_some();
        for id in late {
            world.servers.set_behaviour(*id, Behaviour::Refuses);
        }
        assert_eq!(apply(&world, "", "--timeout 3s").await.exit, Exit::Deadline);
        assert_eq!(is_sealed(), late.len() == 1);
        for id in late {
            world.servers.set_behaviour(*id, Behaviour::Serves);
        }
        apply(&world, "", "--scheduled").await.succeeded();
        assert!(is_sealed());
        assert_unchanged(&world, "").await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_revert_cures_the_servers_before_it_needs_a_flag_for_a_new_user() {
    let world = applied("sasl: true").await;
    break_image(&world);
    apply(
        &world,
        &format!("sasl: true, users: [{{name: app}}], {BAD_IMAGE}"),
        "",
    )
    .await
    .failed();
    assert_says(
        apply(&world, "sasl: true", "--yes").await.failed(),
        "--delete-users",
    );
    assert_eq!(pod_starts(&world), 3 + 2);
    apply(&world, "sasl: true", "--yes --delete-users")
        .await
        .succeeded();
    assert_unchanged(&world, "sasl: true").await;
}

#[tokio::test(start_paused = true)]
async fn a_scheduled_run_finishes_a_weakening_that_had_its_flag() {
    let world = applied("sasl: true").await;
    kill(
        &world,
        Trigger::Always("patch persistentvolumeclaims"),
        apply(&world, "", "--yes --weaken-security"),
    )
    .await;
    expire_lease(&world);
    assert_refused(
        &world,
        "memory: 2Gi",
        "--yes --scheduled",
        "--weaken-security",
    )
    .await;
    apply(&world, "", "--yes --scheduled").await.succeeded();
    assert_unchanged(&world, "").await;
}

#[tokio::test(start_paused = true)]
async fn a_scheduled_run_keeps_disks_that_somebody_expanded() {
    let world = applied("").await;
    world.zk("update zk --storage 20Gi").await.succeeded();
    let flags = "--yes --scheduled --replace-disks";
    world.api.reset();
    apply(&world, "", flags).await.failed();
    // The first run records the hold, and protects the recreated StatefulSets from pruning.
    insta::assert_snapshot!(changes_but_the_record(&world), @r"
    patch configmaps/zk fieldManager=kubectl-zk
    patch statefulsets/zk-server-1 fieldManager=kubectl-zk
    patch statefulsets/zk-server-2 fieldManager=kubectl-zk
    patch statefulsets/zk-server-3 fieldManager=kubectl-zk
    ");
    assert!(intent(&world).contains("20Gi"));
    assert_refused(&world, "", flags, "does not replace them").await;
    apply(&world, "storage: 20Gi", flags).await.succeeded();
}

#[test]
fn the_role_covers_those_of_its_workflows() {
    let granted = named("apply").unwrap().needs;
    for verb in [
        "create",
        "scale",
        "update",
        "replace",
        "user",
        "tls",
        "backup",
        "monitoring",
    ] {
        for need in named(verb).unwrap().needs {
            assert!(
                granted.iter().any(|it| it.rule() == need.rule()),
                "{verb}: {need:?}"
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn backups_of_a_lost_ensemble_forbid_an_empty_one() {
    let backup = "backup: {schedule: '@daily', to: 's3://b/zk/', image: 'zk:1'}";
    let with_search = |outcome: PodOutcome| {
        let world = empty(3);
        world.api.store(|it| it.controllers.trial = Some(outcome));
        world
    };
    let world = with_search(PodOutcome::Ended(0, "zk-backup-20270101-030000.tgz"));
    let refused = apply(&world, backup, "").await;
    let restore = "create zk --from s3://b/zk/zk-backup-20270101-030000.tgz";
    assert_says(refused.failed(), restore);
    assert_says(&refused, "--bootstrap=always");
    assert_eq!(world.api.names(), empty(3).api.names());
    apply(&world, backup, "--bootstrap=always")
        .await
        .succeeded();

    let world = with_search(PodOutcome::Ended(1, "error: access denied"));
    let outcome = apply(&world, backup, "").await;
    assert_says(outcome.failed(), "access denied");
    assert_says(&outcome, "--bootstrap=always");
    assert_eq!(world.api.names(), empty(3).api.names());
}

#[tokio::test(start_paused = true)]
async fn a_search_for_backups_that_another_run_displaces_is_repeated() {
    let backup = "backup: {schedule: '@daily', to: 's3://b/zk/', image: 'zk:1'}";
    let with_backup = || {
        let world = empty(3);
        let found = PodOutcome::Ended(0, "zk-backup-20270101-030000.tgz");
        world.api.store(|it| it.controllers.trial = Some(found));
        world
    };
    let undisturbed = with_backup();
    apply(&undisturbed, backup, "").await.failed();
    let is_search = |request: &&str| request.starts_with("create pods/zk-image-trial");
    let creation = undisturbed.api.log().lines().position(|it| is_search(&it));
    let has_finished = ApiFault::Meanwhile(|store| {
        let is_its = |name: &str| name.starts_with("zk-image-trial") || name == "zk-backup";
        store.objects.retain(|key, _| !is_its(&key.2));
    });
    let was_killed = ApiFault::Meanwhile(|store| {
        for (_, pod) in store.objects.iter_mut().filter(|it| it.0.0 == "pods") {
            pod["metadata"]["deletionTimestamp"] = json!("2027-01-01T00:00:00Z");
        }
    });
    for (other_run, accounts) in [(has_finished, 2), (was_killed, 1)] {
        let world = with_backup();
        world
            .api
            .fault(Trigger::At(creation.unwrap() + 2), other_run);
        let refused = apply(&world, backup, "").await;
        assert_says(refused.failed(), "--from s3://b/zk/");
        let log = world.api.log();
        assert_eq!(log.lines().filter(is_search).count(), 2, "{log}");
        let applied = log.matches("patch serviceaccounts/zk-backup").count();
        assert_eq!(applied, accounts, "{log}");
    }
}
