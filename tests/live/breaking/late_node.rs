//! `create` waits for a node that joins late, as one of an autoscaler does. The other tests count the nodes, so this one is here.

use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::stays;
use crate::harness::testbed;
use crate::slow_volumes::is_sealed;

#[live_test(tier = full, area = create, minutes = 2)]
fn a_node_that_appears_after_60_seconds() {
    let namespace = Namespace::exclusive("late-node");
    let flags = [
        "--replicas=1",
        "--node-selector=testbed/late=true",
        "--toleration=testbed/late=true:NoSchedule",
    ];
    let command = namespace.zk_command(testbed::kubeconfig(), &create("zk", &flags));
    let mut creating = Running::start(command);
    stays("create waits", 60, || !creating.is_over());
    let _node = testbed::late_node();
    let created = creating.end().exits_with(0);
    println!("{}", created.stderr);
    created.stderr_contains("its pod cannot be scheduled: 0/3 nodes are available");
    is_sealed(&namespace);
    assert_eq!(
        namespace.field("pod", "zk-server-1-0", ".spec.nodeName"),
        "n4"
    );
    namespace
        .zk(&["delete", "zk", "--delete-data", "--yes"])
        .ok();
}
