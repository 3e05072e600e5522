//! Tests with managed fields as kubectl and Kubernetes write them.

use serde_json::json;

use super::*;

/// Metadata as shown by `kubectl get statefulset zk-server-1 -o yaml --show-managed-fields` after
/// `kubectl patch` and `kubectl edit`.
fn metadata(others: Value) -> ObjectMeta {
    let ours = json!({"f:metadata": {"f:labels": {"f:name": {}}}, "f:spec": {"f:replicas": {}, "f:template": {"f:metadata": {"f:labels": {"f:name": {}}}, "f:spec": {
        "f:containers": {"k:{\"name\":\"zookeeper-server-1\"}": {
            ".": {}, "f:name": {}, "f:image": {},
            "f:env": {"k:{\"name\":\"ZK\"}": {".": {}, "f:name": {}}},
            "f:ports": {"k:{\"containerPort\":2181,\"protocol\":\"TCP\"}": {".": {}}},
        }},
        "f:finalizers": {"v:\"ours\"": {}},
    }}}});
    let entry = |manager: &str, fields: Value| json!({"manager": manager, "operation": "Update", "time": "2026-11-30T10:00:00Z", "fieldsV1": fields});
    let mut status = entry("kube-controller-manager", json!({"f:spec": {"f:x": {}}}));
    status["subresource"] = json!("status");
    let entries = [
        entry("kubectl-zk", ours),
        entry("kubectl-patch", others),
        status,
    ];
    serde_json::from_value(json!({"managedFields": entries})).unwrap()
}

fn shown(metadata: &ObjectMeta) -> Vec<String> {
    let fields = external_fields(metadata);
    fields.iter().map(ExternalField::text).collect()
}

fn pod(spec: &Value) -> Value {
    json!({"f:metadata": {"f:labels": {"f:team": {}}}, "f:spec": {"f:template": {"f:spec": spec}}})
}

#[test]
fn each_foreign_subtree_is_reported_once() {
    let spec = json!({
        "f:nodeSelector": {},
        "f:initContainers": {".": {}, "k:{\"name\":\"first\"}": {".": {}, "f:name": {}}},
        "f:containers": {"k:{\"name\":\"zookeeper-server-1\"}": {
            "f:image": {},
            "f:env": {"k:{\"name\":\"DEBUG\"}": {".": {}, "f:name": {}}},
            "f:ports": {"k:{\"containerPort\":80,\"protocol\":\"TCP\"}": {".": {}}},
        }},
        "f:tolerations": {"v:\"a\"": {}, "i:0": {}},
        "f:labels": {"f:a.b/c": {}},
    });
    let fields = [
        "spec.template.spec.containers[zookeeper-server-1].env[DEBUG]",
        "spec.template.spec.containers[zookeeper-server-1].ports[80/TCP]",
        "spec.template.spec.initContainers",
        "spec.template.spec.labels",
        "spec.template.spec.nodeSelector",
        "spec.template.spec.tolerations",
    ];
    let mut found = shown(&metadata(pod(&spec)));
    found.sort();
    assert_eq!(found, fields);
    let first = &external_fields(&metadata(pod(&spec)))[0];
    assert_eq!(first.manager, "kubectl-patch");
    assert_eq!(first.since, Some(1_796_032_800));
}

#[test]
fn the_restart_annotation_is_not_drift() {
    let mark = json!({"f:spec": {"f:template": {"f:metadata": {"f:annotations": {".": {}, "f:kubectl.kubernetes.io/restartedAt": {}}}}}});
    assert_eq!(shown(&metadata(mark)), Vec::<String>::new());
}

#[test]
fn an_object_that_others_applied_is_theirs() {
    let mut metadata = metadata(pod(&json!({"f:nodeSelector": {}})));
    let entries = metadata.managed_fields.as_mut().unwrap();
    entries[0].fields_v1 = None;
    assert_eq!(shown(&metadata), Vec::<String>::new());
    metadata.managed_fields = None;
    assert_eq!(shown(&metadata), Vec::<String>::new());
}

#[test]
fn the_patch_removes_foreign_fields_in_a_valid_order() {
    let spec = json!({
        "f:nodeSelector": {},
        "f:containers": {"k:{\"name\":\"a\"}": {".": {}}, "k:{\"name\":\"b\"}": {".": {}}},
        "f:x/y~z": {},
        "f:absent": {},
        "f:finalizers": {"v:\"theirs\"": {}},
    });
    let fields = external_fields(&metadata(pod(&spec)));
    let mut object = json!({"spec": {"template": {"spec": {
        "nodeSelector": {"disk": "ssd"},
        "containers": [{"name": "a"}, {"name": "zookeeper-server-1"}, {"name": "b"}],
        "finalizers": ["ours", "theirs"],
        "x/y~z": 1,
    }}}});
    let steps = revert_fields(&mut object, &fields, &json!({}));
    let left = json!({"spec": {"template": {"spec": {"containers": [{"name": "zookeeper-server-1"}], "finalizers": ["ours"]}}}});
    assert_eq!(object, left);
    let mut paths: Vec<&str> = steps.iter().filter_map(|it| it["path"].as_str()).collect();
    paths.sort_unstable();
    let base = "/spec/template/spec";
    let wanted = [
        "containers/0",
        "containers/1",
        "finalizers/1",
        "nodeSelector",
        "x~1y~0z",
    ];
    assert_eq!(paths, wanted.map(|it| format!("{base}/{it}")));
}

