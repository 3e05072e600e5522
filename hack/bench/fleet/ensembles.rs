//! Creates the benchmark's ensembles, ten per namespace, and records the API server's responses
//! about them.

use std::path::Path;

use crate::fake::World;
use crate::fake::ensemble::FakeServers;
use crate::fake::server::Server;
use crate::measure;
use crate::replay;

/// Servers per ensemble.
const SERVERS: u8 = 5;

/// Ensembles per namespace.
const PER_NAMESPACE: usize = 10;

/// Creates the ensembles, and saves every response that `status -A` needs in `answers`.
#[tokio::main(flavor = "current_thread")]
pub(crate) async fn record(ensembles: usize, answers: &Path) {
    let world = World {
        servers: servers(ensembles),
        ..World::default()
    };
    for number in 0..ensembles {
        let (name, namespace) = (name(number), number / PER_NAMESPACE);
        let line = format!("create {name} --replicas {SERVERS} -q -n team-{namespace}");
        world.zk(&line).await.succeeded();
    }
    let api = world
        .api
        .client("default", kubectl_zk::testing::Warnings::default());
    let api = replay::recorder(api, answers.to_owned());
    measure::run(replay::cluster(api, world.servers.clone()), "table").await;
}

/// The fake servers of the ensembles. Server 2 of each is the leader.
pub(crate) fn servers(ensembles: usize) -> FakeServers {
    let servers = FakeServers::default();
    for name in (0..ensembles).map(name) {
        for id in 1..=SERVERS {
            servers.change(&format!("{name}-server-{id}-0"), |server| {
                *server = Server::new(id == 2, SERVERS);
            });
        }
    }
    servers
}

fn name(number: usize) -> String {
    format!("zk-{number}")
}
