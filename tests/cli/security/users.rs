//! `user`: the Secrets, the restarts and the messages. `tests/live` shows that logins and ACLs work.

mod acls;
mod changed_passwords;
mod lease;
mod logins;

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use base64::prelude::*;
use serde_json::Value;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::trace;
use crate::fake::traffic::SessionFault;
use crate::security::created;
use crate::security::findings;
use crate::security::put_secret;
use crate::security::restarts;
use crate::security::says;
use crate::security::secrets;
use crate::security::value;

#[tokio::test(start_paused = true)]
async fn servers_restart_only_for_a_change_of_sasl_users() {
    for (flags, servers) in [("", 0), ("--sasl", 3)] {
        let world = created(flags).await;
        let before = secrets(&world);
        for (line, passes, password) in [
            ("create zk app", 1, "set"),
            ("create zk app", 1, "set"),
            ("passwd zk app", 2, "rotating"),
            ("passwd zk app", 2, "rotating"),
            ("passwd zk app --drop-old", 2, "set"),
            ("delete zk app", 3, ""),
        ] {
            world.zk(&format!("user {line} --yes")).await.succeeded();
            assert_eq!(restarts(&world), passes * servers, "{flags}: {line}");
            let list = world
                .zk("user list zk -o jsonpath={.items[*].password}")
                .await;
            assert_eq!(list.succeeded().stdout.trim(), password, "{flags}: {line}");
        }
        assert_eq!(secrets_after_deletion(&world), before);
    }
}

