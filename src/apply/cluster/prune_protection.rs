//! Annotates an ensemble's objects so that Argo CD leaves them alone.
//!
//! Argo CD 2 takes every object whose `app.kubernetes.io/instance` label names an Application for
//! part of it, and prunes those that are not in Git. Unless its tracking method is `annotation`, it
//! also overwrites that label on what it syncs, which is one reason not to sync printed manifests.

use futures::future::try_join_all;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::fault::Fault;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::manifest::identity_secret;
use crate::observation::object_facts;

/// The first annotation keeps an object, and the second keeps its Application in sync.
pub(crate) const PRUNE_PROTECTION: [(&str, &str); 2] = [
    (
        "argocd.argoproj.io/sync-options",
        "Prune=false,Delete=false",
    ),
    ("argocd.argoproj.io/compare-options", "IgnoreExtraneous"),
];

/// Adds the annotations to each object that lacks them. No server restarts.
pub(crate) async fn protect_from_pruning(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<(), Fault> {
    futures::try_join!(
        protect_secrets(cluster, name),
        protect_kind::<PersistentVolumeClaim>(cluster, name),
        protect_kind::<ConfigMap>(cluster, name),
        protect_kind::<StatefulSet>(cluster, name),
        protect_kind::<Service>(cluster, name),
        protect_kind::<NetworkPolicy>(cluster, name),
        protect_kind::<PodDisruptionBudget>(cluster, name),
    )?;
    Ok(())
}

async fn protect_kind<K: Object>(cluster: &Cluster, name: &EnsembleName) -> Result<(), Fault> {
    for object in cluster.list_own::<K>(name).await? {
        protect_object(cluster, &object).await?;
    }
    Ok(())
}

/// Gets the Secrets by name, because the permission to list them would expose unrelated ones.
async fn protect_secrets(cluster: &Cluster, name: &EnsembleName) -> Result<(), Fault> {
    let Some(identity) = cluster.get::<Secret>(&name.identity()).await? else {
        return Ok(());
    };
    let names = identity_secret::registered(&identity);
    let others = try_join_all(names.iter().map(|it| cluster.get::<Secret>(it))).await?;
    for secret in others.into_iter().flatten().chain([identity]) {
        if object_facts::is_ours(&secret.metadata, name) {
            protect_object(cluster, &secret).await?;
        }
    }
    Ok(())
}

/// Keeps an existing value, which the ensemble's own annotations may set.
async fn protect_object<K: Object>(cluster: &Cluster, object: &K) -> Result<(), Fault> {
    let missing: Value = PRUNE_PROTECTION
        .into_iter()
        .filter(|(key, _)| !object.annotations().contains_key(*key))
        .collect();
    if missing == json!({}) {
        return Ok(());
    }
    let params = PatchParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PatchParams::default()
    };
    let patch = Patch::Merge(json!({"metadata": {"annotations": missing}}));
    let patched = cluster
        .api::<K>()
        .patch(&object.name_any(), &params, &patch)
        .await;
    match patched.map_err(Fault::from) {
        Err(fault) if !fault.is_not_found() => Err(fault),
        _ => Ok(()),
    }
}
