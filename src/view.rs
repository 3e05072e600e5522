//! The stable, versioned output types (`apiVersion: kubectl-zk/v1`) behind tables, JSON and YAML.
//! Fields may be added, but never removed or changed in meaning.

pub(crate) mod backup_summary;
pub(crate) mod check;
pub(crate) mod history;
pub(crate) mod log_json_and_excerpts;
mod next_step;
pub(crate) mod preflight;
pub(crate) mod server_status;
pub(crate) mod status;
pub(crate) mod status_list;
pub(crate) mod steps;
pub(crate) mod subtree_usage;
pub(crate) mod version;

/// The version of every view.
pub const API_VERSION: &str = "kubectl-zk/v1";
