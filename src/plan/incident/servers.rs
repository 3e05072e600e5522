//! The next steps for servers that are down for a known root cause, such as a lost or cordoned
//! node, a hung server, a full disk or lack of memory.

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::Storage;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::ensemble::settings::servers::STORAGE;
use crate::ensemble::suggestion::command;
use crate::ensemble::suggestion::scale_command;
use crate::health::finding::recreate_command;
use crate::health::resource_limits;
use crate::plan::incident::commands;
use crate::plan::incident::next_step::NextStep;
use crate::text::Text;
use crate::text::text;

pub(super) const ASK: &str = "ask the cluster's administrator to";

/// Returns the servers that are down for a known cause.
fn causes(seen: &Observed) -> impl Iterator<Item = (&Member, RootCause)> {
    let members = seen.members.values();
    members.filter_map(|it| Some((it, it.root_cause(seen)?)))
}

/// Returns a step whose cause is that of `member`, and of all servers with the same one.
pub(super) fn step(seen: &Observed, member: &Member, action: impl Into<Text>) -> NextStep {
    let cause = member.root_cause(seen);
    let alike = causes(seen).filter(|(_, it)| Some(it) == cause.as_ref());
    let ids: BTreeSet<ServerId> = alike.map(|(it, _)| it.id).chain([member.id]).collect();
    let who = servers(ids.iter().copied());
    let text = match &cause {
        Some(RootCause::Quota(name)) => text!("ResourceQuota {name} has no room for {who}"),
        Some(RootCause::Cordoned(it)) => {
            text!("{} is cordoned, so {who} cannot start", node(it.as_ref()))
        }
        Some(RootCause::NoRoom(_)) => text!("no node takes {who}"),
        Some(RootCause::NodeDown(it)) => text!("{} of {who} is not ready", node(it.as_ref())),
        Some(RootCause::NodeGone(it)) => text!(
            "{} with the data of {who} no longer exists",
            node(it.as_ref())
        ),
        Some(RootCause::NodeUnknown(it)) => text!(
            "{} with the data of {who} is tainted, down or deleted",
            node(it.as_ref())
        ),
        Some(RootCause::FullDisk) => text!("there is no space left on the disk of {who}"),
        Some(RootCause::LostDisk) => text!("the disk of {who} is lost"),
        _ => {
            let why = member.trouble(seen).map(|it| it.description());
            let why = why.unwrap_or_else(|| "it does not serve".into());
            text!("server {}: {}", member.id, why)
        }
    };
    NextStep::new(text, action)
}

fn node(name: Option<&String>) -> String {
    name.map_or_else(|| "a node".to_owned(), |it| format!("node {it}"))
}

pub(super) fn stopped(seen: &Observed) -> Option<NextStep> {
    let sets = seen
        .members
        .values()
        .filter_map(|it| Some((it.id, it.workload.as_ref()?)));
    let stopped = sets.filter(|(_, it)| it.replicas == 0);
    let (ids, names): (Vec<ServerId>, Vec<&String>) =
        stopped.map(|(id, it)| (id, &it.name)).unzip();
    ids.first()?;
    let who = servers(ids.iter().copied());
    if let Some(ensemble) = seen.ensemble().filter(|_| seen.has_suspended_server()) {
        let start = scale_command(&seen.name, ensemble.replicas, 0);
        let step = NextStep::new(
            format!("scale --replicas 0 has stopped {who}"),
            "start the ensemble",
        );
        return Some(
            step.command(start)
                .summarizes(&["server-down", "scaled"])
                .about(ids),
        );
    }
    let cause = if seen.is_stopped() {
        "the ensemble is stopped, because its StatefulSets were scaled to 0".to_owned()
    } else {
        format!("the StatefulSet of {who} was scaled to 0")
    };
    let start = command!("kubectl scale statefulset")
        .args(names)
        .args(["--replicas", "1"]);
    let step = NextStep::new(cause, format!("start {who}")).command(start);
    Some(step.summarizes(&["server-down", "scaled"]).about(ids))
}

pub(super) fn cordoned(seen: &Observed) -> Option<NextStep> {
    causes(seen).find_map(|(member, cause)| {
        let RootCause::Cordoned(name) = cause else {
            return None;
        };
        let step = match name {
            Some(name) => {
                let action =
                    format!("if its maintenance is over or can wait, uncordon node {name}");
                step(seen, member, action)
                    .command(command!("kubectl uncordon {}", name).in_cluster())
            }
            None => step(seen, member, format!("{ASK} uncordon it")),
        };
        Some(or_move(step, seen, member))
    })
}

