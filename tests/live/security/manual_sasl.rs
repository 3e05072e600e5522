//! An ensemble with its owner's JAAS file, as was necessary before `--sasl` existed.

use std::fs;

use serde_json::json;
use tempfile::NamedTempFile;

use crate::harness::namespace::Namespace;
use crate::security::client::Client;
use crate::security::client::NO_AUTH;

const JAAS: &str = r#"Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_kafka="kafka-secret"; };"#;
const TEMPLATE: &str = "spec:
  volumes: [{name: jaas, secret: {secretName: zk-jaas}}]
  containers: [{name: zookeeper, volumeMounts: [{name: jaas, mountPath: /jaas}]}]
";

#[live_test(tier = full, area = users, minutes = 1)]
fn still_updates_and_scales() {
    let namespace = Namespace::new("manual-sasl");
    namespace.apply(&json!({"apiVersion": "v1", "kind": "Secret",
        "metadata": {"name": "zk-jaas"}, "stringData": {"jaas.conf": JAAS}}));
    let template = NamedTempFile::new().unwrap();
    fs::write(&template, TEMPLATE).unwrap();
    namespace
        .zk(&[
            "create",
            "zk",
            "--replicas=1",
            "--memory=384Mi",
            "--image=zookeeper:3.9.4",
            "--pod-template",
            template.path().to_str().unwrap(),
            "--jvm-flags=-Djava.security.auth.login.config=/jaas/jaas.conf",
            "--config=authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
        ])
        .ok();
    let zk = &namespace.ensemble("zk");
    let kafka = Client::new(zk).sasl("kafka", "kafka-secret");
    kafka.create("/kafka", "value");

    zk.roll("update --sasl")
        .exits_with(2)
        .stderr_contains("would replace the JAAS file");
    zk.roll("update --image zookeeper:3.9.5").ok();
    zk.scale_to("--replicas 1 --observers 1").ok();
    zk.assert_members(1, 1);
    assert_eq!(kafka.get("/kafka"), "value");
    assert_eq!(Client::new(zk).get("/kafka"), NO_AUTH);
}
