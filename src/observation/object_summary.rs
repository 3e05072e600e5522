//! Compact summaries of Kubernetes objects, with the list of ConfigMap keys that they retain.
//! Each object is summarised during deserialisation, before the next is read: the full objects of a
//! thousand ensembles would need a hundred times the memory.

use std::collections::BTreeSet;
use std::fmt::Debug;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use serde::Deserialize;
use serde::Deserializer;
use serde::de::DeserializeOwned;

use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::object_fields::object_name;
use crate::ensemble::observed;
use crate::ensemble::observed::EditScope;
use crate::ensemble::observed::ExternalEdit;
use crate::ensemble::observed::Workload;
use crate::ensemble::observed::launch::Launch;
use crate::ensemble::observed::live_objects::DataMount;
use crate::ensemble::observed::live_objects::SetSpec;
use crate::ensemble::observed::user_logins::Revisions;
use crate::ensemble::security;
use crate::ensemble::store;
use crate::manifest::config_maps;
use crate::manifest::credential_secrets;
use crate::manifest::peer_address_config_map;
use crate::manifest::scheduled_backup_objects;
use crate::observation::object_facts;
use crate::observation::object_facts::container_ports_and_failures::requests_cpu;
use crate::observation::object_facts::controller_spec::data_mount;
use crate::observation::object_facts::controller_spec::set_spec;
use crate::observation::object_facts::externally_edited_fields::editor;
use crate::observation::object_facts::externally_edited_fields::external_fields;
use crate::observation::object_facts::launch::launch;
use crate::observation::object_facts::qualified_name;
use crate::observation::object_facts::stateful_set::template_users;
use crate::observation::object_facts::stateful_set::workload;

/// The ConfigMap keys that a summary retains.
const RETAINED_KEYS: [&str; 6] = [
    "zoo.cfg",
    "logback.xml",
    store::INTENT,
    store::BEFORE,
    peer_address_config_map::ADDRESSES,
    scheduled_backup_objects::LAST_BACKUP_KEY,
];

/// The summary of one object.
#[derive(Clone, Debug)]
pub(crate) struct Summary<T> {
    pub(crate) meta: Metadata,
    /// The part specific to the object's kind.
    pub(crate) fact: T,
}

/// The metadata common to all summaries.
#[derive(Clone, Debug)]
pub(crate) struct Metadata {
    pub(crate) kind: &'static str,
    pub(crate) namespace: String,
    pub(crate) name: String,
    /// Whether the managed-by label names the plugin.
    pub(crate) is_managed: bool,
    /// The ensemble named by the instance label; `None` for a manually created object.
    pub(crate) instance: Option<String>,
    /// The instance label's actual value if it was edited; empty if it was removed.
    pub(crate) relabelled: Option<String>,
    /// The value of the server label.
    pub(crate) server: Option<ServerId>,
    /// The creation time in Unix seconds.
    pub(crate) created: Option<i64>,
    /// The fields set by other managers.
    pub(crate) external_edits: Vec<ExternalEdit>,
    /// The SASL users of a pod template.
    pub(crate) template_users: Option<Revisions>,
    /// What a pod or a StatefulSet passes to its server.
    pub(crate) launch: Option<Box<Launch>>,
    pub(crate) set_spec: Option<Box<SetSpec>>,
}

/// The kind-specific part of a summary.
pub(crate) trait Fact: Clone + Debug {
    /// The resource that is summarised.
    type Object: k8s_openapi::Metadata<Ty = ObjectMeta> + DeserializeOwned + Clone;

    /// Summarises an object.
    fn of(object: &Self::Object) -> Self;

    /// Returns the SASL users of the object's pod template, if it has one.
    fn template_users(_: &Self::Object) -> Option<Revisions> {
        None
    }

    /// Returns an external edit outside the spec, if there is one.
    fn edited(_: &Self::Object) -> Option<ExternalEdit> {
        None
    }

