//! The record of an adoption in the intent. Every step first advances this record, and the objects
//! of both ensembles are a function of it, so any run can continue where another stopped.
//! It also holds the phases of `adopt`, its labels and the id of the first temporary server.

pub(crate) mod jaas;
pub(crate) mod observed;
pub(crate) mod server_config;
pub(crate) mod source;

use std::collections::BTreeSet;
use std::time::Duration;

use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::adoption::source::Source;
use crate::ensemble::formatting;
use crate::ensemble::intent::name::EnsembleName;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::intent::tls_stage::QuorumTls;
use crate::ensemble::intent::tls_stage::TlsStage;
use crate::ensemble::server_id::ServerId;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;

/// The id of the first temporary server. It has two digits, because three would make the longest
/// names invalid.
pub(crate) const FIRST_TEMPORARY_ID: u8 = 91;

/// Label of the source's objects once they are detached from their tool: the new ensemble's name.
pub(crate) const ADOPTED_BY: &str = "kubectl-zk/adopted-by";

/// Label of the new pods and Services that depend on the source, and of the old pods that share
/// Services with them: the source's name.
pub(crate) const ADOPTING: &str = "kubectl-zk/adopting";

/// Annotation of the source's objects once they are removed from the revisions of their Helm release.
pub(crate) const RELEASE_EDITED: &str = "kubectl-zk/release-edited";

/// The scheduling gate that keeps the source's pods from ever running again.
pub(crate) const SCHEDULING_GATE: &str = "kubectl-zk/adopted";

/// The progress of an adoption, and what the ensemble inherited from it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub(crate) struct Adoption {
    pub(crate) method: Method,
    pub(crate) phase: Phase,
    /// The temporary servers that have been started.
    pub(crate) temporary: BTreeSet<u8>,
    /// The source's servers that must not run.
    pub(crate) stopped: BTreeSet<u8>,
    /// The ids of the source's servers that now belong to new servers.
    pub(crate) seats: BTreeSet<u8>,
    /// Whether the source's shared Services select the new servers.
    pub(crate) clients_moved: bool,
    /// Whether the source's servers authenticate each other with SASL.
    pub(crate) quorum_sasl: bool,
    /// Whether TLS is turned on at the end.
    pub(crate) enables_tls: bool,
    pub(crate) source: Source,
    /// Where the old pods' names lead while those pods run. Without a value, they cannot be pinned.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) pod_names: Option<PodNames>,
    /// The node of a server whose disk is copied.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) node: Option<String>,
    /// The last `--dns-delay` that a run was given.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) dns_delay: Option<Duration>,
}

/// A connection to a deleted pod's address hangs, whereas a Service without endpoints refuses it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum PodNames {
    /// Each name still has the address of its pod.
    Unpinned,
    /// Each name has the address of a Service, which selects the old pod and later its successor.
    Pinned,
}

/// How the votes move to the new servers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Method {
    /// One reconfiguration replaces all voters.
    #[default]
    Swap,
    /// The member list is static, and a new server takes the id of each old one in turn.
    Seats,
    /// The only server stops, and a new one starts with a copy of its disk.
    Copy,
}

/// The phases, in order. A method skips those that it does not need.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Phase {
    Undoing,
    /// No client and no vote depends on the new servers.
    #[default]
    Joining,
    /// The point of no return has passed.
    Detaching,
    MovingVotes,
    /// All names lead to the new servers.
    StoppingSource,
    EnablingReconfig,
    /// Servers 1 to N replace the servers with other ids.
    Resizing,
    /// The servers still accept SASL from each other, but no longer use it.
    DroppingQuorumSasl,
    /// The servers get the ordinary pod template.
    Finishing,
    Done,
}

impl Adoption {
    /// Returns the TLS stage to which the new servers go once the old ones have left.
    pub(crate) fn tls_goal(&self) -> TlsStage {
        TlsStage {
            clients: if self.enables_tls {
                ClientTls::Both
            } else {
                ClientTls::Off
            },
            quorum: QuorumTls::Required,
        }
    }

    pub(crate) fn is_in_progress(&self) -> bool {
        self.phase != Phase::Done
    }

    pub(crate) fn can_undo(&self) -> bool {
        self.phase <= Phase::Joining
    }

    /// Whether the source is still as the preflight found it.
    pub(crate) fn is_source_untouched(&self) -> bool {
        self.can_undo() && self.stopped.is_empty() && !self.has_pinned_names()
    }

    /// Returns the record to enforce when `servers` stop. A closed voter that is not among them keeps running.
    pub(crate) fn stopping(&self, servers: &BTreeSet<u8>) -> Self {
        let mut record = self.clone();
        if self.method == Method::Seats {
            record.stopped = &self.seats | servers;
        }
        record
    }

    pub(crate) fn has_pinned_names(&self) -> bool {
        self.pod_names == Some(PodNames::Pinned)
    }

    /// Whether a server of the source may still be running.
    pub(crate) fn involves_source(&self) -> bool {
        self.phase <= Phase::StoppingSource
    }

    /// Whether all of the source's names lead to the new servers' client port, and to no other.
    pub(crate) fn has_moved_names(&self) -> bool {
        Phase::StoppingSource <= self.phase || self.method == Method::Copy && !self.can_undo()
    }

    /// Returns the old servers that share the client Services with the new ones while the first seats
    /// are handed over. They are the last to stop, so no Service leads to a pod that is about to vanish.
    pub(crate) fn old_client_backends(&self) -> BTreeSet<u8> {
        if (self.method, self.phase, self.clients_moved)
            != (Method::Seats, Phase::MovingVotes, false)
        {
            return BTreeSet::new();
        }
        let mut servers: Vec<(i64, u8)> = self
            .source
            .servers
            .iter()
            .map(|(id, it)| (it.index, *id))
            .collect();
        servers.sort_unstable();
        servers
            .iter()
            .take(servers.len().div_ceil(2))
            .map(|(_, id)| *id)
            .collect()
    }

    /// Returns the new servers that this phase starts and keeps running.
    pub(crate) fn servers(&self, final_ids: &BTreeSet<u8>) -> BTreeSet<u8> {
        match self.phase {
            Phase::EnablingReconfig => self.seats.clone(),
            _ if self.involves_source() => &self.temporary | &self.seats,
            _ => final_ids.clone(),
        }
    }

    /// Returns the command that continues the adoption into ensemble `name`.
    pub(crate) fn command(&self, name: &EnsembleName) -> Suggestion {
        command!("kubectl zk adopt {} --name {}", self.source.name, name)
            .arg_if(self.phase == Phase::Undoing, "--undo")
    }
}

/// Formats ids as `server 1` or `servers 0, 1 and 2`.
pub(crate) fn describe_ids(ids: &BTreeSet<u8>) -> String {
    formatting::servers(ids.iter().copied().map(ServerId::any))
}

#[cfg(test)]
pub(crate) mod tests;
