//! The objects of the ensemble that is adopted, as the preflight found them.
//! It also words the advice on deleting the resource of the source's operator.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fmt;

use serde::Deserialize;
use serde::Serialize;
use serde_json::json;

use crate::ensemble::security::CLIENT;
use crate::ensemble::security::QUORUM_PORTS;
use crate::ensemble::suggestion::command;
use crate::text::Text;
use crate::text::text;

/// The source of an adoption. Its server ids are plain numbers, because they may start at 0.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub(crate) struct Source {
    pub(crate) name: String,
    /// The labels that all of its pods have.
    pub(crate) labels: BTreeMap<String, String>,
    pub(crate) servers: BTreeMap<u8, SourceServer>,
    pub(crate) services: BTreeMap<String, SourceService>,
    pub(crate) claims: BTreeSet<String>,
    /// The disruption budgets that would also select the new servers. A pod with two cannot be evicted.
    pub(crate) overlapping_budgets: BTreeSet<String>,
    pub(crate) helm_release: Option<String>,
    /// The custom resource that owns its workload.
    pub(crate) owner: Option<Owner>,
    /// Where a single server keeps its data, if that is copied.
    pub(crate) disk: Option<SourceDisk>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub(crate) struct SourceServer {
    /// The labels that select only this server's pod.
    pub(crate) selector: BTreeMap<String, String>,
    /// The pod's controller, unless it is a bare pod.
    pub(crate) workload: Option<SourceWorkload>,
    /// The number of replicas at which the workload no longer runs this server.
    pub(crate) index: i64,
    /// The pod's name in the DNS records of a headless Service.
    pub(crate) hostname: Option<String>,
    pub(crate) is_observer: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum SourceWorkload {
    StatefulSet(String),
    Deployment(String),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub(crate) struct SourceService {
    pub(crate) is_headless: bool,
    /// The servers that it selected.
    pub(crate) servers: BTreeSet<u8>,
    /// The container port behind each of its ports.
    pub(crate) targets: BTreeMap<i32, i32>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Owner {
    pub(crate) api_version: String,
    pub(crate) kind: String,
    pub(crate) name: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct SourceDisk {
    pub(crate) snapshots: ClaimPath,
    pub(crate) logs: ClaimPath,
    /// The user id of the server's process.
    pub(crate) user: i64,
}

/// A directory in a PersistentVolumeClaim.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ClaimPath {
    pub(crate) claim: String,
    pub(crate) path: String,
}

impl Source {
    pub(crate) fn ids(&self) -> BTreeSet<u8> {
        self.servers.keys().copied().collect()
    }

    pub(crate) fn voters(&self) -> BTreeSet<u8> {
        self.servers
            .iter()
            .filter(|(_, it)| !it.is_observer)
            .map(|(id, _)| *id)
            .collect()
    }

    pub(crate) fn workloads(&self) -> BTreeSet<&SourceWorkload> {
        self.servers
            .values()
            .filter_map(|it| it.workload.as_ref())
            .collect()
    }

    /// Returns the name of a headless Service, if there is one.
    pub(crate) fn headless_service(&self) -> Option<&String> {
        self.services
            .iter()
            .find(|(_, it)| it.is_headless)
            .map(|(name, _)| name)
    }

    /// Returns the DNS names, relative to the namespace, under which a Service serves clients.
    pub(crate) fn client_names(&self, service_name: &str) -> Vec<String> {
        let Some(service) = self
            .services
            .get(service_name)
            .filter(|it| it.is_headless || it.has_client_port())
        else {
            return Vec::new();
        };
        let hostnames = service
            .servers
            .iter()
            .filter(|_| service.is_headless)
            .filter_map(|id| self.servers.get(id)?.hostname.as_ref());
        [service_name.to_owned()]
            .into_iter()
            .chain(hostnames.map(|it| format!("{it}.{service_name}")))
            .collect()
    }
}

impl SourceService {
    pub(crate) fn has_client_port(&self) -> bool {
        self.targets.values().any(|it| *it == CLIENT.1)
    }

    /// Returns the server if the Service selected only one. A member list may name such a Service.
    pub(crate) fn only_server(&self) -> Option<u8> {
        self.servers
            .first()
            .copied()
            .filter(|_| self.servers.len() == 1)
    }

    /// Whether it has an address that no member list can name, so that it may lead to any server.
    pub(crate) fn is_shared(&self) -> bool {
        !self.is_headless && (self.only_server().is_none() || !self.has_quorum_port())
    }

    pub(crate) fn has_quorum_port(&self) -> bool {
        self.targets.values().any(|it| QUORUM_PORTS.contains(it))
    }
}

impl SourceWorkload {
    pub(crate) fn kind_and_name(&self) -> (&'static str, &str) {
        match self {
            Self::StatefulSet(name) => ("StatefulSet", name),
            Self::Deployment(name) => ("Deployment", name),
        }
    }
}

impl fmt::Display for SourceWorkload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (kind, name) = self.kind_and_name();
        write!(f, "{kind} {name}")
    }
}

impl Owner {
    /// The resource from which pravega's operator creates the StatefulSet of the same name.
    pub(crate) fn pravega(name: &str) -> Self {
        Self {
            api_version: "zookeeper.pravega.io/v1beta1".to_owned(),
            kind: "ZookeeperCluster".to_owned(),
            name: name.to_owned(),
        }
    }

    /// Says how to keep the resource's deletion from hanging or deleting the disks.
    pub(crate) fn deletion_advice(&self) -> Text {
        if *self == Self::pravega(&self.name) {
            let patch = json!({
                "metadata": {"finalizers": null},
                "spec": {"persistence": {"reclaimPolicy": "Retain"}},
            });
            command!("kubectl patch {} --type merge -p {}", self, patch)
                .purpose("first keep its disks")
                .into()
        } else {
            text!("first make sure that no finalizer of {self} deletes its disks")
        }
    }
}

/// Names the resource as kubectl accepts it: `zookeepercluster.zookeeper.pravega.io/pv`.
impl fmt::Display for Owner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let group = self
            .api_version
            .split_once('/')
            .map(|(group, _)| format!(".{group}"));
        write!(
            f,
            "{}{}/{}",
            self.kind.to_lowercase(),
            group.unwrap_or_default(),
            self.name
        )
    }
}
