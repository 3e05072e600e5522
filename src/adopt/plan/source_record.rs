//! Derives the record of the source from an inspection, and chooses the method of the adoption:
//! swap, seat by seat or copy.

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use serde_json::Value;

use crate::adopt::plan::inspection::InspectedServer;
use crate::adopt::plan::inspection::Inspection;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::PodNames;
use crate::ensemble::adoption::source::Owner;
use crate::ensemble::adoption::source::Source;
use crate::ensemble::adoption::source::SourceDisk;
use crate::ensemble::adoption::source::SourceServer;
use crate::ensemble::adoption::source::SourceService;
use crate::ensemble::adoption::source::SourceWorkload;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::HELM_RELEASE;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::object_fields;
use crate::ensemble::selectors;

/// The label by which a StatefulSet identifies each of its pods.
const POD_NAME: &str = "statefulset.kubernetes.io/pod-name";

/// Returns the record of an adoption that has not begun. `new_pod` has the new servers' labels.
pub(crate) fn initial_record(found: &Inspection, new_pod: &Labels) -> Adoption {
    let leader = found.leader();
    let method = match found.servers.len() {
        _ if !leader.is_standalone && leader.config.has_true_entry("reconfigEnabled") => {
            Method::Swap
        }
        1 => Method::Copy,
        _ => Method::Seats,
    };
    let selectors = found.servers.iter().map(workload_selector);
    let metadata = leader
        .workload
        .as_ref()
        .map_or(&Value::Null, |(_, it)| &it["metadata"]);
    let overlaps = |budget: &&PodDisruptionBudget| {
        let selector = budget.spec.as_ref().and_then(|it| it.selector.as_ref());
        selector.is_some()
            && [new_pod, &leader.labels()]
                .iter()
                .all(|it| selectors::selects(selector, it))
    };
    // That operator finds its StatefulSet by name, even without an owner reference.
    let is_of_pravega = leader
        .labels()
        .get("kind")
        .is_some_and(|it| it == "ZookeeperMember");
    let [snapshots, logs] = leader.data_places();
    let source = Source {
        name: found.name.clone(),
        labels: selectors
            .reduce(|all, one| {
                all.into_iter()
                    .filter(|(key, value)| one.get(key) == Some(value))
                    .collect()
            })
            .unwrap_or_default(),
        servers: found
            .servers
            .iter()
            .filter_map(|it| Some((it.id()?, server(leader, it))))
            .collect(),
        services: selecting_services(found)
            .filter(|(_, it)| is_inherited(it))
            .collect(),
        claims: found
            .servers
            .iter()
            .flat_map(InspectedServer::data_places)
            .flatten()
            .map(|it| it.claim)
            .collect(),
        overlapping_budgets: found
            .objects
            .budgets
            .iter()
            .filter(overlaps)
            .filter_map(|it| it.metadata.name.clone())
            .collect(),
        helm_release: metadata["annotations"][HELM_RELEASE]
            .as_str()
            .map(str::to_owned),
        owner: owner(&metadata["ownerReferences"])
            .or_else(|| is_of_pravega.then(|| Owner::pravega(&found.name))),
        disk: snapshots
            .zip(logs)
            .filter(|_| method == Method::Copy)
            .map(|(snapshots, logs)| SourceDisk {
                snapshots,
                logs,
                user: leader.config.user,
            }),
    };
    let quorum_sasl =
        method != Method::Copy && leader.config.has_true_entry("quorum.auth.enableSasl");
    // After a swap, the names lead to the new servers before any old one stops.
    let pins_names = method != Method::Swap
        && source.headless_service().is_some()
        && !found.servers.iter().any(binds_by_dns);
    Adoption {
        method,
        quorum_sasl,
        pod_names: pins_names.then_some(PodNames::Unpinned),
        node: leader.facts.node.clone().filter(|_| method == Method::Copy),
        source,
        ..Adoption::default()
    }
}

