//! Reads the `--pod-template` file in the way that kubectl reads manifests, and lists its problems
//! up to a limit. It has the lists of metadata and labels to drop from a pasted Pod or workload.

use std::path::Path;

use serde_json::Value;
use serde_json::json;

use crate::ensemble::intent::InvalidIntent;
use crate::ensemble::intent::is_reserved_label;
use crate::ensemble::intent::pod_template;
use crate::ensemble::intent::pod_template::InvalidTemplate;
use crate::ensemble::intent::pod_template::PodTemplate;
use crate::ensemble::intent::pod_template::SERVER;
use crate::ensemble::security::RESERVED_PORTS;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file_argument;
use crate::manifest::pod_overrides;
use crate::manifest::yaml_input;
use crate::text::Text;
use crate::text::ToText as _;
use crate::text::text;

/// The fields whose values are maps of quantities.
const QUANTITIES: [&str; 2] = ["limits", "requests"];

/// The fields of `metadata` that describe one object, and mean nothing in a template.
const OBJECT_METADATA: [&str; 9] = [
    "creationTimestamp",
    "generateName",
    "generation",
    "managedFields",
    "name",
    "namespace",
    "ownerReferences",
    "resourceVersion",
    "uid",
];

/// The labels that controllers add to a pod.
const GENERATED_LABELS: [&str; 4] = [
    "apps.kubernetes.io/pod-index",
    "controller-revision-hash",
    "pod-template-hash",
    "statefulset.kubernetes.io/pod-name",
];

/// The maximum number of problems listed in one error.
const MAX_PROBLEMS: usize = 100;

/// Reads a pod template from a file, or from standard input for `-`.
///
/// # Errors
/// Fails if the file cannot be read, is not YAML or JSON, or has a field that cannot be set.
pub(super) fn read(path: &Path) -> Result<PodTemplate, Error> {
    let text = file_argument::read_text(path)?;
    let document = yaml_input::documents(&text)
        .map_err(Text::from)
        .and_then(single_document);
    document
        .map_err(unusable)
        .and_then(parse)
        .map_err(|error| Error {
            message: text!("{}: {}", file_argument::display_name(path), error.message),
            ..error
        })
}

fn unusable(why: impl Into<Text>) -> Error {
    let why = why.into();
    Error::new(Kind::Usage, why)
}

/// Validates a pod template, or the one in a Pod or workload.
pub(crate) fn parse(mut document: Value) -> Result<PodTemplate, Error> {
    normalize(&mut document);
    let (template, wrong) = match embedded_template(&document).map_err(unusable)? {
        Some(template) => {
            let wrong = misnamed_servers(&template);
            (template, wrong)
        }
        None => (document, Vec::new()),
    };
    let mut wrong: Vec<Text> = wrong.into_iter().map(Text::from).collect();
    wrong.extend(problems(&template));
    match wrong.len() {
        0 => {}
        1 => return Err(unusable(wrong.remove(0))),
        count => {
            let error = unusable(format!(
                "remove or change these {count} parts of the pod template"
            ));
            return Err(wrong.iter().take(MAX_PROBLEMS).fold(error, Error::hint));
        }
    }
    let template = PodTemplate::new(template).map_err(|why| unusable(&why))?;
    pod_overrides::check(&template).map_err(unusable)?;
    Ok(template)
}

fn single_document(mut documents: Vec<Value>) -> Result<Value, Text> {
    match documents.len() {
        0 => Err(command!("kubectl zk update NAME --unset pod-template")
            .purpose("it is empty; to remove a pod template")
            .in_cluster()),
        1 => Ok(documents.remove(0)),
        count => Err(text!(
            "it has {count} objects; keep only the one with the pod template, and create any others with kubectl apply"
        )),
    }
}

