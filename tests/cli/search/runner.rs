//! Runs the search on several threads and reports the result.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Mutex;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering;
use std::thread;
use std::time::Instant;

use tracing::subscriber::NoSubscriber;

use crate::fake::trace;
use crate::search::explore::Counterexample;
use crate::search::explore::Counts;
use crate::search::explore::Explorer;
use crate::search::explore::Strides;
use crate::search::scenarios::ADOPTIONS;
use crate::search::scenarios::HANDOVERS;
use crate::search::scenarios::RECOVERIES;
use crate::search::scenarios::SIZES;
use crate::search::scenarios::Starts;
use crate::search::scenarios::VERBS;
use crate::search::schedule::Run;
use crate::search::schedule::Schedule;
use crate::search::users::USERS;

/// The number of failing schedules to print in full.
const TOLD: usize = 3;

/// Every valid pair of verbs at every size, slowest first.
pub(crate) fn pairs() -> Vec<Schedule> {
    let sizes = SIZES.into_iter().rev();
    let all = sizes.flat_map(|size| {
        let of = move |first| VERBS.into_iter().map(move |second| (size, [first, second]));
        VERBS.into_iter().flat_map(of)
    });
    let schedules = all.map(|(size, verbs)| Schedule::new(size, verbs));
    schedules.filter(Schedule::is_possible).collect()
}

/// The pairs with `restore` or `repair --quorum`: with each other on every size, and with the other verbs on three servers.
/// A restore also meets the other verbs on one server, where a single old disk is a quorum.
pub(crate) fn recovery_pairs() -> Vec<Schedule> {
    let mut pairs = Vec::new();
    for first in RECOVERIES {
        for second in RECOVERIES {
            pairs.extend(SIZES.map(|size| Schedule::new(size, [first, second])));
        }
        let sizes: &[u8] = match first {
            "restore" => &[1, 3],
            "restore-other" => &[],
            _ => &[3],
        };
        for &size in sizes {
            let orders = VERBS.into_iter().flat_map(|it| [[first, it], [it, first]]);
            pairs.extend(orders.map(|verbs| Schedule::new(size, verbs)));
        }
    }
    // The second backup differs from the first only where both are in play.
    let has = |pair: &Schedule, verb| pair.names().contains(&verb);
    pairs.retain(|it| {
        !has(it, "restore-other") || it.names()[0] == "restore" || has(it, "restore-undo")
    });
    pairs.retain(Schedule::is_possible);
    pairs
}

/// The pairs with `user`, on one server: with itself, and with a verb of each other kind.
pub(crate) fn user_pairs() -> Vec<Schedule> {
    let (users, mut pairs) = (USERS.map(|(verb, _)| verb), Vec::new());
    for user in users {
        pairs.extend(users.map(|it| [user, it]));
        for other in [
            "restart",
            "memory",
            "up",
            "restore",
            "delete",
            "delete-data",
        ] {
            pairs.extend([[user, other], [other, user]]);
        }
    }
    pairs.into_iter().map(|it| Schedule::new(1, it)).collect()
}

/// The pairs with `adopt`: with itself and its undo on every size, and with the other verbs on three servers.
pub(crate) fn adoption_pairs() -> Vec<Schedule> {
    let own = ADOPTIONS
        .into_iter()
        .flat_map(|first| ADOPTIONS.map(|second| [first, second]));
    let own = own.flat_map(|verbs| SIZES.map(|size| Schedule::new(size, verbs)));
    let others = VERBS
        .into_iter()
        .filter(|it| !it.starts_with("create-"))
        .chain(["restore", "quorum"]);
    let others = others.flat_map(|it| [["adopt", it], [it, "adopt"]]);
    own.chain(others.map(|verbs| Schedule::new(3, verbs)))
        .collect()
}

/// The same pairs for each kind of source whose servers still vote.
pub(crate) fn handover_pairs() -> Vec<Schedule> {
    let pairs = adoption_pairs()
        .into_iter()
        .filter(|it| it.names().contains(&"adopt"));
    let pairs = pairs.flat_map(|pair| {
        HANDOVERS.map(|(verb, _)| {
            let verbs = pair.names().map(|it| if it == "adopt" { verb } else { it });
            Schedule::new(pair.size, verbs)
        })
    });
    pairs.filter(Schedule::is_possible).collect()
}

