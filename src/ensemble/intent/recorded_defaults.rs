//! The defaults that an ensemble records, so that a newer plugin does not change its servers.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::Quantity;

/// The defaults with which an ensemble was created. Flags override them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub(crate) struct RecordedDefaults {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) cpu: Option<Quantity>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) config: BTreeMap<String, String>,
    /// The time that `initLimit` gave an adopted or restored ensemble. No default gives less.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) least_init_millis: Option<u64>,
    /// Whether `intent::safeguards` applies, and the member list has no client addresses. An earlier
    /// plugin refuses this field, as it must: its start script needs those addresses.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) safeguards: bool,
}

impl RecordedDefaults {
    pub(super) fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}
