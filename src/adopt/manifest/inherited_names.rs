//! Builds the patches and DNS records that lead the source's Services and pod names to the new
//! servers, and the patches that restore their selectors for `adopt --undo`.
//!
//! In the end, the names lead only to the client port. An old server that could reach the quorum
//! ports would join with the id of a new one, and acknowledge writes in its name.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::core::v1::ServiceSpec;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use serde_json::Value;
use serde_json::json;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::adoption::ADOPTED_BY;
use crate::ensemble::adoption::ADOPTING;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::adoption::source::SourceService;
use crate::ensemble::intent::labels;
use crate::ensemble::security::CLIENT;
use crate::ensemble::security::ELECTION;
use crate::ensemble::security::NamedPort;
use crate::ensemble::security::PEER;
use crate::manifest::services;

/// A port name that no pod has, so a Service port with this target has no endpoints.
pub(super) const NO_PORT: &str = "closed";

/// The annotation with a Service's own selector, for as long as the adoption can be undone.
const SAVED_SELECTOR: &str = "kubectl-zk/selector";

/// Builds the Service whose address the old pod names get. It lacks the ensemble's labels, so that
/// this address survives `delete` and `create`.
pub(crate) fn alias_service(ensemble: &Ensemble) -> Service {
    let name = &ensemble.name;
    Service {
        metadata: labels::applied_metadata(
            ensemble,
            name.inherited_service(),
            [(ADOPTED_BY.to_owned(), name.to_string())].into(),
        ),
        spec: Some(ServiceSpec {
            selector: Some(labels::selector(name)),
            ports: Some(vec![services::port(CLIENT)]),
            ..ServiceSpec::default()
        }),
        status: None,
    }
}

/// Builds that Service for a single old server whose name is pinned, until the point of no return.
pub(crate) fn old_alias_service(ensemble: &Ensemble, adoption: &Adoption) -> Service {
    let mut service = alias_service(ensemble);
    service
        .metadata
        .labels
        .get_or_insert_default()
        .insert(ADOPTING.to_owned(), adoption.source.name.clone());
    let mut selector: labels::Labels = adoption
        .source
        .servers
        .values()
        .flat_map(|it| it.selector.clone())
        .collect();
    if !adoption.stopped.is_empty() && adoption.phase != Phase::Undoing {
        selector.insert(ADOPTED_BY.to_owned(), ensemble.name.to_string());
    }
    let spec = service.spec.get_or_insert_default();
    (spec.selector, spec.publish_not_ready_addresses) = (Some(selector), Some(true));
    for port in spec.ports.iter_mut().flatten() {
        port.target_port = Some(IntOrString::Int(port.port));
    }
    service
}

/// Returns the patch with which a Service selects no pod, because none has this label.
fn deselecting_patch(name: &EnsembleName) -> Value {
    json!({"spec": {"selector": {ADOPTED_BY: name}}})
}

/// Returns the patch that refuses new clients, if the Service leads only to a server that stops.
/// Kubernetes would keep that endpoint until after the pod's address is gone.
pub(crate) fn closing_patch(
    name: &EnsembleName,
    adoption: &Adoption,
    service: &SourceService,
    live: &Service,
) -> Option<Value> {
    if service.is_headless || !service.servers.is_subset(&adoption.stopped) {
        return None;
    }
    if adoption.method == Method::Copy {
        return Some(deselecting_patch(name));
    }
    // The other voters may still reach the server through this Service.
    let mut ports = live.spec.as_ref()?.ports.clone()?;
    for port in &mut ports {
        if service.targets.get(&port.port) == Some(&CLIENT.1) {
            port.target_port = Some(IntOrString::String(NO_PORT.to_owned()));
        }
    }
    Some(json!({"spec": {"ports": ports}}))
}

pub(crate) fn selector_of(service: &Service) -> Option<&labels::Labels> {
    service.spec.as_ref()?.selector.as_ref()
}

fn saved_selector(live: &Service) -> Option<labels::Labels> {
    serde_json::from_str(live.metadata.annotations.as_ref()?.get(SAVED_SELECTOR)?).ok()
}

/// Returns the Services without the changes that an undo would revert.
pub(crate) fn as_before_pinning(mut services: Vec<Service>) -> Vec<Service> {
    let is_old_alias =
        |it: &labels::Labels| it.contains_key(ADOPTING) && it.contains_key(ADOPTED_BY);
    services.retain(|it| !it.metadata.labels.as_ref().is_some_and(is_old_alias));
    for service in &mut services {
        if let Some(saved) = saved_selector(service) {
            service.spec.get_or_insert_default().selector = Some(saved);
        }
    }
    services
}

