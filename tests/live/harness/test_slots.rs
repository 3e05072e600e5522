//! Limits how many tests run ensembles at once, as each is three JVMs. The longest tests start
//! first, and tests that break nodes run alone. Wait and run times are logged, and `hack/live`
//! lists the longest.

use std::fs::OpenOptions;
use std::io::Write as _;
use std::sync::Condvar;
use std::sync::Mutex;
use std::sync::MutexGuard;
use std::sync::Once;
use std::thread;
use std::time::Duration;
use std::time::Instant;

use crate::harness::failure_log;

/// The maximum number of concurrent ensembles, reached when all are mostly idle.
const AT_ONCE: usize = 7;

/// The number that start regardless of load.
const ALWAYS: usize = 3;

/// The same for the short tests, which mostly have one server or none.
const ALWAYS_SHORT: usize = 4;

/// The idle CPU share required to start another test. Each ensemble uses CPU throughout for probes,
/// writers and polling, so on a busy machine one more delays them all.
const IDLE: f64 = 0.03;

/// The sampling interval, and the weight of the latest sample. Smoothing keeps a brief pause from
/// admitting a test.
const OFTEN: Duration = Duration::from_secs(2);
const WEIGHT: f64 = 0.2;

/// The log, with a line per test: run time, wait time, name.
const TIMES: &str = concat!(env!("CARGO_TARGET_TMPDIR"), "/live-times");

/// The longest tests, longest first, so that none of them starts last. `hack/live` reports which
/// they are.
const LONGEST: &[&str] = &[
    "tls_migration::there_and_back_killed_at_every_step",
    "adopt::interrupted::a_swap_undone_and_then_killed_at_every_step",
    "adopt::helm_releases::seat_by_seat_under_kafka",
    "transcripts::of_the_verbs",
    "security::operations::with_tls_only_and_sasl",
    "backup::exact_while_clients_write",
    "restore_in_place::a_backup_and_then_the_last_disk",
    "restart::all_and_one_and_one_that_is_down",
    "update::releases_there_and_back_with_all_else_that_changes",
    "applications::kafka_loses_nothing",
    "hints::each_is_healed_by_what_is_printed",
    "scale::up_and_down_through_all_sizes",
    "security::certificates::protect_the_ports_and_are_healed_by_the_printed_commands",
    "restore_data_limits::a_large_znode_on_a_snappy_disk",
    "update_failures::an_image_that_is_not_there_one_without_a_server_and_a_flag_that_java_refuses",
    "transcripts::of_the_tour",
    "releases::of_b31775b",
    "releases::of_2efd1db",
    "scale_pod_deletion::the_pods_of_removed_servers_deleted",
    "replace::damaged_data_and_a_server_that_serves",
    "scale_frozen::what_was_begun_waits_for_a_frozen_server",
    "third_party::of_the_operator_of_pravega",
    "third_party::of_nobody_with_tls",
    "concurrent_changes::a_disk_is_deleted_late",
    "third_party::of_nobody",
    "third_party::of_cp_helm_charts",
    "third_party::of_the_tutorial_of_kubernetes",
    "backup_destinations::to_a_claim_to_a_bucket_and_to_another_ensemble",
    "connection_string::what_is_printed_answers",
    "repair_addresses::a_followers_service_and_the_leaders_made_again",
    "connection_limit::no_answer_is_no_word_against_the_quorum",
    "rbac::of_the_verbs_that_change_it",
    "security::logins::digest_sasl_and_the_superuser",
    "znode::agrees_with_the_java_client",
    "manual_ensemble::the_example_is_read_and_left_alone",
    "scale_observers::observers_come_vote_and_go",
    "lost_disk::a_disk_wiped_under_a_pod_while_the_one_with_the_data_is_away",
    "scale_leader::the_leader_leaves",
    "third_party::of_nobody_with_sasl",
    "third_party::of_altinity",
    "terminating_disks::a_limit_that_is_too_small",
    "third_party::of_strimzi",
    "create_rerun_after_fix::a_quota_on_pods_and_one_on_disks",
    "third_party::of_the_chart_of_bitnami",
    "kubectl_apply::what_kubectl_applied_is_changed_without_force",
    "terminating_disks::two_of_three",
    "terminating_disks::the_only_disk",
    "third_party::of_the_operator_of_stackable",
    "krew::installed_used_upgraded_and_gone",
    "repair_addresses::the_leaders_service_made_again_and_nobody_restarted",
    "create_rerun_after_fix::an_identity_that_was_removed",
    "manual_layouts::several_shapes_beside_one_of_ours",
    "third_party::of_the_chart_of_cloudpirates",
    "create_interrupted::two_at_once_make_one_ensemble",
    "secrets::no_verb_tells_the_password",
    "completion::kubectl_offers_what_there_is",
    "concurrent_changes::deleted_beside_what_is_changed",
    "unwritable_disks::a_disk_that_fills_up",
    "schemas::what_is_printed_is_as_the_schemas_say",
    "releases::of_b31775b_deleted_and_created_again",
    "releases::of_2efd1db_deleted_and_created_again",
    "scale_observers::observers_become_most_of_the_voters",
    "create_idempotent::applied_by_kubectl_then_finished_then_unchanged_and_never_another",
    "create_failures::a_wish_that_cannot_be_fulfilled",
    "disk_ownership::the_disk_of_another_ensemble_is_refused",
];

