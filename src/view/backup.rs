//! `manifest.json` of a backup: what it is a copy of, and what is in it.

use jiff::SignedDuration;
use schemars::JsonSchema;
use serde::Deserialize;
use serde::Serialize;
use serde_json::Value;

use crate::ensemble::Observed;
use crate::ui::format::age::age;
use crate::ui::format::age::size;
use crate::view::API_VERSION;
use crate::zookeeper::copy::contents::Contents;
use crate::zookeeper::copy::exact::Exact;

/// The name of this shape.
pub const KIND: &str = "Backup";

/// How many of the top-level nodes are named, those with the most data.
const TOP: usize = 20;

/// A copy of an ensemble's data.
#[derive(Clone, Debug, JsonSchema, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Backup", deny_unknown_fields)]
pub(crate) struct BackupView {
    /// The version of this shape.
    #[schemars(extend("const" = API_VERSION))]
    pub api_version: String,
    /// The name of this shape.
    #[schemars(extend("const" = KIND))]
    pub kind: String,
    /// The ensemble's name.
    pub name: String,
    /// Its namespace.
    pub namespace: String,
    /// What tells it from another ensemble of the same name: the uid of its ConfigMap, or else of the controller of its first pod. Null
    /// if neither was seen.
    #[serde(default)]
    pub uid: Option<String>,
    /// When it was made, as in `2026-12-18T21:13:04Z`.
    pub taken_at: String,
    /// The version of the plugin that made it.
    pub made_by: String,
    /// The leader's version of ZooKeeper; null where it did not tell.
    pub version: Option<String>,
    /// The member list in the data, a line for each server; missing if there is none, as before ZooKeeper 3.5, or it was not noted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub members: Vec<String>,
    /// The data is as it was after this transaction, in hexadecimal.
    #[schemars(regex(pattern = "^0x[0-9a-f]+$"))]
    pub zxid: String,
    /// ZooKeeper's digest of the tree, in hexadecimal.
    #[schemars(regex(pattern = "^[0-9a-f]+$"))]
    pub digest: String,
    /// Whether the leader's own digest was the same after that transaction; null where the leader has none.
    pub verified: Option<bool>,
    /// Whether the data is of one moment. If not, it is a snapshot from the AdminServer that mixes older and newer nodes.
    #[serde(default = "was_exact")]
    pub exact: bool,
    /// How many nodes there are, ZooKeeper's own among them.
    pub nodes: u64,
    /// How many of them end with their session.
    pub ephemerals: u64,
    /// How many sessions there were.
    pub sessions: u64,
    /// The bytes of all data.
    pub bytes: u64,
    /// The nodes with the most data.
    pub largest: Vec<Subtree>,
    /// The top-level nodes with the most data below them.
    pub top: Vec<Subtree>,
    /// The snapshot, as servers load it.
    pub snapshot: FileView,
    /// How the ensemble was meant to be, as in its ConfigMap; null if it was made by hand.
    #[schemars(with = "Option<std::collections::BTreeMap<String, Value>>")]
    pub ensemble: Option<Value>,
    /// The SHA-256 of all other fields as compact JSON with sorted keys, in hexadecimal. A backup without it is valid.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub checksum: Option<String>,
}

/// A node, or it and all below it.
#[derive(Clone, Debug, PartialEq, Eq, JsonSchema, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub struct Subtree {
    /// The node's path.
    pub path: String,
    /// How many nodes that is.
    pub nodes: u64,
    /// The bytes of their data.
    pub bytes: u64,
}

/// A file of the backup.
#[derive(Clone, Debug, PartialEq, Eq, JsonSchema, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "File", deny_unknown_fields)]
pub(crate) struct FileView {
    /// Its name.
    pub name: String,
    /// Its size in bytes.
    pub size: u64,
    /// Its SHA-256, in hexadecimal.
    pub sha256: String,
}

/// The last backup that a schedule made.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "LastBackup", deny_unknown_fields)]
pub struct LastBackupView {
    /// Seconds since it began.
    pub age_seconds: i64,
    /// The bytes of its file.
    pub size: u64,
    /// That file: a path in the pod of its job, or in a bucket.
    pub place: String,
}

impl LastBackupView {
    /// That of an ensemble, if it has one.
    pub(crate) fn of(seen: &Observed) -> Option<Self> {
        seen.last_backup.as_ref().map(|it| Self {
            age_seconds: seen.now.saturating_sub(it.taken).max(0),
            size: it.size,
            place: it.place.clone(),
        })
    }

    /// `last backup: 5h ago, 1.2Mi, s3://…`
    pub(crate) fn line(&self) -> String {
        let age = age(Some(SignedDuration::from_secs(self.age_seconds)));
        format!(
            "last backup: {age} ago, {}, {}",
            size(self.size),
            self.place
        )
    }
}

/// Where a copy comes from.
pub struct Source<'a> {
    /// The ensemble's name.
    pub name: &'a str,
    /// Its namespace.
    pub namespace: &'a str,
    /// What tells it from another of the same name.
    pub uid: Option<String>,
    /// When it was made.
    pub taken_at: String,
    /// The leader's version.
    pub version: Option<String>,
    /// The ensemble's intent.
    pub ensemble: Option<Value>,
}

impl<'a> Source<'a> {
    /// A file or folder of which only the name is known.
    pub(crate) fn of_file(name: &'a str) -> Self {
        Self {
            name,
            namespace: "",
            uid: None,
            taken_at: String::new(),
            version: None,
            ensemble: None,
        }
    }
}

impl BackupView {
    /// The manifest of a snapshot that was written; `leader` is the leader's digest.
    pub(crate) fn new(
        source: Source<'_>,
        exact: &Exact,
        leader: Option<u64>,
        snapshot: FileView,
    ) -> Self {
        let contents = &exact.contents;
        // The size of a manifest is limited, and that of a path is not.
        let is_short = |it: &Subtree| it.path.len() <= 4096;
        Self {
            api_version: API_VERSION.to_owned(),
            kind: KIND.to_owned(),
            name: source.name.to_owned(),
            namespace: source.namespace.to_owned(),
            uid: source.uid,
            taken_at: source.taken_at,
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
                .take(TOP)
                .collect(),
            snapshot,
            ensemble: source.ensemble,
            checksum: None,
        }
    }

    /// Whether it is exact, and not known to lack data.
    pub(crate) fn is_good(&self) -> bool {
        self.exact && self.verified != Some(false)
    }
}

/// All were before the manifest said so.
fn was_exact() -> bool {
    true
}

/// The nodes with the most data, the largest first.
pub(crate) fn largest(contents: &Contents) -> Vec<Subtree> {
    let one = |(bytes, path): &(u64, String)| Subtree {
        path: path.clone(),
        nodes: 1,
        bytes: *bytes,
    };
    contents.largest.iter().map(one).collect()
}

/// The parts of a tree, those with the most data first.
pub fn parts(contents: &Contents) -> Vec<Subtree> {
    let one = |(name, (nodes, bytes)): (&String, &(u64, u64))| Subtree {
        path: format!("{}/{name}", contents.of),
        nodes: *nodes,
        bytes: *bytes,
    };
    let mut parts: Vec<Subtree> = contents.top.iter().map(one).collect();
    parts.sort_by_key(|it| std::cmp::Reverse((it.bytes, it.nodes)));
    parts
}
