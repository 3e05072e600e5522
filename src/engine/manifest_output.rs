//! Renders an ensemble's objects as YAML or JSON manifests, the input for `kubectl apply -f -`.
//! `create`, `backup --schedule`, `monitoring` and `rbac` print their manifests through it.

use k8s_openapi::api::core::v1::Secret;
use serde::Serialize;
use serde_json::Value;
use serde_json::json;

use crate::error::Error;
use crate::error::Kind;
use crate::manifest::Objects;
use crate::ui::Format;
use crate::ui::format::serialize;

/// Like [`text`], with any number of Secrets.
pub(crate) fn with_secrets(
    objects: &Objects,
    secrets: &[Secret],
    namespace: Option<&str>,
    format: &Format,
    headers: bool,
) -> Result<String, Error> {
    let mut documents = documents(objects, secrets).map_err(|error| {
        Error::new(Kind::Internal, "cannot write the manifests").caused_by(error)
    })?;
    for document in &mut documents {
        normalize(document, namespace);
    }
    render_documents(&documents, format, headers)
}

/// Sets the namespace and removes the claim templates' status, which only the API server writes.
fn normalize(document: &mut Value, namespace: Option<&str>) {
    if let (Some(metadata), Some(namespace)) = (document["metadata"].as_object_mut(), namespace) {
        metadata.insert("namespace".to_owned(), namespace.into());
    }
    let claims = document.pointer_mut("/spec/volumeClaimTemplates");
    let claims = claims.and_then(Value::as_array_mut);
    for claim in claims
        .into_iter()
        .flatten()
        .filter_map(Value::as_object_mut)
    {
        claim.shift_remove("status");
    }
}

/// Renders the documents in the given order.
pub(crate) fn render_documents(
    documents: &[Value],
    format: &Format,
    headers: bool,
) -> Result<String, Error> {
    match format {
        Format::Table | Format::Yaml => {
            let texts = documents
                .iter()
                .map(serialize::yaml)
                .collect::<Result<Vec<_>, _>>()?;
            Ok(texts.join("---\n"))
        }
        Format::Json => Ok(serialize::json(&list(documents))?),
        Format::Name => Ok(documents
            .iter()
            .map(|document| name(document) + "\n")
            .collect()),
        Format::JsonPath(template) => Ok(template.fill(&list(documents))),
        Format::CustomColumns(columns) => Ok(columns.render(&list(documents), headers)),
        Format::Wide => Err(unsupported_format(format)),
    }
}

/// Checks that manifests can be rendered in `format`. Call it before creating anything.
pub(crate) fn check(format: &Format) -> Result<(), Error> {
    match format {
        Format::Wide => Err(unsupported_format(format)),
        _ => Ok(()),
    }
}

fn unsupported_format(format: &Format) -> Error {
    format
        .unsupported_error(
            "custom-columns,custom-columns-file,json,jsonpath,jsonpath-file,name,yaml",
        )
        .into()
}

fn list(documents: &[Value]) -> Value {
    json!({"apiVersion": "v1", "kind": "List", "items": documents})
}

fn documents(objects: &Objects, secrets: &[Secret]) -> Result<Vec<Value>, serde_json::Error> {
    let Objects {
        intent,
        budget: _,
        network_policy,
        services,
        config,
        stateful_sets,
    } = objects;
    let mut documents = vec![serde_json::to_value(intent)?];
    documents.extend(values(objects.wanted_budget().into_iter())?);
    documents.extend(values(network_policy.iter())?);
    documents.extend(values(services.iter())?);
    documents.push(serde_json::to_value(config)?);
    documents.extend(values(secrets.iter())?);
    documents.extend(values(stateful_sets.iter())?);
    Ok(documents)
}

fn values<'a, T: Serialize + 'a>(
    objects: impl Iterator<Item = &'a T>,
) -> Result<Vec<Value>, serde_json::Error> {
    objects.map(serde_json::to_value).collect()
}

/// Returns a name such as `statefulset.apps/zk-server-1`.
fn name(document: &Value) -> String {
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let (kind, name) = (
        text(&document["kind"]).to_lowercase(),
        text(&document["metadata"]["name"]),
    );
    match text(&document["apiVersion"]).split_once('/') {
        Some((group, _)) => format!("{kind}.{group}/{name}"),
        None => format!("{kind}/{name}"),
    }
}
