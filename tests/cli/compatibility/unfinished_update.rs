//! The ensembles that two releases left with a held `maxClientCnxns` of 80, and with one of three servers
//! updated from 384Mi to 448Mi. `tests/live/releases/interrupted.rs` also has its disks.

use std::fs;

use serde_json::Value;
use serde_json::json;

use crate::compatibility::recorded::replayed;
use crate::fake::World;

const RELEASES: [&str; 2] = ["a5971786", "7c0efa9b"];

/// Parses a JSON document of the intent's ConfigMap.
fn stored(world: &World, pointer: &str) -> Value {
    let map = world.api.object("configmaps", "zk").unwrap();
    map.pointer(pointer)
        .unwrap()
        .as_str()
        .unwrap()
        .parse()
        .unwrap()
}

fn memory_limits(world: &World) -> [String; 3] {
    let mut limits = [1, 2, 3].map(|id| {
        let pod = world
            .api
            .object("pods", &format!("zk-server-{id}-0"))
            .unwrap();
        let limit = &pod["spec"]["containers"][0]["resources"]["limits"]["memory"];
        limit.as_str().unwrap().to_owned()
    });
    limits.sort();
    limits
}

#[tokio::test(start_paused = true)]
async fn status_and_export_read_the_whole_state() {
    for release in RELEASES {
        let world = replayed(release);
        assert_eq!(memory_limits(&world), ["384Mi", "384Mi", "448Mi"]);
        let status = world.zk("status zk").await;
        for text in ["3 of 3 voters", "kubectl zk update zk"] {
            assert!(status.succeeded().stdout.contains(text), "{status}");
        }
        let exported = world.zk("export zk -o json").await;
        let exported: Value = exported.succeeded().stdout.parse().unwrap();
        let file = fs::read_to_string(format!("tests/releases/{release}/ensemble.yaml")).unwrap();
        let file = file.replace("384Mi", "448Mi").replace(": 100", ": '80'");
        // An export omits the defaults, except for the image.
        let mut file: Value = serde_saphyr::from_str(&file.replace("  replicas: 3\n", "")).unwrap();
        file["spec"]["image"] = "docker.io/library/zookeeper:3.9.7".into();
        // These were the defaults of the release.
        file["spec"]["networkPolicy"] = "open".into();
        file["spec"]["metrics"] = true.into();
        // The users' paths are read from the znodes, which are not replayed.
        file["spec"]["users"] = json!([{"name": "kafka"}, {"name": "solr"}]);
        assert_eq!(exported["spec"], file["spec"]);
    }
}

#[tokio::test(start_paused = true)]
async fn the_update_is_finished_or_undone_and_the_change_stays_held() {
    for release in RELEASES {
        let [intent, history] = [
            "/data/ensemble.json",
            "/metadata/annotations/kubectl-zk~1apply-history",
        ];
        for (line, memory) in [("update zk", "448Mi"), ("update zk --undo", "384Mi")] {
            let world = replayed(release);
            let [mut expected, recorded] = [intent, history].map(|it| stored(&world, it));
            expected["memory"] = memory.into();
            world.zk(line).await.succeeded();
            assert_eq!(memory_limits(&world), [memory; 3]);
            assert_eq!(stored(&world, intent), expected);

            let apply = format!("apply -f tests/releases/{release}/ensemble.yaml --yes");
            let night = world.zk(&format!("{apply} --scheduled")).await;
            assert!(night.failed().stderr.contains("maxClientCnxns"), "{night}");
            assert_eq!(stored(&world, intent)["config"]["maxClientCnxns"], "80");
            let kept = stored(&world, history);
            assert_eq!(kept["held"][0], "config");
            for field in [
                "currentRelease",
                "releases",
                "diskSizes",
                "lastSuccess",
                "scheduledFile",
            ] {
                assert_eq!(kept[field], recorded[field], "{field}");
            }

            world.zk(&format!("{apply} --release 3")).await.succeeded();
            assert_eq!(stored(&world, intent)["config"]["maxClientCnxns"], "100");
        }
    }
}
