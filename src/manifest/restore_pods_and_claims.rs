//! The objects for restoring data while no server runs: the first server's claim, as its
//! StatefulSet would create it, and the helper pods that fill a disk, read it, or swap its data.
//! It holds the helper pod's deadline, and the margin by which a restore raises the epoch.

use k8s_openapi::api::core::v1::Affinity;
use k8s_openapi::api::core::v1::Container;
use k8s_openapi::api::core::v1::EnvVar;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::PodSpec;
use k8s_openapi::api::core::v1::Volume;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::security::CLIENT_PORT;
use crate::ensemble::security::RESTORE_PORT;
use crate::manifest;
use crate::manifest::helper_pods;
use crate::manifest::pod::DATA;
use crate::manifest::predicted_pod_and_claim;

const FILL_SCRIPT: &str = include_str!("files/fill.sh");
const READ_SCRIPT: &str = include_str!("files/read.sh");
const SWAP_SCRIPT: &str = include_str!("files/swap.sh");

/// The loopback port on which the helper pod listens.
pub(crate) const PORT: u16 = RESTORE_PORT;

/// The helper pod's greeting. Its last message is the new UUID, after which the data is complete
/// and the pod no longer touches the disk.
pub(crate) const READY: &[u8] = b"ready";

/// Sent to the helper pod before the data. The pod clears the disk only after receiving it.
pub(crate) const GO: &[u8] = b"go\n";

/// The margin added to the epoch. Clients and servers of the old ensemble may have seen elections
/// after the backup.
pub(crate) const EPOCH_MARGIN: i64 = 1000;

/// Computes the new epoch from the last zxid and the time in Unix seconds. No client may have seen
/// a later epoch, even in an earlier restore of the same backup, so the epoch is at least the
/// number of minutes since 1970.
fn epoch(zxid: i64, now: i64) -> i64 {
    (zxid >> 32).max(now / 60) + EPOCH_MARGIN
}

/// The helper pod's deadline in seconds, in case it is never deleted.
const DEADLINE_SECS: i64 = 24 * 60 * 60;

/// The parameters for writing a snapshot to a disk.
pub(crate) struct FillParams<'a> {
    /// The new ensemble's UUID.
    pub(crate) uuid: &'a str,
    /// The last transaction in the data.
    pub(crate) zxid: i64,
    /// The highest epoch observed on the servers, if the ensemble exists. The new data is then
    /// written next to the old.
    pub(crate) beside: Option<u32>,
    /// The current time, in Unix seconds.
    pub(crate) now: i64,
    /// The snapshot's size in bytes.
    pub(crate) size: u64,
    /// The snapshot's SHA-256, in hexadecimal.
    pub(crate) sha256: &'a str,
}

/// The name of the helper pod's container.
const CONTAINER: &str = "restore";

pub(crate) fn pod_name(name: &EnsembleName) -> String {
    name.restore_pod()
}

/// Builds the first server's claim, annotated as being restored for `uuid`. Returns `None` for
/// ephemeral storage.
pub(crate) fn claim(ensemble: &Ensemble, uuid: &str) -> Option<PersistentVolumeClaim> {
    let mut disk = empty_claim(ensemble)?;
    let uuid = (labels::RESTORING.to_owned(), uuid.to_owned());
    disk.metadata
        .annotations
        .get_or_insert_default()
        .extend([uuid]);
    Some(disk)
}

/// Builds the first server's claim without the restore annotation.
pub(crate) fn empty_claim(ensemble: &Ensemble) -> Option<PersistentVolumeClaim> {
    predicted_pod_and_claim::disk(manifest::build(ensemble).stateful_sets.first()?)
}

