//! Randomized fault injection: `make chaos MINUTES=20 SEED=7`.
//!
//! Each round scales, restarts, updates or replaces servers under two writers. Meanwhile servers,
//! nodes and the plugin are killed, frozen or partitioned, a second command runs on the same
//! ensemble, and some requests are delayed. Each round must end healthy. Acknowledged writes are
//! read back after their round and again after the last. Each round takes a backup, and the last
//! backup is restored.
//!
//! Other rounds restore a backup in place, or lose a majority of the servers and repair the quorum,
//! under the same faults. They count the lost acknowledged writes that the backup or the surviving
//! disks had.
//!
//! Some rounds turn TLS on or off, or rotate certificates. `VERBS=tlson,rotate,tlsoff` runs only the
//! rounds of those verbs.
//!
//! With `LINKS=bad`, every link loses and delays packets, and each round has a fault of the network.
//!
//! A run begins with the adoption of a Helm release. `VERBS=adopt` runs only such rounds.

mod adoption;
mod backups;
mod command_runner;
mod convergence;
mod delay_proxy;
mod faults;
mod plan;
mod recovery;
mod statistics;

use std::collections::BTreeSet;
use std::thread;
use std::time::Duration;
use std::time::Instant;

use crate::backup::acknowledged;
use crate::chaos::command_runner::CommandRunner;
use crate::chaos::faults::drift;
use crate::chaos::plan::ENABLE_TLS;
use crate::chaos::plan::Fault;
use crate::chaos::plan::Kind;
use crate::chaos::plan::LINK_FAULTS;
use crate::chaos::plan::Plan;
use crate::chaos::plan::RECOVERIES;
use crate::chaos::plan::Verb;
use crate::chaos::plan::kinds;
use crate::chaos::plan::kinds_of;
use crate::chaos::plan::voters;
use crate::chaos::statistics::Statistics;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Writing;
use crate::harness::ensemble::start_writing;
use crate::harness::namespace::Namespace;
use crate::harness::random::Rng;
use crate::harness::subprocess::Running;
use crate::harness::testbed;

/// The default for `MINUTES`.
const MINUTES: u64 = 5;

/// The seed, which is printed last after a failure.
struct Seed(u64);

impl Seed {
    fn from_environment() -> Self {
        Self(
            number_from_environment("SEED").unwrap_or_else(|| u64::from(getrandom::u32().unwrap())),
        )
    }
}

impl Drop for Seed {
    fn drop(&mut self) {
        if std::thread::panicking() {
            println!("chaos: FAILED with seed {0}: make chaos SEED={0}", self.0);
        }
    }
}

/// Parses an optional numeric environment variable.
fn number_from_environment(name: &str) -> Option<u64> {
    let text = std::env::var(name).unwrap_or_default();
    (!text.is_empty()).then(|| text.parse().unwrap())
}

