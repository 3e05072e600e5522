//! A reconfigurable member list, and the server states that follow from it. New members sync at
//! once.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fmt::Write as _;

use crate::fake::server::Server;

const BAD_VERSION: i32 = -103;

/// The member list that all servers share.
#[derive(Clone, Debug)]
pub(crate) struct Members {
    /// Every member by its id, and whether it votes.
    pub(crate) votes: BTreeMap<u8, bool>,
    pub(crate) version: u64,
    pub(crate) leader: u8,
    /// Whether the servers serve only while a majority of the voters is up.
    pub(crate) needs_quorum: bool,
    /// Error codes to return for the next reconfigurations.
    pub(crate) refusals: Vec<i32>,
    /// The next reconfiguration succeeds, but its response is lost.
    pub(crate) drops_answer: bool,
    /// The members whose line has the loopback address as its client address.
    pub(crate) listed_on_loopback: BTreeSet<u8>,
    pub(crate) listed_without_address: BTreeSet<u8>,
    /// Whether the pod of each server says that `zoo.cfg` has its client port.
    pub(crate) has_static_port: BTreeMap<u8, bool>,
    /// Whether each server listens only on that address.
    pub(crate) listens_on_loopback: BTreeMap<u8, bool>,
    /// Whether a reconfiguration listed a server with an address on which it does not listen.
    pub(crate) has_moved_a_port: bool,
    /// The address of each member that a reconfiguration can move. The others have a fixed one.
    pub(crate) movable: BTreeMap<u8, String>,
}

impl Members {
    pub(crate) fn new(voters: u8, observers: u8, leader: u8) -> Self {
        Self {
            votes: (1..=voters + observers)
                .map(|id| (id, id <= voters))
                .collect(),
            version: 0x1_0000_0000,
            leader,
            needs_quorum: false,
            refusals: Vec::new(),
            drops_answer: false,
            listed_on_loopback: BTreeSet::new(),
            listed_without_address: BTreeSet::new(),
            has_static_port: BTreeMap::new(),
            listens_on_loopback: BTreeMap::new(),
            has_moved_a_port: false,
            movable: BTreeMap::new(),
        }
    }

    /// Applies `LIST|VERSION`. Returns the new list or ZooKeeper's error code.
    pub(crate) fn reconfigure(&mut self, change: &str) -> Result<String, i32> {
        let (list, version) = change.split_once('|').unwrap();
        if !self.refusals.is_empty() {
            return Err(self.refusals.remove(0));
        }
        if version.parse() != Ok(self.version) {
            return Err(BAD_VERSION);
        }
        self.votes.clear();
        for line in list.split(',') {
            let (id, rest) = line
                .strip_prefix("server.")
                .unwrap()
                .split_once('=')
                .unwrap();
            let id = id.parse().unwrap();
            self.votes.insert(id, rest.contains(":participant"));
            if let Some(address) = self.movable.get_mut(&id) {
                rest.split_once(':').unwrap().0.clone_into(address);
            }
            self.listed_without_address.remove(&id);
            self.listed_without_address
                .extend((!rest.contains(';')).then_some(id));
            assert!(
                rest.contains(';') || self.has_static_port.get(&id) != Some(&false),
                "server {id} would lose its client port"
            );
            self.listed_on_loopback.remove(&id);
            self.listed_on_loopback
                .extend(rest.contains(";127.0.0.1:").then_some(id));
        }
        self.has_moved_a_port |= self
            .votes
            .keys()
            .filter(|id| !self.listed_without_address.contains(id))
            .any(|id| self.is_on_loopback(*id, Some(*id)) != self.is_on_loopback(*id, None));
        self.version += 1;
        if self.votes.get(&self.leader) != Some(&true) {
            self.leader = *self.votes.iter().find(|(_, votes)| **votes).unwrap().0;
        }
        Ok(self.lines())
    }

    /// Records a new pod. A server's first pod decides the form of its line.
    pub(crate) fn start(&mut self, id: u8, has_static_port: bool) {
        if self.has_static_port.insert(id, has_static_port).is_none() && has_static_port {
            self.listed_without_address.insert(id);
        }
    }

    /// The list in ZooKeeper's format.
    pub(crate) fn lines(&self) -> String {
        self.lines_at(None)
    }

    /// In its own list, a server has the address on which it listens.
    fn is_on_loopback(&self, id: u8, server: Option<u8>) -> bool {
        let own = self
            .listens_on_loopback
            .get(&id)
            .filter(|_| server == Some(id));
        own.copied()
            .unwrap_or(self.listed_on_loopback.contains(&id))
    }

    fn lines_at(&self, server: Option<u8>) -> String {
        let mut text = String::new();
        for (id, votes) in &self.votes {
            let role = if *votes { "participant" } else { "observer" };
            let client = if self.listed_without_address.contains(id) {
                ""
            } else if self.is_on_loopback(*id, server) {
                ";127.0.0.1:2181"
            } else {
                ";2181"
            };
            let fixed = format!("10.96.0.{id}");
            let address = self.movable.get(id).unwrap_or(&fixed);
            let _ = writeln!(text, "server.{id}={address}:2888:3888:{role}{client}");
        }
        text + &format!("version={:x}", self.version)
    }

    /// The state of server `id`, given the number of running servers.
    pub(crate) fn server(&self, id: u8, running: usize) -> Server {
        let voters = self.votes.values().filter(|votes| **votes).count();
        let outside = running.saturating_sub(self.votes.len());
        Server {
            lines: Some(self.lines_at(Some(id))),
            observes: self.votes.get(&id) == Some(&false),
            outside,
            ..Server::new(id == self.leader, u8::try_from(voters).unwrap())
        }
    }
}
