//! The ensemble file, the chart's values and the encrypted backup of a release keep their meaning.
//! `tests/live/releases/applied.rs` runs them against all recorded objects and disks.

use std::fs;

use jiff::Timestamp;
use serde_json::Value;

use crate::apply::with_file;
use crate::backup::samples::BACKUP;
use crate::backup::samples::Scratch;
use crate::backup::samples::tree;
use crate::compatibility::RELEASES;
use crate::fake::World;
use crate::fake::members::Members;
use crate::security::remove_protections;

const RELEASE: &str = "tests/releases/34f17e07";

fn read(file: &str) -> String {
    fs::read_to_string(format!("{RELEASE}/{file}")).unwrap()
}

fn recorded(kind: &str, name: &str) -> Value {
    let lines = read("ensemble/objects.jsonl");
    let mut objects = lines
        .lines()
        .map(|it| serde_json::from_str::<Value>(it).unwrap());
    objects
        .find(|it| it["kind"] == kind && it["metadata"]["name"] == name)
        .unwrap()
}

fn cluster() -> World {
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    world
}

#[tokio::test(start_paused = true)]
async fn the_file_keeps_the_recorded_intent_and_defaults() {
    let (world, file) = (cluster(), read("ensemble.yaml"));
    let claim = recorded("PersistentVolumeClaim", "backups");
    world
        .api
        .store(|it| it.put("persistentvolumeclaims", "default", claim));
    with_file(&world, "apply --yes", &file).await.succeeded();
    let intent = recorded("ConfigMap", "zk");
    let file_hash = |intent: &Value| {
        let record = intent["metadata"]["annotations"]["kubectl-zk/applied"].as_str();
        serde_json::from_str::<Value>(record.unwrap()).unwrap()["file"].take()
    };
    assert_eq!(
        file_hash(&world.api.object("configmaps", "zk").unwrap()),
        file_hash(&intent)
    );
    let restore = |map: &mut Value| {
        map["data"] = intent["data"].clone();
        map["metadata"]["annotations"] = intent["metadata"]["annotations"].clone();
    };
    world.api.store(|it| it.change("configmaps", "zk", restore));

    // The other objects were created with today's defaults, which this run may replace.
    with_file(&world, "apply --yes", &file).await.succeeded();
    assert_eq!(
        world.api.object("configmaps", "zk").unwrap()["data"],
        intent["data"]
    );
    assert_eq!(
        with_file(&world, "diff", &file).await.succeeded().stdout,
        ""
    );
}