#[live_test(tier = soak, area = chaos, minutes = 40)]
fn rounds() {
    let (seed, minutes) = (Seed::from_environment(), number_from_environment("MINUTES"));
    let minutes = minutes.unwrap_or(MINUTES);
    println!("chaos: seed {}, {minutes} minutes", seed.0);
    let mut rng = Rng::seeded(seed.0);
    let (began, duration) = (Instant::now(), Duration::from_secs(60 * minutes));
    let verbs = std::env::var("VERBS").unwrap_or_default();
    let (adoptions, others): (Vec<&str>, Vec<&str>) =
        verbs.split(',').partition(|it| *it == "adopt");
    let has_bad_links = std::env::var("LINKS").is_ok_and(|it| it == "bad");
    if verbs.is_empty() && !has_bad_links || !adoptions.is_empty() {
        adoption::round(&mut rng.fork());
    }
    if others.is_empty() {
        while began.elapsed() < duration {
            adoption::round(&mut rng.fork());
        }
        return;
    }
    let verbs = others.join(",");
    let namespace = Namespace::exclusive("chaos");
    let zk = namespace.create("zk", &[]);
    let runner = CommandRunner::new(&zk, rng.fork());
    let end = Instant::now() + duration;
    let mut statistics = Statistics::default();
    // Even on a slow machine, a run of 15 minutes has each recovery twice.
    let least = if minutes < 15 { 0 } else { 8 };
    let goes_on = |(round, _): &(u32, Kind)| *round <= least || Instant::now() < end;
    let kinds: Box<dyn Iterator<Item = Kind>> = if verbs.is_empty() {
        Box::new(kinds())
    } else {
        Box::new(kinds_of(&verbs))
    };
    for (round, mut kind) in (1..).zip(kinds).take_while(goes_on) {
        let _links = has_bad_links.then(|| {
            kind.1 = rng.pick(&LINK_FAULTS).copied();
            testbed::bad_links()
        });
        if kind.0 == Verb::Rotate {
            // A concurrent command may have kept an earlier round from turning TLS on.
            runner.retry_until_healthy(runner.run(ENABLE_TLS), ENABLE_TLS);
        }
        let play = match kind.0 {
            Verb::Restore => restore,
            Verb::Repair => repair,
            _ => change_under_writers,
        };
        play(round, kind, &runner, &mut rng.fork(), &mut statistics);
    }
    statistics.verify(&zk);
    statistics.last_backup().is_restored(&zk);
    statistics.print(seed.0);
}

/// Runs one round, from the writers' first acknowledgement until their writes are read back.
#[track_caller]
fn change_under_writers(
    round: u32,
    kind: Kind,
    runner: &CommandRunner<'_>,
    rng: &mut Rng,
    statistics: &mut Statistics,
) {
    let (began, zk) = (Instant::now(), runner.zk);
    let plan = Plan::new(kind, zk.intent().0, rng);
    println!("chaos: {round}: {plan}");
    let both = writers(zk, round);
    let epoch = zk.epoch();
    let (written, moment) = (
        both.each_ref().map(|(_, it)| it.written.clone()),
        rng.fork(),
    );
    let backed_up = thread::scope(|scope| {
        let backup = scope.spawn(|| backups::take_at_random_time(zk, &written, moment));
        run_plan(runner, &plan, rng);
        backup.join().unwrap()
    });
    let both = both.map(|(by, writing)| (by, writing.stop()));
    let took = began.elapsed().as_secs();
    for (by, written) in both {
        let said = written.verify_at(&[zk.address(1)].into());
        println!("chaos: {round}: {took} s, {by}: {}", said.trim());
        statistics.add(&plan, written);
    }
    statistics.add_elections(&plan, zk.epoch() - epoch);
    statistics.end(&plan, backed_up);
}

/// A round that takes a backup under writers and restores it. Exactly the writes in the backup are there afterwards.
fn restore(
    round: u32,
    kind: Kind,
    runner: &CommandRunner<'_>,
    rng: &mut Rng,
    statistics: &mut Statistics,
) {
    let (zk, folder) = (runner.zk, tempfile::tempdir().unwrap());
    let mut plan = Plan::new(kind, zk.intent().0, rng);
    println!("chaos: {round}: {plan}");
    let (both, file) = (writers(zk, round), folder.path().join("backup.tgz"));
    rng.sleep_between(1, 4);
    let written = both.each_ref().map(|(_, it)| it.written.clone());
    let backup = recovery::back_up(zk, &file, &written);
    // A writer takes a counter that goes back for lost data, so both stop before the restore.
    let written = both.into_iter().flat_map(|(_, writing)| {
        writing.await_more(10);
        acknowledged(&writing.stop())
    });
    let (kept, later): (BTreeSet<_>, _) = written.partition(|it| backup.contains(it));
    plan.add_path("--from", &file);
    plan.add_path("--save-to", folder.path());
    run_plan(runner, &plan, rng);
    let present = recovery::znodes(zk);
    assert!(later.is_disjoint(&present), "the old data is still there");
    statistics.add_restored(kept);
    statistics.end_recovery(&plan, &present);
}

