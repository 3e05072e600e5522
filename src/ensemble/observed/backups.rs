//! What is known of an ensemble's scheduled backups.

use serde::Deserialize;
use serde::Serialize;

/// The last backup that a schedule made, as its job noted it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastBackup {
    /// When it began, in seconds since 1970.
    pub taken: i64,
    /// The bytes of its file.
    pub size: u64,
    /// That file: a path in the job's pod, or in a bucket.
    pub place: String,
}

/// A schedule of backups, and what came of it. Times are in seconds since 1970.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Backups {
    /// Whether none are made for now.
    pub suspended: bool,
    /// Whether one is being made.
    pub active: bool,
    /// When the last one was due.
    pub due: Option<i64>,
    /// When the last one was finished.
    pub made: Option<i64>,
    /// By when the next one is due at the latest: Kubernetes notes nothing if it cannot create a job.
    pub next: Option<i64>,
}

/// A day, in seconds.
pub(crate) const DAY: i64 = 24 * 60 * 60;

/// How long it can be from one time of a crontab's line to the next, in seconds; none if it is rarer than monthly.
pub(crate) fn longest_pause(schedule: &str) -> Option<i64> {
    let days = match schedule.split_whitespace().collect::<Vec<_>>()[..] {
        ["@hourly" | "@daily" | "@midnight"] | [_, _, "*", "*", "*"] => 1,
        ["@weekly"] | [_, _, "*", "*", _] => 7,
        ["@monthly"] | [_, _, _, "*", _] => 62,
        _ => return None,
    };
    Some(days * DAY)
}
