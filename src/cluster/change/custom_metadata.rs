//! Handles changes that server-side apply cannot make: user-defined labels and annotations on the
//! intent, the seal, the identity Secret and the claims, and the claim templates of StatefulSets.
//! Only the metadata of the Secret may be read or written here.

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Secret;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::core::ObjectMeta;
use kube::core::Request;
use serde::de::IgnoredAny;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::change::lease_and_fencing::Fence;
use crate::cluster::change::lease_and_fencing::check_optional_fence;
use crate::cluster::fault::Fault;
use crate::ensemble::Ensemble;
use crate::ensemble::diff::Difference;
use crate::ensemble::diff::Naming;
use crate::ensemble::diff::object_changes;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::observation::object_facts;
use crate::observation::object_facts::qualified_name;

/// An object that is created once and never applied.
pub(super) struct CreateOnceObject {
    /// The object in `-o name` format.
    pub(super) object: String,
    /// The URL path of the object's collection.
    path: String,
    metadata: ObjectMeta,
}

impl CreateOnceObject {
    /// Returns the labels and annotations that differ from the desired state.
    pub(super) fn differences(&self, desired: &Ensemble) -> Vec<Difference> {
        let both = |it: ObjectMeta| {
            let (labels, notes) = (
                it.labels.unwrap_or_default(),
                it.annotations.unwrap_or_default(),
            );
            json!({"metadata": {"labels": labels, "annotations": notes}})
        };
        let wished = labels::with_user_metadata(desired, self.metadata.clone());
        object_changes(&both(self.metadata.clone()), &both(wished), Naming::Stored)
    }

    /// The merge patch (RFC 7386) for exactly this version.
    fn patch(&self, desired: &Ensemble) -> Value {
        let (current, want) = (
            &self.metadata,
            labels::with_user_metadata(desired, self.metadata.clone()),
        );
        json!({"metadata": {
            "uid": current.uid,
            "resourceVersion": current.resource_version,
            "labels": replacement_patch(current.labels.as_ref(), want.labels),
            "annotations": replacement_patch(current.annotations.as_ref(), want.annotations),
        }})
    }
}

fn replacement_patch(current: Option<&Labels>, want: Option<Labels>) -> Value {
    let gone = current
        .into_iter()
        .flatten()
        .map(|(key, _)| (key.clone(), None));
    gone.chain(
        want.into_iter()
            .flatten()
            .map(|(key, value)| (key, Some(value))),
    )
    .collect()
}

/// Returns the ensemble's existing create-once objects.
pub(super) async fn create_once_objects(
    cluster: &Cluster,
    desired: &Ensemble,
    with_secret: bool,
) -> Result<Vec<CreateOnceObject>, Fault> {
    let name = &desired.name;
    let mut maps: Vec<ConfigMap> = cluster.list_own(name).await?;
    maps.retain(|map| [name.intent(), name.seal()].contains(&map.name_any()));
    let disks: Vec<PersistentVolumeClaim> = cluster.list_own(name).await?;
    let mut all: Vec<_> = maps.iter().map(|it| as_create_once(cluster, it)).collect();
    all.extend(disks.iter().map(|it| as_create_once(cluster, it)));
    if with_secret {
        let found = cluster
            .api::<Secret>()
            .get_metadata_opt(&name.identity())
            .await?;
        let found = found
            .map(|it| it.metadata)
            .filter(|it| object_facts::is_ours(it, name));
        all.extend(found.map(|metadata| {
            as_create_once(
                cluster,
                &Secret {
                    metadata,
                    ..Secret::default()
                },
            )
        }));
    }
    Ok(all)
}

fn as_create_once<K: Object>(cluster: &Cluster, object: &K) -> CreateOnceObject {
    CreateOnceObject {
        object: qualified_name(object),
        path: K::url_path(&(), Some(&cluster.namespace)),
        metadata: object.meta().clone(),
    }
}

/// Sets the desired labels and annotations on the create-once objects named in `objects`.
pub(super) async fn relabel(
    cluster: &Cluster,
    desired: &Ensemble,
    objects: &[String],
    fence: Option<Fence<'_>>,
) -> Result<(), Fault> {
    let params = PatchParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PatchParams::default()
    };
    let is_due =
        |it: &CreateOnceObject| objects.contains(&it.object) && !it.differences(desired).is_empty();
    for it in create_once_objects(cluster, desired, true)
        .await?
        .into_iter()
        .filter(is_due)
    {
        check_optional_fence(cluster, fence).await?;
        let (name, patch) = (
            it.metadata.name.as_deref().unwrap_or_default(),
            Patch::Merge(it.patch(desired)),
        );
        let request = Request::new(&it.path).patch_metadata(name, &params, &patch);
        let request = request.map_err(|error| Fault::Answer(error.to_string()))?;
        cluster.client.request::<IgnoredAny>(request).await?;
    }
    Ok(())
}

pub(super) fn storage_request(claim: &PersistentVolumeClaim) -> Option<String> {
    let resources = claim.spec.as_ref()?.resources.as_ref()?;
    Some(resources.requests.as_ref()?.get("storage")?.0.clone())
}

/// Returns the differences in the claim templates, which require recreating the StatefulSet.
pub(super) fn claim_differences(live: &StatefulSet, desired: &StatefulSet) -> Vec<Difference> {
    let differs = |field: &str, of: fn(&PersistentVolumeClaim) -> Option<String>| {
        let value = |set: &StatefulSet| {
            of(set
                .spec
                .as_ref()?
                .volume_claim_templates
                .as_ref()?
                .first()?)
        };
        let [current, want] =
            [live, desired].map(|set| value(set).unwrap_or_else(|| "<none>".to_owned()));
        let field = format!("spec.volumeClaimTemplates[0].{field}");
        (current != want).then_some(Difference {
            field,
            have: current,
            want,
        })
    };
    let added = differs("metadata", |it| {
        labels::user_metadata_record(&it.metadata).cloned()
    });
    // Without a desired class, any that admission has filled in is right.
    let class = differs("spec.storageClassName", |it| {
        it.spec.as_ref()?.storage_class_name.clone()
    });
    added
        .into_iter()
        .chain(class.filter(|it| it.want != "<none>"))
        .chain(differs("spec.resources.requests.storage", storage_request))
        .collect()
}
