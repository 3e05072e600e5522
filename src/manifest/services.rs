//! The Services: a peer and an election Service per server, and one client Service.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::core::v1::ServiceSpec;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::intent::service::ServiceType;
use crate::ensemble::security::ELECTION;
use crate::ensemble::security::NamedPort;
use crate::ensemble::security::PEER;
use crate::ensemble::selectors;

/// Builds `zk-peer-N`. It has both the peer and election ports, because a server line has only one
/// host, and the client port for clients that follow the dynamic configuration. `peer` comes first
/// because `ZK_PEER_N_SERVICE_PORT` is a Service's first port.
pub(crate) fn peer(ensemble: &Ensemble, id: ServerId) -> Service {
    server_service(
        ensemble,
        id,
        ensemble.name.peer_service(id),
        &[&[PEER, ELECTION], ensemble.security.tls.client_ports()].concat(),
    )
}

/// Builds `zk-election-N`, the convention's second Service, which defines
/// `ZK_ELECTION_N_SERVICE_PORT`.
pub(crate) fn election(ensemble: &Ensemble, id: ServerId) -> Service {
    let mut service = server_service(
        ensemble,
        id,
        ensemble.name.election_service(id),
        &[ELECTION],
    );
    // Some clusters refuse two Services with the same selector. Every server has this label.
    let selector = service
        .spec
        .get_or_insert_default()
        .selector
        .get_or_insert_default();
    selector.insert(labels::MANAGED_BY.to_owned(), labels::MANAGER.to_owned());
    service
}

/// Builds `zk-client`, which routes to all ready servers.
pub(crate) fn client(ensemble: &Ensemble) -> Service {
    let (exposure, routing) = (&ensemble.service, &ensemble.routing);
    let client_port = |named: NamedPort| ServicePort {
        node_port: routing.node_ports.get(named.0).map(|it| it.get().into()),
        ..port(named)
    };
    let mut service = service(
        ensemble,
        ensemble.name.client_service(),
        labels::versioned(ensemble),
        ServiceSpec {
            type_: Some(kind(exposure.kind).to_owned()),
            selector: Some(labels::service_selector(
                ensemble,
                labels::selector(&ensemble.name),
            )),
            ports: Some(
                ensemble
                    .security
                    .tls
                    .client_ports()
                    .iter()
                    .copied()
                    .map(client_port)
                    .collect(),
            ),
            external_traffic_policy: routing.external_traffic_policy.clone(),
            ip_family_policy: routing.ip_family_policy.clone(),
            load_balancer_source_ranges: non_empty(exposure.source_ranges.clone()),
            ..ServiceSpec::default()
        },
    );
    if !exposure.annotations.is_empty() {
        service
            .metadata
            .annotations
            .get_or_insert_default()
            .extend(exposure.annotations.clone());
    }
    service
}

/// Builds a per-server Service. It publishes unready addresses because servers must reach each
/// other to become ready.
fn server_service(ensemble: &Ensemble, id: ServerId, name: String, ports: &[NamedPort]) -> Service {
    let mut labels = labels::versioned(ensemble);
    labels.insert(labels::SERVER.to_owned(), id.to_string());
    service(
        ensemble,
        name,
        labels,
        ServiceSpec {
            type_: Some(kind(ServiceType::ClusterIp).to_owned()),
            selector: Some(labels::service_selector(
                ensemble,
                labels::server_selector(&ensemble.name, id),
            )),
            publish_not_ready_addresses: Some(true),
            ports: Some(ports.iter().copied().map(port).collect()),
            ..ServiceSpec::default()
        },
    )
}

fn service(ensemble: &Ensemble, name: String, labels: Labels, spec: ServiceSpec) -> Service {
    Service {
        metadata: labels::applied_metadata(ensemble, name, labels),
        spec: Some(spec),
        status: None,
    }
}

pub(crate) fn port((name, number): NamedPort) -> ServicePort {
    ServicePort {
        name: Some(name.to_owned()),
        port: number,
        target_port: Some(IntOrString::String(name.to_owned())),
        app_protocol: Some("tcp".to_owned()),
        protocol: Some("TCP".to_owned()),
        node_port: None,
    }
}

/// Returns the Kubernetes name of a Service type.
pub(crate) fn kind(kind: ServiceType) -> &'static str {
    match kind {
        ServiceType::ClusterIp => "ClusterIP",
        ServiceType::NodePort => "NodePort",
        ServiceType::LoadBalancer => "LoadBalancer",
    }
}

fn non_empty<T>(list: Vec<T>) -> Option<Vec<T>> {
    Some(list).filter(|list| !list.is_empty())
}

/// Whether a Service with this selector selects a pod with these labels.
pub(crate) fn selects(selector: &BTreeMap<String, String>, pod: &Labels) -> bool {
    selectors::service_selects(selector, pod)
}
