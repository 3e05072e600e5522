//! Maps a subtree to files and back without loss, for `znode cp`, and names the data and metadata
//! files. docs/znodes.md describes the format.
//!
//! The paths of the znodes and of the files are relative to their roots, which have the empty path.

use std::collections::BTreeMap;
use std::collections::HashMap;
use std::collections::HashSet;
use std::ffi::OsStr;
use std::path::Path;
use std::path::PathBuf;
use std::sync::Arc;

use ring::digest::SHA256;
use ring::digest::digest;
use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::formatting::hex;
use crate::ensemble::znode_path::ZnodePath;
use crate::zookeeper::acl_audit::allows_anyone;
use crate::zookeeper::acl_text;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::znode::parent;
use crate::zookeeper::znode_data::ZnodeData;

/// The beginning of the file names that have a meaning. Solr uses the same data file.
const RESERVED: &str = "zknode.";
const DATA_FILE: &str = "zknode.data";
const METADATA_FILE: &str = "zknode.json";

/// The key of a directory in its own metadata file.
const OWN_KEY: &str = ".";

/// The limit of common file systems.
const MAX_NAME_BYTES: usize = 255;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LocalEntry {
    pub(crate) path: PathBuf,
    pub(crate) content: LocalContent,
    /// Whether only the owner may read it.
    pub(crate) is_private: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum LocalContent {
    Directory,
    File(ZnodeData),
    /// A data or metadata file that must not exist.
    Absent,
}

impl LocalEntry {
    /// Whether the entry stands for a znode, and not for a part of one.
    pub(crate) fn is_znode(&self) -> bool {
        !is_part_of_directory(&self.path)
    }

    pub(crate) fn is_metadata(&self) -> bool {
        self.path.ends_with(METADATA_FILE)
    }
}

/// Whether a file holds the data or the metadata of its directory.
pub(crate) fn is_part_of_directory(path: &Path) -> bool {
    path.ends_with(DATA_FILE) || path.ends_with(METADATA_FILE)
}

/// Returns the names of the files whose ACL or original name is in a metadata file.
pub(crate) fn described_files(json: &[u8]) -> impl Iterator<Item = String> + use<> {
    without_counters(json)
        .unwrap_or_default()
        .into_keys()
        .filter(|it| it != OWN_KEY)
}

/// Whether two metadata files differ only in their counters, which every lock of a client advances.
pub(crate) fn differ_only_in_counters(old: &[u8], new: &[u8]) -> bool {
    without_counters(old).is_some_and(|it| Some(it) == without_counters(new))
}

fn without_counters(json: &[u8]) -> Option<BTreeMap<String, Metadata>> {
    let mut all: BTreeMap<String, Metadata> = serde_json::from_slice(json).ok()?;
    all.retain(|_, it| {
        it.counter = None;
        *it != Metadata::default()
    });
    Some(all)
}

/// What a file cannot express. A metadata file maps file names to this.
#[derive(Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Metadata {
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    acl: Option<Vec<String>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    counter: Option<i32>,
}

#[derive(Default)]
struct Directory {
    path: PathBuf,
    metadata: BTreeMap<String, Metadata>,
    /// The file names in lower case, because some file systems ignore case.
    taken: HashSet<String>,
}

/// Parents must precede their children, and do so in the result.
pub(crate) fn to_files(znodes: Vec<DesiredZnode>) -> Result<Vec<LocalEntry>, serde_json::Error> {
    let parents: HashSet<String> = znodes
        .iter()
        .filter_map(|it| parent(&it.path))
        .map(str::to_owned)
        .collect();
    let mut directories: BTreeMap<String, Directory> = BTreeMap::new();
    let mut entries: Vec<LocalEntry> = Vec::new();
    let mut closed_parents: HashSet<String> = HashSet::new();
    for znode in znodes {
        let is_open = *znode.acl == [Acl::world(Acl::ALL)];
        if !is_open && parents.contains(&znode.path) {
            closed_parents.insert(znode.path.clone());
        }
        let acl = (!is_open || parent(&znode.path).is_some_and(|it| closed_parents.contains(it)))
            .then(|| znode.acl.iter().map(acl_text::format_with_hash).collect());
        let mut own = Metadata {
            name: None,
            acl,
            counter: (0 < znode.children).then_some(znode.children),
        };
        let is_file = znode.data.is_some()
            && !parents.contains(&znode.path)
            && (!znode.path.is_empty() || own == Metadata::default());
        let path = match znode.path.rsplit_once('/') {
            Some((parent, name)) => directories.entry(parent.to_owned()).or_default().add(
                name,
                if is_file {
                    std::mem::take(&mut own)
                } else {
                    Metadata::default()
                },
            ),
            None => PathBuf::new(),
        };
        let is_private = !allows_anyone(&znode.acl, Acl::READ);
        let content = znode.data.map_or(LocalContent::Absent, LocalContent::File);
        if is_file {
            entries.push(LocalEntry {
                path,
                content,
                is_private,
            });
            continue;
        }
        entries.push(LocalEntry {
            path: path.clone(),
            content: LocalContent::Directory,
            is_private,
        });
        entries.push(LocalEntry {
            path: path.join(DATA_FILE),
            content,
            is_private,
        });
        directories.insert(
            znode.path,
            Directory {
                path,
                metadata: [(OWN_KEY.to_owned(), own)].into(),
                taken: HashSet::new(),
            },
        );
    }
    for Directory {
        path, mut metadata, ..
    } in directories.into_values()
    {
        metadata.retain(|_, it| *it != Metadata::default());
        let content = if metadata.is_empty() {
            LocalContent::Absent
        } else {
            LocalContent::File(ZnodeData::Memory(serde_json::to_vec_pretty(&metadata)?))
        };
        entries.push(LocalEntry {
            path: path.join(METADATA_FILE),
            content,
            is_private: true,
        });
    }
    // An interrupted download must not leave data without its ACL.
    entries.sort_by_key(|it| (it.content != LocalContent::Directory, !it.is_metadata()));
    Ok(entries)
}

