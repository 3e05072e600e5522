//! Connections and queries to individual ZooKeeper servers.

pub(crate) mod access;
pub(crate) mod admin_report;
pub(crate) mod connection_limit;
pub mod dial;
mod disk_usage;
pub(crate) mod login;
pub mod multiplexing;
pub mod port_forward;
pub mod probe;
pub mod probe_options;
pub mod probe_timeout;
pub mod stream;
pub(crate) mod tcp;
pub(crate) mod tls;
pub(crate) mod websocket_channels;

// Former public names, kept for compatibility.
#[doc(hidden)]
pub use self::probe_options as asking;
#[doc(hidden)]
pub use self::probe_timeout as patience;
