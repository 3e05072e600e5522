//! Searches the interleavings of two real verbs against one fake API server. At every request the
//! other command may run, or the request may be delivered late. The checks are in `invariants`, and
//! are independent of the planners.

mod actor;
mod data;
mod ensemble_model;
mod events;
mod explore;
mod footprint;
mod helper_connection;
mod helper_pod;
mod invariants;
mod member_list;
mod model_sync;
mod request_gate;
mod response_cache;
mod runner;
mod safeguards;
mod scenarios;
mod schedule;
mod server_connection;
mod world;

use std::env;

use crate::search::explore::Explorer;
use crate::search::explore::Strides;
use crate::search::runner::adoption_pairs;
use crate::search::runner::format_run;
use crate::search::runner::pairs;
use crate::search::runner::print_report;
use crate::search::runner::recovery_pairs;
use crate::search::runner::search;
use crate::search::scenarios::Starts;
use crate::search::schedule::Run;
use crate::search::schedule::Schedule;

/// A sample that takes a few seconds.
const FEW: Strides = Strides {
    switches: [1, 4, 60, 600],
    torn: [1, 100, 1000, 10_000],
    late: [100, 1000],
};

/// The same for commands that send hundreds of requests.
const SPARSE: Strides = Strides {
    switches: [1, 12, 600, 6000],
    torn: [1, 300, 10_000, 100_000],
    late: [1000, 10_000],
};

/// A sample that takes some minutes.
const MANY: Strides = Strides {
    switches: [1, 3, 80, 800],
    torn: [1, 60, 2000, 20_000],
    late: [120, 1200],
};

/// A denser sample for pairs in which both verbs affect disks.
const KEEN: Strides = Strides {
    switches: [1, 1, 1, 100],
    torn: [1, 10, 200, 2000],
    late: [4, 40],
};

/// The verbs that release or delete disks.
const DISKS: [&str; 6] = [
    "down",
    "down-data",
    "one",
    "replace-1",
    "replace-2",
    "delete",
];

/// A sample that takes an hour.
const MORE: Strides = Strides {
    switches: [1, 1, 4, 40],
    torn: [1, 4, 100, 1000],
    late: [6, 60],
};

/// `PLAN_SEED`, 1 if not given.
fn seed() -> u64 {
    let seed = env::var("PLAN_SEED").ok();
    seed.and_then(|seed| seed.parse().ok()).unwrap_or(1)
}

/// Samples one pair in `of`.
fn some(of: usize, seed: u64) -> Vec<Schedule> {
    let first = usize::try_from(seed).unwrap_or_default() % of;
    pairs().into_iter().skip(first).step_by(of).collect()
}

/// Exhaustive up to two switches for two disk verbs on three servers; a sample otherwise.
fn many(pair: &Schedule) -> Strides {
    let keen = pair.size == 3 && pair.names().iter().all(|verb| DISKS.contains(verb));
    if keen { KEEN } else { MANY }
}

#[test]
fn sample() {
    let seed = seed();
    search("sample", &some(83, seed), seed, |_| FEW);
}

/// All pairs with `SEARCH=all` or, for an hour, `SEARCH=more`. Otherwise another small sample.
#[test]
fn all() {
    let seed = seed();
    match env::var("SEARCH").as_deref() {
        Ok("all") => search("all", &pairs(), seed, many),
        Ok("more") => search("more", &pairs(), seed, |_| MORE),
        _ => {
            let seed = seed + 1;
            search("some", &some(97, seed), seed, |_| FEW);
        }
    }
}

/// The pairs with `restore` or `repair --quorum`: all of them with `SEARCH=all` or `SEARCH=more`, otherwise a few.
#[test]
fn all_recoveries() {
    let few = [
        "3; restore-undo; restore-other;",
        "1; restore; restore-other;",
        "3; restore; delete;",
        "3; quorum-lost; create;",
        "5; quorum; quorum;",
    ];
    let (pairs, strides) = match env::var("SEARCH").as_deref() {
        Ok("all") => (recovery_pairs(), MANY),
        Ok("more") => (recovery_pairs(), MORE),
        _ => (few.map(|pair| pair.parse().unwrap()).to_vec(), FEW),
    };
    search("recoveries", &pairs, seed(), |_| strides);
}

/// The pairs with `adopt`: all of them with `SEARCH=all` or `SEARCH=more`, otherwise a few.
#[test]
fn all_adoptions() {
    let few = [
        "1; adopt; adopt;",
        "1; adopt; adopt-undo;",
        "1; adopt-undo; adopt;",
        "1; adopt; delete-data;",
        "1; delete; adopt;",
        "2; adopt; replace-1;",
    ];
    let (pairs, strides) = match env::var("SEARCH").as_deref() {
        Ok("all") => (adoption_pairs(), FEW),
        Ok("more") => (adoption_pairs(), MANY),
        _ => (few.map(|pair| pair.parse().unwrap()).to_vec(), SPARSE),
    };
    search("adoptions", &pairs, seed(), |_| strides);
}

