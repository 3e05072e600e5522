//! Leads the source's Services and pod names to the new servers.
//!
//! In the end, the names lead only to the client port. An old server that could reach the quorum
//! ports would join with the id of a new one, and acknowledge writes in its name.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::core::v1::ServiceSpec;
use k8s_openapi::api::discovery::v1::Endpoint;
use k8s_openapi::api::discovery::v1::EndpointConditions;
use k8s_openapi::api::discovery::v1::EndpointPort;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use serde_json::Value;
use serde_json::json;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::adoption::ADOPTED_BY;
use crate::ensemble::adoption::ADOPTING;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::source::SourceService;
use crate::ensemble::intent::labels;
use crate::ensemble::security::CLIENT;
use crate::ensemble::security::ELECTION;
use crate::ensemble::security::NamedPort;
use crate::ensemble::security::PEER;
use crate::manifest::services;

/// A port name that no pod has, so a Service port with this target has no endpoints.
const NO_PORT: &str = "closed";

/// A pod's name in a headless Service, if it has one, and its address.
pub(crate) type DnsRecord = (Option<String>, String);

/// Builds the Service whose address the old pod names get. It lacks the ensemble's labels, so that
/// this address survives `delete` and `create`.
pub(crate) fn alias_service(ensemble: &Ensemble) -> Service {
    let name = &ensemble.name;
    Service {
        metadata: labels::applied_metadata(
            ensemble,
            name.inherited_service(),
            [(ADOPTED_BY.to_owned(), name.to_string())].into(),
        ),
        spec: Some(ServiceSpec {
            selector: Some(labels::selector(name)),
            ports: Some(vec![services::port(CLIENT)]),
            ..ServiceSpec::default()
        }),
        status: None,
    }
}

/// Returns the merge patch for one of the source's Services, or `None` while it stays as it is.
pub(crate) fn service_patch(
    name: &EnsembleName,
    adoption: &Adoption,
    service: &SourceService,
    live: &Service,
) -> Option<Value> {
    if service.is_headless {
        // Without a selector, its last endpoints would stay. No pod has this label.
        return adoption
            .has_moved_names()
            .then(|| json!({"spec": {"selector": {ADOPTED_BY: name}}}));
    }
    let is_final = adoption.has_moved_names() || adoption.clients_moved && service.is_shared();
    let pods = match service.only_server() {
        _ if is_final => labels::selector(name),
        Some(id) if adoption.seats.contains(&id) => {
            labels::server_selector(name, ServerId::any(id))
        }
        _ => return None,
    };
    let spec = live.spec.clone().unwrap_or_default();
    let selector = replaced_selector(live, pods);
    let open: &[NamedPort] = if is_final {
        &[CLIENT]
    } else {
        &[CLIENT, PEER, ELECTION]
    };
    let retarget = |port: ServicePort| {
        let target = open
            .iter()
            .find(|(_, number)| service.targets.get(&port.port) == Some(number));
        ServicePort {
            target_port: Some(IntOrString::String(
                target.map_or(NO_PORT, |(name, _)| name).to_owned(),
            )),
            ..port
        }
    };
    let ports: Vec<ServicePort> = spec.ports.into_iter().flatten().map(retarget).collect();
    Some(
        json!({"spec": {"selector": selector, "ports": ports, "publishNotReadyAddresses": !is_final}}),
    )
}

/// Returns the patch with which a shared Service selects the old and new pods that have the label
/// `ADOPTING`. Their ports may have different names.
pub(crate) fn mixed_service_patch(
    adoption: &Adoption,
    service: &SourceService,
    live: &Service,
) -> Value {
    let selector = replaced_selector(
        live,
        [(ADOPTING.to_owned(), adoption.source.name.clone())].into(),
    );
    let retarget = |port: &ServicePort| {
        let target = if service.targets.get(&port.port) == Some(&CLIENT.1) {
            IntOrString::Int(CLIENT.1)
        } else {
            IntOrString::String(NO_PORT.to_owned())
        };
        ServicePort {
            target_port: Some(target),
            ..port.clone()
        }
    };
    let ports: Vec<ServicePort> = live
        .spec
        .iter()
        .flat_map(|it| it.ports.iter().flatten())
        .map(retarget)
        .collect();
    json!({"spec": {"selector": selector, "ports": ports, "publishNotReadyAddresses": false}})
}

/// A merge patch removes only the keys that it sets to null.
fn replaced_selector(live: &Service, pods: labels::Labels) -> BTreeMap<String, Option<String>> {
    let removed = live
        .spec
        .iter()
        .flat_map(|it| it.selector.iter().flatten())
        .map(|(key, _)| (key.clone(), None));
    removed
        .chain(pods.into_iter().map(|(key, value)| (key, Some(value))))
        .collect()
}

/// Returns the records that the plugin adds to a headless Service, each with the name of the
/// Service whose address it has.
pub(crate) fn moved_pod_names(
    name: &EnsembleName,
    adoption: &Adoption,
    service: &SourceService,
) -> Vec<(Option<String>, String)> {
    let record = |id: &u8| {
        let target = if adoption.has_moved_names() {
            name.inherited_service()
        } else {
            name.peer_service(ServerId::any(*adoption.seats.get(id)?))
        };
        Some((adoption.source.servers.get(id)?.hostname.clone(), target))
    };
    service
        .servers
        .iter()
        .filter(|_| service.is_headless)
        .filter_map(record)
        .collect()
}

pub(crate) fn slice_name(service: &str) -> String {
    format!("{service}-{}", labels::MANAGER)
}

/// Builds the EndpointSlice that adds DNS records to a headless Service. It is deleted with that Service.
pub(crate) fn endpoint_slice(service: &Service, records: &[DnsRecord]) -> EndpointSlice {
    let name = service.metadata.name.clone().unwrap_or_default();
    let slice_labels = [
        ("kubernetes.io/service-name", name.as_str()),
        ("endpointslice.kubernetes.io/managed-by", labels::MANAGER),
    ];
    let owner = OwnerReference {
        api_version: "v1".to_owned(),
        kind: "Service".to_owned(),
        name: name.clone(),
        uid: service.metadata.uid.clone().unwrap_or_default(),
        ..OwnerReference::default()
    };
    let endpoint = |(hostname, address): &DnsRecord| Endpoint {
        addresses: vec![address.clone()],
        hostname: hostname.clone(),
        conditions: Some(EndpointConditions {
            ready: Some(true),
            ..EndpointConditions::default()
        }),
        ..Endpoint::default()
    };
    let ports = service.spec.iter().flat_map(|it| it.ports.iter().flatten());
    EndpointSlice {
        metadata: ObjectMeta {
            owner_references: Some(vec![owner]),
            ..labels::metadata(
                slice_name(&name),
                slice_labels
                    .map(|(key, value)| (key.to_owned(), value.to_owned()))
                    .into(),
            )
        },
        address_type: if records.iter().any(|(_, it)| it.contains(':')) {
            "IPv6"
        } else {
            "IPv4"
        }
        .to_owned(),
        endpoints: records.iter().map(endpoint).collect(),
        ports: Some(
            ports
                .map(|it| EndpointPort {
                    name: it.name.clone(),
                    port: Some(it.port),
                    protocol: it.protocol.clone(),
                    app_protocol: None,
                })
                .collect(),
        ),
    }
}
