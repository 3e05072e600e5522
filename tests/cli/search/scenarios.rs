//! The search space: every pair of mutating verbs on four ensemble sizes, each from a state in
//! which both have work to do.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::Mutex;
use std::sync::OnceLock;

use serde_json::json;

use crate::fake::objects::Key;
use crate::fake::objects::Store;
use crate::search::actor::Actor;
use crate::search::data::BACKUPS;
use crate::search::handover::Handover;
use crate::search::helper_pod::Helper;
use crate::search::model_sync::all;
use crate::search::model_sync::one;
use crate::search::model_sync::uid;
use crate::search::old_servers;
use crate::search::old_servers::Method;
use crate::search::safeguards::Safeguards;
use crate::search::users;
use crate::search::world::Shared;
use crate::search::world::World;
use crate::security::remove_safeguards;

/// The numbers of voters.
pub(crate) const SIZES: [u8; 4] = [1, 2, 3, 5];

/// The verbs by their short names.
pub(crate) const VERBS: [&str; 18] = [
    "create",
    "create-kept",
    "create-new",
    "up",
    "down",
    "down-data",
    "one",
    "restart",
    "restart-1",
    "memory",
    "setting",
    "undo",
    "move",
    "replace-1",
    "replace-2",
    "repair",
    "delete",
    "delete-data",
];

/// The verbs that start an ensemble again from one disk, and the verb that gives that up.
pub(crate) const RECOVERIES: [&str; 5] = [
    "restore",
    "restore-other",
    "restore-undo",
    "quorum",
    "quorum-lost",
];

/// The verbs that continue an adoption whose old servers have stopped.
pub(crate) const ADOPTIONS: [&str; 2] = ["adopt", "adopt-undo"];

/// The short names of `adopt` for a source whose servers still have all votes.
pub(crate) const HANDOVERS: [(&str, Method); 2] =
    [("swap", Method::Swap), ("seats", Method::Seats)];

/// The state before both commands start.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Start {
    /// No ensemble exists.
    Nothing,
    /// The ensemble was deleted, and its disks were retained.
    Kept,
    /// It serves.
    Serves,
    /// It serves with the client addresses in its member list, and without the safeguards.
    Earlier,
    /// It serves, and has a user.
    WithUser,
    /// That user has an old and a new password.
    Rotating,
    /// It serves after an update.
    Updated,
    /// It serves, but the member list has a stale address for the last server.
    Drifted,
    /// A restore was killed an hour ago. All servers have stopped, and its helper pod waits for the data.
    Restoring,
    /// There is no quorum, because the last servers run with new, empty disks.
    Emptied,
    /// There is no quorum, because the first servers are gone. Their disks exist, so they can come back.
    Stopped,
    /// An adoption was killed after it had stopped the old servers.
    Adopting,
    /// Only the source of an adoption exists.
    Source(Method),
    /// `adopt --observe` has joined servers without votes to the source.
    Joined(Method),
}

const ADOPT: &str = "adopt old --name zk --no-backup --dns-delay 1s";

const REPAIR: &str = "repair zk --quorum --confirm zk --save-to FOLDER";

/// The command line of a verb, if it is valid at this size.
pub(crate) fn line(verb: &str, size: u8) -> Option<String> {
    let down = match size {
        5 => 3,
        size => size - 1,
    };
    let line = match verb {
        "create" | "create-kept" => "create zk".to_owned(),
        "create-new" => format!("create zk --replicas {size}"),
        "up" => format!(
            "scale zk --replicas {}",
            if size == 2 { 3 } else { size + 2 }
        ),
        "down" if 1 < size => format!("scale zk --replicas {down}"),
        "down-data" if 1 < size => format!("scale zk --replicas {down} --delete-data"),
        "one" if 2 < size => "scale zk --replicas 1".to_owned(),
        "restart" => "restart zk".to_owned(),
        "restart-1" if 1 < size => "restart zk --id 1".to_owned(),
        "memory" => "update zk --memory 2Gi".to_owned(),
        "setting" => "update zk --config tickTime=3000".to_owned(),
        "upgrade" => "update zk".to_owned(),
        "undo" => "update zk --undo".to_owned(),
        "move" if 2 < size => "update zk --storage-class fast --replace-disks".to_owned(),
        "move-back" if 2 < size => "update zk --undo --replace-disks".to_owned(),
        "replace-1" => "replace zk --id 1".to_owned(),
        "replace-2" if 1 < size => "replace zk --id 2".to_owned(),
        "repair" => "repair zk --addresses".to_owned(),
        "delete" => "delete zk".to_owned(),
        "delete-data" => "delete zk --delete-data".to_owned(),
        "restore" | "restore-other" => {
            let (_, last) = BACKUPS.iter().find(|(name, _)| *name == verb)?;
            format!("restore zk --from BACKUP={last} --confirm zk --no-backup")
        }
        "restore-undo" => "restore zk --undo".to_owned(),
        "adopt" => "adopt old --no-backup".to_owned(),
        // Two servers lose their quorum at every restart, and a single one has no seat to spare.
        "swap" if size != 2 => ADOPT.to_owned(),
        "seats" if 2 < size => ADOPT.to_owned(),
        "adopt-undo" => "adopt old --undo".to_owned(),
        "quorum" => REPAIR.to_owned(),
        "quorum-lost" if 1 < size => {
            (1..=size.div_ceil(2)).fold(REPAIR.to_owned(), |line, id| format!("{line} --lost {id}"))
        }
        _ => users::line(verb)?.to_owned(),
    };
    Some(line + " --yes -q")
}

