//! Identifies a pod's server container with its ports, mounts, CPU and memory limits, and finds
//! failures in the other containers, such as injected sidecars.
//! It lists the names that third-party charts give to the client port and the TLS port.

use k8s_openapi::api::core::v1::Container;
use k8s_openapi::api::core::v1::ContainerState;
use k8s_openapi::api::core::v1::ContainerStatus;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::PodSpec;
use k8s_openapi::api::core::v1::PodStatus;
use k8s_openapi::api::core::v1::Volume;

use crate::ensemble::Quantity;
use crate::ensemble::observed::FailingContainer;
use crate::ensemble::security::CLIENT_PORT;
use crate::ensemble::security::KNOWN_CLIENT_PORTS;
use crate::ensemble::security::KNOWN_TLS_PORTS;
use crate::ensemble::security::QUORUM_PORTS;
use crate::observation::object_facts::server_detection;
use crate::plan::scheduling::request;

/// The prefix of the server container's name in the convention. The id follows it.
pub(crate) const CONTAINER: &str = "zookeeper-server-";

/// A container's limit of `cpu` or `memory`.
pub(super) fn limit(container: &Container, resource: &str) -> Option<Quantity> {
    let limits = container.resources.as_ref()?.limits.as_ref()?;
    limits.get(resource)?.0.parse().ok()
}

/// Whether the server's container or its whole pod requests CPU. The API server has already
/// copied a limit or a default into the request.
pub(crate) fn requests_cpu(pod: &Pod) -> bool {
    pod.spec.as_ref().is_some_and(|spec| {
        let own = server(spec).and_then(|it| it.resources.as_ref());
        0 < request(own, "cpu") || 0 < request(spec.resources.as_ref(), "cpu")
    })
}

/// The waiting reasons that are part of a normal startup.
const STARTUP_REASONS: [&str; 2] = ["PodInitializing", "ContainerCreating"];

/// Third-party names for the client port. Stackable uses `zk`, Strimzi `tcp-clients`.
const CLIENT_NAMES: [&str; 4] = ["client", "tcp-client", "tcp-clients", "zk"];

/// Third-party names for the TLS client port.
const TLS_NAMES: [&str; 4] = [
    "client-tls",
    "tcp-client-tls",
    "secure-client",
    "client-ssl",
];

/// Returns the server container: the one named by the convention, else one that looks like a
/// server, else the first.
pub(crate) fn server(pod: &PodSpec) -> Option<&Container> {
    let mut containers = pod.containers.iter();
    let ours = containers.find(|container| container.name.starts_with(CONTAINER));
    let first = |is_it: fn(&Container) -> bool| pod.containers.iter().find(|it| is_it(it));
    ours.or_else(|| first(declares_server))
        .or_else(|| first(server_detection::starts_server))
        .or_else(|| first(is_named_zookeeper))
        .or(pod.containers.first())
}

/// Whether a container's ports or command identify it as a server.
pub(crate) fn is_server(container: &Container) -> bool {
    declares_server(container) || server_detection::starts_server(container)
}

/// Whether a container declares a client port, with or without TLS.
pub(crate) fn declares_clients(container: &Container) -> bool {
    !client_ports(container).is_empty() || !tls_ports(container).is_empty()
}

/// Whether a container declares the quorum and election ports, or is named after ZooKeeper and
/// declares a client port.
fn declares_server(container: &Container) -> bool {
    let declares = |number: &i32| {
        let mut ports = container.ports.iter().flatten();
        ports.any(|port| port.container_port == *number)
    };
    QUORUM_PORTS.iter().all(declares)
        || is_named_zookeeper(container) && declares_clients(container)
}

/// Whether the container's name or image contains `zookeeper`.
pub(crate) fn is_named_zookeeper(container: &Container) -> bool {
    let image = container.image.as_deref();
    container.name.contains("zookeeper") || image.is_some_and(|image| image.contains("zookeeper"))
}

/// Returns the paths of a container's mounts, and whether each volume outlives the pod.
pub(crate) fn volume_mounts(pod: &PodSpec, container: &Container) -> Vec<(String, bool)> {
    let lasts = |name: &str| {
        pod.volumes
            .iter()
            .flatten()
            .any(|it| it.name == name && outlives_pod(it))
    };
    let mounts = container.volume_mounts.iter().flatten();
    mounts
        .map(|it| (it.mount_path.clone(), lasts(&it.name)))
        .collect()
}

