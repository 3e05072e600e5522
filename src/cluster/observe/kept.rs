//! What is kept of a Kubernetes object: the facts that are looked at. An object becomes them as soon as it is read, before the
//! next one is: the objects of a thousand ensembles would need a hundred times the memory. Must not know what the facts mean
//! together.

use std::collections::BTreeSet;
use std::fmt::Debug;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use kube::Resource;
use kube::ResourceExt as _;
use kube::core::ObjectMeta;
use serde::Deserialize;
use serde::Deserializer;
use serde::de::DeserializeOwned;

use crate::cluster::observe::facts;
use crate::cluster::observe::facts::described;
use crate::cluster::observe::facts::foreign::editor;
use crate::cluster::observe::facts::foreign::foreign;
use crate::cluster::observe::facts::workload::workload;
use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::observed;
use crate::ensemble::observed::Foreign;
use crate::ensemble::observed::Part;
use crate::ensemble::observed::Workload;
use crate::manifest::addresses;
use crate::manifest::backup_job;
use crate::manifest::config_map;
use crate::manifest::services;

/// The texts of ConfigMaps that are looked at.
const TEXTS: [&str; 3] = [config_map::INTENT, addresses::ADDRESSES, backup_job::LAST];

/// An object of the kind that `T` is kept of.
#[derive(Clone, Debug)]
pub(crate) struct Kept<T> {
    /// Whose it is.
    pub about: About,
    /// What it says.
    pub fact: T,
}

/// What the metadata of any object say.
#[derive(Clone, Debug)]
pub(crate) struct About {
    /// Its namespace.
    pub namespace: String,
    /// Its name.
    pub name: String,
    /// The ensemble that its label names; none: it was made by hand.
    pub instance: Option<String>,
    /// What that label says, where somebody changed it: nothing if it is gone.
    pub relabelled: Option<String>,
    /// The server that its label names.
    pub server: Option<ServerId>,
    /// When it was made, in seconds since 1970.
    pub created: Option<i64>,
    /// The fields that others set.
    pub foreign: Vec<Foreign>,
}

/// What is kept of the objects of a kind.
pub(crate) trait Fact: Clone + Debug {
    /// That kind.
    type Object: Resource<DynamicType = ()> + DeserializeOwned + Clone;

    /// What an object says.
    fn of(object: &Self::Object) -> Self;

    /// What others set in it outside of a specification.
    fn edited(_: &Self::Object) -> Option<Foreign> {
        None
    }
}

/// A pod.
#[derive(Clone, Debug)]
pub(crate) struct Pod {
    /// Services select it by them.
    pub labels: Labels,
    /// All else.
    pub facts: observed::Pod,
}

/// A server's disk.
#[derive(Clone, Debug)]
pub(crate) struct Claim {
    /// Whether it remembers the intent of its ensemble.
    pub remembers: bool,
    /// All else.
    pub facts: observed::Claim,
}

/// A Service.
#[derive(Clone, Debug)]
pub(crate) struct Service {
    /// Its address, if it has one.
    pub address: Option<String>,
    /// The ensemble and the server, if it has the name of a peer Service.
    pub peer: Option<(String, ServerId)>,
    /// The labels of the pods that it leads to.
    pub selector: Labels,
    /// Its ports,
    pub ports: Vec<i32>,
    /// and those that lead where the convention has it.
    pub direct: BTreeSet<i32>,
    /// Whether it leads to ready pods only.
    pub needs_ready: bool,
}

/// A disruption budget.
#[derive(Clone, Debug)]
pub(crate) struct Budget {
    /// How many pods it keeps.
    pub keeps: i32,
    /// The labels that it selects by; none where it has expressions, too.
    pub selector: Option<Labels>,
}

impl<'de, T: Fact> Deserialize<'de> for Kept<T> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let object = T::Object::deserialize(from)?;
        let (mut about, fact) = (About::of(&object), T::of(&object));
        about.foreign.extend(T::edited(&object));
        Ok(Self { about, fact })
    }
}

