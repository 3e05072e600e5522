//! Reads how the LimitRanges and ResourceQuotas of a namespace constrain CPU requests.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::LimitRange;
use k8s_openapi::api::core::v1::LimitRangeItem;
use k8s_openapi::api::core::v1::ResourceQuota;
use k8s_openapi::apimachinery::pkg::api::resource;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::Quantity;
use crate::plan::create::cpu_request::CpuLimitRange;

/// Combines the CPU defaults of all LimitRanges.
pub(crate) async fn cpu_limit_range(cluster: &Cluster) -> Result<CpuLimitRange, Fault> {
    let ranges: Vec<LimitRange> = cluster.list_all().await?;
    let specs = ranges.into_iter().filter_map(|it| it.spec);
    let items: Vec<LimitRangeItem> = specs.flat_map(|it| it.limits).collect();
    let requests = items.iter().map(|it| it.default_request.as_ref());
    let limits = items.iter().map(|it| it.default.as_ref());
    Ok(CpuLimitRange {
        default_request: requests.filter_map(|it| millicores(it, "cpu")).max(),
        default_limit: limits.filter_map(|it| millicores(it, "cpu")).min(),
    })
}

/// Returns the millicores that pods may still request under the tightest quota. A quota with
/// scopes is assumed to apply.
pub(crate) async fn remaining_cpu_quota(cluster: &Cluster) -> Result<Option<i128>, Fault> {
    let quotas: Vec<ResourceQuota> = cluster.list_all().await?;
    let remaining = |quota: &ResourceQuota, key: &str| {
        let hard = millicores(quota.spec.as_ref()?.hard.as_ref(), key)?;
        let used = quota.status.as_ref().and_then(|it| it.used.as_ref());
        Some(hard - millicores(used, key).unwrap_or(0))
    };
    Ok(quotas
        .iter()
        .flat_map(|quota| ["cpu", "requests.cpu"].map(|key| remaining(quota, key)))
        .flatten()
        .min())
}

/// The API server has validated the amount, so one that does not parse is less than a millicore.
fn millicores(list: Option<&BTreeMap<String, resource::Quantity>>, key: &str) -> Option<i128> {
    let amount = list?.get(key)?.0.parse::<Quantity>();
    Some(amount.map_or(0, |it| it.millis()))
}
