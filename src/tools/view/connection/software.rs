//! Lists the client software that `connection-string` has a format for, with the session timeout,
//! limits and usage notes of each. The sibling modules write the settings.

use crate::ensemble::ConnectString;
use crate::text::shell::quote_posix;
use crate::tools::view::connection::client_security::ClientSecurity;
use crate::tools::view::connection::client_security::PASSWORD_VARIABLE;
use crate::tools::view::connection::client_security::PasswordLogin;
use crate::tools::view::connection::config_files;
use crate::tools::view::connection::config_files::FLINK_PACKAGE;
use crate::tools::view::connection::config_files::IDENTITY_VARIABLE;
use crate::tools::view::connection::patroni_and_solr_operator;
use crate::tools::view::connection::shell;

/// The client software to render a connection string for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Software {
    /// `server.properties` of Apache Kafka before 4.
    Kafka,
    /// `solr.in.sh` of Apache Solr.
    Solr,
    /// `hbase-site.xml` of Apache `HBase`.
    Hbase,
    /// A file in `ClickHouse`'s `config.d`.
    Clickhouse,
    /// The configuration file of a controller, broker, server or minion of Apache Pinot.
    Pinot,
    /// `broker.conf` of Apache Pulsar.
    Pulsar,
    /// `patroni.yaml` of Patroni.
    Patroni,
    /// `common.runtime.properties` of Apache Druid.
    Druid,
    /// A `SolrCloud` object of the Apache Solr Operator.
    SolrOperator,
    /// `application.properties` of Spring Cloud ZooKeeper.
    Spring,
    /// `config.yaml` of Apache Flink.
    Flink,
    /// `nifi.properties` of Apache `NiFi`.
    Nifi,
    /// `bk_server.conf` of Apache `BookKeeper`.
    Bookkeeper,
    /// `connectString` of Apache Curator.
    Curator,
    /// ZooKeeper's Java client and `zkCli.sh`.
    Java,
    /// The JAAS file of any Java client.
    Jaas,
    /// The JAAS file of Flink, whose client has other class names.
    FlinkJaas,
    /// Shell variable assignments.
    Env,
}

impl Software {
    /// The session timeout that it asks for by default, in seconds.
    pub(crate) fn session_timeout(self) -> Option<u32> {
        match self {
            Self::Nifi | Self::Bookkeeper => Some(10),
            Self::Kafka => Some(18),
            Self::Solr
            | Self::SolrOperator
            | Self::Clickhouse
            | Self::Pinot
            | Self::Pulsar
            | Self::Patroni
            | Self::Druid => Some(30),
            Self::Spring | Self::Curator | Self::Flink => Some(60),
            Self::Hbase => Some(90),
            Self::Java | Self::Jaas | Self::FlinkJaas | Self::Env => None,
        }
    }
}

/// A configuration snippet and its usage notes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Rendered {
    /// The content of the file.
    pub(crate) text: String,
    pub(crate) notes: Vec<String>,
}

/// Why a format cannot express the connection string.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum FormatError {
    /// The format takes one port for all hosts, but the addresses have several.
    #[error("HBase takes one port for all hosts, but these addresses have several: {0}")]
    Ports(String),
    /// The format does not support IPv6 addresses.
    #[error("{0} cannot recognise an IPv6 address among its hosts: {1}")]
    Ipv6(&'static str, String),
}

