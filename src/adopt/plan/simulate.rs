//! Predicts the steps of an adoption, as `adopt --dry-run` shows them, by running its planner
//! against servers that never fail.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use crate::adopt::plan;
use crate::adopt::plan::AdoptGoal;
use crate::adopt::plan::AdoptNext;
use crate::adopt::plan::AdoptRun;
use crate::ensemble::Membership;
use crate::ensemble::Mode;
use crate::ensemble::ServerId;
use crate::ensemble::Zxid;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::FIRST_TEMPORARY_ID;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::adoption::observed::AdoptionState;
use crate::ensemble::adoption::observed::NewServer;
use crate::ensemble::adoption::observed::OldPod;
use crate::ensemble::adoption::observed::OldServer;
use crate::ensemble::adoption::observed::Serving;
use crate::ensemble::membership::ServerLine;
use crate::plan::adopt_step::AdoptStep;

/// More steps than any adoption has.
const MAX_STEPS: usize = 200;

/// Returns the remaining steps. `template` returns a new server's pod template under a record.
/// The order of restarts depends on elections, and assumes that the highest id wins.
pub(crate) fn remaining_steps<T: PartialEq>(
    goal: &AdoptGoal,
    adoption: &Adoption,
    observed: &AdoptionState,
    template: impl Fn(&Adoption, u8) -> T,
) -> Vec<AdoptStep> {
    let mut adoption = adoption.clone();
    let mut run = AdoptRun {
        steps: Vec::new(),
        routing_age: Duration::MAX,
    };
    let lists = observed
        .new
        .values()
        .filter_map(|it| it.member_list.as_ref());
    let mut has_swapped = lists
        .flat_map(Membership::voters)
        .any(|(id, _)| FIRST_TEMPORARY_ID <= id.get());
    let is_alive = |id: &u8| {
        observed
            .old
            .get(id)
            .is_some_and(|it| !it.is_fenced || it.pod == OldPod::Present)
    };
    let servers: BTreeSet<u8> = adoption.stopped.iter().copied().filter(is_alive).collect();
    run.steps
        .extend((!servers.is_empty()).then_some(AdoptStep::StopSource { servers }));
    // The template of each running pod, or `None` for an outdated one.
    let mut pods: BTreeMap<u8, Option<T>> = observed
        .new
        .iter()
        .filter(|(_, it)| it.is_outdated == Some(true))
        .map(|(id, _)| (*id, None))
        .collect();
    while run.steps.len() < MAX_STEPS {
        let mut state = healthy_state(goal, &adoption, has_swapped);
        for (id, server) in &mut state.new {
            let running = pods
                .entry(*id)
                .or_insert_with(|| Some(template(&adoption, *id)));
            server.is_outdated = Some(*running != Some(template(&adoption, *id)));
        }
        let AdoptNext::Do(step) = plan::next(goal, &adoption, &state, &run) else {
            break;
        };
        match &step {
            AdoptStep::Swap { .. } => has_swapped = true,
            AdoptStep::RestartServer { server } => drop(pods.remove(server)),
            _ => {}
        }
        adoption = step.advance(&adoption);
        run.steps.push(step.clone());
        if let AdoptStep::CloseSource { servers } = step {
            run.steps.push(AdoptStep::StopSource { servers });
        }
    }
    run.steps
}

fn healthy_state(goal: &AdoptGoal, adoption: &Adoption, has_swapped: bool) -> AdoptionState {
    let new_leader = match adoption.method {
        _ if Phase::Resizing <= adoption.phase => Some(goal.voters),
        Method::Seats => adoption.seats.last().copied(),
        Method::Swap if !has_swapped && !adoption.has_moved_names() => None,
        Method::Swap | Method::Copy => adoption.temporary.last().copied(),
    };
    let old_leader = adoption
        .source
        .voters()
        .first()
        .copied()
        .filter(|_| new_leader.is_none());
    let serving = |id: u8, leader: Option<u8>| {
        let mode = if leader == Some(id) {
            Mode::Leader
        } else {
            Mode::Follower
        };
        Some(Serving {
            mode,
            zxid: Zxid::default(),
            synced_followers: None,
        })
    };
    let members = if has_swapped {
        adoption.temporary.clone()
    } else {
        adoption.source.ids()
    };
    let line = |id: u8| {
        (
            ServerId::any(id),
            ServerLine::with_default_ports(String::new()),
        )
    };
    let list = Membership {
        version: Some(1),
        servers: members.into_iter().map(line).collect(),
        ..Membership::default()
    };
    let old = |id: u8| {
        (
            id,
            OldServer {
                pod: OldPod::Present,
                serving: serving(id, old_leader),
                ..OldServer::default()
            },
        )
    };
    let new = |id: u8| {
        (
            id,
            NewServer {
                serving: serving(id, new_leader),
                member_list: Some(list.clone()),
                is_ready: true,
                ..NewServer::default()
            },
        )
    };
    AdoptionState {
        old: (&adoption.source.ids() - &adoption.stopped)
            .into_iter()
            .map(old)
            .collect(),
        new: adoption
            .servers(&goal.final_ids)
            .into_iter()
            .map(new)
            .collect(),
    }
}
