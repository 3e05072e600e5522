//! Renders connection strings as Java properties, flat YAML, XML and JAAS files: the settings of
//! Kafka, Pulsar, Druid, Flink, `NiFi`, `BookKeeper`, `HBase` and `ClickHouse`.

use serde_json::json;

use crate::ensemble::Address;
use crate::ensemble::ConnectString;
use crate::ensemble::certificate::TRUST_KEY;
use crate::ensemble::java_properties;
use crate::tools::view::connection::client_security::ClientSecurity;
use crate::tools::view::connection::client_security::PASSWORD_VARIABLE;
use crate::tools::view::connection::client_security::PasswordLogin;

/// The environment variable from which `ClickHouse` reads `USER:PASSWORD`.
pub(super) const IDENTITY_VARIABLE: &str = "ZOOKEEPER_IDENTITY";

/// `KEY=STRING`, as Java's `Properties` reads it from a file in any ASCII-like encoding.
pub(crate) fn property(key: &str, string: &ConnectString) -> String {
    format!("{key}={}\n", java_properties::escape(&string.to_string()))
}

/// The properties of `server.properties`. Kafka has its own spelling of the Java client's keys.
pub(crate) fn kafka(string: &ConnectString, security: &ClientSecurity) -> String {
    let mut lines = vec![property("zookeeper.connect", string)];
    for (key, value) in security.java_tls_properties() {
        let key = key
            .replace("client.secure", "ssl.client.enable")
            .replace("Store", "store");
        lines.push(format!("zookeeper.{key}={value}\n"));
    }
    if security.login.is_some() || security.has_certificate() {
        lines.push("zookeeper.set.acl=true\n".to_owned());
    }
    lines.concat()
}

/// What Flink puts before the class names of its ZooKeeper client.
pub(super) const FLINK_PACKAGE: &str = "org.apache.flink.shaded.zookeeper3.";

/// The section of a JAAS file that ZooKeeper's Java client reads, if its classes are below `package`.
pub(crate) fn jaas(login: &PasswordLogin, package: &str) -> String {
    let escape = |text: &str| {
        text.replace('\\', r"\\")
            .replace('"', "\\\"")
            .replace('\n', r"\n")
            .replace('\r', r"\r")
    };
    let reference = format!("${{{PASSWORD_VARIABLE}}}");
    format!(
        "Client {{\n  {package}org.apache.zookeeper.server.auth.DigestLoginModule required\n    username=\"{}\"\n    password=\"{}\";\n}};\n",
        login.user,
        login.password().map_or(reference, escape)
    )
}

/// Two properties of `broker.conf`: a single Pulsar cluster keeps its configuration in its own metadata store.
pub(crate) fn pulsar(string: &ConnectString) -> String {
    let url = java_properties::escape(&format!("zk:{string}"));
    format!("metadataStoreUrl={url}\nconfigurationMetadataStoreUrl={url}\n")
}

