//! Searches the interleavings of two real verbs against one fake API server. At every request the
//! other command may run, or the request may be delivered late. The checks are in `invariants`, and
//! are independent of the planners.

mod actor;
mod data;
mod ensemble_model;
mod events;
mod explore;
mod footprint;
mod handover;
mod helper_connection;
mod helper_pod;
mod incidents;
mod invariants;
mod member_list;
mod model_sync;
mod old_servers;
mod platform;
mod request_gate;
mod response_cache;
mod runner;
mod safeguards;
mod scenarios;
mod schedule;
mod server_connection;
mod users;
mod world;

use std::env;

use crate::sample::is_exhaustive;
use crate::sample::sample;
use crate::search::explore::Explorer;
use crate::search::explore::Strides;
use crate::search::runner::adoption_pairs;
use crate::search::runner::format_run;
use crate::search::runner::handover_pairs;
use crate::search::runner::pairs;
use crate::search::runner::print_report;
use crate::search::runner::recovery_pairs;
use crate::search::runner::search;
use crate::search::runner::user_pairs;
use crate::search::scenarios::Starts;
use crate::search::schedule::Late;
use crate::search::schedule::Run;
use crate::search::schedule::Schedule;

/// A sample that takes a few seconds.
const FEW: Strides = Strides {
    switches: [1, 4, 60, 600],
    torn: [1, 100, 1000, 10_000],
    late: [100, 1000],
    moves: 1,
};

/// The same for commands that send hundreds of requests.
const SPARSE: Strides = Strides {
    switches: [1, 12, 600, 6000],
    torn: [1, 300, 10_000, 100_000],
    late: [1000, 10_000],
    moves: 1,
};

/// For whole adoptions: one move of the votes, and hardly anything else.
const AIMED: Strides = Strides {
    switches: [1, 600, 6000, 60_000],
    torn: [1, 5000, 100_000, 1_000_000],
    late: [50_000, 500_000],
    moves: usize::MAX,
};

/// For whole adoptions: every move of the votes, and some dozen other schedules.
const WIDER: Strides = Strides {
    switches: [1, 30, 1000, 10_000],
    torn: [1, 300, 10_000, 100_000],
    late: [2000, 20_000],
    moves: 1,
};

/// A sample that takes some minutes.
const MANY: Strides = Strides {
    switches: [1, 3, 80, 800],
    torn: [1, 60, 2000, 20_000],
    late: [120, 1200],
    moves: 1,
};

/// A denser sample for pairs in which both verbs affect disks.
const KEEN: Strides = Strides {
    switches: [1, 1, 1, 100],
    torn: [1, 10, 200, 2000],
    late: [4, 40],
    moves: 1,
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
    moves: 1,
};

/// `PLAN_SEED`, 1 if not given.
fn seed() -> u64 {
    env::var("PLAN_SEED").map_or(1, |it| it.parse().expect("PLAN_SEED is a number"))
}

/// Samples one pair in `of`.
fn some(of: usize, seed: u64) -> Vec<Schedule> {
    let first = usize::try_from(seed).unwrap() % of;
    pairs().into_iter().skip(first).step_by(of).collect()
}

/// `make test-fast` runs every chosen pair, and saves time on their schedules.
fn for_tier() -> Strides {
    if is_exhaustive() { FEW } else { SPARSE }
}

/// Returns the pairs of `few`, and one more of `all` that the seed selects.
fn with_one_more(few: &[&str], mut all: Vec<Schedule>, seed: u64) -> Vec<Schedule> {
    let mut pairs: Vec<Schedule> = few.iter().map(|it| it.parse().unwrap()).collect();
    all.retain(|it| !pairs.contains(it));
    pairs.push(all.swap_remove(usize::try_from(seed).unwrap() % all.len()));
    pairs
}

#[test]
fn consecutive_seeds_sample_every_pair() {
    let seeds = |count| (0..=u64::from(u32::MAX)).rev().take(count);
    let sampled: Vec<Schedule> = seeds(83).flat_map(|seed| some(83, seed)).collect();
    assert!(pairs().iter().all(|it| sampled.contains(it)));
    for all in [
        recovery_pairs(),
        adoption_pairs(),
        handover_pairs(),
        user_pairs(),
    ] {
        let chosen = all[0].to_string();
        let draw = |seed| with_one_more(&[&chosen], all.clone(), seed);
        assert!(seeds(3).all(|seed| draw(seed).contains(&all[0])));
        let sampled: Vec<Schedule> = seeds(all.len()).flat_map(draw).collect();
        assert!(all.iter().all(|it| sampled.contains(it)));
    }
}

