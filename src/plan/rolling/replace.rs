//! The replace planner: recreates a server that lost its disk or node with an empty disk, which it
//! syncs from the others.
//!
//! Nothing is deleted unless the others are a majority in sync, also in every member list that an
//! unfinished scale may have proposed. An unresponsive voter is replaced only if the leader no
//! longer counts it.

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::intent::voter_count;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::Claim;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Probe;
use crate::plan::durable_majority_checks;
use crate::plan::members::unfinished;
use crate::plan::observation_queries::needs_force;
use crate::plan::observation_queries::voters;
use crate::plan::observation_queries::wait_for_server;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::synced_voters;
use crate::plan::run_state::Run;
use crate::plan::run_state::observation_refusal;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;

/// The desired state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Goal {
    /// The server to replace.
    pub(crate) id: ServerId,
    /// Whether deleting the disk was confirmed beforehand. If not, the disk is left alone.
    pub(crate) may_empty: bool,
    /// Whether the disk was created after the change was announced. If so, it is left alone while
    /// its server can start.
    pub(crate) made_since: bool,
}

/// Whether an announced replacement of this server has already deleted the disk that it found.
pub(crate) fn is_disk_replaced(seen: &Observed, id: ServerId) -> bool {
    let change = seen
        .change
        .as_ref()
        .filter(|it| it.aim.verb == Operation::Replace && it.aim.servers.contains(&id));
    let disk = change.and_then(|it| it.disk.as_ref());
    let claim = seen.members.get(&id).and_then(|it| it.claim.as_ref());
    matches!((disk, claim), (Some(disk), Some(claim)) if *disk != claim.uid)
}

/// Decides the next step.
pub(crate) fn next(goal: Goal, seen: &Observed, run: &Run) -> Next {
    let id = goal.id;
    if let Some(current) = without_stale_side(seen, id) {
        return next(
            Goal {
                made_since: false,
                ..goal
            },
            &current,
            run,
        );
    }
    let refused = observation_refusal(seen).map(Next::Refuse);
    refused
        .or_else(|| {
            if run.emptied.is_some() {
                None
            } else {
                check_image(id, seen).or_else(|| check_preconditions(id, seen))
            }
        })
        .or_else(|| seal(seen))
        .or_else(|| delete_disk(goal, seen, run))
        .or_else(|| wait_for_sync(id, seen))
        .unwrap_or(Next::Done)
}

/// If the server belongs to a stale leader, returns the ensemble as its current leader sees it.
fn without_stale_side(seen: &Observed, id: ServerId) -> Option<Observed> {
    let stale = seen
        .stale_side()
        .filter(|it| it.can_rejoin && it.servers.contains(&id))?;
    let mut current = seen.clone();
    for member in current
        .members
        .values_mut()
        .filter(|it| stale.servers.contains(&it.id))
    {
        member.probe = Probe::NotServing;
        // A claim that was created from a snapshot is unmarked, but not new.
        if let Some(claim) = &mut member.claim {
            claim.marked = true;
        }
    }
    Some(current)
}

/// Like `next`, but expands the new disk to `size` as soon as it has a volume, because the data may
/// not fit before that.
pub(crate) fn next_with_size(
    goal: Goal,
    size: Option<&Quantity>,
    seen: &Observed,
    run: &Run,
) -> Next {
    let decided = next(goal, seen, run);
    let claim = seen.members.get(&goal.id).and_then(|it| it.claim.as_ref());
    let can_grow = |it: &Claim| it.lasts() && it.phase == "Bound";
    match (&decided, size) {
        (Next::Wait(_) | Next::Done | Next::Refuse(Refusal::Stuck(_)), Some(size))
            if !run.grown && claim.is_some_and(can_grow) =>
        {
            Next::Do(Step::Grow {
                servers: [goal.id].into(),
                size: size.to_string(),
            })
        }
        _ => decided,
    }
}

/// Refuses if a serving server would return with an unchecked image, or if that image may be the
/// only reason why it is down. Does not block a server that is down for another reason or a
/// replacement in progress, because `update` would refuse in those cases.
fn check_image(id: ServerId, seen: &Observed) -> Option<Next> {
    let change = seen.change.as_ref();
    let has_begun = change.is_some_and(|it| it.aim.verb == Operation::Replace);
    let image = seen.drifted_images().remove(&id).filter(|_| !has_begun)?;
    let runs_it = seen.members.get(&id)?.pod.as_ref()?.image == image;
    let serves = seen.response_of(id).is_some();
    (serves != runs_it).then(|| Next::Refuse(Refusal::OtherImage([id].into())))
}