/// Returns the paths at which a container mounts writable claims.
pub(crate) fn mounts(pod: &PodSpec, container: &Container) -> Vec<String> {
    let claims = pod
        .volumes
        .iter()
        .flatten()
        .filter(|it| it.persistent_volume_claim.is_some());
    let mounts = container
        .volume_mounts
        .iter()
        .flatten()
        .filter(|it| it.read_only != Some(true));
    let mounts = mounts.filter(|mount| claims.clone().any(|it| it.name == mount.name));
    mounts.map(|it| it.mount_path.clone()).collect()
}

pub(crate) fn outlives_pod(volume: &Volume) -> bool {
    let passing = volume.empty_dir.is_some() || volume.config_map.is_some();
    let passing = passing || volume.secret.is_some() || volume.projected.is_some();
    let passing = passing || volume.ephemeral.is_some() || volume.csi.is_some();
    !passing && volume.downward_api.is_none()
}

/// Returns the declared client ports, those recognised by name first.
pub(crate) fn client_ports(container: &Container) -> Vec<u16> {
    let ports = || container.ports.iter().flatten();
    let is_named = |name: &Option<String>| {
        let name = name.as_deref();
        name.is_some_and(|name| CLIENT_NAMES.contains(&name))
    };
    let named = ports().filter(|port| is_named(&port.name));
    let named = named.filter_map(|port| u16::try_from(port.container_port).ok());
    let mut found: Vec<u16> = named.collect();
    let declared = |number: &u16| ports().any(|it| it.container_port == i32::from(*number));
    found.extend(KNOWN_CLIENT_PORTS.iter().filter(|it| declared(it)));
    found.dedup();
    found
}

/// Returns the possible client ports: the declared ones, or else those in the settings and probes,
/// and any other port not used between servers.
pub(crate) fn candidate_ports(container: &Container) -> Vec<u16> {
    let found = client_ports(container);
    if !found.is_empty() {
        return found;
    }
    // An exporter or operator may be named after ZooKeeper, and its ports would block waiting for
    // an HTTP request.
    let declared = container.ports.iter().flatten();
    let declared = declared.filter(|_| is_server(container));
    let others = declared.filter(|port| !QUORUM_PORTS.contains(&port.container_port));
    let others =
        others.filter(|port| !TLS_NAMES.contains(&port.name.as_deref().unwrap_or_default()));
    let others = others.filter_map(|port| u16::try_from(port.container_port).ok());
    // Declaring ports is optional.
    let mut ports = Vec::new();
    if !declares_clients(container) {
        add_client_ports(&mut ports, server_detection::client_ports(container));
    }
    add_client_ports(&mut ports, others.chain([CLIENT_PORT]));
    ports
}

/// Appends ports, skipping duplicates and the quorum and election ports.
pub(crate) fn add_client_ports(ports: &mut Vec<u16>, more: impl IntoIterator<Item = u16>) {
    for port in more {
        if !ports.contains(&port) && !QUORUM_PORTS.contains(&port.into()) {
            ports.push(port);
        }
    }
}

/// Returns the declared TLS client ports.
pub(crate) fn tls_ports(container: &Container) -> Vec<u16> {
    let ports = container.ports.iter().flatten().filter_map(|port| {
        let (name, number) = (
            port.name.as_deref().unwrap_or_default(),
            u16::try_from(port.container_port).ok()?,
        );
        (TLS_NAMES.contains(&name) || KNOWN_TLS_PORTS.contains(&number)).then_some(number)
    });
    ports.collect()
}

/// The Secrets that a pod mounts.
pub(crate) fn secrets(pod: &PodSpec) -> Vec<String> {
    let volumes = pod.volumes.iter().flatten();
    volumes
        .filter_map(|it| it.secret.as_ref()?.secret_name.clone())
        .collect()
}

/// Returns the first container other than the server that keeps the pod from being ready. Init
/// containers come first.
pub(crate) fn trouble(status: &PodStatus, server: &str) -> Option<FailingContainer> {
    let first = status.init_container_statuses.iter().flatten();
    let first = first.filter_map(|it| {
        let (why, has_ended) = failure(it)?;
        let other = other("init container", it, (why, has_ended))?;
        let holds_up = !has_ended || 1 <= it.restart_count;
        Some(FailingContainer { holds_up, ..other })
    });
    let beside = status.container_statuses.iter().flatten();
    let beside = beside.filter(|it| it.name != server && !it.ready);
    let beside = beside.filter_map(|it| {
        let why = failure(it).unwrap_or_else(|| (not_ready(it), false));
        other("container", it, why)
    });
    first.chain(beside).next()
}

