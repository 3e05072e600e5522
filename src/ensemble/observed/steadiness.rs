//! Whether a server stays in its quorum. One observation of it in sync does not show that.
//! It decides how long a canary must stay in sync in the trial of an update's new settings.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::ensemble::ServerId;
use crate::ensemble::observed::Member;
use crate::ensemble::observed::Observed;
use crate::ensemble::observed::probe::Monitor;

/// The shortest trial of new settings.
const MIN_TRIAL: Duration = Duration::from_secs(5);

impl Observed {
    /// Returns the servers with settings that are on trial, or that `apply` is reverting.
    pub(crate) fn canaries(&self) -> BTreeSet<ServerId> {
        let is_tried =
            self.trial_time().is_some() && !self.update_progress().is_some_and(|it| it.has_served);
        let has_failed = |member: &&Member| {
            let revision = member.pod.as_ref().and_then(|it| it.revision.as_ref());
            let failed = self.apply_history().zip(revision);
            self.updating
                && failed.is_some_and(|(history, it)| history.failed_revisions.contains(it))
        };
        let updated = self.updated_members().filter(|_| is_tried);
        updated
            .chain(self.members.values().filter(has_failed))
            .map(|it| it.id)
            .collect()
    }

    /// Returns how long a server must stay in sync with the settings of the unfinished update. Those
    /// of a way back have served before, and no server can stay with a leader whose timing is too short.
    fn trial_time(&self) -> Option<Duration> {
        let before = self.intent_before_update()?;
        let is_tried = !self.is_going_back() && before.short_server_timeout().is_none();
        self.sync_time().filter(|_| is_tried)
    }

    fn sync_time(&self) -> Option<Duration> {
        Some(self.ensemble()?.time_of("syncLimit").max(MIN_TRIAL))
    }

    /// Whether a server serves, and has passed the trial of its settings.
    pub(crate) fn has_served(&self, member: &Member) -> bool {
        member.has_stayed(self.trial_time()) && !self.is_recorded_as_dropped(member)
    }

    /// Like `has_served`, for a forced update, whose settings may be the cure of an unsteady leader.
    pub(crate) fn has_served_briefly(&self, member: &Member) -> bool {
        member.has_stayed(self.trial_time().and(Some(MIN_TRIAL)))
    }

    fn is_recorded_as_dropped(&self, member: &Member) -> bool {
        self.update_progress()
            .is_some_and(|it| it.dropped_out.contains(&member.id))
    }

    /// Whether a server has just had to join again a leader that has led since before its start.
    pub(crate) fn has_rejoined(&self, member: &Member) -> bool {
        let judge = || {
            let led = i64::try_from(self.leader()?.0.monitor()?.uptime? / 1000).ok()?;
            let ran = self.now - member.pod.as_ref()?.running_since?;
            Some(1 < member.joins()? && ran < led && member.time_in_sync()? < self.sync_time()?)
        };
        judge() == Some(true)
    }

    /// Whether a server has failed the trial of the unfinished update's settings.
    pub(crate) fn has_dropped_out(&self, member: &Member) -> bool {
        let is_on_trial = self.trial_time().is_some() && self.canaries().contains(&member.id);
        self.is_recorded_as_dropped(member) || is_on_trial && self.has_rejoined(member)
    }
}

impl Member {
    fn has_stayed(&self, needed: Option<Duration>) -> bool {
        let times = self.time_in_sync().zip(needed);
        self.serves_clients() && times.is_none_or(|(stayed, needed)| needed <= stayed)
    }

    fn monitor(&self) -> Option<&Monitor> {
        self.answer()?.monitor.as_ref()
    }

    pub(crate) fn time_in_sync(&self) -> Option<Duration> {
        self.monitor()?.time_in_sync
    }

    /// Returns how often it has joined a quorum since it started.
    pub(crate) fn joins(&self) -> Option<u64> {
        self.monitor()?.joins
    }
}
