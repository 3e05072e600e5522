//! The base of every pod that is not a server: those of backups, restores and trials. Admission
//! policies that accept the servers must accept these too.

use k8s_openapi::api::core::v1::Container;
use k8s_openapi::api::core::v1::ExecAction;
use k8s_openapi::api::core::v1::PodSpec;
use k8s_openapi::api::core::v1::PodTemplateSpec;
use k8s_openapi::api::core::v1::Probe;
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use crate::ensemble::Ensemble;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::pod_template::SERVER;
use crate::manifest::pod::non_empty;
use crate::manifest::pod::pull_secrets;
use crate::manifest::pod_overrides;
use crate::manifest::scheduling;

/// A command that succeeds in ZooKeeper's image.
pub(crate) const TRUE: &[&str] = &["true"];

/// Completes `spec` with what it inherits from the ensemble. `probe` is a command that succeeds in the
/// container's image.
pub(crate) fn template(
    ensemble: &Ensemble,
    spec: PodSpec,
    mut container: Container,
    probe: &[&str],
) -> PodTemplateSpec {
    if let Some(limit) = &ensemble.cpu_limit {
        let limits = container
            .resources
            .get_or_insert_default()
            .limits
            .get_or_insert_default();
        limits
            .entry("cpu".to_owned())
            .or_insert(Quantity(limit.to_string()));
    }
    // Policies require two different probes. Neither must ever stop the work, and the pod stays
    // unready, so that a Service that selects the user's labels sends it no clients.
    let every = |seconds: i32| Probe {
        exec: Some(ExecAction {
            command: Some(probe.iter().map(ToString::to_string).collect()),
        }),
        initial_delay_seconds: Some(seconds),
        period_seconds: Some(seconds),
        timeout_seconds: Some(10),
        failure_threshold: Some(10_000),
        ..Probe::default()
    };
    container.readiness_probe = Some(every(24 * 60 * 60));
    container.liveness_probe = Some(every(600));
    PodTemplateSpec {
        metadata: Some(helper_metadata(ensemble)),
        spec: Some(PodSpec {
            containers: vec![container],
            init_containers: None,
            image_pull_secrets: pull_secrets(ensemble),
            node_selector: non_empty(ensemble.placement.node_selector.clone()),
            tolerations: scheduling::tolerations(&ensemble.placement),
            ..spec
        }),
    }
}

/// Builds the metadata of a helper pod: the user's labels and annotations, without the labels by
/// which the plugin and its Services select servers.
fn helper_metadata(ensemble: &Ensemble) -> ObjectMeta {
    let mut labels = ensemble.labels.clone();
    labels.extend(ensemble.pod_labels.clone());
    let own = PodTemplateSpec {
        metadata: Some(ObjectMeta {
            labels: Some(labels),
            annotations: non_empty(ensemble.pod_annotations.clone()),
            ..ObjectMeta::default()
        }),
        spec: None,
    };
    let template = match &ensemble.pod_template {
        Some(more) => pod_overrides::merge(own, SERVER, more),
        None => own,
    };
    let mut metadata = template.metadata.unwrap_or_default();
    let ours = [labels::APPLICATION, labels::MANAGED_BY]
        .map(|key| (key.to_owned(), labels::MANAGER.to_owned()));
    metadata.labels.get_or_insert_default().extend(ours);
    metadata
}
