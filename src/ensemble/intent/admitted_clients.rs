//! Decides which clients the NetworkPolicy admits to the client ports, with `--allow-from` or by
//! default, and describes them in one line.

use crate::ensemble::Ensemble;
use crate::ensemble::intent::network_policy::ClientSource;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::intent::service::ServiceType;

impl Ensemble {
    /// Whether the client Service has an address outside the cluster.
    pub(crate) fn is_external(&self) -> bool {
        self.service.kind != ServiceType::ClusterIp
    }

    /// Whether the client Service keeps the addresses of external clients, by which a policy tells
    /// them apart.
    pub(crate) fn keeps_client_addresses(&self) -> bool {
        self.routing.external_traffic_policy.as_deref() == Some("Local")
    }

    pub(crate) fn names_clients(&self) -> bool {
        !self.allow_from.is_empty() || !self.service.source_ranges.is_empty()
    }

    /// Returns the mode for pods that no other policy selects. An external Service without sources was
    /// allowed only because the policy was stated.
    pub(crate) fn default_policy_mode(&self) -> PolicyMode {
        if self.is_external() && !self.names_clients() {
            PolicyMode::Open
        } else {
            PolicyMode::Namespace
        }
    }

    pub(crate) fn names_address_ranges(&self) -> bool {
        let is_range = |it: &ClientSource| matches!(it, ClientSource::Cidr(_));
        self.allow_from.iter().any(is_range) || !self.service.source_ranges.is_empty()
    }

    /// Returns the clients of `--allow-from`, or else the default of the policy's mode.
    pub(crate) fn named_or_default_clients(&self) -> Vec<ClientSource> {
        match self.network_policy_mode {
            Some(PolicyMode::Namespace) if self.allow_from.is_empty() => {
                vec![ClientSource::OWN_NAMESPACE]
            }
            _ => self.allow_from.clone(),
        }
    }

    /// Returns the clients that the ensemble's own policy admits, or `None` for all.
    pub(crate) fn admitted_clients(&self) -> Option<Vec<ClientSource>> {
        let mut clients = self.named_or_default_clients();
        let mode = self.network_policy_mode;
        if !self.network_policy || clients.is_empty() && mode != Some(PolicyMode::Isolated) {
            return None;
        }
        // The policy of an earlier ensemble stays as it is.
        if mode == Some(PolicyMode::Namespace)
            || self.is_protected() && self.keeps_client_addresses()
        {
            clients.extend(
                self.service
                    .source_ranges
                    .iter()
                    .cloned()
                    .map(ClientSource::Cidr),
            );
        }
        Some(clients)
    }

    /// Says in one line who is admitted.
    pub(crate) fn describe_admitted_clients(&self, namespace: &str) -> String {
        let name = |it: &ClientSource| match it {
            ClientSource::Pods {
                namespace: named,
                labels,
            } if labels.is_empty() && named.as_deref() != Some("*") => {
                format!(
                    "the pods of namespace {}",
                    named.as_deref().unwrap_or(namespace)
                )
            }
            named => named.to_string(),
        };
        let names = self
            .admitted_clients()
            .map(|all| all.iter().map(name).collect::<Vec<_>>().join(" and "));
        match names {
            None if self.network_policy => "the NetworkPolicy admits every client".to_owned(),
            None => "the ensemble has no NetworkPolicy that restricts its clients".to_owned(),
            Some(names) if names.is_empty() => {
                format!("the other NetworkPolicies of namespace {namespace} decide who is admitted")
            }
            Some(names) => {
                format!("the NetworkPolicy admits only {names}, if the cluster enforces it")
            }
        }
    }

    /// Adds the pods that these settings admitted by being in the namespace `source`, for a copy of
    /// the ensemble in `target`.
    pub(crate) fn admit_clients_of(&mut self, source: &str, target: &str) {
        let mut clients = self.named_or_default_clients();
        let in_source = |it: &ClientSource| match it {
            ClientSource::Pods {
                namespace: None,
                labels,
            } if source != target => Some(ClientSource::Pods {
                namespace: Some(source.to_owned()),
                labels: labels.clone(),
            }),
            _ => None,
        };
        let added: Vec<ClientSource> = clients.iter().filter_map(in_source).collect();
        if added.is_empty() {
            return;
        }
        if self.allow_from.is_empty() {
            clients = vec![ClientSource::namespace(target)];
        }
        self.allow_from = [clients, added].concat();
    }
}
