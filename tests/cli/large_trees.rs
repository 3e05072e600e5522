//! Trees whose snapshot takes long enough to matter in an election.

mod elections;
mod init_limit;
mod without_leader;

use serde_json::Value;

use crate::fake::World;
use crate::fake::members::Members;
use crate::security::refusal;

async fn created(flags: &str) -> World {
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    world.zk(&format!("create zk -q {flags}")).await.succeeded();
    world
}

/// An ensemble of release 0.1.1, which recorded no `initLimit`.
async fn released(flags: &str) -> World {
    let world = created(flags).await;
    world.api.store(|store| {
        store.change("configmaps", "zk", |it| {
            let stored = &mut it["data"]["ensemble.json"];
            let mut intent: Value = serde_json::from_str(stored.as_str().unwrap()).unwrap();
            let defaults = intent["defaults"]["config"].as_object_mut().unwrap();
            defaults.shift_remove("initLimit");
            *stored = intent.to_string().into();
        });
    });
    world.zk("update zk").await.succeeded();
    assert_eq!(init_limit(&world, "zk"), 10);
    world
}

/// Makes the servers report this many millions of znodes of 150 bytes. Each million takes 3.75 s.
fn set_millions(world: &World, millions: u64) {
    let (servers, znodes) = (&world.servers, millions * 1_000_000);
    servers.respond_with("Node count: 7", format!("Node count: {znodes}"));
    servers.respond_with("data_size\t240", format!("data_size\t{}", znodes * 150));
}

/// Returns the value in the `zoo.cfg` of server 2's pod template.
fn init_limit(world: &World, name: &str) -> u64 {
    let set = world
        .api
        .object("statefulsets", &format!("{name}-server-2"));
    let volume = &set.unwrap()["spec"]["template"]["spec"]["volumes"][0];
    let map = world
        .api
        .object("configmaps", volume["configMap"]["name"].as_str().unwrap());
    let text = map.unwrap()["data"]["zoo.cfg"].clone();
    let mut lines = text.as_str().unwrap().lines();
    let value = lines.find_map(|it| it.strip_prefix("initLimit="));
    value.unwrap().parse().unwrap()
}

/// Runs the first `update` that the text suggests.
async fn type_update(world: &World, said: &str) -> String {
    let start = said.find("kubectl zk update ").expect(said) + "kubectl zk ".len();
    let outcome = world.zk(said[start..].lines().next().unwrap()).await;
    outcome.succeeded().stderr.clone()
}
