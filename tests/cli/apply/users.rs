//! The users of an ensemble file, and the warning of the verbs whose changes `apply` undoes.

use base64::prelude::*;
use serde_json::json;

use crate::apply::acl;
use crate::apply::applied;
use crate::apply::apply;
use crate::apply::expire_lease;
use crate::apply::kill;
use crate::apply::with_file;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::operations::digest;
use crate::fake::tls::decoded;
use crate::fake::traffic::SessionFault;
use crate::security::restarts;

const APP: &str = "users: [{name: app, paths: [/app]}]";
const BEFORE: &str = "sasl: true, users: [{name: a, paths: [/a]}, {name: b}]";
const AFTER: &str =
    "sasl: true, memory: 2Gi, users: [{name: c, paths: [/d/c]}, {name: d, paths: [/d]}]";
const DELETING: &str = "--yes --delete-users";
const WARNING: &str = "a file manages ensemble zk";

fn password(world: &World, user: &str) -> Option<String> {
    let secret = world.api.object("secrets", &format!("zk-user-{user}"))?;
    Some(decoded(&secret, "password"))
}

fn put_secret(world: &World, username: &str) {
    let data = json!({"username": BASE64_STANDARD.encode(username), "password": BASE64_STANDARD.encode("mine")});
    let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "zk-user-app"}, "data": data});
    world
        .api
        .store(|store| store.put("secrets", "default", secret));
}

async fn assert_settled(world: &World, spec: &str) {
    world.api.reset();
    let outcome = apply(world, spec, "--yes").await;
    assert!(!outcome.succeeded().stderr.contains(WARNING), "{outcome}");
    assert_eq!(world.api.applied_changes(), "");
}

/// Returns the message of a refusal that changed nothing.
async fn refused(world: &World, spec: &str, reason: &str) -> String {
    world.api.reset();
    let outcome = apply(world, spec, "--yes").await;
    assert_ne!(outcome.exit.code(), 0, "{outcome}");
    assert!(outcome.stderr.contains(reason), "{outcome}");
    assert_eq!(world.api.applied_changes(), "");
    outcome.stderr
}

async fn follow_hint(world: &World, message: &str) {
    let (_, rest) = message.split_once("kubectl zk ").unwrap();
    let line = rest.lines().next().unwrap();
    world.zk(&format!("{line} --yes")).await.succeeded();
}

async fn assert_replaced(world: &World) {
    assert_eq!(restarts(world), 3);
    let list = world.zk("user list zk -o jsonpath={.items[*].name}").await;
    assert_eq!((list.stdout.trim(), list.stderr.as_str()), ("c d", ""));
    assert_eq!([password(world, "a"), password(world, "b")], [None, None]);
    assert_eq!(acl(world, "/a"), "digest:a:revoked:rwcda");
    assert!(acl(world, "/d").contains("sasl:d:") && acl(world, "/d/c").contains("sasl:c:"));
    assert_settled(world, AFTER).await;
}

#[tokio::test(start_paused = true)]
async fn users_cost_no_restart_at_creation_and_one_together_with_settings() {
    let world = applied(BEFORE).await;
    assert_eq!(restarts(&world), 0);
    assert!(acl(&world, "/a").contains("sasl:a:"));
    assert_settled(&world, BEFORE).await;
    refused(&world, AFTER, "--delete-users").await;
    let outcome = apply(&world, AFTER, DELETING).await;
    assert!(!outcome.succeeded().stderr.contains(WARNING), "{outcome}");
    assert_replaced(&world).await;
}

async fn assert_continues_after_a_kill_at(request: &'static str) {
    let world = applied(BEFORE).await;
    kill(
        &world,
        Trigger::Always(request),
        apply(&world, AFTER, DELETING),
    )
    .await;
    expire_lease(&world);
    let stored = password(&world, "c").unwrap();
    apply(&world, AFTER, DELETING).await.succeeded();
    assert_eq!(password(&world, "c"), Some(stored));
    assert_replaced(&world).await;
}

#[tokio::test(start_paused = true)]
async fn continues_after_a_kill_between_two_passwords() {
    assert_continues_after_a_kill_at("create secrets/zk-user-d").await;
}

#[tokio::test(start_paused = true)]
async fn continues_after_a_kill_in_the_rollout() {
    assert_continues_after_a_kill_at("create pods/zk-server-1-0/eviction").await;
}

#[tokio::test(start_paused = true)]
async fn continues_after_a_kill_in_a_deletion() {
    assert_continues_after_a_kill_at("delete secrets/zk-user-b").await;
}