/// Stalls the first command for an hour before each request with the words `before`, and wakes it after each request of the second
/// with the words `after`. A sample seldom hits these schedules.
fn stall_and_wake(pairs: &[&str], before: &str, after: &str) {
    let starts = Starts::new();
    let run = |schedule: &Schedule| {
        let run = schedule.run(&starts);
        assert!(run.faults.is_empty(), "{}", format_run(schedule, &run));
        run
    };
    let requests = |run: Run, actor, words| -> Vec<usize> {
        let numbered = run.of(actor).enumerate();
        numbered
            .filter_map(|(at, it)| it.text.contains(words).then_some(at))
            .collect()
    };
    for pair in pairs {
        let mut schedule: Schedule = format!("{pair};; hour").parse().unwrap();
        let mut meetings = 0;
        for stall in requests(run(&schedule), 0, before) {
            schedule.switches = vec![stall];
            for request in requests(run(&schedule), 1, after) {
                schedule.switches = vec![stall, request + 1];
                run(&schedule);
                meetings += 1;
            }
        }
        assert!(0 < meetings, "{pair}");
    }
}

#[test]
fn a_stalled_recovery_meets_the_helper_pod_of_the_next() {
    let pairs = [
        "1; restore-undo; restore-other",
        "1; restore; restore-other",
        "2; quorum-lost; quorum-lost",
    ];
    stall_and_wake(&pairs, "pods/zk-restore", "create pods/zk-restore -> 201");
}

#[test]
fn a_stalled_command_does_not_mark_a_restored_disk_with_the_old_voters() {
    let mark = "patch persistentvolumeclaims/data-zk-server-1-0 ->";
    let pairs = ["3; restore; restore-other", "3; up; restore"];
    stall_and_wake(&pairs, mark, "delete persistentvolumeclaims");
}

#[test]
fn an_adoption_and_its_undo_race_for_the_record() {
    let write = "patch configmaps/zk ";
    stall_and_wake(&["1; adopt; adopt-undo"], write, write);
    stall_and_wake(
        &["1; adopt-undo; adopt"],
        write,
        "delete statefulsets/zk-server-91 ",
    );
}

#[test]
fn a_stalled_adoption_leaves_no_server_behind_its_undo() {
    stall_and_wake(
        &["1; adopt; adopt-undo"],
        "patch statefulsets/zk-server-91",
        "delete configmaps/zk ",
    );
}

/// Replays one schedule and prints its requests: `SCHEDULE='3; replace-1; one; late 18 killed 99'`.
#[test]
fn replayed() {
    let Ok(text) = env::var("SCHEDULE") else {
        return;
    };
    let schedule: Schedule = text.parse().unwrap();
    let run = schedule.run(&Starts::new());
    print_report(&format_run(&schedule, &run));
    assert!(run.faults.is_empty(), "{:?}", run.faults);
}

/// Runs all schedules of `PAIR='3; replace-1; one;'` with at most `DEPTH` switches (default 2).
#[test]
fn of_a_pair() {
    let Ok(text) = env::var("PAIR") else {
        return;
    };
    let deep = env::var("DEPTH").is_ok_and(|depth| depth == "3");
    let strides = Strides {
        switches: [1, 1, 1, if deep { 1 } else { u64::MAX }],
        torn: [1, 1, 1, if deep { 1 } else { u64::MAX }],
        late: [1, 1],
    };
    search(&text, &[text.parse().unwrap()], seed(), |_| strides);
}

/// Counts the failing schedules of a pair with a safeguard disabled.
fn bad_ends(text: &str, strides: Strides) -> usize {
    let starts = Starts::new();
    let mut explorer = Explorer::new(&starts, seed());
    explorer.pair(&text.parse().unwrap(), strides);
    let first = explorer.found.first();
    if let Some(first) = first {
        print_report(&format_run(&first.schedule, &first.schedule.run(&starts)));
    }
    print_report(&format!("{text}: {}", explorer.counts.summary()));
    explorer.found.len()
}

/// Each command must fence all disks and observe before the other deletes one. That takes three
/// switches: the first before any announcement, and two that are searched for.
#[test]
fn without_the_slot_two_replacements_destroy_it() {
    let starts = Starts::new();
    let mut moments = (26..34).flat_map(|second| (20..36).map(move |third| (second, third)));
    let found = moments.find_map(|(second, third)| {
        let text = format!("3; replace-1; replace-2; 8 {second} {third}; hour; no-slot");
        let schedule: Schedule = text.parse().unwrap();
        let run = schedule.run(&starts);
        let lost = run.faults.iter().any(|fault| fault.starts_with("lost"));
        lost.then(|| format_run(&schedule, &run))
    });
    print_report(&found.expect("it is destroyed"));
}

#[test]
fn without_the_fence_a_late_deletion_destroys_it() {
    let strides = Strides {
        switches: [1, 1, 20, 500],
        torn: [1, 100, 1000, 10_000],
        late: [1, 100],
    };
    assert!(0 < bad_ends("3; replace-1; one;; no-fence", strides));
}
