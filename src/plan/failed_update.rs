//! Decides whether the settings of an unfinished update are the reason why a server is down.
//! Holds the time within which a server with working settings must join.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::announcement::Operation;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::ensemble::settings;
use crate::ensemble::settings::definition::PodPart;
use crate::ensemble::settings::pods::POD_TEMPLATE;
use crate::ensemble::settings::servers::CONFIG;
use crate::plan::rolling::unresponsive::is_loading;

/// Seconds within which a server with working settings joins, unless it is loading its data.
const JOIN_SECS: i64 = 120;

const PULL: [PodPart; 3] = [PodPart::Image, PodPart::PullPolicy, PodPart::PullSecrets];

/// A server that has since met another fault needs the cure of that one.
pub(crate) fn has_dropped_out(seen: &Observed, member: &Member) -> bool {
    seen.has_dropped_out(member) && member.root_cause(seen).is_none() && !member.has_bad_disk(seen)
}

/// Returns a server that is down for a reason that going back would remove.
pub(crate) fn broken_by_update(seen: &Observed) -> Option<&Member> {
    let before = seen
        .intent_before_update()
        .filter(|_| !seen.is_going_back())?;
    if let Some(member) = seen.updated_members().find(|it| has_dropped_out(seen, it)) {
        return Some(member);
    }
    if seen
        .change
        .as_ref()
        .is_some_and(|it| it.aim.verb == Operation::Undo)
    {
        return None;
    }
    let now = seen.ensemble()?;
    let is_unproven = seen.is_update_unproven();
    let is_late = |it: &Member| {
        let created = it.pod.as_ref().and_then(|it| it.created);
        let limit = JOIN_SECS + i64::from(seen.allowance().full_sync);
        created.is_some_and(|it| it + limit < seen.now) && !is_loading(it, seen.now)
    };
    let has_other_cause = seen.leader().is_none()
        && seen
            .members
            .values()
            .any(|it| it.root_cause(seen).is_some() || it.has_bad_disk(seen));
    // Going back cannot cure a server that was down with the earlier settings too.
    let was_down = |it: &Member| {
        seen.update_progress()
            .is_some_and(|all| all.down_before.contains(&it.id))
    };
    // Kubernetes does not read `zoo.cfg`, and objects only to the parts that its message names.
    let may_cause = |part: Option<PodPart>| {
        settings::differing(before, now).any(|it| match part {
            // A registry may answer an unknown name as it does missing credentials.
            Some(part)
                if PULL.contains(&part) && PULL.iter().any(|part| it.controls.contains(part)) =>
            {
                true
            }
            Some(part) => it.controls.contains(&part) || it.name == POD_TEMPLATE,
            None => it.name != CONFIG,
        })
    };
    let mut down = seen.updated_members().filter(|it| !it.serves_clients());
    down.find(
        |member| match (member.root_cause(seen), member.obstacle(seen)) {
            (None, Some(obstacle)) => may_cause(obstacle.part),
            (Some(RootCause::OutOfMemory), _) => {
                now.memory < before.memory
                    || now.effective_heap_mebibytes() < before.effective_heap_mebibytes()
            }
            (Some(RootCause::NoRoom(_) | RootCause::Quota(_) | RootCause::NodeUnknown(_)), _) => {
                is_unproven && !was_down(member) && may_cause(None)
            }
            (Some(_), _) => false,
            _ if member.has_bad_disk(seen) || member.lacks_member_list(seen.now) => false,
            _ => member.is_stuck(seen) || is_unproven && is_late(member) && !has_other_cause,
        },
    )
}
