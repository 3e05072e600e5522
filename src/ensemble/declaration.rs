//! The desired state that an ensemble file declares, and the record of the last `apply`.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use serde::Deserialize;
use serde::Serialize;
use serde_json::Value;

use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::apply_history::History;
use crate::ensemble::chroot::Chroot;
use crate::ensemble::intent::Ensemble;
use crate::ensemble::intent::labels::Labels;

/// The annotation of the intent ConfigMap that holds the [`AppliedRecord`].
pub(crate) const APPLIED: &str = "kubectl-zk/applied";

/// An ensemble file with its defaults filled in. Its backup schedule has a type of that feature, and is
/// kept beside it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Declaration {
    pub(crate) ensemble: Ensemble,
    /// The paths of each user.
    pub(crate) users: BTreeMap<String, Vec<Chroot>>,
    /// The days for which each client's certificate is valid.
    pub(crate) client_certificates: BTreeMap<String, u32>,
    /// The labels of the monitoring objects.
    pub(crate) monitoring: Option<Labels>,
}

/// What `apply` remembers between runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct AppliedRecord {
    /// A hash of the file's `spec`.
    pub(crate) file: String,
    /// The value that each omitted field received, so that a newer plugin keeps it.
    pub(crate) defaults: BTreeMap<String, Value>,
    /// The client certificates that the file has declared.
    pub(crate) client_certificates: BTreeSet<String>,
    /// Whether the file has declared monitoring.
    pub(crate) monitoring: bool,
    /// The change that `apply` has begun and not finished.
    pub(crate) pending: Option<ChangeGoal>,
    #[serde(skip)]
    pub(crate) history: History,
}

/// A difference between a declaration and the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Change {
    pub(crate) action: Action,
    /// What differs, such as `user/app` or `cronjob/zk-backup`.
    pub(crate) subject: String,
    /// How it differs. It may be empty.
    pub(crate) detail: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    Create,
    Update,
    Renew,
    Delete,
}

impl Action {
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Create => "create",
            Self::Update => "update",
            Self::Renew => "renew",
            Self::Delete => "delete",
        }
    }
}

impl std::fmt::Display for Change {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let colon = if self.detail.is_empty() { "" } else { ": " };
        write!(
            f,
            "{} {}{colon}{}",
            self.action.as_str(),
            self.subject,
            self.detail
        )
    }
}