/// Offers to move a server that its disk ties to a node.
pub(super) fn or_move(step: NextStep, seen: &Observed, member: &Member) -> NextStep {
    let has_data = member.claim.as_ref().is_some_and(|it| it.marked);
    match commands::replace(seen, member.id).filter(|_| has_data) {
        Some(command) => {
            let text = format!("if another node has room, {}", new_disk(member));
            step.otherwise(text, command)
        }
        None => step,
    }
}

fn new_disk(member: &Member) -> String {
    format!(
        "give server {} an empty disk, which it fills from the other servers",
        member.id
    )
}

/// A StatefulSet retries a pod that waited for the deletion of its claim only after up to 17 minutes.
pub(super) fn deleted_claim(seen: &Observed) -> Option<NextStep> {
    seen.members.values().find_map(|member| {
        let why = member.workload.as_ref()?.failed_create.as_ref()?;
        let action = "that claim is gone by now, so retry the pod";
        (why.contains("is being deleted") && member.claim.is_none() && member.is_stuck(seen))
            .then(|| step(seen, member, action).command(recreate_command(seen)))
    })
}

/// The other voters have every write, so nothing needs to be saved first. Voters have the lowest ids.
pub(super) fn replaceable(seen: &Observed) -> Option<NextStep> {
    causes(seen).find_map(|(member, cause)| {
        let step = match &cause {
            RootCause::DamagedData | RootCause::LostDisk => step(seen, member, new_disk(member)),
            RootCause::NodeDown(name)
            | RootCause::NodeGone(name)
            | RootCause::NodeUnknown(name) => {
                let action = format!(
                    "if the node is switched off and gone for good, {}",
                    new_disk(member)
                );
                step(seen, member, action).otherwise_ask(bring_back(name.as_ref()))
            }
            _ => return None,
        };
        Some(step.command(commands::replace(seen, member.id)?))
    })
}

/// The quorum does not count on a hung server, so its pod can be deleted where `restart` is refused.
pub(super) fn hung(seen: &Observed) -> Option<NextStep> {
    seen.members
        .values()
        .find_map(|it| restart_if_hung(seen, it))
}

pub(super) fn restart_if_hung(seen: &Observed, member: &Member) -> Option<NextStep> {
    let (_, mut restart) = member.hang_evidence(seen)?;
    let pod = member.pod.as_ref().filter(|it| it.exception.is_none())?;
    let can_roll = seen.leader().is_some() && seen.losing_disks().is_empty();
    if !can_roll || seen.change.is_some() || seen.updating || seen.is_scaling() {
        // An update restarts a hung follower by itself.
        let is_covered = seen.updating && can_roll;
        member
            .claim
            .as_ref()
            .filter(|it| it.lasts() && !is_covered)?;
        restart = command!("kubectl delete pod {} --now", pod.name);
    }
    let step = step(seen, member, "restart it");
    Some(
        step.command(restart)
            .explains(&["server-down"])
            .about([member.id])
            .unconfirmed(),
    )
}

fn bring_back(name: Option<&String>) -> String {
    let node = name.map_or_else(|| "the node".to_owned(), |it| format!("node {it}"));
    format!("{ASK} bring {node} back, which loses nothing")
}

/// Such a server keeps serving until its pod ends.
pub(super) fn terminating_disk(seen: &Observed) -> Option<NextStep> {
    let (ids, commands) = commands::replace_losing_disks(seen);
    let step = match ids[..] {
        [] => return None,
        [id] => NextStep::new(
            format!("the disk of server {id} is lost or being deleted"),
            new_disk(seen.members.get(&id)?),
        ),
        _ => NextStep::new(
            format!(
                "the disks of {} are lost or being deleted",
                servers(ids.into_iter())
            ),
            "give each an empty disk, which it fills from the other servers",
        ),
    };
    Some(commands.into_iter().fold(step, NextStep::command))
}

