//! The model's member list (voters, addresses, version), with ZooKeeper's rules for changing it.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fmt::Write as _;

/// The member list version of an ensemble's first quorum.
pub(crate) const FIRST: u64 = 0x1_0000_0000;

/// ZooKeeper's error code for a version mismatch.
pub(crate) const BAD_VERSION: i32 = -103;

/// One server's line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Line {
    pub(crate) host: String,
    pub(crate) votes: bool,
    pub(crate) has_client_address: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct MemberList {
    pub(crate) version: u64,
    pub(crate) lines: BTreeMap<u8, Line>,
}

impl MemberList {
    /// The bootstrap member list of these servers.
    pub(crate) fn of(ids: impl Iterator<Item = u8>) -> Self {
        let line = |id: u8| {
            let host = format!("10.96.0.{id}");
            (
                id,
                Line {
                    host,
                    votes: true,
                    has_client_address: false,
                },
            )
        };
        Self {
            version: 0,
            lines: ids.map(line).collect(),
        }
    }

    pub(crate) fn with_client_addresses(mut self) -> Self {
        for line in self.lines.values_mut() {
            line.has_client_address = true;
        }
        self
    }

    pub(crate) fn votes(&self, id: u8) -> bool {
        self.lines.get(&id).is_some_and(|line| line.votes)
    }

    pub(crate) fn voters(&self) -> BTreeSet<u8> {
        let voters = self.lines.iter().filter(|(_, line)| line.votes);
        voters.map(|(id, _)| *id).collect()
    }

    /// Whether a majority of the voters satisfies the predicate.
    pub(crate) fn has_majority(&self, is_so: impl Fn(u8) -> bool) -> bool {
        let voters = self.voters();
        let so = voters.iter().filter(|id| is_so(**id)).count();
        voters.len() < 2 * so
    }

    /// Returns the list after the reconfiguration `MEMBERS|VERSION`.
    pub(crate) fn changed(&self, change: &str) -> Result<Self, i32> {
        let (members, version) = change.split_once('|').unwrap();
        if version.parse() != Ok(self.version) {
            return Err(BAD_VERSION);
        }
        let mut list = self.clone();
        list.lines.clear();
        for text in members.split(',') {
            let (id, rest) = text.trim_start_matches("server.").split_once('=').unwrap();
            let line = Line {
                host: rest.split(':').next().unwrap_or_default().to_owned(),
                votes: rest.contains(":participant"),
                has_client_address: rest.contains(';'),
            };
            list.lines.insert(id.parse().unwrap(), line);
        }
        list.version += 1;
        Ok(list)
    }

    /// The list in ZooKeeper's format.
    pub(crate) fn text(&self) -> String {
        let mut text = String::new();
        for (id, line) in &self.lines {
            let role = if line.votes {
                "participant"
            } else {
                "observer"
            };
            let client = if line.has_client_address { ";2181" } else { "" };
            let _ = writeln!(text, "server.{id}={}:2888:3888:{role}{client}", line.host);
        }
        text + &format!("version={:x}", self.version)
    }
}
