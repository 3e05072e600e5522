//! Extracts facts from a StatefulSet. Pod creation failures are fetched separately, from events.
//! It lists the environment variables and mounts that a server's template must have.

use jiff::Timestamp;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::apps::v1::StatefulSetStatus;
use k8s_openapi::api::core::v1::PodSpec;

use crate::ensemble::intent::labels;
use crate::ensemble::observed;
use crate::ensemble::observed::user_logins::Revisions;
use crate::observation::object_facts::container_ports_and_failures::server;
use crate::observation::object_facts::label;
use crate::observation::object_facts::server_detection;
use k8s_openapi::api::core::v1::Container;

/// The template annotation that `kubectl rollout restart` sets. A new timestamp creates a new
/// revision.
pub(crate) const RESTARTED: &str = "kubectl.kubernetes.io/restartedAt";

/// The variables and mounts that every release has set, and that a server needs to start safely.
const VARIABLES: [&str; 5] = [
    "ZK_SERVER_ID",
    "ZK_SERVERS",
    "ZK_ENSEMBLE",
    "ZK_SUPER_DIGEST",
    "ZK_SERVER_HEAP",
];
const MOUNTS: [&str; 5] = ["/data", "/zk", "/founded", "/tmp", "/logs"];

pub(crate) fn workload(set: &StatefulSet) -> observed::Workload {
    let replicas = set.spec.as_ref().and_then(|spec| spec.replicas);
    let status = set.status.as_ref();
    let is_newest =
        |status: &StatefulSetStatus| set.metadata.generation <= status.observed_generation;
    let is_ours = label(&set.metadata, labels::MANAGED_BY) == Some(labels::MANAGER);
    let ours = template(set).and_then(server).filter(|_| is_ours);
    let security = template(set)
        .and_then(server)
        .map(server_detection::security)
        .unwrap_or_default();
    observed::Workload {
        name: set.metadata.name.clone().unwrap_or_default(),
        uid: set.metadata.uid.clone().unwrap_or_default(),
        ensemble: selected_ensemble(set),
        replicas: replicas.unwrap_or(1),
        is_suspended: replicas == Some(0)
            && (set.metadata.annotations.as_ref())
                .is_some_and(|it| it.contains_key(labels::STOPPED)),
        revision: status
            .filter(|it| is_newest(it))
            .and_then(|status| status.update_revision.clone()),
        failed_create: None,
        tls: security.stage(),
        has_static_port: security.has_static_port,
        unlabelled: false,
        marked: restart_annotation(set).as_deref().and_then(parse_timestamp),
        mark: restart_annotation(set),
        image: template(set).and_then(|pod| server(pod)?.image.clone()),
        service_links: template(set).is_some_and(|pod| pod.enable_service_links != Some(false)),
        config_maps: template(set).map(required_config_maps).unwrap_or_default(),
        lacks: ours.map(missing_fields).unwrap_or_default(),
    }
}

/// Returns the SASL users that the template lists, and whose Secrets it mounts.
pub(crate) fn template_users(set: &StatefulSet) -> Option<Revisions> {
    let pod = template(set)?;
    let security = server_detection::security(server(pod)?);
    let (name, mut users) = (security.ensemble?, security.sasl_users);
    let volumes = pod.volumes.iter().flatten();
    let sources = volumes.filter_map(|it| it.projected.as_ref()?.sources.as_ref());
    let mounted: Vec<&String> = sources
        .flatten()
        .filter_map(|it| Some(&it.secret.as_ref()?.name))
        .collect();
    users.retain(|user, _| mounted.contains(&&name.user_secret(user)));
    Some(users)
}

/// Returns the required fields that the container lacks. Removing a field leaves no trace in the
/// managed fields.
fn missing_fields(server: &Container) -> Vec<String> {
    let has_variable = |name| server.env.iter().flatten().any(|it| it.name == name);
    let has_mount = |path| (server.volume_mounts.iter().flatten()).any(|it| it.mount_path == path);
    let fields = [
        ("command", server.command.is_some()),
        ("readinessProbe", server.readiness_probe.is_some()),
    ];
    let fields = fields.into_iter().filter(|(_, has)| !has);
    let variables = VARIABLES.into_iter().filter(|name| !has_variable(*name));
    let mounts = MOUNTS.into_iter().filter(|path| !has_mount(*path));
    (fields.map(|(field, _)| field.to_owned()))
        .chain(variables.map(|name| format!("env[{name}]")))
        .chain(mounts.map(|path| format!("volumeMounts[{path}]")))
        .collect()
}

/// Returns the ensemble named in the StatefulSet's selector.
fn selected_ensemble(set: &StatefulSet) -> Option<String> {
    let labels = set.spec.as_ref()?.selector.match_labels.as_ref()?;
    labels.get(labels::INSTANCE).cloned()
}

fn template(set: &StatefulSet) -> Option<&PodSpec> {
    set.spec.as_ref()?.template.spec.as_ref()
}

/// The ConfigMaps that a pod's volumes need.
fn required_config_maps(pod: &PodSpec) -> Vec<String> {
    let volumes = pod.volumes.iter().flatten();
    let sources = volumes.filter_map(|volume| volume.config_map.as_ref());
    let needed = sources.filter(|source| source.optional != Some(true));
    needed.map(|source| source.name.clone()).collect()
}

/// Returns the template's restart timestamp.
fn restart_annotation(set: &StatefulSet) -> Option<String> {
    let template = &set.spec.as_ref()?.template;
    let annotations = template.metadata.as_ref()?.annotations.as_ref()?;
    annotations.get(RESTARTED).cloned()
}

fn parse_timestamp(mark: &str) -> Option<i64> {
    let when: Timestamp = mark.parse().ok()?;
    Some(when.as_second())
}
