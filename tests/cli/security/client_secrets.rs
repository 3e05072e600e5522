//! The Secrets of `tls client` are examined and renewed.

use serde_json::json;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::security::created;
use crate::security::findings;
use crate::security::put_secret;
use crate::security::refusal;
use crate::security::says;
use crate::security::value;

const RENEW: &str = "tls client zk app --secret";

async fn with_client(flags: &str) -> World {
    let world = created("--tls").await;
    world.zk(&format!("{RENEW} {flags}")).await.succeeded();
    world
}

fn certificate(world: &World) -> String {
    value(world, "zk-tls-app", "tls.crt")
}

#[tokio::test(start_paused = true)]
async fn an_expired_one_is_reported_with_the_command_that_renews_it() {
    let world = created("--tls --require-auth x509").await;
    put_secret(&world, "zk-user-app", &[("password", "secret")]);
    world.api.set_clock_ahead(-23);
    world.zk(&format!("{RENEW} --days 1")).await.succeeded();
    says(
        &world,
        "check zk",
        "the certificate in Secret zk-tls-app expires on",
    )
    .await;
    world.api.set_clock_ahead(2);
    let verify = "connection-string zk --for java --login app --verify";
    for line in ["status zk", "check zk", "tls status zk", verify] {
        let outcome = says(
            &world,
            line,
            "Secret zk-tls-app has a certificate that expired",
        )
        .await;
        assert!(
            outcome.to_string().contains(&format!("{RENEW} --days 1")),
            "{outcome}"
        );
    }
    world.zk(verify).await.failed();
    world.zk(&format!("{RENEW} --days 365")).await.succeeded();
    assert_eq!(findings(&world, "status zk").await, [""; 0]);
    says(
        &world,
        verify,
        "with the certificate in the client's Secret",
    )
    .await
    .succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_rotation_renews_it_for_the_same_lifetime() {
    let world = with_client("--days 90").await;
    let before = certificate(&world);
    let planned = says(
        &world,
        "tls rotate zk --dry-run -o json",
        "renewClientSecret",
    )
    .await;
    assert_eq!(certificate(&world), before);
    let done = world.zk("tls rotate zk -o json").await;
    assert_eq!(
        done.succeeded().stdout,
        planned.stdout.replace("true", "false")
    );
    assert_ne!(certificate(&world), before);
    for (hours, finding) in [(-1, "expiring-certificate"), (1, "client-secret")] {
        world.api.set_clock_ahead(90 * 24 + hours);
        assert_eq!(findings(&world, "status zk").await, [finding]);
    }
}

#[tokio::test(start_paused = true)]
async fn dependent_secrets_are_named_before_the_old_ca_is_dropped() {
    for right in ["get secrets/zk-tls-app", "patch secrets/zk-tls-app"] {
        let world = with_client("").await;
        world.api.fault(Trigger::Always(right), ApiFault::Forbidden);
        says(&world, "tls rotate zk --ca", "Secret zk-tls-app")
            .await
            .succeeded();
        let said = refusal(&world, "tls rotate zk --drop-old-ca").await;
        assert!(
            said.contains("Secret zk-tls-app does not work without the old client CA"),
            "{said}"
        );
        world
            .zk("tls rotate zk --drop-old-ca --yes")
            .await
            .succeeded();
        assert_eq!(findings(&world, "status zk").await, [""; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn one_of_an_earlier_release_is_renewed_only_if_its_user_exists() {
    for has_user in [false, true] {
        let world = created("--tls").await;
        if has_user {
            world.zk("user create zk app").await.succeeded();
        }
        world.zk(RENEW).await.succeeded();
        world.api.store(|store| {
            store.change("secrets", "zk-tls-app", |it| {
                it["metadata"]["annotations"] = json!({});
            });
        });
        let before = certificate(&world);
        for flags in ["", "--ca", "--drop-old-ca --yes"] {
            let outcome = world.zk(&format!("tls rotate zk {flags}")).await;
            assert_eq!(
                outcome
                    .succeeded()
                    .stderr
                    .contains("user app may have been deleted"),
                !has_user
            );
            assert_eq!(certificate(&world) != before, has_user);
        }
        if !has_user {
            says(&world, "status zk", "which the servers do not trust").await;
            let fix = world.zk("status zk -o jsonpath={.findings[0].fix}").await;
            assert!(!fix.succeeded().stdout.contains("kubectl"), "{fix}");
            world
                .api
                .store(|store| store.remove("secrets", "zk-tls-app"));
        }
        assert_eq!(findings(&world, "status zk").await, [""; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_rotation_does_not_bring_back_a_deleted_one() {
    let world = with_client("").await;
    world.api.fault(
        Trigger::Once("patch secrets/zk-tls-app"),
        ApiFault::Meanwhile(|store| store.remove("secrets", "zk-tls-app")),
    );
    for _ in 0..2 {
        world.zk("tls rotate zk").await.succeeded();
        assert_eq!(world.api.object("secrets", "zk-tls-app"), None);
    }
}

#[tokio::test(start_paused = true)]
async fn the_replacement_of_an_expired_ca_is_announced() {
    let world = with_client("").await;
    world.api.set_clock_ahead(3700 * 24);
    for text in [
        "every client needs new files",
        "renew the client certificate in Secret zk-tls-app",
    ] {
        says(&world, "tls rotate zk --dry-run", text)
            .await
            .succeeded();
    }
}
