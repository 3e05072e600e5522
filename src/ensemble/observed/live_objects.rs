//! The fields of a managed ensemble's objects that decide how Kubernetes reacts to a step.

pub(crate) mod persistent_volumes;

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Toleration;

use crate::ensemble::ServerId;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::intent::labels::MANAGER;
use crate::ensemble::observed::claim::Claim;
use crate::ensemble::observed::security_state::ServerSecurity;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;

#[derive(Clone, Debug, Default)]
pub(crate) struct LiveObjects {
    pub(crate) sets: BTreeMap<ServerId, SetSpec>,
    /// Where each server's current pod keeps its data.
    pub(crate) mounts: BTreeMap<ServerId, DataMount>,
    /// The labels of each server's current pod.
    pub(crate) pod_labels: BTreeMap<ServerId, Labels>,
    /// The tolerations of the pods, to which admission may have added some.
    pub(crate) tolerations: Vec<Toleration>,
    /// A Service that selects a server's pod, but would not select its next one.
    pub(crate) deselecting_services: BTreeMap<ServerId, String>,
    /// Whether the ensemble's own disruption budget selects the servers.
    pub(crate) has_own_budget: bool,
    pub(crate) other_budgets: Vec<OtherBudget>,
    /// The kinds and names of the owners of each claim with the ensemble's labels.
    pub(crate) claim_owners: BTreeMap<String, Vec<(String, String)>>,
    /// The claims with the ensemble's labels, by name.
    pub(crate) claims: BTreeMap<String, ClaimBinding>,
    /// The other pods that use a server's claim. Observed only before a disk is deleted.
    pub(crate) claim_users: BTreeMap<ServerId, Vec<String>>,
    /// The objects other than pods that have the ensemble's labels but are not its own.
    pub(crate) lookalikes: Vec<String>,
}

/// A disruption budget that selects servers, and is not the ensemble's own.
#[derive(Clone, Debug)]
pub(crate) struct OtherBudget {
    pub(crate) name: String,
    pub(crate) servers: BTreeSet<ServerId>,
    /// How many of its pods may be down at once. `None` until its status is current.
    pub(crate) max_unavailable: Option<usize>,
}

/// A claim with its volume, and its creation time in Unix seconds.
#[derive(Clone, Debug)]
pub(crate) struct ClaimBinding {
    pub(crate) volume: Option<String>,
    pub(crate) created: Option<i64>,
    pub(crate) facts: Claim,
    /// The voters when the claim was last marked.
    pub(crate) voters: BTreeSet<ServerId>,
}

/// The spec of a server's StatefulSet.
#[derive(Clone, Debug, Default)]
pub(crate) struct SetSpec {
    /// The partition, if the update strategy is `RollingUpdate`.
    pub(crate) rolling_partition: Option<i32>,
    pub(crate) is_scaled_to_zero: bool,
    pub(crate) first_ordinal: i32,
    /// Whether the retention policy deletes the claim with the StatefulSet.
    pub(crate) deletes_claim: bool,
    /// Where the next pod keeps its data.
    pub(crate) mount: DataMount,
    pub(crate) pod_labels: Labels,
    pub(crate) security: ServerSecurity,
    /// The number of servers in the bootstrap member list.
    pub(crate) founders: usize,
}

/// What a server's container mounts at `/data`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct DataMount {
    /// `None` for any other volume, and if nothing is mounted.
    pub(crate) claim: Option<String>,
    pub(crate) sub_path: Option<String>,
    pub(crate) is_read_only: bool,
}

impl DataMount {
    pub(crate) fn is_same_place(&self, other: &Self) -> bool {
        self.claim == other.claim && self.sub_path == other.sub_path
    }
}

impl LiveObjects {
    /// Returns the claim that the server's pod mounts or, without a pod, will mount.
    pub(crate) fn mounted_claim(&self, id: ServerId) -> Option<String> {
        let next = || Some(&self.sets.get(&id)?.mount);
        self.mounts.get(&id).or_else(next)?.claim.clone()
    }
}

/// Returns the command that patches the spec of a StatefulSet. Unlike `update`, it needs no quorum.
/// The field manager keeps it from counting as drift.
pub(crate) fn patch_command(set: &str, spec: &str) -> Suggestion {
    command!(
        "kubectl patch statefulset {} --type=merge --field-manager={} -p {}",
        set,
        MANAGER,
        format!(r#"{{"spec":{spec}}}"#)
    )
}

pub(crate) fn reset_ordinals_command(set: &str) -> Suggestion {
    patch_command(set, r#"{"ordinals":null}"#)
}