/// Whether a server asks DNS for the address to listen on, so that it could not restart while its
/// name is pinned. A pod's `/etc/hosts` has only its bare and its fully qualified name.
fn binds_by_dns(server: &InspectedServer) -> bool {
    let hostname = server
        .pod
        .spec
        .as_ref()
        .and_then(|it| it.hostname.as_deref());
    let is_from_dns = |host: &str| {
        host.split_once('.')
            .is_some_and(|(first, _)| Some(first) == hostname)
            && (!host.contains(".svc.") || host.ends_with('.'))
    };
    let members = server.config.members().unwrap_or_default();
    !server.is_standalone
        && !server.config.has_true_entry("quorumListenOnAllIPs")
        && members.servers.values().any(|it| is_from_dns(&it.host))
}

/// Returns the labels by which the workload selects its pods, or all labels of a bare pod.
fn workload_selector(server: &InspectedServer) -> Labels {
    match &server.workload {
        Some((_, object)) => {
            serde_json::from_value(object["spec"]["selector"]["matchLabels"].clone())
                .unwrap_or_default()
        }
        None => server.labels(),
    }
}

fn server(leader: &InspectedServer, server: &InspectedServer) -> SourceServer {
    let (mut selector, mut index) = (workload_selector(server), 0);
    if let Some((SourceWorkload::StatefulSet(_), set)) = &server.workload {
        selector = [(POD_NAME.to_owned(), server.facts.name.clone())].into();
        let ordinal: Option<i64> = server
            .facts
            .name
            .rsplit('-')
            .next()
            .and_then(|it| it.parse().ok());
        index = ordinal.unwrap_or(0) - set["spec"]["ordinals"]["start"].as_i64().unwrap_or(0);
    }
    let members = leader.config.members().unwrap_or_default();
    SourceServer {
        selector,
        workload: server.workload.as_ref().map(|(it, _)| it.clone()),
        index,
        hostname: server.pod.spec.as_ref().and_then(|it| it.hostname.clone()),
        is_observer: members
            .observers()
            .any(|(id, _)| server.id() == Some(id.get())),
    }
}

/// Returns the Services that select a server, other than those that the plugin created.
pub(crate) fn selecting_services(
    found: &Inspection,
) -> impl Iterator<Item = (String, SourceService)> {
    let describe = |service: &Service| {
        let spec = service.spec.as_ref()?;
        let selector = spec.selector.as_ref()?;
        let selected: Vec<&InspectedServer> = found
            .servers
            .iter()
            .filter(|it| selectors::service_selects(selector, &it.labels()))
            .collect();
        let declared = selected.first()?.container()?.ports.iter().flatten();
        let target = |port: &ServicePort| match &port.target_port {
            Some(IntOrString::String(name)) => declared
                .clone()
                .find(|it| it.name.as_ref() == Some(name))
                .map(|it| it.container_port),
            Some(IntOrString::Int(number)) => Some(*number),
            None => Some(port.port),
        };
        Some((
            service.metadata.name.clone()?,
            SourceService {
                is_headless: object_fields::cluster_ip(service).is_none(),
                servers: selected.iter().filter_map(|it| it.id()).collect(),
                targets: spec
                    .ports
                    .iter()
                    .flatten()
                    .filter_map(|it| Some((it.port, target(it)?)))
                    .collect(),
            },
        ))
    };
    found
        .objects
        .services
        .iter()
        .filter(|it| {
            object_fields::label(&it.metadata, labels::MANAGED_BY) != Some(labels::MANAGER)
        })
        .filter_map(describe)
}

/// A headless Service leads to every port of a pod, whichever it declares.
fn is_inherited(service: &SourceService) -> bool {
    service.is_headless || service.has_client_port() || service.has_quorum_port()
}

/// Returns the controlling owner, or else the first.
fn owner(references: &Value) -> Option<Owner> {
    let reference = references
        .as_array()?
        .iter()
        .min_by_key(|it| it["controller"] != true)?;
    let field = |name: &str| reference[name].as_str().map(str::to_owned);
    Some(Owner {
        api_version: field("apiVersion")?,
        kind: field("kind")?,
        name: field("name")?,
    })
}
