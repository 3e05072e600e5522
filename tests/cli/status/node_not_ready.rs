//! `status` reports the node condition of an unresponsive server.

use serde_json::json;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

#[tokio::test(start_paused = true)]
async fn an_unready_node_is_reported() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(3, Behaviour::Hangs);
    let ready = json!({"type": "Ready", "status": "Unknown", "message": "Kubelet stopped posting node status."});
    let node = json!({"metadata": {"name": "node-3"}, "status": {"conditions": [ready]}});
    world.api.store(|store| store.put("nodes", "", node));
    let told = world.zk("status zk").await.succeeded().stdout.clone();
    insta::assert_snapshot!(told.split_once("\n\nwarning").unwrap().1, @": server 3: no answer within 3s; node node-3 is not ready: Kubelet stopped posting node status");
    // Most users may not read nodes, so that is not reported.
    world
        .api
        .fault(Trigger::Always("get nodes"), ApiFault::Forbidden);
    let told = world.zk("status zk").await.succeeded().stdout.clone();
    let advice = "cause: warning: server 3: no answer within 3s\nnext: no command is known to cure this\n\
                  otherwise: investigate with this command, which only reads\n  \
                  kubectl describe pod zk-server-3-0 -n default\n";
    assert!(told.contains(advice), "{told}");
}
