//! The ensemble that a test adopts: its deployment, and the names that its clients use.

use std::collections::BTreeSet;

use serde_json::Deserializer;
use serde_json::Value;
use serde_json::json;

use crate::harness::api_client::read;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::third_party::deployment;

/// Java otherwise caches an address for 30 seconds, and a missing name for 10.
pub(super) const SHORT_DNS_CACHE: &str =
    "-Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1";

pub(crate) struct Source<'a> {
    pub(super) namespace: &'a Namespace,
    pub(super) name: &'static str,
    /// The client Service.
    pub(super) service: &'static str,
    /// The DNS name of each server, relative to the namespace.
    pub(super) server_names: Vec<String>,
}

impl<'a> Source<'a> {
    /// Describes a StatefulSet with its client Service and its headless Service.
    pub(super) fn stateful_set(
        namespace: &'a Namespace,
        name: &'static str,
        [service, headless]: [&'static str; 2],
        replicas: u8,
    ) -> Self {
        let server_names = (0..replicas)
            .map(|it| format!("{name}-{it}.{headless}"))
            .collect();
        Self {
            namespace,
            name,
            service,
            server_names,
        }
    }

    pub(super) fn ensemble(&self) -> Ensemble<'a> {
        self.namespace.ensemble(self.name)
    }

    pub(super) fn service_host(&self) -> String {
        self.host(self.service)
    }

    pub(crate) fn server_hosts(&self) -> BTreeSet<String> {
        self.server_names.iter().map(|it| self.host(it)).collect()
    }

    fn host(&self, name: &str) -> String {
        format!("{name}.{}.svc.cluster.local", self.namespace.name)
    }

    /// Scales the StatefulSet to its original size. The pods that it adds must not be able to start.
    #[track_caller]
    pub(super) fn assert_cannot_scale_up(&self) {
        let (namespace, size) = (self.namespace, self.server_names.len());
        let running: usize = namespace
            .field("statefulset", self.name, ".spec.replicas")
            .parse()
            .unwrap();
        namespace
            .kubectl(&[
                "scale",
                "statefulset",
                self.name,
                &format!("--replicas={size}"),
            ])
            .ok();
        for name in (running..size).map(|it| format!("{}-{it}", self.name)) {
            await_until(&format!("pod {name} is held by a scheduling gate"), || {
                namespace.get("pod", &name)["spec"]["schedulingGates"].is_array()
            });
        }
    }
}

/// Lists the objects of a kind that `api_client` knows.
#[track_caller]
pub(super) fn list(namespace: &Namespace, kind: &str) -> Vec<Value> {
    await_some("the objects are listed", || {
        read(&namespace.name, kind, "")?["items"]
            .as_array()
            .cloned()
    })
}

pub(super) fn is_ready(pod: &Value) -> bool {
    let mut conditions = pod["status"]["conditions"].as_array().into_iter().flatten();
    conditions.any(|it| it["type"] == "Ready" && it["status"] == "True")
}

/// Waits until all servers are ready and vote. Some layouts are healthy while they still grow.
#[track_caller]
pub(super) fn await_serving(ensemble: &Ensemble<'_>, size: usize) {
    for count in 1..=size {
        await_until(&format!("{count} old pods are ready"), || {
            count
                <= list(ensemble.namespace, "pod")
                    .iter()
                    .filter(|it| is_ready(it))
                    .count()
        });
    }
    await_until("all old servers vote", || {
        let status = ensemble.status();
        status["verdict"] == "healthy" && status["voters"] == size
    });
}

/// Applies a layout of three servers, with short probes, grace periods and DNS caches.
#[track_caller]
pub(super) fn deploy(namespace: &Namespace, manifest: &str) {
    deployment::prepare(namespace);
    let manifest = deployment::render(namespace, manifest);
    let convert = [
        "create",
        "--dry-run=client",
        "--validate=false",
        "-o=json",
        "-f=-",
    ];
    let objects = namespace.kubectl_with(&convert, Some(&manifest)).ok();
    let mut objects: Vec<Value> = Deserializer::from_str(&objects)
        .into_iter()
        .map(Result::unwrap)
        .collect();
    for object in &mut objects {
        let path = if object["kind"] == "Pod" {
            "/spec"
        } else {
            "/spec/template/spec"
        };
        if let Some(pod) = object.pointer_mut(path) {
            shorten_waits(pod);
        }
    }
    namespace.apply(&json!({"apiVersion": "v1", "kind": "List", "items": objects}));
}

fn shorten_waits(pod: &mut Value) {
    pod["terminationGracePeriodSeconds"] = 3.into();
    for container in pod["containers"].as_array_mut().unwrap() {
        if let Some(probe) = container.get_mut("readinessProbe") {
            probe["initialDelaySeconds"] = 2.into();
            probe["periodSeconds"] = 4.into();
        }
        if let Some(Value::Array(variables)) = container.get_mut("env") {
            variables.push(json!({"name": "JAVA_TOOL_OPTIONS", "value": SHORT_DNS_CACHE}));
        }
    }
}
