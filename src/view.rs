//! The stable, versioned output types (`apiVersion: kubectl-zk/v1`) behind tables, JSON and YAML.
//! Fields may be added, but never removed or changed in meaning.

pub(crate) mod backup_contents;
pub mod backup_summary;
pub mod check;
pub mod connection;
pub mod diff;
pub mod exec_json;
pub mod log_json_and_excerpts;
pub(crate) mod monitoring;
mod next_step;
pub mod preflight;
pub mod schema;
pub mod server_status;
pub mod status;
pub mod status_list;
pub mod steps;
pub(crate) mod subtree_usage;
pub(crate) mod tls_status;
pub(crate) mod top;
pub(crate) mod users;
pub mod version;
pub(crate) mod znode;

/// The version of every view.
pub const API_VERSION: &str = "kubectl-zk/v1";
