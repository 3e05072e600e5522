//! A minimal observation from pods alone, for verbs that only connect to servers and do no
//! planning.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::ConfigMap;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe;
use crate::cluster::observe::lists;
use crate::cluster::observe::lists::Scope;
use crate::cluster::observe::third_party::observe_third_party;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Intent;
use crate::ensemble::store;
use crate::observation::assemble::assemble_ensemble;
use crate::observation::assemble::ensemble_names;
use crate::observation::object_facts;
use crate::observation::object_lists::ObjectLists;
use crate::observation::object_summary::Pod;
use crate::observation::object_summary::Service;
use crate::observation::object_summary::Summary;

/// Observes an ensemble's servers and pods. Takes one request, two more in parallel for a
/// manually created ensemble, and more for a third-party one. Falls back to
/// `observe` if there are no pods. Returns `None` if there are no objects.
pub(crate) async fn observe_pods(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Option<Observed>, Fault> {
    let all = Scope {
        namespace: Some(cluster.namespace.clone()),
        ..Scope::default()
    };
    let ours = Scope {
        instance: Some(name.to_string()),
        ..all.clone()
    };
    let pods = observe::pods(cluster, &ours).await?;
    if let Some(seen) = assemble_from_pods(cluster, name, pods, Vec::new()) {
        return Ok(Some(seen));
    }
    let (pods, services) = futures::join!(observe::pods(cluster, &all), services(cluster));
    match assemble_from_pods(cluster, name, pods?, services?) {
        Some(seen) => Ok(Some(seen)),
        None => match Box::pin(observe::observe(cluster, name, ProbeOptions::nobody())).await? {
            Some(seen) => Ok(Some(seen)),
            None => Box::pin(observe_third_party(cluster, name, ProbeOptions::default())).await,
        },
    }
}

/// Returns the desired state and the UID of its ConfigMap, in one request.
pub(crate) async fn intent(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<(Intent, Option<String>), Fault> {
    let map: Option<ConfigMap> = cluster.get(&name.intent()).await?;
    let ours = map.filter(|map| object_facts::is_ours(&map.metadata, name));
    let known = |map: ConfigMap| (store::intent(Some(&map)), map.metadata.uid);
    Ok(ours.map_or((Intent::Absent, None), known))
}

/// Returns the announced change, for a user who may list ConfigMaps but not get them.
pub(crate) async fn listed_announcement(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Option<Announcement>, Fault> {
    let own = ListParams::default().labels(&format!("{}={name}", labels::INSTANCE));
    let maps: Vec<ConfigMap> = lists::list(&cluster.api(), &own).await?;
    let intent = maps
        .iter()
        .find(|it| it.metadata.name == Some(name.intent()));
    Ok(intent.and_then(store::change))
}

fn assemble_from_pods(
    cluster: &Cluster,
    name: &EnsembleName,
    pods: Vec<Summary<Pod>>,
    services: Vec<Summary<Service>>,
) -> Option<Observed> {
    let listed = ObjectLists {
        pods,
        services,
        ..ObjectLists::default()
    };
    let key = (cluster.namespace.clone(), name.to_string());
    let seen = assemble_ensemble(
        &listed,
        &cluster.namespace,
        name.clone(),
        &BTreeMap::new(),
        cluster.now(),
    );
    let is_there = seen.members.values().any(|member| member.pod.is_some());
    (ensemble_names(&listed).contains(&key) && is_there).then_some(seen)
}

/// Lists the namespace's Services. Empty if listing is forbidden.
pub(crate) async fn services(cluster: &Cluster) -> Result<Vec<Summary<Service>>, Fault> {
    match lists::list_summaries(&cluster.api(), &ListParams::default()).await {
        Err(fault) if fault.is_forbidden() => Ok(Vec::new()),
        services => services,
    }
}
