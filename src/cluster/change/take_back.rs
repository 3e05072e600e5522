//! Takes an object back from others: applying it leaves alone what it does not name, and what it names stays theirs, too.
//! Knows how to; not whether.
//!
//! One write gives the fields that they set the values that they are to have, and takes out the others: each alone might be
//! invalid. It is done under a name of its own, which is forgotten after the object was applied: a value that is changed
//! later would be a conflict with it.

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

/// Who does it, for the API server's books.
const BY: &str = "kubectl-zk-take-back";

/// The managers of `kubectl apply`, with `--server-side` and without.
const KUBECTL_APPLY: [&str; 2] = ["kubectl", "kubectl-client-side-apply"];

/// RFC 6902.
const JSON_PATCH: &str = "application/json-patch+json";

/// Kinds of which every verb that changes them has the right to `list`.
const LISTED: [&str; 2] = ["Service", "StatefulSet"];

/// How often it is tried: its controller writes into an object that was just changed.
const TRIES: usize = 5;

/// Where an object is. What follows is the same for all kinds, and once in the binary.
struct Place {
    kind: ApiResource,
    path: String,
    name: String,
}

impl Cluster {
    /// Takes back what others set in the object, if they did: whether they did.
    ///
    /// # Errors
    /// Any fault; a conflict if others go on changing it.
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

    /// Forgets by whom it was taken back, once it is applied.
    ///
    /// # Errors
    /// Any fault; a conflict if others go on changing it.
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

    /// Takes over an object of which `kubectl apply` applied what `create --dry-run` printed. It was just `applied` again without
    /// a conflict, so all values that both name are the same. No value changes: a later one is no conflict any more.
    ///
    /// # Errors
    /// Any fault; a conflict if others go on changing it.
    pub(crate) async fn take_over<K: Object>(
        &self,
        applied: &ObjectMeta,
        held: Option<Held<'_>>,
    ) -> Result<(), Fault> {
        if by_kubectl(applied).is_empty() {
            return Ok(());
        }
        // What was applied since may have other values.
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

    /// What an object would be if it was taken back; none if nothing of it is others', or there is none.
    ///
    /// # Errors
    /// Any fault but that the API server would not take it.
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
            // The API server's defaults are missing then; whether it takes it shows when it is done.
            Err(fault) if is_refusal(&fault) => Ok(Some(given_back)),
            patched => Ok(serde_json::to_value(patched?).ok()),
        }
    }

    /// Does these steps to exactly the version that they were made for. Gives whether there were any.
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

    /// An object as it is, with fields that we do not know. `create` may list these kinds, and get the others.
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

/// What `kubectl apply` manages, if it applied the plugin's own label, too.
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

/// Whether the API server will not take an object as it is.
pub(crate) fn is_refusal(fault: &Fault) -> bool {
    !fault.is_forbidden() && !fault.may_pass()
}

/// The steps that give an object back, the fields and the books, and what it is then.
fn given_back(live: &DynamicObject, wanted: &Value) -> (Vec<Value>, Value) {
    let fields = foreign(&live.metadata);
    let mut object = serde_json::to_value(live).unwrap_or_default();
    let mut steps = restore(&mut object, &fields, wanted);
    let by: BTreeSet<&str> = fields.iter().map(|field| field.by.as_str()).collect();
    steps.extend(forget(&live.metadata, &by));
    (steps, object)
}
