//! `scale` is killed at random moments. `status` still works, a rerun finishes it, and scaling to
//! the old size reverts it.

use std::collections::BTreeMap;
use std::time::Duration;
use std::time::Instant;

use serde_json::Value;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::random::Rng;
use crate::harness::scaling::findings;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::harness::writers::Writers;

/// The target of the killed scale, and that of the next: the same, or the old size.
const KILLS: [[u8; 2]; 4] = [[5, 5], [3, 5], [3, 3], [5, 3]];

#[live_test(tier = full, area = scale, minutes = 4)]
fn killed_on_the_way_up_and_down() {
    let namespace = Namespace::new("cut");
    let zk = namespace.create("zk", &[]);
    let mut rng = Rng::new();
    let writers = zk.start_writers(1..=3);
    let took = [5, 3].map(|voters| (voters, undisturbed(&zk, voters)));
    let took = BTreeMap::from(took);
    for [there, then] in KILLS {
        killed(&zk, there, rng.moment(took[&there]));
        finished(&zk, &writers, then);
    }
    writers.stop("3 ⇄ 5 killed");
}

fn undisturbed(zk: &Ensemble<'_>, voters: u8) -> Duration {
    let began = Instant::now();
    zk.scale_to(&format!("--replicas {voters}")).ok();
    began.elapsed()
}

/// Finishes or reverts the scale.
#[track_caller]
fn finished(zk: &Ensemble<'_>, writers: &Writers<'_>, voters: u8) {
    zk.scale_to(&format!("--replicas {voters}")).ok();
    writers.lap(&format!("to {voters}"));
    zk.assert_members(voters, 0);
}

#[track_caller]
fn killed(zk: &Ensemble<'_>, voters: u8, moment: Duration) {
    let goal = format!("--replicas {voters}");
    let scale = zk
        .namespace
        .zk_command(testbed::kubeconfig(), &zk.scale_args(&goal));
    let moment = format!("{:.3}", moment.as_secs_f64());
    let killed = run(killed_after(&moment, &scale), None);
    let last = killed.stderr.lines().last().unwrap_or_default();
    let status = zk.status();
    let found = findings(&status);
    let found: Vec<&Value> = found.iter().map(|finding| &finding["message"]).collect();
    println!(
        "{goal} killed after {moment} s ({:?}), after {last:?}: {}, {found:?}",
        killed.code, status["summary"]
    );
    assert!(status["summary"].is_string(), "status tells how it is");
    let said = |words: &str| {
        killed
            .stderr
            .lines()
            .any(|line| line.starts_with(words) || line.contains(&format!(") {words}")))
    };
    let begun = said("start servers") || said("reconfigure: ");
    let unfinished = findings(&status)
        .iter()
        .any(|finding| finding["id"] == "unfinished-scale");
    // If it was killed at its very end, there is nothing to report. A scale-up has ended once the
    // new servers vote.
    let ended = match voters {
        5 => status["voters"] == 5,
        _ => said("stop servers") && said("set the disruption budget"),
    };
    assert!(unfinished || ended || !begun, "{}", killed.stderr);
}
