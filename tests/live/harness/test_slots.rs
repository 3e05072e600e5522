//! Limits how many tests run ensembles at once, as each is three JVMs. The longest tests start
//! first, and tests that break nodes or need idle processors run alone. Each test's duration and
//! number of server starts are logged, and `hack/live` prints them.

use std::fs::OpenOptions;
use std::io::Write as _;
use std::sync::Condvar;
use std::sync::Mutex;
use std::sync::MutexGuard;
use std::sync::Once;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering;
use std::thread;
use std::time::Duration;
use std::time::Instant;

use crate::harness::declaration;

/// The maximum number of concurrent ensembles, reached when all are mostly idle.
const MAX_CONCURRENT: usize = 7;

/// The number that start regardless of load.
const MIN_CONCURRENT: usize = 3;

/// The same for the tests of one minute, which mostly have one server or none.
const MIN_CONCURRENT_SHORT: usize = 4;

/// The idle CPU share required to start another test. Each ensemble uses CPU throughout for probes,
/// writers and polling, so on a busy machine one more delays them all.
const IDLE: f64 = 0.03;

/// The sampling interval, and the weight of the latest sample. Smoothing keeps a brief pause from
/// admitting a test.
const SAMPLE_INTERVAL: Duration = Duration::from_secs(2);
const WEIGHT: f64 = 0.2;

/// The log, with a line per test: seconds of running, seconds of waiting, server starts and name.
const TIMING_LOG: &str = concat!(env!("CARGO_TARGET_TMPDIR"), "/live-times");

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
    /// The estimated minutes of each waiting test.
    waiting: Vec<u32>,
}

/// A permit to run, released on drop.
#[derive(Debug)]
pub(crate) struct TestSlot {
    size: usize,
    test: String,
    waited: Duration,
    began: Instant,
    server_starts: AtomicU64,
}

/// Waits for a shared slot. The longest waiting test is admitted first.
pub(crate) fn acquire() -> TestSlot {
    let came = Instant::now();
    let minutes = declaration::minutes();
    lock().waiting.push(minutes);
    // Give the other tests time to queue, so that the longest start first.
    WATCHED.call_once(|| {
        thread::spawn(watch);
        thread::sleep(SAMPLE_INTERVAL / 2);
    });
    let mut state = lock();
    while state.is_full(minutes) || state.waiting.iter().any(|other| minutes < *other) {
        state = CHANGED.wait(state).unwrap();
    }
    let place = state.waiting.iter().position(|other| *other == minutes);
    state.waiting.swap_remove(place.unwrap());
    // Its load shows only in later samples.
    state.idle = 0.0;
    CHANGED.notify_all();
    state.begin(1, came)
}

/// Waits until no other test runs or waits.
pub(crate) fn acquire_exclusive() -> TestSlot {
    let came = Instant::now();
    // This fails if the test has no declaration.
    declaration::minutes();
    let mut state = lock();
    while 0 < state.running + state.waiting.len() {
        state = CHANGED.wait(state).unwrap();
    }
    state.begin(MAX_CONCURRENT, came)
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
        thread::sleep(SAMPLE_INTERVAL);
        let (idle, all) = ticks();
        let mut state = lock();
        state.idle += WEIGHT * ((idle - before.0) / (all - before.1).max(1.0) - state.idle);
        CHANGED.notify_all();
    }
}

/// The calling test's name, taken from its thread.
fn test() -> String {
    thread::current().name().unwrap_or("main").to_owned()
}

fn lock() -> MutexGuard<'static, State> {
    STATE.lock().unwrap()
}

impl State {
    /// Whether a test of this duration has to wait.
    fn is_full(&self, minutes: u32) -> bool {
        let always = if 1 < minutes {
            MIN_CONCURRENT
        } else {
            MIN_CONCURRENT_SHORT
        };
        MAX_CONCURRENT <= self.running || always <= self.running && self.idle < IDLE
    }

    fn begin(&mut self, size: usize, came: Instant) -> TestSlot {
        self.running += size;
        TestSlot {
            size,
            test: test(),
            waited: came.elapsed(),
            began: Instant::now(),
            server_starts: AtomicU64::new(0),
        }
    }
}

impl TestSlot {
    pub(crate) fn add_server_starts(&self, count: u64) {
        self.server_starts.fetch_add(count, Ordering::Relaxed);
    }

    fn report(&self) {
        let (ran, waited) = (self.began.elapsed().as_secs(), self.waited.as_secs());
        let starts = self.server_starts.load(Ordering::Relaxed);
        println!("started {starts} servers and ran {ran} s, after waiting {waited} s");
        let line = format!("{ran:7} {waited:7} {starts:7}  {}\n", self.test);
        let times = OpenOptions::new()
            .create(true)
            .append(true)
            .open(TIMING_LOG);
        times.and_then(|mut it| it.write_all(line.as_bytes())).ok();
    }
}

impl Drop for TestSlot {
    fn drop(&mut self) {
        lock().running -= self.size;
        CHANGED.notify_all();
        self.report();
    }
}
