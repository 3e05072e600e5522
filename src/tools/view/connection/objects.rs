//! Renders a connection string as a ConfigMap or Secret of environment variables, for
//! `kubectl apply -f -` or for an application's namespace.

use k8s_openapi::ByteString;
use k8s_openapi::api::core::v1::Secret;
use serde_json::Map;
use serde_json::Value;
use serde_json::json;

use crate::ensemble::ConnectString;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::tools::view::connection::Connection;
use crate::tools::view::connection::client_security::ClientSecurity;
use crate::tools::view::connection::config_files;
use crate::tools::view::connection::shell;

/// A kind of object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// `ConfigMap`.
    ConfigMap,
    /// `Secret`.
    Secret,
}

/// Builds the object `NAME-connection`, or `NAME-connection-USER` with a login. It lacks the
/// plugin's label, so `delete` ignores it.
pub(crate) fn object(kind: Kind, view: &Connection, string: &ConnectString) -> Value {
    let labels = json!({"app.kubernetes.io/name": "zookeeper", labels::INSTANCE: view.name});
    let metadata = json!({
        "name": object_name(&view.name, &view.security),
        "namespace": view.namespace,
        "labels": labels,
    });
    let variables = shell::variables(string, &view.security).into_iter();
    let data: Map<String, Value> = variables
        .map(|(key, value)| (key.to_owned(), value.into()))
        .collect();
    match kind {
        Kind::ConfigMap => {
            json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data})
        }
        Kind::Secret => {
            json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": "Opaque", "stringData": data})
        }
    }
}

/// Builds the Secret that the plugin stores itself. For a SASL login, it also has the JAAS file.
pub(crate) fn stored_secret(
    name: &EnsembleName,
    home: &str,
    string: &ConnectString,
    security: &ClientSecurity,
) -> Secret {
    let jaas = security
        .sasl_login()
        .map(|it| ("jaas.conf", config_files::jaas(it, "")));
    let entries = shell::variables(string, security).into_iter().chain(jaas);
    let data = entries.map(|(key, value)| (key.to_owned(), ByteString(value.into_bytes())));
    let label = (labels::MANAGED_BY.to_owned(), labels::MANAGER.to_owned());
    let mut metadata = labels::metadata(object_name(name.as_str(), security), [label].into());
    metadata.annotations =
        Some([(labels::CONNECTS_TO.to_owned(), format!("{home}/{name}"))].into());
    Secret {
        metadata,
        data: Some(data.collect()),
        ..Secret::default()
    }
}

fn object_name(ensemble: &str, security: &ClientSecurity) -> String {
    // The name of the user's Secret has the user in a form that is valid in an object's name.
    let login = security.login.as_ref();
    let suffix = login.and_then(|it| it.secret.strip_prefix(&format!("{ensemble}-user")));
    format!("{ensemble}-connection{}", suffix.unwrap_or_default())
}
