//! Volumes that can fill up, and the removal of volumes that outlive their namespace.

use serde_json::Value;
use serde_json::json;

use crate::harness::namespace::Namespace;
use crate::harness::testbed;

/// A volume in memory for each server N, on node N. Later claims get ordinary local volumes.
pub(super) struct SmallDisks<'a>(&'a Namespace);

impl<'a> SmallDisks<'a> {
    #[track_caller]
    pub(super) fn new(namespace: &'a Namespace) -> Self {
        let (disks, name) = (Self(namespace), &namespace.name);
        for (id, node) in (1..).zip(testbed::NODES) {
            disks.run(
                node,
                "mkdir $0 && mount -t tmpfs -o mode=0777,size=64m disk $0",
            );
            let here = json!({"key": "kubernetes.io/hostname", "operator": "In", "values": [node]});
            let terms = json!({"nodeSelectorTerms": [{"matchExpressions": [here]}]});
            namespace.apply(&json!({
                "apiVersion": "v1", "kind": "PersistentVolume",
                "metadata": {"name": format!("{name}-{node}")},
                "spec": {
                    "capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"],
                    "storageClassName": "local", "local": {"path": disks.path()},
                    "claimRef": {"namespace": name, "name": format!("data-zk-server-{id}-0")},
                    "nodeAffinity": {"required": terms},
                },
            }));
        }
        disks
    }

    fn path(&self) -> String {
        format!("/var/lib/{}", self.0.name)
    }

    /// Runs a line of shell, in which `$0` is the node's volume.
    #[track_caller]
    fn run(&self, node: &str, line: &str) {
        testbed::on_node(node, &["sh", "-c", line, &self.path()]).ok();
    }

    #[track_caller]
    pub(super) fn fill_first(&self) {
        self.run("n1", "cat /dev/zero >$0/filled || true");
    }

    /// Makes room if a request names the first server's claim or volume. Returns whether it did.
    #[track_caller]
    pub(super) fn clean_on_request(&self, request: &str) -> bool {
        let is_named = request.contains("data-zk-server-1-0")
            || request.contains(&format!("{}-n1", self.0.name));
        if is_named {
            self.run("n1", "rm -f $0/filled");
        }
        is_named
    }
}

impl Drop for SmallDisks<'_> {
    fn drop(&mut self) {
        for node in testbed::NODES {
            self.run(node, "umount --lazy $0 && rmdir $0 || true");
            let volume = format!("{}-{node}", self.0.name);
            self.0.kubectl(&["delete", "pv", &volume, "--wait=false"]);
        }
    }
}

/// The volumes of a namespace's claims. On drop, none is retained any longer.
pub(super) struct Volumes<'a>(pub(super) &'a Namespace);

impl Volumes<'_> {
    pub(super) fn set_policy(&self, policy: &str) {
        let list = self.0.kubectl(&["get", "pv", "-o", "json"]).stdout;
        let list: Value = serde_json::from_str(&list).unwrap_or_default();
        let patch = json!({"spec": {"persistentVolumeReclaimPolicy": policy}}).to_string();
        let all = list["items"].as_array().into_iter().flatten();
        for volume in all.filter(|it| it["spec"]["claimRef"]["namespace"] == self.0.name) {
            let name = volume["metadata"]["name"].as_str().unwrap();
            self.0.kubectl(&["patch", "pv", name, "-p", &patch]);
        }
    }
}

impl Drop for Volumes<'_> {
    fn drop(&mut self) {
        self.set_policy("Delete");
    }
}