pub(super) fn full_disk(seen: &Observed) -> Option<NextStep> {
    let (member, _) = causes(seen).find(|(_, it)| *it == RootCause::FullDisk)?;
    let claim = member.claim.as_ref()?;
    let storage = &seen.ensemble()?.storage;
    let Storage::Claim { size, .. } = storage else {
        return None;
    };
    // A move leaves the old disks as they are.
    let has_grown = seen.is_moving_disks()
        || seen
            .intent_before_update()
            .is_some_and(|it| it.storage != *storage);
    // An update that restarts no server stops at any that cannot start.
    let is_blocked = seen.members.values().any(|it| {
        it.root_cause(seen) != Some(RootCause::FullDisk)
            && it.trouble(seen).is_some_and(|it| it.lasting)
    });
    let present = claim
        .size
        .parse::<Quantity>()
        .map_or(0, |it| it.mebibytes());
    let larger = STORAGE.set(Quantity::from_mebibytes(2 * size.mebibytes().max(present)));
    let enlarge = commands::update(seen, &larger).filter(|_| !has_grown && !is_blocked);
    let request = format!(
        "{ASK} enlarge or free space on the volume of PersistentVolumeClaim {}",
        claim.name
    );
    let can_expand = seen.inspection.can_expand_disks;
    let (action, command) = match (can_expand, enlarge, commands::replace(seen, member.id)) {
        (Some(true), Some(it), _) => ("enlarge the disks".to_owned(), it),
        (None, Some(it), replace) => {
            let step = step(
                seen,
                member,
                "if their StorageClass allows it, enlarge the disks",
            );
            let other = replace.as_ref().map_or(request, |_| new_disk(member));
            return Some(step.command(it).otherwise(other, replace));
        }
        (_, _, Some(it)) => (new_disk(member), it),
        _ => return Some(step(seen, member, request)),
    };
    Some(
        step(seen, member, action)
            .command(command)
            .otherwise_ask(request),
    )
}

/// A server that has come back counts too, because its data has not become smaller.
pub(super) fn out_of_memory(seen: &Observed) -> Option<NextStep> {
    let desired = seen.ensemble()?;
    let failed = seen
        .members
        .values()
        .filter(|it| resource_limits::needs_memory(it, seen));
    let (ids, pods): (Vec<ServerId>, Vec<_>) = failed
        .filter_map(|it| Some((it.id, it.pod.as_ref()?)))
        .filter(|(_, pod)| !pod.is_on_failed_node(seen.now))
        .unzip();
    let pod = pods.first()?;
    // The unfinished update is the cure, or admission withholds the memory.
    if pod
        .memory_limit
        .as_ref()
        .is_some_and(|it| *it < desired.memory)
    {
        return None;
    }
    let why = pod.last_end.as_ref()?.why();
    let cause = format!("{} ran out of memory: {why}", servers(ids.into_iter()));
    let command = commands::update(seen, &resource_limits::more_memory(seen)?)?;
    Some(
        NextStep::new(cause, "give the servers twice the memory")
            .command(command)
            .explains(&["restarted"]),
    )
}

/// A user who may not read nodes must find out whether one is gone.
pub(super) fn unknown_node(
    seen: &Observed,
    if_gone: fn(&Observed) -> Option<NextStep>,
) -> Option<NextStep> {
    let mut step = causes(seen).find_map(|(member, cause)| match cause {
        RootCause::NodeUnknown(name) => Some(step(seen, member, bring_back(name.as_ref()))),
        _ => None,
    })?;
    step.alternative = if_gone(seen).map(|it| it.action);
    Some(step)
}

/// Without a majority of other servers, the node may hold the only copy of some writes.
pub(super) fn node_down(seen: &Observed) -> Option<NextStep> {
    causes(seen).find_map(|(member, cause)| {
        let RootCause::NodeDown(name) = cause else {
            return None;
        };
        let step = step(seen, member, bring_back(name.as_ref()));
        let delete =
            name.map(|it| command!("kubectl delete node {} --interactive", it).in_cluster());
        let text =
            "if the node is switched off and gone for good, have it removed from the cluster";
        Some(step.otherwise(text, delete))
    })
}

/// A restore writes to the first disk, which must not be tied to a lost node.
pub(super) fn stranded_claim(seen: &Observed) -> Option<NextStep> {
    let member = seen.members.get(&ServerId::any(1))?;
    let (RootCause::NodeGone(name) | RootCause::NodeUnknown(name)) = member.root_cause(seen)?
    else {
        return None;
    };
    let delete = command!(
        "kubectl delete pvc {} --interactive",
        member.claim.as_ref()?.name
    );
    let action = "if the node is gone for good, delete the claim, so that a backup can be restored";
    let step = step(seen, member, action).command(delete);
    Some(step.otherwise_ask(bring_back(name.as_ref())))
}