/// The initial state for two verbs, or `None` if no state suits both.
pub(crate) fn start(verbs: [&str; 2]) -> Option<Start> {
    let has = |verb| verbs.contains(&verb);
    if let Some((verb, method)) = HANDOVERS.into_iter().find(|(verb, _)| has(*verb)) {
        return Some(if verbs == [verb; 2] {
            Start::Source(method)
        } else {
            Start::Joined(method)
        });
    }
    match () {
        () if ADOPTIONS.into_iter().any(has) => Some(Start::Adopting),
        () if has("create-new") && has("create-kept") => None,
        () if RECOVERIES.into_iter().any(has) && (has("create-new") || has("create-kept")) => None,
        () if has("upgrade") => Some(Start::Earlier),
        () if has("user-drop-old") => Some(Start::Rotating),
        () if verbs.into_iter().any(|it| users::line(it).is_some()) => Some(Start::WithUser),
        () if has("restore-undo") => Some(Start::Restoring),
        () if has("quorum-lost") => Some(Start::Stopped),
        () if has("quorum") => Some(Start::Emptied),
        () if has("create-new") => Some(Start::Nothing),
        () if has("create-kept") => Some(Start::Kept),
        () if has("repair") => Some(Start::Drifted),
        () if has("undo") => Some(Start::Updated),
        () => Some(Start::Serves),
    }
}

/// An initial state that is prepared on first use.
type Prepared = Arc<OnceLock<World>>;

/// The initial states, by size.
pub(crate) struct Starts(Mutex<BTreeMap<(u8, Start), Prepared>>);

impl Starts {
    pub(crate) fn new() -> Self {
        Self(Mutex::default())
    }

    /// Returns a copy of an initial state.
    pub(crate) fn of(&self, size: u8, start: Start, knobs: Safeguards) -> World {
        let prepared = Arc::clone(self.0.lock().unwrap().entry((size, start)).or_default());
        prepared
            .get_or_init(|| self.prepare(size, start))
            .copy(knobs)
    }

    fn prepare(&self, size: u8, start: Start) -> World {
        let of = |start| self.of(size, start, Safeguards::default());
        match start {
            Start::Nothing => {
                let mut world = World::default();
                world.prepare(Store::add_storage_classes);
                world
            }
            Start::Serves => after(
                &of(Start::Nothing),
                &format!("create zk --replicas {size} -q"),
            ),
            Start::Earlier => {
                let serves = of(Start::Serves);
                let mut intent = one(&serves.store, "configmaps", "zk").unwrap().clone();
                remove_safeguards(&mut intent);
                let mut world = of(Start::Nothing);
                world.prepare(|store| store.put("configmaps", "default", intent));
                after(&world, "create zk -q")
            }
            Start::WithUser => after(&of(Start::Serves), "user create zk app --path /app"),
            Start::Rotating => after(&of(Start::WithUser), "user passwd zk app"),
            Start::Kept => after(&of(Start::Serves), "delete zk --yes -q"),
            Start::Updated => after(&of(Start::Serves), "update zk --memory 3Gi -q"),
            Start::Drifted => {
                let mut world = of(Start::Serves);
                drift(&mut world, size);
                world
            }
            Start::Restoring => restoring(&of(Start::Updated), size),
            Start::Emptied => emptied(&of(Start::Updated), size),
            Start::Stopped => stopped(&of(Start::Updated), size),
            Start::Adopting => adopting(&of(Start::Serves), size),
            Start::Source(method) => source(size, method),
            Start::Joined(method) => {
                after(&of(Start::Source(method)), &format!("{ADOPT} --observe -q"))
            }
        }
    }
}

