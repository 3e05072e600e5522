//! Recognises manually created ensembles that follow the naming convention. The names of the peer
//! Services identify the ensemble. Their selectors identify the servers' pods, because two
//! ensembles may use the same pod labels.

use crate::ensemble::Observed;
use crate::ensemble::PeerService;
use crate::ensemble::ServerId;
use crate::manifest::services;
use crate::observation::object_lists::ObjectLists;
use crate::observation::object_summary::Metadata;
use crate::observation::object_summary::Pod;
use crate::observation::object_summary::Service;
use crate::observation::object_summary::Summary;

/// Returns the namespace and ensemble name of each peer Service without an instance label.
pub(crate) fn names(listed: &ObjectLists) -> impl Iterator<Item = (String, String)> {
    let services = listed.services.iter();
    let services = services.filter(|service| service.meta.instance.is_none());
    services.filter_map(|service| {
        let (name, _) = service.fact.peer.clone()?;
        Some((service.meta.namespace.clone(), name))
    })
}

/// The peer Services of an ensemble, by server.
pub(crate) fn services<'a>(
    seen: &Observed,
    listed: &'a ObjectLists,
) -> impl Iterator<Item = (ServerId, &'a Summary<Service>)> {
    let (namespace, name) = (seen.namespace.clone(), seen.name.clone());
    listed.services.iter().filter_map(move |service| {
        let (prefix, id) = service.fact.peer.as_ref()?;
        let is_it = is_manual_in(&service.meta, &namespace) && prefix == name.as_str();
        is_it.then_some((*id, service))
    })
}

/// A peer Service, and the pods that it selects.
pub(crate) fn peer(service: &Summary<Service>, listed: &ObjectLists) -> PeerService {
    let Summary { meta: about, fact } = service;
    let found = listed.pods.iter().filter(|pod| {
        let is_here = pod.meta.namespace == about.namespace;
        is_here && services::selects(&fact.selector, &pod.fact.labels) && is_live(&pod.fact)
    });
    PeerService {
        name: about.name.clone(),
        pods: found.map(|pod| pod.meta.name.clone()).collect(),
        lacks: missing_election_port(service, listed),
        selector: fact.selector.clone(),
    }
}

/// Returns the election Service's port if the same server's peer Service lacks it.
fn missing_election_port(peer: &Summary<Service>, listed: &ObjectLists) -> Option<i32> {
    let name = peer.meta.name.replace("-peer-", "-election-");
    let mut services = listed.services.iter();
    let election =
        services.find(|it| it.meta.name == name && it.meta.namespace == peer.meta.namespace)?;
    let wanted = *election.fact.ports.first()?;
    (!peer.fact.ports.contains(&wanted)).then_some(wanted)
}

/// Returns the id of the server that a pod runs. A pod with an instance label belongs to that
/// instance and is ignored.
pub(crate) fn server(seen: &Observed, pod: &Summary<Pod>) -> Option<ServerId> {
    if !is_manual_in(&pod.meta, &seen.namespace) {
        return None;
    }
    let labelled = pod.meta.server;
    let is = |id: ServerId, service: &PeerService| {
        if service.selector.is_empty() {
            labelled == Some(id)
        } else {
            labelled.is_none_or(|label| label == id)
                && services::selects(&service.selector, &pod.fact.labels)
        }
    };
    let mut members = seen.members.values();
    let found = members.find(|member| {
        let service = member.peer_service.as_ref();
        service.is_some_and(|service| is(member.id, service))
    });
    found.map(|member| member.id)
}

/// Whether a pod has neither terminated nor been marked for deletion.
fn is_live(pod: &Pod) -> bool {
    !pod.facts.deleting && !pod.facts.is_terminated()
}

fn is_manual_in(about: &Metadata, namespace: &str) -> bool {
    about.instance.is_none() && about.namespace == namespace
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn listed(
        pods: &[serde_json::Value],
        selector: &serde_json::Value,
    ) -> (ObjectLists, Summary<Service>) {
        let pods = pods.iter().enumerate();
        let pod = |(n, labels): (usize, &serde_json::Value)| json!({"metadata": {"name": format!("p{n}"), "namespace": "d", "labels": labels}});
        let pods = pods.map(|pod_of| serde_json::from_value(pod(pod_of)).unwrap());
        let service = json!({"metadata": {"name": "zk-peer-1", "namespace": "d"}, "spec": {"selector": selector}});
        let service: Summary<Service> = serde_json::from_value(service).unwrap();
        let listed = ObjectLists {
            pods: pods.collect(),
            services: vec![service.clone()],
            ..ObjectLists::default()
        };
        (listed, service)
    }

    #[test]
    fn a_service_selects_matching_pods() {
        let labels = json!({"name": "zookeeper-pod", "server": "1"});
        let other = json!({"name": "zookeeper-pod", "server": "2"});
        let (listed, service) = listed(&[labels.clone(), other, labels.clone()], &labels);
        let peer = peer(&service, &listed);
        assert_eq!(peer.pods, ["p0", "p2"]);
        assert_eq!(peer.query(), "name=zookeeper-pod,server=1");
        assert_eq!(
            names(&listed).collect::<Vec<_>>(),
            [("d".to_owned(), "zk".to_owned())]
        );
    }

    #[test]
    fn without_a_selector_it_finds_nobody() {
        let (listed, service) = listed(&[json!({"server": "1"})], &json!(null));
        assert_eq!(peer(&service, &listed).pods, [""; 0]);
    }
}
