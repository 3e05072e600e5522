//! Writes the desired state (the intent) by compare-and-set, so that a command with a stale
//! observation writes nothing. Also records an update's progress and the state for a rollback.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::ConfigMap;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::apply_history::HISTORY;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::update_record::UpdateProgress;
use crate::ensemble::store;
use crate::manifest::config_maps;
use crate::manifest::identity_secret;
use crate::observation::object_facts;
use crate::plan::unattended::hold;
use crate::plan::unattended::is_rollback_target;

/// The result of a compare-and-set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Written {
    /// The write succeeded.
    Done,
    /// The object has changed since it was observed.
    Stale,
}

/// Writes the intent and the set of servers to be removed permanently, if neither has changed
/// since it was observed.
pub(crate) async fn set_intent(
    cluster: &Cluster,
    seen: &Observed,
    desired: &Ensemble,
    leaving: &BTreeSet<ServerId>,
) -> Result<Written, Fault> {
    let list = if leaving.is_empty() {
        Value::Null
    } else {
        identity_secret::id_list(leaving.iter().copied()).into()
    };
    write_intent(cluster, seen, desired, None, json!({labels::LEAVING: list})).await
}

/// Writes the intent if it is unchanged, and saves the observed one for rollback if it is a
/// target for that. Otherwise, its predecessor is kept.
pub(crate) async fn write_desired(
    cluster: &Cluster,
    seen: &Observed,
    desired: &Ensemble,
) -> Result<Written, Fault> {
    let before = seen
        .ensemble()
        .filter(|_| is_rollback_target(seen, desired));
    write_intent(
        cluster,
        seen,
        desired,
        before,
        json!({labels::UPDATING: "true"}),
    )
    .await
}

/// Edits the intent and, during an update, the one before it, so that going back keeps the edit.
pub(crate) async fn edit_intents(
    cluster: &Cluster,
    seen: &Observed,
    current: &Ensemble,
    edit: fn(&Ensemble) -> Ensemble,
) -> Result<Written, Fault> {
    let before = seen.intent_before_update().map(edit);
    write_intent(cluster, seen, &edit(current), before.as_ref(), json!({})).await
}

/// Like `edit_intents`, but an edit outside an update becomes the one that `--undo` reverts.
pub(crate) async fn edit_undoably(
    cluster: &Cluster,
    seen: &Observed,
    current: &Ensemble,
    edit: fn(&Ensemble) -> Ensemble,
) -> Result<Written, Fault> {
    if seen.updating {
        return edit_intents(cluster, seen, current, edit).await;
    }
    write_intent(cluster, seen, &edit(current), Some(current), json!({})).await
}

/// Records how far the update to the observed intent has come, if that has not changed since.
pub(crate) async fn record_progress(
    cluster: &Cluster,
    seen: &Observed,
    desired: &Ensemble,
    progress: &UpdateProgress,
) -> Result<Written, Fault> {
    let record = json!({labels::UPDATING: json!(progress).to_string()});
    write_intent(cluster, seen, desired, None, record).await
}

/// Records that all servers run the observed intent, if it has not changed since.
pub(crate) async fn end_update(
    cluster: &Cluster,
    seen: &Observed,
    desired: &Ensemble,
) -> Result<Written, Fault> {
    let none = json!({labels::UPDATING: Value::Null});
    write_intent(cluster, seen, desired, None, none).await
}

async fn write_intent(
    cluster: &Cluster,
    seen: &Observed,
    desired: &Ensemble,
    before: Option<&Ensemble>,
    mut annotations: Value,
) -> Result<Written, Fault> {
    let api = cluster.api::<ConfigMap>();
    let now = api.get(&seen.name.intent()).await?;
    let same = store::intent(Some(&now)) == seen.intent
        && object_facts::ids(&now.metadata, labels::LEAVING) == seen.leaving
        && store::is_updating(&now) == seen.updating
        && is_same(store::change(&now).as_ref(), seen.change.as_ref());
    if !same {
        return Ok(Written::Stale);
    }
    let overruled = hold::overruled_fields(seen, desired);
    if let Some(mut record) = store::applied_record(&now).filter(|_| !overruled.is_empty()) {
        record.history.held.extend(overruled);
        annotations[HISTORY] = json!(record.history).to_string().into();
    }
    let wanted = config_maps::intent(desired, before);
    let patch = json!({
        "metadata": {
            "resourceVersion": now.resource_version(),
            "annotations": annotations,
            "labels": labels::versioned(desired),
        },
        "data": wanted.data,
    });
    let params = PatchParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PatchParams::default()
    };
    let (name, patch) = (seen.name.intent(), Patch::Merge(patch));
    match api.patch(&name, &params, &patch).await.map_err(Fault::from) {
        Err(fault) if fault.is_conflict() => Ok(Written::Stale),
        result => result.map(|_| Written::Done),
    }
}

/// Compares announcements by ID, ignoring lease renewals.
fn is_same(one: Option<&Announcement>, other: Option<&Announcement>) -> bool {
    one.map(|change| &change.id) == other.map(|change| &change.id)
}