/// Refuses unless the other voters have every write and keep the quorum without this server.
fn check_preconditions(id: ServerId, seen: &Observed) -> Option<Next> {
    let refuse = |refusal| Some(Next::Refuse(refusal));
    let has_set = seen
        .members
        .get(&id)
        .is_some_and(|it| it.workload.is_some());
    if !has_set {
        return refuse(Refusal::NoServer([id].into()));
    }
    let Some((_, leader)) = seen.leader() else {
        return refuse(Refusal::NoQuorum(seen.no_quorum_reason()));
    };
    if seen.leaving.contains(&id) {
        return refuse(Refusal::Scaling);
    }
    let (mut others, all) = (synced_voters(seen), voters(seen));
    others.remove(&id);
    let (voters, synced) = (all.len(), others.len());
    let ending: BTreeSet<ServerId> = others
        .iter()
        .copied()
        .filter(|it| is_terminating(seen, *it))
        .collect();
    if synced < voter_count::quorum(voters) {
        return refuse(Refusal::NoMajority { id, voters, synced });
    }
    let losing = durable_majority_checks::at_risk(seen, id);
    let going = &losing & &others;
    let lasting = synced - going.len();
    if lasting < voter_count::quorum(voters) {
        return refuse(Refusal::DisksGo {
            going,
            voters,
            lasting,
        });
    }
    if synced - going.union(&ending).count() < voter_count::quorum(voters) {
        return refuse(Refusal::Ending { id, ending });
    }
    let remains = |it: &&ServerId| {
        **it != id
            && seen.is_converged(**it, Role::Participant)
            && !losing.contains(*it)
            && !is_terminating(seen, **it)
    };
    let lacks_majority = |list: &BTreeSet<ServerId>| {
        list.iter().filter(remains).count() < voter_count::quorum(list.len())
    };
    if unfinished::proposable_lists(seen)
        .iter()
        .any(lacks_majority)
    {
        return refuse(Refusal::Scaling);
    }
    let Some(followers) = leader.voting_followers() else {
        return refuse(Refusal::NoMonitor);
    };
    let silent = seen.response_of(id).is_none() && all.contains(&id);
    if silent && others.len() as u64 <= followers || unfinished::may_follow_unseen(seen, id) {
        refuse(Refusal::StillThere(id))
    } else {
        None
    }
}

/// A server with a terminating pod does not count towards the remaining majority.
fn is_terminating(seen: &Observed, id: ServerId) -> bool {
    let pod = seen.members.get(&id).and_then(|member| member.pod.as_ref());
    pod.is_some_and(|pod| pod.deleting)
}

/// Seals before deleting the disk, so that the server cannot vote with an empty one.
fn seal(seen: &Observed) -> Option<Next> {
    (seen.sealed != Fact::Known(true)).then_some(Next::Do(Step::Seal))
}

/// Deletes the disk. One that is unmarked or newer than the announcement is already syncing, so it
/// is deleted only if its server is stuck or its node is lost. A joining server's disk is unmarked
/// however old it is.
fn delete_disk(goal: Goal, seen: &Observed, run: &Run) -> Option<Next> {
    let (id, may_empty) = (goal.id, goal.may_empty);
    let member = seen.members.get(&id)?;
    let claim = member.claim.as_ref();
    let is_new = claim.is_some_and(|it| {
        if it.marked || unfinished::outsiders(seen).any(|it| it.id == id) {
            goal.made_since && it.lasts()
        } else {
            !it.deleting
        }
    });
    let may_sync = !member.is_stuck(seen) && !needs_force(id, seen);
    if run.emptied.is_some() || is_new && may_sync || !may_empty {
        return None;
    }
    Some(empty(id, seen))
}

/// Decides the next step towards deleting a disk that another planner has chosen.
pub(super) fn give_up_disk(id: ServerId, seen: &Observed) -> Next {
    check_image(id, seen)
        .or_else(|| check_preconditions(id, seen))
        .or_else(|| seal(seen))
        .unwrap_or_else(|| empty(id, seen))
}

fn empty(id: ServerId, seen: &Observed) -> Next {
    let force = needs_force(id, seen);
    Next::Do(Step::Empty { server: id, force })
}

/// Waits until the server is serving and in sync.
fn wait_for_sync(id: ServerId, seen: &Observed) -> Option<Next> {
    let member = seen.members.get(&id)?;
    if member.pod.as_ref().is_some_and(|pod| pod.deleting) {
        return Some(Next::Wait(Reason::Ending([id].into())));
    }
    if seen.response_of(id).is_none() || seen.unconverged_members().contains(&id) {
        return Some(wait_for_server(seen, id, Reason::Joining));
    }
    None
}

#[cfg(test)]
mod tests;
