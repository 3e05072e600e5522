//! `create` leaves a conflicting object alone, and creates nothing.

use serde_json::json;

use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;

#[live_test(tier = full, area = create, minutes = 1)]
fn a_foreign_service_in_the_way() {
    let namespace = Namespace::new("stranger");
    namespace.apply(
        &json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "zk-peer-1"},
        "spec": {"ports": [{"port": 80}]}}),
    );
    let refused = namespace.zk(&create("zk", &[])).exits_with(1);
    refused.stderr_contains("Service zk-peer-1 already exists");
    assert_eq!(namespace.objects(), Vec::<String>::new());
}

#[live_test(tier = full, area = create, minutes = 1)]
fn a_foreign_service_that_selects_the_servers() {
    let namespace = Namespace::new("rival");
    namespace.apply(
        &json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "other-peer-1"},
        "spec": {"ports": [{"port": 2888}], "selector": {"name": "zookeeper-pod", "server": "1"}}}),
    );
    let refused = namespace.zk(&create("zk", &[])).exits_with(1);
    refused.stderr_contains("other-peer-1 would also select this ensemble's pods");
    assert_eq!(namespace.objects(), Vec::<String>::new());
}
