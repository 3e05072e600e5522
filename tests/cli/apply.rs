//! Ensemble files, and the verbs `apply`, `diff -f` and `export`.

mod any_two_files;
mod chart;
mod export;
mod file_format;
mod ordering;
mod upkeep;
mod users;
mod wording;

use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::members::Members;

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
