//! The adoption planner: moves the votes and the clients of another tool's ensemble to new servers.
//! It holds the lag limit of a server in sync, and the delays for endpoint and selector changes.
//!
//! No voter stops and no vote moves unless every voter is in sync. An id or a disk goes to a new
//! server only after the old server's pod is gone and cannot come back.

pub(crate) mod advice;
pub(crate) mod briefing;
pub(crate) mod inspection;
pub(crate) mod namespace_objects;
pub(crate) mod naming;
pub(crate) mod obstacles;
pub(crate) mod resumption;
pub(crate) mod simulate;
pub(crate) mod source_defaults;
pub(crate) mod source_logins;
pub(crate) mod source_record;

use std::collections::BTreeSet;
use std::time::Duration;

use crate::ensemble::Membership;
use crate::ensemble::Mode;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::FIRST_TEMPORARY_ID;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::adoption::PodNames;
use crate::ensemble::adoption::describe_ids;
use crate::ensemble::adoption::observed::AdoptionState;
use crate::ensemble::adoption::observed::NewServer;
use crate::ensemble::adoption::observed::OldPod;
use crate::ensemble::adoption::observed::OldServer;
use crate::ensemble::adoption::observed::Serving;
use crate::ensemble::adoption::source::SourceService;
use crate::ensemble::zxid;
use crate::plan::adopt_step::AdoptStep;

/// The number of transactions by which a server in sync may trail its leader. The servers are not
/// probed at the same instant.
const MAX_LAG: u64 = 10_000;

/// The time allowed for kube-proxy and load balancers to remove an endpoint.
const ENDPOINT_DELAY: Duration = Duration::from_secs(10);

/// The time allowed for a changed selector to take effect. It is short, because a closed server's
/// Services refuse new clients meanwhile.
pub(crate) const SELECTOR_DELAY: Duration = Duration::from_secs(2);

/// What a run of `adopt` is asked to do.
#[derive(Clone, Debug)]
pub(crate) struct AdoptGoal {
    /// The ids of the final servers, including observers.
    pub(crate) final_ids: BTreeSet<u8>,
    /// The number of final voters.
    pub(crate) voters: u8,
    /// Whether to stop before the point of no return.
    pub(crate) observe_only: bool,
    pub(crate) backs_up: bool,
    /// The time for which clients and servers may still use a name's previous address.
    pub(crate) dns_delay: Duration,
}

/// What the current run has done. A new run repeats these checks and waits.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct AdoptRun {
    pub(crate) steps: Vec<AdoptStep>,
    /// The time since the run began or last changed the routing.
    pub(crate) routing_age: Duration,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum AdoptNext {
    Do(AdoptStep),
    Wait(String),
    /// This new server cannot start.
    Stuck(u8),
    Refuse(String),
    Done,
}

/// Ends the planning early unless a condition holds.
type Gate = Result<(), AdoptNext>;

struct Planner<'a> {
    goal: &'a AdoptGoal,
    adoption: &'a Adoption,
    state: &'a AdoptionState,
    run: &'a AdoptRun,
}

/// Decides the next step. The objects must already match the record.
pub(crate) fn next(
    goal: &AdoptGoal,
    adoption: &Adoption,
    state: &AdoptionState,
    run: &AdoptRun,
) -> AdoptNext {
    Planner {
        goal,
        adoption,
        state,
        run,
    }
    .step()
    .map_or_else(|other| other, AdoptNext::Do)
}

/// Returns the ids of the temporary servers. After a swap they are the only voters, so there are
/// enough of them to keep the fault tolerance of both ensembles.
pub(crate) fn temporary_ids(adoption: &Adoption, voters: u8) -> BTreeSet<u8> {
    let count = match adoption.method {
        Method::Swap => adoption.source.voters().len().max(voters.into()),
        Method::Seats | Method::Copy => 1,
    };
    (FIRST_TEMPORARY_ID..100).take(count).collect()
}

fn wait_unless(holds: bool, reason: impl FnOnce() -> String) -> Gate {
    if holds {
        Ok(())
    } else {
        Err(AdoptNext::Wait(reason()))
    }
}

fn first(step: AdoptStep, is_needed: bool) -> Gate {
    if is_needed {
        Err(AdoptNext::Do(step))
    } else {
        Ok(())
    }
}

