//! `pod/NAME` and `statefulset/NAME` stand for their ensemble in the verbs that do not change its servers.

use kubectl_zk::testing::Exit;
use serde_json::json;

use crate::fake::World;
use crate::security::created;
use crate::third_party::make;

/// Has the managed `zk` and `second`, the manually created `old`, and the third-party `a` and `b`.
async fn ensembles() -> World {
    let world = World::with_zk().await;
    world.zk("create second -q").await.succeeded();
    world.add_manual_ensemble_with("old", &json!({"app": "old"}));
    make(&world, "a");
    make(&world, "b");
    let owners = json!([{"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "b", "uid": "b", "controller": true}]);
    for pod in ["b-0", "b-1", "b-2"] {
        world.api.store(|store| {
            store.change("pods", pod, |it| {
                it["metadata"]["ownerReferences"] = owners.clone();
            });
        });
    }
    world
}

#[tokio::test(start_paused = true)]
async fn members_of_every_origin() {
    let world = ensembles().await;
    world
        .api
        .store(|store| store.remove("pods", "zk-server-3-0"));
    for (member, ensemble) in [
        ("pod/zk-server-1-0", "zk"),
        ("pods/second-server-1-0", "second"),
        ("statefulset/zk-server-3", "zk"),
        ("statefulset.apps/second-server-2", "second"),
        ("po/old-2", "old"),
        ("pod/a-0", "a"),
        ("pod/b-2", "b"),
        ("sts/b", "b"),
    ] {
        for verb in ["status", "top"] {
            let outcome = world
                .zk(&format!("{verb} {member} -o jsonpath={{.name}}"))
                .await;
            assert_eq!(
                outcome.succeeded().stdout.trim(),
                ensemble,
                "{verb} {member}"
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn each_reading_verb_acts_on_the_whole_ensemble() {
    let world = created("--metrics").await;
    world.api.store(|store| store.log = "started\n");
    for line in [
        "status NAME",
        "check NAME",
        "logs NAME",
        "top NAME",
        "exec NAME ruok",
        "report NAME -o /dev/null",
        "diff NAME",
        "connection-string NAME",
        "monitoring NAME",
    ] {
        let expected = world.zk(&line.replace("NAME", "zk")).await;
        for member in ["pod/zk-server-1-0", "statefulset/zk-server-2"] {
            let outcome = world.zk(&line.replace("NAME", member)).await;
            assert_eq!(outcome.succeeded().stdout, expected.stdout, "{line}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn other_objects_are_not_found() {
    let world = ensembles().await;
    for member in [
        "pod/web",
        "pod/zk",
        "pod/b",
        "pod/zk-server-1",
        "statefulset/zk-server-1-0",
        "pod/zk-server-1-0 -n other",
    ] {
        let outcome = world.zk(&format!("status {member}")).await;
        assert!(
            outcome.failed().stderr.contains("no ensemble in namespace"),
            "{outcome}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_pod_never_stands_for_another_ensemble_of_the_same_name() {
    let world = World::with_zk().await;
    make(&world, "zk");
    for line in ["znode create pod/zk-0 /new", "status sts/zk"] {
        let outcome = world.zk(line).await;
        assert!(
            outcome.failed().stderr.contains("has the same name"),
            "{outcome}"
        );
    }
    world.zk("status pod/zk-server-1-0").await.succeeded();
}

/// `delete pod/NAME` must never delete the pod's whole ensemble.
#[tokio::test(start_paused = true)]
async fn changes_and_malformed_names_are_refused_before_any_request() {
    let world = World::with_zk().await;
    for line in [
        "delete pod/zk-server-1-0 --yes",
        "restart pod/zk-server-1-0",
        "scale statefulset/zk-server-1 --replicas 1 --yes",
        "status pod/",
        "status pod/a/b",
        "status service/zk-client",
    ] {
        let outcome = world.zk(line).await;
        assert_eq!(outcome.exit, Exit::Usage, "{line}: {outcome}");
    }
    assert_eq!(world.api.log(), "");
}

#[tokio::test(start_paused = true)]
async fn a_bare_pod_name_is_answered_with_a_command_that_only_reads() {
    let world = World::with_zk().await;
    for (line, meant) in [
        ("exec zk-server-1-0 ruok", "exec zk ruok --id 1"),
        ("exec zk-server-2 srvr mntr", "exec zk srvr mntr --id 2"),
        ("exec zk-client ruok", "exec zk ruok"),
        ("logs zk-server-2-0", "logs zk --id 2"),
        ("check data-zk-server-3-0", "check zk"),
        ("restart zk-server-2-0", "restart zk --dry-run --id 2"),
        ("delete zk-server-2-0 --yes", "status zk"),
    ] {
        let outcome = world.zk(line).await;
        let said = &outcome.failed().stderr;
        let (_, command) = said.split_once("kubectl zk ").expect(said);
        assert_eq!(command, format!("{meant} -n default\n"));
        world.zk(command).await.succeeded();
    }
}
