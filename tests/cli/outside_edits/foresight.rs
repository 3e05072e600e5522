//! Whatever makes `restart` refuse is a finding beforehand.

use serde_json::Value;

use crate::fake::World;
use crate::fake::admission::Admission;
use crate::outside_edits::ensemble_for;
use crate::outside_edits::pair::run_commands;
use crate::outside_edits::table::EDITS;
use crate::outside_edits::table::RESTART;
use crate::sample::sample;
use crate::scale::ensemble;

/// Returns the message and the fix of each warning or critical finding.
async fn problems(world: &World, verb: &str) -> Vec<[String; 2]> {
    let report = world.zk(&format!("{verb} zk -o json")).await.stdout;
    let report: Value = serde_json::from_str(&report).unwrap();
    let (list, level) = match verb {
        "status" => ("findings", "severity"),
        _ => ("checks", "result"),
    };
    let all = report[list].as_array().unwrap().iter();
    all.filter(|it| it[level] == "warning" || it[level] == "critical")
        .map(|it| ["message", "fix"].map(|key| it[key].as_str().unwrap_or("").to_owned()))
        .collect()
}

async fn refusal(world: &World) -> Option<String> {
    let said = world
        .zk("restart zk --dry-run=server --timeout 30s")
        .await
        .stderr;
    Some(said.split_once("error: ")?.1.to_owned())
}

#[tokio::test(start_paused = true)]
async fn status_reports_every_edit_that_blocks_a_restart() {
    let (mut refusals, mut surprises) = (0, Vec::new());
    let second_budget = EDITS.iter().find(|it| it.name == "pod/second-budget");
    for edit in sample(3, EDITS).into_iter().chain(second_budget) {
        for is_updating in [false, true] {
            let world = ensemble_for(edit, RESTART).await;
            if is_updating {
                world.api.deny("create pods/eviction");
                world.zk("update zk --memory 2Gi").await.failed();
                world.api.deny("");
            }
            let (before, usual) = (problems(&world, "status").await, refusal(&world).await);
            run_commands(&world, edit.commands);
            let found = problems(&world, "status").await;
            let Some(why) = refusal(&world)
                .await
                .filter(|it| Some(it) != usual.as_ref())
            else {
                continue;
            };
            refusals += 1;
            if found
                .iter()
                .all(|it| before.iter().any(|old| old[1] == it[1]))
            {
                surprises.push(format!("{} (updating: {is_updating}): {why}", edit.name));
            }
        }
    }
    assert!(0 < refusals && surprises.is_empty(), "{surprises:#?}");
}

#[tokio::test(start_paused = true)]
async fn check_reports_what_admission_has_against_the_next_pod() {
    let policies: [Admission; 4] = [
        |_| Some("maximum memory usage per Container is 512Mi, but limit is 1Gi"),
        |_| Some("violates PodSecurity \"restricted:latest\": runAsNonRoot != true"),
        |_| Some("exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=2"),
        |pod| {
            pod["spec"]["containers"][0]["resources"]["limits"]["memory"] = "256Mi".into();
            None
        },
    ];
    let world = ensemble(3, 0).await;
    for policy in policies {
        world
            .api
            .store(|it| it.admission = [("pods", policy)].into());
        let (found, why) = (
            problems(&world, "check").await,
            refusal(&world).await.unwrap(),
        );
        let reason = why
            .lines()
            .next()
            .unwrap()
            .rsplit([':', ','])
            .next()
            .unwrap();
        assert!(
            found
                .iter()
                .any(|it| it[0].contains("stay down") && it[0].contains(reason)),
            "{why}{found:#?}"
        );
    }
    world.api.deny("create pods");
    let path = r#"jsonpath={.checks[?(@.id=="refused-pod")].result}"#;
    let said = world
        .zk(&format!("check zk --fail-on warning -o {path}"))
        .await;
    assert_eq!(said.succeeded().stdout.trim(), "unknown");
}
