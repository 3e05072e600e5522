//! Builds the pod template of a server: its ports, resources, volumes and security context.
//! It holds the periods, timeouts and failure thresholds of the startup, readiness and liveness
//! probes, and the termination grace period.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Capabilities;
use k8s_openapi::api::core::v1::ConfigMapVolumeSource;
use k8s_openapi::api::core::v1::Container;
use k8s_openapi::api::core::v1::ContainerPort;
use k8s_openapi::api::core::v1::EmptyDirVolumeSource;
use k8s_openapi::api::core::v1::ExecAction;
use k8s_openapi::api::core::v1::LocalObjectReference;
use k8s_openapi::api::core::v1::PodSecurityContext;
use k8s_openapi::api::core::v1::PodSpec;
use k8s_openapi::api::core::v1::PodTemplateSpec;
use k8s_openapi::api::core::v1::Probe;
use k8s_openapi::api::core::v1::ResourceRequirements;
use k8s_openapi::api::core::v1::SeccompProfile;
use k8s_openapi::api::core::v1::SecurityContext;
use k8s_openapi::api::core::v1::TCPSocketAction;
use k8s_openapi::api::core::v1::Volume;
use k8s_openapi::api::core::v1::VolumeMount;
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::security::CLIENT;
use crate::ensemble::security::CLIENT_PORT;
use crate::ensemble::security::ELECTION;
use crate::ensemble::security::METRICS;
use crate::ensemble::security::PEER;
use crate::manifest::environment;
use crate::manifest::peer_address_config_map;
use crate::manifest::pod_overrides;
use crate::manifest::scheduling;
use crate::manifest::secret_volumes;

/// The volume with the data; the claim's template has the same name.
pub(crate) const DATA: &str = "data";

/// The writable volumes other than the data disk, with their mount paths.
const SCRATCH: [(&str, &str); 2] = [("tmp", "/tmp"), ("logs", "/logs")];

/// The seconds between two liveness probes.
const LIVENESS_PERIOD: u32 = 15;

/// The per-server parameters of a pod.
pub(crate) struct ServerParams<'a> {
    /// The server id.
    pub(crate) id: ServerId,
    /// The ids in the bootstrap member list.
    pub(crate) founders: &'a [ServerId],
    /// The name of the configuration ConfigMap.
    pub(crate) config: &'a str,
}

/// Returns the labels of a server's pod, by which Services select it.
pub(crate) fn pod_labels(ensemble: &Ensemble, id: ServerId) -> labels::Labels {
    let mut labels = ensemble.pod_labels.clone();
    labels.extend(labels::versioned(ensemble));
    labels.extend(labels::server_selector(&ensemble.name, id));
    labels
}

/// The template of a server's pod.
pub(crate) fn template(ensemble: &Ensemble, role: &ServerParams<'_>) -> PodTemplateSpec {
    let own = base_template(ensemble, role);
    match &ensemble.pod_template {
        Some(more) => pod_overrides::merge(own, &container_name(role.id), more),
        None => own,
    }
}

fn container_name(id: ServerId) -> String {
    format!("zookeeper-server-{id}")
}

fn base_template(ensemble: &Ensemble, role: &ServerParams<'_>) -> PodTemplateSpec {
    let placement = &ensemble.placement;
    PodTemplateSpec {
        metadata: Some(ObjectMeta {
            labels: Some(pod_labels(ensemble, role.id)),
            annotations: non_empty(ensemble.pod_annotations.clone()),
            ..ObjectMeta::default()
        }),
        spec: Some(PodSpec {
            affinity: scheduling::affinity(ensemble),
            automount_service_account_token: Some(false),
            containers: vec![container(ensemble, role)],
            // Service links would put every Service of the namespace into the environment of every
            // process.
            enable_service_links: Some(false),
            image_pull_secrets: pull_secrets(ensemble),
            node_selector: non_empty(placement.node_selector.clone()),
            priority_class_name: placement.priority_class.clone(),
            security_context: Some(pod_security(placement.run_as_user)),
            // This need not grow with the heap, because a server writes no snapshot when it stops.
            termination_grace_period_seconds: Some(60),
            tolerations: scheduling::tolerations(placement),
            topology_spread_constraints: scheduling::spread(ensemble),
            volumes: Some(volumes(ensemble, role)),
            ..PodSpec::default()
        }),
    }
}

