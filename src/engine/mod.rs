//! Logic shared by the verbs: finding the target ensemble, acquiring the change lease, driving a
//! plan, and waiting for a quorum.

pub(crate) mod address;
pub(crate) mod ask;
pub(crate) mod by_hand;
pub(crate) mod drive;
pub(crate) mod identity;
pub(crate) mod inspect;
pub(crate) mod log;
pub mod manifests;
pub(crate) mod outcome;
pub(crate) mod output_file;
pub(crate) mod perform;
pub mod quorum;
pub(crate) mod refused;
pub(crate) mod relabelled;
pub(crate) mod rolling;
pub(crate) mod session;
pub(crate) mod stuck;
pub(crate) mod target;
pub(crate) mod turn;

use crate::cluster::Cluster;
use crate::ui::Ui;

/// The terminal and the cluster connection that are passed to a verb.
pub struct Context<'a> {
    /// The terminal.
    pub ui: &'a Ui,
    /// The cluster.
    pub cluster: &'a Cluster,
}

impl Context<'_> {
    /// Shows the API server's warnings.
    pub(crate) fn print_api_warnings(&self) {
        for warning in self.cluster.warnings.drain() {
            self.ui.warning(&warning);
        }
    }

    /// Appends `-n NAMESPACE` to a command for use in a hint.
    pub(crate) fn in_namespace(&self, command: &str) -> String {
        format!("{command} -n {}", self.cluster.namespace)
    }
}
