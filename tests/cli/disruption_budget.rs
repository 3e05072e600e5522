//! An ensemble beside a disruption budget that belongs to others, and without one of its own.

use serde_json::Value;
use serde_json::json;

use crate::apply::applied;
use crate::apply::apply;
use crate::apply::pod_starts;
use crate::fake::World;
use crate::fake::members::Members;
use crate::scale::ensemble;
use crate::security::refusal;

const BUDGETS: &str = "poddisruptionbudgets";
const CURE: &str = "update zk --disruption-budget=false -n default";

/// Adds a budget that keeps this many of three servers.
fn add_budget(world: &World, name: &str, kept: u8) {
    let selector = json!({"matchLabels": {"app.kubernetes.io/name": "zookeeper"}});
    let budget = json!({
        "metadata": {"name": name, "generation": 1},
        "spec": {"selector": selector, "minAvailable": kept},
        "status": {"observedGeneration": 1, "expectedPods": 3, "desiredHealthy": kept},
    });
    world.api.store(|it| it.put(BUDGETS, "default", budget));
}

fn has_own(world: &World) -> bool {
    world.api.object(BUDGETS, "zk").is_some()
}

/// Returns the id, message and fix of each finding about budgets.
async fn findings(world: &World) -> String {
    let status: Value = serde_json::from_str(&world.zk("status zk -o json").await.stdout).unwrap();
    let all = status["findings"].as_array().unwrap().iter();
    let lines = all.map(|it| ["id", "message", "fix"].map(|key| it[key].as_str().unwrap_or("")));
    let lines = lines.filter(|it| it[0].ends_with("-budget"));
    lines.map(|it| it.join("\n") + "\n").collect()
}

