//! The planner that updates the member list to the current addresses of the servers' Services.
//!
//! Stale entries are resubmitted one at a time. The leader's comes last, because changing it makes
//! the leader step down (ZooKeeper: `Leader.getDesignatedLeader`). Before that, all voters must
//! have the leader's copy of the list.

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Membership;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::ProbeResponse;
use crate::ensemble::observed::quorum::Unverified;
pub(crate) use crate::ensemble::service_address_drift::drifted;
use crate::ensemble::service_address_drift::drifted_sole_voter;
use crate::ensemble::service_address_drift::is_same_host;
use crate::plan::durable_majority_checks;
use crate::plan::refusal::Refusal;
use crate::plan::run_state::Run;
use crate::plan::run_state::observation_refusal;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;

/// Decides the next step.
pub(crate) fn next(seen: &Observed, run: &Run) -> Next {
    if let Some(refusal) = observation_refusal(seen) {
        return Next::Refuse(refusal);
    }
    let leader = seen.leader();
    let Some((leader, config)) =
        leader.and_then(|(it, answer)| Some((it, answer.config.as_ref()?)))
    else {
        let why = seen.no_quorum_reason();
        return wait_or_refuse(run, Refusal::NoQuorum(why.clone()), Reason::Quorum(why));
    };
    if let Some(id) = drifted_sole_voter(seen) {
        return Next::Refuse(Refusal::Alone(id));
    }
    // This repair deletes nothing, so a server that is losing its disk may get a new address.
    let (going, first) = (durable_majority_checks::affected_voters(seen), !run.changed);
    if let Some(refusal) = durable_majority_checks::change_refusal(seen, &going).filter(|_| first) {
        return Next::Refuse(refusal);
    }
    let silent: BTreeSet<ServerId> = lagging_voters(seen, config).collect();
    if let Some(first) = silent.first().copied() {
        let voters = config.voters().count();
        let refusal = Refusal::Unsynced {
            synced: voters - silent.len(),
            missing: silent,
            voters,
        };
        return wait_or_refuse(run, refusal, Reason::Unsynced(first, None));
    }
    let drifted = drifted(seen, config);
    let next = drifted.iter().min_by_key(|id| **id == leader.id);
    match (next, config.version) {
        (Some(id), Some(version)) => {
            let first = voter_ahead_of_leader(seen, config, leader).filter(|_| *id == leader.id);
            restate(seen, first.unwrap_or(*id), version, leader.id)
        }
        (Some(_), None) => Next::Refuse(Refusal::NoQuorum(Unverified::NoConfig)),
        (None, version) if run.changed && run.barrier != version => {
            Next::Do(Step::Barrier { via: leader.id })
        }
        (None, _) => Next::Done,
    }
}

/// Decides the next step when resuming a run, which may have been interrupted between its last
/// reconfiguration and the barrier write.
pub(crate) fn next_again(seen: &Observed, run: &Run) -> Next {
    match (next(seen, run), seen.leader()) {
        (Next::Done, Some((leader, _))) if run.barrier != run.version => {
            Next::Do(Step::Barrier { via: leader.id })
        }
        (next, _) => next,
    }
}

/// Waits if the run has already made a change, and refuses otherwise.
fn wait_or_refuse(run: &Run, refusal: Refusal, reason: Reason) -> Next {
    if run.changed {
        Next::Wait(reason)
    } else {
        Next::Refuse(refusal)
    }
}

/// Returns the voters that are not voting under this version of the member list. Compares only the
/// version, not the entries.
fn lagging_voters(seen: &Observed, config: &Membership) -> impl Iterator<Item = ServerId> {
    let plays = |answer: &ProbeResponse| {
        let version = answer.config.as_ref().and_then(|config| config.version);
        answer.votes() && version == config.version
    };
    let voters = config.voters().map(|(id, _)| id);
    voters.filter(move |id| !seen.response_of(*id).is_some_and(plays))
}

/// Finds a restarted voter that has the leader's new address before the leader does.
///
/// That voter would see the new list as no change (ZooKeeper: `QuorumPeer.processReconfig`) and
/// keep following a leader that has handed over and commits nothing. If the two form a majority,
/// this never ends. Resubmitting the voter's own entry gives it the leader's list first.
fn voter_ahead_of_leader(
    seen: &Observed,
    config: &Membership,
    leader: &Member,
) -> Option<ServerId> {
    let has_it = |list: &Membership| {
        let both = list.servers.get(&leader.id).zip(leader.address.as_ref());
        both.is_some_and(|(line, address)| is_same_host(address, &line.host))
    };
    let is_ahead = |id: &ServerId| {
        let list = seen.response_of(*id).and_then(|it| it.config.as_ref());
        list.is_some_and(has_it) && !has_it(config)
    };
    config.voters().map(|(id, _)| id).find(is_ahead)
}

