//! Reads objects from the API server without kubectl, whose start costs more than its request: tests read thousands of them.

use std::sync::LazyLock;
use std::time::Duration;

use http::Method;
use kube::Client;
use kube::Config;
use kube::config::KubeConfigOptions;
use kube::config::Kubeconfig;
use serde_json::Value;
use tokio::runtime::Builder;
use tokio::runtime::Runtime;

use crate::harness::testbed;

/// For each kind: its kubectl name, API path, resource, and `-o name` prefix.
const KINDS: [(&str, &str, &str, &str); 8] = [
    ("pod", "api/v1", "pods", "pod"),
    ("service", "api/v1", "services", "service"),
    (
        "statefulset",
        "apis/apps/v1",
        "statefulsets",
        "statefulset.apps",
    ),
    ("configmap", "api/v1", "configmaps", "configmap"),
    ("secret", "api/v1", "secrets", "secret"),
    (
        "pvc",
        "api/v1",
        "persistentvolumeclaims",
        "persistentvolumeclaim",
    ),
    (
        "pdb",
        "apis/policy/v1",
        "poddisruptionbudgets",
        "poddisruptionbudget.policy",
    ),
    (
        "netpol",
        "apis/networking.k8s.io/v1",
        "networkpolicies",
        "networkpolicy.networking.k8s.io",
    ),
];

/// After this, callers fall back to kubectl.
const DEADLINE: Duration = Duration::from_secs(20);

static WAY: LazyLock<(Runtime, Client)> = LazyLock::new(|| {
    drop(rustls::crypto::ring::default_provider().install_default());
    let runtime = Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()
        .unwrap();
    let client = runtime.block_on(async {
        let file = Kubeconfig::read_from(testbed::kubeconfig()).unwrap();
        let config = Config::from_custom_kubeconfig(file, &KubeConfigOptions::default()).await;
        let mut config = config.unwrap();
        config.proxy_url = None;
        Client::try_from(config).unwrap()
    });
    (runtime, client)
});

/// Reads an object, or a list if `rest` is a query such as `?labelSelector=…`. Returns null if it
/// does not exist, and `None` for an unsupported kind or a failed request.
pub(crate) fn read(namespace: &str, kind: &str, rest: &str) -> Option<Value> {
    let (_, group, resource, _) = KINDS.iter().find(|it| it.0 == kind)?;
    let path = format!("/{group}/namespaces/{namespace}/{resource}{rest}");
    send(Method::GET, &path, &Value::Null)
}

/// Returns the response: null for "not found", `None` for any other failure.
pub(crate) fn send(method: Method, path: &str, body: &Value) -> Option<Value> {
    let request = http::Request::builder().method(method).uri(path);
    let request = request.header("content-type", "application/json");
    let body = body.as_object().map(|_| body.to_string().into_bytes());
    let (runtime, client) = &*WAY;
    let answer = client.request(request.body(body.unwrap_or_default()).unwrap());
    match runtime.block_on(async { tokio::time::timeout(DEADLINE, answer).await }) {
        Ok(Err(kube::Error::Api(status))) if status.code == 404 => Some(Value::Null),
        answer => answer.ok()?.ok(),
    }
}

/// All objects with a label, as `kubectl get -o name` has them.
pub(crate) fn names(namespace: &str, label: &str) -> Option<Vec<String>> {
    let mut names = Vec::new();
    for (kind, _, _, shown) in KINDS {
        let list = read(namespace, kind, &format!("?labelSelector={label}"))?;
        for object in list["items"].as_array()? {
            names.push(format!("{shown}/{}", object["metadata"]["name"].as_str()?));
        }
    }
    Some(names)
}

/// A text or a number at a path of plain names: `.spec.ports[0].nodePort`.
pub(crate) fn field(object: &Value, path: &str) -> Option<String> {
    match object.pointer(&path.replace(['.', '['], "/").replace(']', ""))? {
        Value::String(text) => Some(text.clone()),
        Value::Number(number) => Some(number.to_string()),
        _ => None,
    }
}