#[test]
fn managed_fields_are_reset_to_their_values() {
    let spec = json!({"f:dnsPolicy": {}, "f:nodeSelector": {}, "f:containers": {"k:{\"name\":\"zookeeper-server-1\"}": {"f:image": {}, "f:tty": {}}}});
    let mut metadata = metadata(pod(&spec));
    let ours = metadata.managed_fields.as_mut().unwrap()[0]
        .fields_v1
        .as_mut()
        .unwrap();
    let pods = &mut ours.0["f:spec"]["f:template"]["f:spec"];
    pods["f:containers"]["k:{\"name\":\"zookeeper-server-1\"}"]
        .as_object_mut()
        .unwrap()
        .remove("f:image");
    let object = |image: &str| json!({"spec": {"template": {"spec": {"containers": [{"name": "zookeeper-server-1", "image": image}]}}}});
    let mut live = object("theirs");
    let spec = &mut live["spec"]["template"]["spec"];
    spec["nodeSelector"] = json!({"disk": "ssd"});
    spec["dnsPolicy"] = json!("Default");
    spec["containers"][0]["tty"] = json!(true);
    let steps = revert_fields(&mut live, &external_fields(&metadata), &object("ours"));
    assert_eq!(live, object("ours"));
    assert_eq!(steps.len(), 4);
    let image =
        json!({"op": "replace", "path": "/spec/template/spec/containers/0/image", "value": "ours"});
    assert!(steps.contains(&image), "{steps:#?}");
}

#[test]
fn a_manager_of_the_whole_object_causes_no_drift() {
    let mut whole = pod(&json!({"f:dnsPolicy": {}}));
    whole["f:spec"]["f:selector"] = json!({});
    assert_eq!(shown(&metadata(whole)), Vec::<String>::new());
}

#[test]
fn load_balancer_fields_are_not_drift() {
    let service = json!({"f:spec": {"f:loadBalancerIP": {}, "f:sessionAffinity": {}}});
    assert_eq!(shown(&metadata(service)), ["spec.sessionAffinity"]);
}

#[test]
fn entries_are_forgotten_from_the_last_on() {
    let metadata = metadata(pod(&json!({"f:nodeSelector": {}})));
    let paths = |managers: &[&str]| {
        let managers = managers.iter().copied().collect();
        let steps = remove_managers(&metadata, &managers);
        let paths = steps
            .iter()
            .map(|step| step["path"].as_str().unwrap().to_owned());
        paths.collect::<Vec<String>>()
    };
    assert_eq!(paths(&["kubectl-patch"]), ["/metadata/managedFields/1"]);
    let both = ["/metadata/managedFields/1", "/metadata/managedFields/0"];
    assert_eq!(paths(&["kubectl-zk", "kubectl-patch"]), both);
    assert!(
        paths(&["kube-controller-manager"]).is_empty(),
        "of the status alone"
    );
}

#[test]
fn fields_are_classified_by_scope() {
    let part = |metadata: &ObjectMeta| external_fields(metadata)[0].part();
    let of_pod = |spec: &Value| part(&metadata(pod(spec)));
    assert_eq!(of_pod(&json!({"f:nodeSelector": {}})), EditScope::Pod);
    let image = |container: &str| {
        let key = format!("k:{{\"name\":\"{container}\"}}");
        json!({"f:containers": {key: {"f:image": {}}}})
    };
    let mut ours = metadata(pod(&image("zookeeper-server-1")));
    ours.managed_fields.as_mut().unwrap()[0].fields_v1 = Some(serde_json::from_value(
        json!({"f:spec": {"f:replicas": {}, "f:template": {"f:spec": {"f:containers": {"k:{\"name\":\"zookeeper-server-1\"}": {".": {}}}}}}}),
    ).unwrap());
    assert_eq!(part(&ours), EditScope::Value);
    assert_eq!(of_pod(&image("istio")), EditScope::Pod);
    let of = |field: &str| part(&metadata(json!({"f:spec": {field: {}}})));
    assert_eq!(of("f:minAvailable"), EditScope::Value);
    assert_eq!(of("f:ports"), EditScope::Value);
    assert_eq!(of("f:updateStrategy"), EditScope::Rest);
}
