//! Local volumes, which are provisioned on the node of their first pod.

use serde_json::Value;
use serde_json::json;

use crate::fake::objects::Store;
use crate::search::model_sync::one;
use crate::search::model_sync::uid;
use crate::search::platform::CLAIMS;
use crate::search::platform::edit;
use crate::search::platform::key;
use crate::search::platform::names;
use crate::search::platform::nodes::HOSTNAME;
use crate::search::platform::pod_state::minutes_ago;

pub(crate) const VOLUMES: &str = "persistentvolumes";

pub(crate) fn allow_expansion(store: &mut Store, is_allowed: bool) {
    store.fixed_disks = !is_allowed;
    for name in names(store, "storageclasses") {
        edit(store, "storageclasses", &name, |class| {
            class["allowVolumeExpansion"] = is_allowed.into();
            class["volumeBindingMode"] = "WaitForFirstConsumer".into();
            class["metadata"]["annotations"]["storageclass.kubernetes.io/is-default-class"] =
                (name == "standard").to_string().into();
        });
    }
}

pub(crate) fn claim_name(pod: &Value) -> Option<&str> {
    let mut volumes = pod["spec"]["volumes"].as_array()?.iter();
    volumes.find_map(|it| it["persistentVolumeClaim"]["claimName"].as_str())
}

pub(crate) fn claim_of<'a>(store: &'a Store, pod: &Value) -> Option<&'a Value> {
    one(store, CLAIMS, claim_name(pod)?)
}

pub(crate) fn node_of<'a>(store: &'a Store, claim: &Value) -> Option<&'a str> {
    let volume = store
        .objects
        .get(&key(VOLUMES, claim["spec"]["volumeName"].as_str()?))?;
    let term = &volume["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"][0];
    term["matchExpressions"][0]["values"][0].as_str()
}

/// Binds a claim to a new volume, unless it has one.
pub(crate) fn provision(store: &mut Store, name: &str, node: &str) {
    let claim = store.objects[&key(CLAIMS, name)].clone();
    if claim["spec"]["volumeName"].is_string() {
        return;
    }
    let volume = format!("pvc-{:0>5}", store.version().as_str().unwrap());
    let size = &claim["spec"]["resources"]["requests"];
    let term = json!({"matchExpressions": [{"key": HOSTNAME, "operator": "In", "values": [node]}]});
    let object = json!({
        "apiVersion": "v1", "kind": "PersistentVolume",
        "metadata": {"name": volume}, "status": {"phase": "Bound"},
        "spec": {
            "capacity": size, "accessModes": ["ReadWriteOnce"],
            "storageClassName": claim["spec"]["storageClassName"],
            "claimRef": {"namespace": "default", "name": name, "uid": uid(&claim)},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}},
            "persistentVolumeReclaimPolicy": "Delete",
        },
    });
    store.put(VOLUMES, "", object);
    edit(store, CLAIMS, name, |it| {
        it["metadata"]["annotations"]["volume.kubernetes.io/selected-node"] = node.into();
        it["spec"]["volumeName"] = volume.into();
        it["status"] = json!({"phase": "Bound", "capacity": size});
    });
}

/// Expands claims, removes the terminating ones that no scheduled pod uses, and reclaims or
/// rebinds volumes.
pub(crate) fn reconcile(store: &mut Store) {
    for name in names(store, CLAIMS)
        .iter()
        .filter(|it| it.starts_with("data-"))
    {
        let claim = &store.objects[&key(CLAIMS, name)];
        let uses = |pod: &Value| {
            claim_name(pod) == Some(name.as_str()) && pod["spec"]["nodeName"].is_string()
        };
        let status = if claim["spec"]["volumeName"].is_string() {
            json!({"phase": "Bound", "capacity": claim["spec"]["resources"]["requests"]})
        } else {
            json!({"phase": "Pending"})
        };
        if claim["metadata"]["deletionTimestamp"].is_string() && !store.of("pods").any(uses) {
            store.remove(CLAIMS, name);
        } else if claim["status"] != status {
            edit(store, CLAIMS, name, |it| it["status"] = status);
        }
    }
    for name in names(store, VOLUMES) {
        let volume = &store.objects[&key(VOLUMES, &name)];
        if store.of(CLAIMS).any(|it| it["spec"]["volumeName"] == name) {
            continue;
        }
        let reference = volume["spec"]["claimRef"].clone();
        let claim = reference["name"].as_str().unwrap();
        let unbound = one(store, CLAIMS, claim).filter(|it| it["spec"]["volumeName"].is_null());
        if let Some(uid) = unbound.filter(|_| reference["uid"].is_null()).map(uid) {
            edit(store, CLAIMS, claim, |it| {
                it["spec"]["volumeName"] = name.clone().into();
            });
            edit(store, VOLUMES, &name, |it| {
                it["spec"]["claimRef"]["uid"] = uid.into();
                it["status"]["phase"] = "Bound".into();
            });
        } else if volume["spec"]["persistentVolumeReclaimPolicy"] == "Delete" {
            store.objects.remove(&key(VOLUMES, &name));
        } else if volume["status"]["phase"] == "Bound" {
            edit(store, VOLUMES, &name, |it| {
                it["status"]["phase"] = "Released".into();
                it["status"]["lastPhaseTransitionTime"] = minutes_ago(0);
            });
        }
    }
}
