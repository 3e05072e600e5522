//! The tier, area and duration that each live test declares:
//!
//! ```text
//! #[live_test(tier = full, area = tls, minutes = 12)]
//! fn rotates_certificates() {}
//! ```
//!
//! That test is named `MODULE::rotates_certificates::full::tls`, and `hack/live` selects tests by
//! the last two parts. `minutes` is an estimate, which lets the longest tests start first.

use std::cell::Cell;

use crate::harness::failure_log;

const TIERS: &[&str] = &["gate", "full", "soak"];

const AREAS: &[&str] = &[
    "adopt",
    "apply",
    "backup",
    "chaos",
    "clients",
    "create",
    "disks",
    "docs",
    "install",
    "load",
    "monitoring",
    "rbac",
    "releases",
    "rolling",
    "scale",
    "status",
    "third_party",
    "tls",
    "users",
    "znode",
];

thread_local! {
    static MINUTES: Cell<Option<u32>> = const { Cell::new(None) };
}

macro_rules! declare {
    ($name:ident tier = $tier:ident, area = $area:ident, minutes = $minutes:literal) => {
        mod $name {
            mod $tier {
                use crate::harness::declaration;

                const _: () = declaration::validate(stringify!($tier), stringify!($area));

                #[test]
                fn $area() {
                    declaration::run($minutes, super::super::$name);
                }
            }
        }
    };
}
pub(crate) use declare;

/// Fails at compile time, because no command would select a test with a misspelled tier.
pub(crate) const fn validate(tier: &str, area: &str) {
    assert!(contains(TIERS, tier), "the tier must be one of `TIERS`");
    assert!(contains(AREAS, area), "the area must be one of `AREAS`");
}

/// The `==` operator is not available in constant functions.
const fn contains(words: &[&str], word: &str) -> bool {
    match words {
        [] => false,
        [first, rest @ ..] => first.eq_ignore_ascii_case(word) || contains(rest, word),
    }
}

pub(crate) fn run(minutes: u32, test: fn()) {
    failure_log::install_panic_hook();
    MINUTES.set(Some(minutes));
    test();
}

/// Returns the estimated duration of the calling test.
pub(crate) fn minutes() -> u32 {
    MINUTES
        .get()
        .expect("a test that uses the cluster needs #[live_test(tier = …, area = …, minutes = …)]")
}
