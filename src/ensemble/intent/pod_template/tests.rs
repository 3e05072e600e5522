//! Tests for allowed and reserved pod template fields.

use super::*;
use serde_json::json;

fn refused(template: Value) -> String {
    PodTemplate::new(template).unwrap_err().to_text().shown()
}

#[test]
fn additions_are_merged() {
    let template = json!({
        "metadata": {"annotations": {"a": "b"}},
        "spec": {
            "serviceAccountName": "zk",
            "volumes": [{"name": "certs", "secret": {"secretName": "certs"}}],
            "containers": [
                {"name": "zookeeper", "env": [{"name": "TZ", "value": "UTC"}], "volumeMounts": [{"name": "certs", "mountPath": "/certs"}]},
                {"name": "proxy", "image": "proxy:1"},
            ],
        },
    });
    let template = PodTemplate::new(template).unwrap();
    let current = json!({"spec": {
        "volumes": [{"name": "data"}],
        "containers": [{"name": "zookeeper-server-2", "image": "zookeeper:3.9.5", "env": [{"name": "ZK_SERVER_ID", "value": "2"}]}],
    }});
    let whole = template.over(current, "zookeeper-server-2");
    assert_eq!(
        whole,
        json!({
            "spec": {
                "volumes": [{"name": "data"}, {"name": "certs", "secret": {"secretName": "certs"}}],
                "containers": [
                    {"name": "zookeeper-server-2", "image": "zookeeper:3.9.5", "env": [{"name": "ZK_SERVER_ID", "value": "2"}, {"name": "TZ", "value": "UTC"}], "volumeMounts": [{"name": "certs", "mountPath": "/certs"}]},
                    {"name": "proxy", "image": "proxy:1"},
                ],
                "serviceAccountName": "zk",
                "serviceAccount": "zk",
            },
            "metadata": {"annotations": {"a": "b"}},
        })
    );
}

#[test]
fn protected_fields_are_refused() {
    let server = |fields: Value| {
        let mut container = fields;
        container["name"] = SERVER.into();
        json!({"spec": {"containers": [container]}})
    };
    for (template, says) in [
        (json!(null), "has the fields metadata and spec"),
        (json!({"kind": "Pod"}), "has the fields metadata and spec"),
        (
            json!({"spec": {"hostNetwork": true}}),
            "spec.hostNetwork cannot be set in a pod template",
        ),
        (json!({"spec": 7}), "spec cannot be set"),
        (
            json!({"spec": {"nodeSelector": {"a": "b"}}}),
            "template; use --node-selector",
        ),
        (
            json!({"spec": {"volumes": [{}]}}),
            "every element of spec.volumes needs a name",
        ),
        (
            json!({"spec": {"volumes": [{"name": "data"}]}}),
            "volume \"data\" is the server's own",
        ),
        (
            json!({"spec": {"containers": [{"name": "zookeeper-server-1"}]}}),
            "container \"zookeeper-server-1\" is",
        ),
        (
            server(json!({"image": "x"})),
            "image cannot be set in a pod template; use --image",
        ),
        (
            server(json!({"resources": {"limits": {"memory": "1Gi"}}})),
            "; use --cpu, --cpu-limit or --memory",
        ),
        (server(json!({"command": ["x"]})), "command cannot be set"),
        (
            server(json!({"env": [{"name": "ZK_SERVERS"}]})),
            "variable \"ZK_SERVERS\" is",
        ),
        (
            server(json!({"volumeMounts": [{"mountPath": "/data/x"}]})),
            "path \"/data/x\" is",
        ),
        (
            server(json!({"volumeMounts": [{"mountPath": "data"}]})),
            "\"data\" is no full path",
        ),
        (
            server(json!({"volumeMounts": [{"mountPath": "/x/../data"}]})),
            "is no full path",
        ),
        (
            server(json!({"env": [{"name": "JAVA_TOOL_OPTIONS"}]})),
            "variable \"JAVA_TOOL_OPTIONS\" is",
        ),
        (
            json!({"metadata": {"annotations": {"kubectl.kubernetes.io/restartedAt": "x"}}}),
            "annotation \"kubectl.kubernetes.io/restartedAt\" is",
        ),
    ] {
        let told = refused(template);
        assert!(told.contains(says), "{says}: {told}");
    }
}