/// A round that loses a majority of the voters and repairs the quorum. The writers run throughout.
fn repair(
    round: u32,
    kind: Kind,
    runner: &CommandRunner<'_>,
    rng: &mut Rng,
    statistics: &mut Statistics,
) {
    let (zk, folder) = (runner.zk, tempfile::tempdir().unwrap());
    if zk.intent().0 == 1 {
        let scale = "scale zk --replicas 3";
        runner.retry_until_healthy(runner.run(scale), scale);
    }
    let mut plan = Plan::new(kind, zk.intent().0, rng);
    println!("chaos: {round}: {plan}");
    let [(_, to_first), (_, to_service)] = writers(zk, round);
    recovery::lose_quorum(zk, &plan.lost, &to_service, rng);
    plan.add_path("--save-to", folder.path());
    run_plan(runner, &plan, rng);
    let both = [to_first, to_service].map(|writing| {
        writing.await_more(1);
        let written = writing.stop();
        statistics.add(&plan, written.clone());
        written
    });
    statistics.end_recovery(&plan, &recovery::znodes(zk));
    // The other servers copied the data while clients wrote, so each of them is read, too.
    for address in zk.addresses() {
        for written in &both {
            written.verify_at(&[address.clone()].into());
        }
    }
}

/// Starts two writers: one on the server that is never removed, which also sends multis, and one on
/// the client Service.
#[track_caller]
fn writers(zk: &Ensemble<'_>, round: u32) -> [(&'static str, Writing); 2] {
    let service = zk
        .namespace
        .field("service", "zk-client", ".spec.clusterIP");
    let both = [
        ("server 1", zk.address(1), &["--multis"][..]),
        ("service", service, &[]),
    ];
    let both = both.map(|(by, address, flags)| {
        let path = format!("/r{round}-{by}");
        (by, start_writing(&[address].into(), &path, flags))
    });
    for (_, writing) in &both {
        writing.await_more(1);
    }
    both
}

/// Runs the planned command with its fault, and waits until the ensemble has converged.
#[track_caller]
fn run_plan(runner: &CommandRunner<'_>, plan: &Plan, rng: &mut Rng) {
    if let Some(id) = plan.drift {
        drift(runner.zk, id);
    }
    let old_uuid = runner.zk.identity();
    let first = runner.start(&plan.line, rng);
    let second = plan.beside.as_deref();
    let second = second.map(|line| runner.start_later(line, rng));
    let ended = inject_fault(runner, first, plan, rng).end();
    match second.map(|it| it.join().unwrap()) {
        second if RECOVERIES.contains(&plan.verb) => {
            let runs = second.into_iter().chain([ended]).collect();
            recovery::finish(runner, &plan.line, runs, &old_uuid);
        }
        Some(second) => runner.follow_hints(&[ended, second]),
        None => runner.retry_until_healthy(ended, &plan.line),
    }
}

/// Injects the fault while the first command runs. Returns the command that is running afterwards.
#[track_caller]
fn inject_fault(runner: &CommandRunner<'_>, first: Running, plan: &Plan, rng: &mut Rng) -> Running {
    match plan.fault {
        Fault::Nothing | Fault::Drift => {}
        Fault::Killed => return killed(runner, first, plan, rng),
        Fault::Together => {
            let other = format!("scale zk --replicas {}", voters(rng));
            runner.start(&other, rng).end();
        }
        breaks => {
            rng.sleep_between(0, 7);
            breaks.inject(runner.zk, rng);
        }
    }
    first
}

/// Kills the command at random moments and reruns it.
#[track_caller]
fn killed(runner: &CommandRunner<'_>, first: Running, plan: &Plan, rng: &mut Rng) -> Running {
    let mut running = first;
    let (times, longest) = plan.kills();
    for _ in 0..times {
        rng.sleep_between(0, longest);
        if running.is_over() {
            break;
        }
        let said = running.kill().stderr;
        let last = said.lines().last().unwrap_or("its start");
        println!("chaos: killed after: {last}");
        running = runner.start(&plan.line, rng);
    }
    running
}
