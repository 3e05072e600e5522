//! The messages for missing permissions. That every permission has one is tested separately.

use serde_json::Value;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

/// Without permission to probe, waiting for a quorum is pointless. The created objects remain.
#[tokio::test(start_paused = true)]
async fn create_ends_at_once_where_no_server_may_be_asked() {
    let world = World::default();
    for id in 1..=3 {
        world.servers.set_behaviour(id, Behaviour::Forbidden);
    }
    let outcome = world.zk("create zk -q").await;
    insta::assert_snapshot!(outcome.failed().stderr, @r"
    error: server 1 does not answer srvr: forbidden; this right is missing: get and create pods/portforward
    hint: an administrator can grant all rights that create needs: kubectl zk rbac create --for user dev -n default | kubectl apply -f -
    hint: then run the same command again
    ");
    for id in 1..=3 {
        world.servers.set_behaviour(id, Behaviour::Serves);
    }
    world.zk("create zk").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn delete_says_that_it_does_not_know_the_clients() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(2, Behaviour::Forbidden);
    let outcome = world.zk("delete zk --dry-run=client").await;
    insta::assert_snapshot!(outcome.succeeded().stderr, @r#"
    Warning: not everything could be seen; these rights are missing: get and create pods/portforward
    "#);
}

/// An ensemble that is not found may merely be invisible to the user.
#[tokio::test(start_paused = true)]
async fn not_found_messages_name_missing_permissions() {
    let world = World::default();
    world
        .api
        .fault(Trigger::Always("list services"), ApiFault::Forbidden);
    let mut said = String::new();
    for words in ["exec zk ruok", "status zk", "status"] {
        said += &world.zk(words).await.stderr;
    }
    insta::assert_snapshot!(said, @r#"
    error: ensemble "zk" not found in namespace "default"
    hint: not everything could be seen; these rights are missing: list services
    hint: to list the ensembles of all namespaces: kubectl zk status -A
    error: ensemble "zk" not found in namespace "default"
    hint: not everything could be seen; these rights are missing: list services
    hint: to list the ensembles of all namespaces: kubectl zk status -A
    Warning: not everything could be seen; these rights are missing: list services
    No resources found in default namespace.
    "#);
}

#[tokio::test(start_paused = true)]
async fn a_list_says_what_is_missing() {
    let world = World::with_zk().await;
    world
        .api
        .fault(Trigger::Always("list services"), ApiFault::Forbidden);
    let outcome = world.zk("status").await;
    insta::assert_snapshot!(outcome.succeeded().stderr, @r#"
    Warning: not everything could be seen; these rights are missing: list services
    "#);
    let json = world.zk("status -o json").await;
    assert_eq!(json.succeeded().stderr, "", "the findings have it");
}

/// A read-only user may not send dry-run requests, but gets the same output.
#[tokio::test(start_paused = true)]
async fn diff_says_the_same_to_those_who_may_only_look() {
    let world = World::with_zk().await;
    let mut told = Vec::new();
    for drift in [false, true] {
        if drift {
            world.api.store(|store| {
                let stop = |set: &mut Value| set["spec"]["replicas"] = 0.into();
                store.change("statefulsets", "zk-server-2", stop);
                store.remove("services", "zk-client");
            });
        }
        for line in ["diff zk", "diff zk --memory 2Gi --service-type NodePort"] {
            world.api.reset();
            let with = world.zk(line).await.to_string();
            world
                .api
                .fault(Trigger::Always("patch"), ApiFault::Forbidden);
            world.api.fault(Trigger::Always("get"), ApiFault::Forbidden);
            assert_eq!(world.zk(line).await.to_string(), with);
            told.push(with);
        }
    }
    assert!(told[0].starts_with("exit 0"), "{}", told[0]);
    let stopped = "spec.replicas: 0 -> 1";
    assert!(told[2].contains(stopped), "{}", told[2]);
}

#[tokio::test(start_paused = true)]
async fn a_subcommand_has_a_role_of_its_own() {
    let diff = format!(
        "backup diff {} zk",
        crate::restore::backup("subcommand.tgz").await
    );
    let world = World::with_zk().await;
    world
        .api
        .fault(Trigger::Always("list pods"), ApiFault::Forbidden);
    let denied = world.zk(&diff).await;
    assert!(
        denied.failed().stderr.contains("zk rbac backup.diff --for"),
        "{denied}"
    );
    let role = world.zk("rbac backup.diff -n default").await;
    assert!(role.succeeded().stdout.contains("pods/portforward"));
    assert!(!role.stdout.contains("configmaps"), "{role}");
    world.api.reset();
    world
        .api
        .fault(Trigger::Always("get configmaps"), ApiFault::Forbidden);
    assert!(!world.zk(&diff).await.succeeded().stderr.contains("Warning"));
}
