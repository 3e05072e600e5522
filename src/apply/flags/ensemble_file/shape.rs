//! Checks the names and types of fields, and converts the values that YAML reads as another type.
//! It holds the "did you mean" hints for unknown fields, with a table of other charts' field names.
//!
//! A `shape` is the part of the JSON schema that describes one field.
//!
//! No message repeats a value, because a misplaced one may be a password.

use serde_json::Map;
use serde_json::Value;
use serde_json::json;

use crate::apply::flags::ensemble_file::kubernetes_forms;
use crate::apply::flags::ensemble_file::node::Content;
use crate::apply::flags::ensemble_file::node::Node;
use crate::apply::flags::ensemble_file::problem::Problem;
use crate::apply::flags::ensemble_file::problem::SEPARATORS;
use crate::apply::flags::ensemble_file::schema;
use crate::ensemble::intent::setting;
use crate::ensemble::suggestion::command;
use crate::text::Text;
use crate::text::text;
use crate::ui::format::spelling::nearest;

/// Field names of other charts, operators and pods, separated by spaces, and what to write in their place.
const OTHER_NAMES: [(&str, &str); 11] = [
    (
        "tolerationSeconds",
        "remove it; a toleration cannot have a time limit here",
    ),
    ("replicaCount size servers", "did you mean spec.replicas?"),
    ("resources", "use spec.cpu, spec.cpuLimit and spec.memory"),
    (
        "persistence",
        "use spec.storage, spec.storageClass or spec.ephemeral",
    ),
    ("version tag", "the version is the tag of spec.image"),
    ("heapSize", "did you mean spec.heap?"),
    ("auth", "use spec.sasl, spec.requireAuth and spec.users"),
    (
        "username user",
        "a user has a name, as in users: [{name: app}]",
    ),
    (
        "configFile configuration",
        "write the settings under spec.config",
    ),
    (
        "enabled",
        "remove it; to turn a feature off, leave out its whole field",
    ),
    (
        "template env containers volumes affinity securityContext",
        "the fields of a pod belong in spec.podTemplate",
    ),
];

/// The fields that charts leave empty to get the default.
const MAY_BE_EMPTY: [&str; 4] = [
    "storageClass",
    "priorityClass",
    "externalTrafficPolicy",
    "ipFamilyPolicy",
];

/// Returns the value of the field `name` in the type that `shape` asks for. Null stands for an omitted field.
pub(super) fn conform(name: &str, node: &Node, shape: &Value) -> Result<Value, Problem> {
    let (kind, unquoted) = (schema::type_of(shape), unquoted(node));
    let is_typed = kind != "string" || name == "tls";
    match (
        kind,
        unquoted
            .as_ref()
            .filter(|_| is_typed)
            .unwrap_or(&node.content),
    ) {
        (_, Content::Scalar(Value::Null, _)) => Ok(Value::Null),

        (_, Content::Scalar(_, text)) if MAY_BE_EMPTY.contains(&name) && text.is_empty() => {
            Ok(Value::Null)
        }
        ("string", Content::Scalar(value, text)) => Ok(scalar_as_string(name, value, text).into()),
        ("boolean", Content::Scalar(value @ Value::Bool(_), _)) => Ok(value.clone()),
        ("integer", Content::Scalar(value, _))
            if value.as_u64().is_some_and(|it| u32::try_from(it).is_ok()) =>
        {
            Ok(value.clone())
        }
        ("array", Content::List(items)) => items
            .iter()
            .enumerate()
            .map(|(index, it)| {
                conform_item(name, it, &shape["items"]).map_err(|it| it.under(index))
            })
            .collect(),
        ("object", Content::Scalar(Value::Bool(is_on), _)) if name == "monitoring" => {
            Ok(is_on.then(|| json!({})).into())
        }
        ("object", Content::Map(fields)) if shape["properties"].is_object() => {
            conform_object(fields, shape)
        }
        ("object", Content::Map(entries)) if shape["additionalProperties"].is_object() => {
            let entries = entries
                .iter()
                .filter(|(key, node)| !node.is_null() || key.contains(SEPARATORS));
            entries
                .map(|(key, node)| match conform_map_value(name, key, node) {
                    Ok(value) => Ok((key.clone(), value)),
                    Err(problem) => Err(problem.under(key)),
                })
                .collect()
        }
        ("object", Content::Map(_)) => Ok(node.to_value()),
        _ => Err(wrong_type(name, node, shape)),
    }
}

