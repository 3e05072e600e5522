//! Observed state that is specific to third-party ensembles.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::security::ADMIN_PORT;

/// The managing tool and layout of an ensemble that neither is managed by the plugin nor follows
/// the convention.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ManagedBy {
    /// The tool, such as `Helm release bn (chart zookeeper-13.8.8)`, or `None` for a manually
    /// created ensemble.
    pub(crate) name: Option<String>,
    /// A hint for making changes with that tool:
    /// `change the values of the release, with helm upgrade`.
    pub(crate) how: Option<&'static str>,
    /// The way clients reach the servers, or `None` if the Services were not observed or there is
    /// no pod.
    pub(crate) reach: Option<Reach>,
    /// Whether the convention's peer Services also exist under the same ensemble name.
    pub(crate) has_namesake: bool,
    /// The managed ensemble that is adopting this one.
    pub(crate) adopted_by: Option<String>,
    /// The servers whose ids were guessed because nothing reports them.
    pub(crate) guessed: BTreeSet<ServerId>,
    /// Whether the member list was inferred from the pods because no server reports it.
    pub(crate) is_counted: bool,
    /// The servers that appear as `0.0.0.0` in their own member lists.
    pub(crate) wildcards: BTreeSet<ServerId>,
    /// The servers that have no pod.
    pub(crate) without_pods: BTreeSet<ServerId>,
    /// The StatefulSets that restart their pods automatically when the template changes.
    pub(crate) rolling: BTreeSet<String>,
    /// The server id that the next pod would get, for each StatefulSet that runs several servers.
    pub(crate) next_ids: BTreeMap<String, ServerId>,
    /// The servers that are configured to admit unauthenticated clients (Bitnami's
    /// `ALLOW_ANONYMOUS_LOGIN`).
    pub(crate) anonymous: BTreeSet<ServerId>,
    /// The labels of each server's pod.
    pub(crate) labels: BTreeMap<ServerId, Labels>,
    /// The disruption budgets that select any server, or `None` if unknown. Observed only by
    /// `check`.
    pub(crate) budgets: Option<Vec<Budget>>,
    /// The system properties that the AdminServers report. Observed only by `check`.
    pub(crate) properties: BTreeMap<ServerId, Properties>,
}

/// The way clients reach a third-party ensemble.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Reach {
    /// Through a Service that has an address.
    Service,
    /// Only through the pods' DNS names, if at all.
    PodsOnly,
    /// The named Service selects no server. Holds its selector.
    NoServer(String, String),
    /// The given port of the named Service does not target the client port.
    OtherPort(String, i32),
}

/// A disruption budget of a third-party ensemble.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Budget {
    /// The budget's name.
    pub(crate) name: String,
    /// The servers whose pods the budget selects.
    pub(crate) servers: BTreeSet<ServerId>,
    /// The number of evictions allowed while all pods are ready.
    pub(crate) lets_go: usize,
}

/// The system properties of a server that affect access control.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Properties {
    /// Whether the server ignores ACLs (ZooKeeper: `PrepRequestProcessor.skipACL`).
    pub(crate) skips_acl: bool,
    /// Whether the AdminServer listens on an address that other pods can reach.
    pub(crate) opens_admin: bool,
}

impl Observed {
    /// The port at which a server's AdminServer is expected.
    pub(crate) fn admin_port(&self, id: ServerId) -> u16 {
        let pod = self.members.get(&id).and_then(|it| it.pod.as_ref());
        pod.and_then(|it| it.admin_port).unwrap_or(ADMIN_PORT)
    }

    /// Whether a third-party server should have a pod but has none. False for members that are not
    /// run here, whose state is unknown.
    pub(crate) fn lacks_pod(&self, id: ServerId) -> bool {
        let managed_by = self.maker.as_ref();
        managed_by.is_some_and(|managed_by| managed_by.without_pods.contains(&id))
    }

    /// Whether managed StatefulSets exist without an intent. This happens when `delete` races with
    /// `create`, or when the ConfigMap is deleted.
    pub(crate) fn has_lost_intent(&self) -> bool {
        let mut members = self.members.values();
        !self.is_managed() && members.any(|member| member.workload.is_some())
    }
}
