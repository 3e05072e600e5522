//! The claim to which a schedule writes its backups.

use crate::fake::World;

const SCHEDULE: &str = "backup zk --schedule @daily --image localhost/kubectl-zk:1 --to";

#[tokio::test(start_paused = true)]
async fn the_hint_creates_a_missing_claim() {
    let (world, line) = (World::with_zk().await, format!("{SCHEDULE} pvc/backups"));
    let refusal = world.zk(&line).await.failed().stderr.clone();
    let claim = &refusal[refusal.find('{').unwrap()..=refusal.rfind('}').unwrap()];
    let claim = serde_json::from_str(claim).unwrap();
    world
        .api
        .store(|store| store.put("persistentvolumeclaims", "default", claim));
    let said = world.zk(&line).await.succeeded().stderr.clone();
    assert!(!said.contains("is the disk of"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn a_servers_disk_causes_a_warning() {
    let world = World::with_zk().await;
    let line = format!("{SCHEDULE} pvc/data-zk-server-2-0");
    let said = world.zk(&line).await.succeeded().stderr.clone();
    assert!(said.contains("is the disk of server 2"), "{said}");
}
