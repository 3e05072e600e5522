//! The states in which an incident begins: real verbs that were killed halfway.

use std::collections::BTreeMap;
use std::fmt;
use std::fs;
use std::path::Path;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::Mutex;
use std::sync::OnceLock;

use serde_json::json;
use tempfile::TempDir;

use crate::search::actor::Actor;
use crate::search::data;
use crate::search::helper_pod::Helper;
use crate::search::platform::Platform;
use crate::search::platform::demands;
use crate::search::platform::nodes::HOSTNAME;
use crate::search::platform::pod_state;
use crate::search::safeguards::Safeguards;
use crate::search::scenarios::Start;
use crate::search::scenarios::Starts;
use crate::search::scenarios::after;
use crate::search::world::Shared;
use crate::search::world::World;

/// The unfinished changes, each with the fewest servers that it needs. One new server runs in
/// `growing`, both do in `joining`, and they vote in `promoting`. In `swapping`, a restore can no
/// longer be undone.
pub(super) const CHANGES: [(&str, u8); 12] = [
    ("none", 1),
    ("creating", 1),
    ("growing", 1),
    ("joining", 1),
    ("promoting", 1),
    ("shrinking", 3),
    ("updating", 1),
    ("replacing", 3),
    ("moving", 3),
    ("rotating", 1),
    ("restoring", 1),
    ("swapping", 1),
];

/// Flags with their fields and values.
const DEMANDS: [(&str, &str, &str); 5] = [
    ("priority-class", "priorityClass", "high"),
    ("service-account", "serviceAccount", "keeper"),
    ("topology-spread", "topologySpread", HOSTNAME),
    ("image-pull-policy", "imagePullPolicy", "Never"),
    ("storage-class", "storageClass", demands::CLASS),
];

const TEMPLATE: &str = r#"{"spec": {"containers": [{"name": "zookeeper", "env": [
    {"name": "EXTRA", "valueFrom": {"secretKeyRef": {"name": "extra", "key": "k"}}}
]}]}}"#;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Setup {
    pub(super) size: u8,
    pub(super) change: &'static str,
    pub(super) has_file: bool,
    pub(super) anti_affinity: &'static str,
    /// Whether the ensemble has the settings whose default asks nothing of the cluster.
    pub(super) has_demands: bool,
}

/// A cluster, and the files that its user has.
pub(super) struct Scene {
    pub(super) world: World,
    pub(super) file: Option<PathBuf>,
    pub(super) backup: Option<PathBuf>,
    /// A write that the last regular backup has.
    pub(super) backed_up: u64,
}

/// The scenes, each of which is prepared on first use.
pub(super) struct Scenes {
    prepared: Mutex<BTreeMap<Setup, Arc<OnceLock<Scene>>>>,
    folder: TempDir,
}

impl fmt::Display for Setup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let style = if self.has_file { "file" } else { "flags" };
        write!(f, "{style} {} {}", self.size, self.change)
    }
}

impl Setup {
    fn replicas(self) -> u8 {
        match self.change {
            "growing" | "joining" | "promoting" => self.size + 2,
            "shrinking" => self.size - 2,
            _ => self.size,
        }
    }

    fn declaration(self) -> String {
        let mut spec = json!({"replicas": self.replicas(), "antiAffinity": self.anti_affinity});
        if self.has_demands {
            for (_, field, value) in DEMANDS {
                spec[field] = value.into();
            }
            spec["nodeSelector"] = json!({"pool": "blue"});
            spec["podTemplate"] = serde_json::from_str(TEMPLATE).unwrap();
        }
        match self.change {
            "updating" => spec["config"] = json!({"maxClientCnxns": "500"}),
            "moving" => spec["storageClass"] = "fast".into(),
            _ => {}
        }
        let name = json!({"name": "zk"});
        json!({"apiVersion": "kubectl-zk/v1", "kind": "Ensemble", "metadata": name, "spec": spec})
            .to_string()
    }

    fn command(self, scene: &Scene, template: &Path) -> String {
        let replicas = self.replicas();
        let mut demands = String::new();
        if self.has_demands {
            demands = DEMANDS
                .map(|(flag, _, it)| format!(" --{flag} {it}"))
                .concat()
                + &format!(
                    " --node-selector pool=blue --pod-template {}",
                    template.display()
                );
        }
        match (self.change, &scene.file) {
            ("replacing", _) => format!("replace zk --id {replicas}"),
            ("rotating", _) => "user passwd zk --superuser".to_owned(),
            ("restoring" | "swapping", _) => {
                let backup = scene.backup.as_ref().unwrap().display();
                format!("restore zk --from {backup} --confirm zk --no-backup")
            }
            ("moving", Some(file)) => format!("apply -f {} --replace-disks", file.display()),
            (_, Some(file)) => format!("apply -f {}", file.display()),
            ("none" | "creating", _) => format!(
                "create zk --replicas {replicas} --anti-affinity {}{demands}",
                self.anti_affinity
            ),
            ("updating", _) => "update zk --config maxClientCnxns=500".to_owned(),
            ("moving", _) => "update zk --storage-class fast --replace-disks".to_owned(),
            _ => format!("scale zk --replicas {replicas}"),
        }
    }

