//! What a new ensemble protects without any flag, and how an earlier one gets the same.

mod acls;
mod network;
mod servers;
mod upgrade;

use serde_json::Value;

use crate::fake::Outcome;
use crate::fake::World;

fn object(world: &World, resource: &str, name: &str) -> Value {
    let found = world.api.object(resource, name);
    found.unwrap_or_else(|| panic!("{resource}/{name} does not exist"))
}

/// The `zoo.cfg` in the pod template of server 1.
pub(crate) fn zoo_cfg(world: &World) -> String {
    let set = object(world, "statefulsets", "zk-server-1");
    let volumes = set["spec"]["template"]["spec"]["volumes"].as_array();
    let mut maps = volumes
        .unwrap()
        .iter()
        .filter_map(|it| it["configMap"]["name"].as_str());
    let name = maps.find(|it| it.starts_with("zk-config-")).unwrap();
    let map = object(world, "configmaps", name);
    map["data"]["zoo.cfg"].as_str().unwrap().to_owned()
}

fn acl(world: &World, path: &str) -> String {
    world.servers.tree(|it| it.acl(path))
}

#[track_caller]
pub(crate) fn assert_says(outcome: &Outcome, text: &str) {
    let output = format!("{} {}", outcome.stdout, outcome.stderr);
    let words: Vec<&str> = output.split_whitespace().collect();
    assert!(words.join(" ").contains(text), "{text}: {outcome}");
}
