//! Finds the Services that clients use, their client ports, and the pods behind them.

pub(crate) mod third_party;

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Container;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use kube::ResourceExt as _;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::security_state::ServerSecurity;
use crate::ensemble::security::CLIENT_PORT;
use crate::ensemble::security::TLS_CLIENT;
use crate::observation::object_facts;

/// A Service through which clients reach servers.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ClientService {
    pub(crate) name: String,
    /// Whether its instance label names this ensemble or, without that label, its selector follows
    /// the convention.
    pub(crate) is_known: bool,
    /// Whether the plugin manages the Service.
    pub(crate) is_ours: bool,
    /// The client port, if the Service has one.
    pub(crate) port: Option<u16>,
    pub(crate) exposure: Exposure,
    /// Whether `port` is the TLS port of a managed ensemble.
    pub(crate) is_tls: bool,
    /// The same Service at its plaintext port, if it has one beside the TLS port.
    pub(crate) plaintext: Option<Box<Self>>,
    target: Option<IntOrString>,
    selector: BTreeMap<String, String>,
}

/// How a Service is reached from outside the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Exposure {
    /// Not exposed. Holds the Service type.
    Internal(String),
    /// Through this node port.
    NodePort(Option<u16>),
    /// Through these hosts; empty while the load balancer is pending.
    LoadBalancer(Vec<String>),
}

/// A pod behind a Service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Endpoint {
    pub(crate) pod: String,
    /// Whether the pod is ready, and so receives client traffic.
    pub(crate) ready: bool,
    /// The IP of the pod's node.
    pub(crate) host_ip: Option<String>,
    /// The server's client port in the pod.
    pub(crate) port: u16,
    /// The Secrets that the pod mounts. If there are any, the port may use TLS.
    pub(crate) secrets: Vec<String>,
    pub(crate) security: ServerSecurity,
}

