//! `check`: collapsed groups, and measured values beside their limits.

use serde_json::Value;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::outside_edits::pair::run_commands;

#[tokio::test(start_paused = true)]
async fn groups_that_passed_take_one_line_each() {
    let world = World::with_zk().await;
    let said = world.zk("check zk").await;
    let lines = said.succeeded().stdout.lines();
    let outline: Vec<&str> = lines.filter(|it| !it.starts_with(' ')).collect();
    insta::assert_snapshot!(outline.join("\n"), @r"
    healthy · leader 2 · 3 of 3 voters in sync · survives 1 more failure

    Members             9 ok
    Servers             14 ok
    Disks and changes   22 ok
    Kubernetes          17 ok, 1 skipped
    TLS and logins      5 ok
    Made by hand        3 skipped

    Capacity and settings

    Load and surroundings

    94 ok, 2 info, 5 unknown, 6 skipped; -o wide lists them all
    ");
    assert!(!said.stdout.contains("\n  ok "), "{said}");
    let wide = world.zk("check zk -o wide").await;
    assert!(wide.stdout.contains("requests; limit 500)"), "{wide}");
    world.servers.set_behaviour(3, Behaviour::Refuses);
    let said = world.zk("check zk").await;
    assert!(!said.stdout.contains("\n  ok "), "{said}");
}

#[tokio::test(start_paused = true)]
async fn figures_are_not_in_json() {
    let world = World::with_zk().await;
    let path = r#"jsonpath={.checks[?(@.id=="waiting-requests")]}"#;
    let said = world.zk(&format!("check zk -o {path}")).await;
    let expected = serde_json::json!({"group": "Capacity and settings", "id": "waiting-requests", "result": "ok", "servers": [],
        "message": "no server has many requests waiting", "fix": null, "documentation": "docs/findings.md#waiting-requests"});
    let shown: Value = serde_json::from_str(&said.succeeded().stdout).unwrap();
    assert_eq!(shown, expected);
}

/// Few children with long names: their count alone would pass.
#[tokio::test(start_paused = true)]
async fn a_child_list_is_measured_in_bytes() {
    let world = World::with_zk().await;
    let children = (0..900).map(|number| format!("/app/log/{number:01000}"));
    world.servers.tree(|tree| tree.add(children));
    let said = world.zk("check zk").await;
    let warning =
        "warning   the names of the 900 children of znode /app/log take 903600 bytes, 86 %";
    let mut below = said.stdout.lines().skip_while(|it| !it.contains(warning));
    let fix = below.nth(1).unwrap().trim().strip_prefix("kubectl zk ");
    world.zk(&format!("{} -q", fix.unwrap())).await.succeeded();
    let said = world.zk("check zk -o wide --fail-on warning").await;
    let figure = "(903600 bytes in /app/log; limit 80 % of jute.maxbuffer of 2097152 bytes)";
    assert!(said.succeeded().stdout.contains(figure), "{said}");
}

#[tokio::test(start_paused = true)]
async fn one_reason_for_unknown_results_takes_one_line() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(3, Behaviour::Hangs);
    world.api.deny("list poddisruptionbudgets.policy");
    let (text, json) = (
        world.zk("check zk").await,
        world.zk("check zk -o json").await,
    );
    for reason in [
        ": server 3 could not be asked",
        ": these rights are missing",
    ] {
        assert_eq!(text.stdout.matches(reason).count(), 1, "{text}");
        assert!(3 < json.stdout.matches(reason).count(), "{json}");
    }
    assert!(text.stdout.lines().count() < 40, "{text}");
}

#[tokio::test(start_paused = true)]
async fn equal_findings_of_several_servers_take_one_line() {
    let world = World::with_zk().await;
    for id in 1..=3 {
        world.servers.set_behaviour(id, Behaviour::Hangs);
        let claim = format!("delete persistentvolumeclaim data-zk-server-{id}-0");
        run_commands(&world, &[&claim]);
    }
    let (text, json) = (
        world.zk("check zk").await,
        world.zk("check zk -o json").await,
    );
    for folded in [
        "servers 1, 2 and 3: no answer",
        "the disk of each of servers 1, 2 and 3",
    ] {
        assert!(text.stdout.contains(folded), "{text}");
    }
    assert_eq!(json.stdout.matches(r#""id": "server-down""#).count(), 3);
}

#[tokio::test(start_paused = true)]
async fn an_unfinished_update_is_not_denied_and_has_the_advice_of_status() {
    let world = crate::scale::ensemble(3, 0).await;
    world.api.deny("create pods/eviction");
    world.zk("update zk --memory 2Gi").await.failed();
    let (check, status) = (
        world.zk("check zk -o wide").await,
        world.zk("status zk").await,
    );
    assert!(
        check.stdout.contains("an update is not finished"),
        "{check}"
    );
    assert!(!check.stdout.contains("no change was left"), "{check}");
    let [check, status] = [&check, &status].map(|it| it.stdout.split("\n\n").next());
    assert_eq!(check, status);
}
