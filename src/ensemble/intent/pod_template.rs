//! Additions to the servers' pods (`--pod-template`): which fields may be set, and which must stay as they are. Knows fields by
//! their names; the objects that have them are `manifest`'s.

pub mod references;

use serde::Deserialize;
use serde::Serialize;
use serde_json::Value;

/// How a template calls the server's container, whose real name has the server's id.
pub const SERVER: &str = "zookeeper";

/// What may be set of a pod, with all that is below it.
const OF_POD: [&str; 15] = [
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

/// What may be set of the server's own container.
const OF_SERVER: [&str; 6] = [
    "env",
    "name",
    "resources.limits.ephemeral-storage",
    "resources.requests.ephemeral-storage",
    "securityContext.seccompProfile",
    "volumeMounts",
];

/// What has a flag of its own.
const FLAGS: [(&str, &str); 8] = [
    ("spec.imagePullSecrets", "--image-pull-secret"),
    ("spec.nodeSelector", "--node-selector"),
    ("spec.priorityClassName", "--priority-class"),
    ("spec.tolerations", "--toleration"),
    ("spec.topologySpreadConstraints", "--topology-spread"),
    ("image", "--image"),
    ("imagePullPolicy", "--image-pull-policy"),
    ("resources", "--cpu, --cpu-limit or --memory"),
];

/// What variables begin with that the server, its start script or Java reads.
const VARIABLES: [&str; 12] = [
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

/// What annotations begin with that commands write: the plugin's, and `kubectl rollout restart`.
const ANNOTATIONS: [&str; 2] = ["kubectl-zk/", "kubectl.kubernetes.io/"];

/// The volumes of the server, and where they are mounted.
const VOLUMES: [(&str, &str); 6] = [
    ("data", "/data"),
    ("config", "/zk"),
    ("founded", "/founded"),
    ("addresses", "/addresses"),
    ("tmp", "/tmp"),
    ("logs", "/logs"),
];

/// Additions to a pod, as a part of a Kubernetes `PodTemplateSpec`, with nothing in it that the plugin relies on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct PodTemplate(Value);

/// Why a pod cannot have it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidTemplate {
    /// It is no template at all.
    #[error("a pod template has the fields metadata and spec, as in a Deployment")]
    Form,
    /// A container, volume or the like without the name by which it is known.
    #[error("every element of {0} needs a {1}")]
    Unnamed(String, &'static str),
    /// It must stay as it is.
    #[error("{0} cannot be set in a pod template{1}")]
    Fixed(String, String),
    /// Kubernetes would read it as another one.
    #[error("{0:?} is no full path: it must begin with / and have no empty, . or .. part")]
    Path(String),
    /// The server has one of this name, or at this path.
    #[error("{0} {1:?} is the server's own")]
    Own(&'static str, String),
}

impl PodTemplate {
    /// This template, or an empty one, with this `ServiceAccount`.
    pub(crate) fn with_account(template: Option<&Self>, name: &str) -> Self {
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

    /// Takes what may be set.
    ///
    /// # Errors
    /// The first field that must stay as it is.
    pub fn new(template: Value) -> Result<Self, InvalidTemplate> {
        match problems(&template).into_iter().next() {
            Some(problem) => Err(problem),
            None => Ok(Self(template)),
        }
    }

    /// The labels that it gives the pods.
    pub(super) fn labels(&self) -> impl Iterator<Item = &String> {
        let labels = self.0["metadata"]["labels"].as_object();
        labels.into_iter().flat_map(serde_json::Map::keys)
    }

    /// A pod's template with these additions; `container` is the name of the server's.
    pub fn over(&self, mut template: Value, container: &str) -> Value {
        let mut more = self.0.clone();
        let containers = more.pointer_mut("/spec/containers");
        let containers = containers.and_then(Value::as_array_mut);
        for own in containers.into_iter().flatten() {
            if own["name"] == SERVER {
                own["name"] = container.into();
            }
        }
        // Its older name outlives it in an object that was set by the newer one alone.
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
        self.check_fields(&OF_POD, "", template);
        let annotations = template["metadata"]["annotations"].as_object();
        for key in annotations.into_iter().flat_map(serde_json::Map::keys) {
            self.reserved_if(
                ANNOTATIONS.iter().any(|it| key.starts_with(it)),
                "annotation",
                key,
            );
        }
        let spec = &template["spec"];
        for volume in self.names(&spec["volumes"], "spec.volumes", "name") {
            self.reserved_if(
                VOLUMES.iter().any(|(name, _)| *name == volume),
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
        self.check_fields(&OF_SERVER, "", container);
        for variable in self.names(&container["env"], "env", "name") {
            self.reserved_if(
                VARIABLES.iter().any(|it| variable.starts_with(it)),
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
            self.reserved_if(VOLUMES.iter().any(|(_, at)| is_at(at)), "path", path);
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
        let flag = FLAGS
            .iter()
            .find(|(it, _)| path == *it || path.starts_with(&format!("{it}.")));
        let flag = flag.map_or_else(String::new, |(_, flag)| format!("; use {flag}"));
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

/// As Kubernetes joins them (strategic merge): elements of lists by what names them, other lists as a whole.
fn merge(have: &mut Value, more: &Value, field: &str) {
    let key = match field {
        "containers" | "env" | "initContainers" | "volumes" => "name",
        "volumeMounts" => "mountPath",
        _ => "",
    };
    match (have, more) {
        (Value::Object(have), Value::Object(more)) => {
            for (field, more) in more {
                merge(have.entry(field).or_insert(Value::Null), more, field);
            }
        }
        (Value::Array(have), Value::Array(more)) if !key.is_empty() => {
            for more in more {
                match have.iter_mut().find(|it| it[key] == more[key]) {
                    Some(same) => merge(same, more, ""),
                    None => have.push(more.clone()),
                }
            }
        }
        (have, more) => have.clone_from(more),
    }
}

#[cfg(test)]
mod tests;
