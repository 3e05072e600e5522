//! StorageClasses, the trial of a new disk, and the garbage collection that removes it.

use serde_json::Value;
use serde_json::json;

use crate::fake::controllers::PodOutcome;
use crate::fake::controllers::status;
use crate::fake::objects::Key;
use crate::fake::objects::Store;

impl Store {
    /// Adds `fast`, the default class `standard`, and `manual`, which has no provisioner.
    pub(crate) fn add_storage_classes(&mut self) {
        self.default_class = Some("standard");
        for (name, provisioner) in [
            ("standard", "csi"),
            ("fast", "csi"),
            ("manual", "kubernetes.io/no-provisioner"),
        ] {
            let is_default = (name == "standard").to_string();
            let annotations = json!({"storageclass.kubernetes.io/is-default-class": is_default});
            let metadata = json!({"name": name, "annotations": annotations});
            let class = json!({"metadata": metadata, "provisioner": provisioner});
            self.put("storageclasses", "", class);
        }
    }

    /// Provisions the claim of a trial, and gives its pod its outcome, which is success unless a test
    /// has set another.
    pub(crate) fn run_trial(&mut self, key: &Key) {
        if key.0 == "persistentvolumeclaims"
            && key.2.ends_with("-disk-trial")
            && let Some(claim) = self.objects.get_mut(key)
            && claim["spec"]["storageClassName"] != "manual"
        {
            claim["metadata"]["annotations"]["volume.kubernetes.io/storage-provisioner"] =
                "csi".into();
        }
        if key.0 == "pods"
            && (key.2.ends_with("-disk-trial") || key.2.contains("-image-trial"))
            && let Some(pod) = self.objects.get_mut(key)
        {
            let outcome = self
                .controllers
                .trial
                .clone()
                .unwrap_or(PodOutcome::Ended(0, ""));
            pod["status"] = status(&pod["spec"]["containers"][0]["name"], &outcome);
        }
    }

    /// Removes the objects whose owner was a ConfigMap, and the claims whose owner was any object,
    /// that no longer exists.
    pub(crate) fn collect_garbage(&mut self) {
        while let Some(key) = self
            .objects
            .iter()
            .find_map(|(key, object)| self.is_orphan(key, object).then(|| key.clone()))
        {
            self.objects.remove(&key);
        }
    }

    fn is_orphan(&self, (resource, namespace, _): &Key, object: &Value) -> bool {
        let owner = &object["metadata"]["ownerReferences"][0];
        let is_owned_claim = resource == "persistentvolumeclaims" && owner.is_object();
        (owner["kind"] == "ConfigMap" || is_owned_claim) && {
            let resource = owner["kind"].as_str().unwrap().to_lowercase() + "s";
            let key = [
                resource.as_str(),
                namespace,
                owner["name"].as_str().unwrap(),
            ]
            .map(str::to_owned);
            let found = self.objects.get(&key.into());
            found.is_none_or(|it| it["metadata"]["uid"] != owner["uid"])
        }
    }
}
