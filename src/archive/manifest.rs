//! Defines the fields of a backup's `manifest.json`, writes and parses it with its checksum, and
//! checks it against the data. It holds the limit on the top-level znodes that a manifest lists.

use std::collections::BTreeSet;
use std::io;
use std::io::Read;

use k8s_openapi::api::core::v1::Secret;
use ring::digest::SHA256;
use ring::digest::digest;
use serde::Deserialize;
use serde::Serialize;
use serde_json::Value;

use crate::archive::container::file_listing::MAX_MANIFEST;
use crate::archive::incomplete_data::Flaw;
use crate::archive::read_error::ReadError;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::formatting::hex;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::store;
use crate::manifest::user_records;
use crate::ui::format::serialize;
use crate::view::API_VERSION;
use crate::view::backup_summary::BackupView;
use crate::view::backup_summary::FileView;
use crate::view::backup_summary::KIND;
use crate::view::backup_summary::Source;
use crate::view::backup_summary::Subtree;
use crate::view::backup_summary::describe_past;
use crate::view::backup_summary::largest;
use crate::view::backup_summary::parts;
use crate::zookeeper::snapshot::exact_from_fuzzy::SnapshotSummary;
use crate::zookeeper::snapshot::file_format::Digest;
use crate::zookeeper::snapshot::statistics::Contents;
use crate::zookeeper::snapshot::tree_records::Part;

const CHECKSUM: &str = "checksum";

/// The number of largest top-level znodes that a manifest lists.
const MAX_TOP_LEVEL: usize = 20;

/// The stored form of `manifest.json`. Every later release must read it, so a new field needs a
/// default. The output type `BackupView` documents the fields.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Manifest {
    pub(crate) api_version: String,
    pub(crate) kind: String,
    pub(crate) name: String,
    pub(crate) namespace: String,
    #[serde(default)]
    pub(crate) uid: Option<String>,
    pub(crate) taken_at: String,
    /// The moment of `--before`. The settings, users and Secrets are still those of `taken_at`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) before: Option<String>,
    pub(crate) made_by: String,
    pub(crate) version: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) members: Vec<String>,
    pub(crate) zxid: String,
    pub(crate) digest: String,
    pub(crate) verified: Option<bool>,
    #[serde(default = "was_exact")]
    pub(crate) exact: bool,
    pub(crate) nodes: u64,
    pub(crate) ephemerals: u64,
    pub(crate) sessions: u64,
    pub(crate) bytes: u64,
    pub(crate) largest: Vec<Subtree>,
    pub(crate) top: Vec<Subtree>,
    pub(crate) snapshot: FileView,
    pub(crate) ensemble: Option<Value>,
    /// The users that the identity recorded, if it could be read.
    #[serde(default, rename = "users", skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) user_names: BTreeSet<String>,
    /// The users that had been deleted, so that a restore does not revive them.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) deleted_users: BTreeSet<String>,
    /// Those of them whose deletion was unfinished, so that the ACLs may still admit them.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) deleting_users: BTreeSet<String>,
    /// The file with the Secrets, which only an encrypted backup has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) secrets: Option<FileView>,
    /// The Secrets that an encrypted backup lacks because they could not be read.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) unread_secrets: Vec<String>,
    /// The Secrets that an encrypted backup lacks because they, or the record of them, were lost.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) missing_secrets: Vec<String>,
    /// The ids of the findings that put the data in doubt when the backup was taken.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) findings: BTreeSet<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) checksum: Option<String>,
}

impl Manifest {
    /// Creates the manifest for a written snapshot. `leader` is the leader's digest.
    pub(crate) fn new(
        source: Source<'_>,
        exact: &SnapshotSummary,
        leader: Option<u64>,
        snapshot: FileView,
    ) -> Self {
        let contents = &exact.contents;
        // A manifest has a size limit, but a znode path does not.
        let is_short = |it: &Subtree| it.path.len() <= 4096;
        Self {
            api_version: API_VERSION.to_owned(),
            kind: KIND.to_owned(),
            name: source.name.to_owned(),
            namespace: source.namespace.to_owned(),
            uid: source.uid,
            taken_at: source.taken_at,
            before: None,
            made_by: env!("CARGO_PKG_VERSION").to_owned(),
            version: source.version,
            members: contents.members.clone(),
            zxid: format!("{:#x}", exact.zxid),
            digest: format!("{:x}", exact.digest),
            verified: leader.map(|digest| digest == exact.digest),
            exact: true,
            nodes: contents.nodes,
            ephemerals: contents.ephemerals,
            sessions: exact.sessions,
            bytes: contents.bytes,
            largest: largest(contents).into_iter().filter(is_short).collect(),
            top: parts(contents)
                .into_iter()
                .filter(is_short)
                .take(MAX_TOP_LEVEL)
                .collect(),
            snapshot,
            ensemble: source.ensemble,
            user_names: BTreeSet::new(),
            deleted_users: BTreeSet::new(),
            deleting_users: BTreeSet::new(),
            secrets: None,
            unread_secrets: Vec::new(),
            missing_secrets: Vec::new(),
            findings: BTreeSet::new(),
            checksum: None,
        }
    }

