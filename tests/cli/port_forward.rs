//! `port-forward`: its choice of servers, and the command that it runs. The connections are real, so
//! the clock runs.

use std::time::Duration;

use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::net::TcpListener;
use tokio::net::TcpStream;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;

/// Runs `client` against a forward of the ensemble, with the address that its command was given.
async fn with_forward(world: &World, client: impl AsyncFnOnce(&str)) {
    let folder = tempfile::tempdir().unwrap();
    let (script, file) = (folder.path().join("run"), folder.path().join("address"));
    let text = r#"printf %s "$ZOOKEEPER" >"$1.new"; mv "$1.new" "$1"
        while [ -e "$1" ]; do sleep 0.02; done; exit 7"#;
    std::fs::write(&script, text).unwrap();
    let line = format!(
        "port-forward zk -- sh {} {}",
        script.display(),
        file.display()
    );
    let client = async {
        while !file.exists() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        client(&std::fs::read_to_string(&file).unwrap()).await;
        std::fs::remove_file(&file).unwrap();
    };
    let both = async { tokio::join!(world.zk(&line), client) };
    let (outcome, ()) = tokio::time::timeout(Duration::from_secs(120), Box::pin(both))
        .await
        .unwrap();
    assert_eq!(
        (outcome.exit.code(), &*outcome.stdout),
        (7, ""),
        "{outcome}"
    );
}

/// Asks for the server's mode like `nc`, which closes its side before it has read the answer.
async fn mode(address: &str) -> String {
    let (mut stream, mut answer) = (TcpStream::connect(address).await.unwrap(), String::new());
    stream.write_all(b"srvr").await.unwrap();
    stream.shutdown().await.unwrap();
    stream.read_to_string(&mut answer).await.unwrap();
    let mode = answer.lines().find_map(|it| it.strip_prefix("Mode: "));
    mode.unwrap_or(&answer).to_owned()
}

#[tokio::test]
async fn connections_go_in_turn_to_the_servers_that_serve() {
    let world = World::with_zk().await;
    with_forward(&world, async |address| {
        assert!(address.starts_with("127.0.0.1:"), "{address}");
        let mut modes = [
            mode(address).await,
            mode(address).await,
            mode(address).await,
        ];
        modes.sort();
        assert_eq!(modes, ["follower", "follower", "leader"]);
        world.servers.set_behaviour(1, Behaviour::Refuses);
        world
            .servers
            .set_behaviour(3, Behaviour::Electing(usize::MAX));
        for _ in 0..3 {
            assert_eq!(mode(address).await, "leader");
        }
    })
    .await;
}

#[tokio::test]
async fn a_connection_waits_for_an_election() {
    let world = World::with_zk().await;
    with_forward(&world, async |address| {
        (1..=3).for_each(|id| {
            world
                .servers
                .set_behaviour(id, Behaviour::Electing(usize::MAX));
        });
        let elect = async {
            tokio::time::sleep(Duration::from_millis(400)).await;
            world.servers.set_behaviour(2, Behaviour::Serves);
        };
        assert_eq!(tokio::join!(mode(address), elect).0, "leader");
    })
    .await;
}

#[tokio::test]
async fn the_command_is_not_run_if_it_could_not_connect() {
    let (world, folder) = (World::with_zk().await, tempfile::tempdir().unwrap());
    let (taken, file) = (
        TcpListener::bind("127.0.0.1:0").await.unwrap(),
        folder.path().join("ran"),
    );
    let (port, touch) = (
        taken.local_addr().unwrap().port(),
        format!("-- touch {}", file.display()),
    );
    let fails = async |line: String, why: &str| {
        let outcome = world.zk(&line).await;
        assert!(outcome.failed().stderr.contains(why), "{outcome}");
    };
    fails(
        format!("port-forward zk {port} {touch}"),
        "cannot listen on port",
    )
    .await;
    fails(
        format!("port-forward {port} {touch}"),
        "cannot listen on port",
    )
    .await;
    fails("port-forward zk -- /absent".into(), "cannot run /absent").await;
    (1..=3).for_each(|id| world.servers.set_behaviour(id, Behaviour::Refuses));
    fails(
        format!("port-forward zk {touch}"),
        "no server of ensemble zk serves clients",
    )
    .await;
    assert!(!file.exists());
}