    fn set_spec(_: &Self::Object) -> Option<SetSpec> {
        None
    }

    fn pod_spec(_: &Self::Object) -> Option<&v1::PodSpec> {
        None
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Pod {
    /// Needed to evaluate Service selectors.
    pub(crate) labels: Labels,
    pub(crate) requests_cpu: bool,
    pub(crate) mount: DataMount,
    pub(crate) tolerations: Vec<v1::Toleration>,
    pub(crate) facts: observed::Pod,
}

/// A server's disk.
#[derive(Clone, Debug)]
pub(crate) struct Claim {
    /// Whether the claim is annotated with its ensemble's desired state.
    pub(crate) has_intent: bool,
    pub(crate) voters: BTreeSet<ServerId>,
    /// The kind and name of each owner.
    pub(crate) owners: Vec<(String, String)>,
    pub(crate) volume: Option<String>,
    pub(crate) facts: observed::Claim,
}

#[derive(Clone, Debug)]
pub(crate) struct Service {
    /// The cluster IP.
    pub(crate) address: Option<String>,
    /// The cluster IPs, the external IPs and the load balancer's addresses.
    pub(crate) all_addresses: Box<[String]>,
    /// The ensemble and server id, if the Service is named like a peer Service.
    pub(crate) peer: Option<(String, ServerId)>,
    pub(crate) selector: Labels,
    pub(crate) ports: Vec<i32>,
    /// The ports whose target follows the convention.
    pub(crate) direct_ports: BTreeSet<i32>,
    /// Whether the Service routes only to ready pods.
    pub(crate) needs_ready: bool,
}

/// A disruption budget.
#[derive(Clone, Debug)]
pub(crate) struct Budget {
    /// The value of `minAvailable`.
    pub(crate) min_available: i32,
    /// Without a selector, it selects no pod.
    pub(crate) selector: Option<LabelSelector>,
    /// How many of its pods may be down at once. `None` until its status is current.
    pub(crate) max_unavailable: Option<usize>,
}

impl<'de, T: Fact> Deserialize<'de> for Summary<T> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let object = T::Object::deserialize(from)?;
        let (mut about, fact) = (Metadata::of(&object), T::of(&object));
        about.external_edits.extend(T::edited(&object));
        about.template_users = T::template_users(&object);
        about.launch = T::pod_spec(&object).and_then(launch).map(Box::new);
        about.set_spec = T::set_spec(&object).map(Box::new);
        Ok(Self { meta: about, fact })
    }
}

impl Metadata {
    fn of<K: k8s_openapi::Metadata<Ty = ObjectMeta>>(object: &K) -> Self {
        let metadata = object.metadata();
        let server = object_facts::server_id(metadata);
        let workload = server.filter(|_| K::KIND == "StatefulSet");
        let fields = external_fields(metadata);
        let fields = fields.iter();
        let foreign = fields.map(|field| field.to_external_edit(qualified_name(object), workload));
        Self {
            namespace: metadata.namespace.clone().unwrap_or_default(),
            name: object_name(metadata),
            kind: K::KIND,
            is_managed: object_facts::label(metadata, labels::MANAGED_BY) == Some(labels::MANAGER),
            instance: object_facts::label(metadata, labels::INSTANCE).map(str::to_owned),
            relabelled: None,
            server,
            created: object_facts::created(metadata),
            external_edits: foreign.collect(),
            template_users: None,
            launch: None,
            set_spec: None,
        }
    }
}

impl Fact for Pod {
    type Object = v1::Pod;

    fn of(pod: &v1::Pod) -> Self {
        Self {
            labels: pod.metadata.labels.clone().unwrap_or_default(),
            requests_cpu: requests_cpu(pod),
            mount: pod
                .spec
                .as_ref()
                .map(|it| data_mount(it, |_| None))
                .unwrap_or_default(),
            tolerations: (pod.spec.iter())
                .flat_map(|it| it.tolerations.clone().unwrap_or_default())
                .collect(),
            facts: object_facts::pod(pod),
        }
    }