/// Types the first command of the plugin that a hint of the refusal has.
async fn type_cure(world: &World, refusal: &str) {
    let mut hints = refusal.lines().filter(|it| it.starts_with("hint: "));
    let (_, cure) = hints
        .find_map(|it| it.split_once("kubectl zk "))
        .expect(refusal);
    world.zk(&format!("{cure} --yes")).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_second_budget_is_a_finding_whose_cure_leaves_it_alone() {
    let world = ensemble(3, 0).await;
    add_budget(&world, "company", 2);
    let (theirs, starts) = (world.api.object(BUDGETS, "company"), pod_starts(&world));
    for line in ["status zk", "check zk", "status -A -o json"] {
        let said = world.zk(line).await;
        assert!(said.stdout.contains("company also selects"), "{said}");
        assert!(said.stdout.contains(CURE), "{said}");
    }
    type_cure(&world, &refusal(&world, "restart zk").await).await;
    assert_eq!(
        (findings(&world).await.as_str(), pod_starts(&world)),
        ("", starts)
    );
    for line in [
        "restart zk",
        "update zk --memory 2Gi",
        "create zk",
        "diff zk",
    ] {
        world.zk(line).await.succeeded();
        assert!(!has_own(&world), "{line}");
    }
    assert_eq!(world.api.object(BUDGETS, "company"), theirs);
}

#[tokio::test(start_paused = true)]
async fn an_update_that_would_recreate_the_budget_is_refused_before_it_begins() {
    let world = ensemble(3, 0).await;
    add_budget(&world, "company", 2);
    world.api.store(|it| it.remove(BUDGETS, "zk"));
    assert!(findings(&world).await.contains(CURE));
    assert!(
        refusal(&world, "update zk --memory 2Gi")
            .await
            .contains(CURE)
    );
    world.zk(&format!("{CURE} --memory 2Gi")).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn the_cure_works_during_an_unfinished_change() {
    let changes = [
        "restart zk",
        "update zk --tls",
        "update zk --memory 2Gi",
        "user create zk app",
        "user passwd zk --superuser",
    ];
    for change in changes {
        let world = ensemble(3, 0).await;
        world.zk("update zk --sasl --yes").await.succeeded();
        world.api.deny("create pods/eviction");
        let line = format!("{change} --yes --timeout 60s");
        world.zk(&line).await.failed();
        world.api.deny("");
        add_budget(&world, "company", 2);
        assert!(findings(&world).await.contains(CURE), "{change}");
        type_cure(&world, &world.zk(&line).await.failed().stderr).await;
        world.zk(&line).await.succeeded();
        world.zk("status zk --exit-code").await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn the_cure_of_a_refused_undo_keeps_the_way_back() {
    let world = ensemble(3, 0).await;
    world.zk("update zk --memory 2Gi").await.succeeded();
    add_budget(&world, "company", 2);
    type_cure(&world, &refusal(&world, "update zk --undo").await).await;
    world.zk("diff zk --memory 1Gi").await.succeeded();
    assert!(!has_own(&world));
    let said = world.zk(&format!("{CURE} --undo --memory 3Gi")).await;
    assert!(said.stderr.contains("cannot be combined"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn no_verb_touches_a_budget_of_others_that_has_the_ensembles_name() {
    let (world, folder) = (World::default(), tempfile::tempdir().unwrap());
    world.servers.set_members(Members::new(3, 0, 1));
    add_budget(&world, "zk", 2);
    let (theirs, dir) = (world.api.object(BUDGETS, "zk"), folder.path().display());
    for line in [
        "create zk --disruption-budget=false --dry-run=client -o name",
        "create zk --disruption-budget=false -o name",
        "update zk --label team=a",
        &format!("backup zk -o {dir}/zk.tgz"),
        &format!("restore zk --from {dir}/zk.tgz --confirm zk --save-to {dir}"),
        "scale zk --replicas 5",
        "scale zk --replicas 3",
        "delete zk",
        "create zk",
    ] {
        let said = world.zk(&format!("{line} --yes")).await;
        assert!(!said.succeeded().stdout.contains("budget"), "{said}");
        assert!(!said.stderr.contains("set the disruption"), "{said}");
        assert_eq!(world.api.object(BUDGETS, "zk"), theirs, "{line}");
    }
    assert_eq!(findings(&world).await, "");
}

#[tokio::test(start_paused = true)]
async fn the_daily_run_keeps_both_cures_until_the_file_has_the_setting() {
    let world = applied("").await;
    add_budget(&world, "company", 2);
    world.api.store(|it| it.remove(BUDGETS, "zk"));
    apply(&world, "", "--yes --scheduled").await;
    assert!(!has_own(&world));
    world.zk(CURE).await.succeeded();
    let held = apply(&world, "", "--yes --scheduled").await;
    assert!(held.stderr.contains("disruptionBudget: false"), "{held}");
    assert!(!has_own(&world));
    for (spec, flags, expected) in [
        ("disruptionBudget: false", "", false),
        ("disruptionBudget: false", "--scheduled", false),
        ("", "", true),
        (
            "disruptionBudget: false, memory: 2Gi, replicas: 5",
            "",
            false,
        ),
    ] {
        apply(&world, spec, &format!("--yes {flags}"))
            .await
            .succeeded();
        assert_eq!(has_own(&world), expected, "{spec}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_budgets_of_others_are_judged_where_the_ensemble_has_none() {
    let world = ensemble(3, 0).await;
    world.zk(CURE).await.succeeded();
    let mut all = vec![findings(&world).await];
    for (name, kept) in [("company", 1), ("company", 3), ("team", 2)] {
        add_budget(&world, name, kept);
        all.push(findings(&world).await);
    }
    insta::assert_snapshot!(all.join("\n"), @"
    no-budget
    no PodDisruptionBudget selects servers 1, 2 and 3: a drain may take more servers than the ensemble survives
    kubectl zk update zk --disruption-budget=true -n default

    low-budget
    2 voters can be evicted at once: a drain may take more servers than the ensemble survives; ask the owner of PodDisruptionBudget company to allow one eviction at a time
    kubectl describe poddisruptionbudget company -n default

    high-budget
    servers 1, 2 and 3 can never be evicted, which blocks drains and restarts; ask the owner of PodDisruptionBudget company to allow one eviction
    kubectl describe poddisruptionbudget company -n default

    high-budget
    PodDisruptionBudgets company and team select servers 1, 2 and 3, and Kubernetes evicts no pod that has two budgets: ask their owners to let only one select the servers
    kubectl describe poddisruptionbudget company team -n default
    high-budget
    servers 1, 2 and 3 can never be evicted, which blocks drains and restarts; ask the owner of PodDisruptionBudget company to allow one eviction
    kubectl describe poddisruptionbudget company -n default
    ");
    world.api.store(|it| {
        it.remove(BUDGETS, "company");
        it.change(BUDGETS, "team", |it| it["status"] = Value::Null);
    });
    let said = world.zk("check zk").await;
    assert!(said.stdout.contains("team has no current status"), "{said}");
}
