//! Puts the objects that a release has recorded into the in-memory cluster.

use crate::fake::World;
use crate::fake::members::Members;
use jiff::Timestamp;
use serde_json::Value;
use serde_json::json;
use std::fs;

/// Returns the recorded objects, with the namespace and the peer addresses of the fake servers.
fn objects(release: &str) -> Vec<Value> {
    let parse = |text: &str| -> Vec<Value> { text.lines().map(|it| it.parse().unwrap()).collect() };
    let mut text =
        fs::read_to_string(format!("tests/releases/{release}/ensemble/objects.jsonl")).unwrap();
    for object in parse(&text) {
        if let Some(id) = name(&object).strip_prefix("zk-peer-") {
            let address = object["spec"]["clusterIP"].as_str().unwrap();
            text = text.replace(address, &format!("10.96.0.{id}"));
        }
    }
    parse(&text.replace("recorded-namespace", "default"))
}

fn name(object: &Value) -> &str {
    object["metadata"]["name"].as_str().unwrap()
}

pub(crate) fn replayed(release: &str) -> World {
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    let outdated = fs::read_to_string(format!("tests/releases/{release}/ensemble/outdated.json"));
    let outdated: Value = outdated.map_or(Value::Null, |it| it.parse().unwrap());
    for mut object in objects(release) {
        let kind = object["kind"].as_str().unwrap().to_lowercase();
        let resource = format!("{kind}s").replace("cys", "cies");
        if kind == "persistentvolumeclaim" {
            let size = &object["spec"]["resources"]["requests"];
            object["status"] = json!({"phase": "Bound", "capacity": size});
        }
        if let Some(template) = outdated.get(name(&object)) {
            let mut before = object.clone();
            before["spec"]["template"] = template.clone();
            world.api.store(|it| it.put(&resource, "default", before));
        }
        world.api.store(|it| it.put(&resource, "default", object));
    }
    // The cluster's clock shows the day of the recording, when the certificates were valid.
    let intent = world.api.object("configmaps", "zk").unwrap();
    let created = intent["metadata"]["creationTimestamp"].as_str().unwrap();
    let age = Timestamp::now().duration_since(created.parse().unwrap());
    world.api.set_clock_ahead(2 - age.as_hours());
    world
}
