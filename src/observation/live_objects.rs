//! Collects the facts about StatefulSets, claims, mounts and disruption budgets that
//! `ensemble::assumptions` tests, and the objects that only look like the ensemble's.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::EnsembleName;
use crate::ensemble::ObjectRef;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::observed::live_objects::ClaimBinding;
use crate::ensemble::observed::live_objects::LiveObjects;
use crate::ensemble::observed::live_objects::OtherBudget;
use crate::ensemble::selectors;
use crate::manifest::services::selects;
use crate::observation::object_lists::ObjectLists;
use crate::observation::object_summary::Metadata;
use crate::observation::object_summary::Summary;

/// The labels that the StatefulSet controller gives to every pod of a server.
const CONTROLLER_LABELS: [&str; 2] = [
    "statefulset.kubernetes.io/pod-name",
    "apps.kubernetes.io/pod-index",
];

pub(crate) fn collect(
    listed: &ObjectLists,
    name: &EnsembleName,
    is_labelled: &dyn Fn(&Metadata) -> bool,
) -> LiveObjects {
    let server = |it: &Metadata| {
        name.server_of(it.kind, &it.name)
            .filter(|_| is_labelled(it))
    };
    let sets = listed.stateful_sets.iter().map(|it| &it.meta);
    let claims = listed.claims.iter().filter(|it| is_labelled(&it.meta));
    let owned = claims.clone().filter(|it| !it.fact.owners.is_empty());
    let mut objects = LiveObjects {
        sets: sets
            .filter_map(|it| Some((server(it)?, it.set_spec.as_deref()?.clone())))
            .collect(),
        claims: claims
            .map(|it| {
                let (volume, created) = (it.fact.volume.clone(), it.meta.created);
                (
                    it.meta.name.clone(),
                    ClaimBinding {
                        volume,
                        created,
                        facts: it.fact.facts.clone(),
                        voters: it.fact.voters.clone(),
                    },
                )
            })
            .collect(),
        claim_owners: owned
            .map(|it| (it.meta.name.clone(), it.fact.owners.clone()))
            .collect(),
        lookalikes: lookalikes(listed, name, is_labelled),
        ..LiveObjects::default()
    };
    for (id, pod) in listed
        .pods
        .iter()
        .filter_map(|it| Some((server(&it.meta)?, &it.fact)))
    {
        objects.mounts.insert(id, pod.mount.clone());
        objects.pod_labels.insert(id, pod.labels.clone());
        objects.tolerations.extend_from_slice(&pod.tolerations);
        let selects_pod = |selector: &Labels| selects(selector, &pod.labels);
        let Some(set) = objects.sets.get(&id) else {
            continue;
        };
        let mut next = pod.labels.clone();
        next.retain(|key, _| CONTROLLER_LABELS.contains(&key.as_str()));
        next.extend(set.pod_labels.clone());
        let needed = [name.client_service(), name.peer_service(id)];
        let mut services = listed
            .services
            .iter()
            .filter(|it| needed.contains(&it.meta.name));
        let lost = services
            .find(|it| selects_pod(&it.fact.selector) && !selects(&it.fact.selector, &next));
        objects
            .deselecting_services
            .extend(lost.map(|it| (id, it.meta.name.clone())));
    }
    let mounts = objects
        .mounts
        .values()
        .chain(objects.sets.values().map(|it| &it.mount));
    for claim in mounts.filter_map(|it| it.claim.as_deref()) {
        objects
            .lookalikes
            .retain(|it| it.strip_prefix("persistentvolumeclaim/") != Some(claim));
    }
    add_budgets(&mut objects, listed, name, &server);
    objects
}

/// A server without a pod counts with the labels of its next one.
fn add_budgets(
    objects: &mut LiveObjects,
    listed: &ObjectLists,
    name: &EnsembleName,
    server: &dyn Fn(&Metadata) -> Option<ServerId>,
) {
    let sets = listed.stateful_sets.iter().map(|it| &it.meta);
    let templates = sets.filter_map(|it| Some((it, &it.set_spec.as_ref()?.pod_labels)));
    let pods: BTreeMap<ServerId, (&Metadata, &Labels)> = templates
        .chain(listed.pods.iter().map(|it| (&it.meta, &it.fact.labels)))
        .filter_map(|it| Some((server(it.0)?, it)))
        .collect();
    for Summary { meta, fact } in &*listed.all_budgets {
        let selected = pods.iter().filter(|(_, (pod, labels))| {
            pod.namespace == meta.namespace
                && fact.selector.is_some()
                && selectors::selects(fact.selector.as_ref(), labels)
        });
        let servers: BTreeSet<ServerId> = selected.map(|(id, _)| *id).collect();
        if servers.is_empty() {
            continue;
        }
        if meta.is_managed && name.owns(meta.kind, &meta.name) {
            objects.has_own_budget = true;
        } else {
            objects.other_budgets.push(OtherBudget {
                name: meta.name.clone(),
                servers,
                max_unavailable: fact.max_unavailable,
            });
        }
    }
}

fn lookalikes(
    listed: &ObjectLists,
    name: &EnsembleName,
    is_labelled: &dyn Fn(&Metadata) -> bool,
) -> Vec<String> {
    (listed.stateful_sets.iter().map(|it| &it.meta))
        .chain(listed.claims.iter().map(|it| &it.meta))
        .chain(listed.services.iter().map(|it| &it.meta))
        .chain(listed.budgets.iter().flatten().map(|it| &it.meta))
        .chain(listed.config_maps.iter().flatten().map(|it| &it.meta))
        .filter(|it| it.is_managed && is_labelled(it) && !name.owns(it.kind, &it.name))
        .map(|it| ObjectRef::new(&it.kind.to_lowercase(), &it.name).to_string())
        .collect()
}
