//! Ensemble files, and the verbs `apply`, `diff -f` and `export`.

mod admission;
mod any_two_files;
mod bad_commits;
mod chart;
mod consent;
mod export;
mod file_format;
mod going_back;
mod health;
mod holds;
mod ordering;
mod shared_paths;
mod upkeep;
mod users;
mod values;
mod wording;
mod year;

use kubectl_zk::testing::Exit;
use serde_json::Value;
use serde_json::json;

use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::fake::objects::Store;
use crate::guard::clients::run_client_in;
use crate::guard::limits::set_data_size;
use crate::security::findings;
use crate::security::put_secret;

const NIGHT: &str = "--yes --scheduled";
const BACKUP: &str = "backup: {schedule: '@daily', to: pvc/backups, image: 'zk:1', keep: 30}";

/// The file of ensemble `zk`. `spec` is in YAML's flow style, such as `replicas: 5, tls: both`.
pub(crate) fn document(spec: &str) -> String {
    format!("apiVersion: kubectl-zk/v1\nkind: Ensemble\nmetadata: {{name: zk}}\nspec: {{{spec}}}\n")
}

/// Runs `COMMAND -f FILE` on a file with this content.
pub(crate) async fn with_file(world: &World, command: &str, content: impl AsRef<[u8]>) -> Outcome {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("zk.yaml");
    std::fs::write(&path, content).unwrap();
    let mut outcome = Box::pin(world.zk(&format!("{command} -f {}", path.display()))).await;
    outcome.stderr = outcome.stderr.replace(path.to_str().unwrap(), "zk.yaml");
    outcome
}

pub(crate) async fn apply(world: &World, spec: &str, flags: &str) -> Outcome {
    with_file(world, &format!("apply {flags}"), document(spec)).await
}

/// A cluster in which `apply` has created three servers, with nothing in its request log.
pub(crate) async fn applied(spec: &str) -> World {
    let world = World::default();
    let mut members = Members::new(3, 0, 1);
    if spec.contains("tls: only") {
        members.listed_on_loopback = [1, 2, 3].into();
    }
    world.servers.set_members(members);
    apply(&world, spec, "--yes").await.succeeded();
    world.api.reset();
    world
}

const BAD_IMAGE: &str = "image: 'zookeeper:3.9.55'";

fn empty(voters: u8) -> World {
    let world = World::default();
    world.servers.set_members(Members::new(voters, 0, 1));
    world.api.store(Store::add_storage_classes);
    world
}

fn break_image(world: &World) {
    let outcome = PodOutcome::Waits("ImagePullBackOff", "it is not found");
    world.api.store(|it| {
        it.controllers
            .set_image_outcome("zookeeper:3.9.55", outcome);
    });
}

pub(crate) fn pod_starts(world: &World) -> usize {
    let mut pods = 0;
    world.api.store(|it| {
        pods = it
            .controllers
            .made
            .iter()
            .filter(|it| it.starts_with("zk-server"))
            .count();
    });
    pods
}

fn edit_annotation(store: &mut Store, key: &str, edit: impl FnOnce(&mut Value)) {
    store.change("configmaps", "zk", |intent| {
        if let Some(Value::String(text)) =
            intent.pointer_mut(&format!("/metadata/annotations/kubectl-zk~1{key}"))
        {
            let mut value = serde_json::from_str(text).unwrap();
            edit(&mut value);
            *text = value.to_string();
        }
    });
}

/// Leases expire by the wall clock, which does not advance with the tests' timers.
fn expire_lease(world: &World) {
    world.api.reset();
    if world.api.object("configmaps", "zk").is_some() {
        world
            .api
            .store(|it| edit_annotation(it, "change", |change| change["seen"] = 0.into()));
    }
}

/// Drops the command at the first request that `trigger` selects.
async fn kill(world: &World, trigger: Trigger, command: impl Future<Output = Outcome>) {
    world.api.reset();
    world.api.fault(trigger.clone(), ApiFault::Hangs);
    let reached = async {
        while !match trigger {
            Trigger::After(count) => count < world.api.count(),
            Trigger::Always(prefix) => world.api.log().contains(prefix),
            _ => unreachable!(),
        } {
            world.api.await_requests(world.api.count() + 1).await;
        }
    };
    tokio::select! {
        outcome = Box::pin(command) => panic!("{outcome}"),
        () = reached => world.api.reset(),
    }
}

#[track_caller]
fn assert_says(outcome: &Outcome, text: &str) {
    assert!(outcome.stderr.contains(text), "{outcome}");
}

async fn assert_refused(world: &World, spec: &str, flags: &str, text: &str) {
    world.api.reset();
    let before = (intent(world), annotation(world, "applied"));
    assert_says(apply(world, spec, flags).await.failed(), text);
    let is_unattended = flags.contains("--scheduled") || flags.contains("--release");
    let changes = if is_unattended {
        changes_but_the_record(world)
    } else {
        world.api.applied_changes()
    };
    assert_eq!(changes, "", "{spec}");
    assert_eq!((intent(world), annotation(world, "applied")), before);
}

async fn assert_unchanged(world: &World, spec: &str) {
    world.api.reset();
    let outcome = apply(world, spec, "").await;
    assert_eq!(outcome.succeeded().stderr, "");
    assert_eq!(outcome.stdout, "ensemble/zk unchanged\n");
    assert_eq!(world.api.changes(), "");
}

/// Returns the writes, without the one with which a run records its result.
fn changes_but_the_record(world: &World) -> String {
    let all = world.api.applied_changes();
    let mut lines: Vec<&str> = all.lines().collect();
    let patch = world.api.last_change().unwrap_or_default();
    let size = |it: &Value| it.as_object().map(serde_json::Map::len);
    let annotations = &patch["metadata"]["annotations"];
    lines.pop_if(|_| {
        annotations["kubectl-zk/apply-history"].is_string()
            && [&patch, &patch["metadata"], annotations].map(size) == [1, 2, 2].map(Some)
    });
    lines.join("\n")
}

/// Returns the stored settings as JSON text.
fn intent(world: &World) -> String {
    let map = world.api.object("configmaps", "zk").unwrap_or_default();
    map["data"]["ensemble.json"]
        .as_str()
        .unwrap_or_default()
        .to_owned()
}

fn put(world: &World, resource: &str, name: &str) {
    world
        .api
        .store(|it| it.put(resource, "default", json!({"metadata": {"name": name}})));
}

async fn with_claim(spec: &str) -> World {
    let world = empty(3);
    put(&world, "persistentvolumeclaims", "backups");
    apply(&world, spec, "--yes").await.succeeded();
    world.api.reset();
    world
}

fn remove(world: &World, object: &str) {
    let (resource, name) = object.split_once('/').unwrap();
    world.api.store(|it| it.remove(resource, name));
}

fn exists(world: &World, object: &str) -> bool {
    world.api.names().iter().any(|it| it == object)
}

fn acl(world: &World, path: &str) -> String {
    world.servers.tree(|tree| tree.acl(path))
}

/// Stores the password of user `app` as another tool would.
fn store_password(world: &World, password: &str) {
    put_secret(
        world,
        "zk-user-app",
        &[("username", "app"), ("password", password)],
    );
}

fn annotation(world: &World, key: &str) -> Value {
    let mut map = world.api.object("configmaps", "zk").unwrap_or_default();
    map["metadata"]["annotations"][format!("kubectl-zk/{key}")].take()
}
