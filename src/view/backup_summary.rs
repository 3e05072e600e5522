//! The output that describes a backup: its manifest with the largest znodes and subtrees, and the
//! line on the last scheduled backup in `status`.

use std::collections::BTreeSet;

use jiff::SignedDuration;
use schemars::JsonSchema;
use serde::Deserialize;
use serde::Serialize;
use serde_json::Value;

use crate::ensemble::Observed;
use crate::ui::format::units::age;
use crate::ui::format::units::size;
use crate::view::API_VERSION;
use crate::zookeeper::snapshot::statistics::Contents;

/// The `kind` of a backup manifest.
pub(crate) const KIND: &str = "Backup";

/// The manifest of a backup.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Backup", deny_unknown_fields)]
pub(crate) struct BackupView {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    pub(crate) api_version: String,
    /// The kind of this object.
    #[schemars(extend("const" = KIND))]
    pub(crate) kind: String,
    /// The ensemble's name.
    pub(crate) name: String,
    /// The ensemble's namespace.
    pub(crate) namespace: String,
    /// Distinguishes ensembles of the same name: the UID of the ConfigMap, or else of the first
    /// pod's controller. Null if neither is known.
    pub(crate) uid: Option<String>,
    /// The time of the backup, such as `2026-12-18T21:13:04Z`.
    pub(crate) taken_at: String,
    /// The moment of `backup --before`: a time, or `transaction 0x…`. Absent if the data is from the
    /// time of the backup.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) before: Option<String>,
    /// The version of the plugin that took the backup.
    pub(crate) made_by: String,
    /// The leader's ZooKeeper version; null if unknown.
    pub(crate) version: Option<String>,
    /// The member list stored in the data, one line per server. Omitted if it was not recorded or
    /// there is none, as before ZooKeeper 3.5.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) members: Vec<String>,
    /// The last transaction included, in hexadecimal.
    #[schemars(regex(pattern = "^0x[0-9a-f]+$"))]
    pub(crate) zxid: String,
    /// ZooKeeper's digest of the tree, in hexadecimal.
    #[schemars(regex(pattern = "^[0-9a-f]+$"))]
    pub(crate) digest: String,
    /// Whether the digest matches the leader's at that transaction; null if the leader has none.
    pub(crate) verified: Option<bool>,
    /// Whether the data is from a single point in time. If not, it is a fuzzy snapshot from the
    /// AdminServer that mixes older and newer znodes.
    pub(crate) exact: bool,
    /// The number of znodes, including ZooKeeper's own.
    pub(crate) nodes: u64,
    /// The number of ephemeral znodes.
    pub(crate) ephemerals: u64,
    /// The number of sessions.
    pub(crate) sessions: u64,
    /// The total size of all znode data, in bytes.
    pub(crate) bytes: u64,
    /// The znodes with the most data.
    pub(crate) largest: Vec<Subtree>,
    /// The top-level subtrees with the most data.
    pub(crate) top: Vec<Subtree>,
    /// The snapshot file, in the format that servers load.
    pub(crate) snapshot: FileView,
    /// The desired state from the ensemble's ConfigMap; null if the plugin did not create the
    /// ensemble.
    #[schemars(with = "Option<std::collections::BTreeMap<String, Value>>")]
    pub(crate) ensemble: Option<Value>,
    /// The names of the ensemble's users; absent if it has none, or if they could not be read.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) users: BTreeSet<String>,
    /// The names of the users that had been deleted.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) deleted_users: BTreeSet<String>,
    /// The file with the CAs and passwords, which only an encrypted backup has.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) secrets: Option<FileView>,
    /// The Secrets that an encrypted backup lacks because they could not be read.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) unread_secrets: Vec<String>,
    /// The Secrets that an encrypted backup lacks because they, or the record of them, were lost.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) missing_secrets: Vec<String>,
    /// The ids of the findings that put the data in doubt when the backup was taken, such as
    /// `diverged-data`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) findings: BTreeSet<String>,
    /// The SHA-256 of all other fields as compact JSON with sorted keys, in hexadecimal. A backup without it is valid.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) checksum: Option<String>,
}

/// Returns the text that follows the time of a backup, given its field `before`.
pub(crate) fn describe_past(before: Option<&str>) -> String {
    before
        .map(|it| format!(" with the data from before {it}"))
        .unwrap_or_default()
}

/// The size of a znode or a subtree.
#[derive(Clone, Debug, PartialEq, Eq, JsonSchema, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct Subtree {
    /// The znode's path.
    pub(crate) path: String,
    /// The number of znodes.
    pub(crate) nodes: u64,
    /// The size of the data, in bytes.
    pub(crate) bytes: u64,
}

/// A file of the backup.
#[derive(Clone, Debug, Default, PartialEq, Eq, JsonSchema, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "File", deny_unknown_fields)]
pub(crate) struct FileView {
    /// The file's name.
    pub(crate) name: String,
    /// The file's size, in bytes.
    pub(crate) size: u64,
    /// The file's SHA-256, in hexadecimal.
    pub(crate) sha256: String,
}

/// The most recent scheduled backup.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "LastBackup", deny_unknown_fields)]
pub(crate) struct LastBackupView {
    /// Seconds since the backup started.
    pub(crate) age_seconds: i64,
    /// The size of the backup file, in bytes.
    pub(crate) size: u64,
    /// The file's location: a path in the Job's pod or in a bucket.
    pub(crate) place: String,
}

impl LastBackupView {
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

/// The origin of a backup.
#[derive(Clone)]
pub(crate) struct Source<'a> {
    /// The ensemble's name.
    pub(crate) name: &'a str,
    /// The ensemble's namespace.
    pub(crate) namespace: &'a str,
    /// Distinguishes ensembles of the same name.
    pub(crate) uid: Option<String>,
    /// The time of the backup.
    pub(crate) taken_at: String,
    /// The leader's version.
    pub(crate) version: Option<String>,
    /// The ensemble's intent.
    pub(crate) ensemble: Option<Value>,
}

impl<'a> Source<'a> {
    /// Describes a file or directory of which only the name is known.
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

/// Returns the znodes with the most data, largest first.
pub(crate) fn largest(contents: &Contents) -> Vec<Subtree> {
    let one = |(bytes, path): &(u64, String)| Subtree {
        path: path.clone(),
        nodes: 1,
        bytes: *bytes,
    };
    contents.largest.iter().map(one).collect()
}

/// Returns the top-level subtrees, largest first.
pub(crate) fn parts(contents: &Contents) -> Vec<Subtree> {
    let one = |(name, (nodes, bytes)): (&String, &(u64, u64))| Subtree {
        path: format!("{}/{name}", contents.of),
        nodes: *nodes,
        bytes: *bytes,
    };
    let mut parts: Vec<Subtree> = contents.top.iter().map(one).collect();
    parts.sort_by_key(|it| std::cmp::Reverse((it.bytes, it.nodes)));
    parts
}
