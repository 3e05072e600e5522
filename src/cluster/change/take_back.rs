//! Reverts external edits and reclaims field ownership. An apply alone is not enough: it ignores
//! fields that it omits, and shares ownership of those that it sets to the same value.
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
use crate::cluster::change::announce::Held;
use crate::cluster::fault::Fault;
use crate::cluster::observe::facts::foreign::foreign;
use crate::cluster::observe::facts::foreign::forget;
use crate::cluster::observe::facts::foreign::restore;
use crate::ensemble::intent::labels;

/// The field manager of the reverting patch.
const BY: &str = "kubectl-zk-take-back";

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
struct Place {
    kind: ApiResource,
    path: String,
    name: String,
}

impl Cluster {
    /// Reverts external edits, and returns whether there were any. Fails with a conflict if the
    /// object keeps changing.
    pub(crate) async fn take_back<K: Object>(
        &self,
        object: &K,
        held: Option<Held<'_>>,
    ) -> Result<bool, Fault> {
        let wanted = serde_json::to_value(object).unwrap_or_default();
        let steps = |live: &DynamicObject| given_back(live, &wanted).0;
        self.patched(&self.place::<K>(object.name_any()), held, &steps)
            .await
    }

    /// Removes the field manager of the reverting patch. Call it after the apply.
    pub(crate) async fn forget_who<K: Object>(
        &self,
        name: &str,
        held: Option<Held<'_>>,
    ) -> Result<(), Fault> {
        let steps = |live: &DynamicObject| forget(&live.metadata, &[BY].into());
        self.patched(&self.place::<K>(name.to_owned()), held, &steps)
            .await?;
        Ok(())
    }

    /// Adopts an object that `kubectl apply` created from the output of `create --dry-run`.
    ///
    /// The object was just applied without a conflict, so both managers agree on all shared fields.
    /// Removing kubectl's manager changes no value, and prevents later conflicts.
    pub(crate) async fn take_over<K: Object>(
        &self,
        applied: &ObjectMeta,
        held: Option<Held<'_>>,
    ) -> Result<(), Fault> {
        if by_kubectl(applied).is_empty() {
            return Ok(());
        }
        // A more recent `kubectl apply` may have set other values.
        let steps = |live: &DynamicObject| match by_kubectl(&live.metadata) {
            entries if entries != by_kubectl(applied) => Vec::new(),
            entries => {
                let managers = entries.iter().filter_map(|it| it.manager.as_deref());
                forget(&live.metadata, &managers.collect())
            }
        };
        let place = self.place::<K>(applied.name.clone().unwrap_or_default());
        self.patched(&place, held, &steps).await.map(drop)
    }

    /// Predicts the object after its external edits are reverted. Returns `None` if it has none or
    /// does not exist.
    pub(crate) async fn taken_back<K: Object>(&self, object: &K) -> Result<Option<Value>, Fault> {
        let wanted = serde_json::to_value(object).unwrap_or_default();
        self.would_be(&self.place::<K>(object.name_any()), &wanted)
            .await
    }

    async fn would_be(&self, place: &Place, wanted: &Value) -> Result<Option<Value>, Fault> {
        let Some(live) = self.live(place).await? else {
            return Ok(None);
        };
        let (steps, given_back) = given_back(&live, wanted);
        if steps.is_empty() {
            return Ok(None);
        }
        match self.patch(place, steps, true).await {
            // The local result lacks the API server's defaults. The real patch will show whether it
            // is accepted.
            Err(fault) if is_refusal(&fault) => Ok(Some(given_back)),
            patched => Ok(serde_json::to_value(patched?).ok()),
        }
    }

    /// Applies JSON patch operations to the exact version that they were computed for. Returns
    /// whether there were any.
    async fn patched(
        &self,
        place: &Place,
        held: Option<Held<'_>>,
        steps: &dyn Fn(&DynamicObject) -> Vec<Value>,
    ) -> Result<bool, Fault> {
        let mut tries = 0;
        loop {
            let Some(live) = self.live(place).await? else {
                return Ok(false);
            };
            let mut steps = steps(&live);
            if steps.is_empty() {
                return Ok(false);
            }
            let version = live.resource_version().unwrap_or_default();
            let path = "/metadata/resourceVersion";
            steps.push(json!({"op": "replace", "path": path, "value": version}));
            self.hold_if(held).await?;
            tries += 1;
            match self.patch(place, steps, false).await {
                Err(fault) if fault.is_conflict() && tries < TRIES => {}
                result => return result.map(|_| true),
            }
        }
    }

    async fn patch(
        &self,
        Place { path, name, .. }: &Place,
        steps: Vec<Value>,
        dry_run: bool,
    ) -> Result<DynamicObject, Fault> {
        let dry_run = if dry_run { "&dryRun=All" } else { "" };
        let request = Request::patch(format!("{path}/{name}?fieldManager={BY}{dry_run}"))
            .header(CONTENT_TYPE, JSON_PATCH)
            .body(Value::Array(steps).to_string().into_bytes())
            .map_err(|error| Fault::Answer(error.to_string()))?;
        Ok(self.client.request(request).await?)
    }

    /// Reads the live object, including unknown fields. `create` may list the kinds in `LISTED`,
    /// and get the others.
    async fn live(&self, place: &Place) -> Result<Option<DynamicObject>, Fault> {
        let Place { kind, name, .. } = place;
        let api: Api<DynamicObject> =
            Api::namespaced_with(self.client.clone(), &self.namespace, kind);
        if !LISTED.contains(&kind.kind.as_str()) {
            return Ok(api.get_opt(name).await?);
        }
        let named = ListParams::default().fields(&format!("metadata.name={name}"));
        let found = api.list(&named).await?;
        Ok(found.items.into_iter().find(|it| it.name_any() == *name))
    }

    fn place<K: Object>(&self, name: String) -> Place {
        Place {
            kind: ApiResource::erase::<K>(&()),
            path: K::url_path(&(), Some(&self.namespace)),
            name,
        }
    }
}

/// Returns the managed fields entries of `kubectl apply` that include the plugin's managed-by
/// label.
fn by_kubectl(metadata: &ObjectMeta) -> Vec<&ManagedFieldsEntry> {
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
    !fault.is_forbidden() && !fault.may_pass()
}

/// Returns the JSON patch that reverts external edits and removes their managers, and the resulting
/// object.
fn given_back(live: &DynamicObject, wanted: &Value) -> (Vec<Value>, Value) {
    let fields = foreign(&live.metadata);
    let mut object = serde_json::to_value(live).unwrap_or_default();
    let mut steps = restore(&mut object, &fields, wanted);
    let by: BTreeSet<&str> = fields.iter().map(|field| field.by.as_str()).collect();
    steps.extend(forget(&live.metadata, &by));
    (steps, object)
}
