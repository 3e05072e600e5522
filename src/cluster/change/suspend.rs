//! Scales the servers' StatefulSets to 0 and back, for `scale --replicas 0`.

use std::collections::BTreeSet;

use k8s_openapi::api::apps::v1::StatefulSet;
use kube::api::Patch;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::change::concurrent_writes::write_all;
use crate::cluster::change::lease_and_fencing::patch_params;
use crate::cluster::fault::Fault;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;

pub(crate) async fn set_suspended(
    cluster: &Cluster,
    seen: &Observed,
    servers: &BTreeSet<ServerId>,
    is_suspended: bool,
) -> Result<(), Fault> {
    let members = servers.iter().filter_map(|id| seen.members.get(id));
    let sets: Vec<_> = members.filter_map(|it| it.workload.as_ref()).collect();
    let api = &cluster.api::<StatefulSet>();
    let params = &patch_params();
    let written = write_all(&sets, |set| async move {
        let patch = Patch::Merge(json!({
            "metadata": {
                "uid": set.uid,
                "annotations": {labels::STOPPED: is_suspended.then_some("true")},
            },
            "spec": {
                "replicas": u8::from(!is_suspended),
                // With an edited policy, Kubernetes would delete the claim of a stopped server.
                "persistentVolumeClaimRetentionPolicy": {"whenScaled": "Retain"},
            },
        }));
        api.patch(&set.name, params, &patch).await?;
        Ok::<_, Fault>(())
    });
    written.await.map(drop)
}
