//! Builds Kubernetes objects from the intent. This layer is pure.
//! Each child builds one kind of object or a part of one, and this file collects an ensemble's set.

pub(crate) mod client_secret;
pub(crate) mod config_maps;
pub(crate) mod credential_secrets;
pub(crate) mod disruption_budget;
pub(crate) mod dns_records;
mod env_escape;
pub(crate) mod environment;
pub(crate) mod helper_pods;
pub(crate) mod identity_secret;
pub(crate) mod network_policy;
pub(crate) mod peer_address_config_map;
pub(crate) mod pod;
pub(crate) mod pod_overrides;
pub(crate) mod predicted_pod_and_claim;
pub(crate) mod restore_pods_and_claims;
pub(crate) mod scheduled_backup_access;
pub(crate) mod scheduled_backup_objects;
pub(crate) mod scheduled_backup_record;
pub(crate) mod scheduling;
mod secret_volumes;
pub(crate) mod services;
pub(crate) mod stateful_set;
pub(crate) mod trials;
pub(crate) mod user_records;
pub(crate) mod yaml_input;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;

use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;

/// The objects of an ensemble, except for the identity and the seal, which are created once and
/// never applied.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Objects {
    /// The intent.
    pub(crate) intent: ConfigMap,
    /// The disruption budget. It has no spec if the ensemble does without one.
    pub(crate) budget: PodDisruptionBudget,
    /// The network policy, if enabled.
    pub(crate) network_policy: Option<NetworkPolicy>,
    /// Peer, election and client Services.
    pub(crate) services: Vec<Service>,
    /// The servers' configuration.
    pub(crate) config: ConfigMap,
    /// One per server.
    pub(crate) stateful_sets: Vec<StatefulSet>,
}

impl Objects {
    /// Returns the disruption budget, unless the ensemble does without one.
    pub(crate) fn wanted_budget(&self) -> Option<&PodDisruptionBudget> {
        self.budget.spec.is_some().then_some(&self.budget)
    }
}

/// Builds the objects for the desired state.
pub(crate) fn build(ensemble: &Ensemble) -> Objects {
    let founders: Vec<ServerId> = ensemble.bootstrap_ids().collect();
    let servers: Vec<ServerId> = ensemble.roles().into_keys().collect();
    let config = config_maps::config(ensemble);
    let config_name = config.metadata.name.clone().unwrap_or_default();
    let server = |&id: &ServerId| {
        let kept = ensemble.kept_config().and_then(|it| it.names.get(&id));
        stateful_set::build(
            ensemble,
            &pod::ServerParams {
                id,
                founders: &founders,
                config: kept.unwrap_or(&config_name),
            },
        )
    };
    let own = |&id: &ServerId| {
        [
            services::peer(ensemble, id),
            services::election(ensemble, id),
        ]
    };
    let stateful_sets: Vec<StatefulSet> = servers.iter().map(server).collect();
    Objects {
        intent: config_maps::intent(ensemble, None),
        budget: disruption_budget::budget(ensemble, servers.len()),
        network_policy: network_policy::build(ensemble, &stateful_sets),
        services: servers
            .iter()
            .flat_map(own)
            .chain([services::client(ensemble)])
            .collect(),
        stateful_sets,
        config,
    }
}
