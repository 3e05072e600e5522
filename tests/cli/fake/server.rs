//! The state and settings of one fake ZooKeeper server.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::fake::ensemble::Behaviour;
use crate::fake::leader_sync::SnapshotSupport;
use crate::fake::load::Load;

/// How a server handles writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Writes {
    /// They are committed at once.
    Done,
    /// They are committed, but one is always outstanding.
    Busy,
    /// The same, but no new session reaches it.
    Unheard,
    /// None is committed, and this many are outstanding.
    Stuck(usize),
}

impl Writes {
    pub(crate) fn outstanding(self) -> usize {
        match self {
            Self::Done => 0,
            Self::Busy | Self::Unheard => 1,
            Self::Stuck(waiting) => waiting,
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Server {
    pub(crate) behaviour: Behaviour,
    pub(crate) leads: bool,
    pub(crate) writes: Writes,
    /// The number of voters in its member list.
    pub(crate) voters: u8,
    /// How many of them do not follow, if it leads.
    pub(crate) late: usize,
    pub(crate) zxid: &'static str,
    /// A znode that only this server has, and the zxid that created it.
    pub(crate) own_znode: Option<(&'static str, i64)>,
    /// The session that owns that znode, or 0 if it is persistent.
    pub(crate) own_znode_owner: i64,
    /// Its count of digest mismatches, and how many each session adds.
    pub(crate) mismatches: (u64, u64),
    /// Words that its whitelist lacks.
    pub(crate) unlisted: &'static [&'static str],
    /// Whether the AdminServer answers.
    pub(crate) admin: bool,
    /// Its system properties, if the AdminServer shows them.
    pub(crate) properties: Option<&'static [(&'static str, &'static str)]>,
    /// Its client and AdminServer ports, if it listens only on these and on 2888.
    pub(crate) ports: Option<[u16; 2]>,
    /// Whether it has no member list, if it leads.
    pub(crate) is_standalone: bool,
    /// How it provides its data, if it leads.
    pub(crate) sends: SnapshotSupport,
    /// A suffix for every line of its responses.
    pub(crate) tail: &'static str,
    /// An explicit member list, overriding `voters`.
    pub(crate) lines: Option<String>,
    /// Without `lines`, the line of each of these servers has no client address.
    pub(crate) has_static_port: BTreeMap<u8, bool>,
    /// Whether it only observes.
    pub(crate) observes: bool,
    /// How many servers follow it without being on the list.
    pub(crate) outside: usize,
    /// Garbage that it returns for every four-letter word.
    pub(crate) garbage: Option<&'static [u8]>,
    /// How long it pauses after each byte.
    pub(crate) byte_delay: Option<Duration>,
    /// Growing counters, which replace the recorded responses.
    pub(crate) load: Option<Load>,
}

impl Server {
    /// A serving member of an ensemble with this many voters.
    pub(crate) fn new(leads: bool, voters: u8) -> Self {
        Self {
            behaviour: Behaviour::Serves,
            leads,
            voters,
            late: 0,
            zxid: "0x100000004",
            own_znode: None,
            own_znode_owner: 0,
            mismatches: (0, 0),
            unlisted: &[],
            admin: true,
            properties: None,
            ports: None,
            is_standalone: false,
            sends: SnapshotSupport::Stream,
            tail: "",
            lines: None,
            has_static_port: BTreeMap::new(),
            observes: false,
            outside: 0,
            garbage: None,
            byte_delay: None,
            load: None,
            writes: Writes::Done,
        }
    }

    /// The default server for a pod.
    pub(crate) fn of(pod: &str) -> Self {
        Self::new(id(pod) == "2", 3)
    }
}

/// Extracts `2` from `zk-server-2-0`.
pub(crate) fn id(pod: &str) -> &str {
    let name = pod.strip_suffix("-0").unwrap_or(pod);
    name.rsplit('-').next().unwrap()
}
