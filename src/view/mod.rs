//! The views: frozen, versioned shapes (`apiVersion: kubectl-zk/v1`) from which table, JSON and YAML are made alike.
//! A field may be added; none changes its meaning or goes away.

pub mod answers;
pub mod backup;
pub mod check;
pub(crate) mod clean;
pub mod connection;
pub(crate) mod contents;
pub mod diff;
pub mod log;
pub mod preflight;
pub mod schema;
pub mod server;
pub mod status;
pub mod status_list;
pub mod steps;
pub mod version;

/// The version of every view.
pub const API_VERSION: &str = "kubectl-zk/v1";
