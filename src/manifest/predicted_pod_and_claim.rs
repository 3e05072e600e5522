//! Builds the pods and claims that controllers would create.

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::batch::v1::CronJob;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::PersistentVolumeClaimVolumeSource;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Volume;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;

use crate::ensemble::intent::labels;
use crate::manifest::pod::DATA;

/// A placeholder for the UID of an owner that does not exist yet.
const NO_UID: &str = "00000000-0000-0000-0000-000000000000";

/// Builds the claim, or returns `None` if the StatefulSet has no claim template.
pub(crate) fn disk(set: &StatefulSet) -> Option<PersistentVolumeClaim> {
    let spec = set.spec.as_ref()?;
    let template = spec.volume_claim_templates.as_ref()?.first()?;
    let name = format!("{DATA}-{}-0", set.metadata.name.as_ref()?);
    // The controller adds the selector labels.
    let mut all = template.metadata.labels.clone().unwrap_or_default();
    all.extend(spec.selector.match_labels.clone().unwrap_or_default());
    Some(PersistentVolumeClaim {
        metadata: ObjectMeta {
            annotations: template.metadata.annotations.clone(),
            ..labels::metadata(name, all)
        },
        spec: template.spec.clone(),
        status: None,
    })
}

/// Builds the pod with ordinal 0.
pub(crate) fn pod(set: &StatefulSet) -> Option<Pod> {
    let template = set.spec.as_ref()?.template.clone();
    let mut metadata = template.metadata.unwrap_or_default();
    let owner = set.metadata.name.as_ref()?;
    metadata.name = Some(format!("{owner}-0"));
    metadata.owner_references = Some(vec![OwnerReference {
        api_version: "apps/v1".to_owned(),
        kind: "StatefulSet".to_owned(),
        name: owner.clone(),
        uid: set.metadata.uid.clone().unwrap_or(NO_UID.to_owned()),
        controller: Some(true),
        block_owner_deletion: None,
    }]);
    let mut spec = template.spec?;
    let disk = disk(set).and_then(|disk| disk.metadata.name);
    spec.volumes
        .get_or_insert_default()
        .extend(disk.map(volume));
    Some(Pod {
        metadata,
        spec: Some(spec),
        status: None,
    })
}

/// Builds the data volume for the claim named `disk`.
pub(crate) fn volume(disk: String) -> Volume {
    Volume {
        name: DATA.to_owned(),
        persistent_volume_claim: Some(PersistentVolumeClaimVolumeSource {
            claim_name: disk,
            read_only: None,
        }),
        ..Volume::default()
    }
}

/// Builds the pod of one of a CronJob's Jobs.
pub(crate) fn job_pod(job: &CronJob) -> Option<Pod> {
    let template = job
        .spec
        .as_ref()?
        .job_template
        .spec
        .as_ref()?
        .template
        .clone();
    let owner = format!("{}-0", job.metadata.name.as_ref()?);
    let mut metadata = template.metadata.unwrap_or_default();
    metadata.name = Some(format!("{owner}-0"));
    metadata.labels.get_or_insert_default().extend(
        ["job-name", "batch.kubernetes.io/job-name"].map(|key| (key.to_owned(), owner.clone())),
    );
    metadata.owner_references = Some(vec![OwnerReference {
        api_version: "batch/v1".to_owned(),
        kind: "Job".to_owned(),
        name: owner,
        uid: NO_UID.to_owned(),
        controller: Some(true),
        block_owner_deletion: None,
    }]);
    Some(Pod {
        metadata,
        spec: template.spec,
        status: None,
    })
}
