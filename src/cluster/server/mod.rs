//! Connections and queries to individual ZooKeeper servers.

pub(crate) mod access;
pub(crate) mod admin_report;
pub mod asking;
pub(crate) mod channels;
pub mod dial;
mod disk;
pub mod multiplexing;
pub mod patience;
pub mod port_forward;
pub mod probe;
pub mod stream;
pub(crate) mod tcp;
pub(crate) mod tls;
pub(crate) mod used_up;