    fn pod_spec(pod: &v1::Pod) -> Option<&v1::PodSpec> {
        pod.spec.as_ref()
    }
}

impl Fact for Workload {
    type Object = StatefulSet;

    fn of(set: &StatefulSet) -> Self {
        workload(set)
    }

    fn template_users(set: &StatefulSet) -> Option<Revisions> {
        template_users(set)
    }

    fn set_spec(set: &StatefulSet) -> Option<SetSpec> {
        set_spec(set)
    }

    fn pod_spec(set: &StatefulSet) -> Option<&v1::PodSpec> {
        set.spec.as_ref()?.template.spec.as_ref()
    }
}

impl Fact for Claim {
    type Object = PersistentVolumeClaim;

    fn of(claim: &PersistentVolumeClaim) -> Self {
        let annotations = claim.metadata.annotations.as_ref();
        let owners = claim.metadata.owner_references.iter().flatten();
        Self {
            owners: owners
                .map(|it| (it.kind.clone(), it.name.clone()))
                .collect(),
            voters: object_facts::ids(&claim.metadata, labels::VOTERS),
            has_intent: annotations.and_then(store::intent_on_disk).is_some(),
            volume: claim.spec.as_ref().and_then(|it| it.volume_name.clone()),
            facts: object_facts::claim(claim),
        }
    }
}

/// Of the metadata, retains only the namespace and the annotations, in which the intent ConfigMap
/// stores state.
impl Fact for ConfigMap {
    type Object = Self;

    fn of(map: &Self) -> Self {
        let texts = map.data.iter().flatten();
        let texts = texts.filter(|(key, _)| RETAINED_KEYS.contains(&key.as_str()));
        Self {
            metadata: ObjectMeta {
                namespace: map.metadata.namespace.clone(),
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

    fn edited(map: &Self) -> Option<ExternalEdit> {
        let editor = editor(&map.metadata).filter(|_| config_maps::has_hash_mismatch(map))?;
        Some(ExternalEdit {
            object: qualified_name(map),
            server: None,
            field: "data".to_owned(),
            part: EditScope::Value,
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
        let peer = object_facts::peer_service(service);
        Self {
            address: object_facts::cluster_ip(service),
            all_addresses: credential_secrets::service_addresses(service).collect(),
            peer: peer.map(|(name, id)| (name.to_owned(), id)),
            selector: spec.and_then(|it| it.selector.clone()).unwrap_or_default(),
            ports: ports().map(|port| port.port).collect(),
            direct_ports: ports().filter_map(direct_port).collect(),
            needs_ready: spec.and_then(|it| it.publish_not_ready_addresses) != Some(true),
        }
    }
}

impl Fact for Budget {
    type Object = PodDisruptionBudget;

    fn of(budget: &PodDisruptionBudget) -> Self {
        // In the status, the controller has resolved percentages to counts.
        let status = budget.status.as_ref().filter(|it| {
            0 < it.expected_pods && it.observed_generation == budget.metadata.generation
        });
        Self {
            min_available: object_facts::min_available(budget),
            selector: budget.spec.as_ref().and_then(|it| it.selector.clone()),
            max_unavailable: status
                .map(|it| usize::try_from(it.expected_pods - it.desired_healthy).unwrap_or(0)),
        }
    }
}

/// Returns the port's number if it targets the same container port, by number or by the
/// convention's name (`client`, `client-tls`, `peer` or `election`).
fn direct_port(port: &ServicePort) -> Option<i32> {
    let named = [
        security::CLIENT,
        security::TLS_CLIENT,
        security::PEER,
        security::ELECTION,
    ];
    let leads = match &port.target_port {
        None => true,
        Some(IntOrString::Int(number)) => *number == port.port,
        Some(IntOrString::String(name)) => named.contains(&(name.as_str(), port.port)),
    };
    leads.then_some(port.port)
}