/// Exhaustive up to two switches for two disk verbs on three servers; a sample otherwise.
fn many(pair: &Schedule) -> Strides {
    let keen = pair.size == 3 && pair.names().iter().all(|verb| DISKS.contains(verb));
    if keen { KEEN } else { MANY }
}

#[test]
fn some_pairs() {
    let seed = seed();
    search("sample", &sample(2, some(83, seed)), seed, |_| FEW);
}

/// All pairs with `SEARCH=all` or, for an hour, `SEARCH=more`. Otherwise another small sample.
#[test]
fn all() {
    let seed = seed();
    match env::var("SEARCH").as_deref() {
        Ok("all") => search("all", &pairs(), seed, many),
        Ok("more") => search("more", &pairs(), seed, |_| MORE),
        _ => search("some", &sample(1, some(97, seed + 1)), seed, |_| for_tier()),
    };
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
        _ => (with_one_more(&few, recovery_pairs(), seed()), for_tier()),
    };
    search("recoveries", &pairs, seed(), |_| strides);
}

/// The pairs with `user`: all of them with `SEARCH=all` or `SEARCH=more`, otherwise a few.
#[test]
fn all_users() {
    let few = [
        "1; user-passwd; user-passwd;",
        "1; user-delete; user-create;",
        "1; user-drop-old; user-passwd;",
    ];
    let (pairs, strides) = match env::var("SEARCH").as_deref() {
        Ok("all") => (user_pairs(), FEW),
        Ok("more") => (user_pairs(), MANY),
        _ => (with_one_more(&few, user_pairs(), seed()), for_tier()),
    };
    search("users", &pairs, seed(), |_| strides);
}

/// No server of an earlier ensemble may lose its client port, whatever meets the upgrade.
#[test]
fn all_upgrades() {
    let others = ["undo", "up", "down", "replace-1", "restart", "upgrade"];
    let pairs = others.map(|it| format!("3; upgrade; {it};").parse().unwrap());
    let (pairs, strides) = match env::var("SEARCH").as_deref() {
        Ok("all" | "more") => (pairs.to_vec(), MANY),
        _ => (sample(2, pairs), for_tier()),
    };
    search("upgrades", &pairs, seed(), |_| strides);
}

/// Stalls the first command for an hour before its last request with these words.
fn stalled_before(pair: &str, words: &str) -> (Schedule, Run) {
    let (starts, mut schedule) = (Starts::new(), pair.parse::<Schedule>().unwrap());
    let alone = schedule.run(&starts);
    let requests = alone
        .of(0)
        .enumerate()
        .filter(|(_, it)| it.text.contains(words));
    schedule.switches = vec![requests.last().unwrap().0];
    let run = schedule.run(&starts);
    (schedule, run)
}

/// The update deletes the configuration that the older template names.
#[test]
fn a_stalled_creation_does_not_overwrite_the_template_of_an_update() {
    let apply = "patch statefulsets/zk-server-2 fieldManager=kubectl-zk fieldValidation";
    for verb in ["create-new", "create"] {
        let (schedule, run) = stalled_before(&format!("3; {verb}; setting;; hour"), apply);
        let report = format_run(&schedule, &run);
        let delayed = run.of(0).find(|it| it.text.contains(apply)).unwrap();
        assert!(
            delayed.text.ends_with("409") && run.faults.is_empty(),
            "{report}"
        );
    }
}

#[test]
fn a_stalled_apply_overwrites_no_object_that_a_later_command_has_written() {
    let overwritten: Vec<_> = [
        ("up; up", "statefulsets/zk-server-4"),
        ("up; up", "services/zk-peer-4"),
        ("create; up", "poddisruptionbudgets/zk"),
        ("create-new; create", "networkpolicies/zk"),
    ]
    .into_iter()
    .filter(|(pair, object)| {
        let apply = format!("patch {object} fieldManager=kubectl-zk fieldValidation");
        let (schedule, run) = stalled_before(&format!("3; {pair};; hour"), &apply);
        let delayed = run.of(0).nth(schedule.switches[0]).unwrap();
        !delayed.text.ends_with("409")
    })
    .collect();
    assert_eq!(overwritten, []);
}

