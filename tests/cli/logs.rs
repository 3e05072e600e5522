//! `logs`. Following logs across restarts is covered in `tests/live`.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

const FIRST: &str = "\
2026-12-18T21:13:04.1Z zookeeper: server 1 starts
2026-12-18T21:13:04.2Z 2026-12-18 21:13:04,200 [myid:1] - INFO  [main:Main@1] - one
2026-12-18T21:13:04.5Z 2026-12-18 21:13:04,500 [myid:1] - WARN  [main:Main@2] - two
2026-12-18T21:13:04.6Z java.io.IOException: \u{1b}[31mbroken
";
const SECOND: &str = "\
2026-12-18T21:13:04.15Z 2026-12-18 21:13:04,150 [myid:2] - ERROR [main:Main@1] - three
2026-12-18T21:13:04.55Z 2026-12-18 21:13:04,550 [myid:2] - INFO  [main:Main@1] - four
";

async fn logged() -> World {
    let world = World::with_zk().await;
    world.api.store(|store| {
        store.logs = [("zk-server-1-0", FIRST), ("zk-server-2-0", SECOND)].into();
    });
    world
}

/// Lines are merged by time, and no control character reaches a terminal.
#[tokio::test(start_paused = true)]
async fn of_all_servers_by_time() {
    let world = logged().await;
    insta::assert_snapshot!(world.zk("logs zk").await, @"
    exit 0
    --- stdout
    server 1 | zookeeper: server 1 starts
    server 2 | 2026-12-18 21:13:04,150 [myid:2] - ERROR [main:Main@1] - three
    server 1 | 2026-12-18 21:13:04,200 [myid:1] - INFO  [main:Main@1] - one
    server 1 | 2026-12-18 21:13:04,500 [myid:1] - WARN  [main:Main@2] - two
    server 1 | java.io.IOException: ^[[31mbroken
    server 2 | 2026-12-18 21:13:04,550 [myid:2] - INFO  [main:Main@1] - four
    --- stderr
    ");
    insta::assert_snapshot!(world.api.log(), @"
    list pods labelSelector=name=zookeeper-pod,instance=zk
    get pods/zk-server-1-0/log container=zookeeper-server-1 timestamps=true
    get pods/zk-server-2-0/log container=zookeeper-server-2 timestamps=true
    get pods/zk-server-3-0/log container=zookeeper-server-3 timestamps=true
    ");
}

#[tokio::test(start_paused = true)]
async fn filters_by_level_pattern_and_id() {
    let world = logged().await;
    let mut said = Vec::new();
    for flags in [
        "--level warn",
        "--level error",
        "--grep (?i)IO|four",
        "--id 2",
    ] {
        let outcome = world.zk(&format!("logs zk {flags}")).await;
        said.push(format!("{flags}\n{}", outcome.succeeded().stdout));
    }
    insta::assert_snapshot!(said.concat(), @"
    --level warn
    server 1 | zookeeper: server 1 starts
    server 2 | 2026-12-18 21:13:04,150 [myid:2] - ERROR [main:Main@1] - three
    server 1 | 2026-12-18 21:13:04,500 [myid:1] - WARN  [main:Main@2] - two
    server 1 | java.io.IOException: ^[[31mbroken
    --level error
    server 1 | zookeeper: server 1 starts
    server 2 | 2026-12-18 21:13:04,150 [myid:2] - ERROR [main:Main@1] - three
    --grep (?i)IO|four
    server 1 | java.io.IOException: ^[[31mbroken
    server 2 | 2026-12-18 21:13:04,550 [myid:2] - INFO  [main:Main@1] - four
    --id 2
    2026-12-18 21:13:04,150 [myid:2] - ERROR [main:Main@1] - three
    2026-12-18 21:13:04,550 [myid:2] - INFO  [main:Main@1] - four
    ");
}

#[tokio::test(start_paused = true)]
async fn an_object_for_each_line() {
    let world = logged().await;
    let said = world.zk("logs zk -o json --level error").await;
    let lines: Vec<Value> = said
        .succeeded()
        .stdout
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    for line in &lines {
        assert_eq!(crate::fake::schema::schema_errors("LogLine", line), [""; 0]);
    }
    insta::assert_snapshot!(said.stdout, @r#"
    {"apiVersion":"kubectl-zk/v1","kind":"LogLine","server":1,"time":"2026-12-18T21:13:04.1Z","text":"zookeeper: server 1 starts"}
    {"apiVersion":"kubectl-zk/v1","kind":"LogLine","server":2,"time":"2026-12-18T21:13:04.15Z","level":"ERROR","text":"2026-12-18 21:13:04,150 [myid:2] - ERROR [main:Main@1] - three"}
    "#);
}

/// The other servers' logs are still shown.
#[tokio::test(start_paused = true)]
async fn an_unreadable_log_is_reported_beside_the_others() {
    let world = logged().await;
    let waits = Trigger::Always("get pods/zk-server-1-0/log");
    world.api.fault(waits, ApiFault::Status(400, "BadRequest"));
    insta::assert_snapshot!(world.zk("logs zk").await, @"
    exit 1
    --- stdout
    server 2 | 2026-12-18 21:13:04,150 [myid:2] - ERROR [main:Main@1] - three
    server 2 | 2026-12-18 21:13:04,550 [myid:2] - INFO  [main:Main@1] - four
    --- stderr
    Error from server (BadRequest): not now
    ");
    insta::assert_snapshot!(world.zk("logs zk --previous").await, @"
    exit 0
    --- stdout
    server 2 | 2026-12-18 21:13:04,150 [myid:2] - ERROR [main:Main@1] - three
    server 2 | 2026-12-18 21:13:04,550 [myid:2] - INFO  [main:Main@1] - four
    --- stderr
    ");
    insta::assert_snapshot!(world.zk("logs zk --id 1 --previous").await, @"
    exit 1
    --- stdout
    --- stderr
    Error from server (BadRequest): not now
    ");
    insta::assert_snapshot!(world.zk("logs zk --id 7").await, @"
    exit 1
    --- stdout
    --- stderr
    error: ensemble zk has no server 7 with a pod
    hint: it has servers 1, 2 and 3
    ");
}

/// The stream ends and the next pod lookup fails. The log resumes from the last line, without
/// duplicates.
#[tokio::test(start_paused = true)]
async fn followed_over_a_connection_that_breaks() {
    let world = logged().await;
    world.api.fault(Trigger::At(3), ApiFault::Drop);
    world.api.fault(Trigger::After(6), ApiFault::Forbidden);
    insta::assert_snapshot!(world.zk("logs zk -f --id 1 --tail 9").await, @r#"
    exit 1
    --- stdout
    zookeeper: server 1 starts
    2026-12-18 21:13:04,200 [myid:1] - INFO  [main:Main@1] - one
    2026-12-18 21:13:04,500 [myid:1] - WARN  [main:Main@2] - two
    java.io.IOException: ^[[31mbroken
    --- stderr
    Warning: the log of server 1 ends here: Error from server (Forbidden): pods "zk-server-1-0" is forbidden: User "dev" cannot get resource "pods/log" in API group "" in the namespace "default"
    "#);
    insta::assert_snapshot!(world.api.log(), @"
    list pods labelSelector=name=zookeeper-pod,instance=zk
    get pods/zk-server-1-0/log container=zookeeper-server-1 follow=true tailLines=9 timestamps=true
    list pods labelSelector=name=zookeeper-pod,instance=zk
    list pods labelSelector=name=zookeeper-pod,instance=zk
    get pods/zk-server-1-0/log container=zookeeper-server-1 follow=true sinceTime=2026-12-18T21:13:04Z timestamps=true
    list pods labelSelector=name=zookeeper-pod,instance=zk
    get pods/zk-server-1-0/log container=zookeeper-server-1 follow=true sinceTime=2026-12-18T21:13:04Z timestamps=true
    ");
}

#[tokio::test(start_paused = true)]
async fn each_server_has_its_colour() {
    let said = logged().await.zk("logs zk --color always").await.stdout;
    assert!(
        said.contains("\u{1b}[32mserver 1") && said.contains("\u{1b}[35mserver 2"),
        "{said:?}"
    );
}

#[tokio::test(start_paused = true)]
async fn status_shows_an_event_of_this_pod_until_a_newer_one_comes() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(3, Behaviour::Refuses);
    let uid = &world.api.object("pods", "zk-server-3-0").unwrap()["metadata"]["uid"];
    for (second, uid, kind, shown) in [
        (1, &json!("old"), "Warning", false),
        (2, uid, "Warning", true),
        (3, uid, "Normal", false),
    ] {
        let event = json!({"metadata": {"name": format!("e{second}")}, "type": kind, "reason": "FailedMount", "message": "no",
            "lastTimestamp": format!("2026-01-01T00:00:0{second}Z"), "involvedObject": {"kind": "Pod", "name": "zk-server-3-0", "uid": uid}});
        world
            .api
            .store(|store| store.put("events", "default", event));
        assert_eq!(
            world
                .zk("status zk")
                .await
                .stdout
                .contains("| event FailedMount: no"),
            shown
        );
        assert!(
            !world
                .zk("status zk --no-logs")
                .await
                .stdout
                .contains("FailedMount")
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_level_of_lines_in_json() {
    let world = World::with_zk().await;
    world.api.store(|store| {
        store.log = r#"2026-12-18T21:13:04.1Z {"log.level": "INFO","message":"an ERROR is quoted"}
2026-12-18T21:13:04.2Z {"level":"error","message":"one"}
2026-12-18T21:13:04.3Z java.io.IOException: two
2026-12-18T21:13:04.4Z {"log.level": "WARN","message":"not "valid" JSON"}
"#;
    });
    insta::assert_snapshot!(world.zk("logs zk --id 1 --level error").await.succeeded().stdout, @r#"
    {"level":"error","message":"one"}
    java.io.IOException: two
    "#);
}
