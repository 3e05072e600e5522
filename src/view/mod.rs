//! The stable, versioned output types (`apiVersion: kubectl-zk/v1`) behind tables, JSON and YAML.
//! Fields may be added, but never removed or changed in meaning.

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
