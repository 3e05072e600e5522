//! `check`: collapsed groups, and measured values beside their limits.

use serde_json::Value;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;

#[tokio::test(start_paused = true)]
async fn groups_that_passed_take_one_line_each() {
    let world = World::with_zk().await;
    let said = world.zk("check zk").await;
    let lines = said.succeeded().stdout.lines();
    let outline: Vec<&str> = lines.filter(|it| !it.starts_with(' ')).collect();
    insta::assert_snapshot!(outline.join("\n"), @r"
    healthy · leader 2 · 3 of 3 voters in sync · survives 1 more failure

    Members             9 ok
    Servers             13 ok
    Disks and changes   22 ok
    Kubernetes          15 ok, 1 skipped
    Made by hand        3 skipped

    Capacity and settings

    Load and surroundings

    82 ok, 7 unknown, 6 skipped; -o wide lists them all
    ");
    // A group that did not pass entirely is listed in full.
    let wide = world.zk("check zk -o wide").await.stdout;
    let listed = said.stdout.lines().filter(|it| it.starts_with(' '));
    let rest = wide.lines().skip_while(|it| *it != "Capacity and settings");
    assert!(listed.eq(rest.filter(|it| it.starts_with(' '))), "{said}");
    world.servers.set_behaviour(3, Behaviour::Refuses);
    let said = world.zk("check zk").await;
    assert!(said.stdout.contains("\nServers\n"), "{said}");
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
