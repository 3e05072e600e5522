//! Checks that the Secrets and ConfigMaps referenced by a pod template exist. Reads only their
//! metadata, never their contents.

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Event;
use k8s_openapi::api::core::v1::Secret;
use kube::Api;
use serde_json::json;

use crate::cluster::Cluster;
use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::intent::pod_template::SERVER;
use crate::ensemble::intent::pod_template::references;
use crate::ensemble::intent::pod_template::references::Reference;
use crate::ensemble::observed::Pod;

impl Cluster {
    /// Records the missing objects on each pod that has the current template and has not started.
    pub(super) async fn explain_references(&self, seen: &mut Observed) {
        let starting = seen.members.values().filter(|it| awaits_start(seen, it));
        let starting: Vec<_> = starting.map(|it| it.id).collect();
        let template = seen.ensemble().and_then(|it| it.pod_template.as_ref());
        let Some(template) = template.filter(|_| !starting.is_empty()) else {
            return;
        };
        for reference in references::required(&template.over(json!({}), SERVER)) {
            let exists = self.exists(&seen.namespace, &reference).await;
            let waiting = seen
                .members
                .values_mut()
                .filter(|it| starting.contains(&it.id));
            for pod in waiting.filter_map(|it| it.pod.as_mut()) {
                let is_missing = match exists {
                    Some(exists) => !exists,
                    None => {
                        self.kubelet_reports_missing(&seen.namespace, pod, &reference)
                            .await
                    }
                };
                pod.missing.extend(is_missing.then(|| reference.clone()));
            }
        }
    }

    /// Returns the objects of the pod template that are known not to exist.
    pub(crate) async fn missing_references(&self, ensemble: &Ensemble) -> Vec<Reference> {
        let templates = ensemble.pod_template.iter();
        let mut missing = Vec::new();
        for reference in templates.flat_map(|it| references::required(&it.over(json!({}), SERVER)))
        {
            // `create` creates these itself.
            let name = &ensemble.name;
            let is_own = [
                Reference::Secret(name.identity()),
                Reference::ConfigMap(name.intent()),
            ]
            .contains(&reference);
            if !is_own && self.exists(&self.namespace, &reference).await == Some(false) {
                missing.push(reference);
            }
        }
        missing
    }

    /// Returns `None` if the request fails. A Role may allow only the ensemble's own objects.
    async fn exists(&self, namespace: &str, reference: &Reference) -> Option<bool> {
        let client = self.client.clone();
        match reference {
            Reference::Secret(name) => {
                let api = Api::<Secret>::namespaced(client, namespace);
                Some(api.get_metadata_opt(name).await.ok()?.is_some())
            }
            Reference::ConfigMap(name) => {
                let api = Api::<ConfigMap>::namespaced(client, namespace);
                Some(api.get_metadata_opt(name).await.ok()?.is_some())
            }
        }
    }

    /// Whether the container's status or the pod's last event says that the object does not exist.
    async fn kubelet_reports_missing(
        &self,
        namespace: &str,
        pod: &Pod,
        reference: &Reference,
    ) -> bool {
        let of_node =
            |it: &Event| !matches!(it.reason.as_deref(), Some("Scheduled" | "FailedScheduling"));
        let last = self.last_event(namespace, ("Pod", &pod.name, &pod.uid), of_node);
        let event = last.await.and_then(|it| it.message);
        let status = pod.waiting.iter().map(|(_, message)| message);
        status.chain(&event).any(|it| reference.is_missing_in(it))
    }
}

fn awaits_start(seen: &Observed, member: &Member) -> bool {
    let waits = |pod: &Pod| pod.never_ran() && !pod.deleting;
    !seen.awaits_update(member) && member.pod.as_ref().is_some_and(waits)
}
