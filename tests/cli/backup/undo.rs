//! The command that `znode history` prints undoes a whole incident, and nothing else.

use std::collections::BTreeMap;

use fastrand::Rng;
use kubectl_zk::testing::Acl;
use kubectl_zk::testing::Encoder;
use kubectl_zk::testing::Exit;

use crate::backup::logged_disk::Disk;
use crate::backup::point_in_time::ensemble;
use crate::backup::point_in_time::hinted;
use crate::fake::World;
use crate::sample::sample;

#[derive(Clone, Copy)]
enum Op<'a> {
    Create(&'a str, &'a str),
    /// A TTL znode, or with 0 a container.
    CreateWithTtl(&'a str, i64),
    Set(&'a str, &'a str),
    SetAcl(&'a str, i32),
    Delete(&'a str),
}

#[derive(Clone, Debug, Default)]
struct Node {
    data: String,
    perms: i32,
    version: i32,
    counter: i32,
}

/// The clients' view of the tree, and the log that leads to it.
struct History {
    nodes: BTreeMap<String, Node>,
    disk: Disk,
}

impl History {
    fn new() -> Self {
        Self {
            nodes: [(String::new(), Node::default())].into(),
            disk: Disk::new(""),
        }
    }

    /// Several operations form a multi.
    fn run(&mut self, session: i64, ops: &[Op<'_>]) {
        let parts = ops.iter().map(|it| self.apply(*it)).collect::<Vec<_>>();
        let mut bytes = Encoder::default();
        if let [(opcode, body)] = &parts[..] {
            bytes.int(*opcode).raw(body.bytes());
        } else {
            bytes.int(14).int(parts.len().try_into().unwrap());
            for (opcode, body) in &parts {
                bytes.int(*opcode).buffer(Some(body.bytes()));
            }
        }
        self.disk.time += 20;
        self.disk.log(session, bytes.bytes());
    }

    fn apply(&mut self, op: Op<'_>) -> (i32, Encoder) {
        let mut body = Encoder::default();
        let acl = |body: &mut Encoder, perms| {
            _ = body
                .int(1)
                .int(perms)
                .ustring(Some("world"))
                .ustring(Some("anyone"));
        };
        let mut create = |body: &mut Encoder, path: &str, data: &str| {
            self.nodes.insert(
                path.to_owned(),
                Node {
                    data: data.to_owned(),
                    perms: Acl::ALL,
                    ..Node::default()
                },
            );
            acl(body.ustring(Some(path)).ustring(Some(data)), Acl::ALL);
            let parent = self
                .nodes
                .get_mut(path.rsplit_once('/').unwrap().0)
                .unwrap();
            parent.counter += 1;
            parent.counter
        };
        let opcode = match op {
            Op::Create(path, data) => {
                let counter = create(&mut body, path, data);
                body.bool(false).int(counter);
                1
            }
            Op::CreateWithTtl(path, ttl) => {
                let counter = create(&mut body, path, "");
                body.int(counter);
                if ttl == 0 {
                    19
                } else {
                    body.long(ttl);
                    21
                }
            }
            Op::Set(path, data) => {
                let node = self.nodes.get_mut(path).unwrap();
                (node.data, node.version) = (data.to_owned(), node.version + 1);
                body.ustring(Some(path))
                    .ustring(Some(data))
                    .int(node.version);
                5
            }
            Op::SetAcl(path, perms) => {
                self.nodes.get_mut(path).unwrap().perms = perms;
                acl(body.ustring(Some(path)), perms);
                body.int(1);
                7
            }
            Op::Delete(path) => {
                self.nodes.remove(path).unwrap();
                body.ustring(Some(path));
                2
            }
        };
        (opcode, body)
    }

    fn children(&self, path: &str) -> Vec<String> {
        self.nodes
            .keys()
            .filter(|it| it.rsplit_once('/').is_some_and(|it| it.0 == path))
            .cloned()
            .collect()
    }

    /// A second passes, in which a heartbeat, a producer and a consumer work.
    fn tick(&mut self) {
        self.disk.time += 940;
        let item = format!("/app/queue/job{:010}", self.nodes["/app/queue"].counter);
        self.run(2, &[Op::Set("/app/beat", &item)]);
        self.run(3, &[Op::Create(&item, "work")]);
        if let [oldest, _, ..] = &self.children("/app/queue")[..] {
            self.run(4, &[Op::Delete(oldest)]);
        }
    }

    async fn world(&self) -> World {
        let world = ensemble([&self.disk; 3]).await;
        world.servers.tree(|tree| {
            for (path, node) in self.nodes.iter().skip(1) {
                let znode = tree.znode(path);
                (znode.data, znode.acl) =
                    (Some(node.data.clone().into()), vec![Acl::world(node.perms)]);
                znode.version = node.version;
            }
            for (path, node) in self.nodes.iter().skip(1) {
                tree.znode(path).counter = node.counter;
            }
        });
        world
    }
}

/// Runs the command that `znode history` offers, and returns its messages.
async fn undo(world: &World) -> String {
    let history = world.zk("znode history zk /app").await;
    let done = world.zk(&format!("{} --yes", hinted(&history)[0])).await;
    format!("{}{}", history.stderr, done.succeeded().stderr)
}

/// Returns the znodes that the incident has changed.
fn random_incident(history: &mut History, random: &mut Rng) -> Vec<String> {
    let sessions = 1 + random.usize(..3);
    let mut victims = (0..3)
        .flat_map(|it| history.children(&format!("/app/d{it}")))
        .collect::<Vec<_>>();
    let mut affected = Vec::new();
    for _ in 0..3 + random.usize(..10) {
        let session = i64::try_from(10 + random.usize(..sessions)).unwrap();
        let path = &victims.swap_remove(random.usize(..victims.len()));
        match random.usize(..if path.starts_with("/app/d2") { 2 } else { 5 }) {
            0 => history.run(session, &[Op::Set(path, "wrong")]),
            1 => history.run(session, &[Op::SetAcl(path, Acl::READ)]),
            2 => history.run(session, &[Op::Delete(path)]),
            3 => history.run(session, &[Op::Delete(path), Op::Create(path, "")]),
            _ => history.run(session, &[Op::Set(path, "wrong"), Op::Set(path, "worse")]),
        }
        affected.push(path.clone());
        if random.usize(..3) == 0 {
            history.tick();
        }
    }
    if random.usize(..2) == 0 {
        for path in history
            .children("/app/d2")
            .into_iter()
            .chain(["/app/d2".to_owned()])
        {
            history.run(10, &[Op::Delete(&path)]);
            affected.push(path);
        }
    }
    affected
}

#[tokio::test(start_paused = true)]
async fn a_random_incident_is_undone_amid_other_traffic() {
    let first: u64 = std::env::var("ZNODE_SEED").map_or(1, |it| it.parse().unwrap());
    for seed in sample(6, first..first + 100) {
        let (mut history, mut random) = (History::new(), Rng::with_seed(seed));
        for path in [
            "/app",
            "/app/beat",
            "/app/queue",
            "/app/d0",
            "/app/d1",
            "/app/d2",
        ] {
            history.run(1, &[Op::Create(path, "")]);
        }
        for number in 0..15 {
            let path = format!("/app/d{}/n{number}", number % 3);
            history.run(1, &[Op::Create(&path, "")]);
            history.run(1, &[Op::Set(&path, &path)]);
        }
        (0..5 + random.usize(..70)).for_each(|_| history.tick());
        let before = history.nodes.clone();
        let mut affected = random_incident(&mut history, &mut random);
        (0..3).for_each(|_| history.tick());
        let later = affected
            .iter()
            .find(|it| history.nodes.contains_key(*it))
            .cloned()
            .filter(|_| random.usize(..2) == 0);
        if let Some(path) = &later {
            history.run(5, &[Op::Set(path, "newer")]);
            affected.retain(|it| it != path);
        }
        let world = history.world().await;
        let said = undo(&world).await;
        let mut expected = history.nodes;
        expected.extend(affected.iter().map(|it| (it.clone(), before[it].clone())));
        world.servers.tree(|tree| {
            assert_eq!(
                tree.nodes.len(),
                expected.len(),
                "ZNODE_SEED={seed}\n{said}"
            );
            for (path, node) in expected.iter().skip(1) {
                let found = &tree.nodes[path];
                let is_same = found.data.as_deref() == Some(node.data.as_bytes())
                    && found.acl == [Acl::world(node.perms)];
                assert!(
                    is_same && node.version <= found.version,
                    "ZNODE_SEED={seed} {path}\n{said}"
                );
            }
        });
        let named = said
            .lines()
            .filter_map(|it| it.strip_prefix("  /"))
            .collect::<Vec<_>>();
        assert_eq!(
            named,
            later.iter().map(|it| &it[1..]).collect::<Vec<_>>(),
            "ZNODE_SEED={seed}\n{said}"
        );
        let again = undo(&world).await;
        assert!(
            again.contains("created: 0, overwritten: 0") && !again.contains("ACLs restored"),
            "{again}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn kinds_versions_and_the_new_jobs_of_a_queue_survive() {
    let mut history = History::new();
    let [first, second] = ["/app/q/job0000000000", "/app/q/job0000000001"];
    history.run(
        1,
        &[
            Op::Create("/app", ""),
            Op::Create("/app/q", ""),
            Op::Create(first, "old"),
            Op::Create(second, "old"),
        ],
    );
    history.run(
        1,
        &[
            Op::CreateWithTtl("/app/q/locks", 0),
            Op::CreateWithTtl("/app/q/locks/ttl", 9000),
        ],
    );
    history.run(1, &[Op::Set(second, "a"), Op::Set(second, "b")]);
    history.disk.time += 60_000;
    history.run(
        2,
        &["/app/q/locks/ttl", "/app/q/locks", first, second, "/app/q"].map(Op::Delete),
    );
    history.run(3, &[Op::Create("/app/q", ""), Op::Create(first, "new")]);
    let world = history.world().await;
    let offered = world.zk("znode history zk /app").await;
    let refused = world.zk(hinted(&offered)[0]).await;
    assert!(
        refused.failed().stderr.contains("extendedTypesEnabled"),
        "{refused}"
    );
    world
        .zk("update zk --config extendedTypesEnabled=true --yes")
        .await
        .succeeded();
    let done = world.zk(hinted(&offered)[0]).await;
    insta::assert_snapshot!(offered.stderr.clone() + &done.succeeded().stderr, @"
    the logs of server 1 reach back to 2026-01-01T00:00:00.020Z (transaction 0x100000001)
    other incidents, with the arguments of restore that undo them:
      1 overwrite at 2026-01-01T00:00:00.060Z: --path /app/q/job0000000001 --transactions 0x100000003-0x100000003
    hint: to undo 5 deletions at 2026-01-01T00:01:00.080Z: kubectl zk restore zk --path /app/q --transactions 0x100000004-0x100000004 -n default
    Warning: the restore leaves 1 znode that a client wrote or deleted after these transactions:
      /app/q/job0000000000
    the later writes end at 0x100000005; a range up to there would undo every deletion, overwrite and ACL change in this subtree until then, but no creation
    restored znodes have new transaction ids, times and ACL versions, and a TTL begins again
    ensemble/zk: znodes created: 3, overwritten: 0, unchanged: 1, left different: 1
    ");
    world.servers.tree(|tree| {
        assert_eq!(tree.nodes[first].data.as_deref(), Some(&b"new"[..]));
        assert_eq!(tree.nodes[second].version, 2);
        assert_eq!(
            [&tree.nodes["/app/q/locks"], &tree.nodes["/app/q/locks/ttl"]].map(|it| it.ttl),
            [Some(0), Some(9000)]
        );
    });
}

#[tokio::test(start_paused = true)]
async fn what_cannot_be_undone_leads_to_the_history() {
    let world = ensemble([&Disk::new("+/a +/b -/b"); 3]).await;
    for (line, text) in [
        ("restore zk --path /a", "needs a backup"),
        ("znode get zk /b", "not found"),
        (
            "restore zk --path /a --transactions 0x100000003",
            "changed no znode",
        ),
        (
            "restore zk --path /b --transactions 0x100000003-0x100000009",
            "has all of",
        ),
    ] {
        let refused = world.zk(line).await;
        assert!(
            refused.exit != Exit::Success && refused.stderr.contains(text),
            "{refused}"
        );
        world.zk(hinted(&refused).last().unwrap()).await.succeeded();
    }
    for range in ["5", "0x5-0x4", "0x5-"] {
        let refused = world
            .zk(&format!("restore zk --path /a --transactions {range}"))
            .await;
        assert!(
            refused.exit == Exit::Usage && refused.stderr.contains("expected the first"),
            "{refused}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_later_write_counts_even_if_it_leaves_what_the_incident_left() {
    let mut history = History::new();
    history.run(
        1,
        &["/app", "/app/a", "/app/b", "/app/c", "/app/d", "/app/e"]
            .map(|it| Op::Create(it, "good")),
    );
    history.disk.time += 60_000;
    history.run(
        2,
        &[
            Op::Set("/app/a", "bad"),
            Op::Delete("/app/b"),
            Op::Set("/app/c", "bad"),
        ],
    );
    history.run(2, &[Op::Create("/app/n", "")]);
    history.run(6, &[Op::Create("/app/n/a", "")]);
    history.run(
        2,
        &[
            Op::Delete("/app/n/a"),
            Op::Delete("/app/n"),
            Op::Delete("/app/d"),
            Op::Delete("/app/e"),
        ],
    );
    history.run(2, &[Op::Create("/app/e", "")]);
    history.run(2, &[Op::Set("/app/e", "bad")]);
    history.disk.time += 60_000;
    history.run(3, &[Op::Set("/app/a", "bad"), Op::Create("/app/b", "")]);
    history.disk.time += 3000;
    history.run(3, &[Op::Delete("/app/b")]);
    let world = history.world().await;
    let said = undo(&world).await;
    assert!(
        said.contains("after these transactions:\n  /app/a\n  /app/b\n"),
        "{said}"
    );
    assert!(
        said.contains("the later writes end at 0x100000009;"),
        "{said}"
    );
    world.servers.tree(|tree| {
        let data = |path: &str| tree.nodes.get(path).and_then(|it| it.data.as_deref());
        assert_eq!(["/app/a", "/app/b"].map(data), [Some(&b"bad"[..]), None]);
        assert_eq!(
            ["/app/c", "/app/d", "/app/e"].map(data),
            [Some(&b"good"[..]); 3]
        );
    });
}
