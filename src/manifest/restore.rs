//! What puts data on a disk while no server runs: the disk of the first server, as its StatefulSet would make it, and the pods that
//! fill a disk, read it, or swap its data. Must not know how the data gets there.

use k8s_openapi::api::core::v1::Affinity;
use k8s_openapi::api::core::v1::Container;
use k8s_openapi::api::core::v1::EnvVar;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::PodSpec;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::manifest;
use crate::manifest::first_pod;
use crate::manifest::pod::DATA;
use crate::manifest::pod::helper_metadata;

/// What the pods run.
const FILL: &str = include_str!("files/fill.sh");
const READ: &str = include_str!("files/read.sh");
const SWAP: &str = include_str!("files/swap.sh");

/// Where it listens, on the pod's loopback address.
pub const PORT: u16 = 9000;

/// What it says first. Last it says the new UUID: all is on the disk then, and it touches nothing more.
pub const READY: &[u8] = b"ready";

/// What it is told before the data: only then is the disk emptied.
pub(crate) const GO: &[u8] = b"go\n";

/// How far the epoch jumps: clients and servers of the old ensemble may have seen some elections more than the backup.
pub(crate) const JUMP: i64 = 1000;

/// The new epoch, of the last transaction's and of the time in seconds since 1970. No client may have seen a later one, nor one of
/// an ensemble that was restored before from the same backup: so it is at least as high as the minutes since 1970.
fn epoch(zxid: i64, now: i64) -> i64 {
    (zxid >> 32).max(now / 60) + JUMP
}

/// How long the pod may live, in seconds, if nobody deletes it.
const LONGEST: i64 = 24 * 60 * 60;

/// What is written to the disk.
pub struct Filling<'a> {
    /// The new ensemble's UUID.
    pub uuid: &'a str,
    /// The last transaction in the data.
    pub zxid: i64,
    /// The highest epoch that the servers were seen in, if the ensemble exists: the data is then written beside theirs.
    pub beside: Option<u32>,
    /// The time, in seconds since 1970.
    pub now: i64,
    /// The snapshot's size in bytes.
    pub size: u64,
    /// Its SHA-256, in hexadecimal.
    pub sha256: &'a str,
}

/// The name of its container.
pub(crate) const CONTAINER: &str = "restore";

/// The pod's name.
pub(crate) fn pod_name(name: &EnsembleName) -> String {
    name.restoring_pod()
}

/// The disk, for the ensemble of this UUID; none of an ensemble without disks.
pub fn claim(ensemble: &Ensemble, uuid: &str) -> Option<PersistentVolumeClaim> {
    let mut disk = empty_claim(ensemble)?;
    let uuid = (labels::RESTORING.to_owned(), uuid.to_owned());
    disk.metadata
        .annotations
        .get_or_insert_default()
        .extend([uuid]);
    Some(disk)
}

/// The same without a mark.
pub(crate) fn empty_claim(ensemble: &Ensemble) -> Option<PersistentVolumeClaim> {
    first_pod::disk(manifest::build(ensemble).stateful_sets.first()?)
}

/// The pod that fills the first disk.
pub fn pod(ensemble: &Ensemble, filling: &Filling<'_>) -> Option<Pod> {
    let seen = i64::from(filling.beside.unwrap_or(0)) << 32;
    let env = [
        ("BESIDE", filling.beside.map_or("", |_| "yes")),
        ("ENSEMBLE", filling.uuid),
        (
            "EPOCH",
            &epoch(filling.zxid.max(seen), filling.now).to_string(),
        ),
        ("SHA256", filling.sha256),
        ("SIZE", &filling.size.to_string()),
        ("ZXID", &format!("{:x}", filling.zxid)),
    ];
    helper(ensemble, ServerId::any(1), FILL, &env)
}

/// The pod that puts the data of this UUID in the place of the old.
pub(crate) fn swapping(ensemble: &Ensemble, uuid: &str) -> Option<Pod> {
    helper(ensemble, ServerId::any(1), SWAP, &[("ENSEMBLE", uuid)])
}

/// The pod that sends a server's data, if that is of this UUID.
pub(crate) fn reading(ensemble: &Ensemble, id: ServerId, uuid: &str) -> Option<Pod> {
    helper(ensemble, id, READ, &[("ENSEMBLE", uuid)])
}

/// Image, user, node and rights as those of a server.
fn helper(ensemble: &Ensemble, id: ServerId, script: &str, env: &[(&str, &str)]) -> Option<Pod> {
    let set = manifest::build(ensemble).stateful_sets.into_iter().next()?;
    let disk = ensemble.name.claim(id);
    let server = set.spec?.template.spec?;
    let node_affinity = server.affinity.and_then(|it| it.node_affinity);
    let container = server.containers.into_iter().next()?;
    Some(Pod {
        metadata: ObjectMeta {
            name: Some(pod_name(&ensemble.name)),
            ..helper_metadata(ensemble)
        },
        spec: Some(PodSpec {
            active_deadline_seconds: Some(LONGEST),
            // Where the disk is made, the server must be able to run.
            affinity: node_affinity.map(|nodes| Affinity {
                node_affinity: Some(nodes),
                ..Affinity::default()
            }),
            containers: vec![running(container, script, env)],
            init_containers: None,
            restart_policy: Some("Never".to_owned()),
            termination_grace_period_seconds: Some(1),
            topology_spread_constraints: None,
            volumes: Some(vec![first_pod::volume(disk)]),
            ..server
        }),
        status: None,
    })
}

fn running(server: Container, script: &str, env: &[(&str, &str)]) -> Container {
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
        let scripts = [("fill.sh", FILL), ("read.sh", READ), ("swap.sh", SWAP)];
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
        let pod = serde_json::to_value(swapping(&ensemble, "uuid")).unwrap();
        let labels = pod["metadata"]["labels"].as_object().unwrap();
        let keys: Vec<&String> = labels.keys().collect();
        assert_eq!(keys, [labels::MANAGED_BY, "object", "pod", "template"]);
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
