//! Floor 8: what verbs share: the ensemble found or refused, the turn taken, a plan driven, a quorum waited for. Must not know
//! which verbs there are.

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

/// What every verb has at hand.
pub struct Context<'a> {
    /// The terminal.
    pub ui: &'a Ui,
    /// The cluster.
    pub cluster: &'a Cluster,
}

impl Context<'_> {
    /// Shows the API server's warnings.
    pub(crate) fn pass_on_warnings(&self) {
        for warning in self.cluster.warnings.drain() {
            self.ui.warning(&warning);
        }
    }

    /// `-n NAMESPACE`, for commands that a hint names.
    pub(crate) fn in_namespace(&self, command: &str) -> String {
        format!("{command} -n {}", self.cluster.namespace)
    }
}
