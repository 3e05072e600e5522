//! `--for` prints only the snippet to stdout, and its caveats to stderr. Unit tests cover the
//! snippets.

use crate::fake::World;

#[tokio::test(start_paused = true)]
async fn each_form() {
    let world = World::with_zk().await;
    for (form, first, note) in [
        (
            "kafka",
            "zookeeper.connect=zk-client.default.svc:2181/x\n",
            "note: for server.properties of Kafka 3 and older",
        ),
        (
            "solr",
            "ZK_HOST=\"zk-client.default.svc:2181/x\"\n",
            "note: for solr.in.sh; Solr does not create the znode /x",
        ),
        (
            "hbase",
            "<property>\n  <name>hbase.zookeeper.quorum</name>\n  <value>zk-client.default.svc</value>\n",
            "note: for hbase-site.xml",
        ),
        (
            "clickhouse",
            "<clickhouse>\n",
            "note: for a file in config.d; ClickHouse takes the chroot as <root>",
        ),
        (
            "spring",
            "spring.cloud.zookeeper.connect-string=zk-client.default.svc:2181/x\n",
            "note: for application.properties",
        ),
        (
            "pinot",
            "pinot.zk.server=zk-client.default.svc:2181/x\n",
            "note: for the configuration file of every Pinot component",
        ),
        (
            "pulsar",
            "metadataStoreUrl=zk:zk-client.default.svc:2181/x\n",
            "note: for broker.conf",
        ),
        (
            "patroni",
            "namespace: \"/x\"\nzookeeper:\n",
            "note: for patroni.yaml",
        ),
        (
            "druid",
            "druid.zk.service.host=zk-client.default.svc:2181\n",
            "note: for common.runtime.properties",
        ),
        (
            "solr-operator",
            "spec:\n  zookeeperRef:\n",
            "note: for a SolrCloud object",
        ),
        (
            "curator",
            "zk-client.default.svc:2181/x\n",
            "note: the servers cut",
        ),
        ("env", "ZOOKEEPER=zk-client.default.svc:2181/x\n", ""),
        ("configmap", "apiVersion: v1\nkind: ConfigMap\n", ""),
        ("secret", "apiVersion: v1\nkind: Secret\n", ""),
    ] {
        let line = format!("connection-string zk --chroot /x --for {form}");
        let outcome = world.zk(&line).await;
        assert!(outcome.succeeded().stdout.starts_with(first), "{outcome}");
        assert!(outcome.stderr.contains(note), "{outcome}");
        let quiet = world.zk(&format!("{line} -q")).await;
        assert_eq!(quiet.stdout, outcome.stdout);
        assert_eq!(quiet.stderr, "");
    }
}

#[tokio::test(start_paused = true)]
async fn objects_as_yaml_or_json() {
    let world = World::with_zk().await;
    let yaml = world
        .zk("connection-string zk --for configmap -o yaml")
        .await;
    assert_eq!(
        yaml.succeeded().stdout,
        world
            .zk("connection-string zk --for configmap")
            .await
            .stdout
    );
    insta::assert_snapshot!(world.zk("connection-string zk --for secret -o json").await.succeeded().stdout, @r#"
    {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {
            "name": "zk-connection",
            "namespace": "default",
            "labels": {
                "app.kubernetes.io/name": "zookeeper",
                "app.kubernetes.io/instance": "zk"
            }
        },
        "type": "Opaque",
        "stringData": {
            "ZOOKEEPER": "zk-client.default.svc:2181",
            "ZOOKEEPER_HOSTS": "zk-client.default.svc:2181",
            "ZOOKEEPER_CHROOT": "/",
            "ZOOKEEPER_CLIENT_PORT": "2181"
        }
    }
    "#);
}

/// Options that a format cannot express are refused before anything is created.
#[tokio::test(start_paused = true)]
async fn hbase_refuses_an_ipv6_address_before_any_write() {
    let world = World::with_zk().await;
    crate::connection_string::service(&world, "zk-client", |service| {
        service["spec"]["type"] = "LoadBalancer".into();
        service["status"] =
            serde_json::json!({"loadBalancer": {"ingress": [{"ip": "2001:db8::7"}]}});
    });
    let outcome = world
        .zk("connection-string zk --external --for hbase --chroot /x --create-chroot")
        .await;
    insta::assert_snapshot!(outcome.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    error: HBase cannot recognise an IPv6 address among its hosts: [2001:db8::7]:2181
    ");
    assert!(
        world
            .servers
            .tree(|tree| tree.nodes["/"].children.is_empty())
    );
}
