//! Checks by dry run whether the API server would admit a server's pod and claim. A StatefulSet is
//! accepted even if its pods never will be, because quotas, limits and the Pod Security Standard
//! apply only to the pods.

use k8s_openapi::api::apps::v1::StatefulSet;
use kube::api::PostParams;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::fault::Fault;
use crate::manifest::predicted_pod_and_claim;

impl Cluster {
    /// Creates the StatefulSet's pod in a dry run.
    pub(crate) async fn admit_pod(&self, set: &StatefulSet) -> Result<(), Fault> {
        self.admit(predicted_pod_and_claim::pod(set)).await
    }

    /// Creates the StatefulSet's claim in a dry run.
    pub(crate) async fn admit_disk(&self, set: &StatefulSet) -> Result<(), Fault> {
        self.admit(predicted_pod_and_claim::disk(set)).await
    }

    pub(crate) async fn admit<K: Object>(&self, object: Option<K>) -> Result<(), Fault> {
        let dry = PostParams {
            dry_run: true,
            ..PostParams::default()
        };
        if let Some(object) = object {
            self.api::<K>().create(&dry, &object).await?;
        }
        Ok(())
    }
}