#[test]
fn a_user_gets_no_password_whose_acls_a_restore_has_replaced() {
    let write = "patch secrets/zk-user-app";
    let (schedule, run) = stalled_before("1; user-passwd; restore;; hour", write);
    let report = format_run(&schedule, &run);
    let promotion = run.of(0).filter(|it| it.text.contains(write)).last();
    assert!(promotion.unwrap().text.ends_with("409"), "{report}");
    assert_eq!(
        run.ended.map(|it| it.unwrap().code),
        [Some(1), Some(0)],
        "{report}"
    );
}

#[test]
fn only_the_fence_keeps_a_stalled_deletion_from_a_user_who_was_created_again() {
    let pair = "1; user-delete; user-create;; hour";
    for request in ["delete secrets/zk-user-app", "patch secrets/zk-identity"] {
        let (schedule, run) = stalled_before(pair, request);
        assert!(run.faults.is_empty(), "{}", format_run(&schedule, &run));
        let (_, run) = stalled_before(&format!("{pair}; no-fence"), request);
        // A creation cancels the deletion in the identity, which fences that Secret too.
        let is_identity = request.ends_with("zk-identity");
        assert_eq!(run.faults.is_empty(), is_identity, "{request}");
    }
}

/// A move to new disks beside itself, its undo, and the verbs that give up disks. `all` has the other pairs.
#[test]
fn all_moves() {
    let others = ["move", "move-back", "replace-1", "one", "delete"];
    let pairs = others.map(|other| Schedule::new(3, ["move", other]));
    let (pairs, strides) = match env::var("SEARCH").as_deref() {
        Ok("all") => (pairs.to_vec(), MANY),
        Ok("more") => (pairs.to_vec(), MORE),
        _ => (pairs.to_vec(), SPARSE),
    };
    search("moves", &pairs, seed(), |_| strides);
}

#[test]
fn a_stalled_move_leaves_a_majority_its_stateful_sets() {
    let (schedule, run) = stalled_before("5; move; restart;; hour", "delete statefulsets/");
    assert!(run.faults.is_empty(), "{}", format_run(&schedule, &run));
}

#[test]
fn a_stalled_move_deletes_no_second_disk() {
    let pairs = ["3; move; move", "3; move; replace-1"];
    let deletion = "delete persistentvolumeclaims";
    stall_and_wake(&pairs, deletion, deletion);
}

/// The request arrives when `delete` has seen all servers stop, and begins with the Services.
#[test]
fn delete_removes_a_stateful_set_that_a_delayed_request_creates() {
    let starts = Starts::new();
    for verb in ["delete-data", "delete"] {
        let mut schedule = Schedule::new(3, ["move", verb]);
        let alone = schedule.run(&starts);
        let first = |actor, words| alone.of(actor).position(|it| it.text.starts_with(words));
        schedule.late = Some(Late {
            at: first(0, "patch statefulsets/zk-server-1 fieldManager").unwrap(),
            goes_on: true,
            until: first(1, "delete services/").unwrap(),
        });
        let run = schedule.run(&starts);
        let report = format_run(&schedule, &run);
        let deletion = "delete statefulsets/zk-server-1";
        let deletions = run.of(1).filter(|it| it.text.starts_with(deletion));
        assert_eq!(deletions.count(), 2, "{report}");
        assert!(run.faults.is_empty(), "{report}");
        assert_eq!(run.ended.map(|it| it.unwrap().code), [Some(0); 2]);
    }
}

/// The pairs with `adopt` after the old servers have stopped: all of them with `SEARCH=all` or `SEARCH=more`, otherwise a few.
#[test]
fn all_adoptions() {
    let few = [
        "1; adopt; adopt;",
        "1; adopt; adopt-undo;",
        "1; adopt-undo; adopt;",
        "1; adopt; delete-data;",
        "1; delete; adopt;",
        "2; adopt; replace-1;",
        "2; adopt-undo; adopt-undo;",
    ];
    let (pairs, strides) = match env::var("SEARCH").as_deref() {
        Ok("all") => (adoption_pairs(), FEW),
        Ok("more") => (adoption_pairs(), MANY),
        _ => (with_one_more(&few, adoption_pairs(), seed()), SPARSE),
    };
    search("adoptions", &pairs, seed(), |_| strides);
}

