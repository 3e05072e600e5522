//! Reverts drift (external edits) for `--force-conflicts`, and reclaims field ownership.
//! An apply alone is not enough: it ignores fields that it omits, and shares ownership of those
//! that it sets to the same value.
//!
//! A single patch resets the desired fields and removes the others, because either step alone might
//! be invalid. The patch uses its own field manager, which is removed after the apply so that later
//! changes do not conflict with it.

use std::collections::BTreeSet;

use http::Request;
use http::header::CONTENT_TYPE;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ManagedFieldsEntry;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::ApiResource;
use kube::api::DynamicObject;
use kube::api::ListParams;
use kube::core::ObjectMeta;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::change::lease_and_fencing::Fence;
use crate::cluster::change::lease_and_fencing::check_optional_fence;
use crate::cluster::fault::Fault;
use crate::ensemble::intent::labels;
use crate::observation::object_facts::externally_edited_fields::external_fields;
use crate::observation::object_facts::externally_edited_fields::remove_managers;
use crate::observation::object_facts::externally_edited_fields::revert_fields;

/// The field manager of the reverting patch.
const REVERT_MANAGER: &str = "kubectl-zk-take-back";

/// The managers of `kubectl apply`, with `--server-side` and without.
const KUBECTL_APPLY: [&str; 2] = ["kubectl", "kubectl-client-side-apply"];

/// RFC 6902.
const JSON_PATCH: &str = "application/json-patch+json";

/// The kinds that every modifying verb has permission to `list`.
const LISTED: [&str; 2] = ["Service", "StatefulSet"];

/// The number of attempts on conflict. A controller writes to an object right after it changes.
const TRIES: usize = 5;

/// The API location of an object. It is untyped, so that the code below is compiled once for all
/// kinds.
struct ObjectLocation {
    kind: ApiResource,
    path: String,
    name: String,
}

/// Reverts external edits, and returns whether there were any. Fails with a conflict if the
/// object keeps changing.
pub(crate) async fn revert_drift<K: Object>(
    cluster: &Cluster,
    object: &K,
    fence: Option<Fence<'_>>,
) -> Result<bool, Fault> {
    let wanted = serde_json::to_value(object).unwrap_or_default();
    let steps = |live: &DynamicObject| revert_patch(live, &wanted).0;
    patch_live_version(
        cluster,
        &object_location::<K>(cluster, object.name_any()),
        fence,
        &steps,
    )
    .await
}

/// Removes the field manager of the reverting patch. Call it after the apply.
pub(crate) async fn remove_revert_manager<K: Object>(
    cluster: &Cluster,
    name: &str,
    fence: Option<Fence<'_>>,
) -> Result<(), Fault> {
    let steps = |live: &DynamicObject| remove_managers(&live.metadata, &[REVERT_MANAGER].into());
    patch_live_version(
        cluster,
        &object_location::<K>(cluster, name.to_owned()),
        fence,
        &steps,
    )
    .await?;
    Ok(())
}

/// Adopts an object that `kubectl apply` created from the output of `create --dry-run`.
///
/// The object was just applied without a conflict, so both managers agree on all shared fields.
/// Removing kubectl's manager changes no value, and prevents later conflicts.
pub(crate) async fn adopt_from_kubectl<K: Object>(
    cluster: &Cluster,
    applied: &ObjectMeta,
    fence: Option<Fence<'_>>,
) -> Result<(), Fault> {
    if kubectl_entries(applied).is_empty() {
        return Ok(());
    }
    // A more recent `kubectl apply` may have set other values.
    let steps = |live: &DynamicObject| match kubectl_entries(&live.metadata) {
        entries if entries != kubectl_entries(applied) => Vec::new(),
        entries => {
            let managers = entries.iter().filter_map(|it| it.manager.as_deref());
            remove_managers(&live.metadata, &managers.collect())
        }
    };
    let place = object_location::<K>(cluster, applied.name.clone().unwrap_or_default());
    patch_live_version(cluster, &place, fence, &steps)
        .await
        .map(drop)
}

/// Predicts the object after its external edits are reverted. Returns `None` if it has none or
/// does not exist.
pub(crate) async fn predict_revert<K: Object>(
    cluster: &Cluster,
    object: &K,
) -> Result<Option<Value>, Fault> {
    let wanted = serde_json::to_value(object).unwrap_or_default();
    dry_run_revert(
        cluster,
        &object_location::<K>(cluster, object.name_any()),
        &wanted,
    )
    .await
}

