//! Recreates an ensemble from the objects and disks that `hack/record-ensemble` saved. Only the
//! values that a cluster assigns change: the namespace, uids, cluster IPs and volumes. The dates of
//! the certificates change too, so that a recording never expires.

use std::fs;
use std::fs::File;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;
use serde_json::json;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;

const RECORDED_NAMESPACE: &str = "recorded-namespace";

/// The fields that the API server and the volume controllers set, each with its parent.
const ASSIGNED: [(&str, &str); 7] = [
    ("/metadata", "uid"),
    ("/metadata", "resourceVersion"),
    ("/metadata", "managedFields"),
    ("/metadata/annotations", "pv.kubernetes.io/bind-completed"),
    (
        "/metadata/annotations",
        "volume.kubernetes.io/selected-node",
    ),
    ("/spec", "volumeName"),
    ("/spec", "clusterIPs"),
];

const REDATE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/live/releases/redate.sh");

struct Replay<'a> {
    namespace: &'a Namespace,
    /// Each recorded value, with the one that this cluster assigned in its place.
    replacements: Vec<(String, String)>,
    /// The previous pod template of each StatefulSet whose pod still ran it.
    outdated: Value,
}

/// Creates the objects, fills the disks, and then starts the servers.
pub(super) fn replay<'a>(namespace: &'a Namespace, release: &str) -> Ensemble<'a> {
    let directory = format!(
        "{}/tests/releases/{release}/ensemble",
        env!("CARGO_MANIFEST_DIR")
    );
    let objects = fs::read_to_string(format!("{directory}/objects.jsonl")).unwrap();
    let (sets, others): (Vec<&str>, Vec<&str>) = objects
        .lines()
        .partition(|it| serde_json::from_str::<Value>(it).unwrap()["kind"] == "StatefulSet");
    let outdated = fs::read_to_string(format!("{directory}/outdated.json"));
    let mut replay = Replay {
        outdated: outdated.map_or(Value::Null, |it| it.parse().unwrap()),
        namespace,
        replacements: vec![(RECORDED_NAMESPACE.to_owned(), namespace.name.clone())],
    };
    replay.redate_certificates(&others);
    for object in others {
        replay.create(object);
    }
    replay.fill_disks(&directory);
    for set in sets {
        replay.create(set);
    }
    namespace.ensemble("zk")
}

impl Replay<'_> {
    /// Signs the certificates again from today, with their recorded keys, names and extensions.
    fn redate_certificates(&mut self, objects: &[&str]) {
        let files = tempfile::tempdir().unwrap();
        for (name, ca) in [
            ("zk-client-ca", "zk-client-ca"),
            ("zk-quorum-ca", "zk-quorum-ca"),
            ("zk-quorum-tls", "zk-quorum-ca"),
            ("zk-tls-solr", "zk-client-ca"),
        ] {
            let mut parsed = objects
                .iter()
                .map(|it| serde_json::from_str::<Value>(it).unwrap());
            let secret = parsed.find(|it| it["metadata"]["name"] == name).unwrap();
            let [recorded, _] = ["crt", "key"].map(|extension| {
                let encoded = secret["data"][format!("tls.{extension}")].as_str().unwrap();
                let path = files.path().join(format!("{name}.{extension}"));
                fs::write(path, STANDARD.decode(encoded).unwrap()).unwrap();
                encoded.to_owned()
            });
            let mut openssl = testbed::admin(REDATE);
            openssl.args([name, ca]).current_dir(&files);
            self.replacements
                .push((recorded, STANDARD.encode(run(openssl, None).ok())));
        }
    }

    fn create(&mut self, recorded: &str) {
        let pairs = self.replacements.iter();
        let text = pairs.fold(recorded.to_owned(), |text, (old, new)| {
            text.replace(old, new)
        });
        let recorded: Value = serde_json::from_str(&text).unwrap();
        let mut object = recorded.clone();
        for (parent, key) in ASSIGNED {
            if let Some(Value::Object(fields)) = object.pointer_mut(parent) {
                fields.remove(key);
            }
        }
        if let Some(address) = object
            .pointer_mut("/spec/clusterIP")
            .filter(|it| **it != "None")
        {
            address.take();
        }
        let name = recorded["metadata"]["name"].as_str().unwrap();
        if let Some(template) = self.outdated.get(name) {
            object["spec"]["template"] = template.clone();
        }
        let kubectl = |args: &[&str]| {
            self.namespace
                .kubectl_with(args, Some(&object.to_string()))
                .ok()
        };
        let created = kubectl(&["create", "--validate=false", "-f=-", "-o=json"]);
        if self.outdated.get(name).is_some() {
            await_until("the outdated pod exists", || {
                let pods = self.namespace.kubectl(&["get", "pods", "-o=name"]).ok();
                pods.contains(name)
            });
            let template = &recorded["spec"]["template"];
            let patch = json!([{"op": "replace", "path": "/spec/template", "value": template}]);
            kubectl(&[
                "patch",
                "-f=-",
                "--type=json",
                "--patch",
                &patch.to_string(),
            ]);
        }
        // The plugin tells its own fields from external edits by their manager.
        let managers =
            json!({"metadata": {"managedFields": recorded["metadata"]["managedFields"]}});
        kubectl(&[
            "patch",
            "-f=-",
            "--type=merge",
            "--patch",
            &managers.to_string(),
        ]);
        let created: Value = serde_json::from_str(&created).unwrap();
        for path in ["/metadata/uid", "/spec/clusterIP"] {
            let value = |object: &Value| Some(object.pointer(path)?.as_str()?.to_owned());
            self.replacements
                .extend(value(&recorded).zip(value(&created)));
        }
    }

    fn fill_disks(&self, directory: &str) {
        let (namespace, ids) = (self.namespace, [1, 2, 3]);
        let volumes = ids.map(|id| {
            json!({"name": format!("disk-{id}"), "persistentVolumeClaim": {"claimName": format!("data-zk-server-{id}-0")}})
        });
        let mounts =
            ids.map(|id| json!({"name": format!("disk-{id}"), "mountPath": format!("/disk-{id}")}));
        namespace.apply(&json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "fill"}, "spec": {
            "containers": [{"name": "fill", "image": "zookeeper:3.9.7", "command": ["sleep", "infinity"], "volumeMounts": mounts,
                "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}}],
            "securityContext": {"runAsNonRoot": true, "runAsUser": 1000, "seccompProfile": {"type": "RuntimeDefault"}},
            "terminationGracePeriodSeconds": 0, "volumes": volumes}}));
        namespace
            .kubectl(&[
                "wait",
                "--for=condition=Ready",
                "--timeout=180s",
                "pod/fill",
            ])
            .ok();
        let pairs = self.replacements.iter();
        let edits: Vec<String> = pairs.map(|(old, new)| format!("s|{old}|{new}|g")).collect();
        let script = r#"cd "$0" && tar --extract --gzip && sed --in-place "$1" conf/zoo.cfg*"#;
        for id in ids {
            let mut exec = testbed::admin("kubectl");
            exec.args(["exec", "-n", &namespace.name, "--stdin", "fill", "--"])
                .args([
                    "bash",
                    "-c",
                    script,
                    &format!("/disk-{id}"),
                    &edits.join(";"),
                ])
                .stdin(File::open(format!("{directory}/disk-{id}.tgz")).unwrap());
            run(exec, None).ok();
        }
        namespace.kubectl(&["delete", "pod", "fill"]).ok();
    }
}
