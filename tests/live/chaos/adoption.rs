//! A round that adopts a Helm release in a namespace of its own, under a series of random faults.

use std::time::Duration;
use std::time::Instant;

use crate::adopt::adoption::Adoption;
use crate::adopt::helm;
use crate::chaos::plan::ANY;
use crate::chaos::plan::Fault;
use crate::harness::namespace::Namespace;
use crate::harness::random::Rng;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::poll_until;

/// The maximum number of faults in a round. An adoption takes minutes, and they spread over its phases.
const FAULTS: usize = 8;

/// For how long after the last fault a command that fails is run again.
const RETRYING: Duration = Duration::from_secs(420);

/// The method, and the number of servers and the chart's value that lead to it.
const SOURCES: [(&str, u8, &str); 3] = [
    ("seats", 3, "reconfig=false"),
    ("swap", 3, "reconfig=true"),
    ("copy", 1, "reconfig=false"),
];

pub(super) fn round(rng: &mut Rng) {
    let &(method, replicas, value) = rng.pick(&SOURCES).unwrap();
    println!("chaos: adopt by {method}");
    let namespace = Namespace::exclusive("chaos-adopt");
    let source = helm::install(&namespace, replicas, &[value, "shareProcessNamespace=true"]);
    let mut adoption = Adoption::prepare(&source);
    adoption.sessions_may_expire = true;

    let (began, start) = (Instant::now(), || Running::start(adoption.command(&[])));
    let mut running = Some(start());
    for _ in 0..FAULTS {
        let Some(mut command) = running.take() else {
            break;
        };
        rng.sleep_between(2, 25);
        let fault = *rng.pick(&ANY).unwrap();
        running = if command.is_over() {
            (!succeeds(command)).then(start)
        } else if fault == Fault::Killed {
            println!(
                "chaos: killed after: {}",
                command.kill().stderr.lines().last().unwrap_or("its start")
            );
            Some(start())
        } else {
            println!("chaos: adopt: {fault:?}");
            fault.inject(&adoption.zk, rng);
            Some(command)
        };
    }
    let is_done = running.is_none_or(succeeds) || poll_until(RETRYING, || succeeds(start()));
    assert!(is_done, "the same command does not finish the adoption");
    adoption.seconds = began.elapsed().as_secs();
    adoption.zk.await_healthy();
    adoption.verify("a Helm release under random faults", method);
}

fn succeeds(command: Running) -> bool {
    let ended = command.end();
    if ended.code != Some(0) {
        println!("chaos: run again after: {}", ended.error());
    }
    ended.code == Some(0)
}
