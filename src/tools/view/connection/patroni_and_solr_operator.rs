//! Renders connection strings as YAML for Patroni and the Solr Operator. Both take the chroot
//! separately from the addresses.

use serde_json::Value;

use crate::ensemble::ConnectString;
use crate::tools::view::connection::client_security::ClientSecurity;
use crate::tools::view::connection::client_security::PasswordLogin;

/// Top-level keys of `patroni.yaml`. Patroni's validation rejects a path after a host, so the
/// chroot becomes its `namespace`.
pub(crate) fn patroni(string: &ConnectString, security: &ClientSecurity) -> String {
    let path = string.chroot.path();
    let namespace = path.map(|path| format!("namespace: {}\n", quoted(path)));
    let hosts = string.addresses().map(ToString::to_string);
    let hosts: Vec<String> = hosts.map(|host| quoted(&host)).collect();
    let mut lines = vec![
        namespace.unwrap_or_default(),
        format!("zookeeper:\n  hosts: [{}]\n", hosts.join(", ")),
    ];
    if security.tls.is_some() {
        lines.push("  use_ssl: true\n".to_owned());
    }
    for (key, path) in security.pem_files(["cacert", "cert", "key"]) {
        lines.push(format!("  {key}: {}\n", quoted(&path)));
    }
    if let Some(login) = &security.login
        && let Some(password) = login.password()
    {
        lines.push(format!(
            "  auth_data: {}\n",
            patroni_auth_data(login, password)
        ));
    }
    lines.concat()
}

/// Patroni's map from scheme to credential. kazoo takes the scheme `sasl` as DIGEST-MD5.
pub(super) fn patroni_auth_data(login: &PasswordLogin, password: &str) -> String {
    let credential = quoted(&format!("{}:{password}", login.user));
    if login.sasl {
        format!("{{digest: {credential}, sasl: {credential}}}")
    } else {
        format!("{{digest: {credential}}}")
    }
}

/// A part of a `SolrCloud` object. The operator appends `chroot`, or `/` if there is none, to the addresses.
pub(crate) fn solr_operator(string: &ConnectString, security: &ClientSecurity) -> String {
    let path = string.chroot.path();
    let chroot = path.map(|path| format!("      chroot: {}\n", quoted(path)));
    let acl = security.login.as_ref().map(|login| {
        format!(
            "      acl:\n        secret: {}\n        usernameKey: username\n        passwordKey: \
             password\n",
            login.secret
        )
    });
    let flags = security
        .jvm_flags()
        .map(|flags| security.solr_policy_flags() + &flags)
        .map(|flags| format!("  solrZkOpts: {}\n", quoted(&flags)));
    format!(
        "spec:\n  zookeeperRef:\n    connectionInfo:\n      internalConnectionString: {}\n{}",
        quoted(&string.hosts()),
        [chroot, acl, flags].map(Option::unwrap_or_default).concat()
    )
}

/// A JSON string is a double-quoted scalar in both YAML 1.1, which these two read, and YAML 1.2.
fn quoted(text: &str) -> String {
    Value::from(text).to_string()
}
