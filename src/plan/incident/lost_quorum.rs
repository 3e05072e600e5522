//! The last resort, when the disks with usable data are no majority: a quorum repair or a restore.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting;
use crate::ensemble::intent::voter_count::quorum;
use crate::ensemble::observed::live_objects::persistent_volumes::unclaimed;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::plan::incident::commands;
use crate::plan::incident::findings;
use crate::plan::incident::next_step::NextStep;
use crate::plan::incident::objects;
use crate::plan::incident::servers;
use crate::plan::restore::earlier_uuid::has_never_served;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Disk {
    Intact,
    /// It is not marked, but its server may have filled it.
    Uncertain,
    Empty,
    Damaged,
    Gone,
}

fn disk(seen: &Observed, id: ServerId) -> Disk {
    let member = seen.members.get(&id);
    let cause = member.and_then(|it| it.root_cause(seen));
    let lacks_list = member.is_some_and(|it| it.lacks_member_list(seen.now));
    match (cause, seen.claim_of(id)) {
        (Some(RootCause::NodeGone(_) | RootCause::NodeUnknown(_) | RootCause::LostDisk), _) => {
            Disk::Gone
        }
        (Some(RootCause::DamagedData), _) => Disk::Damaged,
        _ if seen.mismatched_disks().contains(&id) => Disk::Gone,
        _ if !seen.may_be_bootstrapped() && seen.has_later_claim(id) => Disk::Uncertain,
        _ if !seen.may_be_bootstrapped() => Disk::Intact,
        (_, None) => Disk::Gone,
        (_, Some(claim)) if claim.phase == "Lost" => Disk::Gone,
        (_, Some(claim)) if claim.marked && lacks_list => Disk::Uncertain,
        (_, Some(claim)) if claim.marked => Disk::Intact,
        (_, Some(claim)) if claim.phase == "Pending" => Disk::Empty,
        _ if lacks_list || member.and_then(|it| has_never_served(it, seen)) == Some(true) => {
            Disk::Empty
        }
        _ => Disk::Uncertain,
    }
}

/// Returns the servers' disks, if they cannot form a quorum.
fn lost_disks(seen: &Observed) -> Option<BTreeMap<ServerId, Disk>> {
    let ensemble = seen
        .ensemble()
        .filter(|it| !it.is_ephemeral() && seen.knows_claims())?;
    if seen
        .members
        .values()
        .any(|it| it.answer().is_some() || it.is_state_unknown())
    {
        return None;
    }
    let mut lists: Vec<BTreeSet<ServerId>> = vec![ensemble.replicas.ids().collect()];
    // A scale and a restore hide who votes.
    let change = seen.change.as_ref();
    let is_resizing = change.is_some_and(|it| it.involves_scale() || it.seeded.is_some());
    lists.extend(is_resizing.then(|| seen.recorded_voters()));
    // The retained disk of a removed server may be much older than a backup.
    let is_retired = |id| {
        !ensemble.roles().contains_key(&id)
            && !seen.recorded_voters().contains(&id)
            && disk(seen, id) == Disk::Intact
    };
    let ids = lists
        .iter()
        .flatten()
        .chain(seen.members.keys())
        .chain(seen.disks.iter().filter(|id| !is_retired(**id)));
    let disks: BTreeMap<ServerId, Disk> = ids.map(|id| (*id, disk(seen, *id))).collect();
    let lacks = |list: &BTreeSet<ServerId>, usable: &[Disk]| {
        list.iter().filter(|id| usable.contains(&disks[id])).count() < quorum(list.len())
    };
    let lacks_objects = objects::missing_servers(seen).is_some();
    // A change fills new disks before it marks them.
    let usable: &[Disk] = if change.is_some() || !seen.may_be_bootstrapped() {
        &[Disk::Intact, Disk::Uncertain]
    } else {
        &[Disk::Intact]
    };
    let is_certain =
        lists.iter().all(|it| lacks(it, usable)) || lacks_objects && !commands::can_create(seen);
    let has_failed = |it: &Member| matches!(disks[&it.id], Disk::Gone | Disk::Damaged);
    // Any disk may be needed if the member list is not the intended one. `create` follows the loss
    // of a scale's record.
    let is_list_unknown = is_resizing
        || change.is_some_and(|it| it.aim.verb == Operation::Create) && seen.may_be_bootstrapped()
        || disks
            .iter()
            .any(|(id, it)| !ensemble.roles().contains_key(id) && *it == Disk::Uncertain);
    let is_possible = seen
        .members
        .values()
        .any(|it| has_failed(it) || is_displaced(it, seen))
        || lists.iter().any(|it| lacks(it, &[Disk::Intact]))
        || !reattached(seen).is_empty()
        || is_list_unknown && disks.values().any(|it| *it != Disk::Intact);
    // Then only an election that does not end shows that the quorum needs a lost disk.
    let has_tried = |it: &Member| {
        it.has_looked_long(seen.now)
            || is_displaced(it, seen)
            || disks[&it.id] != Disk::Intact && it.is_stuck(seen)
    };
    let is_shown = is_possible
        && objects::missing(seen).is_none()
        && objects::blocked_peers(seen).is_none()
        && seen.members.values().all(has_tried);
    (is_certain || is_shown).then_some(disks)
}

