//! A namespace per test, and helpers that run commands in it.

use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering;

use http::Method;
use serde_json::Value;

use crate::harness::api_client;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::test_slots;
use crate::harness::test_slots::TestSlot;
use crate::harness::testbed;

const NAMESPACES: &str = "/api/v1/namespaces";

/// The resources to delete before the namespace, in order. The namespace controller starts after
/// five seconds with the pods, and the other controllers then react to each stopping server, which
/// costs about twice the CPU time.
const FIRST_TO_GO: [(&str, &str); 5] = [
    ("api/v1", "services"),
    ("apis/policy/v1", "poddisruptionbudgets"),
    ("apis/apps/v1", "statefulsets"),
    ("api/v1", "pods?gracePeriodSeconds=0"),
    ("api/v1", "persistentvolumeclaims"),
];

/// In every tested layout, the name of the ZooKeeper container has one of these words.
const SERVER_CONTAINERS: [&str; 3] = ["zookeeper", "server", "box"];

/// On a busy machine a server may take seconds to answer, and is not down.
pub(crate) const PATIENT: &str = "--probe-timeout=10s";

/// Whether a command line sets its own timeout.
pub(crate) fn is_timed(line: &str) -> bool {
    line.contains("--probe-timeout") || line.contains("--timeout")
}

/// A test's namespace. Dropping it deletes it without waiting, after printing its state if the test
/// failed.
pub(crate) struct Namespace {
    pub(crate) name: String,
    /// Whether commands get a longer probe timeout than the default.
    is_patient: bool,
    slot: Arc<TestSlot>,
}

impl Namespace {
    /// Waits for a free test slot, and creates a namespace for `test`.
    pub(crate) fn new(test: &str) -> Self {
        Self::with_slot(test, Arc::new(test_slots::acquire()))
    }

    /// A new namespace, when no other test runs on this cluster and the nodes have recovered from
    /// the last one. Commands get the default probe timeout there.
    pub(crate) fn exclusive(test: &str) -> Self {
        let mut new = Self::with_slot(test, Arc::new(test_slots::acquire_exclusive()));
        new.is_patient = false;
        new.await_nodes();
        new
    }

    /// A second namespace for the same test, within its slot.
    pub(crate) fn beside(&self, test: &str) -> Self {
        Self::with_slot(test, Arc::clone(&self.slot))
    }

    /// Waits until every node is schedulable.
    #[track_caller]
    pub(crate) fn await_nodes(&self) {
        await_until("every node takes pods", || {
            let taints = self.kubectl(&["get", "nodes", "-o", "jsonpath={..taints}"]);
            taints.code == Some(0) && taints.stdout.is_empty()
        });
    }

    fn with_slot(test: &str, slot: Arc<TestSlot>) -> Self {
        // Two tests may use the same name.
        static MADE: AtomicUsize = AtomicUsize::new(0);
        let number = MADE.fetch_add(1, Ordering::Relaxed);
        let name = format!("live-{test}-{number}-{}", std::process::id());
        let namespace = serde_json::json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name,
            "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}});
        // Every container requests 50m, so that none starves beside another test's. The plugin's
        // larger default would not let all ensembles fit on the nodes, and `SMALL` turns it off.
        let share = serde_json::json!({"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "share"},
            "spec": {"limits": [{"type": "Container", "defaultRequest": {"cpu": "50m"}}]}});
        let new = Self {
            name,
            is_patient: true,
            slot,
        };
        let limits = format!("{NAMESPACES}/{}/limitranges", new.name);
        api_client::send(Method::POST, NAMESPACES, &namespace).unwrap();
        api_client::send(Method::POST, &limits, &share).unwrap();
        new
    }

    /// `kubectl zk` as administrator.
    pub(crate) fn zk(&self, args: &[&str]) -> Run {
        run(self.zk_command(testbed::kubeconfig(), args), None)
    }

    /// `kubectl zk` as the user of a kubeconfig.
    pub(crate) fn zk_command(&self, kubeconfig: &str, args: &[&str]) -> Command {
        let mut zk = testbed::user(env!("CARGO_BIN_EXE_kubectl-zk"), kubeconfig);
        zk.args(args).args(["-n", &self.name]);
        if self.is_patient && !is_timed(&args.join(" ")) {
            zk.arg(PATIENT);
        }
        zk
    }

