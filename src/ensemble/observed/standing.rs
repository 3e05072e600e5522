//! Derives from the observed state whether an announced change is running, abandoned or complete.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::addresses::drifted;
use crate::ensemble::change::Aim;
use crate::ensemble::change::Change;
use crate::ensemble::change::Verb;
use crate::ensemble::observed::Fact;

/// The state of an announced change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stand {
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
pub(crate) fn stand(change: &Change, seen: &Observed) -> Stand {
    match (change.is_driven(seen.now), is_over(&change.aim, seen)) {
        (true, _) => Stand::Driven,
        (false, true) => Stand::Over,
        (false, false) if settles(&change.aim, seen) => Stand::Settling,
        (false, false) => Stand::Left,
    }
}

/// Returns the command that reverts a change, if there is one.
pub fn back(aim: &Aim, seen: &Observed) -> Option<String> {
    let name = &seen.name;
    match aim.verb {
        // Before the intent is written, `--undo` would revert the previous update.
        Verb::Update if seen.updating => Some(format!("kubectl zk update {name} --undo")),
        Verb::Delete => Some(format!("kubectl zk create {name}")),
        Verb::Restore | Verb::Quorum if seen.change.as_ref()?.seeded.is_none() => {
            Some(format!("kubectl zk restore {name} --undo"))
        }
        Verb::Scale => {
            let list = seen.committed()?;
            let (voters, observers) = (list.voters().count(), list.observers().count());
            let is_goal = aim.voters.map(usize::from) == Some(voters)
                && aim.observers.map_or(0, usize::from) == observers;
            let observers = match observers {
                0 => String::new(),
                some => format!(" --observers {some}"),
            };
            let scale = format!("kubectl zk scale {name} --replicas {voters}{observers}");
            (!is_goal).then_some(scale)
        }
        _ => None,
    }
}

/// Whether the observed state matches the goal. A deletion is complete only when the ensemble no
/// longer exists.
fn is_over(aim: &Aim, seen: &Observed) -> bool {
    let settled = || seen.verify().is_ok() && seen.out_of_step().is_empty();
    let old = |id: &ServerId| seen.members.get(id).is_some_and(Member::is_old);
    match aim.verb {
        Verb::Create => seen.sealed == Fact::Known(true) && settled(),
        Verb::Scale => !seen.is_scaling() && settled(),
        Verb::Update | Verb::Undo => !seen.updating && settled(),
        Verb::Restart => {
            let all = || seen.members.keys().any(old);
            let some = || aim.servers.iter().any(old);
            let left = if aim.servers.is_empty() {
                all()
            } else {
                some()
            };
            !left && settled()
        }
        Verb::Replace => aim.servers.iter().all(|id| has_come_back(*id, seen)),
        Verb::Repair => {
            let list = seen.committed();
            list.is_some_and(|list| drifted(seen, list).is_empty())
        }
        Verb::Restore | Verb::Quorum | Verb::Delete | Verb::Other => false,
    }
}

/// Whether the server is serving with the leader's member list, and is not losing its disk.
fn has_come_back(id: ServerId, seen: &Observed) -> bool {
    let serves = seen.answer_of(id).is_some() && !seen.out_of_step().contains(&id);
    serves && seen.leader().is_some() && !seen.losing_disks().contains(&id)
}

/// Whether a replaced server may still sync by itself: its StatefulSet exists and it is not stuck.
fn settles(aim: &Aim, seen: &Observed) -> bool {
    let comes = |id: &ServerId| {
        let member = seen.members.get(id).filter(|it| it.workload.is_some());
        member.is_some_and(|member| !member.is_stuck(seen))
    };
    aim.verb == Verb::Replace && aim.servers.iter().any(comes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::change::SILENCE;
    use crate::ensemble::observed::Claim;
    use crate::ensemble::observed::Probe;
    use crate::ensemble::observed::Workload;
    use crate::ensemble::observed::fixture;

    fn change(aim: Aim) -> Change {
        Change {
            aim,
            ..Change::unreadable()
        }
    }

    /// A replaced server is waited for only if it can still start and has not rejoined yet.
    #[test]
    fn a_replacement_that_nobody_drives() {
        let id = ServerId::try_from(3).unwrap();
        let replace = change(Aim {
            servers: [id].into(),
            ..Aim::of(Verb::Replace)
        });
        let mut seen = fixture::ensemble(3, 3);
        assert_eq!(stand(&replace, &seen), Stand::Over);
        let member = seen.members.get_mut(&id).unwrap();
        member.claim = Some(Claim {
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
        assert_eq!(stand(&replace, &seen), Stand::Settling);
        seen.members.get_mut(&id).unwrap().pod = None;
        seen.members.get_mut(&id).unwrap().probe = Probe::NotAsked;
        assert_eq!(stand(&replace, &seen), Stand::Settling);
        let workload = seen.members.get_mut(&id).unwrap().workload.as_mut();
        workload.unwrap().replicas = 0;
        assert_eq!(stand(&replace, &seen), Stand::Left);
        seen.members.get_mut(&id).unwrap().workload = None;
        assert_eq!(stand(&replace, &seen), Stand::Left);
        let driven = Change {
            seen: seen.now - SILENCE + 1,
            ..replace
        };
        assert_eq!(stand(&driven, &seen), Stand::Driven);
    }

    #[test]
    fn a_scale_is_taken_back_to_what_the_list_has() {
        let seen = fixture::ensemble(3, 3);
        let to = |voters| Aim {
            voters: Some(voters),
            ..Aim::of(Verb::Scale)
        };
        assert_eq!(
            back(&to(5), &seen).as_deref(),
            Some("kubectl zk scale zk --replicas 3")
        );
        assert_eq!(back(&to(3), &seen), None);
        assert_eq!(back(&Aim::of(Verb::Restart), &seen), None);
        let unwritten = back(&Aim::of(Verb::Update), &seen);
        assert_eq!(unwritten, None, "it would undo the update before");
    }
}
