//! The commands that a step can advise. Each is returned only if its planner would begin it.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Size;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::intent::voter_count::quorum;
use crate::ensemble::observed::change_state::scale_back_command;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::health::checks::pending_changes::create_as_observed;
use crate::health::finding::recreate_command;
use crate::plan::conflict;
use crate::plan::conflict::Resolution;
use crate::plan::durable_majority_checks;
use crate::plan::incident::trial;
use crate::plan::incident::trial::Outcome;
use crate::plan::members::scale;
use crate::plan::restore;
use crate::plan::run_state::Run;
use crate::plan::simulate;
use crate::text::Text;

pub(super) fn replace(seen: &Observed, id: ServerId) -> Option<Text> {
    progressing(
        seen,
        command!("kubectl zk replace {} --id {}", seen.name, id),
    )
}

/// Replaces a stale leader, which ends its writes, and then its followers.
pub(crate) fn replace_stale_side(seen: &Observed) -> Option<Text> {
    let stale = seen.stale_side()?;
    let mut ids = Vec::from_iter(stale.servers);
    ids.sort_by_key(|id| *id != stale.leader);
    let commands: Option<Vec<Text>> = ids.into_iter().map(|id| replace(seen, id)).collect();
    Some(Text::join(commands?, " && "))
}

/// Returns the replaceable servers that are losing their disks, and their commands. A server that is
/// down comes first, and the leader last.
pub(super) fn replace_losing_disks(seen: &Observed) -> (Vec<ServerId>, Vec<Text>) {
    let mut losing: Vec<ServerId> = seen.losing_disks().into_iter().collect();
    let leader = seen.leader().map(|(it, _)| it.id);
    losing.sort_by_key(|id| (seen.response_of(*id).is_some(), Some(*id) == leader));
    let (mut ids, commands): (Vec<_>, _) = losing
        .into_iter()
        .filter_map(|id| Some((id, replace(seen, id)?)))
        .unzip();
    ids.sort();
    (ids, commands)
}

/// `create` refuses an ensemble that has lost most of its claims.
pub(super) fn can_create(seen: &Observed) -> bool {
    let voters = seen.recorded_voters();
    !seen.may_be_bootstrapped()
        || !seen.knows_claims()
        || seen.ensemble().is_none_or(Ensemble::is_ephemeral)
        || quorum(voters.len()) <= voters.intersection(&seen.disks).count()
}

/// Whether a server has a fault that the ensemble's objects do not explain.
pub(super) fn has_other_fault(seen: &Observed) -> bool {
    let is_faulty = |it: &Member| match it.root_cause(seen) {
        Some(cause) => !matches!(cause, RootCause::NoStatefulSet | RootCause::Stopped),
        None => {
            it.pod.is_none() && it.is_stuck(seen)
                || it.has_bad_disk(seen)
                || it.hang_evidence(seen).is_some()
        }
    };
    !seen.losing_disks().is_empty() || seen.members.values().any(is_faulty)
}

/// Waits for the servers only if they can all start.
pub(super) fn create(seen: &Observed) -> Text {
    recreate_command(seen)
        .arg_if(has_other_fault(seen), "--no-wait")
        .into()
}

/// Gives up the data. `delete` asks first.
pub(super) fn start_over(seen: &Observed) -> Text {
    let export = seen
        .ensemble()
        .map(|_| command!("kubectl zk export {}", seen.name));
    let delete = command!("kubectl zk delete {} --delete-data", seen.name);
    let commands = export.into_iter().chain([delete, create_as_observed(seen)]);
    Text::join(commands, " && ")
}

pub(super) fn restart(seen: &Observed) -> Option<Text> {
    progressing(seen, command!("kubectl zk restart {}", seen.name))
}

pub(super) fn scale(seen: &Observed, voters: usize, observers: usize) -> Option<Text> {
    let goal = scale::Goal {
        voters: Size::try_from(u8::try_from(voters).ok()?).ok()?,
        observers: u8::try_from(observers).ok()?,
        delete_data: false,
    };
    let next = |seen: &Observed, run: &Run| scale::next(goal, seen, run);
    simulate::plan(seen.clone(), Run::default(), next).ok()?;
    progressing(seen, scale_back_command(seen, voters, observers))
}

/// Ends an unfinished scale at the size of the committed member list.
pub(super) fn scale_to_committed(seen: &Observed) -> Option<Text> {
    let list = seen.committed().filter(|_| seen.is_scaling())?;
    scale(seen, list.voters().count(), list.observers().count())
}

/// Returns to the committed member list, if that moves no vote.
pub(super) fn abandon_scale(seen: &Observed) -> Option<Text> {
    let list = seen.committed()?;
    let ids = list
        .voters()
        .chain(list.observers())
        .map(|(id, _)| id.get());
    let moves_no_vote = ids.zip(1..).all(|(id, position)| id == position);
    // The new servers may have been added to save the data of Terminating claims.
    let is_safe = moves_no_vote && durable_majority_checks::has_durable_majority(seen);
    is_safe.then(|| scale_to_committed(seen))?
}

/// A cure cannot wait for a commit, so this is a command even if a file manages the ensemble.
pub(super) fn update(seen: &Observed, change: &SettingChange) -> Option<Text> {
    let command = change.command(&seen.name);
    let continues_move = seen.is_moving_disks() && !command.line().contains("--replace-disks");
    progressing(seen, command.arg_if(continues_move, "--replace-disks"))
}

/// Also names the servers that have no disk, such as those that a scale has yet to start.
pub(super) fn repair_quorum(seen: &Observed, mut lost: BTreeSet<ServerId>) -> Option<Text> {
    let desired = seen.ensemble()?.roles().into_keys();
    lost.extend(desired.filter(|id| !seen.disks.contains(id)));
    reseed(seen, Operation::Quorum, lost)
}

pub(super) fn restore(seen: &Observed) -> Option<Text> {
    reseed(seen, Operation::Restore, BTreeSet::new())
        .filter(|_| restore::unsaved_disk_refusal(seen).is_none())
}

/// The lease of a killed command expires within the timeout.
pub(super) fn wait(seen: &Observed) -> Text {
    command!("kubectl zk status {} --wait --timeout 90s", seen.name).into()
}

fn reseed(seen: &Observed, verb: Operation, servers: BTreeSet<ServerId>) -> Option<Text> {
    let goal = ChangeGoal {
        servers,
        ..ChangeGoal::of(verb)
    };
    let is_blocked = matches!(
        conflict::resolve_observed(&goal, seen),
        Resolution::Refused(_)
    );
    let command = goal.suggestion(&seen.name)?;
    (!is_blocked && restore::refusal(&goal, seen).is_none()).then(|| command.into())
}

fn progressing(seen: &Observed, command: Suggestion) -> Option<Text> {
    Some(command.into()).filter(|it| trial::outcome(seen, it) == Outcome::Progress)
}
