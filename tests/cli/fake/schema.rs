//! Validates command output against the committed JSON schemas in `docs/schemas`.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::LazyLock;

use jsonschema::ValidationError;
use jsonschema::Validator;
use kubectl_zk::testing::API_VERSION;
use serde_json::Value;

/// The validators by `kind`. The schema of `version` has no kind.
static COMMITTED: LazyLock<BTreeMap<String, Validator>> = LazyLock::new(committed);

fn committed() -> BTreeMap<String, Validator> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/schemas");
    let files = fs::read_dir(folder).unwrap();
    let files = files.map(|file| file.unwrap().path());
    let schemas = files.filter(|path| path.extension().is_some_and(|it| it == "json"));
    let read = |path| {
        let schema: Value = serde_json::from_str(&fs::read_to_string(path).unwrap()).unwrap();
        let kind = &schema["properties"]["kind"]["const"];
        let validator = jsonschema::draft202012::new(&schema).unwrap();
        (kind.as_str().unwrap_or_default().to_owned(), validator)
    };
    schemas.map(read).collect()
}

/// Returns a view's violations of the schema for this kind.
pub(crate) fn schema_errors(kind: &str, view: &Value) -> Vec<String> {
    let fault = |fault: ValidationError<'_>| format!("{}: {fault}", fault.instance_path());
    match COMMITTED.get(kind) {
        Some(validator) => validator.iter_errors(view).map(fault).collect(),
        None => vec![format!("there is no schema of {kind:?}")],
    }
}

/// Asserts that a command's output matches its schema, if it is a JSON view.
#[track_caller]
pub(crate) fn assert_matches_schema(stdout: &str) {
    let Ok(view) = serde_json::from_str::<Value>(stdout) else {
        return;
    };
    if view["apiVersion"] == API_VERSION || view["clientVersion"].is_object() {
        let faults = schema_errors(view["kind"].as_str().unwrap_or_default(), &view);
        assert!(faults.is_empty(), "{faults:#?}\n{stdout}");
    }
}
