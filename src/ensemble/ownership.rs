//! Tells an ensemble's own objects from others with its labels. A copy of an object keeps the
//! labels, so only the name identifies it.

use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;

/// The length of the hash in the name of a configuration ConfigMap.
pub(crate) const HASH_DIGITS: usize = 10;

impl EnsembleName {
    /// Returns the server whose StatefulSet, pod, claim or Service has this name.
    pub(crate) fn server_of(&self, kind: &str, object: &str) -> Option<ServerId> {
        let mut numbers = object.rsplit('-').take(2).filter_map(|it| it.parse().ok());
        numbers.find(|&id| match kind {
            "StatefulSet" => object == self.stateful_set(id),
            "Pod" => object == self.pod(id),
            "PersistentVolumeClaim" => object == self.claim(id),
            "Service" => object == self.peer_service(id) || object == self.election_service(id),
            _ => false,
        })
    }

    /// Whether the plugin gives this name to an object with the ensemble's labels. Secrets are not
    /// covered, because the identity records their names.
    pub(crate) fn owns(&self, kind: &str, object: &str) -> bool {
        let is_hash =
            |it: &str| it.len() == HASH_DIGITS && it.bytes().all(|it| it.is_ascii_hexdigit());
        let shared = match kind {
            "Service" => vec![self.client_service()],
            "PodDisruptionBudget" => vec![self.intent()],
            "NetworkPolicy" => vec![
                self.intent(),
                self.adoption() + "-old",
                self.adoption() + "-new",
            ],
            "ConfigMap"
                if object
                    .strip_prefix(&self.config_prefix())
                    .is_some_and(is_hash) =>
            {
                return true;
            }
            "ConfigMap" => vec![
                self.intent(),
                self.seal(),
                self.addresses(),
                self.adoption(),
                self.backup_job(),
                self.disk_move(),
                self.disk_trial(),
                self.image_trial(),
            ],
            _ => Vec::new(),
        };
        shared.iter().any(|it| it == object) || self.server_of(kind, object).is_some()
    }
}