#[tokio::test(start_paused = true)]
async fn reverting_the_file_keeps_a_user_whose_deletion_failed() {
    let world = applied(APP).await;
    let before = (password(&world, "app"), acl(&world, "/app"));
    world.api.fault(
        Trigger::Always("delete secrets/zk-user-app"),
        ApiFault::Forbidden,
    );
    apply(&world, "", DELETING).await.failed();
    assert_eq!(acl(&world, "/app"), "digest:app:revoked:rwcda");
    world.api.reset();
    apply(&world, APP, "--yes").await.succeeded();
    assert_eq!((password(&world, "app"), acl(&world, "/app")), before);
    assert_settled(&world, APP).await;
}

#[tokio::test(start_paused = true)]
async fn an_acl_that_the_application_has_set_is_kept_and_fails_the_run() {
    let spec = format!("tls: both, sasl: true, {APP}");
    let world = applied(&spec).await;
    let granted = acl(&world, "/app");
    world
        .servers
        .tree(|tree| tree.protect("/app", "world:anyone:rwcda"));
    let outcome = apply(&world, &spec, "--yes").await;
    assert_eq!(acl(&world, "/app"), "world:anyone:rwcda");
    follow_hint(&world, &outcome.failed().stderr).await;
    assert_eq!(acl(&world, "/app"), granted);
}

#[tokio::test(start_paused = true)]
async fn a_password_that_another_tool_stores_joins_the_old_one() {
    let world = applied(APP).await;
    let before = acl(&world, "/app");
    put_secret(&world, "app");
    apply(&world, APP, "--yes").await.succeeded();
    let after = acl(&world, "/app");
    assert!(
        after.contains(&before) && after.contains(&digest("app:mine")),
        "{after}"
    );
    assert_settled(&world, APP).await;
}

#[tokio::test(start_paused = true)]
async fn correcting_the_file_withdraws_a_grant_that_failed() {
    let world = applied("").await;
    world.servers.traffic(|it| {
        it.faults
            .push(("create /typo", 1, SessionFault::DropResponse));
    });
    apply(&world, "users: [{name: app, paths: [/typo/app]}]", "--yes")
        .await
        .failed();
    apply(&world, APP, "--yes").await.succeeded();
    assert_eq!(world.zk("znode ls zk /typo").await.succeeded().stdout, "");
    assert!(acl(&world, "/app").contains("digest:app:"));
    assert_settled(&world, APP).await;
}

#[tokio::test(start_paused = true)]
async fn a_path_gains_new_schemes_and_outlives_its_declaration() {
    let world = applied(APP).await;
    apply(&world, &format!("sasl: true, {APP}"), "--yes")
        .await
        .succeeded();
    let granted = acl(&world, "/app");
    assert!(granted.contains("digest:app:") && granted.contains("sasl:app:"));
    apply(&world, "sasl: true, users: [{name: app}]", "--yes")
        .await
        .succeeded();
    assert_eq!((acl(&world, "/app"), restarts(&world)), (granted, 3));
}

#[tokio::test(start_paused = true)]
async fn a_users_own_secret_is_used_and_kept() {
    let (world, spec) = (applied("sasl: true").await, format!("sasl: true, {APP}"));
    put_secret(&world, "other");
    refused(&world, &spec, "names another user").await;
    put_secret(&world, "app");
    apply(&world, &spec, "--yes").await.succeeded();
    assert_settled(&world, &spec).await;
    apply(&world, "sasl: true", DELETING).await.succeeded();
    assert_eq!(password(&world, "app").as_deref(), Some("mine"));
    assert_eq!(restarts(&world), 6);
}

#[tokio::test(start_paused = true)]
async fn a_password_is_neither_rotated_nor_replaced() {
    let world = applied(BEFORE).await;
    world.zk("user passwd zk a --yes").await.succeeded();
    assert_settled(&world, BEFORE).await;
    world
        .api
        .store(|store| store.remove("secrets", "zk-user-b"));
    follow_hint(
        &world,
        &refused(&world, BEFORE, "zk-user-b of user b is missing").await,
    )
    .await;
    // This run protects the new Secret from pruning.
    apply(&world, BEFORE, "--yes").await.succeeded();
    assert_settled(&world, BEFORE).await;
}