/// Returns the number or Boolean that a template has put in quotes.
fn unquoted(node: &Node) -> Option<Content> {
    let Content::Scalar(Value::String(text), _) = &node.content else {
        return None;
    };
    let value: Value = text.to_lowercase().parse().ok()?;
    (value.is_boolean() || value.is_u64()).then(|| Content::Scalar(value, text.clone()))
}

fn conform_item(list: &str, item: &Node, shape: &Value) -> Result<Value, Problem> {
    match &item.content {
        _ if item.is_null() => Err(Problem::new("the item is empty").hint("remove it")),
        Content::Map(fields) if kubernetes_forms::LISTS.contains(&list) => {
            let item = conform_object(fields, &kubernetes_forms::shape(list))?;
            kubernetes_forms::to_text(&item).map(Value::from)
        }
        _ => conform("", item, shape),
    }
}

/// Converts the fields of an object. Rejects unknown ones, and requires the mandatory ones.
fn conform_object(fields: &[(String, Node)], shape: &Value) -> Result<Value, Problem> {
    let mut values = Map::new();
    for (key, node) in fields {
        let value = match shape["properties"].get(key) {
            Some(field) => conform(key, node, field),
            None => Err(Problem::new("unknown field").hint(unknown_field_hint(key, shape))),
        };
        values.insert(key.clone(), value.map_err(|it| it.under(key))?);
    }
    values.retain(|_, value| !value.is_null());
    let required = shape["required"].as_array().into_iter().flatten();
    match required
        .filter_map(Value::as_str)
        .find(|it| !values.contains_key(*it))
    {
        Some(key) => Err(Problem::new("this field is required")
            .hint(format!(
                "add {key}: {}",
                example(key, &shape["properties"][key])
            ))
            .under(key)),
        None => Ok(values.into()),
    }
}

/// Converts one value of the map `name`.
fn conform_map_value(name: &str, key: &str, node: &Node) -> Result<String, Problem> {
    if key.contains(SEPARATORS) {
        return Err(
            Problem::new("a key cannot contain a colon, an equals sign or a space")
                .hint("write KEY: VALUE"),
        );
    }
    let Content::Scalar(value, text) = &node.content else {
        return Err(
            Problem::new(format!("expected a string, but found {}", type_name(node))).hint(
                "write the whole key with its dots, and the whole value in quotes, as in a.b: \
                 \"c,d\"",
            ),
        );
    };
    match (name, value) {
        // ZooKeeper understands only `yes` and `no` here, and Helm turns those words into booleans.
        ("config", Value::Bool(is_on)) if key == "leaderServes" => {
            Ok(if *is_on { "yes" } else { "no" }.to_owned())
        }
        ("config", Value::Bool(is_on)) if setting::is_known(key) => Ok(is_on.to_string()),
        ("config", _) if text.trim().contains('\n') => {
            Err(Problem::new("the value of a setting must be on one line"))
        }
        _ => Ok(scalar_as_string(name, value, text)),
    }
}

/// Returns the value of a string field that YAML may have read as a Boolean or a number. `text` is
/// the scalar as it was written.
fn scalar_as_string(name: &str, value: &Value, text: &str) -> String {
    match (name, value) {
        ("tls", Value::Bool(is_on)) => if *is_on { "both" } else { "off" }.to_owned(),
        ("networkPolicy", Value::Bool(is_on)) => is_on.to_string(),
        ("jvmFlags", _) => text.lines().collect::<Vec<_>>().join(" "),
        // Helm prints a large integer as `1e+06`.
        (_, Value::Number(number)) if text.contains("e+") => number.to_string(),
        _ => text.to_owned(),
    }
}

