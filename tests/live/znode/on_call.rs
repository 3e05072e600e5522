//! Four tasks of whoever is on call for Kafka take one command each. The pod of the Java client
//! registers itself as a broker does.

use crate::znode::fixture::Fixture;
use crate::znode::java_client::OPEN;

const CONTROLLER: &str = r#"{"version":2,"brokerid":1}"#;

pub(super) fn verify(test: &Fixture<'_>) {
    let (java, namespace) = (&test.java, test.zk.namespace);
    for path in ["", "/brokers", "/brokers/ids", "/config"] {
        java.create(&format!("/kafka{path}"), "");
    }
    java.create_with("/kafka/controller", CONTROLLER, "EPHEMERAL", OPEN);
    java.create_with("/kafka/brokers/ids/1", "{}", "EPHEMERAL", OPEN);
    java.create_with("/kafka/config/changes", "", "PERSISTENT", "world:anyone:r");
    java.create("/kafka/config/changes/stale", &"x".repeat(5_000));
    let pod = format!("{}/clients", namespace.name);

    // Which broker is the controller?
    assert_eq!(
        test.run("get zk /kafka/controller")
            .stderr_contains(&pod)
            .ok(),
        CONTROLLER
    );

    // Which pod owns this ephemeral znode?
    let broker = test.json("znode", "stat zk /kafka/brokers/ids/1");
    assert_eq!(broker["session"], java.ask(&["session"]));
    assert_eq!(
        broker["owner"]["address"],
        namespace.field("pod", "clients", ".status.podIP")
    );
    assert_eq!(broker["owner"]["pod"], pod);

    // What fills the tree?
    let usage = test.json("znode-usage", "du zk /kafka");
    assert_eq!(usage["children"][0]["path"], "/kafka/config");
    assert_eq!(usage["largest"][0]["path"], "/kafka/config/changes/stale");

    // Delete this stale znode, which an ACL protects.
    test.fails("rm zk /kafka/config/changes/stale --yes", "use --superuser");
    test.run("rm zk /kafka/config/changes/stale --yes --superuser")
        .ok();
    assert!(!java.exists("/kafka/config/changes/stale"));

    assert_eq!(
        test.lines("find zk /kafka --owner clients"),
        ["/kafka/brokers/ids/1", "/kafka/controller"]
    );
    test.run("rm zk /kafka/brokers -r --dry-run")
        .stderr_contains("/kafka/brokers/ids/1 is an ephemeral")
        .stderr_contains(&pod)
        .ok();
}
