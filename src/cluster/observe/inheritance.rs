//! Observes what a finished adoption has left, for the reports on the adopter and on its source.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use futures::StreamExt as _;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Service;
use kube::ResourceExt as _;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::DIAGNOSIS_CONCURRENCY;
use crate::cluster::observe::adoption::source_pods;
use crate::cluster::observe::lists;
use crate::cluster::observe::lists::Scope;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::adoption::ADOPTED_BY;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::inheritance::Inheritance;
use crate::ensemble::store;
use crate::manifest::dns_records::SKIP_MIRROR;
use crate::manifest::dns_records::SLICE_MANAGER;
use crate::observation::inheritance::assessment;
use crate::observation::inheritance::record;
use crate::observation::inheritance::record::Remains;

/// The namespace and name of each ensemble that the label of an inherited Service names.
pub(crate) type Heirs = BTreeSet<(String, String)>;

/// Finds the namespace's ensembles with inherited Services. An ensemble that was created from a
/// backup has no other trace of its adoption. Empty if the list fails.
pub(crate) async fn heirs(cluster: &Cluster) -> Heirs {
    let scope = Scope {
        namespace: Some(cluster.namespace.clone()),
        ..Scope::default()
    };
    heirs_in(cluster, &scope).await
}

pub(crate) async fn heirs_in(cluster: &Cluster, scope: &Scope) -> Heirs {
    let found = lists::list(
        &scope.api(&cluster.client),
        &scope.params().labels(ADOPTED_BY),
    )
    .await;
    let heir = |it: &Service| Some((it.namespace()?, it.labels().get(ADOPTED_BY)?.clone()));
    found.iter().flatten().filter_map(heir).collect()
}

/// Adds the inheritance to each adopter and each source. Other ensembles cost no request.
pub(crate) async fn add_inheritances(
    cluster: &Cluster,
    all: &mut [Observed],
    heirs: &Heirs,
    is_check: bool,
) {
    let each =
        futures::stream::iter(all).for_each_concurrent(DIAGNOSIS_CONCURRENCY, |seen| async move {
            if let Ok(mut found) = Box::pin(inheritance_of(cluster, seen, heirs)).await {
                if let Some(found) = &mut found {
                    found.notes.retain(|_| is_check);
                }
                seen.inspection.inheritance = Fact::Known(found.map(Box::new));
            }
        });
    each.await;
}

/// Returns the inheritance of an adopter or a source, if it has one.
pub(crate) async fn inheritance_of(
    cluster: &Cluster,
    seen: &Observed,
    heirs: &Heirs,
) -> Result<Option<Inheritance>, Fault> {
    let cluster = &cluster.in_namespace(&seen.namespace);
    if let Some(ensemble) = seen.ensemble() {
        return inheritance(cluster, ensemble, &seen.retired_services, heirs).await;
    }
    if seen.is_managed() || heirs.iter().all(|(it, _)| *it != seen.namespace) {
        return Ok(None);
    }
    let all = inheritances_from(cluster, seen.name.as_str(), heirs).await?;
    Ok(all
        .into_iter()
        .map(|(_, it)| it)
        .find(|it| it.is_source_started || !it.routes.is_empty()))
}

/// Returns the stored intent and the inheritance of each ensemble that has adopted `source`.
pub(crate) async fn inheritances_from(
    cluster: &Cluster,
    source: &str,
    heirs: &Heirs,
) -> Result<Vec<(Ensemble, Inheritance)>, Fault> {
    let ours = format!("{}={}", labels::MANAGED_BY, labels::MANAGER);
    let mut all = Vec::new();
    for map in cluster.list_labelled::<ConfigMap>(&ours).await? {
        if let Intent::Known(ensemble) = store::intent(Some(&map))
            && ensemble
                .adoption
                .as_ref()
                .is_none_or(|it| it.source.name == source)
            && let Some(found) = Box::pin(inheritance(
                cluster,
                &ensemble,
                &store::retired_services(&map),
                heirs,
            ))
            .await?
            && found.source().name == source
        {
            all.push((*ensemble, found));
        }
    }
    Ok(all)
}

async fn inheritance(
    cluster: &Cluster,
    ensemble: &Ensemble,
    retired: &BTreeMap<String, bool>,
    heirs: &Heirs,
) -> Result<Option<Inheritance>, Fault> {
    let name = &ensemble.name;
    let claims = match &ensemble.adoption {
        Some(record) if !record.is_in_progress() => Vec::new(),
        None if heirs.contains(&(cluster.namespace.clone(), name.to_string())) => {
            permitted(cluster.list_labelled(&format!("{ADOPTED_BY}={name}")).await)?
        }
        _ => return Ok(None),
    };
    let foreign = format!("{}!={}", labels::MANAGED_BY, labels::MANAGER);
    let published = format!("{SLICE_MANAGER}={}", labels::MANAGER);
    let (services, sets, slices, endpoints, policies) = futures::join!(
        cluster.list_all(),
        cluster.list_labelled(&foreign),
        cluster.list_labelled(&published),
        cluster.list_labelled(SKIP_MIRROR),
        cluster.list_all()
    );
    let remains = Remains {
        services: services?,
        sets: permitted(sets)?,
        slices: slices.ok(),
        endpoints: endpoints.ok(),
        retired: retired.clone(),
        policies: policies.unwrap_or_default(),
        claims,
    };
    let record = record::current(ensemble, &remains);
    let pods = source_pods(cluster, &record.source).await?;
    let running = pods
        .iter()
        .filter(|(_, it)| it.metadata.deletion_timestamp.is_none());
    let running: BTreeSet<u8> = running.map(|(id, _)| *id).collect();
    Ok(Some(assessment::assess(
        ensemble, record, &remains, &running,
    )))
}

/// The basic observation lists the same kinds, and names the missing right.
fn permitted<T>(listed: Result<Vec<T>, Fault>) -> Result<Vec<T>, Fault> {
    match listed {
        Err(fault) if fault.is_forbidden() => Ok(Vec::new()),
        other => other,
    }
}
