//! The planners' output: steps to perform and reasons to wait. Holds the words in which a plan and
//! `--dry-run` show each step, and decides which steps are destructive.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fmt;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::ObjectRef;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::format_member_counts;
use crate::ensemble::formatting::join;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::roles::Roles;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::quorum::Unverified;
use crate::plan::refusal::Refusal;

/// A planner's decision, made from a fresh observation after each step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Next {
    /// Perform this step.
    Do(Step),
    /// Wait and observe again.
    Wait(Reason),
    /// Stop, because the change is unsafe or impossible.
    Refuse(Refusal),
    /// The goal is reached.
    Done,
}

/// A single, fully specified action on the ensemble.
#[derive(Clone, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[serde(tag = "action", rename_all = "camelCase")]
#[schemars(inline)]
pub(crate) enum Step {
    /// Create the seal, which records that bootstrap has completed, and mark the disks.
    Seal,
    /// Store the desired size in the ensemble's ConfigMap.
    #[serde(rename_all = "camelCase")]
    Intend {
        /// The desired number of voters.
        voters: usize,
        /// The desired number of observers.
        observers: usize,
    },
    /// Set the disruption budget to keep all but one server available.
    Budget {
        /// The total number of servers.
        servers: usize,
    },
    /// Create the Services and StatefulSets of joining servers.
    Start {
        /// The servers to start.
        servers: BTreeSet<ServerId>,
    },
    /// Change the member list, unless it was modified concurrently.
    Reconfigure {
        /// The servers that join or change role, by id.
        #[schemars(with = "BTreeMap<String, Role>", extend("propertyNames" = {"pattern": "^[1-9][0-9]*$"}))]
        join: Roles,
        /// The servers that leave.
        leave: BTreeSet<ServerId>,
        /// The expected version of the member list.
        #[serde(skip)]
        version: u64,
        /// The server to send the request to.
        #[serde(skip)]
        via: ServerId,
    },
    /// Resubmit a server's member list entry with its Service's address.
    Restate {
        /// The server whose entry is resubmitted.
        server: ServerId,
        /// The expected version of the member list.
        #[serde(skip)]
        version: u64,
        /// The server to send the request to.
        #[serde(skip)]
        via: ServerId,
    },
    /// Commit a write under the new member list, to ensure that the list is in effect.
    Barrier {
        /// The server to send the request to.
        #[serde(skip)]
        via: ServerId,
    },
    /// Record that servers are leaving permanently, then delete their StatefulSets.
    Stop {
        /// The servers to stop.
        servers: BTreeSet<ServerId>,
    },
    /// Scale the servers' StatefulSets to 0, which keeps their disks.
    Suspend {
        /// The servers to stop.
        servers: BTreeSet<ServerId>,
    },
    /// Scale the StatefulSets of stopped servers to 1.
    Resume {
        /// The servers to start.
        servers: BTreeSet<ServerId>,
    },
    /// Mark pod templates with the annotation of `kubectl rollout restart`. No pod is restarted
    /// yet.
    Mark {
        /// The servers to mark.
        servers: BTreeSet<ServerId>,
    },
    /// Remove a server's pod, so that its StatefulSet recreates it from the latest template.
    Restart {
        /// The server to restart.
        server: ServerId,
        /// Whether the server is serving. If so, its pod is evicted, which honours the disruption
        /// budget.
        serves: bool,
        /// Whether the server is the leader.
        leads: bool,
    },
    /// Store the new desired state, and save the previous one.
    #[serde(rename = "wish")]
    WriteIntent {
        /// The changes, one line per field: `image: zookeeper:3.9.4 -> zookeeper:3.9.5`.
        changes: Vec<String>,
        /// The new desired state.
        #[serde(skip)]
        desired: Box<Ensemble>,
    },
    /// Update objects to the desired state, without restarting pods.
    Apply {
        /// The objects, in the format of `-o name`.
        objects: Vec<String>,
        /// The servers whose pods become outdated.
        servers: BTreeSet<ServerId>,
        /// The servers whose pods become up to date again.
        #[serde(skip)]
        same: BTreeSet<ServerId>,
    },
    /// Expand disks.
    Grow {
        /// The servers whose disks are expanded.
        servers: BTreeSet<ServerId>,
        /// The new size.
        size: String,
    },
    /// Delete a server's disk, with all its data, and its pod. The server returns with an empty
    /// disk and syncs from the others.
    Empty {
        /// The server to replace.
        server: ServerId,
        /// Whether the pod is force-deleted because its node is unresponsive.
        force: bool,
    },
    /// Delete the Services of removed servers, and their disks if requested.
    Remove {
        /// The servers whose Services are deleted.
        services: BTreeSet<ServerId>,
        /// The servers whose disks are deleted.
        disks: BTreeSet<ServerId>,
    },
}

