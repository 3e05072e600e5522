//! Renders connection strings as YAML for Patroni and the Solr Operator. Both take the chroot
//! separately from the addresses.

use serde_json::Value;

use crate::ensemble::ConnectString;

/// Top-level keys of `patroni.yaml`. Patroni's validation rejects a path after a host, so the
/// chroot becomes its `namespace`.
pub(crate) fn patroni(string: &ConnectString) -> String {
    let path = string.chroot.path();
    let namespace = path.map(|path| format!("namespace: {}\n", quoted(path)));
    let hosts = string.addresses().map(ToString::to_string);
    let hosts: Vec<String> = hosts.map(|host| quoted(&host)).collect();
    format!(
        "{}zookeeper:\n  hosts: [{}]\n",
        namespace.unwrap_or_default(),
        hosts.join(", ")
    )
}

/// A part of a `SolrCloud` object. The operator appends `chroot`, or `/` if there is none, to the addresses.
pub(crate) fn solr_operator(string: &ConnectString) -> String {
    let path = string.chroot.path();
    let chroot = path.map(|path| format!("      chroot: {}\n", quoted(path)));
    format!(
        "spec:\n  zookeeperRef:\n    connectionInfo:\n      internalConnectionString: {}\n{}",
        quoted(&string.hosts()),
        chroot.unwrap_or_default()
    )
}

/// A JSON string is a double-quoted scalar in both YAML 1.1, which these two read, and YAML 1.2.
fn quoted(text: &str) -> String {
    Value::from(text).to_string()
}
