//! Groups the connections and queries to individual ZooKeeper servers. `access` connects, `probe`
//! asks for a server's state, `admin_report` queries the AdminServer, and `shell` runs scripts.

pub(crate) mod access;
pub(crate) mod admin_report;
pub(crate) mod client_limit_diagnosis;
pub(crate) mod dial;
pub(crate) mod disk_usage_and_cleanup;
pub(crate) mod local_port;
pub(crate) mod logins;
pub(crate) mod multiplexing_support;
pub(crate) mod port_forward;
pub(crate) mod port_forward_channels;
pub(crate) mod probe;
pub(crate) mod probe_options;
pub(crate) mod probe_timeout;
pub(crate) mod running_config;
pub(crate) mod shell;
pub(crate) mod stream;
pub(crate) mod tcp;
pub(crate) mod tls;