/// A reason to wait.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Reason {
    /// The quorum is not verified.
    #[error("{0}")]
    Quorum(Unverified),
    /// A remaining member is not in sync under the committed member list.
    #[error("server {0} is not in sync under the ensemble's member list{because}", because = because(.1.as_ref()))]
    Unsynced(ServerId, Option<String>),
    /// A joining server is not in sync with the leader yet.
    #[error("server {0} is not in sync with the leader yet{because}", because = because(.1.as_ref()))]
    Joining(ServerId, Option<String>),
    /// The leader counts fewer synced non-voting followers than there are joining servers.
    #[error("the leader has {synced} of {wanted} joining servers in sync")]
    Uncounted {
        /// The number of non-voting followers in sync.
        synced: u64,
        /// The number of joining servers.
        wanted: u64,
    },
    /// Leaving servers need time to persist the new member list.
    #[error("giving the servers a few seconds to write the new member list to disk")]
    Guard,
    /// The StatefulSet controller has not observed a server's latest template yet.
    #[error("the StatefulSet controller has not seen the newest template of server {0} yet")]
    Template(ServerId),
    /// A server's pod is not ready yet, so the disruption budget would block the next eviction.
    #[error("server {0} is serving, but Kubernetes does not report it ready yet")]
    Unready(ServerId),
    /// The first server with new settings has not been in sync for long enough.
    #[error("seeing whether server {0} stays in sync with the new settings")]
    Trial(ServerId),
    /// The leader reports this many pending syncs.
    #[error("the leader is bringing {0} more into sync")]
    Pending(u64),
    /// These servers' pods are terminating.
    #[error("{}", crate::plan::refusal::pods_stopping(.0))]
    Ending(BTreeSet<ServerId>),
}

impl Reason {
    /// Whether the wait is for this server in particular.
    pub(crate) fn concerns(&self, server: ServerId) -> bool {
        match self {
            Self::Unsynced(id, _)
            | Self::Joining(id, _)
            | Self::Unready(id)
            | Self::Quorum(Unverified::Missing(id)) => *id == server,
            Self::Ending(ids) => ids.contains(&server),
            _ => false,
        }
    }

    /// Returns whether the end of the wait is visible in a pod or a probe response.
    pub(crate) fn shows_in_pods(&self) -> bool {
        !matches!(self, Self::Template(_))
    }

    /// Returns whether the wait may end at any moment, seconds before the pod shows it: a joining
    /// server is running and syncing.
    pub(crate) fn may_end_soon(&self, seen: &Observed) -> bool {
        let runs = |id| seen.members.get(id).is_some_and(Member::is_about_to_serve);
        matches!(self, Self::Joining(id, _) if runs(id))
    }
}

fn because(why: Option<&String>) -> String {
    why.map(|why| format!(": {why}")).unwrap_or_default()
}

impl Step {
    /// Returns whether the step takes effect at once, with no further work by a controller or
    /// server.
    pub(crate) fn is_immediate(&self) -> bool {
        match self {
            // Adding voters causes no leader handover.
            Self::Reconfigure { join, leave, .. } => {
                leave.is_empty() && join.values().all(|role| *role == Role::Participant)
            }
            Self::Seal
            | Self::Intend { .. }
            | Self::Budget { .. }
            | Self::Barrier { .. }
            | Self::WriteIntent { .. } => true,
            _ => false,
        }
    }