impl About {
    fn of<K: Resource<DynamicType = ()>>(object: &K) -> Self {
        let metadata = object.meta();
        let server = facts::server_id(metadata);
        let workload = server.filter(|_| K::kind(&()) == "StatefulSet");
        let fields = foreign(metadata);
        let fields = fields.iter();
        let foreign = fields.map(|field| field.fact(described(object), workload));
        Self {
            namespace: object.namespace().unwrap_or_default(),
            name: object.name_any(),
            instance: facts::label(metadata, labels::INSTANCE).map(str::to_owned),
            relabelled: None,
            server,
            created: facts::created(metadata),
            foreign: foreign.collect(),
        }
    }
}

impl Fact for Pod {
    type Object = v1::Pod;

    fn of(pod: &v1::Pod) -> Self {
        Self {
            labels: pod.labels().clone(),
            facts: facts::pod(pod),
        }
    }
}

impl Fact for Workload {
    type Object = StatefulSet;

    fn of(set: &StatefulSet) -> Self {
        workload(set)
    }
}

impl Fact for Claim {
    type Object = PersistentVolumeClaim;

    fn of(claim: &PersistentVolumeClaim) -> Self {
        let intent = claim.annotations().get(labels::INTENT);
        Self {
            remembers: intent.is_some_and(|it| serde_json::from_str::<Ensemble>(it).is_ok()),
            facts: facts::claim(claim),
        }
    }
}

/// Of its metadata, those that the intent's ConfigMap speaks by.
impl Fact for ConfigMap {
    type Object = Self;

    fn of(map: &Self) -> Self {
        let texts = map.data.iter().flatten();
        let texts = texts.filter(|(key, _)| TEXTS.contains(&key.as_str()));
        Self {
            metadata: ObjectMeta {
                namespace: map.namespace(),
                annotations: map.metadata.annotations.clone(),
                ..ObjectMeta::default()
            },
            data: Some(
                texts
                    .map(|(key, text)| (key.clone(), text.clone()))
                    .collect(),
            ),
            ..Self::default()
        }
    }

    fn edited(map: &Self) -> Option<Foreign> {
        let editor = editor(&map.metadata).filter(|_| config_map::is_replaced(map))?;
        Some(Foreign {
            object: described(map),
            server: None,
            field: "data".to_owned(),
            part: Part::Value,
            by: editor.manager.clone().unwrap_or_default(),
            since: editor.time.as_ref().map(|time| time.0.as_second()),
        })
    }
}

impl Fact for Service {
    type Object = v1::Service;

    fn of(service: &v1::Service) -> Self {
        let spec = service.spec.as_ref();
        let ports = || {
            spec.and_then(|spec| spec.ports.as_ref())
                .into_iter()
                .flatten()
        };
        let peer = facts::peer_service(service);
        Self {
            address: facts::cluster_ip(service),
            peer: peer.map(|(name, id)| (name.to_owned(), id)),
            selector: spec.and_then(|it| it.selector.clone()).unwrap_or_default(),
            ports: ports().map(|port| port.port).collect(),
            direct: ports().filter_map(direct).collect(),
            needs_ready: spec.and_then(|it| it.publish_not_ready_addresses) != Some(true),
        }
    }
}

impl Fact for Budget {
    type Object = PodDisruptionBudget;

    fn of(budget: &PodDisruptionBudget) -> Self {
        let selector = budget.spec.as_ref().and_then(|it| it.selector.as_ref());
        let plain = selector.filter(|it| it.match_expressions.iter().flatten().next().is_none());
        Self {
            keeps: facts::keeps(budget),
            selector: plain.and_then(|it| it.match_labels.clone()),
        }
    }
}

/// The number of a port that leads where the convention has it: to the same number, which a container names `client`, `peer`
/// or `election`.
fn direct(port: &ServicePort) -> Option<i32> {
    let named = [services::CLIENT, services::PEER, services::ELECTION];
    let leads = match &port.target_port {
        None => true,
        Some(IntOrString::Int(number)) => *number == port.port,
        Some(IntOrString::String(name)) => named.contains(&(name.as_str(), port.port)),
    };
    leads.then_some(port.port)
}
