//! `user` beside clients that have their own passwords, or that keep creating znodes.

use std::time::Duration;

use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::operations::digest;
use crate::security::created;
use crate::security::findings;
use crate::security::put_secret;
use crate::security::refusal;
use crate::security::secrets;
use crate::security::value;

pub(super) fn entry(login: &str) -> String {
    format!("digest:{}:rwcda", digest(login))
}

pub(super) fn current_entry(world: &World) -> String {
    entry(&format!("app:{}", value(world, "zk-user-app", "password")))
}

pub(super) fn acl(world: &World, path: &str) -> String {
    world.servers.tree(|tree| tree.acl(path))
}

pub(super) fn protect(world: &World, path: &str, acl: &str) {
    world.servers.tree(|tree| tree.protect(path, acl));
}

pub(super) async fn with_app(flags: &str) -> World {
    let world = created(flags).await;
    world.zk("user create zk app --path /app").await.succeeded();
    world
}

/// Runs a command while a client creates a znode with this ACL every second.
async fn beside_writer(world: &World, acl: &str, line: &str) -> Outcome {
    let mut command = Box::pin(world.zk(line));
    loop {
        world
            .servers
            .tree(|tree| tree.protect(&format!("/open/{}", tree.nodes.len()), acl));
        if let Ok(outcome) = tokio::time::timeout(Duration::from_secs(1), &mut command).await {
            return outcome;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_unknown_password_is_replaced_only_after_a_question() {
    let (world, own) = (created("").await, entry("solr:own"));
    let line = "user create zk solr --path /solr";
    protect(&world, "/solr", &own);
    let said = refusal(&world, line).await;
    assert!(
        said.contains("kubectl create secret generic zk-user-solr"),
        "{said}"
    );
    put_secret(
        &world,
        "zk-user-solr",
        &[("username", "solr"), ("password", "own")],
    );
    world.zk(line).await.succeeded();
    assert_eq!(acl(&world, "/solr"), own);

    protect(&world, "/solr/a/b", &entry("solr:other"));
    assert!(refusal(&world, line).await.contains("/solr/a/b"));
    assert!(
        refusal(&world, "user delete zk solr")
            .await
            .contains("/solr/a/b")
    );
    assert_eq!(acl(&world, "/solr/a/b"), entry("solr:other"));
    world.zk_answering("y", line).await.succeeded();
    assert_eq!(acl(&world, "/solr/a/b"), own);
}

#[tokio::test(start_paused = true)]
async fn a_repeated_passwd_extends_acls_in_both_directions() {
    let world = with_app("").await;
    let old = current_entry(&world);
    world.zk("user passwd zk app").await.succeeded();
    let new = current_entry(&world);
    protect(&world, "/app/old", &old);
    protect(&world, "/app/new", &new);
    world.zk("user passwd zk app").await.succeeded();
    assert_eq!(acl(&world, "/app/old"), format!("{old},{new}"));
    assert_eq!(acl(&world, "/app/new"), format!("{new},{old}"));
}

#[tokio::test(start_paused = true)]
async fn an_old_password_stays_while_a_client_creates_znodes_with_it() {
    let (world, line) = (with_app("").await, "user passwd zk app --drop-old");
    let old = current_entry(&world);
    world.zk("user passwd zk app").await.succeeded();
    let before = (secrets(&world), acl(&world, "/app"));
    world.zk_answering("n", line).await.failed();
    let outcome = beside_writer(&world, &old, line).await;
    assert!(
        outcome.failed().stderr.contains("has just created"),
        "{outcome}"
    );
    assert_eq!((secrets(&world), acl(&world, "/app")), before);
    world.zk(line).await.succeeded();
    assert_eq!(acl(&world, "/app"), current_entry(&world));
}

#[tokio::test(start_paused = true)]
async fn a_deletion_fails_until_a_pass_changes_nothing() {
    let (world, line) = (with_app("").await, "user delete zk app --yes");
    let (before, granted) = (secrets(&world), current_entry(&world));
    let outcome = beside_writer(&world, &granted, line).await;
    assert!(
        outcome.failed().stderr.contains("pass 10 still changed"),
        "{outcome}"
    );
    assert_eq!(secrets(&world), before);
    assert_eq!(
        findings(&world, "status zk").await,
        ["change-left", "no-login"]
    );
    world.zk(line).await.succeeded();
    world
        .servers
        .tree(|tree| assert!(tree.nodes.keys().all(|it| tree.acl(it) != granted)));

    assert!(refusal(&world, line).await.contains("has no user app"));
    protect(&world, "/revived", &granted);
    world.zk(line).await.succeeded();
    assert_eq!(acl(&world, "/revived"), "digest:app:revoked:rwcda");
}

#[tokio::test(start_paused = true)]
async fn a_deleted_users_certificate_is_deleted_and_not_revived_silently() {
    let (world, line) = (with_app("--tls").await, "user create zk app --path /app");
    for line in [
        "tls client zk app --secret",
        "user delete zk app --yes",
        "tls rotate zk",
    ] {
        world.zk(line).await.succeeded();
    }
    assert_eq!(world.api.object("secrets", "zk-tls-app"), None);
    world.zk_answering("n", line).await.failed();
    assert_eq!(acl(&world, "/app"), "digest:app:revoked:rwcda");
    let outcome = world.zk(line).await;
    assert!(
        outcome
            .succeeded()
            .stderr
            .starts_with("Warning: a user app was deleted earlier"),
        "{outcome}"
    );
}

#[tokio::test(start_paused = true)]
async fn the_superusers_old_password_leaves_the_acls() {
    let world = created("").await;
    let own = || {
        entry(&format!(
            "super:{}",
            value(&world, "zk-identity", "password")
        ))
    };
    let (old, other) = (own(), entry("super:of-an-application"));
    protect(&world, "/a", &format!("{old},{other}"));
    world.zk("user passwd zk --superuser").await.succeeded();
    assert_ne!(own(), old);
    assert_eq!(acl(&world, "/a"), format!("{},{other}", own()));
}