    /// Returns the objects that the step deletes, in the format of `-o name`. A restart's pod does
    /// not count.
    pub(crate) fn deleted_objects(&self, seen: &Observed) -> Vec<String> {
        let name = &seen.name;
        let claim = |id: &ServerId| format!("persistentvolumeclaim/{}", name.claim(*id));
        match self {
            Self::Empty { server, .. } => {
                let has_disk = !seen.ensemble().is_some_and(Ensemble::is_ephemeral);
                let disk = has_disk.then(|| claim(server)).into_iter();
                disk.chain([format!("pod/{}", name.pod(*server))]).collect()
            }
            Self::Stop { servers } => {
                let sets = servers.iter().map(|id| name.stateful_set(*id));
                sets.map(|it| format!("statefulset.apps/{it}")).collect()
            }
            Self::Remove { services, disks } => {
                let both = |id: &ServerId| [name.peer_service(*id), name.election_service(*id)];
                let services = services
                    .iter()
                    .flat_map(both)
                    .map(|it| format!("service/{it}"));
                services.chain(disks.iter().map(claim)).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Describes the step in a plan that the user is to confirm.
    pub(crate) fn describe(&self, seen: &Observed) -> String {
        with_deleted_objects(&self.to_string(), &self.deleted_objects(seen))
    }

    /// Returns whether the step removes votes or data, and so needs confirmation.
    pub(crate) fn is_destructive(&self, seen: &Observed) -> bool {
        let votes = |id: &ServerId| {
            let config = seen.committed();
            config.is_some_and(|config| config.voters().any(|(voter, _)| voter == *id))
        };
        match self {
            Self::Reconfigure { join, leave, .. } => {
                let demoted = join.iter().filter(|(_, role)| **role == Role::Observer);
                let demoted = demoted.map(|(id, _)| id);
                leave.iter().chain(demoted).any(votes)
            }
            Self::Remove { disks, .. } => !disks.is_empty(),
            Self::Empty { .. } => true,
            _ => false,
        }
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let named = |ids: &BTreeSet<ServerId>| servers(ids.iter().copied());
        match self {
            Self::Seal => f.write_str("create the seal"),
            Self::Intend { voters, observers } => {
                write!(
                    f,
                    "set the goal: {}",
                    format_member_counts(*voters, *observers)
                )
            }
            Self::Budget { servers } => {
                let kept = servers.saturating_sub(1);
                write!(
                    f,
                    "set the disruption budget: {kept} of {servers} servers must be there"
                )
            }
            Self::Start { servers: ids } => write!(f, "start {} without a vote", named(ids)),
            Self::Reconfigure { join, leave, .. } => f.write_str(&changes(join, leave)),
            Self::Restate { server, .. } => {
                write!(
                    f,
                    "reconfigure: list server {server} with the address of its Service"
                )
            }
            Self::Barrier { .. } => f.write_str("check that the servers accept writes"),
            Self::Stop { servers: ids } => write!(f, "stop {}", named(ids)),
            Self::Suspend { servers: ids } => write!(f, "stop {}, and keep the data", named(ids)),
            Self::Resume { servers: ids } => write!(f, "start {}", named(ids)),
            Self::Mark { servers: ids } => write!(f, "mark {} for a restart", named(ids)),
            Self::Restart {
                server,
                serves,
                leads,
            } => f.write_str(&restarted(*server, *serves, *leads)),
            Self::WriteIntent { changes, .. } => {
                write!(f, "save the settings: {}", changes.join(", "))
            }
            Self::Apply { objects, .. } => write!(f, "apply {}", applied(objects)),
            Self::Grow { servers: ids, size } => {
                let noun = if ids.len() == 1 { "disk" } else { "disks" };
                write!(f, "grow the {noun} of {} to {size}", named(ids))
            }
            Self::Empty { server, force } => {
                let how = if *force {
                    ", without waiting for its node"
                } else {
                    ""
                };
                write!(f, "delete the disk and the pod of server {server}{how}")
            }
            Self::Remove { services, disks } => f.write_str(&removals(services, disks)),
        }
    }
}

/// `stop server 4 (deletes statefulset.apps/zk-server-4)`
pub(crate) fn with_deleted_objects(step: &str, objects: &[String]) -> String {
    if objects.is_empty() {
        step.to_owned()
    } else {
        format!("{step} (deletes {})", objects.join(", "))
    }
}

/// Lists up to three objects by name, and more as counts per kind.
fn applied(objects: &[String]) -> String {
    if objects.len() <= 3 {
        return objects.join(", ");
    }
    let kinds = objects
        .iter()
        .map(|it| ObjectRef::parse(it).map_or(it.as_str(), |object| object.kind));
    let mut counts: Vec<(&str, usize)> = Vec::new();
    for kind in kinds {
        match counts.iter_mut().find(|(counted, _)| *counted == kind) {
            Some((_, count)) => *count += 1,
            None => counts.push((kind, 1)),
        }
    }
    let counts = counts.iter().map(|&(kind, count)| {
        let kind = kind.split('.').next().unwrap_or(kind);
        crate::ensemble::formatting::count(count, kind)
    });
    counts.collect::<Vec<_>>().join(", ")
}

fn restarted(id: ServerId, serves: bool, leads: bool) -> String {
    match (serves, leads) {
        (false, _) => format!("restart server {id}, which is not serving"),
        (true, true) => format!("restart server {id}, the leader"),
        (true, false) => format!("restart server {id}"),
    }
}

/// `reconfigure: servers 4 and 5 vote, server 3 leaves`
fn changes(join: &Roles, leave: &BTreeSet<ServerId>) -> String {
    if join.is_empty() && leave.is_empty() {
        return "reconfigure: list every server with its client address".to_owned();
    }
    let with = |wanted: Role| -> Vec<ServerId> {
        let ids = join.iter().filter(|(_, role)| **role == wanted);
        ids.map(|(id, _)| *id).collect()
    };
    let clause = |ids: Vec<ServerId>, [one, many]: [&str; 2]| {
        let verb = if ids.len() == 1 { one } else { many };
        (!ids.is_empty()).then(|| format!("{} {verb}", servers(ids.into_iter())))
    };
    let clauses = [
        clause(with(Role::Participant), ["votes", "vote"]),
        clause(with(Role::Observer), ["observes", "observe"]),
        clause(leave.iter().copied().collect(), ["leaves", "leave"]),
    ];
    let clauses: Vec<String> = clauses.into_iter().flatten().collect();
    format!("reconfigure: {}", clauses.join(", "))
}

fn removals(services: &BTreeSet<ServerId>, disks: &BTreeSet<ServerId>) -> String {
    let part = |noun: &str, ids: &BTreeSet<ServerId>| {
        (!ids.is_empty()).then(|| format!("{noun} {}", join(ids.iter().copied())))
    };
    let parts = [
        part("the Services of", services),
        part("the disks of", disks),
    ];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    if parts.is_empty() {
        "clear the record of the removed servers".to_owned()
    } else {
        format!("remove {}", parts.join(" and "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(numbers: &[u8]) -> BTreeSet<ServerId> {
        let id = |number: &u8| ServerId::try_from(*number).unwrap();
        numbers.iter().map(id).collect()
    }

    #[test]
    fn steps_as_people_read_them() {
        let [third] = [3].map(|id| ServerId::try_from(id).unwrap());
        let join = [(third, Role::Observer)].into();
        let step = |join, leave| Step::Reconfigure {
            join,
            leave,
            version: 1,
            via: third,
        };
        let told = [
            (
                step(join, ids(&[4, 5])),
                "reconfigure: server 3 observes, servers 4 and 5 leave",
            ),
            (
                Step::Budget { servers: 5 },
                "set the disruption budget: 4 of 5 servers must be there",
            ),
            (
                Step::Intend {
                    voters: 5,
                    observers: 0,
                },
                "set the goal: 5 voters",
            ),
            (
                Step::Mark {
                    servers: ids(&[1, 2]),
                },
                "mark servers 1 and 2 for a restart",
            ),
            (
                Step::Restart {
                    server: third,
                    serves: true,
                    leads: true,
                },
                "restart server 3, the leader",
            ),
            (
                Step::Empty {
                    server: third,
                    force: true,
                },
                "delete the disk and the pod of server 3, without waiting for its node",
            ),
            (
                Step::Start { servers: ids(&[4]) },
                "start server 4 without a vote",
            ),
            (
                Step::Remove {
                    services: ids(&[4, 5]),
                    disks: ids(&[4]),
                },
                "remove the Services of 4 and 5 and the disks of 4",
            ),
        ];
        for (step, text) in told {
            assert_eq!(step.to_string(), text);
        }
    }
}