    fn is_halfway(self, before: &World, now: &World) -> bool {
        let (size, sets) = (usize::from(self.size), now.store.of("statefulsets").count());
        let (old, new) = (&before.disks, &now.disks);
        match self.change {
            "creating" => size / 2 < sets,
            "growing" => size < sets,
            "joining" => size + 1 < sets,
            "promoting" | "shrinking" => new.list.voters().len() != size,
            "updating" | "rotating" => old.servers.keys().any(|it| !new.servers.contains_key(it)),
            "replacing" | "moving" => old.claims.keys().any(|it| !new.claims.contains_key(it)),
            "swapping" => now.change()["seeded"].is_object(),
            _ => Helper::running(&now.store).is_some(),
        }
    }
}

impl Scenes {
    pub(super) fn new() -> Self {
        Self {
            prepared: Mutex::default(),
            folder: TempDir::new().unwrap(),
        }
    }

    pub(super) fn of(&self, setup: Setup) -> Scene {
        let cell = Arc::clone(self.prepared.lock().unwrap().entry(setup).or_default());
        let scene = cell.get_or_init(|| self.prepare(setup));
        Scene {
            world: copy(&scene.world),
            file: scene.file.clone(),
            backup: scene.backup.clone(),
            backed_up: scene.backed_up,
        }
    }

    fn prepare(&self, setup: Setup) -> Scene {
        let mut scene = if matches!(setup.change, "none" | "creating") {
            let mut world = Starts::new().of(setup.size, Start::Nothing, Safeguards::default());
            world.platform = Some(Platform::install(&mut world.store));
            for (resource, name) in [("secrets", demands::SECRET), ("serviceaccounts", "keeper")] {
                let object = json!({"metadata": {"name": name}, "data": {"k": "dg=="}});
                world.store.put(resource, "default", object);
            }
            Scene {
                world,
                file: None,
                backup: None,
                backed_up: 0,
            }
        } else {
            self.of(Setup {
                change: "none",
                ..setup
            })
        };
        let stem =
            format!("{setup} {} {}", setup.anti_affinity, setup.has_demands).replace(' ', "-");
        let [file, backup, template] =
            ["yaml", "tgz", "json"].map(|it| self.folder.path().join(&stem).with_extension(it));
        if setup.has_file {
            fs::write(&file, setup.declaration()).unwrap();
            scene.file = Some(file);
        }
        if matches!(setup.change, "restoring" | "swapping") {
            fs::write(&backup, data::archive(1, data::BACKUPS[0].1)).unwrap();
            scene.backup = Some(backup.clone());
        }
        fs::write(&template, TEMPLATE).unwrap();
        let line = setup.command(&scene, &template) + " --yes";
        if setup.change == "none" {
            let created = after(&scene.world, &line);
            scene.world = after(&created, &format!("backup zk -o {}", backup.display()));
            (scene.backup, scene.backed_up) = (Some(backup), created.disks.acknowledged);
        } else {
            scene.world = killed(&scene.world, &line, setup);
        }
        pass_time(&mut scene.world);
        scene
    }
}

fn killed(before: &World, line: &str, setup: Setup) -> World {
    let shared = Shared::new(copy(before));
    let mut actor = Actor::new(&shared, 0, line);
    let mut requests = 0;
    while !setup.is_halfway(before, &shared.lock()) {
        requests += 1;
        actor.go(requests);
        assert!(actor.ended.is_none(), "{line}: {:?}", actor.ended);
    }
    actor.kill();
    copy(&shared.lock())
}

pub(super) fn copy(world: &World) -> World {
    world.copy(Safeguards::default())
}

/// Lets servers join, clients write, the lease expire and pods become overdue.
pub(super) fn pass_time(world: &mut World) {
    world.prepare(|_| ());
    Helper::start(&mut world.store, &mut world.disks);
    for _ in 0..4 {
        world.disks.tick();
        world.disks.write();
    }
    world.age();
    world.prepare(|_| ());
    for (_, pod) in world
        .store
        .objects
        .iter_mut()
        .filter(|(key, _)| key.0 == "pods")
    {
        pod_state::age(pod);
    }
}