/// Searches these pairs, and panics with any violations.
#[track_caller]
pub(crate) fn search(
    name: &str,
    pairs: &[Schedule],
    seed: u64,
    strides: impl Fn(&Schedule) -> Strides + Sync,
) -> Counts {
    print_report(&format!("{name}: PLAN_SEED={seed}"));
    // `tracing` caches the first thread's callsite interest for all threads.
    trace::on();
    let began = Instant::now();
    let starts = Starts::new();
    let (next, all) = (
        AtomicUsize::new(0),
        Mutex::new((Counts::default(), Vec::new())),
    );
    let work = || {
        let _quiet = tracing::subscriber::set_default(NoSubscriber::default());
        let mut explorer = Explorer::new(&starts, seed);
        while let Some(pair) = pairs.get(next.fetch_add(1, Ordering::Relaxed)) {
            let known = explorer.found.len();
            explorer.pair(pair, strides(pair));
            // A long search may be cut off before its report.
            for it in explorer.found[known..].iter().take(TOLD) {
                print_report(&format!("SCHEDULE='{}': {:?}", it.schedule, it.faults));
            }
        }
        let mut all = all.lock().unwrap();
        all.0.add(&explorer.counts);
        all.1.append(&mut explorer.found);
    };
    let threads = thread::available_parallelism().map_or(2, usize::from);
    thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(work);
        }
    });
    let (counts, mut found) = all.into_inner().unwrap();
    found.sort_by_key(|found| found.schedule.to_string());
    let took = began.elapsed();
    print_report(&format!(
        "{name}: {} in {took:.1?} on {threads} threads, {:?} a run",
        counts.summary(),
        took * u32::try_from(threads).unwrap() / u32::try_from(counts.runs().max(1)).unwrap(),
    ));
    assert!(found.is_empty(), "{}", told(&starts, &found));
    counts
}

/// Prints a message that `--nocapture` shows even if the test passes.
#[expect(clippy::print_stderr, reason = "what a search went through is wanted")]
pub(crate) fn print_report(text: &str) {
    eprintln!("{text}");
}

/// Lists each kind of failure once, and the first few in full.
fn told(starts: &Starts, found: &[Counterexample]) -> String {
    let mut kinds = BTreeMap::<(String, String), (usize, &Counterexample)>::new();
    for it in found {
        let [first, second] = it.schedule.names();
        let pair = format!("{first} | {second}");
        let kind = |fault: &String| fault.split(':').next().unwrap_or_default().to_owned();
        let mut all: Vec<String> = it.faults.iter().map(kind).collect();
        all.dedup();
        kinds.entry((all.join(", "), pair)).or_insert((0, it)).0 += 1;
    }
    let mut text = format!("{} schedules end badly:\n", found.len());
    for ((kind, pair), (count, it)) in &kinds {
        let _ = writeln!(
            text,
            "{kind}: {pair}: {count}, for example SCHEDULE='{}'",
            it.schedule
        );
    }
    for it in found.iter().take(TOLD) {
        text += &format_run(&it.schedule, &it.schedule.run(starts));
    }
    text
}

/// Formats a run with one line per request, except observations.
pub(crate) fn format_run(schedule: &Schedule, run: &Run) -> String {
    let mut text =
        format!("\nSCHEDULE='{schedule}' cargo test --test cli search::replayed -- --nocapture\n");
    let mut counts = [0, 0];
    for event in &run.log {
        let (who, number) = (["A", "B"][event.actor], counts[event.actor]);
        counts[event.actor] += 1;
        if !event.text.starts_with("list ") {
            let _ = writeln!(text, "  {who} {number:3} {}", event.text);
        }
    }
    for (verb, ended) in schedule.names().iter().zip(&run.ended) {
        let (code, said) = match ended {
            Some(ended) => (ended.code, ended.said.as_str()),
            None => (None, "killed"),
        };
        let _ = writeln!(text, "  {verb}: {code:?} {}", said.trim_end());
    }
    for fault in &run.faults {
        let _ = writeln!(text, "  {fault}");
    }
    text
}