pub(super) fn pull_secrets(ensemble: &Ensemble) -> Option<Vec<LocalObjectReference>> {
    let names = ensemble.image_pull_secrets.iter().cloned();
    let secrets: Vec<_> = names.map(|name| LocalObjectReference { name }).collect();
    Some(secrets).filter(|secrets| !secrets.is_empty())
}

fn container(ensemble: &Ensemble, role: &ServerParams<'_>) -> Container {
    let tls = ensemble.security.tls;
    let mut command = vec!["bash", "/zk/start"];
    if ensemble.security.needs_secrets() {
        command.extend(["bash", "/zk/secure"]);
    }
    let metrics = (!ensemble.has_metrics_disabled()).then_some(&METRICS);
    let ports = tls
        .client_ports()
        .iter()
        .chain(&[PEER, ELECTION])
        .chain(metrics);
    Container {
        name: container_name(role.id),
        image: Some(ensemble.image.clone()),
        image_pull_policy: ensemble
            .image_pull_policy
            .map(|policy| format!("{policy:?}")),
        command: Some(command.into_iter().map(str::to_owned).collect()),
        env: Some(environment::build(ensemble, role.id, role.founders)),
        ports: Some(ports.copied().map(container_port).collect()),
        resources: Some(resources(ensemble)),
        security_context: Some(container_security()),
        startup_probe: Some(Probe {
            period_seconds: Some(1),
            failure_threshold: Some(3600),
            ..open_port_probe(tls)
        }),
        readiness_probe: Some(Probe {
            exec: Some(readiness_action()),
            period_seconds: Some(5),
            timeout_seconds: Some(7),
            failure_threshold: Some(1),
            ..Probe::default()
        }),
        liveness_probe: Some(Probe {
            period_seconds: Some(LIVENESS_PERIOD.cast_signed()),
            timeout_seconds: Some(5),
            failure_threshold: Some(liveness_failures(ensemble)),
            ..open_port_probe(tls)
        }),
        termination_message_policy: Some("FallbackToLogsOnError".to_owned()),
        volume_mounts: Some(mounts(ensemble)),
        ..Container::default()
    }
}

/// Without TLS, a server binds its port before it loads its data, so the startup probe passes at once.
/// The probes then fill the port's backlog, and the liveness probe fails until the load ends. An
/// ensemble whose defaults were not derived from its heap keeps its pod template.
fn liveness_failures(ensemble: &Ensemble) -> i32 {
    let load = ensemble.allowance().start * u32::from(ensemble.has_derived_init_limit());
    (8 + load.div_ceil(LIVENESS_PERIOD)).cast_signed()
}

fn container_port((name, number): (&str, i32)) -> ContainerPort {
    ContainerPort {
        name: Some(name.to_owned()),
        container_port: number,
        protocol: Some("TCP".to_owned()),
        ..ContainerPort::default()
    }
}

fn resources(ensemble: &Ensemble) -> ResourceRequirements {
    let quantity = |quantity: &crate::ensemble::Quantity| Quantity(quantity.to_string());
    let with = |cpu: Option<&crate::ensemble::Quantity>| {
        let memory = ("memory".to_owned(), quantity(&ensemble.memory));
        let cpu = cpu.map(|cpu| ("cpu".to_owned(), quantity(cpu)));
        Some(cpu.into_iter().chain([memory]).collect())
    };
    ResourceRequirements {
        requests: with(ensemble.cpu_request()),
        limits: with(ensemble.cpu_limit.as_ref()),
        claims: None,
    }
}

/// Probes the plaintext port, which the kubelet cannot reach in the TLS mode `only`. A server would
/// count each probe of its TLS port as a failed handshake. A service mesh's sidecar may answer a
/// TCP probe in place of the server, whereas the readiness probe bypasses it.
fn open_port_probe(tls: ClientTls) -> Probe {
    if tls == ClientTls::Only {
        let script = format!("exec 3<>/dev/tcp/127.0.0.1/{CLIENT_PORT}");
        let command = Some(["bash", "-c", &script].map(str::to_owned).to_vec());
        return Probe {
            exec: Some(ExecAction { command }),
            timeout_seconds: Some(5),
            ..Probe::default()
        };
    }
    let port = IntOrString::String(CLIENT.0.to_owned());
    Probe {
        tcp_socket: Some(TCPSocketAction { port, host: None }),
        ..Probe::default()
    }
}

