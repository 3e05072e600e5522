//! Rebuilds an inherited Service from the record, which has its ports but not its type or address.

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::core::v1::ServiceSpec;

use crate::ensemble::EnsembleName;
use crate::ensemble::adoption::ADOPTED_BY;
use crate::ensemble::adoption::source::SourceService;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::security::CLIENT;
use crate::manifest::services;

/// Returns the Service to apply, unless `live` exists and has all of its client ports.
pub(crate) fn restored_service(
    adopter: &EnsembleName,
    name: &str,
    recorded: &SourceService,
    live: Option<&Service>,
) -> Option<Service> {
    let mut ports = live
        .and_then(|it| it.spec.as_ref()?.ports.clone())
        .unwrap_or_default();
    let present = ports.len();
    for (&port, &target) in &recorded.targets {
        if target == CLIENT.1 && ports.iter().all(|it| it.port != port) {
            ports.push(ServicePort {
                port,
                name: None,
                ..services::port(CLIENT)
            });
        }
    }
    if live.is_some() && ports.len() == present {
        return None;
    }
    for port in &mut ports {
        port.name
            .get_or_insert_with(|| format!("tcp-{}", port.port));
    }
    let label: Labels = [(ADOPTED_BY.to_owned(), adopter.to_string())].into();
    Some(Service {
        metadata: labels::metadata(name.to_owned(), label.clone()),
        spec: Some(ServiceSpec {
            cluster_ip: recorded.is_headless.then(|| "None".to_owned()),
            selector: Some(if recorded.is_headless {
                label
            } else {
                labels::selector(adopter)
            }),
            ports: Some(ports),
            ..ServiceSpec::default()
        }),
        status: None,
    })
}