impl Directory {
    /// Chooses the path for a child.
    fn add(&mut self, name: &str, mut metadata: Metadata) -> PathBuf {
        let file_name = if is_safe_file_name(name) && self.taken.insert(name.to_lowercase()) {
            name.to_owned()
        } else {
            metadata.name = Some(name.to_owned());
            format!(
                "{RESERVED}{}",
                hex(&digest(&SHA256, name.as_bytes()).as_ref()[..16])
            )
        };
        let path = self.path.join(&file_name);
        self.metadata.insert(file_name, metadata);
        path
    }
}

/// Whether a znode's name denotes an ordinary file directly inside a directory.
pub(crate) fn is_safe_file_name(name: &str) -> bool {
    let lower = name.to_lowercase();
    let stem = lower
        .split('.')
        .next()
        .unwrap_or_default()
        .trim_end()
        .trim_end_matches(char::is_numeric);
    let is_special_on_windows = name.contains([':', '*', '?', '"', '<', '>', '|', '~'])
        || name.ends_with(['.', ' '])
        || matches!(
            stem,
            "con" | "conin$" | "conout$" | "prn" | "aux" | "nul" | "com" | "lpt"
        );
    let is_special = name.contains('\\')
        || lower.starts_with(RESERVED)
        || cfg!(windows) && is_special_on_windows;
    ZnodePath::default().child(name).is_ok() && name.len() <= MAX_NAME_BYTES && !is_special
}

/// The inverse of `to_files`. A znode whose ACL is not stated gets an empty one, and is to inherit its
/// parent's. An error has the path of the file at fault.
pub(crate) fn to_znodes(entries: Vec<LocalEntry>) -> Result<Vec<DesiredZnode>, (PathBuf, String)> {
    let mut metadata: HashMap<PathBuf, BTreeMap<String, Metadata>> = HashMap::new();
    let mut data_files: HashMap<PathBuf, ZnodeData> = HashMap::new();
    let mut ordinary: Vec<(PathBuf, Option<ZnodeData>)> = Vec::new();
    for LocalEntry { path, content, .. } in entries {
        let directory = path.parent().unwrap_or(&path).to_owned();
        match content {
            LocalContent::File(data) if path.ends_with(DATA_FILE) => {
                drop(data_files.insert(directory, data));
            }
            LocalContent::File(json) if path.ends_with(METADATA_FILE) => {
                let json = json.read().map_err(|why| (path.clone(), why.to_string()))?;
                let parsed = serde_json::from_slice(&json)
                    .map_err(|why| (path, format!("it is invalid at line {}", why.line())))?;
                metadata.insert(directory, parsed);
            }
            LocalContent::File(data) => ordinary.push((path, Some(data))),
            LocalContent::Directory => ordinary.push((path, None)),
            LocalContent::Absent => {}
        }
    }
    let mut take_metadata = |directory: &Path, key: &str| {
        metadata
            .get_mut(directory)
            .and_then(|it| it.remove(key))
            .unwrap_or_default()
    };
    let (mut paths, mut taken) = (
        HashMap::<PathBuf, ZnodePath>::new(),
        HashSet::<ZnodePath>::new(),
    );
    let mut znodes: Vec<DesiredZnode> = Vec::new();
    for (file, mut data) in ordinary {
        let invalid = |why: &str| (file.clone(), why.to_owned());
        let (mut path, mut own) = (ZnodePath::default(), Metadata::default());
        if let Some((directory, parent)) = file.parent().and_then(|it| paths.get_key_value(it)) {
            let name = file
                .file_name()
                .and_then(OsStr::to_str)
                .ok_or_else(|| invalid("its name is not UTF-8"))?;
            own = take_metadata(directory, name);
            path = parent
                .child(own.name.as_deref().unwrap_or(name))
                .map_err(|why| invalid(&why.to_string()))?;
        }
        if !taken.insert(path.clone()) {
            return Err(invalid("another file stands for the same znode"));
        }
        if data.is_none() {
            (own, data) = (take_metadata(&file, OWN_KEY), data_files.remove(&file));
            paths.insert(file.clone(), path.clone());
        }
        let acl = match own.acl {
            Some(entries) => entries
                .iter()
                .map(|it| acl_text::split_entry(it))
                .collect::<Option<_>>()
                .ok_or_else(|| invalid("its ACL in zknode.json is invalid"))?,
            None => Arc::default(),
        };
        znodes.push(DesiredZnode {
            path: path.prefix().to_owned(),
            is_ancestor: data.is_none(),
            data,
            acl,
            children: own.counter.unwrap_or(0),
            ..DesiredZnode::default()
        });
    }
    Ok(znodes)
}

#[cfg(test)]
mod tests;
