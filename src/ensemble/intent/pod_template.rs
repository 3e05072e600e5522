//! Validates and merges the user's additions to the server pods (`--pod-template`).
//! It lists the allowed fields, and the reserved environment variables, annotations and volumes.

pub(crate) mod references;

use crate::ensemble::notation::Name;
use crate::text::Text;
use crate::text::ToText;
use crate::text::text;

use serde::Deserialize;
use serde::Serialize;
use serde_json::Value;

/// The name by which a template refers to the server container. The real name includes the server
/// id.
pub(crate) const SERVER: &str = "zookeeper";

/// The pod fields that may be set, including their subfields. The command, the probes,
/// `hostNetwork` and the grace period must stay, for a server to start, join and stop safely.
const ALLOWED_POD_FIELDS: [&str; 15] = [
    "metadata.annotations",
    "metadata.labels",
    "spec.affinity",
    "spec.automountServiceAccountToken",
    "spec.containers",
    "spec.dnsConfig",
    "spec.hostAliases",
    "spec.initContainers",
    "spec.runtimeClassName",
    "spec.schedulerName",
    "spec.securityContext.seLinuxOptions",
    "spec.securityContext.seccompProfile",
    "spec.securityContext.supplementalGroups",
    "spec.serviceAccountName",
    "spec.volumes",
];

/// The fields of the server container that may be set.
const ALLOWED_SERVER_FIELDS: [&str; 6] = [
    "env",
    "name",
    "resources.limits.ephemeral-storage",
    "resources.requests.ephemeral-storage",
    "securityContext.seccompProfile",
    "volumeMounts",
];

/// Fields that are set by a dedicated flag.
const FIELDS_WITH_FLAGS: [(&str, Name); 10] = [
    ("spec.imagePullSecrets", Name::plural("image-pull-secret")),
    ("spec.nodeSelector", Name::of("node-selector")),
    ("spec.priorityClassName", Name::of("priority-class")),
    ("spec.tolerations", Name::plural("toleration")),
    (
        "spec.topologySpreadConstraints",
        Name::of("topology-spread"),
    ),
    ("image", Name::of("image")),
    ("imagePullPolicy", Name::of("image-pull-policy")),
    ("resources", Name::of("cpu")),
    ("resources", Name::of("cpu-limit")),
    ("resources", Name::of("memory")),
];

/// Prefixes of the environment variables that the server, its start script or Java reads.
const RESERVED_ENV_PREFIXES: [&str; 12] = [
    "ZK_",
    "ZOO",
    "JMX",
    "JVMFLAGS",
    "SERVER_JVMFLAGS",
    "JAVA",
    "_JAVA",
    "JDK_",
    "CLASSPATH",
    "BASH",
    "PATH",
    "HOSTNAME",
];

/// Prefixes of the annotations that the plugin and `kubectl rollout restart` write.
const RESERVED_ANNOTATION_PREFIXES: [&str; 2] = ["kubectl-zk/", "kubectl.kubernetes.io/"];

/// The server's volumes and their mount paths.
const RESERVED_VOLUMES: [(&str, &str); 6] = [
    ("data", "/data"),
    ("config", "/zk"),
    ("founded", "/founded"),
    ("addresses", "/addresses"),
    ("tmp", "/tmp"),
    ("logs", "/logs"),
];

/// A partial `PodTemplateSpec` that sets no field on which the plugin relies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct PodTemplate(Value);

