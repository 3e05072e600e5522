//! `status` and `check` of a server whose pods are evicted repeatedly.

use crate::fake::World;

/// Between two evictions, it serves.
#[tokio::test(start_paused = true)]
async fn a_server_that_is_evicted_again_and_again() {
    let (world, now) = (World::with_zk().await, jiff::Timestamp::now().to_string());
    world.api.store(|store| {
        store.change("pods", "zk-server-1-0", |pod| {
            pod["metadata"]["creationTimestamp"] = now.clone().into();
        });
        for name in ["a", "b"] {
            let event = serde_json::json!({"apiVersion": "v1", "kind": "Event", "metadata": {"name": name},
                "involvedObject": {"kind": "Pod", "name": "zk-server-1-0"},
                "reason": "Evicted", "message": "Too large.", "lastTimestamp": now});
            store.put("events", "default", event);
        }
    });
    for line in ["status zk", "check zk"] {
        let said = world.zk(line).await;
        assert!(
            said.stdout.contains("server 1 was evicted 2 times"),
            "{said}"
        );
    }
    world.api.deny("list events");
    let said = world.zk("check zk").await;
    assert!(said.stdout.contains("(list events)"), "{said}");
}