fn source(size: u8, method: Method) -> World {
    let mut world = World::default();
    world.prepare(|store| old_servers::install(store, size, method));
    for _ in 0..4 {
        world.disks.tick();
    }
    assert!(world.disks.has_leader());
    world.handover = Some(Handover::new(size));
    world
}

/// The world after a command.
pub(crate) fn after(world: &World, line: &str) -> World {
    let shared = Shared::new(world.copy(Safeguards::default()));
    let mut actor = Actor::new(&shared, 0, line);
    actor.go(usize::MAX);
    let ended = actor.ended.take().unwrap_or_default();
    assert_eq!(ended.code, Some(0), "{line}: {}", ended.said);
    let world = shared.lock();
    world.copy(Safeguards::default())
}

fn restoring(world: &World, size: u8) -> World {
    let shared = Shared::new(world.copy(Safeguards::default()));
    let mut actor = Actor::new(&shared, 0, &line("restore", size).unwrap());
    let mut requests = 0;
    while Helper::running(&shared.lock().store).is_none() {
        requests += 1;
        actor.go(requests);
        assert!(actor.ended.is_none(), "{:?}", actor.ended);
    }
    actor.kill();
    let mut world = shared.lock().copy(Safeguards::default());
    world.age();
    world
}

/// Two or five servers have taken the seats of a source, and must become three. One or three are yet
/// to replace a standalone server by way of a temporary one, which can still be undone.
fn adopting(serves: &World, size: u8) -> World {
    if matches!(size, 2 | 5) {
        let ids: Vec<u8> = (1..=size).collect();
        let record = json!({"method": "seats", "phase": "resizing", "seats": ids, "stopped": ids});
        let mut world = serves.copy(Safeguards::default());
        world.prepare(|store| {
            store.seed_adoption(size, &json!({"replicas": 3, "adoption": record}));
        });
        return world;
    }
    let record = json!({"method": "copy", "phase": "joining", "stopped": [1]});
    let mut world = World::default();
    world.prepare(|store| {
        for (resource, name) in [("configmaps", "zk"), ("secrets", "zk-identity")] {
            store.put(
                resource,
                "default",
                one(&serves.store, resource, name).unwrap().clone(),
            );
        }
        store.seed_adoption(1, &json!({"adoption": record}));
    });
    world
}

/// A single server keeps its disk, and so its quorum.
fn emptied(world: &World, size: u8) -> World {
    let mut world = world.copy(Safeguards::default());
    world.prepare(|store| {
        for id in (size / 2).max(1) + 1..=size {
            store.remove("persistentvolumeclaims", &format!("data-zk-server-{id}-0"));
            store.remove_pod(&pod(id));
        }
    });
    if size == 5 {
        fall_behind(&mut world, 1);
    }
    world
}

fn stopped(world: &World, size: u8) -> World {
    let mut world = world.copy(Safeguards::default());
    world.prepare(|store| {
        for id in 1..=size.div_ceil(2) {
            store.remove("statefulsets", &format!("zk-server-{id}"));
            store.remove_pod(&pod(id));
        }
    });
    if size == 5 {
        fall_behind(&mut world, 5);
    }
    world
}

fn pod(id: u8) -> Key {
    (
        "pods".to_owned(),
        "default".to_owned(),
        format!("zk-server-{id}-0"),
    )
}

/// Takes the last write off one of two surviving disks, so that it matters which one a repair chooses.
fn fall_behind(world: &mut World, id: u8) {
    let name = format!("data-zk-server-{id}-0");
    let claim = uid(one(&world.store, "persistentvolumeclaims", &name).unwrap());
    world.disks.claims.get_mut(&claim).unwrap().last -= 1;
}

/// Makes a server's address in the member list differ from that of its Service.
fn drift(world: &mut World, id: u8) {
    let line = world.disks.list.lines.get_mut(&id).unwrap();
    "10.96.9.9".clone_into(&mut line.host);
    world.disks.settle();
    assert!(all(&world.store, "services").count() > 0);
}
