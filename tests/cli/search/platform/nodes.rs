//! Nodes, and the choice of one for a pod.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use serde_json::Value;
use serde_json::json;

use crate::fake::objects::Store;
use crate::search::model_sync::all;
use crate::search::platform::demands;
use crate::search::platform::demands::Withdrawn;
use crate::search::platform::edit;
use crate::search::platform::key;
use crate::search::platform::volumes;

pub(crate) const HOSTNAME: &str = "kubernetes.io/hostname";

pub(crate) const NO_KUBELET: &str =
    "error dialing backend: dial tcp 192.0.2.1:10250: connect: no route to host";

const MEMORY: &str = "32Gi";

/// The namespace of the pods that fill nodes. Each has the name of its node.
const NEIGHBOUR: &str = "batch";

pub(crate) fn add(store: &mut Store, numbers: RangeInclusive<u8>) {
    for name in numbers.map(|it| format!("node-{it}")) {
        let node = json!({
            "apiVersion": "v1", "kind": "Node", "spec": {},
            "metadata": {"name": name, "labels": {HOSTNAME: name, "kubernetes.io/os": "linux", "pool": "blue"}},
            "status": {"allocatable": {"cpu": "8", "memory": MEMORY, "pods": "110"}},
        });
        store.put("nodes", "", node);
        set_ready(store, &name, true);
    }
}

pub(crate) fn set_ready(store: &mut Store, name: &str, is_ready: bool) {
    let taint = |effect| json!({"key": "node.kubernetes.io/unreachable", "effect": effect});
    let (condition, taints) = if is_ready {
        (json!({"type": "Ready", "status": "True"}), json!([]))
    } else {
        let unknown = json!({
            "type": "Ready", "status": "Unknown", "reason": "NodeStatusUnknown",
            "message": "Kubelet stopped posting node status.",
            "lastTransitionTime": "2026-01-01T00:00:00Z",
        });
        (unknown, json!(["NoSchedule", "NoExecute"].map(taint)))
    };
    edit(store, "nodes", name, |node| {
        node["status"]["conditions"] = json!([condition]);
        let others = node["spec"]["taints"].as_array().into_iter().flatten();
        let others = others.filter(|it| it["key"] == "dedicated");
        node["spec"]["taints"] = others.chain(taints.as_array().unwrap()).cloned().collect();
    });
}

/// Gives all memory of a node to a pod of another namespace.
pub(crate) fn fill(store: &mut Store, name: &str) {
    let container = json!({"name": "job", "resources": {"requests": {"memory": MEMORY}}});
    let pod = json!({
        "metadata": {"name": name}, "status": {"phase": "Running"},
        "spec": {"nodeName": name, "containers": [container]},
    });
    store.put("pods", NEIGHBOUR, pod);
}

pub(crate) fn make_room(store: &mut Store, name: &str) {
    store
        .objects
        .retain(|key, _| key.1 != NEIGHBOUR || key.2 != name);
}

/// Removes the pods of deleted nodes, and the terminating pods of nodes that are back.
pub(crate) fn collect_pods(store: &mut Store, is_admitted: impl Fn(&Value) -> bool) {
    let ended = all(store, "pods").filter(|(name, pod)| {
        let node = pod["spec"]["nodeName"].as_str();
        let is_orphan = node.is_some_and(|it| !store.objects.contains_key(&key("nodes", it)));
        let is_ending = pod["metadata"]["deletionTimestamp"].is_string();
        is_admitted(pod) && (is_orphan || is_ending && !store.is_on_lost_node(&key("pods", name)))
    });
    let ended: Vec<_> = ended.map(|(name, _)| key("pods", name)).collect();
    for pod in ended {
        store.remove_pod(&pod);
    }
}

