//! The fields of an ensemble file. Those of the settings come from `ensemble::settings`.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;
use serde::Deserializer;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Map;
use serde_json::Value;

use crate::ensemble::notation::Name;
use crate::ensemble::settings;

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
#[serde(rename_all = "camelCase", default)]
#[schemars(deny_unknown_fields)]
pub(crate) struct Spec {
    #[serde(flatten, deserialize_with = "canonical")]
    #[schemars(skip)]
    pub(crate) settings: Map<String, Value>,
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
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) service_account_annotations: BTreeMap<String, String>,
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

impl Spec {
    /// Returns the value of a setting, if the file states one.
    pub(crate) fn get<T: DeserializeOwned>(&self, name: Name) -> Option<T> {
        T::deserialize(self.settings.get(&name.field())?).ok()
    }
}

fn canonical<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Map<String, Value>, D::Error> {
    let mut stated = Map::deserialize(deserializer)?;
    Ok(settings::fields(|it| {
        stated.remove(&it.name.field()).unwrap_or_default()
    }))
}
