//! The JSON schema of an ensemble file, generated from its types and from the table of settings.

use std::sync::LazyLock;

use schemars::generate::SchemaSettings;
use serde_json::Map;
use serde_json::Value;
use serde_json::json;

use crate::apply::flags::ensemble_file::kubernetes_forms;
use crate::apply::flags::ensemble_file::spec::Document;
use crate::apply::flags::ensemble_file::spec::KIND;
use crate::ensemble::settings;
use crate::ensemble::settings::definition::Kind;
use crate::ensemble::settings::definition::Setting;
use crate::view::API_VERSION;

/// The keyword in [`SHAPE`] for the form of a value, such as `SIZE`.
pub(super) const PLACEHOLDER: &str = "placeholder";

const BOOLEAN: &str = "^(true|false)$";

/// The schema of the Rust types, in which every field has one type.
pub(super) static SHAPE: LazyLock<Value> = LazyLock::new(|| {
    let settings = SchemaSettings::draft2020_12().with(|it| it.inline_subschemas = true);
    let mut shape = settings
        .into_generator()
        .into_root_schema_for::<Document>()
        .to_value();
    let fields = &mut shape["properties"]["spec"]["properties"];
    let mut all: Map<String, Value> = settings::all()
        .map(|it| (it.name.field(), of_setting(it)))
        .collect();
    all.extend(fields.as_object().cloned().unwrap_or_default());
    *fields = all.into();
    fields["podTemplate"]["description"] =
        "A partial Kubernetes pod template to add to the pods.".into();
    fields["tolerations"]["items"][PLACEHOLDER] = "KEY=VALUE:EFFECT".into();
    shape
});

/// Returns the JSON schema of an ensemble file.
pub fn ensemble_file_schema() -> Value {
    let mut schema = SHAPE.clone();
    widen(&mut schema);
    schema["title"] = KIND.into();
    let fields = &mut schema["properties"];
    fields["apiVersion"] = json!({"const": API_VERSION});
    fields["kind"] = json!({"const": KIND});
    let spec = &mut fields["spec"]["properties"];
    spec["monitoring"]["type"] = json!(["object", "boolean", "string", "null"]);
    spec["monitoring"]["pattern"] = BOOLEAN.into();
    for list in kubernetes_forms::LISTS {
        let mut object = kubernetes_forms::shape(list);
        widen(&mut object);
        spec[list]["items"] = json!({"anyOf": [spec[list]["items"], object]});
    }
    for name in ["tls", "networkPolicy"] {
        if let Some(choices) = spec[name]["enum"].as_array_mut() {
            choices.retain(|it| it != "true" && it != "false");
            choices.extend([json!(true), json!(false), json!("true"), json!("false")]);
        }
    }
    schema
}

/// Returns the type of a field that is not null.
pub(super) fn type_of(shape: &Value) -> &str {
    let types = &shape["type"];
    types.get(0).unwrap_or(types).as_str().unwrap_or_default()
}

fn of_kind(kind: Kind) -> Value {
    match kind {
        Kind::Text => json!({"type": "string"}),
        Kind::Integer => json!({"type": "integer", "minimum": 0}),
        Kind::Boolean => json!({"type": "boolean"}),
        Kind::List => json!({"type": "array", "items": {"type": "string"}}),
        Kind::Map => json!({"type": "object", "additionalProperties": {"type": "string"}}),
        Kind::Object => json!({"type": "object", "additionalProperties": true}),
    }
}

fn of_setting(setting: &Setting) -> Value {
    let mut field = of_kind(setting.kind);
    let help = setting
        .flag
        .help
        .replace(" (the default without a value)", "");
    let help = help.trim_end_matches(", KEY=VALUE");
    field["description"] = match setting.default {
        Some(default) => format!("{help} [default: {default}]").into(),
        None => help.into(),
    };
    let value = match setting.kind {
        Kind::List => &mut field["items"],
        Kind::Text => &mut field,
        _ => return field,
    };
    let choices: Vec<&str> = setting.parser.choices().iter().map(|it| it.0).collect();
    if choices.is_empty() {
        value[PLACEHOLDER] = setting.flag.value_name.into();
    } else {
        value[PLACEHOLDER] = choices.join("|").into();
        value["enum"] = choices.into();
    }
    field
}

/// Admits what the reader converts: any scalar for a string, a quoted number or Boolean,
/// and null for an optional field.
fn widen(shape: &mut Value) {
    let types = match type_of(shape) {
        "string" => json!(["string", "number", "boolean"]),
        "integer" => {
            shape["pattern"] = "^[0-9]+$".into();
            json!(["integer", "string"])
        }
        "boolean" => {
            shape["pattern"] = BOOLEAN.into();
            json!(["boolean", "string"])
        }
        other => json!([other]),
    };
    let required = shape["required"].as_array().cloned().unwrap_or_default();
    let Some(keywords) = shape.as_object_mut() else {
        return;
    };
    keywords.retain(|key, _| !["format", "default", PLACEHOLDER].contains(&key.as_str()));
    keywords.insert("type".to_owned(), types);
    if let Some(item) = keywords.get_mut("items") {
        widen(item);
    }
    if let Some(value) = keywords.get_mut("additionalProperties") {
        widen(value);
        allow_null(value);
    }
    let fields = keywords
        .get_mut("properties")
        .and_then(Value::as_object_mut);
    for (name, field) in fields.into_iter().flatten() {
        widen(field);
        if !required.contains(&json!(name)) {
            allow_null(field);
        }
    }
}

fn allow_null(shape: &mut Value) {
    for (keyword, null) in [("type", json!("null")), ("enum", Value::Null)] {
        if let Some(Value::Array(allowed)) = shape.get_mut(keyword) {
            allowed.push(null);
        }
    }
}
