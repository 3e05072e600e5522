//! Other Services of the namespace never appear in a server's environment, whatever their names.

use serde_json::Value;
use serde_json::json;

use crate::harness::namespace::Namespace;
use crate::terminating_disks::relabelled;

/// The ports per Service, and the number of Services.
const PORTS: u16 = 50;
const SERVICES: u16 = 6;

/// How many variables a server has at most. The image and the plugin give it about forty.
const VARIABLES: usize = 60;

/// Each port would make seven variables, and `zk-peer-1-service` those of `zk-peer-1` (Kubernetes: `enableServiceLinks`).
#[live_test(tier = full, area = create, minutes = 1)]
fn many_and_one_with_a_name_that_overwrites() {
    let namespace = Namespace::new("links");
    let port = |port: u16| json!({"name": format!("p{port}"), "port": 9000 + port});
    let service = |name: &str, ports: u16| -> Value {
        let ports: Vec<Value> = (0..ports).map(port).collect();
        json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": {"ports": ports}})
    };
    let names = (1..=SERVICES).map(|number| format!("other-{number}"));
    let mut services: Vec<Value> = names.map(|name| service(&name, PORTS)).collect();
    services.push(service("zk-peer-1-service", 1));
    let list = json!({"apiVersion": "v1", "kind": "List", "items": services});
    namespace.apply(&list);
    let zk = namespace.create("zk", &["--replicas", "1"]);
    let environment = zk.in_pod(1, &["env"]).ok();
    assert!(environment.lines().count() < VARIABLES, "{environment}");
    assert!(!environment.contains("OTHER_"), "{environment}");
    zk.roll("restart --id 1").ok();
    zk.assert_members(1, 0);
    namespace
        .kubectl(&["delete", "service", "zk-peer-1-service"])
        .ok();
    relabelled(&zk);
}
