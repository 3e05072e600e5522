//! The `zoo.cfg` entries and system properties with which a server of an adoption's source runs.

use std::collections::BTreeMap;

use crate::ensemble::java_properties;
use crate::ensemble::membership::InvalidMembership;
use crate::ensemble::membership::Membership;

/// It may hold passwords, and so does not implement `Debug`.
#[derive(Clone, Default)]
pub(crate) struct ServerConfig {
    /// The content of `myid`.
    pub(crate) id: Option<u8>,
    pub(crate) user: i64,
    pub(crate) working_directory: String,
    /// The JVM's `-D` and `-X` flags, its agents and its argument files.
    pub(crate) flags: Vec<String>,
    /// The entries of `zoo.cfg` and of its dynamic configuration file.
    pub(crate) entries: BTreeMap<String, String>,
    pub(crate) jaas: Option<String>,
}

impl ServerConfig {
    pub(crate) fn add_entries(&mut self, text: &str) {
        let entries = java_properties::logical_lines(text)
            .into_iter()
            .filter_map(|(_, line)| java_properties::entry(&line).ok());
        self.entries
            .extend(entries.map(|(key, value)| (key, value.unwrap_or_default().trim().to_owned())));
    }

    pub(crate) fn system_properties(&self) -> BTreeMap<&str, &str> {
        self.flags
            .iter()
            .filter_map(|it| it.strip_prefix("-D")?.split_once('='))
            .collect()
    }

    /// Returns the `zookeeper.*` system properties without their prefix, overridden by the entries.
    pub(crate) fn settings(&self) -> BTreeMap<&str, &str> {
        let properties = self
            .system_properties()
            .into_iter()
            .filter_map(|(key, value)| Some((key.strip_prefix("zookeeper.")?, value)));
        properties
            .chain(
                self.entries
                    .iter()
                    .map(|(key, value)| (key.as_str(), value.as_str())),
            )
            .collect()
    }

    pub(crate) fn get(&self, key: &str) -> Option<&str> {
        self.settings()
            .get(key)
            .copied()
            .filter(|it| !it.is_empty())
    }

    pub(crate) fn is_true(&self, key: &str) -> bool {
        self.get(key)
            .is_some_and(|it| it.eq_ignore_ascii_case("true"))
    }

    /// Like `is_true`, for a key that ZooKeeper reads only from `zoo.cfg`.
    pub(crate) fn has_true_entry(&self, key: &str) -> bool {
        self.entries.contains_key(key) && self.is_true(key)
    }

    pub(crate) fn absolute(&self, path: &str) -> String {
        let path = if path.starts_with('/') {
            path.to_owned()
        } else {
            format!("{}/{path}", self.working_directory)
        };
        path.split('/')
            .filter(|it| !["", "."].contains(it))
            .flat_map(|it| ["/", it])
            .collect()
    }

    /// Returns the directories of the snapshots and of the transaction logs.
    pub(crate) fn data_directories(&self) -> [String; 2] {
        let entry = |key: &str| self.entries.get(key).filter(|it| !it.is_empty());
        let data = entry("dataDir");
        [data, entry("dataLogDir").or(data)].map(|it| self.absolute(it.map_or("", String::as_str)))
    }

    pub(crate) fn members(&self) -> Result<Membership, InvalidMembership> {
        let entries = self.entries.iter().filter(|(key, _)| {
            key.split_once('.')
                .is_some_and(|(_, id)| id.parse::<i64>().is_ok())
        });
        entries
            .flat_map(|(key, value)| [key, "=", value, "\n"])
            .collect::<String>()
            .parse()
    }
}