fn other(
    kind: &str,
    status: &ContainerStatus,
    (why, has_ended): (String, bool),
) -> Option<FailingContainer> {
    let what = format!("{kind} {}: {why}", status.name);
    (!why.is_empty()).then(|| FailingContainer {
        name: status.name.clone(),
        what,
        has_ended,
        holds_up: false,
    })
}

/// Returns why a container is not running, and whether it ran and exited.
fn failure(status: &ContainerStatus) -> Option<(String, bool)> {
    let ended = |state: &Option<ContainerState>| state.as_ref()?.terminated.clone();
    let end = ended(&status.state).or_else(|| ended(&status.last_state));
    if let Some(end) = end.filter(|end| !runs(status) && end.exit_code != 0) {
        return Some((format!("it exited with code {}", end.exit_code), true));
    }
    let waiting = status.state.as_ref()?.waiting.as_ref()?;
    let reason = waiting
        .reason
        .clone()
        .filter(|it| !STARTUP_REASONS.contains(&it.as_str()))?;
    let message = waiting.message.as_ref().map(|text| format!(": {text}"));
    Some((format!("{reason}{}", message.unwrap_or_default()), false))
}

/// Returns an empty reason for a container that is not running, such as one that completed
/// successfully.
fn not_ready(status: &ContainerStatus) -> String {
    if runs(status) {
        "it is not ready".to_owned()
    } else {
        String::new()
    }
}

fn runs(status: &ContainerStatus) -> bool {
    let state = status.state.as_ref();
    state.is_some_and(|state| state.running.is_some())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::Value;
    use serde_json::json;

    fn told(kind: &str, state: &Value, last: &Value) -> Option<FailingContainer> {
        let restarts = last.as_object().map_or(0, serde_json::Map::len);
        let status = json!({"name": "mesh", "ready": false, "restartCount": restarts, "image": "", "imageID": "", "state": state, "lastState": last});
        let server = json!({"name": "zookeeper-server-1", "ready": false, "restartCount": 0, "image": "", "imageID": "", "state": {"waiting": {"reason": "PodInitializing"}}});
        let key = format!("{kind}Statuses");
        let mut pod = json!({"containerStatuses": [server]});
        match pod[&key].as_array_mut() {
            Some(all) => all.push(status),
            None => pod[&key] = json!([status]),
        }
        trouble(&serde_json::from_value(pod).unwrap(), "zookeeper-server-1")
    }

    /// `has_ended`: the container has a log. `holds_up`: it blocks the server container.
    fn other(what: &str, has_ended: bool, holds_up: bool) -> FailingContainer {
        FailingContainer {
            name: "mesh".to_owned(),
            what: what.to_owned(),
            has_ended,
            holds_up,
        }
    }

    /// An init container's first failure is not treated as final.
    #[test]
    fn waiting_and_termination_reasons_are_reported() {
        let none = json!({});
        let exited = json!({"terminated": {"exitCode": 4}});
        let again = json!({"waiting": {"reason": "CrashLoopBackOff", "message": "back-off 10s"}});
        let pull = json!({"waiting": {"reason": "ErrImagePull", "message": "not found"}});
        let turn = json!({"waiting": {"reason": "PodInitializing"}});
        let well = json!({"terminated": {"exitCode": 0}});
        for (field, kind, first) in [
            ("initContainer", "init container", true),
            ("container", "container", false),
        ] {
            let ended = format!("{kind} mesh: it exited with code 4");
            assert_eq!(
                told(field, &exited, &none),
                Some(other(&ended, true, false))
            );
            assert_eq!(
                told(field, &again, &exited),
                Some(other(&ended, true, first))
            );
            let pulls = format!("{kind} mesh: ErrImagePull: not found");
            assert_eq!(told(field, &pull, &none), Some(other(&pulls, false, first)));
            assert_eq!(told(field, &turn, &none), None);
            assert_eq!(told(field, &well, &none), None);
            assert_eq!(told(field, &well, &exited), None, "the second time well");
        }
        let runs = json!({"running": {}});
        assert_eq!(told("initContainer", &runs, &none), None);
        let unready = other("container mesh: it is not ready", false, false);
        assert_eq!(told("container", &runs, &exited), Some(unready));
    }
}
