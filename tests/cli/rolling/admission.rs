//! `update`, `restart` and `replace` try the new pod against admission before they stop an old one.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::admission::Admission;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::rolling::ensemble;
use crate::security::refusal;

pub(super) const TOO_LARGE: &str = "maximum memory usage per Container is 1Gi, but limit is 2Gi";

fn memory(pod: &mut Value) -> &mut Value {
    &mut pod["spec"]["containers"][0]["resources"]["limits"]["memory"]
}

fn limit_range(pod: &mut Value) -> Option<&'static str> {
    (memory(pod) == "2Gi").then_some(TOO_LARGE)
}

pub(super) fn admit(world: &World, policy: Admission) {
    world
        .api
        .store(|it| it.admission = [("pods", policy)].into());
}

pub(super) fn quota(world: &World, resource: &str, used: &str, hard: &str) {
    let status = json!({"used": {resource: used}, "hard": {resource: hard}});
    let quota = json!({"metadata": {"name": "q"}, "status": status});
    world
        .api
        .store(|it| it.put("resourcequotas", "default", quota));
}

/// Asserts that a command fails with this text and changes nothing.
pub(super) async fn refuses(world: &World, line: &str, text: &str) -> String {
    let said = refusal(world, line).await;
    assert!(said.contains(text), "{said}");
    said
}

pub(super) async fn succeeds_with(world: &World, line: &str, text: &str) {
    let outcome = world.zk(line).await;
    assert!(outcome.succeeded().stderr.contains(text), "{outcome}");
}

