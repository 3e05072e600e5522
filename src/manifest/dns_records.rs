//! The DNS records of a headless Service, as an EndpointSlice for CoreDNS and as Endpoints for kube-dns.

use k8s_openapi::api::core::v1 as core;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::discovery::v1::Endpoint;
use k8s_openapi::api::discovery::v1::EndpointConditions;
use k8s_openapi::api::discovery::v1::EndpointPort;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;

use crate::ensemble::intent::labels;

/// The label by which an EndpointSlice names its Service.
pub(crate) const SERVICE_NAME: &str = "kubernetes.io/service-name";

/// The label by which an EndpointSlice names its writer.
pub(crate) const SLICE_MANAGER: &str = "endpointslice.kubernetes.io/managed-by";

/// The label that keeps Kubernetes from copying Endpoints to an EndpointSlice.
pub(crate) const SKIP_MIRROR: &str = "endpointslice.kubernetes.io/skip-mirror";

/// The label that keeps an object out of Velero's backups. The records hold a cluster IP, so in a
/// copy of the namespace they would lead to the original.
pub(crate) const SKIP_BACKUP: &str = "velero.io/exclude-from-backup";

/// A pod's name in a headless Service, if it has one, and its address.
pub(crate) type DnsRecord = (Option<String>, String);

pub(crate) fn slice_name(service: &str) -> String {
    format!("{service}-{}", labels::MANAGER)
}

/// Builds the EndpointSlice that adds DNS records to a headless Service. It is deleted with that Service.
pub(crate) fn endpoint_slice(service: &Service, records: &[DnsRecord]) -> EndpointSlice {
    let name = service.metadata.name.clone().unwrap_or_default();
    let slice_labels = [
        (SERVICE_NAME, name.as_str()),
        (SLICE_MANAGER, labels::MANAGER),
        (SKIP_BACKUP, "true"),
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

/// Builds the Endpoints with the same records. Kubernetes overwrites them while the Service has a
/// selector, and deletes them with the Service.
pub(crate) fn endpoints(service: &Service, records: &[DnsRecord]) -> core::Endpoints {
    let address = |(hostname, ip): &DnsRecord| core::EndpointAddress {
        hostname: hostname.clone(),
        ip: ip.clone(),
        ..core::EndpointAddress::default()
    };
    let port = |it: &ServicePort| core::EndpointPort {
        name: it.name.clone(),
        port: it.port,
        protocol: it.protocol.clone(),
        app_protocol: None,
    };
    let ports = service.spec.iter().flat_map(|it| it.ports.iter().flatten());
    core::Endpoints {
        metadata: labels::metadata(
            service.metadata.name.clone().unwrap_or_default(),
            [SKIP_MIRROR, SKIP_BACKUP]
                .map(|it| (it.to_owned(), "true".to_owned()))
                .into(),
        ),
        subsets: Some(vec![core::EndpointSubset {
            addresses: Some(records.iter().map(address).collect()),
            ports: Some(ports.map(port).collect()),
            not_ready_addresses: None,
        }]),
    }
}
