//! `create` is refused by OpenShift or by CRI-O, and the commands that it prints bring the ensemble up.

use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::members::Members;

/// Returns the arguments of the first suggested command with this verb.
fn printed(outcome: &Outcome, verb: &str) -> String {
    let (_, rest) = outcome
        .stderr
        .split_once(&format!("kubectl zk {verb} "))
        .unwrap();
    format!("{verb} {}", rest.lines().next().unwrap())
}

#[tokio::test(start_paused = true)]
async fn a_security_context_constraint() {
    let world = World::default();
    let decide = |fate: PodOutcome| {
        for set in ["zk-server-1", "zk-server-2", "zk-server-3"] {
            world
                .api
                .store(|store| store.controllers.set_outcome(set, fate.clone()));
        }
    };
    decide(PodOutcome::Denied(
        "pods \"p\" is forbidden: unable to validate against any security context constraint: [provider restricted-v2: .spec.securityContext.fsGroup: Invalid value: []int64{1000}: 1000 is not an allowed group]",
    ));
    let refused = world.zk("create zk").await;
    let delete = printed(refused.failed(), "delete");
    world.zk(&format!("{delete} --yes")).await.succeeded();
    decide(PodOutcome::Runs);
    world.zk(&printed(&refused, "create")).await.succeeded();
    let pod = world
        .api
        .object("pods", "zk-server-1-0")
        .unwrap()
        .to_string();
    assert!(
        !pod.contains("fsGroup\"") && !pod.contains("runAsUser"),
        "{pod}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_short_image_name() {
    let world = World::default();
    world.servers.set_members(Members::new(1, 0, 1));
    let fate = PodOutcome::Waits(
        "ImageInspectError",
        "short name mode is enforcing, but image name zookeeper:3.9.4 returns ambiguous list",
    );
    world
        .api
        .store(|store| store.controllers.set_image_outcome("zookeeper:3.9.4", fate));
    let refused = world
        .zk("create zk --replicas 1 --image zookeeper:3.9.4")
        .await;
    let update = printed(refused.failed(), "update");
    assert_eq!(
        update,
        "update zk --image docker.io/library/zookeeper:3.9.4 -n default"
    );
    world.zk(&format!("{update} --yes")).await.succeeded();
}