/// Renders the connection string in the software's configuration format.
pub(crate) fn render(
    software: Software,
    string: &ConnectString,
    security: &ClientSecurity,
) -> Result<Rendered, FormatError> {
    require_fit(software, string)?;
    let jaas = |package| {
        security
            .login
            .iter()
            .map(|it| config_files::jaas(it, package))
            .collect()
    };
    let text = match software {
        Software::Kafka => config_files::kafka(string, security),
        Software::Spring => config_files::property("spring.cloud.zookeeper.connect-string", string),
        Software::Hbase => config_files::hbase(string, security),
        Software::Clickhouse => config_files::clickhouse(string, security),
        Software::Pinot => config_files::property("pinot.zk.server", string),
        Software::Pulsar => config_files::pulsar(string),
        Software::Druid => config_files::druid(string, security),
        Software::Patroni => patroni_and_solr_operator::patroni(string, security),
        Software::SolrOperator => patroni_and_solr_operator::solr_operator(string, security),
        Software::Flink => config_files::flink(string, security),
        Software::Nifi => config_files::nifi(string, security),
        Software::Bookkeeper => config_files::bookkeeper(string, security),
        Software::Solr => shell::solr(string, security),
        Software::Env => shell::env(string, security),
        Software::Java => shell::java(string, security),
        Software::Jaas => jaas(""),
        Software::FlinkJaas => jaas(FLINK_PACKAGE),
        Software::Curator => format!("{string}\n"),
    };
    let mut notes = notes(software, string);
    if software == Software::Nifi && security.has_certificate() {
        notes.push(
            "NiFi's key store needs a password: in the TLS directory, run openssl \
             pkcs12 -export -in tls-combined.pem -out tls.p12, and set \
             nifi.zookeeper.security.keystorePasswd"
                .to_owned(),
        );
    }
    notes.extend(jvm_flags_note(software, security));
    notes.extend(
        security
            .login
            .as_ref()
            .and_then(|login| password_note(software, login)),
    );
    Ok(Rendered { text, notes })
}

fn require_fit(software: Software, string: &ConnectString) -> Result<(), FormatError> {
    let name = match software {
        Software::Hbase if string.port().is_none() => {
            return Err(FormatError::Ports(string.hosts()));
        }
        Software::Hbase => "HBase",
        Software::Nifi => "NiFi",
        Software::Bookkeeper => "BookKeeper",
        _ => return Ok(()),
    };
    match string.addresses().find(|address| address.is_ipv6()) {
        Some(address) => Err(FormatError::Ipv6(name, address.to_string())),
        None => Ok(()),
    }
}

fn notes(software: Software, string: &ConnectString) -> Vec<String> {
    let chroot = string.chroot.path();
    let note = match (software, chroot) {
        (Software::Kafka, _) => Some(
            "for server.properties of Kafka 3 and older: Kafka 4 runs without ZooKeeper".to_owned(),
        ),
        (Software::Solr, Some(path)) => Some(format!(
            "for solr.in.sh; Solr does not create the znode {path}: --create-chroot does, or solr \
             zk mkroot {}",
            quote_posix(path)
        )),
        (Software::Solr, None) => Some("for solr.in.sh".to_owned()),
        (Software::Hbase, Some(_)) => Some(
            "for hbase-site.xml: the hosts have no ports there, and the chroot is HBase's parent \
             znode"
                .to_owned(),
        ),
        (Software::Hbase, None) => {
            Some("for hbase-site.xml: the hosts have no ports there".to_owned())
        }
        (Software::Clickhouse, Some(path)) => Some(format!(
            "for a file in config.d; ClickHouse takes the chroot as <root> and does not create \
             the znode {path}: --create-chroot does"
        )),
        (Software::Clickhouse, None) => Some("for a file in config.d".to_owned()),
        (Software::Pinot, Some(path)) => Some(format!(
            "for the configuration file of every Pinot component; Pinot does not create the znode \
             {path}: --create-chroot does"
        )),
        (Software::Pinot, None) => {
            Some("for the configuration file of every Pinot component".to_owned())
        }
        (Software::Pulsar, Some(path)) => Some(format!(
            "for broker.conf; pulsar initialize-cluster-metadata takes the same URL, and creates \
             the znode {path}"
        )),
        (Software::Pulsar, None) => Some(
            "for broker.conf; pulsar initialize-cluster-metadata takes the same URL".to_owned(),
        ),
        (Software::Patroni, Some(_)) => {
            Some("for patroni.yaml; the chroot is Patroni's namespace, which it creates".to_owned())
        }
        (Software::Patroni, None) => Some(
            "for patroni.yaml; Patroni keeps its znodes below its namespace, /service by default"
                .to_owned(),
        ),
        (Software::Druid, Some(_)) => {
            Some("for common.runtime.properties; the chroot is Druid's base path".to_owned())
        }
        (Software::Druid, None) => Some(
            "for common.runtime.properties; Druid keeps its znodes below its base path, /druid by \
             default"
                .to_owned(),
        ),
        (Software::SolrOperator, Some(path)) => Some(format!(
            "for a SolrCloud object; the operator creates the znode {path}"
        )),
        (Software::SolrOperator, None) => Some("for a SolrCloud object".to_owned()),
        (Software::Spring, _) => Some("for application.properties".to_owned()),
        (Software::Flink, _) => {
            Some("for config.yaml; also set high-availability.storageDir".to_owned())
        }
        (Software::Nifi, _) => Some(
            "for nifi.properties; give zk-provider in state-management.xml the same \
             Connect String and Root Node"
                .to_owned(),
        ),
        (Software::Bookkeeper, path) => Some(format!(
            "for bk_server.conf, in place of its lines with these keys; bookkeeper shell \
             initnewcluster creates the znode ledgers{}",
            path.map_or("", |_| ", but not its parent: --create-chroot does")
        )),
        (Software::Env, _) if string.port().is_none() => Some(
            "the addresses have several ports, so there is no ZOOKEEPER_CLIENT_PORT".to_owned(),
        ),
        (
            Software::Curator
            | Software::Java
            | Software::Env
            | Software::Jaas
            | Software::FlinkJaas,
            _,
        ) => None,
    };
    note.into_iter().collect()
}

