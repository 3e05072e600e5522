//! Derives from the observed state whether an announced change is running, abandoned or complete.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::ChangeDetail;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Pod;
use crate::ensemble::service_address_drift::drifted;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::ensemble::suggestion::scale_command;

/// The state of an announced change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ChangeState {
    /// A command holds the change lease.
    Driven,
    /// No command holds the lease, but the change may complete by itself.
    Settling,
    /// No command holds the lease, and the change is incomplete.
    Left,
    /// No command holds the lease, and the change is complete.
    Over,
}

/// Classifies a change. An abandoned change is complete if the observed state matches its goal.
pub(crate) fn classify_change(change: &Announcement, seen: &Observed) -> ChangeState {
    match (
        change.is_lease_held(seen.now),
        is_complete(&change.aim, seen),
    ) {
        (true, _) => ChangeState::Driven,
        // Nothing else records a change of passwords.
        (false, true)
            if change
                .suspended
                .as_ref()
                .is_some_and(|it| it.aim.changes_logins()) =>
        {
            ChangeState::Left
        }
        (false, true) => ChangeState::Over,
        (false, false) if may_complete_unattended(&change.aim, seen) => ChangeState::Settling,
        (false, false) => ChangeState::Left,
    }
}

/// Returns the command that reverts a change, if there is one.
pub(crate) fn revert_suggestion(goal: &ChangeGoal, seen: &Observed) -> Option<Suggestion> {
    let name = &seen.name;
    match goal.verb {
        _ if goal.changes_logins() => None,
        // Before the intent is written, `--undo` would revert the previous update.
        Operation::Update if seen.updating => Some(command!("kubectl zk update {} --undo", name)),
        Operation::Create if seen.unfinished_adoption()?.can_undo() => {
            goal.suggestion(name).map(|it| it.args(["--undo"]))
        }
        Operation::Delete => Some(command!("kubectl zk create {}", name)),
        Operation::Restore | Operation::Quorum if seen.change.as_ref()?.seeded.is_none() => {
            Some(command!("kubectl zk restore {} --undo", name))
        }
        Operation::Scale => {
            let list = seen.committed()?;
            let (voters, observers) = (list.voters().count(), list.observers().count());
            let is_goal = goal.voters.map(usize::from) == Some(voters)
                && goal.observers.map_or(0, usize::from) == observers;
            // The leader leaves last, and no server is stopped before that.
            let running = seen
                .members
                .values()
                .filter(|it| it.workload.is_some())
                .count();
            let is_halfway = goal.voters.map(|it| usize::from(it) + 1) == Some(voters);
            let highest = list.voters().map(|(id, _)| usize::from(id.get())).max()?;
            let before = if is_halfway {
                highest.max(running.saturating_sub(observers))
            } else {
                highest
            };
            (!is_goal).then(|| scale_back_command(seen, before.min(9), observers))
        }
        _ => None,
    }
}

/// Without the flag, `scale` would keep the observers that the unfinished scale has stored.
pub(crate) fn scale_back_command(seen: &Observed, voters: usize, observers: usize) -> Suggestion {
    let drops_all = observers == 0 && seen.ensemble().is_some_and(|it| 0 < it.observers);
    scale_command(&seen.name, voters, observers).flag("--observers", drops_all.then_some(0))
}

/// Whether the observed state matches the goal. A deletion is complete only when the ensemble no
/// longer exists.
fn is_complete(goal: &ChangeGoal, seen: &Observed) -> bool {
    let settled = || seen.verify().is_ok() && seen.unconverged_members().is_empty();
    let old = |id: &ServerId| seen.members.get(id).is_some_and(Member::has_outdated_pod);
    match goal.verb {
        _ if goal.changes_logins() => false,
        _ if goal.detail == ChangeDetail::Stop && seen.is_suspended() => true,
        Operation::Create if seen.unfinished_adoption().is_some() => false,
        Operation::Create => seen.sealed == Fact::Known(true) && settled(),
        Operation::Scale => !seen.is_scaling() && settled(),
        Operation::Update | Operation::Undo => !seen.updating && settled(),
        Operation::Restart => {
            let all = || seen.members.keys().any(old);
            let some = || goal.servers.iter().any(old);
            let left = if goal.servers.is_empty() {
                all()
            } else {
                some()
            };
            !left && settled()
        }
        Operation::Replace => goal.servers.iter().all(|id| has_rejoined(*id, seen)),
        Operation::Repair => {
            let list = seen.committed();
            list.is_some_and(|list| drifted(seen, list).is_empty())
        }
        Operation::Restore | Operation::Quorum | Operation::Delete | Operation::Other => false,
    }
}

