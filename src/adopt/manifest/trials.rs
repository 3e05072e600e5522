//! The short-lived objects with which an adoption tests DNS and pulls its image.

use std::collections::BTreeMap;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::apps::v1::StatefulSetSpec;
use k8s_openapi::api::core::v1::Container;
use k8s_openapi::api::core::v1::PodSpec;
use k8s_openapi::api::core::v1::ResourceRequirements;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::core::v1::ServiceSpec;
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;

use crate::adopt::manifest::servers::adoption_server;
use crate::ensemble::Ensemble;
use crate::ensemble::adoption::FIRST_TEMPORARY_ID;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::security::CLIENT;
use crate::manifest::helper_pods;
use crate::manifest::services;

/// The label of these objects. Its value tells one attempt from another.
pub(crate) const TRIAL: &str = "kubectl-zk/adoption-trial";

fn trial_labels(attempt: &str) -> Labels {
    [(TRIAL.to_owned(), attempt.to_owned())].into()
}

/// Builds a headless Service without a selector, which can therefore have Endpoints of any content.
pub(crate) fn dns_test_service(ensemble: &Ensemble, attempt: &str) -> Service {
    Service {
        metadata: labels::applied_metadata(
            ensemble,
            ensemble.name.adoption(),
            trial_labels(attempt),
        ),
        spec: Some(ServiceSpec {
            cluster_ip: Some("None".to_owned()),
            ports: Some(vec![services::port(CLIENT)]),
            ..ServiceSpec::default()
        }),
        status: None,
    }
}

/// Builds an idle pod with the image and the placement of the temporary server. It is a
/// StatefulSet, because the Role of `adopt` cannot create pods.
pub(crate) fn image_puller(ensemble: &Ensemble, attempt: &str) -> StatefulSet {
    let server = adoption_server(ensemble, &ensemble.adoption_record(), FIRST_TEMPORARY_ID);
    let pod = server
        .spec
        .and_then(|it| it.template.spec)
        .unwrap_or_default();
    let amounts = |cpu: &str| {
        BTreeMap::from(
            [("cpu", cpu), ("memory", "32Mi")]
                .map(|(key, value)| (key.to_owned(), Quantity(value.to_owned()))),
        )
    };
    let idle = |server: &Container| Container {
        name: "pull".to_owned(),
        image: server.image.clone(),
        image_pull_policy: server.image_pull_policy.clone(),
        command: Some(vec!["sleep".to_owned(), "3600".to_owned()]),
        security_context: server.security_context.clone(),
        resources: Some(ResourceRequirements {
            requests: Some(amounts("10m")),
            limits: Some(amounts("100m")),
            claims: None,
        }),
        ..Container::default()
    };
    let container = pod.containers.first().map(idle).unwrap_or_default();
    let spec = PodSpec {
        volumes: None,
        termination_grace_period_seconds: Some(1),
        ..pod
    };
    let mut template = helper_pods::template(ensemble, spec, container, helper_pods::TRUE);
    template
        .metadata
        .get_or_insert_default()
        .labels
        .get_or_insert_default()
        .extend(trial_labels(attempt));
    StatefulSet {
        metadata: labels::applied_metadata(
            ensemble,
            ensemble.name.adoption(),
            trial_labels(attempt),
        ),
        spec: Some(StatefulSetSpec {
            replicas: Some(1),
            service_name: Some(ensemble.name.adoption()),
            selector: labels::matching(trial_labels(attempt)),
            template,
            ..StatefulSetSpec::default()
        }),
        status: None,
    }
}
