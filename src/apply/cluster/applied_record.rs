//! Writes the record of `apply` by compare-and-set.

use k8s_openapi::api::core::v1::ConfigMap;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::Fault;
use crate::cluster::change::write_desired_state::Written;
use crate::ensemble::EnsembleName;
use crate::ensemble::apply_history::HISTORY;
use crate::ensemble::apply_history::History;
use crate::ensemble::declaration::APPLIED;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::intent::labels;
use crate::ensemble::store;

/// Replaces the record `before`. Sends no request if `record` is the same.
pub(crate) async fn write_applied_record(
    cluster: &Cluster,
    name: &EnsembleName,
    before: Option<&AppliedRecord>,
    record: &AppliedRecord,
) -> Result<Written, Fault> {
    if before == Some(record) {
        return Ok(Written::Done);
    }
    let api = cluster.api::<ConfigMap>();
    let intent = api.get(&name.intent()).await?;
    if store::applied_record(&intent).as_ref() != before {
        return Ok(Written::Stale);
    }
    let history = (record.history != History::default()).then(|| json!(record.history).to_string());
    let patch = json!({"metadata": {
        "resourceVersion": intent.resource_version(),
        "annotations": {
            APPLIED: json!(record).to_string(),
            HISTORY: history,
        },
    }});
    let params = PatchParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PatchParams::default()
    };
    match api
        .patch(&name.intent(), &params, &Patch::Merge(patch))
        .await
        .map_err(Fault::from)
    {
        Err(fault) if fault.is_conflict() => Ok(Written::Stale),
        result => result.map(|_| Written::Done),
    }
}