/// Builds the helper pod that fills the first disk.
pub(crate) fn pod(ensemble: &Ensemble, params: &FillParams<'_>) -> Option<Pod> {
    let seen = i64::from(params.beside.unwrap_or(0)) << 32;
    // The member list of an earlier ensemble keeps its client addresses until the upgrade.
    let client_port = (!ensemble.has_safeguards()).then(|| CLIENT_PORT.to_string());
    let env = [
        ("BESIDE", params.beside.map_or("", |_| "yes")),
        ("CLIENT_PORT", &client_port.unwrap_or_default()),
        ("ENSEMBLE", params.uuid),
        (
            "EPOCH",
            &epoch(params.zxid.max(seen), params.now).to_string(),
        ),
        ("SHA256", params.sha256),
        ("SIZE", &params.size.to_string()),
        ("ZXID", &format!("{:x}", params.zxid)),
    ];
    helper_pod(ensemble, ServerId::any(1), FILL_SCRIPT, &env)
}

/// Builds the helper pod that replaces the old data with the data staged for `uuid`.
pub(crate) fn swap_pod(ensemble: &Ensemble, uuid: &str) -> Option<Pod> {
    helper_pod(
        ensemble,
        ServerId::any(1),
        SWAP_SCRIPT,
        &[("ENSEMBLE", uuid)],
    )
}

/// Builds the helper pod that sends a server's data, provided that it belongs to `uuid`.
pub(crate) fn reader_pod(ensemble: &Ensemble, id: ServerId, uuid: &str) -> Option<Pod> {
    helper_pod(ensemble, id, READ_SCRIPT, &[("ENSEMBLE", uuid)])
}

/// Builds a helper pod with a server's image, user, node constraints and privileges.
pub(super) fn helper_pod(
    ensemble: &Ensemble,
    id: ServerId,
    script: &str,
    env: &[(&str, &str)],
) -> Option<Pod> {
    let set = manifest::build(ensemble).stateful_sets.into_iter().next()?;
    let disk = ensemble.name.claim(id);
    let server = set.spec?.template.spec?;
    let (init_containers, mut volumes) = disk_preparation(ensemble, &server);
    volumes.insert(0, predicted_pod_and_claim::volume(disk));
    let node_affinity = server.affinity.and_then(|it| it.node_affinity);
    let container = server.containers.first()?.clone();
    let spec = PodSpec {
        active_deadline_seconds: Some(DEADLINE_SECS),
        // The volume must be provisioned where the server can run.
        affinity: node_affinity.map(|nodes| Affinity {
            node_affinity: Some(nodes),
            ..Affinity::default()
        }),

        restart_policy: Some("Never".to_owned()),
        termination_grace_period_seconds: Some(1),
        topology_spread_constraints: None,
        volumes: Some(volumes),
        ..server
    };
    let container = helper_container(container, script, env);
    let template = helper_pods::template(ensemble, spec, container, helper_pods::TRUE);
    Some(Pod {
        metadata: ObjectMeta {
            name: Some(pod_name(&ensemble.name)),
            ..template.metadata?
        },
        spec: Some(PodSpec {
            init_containers: Some(init_containers).filter(|it| !it.is_empty()),
            ..template.spec?
        }),
        status: None,
    })
}

/// Returns the init containers that mount the disk, for example to change its owner, the earlier
/// ones that share a volume with them, and their other volumes. Sidecars are left out, and so are
/// the plugin's own ConfigMaps and Secrets, which may not exist yet.
fn disk_preparation(ensemble: &Ensemble, server: &PodSpec) -> (Vec<Container>, Vec<Volume>) {
    let template = serde_json::to_value(&ensemble.pod_template).unwrap_or_default();
    let is_users = |it: &&Volume| {
        let mut added = template["spec"]["volumes"].as_array().into_iter().flatten();
        it.empty_dir.is_some() || added.any(|volume| volume["name"] == *it.name)
    };
    let mut volumes: Vec<Volume> = server
        .volumes
        .iter()
        .flatten()
        .filter(is_users)
        .cloned()
        .collect();
    let (mut containers, mut needed) = (Vec::new(), vec![DATA.to_owned()]);
    for mut container in server.init_containers.iter().flatten().rev().cloned() {
        let mounts = container.volume_mounts.get_or_insert_default();
        mounts.retain(|mount| mount.name == DATA || volumes.iter().any(|it| it.name == mount.name));
        let is_sidecar = container.restart_policy.as_deref() == Some("Always");
        if !is_sidecar && mounts.iter().any(|it| needed.contains(&it.name)) {
            needed.extend(mounts.iter().map(|it| it.name.clone()));
            containers.insert(0, container);
        }
    }
    volumes.retain(|it| needed.contains(&it.name));
    (containers, volumes)
}

