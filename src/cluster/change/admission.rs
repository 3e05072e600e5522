//! Whether the API server would take a server's pod and its disk. It takes a StatefulSet even where it never takes its pods: quotas,
//! limits and the namespace's security standard are held against pods alone.

use k8s_openapi::api::apps::v1::StatefulSet;
use kube::api::PostParams;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::fault::Fault;
use crate::manifest::first_pod;

impl Cluster {
    /// Has the API server judge the pod, and makes none.
    ///
    /// # Errors
    /// It would refuse it; a right is missing; any other fault.
    pub(crate) async fn admit_pod(&self, set: &StatefulSet) -> Result<(), Fault> {
        self.admit(first_pod::pod(set)).await
    }

    /// The same for its disk.
    ///
    /// # Errors
    /// As for the pod.
    pub(crate) async fn admit_disk(&self, set: &StatefulSet) -> Result<(), Fault> {
        self.admit(first_pod::disk(set)).await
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
