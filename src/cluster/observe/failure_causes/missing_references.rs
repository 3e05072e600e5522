//! Checks that the Secrets and ConfigMaps referenced by a pod template exist. Reads only their
//! metadata, unless the template names a key.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Event;
use k8s_openapi::api::core::v1::Secret;
use kube::Api;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::intent::pod_template::SERVER;
use crate::ensemble::intent::pod_template::references;
use crate::ensemble::intent::pod_template::references::Reference;
use crate::ensemble::observed::Pod;

/// Records the missing objects on each pod that has the current template and has not started.
pub(super) async fn explain_references(cluster: &Cluster, seen: &mut Observed) {
    let starting = seen.members.values().filter(|it| awaits_start(seen, it));
    let starting: Vec<_> = starting.map(|it| it.id).collect();
    let template = seen.ensemble().and_then(|it| it.pod_template.as_ref());
    let Some(template) = template.filter(|_| !starting.is_empty()) else {
        return;
    };
    for reference in references::required(&template.over(json!({}), SERVER)).into_keys() {
        let exists = exists(cluster, &seen.namespace, &reference).await;
        let waiting = seen
            .members
            .values_mut()
            .filter(|it| starting.contains(&it.id));
        for pod in waiting.filter_map(|it| it.pod.as_mut()) {
            let is_missing = match exists {
                Ok(exists) => !exists,
                Err(_) => kubelet_reports_missing(cluster, &seen.namespace, pod, &reference).await,
            };
            pod.missing.extend(is_missing.then(|| reference.clone()));
        }
    }
}

/// Returns those of `keys` that the object lacks, or `None` if it does not exist.
pub(crate) async fn missing_keys(
    cluster: &Cluster,
    reference: &Reference,
    keys: &BTreeSet<String>,
) -> Result<Option<BTreeSet<String>>, Fault> {
    let present = match reference {
        _ if keys.is_empty() => exists(cluster, &cluster.namespace, reference)
            .await?
            .then(BTreeSet::new),
        Reference::Secret(name) => {
            let found = cluster.api::<Secret>().get_opt(name).await?;
            found.map(|it| it.data.unwrap_or_default().into_keys().collect())
        }
        Reference::ConfigMap(name) => cluster.api::<ConfigMap>().get_opt(name).await?.map(|it| {
            let binary = it.binary_data.unwrap_or_default().into_keys();
            binary
                .chain(it.data.unwrap_or_default().into_keys())
                .collect()
        }),
    };
    Ok(present.map(|it| keys - &it))
}

async fn exists(cluster: &Cluster, namespace: &str, reference: &Reference) -> Result<bool, Fault> {
    let client = cluster.client.clone();
    match reference {
        Reference::Secret(name) => {
            let api = Api::<Secret>::namespaced(client, namespace);
            Ok(api.get_metadata_opt(name).await?.is_some())
        }
        Reference::ConfigMap(name) => {
            let api = Api::<ConfigMap>::namespaced(client, namespace);
            Ok(api.get_metadata_opt(name).await?.is_some())
        }
    }
}

/// Whether the container's status or the pod's last event says that the object does not exist.
async fn kubelet_reports_missing(
    cluster: &Cluster,
    namespace: &str,
    pod: &Pod,
    reference: &Reference,
) -> bool {
    let of_node =
        |it: &Event| !matches!(it.reason.as_deref(), Some("Scheduled" | "FailedScheduling"));
    let last = lists::last_event(
        &cluster.client,
        namespace,
        ("Pod", &pod.name, &pod.uid),
        of_node,
    );
    let event = last.await.and_then(|it| it.message);
    let status = pod.waiting.iter().map(|(_, message)| message);
    status.chain(&event).any(|it| reference.is_missing_in(it))
}

fn awaits_start(seen: &Observed, member: &Member) -> bool {
    let waits = |pod: &Pod| pod.never_ran() && !pod.deleting;
    !seen.lacks_update(member) && member.pod.as_ref().is_some_and(waits)
}
