//! Reads the NetworkPolicies that may affect an ensemble's servers, and finds the blocking ones.
//! Lists the API groups of network plugins' own policies, such as Cilium's.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::api::networking::v1::NetworkPolicy;
use kube::ResourceExt as _;
use tokio::sync::OnceCell;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists;
use crate::cluster::observe::lists::Scope;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::intent::network_policy::Ingress;
use crate::ensemble::observed::Fact;
use crate::manifest::Objects;
use crate::manifest::network_policy::restricts_clients;
use crate::observation::network_policies::blocking_names;
use crate::observation::network_policies::effect;
use crate::observation::network_policies::pod_labels;

pub(crate) const CILIUM_API: &str = "cilium.io";

/// The API groups of policies whose default deny a NetworkPolicy can override.
const OTHER_POLICY_APIS: [&str; 4] = [
    CILIUM_API,
    "crd.antrea.io",
    "crd.projectcalico.org",
    "policy.networking.k8s.io",
];

/// The names of the policies that block traffic between servers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct BlockingPolicies {
    /// The policies that block ingress.
    pub(crate) ingress: Vec<String>,
    /// The policies that block egress.
    pub(crate) egress: Vec<String>,
}

/// Returns the policies that currently block these servers, and the effect of all policies on
/// their ingress.
pub(crate) async fn current_policies(
    cluster: &Cluster,
    ensemble: &Ensemble,
) -> Result<(BTreeSet<String>, Ingress), Fault> {
    let policies: Vec<NetworkPolicy> = cluster.list_all().await?;
    Ok(effect(&policies, ensemble))
}

/// Lists the policies of a scope, if they can be read.
pub(crate) async fn policies(cluster: &Cluster, scope: &Scope) -> Option<Vec<NetworkPolicy>> {
    lists::list(&scope.api(&cluster.client), &scope.params())
        .await
        .ok()
}

/// Records the effect of these policies on each managed ensemble. Policies may refer to ports
/// by name, and those names are known only for managed pods.
pub(crate) async fn add_policies(
    cluster: &Cluster,
    all: &mut [Observed],
    policies: Vec<NetworkPolicy>,
) {
    let mut by_namespace: BTreeMap<String, Vec<NetworkPolicy>> = BTreeMap::new();
    for policy in policies {
        let namespace = policy.namespace().unwrap_or_default();
        by_namespace.entry(namespace).or_default().push(policy);
    }
    let apis = OnceCell::new();
    for seen in all {
        let policies = by_namespace.entry(seen.namespace.clone()).or_default();
        let Some(ensemble) = seen.ensemble() else {
            seen.inspection.policy_restricts_clients =
                Fact::Known(policies.iter().any(|it| restricts_clients(it, &seen.name)));
            continue;
        };
        let (blocking, mut ingress) = effect(policies, ensemble);
        if ingress.blocks_clients {
            let apis = apis.get_or_init(|| other_policy_apis(cluster)).await;
            ingress.unread_api = apis.first().cloned();
        }
        (seen.inspection.barriers, seen.inspection.ingress) =
            (Fact::Known(blocking), Fact::Known(ingress));
    }
}

/// Returns the API groups of network plugins' own kinds of policy that the cluster is known to
/// serve.
pub(crate) async fn other_policy_apis(cluster: &Cluster) -> Vec<String> {
    let served = cluster.client.list_api_groups().await.unwrap_or_default();
    let names = served.groups.into_iter().map(|it| it.name);
    names
        .filter(|it| OTHER_POLICY_APIS.contains(&it.as_str()))
        .collect()
}

/// Returns the policies that would block the servers once `objects` are applied.
pub(crate) async fn blocking_policies(
    cluster: &Cluster,
    objects: &Objects,
) -> Result<BlockingPolicies, Fault> {
    let mut policies: Vec<NetworkPolicy> = cluster.list_all().await?;
    policies.extend(objects.network_policy.clone());
    let labels = pod_labels(objects);
    Ok(BlockingPolicies {
        ingress: blocking_names(&policies, &labels, "Ingress"),
        egress: blocking_names(&policies, &labels, "Egress"),
    })
}
