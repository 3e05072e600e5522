//! Assembles the observation of one ensemble from object lists and probe results.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::ConfigMap;

use crate::ensemble::EnsembleName;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::log_lines;
use crate::ensemble::observed;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::Probe;
use crate::ensemble::store;
use crate::manifest::peer_address_config_map;
use crate::manifest::scheduled_backup_objects;
use crate::observation::copied_namespace;
use crate::observation::drift;
use crate::observation::drift::budget_misses_pods;
use crate::observation::live_objects;
use crate::observation::manual_ensembles;
use crate::observation::object_facts;
use crate::observation::object_lists::ObjectLists;
use crate::observation::object_summary::Metadata;
use crate::observation::object_summary::Summary;
use crate::observation::relabelled;
use crate::observation::service_routes;

/// Returns the namespace and name of each ensemble in the lists. The name is the instance label or,
/// for a manually created ensemble, the prefix of its peer Services.
pub(crate) fn ensemble_names(listed: &ObjectLists) -> BTreeSet<(String, String)> {
    let sets = listed.stateful_sets.iter().map(|set| &set.meta);
    let pods = listed.pods.iter().map(|pod| &pod.meta);
    let intents = listed.config_maps.iter().flatten().filter(|map| {
        let data = map.fact.data.as_ref();
        data.is_some_and(|data| data.contains_key(store::INTENT))
    });
    let ours = sets.chain(pods).chain(intents.map(|map| &map.meta));
    let known = ours.filter_map(|about| Some((about.namespace.clone(), about.instance.clone()?)));
    known.chain(manual_ensembles::names(listed)).collect()
}

/// Builds the observation of one ensemble at the Unix time `now`.
pub(crate) fn assemble_ensemble(
    listed: &ObjectLists,
    namespace: &str,
    name: EnsembleName,
    probes: &BTreeMap<String, Probe>,
    now: i64,
) -> Observed {
    let wanted = name.clone();
    let is_labelled = |about: &Metadata| {
        about.namespace == namespace && about.instance.as_deref() == Some(wanted.as_str())
    };
    let of_it = |about: &Metadata| is_labelled(about) && wanted.owns(about.kind, &about.name);
    let maps: Option<Vec<&Summary<ConfigMap>>> = listed
        .config_maps
        .as_ref()
        .map(|maps| maps.iter().filter(|map| of_it(&map.meta)).collect());
    let named = |wanted: String| {
        let found = |map: &Summary<ConfigMap>| map.meta.name == wanted;
        let maps = maps.as_ref()?;
        Some(maps.iter().find(|it| found(it)).map(|map| &map.fact))
    };
    let budget = (listed.budgets.iter().flatten()).find(|it| of_it(&it.meta));
    let mut seen = Observed {
        intent: store::intent(named(name.intent()).flatten()),
        sealed: named(name.seal()).map_or(Fact::Unknown, |seal| Fact::Known(seal.is_some())),
        budget: (listed.budgets.as_ref()).map_or(Fact::Unknown, |_| {
            Fact::Known(budget.map(|it| it.fact.min_available))
        }),
        budget_strays: budget.is_some_and(|it| budget_misses_pods(&it.fact, listed, &name, &of_it)),
        change: named(name.intent()).flatten().and_then(store::change),
        leaving: named(name.intent())
            .flatten()
            .map_or_else(BTreeSet::new, |map| {
                object_facts::ids(&map.metadata, labels::LEAVING)
            }),
        updating: named(name.intent())
            .flatten()
            .is_some_and(store::is_updating),
        services: ids_of(&listed.services, &name, &of_it),
        routes: service_routes::for_ensemble(listed, &of_it),
        config_maps: maps.as_ref().map_or(Fact::Unknown, |maps| {
            Fact::Known(maps.iter().map(|map| map.meta.name.clone()).collect())
        }),
        addresses: maps.as_ref().map_or(Fact::Unknown, |_| {
            Fact::Known(
                named(name.addresses())
                    .flatten()
                    .map(peer_address_config_map::read),
            )
        }),
        last_backup: named(name.backup_job())
            .flatten()
            .and_then(scheduled_backup_objects::read_last_backup),
        foreign: drift::external_edits(listed, &of_it),
        strangers: drift::unexpected_pods(listed, &name, &is_labelled),
        relabelled: relabelled::objects_of(listed, &of_it),
        disks: ids_of(&listed.claims, &name, &of_it),
        remembered: listed
            .claims
            .iter()
            .any(|claim| of_it(&claim.meta) && claim.fact.has_intent),
        missing_rights: listed.missing_rights.clone(),
        ..Observed::new(name, namespace.to_owned(), now)
    };
    if listed.config_maps.is_none() && listed.stateful_sets.iter().any(|set| of_it(&set.meta)) {
        seen.intent = Intent::Unreadable("it cannot be seen".to_owned());
    }
    add_objects(&mut seen, listed, &of_it);
    if seen.is_managed() || seen.has_lost_intent() {
        seen.objects = live_objects::collect(listed, &wanted, &is_labelled);
    }
    if seen.is_managed() || listed.config_maps.is_none() {
        add_launches(&mut seen, listed, &of_it);
    }
    if seen.is_managed() {
        seen.copied_from = named(seen.name.addresses())
            .flatten()
            .and_then(copied_namespace::of_addresses);
        let retired = named(seen.name.intent())
            .flatten()
            .map(store::retired_services);
        seen.retired_services = retired.unwrap_or_default();
        seen.applied = named(seen.name.intent())
            .flatten()
            .and_then(store::applied_record)
            .map(Box::new);
        let updated = named(seen.name.intent())
            .flatten()
            .filter(|_| seen.updating);
        seen.update_progress = updated.and_then(store::update_progress);
        seen.intent_before_update =
            updated.and_then(|it| store::previous_intent(it).ok()?.map(Box::new));
    } else {
        add_manual_members(&mut seen, listed);
    }
    add_pods(&mut seen, listed, &is_labelled, probes);
    add_claims(&mut seen, listed);
    add_config_members(&mut seen);
    seen
}

