//! Logs test failures to a file, which can be read while other tests still run. `hack/live` prints
//! it last.

use std::fs::OpenOptions;
use std::io::Write as _;
use std::panic;
use std::sync::Once;
use std::thread;

const FILE: &str = concat!(env!("CARGO_TARGET_TMPDIR"), "/live-failures");

/// How many characters of a long message are kept at each end: the first say where, the last often why.
const KEPT_AT_EACH_END: usize = 700;

/// Installs a panic hook that logs every failure.
pub(crate) fn install_panic_hook() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        let usual = panic::take_hook();
        panic::set_hook(Box::new(move |failure| {
            note(&failure.to_string());
            usual(failure);
        }));
    });
}

/// Marks a failure in its scope as lost, torn or duplicated data. `hack/retry` never runs a test again after that.
#[must_use = "it marks failures only until it is dropped"]
pub(crate) struct DataCheck;

impl Drop for DataCheck {
    fn drop(&mut self) {
        if thread::panicking() {
            println!("DATA LOSS: a check of the data failed");
        }
    }
}

fn note(why: &str) {
    let mut why: Vec<char> = why.chars().collect();
    if 2 * KEPT_AT_EACH_END < why.len() {
        why.splice(KEPT_AT_EACH_END..why.len() - KEPT_AT_EACH_END, ['…']);
    }
    let (test, why) = (thread::current(), String::from_iter(why));
    let line = format!("{} {why}\n", test.name().unwrap_or("a thread"));
    let file = OpenOptions::new().create(true).append(true).open(FILE);
    file.and_then(|mut file| file.write_all(line.as_bytes()))
        .ok();
}