#[tokio::test(start_paused = true)]
async fn a_path_that_would_lock_clients_out_is_refused() {
    let world = applied("").await;
    world.servers.tree(|tree| tree.add(["/app"]));
    refused(&world, APP, "does not belong to user app").await;
    world
        .servers
        .tree(|tree| tree.protect("/app", "digest:app:other:rwcda"));
    follow_hint(&world, &refused(&world, APP, "would be locked out").await).await;
    apply(&world, APP, "--yes").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_path_that_stays_open_fails_the_run_after_the_rest_is_applied() {
    let world = applied("users: [{name: app}]").await;
    world.servers.tree(|tree| tree.add(["/app"]));
    let spec = "users: [{name: app, paths: [/app]}, {name: b, paths: [/b]}]";
    let plan = apply(&world, spec, "--dry-run").await;
    assert!(
        plan.succeeded().stderr.contains("fails at its end"),
        "{plan}"
    );
    let outcome = apply(&world, spec, "--yes").await;
    let said = &outcome.failed().stderr;
    assert!(
        said.contains(r#"is applied, but "/app" does not belong to user app"#),
        "{said}"
    );
    assert_eq!(acl(&world, "/app"), "world:anyone:rwcda");
    assert!(acl(&world, "/b").starts_with("digest:b:"));
    apply(&world, spec, "--yes --scheduled").await.failed();
    apply(&world, spec, "--yes").await.failed();
    let status = world.zk("status zk").await.stdout;
    assert!(
        status.contains("does not belong to user app") && !status.contains("resolved"),
        "{status}"
    );
    follow_hint(&world, said.split_once("to give it").unwrap().1).await;
    // This run records that the failure is over.
    apply(&world, spec, "--yes").await.succeeded();
    assert_settled(&world, spec).await;
}

#[tokio::test(start_paused = true)]
async fn a_path_that_is_found_open_only_after_the_plan_fails_the_run() {
    let world = applied("users: [{name: app}]").await;
    world.api.reset();
    let (mut run, mut has_begun) = (Box::pin(apply(&world, APP, "--yes")), false);
    // A client creates the path once the run has recorded that it begins.
    let outcome = std::future::poll_fn(|task| {
        if !has_begun && !world.api.applied_changes().is_empty() {
            has_begun = true;
            world.servers.tree(|tree| tree.add(["/app"]));
        }
        run.as_mut().poll(task)
    })
    .await;
    assert!(
        outcome.failed().stderr.contains("is applied, but"),
        "{outcome}"
    );
}

#[tokio::test(start_paused = true)]
async fn export_finds_the_paths_but_not_an_applications_znodes() {
    let world = applied("users: [{name: app, paths: [/app, /teams/one]}]").await;
    world.servers.tree(|tree| {
        tree.add(["/open", "/open/lock", "/app/lock"]);
        for path in ["/open/lock", "/app/lock"] {
            tree.protect(path, &tree.acl("/app"));
        }
    });
    let file = world.zk("export zk").await.stdout;
    assert!(
        file.contains("/app") && file.contains("/teams/one") && !file.contains("/lock"),
        "{file}"
    );
    with_file(&world, "diff", file).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn other_verbs_keep_the_record_and_warn_of_what_apply_undoes() {
    let world = applied("").await;
    let record = || {
        world.api.object("configmaps", "zk").unwrap()["metadata"]["annotations"]["kubectl-zk/applied"].take()
    };
    let before = record();
    let claim = json!({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "backups"}});
    world
        .api
        .store(|store| store.put("persistentvolumeclaims", "default", claim));
    for (line, warnings) in [
        ("diff zk", 0),
        ("create zk", 0),
        ("update zk", 0),
        ("scale zk --replicas 3", 0),
        ("update zk --annotation team=a", 1),
        ("update zk --undo", 1),
        ("scale zk --replicas 5", 1),
        ("user create zk app", 1),
        ("user passwd zk app", 0),
        ("user delete zk app", 1),
        (
            "backup zk --schedule @daily --to pvc/backups --image plugin:1",
            1,
        ),
        ("backup zk --schedule none", 1),
        ("delete zk --dry-run", 1),
    ] {
        let outcome = world.zk(&format!("{line} --yes")).await;
        assert_eq!(
            outcome.succeeded().stderr.matches(WARNING).count(),
            warnings,
            "{line}: {outcome}"
        );
        assert_eq!(record(), before, "{line}");
    }
    let line = "scale zk --replicas 3 --dry-run";
    assert!(
        world
            .zk(line)
            .await
            .stderr
            .contains("kubectl annotate configmap zk kubectl-zk/applied-")
    );
    world.api.store(|store| {
        store.change("configmaps", "zk", |it| {
            it["metadata"]["annotations"]
                .as_object_mut()
                .unwrap()
                .remove("kubectl-zk/applied");
        });
    });
    assert!(!world.zk(line).await.succeeded().stderr.contains(WARNING));
}
