//! What the alerts refer to exists, and the table in `docs/monitoring.md` agrees with them.

use kubectl_zk::testing::Cli;
use serde_json::Value;

use crate::monitoring::created;
use crate::monitoring::printed;
use crate::monitoring::rules;

fn read(path: &str) -> String {
    std::fs::read_to_string(format!("{}/{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

async fn all_rules() -> Vec<Value> {
    let rules = rules(&printed(&created("--tls").await, "prometheus-rules").await);
    assert!(rules.iter().any(|it| it["alert"] == "ZooKeeperNoQuorum"));
    rules
}

#[tokio::test(start_paused = true)]
async fn each_alert_names_a_valid_command_and_a_finding() {
    for rule in all_rules().await {
        let text = |key: &str| rule["annotations"][key].as_str().unwrap();
        let (_, command) = text("description").split_once("Run: kubectl ").unwrap();
        assert!(Cli::read(command.split(' ')).is_ok(), "{command}");
        assert!(
            command.contains(" zk ") && command.ends_with(" -n default"),
            "{command}"
        );
        let (page, id) = text("documentation").split_once('#').unwrap();
        assert!(read(page).contains(&format!("\n### {id}\n")), "{id}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_table_lists_the_printed_alerts() {
    let (page, rules) = (read("docs/monitoring.md"), all_rules().await);
    let live_test = read("tests/live/monitoring/alerts.rs");
    let rows: Vec<&str> = page
        .lines()
        .filter(|it| it.starts_with("| `ZooKeeper"))
        .collect();
    assert_eq!(rows.len(), rules.len());
    for (row, rule) in rows.into_iter().zip(rules) {
        let [name, severity, query, duration, link] = [
            "/alert",
            "/labels/severity",
            "/expr",
            "/for",
            "/annotations/documentation",
        ]
        .map(|it| rule.pointer(it).unwrap().as_str().unwrap());
        let condition = row.split(" | ").nth(2).unwrap();
        let duration = duration.replace('m', " min");
        let (_, id) = link.split_once('#').unwrap();
        let is_live = live_test.contains(&format!("{:?}", name.replace("ZooKeeper", "")))
            || read("tests/live/monitoring/capacity.rs").contains(name);
        let tested = if is_live { "live" } else { "synthetic" };
        assert_eq!(
            row,
            format!(
                "| `{name}` | {severity} | {condition} | {duration} | [{id}](findings.md#{id}) | {tested} |"
            )
        );
        let threshold = query
            .rsplit_once(" >= ")
            .and_then(|(_, it)| it.parse::<u32>().ok());
        assert!(
            threshold.is_none_or(|it| condition.replace(',', "").contains(&format!(" {it} "))),
            "{row}\n{query}"
        );
    }
}