/// Takes the template out of a Pod, a workload, or a patch for a workload. Returns nothing if the document is none of these.
fn embedded_template(document: &Value) -> Result<Option<Value>, Text> {
    let nested = document
        .pointer("/spec/template")
        .or(document.get("template"));
    let pod = match (document["kind"].as_str(), nested) {
        (Some("List"), _) => {
            let items = document["items"].as_array().cloned().unwrap_or_default();
            return embedded_template(&single_document(items)?);
        }
        (Some("Pod"), _) => document,
        (Some(_), Some(template)) => template,
        (None, Some(template))
            if *document == json!({"spec": {"template": template}})
                || *document == json!({"template": template}) =>
        {
            template
        }
        (Some(kind), None) => {
            return Err(text!(
                "a {kind} has no spec.template; use a Pod, a StatefulSet, or only the metadata and spec of a pod"
            ));
        }
        (None, _) => return Ok(None),
    };
    let mut template = pod.clone();
    remove(&mut template, "", &["apiVersion", "kind", "status"]);
    remove(&mut template, "/metadata", &OBJECT_METADATA);
    remove(&mut template, "/metadata/labels", &GENERATED_LABELS);
    remove(
        &mut template,
        "/metadata/annotations",
        &["kubectl.kubernetes.io/last-applied-configuration"],
    );
    Ok(Some(template))
}

fn remove(value: &mut Value, pointer: &str, keys: &[&str]) {
    if let Some(Value::Object(fields)) = value.pointer_mut(pointer) {
        fields.retain(|key, _| !keys.contains(&key.as_str()));
    }
}

/// Finds the ZooKeeper container of a pasted workload if it has another name: it would run beside the real server.
fn misnamed_servers(template: &Value) -> Vec<String> {
    let is_server = |container: &&Value| {
        let mut ports = container["ports"].as_array().into_iter().flatten();
        let image = container["image"].as_str().unwrap_or_default();
        let repository = image
            .rsplit('/')
            .next()
            .and_then(|it| it.split([':', '@']).next());
        ports.any(|port| {
            RESERVED_PORTS
                .iter()
                .any(|used| port["containerPort"] == *used)
        }) || (repository == Some("zookeeper")
            && container["command"].is_null()
            && container["args"].is_null())
    };
    let containers = template["spec"]["containers"]
        .as_array()
        .into_iter()
        .flatten();
    containers
        .filter(is_server)
        .filter_map(|container| container["name"].as_str())
        .filter(|name| *name != SERVER)
        .map(|name| {
            format!(
                "container {name:?} would run as a second server; remove it, or name it {SERVER} \
                 and keep only its env and volumeMounts"
            )
        })
        .collect()
}

/// Describes everything that must be removed from the template or changed.
fn problems(template: &Value) -> Vec<Text> {
    let describe = |problem: InvalidTemplate| match &problem {
        InvalidTemplate::Fixed(path, _)
            if path
                .split('.')
                .next()
                .is_some_and(|top| template.get(top).is_none()) =>
        {
            text!("container {SERVER}: {}", problem)
        }
        _ => problem.to_text(),
    };
    let labels = template["metadata"]["labels"].as_object();
    let labels = labels.into_iter().flat_map(serde_json::Map::keys);
    let reserved = labels
        .filter(|key| is_reserved_label(key))
        .map(|key| InvalidIntent::Label(key.clone()).to_text());
    reserved
        .chain(pod_template::problems(template).into_iter().map(describe))
        .collect()
}

/// Removes null fields and converts numeric quantities to strings.
fn normalize(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, value| !value.is_null());
            for (key, value) in fields.iter_mut() {
                if QUANTITIES.contains(&key.as_str()) {
                    value
                        .as_object_mut()
                        .into_iter()
                        .flatten()
                        .for_each(|(_, it)| stringify_number(it));
                }
                if key == "sizeLimit" || key == "divisor" {
                    stringify_number(value);
                }
                normalize(value);
            }
        }
        Value::Array(items) => items.iter_mut().for_each(normalize),
        _ => {}
    }
}

fn stringify_number(quantity: &mut Value) {
    if quantity.is_number() {
        *quantity = quantity.to_string().into();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn null_is_absent_and_quantities_are_numbers_or_text() {
        let limits = json!({"cpu": 1, "memory": "1Gi", "x": null});
        let mut template = json!({"metadata": {"creationTimestamp": null}, "containers": [{"resources": {"limits": limits}}]});
        normalize(&mut template);
        let limits = json!({"cpu": "1", "memory": "1Gi"});
        let expected = json!({"metadata": {}, "containers": [{"resources": {"limits": limits}}]});
        assert_eq!(template, expected);
    }
}
