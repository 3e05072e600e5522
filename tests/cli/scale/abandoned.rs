//! An unfinished scale can be abandoned or finished although servers or disks are lost.

use kubectl_zk::testing::StatPersisted;
use kubectl_zk::testing::StoredZnode;
use serde_json::json;

use crate::backup::unpacked;
use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::scale::ensemble;
use crate::scale::scaled;
use crate::security::created;
use crate::security::findings;
use crate::security::refusal;

/// An ensemble whose scale has stopped before its reconfiguration.
pub(crate) async fn scaling(from: u8, to: u8) -> World {
    let world = ensemble(from, 0).await;
    world.servers.members(|it| it.refusals = vec![-14; 99]);
    scaled(&world, &format!("--replicas {to} --timeout 3s")).await;
    world.servers.members(|it| it.refusals.clear());
    world.api.reset();
    world
}

/// Three voters, and two new servers that have neither a node nor a volume.
pub(crate) async fn growing_without_room() -> World {
    let world = ensemble(3, 0).await;
    for set in ["zk-server-4", "zk-server-5"] {
        let fate = PodOutcome::Unschedulable("0/3 nodes are available");
        world.api.store(|it| it.controllers.set_outcome(set, fate));
    }
    scaled(&world, "--replicas 5 --timeout 3s").await;
    for claim in ["data-zk-server-4-0", "data-zk-server-5-0"] {
        world.api.store(|store| {
            store.change("persistentvolumeclaims", claim, |it| {
                it["status"] = json!({"phase": "Pending"});
            });
        });
    }
    world
}

fn delete_claims(world: &World, ids: &[u8]) {
    for id in ids {
        let claim = format!("persistentvolumeclaim/data-zk-server-{id}-0");
        world.api.store(|it| it.kubectl(&["delete", &claim]));
    }
}

fn count(world: &World, resource: &str) -> usize {
    let names = world.api.names();
    names.iter().filter(|it| it.starts_with(resource)).count()
}

#[tokio::test(start_paused = true)]
async fn a_voter_is_down() {
    for (from, to) in [(3, 5), (5, 3), (3, 1)] {
        let world = scaling(from, to).await;
        world.servers.set_behaviour(2, Behaviour::Refuses);
        let back = world.zk(&format!("scale zk --replicas {from}")).await;
        assert!(back.succeeded().stderr.contains("accept writes"), "{back}");
        assert_eq!(count(&world, "statefulsets/"), usize::from(from));
        assert_eq!(count(&world, "persistent"), usize::from(from.max(to)));
        let found = findings(&world, "status zk").await.join("\n");
        assert!(!found.contains("unfinished-scale"), "{found}");
    }
}

#[tokio::test(start_paused = true)]
async fn claims_are_terminating() {
    let world = growing_without_room().await;
    delete_claims(&world, &[1, 2, 3]);
    world.zk("scale zk --replicas 3").await.succeeded();
    assert_eq!(count(&world, "pods/"), 3);

    let world = scaling(1, 3).await;
    delete_claims(&world, &[1]);
    let said = refusal(&world, "scale zk --replicas 1 --yes").await;
    assert!(said.contains("server 1 is being deleted"), "{said}");
    world.zk("scale zk --replicas 3").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn the_node_of_a_leaving_server_is_lost() {
    let world = scaling(4, 3).await;
    world.servers.set_behaviour(4, Behaviour::Hangs);
    world.api.store(|store| {
        store.lose_node("node-4");
        store.controllers.pods_stay = true;
    });
    let flags = "--replicas 3 --timeout 60s";
    let counted = scaled(&world, flags).await;
    assert_eq!(count(&world, "pods/"), 4, "it still follows: {counted}");
    let none = "non_voting_followers\t0".to_owned();
    world.servers.respond_with("non_voting_followers\t1", none);
    world
        .api
        .fault(Trigger::Once("delete pods"), ApiFault::Forbidden);
    scaled(&world, flags).await.succeeded();
    assert_eq!(count(&world, "pods/"), 3);
    assert_eq!(count(&world, "persistent"), 4);
}

#[tokio::test(start_paused = true)]
async fn the_way_back_from_half_a_shrink_is_the_original_size() {
    for (leader, gone) in [(2, 3), (3, 2)] {
        let world = ensemble(3, 0).await;
        world.servers.members(|it| it.refusals = vec![-14; 99]);
        let other = async {
            tokio::time::sleep(std::time::Duration::from_secs(2)).await;
            world.servers.members(|it| {
                it.leader = leader;
                it.votes.remove(&gone);
            });
            world.zk("restart zk").await
        };
        let (_, said) = tokio::join!(scaled(&world, "--replicas 1 --timeout 5s"), other);
        let back = "revert it: kubectl zk scale zk --replicas 3";
        assert!(said.stderr.contains(back), "{said}");
        world.servers.members(|it| it.refusals.clear());
        world.zk("scale zk --replicas 3").await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn servers_that_fit_no_node_are_a_question() {
    let world = created("--anti-affinity required").await;
    for name in ["node-1", "node-2", "node-3"] {
        let node = json!({
            "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}},
            "status": {"conditions": [{"type": "Ready", "status": "True"}]},
        });
        world.api.store(|it| it.put("nodes", "", node));
    }
    world.api.reset();
    let dry = world.zk("scale zk --replicas 4 --dry-run").await;
    assert!(dry.succeeded().stderr.contains("only 3 places"), "{dry}");
    let line = "scale zk --observers 1";
    world.zk_answering("n", line).await.failed();
    assert_eq!(world.api.applied_changes(), "");
    world.zk(line).await.succeeded();
    world
        .api
        .fault(Trigger::Always("list nodes"), ApiFault::Forbidden);
    let blind = world.zk("scale zk --replicas 5").await;
    assert!(blind.succeeded().stderr.contains("list nodes"), "{blind}");
}

#[tokio::test(start_paused = true)]
async fn a_backup_records_the_committed_size() {
    for (from, to) in [(3, 7), (1, 3), (3, 1)] {
        let world = scaling(from, to).await;
        let list = world.servers.members(|it| it.lines());
        let nodes = ["/zookeeper", "/zookeeper/config"].map(|path| StoredZnode {
            path: path.to_owned(),
            data: Some(list.clone().into()),
            acl: -1,
            stat: StatPersisted::new(3, 1000, 0),
        });
        world.servers.tree(|it| it.copied = nodes.into());
        let files = unpacked(&world.zk("backup zk -o -").await.succeeded().bytes);
        let mut texts = files.values().map(|it| serde_json::from_slice(it));
        let manifest: serde_json::Value = texts.find_map(Result::ok).unwrap();
        assert_eq!(manifest["ensemble"]["replicas"], from, "{manifest}");
    }
}