fn type_name(node: &Node) -> &'static str {
    match node.content {
        Content::Scalar(Value::Bool(_), _) => "a boolean",
        Content::Scalar(Value::Number(_), _) => "a number",
        Content::Scalar(..) => "a string",
        Content::List(_) => "a list",
        Content::Map(_) => "a map",
    }
}

fn wrong_type(name: &str, node: &Node, shape: &Value) -> Problem {
    let (expected, found) = match (schema::type_of(shape), type_name(node)) {
        ("integer", "a number") => (
            "a whole number",
            "one that is negative, fractional or too large",
        ),
        ("integer", found) => ("a whole number", found),
        ("boolean", found) => ("true or false", found),
        ("array", found) => ("a list", found),
        ("object", found) => ("a map", found),
        (_, found) => ("a string", found),
    };
    let prefix = if name.is_empty() {
        "-".to_owned()
    } else {
        format!("{name}:")
    };
    Problem::new(format!("expected {expected}, but found {found}"))
        .hint(format!("write {prefix} {}", example(name, shape)))
}

/// Returns a sample value of the right type, such as `[HOST]`.
fn example(name: &str, shape: &Value) -> String {
    match (schema::type_of(shape), schema_fields(shape).next()) {
        ("integer", _) => "NUMBER".to_owned(),
        ("boolean", _) => "true|false".to_owned(),
        ("array", _) => format!("[{}]", example(name, &shape["items"])),
        ("object", Some((key, field))) => format!("{{{key}: {}}}", example(key, field)),
        ("object", None) => "{KEY: VALUE}".to_owned(),
        _ if name == "name" => "NAME".to_owned(),
        _ => shape[schema::PLACEHOLDER]
            .as_str()
            .unwrap_or("VALUE")
            .to_owned(),
    }
}

fn schema_fields(shape: &Value) -> impl Iterator<Item = (&str, &Value)> {
    let fields = shape["properties"].as_object().into_iter().flatten();
    fields.map(|(key, field)| (key.as_str(), field))
}

/// Guesses what an unknown field was meant to be.
fn unknown_field_hint(key: &str, shape: &Value) -> Text {
    let folded = key.replace(['-', '_'], "").to_lowercase();
    if folded.contains("passw") {
        return "remove it; the plugin generates passwords, and keeps them in Secrets".into();
    }
    if key.contains([':', '=']) {
        return "write FIELD: VALUE, with a space after the colon".into();
    }
    if key == "from" {
        return command!("kubectl zk create NAME --from FILE")
            .purpose("to start from a backup, first run")
            .in_cluster();
    }
    if let Some((_, advice)) = OTHER_NAMES
        .iter()
        .find(|(names, _)| names.split(' ').any(|it| it == key))
    {
        return (*advice).into();
    }
    let names: Vec<&str> = schema_fields(shape).map(|it| it.0).collect();
    let same = names
        .iter()
        .copied()
        .find(|it| it.eq_ignore_ascii_case(&folded));
    let meant = same
        .map(str::to_owned)
        .or_else(|| path_to(key, &schema::SHAPE))
        .or_else(|| setting::is_known(key).then(|| format!("spec.config.{key}")))
        .or_else(|| nearest(key, names.iter().copied()).map(str::to_owned));
    match meant {
        Some(field) => text!("did you mean {field}?"),
        None => text!("the fields here are {}", names.join(", ")),
    }
}

/// Finds a field that has the wrong indentation.
fn path_to(key: &str, shape: &Value) -> Option<String> {
    if shape["properties"].get(key).is_some() {
        return Some(key.to_owned());
    }
    schema_fields(shape).find_map(|(name, field)| match field.get("items") {
        Some(item) => Some(format!("{name}[].{}", path_to(key, item)?)),
        None => Some(format!("{name}.{}", path_to(key, field)?)),
    })
}
