//! Builds inspections of sources that are shaped like common charts.

use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::PodSpec;
use k8s_openapi::api::core::v1::Service;
use serde::de::DeserializeOwned;
use serde_json::Value;
use serde_json::json;

use crate::adopt::plan::inspection::InspectedServer;
use crate::adopt::plan::inspection::Inspection;
use crate::adopt::plan::namespace_objects::NamespaceObjects;
use crate::adopt::plan::source_record::initial_record;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::server_config::ServerConfig;
use crate::ensemble::adoption::tests::fixture::new_ensemble;
use crate::ensemble::adoption::tests::fixture::old_workload;
use crate::manifest::pod::ensemble_pod_labels;
use crate::observation::object_facts;

pub(crate) fn object<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).unwrap()
}

pub(crate) fn service(name: &str, address: &str, ports: &Value) -> Service {
    object(json!({
        "metadata": {"name": name},
        "spec": {"clusterIP": address, "selector": {"app": "old"}, "ports": ports},
    }))
}

fn server(index: u8, size: u8) -> InspectedServer {
    let name = format!("old-{index}");
    let pod: Pod = object(json!({
        "metadata": {
            "name": name,
            "labels": {"app": "old", "statefulset.kubernetes.io/pod-name": name},
        },
        "spec": {
            "hostname": name,
            "containers": [{
                "name": "zookeeper",
                "ports": [{"name": "tcp-client", "containerPort": 2181}],
                "volumeMounts": [{"name": "data", "mountPath": "/app/data"}],
            }],
            "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": format!("data-{name}")}}],
        },
        "status": {"phase": "Running"},
    }));
    let workload = json!({"spec": {"replicas": size, "selector": {"matchLabels": {"app": "old"}}}});
    let config = ServerConfig {
        id: Some(index + 1),
        user: 1001,
        working_directory: "/app".to_owned(),
        ..ServerConfig::default()
    };
    InspectedServer {
        facts: object_facts::pod(&pod),
        pod,
        is_standalone: size == 1,
        config,
        workload: Some((old_workload(), workload)),
        ..InspectedServer::default()
    }
}

impl Inspection {
    /// A static list of fully qualified pod names, as in the charts of Bitnami and Pinot.
    pub(crate) fn chart(size: u8) -> Self {
        let servers: Vec<InspectedServer> = (0..size).map(|it| server(it, size)).collect();
        let ports = json!([{"port": 2181, "targetPort": "tcp-client"}]);
        let found = Self {
            name: "old".to_owned(),
            objects: NamespaceObjects {
                pods: servers.iter().map(|it| it.pod.clone()).collect(),
                services: vec![
                    service("old", "10.96.0.9", &ports),
                    service("old-headless", "None", &ports),
                ],
                ..NamespaceObjects::default()
            },
            servers,
            ..Self::default()
        };
        found
            .with_entries("dataDir=/app/data/zk\ntickTime=2000")
            .with_members(1, "old-headless.default.svc.cluster.local")
    }

    /// Only a headless Service, short names and a relative `dataDir`, as in Pulsar's chart.
    pub(crate) fn pulsar() -> Self {
        let mut found = Self::chart(3);
        found.objects.services = vec![service("old", "None", &json!([{"port": 2888}]))];
        found
            .with_entries("dataDir=data/zookeeper")
            .with_members(1, "old")
    }

    pub(crate) fn with_members(mut self, first_id: u8, domain: &str) -> Self {
        let mut lines = Vec::new();
        for (id, server) in (first_id..).zip(&mut self.servers) {
            server.config.id = Some(id);
            server
                .config
                .entries
                .retain(|key, _| !key.starts_with("server."));
            lines.push(format!(
                "server.{id}={}.{domain}:2888:3888",
                server.facts.name
            ));
        }
        self.with_entries(&lines.join("\n"))
    }

    pub(crate) fn with_entries(mut self, text: &str) -> Self {
        for server in &mut self.servers {
            server.config.add_entries(text);
        }
        self
    }

    pub(crate) fn leader_spec(&mut self) -> &mut PodSpec {
        self.servers[0].pod.spec.as_mut().unwrap()
    }

    pub(crate) fn leader_workload(&mut self) -> &mut Value {
        &mut self.servers[0].workload.as_mut().unwrap().1
    }

    pub(crate) fn record(&self) -> Adoption {
        initial_record(self, &ensemble_pod_labels(&new_ensemble(3)))
    }
}
