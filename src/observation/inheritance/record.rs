//! Brings the record of a finished adoption up to date with the objects that have its label. Pure.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::Metadata;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Endpoints;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::discovery::v1::Endpoint;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::adoption::ADOPTED_BY;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Phase;
use crate::ensemble::adoption::source::Source;
use crate::ensemble::adoption::source::SourceServer;
use crate::ensemble::adoption::source::SourceService;
use crate::ensemble::adoption::source::SourceWorkload;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::object_fields::object_name;
use crate::ensemble::security::CLIENT;
use crate::manifest::dns_records::SERVICE_NAME;
use crate::manifest::services::selects;
use crate::observation::object_facts;

/// The namespace's objects among which those of the source are.
pub(crate) struct Remains {
    pub(crate) services: Vec<Service>,
    pub(crate) sets: Vec<StatefulSet>,
    /// The slices that the plugin wrote, if they could be listed.
    pub(crate) slices: Option<Vec<EndpointSlice>>,
    pub(crate) endpoints: Option<Vec<Endpoints>>,
    /// Whether each Service that an annotation names is retired.
    pub(crate) retired: BTreeMap<String, bool>,
    pub(crate) policies: Vec<NetworkPolicy>,
    /// The old disks. Listed only if there is no record.
    pub(crate) claims: Vec<PersistentVolumeClaim>,
}

impl Remains {
    pub(crate) fn service(&self, name: &str) -> Option<&Service> {
        self.services
            .iter()
            .find(|it| object_name(&it.metadata) == name)
    }

    /// Returns the DNS records that the plugin has published for a headless Service.
    pub(crate) fn records(&self, service: &str) -> Vec<&Endpoint> {
        let slices = self.slices.iter().flatten();
        slices
            .filter(|it| object_facts::label(&it.metadata, SERVICE_NAME) == Some(service))
            .flat_map(|it| &it.endpoints)
            .collect()
    }

    fn inherited_by(&self, name: &EnsembleName) -> Vec<&Service> {
        let is_inherited = |it: &&Service| {
            adopter(*it) == Some(name.as_str())
                && object_name(&it.metadata) != name.inherited_service()
        };
        self.services.iter().filter(is_inherited).collect()
    }
}

pub(crate) fn adopter(object: &impl Metadata<Ty = ObjectMeta>) -> Option<&str> {
    object_facts::label(object.metadata(), ADOPTED_BY)
}

pub(crate) fn selector(service: &Service) -> Labels {
    service
        .spec
        .as_ref()
        .and_then(|it| it.selector.clone())
        .unwrap_or_default()
}

pub(crate) fn pod_labels(set: &StatefulSet) -> Option<&Labels> {
    set.spec
        .as_ref()?
        .template
        .metadata
        .as_ref()?
        .labels
        .as_ref()
}

pub(crate) fn ports(service: &Service) -> impl Iterator<Item = &ServicePort> {
    service.spec.iter().flat_map(|it| it.ports.iter().flatten())
}

pub(super) fn targets_client_port(port: &ServicePort) -> bool {
    match &port.target_port {
        Some(IntOrString::String(name)) => name == CLIENT.0,
        Some(IntOrString::Int(number)) => *number == CLIENT.1,
        None => port.port == CLIENT.1,
    }
}