/// An error from validating a pod template.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum InvalidTemplate {
    /// The document has neither `metadata` nor `spec`.
    Form,
    /// A list element, such as a container or volume, lacks its merge key.
    Unnamed(String, &'static str),
    /// The field cannot be set.
    Fixed(String, Text),
    /// A mount path is not absolute and normalised, so Kubernetes would resolve it to another path.
    Path(String),
    /// The name or path is reserved for the server.
    Own(&'static str, String),
}

impl ToText for InvalidTemplate {
    fn to_text(&self) -> Text {
        match self {
            Self::Form => {
                text!("a pod template has the fields metadata and spec, as in a Deployment")
            }
            Self::Unnamed(list, key) => text!("every element of {list} needs a {key}"),
            Self::Fixed(path, instead) => {
                text!("{path} cannot be set in a pod template{}", instead)
            }
            Self::Path(path) => text!(
                "{path:?} is no full path: it must begin with / and have no empty, . or .. part"
            ),
            Self::Own(kind, name) => text!("{kind} {name:?} is the server's own"),
        }
    }
}

impl PodTemplate {
    /// This template, or an empty one, with this `ServiceAccount`.
    pub(crate) fn with_service_account(template: Option<&Self>, name: &str) -> Self {
        let fields = |value: Option<&Value>| {
            value
                .and_then(Value::as_object)
                .cloned()
                .unwrap_or_default()
        };
        let mut all = fields(template.map(|it| &it.0));
        let mut spec = fields(all.get("spec"));
        spec.insert("serviceAccountName".to_owned(), name.into());
        all.insert("spec".to_owned(), spec.into());
        Self(all.into())
    }

    /// Validates a template.
    ///
    /// # Errors
    /// Returns the first problem, such as a field that cannot be set.
    pub(crate) fn new(template: Value) -> Result<Self, InvalidTemplate> {
        match problems(&template).into_iter().next() {
            Some(problem) => Err(problem),
            None => Ok(Self(template)),
        }
    }

    /// Returns the keys of the labels that the template adds.
    pub(super) fn labels(&self) -> impl Iterator<Item = &String> {
        let labels = self.0["metadata"]["labels"].as_object();
        labels.into_iter().flat_map(serde_json::Map::keys)
    }

    pub(super) fn annotations(&self) -> impl Iterator<Item = (&String, &str)> {
        let all = self.0["metadata"]["annotations"]
            .as_object()
            .into_iter()
            .flatten();
        all.filter_map(|(key, value)| Some((key, value.as_str()?)))
    }

    /// Returns the paths at which the template mounts volumes in the server's container.
    pub(super) fn server_mounts(&self) -> impl Iterator<Item = &str> {
        let containers = self.0["spec"]["containers"]
            .as_array()
            .into_iter()
            .flatten();
        let mounts = containers
            .filter(|it| it["name"] == SERVER)
            .filter_map(|it| it["volumeMounts"].as_array());
        mounts.flatten().filter_map(|it| it["mountPath"].as_str())
    }

    /// Merges these additions into `template`. `container` is the name of the server container.
    pub(crate) fn over(&self, mut template: Value, container: &str) -> Value {
        let mut more = self.0.clone();
        let containers = more.pointer_mut("/spec/containers");
        let containers = containers.and_then(Value::as_array_mut);
        for own in containers.into_iter().flatten() {
            if own["name"] == SERVER {
                own["name"] = container.into();
            }
        }
        // Set the deprecated alias too. Otherwise it would remain in the object after
        // `serviceAccountName` is removed.
        if let Some(account) = more.pointer("/spec/serviceAccountName").cloned() {
            more["spec"]["serviceAccount"] = account;
        }
        merge(&mut template, &more, "");
        template
    }
}

/// Finds everything in a template that cannot be set.
pub(crate) fn problems(template: &Value) -> Vec<InvalidTemplate> {
    if template.get("metadata").is_none() && template.get("spec").is_none() {
        return vec![InvalidTemplate::Form];
    }
    let mut problems = Problems(Vec::new());
    problems.check_pod(template);
    problems.0
}

struct Problems(Vec<InvalidTemplate>);

impl Problems {
    fn check_pod(&mut self, template: &Value) {
        self.check_fields(&ALLOWED_POD_FIELDS, "", template);
        let annotations = template["metadata"]["annotations"].as_object();
        for key in annotations.into_iter().flat_map(serde_json::Map::keys) {
            self.reserved_if(
                RESERVED_ANNOTATION_PREFIXES
                    .iter()
                    .any(|it| key.starts_with(it)),
                "annotation",
                key,
            );
        }
        let spec = &template["spec"];
        for volume in self.names(&spec["volumes"], "spec.volumes", "name") {
            self.reserved_if(
                RESERVED_VOLUMES.iter().any(|(name, _)| *name == volume),
                "volume",
                volume,
            );
        }
        self.names(&spec["initContainers"], "spec.initContainers", "name");
        for name in self.names(&spec["containers"], "spec.containers", "name") {
            self.reserved_if(name.starts_with("zookeeper-server-"), "container", name);
        }
        let containers = spec["containers"].as_array().into_iter().flatten();
        for server in containers.filter(|it| it["name"] == SERVER) {
            self.check_server(server);
        }
    }

    /// The server's own container may get variables and volumes.
    fn check_server(&mut self, container: &Value) {
        self.check_fields(&ALLOWED_SERVER_FIELDS, "", container);
        for variable in self.names(&container["env"], "env", "name") {
            self.reserved_if(
                RESERVED_ENV_PREFIXES
                    .iter()
                    .any(|it| variable.starts_with(it)),
                "variable",
                variable,
            );
        }
        for path in self.names(&container["volumeMounts"], "volumeMounts", "mountPath") {
            let parts = path.strip_prefix('/').map(|path| path.split('/'));
            if !parts.is_some_and(|mut parts| parts.all(|part| !["", ".", ".."].contains(&part))) {
                self.0.push(InvalidTemplate::Path(path.to_owned()));
            }
            let is_at = |own: &str| path == own || path.starts_with(&format!("{own}/"));
            self.reserved_if(
                RESERVED_VOLUMES.iter().any(|(_, at)| is_at(at)),
                "path",
                path,
            );
        }
    }

    /// Checks that every field of a value is at or below one of the allowed paths.
    fn check_fields(&mut self, allowed: &[&str], path: &str, value: &Value) {
        if allowed.contains(&path) {
            return;
        }
        let leads = path.is_empty() || allowed.iter().any(|it| it.starts_with(&format!("{path}.")));
        if let Some(fields) = value.as_object().filter(|_| leads) {
            for (key, value) in fields {
                self.check_fields(
                    allowed,
                    format!("{path}.{key}").trim_start_matches('.'),
                    value,
                );
            }
            return;
        }
        let names: Vec<Name> = FIELDS_WITH_FLAGS
            .iter()
            .filter(|(it, _)| path == *it || path.starts_with(&format!("{it}.")))
            .map(|(_, name)| *name)
            .collect();
        let place = Text::flags_or_file("", " beside podTemplate, not inside it");
        let flag = match &names[..] {
            [] => Text::default(),
            [name] => text!("; use {}{}", name, place),
            [others @ .., last] => text!("; use {} or {}{}", Text::join(others, ", "), last, place),
        };
        self.0.push(InvalidTemplate::Fixed(path.to_owned(), flag));
    }

    /// Returns the names of a list's elements, and checks that each has one.
    fn names<'a>(&mut self, list: &'a Value, path: &str, key: &'static str) -> Vec<&'a str> {
        let elements = list.as_array().into_iter().flatten();
        let names: Vec<&str> = elements.filter_map(|it| it[key].as_str()).collect();
        if !list.is_null() && list.as_array().map(Vec::len) != Some(names.len()) {
            self.0.push(InvalidTemplate::Unnamed(path.to_owned(), key));
        }
        names
    }

    fn reserved_if(&mut self, is_reserved: bool, kind: &'static str, name: &str) {
        if is_reserved {
            self.0.push(InvalidTemplate::Own(kind, name.to_owned()));
        }
    }
}

/// Merges like a Kubernetes strategic merge patch: lists with a merge key are merged by element,
/// and other lists are replaced.
fn merge(current: &mut Value, more: &Value, field: &str) {
    let key = match field {
        "containers" | "env" | "initContainers" | "volumes" => "name",
        "volumeMounts" => "mountPath",
        _ => "",
    };
    match (current, more) {
        (Value::Object(current), Value::Object(more)) => {
            for (field, more) in more {
                merge(current.entry(field).or_insert(Value::Null), more, field);
            }
        }
        (Value::Array(current), Value::Array(more)) if !key.is_empty() => {
            for more in more {
                match current.iter_mut().find(|it| it[key] == more[key]) {
                    Some(same) => merge(same, more, ""),
                    None => current.push(more.clone()),
                }
            }
        }
        (current, more) => current.clone_from(more),
    }
}

#[cfg(test)]
mod tests;
