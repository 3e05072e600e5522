//! Tests every client format with and without a chroot, with IPv6, and with characters that need
//! quoting.

use serde_json::json;

use super::*;
use crate::ensemble::connect_string::fixture::string;
use crate::tools::view::connection::Connection;
use crate::tools::view::connection::objects;

const ALL: [Software; 12] = [
    Software::Kafka,
    Software::Solr,
    Software::Hbase,
    Software::Clickhouse,
    Software::Spring,
    Software::Curator,
    Software::Env,
    Software::Pinot,
    Software::Pulsar,
    Software::Patroni,
    Software::Druid,
    Software::SolrOperator,
];

fn render_plain(software: Software, string: &ConnectString) -> Result<Rendered, FormatError> {
    render(software, string, &ClientSecurity::default())
}

/// Renders a connection string in every format, with the notes.
fn forms(hosts: &[&str], chroot: &str) -> String {
    let string = string(hosts, chroot);
    let show = |software: Software| match render_plain(software, &string) {
        Ok(Rendered { text, notes }) => {
            let note = |text: String, note: &String| text + "note: " + note + "\n";
            notes.iter().fold(text, note)
        }
        Err(misfit) => format!("error: {misfit}\n"),
    };
    ALL.map(show).join("--\n")
}

#[test]
fn without_a_chroot() {
    insta::assert_snapshot!(forms(&["zk-client.prod.svc:2181"], "/"), @r#"
    zookeeper.connect=zk-client.prod.svc:2181
    note: for server.properties of Kafka 3 and older: Kafka 4 runs without ZooKeeper
    --
    ZK_HOST="zk-client.prod.svc:2181"
    note: for solr.in.sh
    --
    <property>
      <name>hbase.zookeeper.quorum</name>
      <value>zk-client.prod.svc</value>
    </property>
    <property>
      <name>hbase.zookeeper.property.clientPort</name>
      <value>2181</value>
    </property>
    note: for hbase-site.xml: the hosts have no ports there
    --
    <clickhouse>
        <zookeeper>
            <node>
                <host>zk-client.prod.svc</host>
                <port>2181</port>
            </node>
        </zookeeper>
    </clickhouse>
    note: for a file in config.d
    --
    spring.cloud.zookeeper.connect-string=zk-client.prod.svc:2181
    note: for application.properties
    --
    zk-client.prod.svc:2181
    --
    ZOOKEEPER=zk-client.prod.svc:2181
    ZOOKEEPER_HOSTS=zk-client.prod.svc:2181
    ZOOKEEPER_CHROOT=/
    ZOOKEEPER_CLIENT_PORT=2181
    --
    pinot.zk.server=zk-client.prod.svc:2181
    note: for the configuration file of every Pinot component
    --
    metadataStoreUrl=zk:zk-client.prod.svc:2181
    configurationMetadataStoreUrl=zk:zk-client.prod.svc:2181
    note: for broker.conf; pulsar initialize-cluster-metadata takes the same URL
    --
    zookeeper:
      hosts: ["zk-client.prod.svc:2181"]
    note: for patroni.yaml; Patroni keeps its znodes below its namespace, /service by default
    --
    druid.zk.service.host=zk-client.prod.svc:2181
    note: for common.runtime.properties; Druid keeps its znodes below its base path, /druid by default
    --
    spec:
      zookeeperRef:
        connectionInfo:
          internalConnectionString: "zk-client.prod.svc:2181"
    note: for a SolrCloud object
    "#);
}

#[test]
fn several_servers_and_a_chroot() {
    insta::assert_snapshot!(forms(&["a:2181", "b:2181"], "/x/y"), @r#"
    zookeeper.connect=a:2181,b:2181/x/y
    note: for server.properties of Kafka 3 and older: Kafka 4 runs without ZooKeeper
    --
    ZK_HOST="a:2181,b:2181/x/y"
    note: for solr.in.sh; Solr does not create the znode /x/y: --create-chroot does, or solr zk mkroot /x/y
    --
    <property>
      <name>hbase.zookeeper.quorum</name>
      <value>a,b</value>
    </property>
    <property>
      <name>hbase.zookeeper.property.clientPort</name>
      <value>2181</value>
    </property>
    <property>
      <name>zookeeper.znode.parent</name>
      <value>/x/y</value>
    </property>
    note: for hbase-site.xml: the hosts have no ports there, and the chroot is HBase's parent znode
    --
    <clickhouse>
        <zookeeper>
            <node>
                <host>a</host>
                <port>2181</port>
            </node>
            <node>
                <host>b</host>
                <port>2181</port>
            </node>
            <root>/x/y</root>
        </zookeeper>
    </clickhouse>
    note: for a file in config.d; ClickHouse takes the chroot as <root> and does not create the znode /x/y: --create-chroot does
    --
    spring.cloud.zookeeper.connect-string=a:2181,b:2181/x/y
    note: for application.properties
    --
    a:2181,b:2181/x/y
    --
    ZOOKEEPER=a:2181,b:2181/x/y
    ZOOKEEPER_HOSTS=a:2181,b:2181
    ZOOKEEPER_CHROOT=/x/y
    ZOOKEEPER_CLIENT_PORT=2181
    --
    pinot.zk.server=a:2181,b:2181/x/y
    note: for the configuration file of every Pinot component; Pinot does not create the znode /x/y: --create-chroot does
    --
    metadataStoreUrl=zk:a:2181,b:2181/x/y
    configurationMetadataStoreUrl=zk:a:2181,b:2181/x/y
    note: for broker.conf; pulsar initialize-cluster-metadata takes the same URL, and creates the znode /x/y
    --
    namespace: "/x/y"
    zookeeper:
      hosts: ["a:2181", "b:2181"]
    note: for patroni.yaml; the chroot is Patroni's namespace, which it creates
    --
    druid.zk.service.host=a:2181,b:2181
    druid.zk.paths.base=/x/y
    druid.discovery.curator.path=/x/y/discovery
    note: for common.runtime.properties; the chroot is Druid's base path
    --
    spec:
      zookeeperRef:
        connectionInfo:
          internalConnectionString: "a:2181,b:2181"
          chroot: "/x/y"
    note: for a SolrCloud object; the operator creates the znode /x/y
    "#);
}

#[test]
fn ipv6_and_what_must_be_quoted() {
    insta::assert_snapshot!(forms(&["fd00::1:31000"], r#"/a b$(id)`'"\é<&>"#), @r#"
    zookeeper.connect=[fd00::1]:31000/a b$(id)`'"\\\u00e9<&>
    note: for server.properties of Kafka 3 and older: Kafka 4 runs without ZooKeeper
    --
    ZK_HOST="[fd00::1]:31000/a b\$(id)\`'\"\\é<&>"
    note: for solr.in.sh; Solr does not create the znode /a b$(id)`'"\é<&>: --create-chroot does, or solr zk mkroot '/a b$(id)`'\''"\é<&>'
    --
    error: HBase cannot recognise an IPv6 address among its hosts: [fd00::1]:31000
    --
    <clickhouse>
        <zookeeper>
            <node>
                <host>[fd00::1]</host>
                <port>31000</port>
            </node>
            <root>/a b$(id)`'"\é&lt;&amp;&gt;</root>
        </zookeeper>
    </clickhouse>
    note: for a file in config.d; ClickHouse takes the chroot as <root> and does not create the znode /a b$(id)`'"\é<&>: --create-chroot does
    --
    spring.cloud.zookeeper.connect-string=[fd00::1]:31000/a b$(id)`'"\\\u00e9<&>
    note: for application.properties
    --
    [fd00::1]:31000/a b$(id)`'"\é<&>
    --
    ZOOKEEPER='[fd00::1]:31000/a b$(id)`'\''"\é<&>'
    ZOOKEEPER_HOSTS='[fd00::1]:31000'
    ZOOKEEPER_CHROOT='/a b$(id)`'\''"\é<&>'
    ZOOKEEPER_CLIENT_PORT=31000
    --
    pinot.zk.server=[fd00::1]:31000/a b$(id)`'"\\\u00e9<&>
    note: for the configuration file of every Pinot component; Pinot does not create the znode /a b$(id)`'"\é<&>: --create-chroot does
    --
    metadataStoreUrl=zk:[fd00::1]:31000/a b$(id)`'"\\\u00e9<&>
    configurationMetadataStoreUrl=zk:[fd00::1]:31000/a b$(id)`'"\\\u00e9<&>
    note: for broker.conf; pulsar initialize-cluster-metadata takes the same URL, and creates the znode /a b$(id)`'"\é<&>
    --
    namespace: "/a b$(id)`'\"\\é<&>"
    zookeeper:
      hosts: ["[fd00::1]:31000"]
    note: for patroni.yaml; the chroot is Patroni's namespace, which it creates
    --
    druid.zk.service.host=[fd00::1]:31000
    druid.zk.paths.base=/a b$(id)`'"\\\u00e9<&>
    druid.discovery.curator.path=/a b$(id)`'"\\\u00e9<&>/discovery
    note: for common.runtime.properties; the chroot is Druid's base path
    --
    spec:
      zookeeperRef:
        connectionInfo:
          internalConnectionString: "[fd00::1]:31000"
          chroot: "/a b$(id)`'\"\\é<&>"
    note: for a SolrCloud object; the operator creates the znode /a b$(id)`'"\é<&>
    "#);
}

#[test]
fn several_ports() {
    let string = string(&["a:1", "b:2"], "/");
    assert_eq!(
        render_plain(Software::Hbase, &string)
            .unwrap_err()
            .to_string(),
        "HBase takes one port for all hosts, but these addresses have several: a:1,b:2"
    );
    let env = render_plain(Software::Env, &string).unwrap();
    assert!(!env.text.contains("PORT"), "{}", env.text);
    assert_eq!(
        env.notes,
        ["the addresses have several ports, so there is no ZOOKEEPER_CLIENT_PORT"]
    );
}

/// The values survive a round trip through a shell.
#[cfg(unix)]
#[test]
fn a_shell_reads_what_was_written() {
    let chroot = r#"/a b$(id)`'"\é<&>!#*~%"#;
    let string = string(&["fd00::1:31000"], chroot);
    for (software, key) in [(Software::Env, "ZOOKEEPER"), (Software::Solr, "ZK_HOST")] {
        let text = render_plain(software, &string).unwrap().text;
        let script = format!("set -a\n{text}printf %s \"${key}\"");
        let shell = std::process::Command::new("sh")
            .args(["-c", &script])
            .output()
            .unwrap();
        assert_eq!(
            String::from_utf8(shell.stdout).unwrap(),
            string.to_string(),
            "{text}"
        );
    }
}

/// The values survive a round trip through a YAML parser.
#[test]
fn a_yaml_parser_reads_what_was_written() {
    let chroot = r#"/a: #b'"\é[&*]"#;
    let string = string(&["fd00::1:31000", "b:2181"], chroot);
    let parsed = |software| -> serde_json::Value {
        serde_saphyr::from_str(&render_plain(software, &string).unwrap().text).unwrap()
    };
    assert_eq!(
        parsed(Software::Patroni),
        json!({"namespace": chroot, "zookeeper": {"hosts": ["[fd00::1]:31000", "b:2181"]}})
    );
    assert_eq!(
        parsed(Software::SolrOperator)["spec"]["zookeeperRef"]["connectionInfo"],
        json!({"internalConnectionString": "[fd00::1]:31000,b:2181", "chroot": chroot})
    );
}

#[test]
fn druid_does_not_interpolate_the_chroot() {
    let text = render_plain(Software::Druid, &string(&["a:1"], "/${env:HOME}"));
    assert!(text.unwrap().text.contains("base=/$${env:HOME}\n"));
}

#[test]
fn objects_for_pods() {
    let string = string(&["a:2181", "b:2181"], "/x");
    let view = Connection::new("zk", "prod", &string, false);
    let object = objects::object(objects::Kind::ConfigMap, &view, &string);
    insta::assert_snapshot!(crate::ui::format::serialize::yaml(&object).unwrap(), @r#"
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: zk-connection
      namespace: prod
      labels:
        app.kubernetes.io/name: zookeeper
        app.kubernetes.io/instance: zk
    data:
      ZOOKEEPER: a:2181,b:2181/x
      ZOOKEEPER_HOSTS: a:2181,b:2181
      ZOOKEEPER_CHROOT: /x
      ZOOKEEPER_CLIENT_PORT: "2181"
    "#);
    let object = objects::object(objects::Kind::Secret, &view, &string);
    assert_eq!(
        (
            &object["type"],
            &object["stringData"]["ZOOKEEPER_CLIENT_PORT"]
        ),
        (&"Opaque".into(), &"2181".into())
    );
}
