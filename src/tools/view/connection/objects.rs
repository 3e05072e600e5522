//! Renders a connection string as a ConfigMap or Secret of environment variables, for
//! `kubectl apply -f -`.

use serde_json::Map;
use serde_json::Value;
use serde_json::json;

use crate::ensemble::ConnectString;
use crate::ensemble::intent::labels;
use crate::tools::view::connection::Connection;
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
    // The name of the user's Secret has the user in a form that is valid in an object's name.
    let login = view.security.login.as_ref();
    let suffix = login.and_then(|it| it.secret.strip_prefix(&format!("{}-user", view.name)));
    let metadata = json!({
        "name": format!("{}-connection{}", view.name, suffix.unwrap_or_default()),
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
