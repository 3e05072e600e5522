//! The next step for disks that are being deleted while the majority depends on them, and for disks
//! that a server may not write.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::disks_and_rescue_hints::PERMISSION_DENIED;
use crate::ensemble::observed::disks_and_rescue_hints::READ_ONLY;
use crate::ensemble::observed::live_objects::persistent_volumes::VolumesByServer;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::ensemble::suggestion::command;
use crate::plan::durable_majority_checks::affected_voters;
use crate::plan::durable_majority_checks::has_durable_majority;
use crate::plan::durable_majority_checks::rescue_size;
use crate::plan::durable_majority_checks::retention_refusal;
use crate::plan::incident::commands;
use crate::plan::incident::findings;
use crate::plan::incident::next_step::NextStep;
use crate::plan::incident::objects;
use crate::plan::incident::obstacles;
use crate::plan::incident::servers;
use crate::plan::incident::volume_commands;
use crate::plan::members::unfinished::has_pending_joiner;
use crate::plan::restore;
use crate::plan::rolling::unresponsive::is_loading;
use crate::text::Text;
use crate::text::text;

const ASK_FOR_RETAIN: &str = "ask the cluster's administrator to run status and follow its steps, \
    which need the rights to get and patch PersistentVolumes";

/// Saves the data of Terminating claims, and then moves it to claims that last.
pub(super) fn terminating_claims(seen: &Observed) -> Option<NextStep> {
    seen.ensemble()?;
    let has_data = |id: &ServerId| {
        let claim = seen.members.get(id).and_then(|it| it.claim.as_ref());
        claim.is_some_and(|it| it.deleting) || seen.response_of(*id).is_some()
    };
    let change = seen.change.as_ref();
    let is_intended = change.is_some_and(|it| it.aim.delete_data || it.aim.verb.reseeds_data());
    // Without a quorum, any disk may be the last with the newest writes.
    let needed = seen
        .committed()
        .map_or_else(|| seen.losing_disks(), |_| affected_voters(seen));
    if is_intended || !needed.iter().any(has_data) || has_durable_majority(seen) {
        return None;
    }
    if change.is_some_and(|it| it.is_lease_held(seen.now)) {
        return retain(seen);
    }
    if seen.leader().is_none() {
        let kept = retain(seen)
            .or_else(|| seal(seen))
            .or_else(|| reattach(seen));
        return kept
            .or_else(|| salvage(seen).filter(|_| !quorum_can_return(seen)))
            .or_else(|| crashed_server(seen));
    }
    let steps: [fn(&Observed) -> Option<NextStep>; _] = [
        retain,
        prepare,
        replace,
        // A scale that found no room has left its disks, and would find none again.
        |seen| {
            reattach(seen).filter(|_| seen.disks.iter().any(|id| !seen.members.contains_key(id)))
        },
        grow,
        // A pending server could take the node of one that restarts.
        |seen| abandon_scale(seen).filter(|_| has_pending_joiner(seen)),
        reattach,
        restore_in_place,
        abandon_scale,
    ];
    steps.iter().find_map(|step| step(seen))
}

/// Returns the step that must precede stopping servers whose claims are Terminating.
pub(crate) fn before_stopping(seen: &Observed) -> Option<NextStep> {
    [retain, reattach, salvage]
        .iter()
        .find_map(|step| step(seen))
}

fn step(seen: &Observed, action: impl Into<Text>) -> NextStep {
    let going = seen.losing_disks();
    let (claims, are, them) = match going.len() {
        1 => ("claim", "is", "it"),
        _ => ("claims", "are", "them"),
    };
    let cause = format!(
        "the {claims} of {} {are} being deleted, and the majority depends on {them}, so delete no pod",
        servers(going.into_iter())
    );
    NextStep::new(cause, action).explains(&["disk-going"])
}

fn after_backup(seen: &Observed, action: &str) -> NextStep {
    let backup = command!("kubectl zk backup {}", seen.name);
    step(seen, format!("take a backup, and then {action}")).command(backup)
}

fn volumes(seen: &Observed) -> VolumesByServer<'_> {
    let going = seen.losing_disks().into_iter();
    going
        .filter_map(|id| Some((id, seen.bound_volume(id)?)))
        .collect()
}