    /// Returns the ensemble's settings, if the backup has them and this release can read them.
    pub(crate) fn settings(&self) -> Option<Ensemble> {
        store::settings(self.ensemble.as_ref()?).ok()
    }

    /// Says where and when the backup was taken. A copy of a server's files does not record that.
    pub(crate) fn origin(&self) -> Option<String> {
        let Self {
            name,
            namespace,
            taken_at,
            ..
        } = self;
        let data = describe_past(self.before.as_deref());
        (!namespace.is_empty()).then(|| {
            format!(
                "the backup is of ensemble {name} in namespace {namespace}, taken at \
                 {taken_at}{data}"
            )
        })
    }

    /// Records the names of the current and the deleted users from the identity's metadata.
    pub(crate) fn record_users(&mut self, name: &EnsembleName, identity: &Secret) {
        self.user_names = user_records::remaining_users(name, identity);
        self.deleted_users = user_records::revoked_users(identity);
        self.deleting_users = user_records::deleting_users(identity);
        // An earlier tree may still admit any user that has been deleted.
        if self.before.is_some() {
            self.deleting_users
                .extend(&self.deleted_users - &self.user_names);
        }
    }

    /// Returns the users that the ensemble is known to have had, without the plugin's own.
    pub(crate) fn users(&self) -> BTreeSet<String> {
        let mut users = self.user_names.clone();
        if let Some(settings) = self.settings() {
            users.extend(settings.security.sasl_users.keys().cloned());
        }
        users.retain(|it| it != PLUGIN_USER && !self.deleting_users.contains(it));
        users
    }

    /// Returns whether the backup is good and not in doubt, and has every Secret that it tried to
    /// read and that existed.
    pub(crate) fn is_complete(&self) -> bool {
        self.is_good() && self.findings.is_empty() && self.unread_secrets.is_empty()
    }

    /// Returns whether the backup is exact and has not failed verification.
    pub(crate) fn is_good(&self) -> bool {
        self.exact && self.verified != Some(false)
    }
}

/// All backups that predate the `exact` field are exact.
fn was_exact() -> bool {
    true
}

impl From<Manifest> for BackupView {
    fn from(manifest: Manifest) -> Self {
        Self {
            api_version: manifest.api_version,
            kind: manifest.kind,
            name: manifest.name,
            namespace: manifest.namespace,
            uid: manifest.uid,
            taken_at: manifest.taken_at,
            before: manifest.before,
            made_by: manifest.made_by,
            version: manifest.version,
            members: manifest.members,
            zxid: manifest.zxid,
            digest: manifest.digest,
            verified: manifest.verified,
            exact: manifest.exact,
            nodes: manifest.nodes,
            ephemerals: manifest.ephemerals,
            sessions: manifest.sessions,
            bytes: manifest.bytes,
            largest: manifest.largest,
            top: manifest.top,
            snapshot: manifest.snapshot,
            ensemble: manifest.ensemble,
            users: manifest.user_names,
            deleted_users: manifest.deleted_users,
            secrets: manifest.secrets,
            unread_secrets: manifest.unread_secrets,
            missing_secrets: manifest.missing_secrets,
            findings: manifest.findings,
            checksum: manifest.checksum,
        }
    }
}

/// Returns the text of the file, with its checksum.
pub(super) fn render(manifest: &Manifest) -> io::Result<String> {
    let mut document = serde_json::to_value(manifest)?;
    // A reader sees the numbers as they are parsed from the text.
    document[CHECKSUM] = checksum(serde_json::from_str(&document.to_string())?).into();
    serialize::json(&document).map_err(io::Error::other)
}

pub(super) fn parse(input: impl Read) -> Result<Manifest, ReadError> {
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
    let manifest: Manifest = serde_json::from_slice(text).map_err(syntax)?;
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
pub(super) fn check_replicas(manifest: &Manifest) -> Option<Flaw> {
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
    pub(super) fn new(manifest: &Manifest) -> Self {
        let zero = |it: &Subtree| Subtree {
            path: it.path.clone(),
            nodes: 0,
            bytes: 0,
        };
        Self {
            top: manifest.top.iter().take(MAX_TOP_LEVEL).map(zero).collect(),
            ..Self::default()
        }
    }

    pub(super) fn count(&mut self, part: &Part) {
        match part {
            Part::Session(..) => self.sessions += 1,
            Part::Node(node) => {
                self.contents.count_totals(node, node.size());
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
        manifest: &Manifest,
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
