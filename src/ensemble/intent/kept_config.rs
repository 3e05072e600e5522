//! The scripts that the pods of an earlier release keep running, so that an unchanged ensemble file
//! restarts no server.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::server_id::ServerId;

/// The configuration ConfigMaps of an earlier release, which one update leaves in place.
#[derive(Clone, Debug, Default, Eq)]
pub(crate) struct KeptConfig {
    /// The ConfigMap that each server mounts. After a scale, they may be of different releases.
    pub(crate) names: BTreeMap<ServerId, String>,
    /// The servers whose pod template lacks `ZOOCFGDIR`, which would restart them.
    pub(crate) without_config_directory: BTreeSet<ServerId>,
    /// The same for `ZK_FOUNDED`.
    pub(crate) without_seal_variable: BTreeSet<ServerId>,
    /// The content of one of them, which any other server gets.
    pub(crate) files: BTreeMap<String, String>,
}

/// It is not a setting, so it never makes two intents differ.
impl PartialEq for KeptConfig {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}
