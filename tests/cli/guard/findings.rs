//! A finding blocks the steps that it makes harmful, and a change ends with the verdict of `status`.

use super::*;
use crate::fake::objects::Store;

const LOCKS_OUT: &str = "a server that restarts refuses that user";
const MOVE: &str = "update zk --storage-class fast --replace-disks --yes";

async fn without_secrets_of(users: &[&str]) -> World {
    let world = created("--sasl").await;
    for user in users {
        world
            .zk(&format!("user create zk {user} --yes"))
            .await
            .succeeded();
    }
    for user in users {
        world
            .api
            .store(|it| it.remove("secrets", &format!("zk-user-{user}")));
    }
    world
}

async fn with_storage_classes() -> World {
    let world = World::default();
    world.api.store(Store::add_storage_classes);
    world.servers.set_members(Members::new(3, 0, 1));
    world.zk("create zk -q").await.succeeded();
    world
}

fn diverge(world: &World) {
    world
        .servers
        .change("zk-server-3-0", |it| it.own_znode = Some(("/t", 3)));
}

#[tokio::test(start_paused = true)]
async fn no_verb_locks_out_a_user_whose_secret_is_missing() {
    let world = without_secrets_of(&["app"]).await;
    for line in [
        "update zk --memory 600Mi --yes",
        "restart zk --dry-run",
        "restart zk --id 2",
        "replace zk --id 3 --yes",
        "scale zk --replicas 5",
        "user create zk other --yes",
        "restore zk --from tests/cli/restore/zk.tgz --no-backup --dry-run",
        "user passwd zk --superuser --yes",
    ] {
        assert_refused(&world, line, LOCKS_OUT).await;
    }
    for line in [
        "update zk --service-type NodePort --network-policy=open",
        "update zk --memory 600Mi --force",
        "update zk --sasl=false",
        "scale zk --replicas 1",
        "user delete zk app",
    ] {
        world.zk(&format!("{line} --dry-run")).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn two_missing_secrets_do_not_block_each_others_cure() {
    let world = without_secrets_of(&["app", "web"]).await;
    for _ in 0..2 {
        let said = refusal(&world, "restart zk").await;
        let (_, otherwise) = said.split_once("otherwise").unwrap();
        type_hint(&world, &otherwise.replace(" -n default", " --yes\n")).await;
    }
    world.zk("restart zk").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_secret_that_goes_during_a_rollout_stops_it() {
    let world = created("--sasl").await;
    world.zk("user create zk app --yes").await.succeeded();
    world.api.reset();
    let pruner = async {
        while !world.api.log().contains("zk-server-2-0/eviction") {
            world.api.await_requests(world.api.count() + 1).await;
        }
        world.api.store(|it| it.remove("secrets", "zk-user-app"));
    };
    let (outcome, ()) = tokio::join!(world.zk("restart zk"), pruner);
    assert!(outcome.failed().stderr.contains(LOCKS_OUT), "{outcome}");
    assert!(!world.api.log().contains("zk-server-1-0/eviction"));
}

#[tokio::test(start_paused = true)]
async fn no_server_is_stopped_that_could_not_start_again() {
    for prefix in ["secrets/zk-identity", "configmaps/zk-config-"] {
        let world = created("").await;
        let object = world
            .api
            .names()
            .into_iter()
            .find(|it| it.starts_with(prefix))
            .unwrap();
        let (resource, name) = object.split_once('/').unwrap();
        world.api.store(|it| it.remove(resource, name));
        let said = refusal(&world, "restart zk").await;
        assert!(said.contains(name), "{said}");
        type_hint(&world, &said).await;
        world.zk("restart zk").await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_certificate_that_the_pods_reject_blocks_restarts_but_not_its_removal() {
    let world = created("--tls").await;
    let mut secret = world.api.object("secrets", "zk-client-tls").unwrap();
    secret["metadata"] = json!({"name": "mine"});
    world.api.store(|it| it.put("secrets", "default", secret));
    world.zk("update zk --tls-secret mine").await.succeeded();
    world
        .api
        .store(|it| it.log = "kubectl-zk: Secret mine is not loaded: no scheme\n");
    for line in ["restart zk --yes", "update zk --cpu 1"] {
        assert_refused(&world, line, "did not load Secret mine: no scheme").await;
    }
    let said = refusal(&world, "restart zk").await;
    let cure = "update zk --unset tls-secret";
    assert!(said.contains(cure), "{said}");
    world.zk(cure).await.succeeded();
    world.api.deny("get pods/log");
    let skipped = world.zk("restart zk --dry-run").await;
    assert!(
        skipped.succeeded().stderr.contains("get pods/log"),
        "{skipped}"
    );
}

#[tokio::test(start_paused = true)]
async fn while_trees_differ_only_a_cure_deletes_one() {
    let world = with_storage_classes().await;
    diverge(&world);
    for line in [
        MOVE,
        &format!("{MOVE} --force"),
        "replace zk --id 1 --yes",
        "scale zk --replicas 1 --delete-data --yes",
    ] {
        assert_refused(&world, line, "repair zk --data").await;
    }
    world.zk("replace zk --id 3 --yes").await.succeeded();
    world.zk(MOVE).await.succeeded();

    let world = created("--ephemeral").await;
    diverge(&world);
    assert_refused(&world, "restart zk", "repair zk --data").await;
    world.zk("restart zk --id 2").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn trees_that_diverge_during_a_move_stop_it() {
    let world = with_storage_classes().await;
    world.api.reset();
    let deletion = |id| format!("delete persistentvolumeclaims/data-zk-server-{id}-0");
    let fault = async {
        while !world.api.log().contains(&deletion(2)) {
            world.api.await_requests(world.api.count() + 1).await;
        }
        diverge(&world);
    };
    let (outcome, ()) = tokio::join!(world.zk(MOVE), fault);
    assert!(
        outcome.failed().stderr.contains("repair zk --data"),
        "{outcome}"
    );
    assert!(!world.api.log().contains(&deletion(3)));
    world.zk("replace zk --id 3 --yes").await.succeeded();
    world.zk(MOVE).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_change_ends_with_the_verdict_of_status() {
    let world = without_secrets_of(&["app"]).await;
    for line in [
        "update zk --memory 600Mi --force",
        "scale zk --replicas 3",
        "repair zk --addresses",
        "create zk",
    ] {
        let (change, status) = (world.zk(line).await, world.zk("status zk").await);
        let verdict = status.stdout.lines().next().unwrap();
        assert!(verdict.starts_with("degraded"), "{status}");
        assert!(
            change.succeeded().stdout.contains(verdict),
            "{line}: {change}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_update_says_that_it_loads_a_replaced_password() {
    let world = created("--sasl").await;
    world.zk("user create zk app --yes").await.succeeded();
    world.api.store(|store| {
        store.change("secrets", "zk-user-app", |it| {
            it["data"]["password"] = BASE64_STANDARD.encode("other").into();
        });
    });
    let update = world.zk("update zk --cpu 1 --dry-run").await;
    assert!(
        update
            .succeeded()
            .stderr
            .contains("clients need the new one"),
        "{update}"
    );
}

#[tokio::test(start_paused = true)]
async fn trees_that_diverge_during_the_prompt_keep_their_disks() {
    for line in [
        "replace zk --id 1 --yes",
        "scale zk --replicas 1 --delete-data --yes",
    ] {
        let world = created("").await;
        world.servers.delay(std::time::Duration::from_millis(10));
        world.api.reset();
        let fault = async {
            while !world.api.log().contains("patch configmaps/zk") {
                world.api.await_requests(world.api.count() + 1).await;
            }
            diverge(&world);
        };
        let (outcome, ()) = tokio::join!(world.zk(line), fault);
        assert!(
            outcome.failed().stderr.contains("repair zk --data"),
            "{outcome}"
        );
        assert!(!world.api.log().contains("delete persistentvolumeclaims"));
    }
}

#[tokio::test(start_paused = true)]
async fn an_update_reissues_its_own_certificate_that_the_pods_reject() {
    let world = created("--tls").await;
    world.api.store(|store| {
        store.change("secrets", "zk-client-tls", |it| {
            it["data"]["tls.crt"] = "".into();
        });
        store.log = "kubectl-zk: Secret zk-client-tls is not loaded: it is empty\n";
    });
    world.zk("update zk --cpu 1").await.succeeded();
    // It does not reissue one that it finds usable.
    assert_refused(&world, "update zk --cpu 2", "tls rotate zk").await;
}

#[tokio::test(start_paused = true)]
async fn a_check_that_lacks_a_right_is_named() {
    for (right, check) in [
        ("get secrets", "no-identity"),
        ("list networkpolicies", "blocked-peers"),
    ] {
        let world = created("").await;
        world.api.fault(Trigger::Always(right), ApiFault::Forbidden);
        let restart = world.zk("restart zk --dry-run").await;
        for text in [right, check] {
            assert!(restart.succeeded().stderr.contains(text), "{restart}");
        }
    }
}

/// `--undo` would revert the update before it.
#[tokio::test(start_paused = true)]
async fn an_update_that_wrote_nothing_suggests_no_undo() {
    let world = crate::scale::ensemble(3, 0).await;
    let full = PodOutcome::Ended(78, "its data is damaged");
    world
        .api
        .store(|it| it.controllers.set_outcome("zk-server-2", full));
    run_commands(&world, &["delete pod zk-server-2-0"]);
    let said = refusal(
        &world,
        "update zk --service-type NodePort --network-policy=open",
    )
    .await;
    assert!(
        said.contains("damaged") && !said.contains("--undo"),
        "{said}"
    );
}
