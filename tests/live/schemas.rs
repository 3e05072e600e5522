//! Validates JSON output from real servers against `docs/schemas`.

use std::fs;
use std::path::Path;

use serde_json::Value;

use crate::delete::a_pod_gone;
use crate::delete::all_gone;
use crate::four_letter_words::every_word_side_by_side;
use crate::harness::namespace::Namespace;

/// All words except those that reset statistics. The AdminServer answers those that the whitelist
/// lacks.
const WORDS: &str = "ruok srvr stat mntr conf cons envi isro dirs dump hash wchs wchc wchp";

/// Returns the output of `kubectl zk LINE -o json`, which must match this schema.
#[track_caller]
fn holds(namespace: &Namespace, schema: &str, line: &str) -> Value {
    let words: Vec<&str> = line.split(' ').chain(["-o", "json"]).collect();
    assert_valid(schema, &namespace.zk(&words).ok())
}

/// Parses JSON, which must match this schema.
#[track_caller]
pub(crate) fn assert_valid(schema: &str, json: &str) -> Value {
    let view: Value = serde_json::from_str(json).unwrap();
    let file = format!("docs/schemas/{schema}.schema.json");
    let file = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(file)).unwrap();
    let validator = jsonschema::draft202012::new(&serde_json::from_str(&file).unwrap()).unwrap();
    let faults: Vec<String> = validator
        .iter_errors(&view)
        .map(|fault| format!("{}: {fault}", fault.instance_path()))
        .collect();
    assert!(faults.is_empty(), "{schema}: {faults:#?}\n{view:#}");
    view
}

#[live_test(tier = full, area = status, minutes = 1)]
fn json_output_matches_the_schemas() {
    let namespace = Namespace::new("schemas");
    let holds = |schema: &str, line: &str| holds(&namespace, schema, line);
    assert_eq!(
        holds("status-list", "status")["items"],
        Value::Array([].into())
    );
    let zk = namespace.create("zk", &["--image", "zookeeper:3.9.5"]);
    zk.await_healthy();
    every_word_side_by_side(&namespace);
    let status = holds("status", "status zk");
    assert_eq!(status["servers"].as_array().unwrap().len(), 3);
    holds("status-list", "status");
    let answers = holds("exec", &format!("exec zk {WORDS} --probe-timeout 30s"));
    assert_eq!(answers["items"].as_array().unwrap().len(), 14 * 3);
    holds("exec", "exec zk srst crst --id 1 --yes --probe-timeout 30s");
    for flags in ["", " --servers", " --chroot /app --create-chroot"] {
        holds("connection-string", &format!("connection-string zk{flags}"));
    }
    for goal in ["5", "3 --observers 1", "1"] {
        let steps = holds("steps", &format!("scale zk --replicas {goal} --dry-run"));
        assert_ne!(steps["steps"], Value::Array([].into()));
    }
    holds("steps", "repair zk --addresses --dry-run");
    assert!(holds("version", "version")["serverVersion"].is_object());
    a_pod_gone(&zk);
    zk.await_state(3, "no pod");
    holds("status", "status zk");
    holds("exec", "exec zk mntr srvr --probe-timeout 30s");
    all_gone(&namespace);
}
