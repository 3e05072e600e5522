//! Writes and parses a backup's `manifest.json`, and checks it against the data.

use std::io;
use std::io::Read;

use ring::digest::SHA256;
use ring::digest::digest;
use serde_json::Value;

use crate::backup::container::entry::MAX_MANIFEST;
use crate::backup::error::ReadError;
use crate::backup::flaw::Flaw;
use crate::ensemble::formatting::hex;
use crate::ui::format::serialize;
use crate::view::API_VERSION;
use crate::view::backup::BackupView;
use crate::view::backup::FileView;
use crate::view::backup::KIND;
use crate::view::backup::Subtree;
use crate::zookeeper::snapshot::file_format::Digest;
use crate::zookeeper::snapshot::statistics::Contents;
use crate::zookeeper::snapshot::tree_records::Part;

const CHECKSUM: &str = "checksum";

/// The number of entries of the field `top` that are checked. `backup` writes no more.
const TOP: usize = 20;

/// Returns the text of the file, with its checksum.
pub(super) fn render(manifest: &BackupView) -> io::Result<String> {
    let mut document = serde_json::to_value(manifest)?;
    // A reader sees the numbers as they are parsed from the text.
    document[CHECKSUM] = checksum(serde_json::from_str(&document.to_string())?).into();
    serialize::json(&document).map_err(io::Error::other)
}

pub(super) fn parse(input: impl Read) -> Result<BackupView, ReadError> {
    let mut bytes = Vec::new();
    input.take(MAX_MANIFEST).read_to_end(&mut bytes)?;
    let text = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&bytes);
    let syntax = |why: serde_json::Error| ReadError::ManifestSyntax(why.line());
    let document: Value = serde_json::from_slice(text).map_err(syntax)?;
    let version = document["apiVersion"]
        .as_str()
        .unwrap_or_default()
        .to_owned();
    if document["kind"] != KIND || !version.starts_with("kubectl-zk/") {
        return Err(ReadError::ManifestForeign);
    }
    if version != API_VERSION {
        return Err(ReadError::ManifestVersion(version));
    }
    let actual = checksum(document);
    let manifest: BackupView = serde_json::from_slice(text).map_err(syntax)?;
    match &manifest.checksum {
        Some(stored) if *stored != actual => Err(ReadError::ManifestChecksum),
        _ => Ok(manifest),
    }
}

/// The SHA-256 of all other fields as compact JSON with sorted keys, so that line ends and indentation do not matter.
fn checksum(mut document: Value) -> String {
    if let Some(fields) = document.as_object_mut() {
        fields.remove(CHECKSUM);
    }
    document.sort_all_objects();
    hex(digest(&SHA256, document.to_string().as_bytes()).as_ref())
}

/// Compares the one setting that the data can contradict. The two also differ in a backup that was made during `scale`, so this
/// is only for a manifest that no checksum covers.
pub(super) fn check_replicas(manifest: &BackupView) -> Option<Flaw> {
    let replicas = manifest.ensemble.as_ref()?["replicas"].as_u64()?;
    let voters = manifest
        .members
        .iter()
        .filter(|it| it.contains(":participant"))
        .count() as u64;
    (0 < voters && voters != replicas).then_some(Flaw::Replicas(replicas, voters))
}

/// Counts in the data what a manifest states about it.
#[derive(Default)]
pub(super) struct Tally {
    pub(super) contents: Contents,
    sessions: u64,
    top: Vec<Subtree>,
}

impl Tally {
    pub(super) fn new(manifest: &BackupView) -> Self {
        let zero = |it: &Subtree| Subtree {
            path: it.path.clone(),
            nodes: 0,
            bytes: 0,
        };
        Self {
            top: manifest.top.iter().take(TOP).map(zero).collect(),
            ..Self::default()
        }
    }

    pub(super) fn count(&mut self, part: &Part) {
        match part {
            Part::Session(..) => self.sessions += 1,
            Part::Node(node) => {
                self.contents.count_totals(node);
                if let Some(top) = self.top.iter_mut().find(|it| node.is_within(&it.path)) {
                    top.nodes += 1;
                    top.bytes += node.size();
                }
            }
            Part::Acl(..) | Part::End => {}
        }
    }

    pub(super) fn check(
        &self,
        manifest: &BackupView,
        file: &FileView,
        digest: Option<Digest>,
    ) -> Result<(), ReadError> {
        let contents = &self.contents;
        let is_large = |it: &Subtree| contents.largest.contains(&(it.bytes, it.path.clone()));
        let matches = [
            ("snapshot", *file == manifest.snapshot),
            (
                "digest",
                digest.is_some_and(|it| it.holds && format!("{:x}", it.value) == manifest.digest),
            ),
            (
                "zxid",
                digest.is_some_and(|it| format!("{:#x}", it.zxid) == manifest.zxid),
            ),
            ("nodes", contents.nodes == manifest.nodes),
            ("ephemerals", contents.ephemerals == manifest.ephemerals),
            ("sessions", self.sessions == manifest.sessions),
            ("bytes", contents.bytes == manifest.bytes),
            (
                "members",
                manifest.members.is_empty() || contents.members == manifest.members,
            ),
            ("largest", manifest.largest.iter().all(is_large)),
            ("top", manifest.top.starts_with(&self.top)),
        ];
        match matches.iter().find(|(_, matches)| !matches) {
            Some((field, _)) => Err(ReadError::ManifestMismatch(field)),
            None => Ok(()),
        }
    }
}
