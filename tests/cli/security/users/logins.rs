//! Secrets that others write, and users that the servers have not loaded.

use serde_json::Value;

use crate::fake::World;
use crate::fake::operations::digest;
use crate::security::created;
use crate::security::findings;
use crate::security::put_secret;
use crate::security::refusal;
use crate::security::restarts;
use crate::security::secrets;
use crate::security::users::secrets_after_deletion;
use crate::security::value;

fn put_password(world: &World, password: &str) {
    put_secret(
        world,
        "zk-user-app",
        &[
            ("username", "app"),
            ("password", password),
            ("jaas.conf", "x"),
        ],
    );
}

async fn with_own_secret(flags: &str) -> World {
    let world = created(flags).await;
    put_password(&world, "pässwört");
    world.zk("user create zk app --path /app").await.succeeded();
    world
}

/// Asserts that all three commands report the problem, and that its fix clears it.
async fn follow_fix(world: &World, text: &str, fix: &str, remaining: &[&str]) {
    let list = world.zk("user list zk -o json").await;
    let list: Value = serde_json::from_str(&list.succeeded().stdout).unwrap();
    let problem = list["items"][0]["problem"].as_str().unwrap();
    assert!(
        problem.contains(text) && problem.contains("zk-user-app"),
        "{problem}"
    );
    assert_eq!(
        list["items"][0]["fix"],
        format!("kubectl zk {fix} -n default")
    );
    assert!(world.zk("check zk -o json").await.stdout.contains(problem));
    let status = world.zk("status zk -o json").await.stdout;
    assert!(
        status.contains(problem) && status.contains("degraded"),
        "{status}"
    );
    world.zk(&format!("{fix} --yes")).await.succeeded();
    assert_eq!(findings(world, "status zk").await, remaining);
}

#[tokio::test(start_paused = true)]
async fn a_missing_key_is_named_and_no_key_is_removed() {
    let (world, line) = (created("").await, "user create zk app");
    put_secret(&world, "zk-user-app", &[("password", "keepme")]);
    assert!(
        refusal(&world, line)
            .await
            .contains("lacks the key `username`")
    );
    put_secret(
        &world,
        "zk-user-app",
        &[("username", "app"), ("client-password", "keepme")],
    );
    let said = refusal(&world, line).await;
    assert!(
        said.contains("key `password`, but has client-password") && !said.contains("keepme"),
        "{said}"
    );
    for line in [
        "passwd zk app",
        "create zk app",
        "passwd zk app",
        "passwd zk app --drop-old",
        "delete zk app",
    ] {
        world.zk(&format!("user {line} --yes")).await.succeeded();
        assert_eq!(value(&world, "zk-user-app", "client-password"), "keepme");
    }
    put_secret(
        &world,
        "zk-user-kubectl-zk",
        &[("username", "kubectl-zk"), ("note", "keepme")],
    );
    world.zk("update zk --sasl").await.succeeded();
    assert_eq!(value(&world, "zk-user-kubectl-zk", "note"), "keepme");
}

