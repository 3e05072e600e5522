//! Lists and deletes an ensemble's objects. `verbs::delete::stages` decides which go first.
//!
//! Deletions are conditional on UID and resource version, so they spare a replacement of the same
//! name and an object that another change has fenced.

use std::collections::BTreeMap;
use std::fmt;
use std::fmt::Debug;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::DeleteParams;
use kube::api::ListParams;
use kube::api::Preconditions;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::manifest::identity_secret;
use crate::observation::object_facts;
use crate::observation::object_facts::qualified_name;

/// The kinds of an ensemble's objects, in deletion order. Servers are first. The intent is last, so
/// that a partly deleted ensemble can still be identified.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    /// A server's StatefulSet. Its pod is deleted with it.
    StatefulSet,
    /// A Service.
    Service,
    /// The network policy.
    NetworkPolicy,
    /// The disruption budget.
    Budget,
    /// A PersistentVolumeClaim.
    Disk,
    /// A Secret with the identity, a certificate or a password. These belong with the data.
    Identity,
    /// Configuration, seal and, last, the intent.
    ConfigMap,
}

/// One object of an ensemble.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct OwnedObject {
    /// The object's kind.
    pub(crate) kind: Kind,
    /// The object's name.
    pub(crate) name: String,
    /// The object's UID.
    pub(crate) uid: String,
    /// The object's `resourceVersion`.
    pub(crate) version: String,
    /// Whether the object is terminating.
    pub(crate) going: bool,
    /// `service/zk-client`
    described: String,
}

impl fmt::Display for OwnedObject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.described)
    }
}

impl OwnedObject {
    /// Whether deleting the object destroys data.
    pub(crate) fn is_data(&self) -> bool {
        matches!(self.kind, Kind::Disk | Kind::Identity)
    }
}

