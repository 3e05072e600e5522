//! Simulated delays in the pod lifecycle, counted in pod list requests. By default there are none.

use serde_json::json;

use crate::fake::controllers::PodOutcome;
use crate::fake::controllers::status;
use crate::fake::objects::Key;
use crate::fake::objects::Store;

/// The resource that stores earlier pod templates.
pub(crate) const REVISIONS: &str = "controllerrevisions";

/// Delays, counted in pod list requests.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct PodDelays {
    /// Until a deleted pod is gone.
    pub(crate) ending: usize,
    /// Until its replacement runs.
    pub(crate) starting: usize,
    /// Until a controller has seen a changed template.
    pub(crate) seeing: usize,
}

impl Store {
    /// Advances time by one pod list request.
    pub(crate) fn tick(&mut self) {
        for key in due(&mut self.controllers.ending) {
            self.remove_pod(&key);
        }
        for key in due(&mut self.controllers.starting) {
            self.start_pod(&key);
        }
        for key in due(&mut self.controllers.seeing) {
            self.sync_revision(&key);
        }
    }

    /// Starts a pod's container.
    pub(crate) fn start_pod(&mut self, key: &Key) {
        let Some(pod) = self.objects.get_mut(key) else {
            return;
        };
        let container = pod["spec"]["containers"][0]["name"].clone();
        pod["status"] = status(&container, &PodOutcome::Runs);
        self.controllers.zoo.reset_server(&key.2, true);
    }

    /// Lets the controller notice a StatefulSet's newest template.
    pub(crate) fn sync_revision(&mut self, key: &Key) {
        let Some(set) = self.objects.get(key) else {
            return;
        };
        let template = set["spec"]["template"].clone();
        let revision = self.controllers.revision(&key.2, template.clone());
        let kept = json!({"apiVersion": "apps/v1", "kind": "ControllerRevision", "revision": 1,
            "metadata": {"name": revision, "namespace": key.1}, "data": {"spec": {"template": template}}});
        let name = (REVISIONS.to_owned(), key.1.clone(), revision.clone());
        self.objects.insert(name, kept);
        let set = self.objects.get_mut(key).unwrap();
        set["status"]["updateRevision"] = revision.into();
        set["status"]["observedGeneration"] = set["metadata"]["generation"].clone();
    }
}

/// Counts all delays down, and returns those that have expired.
fn due(waiting: &mut std::collections::BTreeMap<Key, usize>) -> Vec<Key> {
    for looks in waiting.values_mut() {
        *looks = looks.saturating_sub(1);
    }
    let due: Vec<Key> = waiting
        .iter()
        .filter(|(_, looks)| **looks == 0)
        .map(|(key, _)| key.clone())
        .collect();
    for key in &due {
        waiting.remove(key);
    }
    due
}
