//! Splits an ensemble file into documents, recognises those of other tools, and validates each.
//! It finds the field that causes an error, and limits the number of errors that are reported.

use serde_json::Value;
use serde_json::json;

use crate::apply::flags::ensemble_file::node::Content;
use crate::apply::flags::ensemble_file::node::Node;
use crate::apply::flags::ensemble_file::problem::Problem;
use crate::apply::flags::ensemble_file::schema;
use crate::apply::flags::ensemble_file::shape;
use crate::apply::flags::ensemble_file::spec::Document;
use crate::apply::flags::ensemble_file::spec::KIND;
use crate::apply::flags::ensemble_file::spec::Spec;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::flags::value_parsers;
use crate::view::API_VERSION;

/// The maximum number of entries of a map or list that are tried as the cause of a problem.
const MAX_SUSPECTS: usize = 100;

/// The number of errors after which the rest of the input is not checked.
pub(super) const MAX_ERRORS: usize = 30;

/// A valid document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct EnsembleFile {
    pub(crate) name: EnsembleName,
    pub(crate) namespace: Option<String>,
    pub(crate) spec: Spec,
}

/// Returns the documents of a file, with the items of a `List` in its place.
pub(super) fn objects(text: &str) -> Result<Vec<Node>, String> {
    let list = json_stream_as_list(text);
    let documents = Node::documents(list.as_deref().unwrap_or(text))?;
    Ok(documents.iter().flat_map(flatten).collect())
}

fn flatten(object: &Node) -> Vec<Node> {
    match (
        object.string("kind"),
        object.get("items").map(|it| &it.content),
    ) {
        (Some("List"), Some(Content::List(items))) => items.iter().flat_map(flatten).collect(),
        _ => vec![object.clone()],
    }
}

/// Joins consecutive JSON objects, which `jq` prints and YAML forbids. Each keeps its lines.
fn json_stream_as_list(text: &str) -> Option<String> {
    let mut stream = serde_json::Deserializer::from_str(text).into_iter::<Value>();
    let (mut items, mut start) = (Vec::new(), 0);
    while stream.next().transpose().ok()?.is_some() {
        items.push(text.get(start..stream.byte_offset())?);
        start = stream.byte_offset();
    }
    (items.len() > 1).then(|| format!("{{kind: List, items: [{}]}}", items.join(",")))
}

/// Returns the kind of an object that is clearly not meant for the plugin.
fn other_kind(object: &Node) -> Option<&str> {
    let (version, kind) = (object.string("apiVersion")?, object.string("kind")?);
    (!version.starts_with("kubectl-zk") && !kind.eq_ignore_ascii_case(KIND)).then_some(kind)
}

/// Whether a document in a directory belongs to another tool, such as Prometheus or Kustomize.
pub(super) fn is_foreign(object: &Node) -> bool {
    let may_be_ours = matches!(object.content, Content::Scalar(..))
        || ["apiVersion", "metadata", "spec"]
            .iter()
            .any(|it| object.get(it).is_some())
        || object
            .string("kind")
            .is_some_and(|it| it.eq_ignore_ascii_case(KIND));
    other_kind(object).is_some() || !may_be_ours
}

/// Returns the ensemble, or its errors in the order of their lines. Each validation ends at its first
/// problem, so it is repeated without the field that has it.
pub(super) fn validate(file: &str, mut object: Node) -> Result<EnsembleFile, Vec<Error>> {
    let mut found: Vec<(u64, Vec<String>, Problem)> = Vec::new();
    while found.len() < MAX_ERRORS {
        let problem = match parse(&object) {
            Ok(ensemble) if found.is_empty() => return Ok(ensemble),
            Ok(_) => break,
            Err(problem) => problem,
        };
        let (line, field) = problem.locate(&object);
        let can_go_on = check_header(&object).is_ok() && object.remove(&problem.path);

        if !found
            .iter()
            .any(|(_, removed, _)| follows_from(&field, removed))
        {
            found.push((line, field, problem));
        }
        if !can_go_on {
            break;
        }
    }
    found.sort_by_key(|(line, ..)| *line);
    let errors = found.into_iter().map(|(line, field, problem)| {
        let field = field.concat().replacen('.', ": ", 1);
        problem.at(&format!("{file}, line {line}{field}"))
    });
    Err(errors.collect())
}

