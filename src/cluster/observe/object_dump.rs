//! Fetches an ensemble's complete objects and their events for `report`. Never requests Secrets.

use std::collections::BTreeSet;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Event;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::api::ListParams;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists::list;
use crate::ensemble::Observed;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::manifest::services::selects;
use crate::observation::object_facts;

/// The objects of one kind.
pub(crate) struct Documents {
    /// The resource name with its group, such as `statefulsets.apps`.
    pub(crate) resource: &'static str,
    /// A `List`, as printed by `kubectl get -o json`.
    pub(crate) list: Result<Value, Fault>,
}

/// Returns one list for each kind of an ensemble's objects, followed by their events.
pub(crate) async fn documents(cluster: &Cluster, seen: &Observed) -> Vec<Documents> {
    let its = |metadata: &ObjectMeta, object: &Value| belongs_to_ensemble(seen, metadata, object);
    let mut all = vec![
        list_documents::<Pod>(cluster, "pods", its).await,
        list_documents::<StatefulSet>(cluster, "statefulsets.apps", its).await,
        list_documents::<Service>(cluster, "services", its).await,
        list_documents::<ConfigMap>(cluster, "configmaps", its).await,
        list_documents::<PersistentVolumeClaim>(cluster, "persistentvolumeclaims", its).await,
        list_documents::<PodDisruptionBudget>(cluster, "poddisruptionbudgets.policy", its).await,
    ];
    let lists = all.iter().filter_map(|it| it.list.as_ref().ok());
    let names: BTreeSet<String> = lists.flat_map(names).collect();
    let about = |_: &ObjectMeta, event: &Value| {
        let name = event["involvedObject"]["name"].as_str();
        name.is_some_and(|name| names.contains(name))
    };
    all.push(list_documents::<Event>(cluster, "events", about).await);
    all
}

async fn list_documents<K: Object>(
    cluster: &Cluster,
    resource: &'static str,
    is_wanted: impl Fn(&ObjectMeta, &Value) -> bool,
) -> Documents {
    let found = list::<K>(&cluster.api(), &ListParams::default()).await;
    let document = |object: K| {
        let document = serde_json::to_value(&object).ok()?;
        is_wanted(object.meta(), &document).then_some(document)
    };
    let documents = |found: Vec<K>| {
        let items: Vec<Value> = found.into_iter().filter_map(document).collect();
        json!({"apiVersion": "v1", "kind": "List", "items": items})
    };
    Documents {
        resource,
        list: found.map(documents),
    }
}

fn names(list: &Value) -> Vec<String> {
    let items = list["items"].as_array().into_iter().flatten();
    let names = items.filter_map(|item| item["metadata"]["name"].as_str());
    names.map(str::to_owned).collect()
}

/// Whether an object belongs to the ensemble: by its labels (even if edited), as a server's pod, or
/// as a Service that selects a manually created ensemble's pods.
fn belongs_to_ensemble(seen: &Observed, metadata: &ObjectMeta, object: &Value) -> bool {
    let (name, spec) = (metadata.name.as_deref(), &object["spec"]);
    let mut relabelled = seen.relabelled.iter().map(|it| Some(it.object_ref()?.name));
    let mut pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    let is_pod = pods.any(|pod| name == Some(&pod.name)) && spec["containers"].is_array();
    let is_set = seen.is_third_party() && name == Some(seen.name.as_str());
    let leads = !seen.is_managed() && spec["selector"][labels::NAME] == labels::POD;
    let is_named = is_pod || is_set || relabelled.any(|it| it == name);
    object_facts::is_ours(metadata, &seen.name)
        || is_named
        || leads
        || belongs_to_third_party(seen, name.unwrap_or_default(), spec)
}

/// Whether an object selects a third-party ensemble's pods or is one of their claims. ConfigMaps
/// are excluded, because they may hold passwords.
fn belongs_to_third_party(seen: &Observed, name: &str, spec: &Value) -> bool {
    let Some(managed_by) = &seen.maker else {
        return false;
    };
    let selector = spec["selector"]
        .get("matchLabels")
        .unwrap_or(&spec["selector"]);
    let selector: Labels = serde_json::from_value(selector.clone()).unwrap_or_default();
    let mut pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    let is_claim =
        spec["accessModes"].is_array() && pods.any(|pod| name.ends_with(&format!("-{}", pod.name)));
    is_claim
        || !selector.is_empty()
            && managed_by
                .labels
                .values()
                .any(|pod| selects(&selector, pod))
}