#[tokio::test(start_paused = true)]
async fn a_lost_password_is_reported_and_replaced() {
    let world = created("--sasl").await;
    world.zk("user create zk app").await.succeeded();
    for (secret, fix) in [
        ("zk-user-app", "user create zk app --yes"),
        ("zk-user-kubectl-zk", "update zk"),
    ] {
        let before = restarts(&world);
        world.api.store(|store| store.remove("secrets", secret));
        assert_eq!(findings(&world, "status zk").await, ["no-login"]);
        world.zk(fix).await.succeeded();
        assert_eq!(findings(&world, "status zk").await, [""; 0]);
        assert_eq!(restarts(&world), before + 3, "{fix}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_interrupted_superuser_rotation_keeps_both_passwords() {
    let world = created("").await;
    let passwords =
        || ["password", "previousPassword"].map(|key| value(&world, "zk-identity", key));
    let [old, _] = passwords();
    world.api.fault(
        Trigger::Once("create pods/zk-server-1-0/eviction"),
        ApiFault::Forbidden,
    );
    world.zk("user passwd zk --superuser").await.failed();
    let [new, previous] = passwords();
    assert!(new != old && previous == old);
    world.zk("user passwd zk --superuser").await.succeeded();
    assert_eq!(passwords(), [new, String::new()]);
    assert_eq!(restarts(&world), 3);
}

#[tokio::test(start_paused = true)]
async fn keys_and_passwords_appear_only_in_secrets() {
    let world = created("--tls --sasl -v9").await;
    let (mut public, mut private) = (String::new(), BTreeSet::new());
    for line in [
        "user create zk app --path /app",
        "user passwd zk app",
        "user list zk -o json",
        "user passwd zk --superuser",
        "tls client zk app --secret",
        "tls rotate zk --ca -o yaml",
        "tls status zk -o json",
        "status zk -o yaml",
        "diff zk",
        "create zk -o yaml",
    ] {
        public += &world
            .zk(&format!("{line} --yes -v9"))
            .await
            .succeeded()
            .to_string();
        for name in secrets(&world).keys() {
            private.extend(["password", "tls.key"].map(|key| value(&world, name, key)));
        }
    }
    world.api.store(|store| {
        let others = store.objects.iter().filter(|(key, _)| key.0 != "secrets");
        public.extend(others.map(|(_, object)| object.to_string()));
    });
    public += &trace::captured();
    assert!(public.contains("PATCH /api/v1/namespaces/default/secrets"));
    private.remove("");
    assert_eq!(private.len(), 15);
    for text in private {
        // The first line of a key is its label.
        let plain = text.lines().nth(1).unwrap_or(&text).to_owned();
        for form in [
            plain,
            BASE64_STANDARD.encode(&text),
            format!("{:?}", text.as_bytes()),
        ] {
            assert!(!public.contains(&form), "{form}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_client_with_a_certificate_keeps_its_znodes_with_sasl() {
    let world = created("--tls").await;
    world.servers.tree(|tree| {
        for (path, acl) in [
            ("/app", "x509:CN=app"),
            ("/app/a", "x509:CN=app"),
            ("/app/b", "sasl:app"),
            ("/app/c", "x509:CN=app2"),
        ] {
            tree.protect(path, &format!("{acl}:rwcda"));
        }
    });
    let updated = world.zk("update zk --sasl").await;
    assert!(
        updated
            .succeeded()
            .stderr
            .contains("ACL entries of a certificate"),
        "{updated}"
    );
    for changed in ["4 of 5 ACLs changed", "0 of 5 ACLs changed"] {
        let outcome = world.zk("user create zk app --path /app").await;
        assert!(outcome.succeeded().stderr.contains(changed), "{outcome}");
    }
    let acl_of = |path| world.servers.tree(|tree| tree.acl(path));
    assert_eq!(acl_of("/app/c"), "x509:CN=app2:rwcda");
    for acl in ["/app", "/app/a", "/app/b"].map(acl_of) {
        for entry in ["x509:CN=app", "sasl:app", "digest:app:"] {
            assert!(acl.contains(entry), "{acl}");
        }
    }
    world.zk("user create zk app --path /app/c").await.failed();
}

#[tokio::test(start_paused = true)]
async fn each_command_ends_with_its_result_or_the_next_step() {
    let world = created("--tls").await;
    let mut last_lines = Vec::new();
    for line in [
        "create zk app --path /app",
        "passwd zk app",
        "passwd zk app --drop-old",
        "passwd zk app --drop-old",
        "delete zk app",
    ] {
        let outcome = world.zk(&format!("user {line} --yes")).await;
        last_lines.extend(outcome.succeeded().stderr.lines().last().map(str::to_owned));
    }
    insta::assert_snapshot!(last_lines.join("\n"), @r"
    hint: to see a client's settings: kubectl zk connection-string zk --for java --login app --chroot /app -n default
    hint: both passwords match the existing ACLs, but a new znode matches only its creator's until you repeat this command; restart the user's clients, and then run: kubectl zk user passwd zk app --drop-old -n default
    the old password of user app was dropped
    user app has no old password, so nothing was changed
    Warning: a client certificate of user app stays valid: it matches no existing ACL, but can open a session until the client CA is replaced and the old one is dropped
    ");
}

#[tokio::test(start_paused = true)]
async fn a_znode_that_is_created_during_a_revocation_is_revoked_too() {
    let world = created("").await;
    world.zk("user create zk app --path /app").await.succeeded();
    let acl_of = |path| world.servers.tree(|tree| tree.acl(path));
    let granted = acl_of("/app");
    let create = SessionFault::Meanwhile(|tree| tree.protect("/app/late", &tree.acl("/app")));
    world
        .servers
        .traffic(|it| it.faults.push(("setacl /app", 1, create)));
    world.zk("user delete zk app --yes").await.succeeded();
    assert_ne!(acl_of("/app"), granted);
    assert_eq!(acl_of("/app/late"), acl_of("/app"));
}

#[tokio::test(start_paused = true)]
async fn create_says_whether_it_created_the_user() {
    let world = created("--sasl").await;
    put_secret(
        &world,
        "zk-user-app",
        &[("username", "app"), ("password", "secret")],
    );
    let outcome = says(&world, "user create zk web", "user web created").await;
    assert_eq!(outcome.succeeded().stdout, "");
    says(&world, "user create zk app", "user app created").await;
    says(&world, "user create zk app", "user app exists already").await;
}

/// Returns the Secrets without the record of the passwords that the deletion of `app` has revoked.
fn secrets_after_deletion(world: &World) -> BTreeMap<String, Value> {
    let mut all = secrets(world);
    let identity = all.get_mut("zk-identity").unwrap().as_object_mut().unwrap();
    assert!(identity.remove("revoked.app").is_some());
    all
}