/// Returns an ensemble's client Service, if it exists. Uses one list request, because users who
/// observe ensembles have permission to list Services.
pub(crate) async fn client_service(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Option<ClientService>, Fault> {
    client_service_named(cluster, &name.client_service(), name).await
}

/// Returns the Service named `service` as the ensemble's client Service, if it exists.
pub(crate) async fn client_service_named(
    cluster: &Cluster,
    service: &str,
    name: &EnsembleName,
) -> Result<Option<ClientService>, Fault> {
    let named = format!("metadata.name={service}");
    let found = lists::list(&cluster.api(), &ListParams::default().fields(&named)).await?;
    let service = |service: &Service| ClientService::new(service, name, true);
    Ok(found.first().map(service))
}

/// Returns the ensemble's peer Services by server id.
pub(crate) async fn peer_services(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<BTreeMap<ServerId, ClientService>, Fault> {
    let all: Vec<Service> = lists::list(&cluster.api(), &ListParams::default()).await?;
    let of_it = |service: &Service| match object_facts::peer_service(service) {
        Some((prefix, id)) if prefix == name.as_str() => Some(id),
        _ => None,
    };
    let found = all.iter().filter_map(|service| {
        let id = of_it(service)?;
        Some((id, ClientService::new(service, name, false)))
    });
    Ok(found.collect())
}

/// Returns the non-terminating pods that a Service selects, sorted by name.
pub(crate) async fn endpoints(
    cluster: &Cluster,
    service: &ClientService,
) -> Result<Vec<Endpoint>, Fault> {
    if service.selector.is_empty() {
        return Ok(Vec::new());
    }
    let selected = ListParams::default().labels(&labels::query(&service.selector));
    let pods: Vec<Pod> = lists::list(&cluster.api(), &selected).await?;
    let mut endpoints: Vec<Endpoint> = pods
        .iter()
        .filter(|pod| pod.metadata.deletion_timestamp.is_none())
        .map(|pod| service.endpoint(pod))
        .collect();
    endpoints.sort_by(|a, b| a.pod.cmp(&b.pod));
    Ok(endpoints)
}

impl ClientService {
    /// Prefers the TLS port of a managed ensemble. With `only_clients`, a sole port is taken as the
    /// client port regardless of its name.
    fn new(service: &Service, name: &EnsembleName, only_clients: bool) -> Self {
        let ports = service.spec.as_ref().and_then(|it| it.ports.as_deref());
        let ports = ports.unwrap_or_default();
        let at = |port| Self::at_port(service, name, port);
        match ports.iter().find(|port| is_managed_tls(port)) {
            Some(tls) if object_facts::is_ours(&service.metadata, name) => Self {
                is_tls: true,
                plaintext: client_port(ports, false).map(|port| Box::new(at(Some(port)))),
                ..at(Some(tls))
            },
            _ => at(client_port(ports, only_clients)),
        }
    }

    fn at_port(service: &Service, name: &EnsembleName, port: Option<&ServicePort>) -> Self {
        let spec = service.spec.clone().unwrap_or_default();
        let kind = spec.type_.unwrap_or_else(|| "ClusterIP".to_owned());
        let exposure = match kind.as_str() {
            "NodePort" => Exposure::NodePort(port.and_then(|port| number(port.node_port?))),
            "LoadBalancer" => Exposure::LoadBalancer(balancer_hosts(service)),
            _ => Exposure::Internal(kind),
        };
        let selector = spec.selector.unwrap_or_default();
        let convention = selector.get(labels::NAME).map(String::as_str) == Some(labels::POD);
        Self {
            name: service.name_any(),
            is_known: match object_facts::label(&service.metadata, labels::INSTANCE) {
                Some(instance) => instance == name.as_str(),
                None => convention,
            },
            is_ours: object_facts::is_ours(&service.metadata, name),
            port: port.and_then(|port| number(port.port)),
            exposure,
            is_tls: false,
            plaintext: None,
            target: port.and_then(|port| port.target_port.clone()),
            selector,
        }
    }

    fn endpoint(&self, pod: &Pod) -> Endpoint {
        let containers = pod.spec.as_ref().map(|spec| spec.containers.as_slice());
        let target = match &self.target {
            Some(IntOrString::Int(target)) => number(*target),
            Some(IntOrString::String(name)) => named_port(containers.unwrap_or_default(), name),
            None => self.port,
        };
        let facts = object_facts::pod(pod);
        Endpoint {
            pod: pod.name_any(),
            ready: facts.ready,
            security: facts.security,
            host_ip: pod
                .status
                .as_ref()
                .and_then(|status| status.host_ip.clone()),
            port: target.unwrap_or(CLIENT_PORT),
            secrets: pod
                .spec
                .as_ref()
                .map(object_facts::container_ports_and_failures::secrets)
                .unwrap_or_default(),
        }
    }
}

fn is_managed_tls(port: &ServicePort) -> bool {
    let (name, number) = TLS_CLIENT;
    port.port == number
        && matches!(&port.target_port, Some(IntOrString::String(target)) if target == name)
}

/// Picks the client port: the one named `client`, else 2181, else a non-TLS port with `client` in
/// its name.
fn client_port(ports: &[ServicePort], only_clients: bool) -> Option<&ServicePort> {
    let tcp = |port: &ServicePort| port.protocol.as_deref().is_none_or(|it| it == "TCP");
    let ports: Vec<&ServicePort> = ports.iter().filter(|it| tcp(it)).collect();
    let first = |so: &dyn Fn(&ServicePort) -> bool| ports.iter().copied().find(|port| so(port));
    let called = |port: &ServicePort, word: &str| {
        port.name.as_deref().is_some_and(|name| name.contains(word))
    };
    let secure = |port: &ServicePort| {
        ["secure", "tls", "ssl"]
            .iter()
            .any(|word| called(port, word))
    };
    let usual = |number: i32| number == i32::from(CLIENT_PORT);
    first(&|port| port.name.as_deref() == Some("client"))
        .or_else(|| first(&|port| usual(port.port)))
        .or_else(|| {
            first(
                &|port| matches!(port.target_port, Some(IntOrString::Int(target)) if usual(target)),
            )
        })
        .or_else(|| first(&|port| called(port, "client") && !secure(port)))
        .or_else(|| match ports[..] {
            [port] if only_clients => Some(port),
            _ => None,
        })
}

fn balancer_hosts(service: &Service) -> Vec<String> {
    let status = service.status.clone().unwrap_or_default();
    let balancer = status.load_balancer.unwrap_or_default();
    let ingress = balancer.ingress.unwrap_or_default().into_iter();
    let mut hosts: Vec<String> = ingress
        .filter_map(|point| point.ip.or(point.hostname))
        .collect();
    hosts.sort();
    hosts.dedup();
    hosts
}

/// Resolves a named container port.
fn named_port(containers: &[Container], name: &str) -> Option<u16> {
    let ports = containers
        .iter()
        .flat_map(|container| container.ports.iter().flatten());
    let mut found = ports.filter(|port| port.name.as_deref() == Some(name));
    number(found.next()?.container_port)
}

fn number(port: i32) -> Option<u16> {
    u16::try_from(port).ok()
}

#[cfg(test)]
mod tests;
