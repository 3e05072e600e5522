//! The next steps for an ensemble's deleted or edited objects: an unusable intent, lost labels,
//! missing StatefulSets, a missing seal, or a NetworkPolicy that blocks the peers.

use crate::ensemble::Member;
use crate::ensemble::ObjectRef;
use crate::ensemble::Observed;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::intent::voter_count::quorum;
use crate::ensemble::observed::drift::restore_labels_command;
use crate::ensemble::observed::known_or_hidden::Fact;
use crate::health::finding::recreate_command;
use crate::plan::incident::commands;
use crate::plan::incident::findings;
use crate::plan::incident::next_step::NextStep;
use crate::plan::incident::unknown_cause;

const RECREATE: &str = "create the missing objects again, which keeps all data";
const RELABEL: &str = "restore the labels";

/// Every other command needs the intent, and finds the objects by their labels.
pub(super) fn unusable_intent(seen: &Observed) -> Option<NextStep> {
    findings::step(seen, &["relabelled"], RELABEL)
        .or_else(|| unlabelled_objects(seen))
        .or_else(|| start_over(seen))
        .or_else(|| {
            let action = "correct that first, because no other command works";
            let mut step = findings::step(seen, &["no-intent", "bad-intent"], action)?;
            if step.action.command == Some(recreate_command(seen).into()) {
                step.action.command = Some(commands::create(seen));
            }
            Some(step)
        })
}

fn unlabelled_objects(seen: &Observed) -> Option<NextStep> {
    // A StatefulSet that controls a pod exists, unless the garbage collector has yet to see its deletion.
    let knows_sets = seen.ensemble().is_some()
        && seen.missing_rights.is_empty()
        && !seen.is_deleting_stateful_sets();
    let unlisted = |member: &Member| {
        let pod = member.pod.as_ref().filter(|it| !it.deleting)?;
        let name = seen.name.stateful_set(member.id);
        let set = ObjectRef::new("statefulset", &name).to_string();
        (member.workload.is_none() && pod.owner.as_ref() == Some(&set)).then_some(set)
    };
    let sets = seen
        .members
        .values()
        .filter(|_| knows_sets)
        .filter_map(unlisted);
    let all = sets
        .chain(seen.inspection.unlabelled.known_items().cloned())
        .collect::<Vec<_>>();
    all.first()?;
    let cause = format!("the ensemble's labels are missing on {}", all.join(", "));
    let label = restore_labels_command(&seen.name, all);
    let step = NextStep::new(cause, RELABEL).command(label);
    Some(step.explains(&["no-statefulset", "no-intent", "unsealed", "no-budget"]))
}

/// `create` cannot tell a majority of disks that was never created from one that was deleted.
fn start_over(seen: &Observed) -> Option<NextStep> {
    let is_unfinished = seen.has_lost_intent()
        && !seen.may_be_bootstrapped()
        && !seen.remembered
        && seen
            .members
            .values()
            .all(|it| it.answer().is_none() && !it.is_state_unknown())
        && seen.disks.iter().all(|id| seen.members.contains_key(id))
        && matches!(seen.inspection.identity, Fact::Known(Some(_)))
        && (1..quorum(seen.services.len())).contains(&seen.disks.len());
    let cause = "the intent and most disks are missing, and no quorum was ever recorded";
    let action = "if no client has written to the ensemble yet, delete it, and create it again; \
                  add its flags before you run this";
    is_unfinished.then(|| {
        NextStep::new(cause, action)
            .command(commands::start_over(seen))
            .otherwise_ask("ask the cluster's administrator to bring the other disks back")
            .explains(&["no-intent"])
    })
}