#[test]
fn the_chart_accepts_the_values() {
    let schema: Value =
        serde_json::from_slice(&fs::read("chart/values.schema.json").unwrap()).unwrap();
    for release in &RELEASES[2..] {
        let text = fs::read_to_string(format!("tests/releases/{release}/values.yaml")).unwrap();
        let values: Value = serde_saphyr::from_str(&text).unwrap();
        jsonschema::validate(&schema, &values).unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn the_encrypted_backup_restores_its_secrets() {
    let world = cluster();
    // The cluster's clock shows the day of the recording, when the certificates were valid.
    let created = recorded("ConfigMap", "zk")["metadata"]["creationTimestamp"].take();
    let created: Timestamp = created.as_str().unwrap().parse().unwrap();
    world
        .api
        .set_clock_ahead(created.duration_since(Timestamp::now()).as_hours());
    let line = format!(
        "restore zk --yes --from {RELEASE}/backup.tgz.age --decrypt-with {RELEASE}/backup-key.txt"
    );
    let restored = world.zk(&line).await;
    assert!(
        restored.succeeded().stderr.contains("has 6 znodes"),
        "{restored}"
    );
    for name in [
        "zk-client-ca",
        "zk-quorum-ca",
        "zk-tls-solr",
        "zk-user-kafka",
        "zk-user-solr",
    ] {
        let secret = world.api.object("secrets", name).unwrap();
        assert_eq!(secret["data"], recorded("Secret", name)["data"], "{name}");
    }
}

#[test]
fn the_encrypted_backup_keeps_its_data_and_acls() {
    for release in &RELEASES[2..] {
        let release = format!("'{}/tests/releases/{release}'", env!("CARGO_MANIFEST_DIR"));
        let scratch = Scratch::new(
            BACKUP,
            &format!("age -d -i {release}/backup-key.txt {release}/backup.tgz.age >out"),
        );
        let znodes = tree(scratch.path("out")).unwrap();
        for user in ["kafka", "solr"] {
            let (znode, acl) = &znodes[&format!("/{user}")];
            assert_eq!(znode.data, Some(format!("private to {user}").into_bytes()));
            let schemes: Vec<&str> = acl.iter().map(|it| it.scheme.as_str()).collect();
            assert_eq!(schemes, ["digest", "sasl", "x509"]);
        }
    }
}

/// Returns the names of the configuration ConfigMaps.
fn configs(world: &World) -> Vec<String> {
    let names = world.api.names().into_iter();
    names
        .filter_map(|it| {
            Some(format!(
                "zk-config-{}",
                it.strip_prefix("configmaps/zk-config-")?
            ))
        })
        .collect()
}

#[tokio::test(start_paused = true)]
async fn apply_keeps_the_released_scripts_until_the_pods_change() {
    let (world, mut file) = (cluster(), read("ensemble.yaml"));
    let claim = recorded("PersistentVolumeClaim", "backups");
    world
        .api
        .store(|it| it.put("persistentvolumeclaims", "default", claim));
    file = file.replace("  sasl:", "  metrics: true\n  sasl:");
    with_file(&world, "apply --yes", &file).await.succeeded();
    world
        .api
        .store(|it| it.change("configmaps", "zk", remove_protections));
    with_file(&world, "apply --yes", &file).await.succeeded();
    let new = configs(&world).remove(0);
    let mut config = world.api.object("configmaps", &new).unwrap();
    for script in ["start", "secure", "pem", "handshake"] {
        let text = config["data"][script].as_str().unwrap();
        assert!(!text.contains("\n#") && !text.contains(" # "), "{text}");
    }

    let objects = read("ensemble/objects.jsonl");
    let old = &objects[objects.find("zk-config-").unwrap()..][..new.len()];
    let rename = |object: &mut Value| {
        *object = serde_json::from_str(&object.to_string().replace(&new, old)).unwrap();
        if let Some(Value::Array(variables)) =
            object.pointer_mut("/spec/template/spec/containers/0/env")
        {
            variables.retain(|it| it["name"] != "ZOOCFGDIR" && it["name"] != "ZK_FOUNDED");
        }
    };
    rename(&mut config);
    config["data"] = recorded("ConfigMap", old)["data"].take();
    world.api.store(|store| {
        store.remove("configmaps", &new);
        store.put("configmaps", "default", config);
        for id in 1..=3 {
            store.change("statefulsets", &format!("zk-server-{id}"), rename);
        }
    });
    world.zk("restart zk").await.succeeded();

    let pod = || world.api.object("pods", "zk-server-1-0").unwrap()["metadata"]["uid"].take();
    let first = pod();
    for (from, to) in [
        ("  tls:", "  serviceAnnotations: {a: b}\n  tls:"),
        ("replicas: 3", "replicas: 5"),
        ("team: shop", "team: bank"),
    ] {
        file = file.replace(from, to);
        let diff = with_file(&world, "diff", &file).await;
        assert!(!diff.stdout.contains("volumes"), "{diff}");
        with_file(&world, "apply --yes", &file).await.succeeded();
        assert_eq!(pod(), first, "{to}");
        assert!(configs(&world).iter().any(|it| it == old), "{to}");
    }
    assert_eq!(configs(&world).len(), 2);

    // `create` writes the new scripts into the templates, and an interrupted update leaves no templates.
    for (step, team) in [("create", "a"), ("interrupt", "b")] {
        if step == "create" {
            world.zk("create zk").await.succeeded();
        }
        let next = file.replace("bank", team);
        if step == "interrupt" {
            world.api.deny("create statefulsets.apps");
            with_file(&world, "apply --yes", &next).await;
            assert_eq!(world.api.object("statefulsets", "zk-server-1"), None);
            world.api.deny("");
        }
        with_file(&world, "apply --yes", &next).await.succeeded();
        assert_eq!(pod(), first, "{step}");
    }
    with_file(&world, "apply --yes", file.replace("384Mi", "512Mi"))
        .await
        .succeeded();
    assert_ne!(pod(), first);
    assert_eq!(configs(&world), [new]);
}
