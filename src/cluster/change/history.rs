//! Writes the entries of an ensemble's history, and the Kubernetes Events of a change.
//!
//! Each entry has a key of its own in one ConfigMap, so concurrent commands do not conflict.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Event;
use k8s_openapi::api::core::v1::EventSource;
use k8s_openapi::api::core::v1::ObjectReference;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::api::GetParams;
use kube::api::Patch;
use kube::api::PostParams;
use serde_json::Map;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::change::lease_and_fencing::patch_params;
use crate::cluster::fault::Fault;
use crate::ensemble::EnsembleName;
use crate::ensemble::history::HistoryEntry;
use crate::ensemble::history::MAX_ENTRIES;
use crate::ensemble::history::Outcome;
use crate::ensemble::intent::labels;
use crate::ensemble::store;

/// Returns the key for an entry that starts now. Keys sort by that time.
pub(crate) fn new_key(cluster: &Cluster) -> String {
    let fraction = Timestamp::now().subsec_nanosecond();
    format!("{:010}.{fraction:09}", cluster.api_time())
}

/// Adds or replaces an entry, and drops the oldest ones beyond the limit.
pub(crate) async fn save(
    cluster: &Cluster,
    name: &EnsembleName,
    key: &str,
    entry: &HistoryEntry,
) -> Result<(), Fault> {
    let (api, object) = (cluster.api::<ConfigMap>(), name.history());
    let params = patch_params();
    let merge = async |data: Value| {
        let patch = Patch::Merge(json!({ "data": data }));
        Ok::<_, Fault>(api.patch(&object, &params, &patch).await?)
    };
    let data = json!({ key: json!(entry).to_string() });
    let saved = match merge(data.clone()).await {
        Err(fault) if fault.is_not_found() => {
            create_empty(cluster, name).await?;
            merge(data).await?
        }
        saved => saved?,
    };
    let older = store::history(&saved).into_iter().rev().skip(MAX_ENTRIES);
    let removals: Map<String, Value> = older.map(|(it, _)| (it.to_owned(), Value::Null)).collect();
    if !removals.is_empty() {
        merge(removals.into()).await?;
    }
    Ok(())
}

async fn create_empty(cluster: &Cluster, name: &EnsembleName) -> Result<(), Fault> {
    let label = (labels::HISTORY_OF.to_owned(), name.to_string());
    let map = ConfigMap {
        metadata: labels::metadata(name.history(), [label].into()),
        ..ConfigMap::default()
    };
    let created = cluster.api().create(&post_params(), &map).await;
    match created.map_err(Fault::from) {
        Err(fault) if !fault.is_already_exists() => Err(fault),
        _ => Ok(()),
    }
}

pub(crate) async fn delete(cluster: &Cluster, name: &EnsembleName) -> Result<(), Fault> {
    cluster
        .delete_if_labelled::<ConfigMap>(&name.history(), labels::HISTORY_OF)
        .await
}

/// Records an Event about the intent, which stands for the ensemble.
pub(crate) async fn emit_event(
    cluster: &Cluster,
    name: &EnsembleName,
    entry: &HistoryEntry,
) -> Result<(), Fault> {
    let (kind, reason) = match entry.outcome {
        Outcome::Running => ("Normal", "ChangeStarted"),
        Outcome::Succeeded => ("Normal", "ChangeSucceeded"),
        Outcome::Interrupted => ("Warning", "ChangeInterrupted"),
        Outcome::Failed | Outcome::Unknown => ("Warning", "ChangeFailed"),
    };
    // `kubectl describe` finds an Event only by its object's uid.
    let (api, cached) = (cluster.api::<ConfigMap>(), GetParams::any());
    let intent = api.get_with(&name.intent(), &cached).await.ok();
    let time = Timestamp::from_second(entry.seen).ok().map(Time);
    let event = Event {
        metadata: ObjectMeta {
            // `kubectl get events` sorts by name.
            name: Some(format!("{name}.{}", new_key(cluster))),
            ..ObjectMeta::default()
        },
        involved_object: ObjectReference {
            api_version: Some("v1".to_owned()),
            kind: Some("ConfigMap".to_owned()),
            namespace: Some(cluster.namespace.clone()),
            name: Some(name.intent()),
            uid: intent.and_then(|it| it.metadata.uid),
            ..ObjectReference::default()
        },
        type_: Some(kind.to_owned()),
        reason: Some(reason.to_owned()),
        message: Some(format!("{} ran: kubectl zk {}", entry.user, entry.command)),
        source: Some(EventSource {
            component: Some(labels::MANAGER.to_owned()),
            host: None,
        }),
        count: Some(1),
        first_timestamp: time.clone(),
        last_timestamp: time,
        ..Event::default()
    };
    cluster.api().create(&post_params(), &event).await?;
    Ok(())
}

fn post_params() -> PostParams {
    PostParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PostParams::default()
    }
}
