//! Completion of znode paths.

use crate::complete::tab;
use crate::fake::World;
use crate::fake::ensemble::Behaviour;

#[tokio::test(start_paused = true)]
async fn paths() {
    let world = World::with_zk().await;
    world.servers.tree(|tree| {
        tree.add(["/app/a/x", "/app/b", "/app/$HOME", "/app/c d", "/own/x"]);
        tree.add((0..=10_000).map(|it| format!("/queue/{it}")));
        tree.protect("/own", "sasl:app:r");
    });
    // The directive 6 adds no space, 4 offers no files, and 0 offers files.
    for (line, expected) in [
        ("ls ", "zk\t3 of 3 pods ready :4"),
        ("ls zk ", "/app/ /own /queue/ :6"),
        ("get zk /app/", "/app/a/ /app/b :6"),
        ("rm -r zk /app/b", "/app/b :4"),
        ("acl get zk /a", "/app/ :6"),
        ("cp zk ./conf zk:/a", "zk:/app/ :6"),
        ("cp zk ./c", ":0"),
        ("cp ./c", ":0"),
        ("cp zk:/a", "zk:/app/ :6"),
        ("cp ./conf zk:/a", "zk:/app/ :6"),
        ("get zk /own/", ":4"),
        ("get zk --superuser /own/", "/own/x :4"),
        ("get zk /queue/1", ":4"),
        ("get zk /none/", ":4"),
        ("get zk -n other /", ":4"),
    ] {
        let offered = tab(&world, &format!("znode {line}")).await;
        assert_eq!(offered.trim_end().replace('\n', " "), expected, "{line}");
    }
    assert!(
        !world
            .servers
            .queries()
            .iter()
            .any(|it| it.ends_with("children /queue"))
    );

    (1..=3).for_each(|id| world.servers.set_behaviour(id, Behaviour::Hangs));
    let began = tokio::time::Instant::now();
    assert_eq!(tab(&world, "znode ls zk /").await, ":4\n");
    assert!(began.elapsed().as_secs() <= 3);
}