/// Returns the record with every Service that has the label, and without those that were retired,
/// that belong to another managed ensemble, or that have become a DNS alias.
pub(crate) fn current(ensemble: &Ensemble, remains: &Remains) -> Adoption {
    let name = &ensemble.name;
    let stored = ensemble.adoption.as_deref().cloned();
    let mut record = stored.unwrap_or_else(|| recovered(name, remains));
    let ids = record.source.ids();
    let servers = record.source.servers.values();
    let hostnames: Vec<Option<String>> = servers.map(|it| it.hostname.clone()).collect();
    // Without a record, Services that were created again are known by the pods that they select.
    let old_pod = remains
        .sets
        .iter()
        .find(|it| ensemble.adoption.is_none() && object_name(&it.metadata) == record.source.name)
        .and_then(pod_labels);
    let is_recreated = |it: &&Service| {
        adopter(*it).is_none()
            && old_pod.is_some_and(|pod| selects(&selector(it), pod))
            && (object_facts::cluster_ip(it).is_none() || ports(it).any(|it| it.port == CLIENT.1))
    };
    let services = &mut record.source.services;
    for live in remains
        .services
        .iter()
        .filter(is_recreated)
        .chain(remains.inherited_by(name))
    {
        let target = |it: &ServicePort| {
            if targets_client_port(it) {
                CLIENT.1
            } else {
                it.port
            }
        };
        services
            .entry(object_name(&live.metadata))
            .or_insert_with(|| SourceService {
                targets: ports(live).map(|it| (it.port, target(it))).collect(),
                ..SourceService::default()
            });
    }
    // A guess must not replace pod names that are published.
    for (it, service) in services.iter_mut().filter(|(_, it)| it.servers.is_empty()) {
        let is_lost = remains.service(it).is_none_or(|it| adopter(it).is_none())
            || remains.service(&name.inherited_service()).is_none();
        if is_lost
            || remains.slices.is_some()
                && remains
                    .records(it)
                    .iter()
                    .all(|it| hostnames.contains(&it.hostname))
        {
            service.servers.clone_from(&ids);
        }
    }
    services.retain(|it, _| remains.retired.get(it) != Some(&true));
    services.retain(|it, service| {
        let Some(live) = remains.service(it) else {
            return service.is_headless || service.has_client_port();
        };
        service.is_headless = object_facts::cluster_ip(live).is_none();
        adopter(live).is_none_or(|it| it == name.as_str())
            && object_facts::label(&live.metadata, labels::MANAGED_BY) != Some(labels::MANAGER)
            && live
                .spec
                .as_ref()
                .is_none_or(|it| it.external_name.is_none())
    });
    record
}

/// Recovers the source's name and servers. A backup does not contain the record.
fn recovered(name: &EnsembleName, remains: &Remains) -> Adoption {
    let services: Vec<String> = remains
        .inherited_by(name)
        .into_iter()
        .map(|it| object_name(&it.metadata))
        .collect();
    let records = services.iter().flat_map(|it| remains.records(it));
    let mut pods: BTreeSet<String> = records.filter_map(|it| it.hostname.clone()).collect();
    let claims: BTreeSet<String> = remains
        .claims
        .iter()
        .map(|it| object_name(&it.metadata))
        .collect();
    let has_old_disk = |set: &StatefulSet| {
        let mut templates = set
            .spec
            .iter()
            .flat_map(|it| it.volume_claim_templates.iter().flatten());
        templates.any(|it| {
            claims.contains(&format!(
                "{}-{}-0",
                object_name(&it.metadata),
                object_name(&set.metadata)
            ))
        })
    };
    let labelled = remains
        .sets
        .iter()
        .filter(|it| adopter(*it) == Some(name.as_str()));
    let labelled = labelled.chain(remains.sets.iter().filter(|it| has_old_disk(it)));
    let stems = pods.iter().filter_map(|it| Some(it.rsplit_once('-')?.0));
    let stems = stems.chain(
        services
            .iter()
            .map(|it| it.trim_end_matches("-headless").trim_end_matches("-client")),
    );
    let mut names = labelled
        .map(|it| object_name(&it.metadata))
        .chain(stems.map(str::to_owned));
    let source = names
        .find(|it| it != name.as_str())
        .unwrap_or_else(|| name.inherited_service());

    let set = remains
        .sets
        .iter()
        .find(|it| object_name(&it.metadata) == source);
    let has_hostnames =
        !pods.is_empty() || services.iter().all(|it| remains.records(it).is_empty());
    if pods.is_empty() {
        let prefix = format!("{source}-");
        pods.extend(
            claims
                .iter()
                .filter_map(|it| Some(it[it.rfind(&prefix)?..].to_owned())),
        );
        pods.insert(format!("{prefix}0"));
    }
    let server = |pod: String| SourceServer {
        selector: [("statefulset.kubernetes.io/pod-name".to_owned(), pod.clone())].into(),
        workload: Some(SourceWorkload::StatefulSet(source.clone())),
        hostname: has_hostnames.then_some(pod),
        ..SourceServer::default()
    };
    let source = Source {
        servers: (1..=u8::MAX).zip(pods.into_iter().map(server)).collect(),
        // Without the StatefulSet, the labels are unknown. No pod has this one.
        labels: set
            .and_then(|it| it.spec.as_ref()?.selector.match_labels.clone())
            .unwrap_or_else(|| [(ADOPTED_BY.to_owned(), name.to_string())].into()),
        name: source,
        claims,
        ..Source::default()
    };
    Adoption {
        phase: Phase::Done,
        stopped: source.ids(),
        source,
        ..Adoption::default()
    }
}
