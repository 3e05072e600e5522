//! Checks that the namespace's quotas fit all servers together, since the API server admits one pod
//! at a time. Only certain failures are reported: scoped quotas and anything that admission adds to
//! a pod are ignored (Kubernetes: "Resource Quotas").

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ResourceQuota;
use k8s_openapi::apimachinery::pkg::api::resource;
use kube::ResourceExt as _;

use crate::cluster::Cluster;
use crate::ensemble::Quantity;
use crate::manifest::predicted_pod_and_claim;

impl Cluster {
    /// Describes a quota that the new servers would exceed, counting claims only with `new_disks`.
    /// `None` if they fit or quotas cannot be listed.
    pub(crate) async fn quota_shortfall(
        &self,
        sets: &[StatefulSet],
        new_disks: bool,
    ) -> Option<String> {
        let needed = |key: &str| {
            let disks = sets
                .iter()
                .filter(|_| new_disks)
                .filter_map(|set| disk_usage(set, key));
            sets.iter()
                .filter_map(|set| pod_usage(set, key))
                .chain(disks)
                .sum()
        };
        let quotas: Vec<ResourceQuota> = self.list_all().await.ok()?;
        quotas.iter().find_map(|quota| {
            let (name, count, what) = (quota.name_any(), sets.len(), exceeded(quota, needed)?);
            Some(format!(
                "ResourceQuota {name} has no room for {count} servers: {what}"
            ))
        })
    }
}

fn exceeded(quota: &ResourceQuota, needed: impl Fn(&str) -> i128) -> Option<String> {
    let spec = quota.spec.as_ref()?;
    let is_for_all = spec.scopes.is_none() && spec.scope_selector.is_none();
    let status = quota.status.as_ref().filter(|_| is_for_all)?;
    status.hard.as_ref()?.iter().find_map(|(key, hard)| {
        let (used, needed) = (status.used.as_ref()?.get(key)?, needed(key));
        let lacks = 0 < needed && millis(hard)? < millis(used)? + needed;
        lacks.then(|| format!("{key} is limited to {}, and {} is used", hard.0, used.0))
    })
}

fn pod_usage(set: &StatefulSet, key: &str) -> Option<i128> {
    if matches!(key, "pods" | "count/pods") {
        return Some(1_000);
    }
    let containers = predicted_pod_and_claim::pod(set)?
        .spec?
        .containers
        .into_iter();
    let each = containers.filter_map(|it| match key.strip_prefix("limits.") {
        Some(name) => millis(it.resources?.limits?.get(name)?),
        None => millis(
            it.resources?
                .requests?
                .get(key.trim_start_matches("requests."))?,
        ),
    });
    Some(each.sum())
}

fn disk_usage(set: &StatefulSet, key: &str) -> Option<i128> {
    let requests = predicted_pod_and_claim::disk(set)?
        .spec?
        .resources?
        .requests?;
    match key.trim_start_matches("count/") {
        "persistentvolumeclaims" => Some(1_000),
        "requests.storage" => millis(requests.get("storage")?),
        _ => None,
    }
}

fn millis(quantity: &resource::Quantity) -> Option<i128> {
    match quantity.0.as_str() {
        "0" => Some(0),
        text => Some(text.parse::<Quantity>().ok()?.millis()),
    }
}
