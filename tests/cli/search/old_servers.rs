//! The source of an adoption: StatefulSet `old` with its controller, its Services and the files in its pods.

use serde_json::Value;
use serde_json::json;

use crate::fake::controllers::PodOutcome;
use crate::fake::controllers::status;
use crate::fake::objects::Store;
use crate::search::member_list::MemberList;
use crate::search::model_sync::one;
use crate::search::model_sync::variable;

/// The name of the StatefulSet and of its client Service.
pub(crate) const OLD: &str = "old";

/// The revision of the pod template that the source began with.
const FIRST_REVISION: &str = "old-r1";

/// How the votes can leave a source.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Method {
    /// It allows reconfiguration.
    Swap,
    /// Its member list is static.
    Seats,
}

/// Whether a pod or a StatefulSet belongs to the source.
pub(crate) fn is_old(object: &Value) -> bool {
    object["metadata"]["labels"]["app"] == OLD
}

pub(crate) fn pod_name(id: u8) -> String {
    format!("{OLD}-{}", id - 1)
}

/// Names every member by the DNS name of its old pod.
pub(crate) fn with_pod_names(mut list: MemberList) -> MemberList {
    for (id, line) in &mut list.lines {
        line.host = format!("{}.old-headless.default.svc.cluster.local", pod_name(*id));
    }
    list.with_client_addresses()
}

/// Creates the source, and the StorageClass and nodes that the preflight requires. The old pods
/// describe their servers by the same variables as the new ones.
pub(crate) fn install(store: &mut Store, size: u8, method: Method) {
    let default = json!({"storageclass.kubernetes.io/is-default-class": "true"});
    let class =
        json!({"metadata": {"name": "standard", "annotations": default}, "provisioner": "model"});
    store.put("storageclasses", "", class);
    for id in 1..=size {
        let name = format!("spare-{id}");
        let metadata = json!({"name": name, "labels": {"kubernetes.io/hostname": name}});
        store.put("nodes", "", json!({"metadata": metadata}));
    }
    let labels = json!({"app": OLD});
    for (name, address) in [(OLD, "10.96.2.1"), ("old-headless", "None")] {
        let spec = json!({"clusterIP": address, "selector": labels, "ports": [{"port": 2181}]});
        let service = json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": spec});
        store.put("services", "default", service);
    }
    for id in 1..=size {
        let claim = json!({
            "apiVersion": "v1", "kind": "PersistentVolumeClaim",
            "metadata": {"name": format!("data-{}", pod_name(id)), "labels": labels},
            "spec": {"resources": {"requests": {"storage": "8Gi"}}},
            "status": {"phase": "Bound", "capacity": {"storage": "8Gi"}},
        });
        store.put("persistentvolumeclaims", "default", claim);
    }
    let ids: Vec<String> = (1..=size).map(|id| id.to_string()).collect();
    let mut variables = vec![json!({"name": "ZK_SERVERS", "value": ids.join(" ")})];
    if method == Method::Seats {
        variables.push(json!({"name": "ZK_STATIC", "value": "yes"}));
    }
    let container = json!({
        "name": "zookeeper", "image": "zookeeper:3.9.5", "env": variables,
        "ports": [{"name": "client", "containerPort": 2181}],
        "volumeMounts": [{"name": "data", "mountPath": "/data"}],
    });
    let set = json!({
        "apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": OLD, "labels": labels},
        "spec": {
            "replicas": size, "serviceName": "old-headless", "selector": {"matchLabels": labels},
            "updateStrategy": {"type": "RollingUpdate"},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}},
        },
        "status": {"currentRevision": FIRST_REVISION, "updatedReplicas": size},
    });
    store.controllers.leaves_pods_of = Some(OLD);
    store.put("statefulsets", "default", set);
    reconcile(store, size);
}

/// Whether a new pod for this server would have a scheduling gate. Pods below the partition keep the first template.
pub(crate) fn is_gated(set: &Value, id: u8) -> bool {
    let partition = set["spec"]["updateStrategy"]["rollingUpdate"]["partition"].as_u64();
    set["spec"]["template"]["spec"]["schedulingGates"].is_array()
        && partition.unwrap_or(0) < id.into()
}

/// Scales the StatefulSet, rolls its template out and replaces its deleted pods.
pub(crate) fn reconcile(store: &mut Store, size: u8) {
    let set = one(store, "statefulsets", OLD).unwrap().clone();
    let rolls = set["spec"]["updateStrategy"]["type"] == "RollingUpdate";
    for id in 1..=size {
        let name = pod_name(id);
        let is_wanted = Some(id.into()) <= set["spec"]["replicas"].as_u64();
        let is_replaced =
            |pod: &Value| rolls && is_gated(&set, id) && pod["spec"]["schedulingGates"].is_null();
        if one(store, "pods", &name).is_some_and(|pod| !is_wanted || is_replaced(pod)) {
            store.remove("pods", &name);
        }
        if is_wanted && one(store, "pods", &name).is_none() {
            store.put("pods", "default", pod(&set, id));
        }
    }
}

fn pod(set: &Value, id: u8) -> Value {
    let (name, template) = (pod_name(id), &set["spec"]["template"]["spec"]);
    let owner = json!({"apiVersion": "apps/v1", "kind": "StatefulSet", "name": OLD, "uid": set["metadata"]["uid"], "controller": true});
    let labels = json!({
        "app": OLD, "server": id.to_string(),
        "statefulset.kubernetes.io/pod-name": name, "controller-revision-hash": FIRST_REVISION,
    });
    let mut pod = json!({
        "apiVersion": "v1", "kind": "Pod",
        "metadata": {"name": name, "labels": labels, "ownerReferences": [owner]},
        "spec": {
            "hostname": name, "containers": template["containers"],
            "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": format!("data-{name}")}}],
        },
        "status": {"phase": "Pending"},
    });
    if is_gated(set, id) {
        pod["spec"]["schedulingGates"] = template["schedulingGates"].clone();
    } else {
        pod["spec"]["nodeName"] = format!("node-{id}").into();
        pod["status"] = status(&"zookeeper".into(), &PodOutcome::Runs);
        pod["status"]["podIP"] = format!("10.244.0.{id}").into();
    }
    pod
}

/// The output of the script that `adopt` runs in a pod with this last argument. Every DNS name resolves.
pub(crate) fn script_output(pod: &Value, list: &str, argument: &str) -> Option<String> {
    let text = match argument {
        "" => "/\n1000\n/conf/zoo.cfg\n".to_owned(),
        "/conf/zoo.cfg" => {
            let is_dynamic = variable(pod, "ZK_STATIC").is_none();
            let (members, _) = list.split_once("version=").unwrap();
            format!("dataDir=/data\ntickTime=2000\nreconfigEnabled={is_dynamic}\n{members}")
        }
        "/data/myid" => pod["metadata"]["labels"]["server"]
            .as_str()
            .unwrap()
            .to_owned(),
        host if host.contains(".zk-adoption.") => "0".to_owned(),
        _ => return None,
    };
    Some(text + "\0")
}