impl Planner<'_> {
    fn step(&self) -> Result<AdoptStep, AdoptNext> {
        let adoption = self.adoption;
        if adoption.phase != Phase::Undoing {
            self.stopped_servers_are_gone()?;
            self.no_server_is_stuck()?;
        }
        match (adoption.phase, adoption.method) {
            (Phase::Undoing, _) => {
                Err(AdoptNext::Refuse("the adoption is being undone".to_owned()))
            }
            (Phase::Joining, Method::Copy) => self.copy_disk(),
            (Phase::Joining, _) => self.join(),
            (Phase::Detaching, _) => Ok(AdoptStep::Detach),
            (Phase::MovingVotes, Method::Seats) => self.take_seats(),
            (Phase::MovingVotes, _) => self.swap(),
            (Phase::StoppingSource, Method::Seats) => self
                .voters_are_in_sync()
                .map(|()| AdoptStep::EnableReconfig),
            (Phase::StoppingSource, _) => self.stop_source(),
            (Phase::EnablingReconfig, _) => {
                self.pods_are_current()?;
                if !adoption.seats.is_subset(&self.goal.final_ids) {
                    self.routing_has_spread()?;
                }
                let is_final = adoption.seats == self.goal.final_ids
                    && adoption.seats.len() == usize::from(self.goal.voters);
                Ok(if is_final {
                    self.after_resize()
                } else {
                    AdoptStep::StartFinalServers
                })
            }
            (Phase::Resizing, _) => self
                .once(AdoptStep::Resize, true)
                .map(|()| self.after_resize()),
            (Phase::DroppingQuorumSasl, _) => self
                .pods_are_current()
                .map(|()| AdoptStep::UseFinalTemplate),
            (Phase::Finishing, _) => self.pods_are_current().map(|()| AdoptStep::Finish),
            (Phase::Done, _) => Err(AdoptNext::Done),
        }
    }

    fn join(&self) -> Result<AdoptStep, AdoptNext> {
        let servers = temporary_ids(self.adoption, self.goal.voters);
        first(
            AdoptStep::Join { servers },
            self.adoption.temporary.is_empty(),
        )?;
        self.pods_are_current()?;
        self.test_dns()?;
        self.once(AdoptStep::BackUpSource, self.goal.backs_up)?;
        if self.goal.observe_only {
            Err(AdoptNext::Done)
        } else {
            Ok(AdoptStep::Commit)
        }
    }

    fn copy_disk(&self) -> Result<AdoptStep, AdoptNext> {
        if self.adoption.stopped.is_empty() {
            self.voters_are_in_sync()?;
            self.test_dns()?;
            self.once(AdoptStep::PullImage, true)?;
            self.pin_names()?;
            if self.adoption.has_pinned_names() {
                self.routing_has_spread()?;
            }
            return Ok(AdoptStep::CloseSource {
                servers: self.adoption.source.ids(),
            });
        }
        first(AdoptStep::CopyDisk, self.adoption.temporary.is_empty())?;
        self.voters_are_in_sync().map(|()| AdoptStep::Commit)
    }

    fn swap(&self) -> Result<AdoptStep, AdoptNext> {
        // An attempt that failed has left the gate on, so a deleted old pod cannot return.
        let is_held_back = self.state.holds_back_old_pod();
        first(
            AdoptStep::UngateSource,
            is_held_back && self.has_certainly_not_swapped(),
        )?;
        wait_unless(!is_held_back || self.newest_member_list().is_some(), || {
            "no new server serves, and a scheduling gate holds back old pods; if the new \
             servers run but elect no leader, create another ensemble from the backup"
                .to_owned()
        })?;
        self.servers_are_in_sync()?;
        if self.has_swapped() {
            return Ok(AdoptStep::MoveNames);
        }
        let list = self.newest_member_list();
        let leave: BTreeSet<u8> = list
            .iter()
            .flat_map(|it| it.servers.keys())
            .map(|it| it.get())
            .collect();
        let voters = self.adoption.source.voters();
        let version = list
            .and_then(|it| it.version)
            .filter(|_| voters.is_subset(&leave) && leave.is_subset(&self.adoption.source.ids()));
        let Some(version) = version else {
            return Err(AdoptNext::Refuse(format!(
                "its member list was changed, and must have {} again",
                describe_ids(&voters)
            )));
        };
        // An old server that has left the member list may fail its readiness probe.
        self.move_clients(true)?;
        Ok(AdoptStep::Swap { leave, version })
    }

    fn take_seats(&self) -> Result<AdoptStep, AdoptNext> {
        let Adoption {
            source,
            stopped,
            seats,
            ..
        } = self.adoption;
        if let Some(&server) = stopped.difference(seats).next() {
            return Ok(AdoptStep::TakeSeat { server });
        }
        self.voters_are_in_sync()?;
        let remaining = source.servers.iter().filter(|(id, _)| !seats.contains(id));
        // A StatefulSet can give up only its highest ordinal.
        let Some((&id, _)) = remaining.clone().max_by_key(|(id, it)| (it.index, **id)) else {
            return Ok(AdoptStep::MoveNames);
        };
        self.servers_are_in_sync()?;
        self.pin_names()?;
        // Clients use the side that has more servers after the next stop.
        self.move_clients(remaining.count() <= seats.len() + 1)?;
        wait_unless(
            !self.state.old.values().any(|it| it.has_stale_revision),
            || "the old StatefulSet has not finished its rollout".to_owned(),
        )?;
        // Pinned names change their address before the first seat, and others with each seat.
        if self.adoption.has_pinned_names() == seats.is_empty() {
            self.routing_has_spread()?;
        }
        wait_unless(
            ENDPOINT_DELAY.min(self.goal.dns_delay) <= self.run.routing_age,
            || format!("old server {id} is leaving the client Services"),
        )?;
        Ok(AdoptStep::CloseSource {
            servers: [id].into(),
        })
    }

    fn stop_source(&self) -> Result<AdoptStep, AdoptNext> {
        self.servers_are_in_sync()?;
        let servers = &self.adoption.source.ids() - &self.adoption.stopped;
        if servers.is_empty() {
            return Ok(AdoptStep::StartFinalServers);
        }
        self.routing_has_spread()
            .map(|()| AdoptStep::StopSource { servers })
    }

    fn after_resize(&self) -> AdoptStep {
        if self.adoption.quorum_sasl {
            AdoptStep::DropQuorumSasl
        } else {
            AdoptStep::UseFinalTemplate
        }
    }

    fn once(&self, step: AdoptStep, is_wanted: bool) -> Gate {
        let is_needed = is_wanted && !self.run.steps.contains(&step);
        first(step, is_needed)
    }

    fn test_dns(&self) -> Gate {
        self.once(
            AdoptStep::TestDns,
            self.adoption.source.headless_service().is_some(),
        )
    }

    fn pin_names(&self) -> Gate {
        first(
            AdoptStep::PinNames,
            self.adoption.pod_names == Some(PodNames::Unpinned),
        )
    }

    fn move_clients(&self, is_time: bool) -> Gate {
        let has_service = self
            .adoption
            .source
            .services
            .values()
            .any(SourceService::is_shared);
        first(
            AdoptStep::MoveClients,
            is_time && has_service && !self.adoption.clients_moved,
        )
    }

    fn routing_has_spread(&self) -> Gate {
        let delay = self.goal.dns_delay;
        wait_unless(delay <= self.run.routing_age, || {
            format!(
                "clients and servers may use cached addresses for {}s (--dns-delay)",
                delay.as_secs()
            )
        })
    }

    /// Stops an old server that was closed, or that something has started again.
    fn stopped_servers_are_gone(&self) -> Gate {
        let adoption = self.adoption;
        let matching = |is_it: fn(&OldServer) -> bool| -> BTreeSet<u8> {
            adoption
                .stopped
                .iter()
                .copied()
                .filter(|id| self.state.old.get(id).is_some_and(is_it))
                .collect()
        };
        let servers = matching(|it| !it.is_fenced || it.pod == OldPod::Present);
        if !servers.is_disjoint(&adoption.seats) {
            // A second server with a taken id must stop at once, but a closed voter can wait.
            let vacated =
                &(&adoption.stopped - &adoption.seats) - &matching(|it| it.serving.is_some());
            let servers = &(&servers & &adoption.seats) | &vacated;
            return Err(AdoptNext::Do(AdoptStep::StopSource { servers }));
        }
        if !servers.is_empty() {
            if matching(|it| it.pod == OldPod::Present) == servers {
                self.closed_servers_may_stop(&servers)?;
            }
            return Err(if adoption.can_undo() && !adoption.temporary.is_empty() {
                AdoptNext::Refuse(
                    "its server was started again, so the copy of its disk may be out of date"
                        .to_owned(),
                )
            } else {
                AdoptNext::Do(AdoptStep::StopSource { servers })
            });
        }
        let terminating = matching(|it| it.pod == OldPod::Terminating);
        wait_unless(terminating.is_empty(), || {
            format!("stopping old {}", describe_ids(&terminating))
        })
    }

    /// A closed server keeps its vote until it stops, so the other voters must be able to spare it.
    fn closed_servers_may_stop(&self, servers: &BTreeSet<u8>) -> Gate {
        let is_serving = servers.iter().all(|id| {
            self.state
                .old
                .get(id)
                .is_some_and(|it| it.serving.is_some())
        });
        match self.adoption.method {
            Method::Seats => {
                self.no_server_is_stuck()?;
                if is_serving {
                    self.voters_are_in_sync()?;
                }
                wait_unless(self.missing_voters() <= servers.len(), || {
                    "several voters are not serving".to_owned()
                })?;
            }
            Method::Copy if self.adoption.temporary.is_empty() => {}
            _ => return Ok(()),
        }
        wait_unless(SELECTOR_DELAY <= self.run.routing_age, || {
            format!("closing old {}", describe_ids(servers))
        })
    }

    fn missing_voters(&self) -> usize {
        self.voters().iter().filter(|(_, it)| it.is_none()).count()
    }

    /// A server that cannot start or cannot join gets another try if its template has changed.
    fn no_server_is_stuck(&self) -> Gate {
        let servers = self.servers();
        let missing_voters = self.missing_voters();
        for (&server, it) in &self.state.new {
            let is_joining = self.adoption.phase == Phase::Joining
                || self.adoption.phase == Phase::MovingVotes
                    && self.adoption.seats.contains(&server)
                    && missing_voters == 1;
            first(
                AdoptStep::RestartServer { server },
                is_joining && it.serving.is_none() && it.is_outdated == Some(true),
            )?;
        }
        let is_stuck = |(id, it): &(&u8, &NewServer)| {
            servers.contains(id) && it.is_stuck && it.serving.is_none()
        };
        match self
            .state
            .new
            .iter()
            .find(is_stuck)
            .filter(|_| self.adoption.is_in_progress())
        {
            Some((&server, it)) if it.is_outdated == Some(true) => {
                Err(AdoptNext::Do(AdoptStep::RestartServer { server }))
            }
            Some((&server, _)) => Err(AdoptNext::Stuck(server)),
            None => Ok(()),
        }
    }

    /// Restarts outdated servers one at a time, with the leader last.
    fn pods_are_current(&self) -> Gate {
        self.servers_are_in_sync()?;
        let servers = self.servers();
        for (id, server) in &self.state.new {
            wait_unless(servers.contains(id), || {
                format!("stopping temporary server {id}")
            })?;
            wait_unless(server.is_outdated.is_some(), || {
                format!("the StatefulSet of new server {id} is being updated")
            })?;
        }
        let outdated = self
            .state
            .new
            .iter()
            .filter(|(_, it)| it.is_outdated == Some(true));
        match outdated.min_by_key(|(_, it)| it.serving.is_some_and(|it| it.mode == Mode::Leader)) {
            Some((&server, _)) => Err(AdoptNext::Do(AdoptStep::RestartServer { server })),
            None => Ok(()),
        }
    }

    fn servers(&self) -> BTreeSet<u8> {
        self.adoption.servers(&self.goal.final_ids)
    }

    fn newest_member_list(&self) -> Option<&Membership> {
        self.state
            .new
            .values()
            .filter_map(|it| it.member_list.as_ref())
            .max_by_key(|it| it.version)
    }

    fn has_swapped(&self) -> bool {
        self.newest_member_list().is_some_and(|list| {
            list.voters()
                .map(|(id, _)| id.get())
                .eq(self.adoption.temporary.iter().copied())
        })
    }

    /// A swap takes effect only when the temporary servers have acknowledged it, and each of them
    /// first writes the proposed member list to its disk.
    fn has_certainly_not_swapped(&self) -> bool {
        if self.newest_member_list().is_some() {
            return !self.has_swapped() && self.state.has_old_leader();
        }
        self.adoption
            .temporary
            .iter()
            .all(|id| self.state.new.get(id).and_then(|it| it.has_vote_on_disk) == Some(false))
    }

    /// Returns the name and the response of each voter.
    fn voters(&self) -> Vec<(String, Option<Serving>)> {
        let adoption = self.adoption;
        let (old, new): (BTreeSet<u8>, BTreeSet<u8>) = match adoption.method {
            _ if Phase::Resizing <= adoption.phase => {
                (BTreeSet::new(), (1..=self.goal.voters).collect())
            }
            Method::Seats => (
                &adoption.source.voters() - &adoption.seats,
                adoption.seats.clone(),
            ),
            Method::Swap if !adoption.has_moved_names() && !self.has_swapped() => {
                (adoption.source.voters(), BTreeSet::new())
            }
            Method::Copy if adoption.stopped.is_empty() => {
                (adoption.source.voters(), BTreeSet::new())
            }
            Method::Swap | Method::Copy => (BTreeSet::new(), adoption.temporary.clone()),
        };
        let old = old.into_iter().map(|id| {
            (
                format!("old server {id}"),
                self.state.old.get(&id).and_then(|it| it.serving),
            )
        });
        old.chain(new.into_iter().map(|id| {
            (
                format!("new server {id}"),
                self.state.new.get(&id).and_then(|it| it.serving),
            )
        }))
        .collect()
    }

    fn voters_are_in_sync(&self) -> Gate {
        self.leader_of_synced_voters().map(drop)
    }

    fn leader_of_synced_voters(&self) -> Result<Serving, AdoptNext> {
        let voters = self.voters();
        let leads = |it: &Serving| {
            it.mode == Mode::Leader || it.mode == Mode::Standalone && voters.len() == 1
        };
        for (name, serving) in &voters {
            wait_unless(
                serving.is_some_and(|it| leads(&it) || it.mode == Mode::Follower),
                || format!("{name} is not serving as a voter"),
            )?;
        }
        let leaders: Vec<Serving> = voters
            .iter()
            .filter_map(|(_, it)| *it)
            .filter(leads)
            .collect();
        let [leader] = leaders[..] else {
            return Err(AdoptNext::Wait(
                "the servers are electing a leader".to_owned(),
            ));
        };
        for (name, serving) in &voters {
            wait_unless(keeps_up(leader, *serving), || {
                format!("{name} is behind the leader")
            })?;
        }
        let counted = leader
            .synced_followers
            .is_none_or(|it| voters.len() as u64 <= it + 1);
        wait_unless(counted, || {
            "the leader does not count all voters as in sync".to_owned()
        })
        .map(|()| leader)
    }

    /// Requires the voters, and also that every new server is in sync and takes clients.
    fn servers_are_in_sync(&self) -> Gate {
        let leader = self.leader_of_synced_voters()?;
        for id in self.servers() {
            let server = self.state.new.get(&id).cloned().unwrap_or_default();
            // Until it has the leader's member list, a temporary server is an observer, whose
            // acknowledgement of a reconfiguration does not count.
            let must_follow =
                self.adoption.method == Method::Swap && self.adoption.involves_source();
            let follows = server.serving.is_some_and(|it| it.mode != Mode::Observer)
                && server.member_list.as_ref().map(|it| it.version)
                    == self.newest_member_list().map(|it| it.version);
            wait_unless(
                keeps_up(leader, server.serving) && (follows || !must_follow),
                || format!("new server {id} is not in sync yet"),
            )?;
            wait_unless(server.is_ready, || {
                format!("the pod of new server {id} is not ready")
            })?;
        }
        Ok(())
    }
}

/// A server serves only after it has synchronised, but keeps the zxid of an earlier epoch until the next write.
fn keeps_up(leader: Serving, server: Option<Serving>) -> bool {
    server.is_some_and(|it| {
        it.mode != Mode::ReadOnly
            && zxid::lag(leader.zxid, it.zxid).is_none_or(|lag| lag <= MAX_LAG)
    })
}

#[cfg(test)]
pub(crate) mod tests;