/// Whether the server is serving with the leader's member list, and is not losing its disk.
fn has_rejoined(id: ServerId, seen: &Observed) -> bool {
    let serves = seen.response_of(id).is_some() && !seen.unconverged_members().contains(&id);
    serves && seen.leader().is_some() && !seen.losing_disks().contains(&id)
}

/// Whether a replaced server may still sync by itself: there is a leader, its StatefulSet exists,
/// it is not stuck, and it has not had the time yet.
fn may_complete_unattended(goal: &ChangeGoal, seen: &Observed) -> bool {
    let is_hopeless = |pod: &Pod| {
        let is_late = pod.running_since.is_some() && !pod.ready && !pod.may_be_loading(seen.now);
        pod.node_trouble.is_some() || is_late && !pod.deleting
    };
    let comes = |id: &ServerId| {
        let member = seen.members.get(id).filter(|it| it.workload.is_some());
        member.is_some_and(|member| {
            // Only a command stops a server that still serves from a Terminating claim.
            let keeps_disk = member.answer().is_some()
                && seen.losing_disks().contains(id)
                && member.pod.as_ref().is_some_and(|it| !it.deleting);
            !keeps_disk && !member.is_stuck(seen) && !member.pod.as_ref().is_some_and(is_hopeless)
        })
    };
    goal.verb == Operation::Replace && seen.leader().is_some() && goal.servers.iter().any(comes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::announcement::LEASE_DURATION_SECS;
    use crate::ensemble::observed::Claim;
    use crate::ensemble::observed::Probe;
    use crate::ensemble::observed::Workload;
    use crate::ensemble::observed::fixture;

    fn change(goal: ChangeGoal) -> Announcement {
        Announcement {
            aim: goal,
            ..Announcement::unreadable()
        }
    }

    /// A replaced server is waited for only if it can still start and has not rejoined yet.
    #[test]
    fn a_replacement_that_nobody_drives() {
        let id = ServerId::try_from(3).unwrap();
        let replace = change(ChangeGoal {
            servers: [id].into(),
            ..ChangeGoal::of(Operation::Replace)
        });
        let mut seen = fixture::ensemble(3, 3);
        assert_eq!(classify_change(&replace, &seen), ChangeState::Over);
        let member = seen.members.get_mut(&id).unwrap();
        member.claim = Some(Claim {
            source: None,
            uuid: None,
            name: "data-zk-server-3-0".to_owned(),
            uid: "u".to_owned(),
            version: "1".to_owned(),
            deleting: true,
            marked: true,
            phase: "Bound".to_owned(),
            reason: None,
            size: "1Gi".to_owned(),
        });
        member.workload = Some(Workload {
            name: "zk-server-3".to_owned(),
            replicas: 1,
            revision: None,
            failed_create: None,
            marked: None,
            mark: None,
            ..Workload::default()
        });
        assert_eq!(classify_change(&replace, &seen), ChangeState::Left);
        seen.members.get_mut(&id).unwrap().pod = None;
        seen.members.get_mut(&id).unwrap().probe = Probe::NotAsked;
        assert_eq!(classify_change(&replace, &seen), ChangeState::Settling);
        let workload = seen.members.get_mut(&id).unwrap().workload.as_mut();
        workload.unwrap().replicas = 0;
        assert_eq!(classify_change(&replace, &seen), ChangeState::Left);
        seen.members.get_mut(&id).unwrap().workload = None;
        assert_eq!(classify_change(&replace, &seen), ChangeState::Left);
        let driven = Announcement {
            seen: seen.now - LEASE_DURATION_SECS + 1,
            ..replace
        };
        assert_eq!(classify_change(&driven, &seen), ChangeState::Driven);
    }

    #[test]
    fn a_scale_is_taken_back_to_what_the_list_has() {
        let seen = fixture::ensemble(3, 3);
        let to = |voters| ChangeGoal {
            voters: Some(voters),
            ..ChangeGoal::of(Operation::Scale)
        };
        assert_eq!(
            revert_suggestion(&to(5), &seen)
                .map(|it| it.line())
                .as_deref(),
            Some("kubectl zk scale zk --replicas 3")
        );
        assert_eq!(revert_suggestion(&to(3), &seen).map(|it| it.line()), None);
        assert_eq!(
            revert_suggestion(&ChangeGoal::of(Operation::Restart), &seen).map(|it| it.line()),
            None
        );
        let unwritten =
            revert_suggestion(&ChangeGoal::of(Operation::Update), &seen).map(|it| it.line());
        assert_eq!(unwritten, None, "it would undo the update before");
    }
}
