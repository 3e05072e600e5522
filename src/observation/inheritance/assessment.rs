//! Decides where the inherited names lead, and whether the source has stayed stopped. Pure.

use std::collections::BTreeSet;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::NetworkPolicy;

use crate::ensemble::Ensemble;
use crate::ensemble::adoption::ADOPTED_BY;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::SCHEDULING_GATE;
use crate::ensemble::adoption::source::Source;
use crate::ensemble::adoption::source::SourceWorkload;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::object_fields::object_name;
use crate::ensemble::observed::inheritance::Inheritance;
use crate::ensemble::observed::inheritance::InheritedRoute;
use crate::ensemble::security::CLIENT;
use crate::ensemble::selectors::selects;
use crate::manifest::dns_records::SKIP_BACKUP;
use crate::manifest::dns_records::slice_name;
use crate::manifest::pod::ensemble_pod_labels;
use crate::manifest::services;
use crate::observation::inheritance::record::Remains;
use crate::observation::inheritance::record::adopter;
use crate::observation::inheritance::record::pod_labels;
use crate::observation::inheritance::record::ports;
use crate::observation::inheritance::record::selector;
use crate::observation::inheritance::record::targets_client_port;
use crate::observation::network_policies::egress_policy_for_only;
use crate::observation::object_facts;

pub(crate) fn assess(
    ensemble: &Ensemble,
    record: Adoption,
    remains: &Remains,
    running: &BTreeSet<u8>,
) -> Inheritance {
    let (name, source) = (ensemble.name.as_str(), &record.source);
    // No tool of the source deletes the plugin's own Service, so a user has deleted them by label.
    // The source's names are then free for another ensemble.
    let is_presumed_retired = !source.services.is_empty()
        && ensemble
            .adoption_record()
            .source
            .headless_service()
            .is_some()
        && remains.services.iter().all(|it| adopter(it) != Some(name))
        && remains.retired.values().all(|it| *it);
    let is_retired = is_presumed_retired || source.services.is_empty();
    let watched = source.services.keys().filter(|_| !is_retired);
    let is_of_source = |it: &&StatefulSet| {
        source
            .workloads()
            .contains(&SourceWorkload::StatefulSet(object_name(&it.metadata)))
    };
    let (sets, unrelated): (Vec<&StatefulSet>, Vec<&StatefulSet>) = remains
        .sets
        .iter()
        .filter(is_of_source)
        .partition(|it| adopter(*it).map_or(!is_retired, |it| it == name));
    let owns_pods = !sets.is_empty() || !is_retired && unrelated.is_empty();

    let new_sets = sets.iter().filter(|it| adopter(**it).is_none());
    let new_services = watched
        .clone()
        .filter(|it| remains.service(it).is_some_and(|it| adopter(it).is_none()));
    // The Role of `status` cannot read Deployments, so one that runs a pod may lack the label.
    let deployments = running.iter().filter(|_| owns_pods).filter_map(|id| {
        match source.servers.get(id)?.workload.as_ref()? {
            SourceWorkload::Deployment(name) => Some(format!("deployment/{name}")),
            SourceWorkload::StatefulSet(_) => None,
        }
    });
    let template = sets.iter().find_map(|it| pod_labels(it));
    let policies: &[NetworkPolicy] = if owns_pods { &remains.policies } else { &[] };
    Inheritance {
        adopter: ensemble.name.clone(),
        copyable_records: watched
            .clone()
            .filter(|it| has_copyable_records(remains, it))
            .cloned()
            .collect(),
        routes: watched
            .map(|it| (it.clone(), route(ensemble, source, it, remains)))
            .collect(),
        is_source_started: owns_pods && !running.is_empty()
            || sets.iter().any(|it| starts_pods(it)),
        recreated: new_sets
            .map(|it| format!("statefulset/{}", object_name(&it.metadata)))
            .chain(deployments)
            .chain(new_services.map(|it| format!("service/{it}")))
            .collect(),
        egress_policies: stale_egress(
            policies,
            template.unwrap_or(&source.labels),
            &ensemble_pod_labels(ensemble),
        ),
        is_presumed_retired,
        has_orphaned_alias: ensemble.adoption.is_none()
            && remains.retired.is_empty()
            && source.headless_service().is_none()
            && remains
                .service(&ensemble.name.inherited_service())
                .is_some(),
        notes: notes(source, remains),
        record,
    }
}

