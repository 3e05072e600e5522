//! Renders connection strings for Java properties files and XML.

use crate::ensemble::Address;
use crate::ensemble::ConnectString;
use crate::ensemble::java_properties;

/// `KEY=STRING`, as Java's `Properties` reads it from a file in any ASCII-like encoding.
pub(crate) fn property(key: &str, string: &ConnectString) -> String {
    format!("{key}={}\n", java_properties::escape(&string.to_string()))
}

/// Two properties of `broker.conf`: a single Pulsar cluster keeps its configuration in its own metadata store.
pub(crate) fn pulsar(string: &ConnectString) -> String {
    let url = java_properties::escape(&format!("zk:{string}"));
    format!("metadataStoreUrl={url}\nconfigurationMetadataStoreUrl={url}\n")
}

/// The properties of `common.runtime.properties`. The chroot is Druid's base path, which does not move the path of its
/// service discovery.
pub(crate) fn druid(string: &ConnectString) -> String {
    let paths = string.chroot.path().map_or_else(String::new, |path| {
        // Druid interpolates `${…}` unless the dollar sign is doubled.
        let base = java_properties::escape(path).replace("${", "$${");
        format!("druid.zk.paths.base={base}\ndruid.discovery.curator.path={base}/discovery\n")
    });
    format!("druid.zk.service.host={}\n{paths}", string.hosts())
}

/// The properties of `hbase-site.xml`. `string` has one port for all hosts, and no IPv6 address.
pub(crate) fn hbase(string: &ConnectString) -> String {
    let hosts: Vec<&str> = string.addresses().map(Address::host).collect();
    let port = string.port().map(|port| port.to_string());
    let values = [
        ("hbase.zookeeper.quorum", Some(hosts.join(","))),
        ("hbase.zookeeper.property.clientPort", port),
        ("zookeeper.znode.parent", string.chroot.path().map(xml)),
    ];
    let given = values
        .iter()
        .filter_map(|(key, value)| Some((key, value.as_ref()?)));
    let property = |(key, value): (&&str, &String)| {
        format!("<property>\n  <name>{key}</name>\n  <value>{value}</value>\n</property>\n")
    };
    given.map(property).collect()
}

/// A complete file for `config.d`, with a `<node>` for each host and the chroot as `<root>`.
pub(crate) fn clickhouse(string: &ConnectString) -> String {
    let node = |(host, port): (String, u16)| {
        format!(
            "        <node>\n            <host>{host}</host>\n            <port>{port}</port>\n        </node>\n"
        )
    };
    // ClickHouse joins the host and port with a colon, so IPv6 addresses need brackets.
    let addresses = string.addresses();
    let nodes: String = addresses
        .map(|address| node((address.bracketed_host(), address.port())))
        .collect();
    let root = string.chroot.path().map_or_else(String::new, |path| {
        format!("        <root>{}</root>\n", xml(path))
    });
    format!("<clickhouse>\n    <zookeeper>\n{nodes}{root}    </zookeeper>\n</clickhouse>\n")
}

/// Escapes XML text. XML cannot hold control characters, but a znode path has none.
fn xml(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
}
