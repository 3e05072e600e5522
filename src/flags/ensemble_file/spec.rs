//! The fields of an ensemble file. A field of `spec` without a comment holds the value of the flag with its name.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;
use serde::Serialize;
use serde_json::Value;

pub(crate) const KIND: &str = "Ensemble";

/// A ZooKeeper ensemble, as `kubectl zk apply` reads it.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct Document {
    api_version: String,
    kind: String,
    pub(super) metadata: Metadata,
    #[serde(default)]
    pub(super) spec: Spec,
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Metadata {
    /// The name of the ensemble.
    pub(super) name: String,
    /// The namespace, by default that of the command.
    #[serde(default)]
    pub(super) namespace: String,
    /// Ignored. `spec.labels` sets the labels of the ensemble's objects.
    #[serde(default)]
    labels: BTreeMap<String, String>,
    /// Ignored. `spec.annotations` sets the annotations of the ensemble's objects.
    #[serde(default)]
    annotations: BTreeMap<String, String>,
}

/// The desired ensemble. An omitted field has the default of its flag.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub(crate) struct Spec {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) replicas: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) observers: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) image: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) image_pull_policy: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) image_pull_secrets: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) storage: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) storage_class: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) ephemeral: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) cpu: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) cpu_limit: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) memory: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) heap: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) jvm_flags: Option<String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) config: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) tls: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) tls_secret: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) tls_names: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) sasl: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) require_auth: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) service_type: Option<String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) service_annotations: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) load_balancer_source_ranges: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) network_policy: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) allow_from: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) metrics: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) anti_affinity: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) topology_keys: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) topology_spread: Option<String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) node_selector: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) tolerations: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) priority_class: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) run_as_user: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) shutdown_delay: Option<String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) labels: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) annotations: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) pod_labels: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) pod_annotations: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) service_account: Option<String>,
    /// A partial Kubernetes pod template to add to the pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<serde_json::Map<String, Value>>")]
    pub(crate) pod_template: Option<Value>,
    /// The users. Their passwords are generated and stored in Secrets.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) users: Vec<UserSpec>,
    /// The client certificates to issue into Secrets, and to renew.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) client_certificates: Vec<ClientCertificateSpec>,
    /// The backup schedule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) backup: Option<BackupSpec>,
    /// The objects for Prometheus and Grafana. `true` or `{}` creates them without extra labels.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) monitoring: Option<MonitoringSpec>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct UserSpec {
    /// The name of the user.
    pub(crate) name: String,
    /// The znodes to create for this user alone.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) paths: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct ClientCertificateSpec {
    /// The name of the client, which becomes the certificate's common name.
    pub(crate) name: String,
    /// The number of days for which the certificate is valid, 365 by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) days: Option<u32>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub(crate) struct BackupSpec {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) schedule: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) to: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) keep: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) keep_days: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) image: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) compression: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) encrypt_to: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) s3_endpoint: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) s3_secret: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) ephemeral_storage: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) timeout: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub(crate) struct MonitoringSpec {
    /// The labels by which Prometheus selects the objects.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) labels: BTreeMap<String, String>,
}
