//! The old pods' names during an adoption: Endpoints, `--dns-delay` and the undo.

use std::time::Duration;

use serde_json::Value;
use serde_json::json;
use tokio::time::Instant;

use crate::adopt::committed;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::sample::sample;

const UNDO: &str = "adopt old --undo --yes";

async fn world_in(state: fn(&World)) -> World {
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    world.zk("create zk -q").await.succeeded();
    state(&world);
    let labels = json!({
        "kubernetes.io/service-name": "old-headless",
        "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io",
    });
    let slice = json!({"metadata": {"name": "pods", "labels": labels}, "addressType": "IPv4", "endpoints": []});
    world
        .api
        .store(|store| store.put("endpointslices", "default", slice));
    world.api.reset();
    world
}

fn selector(world: &World, service: &str) -> Value {
    world.api.object("services", service).unwrap()["spec"]["selector"].take()
}

#[track_caller]
fn assert_published(world: &World, size: u8) {
    let alias = world.api.object("services", "zk-inherited").unwrap();
    let record = |it| json!({"hostname": format!("old-{it}"), "ip": alias["spec"]["clusterIP"]});
    assert_eq!(
        world.api.object("endpoints", "old-headless").unwrap()["subsets"][0]["addresses"],
        (0..size).map(record).collect::<Value>()
    );
    assert_eq!(selector(world, "old-headless"), Value::Null);
    assert_eq!(world.api.object("endpointslices", "pods"), None);
}

#[tokio::test(start_paused = true)]
async fn the_endpoints_outlast_the_other_verbs() {
    let world = world_in(committed).await;
    for line in [
        "adopt old",
        "scale zk --replicas 5",
        "repair zk --addresses",
        "delete zk",
    ] {
        world.zk(&format!("{line} --yes")).await.succeeded();
        assert_published(&world, 3);
    }
}

#[tokio::test(start_paused = true)]
async fn endpoints_are_skipped_and_named_without_a_right() {
    for request in ["get endpoints/", "patch endpoints/", "list endpointslices"] {
        let world = world_in(committed).await;
        let adopt_without_right = async || {
            world
                .api
                .fault(Trigger::Always(request), ApiFault::Forbidden);
            let outcome = world.zk("adopt old").await;
            let said = &outcome.succeeded().stderr;
            assert_eq!(
                said.matches("not published as Endpoints").count(),
                1,
                "{request}: {said}"
            );
            world.api.reset();
        };
        adopt_without_right().await;
        assert_eq!(
            selector(&world, "old-headless")["kubectl-zk/adopted-by"],
            "zk"
        );
        assert_eq!(world.api.object("endpoints", "old-headless"), None);
        world.zk("adopt old").await.succeeded();
        adopt_without_right().await;
        assert_published(&world, 3);
    }
}

/// Kills an adoption of a single server when its name is pinned and its Services are closed.
async fn closed() -> World {
    let world = world_in(|world| {
        let mut patch =
            json!({"adoption": {"method": "copy", "podNames": "pinned", "stopped": [1]}});
        world.api.store(|store| {
            store.seed_old_server(&mut patch);
            store.seed_adoption(1, &patch);
        });
    })
    .await;
    world
        .api
        .fault(Trigger::Always("patch statefulsets/old"), ApiFault::Hangs);
    let run = tokio::time::timeout(
        Duration::from_secs(5),
        world.zk("adopt old --dns-delay 10m"),
    );
    assert!(run.await.is_err());
    world.api.reset();
    assert_published(&world, 1);
    for service in ["old", "zk-inherited"] {
        assert_eq!(selector(&world, service)["kubectl-zk/adopted-by"], "zk");
    }
    world
}

#[tokio::test(start_paused = true)]
async fn a_later_run_remembers_the_last_dns_delay() {
    for (flag, minutes) in [("", 10), (" --dns-delay 3m", 3)] {
        let (world, line) = (closed().await, format!("{UNDO}{flag}"));
        let killed = tokio::time::timeout(Duration::from_secs(5), world.zk(&line));
        assert!(killed.await.is_err());
        let began = Instant::now();
        world.zk(UNDO).await.succeeded();
        assert_eq!(began.elapsed().as_secs() / 60, minutes);
    }
}

#[tokio::test(start_paused = true)]
async fn an_undo_restores_the_services_wherever_it_is_cut_off() {
    let world = closed().await;
    let mut start = None;
    world.api.store(|store| start = Some(store.clone()));
    world.zk(UNDO).await.succeeded();
    for requests in sample(8, 0..world.api.count()) {
        world.api.reset();
        world.api.store(|store| *store = start.clone().unwrap());
        world.api.fault(Trigger::After(requests), ApiFault::Hangs);
        tokio::select! {
            outcome = world.zk(UNDO) => panic!("ended before request {requests}: {outcome}"),
            () = world.api.await_requests(requests + 1) => {}
        }
        world.api.reset();
        world.zk(UNDO).await.succeeded();
        assert_eq!(
            world.api.names(),
            [
                "pods/old-0",
                "services/old",
                "services/old-headless",
                "statefulsets/old"
            ],
            "{requests}"
        );
        for name in ["old", "old-headless"] {
            assert_eq!(selector(&world, name), json!({"app": "old"}), "{requests}");
            let service = world.api.object("services", name).unwrap();
            assert!(service["metadata"]["annotations"]["kubectl-zk/selector"].is_null());
        }
    }
}