#[tokio::test(start_paused = true)]
async fn passwords_are_checked_before_any_restart() {
    let world = created("--sasl").await;
    for (password, text) in [("a\0b", "NUL"), (&"x".repeat(16_385), "16384 bytes")] {
        put_password(&world, password);
        assert!(refusal(&world, "user create zk app").await.contains(text));
    }
    for (password, text) in [
        ("Qx7\n", "line break"),
        ("Qx7\r\n", "line break"),
        ("k${Qx7}", "JAAS"),
    ] {
        put_password(&world, password);
        let outcome = world.zk("user create zk app --dry-run").await;
        let said = &outcome.succeeded().stderr;
        assert!(said.contains(text) && !said.contains("Qx7"), "{said}");
    }
    let world = with_own_secret("").await;
    put_password(&world, "a\0b");
    assert!(
        refusal(&world, "update zk --sasl")
            .await
            .contains("user passwd zk app")
    );
    world.zk("user passwd zk app").await.succeeded();
    world.zk("update zk --sasl").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_password_that_another_tool_changed_is_reported_until_a_restart() {
    // No ACL has this user's hash.
    let world = created("--sasl").await;
    put_password(&world, "first");
    world.zk("user create zk app").await.succeeded();
    put_password(&world, "second");
    follow_fix(&world, "is refused by servers 1", "restart zk", &[]).await;
    put_password(&world, "third");
    let before = (secrets(&world).remove("zk-user-app"), restarts(&world) + 3);
    world.zk("user create zk app").await.succeeded();
    assert_eq!(
        (secrets(&world).remove("zk-user-app"), restarts(&world)),
        before
    );
}

#[tokio::test(start_paused = true)]
async fn a_user_with_an_unusable_secret_gets_a_new_password_or_is_deleted() {
    for (flags, password, text) in [
        ("--sasl", "a\0b", "NUL"),
        ("--sasl", "", "`password`"),
        ("", "", "`password`"),
    ] {
        let world = with_own_secret(flags).await;
        put_password(&world, password);
        // An empty Secret has no password to keep.
        let remaining: &[&str] = if password.is_empty() {
            &[]
        } else {
            &["old-password"]
        };
        follow_fix(&world, text, "user passwd zk app", remaining).await;
        put_password(&world, password);
        let mut before = secrets(&world);
        let identity = before.get_mut("zk-identity").unwrap();
        identity.as_object_mut().unwrap().remove("applied.app");
        identity.as_object_mut().unwrap().remove("retired.app");
        world.zk("user delete zk app --yes").await.succeeded();
        assert_eq!(secrets_after_deletion(&world), before);
        assert_eq!(findings(&world, "status zk").await, [""; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn an_unusable_password_during_a_change_does_not_displace_the_old_one() {
    let world = with_own_secret("--sasl").await;
    put_secret(
        &world,
        "zk-user-app",
        &[("password", "a\0b"), ("previousPassword", "pässwört")],
    );
    world.zk("user passwd zk app --yes").await.succeeded();
    let acl = world.servers.tree(|tree| tree.acl("/app"));
    for password in ["password", "previousPassword"].map(|key| value(&world, "zk-user-app", key)) {
        assert!(acl.contains(&digest(&format!("app:{password}"))), "{acl}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_user_that_a_template_has_lost_is_reported_even_without_the_secrets() {
    let world = created("--sasl").await;
    let set = || world.api.object("statefulsets", "zk-server-1").unwrap();
    let in_git = set()["spec"].take();
    world.zk("user create zk app").await.succeeded();
    let sync = || {
        let mut synced = set();
        synced["spec"] = in_git.clone();
        world
            .api
            .store(|store| store.put("statefulsets", "default", synced));
    };
    sync();
    let pod = ["pods", "default", "zk-server-1-0"]
        .map(str::to_owned)
        .into();
    world.api.store(|store| {
        store.remove_pod(&pod);
    });
    assert!(!world.zk("user list zk").await.stdout.contains("sasl"));
    follow_fix(
        &world,
        "the pod template of server 1",
        "update zk --force-conflicts",
        &[],
    )
    .await;
    sync();
    world.api.deny("get secrets");
    assert!(
        findings(&world, "status zk")
            .await
            .contains(&"no-login".to_owned())
    );
}

#[tokio::test(start_paused = true)]
async fn a_user_that_only_the_identity_lists_is_reported() {
    let world = created("--sasl").await;
    put_password(&world, "first");
    world.api.store(|store| {
        store.change("secrets", "zk-identity", |it| {
            it["metadata"]["annotations"]["kubectl-zk/secrets"] =
                "zk-user-app,zk-user-kubectl-zk".into();
        });
    });
    follow_fix(&world, "have not loaded", "update zk", &[]).await;
}

#[tokio::test(start_paused = true)]
async fn create_fails_if_a_server_refuses_the_login() {
    let world = created("--sasl").await;
    put_password(&world, "first");
    // The kubelets never deliver this Secret.
    world
        .servers
        .tls(|it| drop(it.secrets.remove("zk-user-app")));
    let outcome = world.zk("user create zk app").await;
    assert!(
        outcome.failed().stderr.contains("user app cannot log in"),
        "{outcome}"
    );
}