/// Returns the ids of the servers that have one of these objects.
fn ids_of<T>(
    objects: &[Summary<T>],
    name: &EnsembleName,
    of_it: &dyn Fn(&Metadata) -> bool,
) -> BTreeSet<ServerId> {
    let ours = objects.iter().filter(|object| of_it(&object.meta));
    ours.filter_map(|it| name.server_of(it.meta.kind, &it.meta.name))
        .collect()
}

fn add_objects(seen: &mut Observed, listed: &ObjectLists, of_it: &dyn Fn(&Metadata) -> bool) {
    for set in listed.stateful_sets.iter().filter(|set| of_it(&set.meta)) {
        record_creation_time(seen, &set.meta);
        if let Some(id) = seen.name.server_of(set.meta.kind, &set.meta.name) {
            member(seen, id).workload = Some(set.fact.clone());
            if let Some(users) = &set.meta.template_users
                && seen.ensemble().is_some_and(|it| it.security.has_sasl())
            {
                seen.template_users.insert(id, users.clone());
            }
        }
    }
    for service in listed.services.iter().filter(|it| of_it(&it.meta)) {
        let peer = service.fact.peer.as_ref();
        let peer = peer.filter(|(prefix, _)| prefix == seen.name.as_str());
        if let Some(member) = peer.and_then(|(_, id)| seen.members.get_mut(id)) {
            member.address.clone_from(&service.fact.address);
        }
    }
}

/// A claim alone does not imply a server: it may be retained from a deleted ensemble.
fn add_claims(seen: &mut Observed, listed: &ObjectLists) {
    for id in seen.members.keys().copied().collect::<Vec<_>>() {
        let name = seen.disk_name(id);
        let mut claims = listed.claims.iter();
        let claim = claims.find(|it| it.meta.name == name && it.meta.namespace == seen.namespace);
        member(seen, id).claim = claim.map(|it| it.fact.facts.clone());
    }
}