fn restate(seen: &Observed, id: ServerId, version: u64, leader: ServerId) -> Next {
    let has_address = seen
        .members
        .get(&id)
        .is_some_and(|member| member.address.is_some());
    if !has_address {
        return Next::Refuse(Refusal::NoAddress([id].into()));
    }
    let others = seen.voters_in_sync();
    let other = others.into_iter().find(|other| *other != leader);
    let via = if id == leader {
        other.unwrap_or(leader)
    } else {
        leader
    };
    Next::Do(Step::Restate {
        server: id,
        version,
        via,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::fixture;
    use crate::ensemble::observed::fixture::response_mut;
    use crate::plan::simulate;

    fn id(number: u8) -> ServerId {
        ServerId::try_from(number).unwrap()
    }

    fn ensemble() -> Observed {
        fixture::ensemble(3, 3)
    }

    fn moved(seen: &mut Observed, number: u8) {
        seen.members.get_mut(&id(number)).unwrap().address = Some("10.9.9.9".to_owned());
    }

    #[test]
    fn nothing_differs() {
        assert_eq!(next(&ensemble(), &Run::default()), Next::Done);
    }

    #[test]
    fn the_leaders_line_is_the_last_and_goes_through_another() {
        let mut seen = ensemble();
        moved(&mut seen, 1);
        let restate = |server, via| {
            Next::Do(Step::Restate {
                server: id(server),
                version: 0x1_0000_0000,
                via: id(via),
            })
        };
        assert_eq!(next(&seen, &Run::default()), restate(1, 2));
        moved(&mut seen, 3);
        assert_eq!(next(&seen, &Run::default()), restate(3, 1));
    }

    #[test]
    fn a_follower_that_has_the_leaders_new_address_gets_the_leaders_list_first() {
        let mut seen = ensemble();
        moved(&mut seen, 1);
        let learns = |seen: &mut Observed, number| {
            let answer = response_mut(seen.members.get_mut(&id(number)).unwrap());
            let line = answer.config.as_mut().unwrap().servers.get_mut(&id(1));
            "10.9.9.9".clone_into(&mut line.unwrap().host);
            match next(seen, &Run::default()) {
                Next::Do(Step::Restate { server, .. }) => server,
                other => panic!("{other:?}"),
            }
        };
        assert_eq!(learns(&mut seen, 3), id(3));
        assert_eq!(learns(&mut seen, 1), id(1), "it does not hand over");
    }

    #[test]
    fn a_text_that_differs_at_the_same_version_is_stated_again() {
        let mut seen = ensemble();
        let answer = response_mut(seen.members.get_mut(&id(2)).unwrap());
        let line = answer.config.as_mut().unwrap().servers.get_mut(&id(2));
        "10.9.9.9".clone_into(&mut line.unwrap().host);
        assert!(matches!(
            next(&seen, &Run::default()),
            Next::Do(Step::Restate { server, .. }) if server == id(2)
        ));
    }

    #[test]
    fn nothing_is_begun_without_all_and_what_was_begun_waits() {
        let mut seen = fixture::ensemble(3, 2);
        moved(&mut seen, 2);
        let begun = Run {
            changed: true,
            ..Run::default()
        };
        assert!(matches!(
            next(&seen, &Run::default()),
            Next::Refuse(Refusal::Unsynced { .. })
        ));
        assert!(matches!(next(&seen, &begun), Next::Wait(_)));
    }

    #[test]
    fn a_write_under_the_new_list_is_the_last_step() {
        let version = Some(0x1_0000_0000);
        let mut run = Run {
            changed: true,
            version,
            ..Run::default()
        };
        let barrier = Step::Barrier { via: id(1) };
        assert_eq!(next(&ensemble(), &run), Next::Do(barrier.clone()));
        run.did(&barrier);
        assert_eq!(next(&ensemble(), &run), Next::Done);
    }

    #[test]
    fn the_same_command_after_an_interruption_writes_too() {
        let plan = simulate::plan(ensemble(), Run::default(), next_again).unwrap();
        assert_eq!(plan.steps, [Step::Barrier { via: id(1) }]);
    }
}
