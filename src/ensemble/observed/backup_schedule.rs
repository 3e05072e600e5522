//! The observed state of an ensemble's scheduled backups.
//! It also holds the image of this release, and estimates the longest interval of a cron schedule.

use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::EnsembleName;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;

/// The last scheduled backup, as recorded by its job.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LastBackup {
    /// The start time, in Unix seconds.
    pub(crate) taken: i64,
    /// The file size in bytes.
    pub(crate) size: u64,
    /// The file's location in the job's pod or in a bucket.
    pub(crate) place: String,
}

/// The status of a backup schedule. Times are in Unix seconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Backups {
    /// Whether the schedule is suspended.
    pub(crate) suspended: bool,
    /// Whether a backup is running.
    pub(crate) active: bool,
    /// The time at which the last backup was due.
    pub(crate) due: Option<i64>,
    /// The time at which the last backup completed.
    pub(crate) made: Option<i64>,
    /// The latest time at which the next backup is due. Kubernetes records nothing if it cannot
    /// create a job.
    pub(crate) next: Option<i64>,
}

/// Whether the jobs of a schedule may read the Secrets that they need.
#[derive(Clone, Debug, Default)]
pub(crate) struct ScheduleAccess {
    /// The arguments of `backup NAME` that create the schedule again, if they are known.
    pub(crate) flags: Option<Vec<String>>,
    /// The Secrets that the jobs need, but may not read.
    pub(crate) denied: Vec<String>,
    /// Whether their image may be too old for the settings.
    pub(crate) is_outdated: bool,
    /// The reason why `denied` may be incomplete.
    pub(crate) unknown: Option<String>,
}

impl ScheduleAccess {
    pub(crate) fn problem(&self) -> Option<String> {
        if self.is_outdated {
            return Some(
                "the image of the scheduled backups is from an earlier plugin, which \
                 cannot back up an ensemble with these settings"
                    .to_owned(),
            );
        }
        let names = self.denied.join(", ");
        (!names.is_empty()).then(|| {
            format!("scheduled backups fail until their Role allows reading these Secrets: {names}")
        })
    }

    /// Returns the command that renews the schedule's objects and keeps all of its flags, except for an
    /// outdated image.
    pub(crate) fn command(&self, name: &EnsembleName) -> Option<Suggestion> {
        let is_kept = |flag: &&String| !(self.is_outdated && flag.starts_with("--image="));
        let command = command!("kubectl zk backup {}", name)
            .args(self.flags.as_ref()?.iter().filter(is_kept));
        Some(command.flag(
            "--image",
            self.is_outdated.then_some(RELEASE_IMAGE.unwrap_or("IMAGE")),
        ))
    }
}

/// The image of this release. `hack/release-build` sets it, so a build from source has none.
pub(crate) const RELEASE_IMAGE: Option<&str> = option_env!("KUBECTL_ZK_RELEASE_IMAGE");

/// A day, in seconds.
pub(crate) const DAY: i64 = 24 * 60 * 60;

/// Returns an upper bound on the seconds between two runs of a cron schedule, or `None` if it runs
/// less often than monthly.
pub(crate) fn max_schedule_interval(schedule: &str) -> Option<i64> {
    let days = match schedule.split_whitespace().collect::<Vec<_>>()[..] {
        ["@hourly" | "@daily" | "@midnight"] | [_, _, "*", "*", "*"] => 1,
        ["@weekly"] | [_, _, "*", "*", _] => 7,
        ["@monthly"] | [_, _, _, "*", _] => 62,
        _ => return None,
    };
    Some(days * DAY)
}