/// The same for adoptions that begin while the old servers have all votes.
#[test]
fn all_adoptions_that_move_the_votes() {
    let few = [
        "1; swap; swap;",
        "3; seats; seats;",
        "3; swap; adopt-undo;",
        "3; seats; delete;",
    ];
    // Other verbs are refused until the adoption is done, so most of their schedules are alike.
    let denser = |pair: &Schedule| match pair.names() {
        [first, second] if first == second => WIDER,
        ["adopt-undo" | "delete-data", _] | [_, "adopt-undo" | "delete-data"] => WIDER,
        _ => AIMED,
    };
    let (pairs, strides): (_, fn(&Schedule) -> Strides) = match env::var("SEARCH").as_deref() {
        Ok("all") => (handover_pairs(), denser),
        Ok("more") => (handover_pairs(), |_| SPARSE),
        _ => (with_one_more(&few, handover_pairs(), seed()), |_| AIMED),
    };
    let counts = search("handovers", &pairs, seed(), strides);
    // An adoption that begins first is raced at least once, and three times more by another adoption.
    let races = |pair: &Schedule| match pair.names() {
        [first, second] if first == second => 4,
        ["swap" | "seats", _] => 1,
        _ => 0,
    };
    let least: usize = pairs.iter().map(races).sum();
    assert!(0 < least && least <= counts.raced, "{least}: {counts:?}");
}

/// The first adoption stalls before it applies an object, and continues when the second has finished.
#[test]
fn a_stalled_adoption_brings_back_no_object_of_an_earlier_phase() {
    let starts = Starts::new();
    let mut schedule: Schedule = "3; seats; seats;; hour".parse().unwrap();
    let alone = schedule.run(&starts);
    let mut faults = Vec::new();
    for object in [
        "statefulsets/zk-server-3",
        "services/zk-peer-3",
        "endpointslices/old-headless-kubectl-zk",
    ] {
        let apply = format!("patch {object} fieldManager=kubectl-zk fieldValidation");
        // The request would have created the object, or changed it.
        for code in ["201", "200"] {
            let at = alone
                .of(0)
                .position(|it| it.text.starts_with(&apply) && it.text.ends_with(code));
            schedule.switches = vec![at.unwrap()];
            let found = schedule.run(&starts).faults;
            faults.extend(
                found
                    .iter()
                    .map(|it| format!("SCHEDULE='{schedule}': {it}")),
            );
        }
    }
    assert!(faults.is_empty(), "{faults:#?}");
}

/// The first adoption creates a Service just before the second would, and notices that it was
/// preempted only when the Service's server has the vote.
#[test]
fn a_stalled_adoption_rolls_back_no_service_of_a_voter() {
    let starts = Starts::new();
    let mut schedule: Schedule = "1; swap; swap;; hour".parse().unwrap();
    let creation = |run: Run, actor| {
        let creates =
            |text: &str| text.starts_with("patch services/zk-peer-91 ") && text.ends_with("201");
        run.of(actor).position(|it| creates(&it.text)).unwrap()
    };
    let first = creation(schedule.run(&starts), 0);
    schedule.switches = vec![first];
    schedule.switches = vec![first, creation(schedule.run(&starts), 1), first + 1];
    schedule
        .switches
        .push(schedule.run(&starts).moves(1)[0] + 1);
    let run = schedule.run(&starts);
    assert!(run.faults.is_empty(), "{}", format_run(&schedule, &run));
}

/// Stalls `adopt --undo` before it records the undo, and wakes it when an adoption has
/// moved the first vote. Returns the faults.
fn faults_of_a_stalled_undo(text: &str) -> Vec<String> {
    let starts = Starts::new();
    let mut schedule: Schedule = text.parse().unwrap();
    let alone = schedule.run(&starts);
    let writes = alone
        .of(0)
        .enumerate()
        .filter(|(_, it)| it.text.starts_with("patch configmaps/zk "));
    let (record, _) = writes.last().unwrap();
    schedule.switches = vec![record];
    schedule
        .switches
        .push(schedule.run(&starts).moves(1)[0] + 1);
    let run = schedule.run(&starts);
    print_report(&format_run(&schedule, &run));
    assert!(run.races_a_move());
    run.faults
}

#[test]
fn a_stalled_undo_takes_no_vote_back() {
    for pair in ["1; adopt-undo; swap;; hour", "3; adopt-undo; seats;; hour"] {
        assert_eq!(faults_of_a_stalled_undo(pair), [""; 0]);
    }
}

#[test]
fn without_compare_and_set_a_stalled_undo_deletes_the_voters() {
    let faults = faults_of_a_stalled_undo("1; adopt-undo; swap;; hour; no-cas");
    for fault in ["the record allows an undo", "the quorum was lost"] {
        assert!(faults.iter().any(|it| it.ends_with(fault)), "{faults:?}");
    }
}