pub(super) fn missing(seen: &Observed) -> Option<NextStep> {
    let create =
        (commands::can_create(seen) && !may_bootstrap_again(seen)).then(|| commands::create(seen));
    if let Some(cause) = missing_servers(seen) {
        let step = NextStep::new(cause, RECREATE).command(create?);
        return Some(step.explains(&["no-statefulset", "client-service", "server-service"]));
    }
    let ids = ["no-config", "server-service", "client-service"];
    let Some(found) = findings::first(seen, &ids) else {
        return findings::step(
            seen,
            &["address-differs"],
            "give the servers the new address",
        );
    };
    // The finding's `update` stops at another fault, and at a server that has crashed for lack of a
    // Service. Only it replaces an outdated configuration.
    let prefers_create = if found.id == "no-config" {
        commands::has_other_fault(seen) && !seen.updating
    } else {
        commands::has_other_fault(seen) || seen.members.values().any(|it| it.is_stuck(seen))
    };
    let command = create.filter(|_| prefers_create);
    let step = NextStep::new(
        found.what,
        "restore the ensemble's objects, which keeps all data",
    );
    Some(step.command(command.or(found.fix)?).explains(&ids))
}

/// Connections outlive a new NetworkPolicy, so it is the cause only once an election fails.
pub(super) fn blocked_peers(seen: &Observed) -> Option<NextStep> {
    let is_cut_off =
        |it: &Member| it.has_looked_long(seen.now) || unknown_cause::is_cut_off(it, seen);
    let has_failed = seen.is_majority(is_cut_off)
        || seen.leader().is_some() && seen.members.values().any(is_cut_off);
    let found = findings::first(seen, &["blocked-peers"]).filter(|_| has_failed)?;
    let is_deleted = seen.ensemble()?.network_policy
        && matches!(&seen.inspection.ingress, Fact::Known(it) if !it.has_own_policy && !it.is_name_taken);
    Some(if is_deleted && commands::can_create(seen) {
        NextStep::new(found.what, RECREATE).command(commands::create(seen))
    } else {
        let action = "ask the cluster's administrator for a NetworkPolicy that allows this traffic";
        NextStep::new(found.what, action)
    })
}

/// Before the seal, a new server and one on a replaced disk would outvote a server that has data
/// and is down.
fn may_bootstrap_again(seen: &Observed) -> bool {
    !seen.may_be_bootstrapped()
        && seen.leader().is_none()
        && commands::has_other_fault(seen)
        && seen.disks.iter().any(|id| seen.has_later_claim(*id))
}

/// `create` waits for all servers. The commands that cure one of them also create the seal.
pub(super) fn unsealed(seen: &Observed) -> Option<NextStep> {
    findings::step(seen, &["unsealed"], RECREATE)
        .filter(|_| seen.leader().is_some())
        .filter(|_| commands::replace_losing_disks(seen).0.is_empty())
}

/// Describes the missing StatefulSets. A scale creates the servers that it adds, and needs those
/// that it removes only to regain a quorum.
pub(super) fn missing_servers(seen: &Observed) -> Option<String> {
    let ensemble = seen.ensemble().filter(|_| seen.missing_rights.is_empty())?;
    let mut ids: Vec<_> = ensemble.roles().into_keys().collect();
    if let Some(list) = seen.committed() {
        ids.retain(|id| list.servers.contains_key(id));
    } else {
        let voters = seen.recorded_voters();
        if seen
            .change
            .as_ref()
            .is_some_and(Announcement::involves_scale)
            && seen.leaving.is_empty()
        {
            let may_vote =
                |id| voters.contains(&id) && seen.claim_of(id).is_some_and(|it| it.marked);
            ids = ensemble
                .with_further_servers(may_vote)
                .roles()
                .into_keys()
                .collect();
        }
        ids.retain(|id| seen.disks.contains(id) || ensemble.is_ephemeral() || voters.contains(id));
    }
    ids.retain(|id| seen.members.get(id).is_none_or(|it| it.workload.is_none()));
    let names: Vec<String> = ids.iter().map(|id| seen.name.stateful_set(*id)).collect();
    match &names[..] {
        [] => None,
        [name] => Some(format!("StatefulSet {name} is missing")),
        _ => Some(format!("StatefulSets {} are missing", names.join(", "))),
    }
}
