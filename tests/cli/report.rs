//! `report`: what the archive includes and omits.

use std::collections::BTreeMap;
use std::io::Read as _;
use std::path::PathBuf;

use flate2::read::GzDecoder;
use kubectl_zk::testing::Exit;
use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

const LOG: &str = "started with -Dzookeeper.ssl.keyStore.password=hunter2\n";

pub(crate) fn place(name: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name)
}

/// The archive's files by path, without the top-level directory.
pub(crate) fn unpacked(path: &PathBuf) -> BTreeMap<String, String> {
    let file = GzDecoder::new(std::fs::File::open(path).unwrap());
    let mut archive = tar::Archive::new(file);
    let texts = archive.entries().unwrap().map(|entry| {
        let mut entry = entry.unwrap();
        let path = entry.path().unwrap().display().to_string();
        let mut text = String::new();
        entry.read_to_string(&mut text).unwrap();
        (path.split_once('/').unwrap().1.to_owned(), text)
    });
    texts.collect()
}

#[tokio::test(start_paused = true)]
async fn everything_but_secrets() {
    let world = World::with_zk().await;
    world.api.store(|store| {
        store.log = LOG;
        store.change("pods", "zk-server-1-0", |pod| {
            let env = pod["spec"]["containers"][0]["env"].as_array_mut().unwrap();
            env.push(json!({"name": "DB_PASSWORD", "value": "hunter2"}));
        });
    });
    let path = place("everything.tgz");
    let outcome = world.zk(&format!("report zk -o {}", path.display())).await;
    let said = format!(
        "wrote {}: look through it before you send it\n",
        path.display()
    );
    assert_eq!(outcome.succeeded().stderr, said);
    let texts = unpacked(&path);
    let paths: Vec<&str> = texts.keys().map(String::as_str).collect();
    insta::assert_snapshot!(paths.join("\n"), @r"
    check.json
    logs/1-previous.log
    logs/1.log
    logs/2-previous.log
    logs/2.log
    logs/3-previous.log
    logs/3.log
    objects/configmaps.yaml
    objects/events.yaml
    objects/persistentvolumeclaims.yaml
    objects/poddisruptionbudgets.yaml
    objects/pods.yaml
    objects/services.yaml
    objects/statefulsets.yaml
    servers/1/conf.txt
    servers/1/cons.txt
    servers/1/envi.txt
    servers/1/mntr.txt
    servers/1/srvr.txt
    servers/1/wchs.txt
    servers/2/conf.txt
    servers/2/cons.txt
    servers/2/envi.txt
    servers/2/mntr.txt
    servers/2/srvr.txt
    servers/2/wchs.txt
    servers/3/conf.txt
    servers/3/cons.txt
    servers/3/envi.txt
    servers/3/mntr.txt
    servers/3/srvr.txt
    servers/3/wchs.txt
    status.json
    status.txt
    versions.yaml
    ");
    let whole: String = texts.values().map(String::as_str).collect();
    assert!(!whole.contains("hunter2") && whole.contains("(left out)"));
    assert!(!world.api.log().contains("list secrets"));
    let pods: Value = serde_saphyr::from_str(&texts["objects/pods.yaml"]).unwrap();
    let env = &pods["items"][0]["spec"]["containers"][0]["env"];
    let env = env.as_array().unwrap();
    let digest = env
        .iter()
        .find(|it| it["name"] == "ZK_SUPER_DIGEST")
        .unwrap();
    let place = json!({"name": "zk-identity", "key": "superDigest"});
    assert_eq!(digest["valueFrom"]["secretKeyRef"], place, "where it is");
    assert!(texts["check.json"].contains("\"verdict\": \"healthy\""));
}

/// Unreadable parts are reported, and the rest is still collected.
#[tokio::test(start_paused = true)]
async fn without_the_right_to_read_logs() {
    let world = World::with_zk().await;
    world.api.fault(
        Trigger::Always("get pods/zk-server-2-0/log"),
        ApiFault::Forbidden,
    );
    let path = place("without.tgz");
    let outcome = world.zk(&format!("report zk -o {}", path.display())).await;
    let missing = "not everything could be seen; these rights are missing: get pods/log\n";
    assert!(
        outcome
            .succeeded()
            .stderr
            .starts_with(&format!("Warning: {missing}"))
    );
    let texts = unpacked(&path);
    assert_eq!(texts["missing.txt"], missing);
    assert!(texts.contains_key("logs/1.log") && !texts.contains_key("logs/2.log"));
}

#[tokio::test(start_paused = true)]
async fn a_file_that_cannot_be_written() {
    let world = World::with_zk().await;
    let outcome = world.zk("report zk -o /nowhere/zk.tgz").await;
    assert_eq!(outcome.exit, Exit::Usage);
    let why = "cannot write /nowhere/zk.tgz: No such file or directory (os error 2)";
    assert_eq!(outcome.stderr, format!("error: {why}\n"));
}

#[tokio::test(start_paused = true)]
async fn silent_servers_are_awaited_together() {
    let world = World::with_zk().await;
    let line = format!("report zk -o {}", place("silent.tgz").display());
    let mut durations = Vec::new();
    for id in [1, 2] {
        world.servers.set_behaviour(id, Behaviour::Hangs);
        let start = tokio::time::Instant::now();
        world.zk(&line).await.succeeded();
        durations.push(start.elapsed().as_secs());
    }
    assert!(durations[1] < durations[0] + 5, "{durations:?}");
}
