//! Writes and removes the copy of the seal in the identity Secret.

use k8s_openapi::api::core::v1::Secret;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::intent::labels;
use crate::manifest::identity_secret;

/// Adds or removes the copy. Fails with a conflict if the Secret has changed since it was read.
pub(crate) async fn set_seal_copy(
    cluster: &Cluster,
    identity: &Secret,
    is_sealed: bool,
) -> Result<(), Fault> {
    if identity_secret::is_sealed(identity) == is_sealed {
        return Ok(());
    }
    let patch = Patch::Merge(json!({
        "metadata": {"uid": identity.uid(), "resourceVersion": identity.resource_version()},
        "data": {identity_secret::FOUNDED: is_sealed.then(identity_secret::seal_value)},
    }));
    let params = PatchParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PatchParams::default()
    };
    let api = cluster.api::<Secret>();
    api.patch(&identity.name_any(), &params, &patch).await?;
    Ok(())
}
