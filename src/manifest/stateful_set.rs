//! One StatefulSet per server: at most one pod and one disk per id, and the plugin chooses which server restarts when.
//! This file builds it, with the template of its PersistentVolumeClaim.

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::apps::v1::StatefulSetSpec;
use k8s_openapi::api::apps::v1::StatefulSetUpdateStrategy;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::PersistentVolumeClaimSpec;
use k8s_openapi::api::core::v1::PersistentVolumeClaimStatus;
use k8s_openapi::api::core::v1::VolumeResourceRequirements;
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;

use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::labels;
use crate::manifest::pod;
use crate::manifest::pod::ServerParams;

/// Builds the StatefulSet of one server.
pub(crate) fn build(ensemble: &Ensemble, role: &ServerParams<'_>) -> StatefulSet {
    let name = &ensemble.name;
    let id = role.id;
    let mut labels = labels::versioned(ensemble);
    labels.insert(labels::SERVER.to_owned(), id.to_string());
    StatefulSet {
        metadata: labels::applied_metadata(ensemble, name.stateful_set(id), labels),
        spec: Some(StatefulSetSpec {
            replicas: Some(1),
            service_name: Some(name.peer_service(id)),
            // A pod that never becomes ready must not keep the controller from replacing it.
            pod_management_policy: Some("Parallel".to_owned()),
            update_strategy: Some(StatefulSetUpdateStrategy {
                type_: Some("OnDelete".to_owned()),
                rolling_update: None,
            }),
            selector: labels::matching(labels::server_selector(name, id)),
            template: pod::template(ensemble, role),
            volume_claim_templates: claim(ensemble, id).map(|claim| vec![claim]),
            ..StatefulSetSpec::default()
        }),
        status: None,
    }
}

/// Builds the claim template. Claim templates are immutable, so the version label is omitted.
/// Kubernetes' defaults are spelt out because the templates are one atomic field, which would
/// otherwise conflict with a copy written by `kubectl apply`. A second
/// `kubectl apply --server-side` of printed manifests still conflicts, because the API server adds
/// a status to the template.
fn claim(ensemble: &Ensemble, id: ServerId) -> Option<PersistentVolumeClaim> {
    let Storage::Claim { size, class } = &ensemble.storage else {
        return None;
    };
    let mut labels = labels::common(&ensemble.name);
    labels.insert(labels::SERVER.to_owned(), id.to_string());
    Some(PersistentVolumeClaim {
        metadata: labels::tracked_metadata(ensemble, pod::DATA.to_owned(), labels),
        spec: Some(PersistentVolumeClaimSpec {
            access_modes: Some(vec!["ReadWriteOnce".to_owned()]),
            storage_class_name: class.clone(),
            resources: Some(VolumeResourceRequirements {
                requests: Some([("storage".to_owned(), Quantity(size.to_string()))].into()),
                limits: None,
            }),
            volume_mode: Some("Filesystem".to_owned()),
            ..PersistentVolumeClaimSpec::default()
        }),
        status: Some(PersistentVolumeClaimStatus {
            phase: Some("Pending".to_owned()),
            ..PersistentVolumeClaimStatus::default()
        }),
    })
}
