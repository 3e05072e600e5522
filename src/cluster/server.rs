//! Connections and queries to individual ZooKeeper servers.

pub(crate) mod access;
pub(crate) mod admin_report;
pub(crate) mod client_limit_diagnosis;
pub mod dial;
mod disk_usage_and_cleanup;
pub(crate) mod logins;
pub mod multiplexing_support;
pub mod port_forward;
pub(crate) mod port_forward_channels;
pub mod probe;
pub mod probe_options;
pub mod probe_timeout;
mod running_config;
mod shell;
pub mod stream;
pub(crate) mod tcp;
pub(crate) mod tls;
