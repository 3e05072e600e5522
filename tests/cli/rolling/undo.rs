//! `update`: failed rollouts, `--undo`, and warnings about releases.

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::without_hash;
use crate::rolling::ensemble;
use crate::rolling::pods;
use crate::rolling::restarted;
use crate::rolling::update::kept;
use crate::rolling::update::said;
use crate::rolling::update::updated;

pub(super) fn cannot_be_pulled(world: &World, image: &str) {
    let fate = PodOutcome::Waits("ImagePullBackOff", "it is not found");
    world
        .api
        .store(|store| store.controllers.set_image_outcome(image, fate));
}

/// The update stops at the first server that cannot start, and the suggested undo works.
#[tokio::test(start_paused = true)]
async fn an_image_that_cannot_be_pulled() {
    let world = ensemble(3, 0).await;
    let before = pods(&world);
    cannot_be_pulled(&world, "zookeeper:3.9.55");
    let failed = updated(&world, "--image zookeeper:3.9.55").await;
    insta::assert_snapshot!(without_hash(&failed.failed().to_string()), @r"
    exit 1
    --- stdout
    --- stderr
    pull image zookeeper:3.9.55 in a temporary pod
    (1 of 6) save the settings: image: docker.io/library/zookeeper:3.9.7 -> zookeeper:3.9.55
    (2 of 6) apply 1 poddisruptionbudget, 1 networkpolicy, 7 services, 1 statefulset
    (3 of 6) restart server 2
    server 2: preparing: image zookeeper:3.9.55 cannot be pulled: it is not found
    waiting: server 2: image zookeeper:3.9.55 cannot be pulled: it is not found
    error: cannot update ensemble zk: server 2: image zookeeper:3.9.55 cannot be pulled: it is not found
    hint: kubectl describe pod zk-server-2-0 -n default
    hint: kubectl zk status zk -n default
    hint: to go back: kubectl zk update zk --undo -n default
    ");
    assert_eq!(restarted(&world, &before), [2]);
    let stuck = pods(&world);
    let back = updated(&world, "--undo").await;
    insta::assert_snapshot!(said(&back), @r"
    (1 of 3) save the settings: image: zookeeper:3.9.55 -> docker.io/library/zookeeper:3.9.7
    (2 of 3) apply 1 poddisruptionbudget, 1 networkpolicy, 7 services, 1 statefulset
    (3 of 3) restart server 2, which is not serving
    ensemble/zk rolled back
    ");
    assert_eq!(
        restarted(&world, &stuck),
        [2],
        "the others were never touched"
    );
    let again = updated(&world, "").await;
    assert_eq!(again.succeeded().stderr, "ensemble/zk unchanged\n");
}

/// The previous desired state is stored beside the current one. An undo keeps the current size.
#[tokio::test(start_paused = true)]
async fn undo() {
    let world = ensemble(3, 0).await;
    let nothing = updated(&world, "--undo").await;
    insta::assert_snapshot!(nothing.failed().stderr, @"error: ensemble zk has not been updated: there is nothing to undo");
    let first = kept(&world, "ensemble.json");
    updated(&world, "--memory 2Gi --config tickTime=3000 -q")
        .await
        .succeeded();
    assert_eq!(kept(&world, "before.json"), first);
    world.zk("scale zk --replicas 5 -q").await.succeeded();
    updated(&world, "--undo -q").await.succeeded();
    let five = first.replace("\"replicas\": 3", "\"replicas\": 5");
    let five = five.replace("\"replicas\": 5,", "\"replicas\": 5,\n  \"founders\": 3,");
    assert_eq!(kept(&world, "ensemble.json"), five);
    updated(&world, "--undo -q").await.succeeded();
    assert!(kept(&world, "ensemble.json").contains("tickTime"));
}

/// An interrupted undo resumes with `update NAME`; a second `--undo` would revert it.
#[tokio::test(start_paused = true)]
async fn an_undo_that_is_cut_off() {
    let world = ensemble(3, 0).await;
    let first = kept(&world, "ensemble.json");
    updated(&world, "--memory 2Gi -q").await.succeeded();
    let before = pods(&world);
    let cut = updated(&world, "--undo --timeout 300ms").await;
    assert!(
        cut.stderr
            .ends_with("hint: to continue: kubectl zk update zk -n default\n"),
        "{cut}"
    );
    updated(&world, "-q").await.succeeded();
    assert_eq!(kept(&world, "ensemble.json"), first);
    assert_eq!(restarted(&world, &before), [1, 2, 3]);
}

/// Downgrades and releases that lose data get a warning, but are rolled out.
#[tokio::test(start_paused = true)]
async fn downgrades_and_unsafe_releases_cause_warnings() {
    for (image, words) in [
        ("zookeeper:3.9.4", &["vulnerabilit", "is a downgrade"][..]),
        (
            "zookeeper:3.9.3",
            &["vulnerabilit", "is a downgrade", "can lose committed"],
        ),
        ("zookeeper:3.8.6", &["vulnerabilit", "is a downgrade"]),
        ("zookeeper:3.9.6", &["vulnerabilit"]),
        (
            "registry.example/zookeeper:3.8.4-debian",
            &["vulnerabilit", "is a downgrade", "can lose committed"],
        ),
        (
            "registry.example/zookeeper@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
            &[],
        ),
    ] {
        let world = ensemble(3, 0).await;
        let outcome = updated(&world, &format!("--image {image}")).await;
        let warnings = outcome.succeeded().stderr.lines();
        let warnings: Vec<&str> = warnings.filter(|it| it.starts_with("Warning")).collect();
        assert_eq!(warnings.len(), words.len(), "{outcome}");
        for (warning, word) in warnings.iter().zip(words) {
            assert!(warning.contains(word), "{outcome}");
        }
    }
    let world = ensemble(3, 0).await;
    let outcome = updated(&world, "--image zookeeper:3.9.3 --dry-run").await;
    insta::assert_snapshot!(without_hash(&outcome.to_string()), @"
    exit 0
    --- stdout
    save the settings: image: docker.io/library/zookeeper:3.9.7 -> zookeeper:3.9.3
    apply 1 poddisruptionbudget, 1 networkpolicy, 7 services, 1 configmap, 1 statefulset
    restart server 2
    apply statefulset.apps/zk-server-1, statefulset.apps/zk-server-3
    restart server 3
    restart server 1, the leader
    --- stderr
    Warning: ZooKeeper 3.9.3 has 13 published vulnerabilities, such as CVE-2026-115448, CVE-2026-100302, CVE-2026-100300, which 3.9.7 fixes
    Warning: 3.9.5 -> 3.9.3 is a downgrade: between 3.8 and 3.9 it loses no data, but settings that 3.9.3 does not know must be removed first
    Warning: ZooKeeper 3.9.3 can lose committed transactions because of known defects (ZOOKEEPER-4785, 4394, 4643, 4646, 4712, 4925): use 3.9.7
    ensemble/zk updated (dry run)
    ");
}

/// After two failed updates, undo returns to the state that last ran on all servers. That includes
/// a single server, which keeps no old pod.
#[tokio::test(start_paused = true)]
async fn after_two_failures() {
    for voters in [3, 1] {
        let world = ensemble(voters, 0).await;
        let first = kept(&world, "ensemble.json");
        for image in ["zookeeper:3.9.55", "zookeeper:3.9.56"] {
            cannot_be_pulled(&world, image);
            updated(&world, &format!("--image {image} -q"))
                .await
                .failed();
        }
        updated(&world, "--undo -q").await.succeeded();
        assert_eq!(kept(&world, "ensemble.json"), first, "{voters}");
    }
}

/// Exposing the ensemble gets the same warning as in `create`, but only once.
#[tokio::test(start_paused = true)]
async fn risky_settings_warn_only_when_they_change() {
    let world = ensemble(3, 0).await;
    let flags = "--service-type NodePort --network-policy=open --config my.own=1";
    let outcome = updated(&world, flags).await;
    insta::assert_snapshot!(said(&outcome), @"
    Warning: ZooKeeper 3.9 documents no setting my.own: it will be set as the system property zookeeper.my.own
    (1 of 6) save the settings: config[my.own]: <none> -> (left out), networkPolicy: namespace -> open, serviceType: ClusterIP -> NodePort
    (2 of 6) apply 1 networkpolicy, 1 service, 1 configmap, 1 statefulset
    (3 of 6) restart server 2
    (4 of 6) apply statefulset.apps/zk-server-1, statefulset.apps/zk-server-3
    (5 of 6) restart server 3
    (6 of 6) restart server 1, the leader
    configmap/zk-config-HASH deleted: no server runs it any more
    ensemble/zk updated
    the NetworkPolicy admits every client
    ");
    let again = updated(&world, &format!("{flags} --memory 2Gi")).await;
    assert!(!said(&again).contains("Warning"), "{again}");
}
