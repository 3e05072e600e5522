//! The way from deleted claims, on which the majority depends, back to lasting disks.

use serde_json::json;

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::restore::pasting::CLAIMS;
use crate::restore::pasting::add_volume;
use crate::restore::pasting::first_command;
use crate::restore::pasting::paste;

const APART: &str = "--anti-affinity required";

/// An ensemble with as many nodes as servers, all of whose claims are Terminating.
async fn deleted(voters: u8, flags: &str) -> World {
    let world = World::default();
    world.servers.set_members(Members::new(voters, 0, 1));
    let create = format!("create zk --replicas {voters} {flags} -q");
    world.zk(&create).await.succeeded();
    let bound =
        json!({"spec": {"persistentVolumeReclaimPolicy": "Delete"}, "status": {"phase": "Bound"}});
    for id in 1..=voters {
        let (claim, volume) = (format!("data-zk-server-{id}-0"), format!("v{id}"));
        add_volume(&world, &volume, id, &bound);
        let name = format!("n{id}");
        let node = json!({"metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}}});
        world.api.store(|store| {
            store.put("nodes", "", node);
            store.change(CLAIMS, &claim, |it| {
                it["spec"]["volumeName"] = volume.into();
            });
            store.kubectl(&["delete", "persistentvolumeclaim", &claim]);
        });
    }
    world
}

async fn assert_lasting(world: &World) {
    let said = world.zk("status zk").await;
    assert!(said.stdout.starts_with("healthy"), "{said}");
    assert!(!said.stdout.contains("being deleted"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn retained_volumes_let_the_servers_be_replaced_in_turn() {
    for voters in [3, 5] {
        let world = deleted(voters, APART).await;
        let refused = world.zk("replace zk --id 2 --yes").await;
        assert!(refused.failed().stderr.contains("patch pv v1"), "{refused}");
        assert!(paste(&world).await.contains(r#"Policy":"Retain""#));
        let said = world.zk("status zk").await;
        assert!(!said.stdout.contains("its data is gone"), "{said}");
        world.zk("restart zk --yes").await.failed();
        world.zk("replace zk --id 2 --yes").await.succeeded();
        // It has the only disk that lasts.
        world.zk("replace zk --id 2 --yes").await.failed();
        let rest = (3..=voters)
            .chain([1])
            .map(|id| format!("kubectl zk replace zk --id {id}"));
        let rest = rest.collect::<Vec<_>>().join(" && ");
        assert_eq!(
            paste(&world).await,
            format!("kubectl zk backup zk && {rest}")
        );
        assert_lasting(&world).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_single_server_is_scaled_only_if_that_fits() {
    let world = deleted(1, "").await;
    paste(&world).await;
    insta::assert_snapshot!(paste(&world).await, @"kubectl zk backup zk && kubectl zk scale zk --replicas 3");
    for flags in [APART, ""] {
        let world = deleted(1, flags).await;
        if flags.is_empty() {
            let quota = json!({"metadata": {"name": "q"}, "spec": {"hard": {"pods": "2"}},
                "status": {"hard": {"pods": "2"}, "used": {"pods": "1"}}});
            world
                .api
                .store(|it| it.put("resourcequotas", "default", quota));
        }
        paste(&world).await;
        let line = paste(&world).await;
        assert!(
            line.starts_with("kubectl zk backup") && line.contains("claimRef"),
            "{line}"
        );
        assert_lasting(&world).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_user_without_cluster_wide_rights_has_a_way_out() {
    for (flags, verb) in [("", "scale zk --replicas 7"), (APART, "restore zk")] {
        let world = deleted(3, flags).await;
        world.api.fault(
            Trigger::Always("get persistentvolumes"),
            ApiFault::Forbidden,
        );
        world
            .api
            .fault(Trigger::Always("list nodes"), ApiFault::Forbidden);
        let line = paste(&world).await;
        assert!(
            line.starts_with("kubectl zk backup") && line.contains(verb),
            "{line}"
        );
        world.zk("replace zk --id 2 --yes").await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_scale_that_found_no_room_is_not_advised_again() {
    let world = deleted(3, "").await;
    let full = PodOutcome::Unschedulable("0/3 nodes are available: 3 Insufficient memory.");
    world
        .api
        .store(|it| it.controllers.set_outcome("zk-server-7", full));
    world.zk("scale zk --replicas 7 --yes --timeout 20s").await;
    assert!(paste(&world).await.starts_with("kubectl patch pv v1 v2 v3"));
    assert!(!first_command(&world).await.contains("--replicas 7"));
}

#[tokio::test(start_paused = true)]
async fn a_quorum_repair_says_how_to_keep_the_data() {
    let world = deleted(3, "").await;
    for id in 1..=3 {
        world
            .servers
            .set_behaviour(id, Behaviour::Electing(usize::MAX));
    }
    let repair = "repair zk --quorum --dry-run";
    let refused = world.zk(repair).await;
    assert!(refused.failed().stderr.contains("patch pv v1"), "{refused}");
    world.api.fault(
        Trigger::Always("get persistentvolumes"),
        ApiFault::Forbidden,
    );
    let refused = world.zk(repair).await;
    assert!(
        refused.failed().stderr.contains("backup zk --from -"),
        "{refused}"
    );
    assert!(refused.stderr.contains("FILE --no-backup"), "{refused}");
    world.api.reset();
    paste(&world).await;
    assert!(paste(&world).await.contains("claimRef"));
    world.zk(repair).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_restore_without_a_safety_backup_spares_the_only_copies() {
    let world = deleted(3, "").await;
    for id in 1..=3 {
        world
            .servers
            .set_behaviour(id, Behaviour::Electing(usize::MAX));
    }
    let restore = "restore zk --from tests/cli/restore/zk.tgz --dry-run";
    let said = world.zk(restore).await;
    assert!(said.failed().stderr.contains("add --no-backup"), "{said}");
    let said = world.zk(&format!("{restore} --no-backup")).await;
    assert!(
        said.succeeded()
            .stderr
            .contains("no server keeps its old data"),
        "{said}"
    );
    assert!(paste(&world).await.contains("Retain"));
    world.zk(restore).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_single_server_keeps_its_volume_after_a_scale_that_found_no_room() {
    let world = deleted(1, "").await;
    paste(&world).await;
    for set in ["zk-server-2", "zk-server-3"] {
        let full = PodOutcome::Unschedulable("0/1 nodes are available: 1 Insufficient memory.");
        world.api.store(|it| it.controllers.set_outcome(set, full));
    }
    world.zk("scale zk --replicas 3 --yes --timeout 20s").await;
    assert!(paste(&world).await.contains("--replicas 1"));
    assert!(paste(&world).await.contains("claimRef"));
    assert_lasting(&world).await;
}
