//! Checks by dry run whether the API server would admit an object. Quotas, limits and the Pod Security
//! Standard apply to pods and claims, and not to the StatefulSet that creates them.

use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::PostParams;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::fault::Fault;
use crate::cluster::fault::admission::Rejection;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::labels;
use crate::manifest::services;
use crate::manifest::trials;

/// What the API server says to the creation of an object.
pub(crate) enum Admission<K> {
    /// The object, with the changes that admission makes.
    Admitted(Box<K>),
    /// The object was admitted, but another one has its name.
    NameTaken(Fault),
    /// A quota is used up.
    NoRoom(Fault),
    Rejected(Fault),
    Unknown(Fault),
}

impl<K> Admission<K> {
    pub(crate) fn into_result(self) -> Result<Box<K>, Fault> {
        match self {
            Self::Admitted(object) => Ok(object),
            Self::NameTaken(fault)
            | Self::NoRoom(fault)
            | Self::Rejected(fault)
            | Self::Unknown(fault) => Err(fault),
        }
    }
}

/// Creates an object in a dry run.
pub(crate) async fn admission<K: Object>(cluster: &Cluster, object: &K) -> Admission<K> {
    let dry = PostParams {
        dry_run: true,
        ..PostParams::default()
    };
    let created = Box::pin(cluster.api::<K>().create(&dry, object)).await;
    match created.map_err(Fault::from) {
        Ok(admitted) => Admission::Admitted(Box::new(admitted)),
        Err(fault) if fault.is_already_exists() => Admission::NameTaken(fault),
        Err(fault) if fault.is_quota_exceeded() => Admission::NoRoom(fault),
        Err(fault) if fault.is_rejection() => Admission::Rejected(fault),
        Err(fault) => Admission::Unknown(fault),
    }
}

/// Like `admission`, for a pod that a controller will create. A webhook, policy or proxy may
/// object to the user and not to the pod, so its rejection counts only if it admits `usual`, a pod
/// that is known to be acceptable.
pub(crate) async fn admission_by_controller(
    cluster: &Cluster,
    pod: &Pod,
    usual: &Pod,
) -> Admission<Pod> {
    match admission(cluster, pod).await {
        Admission::Rejected(fault)
            if !fault.rejection().is_some_and(Rejection::is_built_in)
                && (pod == usual || !passes_policies(cluster, usual).await) =>
        {
            Admission::Unknown(fault)
        }
        admission => admission,
    }
}

/// Returns whether the pod is admitted, or is rejected because of a quota.
pub(crate) async fn passes_policies(cluster: &Cluster, pod: &Pod) -> bool {
    match admission(cluster, pod).await {
        Admission::Admitted(_) | Admission::NameTaken(_) | Admission::NoRoom(_) => true,
        Admission::Rejected(fault) | Admission::Unknown(fault) => {
            fault.rejection() == Some(Rejection::UnspecifiedResources)
        }
    }
}

/// Fails unless the object, if there is one, would be admitted.
pub(crate) async fn admit<K: Object>(cluster: &Cluster, object: Option<K>) -> Result<(), Fault> {
    let Some(object) = object else {
        return Ok(());
    };
    match admission(cluster, &object).await {
        Admission::NameTaken(_) => Ok(()),
        admission => admission.into_result().map(drop),
    }
}

/// Returns the StorageClass that admission gives to a new claim of an ensemble that names none.
pub(crate) async fn default_storage_class(
    cluster: &Cluster,
    ensemble: &Ensemble,
) -> Result<Option<String>, Fault> {
    let mut claim = trials::claim(ensemble).unwrap_or_default();
    claim.metadata.name = Some(format!("{}-default", ensemble.name.disk_trial()));
    let admitted = admission(cluster, &claim).await.into_result()?;
    Ok(admitted.spec.and_then(|it| it.storage_class_name))
}

/// Makes the requests with which `create` reads and applies a policy, the latter as a dry run.
pub(crate) async fn admit_policy(
    cluster: &Cluster,
    policy: Option<NetworkPolicy>,
) -> Result<(), Fault> {
    if let Some(policy) = policy {
        let name = policy.name_any();
        cluster.get::<NetworkPolicy>(&name).await?;
        let params = PatchParams::apply(labels::MANAGER).force().dry_run();
        cluster
            .api::<NetworkPolicy>()
            .patch(&name, &params, &Patch::Apply(&policy))
            .await?;
    }
    Ok(())
}

/// Applies the client Service in a dry run, if it asks for a node port or an IP family that the
/// cluster may not have.
pub(crate) async fn admit_client_service(
    cluster: &Cluster,
    ensemble: &Ensemble,
) -> Result<(), Fault> {
    if !ensemble.routing.is_default() {
        let params = PatchParams::apply(labels::MANAGER).force().dry_run();
        cluster
            .server_side_apply(&services::client(ensemble), &params)
            .await?;
    }
    Ok(())
}
