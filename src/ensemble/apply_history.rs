//! What `apply` remembers of its runs, and of the changes that people made between them.
//! It holds the limits on how many releases, with their consents, and how many files are kept.

use std::collections::BTreeSet;

use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::intent::name::EnsembleName;

/// The annotation of the intent ConfigMap that holds the [`History`].
pub(crate) const HISTORY: &str = "kubectl-zk/apply-history";

/// The number of releases whose consent is remembered. Helm keeps ten revisions by default.
const MAX_RELEASES: usize = 100;

/// The number of replaced files that are remembered. A cure may take several tries.
const MAX_FILES: usize = 5;

/// Times are in Unix seconds, by the API server's clock.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct History {
    /// The fields of the file that only a new release or an unscheduled run may change.
    pub(crate) held: BTreeSet<String>,
    /// The users that an unfinished run has yet to create or delete, such as `user/app`.
    pub(crate) pending_users: BTreeSet<String>,
    pub(crate) pending_shares: BTreeSet<PendingShare>,
    /// The hashes of the last files that a manual run has replaced, newest first.
    displaced_files: Vec<String>,
    /// The hash of the last file whose update was given up, until it is tried again.
    pub(crate) failed_file: Option<String>,
    /// The last release that began.
    current_release: Option<String>,
    /// The releases that had a consent.
    releases: Vec<Release>,
    /// The servers that did not serve when the last update began.
    pub(crate) down_before: Option<BTreeSet<u8>>,
    /// The update of the recorded file that was given up, and the reason.
    pub(crate) failed_update: Option<(ChangeGoal, String)>,
    /// The revisions of the pod templates with which servers were down when it was given up.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) failed_revisions: BTreeSet<String>,
    /// The sizes that the disks have had, in MiB.
    pub(crate) disk_sizes: BTreeSet<u64>,
    /// The size at which the disks stay although the file asks for less, in MiB.
    pub(crate) kept_disk_size: Option<u64>,
    /// Whether the backup schedule stays although the file has none.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) keeps_backups: bool,
    pub(crate) backups_removed: Option<i64>,
    pub(crate) last_failure: Option<Failure>,
    pub(crate) last_success: Option<i64>,
    /// The hash of the file of the last scheduled run that succeeded. Another is expected every day.
    pub(crate) scheduled_file: Option<String>,
    /// The format of settings that the chart's Job knew in its last successful run, unless that is the first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) chart_format: Option<u32>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Release {
    id: String,
    /// The objects for which the release used its consent.
    consented: BTreeSet<String>,
    is_finished: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct Failure {
    pub(crate) time: i64,
    pub(crate) message: String,
    pub(crate) release: Option<String>,
    pub(crate) was_scheduled: bool,
    /// Whether a later run has succeeded.
    pub(crate) is_resolved: bool,
}

/// A path to whose ACLs an unfinished run may have yet to add a user.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct PendingShare {
    pub(crate) user: String,
    pub(crate) path: String,
    /// Whether the path lacked the user, who then gets the znodes of all its owners.
    pub(crate) is_new: bool,
}

impl History {
    pub(crate) fn current_release(&self) -> Option<&str> {
        self.current_release.as_deref()
    }

    /// Returns all that the consent of a release still covers, once it has finished or been replaced.
    pub(crate) fn spent_consent(&self, id: &str) -> Option<&BTreeSet<String>> {
        let release = self
            .releases
            .iter()
            .find(|it| it.id == id && it.is_finished)?;
        Some(&release.consented)
    }

    pub(crate) fn begin_release(&mut self, id: &str) {
        self.current_release = Some(id.to_owned());
        self.finish_other_releases(id);
    }

    fn finish_other_releases(&mut self, id: &str) {
        for release in &mut self.releases {
            release.is_finished |= release.id != id;
        }
    }

    pub(crate) fn record_displaced(&mut self, file: &str) {
        self.displaced_files.insert(0, file.to_owned());
        self.displaced_files.truncate(MAX_FILES);
    }

    /// Whether a scheduled run of this file is no new commit. Where releases are made, none is.
    pub(crate) fn knows_file(&self, file: &str) -> bool {
        self.current_release.is_some()
            || self
                .scheduled_file
                .iter()
                .chain(&self.displaced_files)
                .any(|it| it == file)
    }

    /// Records that a release has a consent, and adds to the objects for which it has used it.
    pub(crate) fn record_consent(&mut self, id: &str, objects: BTreeSet<String>) {
        let known = self.releases.extract_if(.., |it| it.id == id).next();
        let mut release = known.unwrap_or_else(|| Release {
            id: id.to_owned(),
            ..Release::default()
        });
        release.consented.extend(objects);
        self.releases.push(release);
        self.releases
            .drain(..self.releases.len().saturating_sub(MAX_RELEASES));
    }

    /// Lets a run that repeats no other try this file, even if it has failed before.
    pub(crate) fn try_again(&mut self, file: &str) {
        self.failed_update = None;
        self.failed_revisions.clear();
        self.failed_file.take_if(|it| it == file);
    }

    pub(crate) fn finish_release(&mut self) {
        for release in &mut self.releases {
            release.is_finished |= self.current_release.as_ref() == Some(&release.id);
        }
    }

    pub(crate) fn unresolved_failure(&self) -> Option<&Failure> {
        self.last_failure.as_ref().filter(|it| !it.is_resolved)
    }

    /// Keeps the first failure of a release, because its retries may only report the consequence.
    pub(crate) fn record_failure(&mut self, failure: Failure) {
        if let Some(id) = &failure.release {
            self.finish_other_releases(id);
        }
        let is_retry =
            |first: &Failure| first.release.is_some() && first.release == failure.release;
        if !self.unresolved_failure().is_some_and(is_retry) {
            self.last_failure = Some(failure);
        }
    }

    pub(crate) fn record_success(&mut self, time: i64) {
        self.last_success = Some(time);
        self.failed_update = None;
        if let Some(failure) = &mut self.last_failure {
            failure.is_resolved = true;
        }
    }
}

impl EnsembleName {
    /// The chart's CronJob and ConfigMap.
    pub(crate) fn apply_job(&self) -> String {
        format!("{self}-apply")
    }
}
