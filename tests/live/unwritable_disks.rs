//! Unwritable disks: full, read-only, owned by root, and filling up under a running server.

use serde_json::json;

use crate::create_failures::Cause;
use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

/// The node whose memory holds the disks.
const NODE: &str = "n1";

/// Runs a line of shell on a node.
#[track_caller]
fn on_node(node: &str, line: &str) {
    testbed::on_node(node, &["sh", "-c", line]).ok();
}

/// A node-local volume with its own StorageClass name. Removed on drop.
pub(crate) struct Disk<'a> {
    namespace: &'a Namespace,
    pub(crate) name: String,
    path: String,
}

impl<'a> Disk<'a> {
    #[track_caller]
    pub(crate) fn new(namespace: &'a Namespace, options: &str) -> Self {
        Self::of_kind(namespace, "local", options)
    }

    #[track_caller]
    fn of_kind(namespace: &'a Namespace, kind: &str, options: &str) -> Self {
        let name = namespace.name.clone();
        let path = format!("/var/lib/{name}");
        on_node(
            NODE,
            &format!("mkdir {path} && mount -t tmpfs -o mode=0777,{options} disk {path}"),
        );
        let here = json!({"key": "kubernetes.io/hostname", "operator": "In", "values": [NODE]});
        namespace.apply(&json!({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": name}, "spec": {
            "capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "storageClassName": name, kind: {"path": path},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [here]}]}}}}));
        Self {
            namespace,
            name,
            path,
        }
    }

    #[track_caller]
    fn remount(&self, options: &str) {
        on_node(NODE, &format!("mount -o remount,{options} {}", self.path));
    }
}

impl Drop for Disk<'_> {
    fn drop(&mut self) {
        on_node(
            NODE,
            &format!("umount --lazy {path} && rmdir {path}", path = self.path),
        );
        self.namespace
            .kubectl(&["delete", "pv", &self.name, "--wait=false"]);
    }
}

/// `create` fails with the reason if the disk is unwritable, and a rerun succeeds once it is fixed.
#[track_caller]
fn refused_then_repaired(namespace: &Namespace, options: &str, mended: &str, error: &str) {
    let disk = Disk::new(namespace, options);
    let flags = ["--storage-class", &disk.name];
    let why = format!("it refuses to start: cannot write {error}");
    let cause = Cause {
        name: "zk",
        flags: &flags,
        why: &why,
        hint: "kubectl logs zk-server-1-0",
    };
    cause.assert_reported(namespace);
    let zk = namespace.ensemble("zk");
    await_until("status says the same", || zk.server(1)["reason"] == why);
    disk.remount(mended);
    let flags = [&["--replicas", "1"], &flags[..]].concat();
    namespace.zk(&create("zk", &flags)).ok();
    zk.verify(&zk.write(20));
}

#[live_test(tier = full, area = disks, minutes = 1)]
fn a_full_disk() {
    let namespace = Namespace::new("full");
    refused_then_repaired(
        &namespace,
        "size=4k",
        "size=64m",
        "/data/myid: No space left on device",
    );
}

#[live_test(tier = full, area = disks, minutes = 1)]
fn a_disk_that_is_read_only() {
    let namespace = Namespace::new("read-only");
    refused_then_repaired(
        &namespace,
        "size=64m,ro",
        "rw",
        "/data: Read-only file system",
    );
}

/// The disk fills up and the pod is deleted. `status` explains why it cannot start, and no data is
/// lost once space is freed.
#[live_test(tier = full, area = disks, minutes = 1)]
fn a_disk_that_fills_up() {
    let namespace = Namespace::new("fills");
    let disk = Disk::new(&namespace, "size=64m");
    let zk = namespace.create("zk", &["--replicas", "1", "--storage-class", &disk.name]);
    let written = zk.write(200);
    let volume = || {
        let result = r#"jsonpath={.checks[?(@.id=="filling-volume")].result}"#;
        namespace
            .zk(&[
                "check",
                "zk",
                "--df",
                "--probe-timeout",
                "10s",
                "-o",
                result,
            ])
            .ok()
    };
    assert_eq!(volume(), "ok");
    on_node(
        NODE,
        &format!("head -c 56M /dev/zero >{}/filled", disk.path),
    );
    assert_eq!(volume(), "warning");
    // With these links, the script's purge frees no more space. It may delete files during the copy.
    on_node(
        NODE,
        &format!("cp -al {0}/version-2 {0}/links || true", disk.path),
    );
    // The running script would write a missing reserve again, but leaves a short one alone.
    on_node(
        NODE,
        &format!(
            "truncate -s 1 {0}/conf/spare; cat /dev/zero >{0}/filled || true",
            disk.path
        ),
    );
    zk.delete_pods();
    await_until("it is refused", || {
        let reason = zk.server(1)["reason"].clone();
        reason.as_str().is_some_and(|reason| {
            reason.starts_with("it refuses to start: cannot write /data/conf/")
                && (reason.contains("is the disk full")
                    || reason.ends_with("No space left on device"))
        })
    });
    on_node(NODE, &format!("rm {}/filled", disk.path));
    namespace
        .zk(&create(
            "zk",
            &["--replicas", "1", "--storage-class", &disk.name],
        ))
        .ok();
    zk.verify(&written);
}

/// A `hostPath` volume ignores `fsGroup`, so only the init container makes it writable.
#[live_test(tier = full, area = disks, minutes = 2)]
fn a_backup_is_restored_to_a_volume_of_root() {
    let (namespace, folder) = (Namespace::new("root"), tempfile::tempdir().unwrap());
    let [backup, template] =
        ["zk.tgz", "pod.yaml"].map(|it| folder.path().join(it).display().to_string());
    let source = namespace.create("source", &["--replicas", "1"]);
    let written = source.write(20);
    namespace.zk(&["backup", "source", "-o", &backup]).ok();
    let owner = json!({
        "name": "owner", "command": ["chown", "-R", "1000:1000", "/data"],
        "image": namespace.get("pod", &source.pod(1))["spec"]["containers"][0]["image"],
        "securityContext": {"runAsUser": 0, "runAsNonRoot": false},
        "volumeMounts": [{"name": "data", "mountPath": "/data"}],
    });
    std::fs::write(
        &template,
        json!({"spec": {"initContainers": [owner]}}).to_string(),
    )
    .unwrap();
    let privileged = "pod-security.kubernetes.io/enforce=privileged";
    namespace
        .kubectl(&[
            "label",
            "namespace",
            &namespace.name,
            privileged,
            "--overwrite",
        ])
        .ok();
    let disk = Disk::of_kind(&namespace, "hostPath", "size=64m,mode=0755");
    let flags = [
        "--from",
        &backup,
        "--pod-template",
        &template,
        "--storage-class",
        &disk.name,
    ];
    namespace.create("zk", &flags).verify(&written);
}
