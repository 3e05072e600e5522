//! Reads a stored revision of a Helm release, and removes objects from it.
//!
//! `helm uninstall` and `helm rollback` act on the stored manifests, and ignore the annotations of
//! live objects. A revision is JSON, compressed with gzip and encoded in base64.

use std::io::Read as _;
use std::io::Write as _;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use serde_json::Value;

use crate::ensemble::adoption::source::Source;
use crate::ensemble::adoption::source::SourceWorkload;

/// Returns the revision without the source's workloads, Services and claims, or `None` if it has none of them.
pub(crate) fn without_source(
    revision: &[u8],
    source: &Source,
) -> Result<Option<String>, &'static str> {
    let mut release = decode(revision).ok_or("it is not a release of Helm 3 or 4")?;
    let manifest = release["manifest"].as_str().unwrap_or_default();
    let mut kept = String::new();
    for document in documents(manifest) {
        if !is_of_source(&document, source)? {
            kept.push_str(&document);
        }
    }
    if kept == manifest {
        return Ok(None);
    }
    release["manifest"] = kept.into();
    encode(&release).map(Some).ok_or("it cannot be compressed")
}

fn is_of_source(document: &str, source: &Source) -> Result<bool, &'static str> {
    let services = source.services.keys().map(|it| ("Service", it.as_str()));
    let claims = source
        .claims
        .iter()
        .map(|it| ("PersistentVolumeClaim", it.as_str()));
    let objects = source
        .workloads()
        .into_iter()
        .map(SourceWorkload::kind_and_name)
        .chain(services)
        .chain(claims);
    let candidates: Vec<(&str, &str)> = objects
        .filter(|(kind, name)| document.contains(kind) && document.contains(name))
        .collect();
    if candidates.is_empty() {
        return Ok(false);
    }
    let object = parse(document).ok_or("its manifest is not valid YAML")?;
    let is_candidate = |object: &Value| {
        candidates
            .iter()
            .any(|(kind, name)| object["kind"] == *kind && object["metadata"]["name"] == *name)
    };
    if object["items"]
        .as_array()
        .is_some_and(|items| items.iter().any(is_candidate))
    {
        return Err("its manifest has the objects in a List");
    }
    Ok(is_candidate(&object))
}

/// Returns the path of each template with its object, which is empty if it cannot be parsed.
pub(crate) fn objects(release: &Value) -> Vec<(String, Value)> {
    let object = |document: &String| {
        let mut lines = document.lines().map(str::trim);
        let path = lines.clone().find_map(|it| it.strip_prefix("# Source: "));
        let has_content = lines.any(|it| !it.is_empty() && !it.starts_with('#') && it != "---");
        has_content.then(|| {
            (
                path.unwrap_or_default().to_owned(),
                parse(document).unwrap_or_default(),
            )
        })
    };
    documents(release["manifest"].as_str().unwrap_or_default())
        .iter()
        .filter_map(object)
        .collect()
}

fn documents(manifest: &str) -> Vec<String> {
    let mut documents: Vec<String> = Vec::new();
    for line in manifest.split_inclusive('\n') {
        match documents.last_mut() {
            Some(document) if !line.starts_with("---") => document.push_str(line),
            _ => documents.push(line.to_owned()),
        }
    }
    documents
}

fn parse(document: &str) -> Option<Value> {
    // Charts often repeat a key, and Helm takes the last value.
    let options =
        serde_saphyr::options! { duplicate_keys: serde_saphyr::DuplicateKeyPolicy::LastWins };
    serde_saphyr::from_str_with_options(document, options).ok()
}

pub(crate) fn decode(revision: &[u8]) -> Option<Value> {
    let mut text: Vec<u8> = Vec::new();
    GzDecoder::new(&BASE64_STANDARD.decode(revision).ok()?[..])
        .read_to_end(&mut text)
        .ok()?;
    serde_json::from_slice(&text).ok().filter(Value::is_object)
}

fn encode(release: &Value) -> Option<String> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(release.to_string().as_bytes()).ok()?;
    Some(BASE64_STANDARD.encode(encoder.finish().ok()?))
}