/// Returns the servers whose claims count as marked only because their volumes were reattached.
/// Such a volume may have been empty.
fn reattached(seen: &Observed) -> BTreeSet<ServerId> {
    let is_assumed = |member: &&Member| {
        let claim = member.claim.as_ref().filter(|it| it.marked);
        let live = claim.and_then(|it| seen.objects.claims.get(&it.name));
        live.is_some_and(|it| !it.facts.marked)
    };
    seen.members
        .values()
        .filter(is_assumed)
        .map(|it| it.id)
        .collect()
}

/// Whether another server has taken the node of this one's disk. A repair stops that server.
fn is_displaced(member: &Member, seen: &Observed) -> bool {
    matches!(member.root_cause(seen), Some(RootCause::NoRoom(Some(_))))
        && member
            .scheduler_message(seen)
            .is_some_and(|it| it.contains("anti-affinity"))
}

/// Waits until no server is down for a curable cause, because it may bring the quorum back, and
/// because a repair must mount its disk.
pub(super) fn unless_curable(seen: &Observed) -> Option<NextStep> {
    let is_curable = |it: &Member| match it.root_cause(seen) {
        None => it.has_bad_disk(seen) || it.obstacle(seen).is_some(),
        Some(
            RootCause::NoStatefulSet
            | RootCause::NodeGone(_)
            | RootCause::LostDisk
            | RootCause::DamagedData,
        ) => false,
        Some(_) => !is_displaced(it, seen),
    };
    (!seen.members.values().any(is_curable)).then(|| recover(seen))?
}

pub(super) fn recover(seen: &Observed) -> Option<NextStep> {
    let disks = lost_disks(seen)?;
    let with = |kinds: &[Disk]| -> BTreeSet<ServerId> {
        disks
            .keys()
            .copied()
            .filter(|id| kinds.contains(&disks[id]))
            .collect()
    };
    let step = |action: &str| {
        let failed = with(&[Disk::Gone, Disk::Damaged]);
        let mut members = seen
            .members
            .values()
            .filter(|it| failed.contains(&it.id) || is_displaced(it, seen));
        if let Some(found) = findings::first(seen, &["lost-disks"]) {
            NextStep::new(found.what, action)
        } else if let Some(member) = members.find(|it| it.pod.is_some()) {
            servers::step(seen, member, action)
        } else {
            let new = &with(&[Disk::Gone, Disk::Empty, Disk::Uncertain]) | &reattached(seen);
            let who = formatting::servers(new.into_iter());
            NextStep::new(
                format!("no quorum forms, and the disks of {who} are new or missing"),
                action,
            )
        }
    };
    let restore = "restore a backup, which loses the writes after it";
    // A disk that survives is newer than any backup, whatever keeps the repair from reading it.
    if !with(&[Disk::Intact, Disk::Uncertain, Disk::Damaged]).is_empty() {
        let action = format!(
            "{}, save the remaining disks and continue with the newest of them, which may lack the \
             last writes",
            unless_back(seen, "the lost data")
        );
        let repair = commands::repair_quorum(seen, &with(&[Disk::Gone]) & &seen.disks)?;
        return Some(
            step(&action)
                .command(repair)
                .otherwise(restore, commands::restore(seen)),
        );
    }
    let command = commands::restore(seen).filter(|_| seen.mismatched_disks().is_empty())?;
    let action = format!("{}, {restore}", unless_back(seen, "the old disks"));
    let step = or_start_over(step(&action).command(command), seen);
    servers::stranded_claim(seen).or(Some(step))
}

/// Returns the condition of a step that gives up data.
fn unless_back(seen: &Observed, lost: &str) -> String {
    let volumes = unclaimed(seen.persistent_volumes()).into_values();
    let names: Vec<&str> = volumes
        .filter(|it| it.is_stranded)
        .map(|it| it.name.as_str())
        .collect();
    if names.is_empty() {
        return format!("unless {lost} can come back");
    }
    let names = names.join(", ");
    format!("unless the node of PersistentVolume {names} can come back")
}

/// Adds the way out for a user without a backup, unless a disk is known to have had data.
pub(super) fn or_start_over(step: NextStep, seen: &Observed) -> NextStep {
    let is_new = |id: &ServerId| seen.claim_of(*id).is_some_and(|it| !it.marked);
    if !seen.knows_claims() || !seen.disks.iter().all(is_new) {
        return step;
    }
    let action = "if there is no backup and you give up whatever the disks may hold, delete the ensemble \
                  with its CAs and passwords, and create an empty one; add its flags before you run this";
    step.otherwise(action, commands::start_over(seen))
}
