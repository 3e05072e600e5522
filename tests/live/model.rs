//! Random sequences of all changing verbs on a secured ensemble with TTL, container, large and
//! protected znodes. After each step, every server has the model's tree, every valid credential
//! works if `status` says `healthy`, and no revoked credential reads a protected znode.
//! Some steps edit the objects from outside, or lower a limit on which the data or the clients rely.
//!
//! A run takes every step at least once, and continues until `MINUTES` have passed. `LIVE_SEED`
//! repeats its sequence, and `STEPS=backup,restore` runs exactly these steps instead.

mod expected;
mod steps;
mod trial;
mod verify;

use std::time::Instant;

use crate::adopt::adoption::Adoption;
use crate::adopt::helm;
use crate::harness::ensemble::SMALL;
use crate::harness::namespace::Namespace;
use crate::harness::random::Rng;
use crate::harness::stability::soak_duration;
use crate::harness::testbed;
use crate::model::steps::STEPS;
use crate::model::steps::Step;
use crate::model::trial::Trial;
use crate::model::verify::Settings;

const SETTINGS: [&str; 4] = [
    "--tls",
    "--config=extendedTypesEnabled=true",
    "--jvm-flags=-XX:TieredStopAtLevel=1 -Djute.maxbuffer=4194304",
    "--shutdown-delay=1s",
];

#[live_test(tier = soak, area = chaos, minutes = 30)]
fn on_a_created_ensemble() {
    let namespace = Namespace::new("model");
    namespace
        .zk(&[&["create", "zk"], &SMALL[1..5], &SETTINGS].concat())
        .ok();
    run_steps(Trial::new(namespace.ensemble("zk"), Rng::new()));
}

#[live_test(tier = soak, area = chaos, minutes = 30)]
fn on_an_adopted_ensemble() {
    let namespace = Namespace::new("model-adopted");
    let source = helm::install(&namespace, 1, &[]);
    let mut adoption = Adoption::prepare(&source);
    adoption.sessions_may_expire = true;
    adoption.complete();
    adoption.verify("a Helm release", "copy");
    let mut trial = Trial::new(namespace.ensemble("zk"), Rng::new().fork());
    namespace
        .zk(&[&["update", "zk", "--yes"], &SETTINGS[..]].concat())
        .ok();
    trial.change("scale zk --replicas 3");
    run_steps(trial);
}

fn run_steps(mut trial: Trial<'_>) {
    // This installs kazoo.
    testbed::clients();
    steps::populate(&mut trial);
    trial.change("update zk --sasl");
    let (began, mut count) = (Instant::now(), 0);
    for (name, step) in sequence(trial.random.fork()) {
        if STEPS.len() <= count && soak_duration() < began.elapsed() {
            break;
        }
        count += 1;
        println!("step {count} at {} s: {name}", began.elapsed().as_secs());
        let before = Settings::of(&trial.zk);
        step(&mut trial);
        if !["tls-secret", "tls-mode", "require-auth"].contains(&name) {
            assert_eq!(Settings::of(&trial.zk), before);
        }
        trial.zk.await_healthy();
        trial.verify(true);
    }
    println!(
        "{count} steps and {} logins matched the model",
        trial.logins
    );
}

/// Returns the steps that `STEPS` names, or one random permutation of all steps after another.
fn sequence(mut random: Rng) -> Box<dyn Iterator<Item = Step>> {
    if let Ok(names) = std::env::var("STEPS") {
        let find = |name| {
            *STEPS
                .iter()
                .find(|it| it.0 == name)
                .expect("STEPS names an unknown step")
        };
        return Box::new(names.split(',').map(find).collect::<Vec<_>>().into_iter());
    }
    let permutation = move || {
        let mut steps = STEPS.to_vec();
        steps.sort_by_cached_key(|_| random.below(u64::MAX));
        steps
    };
    Box::new(std::iter::repeat_with(permutation).flatten())
}