/// The readiness probe, which succeeds if `srvr` reports a mode. A server that is looking for a
/// quorum is live but not ready. The probe needs one process while the server is serving. Otherwise
/// it retries for up to 4 s, which outlasts an election and makes a starting server ready without
/// delay.
fn readiness_action() -> ExecAction {
    let script = format!(
        "while ((SECONDS < 4)); do exec 3<>/dev/tcp/127.0.0.1/{CLIENT_PORT} && printf srvr >&3 && while read -r line <&3; do [[ $line != Mode:* ]] || exit 0; done; sleep 0.3; done; exit 1"
    );
    ExecAction {
        command: Some(["bash", "-c", &script].map(str::to_owned).to_vec()),
    }
}

pub(crate) fn pod_security(user: Option<i64>) -> PodSecurityContext {
    PodSecurityContext {
        run_as_non_root: Some(true),
        run_as_user: user,
        run_as_group: user,
        fs_group: user,
        fs_group_change_policy: user.map(|_| "OnRootMismatch".to_owned()),
        seccomp_profile: Some(SeccompProfile {
            type_: "RuntimeDefault".to_owned(),
            localhost_profile: None,
        }),
        ..PodSecurityContext::default()
    }
}

pub(crate) fn container_security() -> SecurityContext {
    SecurityContext {
        allow_privilege_escalation: Some(false),
        capabilities: Some(Capabilities {
            drop: Some(vec!["ALL".to_owned()]),
            add: None,
        }),
        read_only_root_filesystem: Some(true),
        ..SecurityContext::default()
    }
}

fn mounts(ensemble: &Ensemble) -> Vec<VolumeMount> {
    let fixed = [
        (DATA, "/data", None),
        ("config", "/zk", Some(true)),
        ("founded", "/founded", Some(true)),
        (peer_address_config_map::ADDRESSES, "/addresses", Some(true)),
    ];
    let scratch = SCRATCH.map(|(name, path)| (name, path, None));
    let mount = |(name, path, read_only): (&str, &str, Option<bool>)| VolumeMount {
        name: name.to_owned(),
        mount_path: path.to_owned(),
        read_only,
        ..VolumeMount::default()
    };
    let secrets = secret_volumes::build(ensemble)
        .into_iter()
        .map(|(_, mount)| mount);
    fixed
        .into_iter()
        .chain(scratch)
        .map(mount)
        .chain(secrets)
        .collect()
}

fn volumes(ensemble: &Ensemble, role: &ServerParams<'_>) -> Vec<Volume> {
    let empty = |name: &str| Volume {
        name: name.to_owned(),
        empty_dir: Some(EmptyDirVolumeSource::default()),
        ..Volume::default()
    };
    let config_map = |name: &str, source: String, optional| Volume {
        name: name.to_owned(),
        config_map: Some(ConfigMapVolumeSource {
            name: source,
            optional,
            ..ConfigMapVolumeSource::default()
        }),
        ..Volume::default()
    };
    let mut volumes = vec![
        config_map("config", role.config.to_owned(), None),
        config_map("founded", ensemble.name.seal(), Some(true)),
        // Optional, because a server can fall back to DNS.
        config_map(
            peer_address_config_map::ADDRESSES,
            ensemble.name.addresses(),
            Some(true),
        ),
    ];
    volumes.extend(SCRATCH.map(|(name, _)| empty(name)));
    volumes.extend(ensemble.is_ephemeral().then(|| empty(DATA)));
    volumes.extend(
        secret_volumes::build(ensemble)
            .into_iter()
            .map(|(volume, _)| volume),
    );
    volumes
}

pub(super) fn non_empty(map: BTreeMap<String, String>) -> Option<BTreeMap<String, String>> {
    Some(map).filter(|map| !map.is_empty())
}

/// Returns the template of server 1's pod, for questions that do not depend on its configuration.
pub(crate) fn first_template(ensemble: &Ensemble) -> PodTemplateSpec {
    let params = ServerParams {
        id: ServerId::any(1),
        founders: &[],
        config: "",
    };
    template(ensemble, &params)
}

/// Returns the labels of server 1's pod, including those of `--pod-template`.
pub(crate) fn ensemble_pod_labels(ensemble: &Ensemble) -> labels::Labels {
    first_template(ensemble)
        .metadata
        .and_then(|it| it.labels)
        .unwrap_or_default()
}
