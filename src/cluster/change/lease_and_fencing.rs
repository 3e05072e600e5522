//! Stores the change lease, which announces a change, and fences the objects that it relies on.
//!
//! The announcement is an annotation on the intent. It is written by compare-and-set, so only one
//! of two concurrent writers succeeds.

use std::collections::BTreeMap;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::authentication::v1::SelfSubjectReview;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Service;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::PostParams;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::Env;
use crate::cluster::Object;
use crate::cluster::api_client::env;
use crate::cluster::change::concurrent_writes::write_all;
use crate::cluster::change::write_desired_state::Written;
use crate::cluster::fault::Fault;
use crate::ensemble::EnsembleName;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::intent::labels;
use crate::ensemble::store;

/// Identifies an announced change, so that requests can be made conditional on it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Fence<'a> {
    /// The ensemble.
    pub(crate) name: &'a EnsembleName,
    /// The announcement's id.
    pub(crate) id: &'a str,
}

/// The kinds of objects that a change fences.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FenceScope {
    /// Only disks.
    Disks,
    /// Disks and StatefulSets.
    Servers,
    /// Also Services, configuration and the seal: everything that another command may be about to
    /// delete.
    All,
}

/// Replaces the announcement `before` by `change`, or clears it if `change` is `None`. Returns
/// `Stale` after a concurrent write, and [`Fault::NotFound`] if the intent does not exist.
pub(crate) async fn announce(
    cluster: &Cluster,
    name: &EnsembleName,
    before: Option<&Announcement>,
    change: Option<&Announcement>,
) -> Result<Written, Fault> {
    let now = cluster.api::<ConfigMap>().get(&name.intent()).await?;
    if store::change(&now).as_ref() == before {
        announce_in(cluster, &now, change).await
    } else {
        Ok(Written::Stale)
    }
}

/// Like `announce`, for an intent that was just read.
async fn announce_in(
    cluster: &Cluster,
    now: &ConfigMap,
    change: Option<&Announcement>,
) -> Result<Written, Fault> {
    let text = change.map_or(Value::Null, |change| annotation(change).into());
    let patch = json!({"metadata": {
        "uid": now.uid(),
        "resourceVersion": now.resource_version(),
        "annotations": {labels::CHANGE: text},
    }});
    let (params, patch) = (patch_params(), Patch::Merge(patch));
    let api = cluster.api::<ConfigMap>();
    let set = api.patch(&now.name_any(), &params, &patch).await;
    match set.map_err(Fault::from) {
        Err(fault) if fault.is_conflict() => Ok(Written::Stale),
        result => result.map(|_| Written::Done),
    }
}

/// Replaces or clears our announcement according to `by`. Returns `None` if it is no longer the
/// current one, and [`Fault::NotFound`] if the intent does not exist.
pub(crate) async fn replace_announced(
    cluster: &Cluster,
    ours: Fence<'_>,
    by: impl FnOnce(Announcement) -> Option<Announcement>,
) -> Result<Option<Written>, Fault> {
    let now = cluster.api::<ConfigMap>().get(&ours.name.intent()).await?;
    match store::change(&now).filter(|change| change.id == ours.id) {
        Some(existing) => announce_in(cluster, &now, by(existing).as_ref())
            .await
            .map(Some),
        None => Ok(None),
    }
}

/// Returns the current announcement.
///
/// # Errors
/// [`Fault::NotFound`] if the intent does not exist.
pub(crate) async fn announced(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Option<Announcement>, Fault> {
    let now = cluster.api::<ConfigMap>().get(&name.intent()).await?;
    Ok(store::change(&now))
}

/// Checks that our change is still announced.
///
/// # Errors
/// [`Fault::Conflict`] if it is not.
pub(crate) async fn check_fence(cluster: &Cluster, fence: Fence<'_>) -> Result<(), Fault> {
    let announced = match announced(cluster, fence.name).await {
        Err(fault) if fault.is_not_found() => None,
        announced => announced?,
    };
    if announced.is_some_and(|change| change.id == fence.id) {
        Ok(())
    } else {
        Err(Fault::Conflict {
            message: "another change of the ensemble has been announced".to_owned(),
            owners: Vec::new(),
        })
    }
}

/// Checks the fence, if there is one.
pub(crate) async fn check_optional_fence(
    cluster: &Cluster,
    fence: Option<Fence<'_>>,
) -> Result<(), Fault> {
    match fence {
        Some(fence) => check_fence(cluster, fence).await,
        None => Ok(()),
    }
}

/// Whether the change is known to be no longer announced. A conflict on a write does not prove
/// that, because it may have other causes.
pub(crate) async fn has_change_ended(cluster: &Cluster, fence: Option<Fence<'_>>) -> bool {
    check_optional_fence(cluster, fence)
        .await
        .is_err_and(|fault| fault.is_stale())
}

/// Annotates every object in scope, so that a delayed request based on an earlier observation
/// fails with a conflict. Skips objects that already carry this ID or no longer exist.
pub(crate) async fn fence(
    cluster: &Cluster,
    fence: Fence<'_>,
    scope: FenceScope,
) -> Result<(), Fault> {
    fence_kind::<PersistentVolumeClaim>(cluster, fence).await?;
    if FenceScope::Servers <= scope {
        fence_kind::<StatefulSet>(cluster, fence).await?;
    }
    if FenceScope::All <= scope {
        fence_kind::<Service>(cluster, fence).await?;
        fence_kind::<ConfigMap>(cluster, fence).await?;
    }
    Ok(())
}

async fn fence_kind<K: Object>(cluster: &Cluster, fence: Fence<'_>) -> Result<(), Fault> {
    let api = &cluster.api::<K>();
    let mut objects = cluster.list_own::<K>(fence.name).await?;
    let is_marked =
        |object: &K| object.annotations().get(labels::CHANGE).map(String::as_str) == Some(fence.id);
    let is_intent = |object: &K| object.name_any() == fence.name.intent();
    objects.retain(|it| !is_marked(it) && !is_intent(it));
    let marked = write_all(&objects, |object| async move {
        let mark = BTreeMap::from([(labels::CHANGE, fence.id)]);
        let patch = json!({"metadata": {"uid": object.uid(), "annotations": mark}});
        let (name, params, patch) = (object.name_any(), patch_params(), Patch::Merge(patch));
        let marked = api.patch(&name, &params, &patch).await;
        match marked.map_err(Fault::from) {
            Err(fault) if !fault.is_not_found() && !fault.is_stale() => Err(fault),
            _ => Ok(()),
        }
    });
    marked.await.map(drop)
}

/// Returns the user name that the API server reports, which any authenticated user may request
/// (`system:basic-user`). Falls back to the local user.
pub(crate) async fn current_user(cluster: &Cluster) -> String {
    let user = cluster.user.get_or_init(|| review_user(cluster));
    user.await.clone()
}

async fn review_user(cluster: &Cluster) -> String {
    let api: Api<SelfSubjectReview> = Api::all(cluster.client.clone());
    let params = PostParams::default();
    let review = api
        .create(&params, &SelfSubjectReview::default())
        .await
        .ok();
    let user = review.and_then(|review| review.status?.user_info?.username);
    user.unwrap_or_else(|| env::local_user(&Env::from_process()))
}

/// Serializes an announcement as an annotation value.
pub(crate) fn annotation(change: &Announcement) -> String {
    serde_json::to_string(change).unwrap_or_default()
}

pub(super) fn patch_params() -> PatchParams {
    PatchParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PatchParams::default()
    }
}