fn route(ensemble: &Ensemble, source: &Source, name: &str, remains: &Remains) -> InheritedRoute {
    let (Some(service), Some(live)) = (source.services.get(name), remains.service(name)) else {
        return InheritedRoute::Deleted;
    };
    let opens = |service: &Service, port: i32| {
        ports(service).any(|it| it.port == port && targets_client_port(it))
    };
    let works = if service.is_headless {
        let alias = remains.service(&ensemble.name.inherited_service());
        let alias = alias.filter(|it| selects_servers(ensemble, it) && opens(it, CLIENT.1));
        let (address, records) = (
            alias.and_then(object_facts::cluster_ip),
            remains.records(name),
        );
        let mut servers = service
            .servers
            .iter()
            .filter_map(|id| source.servers.get(id));
        let is_published = remains.slices.is_none()
            || servers.all(|server| {
                records.iter().any(|it| {
                    (server.hostname.is_none() || it.hostname == server.hostname)
                        && it.addresses.first() == address.as_ref()
                })
            });
        let selector = selector(live);
        address.is_some()
            && is_published
            && (selector.is_empty() && has_endpoints(remains, name, address.as_ref())
                || selector.contains_key(ADOPTED_BY))
    } else {
        let mut targets = service.targets.iter();
        selects_servers(ensemble, live)
            && targets.all(|(port, target)| *target != CLIENT.1 || opens(live, *port))
    };
    if works {
        InheritedRoute::ClientPort
    } else {
        InheritedRoute::Elsewhere
    }
}

/// Whether the Endpoints, which kube-dns reads, have only this address or could not be read.
fn has_endpoints(remains: &Remains, service: &str, address: Option<&String>) -> bool {
    remains.endpoints.as_ref().is_none_or(|all| {
        let own = all.iter().filter(|it| object_name(&it.metadata) == service);
        let subsets = own.flat_map(|it| it.subsets.iter().flatten());
        let mut found = subsets
            .flat_map(|it| it.addresses.iter().flatten())
            .peekable();
        found.peek().is_some() && found.all(|it| Some(&it.ip) == address)
    })
}

/// Earlier releases did not exclude the records from backups.
fn has_copyable_records(remains: &Remains, service: &str) -> bool {
    let slices = remains.slices.iter().flatten().map(|it| &it.metadata);
    let endpoints = remains.endpoints.iter().flatten().map(|it| &it.metadata);
    slices
        .filter(|it| object_name(it) == slice_name(service))
        .chain(endpoints.filter(|it| object_name(it) == service))
        .any(|it| object_facts::label(it, SKIP_BACKUP).is_none())
}

fn notes(source: &Source, remains: &Remains) -> Vec<&'static str> {
    let Some(live) = source.headless_service().and_then(|it| remains.service(it)) else {
        return Vec::new();
    };
    let unread = (remains.slices.is_none() || remains.endpoints.is_none()).then_some(
        "the addresses of the inherited pod names are unknown without the rights to list \
         endpointslices.discovery.k8s.io and endpoints",
    );
    let unpublished = selector(live).contains_key(ADOPTED_BY).then_some(
        "the inherited pod names have no Endpoints, so kube-dns cannot resolve them, although \
         CoreDNS can; to add those, run `adopt` again with the Role of `rbac adopt`",
    );
    unread.into_iter().chain(unpublished).collect()
}

/// Whether the Service selects this ensemble's pods, and no others.
fn selects_servers(ensemble: &Ensemble, service: &Service) -> bool {
    let selector = selector(service);
    services::selects(&selector, &ensemble_pod_labels(ensemble))
        && services::selects(&labels::selector(&ensemble.name), &selector)
}

fn starts_pods(set: &StatefulSet) -> bool {
    set.spec.as_ref().is_some_and(|spec| {
        let mut gates = spec
            .template
            .spec
            .iter()
            .flat_map(|it| it.scheduling_gates.iter().flatten());
        spec.replicas != Some(0) && gates.all(|it| it.name != SCHEDULING_GATE)
    })
}

/// Policies add up, so each is judged together with the others that select the same clients.
pub(crate) fn stale_egress(policies: &[NetworkPolicy], old: &Labels, new: &Labels) -> Vec<String> {
    let stale = |policy: &NetworkPolicy| {
        egress_policy_for_only(std::slice::from_ref(policy), old, new)?;
        let mut combined = policy.clone();
        let spec = combined.spec.as_mut()?;
        let clients = spec
            .pod_selector
            .clone()
            .and_then(|it| it.match_labels)
            .unwrap_or_default();
        let all = policies.iter().filter_map(|it| it.spec.as_ref());
        let covering = all.filter(|it| {
            it.pod_selector == spec.pod_selector || selects(it.pod_selector.as_ref(), &clients)
        });
        spec.egress = Some(
            covering
                .filter_map(|it| it.egress.clone())
                .flatten()
                .collect(),
        );
        egress_policy_for_only(&[combined], old, new)
    };
    policies.iter().filter_map(stale).collect()
}