/// Gives a pod the emptiest node that suits it, or returns the scheduler's message.
pub(crate) fn place(store: &mut Store, name: &str, withdrawn: &Withdrawn) -> Result<(), String> {
    let pod = &store.objects[&key("pods", name)];
    if pod["spec"]["nodeName"].is_string() {
        return Ok(());
    }
    let total = store.of("nodes").count();
    if total == 0 {
        return Err("no nodes available to schedule pods".into());
    }
    let message = |why: &str| {
        let none = format!("0/{total} nodes are available");
        format!(
            "{none}: {why}. no new claims to deallocate, \
             preemption: {none}: {total} Preemption is not helpful for scheduling."
        )
    };
    let claim = volumes::claim_name(pod).unwrap_or_default().to_owned();
    match volumes::claim_of(store, pod).map(|it| &it["metadata"]["deletionTimestamp"]) {
        Some(Value::Null) => {}
        Some(_) => {
            return Err(message(&format!(
                "persistentvolumeclaim \"{claim}\" is being deleted"
            )));
        }
        None => {
            return Err(message(&format!(
                "persistentvolumeclaim \"{claim}\" not found"
            )));
        }
    }
    if demands::lacks_class(store, &claim) {
        return Err(message("pod has unbound immediate PersistentVolumeClaims"));
    }
    let pod = &store.objects[&key("pods", name)];
    let refusal = withdrawn.no_node(pod, volumes::claim_of(store, pod).unwrap());
    let (mut suitable, mut reasons) = (Vec::new(), BTreeMap::<_, usize>::new());
    for (node, _) in all(store, "nodes") {
        match obstacle(store, pod, node).or(refusal) {
            Some(why) => *reasons.entry(why).or_default() += 1,
            None => suitable.push((servers_on(store, node), node.to_owned())),
        }
    }
    let Some((_, node)) = suitable.into_iter().min() else {
        let mut parts: Vec<_> = reasons
            .iter()
            .map(|(why, count)| format!("{count} {why}"))
            .collect();
        parts.sort();
        return Err(message(&parts.join(", ")));
    };
    volumes::provision(store, &claim, &node);
    edit(store, "pods", name, |it| {
        it["spec"]["nodeName"] = node.into();
    });
    Ok(())
}

fn servers_on(store: &Store, node: &str) -> usize {
    let servers = all(store, "pods").filter(|(name, _)| name.starts_with("zk-server-"));
    servers
        .filter(|(_, it)| it["spec"]["nodeName"] == node)
        .count()
}

/// The first of the scheduler's filters that rejects a node.
fn obstacle(store: &Store, pod: &Value, name: &str) -> Option<&'static str> {
    let node = &store.objects[&key("nodes", name)];
    let home = volumes::claim_of(store, pod).and_then(|it| volumes::node_of(store, it));
    let rules = &pod["spec"]["affinity"]["podAntiAffinity"];
    let is_exclusive = rules["requiredDuringSchedulingIgnoredDuringExecution"].is_array();
    let mut taints = node["spec"]["taints"].as_array().into_iter().flatten();
    let tolerations = pod["spec"]["tolerations"].as_array().into_iter().flatten();
    let is_tolerated = |taint: &Value| tolerations.clone().any(|it| it["key"] == taint["key"]);
    let mut selector = pod["spec"]["nodeSelector"]
        .as_object()
        .into_iter()
        .flatten();
    if node["spec"]["unschedulable"] == true {
        Some("node(s) were unschedulable")
    } else if !taints.all(is_tolerated) {
        Some("node(s) had untolerated taint(s)")
    } else if !selector.all(|(key, it)| node["metadata"]["labels"][key] == *it) {
        Some("node(s) didn't match Pod's node affinity/selector")
    } else if all(store, "pods").any(|(pod, _)| pod == name) {
        Some("Insufficient memory")
    } else if home.is_some_and(|it| it != name) {
        Some("node(s) didn't match PersistentVolume's node affinity")
    } else {
        (is_exclusive && 0 < servers_on(store, name))
            .then_some("node(s) didn't match pod anti-affinity rules")
    }
}