/// Lists the JVM flags for which the software's configuration file has no place.
fn jvm_flags_note(software: Software, security: &ClientSecurity) -> Option<String> {
    let (place, flags) = match software {
        Software::Kafka => ("KAFKA_OPTS", security.sasl_jvm_flags()?),
        Software::Hbase => ("HBASE_OPTS", security.sasl_jvm_flags()?),
        Software::Jaas => ("the JVM's flags", security.sasl_jvm_flags()?),
        Software::Nifi => (
            "bootstrap.conf, each as a java.arg",
            security.sasl_jvm_flags()?,
        ),
        Software::Bookkeeper => ("BOOKIE_EXTRA_OPTS", security.jvm_flags()?),
        Software::Flink => (
            "env.java.opts.all",
            security
                .jvm_flags()?
                .replace("=org.apache.", &format!("={FLINK_PACKAGE}org.apache.")),
        ),
        Software::Pinot => ("JAVA_OPTS", security.jvm_flags()?),
        Software::Pulsar => ("PULSAR_EXTRA_OPTS", security.jvm_flags()?),
        Software::Druid => ("jvm.config", security.jvm_flags()?),
        Software::Spring | Software::Curator => ("the JVM's flags", security.jvm_flags()?),
        _ => return None,
    };
    Some(format!("add to {place}: {flags}"))
}

/// Explains how the password gets from its Secret to the client, unless it is printed.
pub(crate) fn password_note(software: Software, login: &PasswordLogin) -> Option<String> {
    let PasswordLogin { user, secret, .. } = login;
    let action = match software {
        _ if login.password().is_some() => return None,
        Software::Solr | Software::Druid | Software::Env => {
            return Some(format!(
                "set {PASSWORD_VARIABLE} to the password in Secret {secret}"
            ));
        }
        Software::Clickhouse => format!("set {IDENTITY_VARIABLE} to {user}:PASSWORD"),
        Software::Patroni => format!(
            "set PATRONI_ZOOKEEPER_AUTH_DATA to {}",
            patroni_and_solr_operator::patroni_auth_data(login, "PASSWORD")
        ),
        Software::Jaas | Software::FlinkJaas => {
            return Some(format!(
                "replace ${{{PASSWORD_VARIABLE}}} with the password in Secret {secret}"
            ));
        }
        Software::Java if login.digest => {
            format!(r#"call addAuthInfo("digest", "{user}:PASSWORD".getBytes())"#)
        }
        Software::Curator if login.digest => format!(
            r#"build the client with .authorization("digest", "{user}:PASSWORD".getBytes())"#
        ),
        _ => return None,
    };
    Some(format!(
        "{action}, where PASSWORD is the password in Secret {secret}"
    ))
}

#[cfg(test)]
mod tests;