#[tokio::test(start_paused = true)]
async fn a_forbidden_pod_stops_no_server() {
    let world = ensemble(1, 0).await;
    admit(&world, limit_range);
    insta::assert_snapshot!(refusal(&world, "update zk --memory 2Gi").await, @"
    $ update zk --memory 2Gi (exit 1)
    error: nothing was changed, because Kubernetes would reject the new pod of server 1: maximum memory usage per Container is 1Gi, but limit is 2Gi
    hint: kubectl describe limitranges -n default
    ");
    refuses(&world, "update zk --memory 2Gi --dry-run=server", TOO_LARGE).await;
    world.api.deny("create pods");
    succeeds_with(&world, "update zk --memory 2Gi", "missing: create pods").await;
    succeeds_with(
        &world,
        "restart zk --dry-run=server",
        "missing: create pods",
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_later_limit_blocks_restarts_but_no_way_out() {
    let world = ensemble(3, 0).await;
    world.zk("update zk --memory 2Gi").await.succeeded();
    admit(&world, limit_range);
    for line in [
        "restart zk",
        "replace zk --id 2 --yes",
        "update zk --config tickTime=3000",
    ] {
        refuses(&world, line, TOO_LARGE).await;
    }
    world
        .zk("update zk --service-type NodePort --network-policy=open")
        .await
        .succeeded();
    world.zk("update zk --memory 1Gi").await.succeeded();
    succeeds_with(&world, "update zk --undo", TOO_LARGE).await;
    world.servers.set_behaviour(2, Behaviour::Refuses);
    succeeds_with(&world, "update zk --config tickTime=3000", TOO_LARGE).await;
}

#[tokio::test(start_paused = true)]
async fn a_lowered_limit_refuses_only_what_makes_it_worse() {
    let world = ensemble(1, 0).await;
    admit(&world, |pod| {
        *memory(pod) = "500Mi".into();
        None
    });
    refuses(&world, "restart zk", "to 500Mi, below their heap of 614Mi").await;
    world
        .api
        .store(|store| store.change("pods", "zk-server-1-0", |pod| *memory(pod) = "500Mi".into()));
    refuses(&world, "update zk --memory 2Gi", "with --memory 500Mi").await;
    for flags in [
        "--config tickTime=3000 --dry-run",
        "--memory 900Mi --dry-run",
        "--memory 500Mi",
    ] {
        world.zk(&format!("update zk {flags}")).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_quota_must_fit_the_replaced_pods_and_no_more() {
    let world = ensemble(3, 0).await;
    // There is room for a fourth pod of 2Gi, but not for three of them.
    quota(&world, "limits.memory", "3Gi", "5Gi");
    refuses(&world, "update zk --memory 2Gi", "q has room for 2 of 3").await;
    quota(&world, "limits.memory", "3Gi", "6Gi");
    world
        .zk("update zk --memory 2Gi --dry-run")
        .await
        .succeeded();
    admit(&world, |pod| {
        Some(if memory(pod) == "1Gi" {
            "exceeded quota: full, requested: limits.memory=1Gi,pods=1, used: limits.memory=3Gi,pods=3, limited: limits.memory=3Gi,pods=3"
        } else {
            "exceeded quota: full, requested: limits.memory=1025Mi,pods=1, used: limits.memory=3Gi,pods=3, limited: limits.memory=3Gi,pods=3"
        })
    });
    for line in ["restart zk -q", "update zk --config tickTime=3000 -q"] {
        assert_eq!(world.zk(line).await.succeeded().stderr, "");
    }
    refuses(
        &world,
        "update zk --memory 1025Mi",
        "full has room for 0 of 3",
    )
    .await;
    admit(&world, |_| {
        Some("exceeded quota: low, requested: pods=1, used: pods=3, limited: pods=2")
    });
    refuses(&world, "restart zk", "pods is limited to 2, and 3 is used").await;
}

#[tokio::test(start_paused = true)]
async fn a_webhook_that_denies_this_user_every_pod_proves_nothing() {
    const DENIED: &str = "admission webhook \"w\" denied the request: no";
    let world = ensemble(3, 0).await;
    admit(&world, |pod| limit_range(pod).and(Some(DENIED)));
    refuses(&world, "update zk --memory 2Gi", DENIED).await;
    admit(&world, |_| Some(DENIED));
    succeeds_with(&world, "update zk --memory 2Gi", "pods is unknown").await;
}

#[tokio::test(start_paused = true)]
async fn a_webhook_that_speaks_of_a_quota_still_rejects_the_pod() {
    const DENIED: &str = "admission webhook \"w\" denied the request: exceeded quota for tenant";
    let world = ensemble(3, 0).await;
    admit(&world, |pod| limit_range(pod).and(Some(DENIED)));
    refuses(&world, "update zk --memory 2Gi", DENIED).await;
    admit(&world, |_| Some(DENIED));
    refuses(&world, "update zk --memory 2Gi", DENIED).await;
    // This is the status if the webhook sets none.
    let denial = ApiFault::Message(400, DENIED);
    world.api.fault(Trigger::Always("create pods"), denial);
    let outcome = world.zk("update zk --memory 2Gi").await;
    assert!(outcome.failed().stderr.contains(DENIED), "{outcome}");
    assert!(outcome.stderr.contains("nothing was changed"), "{outcome}");
}

#[tokio::test(start_paused = true)]
async fn a_denial_of_both_pods_proves_nothing_whatever_its_wording() {
    let policies: [Admission; 2] = [
        |pod| {
            let of_new = limit_range(pod).and(Some("webhook denied the request: id 1"));
            of_new.or(Some("webhook denied the request: id 2"))
        },
        |_| Some("the proxy lets nobody create pods"),
    ];
    for policy in policies {
        let world = ensemble(3, 0).await;
        admit(&world, policy);
        for line in ["restart zk", "update zk --memory 2Gi"] {
            succeeds_with(&world, line, "pods is unknown").await;
        }
    }
    let world = ensemble(3, 0).await;
    admit(&world, |pod| {
        let full = "exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3";
        limit_range(pod).and(Some("too large")).or(Some(full))
    });
    refuses(&world, "update zk --memory 2Gi", "too large").await;
}

#[tokio::test(start_paused = true)]
async fn a_sasl_user_keeps_its_secret_if_the_servers_cannot_restart() {
    let world = ensemble(3, 0).await;
    for line in ["update zk --sasl", "user create zk app"] {
        world.zk(line).await.succeeded();
    }
    admit(&world, |_| Some(TOO_LARGE));
    for line in ["user passwd zk app --yes", "user delete zk app --yes"] {
        refuses(&world, line, TOO_LARGE).await;
    }
    refuses(&world, "user create zk other", TOO_LARGE).await;
    world.api.deny("create pods");
    let unchecked = world.zk("user passwd zk app --yes").await;
    assert!(
        !unchecked.succeeded().stderr.contains("unknown"),
        "{unchecked}"
    );
}
