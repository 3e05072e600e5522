//! The invariants that must hold after a run, judged only by disks, member lists and objects. They
//! must stay independent of the planners.

use crate::fake::adoption::record_in;
use crate::search::actor::Ended;
use crate::search::data::BACKUPS;
use crate::search::model_sync::HELPER;
use crate::search::model_sync::all;
use crate::search::model_sync::one;
use crate::search::model_sync::uid;
use crate::search::old_servers::is_old;
use crate::search::world::World;

/// Returns the violations after both commands have ended and the cluster has settled.
pub(crate) fn faults(world: &World, verbs: [&str; 2], ended: &[Option<Ended>; 2]) -> Vec<String> {
    let mut faults = faults_except_data(world, verbs, ended);
    let lasts = !verbs.contains(&"delete-data");
    if lasts {
        faults.extend(world.disks.violations.iter().cloned());
        faults.extend(lost(world));
        faults.extend(without_quorum(world));
    }
    faults
}

/// Returns the violations that count even if the data was meant to be deleted.
pub(crate) fn faults_except_data(
    world: &World,
    verbs: [&str; 2],
    ended: &[Option<Ended>; 2],
) -> Vec<String> {
    let mut faults = Vec::new();
    for (verb, ended) in verbs.iter().zip(ended) {
        if let Some(Ended { code: None, said }) = ended {
            faults.push(format!("command: {verb}: {said}"));
        }
    }
    if world.deleted_foreign_helper {
        faults.push(
            "helper pod: a command deleted the pod of the command that had taken over".to_owned(),
        );
    }
    faults.extend(servers_without_intent(world));
    faults.extend(stranded(world));
    faults
}

/// A command that reported success although no server ever served the data that it promised.
pub(crate) fn false_success(world: &World, verb: &str, ended: Option<&Ended>) -> Option<String> {
    ended.filter(|it| it.code == Some(0))?;
    let mut served = world.disks.served.iter();
    let is_true = match (verb, BACKUPS.iter().find(|(name, _)| *name == verb)) {
        (_, Some((_, backup))) => served.any(|(_, origin)| origin == backup),
        ("restore-undo", _) => served.any(|(generation, _)| *generation == 0),
        ("quorum" | "quorum-lost", _) => served.any(|(generation, _)| 0 < *generation),
        _ => true,
    };
    (!is_true).then(|| format!("false success: {verb}"))
}

/// Whether an ensemble without a quorum was deleted before it was recovered, and a retained disk
/// has every acknowledged write.
pub(crate) fn is_kept_unrecovered(world: &World) -> bool {
    let mut disks = world.disks.claims.values();
    let is_kept = disks.any(|it| !it.going && it.last == world.disks.acknowledged);
    is_kept && !is_there(world) && world.disks.swaps == 0 && world.disks.served.is_empty()
}

pub(crate) fn adoption_phase(world: &World) -> Option<String> {
    let record = record_in(one(&world.store, "configmaps", "zk")?);
    record["phase"].as_str().map(str::to_owned)
}

/// Whether an intent was created after an undo had deleted the first one.
pub(crate) fn was_undone_and_begun_again(world: &World) -> bool {
    let mut texts = world.log.iter().map(|it| &it.text);
    texts.any(|it| it.starts_with("delete configmaps/zk ") && it.ends_with("200"))
        && texts.any(|it| it.starts_with("create configmaps/zk ") && it.ends_with("201"))
}

/// Whether the Service of an adoption's source has left the old servers.
pub(crate) fn has_inherited_clients(world: &World) -> bool {
    one(&world.store, "services", "old").is_some_and(|it| it["spec"]["selector"]["app"] != "old")
}

/// Whether the ensemble has any StatefulSet or server pod. A helper pod that was created late is not
/// a server.
fn is_there(world: &World) -> bool {
    let of = |resource| all(&world.store, resource).any(|(name, it)| name != HELPER && !is_old(it));
    of("statefulsets") || of("pods")
}

/// A server's disk, unless it is being deleted: its last write, and whether it is empty.
fn disk(world: &World, id: u8) -> Option<(u64, bool)> {
    let claim = one(
        &world.store,
        "persistentvolumeclaims",
        &format!("data-zk-server-{id}-0"),
    )?;
    let disk = world.disks.claims.get(&uid(claim))?;
    (!disk.going).then_some((disk.last, disk.empty))
}

/// Checks that every acknowledged write is on the disks of a majority of the current voters.
fn lost(world: &World) -> Option<String> {
    let all = world.disks.acknowledged;
    let has_all = |id: u8| disk(world, id).is_some_and(|(last, _)| all <= last);
    let kept = all == 0 || world.disks.list.has_majority(has_all);
    (!kept).then(|| format!("lost: of the writes up to {all}, {}", told(world)))
}

/// Checks that a majority of the current voters has a StatefulSet and a non-empty disk.
fn without_quorum(world: &World) -> Option<String> {
    let may_vote = |id: u8| {
        let set = one(&world.store, "statefulsets", &format!("zk-server-{id}"));
        set.is_some() && disk(world, id).is_some_and(|(_, empty)| !empty)
    };
    let had_one = 0 < world.disks.acknowledged;
    let has_none = had_one && is_there(world) && !world.disks.list.has_majority(may_vote);
    has_none.then(|| format!("no quorum: {}", told(world)))
}

/// Checks that no servers exist without an intent.
fn servers_without_intent(world: &World) -> Option<String> {
    let has_intent = one(&world.store, "configmaps", "zk").is_some();
    let is_torso = is_there(world) && !has_intent;
    is_torso.then(|| "torso: servers are there, and no intent".to_owned())
}

/// A voter that could not start again: it lacks its Service, or the configuration that its StatefulSet names.
fn stranded(world: &World) -> Option<String> {
    let lacking = |id: u8| {
        let set = one(&world.store, "statefulsets", &format!("zk-server-{id}"))?;
        let volumes = set["spec"]["template"]["spec"]["volumes"].as_array()?;
        let maps = volumes.iter().map(|it| &it["configMap"]);
        let maps = maps.filter(|it| it["optional"] != true);
        let maps = maps.filter_map(|it| Some(("configmaps", it["name"].as_str()?.to_owned())));
        let mut needed = maps.chain([("services", format!("zk-peer-{id}"))]);
        let (_, name) = needed.find(|(kind, name)| one(&world.store, kind, name).is_none())?;
        Some(format!("torso: server {id} lacks {name}"))
    };
    world.disks.list.voters().into_iter().find_map(lacking)
}

/// Describes the voters' disks.
fn told(world: &World) -> String {
    let voters = world.disks.list.voters();
    let told = voters.iter().map(|id| {
        let set = one(&world.store, "statefulsets", &format!("zk-server-{id}"));
        let set = if set.is_some() {
            ""
        } else {
            ", no StatefulSet"
        };
        match disk(world, *id) {
            None => format!("server {id} has no disk that lasts{set}"),
            Some((_, true)) => format!("server {id} has an empty disk{set}"),
            Some((last, false)) => format!("server {id} has those up to {last}{set}"),
        }
    });
    told.collect::<Vec<_>>().join("; ")
}