/// Returns the ensemble's objects, in deletion order.
pub(crate) async fn owned_objects(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Vec<OwnedObject>, Fault> {
    let mut objects = owned_of_kind::<StatefulSet>(cluster, name, Kind::StatefulSet).await?;
    objects.extend(owned_of_kind::<Service>(cluster, name, Kind::Service).await?);
    objects.extend(owned_of_kind::<NetworkPolicy>(cluster, name, Kind::NetworkPolicy).await?);
    objects.extend(owned_of_kind::<PodDisruptionBudget>(cluster, name, Kind::Budget).await?);
    objects.extend(owned_of_kind::<PersistentVolumeClaim>(cluster, name, Kind::Disk).await?);
    // Get the Secret by name: permission to list Secrets would expose unrelated ones.
    if let Some(secret) = cluster
        .get::<Secret>(&name.identity())
        .await?
        .filter(|secret| object_facts::is_ours(&secret.metadata, name))
    {
        // The identity is last, because it names the others.
        for other in identity_secret::registered(&secret) {
            let found = match cluster.get::<Secret>(&other).await {
                // A Role that is restricted to the ensemble can retain such a Secret, but not delete it.
                Err(fault) if fault.is_forbidden() => Some(Secret {
                    metadata: labels::metadata(other, labels::common(name)),
                    ..Secret::default()
                }),
                found => found?,
            };
            objects.extend(
                found
                    .filter(|it| object_facts::is_ours(&it.metadata, name))
                    .map(|it| owned_object(&it, Kind::Identity)),
            );
        }
        objects.push(owned_object(&secret, Kind::Identity));
    }
    let mut maps = owned_of_kind::<ConfigMap>(cluster, name, Kind::ConfigMap).await?;
    // A backup schedule outlives its ensemble, so that a recreated ensemble is backed up too.
    maps.retain(|map| map.name != name.backup_job());
    maps.sort_by_key(|map| (map.name == name.intent(), map.name == name.seal()));
    objects.extend(maps);
    Ok(objects)
}

/// Deletes an object if it exists.
///
/// # Errors
/// `Fault::is_stale` if the object was modified or replaced since it was observed.
pub(crate) async fn remove(
    cluster: &Cluster,
    object: &OwnedObject,
    dry_run: bool,
) -> Result<(), Fault> {
    match object.kind {
        Kind::StatefulSet => delete::<StatefulSet>(cluster, object, dry_run).await,
        Kind::Service => delete::<Service>(cluster, object, dry_run).await,
        Kind::NetworkPolicy => delete::<NetworkPolicy>(cluster, object, dry_run).await,
        Kind::Budget => delete::<PodDisruptionBudget>(cluster, object, dry_run).await,
        Kind::Disk => delete::<PersistentVolumeClaim>(cluster, object, dry_run).await,
        Kind::Identity => delete::<Secret>(cluster, object, dry_run).await,
        Kind::ConfigMap => delete::<ConfigMap>(cluster, object, dry_run).await,
    }
}

/// Returns the ensemble's remaining pods.
pub(crate) async fn remaining_pods(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Vec<String>, Fault> {
    let api: Api<Pod> = cluster.api();
    let selector = format!(
        "{}={},{}={name}",
        labels::NAME,
        labels::POD,
        labels::INSTANCE
    );
    let pods = lists::list(&api, &ListParams::default().labels(&selector)).await?;
    let own = pods.iter().filter(|it| name.owns("Pod", &it.name_any()));
    Ok(own.map(qualified_name).collect())
}

/// Finds a StatefulSet of this ensemble that is labelled as another's, and returns its name and
/// that label. After such relabelling, the label selector misses some objects.
pub(crate) async fn relabelled(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Option<(String, String)>, Fault> {
    let sets: Vec<StatefulSet> = lists::list(&cluster.api(), &ListParams::default()).await?;
    let is_server = |set: &StatefulSet| {
        let id = object_facts::server_id(&set.metadata);
        id.is_some_and(|id| set.name_any() == name.stateful_set(id))
    };
    let other = |set: &StatefulSet| {
        let instance = object_facts::label(&set.metadata, labels::INSTANCE).unwrap_or_default();
        let made_by_us =
            object_facts::label(&set.metadata, labels::MANAGED_BY) == Some(labels::MANAGER);
        let moved = is_server(set) && made_by_us && instance != name.as_str();
        moved.then(|| (set.name_any(), instance.to_owned()))
    };
    Ok(sets.iter().find_map(other))
}

/// Returns the pods, other than the plugin's, that keep each server's claim from being deleted.
pub(crate) async fn claim_users(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<BTreeMap<ServerId, Vec<String>>, Fault> {
    let mut users: BTreeMap<ServerId, Vec<String>> = BTreeMap::new();
    for pod in cluster.list_all::<Pod>().await? {
        let user = pod.name_any();
        if name.owns("Pod", &user)
            || user == name.restore_pod()
            || pod.metadata.deletion_timestamp.is_some()
        {
            continue;
        }
        let volumes = pod
            .spec
            .filter(|it| it.node_name.is_some())
            .and_then(|it| it.volumes);
        let claims = volumes
            .into_iter()
            .flatten()
            .filter_map(|it| it.persistent_volume_claim);
        for id in claims.filter_map(|it| name.server_of("PersistentVolumeClaim", &it.claim_name)) {
            users.entry(id).or_default().push(user.clone());
        }
    }
    Ok(users)
}

/// Like `list_own`, but returns what a deletion needs.
pub(crate) async fn owned_of_kind<K: Object>(
    cluster: &Cluster,
    name: &EnsembleName,
    kind: Kind,
) -> Result<Vec<OwnedObject>, Fault> {
    let objects = cluster.list_own::<K>(name).await?;
    Ok(objects
        .iter()
        .map(|object| owned_object(object, kind))
        .collect())
}

async fn delete<K: Object>(
    cluster: &Cluster,
    object: &OwnedObject,
    dry_run: bool,
) -> Result<(), Fault> {
    let api = cluster.api::<K>();
    let preconditions = Preconditions {
        uid: Some(object.uid.clone()),
        resource_version: Some(object.version.clone()),
    };
    let params = DeleteParams {
        dry_run,
        preconditions: Some(preconditions),
        ..DeleteParams::background()
    };
    match api.delete(&object.name, &params).await.map_err(Fault::from) {
        Err(fault) if !fault.is_not_found() => Err(fault),
        _ => Ok(()),
    }
}

pub(crate) fn owned_object<K: Object>(object: &K, kind: Kind) -> OwnedObject {
    OwnedObject {
        kind,
        name: object.name_any(),
        uid: object.uid().unwrap_or_default(),
        version: object.resource_version().unwrap_or_default(),
        going: object.meta().deletion_timestamp.is_some(),
        described: qualified_name(object),
    }
}
