//! `user` as a change: dry runs, conflicts, and refusals before the first write.

use serde_json::json;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::security::created;
use crate::security::findings;
use crate::security::refusal;
use crate::security::restarts;
use crate::security::secrets;

fn announce(world: &World, verb: &str, wish: &str) {
    let change = json!({"id": "other", "verb": verb, "wish": wish, "since": 0, "seen": u32::MAX, "by": "jane"});
    world.api.store(|store| {
        store.change("configmaps", "zk", |it| {
            it["metadata"]["annotations"]["kubectl-zk/change"] = change.to_string().into();
        });
    });
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_changes_nothing_and_prints_the_steps_of_the_real_run() {
    let world = created("--sasl").await;
    let tree = || world.servers.tree(|tree| tree.nodes.clone());
    for (line, count) in [
        ("create zk app --path /app", 6),
        ("passwd zk app", 6),
        ("passwd zk app --drop-old", 2),
        ("delete zk app", 6),
        ("passwd zk --superuser", 6),
    ] {
        world.api.reset();
        let before = tree();
        let dry = world.zk(&format!("user {line} --dry-run")).await;
        assert_eq!(world.api.changes(), "", "{line}");
        let server = world.zk(&format!("user {line} --dry-run=server")).await;
        assert_eq!(dry.succeeded().stdout, server.succeeded().stdout);
        assert_eq!(
            (world.api.applied_changes(), tree()),
            (String::new(), before)
        );
        assert_eq!(dry.stdout.lines().count(), count, "{dry}");
        let real = world.zk(&format!("user {line} --yes")).await;
        let mut said = real.succeeded().stderr.lines();
        assert!(
            dry.stdout
                .lines()
                .all(|step| said.any(|it| it.ends_with(step))),
            "{dry}{real}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_conflicting_change_refuses_before_the_first_write() {
    for (flags, verb, wish, text) in [
        ("", "restore", "1234", "a backup is being restored"),
        (
            "--sasl",
            "update",
            "user create a",
            "user a is being created",
        ),
    ] {
        let world = created(flags).await;
        world.zk("user create zk app").await.succeeded();
        announce(&world, verb, wish);
        for line in ["create zk b --path /b", "passwd zk app", "delete zk app"] {
            let said = refusal(&world, &format!("user {line} --yes")).await;
            assert!(said.contains(text), "{said}");
        }
        assert!(world.servers.tree(|tree| !tree.nodes.contains_key("/b")));
    }
}

#[tokio::test(start_paused = true)]
async fn without_sasl_concurrent_commands_take_turns() {
    let world = created("").await;
    let lines = ["a", "b", "c"].map(|it| format!("user create zk {it} --path /{it}"));
    for outcome in futures::future::join_all(lines.iter().map(|it| world.zk(it))).await {
        outcome.succeeded();
    }
    assert_eq!(
        world
            .zk("user list zk -o name")
            .await
            .stdout
            .lines()
            .count(),
        3
    );
    announce(&world, "update", "1234");
    let said = refusal(&world, "user create zk d --timeout 5s").await;
    assert!(said.contains("one change at a time"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn an_interrupted_change_is_reported_with_its_command() {
    let world = created("--sasl").await;
    for line in [
        "user create zk app --path /app",
        "user passwd zk app",
        "user delete zk app",
    ] {
        let before = restarts(&world);
        world.api.fault(
            Trigger::Once("create pods/zk-server-1-0/eviction"),
            ApiFault::Forbidden,
        );
        world.zk(&format!("{line} --yes")).await.failed();
        let status = world.zk("status zk").await.stdout;
        assert!(
            status.contains("degraded") && status.contains(line),
            "{status}"
        );
        world.zk(&format!("{line} --yes")).await.succeeded();
        let left = Vec::from_iter(line.contains("passwd").then_some("old-password"));
        assert_eq!(findings(&world, "status zk").await, left);
        assert_eq!(restarts(&world), before + 3, "{line}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_field_conflict_refuses_first_and_its_flag_exists() {
    let world = created("--sasl").await;
    let before = secrets(&world);
    let conflict = ApiFault::FieldConflict("argocd-controller", ".spec.template.spec.volumes");
    world
        .api
        .fault(Trigger::Always("patch statefulsets"), conflict);
    let outcome = world.zk("user create zk app").await;
    assert!(
        outcome.failed().stderr.contains("--force-conflicts"),
        "{outcome}"
    );
    assert_eq!(secrets(&world), before);
    world
        .zk("user create zk app --force-conflicts")
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn an_ensemble_that_a_restart_would_empty_must_grow_first() {
    let world = World::default();
    world.servers.set_members(Members::new(1, 0, 1));
    world
        .zk("create zk --replicas 1 --ephemeral --sasl")
        .await
        .succeeded();
    let (said, scale) = (
        refusal(&world, "user create zk app").await,
        "scale zk --replicas 3",
    );
    assert!(said.contains("no disks") && said.contains(scale), "{said}");
    world.zk(scale).await.succeeded();
    world.zk("user create zk app").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn an_abandoned_change_of_a_user_who_is_gone_is_cleared_by_its_command() {
    let world = created("").await;
    let change = json!({"id": "other", "verb": "update", "wish": "user passwd app", "since": 0, "seen": 0, "by": "jane"});
    world.api.store(|store| {
        store.change("configmaps", "zk", |it| {
            it["metadata"]["annotations"]["kubectl-zk/change"] = change.to_string().into();
        });
    });
    assert_eq!(findings(&world, "status zk").await, ["change-left"]);
    world.zk("user passwd zk app").await.failed();
    assert_eq!(findings(&world, "status zk").await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn without_a_server_no_change_of_acls_begins() {
    let world = created("").await;
    world.zk("user create zk app").await.succeeded();
    for id in 1..=3 {
        world.servers.set_behaviour(id, Behaviour::Refuses);
    }
    for line in ["create zk b --path /b", "passwd zk app", "delete zk app"] {
        let said = refusal(&world, &format!("user {line} --yes")).await;
        assert!(said.contains("no server of ensemble zk serves"), "{said}");
    }
    let outcome = world.zk("user create zk b").await;
    assert!(
        outcome.succeeded().stderr.contains("can log in is unknown"),
        "{outcome}"
    );
}

async fn interrupt_rollout(world: &World, line: &str) {
    world.api.fault(
        Trigger::Once("create pods/zk-server-1-0/eviction"),
        ApiFault::Forbidden,
    );
    world.zk(line).await.failed();
}

#[tokio::test(start_paused = true)]
async fn another_change_does_not_reverse_an_interrupted_deletion() {
    for (other, last) in [
        ("update zk", "user delete zk app --yes"),
        ("user create zk other", "user create zk app"),
    ] {
        let world = created("--sasl").await;
        world.zk("user create zk app --path /app").await.succeeded();
        interrupt_rollout(&world, "user delete zk app --yes").await;
        assert_eq!(
            world.servers.tree(|tree| tree.acl("/app")),
            "digest:app:revoked:rwcda"
        );
        world.zk(other).await.succeeded();
        let set = world.api.object("statefulsets", "zk-server-1").unwrap();
        assert!(!set["spec"].to_string().contains("zk-user-app"), "{other}");
        let status = world.zk("status zk -o json").await.stdout;
        assert!(
            status.contains("deletion of user app is unfinished")
                && status.contains("user delete zk app"),
            "{status}"
        );
        assert!(
            refusal(&world, "user passwd zk app --yes")
                .await
                .contains("is being deleted")
        );
        world.zk(last).await.succeeded();
        assert_eq!(findings(&world, "status zk").await, [""; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_change_of_a_user_keeps_the_record_of_an_unfinished_change() {
    for (line, request) in [
        (
            "user passwd zk --superuser",
            "create pods/zk-server-1-0/eviction",
        ),
        ("user delete zk a", "delete secrets/zk-user-a"),
        ("user passwd zk a --drop-old", "patch secrets/zk-user-a"),
        ("scale zk --replicas 5", "patch statefulsets/zk-server-5"),
    ] {
        let world = created("").await;
        world.zk("user create zk a").await.succeeded();
        world.zk("user passwd zk a").await.succeeded();
        world.api.fault(Trigger::Once(request), ApiFault::Forbidden);
        world.zk(&format!("{line} --yes")).await.failed();
        let before = findings(&world, "status zk").await;
        world.zk("user create zk b").await.succeeded();
        assert_eq!(findings(&world, "status zk").await, before, "{line}");
        let status = world.zk("status zk -o json").await.stdout;
        assert!(status.contains(line), "{line}: {status}");
        world.zk(&format!("{line} --yes")).await.succeeded();
        assert!(
            !findings(&world, "status zk")
                .await
                .contains(&"change-left".to_owned())
        );
    }
}
