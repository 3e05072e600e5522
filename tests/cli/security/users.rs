//! `user`: the Secrets and the restarts. `tests/live` covers logins and ACLs.

use std::collections::BTreeSet;

use base64::prelude::*;

use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::trace;
use crate::security::created;
use crate::security::findings;
use crate::security::restarts;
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
        assert_eq!(secrets(&world), before);
    }
}

#[tokio::test(start_paused = true)]
async fn a_lost_password_is_reported_and_replaced() {
    let world = created("--sasl").await;
    world.zk("user create zk app").await.succeeded();
    for (secret, fix) in [
        ("zk-user-app", "user create zk app"),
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
    assert_eq!(private.len(), 14);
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
