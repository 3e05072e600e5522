//! `znode history` and `backup --before`: the choice of transactions, snapshots and servers.

use jiff::Timestamp;
use kubectl_zk::testing::Exit;
use serde_json::Value;
use tempfile::TempDir;

use crate::backup::disk_archives::packed;
use crate::backup::logged_disk::Disk;
use crate::backup::logged_disk::SECRET;
use crate::backup::read;
use crate::backup::unpacked;
use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::ensemble::Behaviour;

const INCIDENT: &str = "+/app +/app/a snapshot +/app/b election -/app/a -/app/b -/app +/c";

/// Server 2 leads, and has committed all that its disk has.
pub(super) async fn ensemble(disks: [&Disk; 3]) -> World {
    let world = World::with_zk().await;
    let zxid = &*format!("{:#x}", disks[1].zxid).leak();
    for (id, disk) in (1..).zip(disks) {
        let (pod, files) = (
            format!("zk-server-{id}-0"),
            Vec::from_iter(disk.files.clone()),
        );
        let names = disk.files.keys().cloned().collect::<Vec<_>>().join("\n");
        world.api.answer_exec(&pod, "=ls", names.into());
        world.api.answer_exec(&pod, "gzip", packed(&files));
        world.servers.change(&pod, |it| it.zxid = zxid);
    }
    world.api.reset();
    world
}

fn copied(disk: &Disk) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    for (name, bytes) in &disk.files {
        std::fs::write(folder.path().join(name), bytes).unwrap();
    }
    folder
}

/// Returns the paths in the verified tree before a moment.
async fn before(world: &World, moment: &str) -> String {
    let outcome = world.zk(&format!("backup zk -o - --before {moment}")).await;
    let files = unpacked(&outcome.succeeded().bytes);
    let manifest: Value = serde_json::from_slice(&files["manifest.json"]).unwrap();
    assert_eq!(manifest["verified"], true, "{}", outcome.stderr);
    let (mut paths, _) = read(files.values().next_back().unwrap());
    paths.sort();
    paths[1..].join(" ")
}

pub(crate) fn hinted(outcome: &Outcome) -> Vec<&str> {
    let lines = outcome.stderr.lines();
    lines
        .filter_map(|it| Some(it.split_once("kubectl zk ")?.1))
        .collect()
}

/// Replaces the moment at the start of `flags` with the one that the refusal names.
fn nearest_moment(flags: &str, refused: &Outcome) -> String {
    let (_, hint) = refused
        .failed()
        .stderr
        .split_once("with --before ")
        .unwrap();
    flags.replacen(
        flags.split(' ').next().unwrap(),
        hint.lines().next().unwrap(),
        1,
    )
}

