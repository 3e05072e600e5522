//! Decides which clients a new NetworkPolicy or client Service would no longer admit, and words
//! the reason for each.

use k8s_openapi::api::networking::v1::NetworkPolicy;

use crate::ensemble::Ensemble;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::intent::service::ServiceType;
use crate::ensemble::object_fields::object_name;
use crate::ensemble::observed::Fact;
use crate::manifest;
use crate::observation::network_policies::Admission;
use crate::observation::network_policies::Peer;
use crate::observation::network_policies::pod_labels;
use crate::observation::object_facts::is_ours;
use crate::plan::client_impact::Impact;

// These complete "client ADDRESS …".
pub(crate) const DENIED: &str = "would not be admitted by the NetworkPolicies";
const UNKNOWN: &str = "may not be admitted by the NetworkPolicies: its pod or the labels of its namespace are unknown (list pods in all namespaces)";
const UNREAD: &str =
    "may not be admitted: the NetworkPolicies could not be read (list networkpolicies)";
const EXTERNAL: &str = "may use an external address that the client Service would close to it";

/// The network's rules for clients before and after an update.
pub(crate) struct AccessChange {
    /// The namespace's policies, or `None` if they could not be read.
    before: Option<Vec<NetworkPolicy>>,
    after: Vec<NetworkPolicy>,
    /// The labels of the servers' pods.
    old_labels: Labels,
    new_labels: Labels,
    narrows_service: bool,
}

impl AccessChange {
    /// Returns `None` if nothing changes. An update also restores a policy that was edited or deleted.
    pub(crate) fn of(
        current: &Ensemble,
        wanted: &Ensemble,
        before: Option<Vec<NetworkPolicy>>,
    ) -> Option<Self> {
        let (old, new, name) = (
            manifest::build(current),
            manifest::build(wanted),
            &wanted.name,
        );
        let is_own = |it: &NetworkPolicy| {
            object_name(&it.metadata) == name.intent() && is_ours(&it.metadata, name)
        };
        let own = match &before {
            Some(policies) => policies.iter().find(|it| is_own(it)),
            None => old.network_policy.as_ref(),
        };
        let narrows_service = narrows_service(current, wanted);
        let is_changed = own.map(|it| &it.spec) != old.network_policy.as_ref().map(|it| &it.spec)
            || current.allow_from != wanted.allow_from
            || current.network_policy != wanted.network_policy
            || current.network_policy_mode != wanted.network_policy_mode
            || current.pod_labels != wanted.pod_labels
            || narrows_service;
        let others = before.iter().flatten().filter(|it| !is_own(it));
        is_changed.then_some(Self {
            after: others.chain(&new.network_policy).cloned().collect(),
            before,
            old_labels: pod_labels(&old),
            new_labels: pod_labels(&new),
            narrows_service,
        })
    }

    /// With `only_warns`, the client does not count as cut off.
    pub(crate) fn impacts(&self, client: &Peer, namespace: &str, only_warns: bool) -> Vec<Impact> {
        let was = self
            .before
            .as_ref()
            .map(|it| client.admission(it, namespace, &self.old_labels));
        let of_policies = match (
            was,
            client.admission(&self.after, namespace, &self.new_labels),
        ) {
            (Some(Admission::Denied), _) | (_, Admission::Allowed) => None,
            (None, _) => Some(Impact::Possible(UNREAD)),
            (_, Admission::Unknown) => Some(Impact::Possible(UNKNOWN)),
            (_, Admission::Denied) if only_warns => Some(Impact::Possible(DENIED)),
            (_, Admission::Denied) => Some(Impact::CutOff(DENIED)),
        };
        // The address of an external client is usually replaced with that of a node.
        let may_be_external = !matches!(client.pod, Fact::Known(Some(_)));
        let of_service =
            (self.narrows_service && may_be_external).then_some(Impact::Possible(EXTERNAL));
        of_service.into_iter().chain(of_policies).collect()
    }
}

fn narrows_service(current: &Ensemble, wanted: &Ensemble) -> bool {
    let (old, new) = (&current.service, &wanted.service);
    let drops_range = old.source_ranges.is_empty()
        || old
            .source_ranges
            .iter()
            .any(|range| !new.source_ranges.contains(range));
    old.kind != ServiceType::ClusterIp
        && (old.kind != new.kind && new.kind != ServiceType::LoadBalancer
            || wanted.routing.narrows(&current.routing)
            || drops_range && !new.source_ranges.is_empty())
}