fn retain(seen: &Observed) -> Option<NextStep> {
    let mut volumes = volumes(seen);
    volumes.retain(|_, it| !it.is_retained);
    let action = "set the reclaim policy to Retain, so that the data outlives the claims; if you may \
        not, ask the cluster's administrator to run this";
    (!volumes.is_empty()).then(|| step(seen, action).command(volume_commands::retain(&volumes)))
}

/// A sole server has a quorum whenever it runs, but `create` seals only a quorum that it can see.
fn seal(seen: &Observed) -> Option<NextStep> {
    let pod = seen.members.get(&ServerId::any(1))?.pod.as_ref()?;
    if seen.may_be_bootstrapped()
        || seen.ensemble()?.replicas.get() != 1
        || !pod.deleting
        || pod.never_ran()
    {
        return None;
    }
    let name = seen.name.seal();
    let patch = serde_json::json!({"metadata": {"labels": labels::common(&seen.name)}}).to_string();
    let commands = [
        command!(
            "kubectl create configmap {} --from-literal=founded=true",
            name
        ),
        command!("kubectl patch configmap {} -p {}", name, patch),
    ];
    let step = step(
        seen,
        "if the server has ever served, create the seal, so that the next pod does not start an empty ensemble",
    );
    Some(
        commands
            .iter()
            .map(Text::from)
            .fold(step, NextStep::command),
    )
}

/// A replacement needs the ensemble's objects, and room for its new pod. These steps stop no server.
fn prepare(seen: &Observed) -> Option<NextStep> {
    let is_pending = |it: &Member| it.pod.as_ref().is_none_or(|pod| pod.node.is_none());
    let mut voters = seen
        .committed()?
        .voters()
        .filter_map(|(id, _)| seen.members.get(&id));
    let is_retained = affected_voters(seen)
        .iter()
        .all(|id| seen.retains_volume(*id));
    let needs_room = is_retained && voters.any(is_pending);
    let room = [
        servers::stopped,
        servers::cordoned,
        obstacles::rejected_pod,
        obstacles::pending_pod,
    ];
    objects::missing(seen).or_else(|| {
        room.iter()
            .filter(|_| needs_room)
            .find_map(|rule| rule(seen))
    })
}

fn replace(seen: &Observed) -> Option<NextStep> {
    let (ids, commands) = commands::replace_losing_disks(seen);
    ids.iter().find(|id| affected_voters(seen).contains(id))?;
    let action = match ids[..] {
        [id] => format!("give server {id} a new disk, which it fills from the others"),
        _ => format!(
            "give {} new disks in turn, which they fill from the others",
            servers(ids.into_iter())
        ),
    };
    Some(
        commands
            .into_iter()
            .fold(after_backup(seen, &action), NextStep::command),
    )
}

fn grow(seen: &Observed) -> Option<NextStep> {
    let is_faulty = |it: &Member| {
        it.is_stuck(seen)
            || matches!(
                it.root_cause(seen),
                Some(RootCause::FullDisk | RootCause::NodeDown(_))
            )
    };
    if !seen.rescue_scale_fits || seen.members.values().any(is_faulty) {
        return None;
    }
    let observers = seen.ensemble()?.observers.into();
    let scale = commands::scale(seen, rescue_size(seen)?.get().into(), observers)?;
    Some(after_backup(seen, "add servers until a majority has disks that last").command(scale))
}

/// A scale that found no room can keep `replace` from running.
fn abandon_scale(seen: &Observed) -> Option<NextStep> {
    let is_retained = affected_voters(seen)
        .iter()
        .all(|id| seen.retains_volume(*id));
    let back = commands::scale_to_committed(seen).filter(|_| is_retained)?;
    Some(after_backup(seen, "abandon the unfinished scale").command(back))
}

/// Restarts servers on their own volumes, if there is no quorum or too few voters to replace one.
fn reattach(seen: &Observed) -> Option<NextStep> {
    let is_needed = seen.serving().next().is_none() || seen.committed()?.voters().count() < 3;
    is_needed.then(|| restart_on_retained(seen))?
}