#[tokio::test(start_paused = true)]
async fn the_printed_commands_undo_a_deletion() {
    let world = ensemble([&Disk::new(INCIDENT); 3]).await;
    let history = world.zk("znode history zk /app").await;
    insta::assert_snapshot!(history, @"
    exit 0
    --- stdout
    TIME                       TRANSACTION   SESSION             CLIENT      CHANGE    ZNODES   PATH
    2026-01-01T00:01:00.000Z   0x100000001   0x300000c59ab0000   10.99.0.1   created   1        /app
    2026-01-01T00:02:00.000Z   0x100000002   0x300000c59ab0000   10.99.0.1   created   1        /app/a
    2026-01-01T00:03:00.000Z   0x100000003   0x300000c59ab0000   10.99.0.1   created   1        /app/b
    2026-01-01T00:04:00.000Z   0x200000001   0x300000c59ab0000   10.99.0.1   deleted   3        /app
    --- stderr
    the logs of server 1 reach back to 2026-01-01T00:01:00.000Z (transaction 0x100000001)
    hint: to undo 3 deletions from 2026-01-01T00:04:00.000Z to 2026-01-01T00:06:00.000Z: kubectl zk restore zk --path /app --transactions 0x200000001-0x200000003 -n default
    ");
    assert_eq!(world.api.log().matches("/exec").count(), 4, "one download");
    let json = world.zk("znode history zk -o json").await;
    assert!(
        json.stdout.contains("/c") && !json.stdout.contains(SECRET),
        "{json}"
    );
    world.zk(hinted(&history)[0]).await.succeeded();
    assert!(world.servers.tree(|it| it.nodes.contains_key("/app/b")));
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn the_advice_follows_the_history() {
    for (steps, text) in [
        ("", "has logged no transaction"),
        ("+/other", "--from FILE --path /a"),
        (
            "+/a +/a/b -/a/b +/a/c -/a/c -/a",
            "--path /a --transactions 0x100000005-0x100000006",
        ),
    ] {
        let outcome = ensemble([&Disk::new(steps); 3])
            .await
            .zk("znode history zk /a")
            .await;
        assert!(outcome.stderr.contains(text), "{outcome}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_moment_is_a_transaction_or_a_time_also_in_a_copy() {
    let disk = Disk::new(INCIDENT);
    let (world, copy) = (ensemble([&disk; 3]).await, copied(&disk));
    for (moment, expected) in [
        ("0x100000002", "/app"),
        ("0x100000003", "/app /app/a"),
        ("0x200000001", "/app /app/a /app/b"),
        ("0x200000005", "/c"),
        ("2026-01-01T00:04:00Z", "/app /app/a /app/b"),
        ("2026-01-01T01:04:00.001+01:00", "/app /app/b"),
    ] {
        assert_eq!(before(&world, moment).await, expected, "{moment}");
        let offline = format!("{moment} --from {}", copy.path().display());
        assert_eq!(before(&world, &offline).await, expected, "{moment}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_age_counts_from_the_clusters_time() {
    let mut disk = Disk::new("+/old");
    disk.time = Timestamp::now().as_millisecond() + 50 * 60_000;
    let world = ensemble([&disk.then("+/new"); 3]).await;
    world.api.set_clock_ahead(1);
    assert_eq!(before(&world, "15m").await, "/old");
    assert_eq!(before(&world, "5m").await, "/new /old");
}

#[tokio::test(start_paused = true)]
async fn a_moment_beyond_the_logs_is_refused_with_the_nearest() {
    let mut disk = Disk::new("+/a +/b -/a");
    disk.save_snapshot(0x1_0000_0002);
    let disk = disk.then("+/c");
    assert_eq!(
        before(&ensemble([&disk; 3]).await, "0x100000003").await,
        "/a /b"
    );

    let disk = disk.without("snapshot.0").then("snapshot +/d snapshot +/e");
    let disk = disk.without("snapshot.100000002 log.100000001");
    let (world, copy) = (ensemble([&disk; 3]).await, copied(&disk));
    let earliest = "reach is 2026-01-01T00:04:00.001Z (transaction 0x100000005)";
    let late = format!("1m --from {}", copy.path().display());
    for (moment, text, nearest) in [
        ("0x100000004", earliest, "/b /c"),
        ("2026-01-01T00:04:00Z", earliest, "/b /c"),
        ("0x100000008", "not happened yet", "/b /c /d /e"),
        (&late, "the logs end", "/b /c /d /e"),
    ] {
        let refused = world.zk(&format!("backup zk -o - --before {moment}")).await;
        assert!(refused.failed().stderr.contains(text), "{refused}");
        assert_eq!(
            before(&world, &nearest_moment(moment, &refused)).await,
            nearest
        );
    }
    assert_eq!(before(&world, "2026-01-01T00:04:00.001Z").await, "/b /c");
}

#[tokio::test(start_paused = true)]
async fn a_server_with_a_gap_gives_way_to_another() {
    let elected = Disk::new("+/a snapshot +/b election");
    let leader = elected.clone().then("+/c snapshot +/d");
    let rejoined =
        |own: &str, state: &Disk, rest: &str| Disk::new(own).synced_from(state).then(rest);
    let mut damaged = leader.clone();
    damaged.files.get_mut("log.100000002").unwrap()[40] ^= 1;
    for follower in [
        rejoined("+/a", &elected.clone().then("+/c"), "+/d"),
        // The zxids show none of these three gaps.
        rejoined("+/a", &elected, "+/c +/d"),
        rejoined("+/a", &Disk::new("+/a +/b"), "election +/c +/d"),
        rejoined("+/a +/b +/uncommitted", &elected, "+/c +/d"),
        leader.clone().without("log.100000002"),
        leader.clone().without("log.200000002"),
        leader.clone().then("+/uncommitted"),
        damaged,
    ] {
        let world = ensemble([&follower, &leader, &follower]).await;
        let history = world.zk("znode history zk -o name").await;
        assert_eq!(history.stdout, "/a\n/b\n/c\n/d\n", "{history}");
        assert_eq!(before(&world, "0x200000001").await, "/a /b");
        assert_eq!(before(&world, "1s").await, "/a /b /c /d");
    }
}

#[tokio::test(start_paused = true)]
async fn the_logs_before_a_gap_can_be_read_from_a_copy() {
    let disk = Disk::new("+/a +/b snapshot +/c +/d snapshot +/e").without("log.100000003");
    let (world, copy) = (ensemble([&disk; 3]).await, copied(&disk));
    for line in ["znode history zk", "backup zk -o - --before 0x100000002"] {
        let outcome = world.zk(line).await;
        assert!(outcome.stderr.contains("--from FILE --before"), "{outcome}");
    }
    let flags = format!("0x100000004 --from {}", copy.path().display());
    let refused = world.zk(&format!("backup zk -o - --before {flags}")).await;
    assert_eq!(
        before(&world, &nearest_moment(&flags, &refused)).await,
        "/a /b"
    );
}

#[tokio::test(start_paused = true)]
async fn a_copy_names_its_earliest_moment_after_a_gap() {
    let disk = Disk::new("+/a snapshot +/b snapshot +/c +/d snapshot +/e")
        .without("snapshot.0 snapshot.100000001 snapshot.100000002 log.100000002");
    let (world, copy) = (World::with_zk().await, copied(&disk));
    let flags = format!("0x100000004 --from {}", copy.path().display());
    let refused = world.zk(&format!("backup zk -o - --before {flags}")).await;
    assert_eq!(
        before(&world, &nearest_moment(&flags, &refused)).await,
        "/a /b /c /d"
    );
}

#[tokio::test(start_paused = true)]
async fn a_missing_log_at_the_end_of_an_epoch_is_noticed() {
    let good = Disk::new("+/a snapshot +/b snapshot election +/c");
    let bad = good.clone().without("log.100000002 snapshot.100000002");
    let (world, copy) = (ensemble([&bad, &good, &bad]).await, copied(&bad));
    assert_eq!(before(&world, "0x200000001").await, "/a /b");
    let flags = format!("2026-01-01T00:02:30Z --from {}", copy.path().display());
    let refused = world.zk(&format!("backup zk -o - --before {flags}")).await;
    assert_eq!(
        before(&world, &nearest_moment(&flags, &refused)).await,
        "/a"
    );
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_does_not_vouch_for_the_rest_of_its_epoch() {
    let disk = Disk::new("+/a snapshot +/b snapshot election +/c");
    let disk = disk.without("snapshot.0 log.100000001 log.100000002 snapshot.100000002");
    let world = ensemble([&disk; 3]).await;
    for moment in ["0x1", "0x200000001", "0x200000002"] {
        world
            .zk(&format!("backup zk -o /dev/null --before {moment}"))
            .await
            .failed();
    }
}

#[tokio::test(start_paused = true)]
async fn an_election_without_writes_is_no_gap() {
    let disk = Disk::new("+/a election snapshot election +/b election");
    let world = ensemble([&disk; 3]).await;
    assert_eq!(
        world.zk("znode history zk -o name").await.stdout,
        "/a\n/b\n"
    );
    assert_eq!(before(&world, "0x300000001").await, "/a");
    assert_eq!(before(&world, "1s").await, "/a /b");
}

#[tokio::test(start_paused = true)]
async fn a_wrong_digest_is_the_last_resort() {
    let good = Disk::new("+/a snapshot +/b snapshot +/c").without("snapshot.0 log.100000001");
    let mut bad = good.clone();
    let other = Disk::new("+/x +/b snapshot").files;
    bad.files.insert(
        "snapshot.100000002".into(),
        other["snapshot.100000002"].clone(),
    );
    assert_eq!(before(&ensemble([&bad; 3]).await, "1s").await, "/a /b /c");
    let [good, bad] = [good, bad].map(|it| it.without("snapshot.100000001"));
    assert_eq!(
        before(&ensemble([&bad, &good, &bad]).await, "1s").await,
        "/a /b /c"
    );
    let outcome = ensemble([&bad; 3])
        .await
        .zk("backup zk --before 1s -o /dev/null")
        .await;
    assert!(
        outcome.failed().stderr.contains("--allow-inexact"),
        "{outcome}"
    );
}

#[tokio::test(start_paused = true)]
async fn only_the_followers_of_a_single_leader_are_read() {
    let world = ensemble([&Disk::new(INCIDENT); 3]).await;
    world
        .servers
        .change("zk-server-1-0", |it| it.zxid = "0x100000002");
    world.servers.set_behaviour(3, Behaviour::LacksQuorum);
    let history = world.zk("znode history zk").await;
    assert!(
        history.succeeded().stderr.contains("logs of server 2"),
        "{history}"
    );
    for (leads, text) in [(true, "both claim"), (false, "no server responds as")] {
        for pod in ["zk-server-1-0", "zk-server-2-0"] {
            world.servers.change(pod, |it| it.leads = leads);
        }
        let refused = world.zk("backup zk --before 1s -o -").await;
        assert!(refused.failed().stderr.contains(text), "{refused}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_result_replaces_no_file_and_is_exempt_from_retention() {
    let world = ensemble([&Disk::new(INCIDENT); 3]).await;
    let folder = tempfile::tempdir().unwrap();
    let (path, recover) = (folder.path().display(), "backup zk --before 0x200000001 -o");
    let named = format!("{path}/zk-backup-20200101-000000.tgz");
    for line in [
        format!("{recover} {path} --dry-run"),
        format!("{recover} {path}"),
        format!("{recover} {path}"),
        format!("{recover} {named}"),
        format!("backup zk {path} --keep 1"),
    ] {
        world.zk(&line).await.succeeded();
    }
    assert_eq!(folder.path().read_dir().unwrap().count(), 4);
    let refused = world.zk(&format!("backup zk --before 1s -o {named}")).await;
    assert!(
        refused.failed().stderr.contains("overwrites no file"),
        "{refused}"
    );
    let verified = world.zk(&format!("backup verify {named}")).await;
    assert!(
        verified
            .succeeded()
            .stderr
            .contains("from before transaction 0x200000001")
    );
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn bad_input_is_refused_before_a_server_is_read() {
    let world = World::with_zk().await;
    for (flags, text) in [
        ("2026-01-01T00:04:00", "needs its zone"),
        ("2999-01-01T00:00:00Z", "in the future"),
        ("100000004", "expected a time"),
        ("14:05:00", "expected a time"),
        ("0xffffffffffffffff", "expected a time"),
        ("1m --keep 1", "--keep"),
        ("1m --record", "--record"),
    ] {
        let refused = world.zk(&format!("backup zk -o - --before {flags}")).await;
        assert!(
            refused.exit == Exit::Usage && refused.stderr.contains(text),
            "{refused}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn exec_is_only_in_roles_of_its_own() {
    let world = ensemble([&Disk::new(INCIDENT); 3]).await;
    world.api.deny("get pods/exec");
    for (line, role) in [
        ("znode history zk", "rbac znode.history"),
        ("backup zk --before 1m -o -", "rbac backup.before"),
    ] {
        let refused = world.zk(line).await;
        assert!(refused.failed().stderr.contains(role), "{refused}");
        let rules = world
            .zk(&format!("{role} --ensemble zk -n default -o json"))
            .await;
        let rules: Value = serde_json::from_str(&rules.stdout).unwrap();
        let rules = rules.get("items").map_or(&rules, |it| &it[0])["rules"].as_array();
        let exec = rules
            .unwrap()
            .iter()
            .find(|it| it.to_string().contains("pods/exec"));
        assert_eq!(exec.unwrap()["resourceNames"][0], "zk-server-1-0");
    }
    for verbs in ["", "backup znode restore apply"] {
        let role = world.zk(&format!("rbac {verbs} -n default")).await;
        assert!(!role.succeeded().stdout.contains("pods/exec"));
    }
}

#[tokio::test(start_paused = true)]
async fn real_disks_have_the_logged_digest_at_every_transaction() {
    let world = World::with_zk().await;
    for release in ["3.8.6", "3.9.5"] {
        for zxid in 0x1_0000_0002_i64..=0x1_0000_0011 {
            before(
                &world,
                &format!("{zxid:#x} --from tests/wire/{release}/disk.tgz"),
            )
            .await;
        }
    }
    let old = world
        .zk("backup zk -o - --before 0x100000005 --from tests/wire/3.4.14/disk.tgz")
        .await;
    assert!(
        old.succeeded().stderr.contains("not verified"),
        "{}",
        old.stderr
    );
}

/// Three logs of one transaction each, and a deletion of `/app` that spans the last two.
const LONG: &str = "+/old snapshot +/app snapshot +/app/a snapshot +/x snapshot +/y snapshot \
                    -/app/a snapshot -/app";

#[tokio::test(start_paused = true)]
async fn a_period_needs_only_its_own_files_and_the_whole_of_a_deletion() {
    let world = ensemble([&Disk::new(LONG); 3]).await;
    let history = world.zk("znode history zk --since 0x100000007").await;
    let rows: Vec<&str> = history.succeeded().stdout.lines().skip(1).collect();
    assert!(
        rows.len() == 1 && rows[0].contains("deleted   2 "),
        "{history}"
    );
    assert!(
        hinted(&history)[0].contains("--transactions 0x100000006-0x100000007"),
        "{history}"
    );
    assert_eq!(
        before(&world, "0x100000006").await,
        "/app /app/a /old /x /y"
    );
    let log = world.api.log();
    assert!(!log.contains("log.100000001") && !log.contains("snapshot.0"));
}

#[tokio::test(start_paused = true)]
async fn a_terminal_gets_one_screen_unless_a_period_is_given() {
    let steps = (0..40)
        .map(|it| format!("+/n{it}"))
        .collect::<Vec<_>>()
        .join(" ");
    let world = ensemble([&Disk::new(&steps); 3]).await;
    let screen = world.on_terminal(200, "znode history zk").await;
    assert!(screen.lines().count() < 24 && screen.ends_with("/n39\n"));
    let period = world.on_terminal(200, "znode history zk --since 0x1").await;
    assert_eq!(period.lines().count(), 41);
    assert_eq!(world.zk("znode history zk").await.stdout, period);
}

#[tokio::test(start_paused = true)]
async fn the_purge_of_zookeeper_forbids_a_restart() {
    let world = ensemble([&Disk::new(INCIDENT); 3]).await;
    world
        .zk("update zk --config autopurge.purgeInterval=1 --yes")
        .await
        .succeeded();
    let history = world.zk("znode history zk /app").await;
    assert!(history.stderr.contains("restart no server"), "{history}");
}
