//! Tests for editing a stored revision of a Helm release.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use serde_json::Value;
use serde_json::json;

use crate::adopt::manifest::helm_release::without_source;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::tests::fixture::record;

fn release(manifest: &str) -> Value {
    json!({"name": "old", "version": 3, "config": {"replicas": 3}, "manifest": manifest})
}

fn edit(release: &Value) -> Result<Option<Value>, &'static str> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    serde_json::to_writer(&mut encoder, release).unwrap();
    let stored = BASE64_STANDARD.encode(encoder.finish().unwrap());
    let edited = without_source(stored.as_bytes(), &record(Method::Seats, 1..=3).source)?;
    Ok(edited.map(|it| {
        serde_json::from_reader(GzDecoder::new(&BASE64_STANDARD.decode(it).unwrap()[..])).unwrap()
    }))
}

fn document(kind: &str, name: &str) -> String {
    format!("---\n# Source: chart/{name}.yaml\nkind: {kind}\nmetadata:\n  name: \"{name}\"\n")
}

#[test]
fn only_the_objects_of_the_source_are_removed() {
    let kept = [
        document("ServiceAccount", "old"),
        document("StatefulSet", "old-kafka"),
        document("ConfigMap", "old")
            + "data:\n  a: |\n    ---\n    kind: Service\n    metadata: {name: old}\n",
        "---\n# Service old is disabled.\n".to_owned(),
    ];
    let removed = [
        document("Service", "old"),
        document("Service", "old-headless").replace('\n', "\r\n"),
        document("StatefulSet", "old") + "  labels: {a: b}\n  labels: {a: c}\n",
        document("PersistentVolumeClaim", "data-old-0"),
    ];
    let manifest: String = kept
        .iter()
        .zip(removed)
        .map(|(kept, removed)| removed + kept)
        .collect();
    let expected = release(&kept.concat());
    assert_eq!(edit(&expected), Ok(None));
    assert_eq!(edit(&release(&manifest)), Ok(Some(expected)));
}

#[test]
fn a_revision_that_cannot_be_edited_is_an_error() {
    for (revision, reason) in [
        (json!([]), "not a release"),
        (
            release("kind: Service\nmetadata: {name: old"),
            "not valid YAML",
        ),
        (
            release("kind: List\nitems:\n- {kind: Service, metadata: {name: old}}"),
            "in a List",
        ),
    ] {
        assert!(edit(&revision).unwrap_err().contains(reason), "{revision}");
    }
    assert!(without_source(b"AAAA", &record(Method::Seats, 1..=3).source).is_err());
}