/// Whether a problem of `field` may be only the result of removing another.
fn follows_from(field: &[String], removed: &[String]) -> bool {
    let dependents: &[&str] = match removed.concat().as_str() {
        ".spec.memory" | ".spec.heap" => &[".heap", ".jvmFlags"],
        ".spec.serviceType" => &[
            ".nodePorts",
            ".externalTrafficPolicy",
            ".loadBalancerSourceRanges",
        ],
        ".spec.tls" => &[
            ".tlsNames",
            ".tlsSecret",
            ".requireAuth",
            ".clientCertificates",
        ],
        _ => &[],
    };
    removed.starts_with(field)
        || field
            .get(1)
            .is_some_and(|it| dependents.contains(&it.as_str()))
}

fn parse(object: &Node) -> Result<EnsembleFile, Problem> {
    check_header(object)?;
    let fields = shape::conform("", object, &schema::SHAPE)?;
    let Document { metadata, spec, .. } =
        serde_json::from_value(fields).map_err(|why| Problem::new(&why))?;
    // The name is checked last, because no validation can go on without it.
    let name = metadata.name.parse::<EnsembleName>();
    let namespace = value_parsers::namespace(&metadata.namespace)
        .map_err(|why| Problem::new(why).under("namespace").under("metadata"))?;
    let base = Ensemble::recommended(
        name.clone()
            .unwrap_or_else(|_| EnsembleName::third_party("zk")),
    );
    if let Err(mut problem) = spec.declare(base.clone()) {
        problem.path = cause(&json!(spec), &base, &problem);
        return Err(problem.under("spec"));
    }
    let namespace = Some(namespace).filter(|it| !it.is_empty());
    Ok(EnsembleFile {
        name: name.map_err(|why| Problem::new(&why).under("name").under("metadata"))?,
        namespace,
        spec,
    })
}

fn check_header(object: &Node) -> Result<(), Problem> {
    if !matches!(object.content, Content::Map(_)) {
        return Err(
            Problem::new("expected a map with apiVersion, kind, metadata and spec")
                .hint("check that it is the right file, and separate several ensembles with ---"),
        );
    }
    if let Some(kind) = other_kind(object) {
        return Err(Problem::new(format!("expected {KIND}, but found {kind}"))
            .hint("move this object to another file, and create it with kubectl apply")
            .under("kind"));
    }
    for (key, expected) in [("apiVersion", API_VERSION), ("kind", KIND)] {
        let problem = match object.string(key) {
            Some(found) if found == expected => continue,
            Some(_) => Problem::new(format!("this version of the plugin reads only {expected}")),
            None => Problem::new("this field is required"),
        };
        return Err(problem.hint(format!("write {key}: {expected}")).under(key));
    }
    Ok(())
}

/// Returns the path of the innermost field without which the problem is gone. The validation of the flags sees the whole
/// ensemble, so it cannot name one.
fn cause(spec: &Value, base: &Ensemble, problem: &Problem) -> Vec<String> {
    let mut path = problem.path.clone();
    loop {
        let pointer: String = path
            .iter()
            .flat_map(|it| ["/".to_owned(), it.replace('/', "~1")])
            .collect();
        let keys: Vec<String> = match spec.pointer(&pointer) {
            Some(Value::Object(fields)) => fields.keys().cloned().collect(),
            Some(Value::Array(items)) => (0..items.len()).map(|it| it.to_string()).collect(),
            _ => return path,
        };
        let remaining_problem = |key: &String| {
            let mut rest = spec.clone();
            match rest.pointer_mut(&pointer)? {
                Value::Array(items) => items.remove(key.parse().ok()?),
                fields => fields.as_object_mut()?.shift_remove(key)?,
            };
            let rest: Spec = serde_json::from_value(rest).ok()?;
            Some(rest.declare(base.clone()).err())
        };
        // Removing an innocent field of a nested object can cause another problem in that object.
        let is_unrelated = |other: &Problem| {
            other != problem
                && (problem.path.is_empty() || other.path.first() != problem.path.first())
        };
        let suspects = keys.into_iter().rev().take(MAX_SUSPECTS);
        let found = suspects
            .filter_map(|key| Some((remaining_problem(&key)?, key)))
            .filter(|(other, _)| other.as_ref().is_none_or(is_unrelated))
            .min_by_key(|(other, _)| other.is_some());
        match found {
            Some((_, key)) => path.push(key),
            None => return path,
        }
    }
}