/// The properties of `common.runtime.properties`. The chroot is Druid's base path, which does not move the path of its
/// service discovery.
pub(crate) fn druid(string: &ConnectString, security: &ClientSecurity) -> String {
    // Druid interpolates `${…}` unless the dollar sign is doubled.
    let escape = |text: &str| java_properties::escape(text).replace("${", "$${");
    let paths = string.chroot.path().map_or_else(String::new, |path| {
        let base = escape(path);
        format!("druid.zk.paths.base={base}\ndruid.discovery.curator.path={base}/discovery\n")
    });
    let login = security.login.as_ref().map_or_else(String::new, |login| {
        let reference = format!(r#"{{"type":"environment","variable":"{PASSWORD_VARIABLE}"}}"#);
        format!(
            "druid.zk.service.user={}\ndruid.zk.service.pwd={}\ndruid.zk.service.acl=true\n",
            login.user,
            login.password().map_or(reference, escape)
        )
    });
    format!("druid.zk.service.host={}\n{paths}{login}", string.hosts())
}

/// The keys of `config.yaml`. The chroot is Flink's root path, which Curator takes as its namespace.
pub(crate) fn flink(string: &ConnectString, security: &ClientSecurity) -> String {
    let has_login = security.login.is_some() || security.has_certificate();
    let values = [
        ("quorum", Some(json!(string.hosts()))),
        ("path.root", string.chroot.path().map(|it| json!(it))),
        ("client.acl", has_login.then(|| json!("creator"))),
    ];
    let lines = values.into_iter().filter_map(|(key, value)| {
        Some(format!("high-availability.zookeeper.{key}: {}\n", value?))
    });
    ["high-availability.type: zookeeper\n".to_owned()]
        .into_iter()
        .chain(lines)
        .collect()
}

/// The properties of `nifi.properties`. `NiFi` rejects a path after the hosts, so the chroot is its root node.
pub(crate) fn nifi(string: &ConnectString, security: &ClientSecurity) -> String {
    let mut values = vec![("connect.string", string.hosts())];
    values.extend(string.chroot.path().map(|it| ("root.node", it.to_owned())));
    if let Some(tls) = &security.tls {
        values.push(("client.secure", "true".to_owned()));
        values.push(("security.truststore", tls.path(TRUST_KEY)));
        values.push(("security.truststoreType", "PEM".to_owned()));
        // An empty password stands for that of NiFi's own key store, with which a PEM key would not load.
        if tls.client_certificate {
            values.push(("security.keystore", tls.path("tls.p12")));
            values.push(("security.keystoreType", "PKCS12".to_owned()));
        }
    }
    let lines = values
        .iter()
        .map(|(key, value)| format!("nifi.zookeeper.{key}={}\n", java_properties::escape(value)));
    lines.collect::<Vec<String>>().concat()
}

/// The properties of `bk_server.conf`. Its parser splits a value at commas, and `initnewcluster` fails if
/// the last znode of the URI exists, so that is below the chroot. The plain scheme takes the stored ledger layout.
pub(crate) fn bookkeeper(string: &ConnectString, security: &ClientSecurity) -> String {
    let encode = |byte: u8| match byte {
        b'/' | b'-' | b'.' | b'_' | b'0'..=b'9' | b'a'..=b'z' | b'A'..=b'Z' => {
            char::from(byte).to_string()
        }
        _ => format!("%{byte:02X}"),
    };
    let chroot: String = string
        .chroot
        .path()
        .unwrap_or_default()
        .bytes()
        .map(encode)
        .collect();
    let has_login = security.login.is_some() || security.has_certificate();
    format!(
        "metadataServiceUri=zk://{}{chroot}/ledgers\n{}",
        string.hosts().replace(',', ";"),
        if has_login {
            "zkEnableSecurity=true\n"
        } else {
            ""
        }
    )
}

/// The properties of `hbase-site.xml`. `string` has one port for all hosts, and no IPv6 address.
pub(crate) fn hbase(string: &ConnectString, security: &ClientSecurity) -> String {
    let hosts: Vec<&str> = string.addresses().map(Address::host).collect();
    let port = string.port().map(|port| port.to_string());
    let values = [
        ("hbase.zookeeper.quorum", Some(hosts.join(","))),
        ("hbase.zookeeper.property.clientPort", port),
        ("zookeeper.znode.parent", string.chroot.path().map(xml)),
    ];
    let given = values
        .into_iter()
        .filter_map(|(key, value)| Some((key.to_owned(), value?)));
    let tls = security.java_tls_properties().into_iter();
    let tls = tls.map(|(key, value)| (format!("hbase.zookeeper.property.{key}"), value));
    let property = |(key, value): (String, String)| {
        format!("<property>\n  <name>{key}</name>\n  <value>{value}</value>\n</property>\n")
    };
    given.chain(tls).map(property).collect()
}

/// A complete file for `config.d`, with a `<node>` for each host and the chroot as `<root>`.
pub(crate) fn clickhouse(string: &ConnectString, security: &ClientSecurity) -> String {
    let secure = security
        .tls
        .as_ref()
        .map_or("", |_| "            <secure>1</secure>\n");
    let node = |(host, port): (String, u16)| {
        format!(
            "        <node>\n            <host>{host}</host>\n            <port>{port}</port>\n{secure}        </node>\n"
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
    let identity = security.login.as_ref().map(|login| match login.password() {
        Some(password) => format!(
            "        <identity>{}:{}</identity>\n",
            login.user,
            xml(password)
        ),
        None => format!("        <identity from_env=\"{IDENTITY_VARIABLE}\"/>\n"),
    });
    format!(
        "<clickhouse>\n    <zookeeper>\n{nodes}{root}{}    </zookeeper>\n{}</clickhouse>\n",
        identity.unwrap_or_default(),
        clickhouse_tls(security)
    )
}

fn clickhouse_tls(security: &ClientSecurity) -> String {
    let files = security.pem_files(["caConfig", "certificateFile", "privateKeyFile"]);
    if files.is_empty() {
        return String::new();
    }
    let element = |(key, path): (&str, String)| format!("            <{key}>{path}</{key}>\n");
    let elements: String = files.into_iter().map(element).collect();
    format!("    <openSSL>\n        <client>\n{elements}        </client>\n    </openSSL>\n")
}

/// Escapes XML text. XML cannot hold control characters, but a znode path has none.
fn xml(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
}