#[test]
fn without_the_lease_a_deletion_stops_the_servers_that_took_the_votes() {
    let faults = faults_found("1; swap; delete;; no-slot", AIMED);
    assert!(
        faults.iter().any(|it| it == "votes: the quorum was lost"),
        "{faults:?}"
    );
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
        for stall in sample(3, requests(run(&schedule), 0, before)) {
            schedule.switches = vec![stall];
            for request in sample(3, requests(run(&schedule), 1, after)) {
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
/// Without `SCHEDULE`, it takes one of each form. The line that a report prints must lead to the same requests again.
#[test]
fn replayed() {
    let given = env::var("SCHEDULE");
    let examples = vec![
        "3; replace-1; replace-2; 23 30; hour",
        "3; replace-1; one; late 18 killed 99",
        "1; up; restart; late 18 unheard 9",
        "1; restart; memory; 5; no-slot; no-fence; no-cas",
        "1; swap; swap; 200 100; hour",
    ];
    let starts = Starts::new();
    let requests =
        |run: Run| -> Vec<_> { run.log.into_iter().map(|it| (it.actor, it.text)).collect() };
    for text in given.as_deref().map_or(examples, |text| vec![text]) {
        let schedule: Schedule = text.parse().unwrap();
        let run = schedule.run(&starts);
        let report = format_run(&schedule, &run);
        print_report(&report);
        assert!(run.faults.is_empty(), "{:?}", run.faults);
        let printed = report.split('\'').nth(1).unwrap();
        assert!(given.is_ok() || printed == text, "{printed}");
        let again = printed.parse::<Schedule>().unwrap().run(&starts);
        assert_eq!(requests(run), requests(again), "{text}");
    }
}

/// Runs all schedules of `PAIR='3; replace-1; one;'` with at most `DEPTH` switches (default 2).
/// Without `PAIR`, it takes two short commands.
#[test]
fn of_a_pair() {
    let text = env::var("PAIR").unwrap_or_else(|_| "1; repair; restart;".to_owned());
    let deep = env::var("DEPTH").is_ok_and(|depth| depth == "3");
    let strides = Strides {
        switches: [1, 1, 1, if deep { 1 } else { u64::MAX }],
        torn: [1, 1, 1, if deep { 1 } else { u64::MAX }],
        late: [1, 1],
        moves: 1,
    };
    let counts = search(&text, &[text.parse().unwrap()], seed(), |_| strides);
    let kinds = [&counts.switches[..3], &counts.torn[..3], &counts.late].concat();
    assert!(
        kinds.iter().all(|(possible, run)| possible == run),
        "{counts:?}"
    );
    assert!(1 < counts.runs(), "the commands never conflict");
}

/// Searches a pair with a safeguard disabled. The seed is fixed, because another sample may miss the fault.
fn faults_found(text: &str, strides: Strides) -> Vec<String> {
    let starts = Starts::new();
    let mut explorer = Explorer::new(&starts, 1);
    explorer.pair(&text.parse().unwrap(), strides);
    let first = explorer.found.first();
    if let Some(first) = first {
        print_report(&format_run(&first.schedule, &first.schedule.run(&starts)));
    }
    print_report(&format!("{text}: {}", explorer.counts.summary()));
    explorer
        .found
        .into_iter()
        .flat_map(|it| it.faults)
        .collect()
}

/// Both commands begin before either announces its change, and stop just before they delete a disk.
/// The fence would also prevent the loss, so it is off in both runs.
#[test]
fn without_the_lease_two_replacements_lose_data() {
    let pair = "3; replace-1; replace-2";
    let at = stalled_before(&format!("{pair};"), "delete persistentvolumeclaims")
        .0
        .switches[0];
    for (safeguards, loses) in [("no-fence", false), ("no-slot; no-fence", true)] {
        let schedule: Schedule = format!("{pair}; 8 {at} {at}; hour; {safeguards}")
            .parse()
            .unwrap();
        let run = schedule.run(&Starts::new());
        let is_lost = run.faults.iter().any(|fault| fault.starts_with("lost"));
        assert_eq!(is_lost, loses, "{}", format_run(&schedule, &run));
    }
}

#[test]
fn without_the_fence_a_late_deletion_destroys_it() {
    let strides = Strides {
        switches: [1, 1, 20, 500],
        torn: [1, 100, 1000, 10_000],
        late: [1, 100],
        moves: 1,
    };
    assert!(!faults_found("3; replace-1; one;; no-fence", strides).is_empty());
}
