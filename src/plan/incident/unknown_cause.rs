//! What `status` says if it has no cure: that the cause is unknown, which peers the server can and
//! cannot reach, and which command shows more.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Probe;
use crate::health::checks::servers::NOT_READY;
use crate::health::checks::servers::SERVER_DOWN;
use crate::health::finding::Finding;
use crate::plan::incident::next_step::NextStep;
use crate::plan::incident::trial;

pub(super) const NO_CURE: &str = "no command is known to cure this";
const NO_CAUSE: &str = "the cause is unknown, so no command is known to cure it";

/// Describes a server in trouble. One that looks for a quorum may only be waiting for the others.
pub(super) fn of_server(seen: &Observed) -> Option<NextStep> {
    let troubled = seen.members.values().filter(|it| it.is_in_trouble(seen));
    let member = troubled.min_by_key(|it| {
        let is_looking = matches!(it.probe, Probe::NotServing);
        (is_looking, !it.is_stuck(seen), !is_cut_off(it, seen))
    })?;
    let mut findings = [SERVER_DOWN, NOT_READY]
        .into_iter()
        .flat_map(|it| it.findings(seen));
    let found = findings.find(|it| it.servers.contains(&member.id))?;
    let is_diagnosed = member.trouble(seen).is_some_and(|it| it.lasting);
    let mut words = vec![if is_diagnosed { NO_CURE } else { NO_CAUSE }.to_owned()];
    for (is_reached, verb) in [(false, "cannot reach"), (true, "reaches")] {
        let ids: Vec<ServerId> = peers(member, is_reached).collect();
        words.extend((!ids.is_empty()).then(|| {
            let others = servers(ids.into_iter());
            format!("by its log, server {} {verb} {others}", member.id)
        }));
    }
    if let Some(node) = member.node().filter(|_| is_cut_off(member, seen)) {
        words.push(format!(
            "ask the cluster's administrator to check the network of node {node}"
        ));
    }
    Some(without_cure(found, words.join("; ")))
}

/// Offers the finding's command only as a way to learn more.
pub(super) fn without_cure(found: Finding, words: String) -> NextStep {
    let step = NextStep::new(found.what, words).unconfirmed();
    match found.fix.filter(trial::only_reads) {
        Some(look) => step.otherwise("investigate with this command, which only reads", look),
        None => step,
    }
}

fn peers(member: &Member, is_reached: bool) -> impl Iterator<Item = ServerId> {
    let contacts = member.pod.iter().flat_map(|it| &it.peer_contacts);
    let others = contacts.filter(move |(_, it)| **it == is_reached);
    others.map(|(id, _)| *id)
}

/// Whether the server cannot reach a peer that runs.
pub(super) fn is_cut_off(member: &Member, seen: &Observed) -> bool {
    let mut others = peers(member, false).filter_map(|id| seen.members.get(&id));
    others.any(|it| matches!(it.probe, Probe::Answered(_) | Probe::NotServing))
}

pub(super) fn has_cut_off_server(seen: &Observed) -> bool {
    seen.members.values().any(|it| is_cut_off(it, seen))
}