async fn dry_run_revert(
    cluster: &Cluster,
    place: &ObjectLocation,
    wanted: &Value,
) -> Result<Option<Value>, Fault> {
    let Some(live) = live_object(cluster, place).await? else {
        return Ok(None);
    };
    let (steps, given_back) = revert_patch(&live, wanted);
    if steps.is_empty() {
        return Ok(None);
    }
    match json_patch(cluster, place, steps, true).await {
        // The local result lacks the API server's defaults. The real patch will show whether it
        // is accepted.
        Err(fault) if is_refusal(&fault) => Ok(Some(given_back)),
        patched => Ok(serde_json::to_value(patched?).ok()),
    }
}

/// Applies JSON patch operations to the exact version that they were computed for. Returns
/// whether there were any.
async fn patch_live_version(
    cluster: &Cluster,
    place: &ObjectLocation,
    fence: Option<Fence<'_>>,
    steps: &dyn Fn(&DynamicObject) -> Vec<Value>,
) -> Result<bool, Fault> {
    let mut tries = 0;
    loop {
        let Some(live) = live_object(cluster, place).await? else {
            return Ok(false);
        };
        let mut steps = steps(&live);
        if steps.is_empty() {
            return Ok(false);
        }
        let version = live.resource_version().unwrap_or_default();
        let path = "/metadata/resourceVersion";
        steps.push(json!({"op": "replace", "path": path, "value": version}));
        check_optional_fence(cluster, fence).await?;
        tries += 1;
        match json_patch(cluster, place, steps, false).await {
            Err(fault) if fault.is_conflict() && tries < TRIES => {}
            result => return result.map(|_| true),
        }
    }
}

async fn json_patch(
    cluster: &Cluster,
    ObjectLocation { path, name, .. }: &ObjectLocation,
    steps: Vec<Value>,
    dry_run: bool,
) -> Result<DynamicObject, Fault> {
    let dry_run = if dry_run { "&dryRun=All" } else { "" };
    let request = Request::patch(format!(
        "{path}/{name}?fieldManager={REVERT_MANAGER}{dry_run}"
    ))
    .header(CONTENT_TYPE, JSON_PATCH)
    .body(Value::Array(steps).to_string().into_bytes())
    .map_err(|error| Fault::Answer(error.to_string()))?;
    Ok(cluster.client.request(request).await?)
}

/// Reads the live object, including unknown fields. `create` may list the kinds in `LISTED`,
/// and get the others.
async fn live_object(
    cluster: &Cluster,
    place: &ObjectLocation,
) -> Result<Option<DynamicObject>, Fault> {
    let ObjectLocation { kind, name, .. } = place;
    let api: Api<DynamicObject> =
        Api::namespaced_with(cluster.client.clone(), &cluster.namespace, kind);
    if !LISTED.contains(&kind.kind.as_str()) {
        return Ok(api.get_opt(name).await?);
    }
    let named = ListParams::default().fields(&format!("metadata.name={name}"));
    let found = api.list(&named).await?;
    Ok(found.items.into_iter().find(|it| it.name_any() == *name))
}

fn object_location<K: Object>(cluster: &Cluster, name: String) -> ObjectLocation {
    ObjectLocation {
        kind: ApiResource::erase::<K>(&()),
        path: K::url_path(&(), Some(&cluster.namespace)),
        name,
    }
}

/// Returns the managed fields entries of `kubectl apply` that include the plugin's managed-by
/// label.
fn kubectl_entries(metadata: &ObjectMeta) -> Vec<&ManagedFieldsEntry> {
    let label = format!("f:{}", labels::MANAGED_BY);
    let is_whole = |entry: &ManagedFieldsEntry| {
        let fields = entry.fields_v1.as_ref();
        fields.is_some_and(|it| it.0["f:metadata"]["f:labels"][&label].is_object())
            && KUBECTL_APPLY.contains(&entry.manager.as_deref().unwrap_or_default())
    };
    metadata
        .managed_fields
        .iter()
        .flatten()
        .filter(|it| is_whole(it))
        .collect()
}

/// Whether the API server rejected the object itself.
pub(crate) fn is_refusal(fault: &Fault) -> bool {
    !fault.is_forbidden() && !fault.is_transient()
}

/// Returns the JSON patch that reverts external edits and removes their managers, and the resulting
/// object.
fn revert_patch(live: &DynamicObject, wanted: &Value) -> (Vec<Value>, Value) {
    let fields = external_fields(&live.metadata);
    let mut object = serde_json::to_value(live).unwrap_or_default();
    let mut steps = revert_fields(&mut object, &fields, wanted);
    let by: BTreeSet<&str> = fields.iter().map(|field| field.manager.as_str()).collect();
    steps.extend(remove_managers(&live.metadata, &by));
    (steps, object)
}