    /// kubectl in this namespace.
    pub(crate) fn kubectl(&self, args: &[&str]) -> Run {
        if !matches!(args, ["delete", "pod" | "pods", ..]) || args.contains(&"--wait=false") {
            return self.kubectl_with(args, None);
        }
        // kubectl 1.34 waits forever if a pod is recreated between its own read and its watch.
        let deleted = self.kubectl_with(&[args, &["--wait=false", "-o=name"]].concat(), None);
        for pod in deleted
            .stdout
            .lines()
            .filter_map(|it| it.strip_prefix("pod/"))
        {
            await_until(&format!("pod {pod} is gone"), || {
                self.get("pod", pod)["metadata"]["deletionTimestamp"].is_null()
            });
        }
        deleted
    }

    /// kubectl in this namespace, with optional stdin.
    pub(crate) fn kubectl_with(&self, args: &[&str], input: Option<&str>) -> Run {
        let mut kubectl = testbed::admin("kubectl");
        kubectl.args(["-n", &self.name]).args(args);
        run(kubectl, input)
    }

    #[track_caller]
    pub(crate) fn apply(&self, object: &Value) {
        let apply = ["apply", "--validate=false", "-f", "-"];
        self.kubectl_with(&apply, Some(&object.to_string())).ok();
    }

    /// An object, or null.
    pub(crate) fn get(&self, kind: &str, name: &str) -> Value {
        api_client::read(&self.name, kind, &format!("/{name}")).unwrap_or_else(|| {
            let got = self.kubectl(&["get", kind, name, "-o", "json"]);
            serde_json::from_str(&got.stdout).unwrap_or_default()
        })
    }

    /// One field of an object, found by `kubectl -o jsonpath`.
    #[track_caller]
    pub(crate) fn field(&self, kind: &str, name: &str, path: &str) -> String {
        let object = api_client::read(&self.name, kind, &format!("/{name}"));
        if let Some(field) = object.and_then(|it| api_client::field(&it, path)) {
            return field;
        }
        let path = format!("jsonpath={{{path}}}");
        self.kubectl(&["get", kind, name, "-o", &path]).ok()
    }

    /// The names of all managed objects, such as `pod/zk-server-1-0`.
    #[track_caller]
    pub(crate) fn objects(&self) -> Vec<String> {
        let kinds = "pods,services,statefulsets,configmaps,secrets,persistentvolumeclaims,poddisruptionbudgets,networkpolicies";
        let labels = "app.kubernetes.io/managed-by=kubectl-zk";
        if let Some(names) = api_client::names(&self.name, labels) {
            return names;
        }
        let list = self.kubectl(&["get", kinds, "-l", labels, "-o", "name"]);
        list.ok().lines().map(str::to_owned).collect()
    }

    /// Counts the starts of ZooKeeper containers in the kubelets' events.
    fn server_starts(&self) -> u64 {
        let path = format!(
            "{NAMESPACES}/{}/events?fieldSelector=reason=Started",
            self.name
        );
        let events = api_client::send(Method::GET, &path, &Value::Null).unwrap_or_default();
        let is_of_server = |event: &&Value| {
            let path = event["involvedObject"]["fieldPath"].as_str();
            let container = path.and_then(|it| it.strip_prefix("spec.containers"));
            container.is_some_and(|name| SERVER_CONTAINERS.iter().any(|it| name.contains(it)))
        };
        let events = events["items"].as_array().into_iter().flatten();
        events
            .filter(is_of_server)
            .map(|it| it["count"].as_u64().unwrap_or(1))
            .sum()
    }

    fn tell(&self) {
        for args in [
            &["get", "pods,pvc", "-o", "wide"][..],
            &["get", "events", "--field-selector=type=Warning"],
        ] {
            eprintln!("{}", self.kubectl(args).stdout);
        }
        for status in [&["status"][..], &["status", "zk"]] {
            let status = self.zk(status);
            eprintln!("{}{}", status.stdout, status.stderr);
        }
    }
}

impl Drop for Namespace {
    fn drop(&mut self) {
        if std::thread::panicking() {
            self.tell();
        }
        self.slot.add_server_starts(self.server_starts());
        for (group, all) in FIRST_TO_GO {
            let path = format!("/{group}/namespaces/{}/{all}", self.name);
            if api_client::send(Method::DELETE, &path, &Value::Null).is_none() {
                break;
            }
        }
        let path = format!("{NAMESPACES}/{}", self.name);
        api_client::send(Method::DELETE, &path, &Value::Null);
    }
}