fn helper_container(server: Container, script: &str, env: &[(&str, &str)]) -> Container {
    let mounts = server.volume_mounts.unwrap_or_default();
    let data = mounts.into_iter().filter(|mount| mount.name == DATA);
    let variable = |&(name, value): &(&str, &str)| EnvVar {
        name: name.to_owned(),
        value: Some(value.to_owned()),
        value_from: None,
    };
    Container {
        name: CONTAINER.to_owned(),
        command: Some(["bash", "-c", script].map(str::to_owned).to_vec()),
        env: Some(env.iter().map(variable).collect()),
        volume_mounts: Some(data.collect()),
        image: server.image,
        image_pull_policy: server.image_pull_policy,
        resources: server.resources,
        security_context: server.security_context,
        termination_message_policy: server.termination_message_policy,
        ..Container::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Git on Windows converts line endings unless `.gitattributes` forbids it, and bash fails at a carriage return.
    #[test]
    fn no_embedded_file_has_a_carriage_return() {
        let config = manifest::build(&Ensemble::new("zk".parse().unwrap())).config;
        let files = config.data.unwrap();
        assert!(files.values().any(|text| text.starts_with("#!")));
        let scripts = [
            ("fill.sh", FILL_SCRIPT),
            ("read.sh", READ_SCRIPT),
            ("swap.sh", SWAP_SCRIPT),
        ];
        let files = files.iter().map(|(name, text)| (&**name, &**text));
        for (name, text) in files.chain(scripts) {
            assert!(!text.contains('\r'), "{name} has a carriage return");
        }
    }

    #[test]
    fn a_helper_pod_has_the_owners_settings_and_is_no_server() {
        let mut ensemble = Ensemble::new("zk".parse().unwrap());
        let pair = |key: &str| [(key.to_owned(), "yes".to_owned())].into();
        (ensemble.labels, ensemble.pod_labels) = (pair("object"), pair("pod"));
        (ensemble.pod_annotations, ensemble.placement.node_selector) = (pair("note"), pair("disk"));
        ensemble.image_pull_secrets = vec!["registry".to_owned()];
        ensemble.placement.run_as_user = None;
        ensemble.placement.tolerations = serde_json::from_str(r#"[{"key": "zk"}]"#).unwrap();
        let template = r#"{"metadata": {"labels": {"template": "yes"}}}"#;
        ensemble.pod_template = serde_json::from_str(template).unwrap();
        let pod = serde_json::to_value(swap_pod(&ensemble, "uuid")).unwrap();
        let labels = pod["metadata"]["labels"].as_object().unwrap();
        let keys: Vec<&String> = labels.keys().collect();
        assert_eq!(
            keys,
            [
                labels::MANAGED_BY,
                labels::APPLICATION,
                "object",
                "pod",
                "template"
            ]
        );
        assert_eq!(pod["metadata"]["annotations"]["note"], "yes");
        let spec = &pod["spec"];
        assert_eq!(spec["nodeSelector"]["disk"], "yes");
        assert_eq!(spec["imagePullSecrets"][0]["name"], "registry");
        assert_eq!(spec["tolerations"][0]["key"], "zk");
        assert_eq!(spec["securityContext"].get("runAsUser"), None);
    }

    #[test]
    fn an_epoch_that_no_client_has_seen() {
        let (zxid, now) = (0x7_0000_0003, 1_798_000_000);
        assert!(1000 < epoch(zxid, 0) && epoch(zxid, now) < epoch(zxid, now + 60));
        // The start script takes versions of up to 15 hexadecimal digits.
        assert_eq!(format!("{:x}", epoch(zxid, now) << 32).len(), 15);
    }
}
