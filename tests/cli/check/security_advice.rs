//! Vulnerable releases, and required logins that everyone can pass.

use crate::check::overload::result;
use crate::fake::World;
use crate::security::created;
use serde_json::Value;
use serde_json::json;

#[tokio::test(start_paused = true)]
async fn a_release_with_vulnerabilities_is_named() {
    let world = created("").await;
    for line in ["create other --dry-run=client", "update zk --dry-run"] {
        for (release, fixed) in [("3.9.6", "3.9.7"), ("3.8.7", "3.8.8")] {
            let said = world
                .zk(&format!("{line} --image zookeeper:{release}"))
                .await;
            let text = &said.succeeded().stderr;
            assert!(
                text.contains("vulnerabilities") && text.contains(fixed),
                "{said}"
            );
        }
        let said = world.zk(&format!("{line} --image zookeeper:3.8.8")).await;
        assert!(
            !said.succeeded().stderr.contains("vulnerabilities"),
            "{said}"
        );
    }
    // The recorded servers run 3.9.5.
    assert_eq!(
        result(&world, "known-vulnerabilities").await["result"],
        "info"
    );
}

#[tokio::test(start_paused = true)]
async fn digest_and_ip_are_no_required_login() {
    let enforce = "--config enforce.auth.enabled=true --config enforce.auth.schemes";
    let refused = World::default()
        .zk(&format!("create zk {enforce}=sasl"))
        .await;
    let text = &refused.stderr;
    assert!(
        text.contains("--require-auth") && !text.contains("digest"),
        "{refused}"
    );
    let alone = World::default()
        .zk("create zk --config enforce.auth.enabled=true")
        .await;
    assert!(alone.stderr.contains("no server would start"), "{alone}");
    let off = World::default();
    let flag = "--config enforce.auth.enabled";
    off.zk(&format!("create zk {flag}=false")).await.succeeded();
    let turned = off.zk(&format!("update zk {flag}=true")).await;
    assert!(turned.stderr.contains("--require-auth sasl"), "{turned}");
    for schemes in ["sasl,digest", "ip"] {
        let world = World::default();
        let said = world.zk(&format!("create zk {enforce}={schemes}")).await;
        assert!(said.stderr.contains("every client can pass"), "{said}");
        assert_eq!(world.api.applied_changes(), "");

        // An earlier release accepted these settings.
        world.zk("create zk").await.succeeded();
        world.api.store(|it| {
            it.change("configmaps", "zk", |map| {
                let text = &mut map["data"]["ensemble.json"];
                let mut intent: Value = text.as_str().unwrap().parse().unwrap();
                intent["config"] =
                    json!({"enforce.auth.enabled": "true", "enforce.auth.schemes": schemes});
                *text = intent.to_string().into();
            });
        });
        let found = result(&world, "ineffective-login").await;
        assert_eq!(found["result"], "warning", "{found}");

        let line = "update zk --dry-run --config enforce.auth.schemes-";
        let (refused, cure) = (world.zk(line).await, "--config enforce.auth.enabled-");
        assert!(refused.stderr.contains(cure), "{refused}");
        world.zk(&format!("{line} {cure}")).await.succeeded();
    }
}
