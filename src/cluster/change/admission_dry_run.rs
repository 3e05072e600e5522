//! Checks by dry run whether the API server would admit a server's pod and claim. A StatefulSet is
//! accepted even if its pods never will be, because quotas, limits and the Pod Security Standard
//! apply only to the pods.

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use kube::ResourceExt as _;
use kube::api::ListParams;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::PostParams;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::manifest::predicted_pod_and_claim;
use crate::manifest::services;

impl Cluster {
    /// Creates the StatefulSet's pod in a dry run.
    pub(crate) async fn admit_pod(&self, set: &StatefulSet) -> Result<(), Fault> {
        self.admit(predicted_pod_and_claim::pod(set)).await
    }

    /// Creates the StatefulSet's claim in a dry run.
    pub(crate) async fn admit_disk(&self, set: &StatefulSet) -> Result<(), Fault> {
        self.admit(predicted_pod_and_claim::disk(set)).await
    }

    /// Makes the requests with which `create` reads and applies a policy, the latter as a dry run.
    pub(crate) async fn admit_policy(&self, policy: Option<NetworkPolicy>) -> Result<(), Fault> {
        if let Some(policy) = policy {
            let name = policy.name_any();
            self.get::<NetworkPolicy>(&name).await?;
            let params = PatchParams::apply(labels::MANAGER).force().dry_run();
            self.api::<NetworkPolicy>()
                .patch(&name, &params, &Patch::Apply(&policy))
                .await?;
        }
        Ok(())
    }

    /// Applies the client Service in a dry run, if it asks for a node port or an IP family that the
    /// cluster may not have.
    pub(crate) async fn admit_client_service(&self, ensemble: &Ensemble) -> Result<(), Fault> {
        if !ensemble.routing.is_default() {
            let params = PatchParams::apply(labels::MANAGER).force().dry_run();
            self.server_side_apply(&services::client(ensemble), &params)
                .await?;
        }
        Ok(())
    }

    pub(crate) async fn admit<K: Object>(&self, object: Option<K>) -> Result<(), Fault> {
        if let Some(object) = object {
            self.as_admitted(&object).await?;
        }
        Ok(())
    }

    /// Creates an object in a dry run, and returns it with the changes that admission makes.
    pub(crate) async fn as_admitted<K: Object>(&self, object: &K) -> Result<K, Fault> {
        let dry = PostParams {
            dry_run: true,
            ..PostParams::default()
        };
        Ok(self.api::<K>().create(&dry, object).await?)
    }

    /// Lists the ensemble's objects of one kind by their instance label.
    pub(crate) async fn list_of_ensemble<K: Object>(
        &self,
        name: &EnsembleName,
    ) -> Result<Vec<K>, Fault> {
        let selector = format!("{}={name}", labels::INSTANCE);
        let mut objects: Vec<K> =
            lists::list(&self.api(), &ListParams::default().labels(&selector)).await?;
        objects.retain(|it| name.owns(K::KIND, it.meta().name.as_deref().unwrap_or_default()));
        Ok(objects)
    }
}