/// An outage is the way out if the Terminating claims block the change that a voter needs.
pub(super) fn last_resort(seen: &Observed) -> Option<NextStep> {
    let is_needed = seen.leader().is_some()
        && !affected_voters(seen).is_empty()
        && !has_durable_majority(seen)
        && !seen.members.values().any(|it| is_loading(it, seen.now))
        && findings::starting_server(seen).is_none();
    is_needed.then(|| restart_on_retained(seen))?
}

fn restart_on_retained(seen: &Observed) -> Option<NextStep> {
    let can_restart = |it: &Member| {
        it.workload.is_some()
            && (!it.probe.is_inconclusive() || it.pod.as_ref().is_some_and(|pod| pod.fails_probe))
            && it.pod.as_ref().is_none_or(|pod| pod.node_trouble.is_none())
    };
    let mut volumes = volumes(seen);
    volumes
        .retain(|id, _| seen.retains_volume(*id) && seen.members.get(id).is_some_and(can_restart));
    let who = servers(volumes.keys().copied());
    let action = format!("restart {who} with the retained data on a new claim");
    let step = if seen.serving().next().is_none() {
        step(seen, action)
    } else {
        after_backup(seen, &format!("{action}; clients wait meanwhile"))
    };
    (!volumes.is_empty()).then(|| step.command(volume_commands::reattach(seen, &volumes)))
}

/// The claim of a crashed server cannot be copied, and a quorum repair would delete it unread.
fn crashed_server(seen: &Observed) -> Option<NextStep> {
    let is_at_risk = |it: &Member| {
        it.root_cause(seen) == Some(RootCause::LostDisk)
            && it
                .claim
                .as_ref()
                .is_some_and(|claim| claim.phase == "Bound")
            && seen.bound_volume(it.id).is_none()
    };
    seen.members
        .values()
        .any(is_at_risk)
        .then(|| step(seen, ASK_FOR_RETAIN))
}

fn copy_name(seen: &Observed, of: &str) -> String {
    format!("{}-{of}-rescue.tgz", seen.namespace)
}

fn restore_from(seen: &Observed, file: &str) -> Text {
    // Without a leader, the copy takes the place of the safety backup.
    command!("kubectl zk restore {} --from {}", seen.name, file)
        .arg_if(seen.leader().is_none(), "--no-backup")
        .into()
}

/// The last resort of a serving ensemble, which needs no right outside its namespace.
fn restore_in_place(seen: &Observed) -> Option<NextStep> {
    let (list, going) = (seen.committed()?, affected_voters(seen));
    let may_return = |id: ServerId| {
        let member = seen.members.get(&id);
        member.is_none_or(|it| it.answer().is_none() && !it.has_bad_disk(seen))
    };
    let has_bad_disk = seen.members.values().any(|it| it.has_bad_disk(seen));
    if going.iter().all(|id| seen.retains_volume(*id))
        || list.voters().any(|(id, _)| may_return(id))
        || retention_refusal(seen).is_none() && !has_bad_disk
    {
        return None;
    }
    let back = commands::scale_to_committed(seen);
    match restore::refusal(&ChangeGoal::of(Operation::Restore), seen) {
        Some(restore::Refusal::Scaling) if back.is_some() => {}
        Some(_) => return Some(step(seen, ASK_FOR_RETAIN)),
        None => {}
    }
    let file = copy_name(seen, seen.name.as_str());
    let backup = command!("kubectl zk backup {} -o {}", seen.name, file);
    let action = "stop the clients, because later writes are lost, and then move the data to new \
        disks through a backup";
    let step = step(seen, action)
        .command(backup)
        .command(back)
        .command(restore_from(seen, &file));
    Some(step.otherwise_ask(format!("to avoid the outage, {ASK_FOR_RETAIN}")))
}

fn has_intact_disk(member: &Member, seen: &Observed) -> bool {
    member
        .claim
        .as_ref()
        .is_some_and(|it| it.marked || it.is_deleted())
        && !member.has_bad_disk(seen)
}

fn quorum_can_return(seen: &Observed) -> bool {
    let intact = seen
        .members
        .values()
        .filter(|it| has_intact_disk(it, seen))
        .count();
    seen.ensemble()
        .is_none_or(|it| it.replicas.quorum() <= intact)
}

