//! The steps for an unfinished restore, quorum repair or deletion, beside which no other command runs.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::NO_USABLE_DISK;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting;
use crate::ensemble::observed::Claim;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::change_state::revert_suggestion;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::plan::incident::commands;
use crate::plan::incident::lost_quorum;
use crate::plan::incident::next_step::Action;
use crate::plan::incident::next_step::NextStep;
use crate::plan::incident::obstacles;
use crate::plan::incident::servers;

/// The way that keeps the data comes first. A quorum repair keeps it too, so it is undone only if
/// it cannot continue.
pub(super) fn unfinished(seen: &Observed) -> Option<NextStep> {
    let change = seen.change.as_ref()?;
    let verb = change.aim.verb;
    if !verb.reseeds_data() && verb != Operation::Delete {
        return None;
    }
    let cause = format!(
        "{}, but its command is no longer running",
        change.describe(seen.now)
    );
    let finish = change.aim.suggestion(&seen.name)?;
    if verb == Operation::Quorum
        && change.seeded.is_none()
        && let Some(member) =
            blocked(seen).find(|it| matches!(it.root_cause(seen), Some(RootCause::NodeGone(_))))
        && let Some(repair) =
            commands::repair_quorum(seen, &change.aim.servers | &[member.id].into())
    {
        let action = "if the node is gone for good, finish the quorum repair without that disk";
        return Some(servers::step(seen, &member, action).command(repair));
    }
    let back = revert_suggestion(&change.aim, seen).filter(|_| match verb {
        Operation::Quorum => is_blocked(seen),
        Operation::Restore => seen.ensemble().is_none_or(|it| {
            it.roles()
                .into_keys()
                .any(|id| may_have_data(seen, id, |it| it.marked && it.lasts()))
        }),
        _ => true,
    });
    if let Some(back) = back {
        let step = NextStep::new(cause, "start the servers again with the data that they had");
        return Some(step.command(back).otherwise("finish that change", finish));
    }
    let has_failed = change.aim.desired.as_deref() == Some(NO_USABLE_DISK)
        || change.seeded.is_some() && !may_have_data(seen, ServerId::any(1), Claim::lasts);
    if verb == Operation::Quorum && has_failed {
        return Some(stopped_repair(seen, change));
    }
    if let Fact::Known(Some(quota)) = &seen.inspection.restore_quota {
        let cause = format!("{cause}, and ResourceQuota {quota} has no room for its pod");
        let action = format!("ask the cluster's administrator to raise ResourceQuota {quota}");
        return Some(NextStep::new(cause, action));
    }
    if let Fact::Known(Some(why)) = &seen.inspection.restore_rejection {
        let action = "ask the cluster's administrator to admit that pod, because no setting can \
            change before the restore has ended";
        return Some(NextStep::new(
            format!("{cause}, and its pod is rejected: {why}"),
            action,
        ));
    }
    obstacle(seen).or_else(|| Some(NextStep::new(cause, "finish that change").command(finish)))
}

fn stopped_repair(seen: &Observed, change: &Announcement) -> NextStep {
    let read = change.read.as_deref().cloned().unwrap_or_default();
    let mut cause = "a quorum repair has no disk with which it can safely continue".to_owned();
    for (id, file) in &read.copies {
        cause.extend([
            "; it has saved a readable copy of server ",
            &id.to_string(),
            " as ",
            file,
        ]);
    }
    let action = "restore a readable copy that it has saved, or a backup, whichever is newest";
    let step = NextStep::new(cause, action).command(commands::restore(seen));
    let repair = commands::repair_quorum(seen, &change.aim.servers | &read.dispensable);
    match repair.filter(|_| !read.dispensable.is_empty()) {
        Some(repair) => {
            let who = formatting::servers(read.dispensable.into_iter());
            let action = format!(
                "keep the copies, and continue without the disk of {who}, which may have had later \
                 writes"
            );
            step.preceded_by(Action::new(action, repair))
        }
        None => lost_quorum::or_start_over(step, seen),
    }
}

fn may_have_data(seen: &Observed, id: ServerId, has_data: fn(&Claim) -> bool) -> bool {
    seen.claim_of(id).map_or(!seen.knows_claims(), has_data)
}

/// Returns the helper pod and the servers that cannot start or stop because of a node.
pub(super) fn blocked(seen: &Observed) -> impl Iterator<Item = Member> {
    let has_failed = |it: &Member| {
        it.pod
            .as_ref()
            .is_some_and(|pod| pod.is_on_failed_node(seen.now))
    };
    let is_pending = |it: &Member| it.scheduler_message(seen).is_some() && it.claim.is_some();
    let helper = seen.inspection.restore_helper.known();
    let helper = helper.and_then(|it| it.as_deref().cloned());
    let helper = helper.map(|(id, pod, claim)| Member {
        pod: Some(pod),
        claim,
        ..Member::new(id)
    });
    let helper = helper.filter(|it| has_failed(it) || is_pending(it));
    seen.members
        .values()
        .filter(move |it| has_failed(it))
        .cloned()
        .chain(helper)
}

pub(crate) fn is_blocked(seen: &Observed) -> bool {
    blocked(seen).next().is_some()
}

/// Returns the step for a node that keeps a server from stopping, or the helper pod from running.
fn obstacle(seen: &Observed) -> Option<NextStep> {
    let seen = Observed {
        members: blocked(seen).map(|it| (it.id, it)).collect(),
        ..seen.clone()
    };
    let rules: [fn(&Observed) -> Option<NextStep>; _] = [
        servers::cordoned,
        obstacles::pending_pod,
        |seen: &Observed| servers::unknown_node(seen, servers::stranded_claim),
        servers::stranded_claim,
        servers::node_down,
    ];
    rules.iter().find_map(|rule| rule(&seen))
}