/// Makes a patch save the Service's selector while an undo is possible, and drop it afterwards.
pub(crate) fn with_saved_selector(mut patch: Value, adoption: &Adoption, live: &Service) -> Value {
    if adoption.can_undo() != saved_selector(live).is_some() {
        let saved = adoption
            .can_undo()
            .then(|| json!(selector_of(live)).to_string());
        patch["metadata"]["annotations"][SAVED_SELECTOR] = saved.into();
    }
    patch
}

/// Returns the patches that restore a saved selector. They change the Service's version even if
/// none was saved, so that a delayed request to close it conflicts.
pub(crate) fn restoring_patches(live: &Service) -> [Value; 2] {
    let mut restore = json!({"metadata": {
        "resourceVersion": live.metadata.resource_version,
        "annotations": {SAVED_SELECTOR: ""},
    }});
    if let Some(saved) = saved_selector(live) {
        restore["spec"]["selector"] = json!(replaced_selector(live, saved));
    }
    [
        restore,
        json!({"metadata": {"annotations": {SAVED_SELECTOR: null}}}),
    ]
}

/// Returns the merge patch for one of the source's Services, or `None` while it stays as it is.
pub(crate) fn service_patch(
    name: &EnsembleName,
    adoption: &Adoption,
    service: &SourceService,
    live: &Service,
) -> Option<Value> {
    if service.is_headless {
        return (adoption.has_moved_names() || adoption.has_pinned_names())
            .then(|| deselecting_patch(name));
    }
    let is_final = adoption.has_moved_names() || adoption.clients_moved && service.is_shared();
    let pods = match service.only_server() {
        _ if is_final => labels::selector(name),
        Some(id) if adoption.seats.contains(&id) => {
            labels::server_selector(name, ServerId::any(id))
        }
        _ => return None,
    };
    let spec = live.spec.clone().unwrap_or_default();
    let selector = replaced_selector(live, pods);
    let open: &[NamedPort] = if is_final {
        &[CLIENT]
    } else {
        &[CLIENT, PEER, ELECTION]
    };
    let retarget = |port: ServicePort| {
        let target = open
            .iter()
            .find(|(_, number)| service.targets.get(&port.port) == Some(number));
        ServicePort {
            target_port: Some(IntOrString::String(
                target.map_or(NO_PORT, |(name, _)| name).to_owned(),
            )),
            ..port
        }
    };
    let ports: Vec<ServicePort> = spec.ports.into_iter().flatten().map(retarget).collect();
    Some(
        json!({"spec": {"selector": selector, "ports": ports, "publishNotReadyAddresses": !is_final}}),
    )
}

/// Returns the patch with which a shared Service selects the old and new pods that have the label
/// `ADOPTING`. Their ports may have different names.
pub(crate) fn mixed_service_patch(
    adoption: &Adoption,
    service: &SourceService,
    live: &Service,
) -> Value {
    let selector = replaced_selector(
        live,
        [(ADOPTING.to_owned(), adoption.source.name.clone())].into(),
    );
    let retarget = |port: &ServicePort| {
        let target = if service.targets.get(&port.port) == Some(&CLIENT.1) {
            IntOrString::Int(CLIENT.1)
        } else {
            IntOrString::String(NO_PORT.to_owned())
        };
        ServicePort {
            target_port: Some(target),
            ..port.clone()
        }
    };
    let ports: Vec<ServicePort> = live
        .spec
        .iter()
        .flat_map(|it| it.ports.iter().flatten())
        .map(retarget)
        .collect();
    json!({"spec": {"selector": selector, "ports": ports, "publishNotReadyAddresses": false}})
}

/// A merge patch removes only the keys that it sets to null.
fn replaced_selector(live: &Service, pods: labels::Labels) -> BTreeMap<String, Option<String>> {
    let removed = live
        .spec
        .iter()
        .flat_map(|it| it.selector.iter().flatten())
        .map(|(key, _)| (key.clone(), None));
    removed
        .chain(pods.into_iter().map(|(key, value)| (key, Some(value))))
        .collect()
}

/// Returns the records that the plugin adds to a headless Service, each with the name of the
/// Service whose address it has.
pub(crate) fn moved_pod_names(
    name: &EnsembleName,
    adoption: &Adoption,
    service: &SourceService,
) -> Vec<(Option<String>, String)> {
    let record = |id: &u8| {
        let is_pinned = adoption.has_pinned_names();
        let target = if adoption.has_moved_names() || is_pinned && adoption.method == Method::Copy {
            name.inherited_service()
        } else if is_pinned || adoption.seats.contains(id) {
            name.peer_service(ServerId::any(*id))
        } else {
            return None;
        };
        Some((adoption.source.servers.get(id)?.hostname.clone(), target))
    };
    service
        .servers
        .iter()
        .filter(|_| service.is_headless)
        .filter_map(record)
        .collect()
}
