//! Adopts the layouts of other charts, of an operator and of the manually created example.

use serde_json::json;

use crate::adopt::adoption::Adoption;
use crate::adopt::source::Source;
use crate::adopt::source::await_serving;
use crate::adopt::source::deploy;
use crate::create_failures::run_hint;
use crate::harness::namespace::Namespace;
use crate::harness::testbed;
use crate::third_party::like_the_tutorial;

#[track_caller]
fn start<'a>(source: &'a Source<'a>, manifest: &str) -> Adoption<'a> {
    deploy(source.namespace, manifest);
    await_serving(&source.ensemble(), 3);
    Adoption::prepare(source)
}

/// A ConfigMap stands in for the custom resource, whose definition would outlive the namespace.
#[live_test(tier = soak, area = adopt, minutes = 5)]
fn pravega() {
    let namespace = Namespace::new("adopt-pravega");
    namespace.kubectl(&["create", "configmap", "owner"]).ok();
    let uid = namespace.field("configmap", "owner", ".metadata.uid");
    let owner = json!([{"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": uid, "controller": true}]);
    let manifest = include_str!("../third_party/pravega.yaml").replace(
        "\nmetadata: {",
        &format!("\nmetadata: {{ownerReferences: {owner}, "),
    );
    let source = Source::stateful_set(&namespace, "pv", ["pv-client", "pv-headless"], 3);
    let mut adoption = start(&source, &manifest);

    let refused = adoption
        .run(&[])
        .exits_with(1)
        .stderr_contains("would start the old servers again");
    assert!(namespace.objects().is_empty());
    run_hint(&refused.hinted()[0]);
    assert!(namespace.get("configmap", "owner").is_null());
    adoption.complete();
    adoption.verify("pravega", "swap");
}

/// The jars reach the pods in two ConfigMaps, each below the limit of 1 MiB.
#[live_test(tier = soak, area = adopt, minutes = 5)]
fn tutorial_with_zookeeper_3_4() {
    let jars = testbed::jars("3.4.10");
    let namespace = Namespace::new("adopt-tutorial");
    let files = jars
        .read_dir()
        .unwrap()
        .map(|it| format!("--from-file={}", it.unwrap().path().display()));
    let (server, libraries): (Vec<String>, Vec<String>) =
        files.partition(|it| it.ends_with("/zookeeper-3.4.10.jar"));
    for (name, files) in [("server", server), ("libraries", libraries)] {
        let args: Vec<&str> = ["create", "configmap", name]
            .into_iter()
            .chain(files.iter().map(String::as_str))
            .collect();
        namespace.kubectl(&args).ok();
    }
    let java = "printf 'log4j.%s\\n' rootLogger=INFO,C appender.C=org.apache.log4j.ConsoleAppender \
        appender.C.layout=org.apache.log4j.TTCCLayout >$conf/log4j.properties; \
        exec java -Xmx160m -XX:TieredStopAtLevel=1 -cp \"$conf:/jars/*\" org.apache.zookeeper.server.quorum.QuorumPeerMain $conf/zoo.cfg";
    let volume = " volumes:\n      - {name: jars, projected: {sources: [{configMap: {name: server}}, {configMap: {name: libraries}}]}}";
    let manifest = like_the_tutorial(&[
        ("ZOOCFGDIR=$conf exec zkServer.sh start-foreground", java),
        (" 4lw.commands.whitelist '*'", ""),
        (
            "volumeMounts:",
            "volumeMounts:\n        - {name: jars, mountPath: /jars}",
        ),
        (" volumes:", volume),
    ]);
    let source = Source::stateful_set(&namespace, "zk", ["zk-cs", "zk-hs"], 3);
    let mut adoption = start(&source, manifest);
    adoption
        .run(&["--dry-run"])
        .exits_with(0)
        .stderr_contains("ZooKeeper 3.4.10");
    adoption.complete();
    adoption.verify("the tutorial with ZooKeeper 3.4.10", "seats");
}

#[live_test(tier = soak, area = adopt, minutes = 4)]
fn cp_helm() {
    let namespace = Namespace::new("adopt-cp");
    let source = Source::stateful_set(
        &namespace,
        "cp-cp-zookeeper",
        ["cp-cp-zookeeper", "cp-cp-zookeeper-headless"],
        3,
    );
    let mut adoption = start(&source, include_str!("../third_party/cp-helm.yaml"));
    adoption.complete();
    adoption.verify("cp-helm", "seats");
}

#[live_test(tier = soak, area = adopt, minutes = 4)]
fn cloudpirates() {
    let namespace = Namespace::new("adopt-clp");
    let source = Source::stateful_set(
        &namespace,
        "clp-zookeeper",
        ["clp-zookeeper", "clp-zookeeper-headless"],
        3,
    );
    let mut adoption = start(&source, include_str!("../third_party/cloudpirates.yaml"));
    adoption.complete();
    adoption.verify("CloudPirates", "seats");
    assert_eq!(namespace.ensemble("zk").ids(), [1, 2, 3]);
}

#[live_test(tier = soak, area = adopt, minutes = 3)]
fn manually_created() {
    let namespace = Namespace::new("adopt-by-hand");
    testbed::load_image();
    let source = Source {
        namespace: &namespace,
        name: "zk",
        service: "zk-client",
        server_names: (1..=3).map(|id| format!("zk-peer-{id}")).collect(),
    };
    let mut adoption = start(&source, include_str!("../../../examples/by-hand.yaml"));
    adoption.complete();
    adoption.verify("examples/by-hand.yaml", "swap");
}

#[live_test(tier = soak, area = adopt, minutes = 3)]
fn pinot() {
    let namespace = Namespace::new("adopt-pinot");
    let source = Source::stateful_set(
        &namespace,
        "pinot-zookeeper",
        ["pinot-zookeeper", "pinot-zookeeper-headless"],
        3,
    );
    let mut adoption = start(&source, include_str!("layouts/pinot.yaml"));
    adoption.complete();
    adoption.verify("Pinot", "seats");
    let pod = namespace.get("pod", "zk-server-1-0").to_string();
    assert!(pod.contains("-Djute.maxbuffer=4000000"), "{pod}");
}

/// The three nodes must have room for a temporary fourth server, despite the required anti-affinity.
#[live_test(tier = soak, area = adopt, minutes = 3)]
fn pulsar() {
    let namespace = Namespace::new("adopt-pulsar");
    let source = Source::stateful_set(&namespace, "pulsar-zookeeper", ["pulsar-zookeeper"; 2], 3);
    let mut adoption = start(&source, include_str!("layouts/pulsar.yaml"));
    adoption.complete();
    adoption.verify("Pulsar", "seats");
    let pod = namespace.get("pod", "zk-server-1-0");
    assert!(pod["spec"]["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"].is_array());
}