static STATE: Mutex<State> = Mutex::new(State {
    running: 0,
    idle: 0.0,
    waiting: Vec::new(),
});
static WATCHED: Once = Once::new();
static CHANGED: Condvar = Condvar::new();

struct State {
    running: usize,
    /// The share of the processors that was idle lately, since the last test began.
    idle: f64,
    /// The ranks of the waiting tests.
    waiting: Vec<usize>,
}

/// A permit to run, released on drop.
#[derive(Debug)]
pub(crate) struct TestSlot {
    size: usize,
    test: String,
    waited: Duration,
    began: Instant,
}

/// Waits for a shared slot. Waiting tests are admitted by rank.
pub(crate) fn acquire() -> TestSlot {
    let came = Instant::now();
    let rank = rank();
    lock().waiting.push(rank);
    // Give the other tests time to queue, so that the longest start first.
    WATCHED.call_once(|| {
        thread::spawn(watch);
        thread::sleep(OFTEN / 2);
    });
    let mut state = lock();
    while state.is_full(rank) || state.waiting.iter().any(|other| *other < rank) {
        state = CHANGED.wait(state).unwrap();
    }
    let place = state.waiting.iter().position(|other| *other == rank);
    state.waiting.swap_remove(place.unwrap());
    // Its load shows only in later samples.
    state.idle = 0.0;
    CHANGED.notify_all();
    state.begin(1, came)
}

/// Waits until no other test runs or waits.
pub(crate) fn acquire_exclusive() -> TestSlot {
    let came = Instant::now();
    let mut state = lock();
    while 0 < state.running + state.waiting.len() {
        state = CHANGED.wait(state).unwrap();
    }
    state.begin(AT_ONCE, came)
}

/// Samples the idle CPU share forever.
fn watch() {
    let ticks = || {
        let stat = std::fs::read_to_string("/proc/stat").unwrap();
        let all = stat.split_whitespace().skip(1).take(8);
        let all: Vec<f64> = all.map(|it| it.parse().unwrap()).collect();
        (all[3] + all[4], all.iter().sum::<f64>())
    };
    loop {
        let before = ticks();
        thread::sleep(OFTEN);
        let (idle, all) = ticks();
        let mut state = lock();
        state.idle += WEIGHT * ((idle - before.0) / (all - before.1).max(1.0) - state.idle);
        CHANGED.notify_all();
    }
}

/// The calling test's position in `LONGEST`. Unlisted tests come last.
fn rank() -> usize {
    let test = test();
    let place = LONGEST.iter().position(|name| *name == test);
    place.unwrap_or(LONGEST.len())
}

/// The calling test's name, taken from its thread.
fn test() -> String {
    thread::current().name().unwrap_or("main").to_owned()
}

fn lock() -> MutexGuard<'static, State> {
    STATE.lock().unwrap()
}

impl State {
    /// Whether a test of this rank has to wait.
    fn is_full(&self, rank: usize) -> bool {
        let always = if rank < LONGEST.len() {
            ALWAYS
        } else {
            ALWAYS_SHORT
        };
        AT_ONCE <= self.running || always <= self.running && self.idle < IDLE
    }

    fn begin(&mut self, size: usize, came: Instant) -> TestSlot {
        failure_log::note_all();
        self.running += size;
        TestSlot {
            size,
            test: test(),
            waited: came.elapsed(),
            began: Instant::now(),
        }
    }
}

impl TestSlot {
    fn tell(&self) {
        let (ran, waited) = (self.began.elapsed().as_secs(), self.waited.as_secs());
        println!("ran {ran} s, after it had waited {waited} s");
        let times = OpenOptions::new().create(true).append(true).open(TIMES);
        times
            .and_then(|mut times| writeln!(times, "{ran:5} {waited:5} {}", self.test))
            .ok();
    }
}

impl Drop for TestSlot {
    fn drop(&mut self) {
        lock().running -= self.size;
        CHANGED.notify_all();
        self.tell();
    }
}
