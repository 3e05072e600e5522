//! The stored progress of an unfinished update.

use std::collections::BTreeSet;

use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::ServerId;

/// The value of the annotation that marks an unfinished update. Every new intent resets it, so it
/// never describes another update.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct UpdateProgress {
    /// The servers whose StatefulSets have yet to get the new pod template.
    pub(crate) pending: BTreeSet<ServerId>,
    /// Whether a server has served with it, even if none does now.
    pub(crate) has_served: bool,
    /// The servers that have dropped out of the quorum with it, while none has served.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) dropped_out: BTreeSet<ServerId>,
    /// The servers that were down when the update began.
    pub(crate) down_before: BTreeSet<ServerId>,
}
