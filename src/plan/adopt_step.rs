//! The steps of `adopt`, the words that describe them to users, and the change that each makes to
//! the record of the adoption.

use std::collections::BTreeSet;
use std::fmt;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::FIRST_TEMPORARY_ID;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::adoption::PodNames;
use crate::ensemble::adoption::describe_ids;

/// A step of `adopt`.
#[derive(Clone, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[serde(tag = "action", rename_all = "camelCase")]
#[schemars(inline)]
pub(crate) enum AdoptStep {
    /// Start temporary servers that follow the source without a vote.
    Join {
        /// The temporary servers.
        servers: BTreeSet<u8>,
    },
    /// Start a temporary server with a copy of the stopped source's disk.
    CopyDisk,
    /// Test that the cluster's DNS can lead the source's pod names to other servers.
    TestDns,
    /// Pull the new image on the node of a single server, while that server still runs.
    PullImage,
    /// Lead the source's pod names to Services that select those pods.
    PinNames,
    /// Take an exact backup from a temporary server.
    BackUpSource,
    /// Record that the adoption can no longer be undone.
    Commit,
    /// Remove the source's workloads, Services and claims from their Helm release or owner.
    Detach,
    /// Make the source's client Services select the new servers.
    MoveClients,
    /// Replace all members with the temporary servers, in one reconfiguration.
    Swap {
        /// The members that leave.
        leave: BTreeSet<u8>,
        /// The version that the member list must have.
        #[serde(skip)]
        version: u64,
    },
    /// Let the source's pods start again after a swap that did not take place.
    UngateSource,
    /// Make the Services of servers that are about to stop refuse new clients.
    CloseSource {
        /// The source's servers.
        servers: BTreeSet<u8>,
    },
    /// Stop servers of the source, and keep them from starting again.
    StopSource {
        /// The source's servers.
        servers: BTreeSet<u8>,
    },
    /// Start a new server with the id and the DNS name of a stopped one.
    TakeSeat {
        /// The server id.
        server: u8,
    },
    /// Lead all of the source's names to the new servers' client port.
    MoveNames,
    /// Remove the temporary observer, and allow reconfiguration from each server's next start.
    EnableReconfig,
    /// Start the missing servers of the ids 1 to N.
    StartFinalServers,
    /// Give those servers the votes, and remove all others with their disks.
    Resize,
    /// Stop using SASL between the servers from each server's next start.
    DropQuorumSasl,
    /// Give the servers the pod template of an ensemble that the plugin created.
    UseFinalTemplate,
    /// Restart a new server.
    RestartServer {
        /// The server id.
        server: u8,
    },
    /// Delete the objects that only the adoption needed, and mark the disks.
    Finish,
    /// Turn TLS on, as `update --tls` does.
    EnableTls,
    /// Start the stopped source again, for `--undo`.
    RestartSource,
    /// Delete the new ensemble and its disks, for `--undo`.
    DeleteNewEnsemble,
    /// Lead the source's pod name to its pod again, for `--undo`.
    UnpinNames,
}

impl AdoptStep {
    /// Returns the record after this step.
    pub(crate) fn advance(&self, adoption: &Adoption) -> Adoption {
        let mut next = adoption.clone();
        match self {
            Self::Join { servers } => next.temporary.clone_from(servers),
            Self::CopyDisk => next.temporary = [FIRST_TEMPORARY_ID].into(),
            Self::Commit => next.phase = Phase::Detaching,
            Self::Detach if next.method == Method::Copy => next.phase = Phase::StoppingSource,
            Self::Detach => next.phase = Phase::MovingVotes,
            Self::MoveClients => next.clients_moved = true,
            Self::PinNames => next.pod_names = Some(PodNames::Pinned),
            Self::CloseSource { servers } | Self::StopSource { servers } => {
                next.stopped.extend(servers);
            }
            Self::TakeSeat { server } => next.seats.extend([server]),
            Self::MoveNames => next.phase = Phase::StoppingSource,
            Self::EnableReconfig => next.phase = Phase::EnablingReconfig,
            Self::StartFinalServers => next.phase = Phase::Resizing,
            Self::DropQuorumSasl => next.phase = Phase::DroppingQuorumSasl,
            Self::UseFinalTemplate => next.phase = Phase::Finishing,
            Self::Finish => {
                next.phase = Phase::Done;
                next.pod_names = None;
            }
            Self::TestDns
            | Self::PullImage
            | Self::UnpinNames
            | Self::BackUpSource
            | Self::UngateSource
            | Self::Swap { .. }
            | Self::Resize
            | Self::RestartServer { .. }
            | Self::EnableTls
            | Self::RestartSource
            | Self::DeleteNewEnsemble => {}
        }
        next
    }

    /// Whether the step changes a DNS record or the endpoints of a Service.
    pub(crate) fn changes_routing(&self) -> bool {
        matches!(
            self,
            Self::Detach
                | Self::PinNames
                | Self::CloseSource { .. }
                | Self::MoveClients
                | Self::TakeSeat { .. }
                | Self::MoveNames
        )
    }
}

impl fmt::Display for AdoptStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Join { servers } => write!(
                f,
                "start temporary {} without a vote",
                describe_ids(servers)
            ),
            Self::CopyDisk => write!(
                f,
                "start temporary server {FIRST_TEMPORARY_ID} with a copy of the old server's disk"
            ),
            Self::TestDns => {
                f.write_str("test that DNS can lead the old pods' names to other servers")
            }
            Self::PullImage => f.write_str("pull the new image on the old server's node"),
            Self::PinNames => {
                f.write_str("give the old pods' names addresses that outlast the pods")
            }
            Self::UnpinNames => {
                f.write_str("lead the old pod's name to that pod again, and wait for --dns-delay")
            }
            Self::CloseSource { servers } => {
                write!(f, "close old {} to new clients", describe_ids(servers))
            }
            Self::BackUpSource => f.write_str("take a backup"),
            Self::Commit => {
                f.write_str("pass the point of no return: from here on, --undo is refused")
            }
            Self::Detach => {
                f.write_str("detach the old workloads, Services and disks from their tool")
            }
            Self::MoveClients => f.write_str("lead the old client Services to the new servers"),
            Self::Swap { leave, .. } => write!(
                f,
                "reconfigure: the temporary servers replace old {}",
                describe_ids(leave)
            ),
            Self::StopSource { servers } => write!(f, "stop old {}", describe_ids(servers)),
            Self::TakeSeat { server } => {
                write!(f, "start new server {server} under the old server's name")
            }
            Self::MoveNames => f.write_str("lead all old names to the new servers' client port"),
            Self::EnableReconfig => {
                f.write_str("remove the temporary server, and enable reconfiguration")
            }
            Self::StartFinalServers => f.write_str("start the remaining servers without a vote"),
            Self::UngateSource => f.write_str("let the old pods start again"),
            Self::Resize => f.write_str("scale to the final member list"),
            Self::DropQuorumSasl => f.write_str("stop using SASL between the servers"),
            Self::UseFinalTemplate => f.write_str("apply the final pod template"),
            Self::RestartServer { server } => write!(f, "restart new server {server}"),
            Self::Finish => f.write_str("delete the temporary objects"),
            Self::EnableTls => f.write_str("turn TLS on, in three rolling restarts"),
            Self::RestartSource => f.write_str("start the old server again"),
            Self::DeleteNewEnsemble => f.write_str("delete the new servers and their disks"),
        }
    }
}