fn add_launches(seen: &mut Observed, listed: &ObjectLists, of_it: &dyn Fn(&Metadata) -> bool) {
    let launches = &mut seen.launches;
    let sets = listed.stateful_sets.iter().map(|it| &it.meta);
    let objects = sets.chain(listed.pods.iter().map(|it| &it.meta));
    launches.by_object = objects
        .filter(|it| of_it(it))
        .filter_map(|it| Some((it.name.clone(), it.launch.as_deref()?.clone())))
        .collect();
    for map in listed
        .config_maps
        .iter()
        .flatten()
        .filter(|it| of_it(&it.meta))
    {
        if let Some(text) = map.fact.data.as_ref().and_then(|it| it.get("zoo.cfg")) {
            launches.configs.insert(map.meta.name.clone(), text.clone());
        }
        let logback = map.fact.data.as_ref().and_then(|it| it.get("logback.xml"));
        if logback.is_some_and(|it| !it.contains(log_lines::KEEPS_LINES)) {
            launches.with_earlier_logback.insert(map.meta.name.clone());
        }
    }
}

/// Adds a member for each peer Service of a manually created ensemble.
fn add_manual_members(seen: &mut Observed, listed: &ObjectLists) {
    let found: Vec<_> = manual_ensembles::services(seen, listed).collect();
    for (id, service) in found {
        record_creation_time(seen, &service.meta);
        let member = member(seen, id);
        member.address.clone_from(&service.fact.address);
        member.peer_service = Some(manual_ensembles::peer(service, listed));
    }
}

fn add_pods(
    seen: &mut Observed,
    listed: &ObjectLists,
    of_it: &dyn Fn(&Metadata) -> bool,
    probes: &BTreeMap<String, Probe>,
) {
    let prefix = format!("{}-", seen.name);
    for pod in &listed.pods {
        let id = if of_it(&pod.meta) {
            pod.meta.server
        } else {
            manual_ensembles::server(seen, pod)
        };
        let Some(id) = id else {
            continue;
        };
        let facts = &pod.fact.facts;
        // Skip pods such as a `kubectl debug` copy. A finding reports them.
        if (seen.is_managed() || pod.meta.is_managed) && facts.name != seen.name.pod(id) {
            continue;
        }
        record_creation_time(seen, &pod.meta);
        if !pod.fact.requests_cpu {
            seen.pods_without_cpu.insert(facts.name.clone());
        }
        let own = seen.name.pod(id);
        let rank = |pod: &observed::Pod| (pod.name == own, rank(pod, &prefix));
        let probe = probes.get(&facts.uid);
        let member = member(seen, id);
        // A second pod with the same id is either terminating or a mistake. Prefer the live one.
        if member
            .pod
            .as_ref()
            .is_none_or(|other| rank(other) < rank(facts))
        {
            member.pod = Some(facts.clone());
            member.probe = probe.cloned().unwrap_or(Probe::NotAsked);
        }
    }
}

/// Ranks pods with the same id; the highest is taken as the server. If a manually created Service
/// selects pods of two ensembles, the name is the best guess, and a finding reports it.
fn rank(pod: &observed::Pod, prefix: &str) -> [bool; 5] {
    let named = pod.name.starts_with(prefix);
    [
        !pod.deleting,
        !pod.is_terminated(),
        named,
        pod.running,
        pod.ready,
    ]
}

/// Adds the servers that appear only in the committed member list.
fn add_config_members(seen: &mut Observed) {
    let listed: Vec<ServerId> = seen
        .committed()
        .map(|config| config.servers.keys().copied().collect())
        .unwrap_or_default();
    for id in listed {
        member(seen, id);
    }
}

fn member(seen: &mut Observed, id: ServerId) -> &mut Member {
    seen.members.entry(id).or_insert_with(|| Member::new(id))
}

fn record_creation_time(seen: &mut Observed, about: &Metadata) {
    seen.created = match (seen.created, about.created) {
        (Some(before), Some(made)) => Some(before.min(made)),
        (before, made) => before.or(made),
    };
}