/// Without a quorum, only a running pod can read a Terminating claim. Its files no longer change.
fn salvage(seen: &Observed) -> Option<NextStep> {
    let copy = |member: &Member| {
        let is_readable =
            matches!(member.probe, Probe::NotServing) && has_intact_disk(member, seen);
        let pod = member.pod.as_ref().filter(|_| is_readable)?;
        let file = copy_name(seen, &pod.name);
        let [exec, backup] = [
            command!("kubectl exec {} -c {}", pod.name, pod.container),
            command!("kubectl zk backup {} --from - -o {}", seen.name, file),
        ]
        .map(Text::from);
        Some((
            file,
            text!("{} -- tar -C /data -cz version-2 | {}", exec, backup),
        ))
    };
    let (files, copies): (Vec<_>, Vec<_>) = seen.members.values().filter_map(copy).unzip();
    // A crashed server cannot be copied, and may have later writes.
    let has_data = |it: &&Member| {
        it.claim
            .as_ref()
            .is_some_and(|claim| claim.marked && claim.phase != "Lost")
    };
    let misses_a_disk = seen
        .members
        .values()
        .filter(has_data)
        .any(|it| copy(it).is_none() && it.root_cause(seen) != Some(RootCause::DamagedData));
    let step = match &files[..] {
        [] => return None,
        _ if misses_a_disk => step(
            seen,
            format!("copy the readable disks, and {ASK_FOR_RETAIN}"),
        )
        .command(Text::join(&copies, " && ")),
        [file] => step(
            seen,
            "if the other servers cannot return, copy the last disk and restore it",
        )
        .command(Text::join(&copies, ""))
        .command(restore_from(seen, file)),
        _ => step(seen, "copy the disks")
            .command(Text::join(&copies, " && "))
            .otherwise(
                "if you have the copies, restore the one with the latest transaction",
                restore_from(seen, "FILE"),
            ),
    };
    Some(step)
}

/// Whether the start script fails to write for this reason.
fn cannot_write(member: &Member, reason: &str) -> bool {
    let pod = member.pod.as_ref().filter(|it| !it.running);
    let end = pod.and_then(|it| it.last_end.as_ref());
    end.is_some_and(|it| it.message.starts_with("cannot write ") && it.message.ends_with(reason))
}

pub(super) fn read_only(seen: &Observed) -> Option<NextStep> {
    let member = seen
        .members
        .values()
        .find(|it| cannot_write(it, READ_ONLY))?;
    let cause = format!("the volume of server {} is mounted read-only", member.id);
    let claim = seen.disk_name(member.id);
    Some(NextStep::new(
        cause,
        format!(
            "ask the cluster's administrator to repair the volume of PersistentVolumeClaim {claim}"
        ),
    ))
}

/// Names volumes that belong to another user, because their driver ignores `fsGroup`.
pub(super) fn denied_writes(seen: &Observed) -> Option<NextStep> {
    let ids: Vec<ServerId> = seen
        .members
        .values()
        .filter(|it| cannot_write(it, PERMISSION_DENIED))
        .map(|it| it.id)
        .collect();
    if ids.is_empty() || seen.updating {
        return None;
    }
    let user = seen.ensemble()?.placement.run_as_user;
    let user = user.map_or("the pod's user".to_owned(), |it| format!("user {it}"));
    let name = |id: &ServerId| {
        seen.volume_name(*id)
            .map_or(seen.disk_name(*id), str::to_owned)
    };
    let names: Vec<String> = ids.iter().map(name).collect();
    let cause = format!(
        "{user} may not write to the volume of {}",
        servers(ids.iter().copied())
    );
    let action = format!(
        "ask the cluster's administrator to give {user} the files of volume {}",
        names.join(", ")
    );
    let update = command!("kubectl zk update {} --pod-template FILE", seen.name);
    let step = NextStep::new(cause, action).otherwise(
        "add an init container that mounts the volume named data, and runs chown on it as root",
        update,
    );
    Some(step.explains(&["server-down"]).about(ids))
}
