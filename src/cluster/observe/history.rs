//! Reads an ensemble's history.

use k8s_openapi::api::core::v1::ConfigMap;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::EnsembleName;
use crate::ensemble::history::HistoryEntry;
use crate::ensemble::store;

/// Returns the entries, oldest first. It needs only the right to list ConfigMaps, as `status` does.
pub(crate) async fn entries(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Vec<HistoryEntry>, Fault> {
    let map: Option<ConfigMap> = cluster.listed(&name.history()).await?;
    let entries = map.iter().flat_map(store::history);
    Ok(entries.map(|(_, entry)| entry).collect())
}
