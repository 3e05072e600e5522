//! Cheaply lists a cluster's ensembles, namespaces, StorageClasses and free volumes, for shell
//! completion and for the checks before servers are created.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1;
use k8s_openapi::api::core::v1::Namespace;
use k8s_openapi::api::storage::v1::StorageClass;
use kube::Api;
use kube::ResourceExt;
use kube::api::ApiResource;
use kube::api::DynamicObject;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists::CHUNK;
use crate::cluster::observe::lists::Scope;
use crate::cluster::observe::minimal_pod_observation;
use crate::ensemble::Observed;
use crate::observation::assemble::assemble_ensemble;
use crate::observation::assemble::ensemble_names;
use crate::observation::object_lists::ObjectLists;

/// The annotations that mark the default storage class (Kubernetes: "Change the default
/// StorageClass").
const DEFAULT_CLASS: [&str; 2] = [
    "storageclass.kubernetes.io/is-default-class",
    "storageclass.beta.kubernetes.io/is-default-class",
];

/// Returns the namespace's ensembles that have pods, without probing servers. Takes one
/// request, plus one if a pod was created manually, since Services name those ensembles.
pub(crate) async fn ensembles(cluster: &Cluster) -> Result<Vec<Observed>, Fault> {
    let scope = Scope {
        namespace: Some(cluster.namespace.clone()),
        ..Scope::default()
    };
    let pods = scope.pods(&cluster.client).await?;
    let by_hand = pods.iter().any(|pod| pod.meta.instance.is_none());
    let services = if by_hand {
        minimal_pod_observation::services(cluster).await?
    } else {
        Vec::new()
    };
    let listed = ObjectLists {
        pods,
        services,
        ..ObjectLists::default()
    };
    let named = ensemble_names(&listed)
        .into_iter()
        .filter_map(|(namespace, name)| {
            let name = name.parse().ok()?;
            Some(assemble_ensemble(
                &listed,
                &namespace,
                name,
                &BTreeMap::new(),
                cluster.now(),
            ))
        });
    Ok(named.collect())
}

/// Returns the names of the first 500 namespaces.
pub(crate) async fn namespaces(cluster: &Cluster) -> Result<Vec<String>, Fault> {
    let namespaces: Api<Namespace> = Api::all(cluster.client.clone());
    let params = ListParams::default().limit(CHUNK);
    let listed = namespaces.list_metadata(&params).await?;
    Ok(listed.iter().map(ResourceExt::name_any).collect())
}

/// Returns each storage class's name and whether it is the default.
pub(crate) async fn storage_classes(cluster: &Cluster) -> Result<Vec<(String, bool)>, Fault> {
    let classes: Api<StorageClass> = Api::all(cluster.client.clone());
    let params = ListParams::default().limit(CHUNK);
    let listed = classes.list_metadata(&params).await?;
    let class = |class: &kube::core::PartialObjectMeta<StorageClass>| {
        let is_marked = |key: &&str| class.annotations().get(*key).is_some_and(|it| it == "true");
        (class.name_any(), DEFAULT_CLASS.iter().any(is_marked))
    };
    Ok(listed.iter().map(class).collect())
}

/// Counts the available persistent volumes of a class; `None` counts those without a class.
pub(crate) async fn free_volumes(cluster: &Cluster, class: Option<&str>) -> Result<usize, Fault> {
    let kind = ApiResource::erase::<v1::PersistentVolume>(&());
    let api = Api::<DynamicObject>::all_with(cluster.client.clone(), &kind);
    let is_free = |it: &DynamicObject| {
        it.data["status"]["phase"] == "Available"
            && it.data["spec"]["storageClassName"].as_str() == class
    };
    Ok(api
        .list(&ListParams::default())
        .await?
        .iter()
        .filter(|it| is_free(it))
        .count())
}
