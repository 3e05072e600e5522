//! Finds the client Service of a third-party ensemble, which no name or label identifies.

use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Service;
use kube::ResourceExt as _;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists;
use crate::ensemble::Observed;
use crate::ensemble::adoption::ADOPTING;
use crate::manifest::services::selects;
use crate::observation::object_facts;
use crate::tools::cluster::client_services::ClientService;

/// Returns a Service that selects a server's pod and targets its client port. Prefers one with
/// a cluster IP, and falls back to a headless one if `or_headless` is set.
pub(crate) async fn third_party_service(
    cluster: &Cluster,
    seen: &Observed,
    or_headless: bool,
) -> Result<Option<ClientService>, Fault> {
    let pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    let Some(first) = pods.clone().next() else {
        return Ok(None);
    };
    let named = ListParams::default().fields(&format!("metadata.name={}", first.name));
    let Some(pod) = lists::list::<Pod>(&cluster.api(), &named).await?.pop() else {
        return Ok(None);
    };
    let mut all: Vec<Service> = lists::list(&cluster.api(), &ListParams::default()).await?;
    all.retain(|service| {
        let selector = service.spec.as_ref().and_then(|it| it.selector.as_ref());
        selector.is_some_and(|selector| selects(selector, pod.labels()))
    });
    // The peer Services of an adoption select these pods only for a while.
    all.retain(|service| !service.labels().contains_key(ADOPTING));
    all.sort_by_key(|service| service.name_any().len());
    let (addressed, headless): (Vec<&Service>, Vec<&Service>) = all
        .iter()
        .partition(|it| object_facts::cluster_ip(it).is_some());
    // The ports at which servers answered come first.
    let answering = seen.serving().filter_map(|(it, _)| it.pod.as_ref());
    let served = answering.chain(pods).filter_map(|it| it.client_port);
    let served: Vec<u16> = served.collect();
    let leads = |it: &ClientService| served.contains(&it.endpoint(&pod).port);
    // Prefer a Service with a recognisable client port to one that merely targets a port on
    // which the server responds.
    let best = |services: &[&Service]| {
        let new = |it: &Service, is_only| ClientService::new(it, &seen.name, is_only);
        let named = services.iter().map(|it| new(it, false));
        let ports = services.iter().copied().flat_map(by_port);
        let leading = ports.map(|it| new(&it, true)).filter(leads);
        named.chain(leading).find(|it| it.port.is_some())
    };
    // The name of a headless Service resolves to the pods, so clients use the pod's port, whether the Service lists it or not.
    let direct = || {
        let (service, port) = match best(&headless) {
            Some(service) => (service.clone(), service.endpoint(&pod).port),
            None => (
                ClientService::new(headless.first()?, &seen.name, false),
                *served.first()?,
            ),
        };
        Some(ClientService {
            port: Some(port),
            target: None,
            ..service
        })
    };
    Ok(best(&addressed).or_else(|| direct().filter(|_| or_headless)))
}

/// Returns one single-port copy of the Service for each of its ports.
fn by_port(service: &Service) -> impl Iterator<Item = Service> {
    let ports = service.spec.iter().flat_map(|it| it.ports.iter().flatten());
    ports.map(|port| {
        let mut single = service.clone();
        single.spec.get_or_insert_default().ports = Some(vec![port.clone()]);
        single
    })
}
