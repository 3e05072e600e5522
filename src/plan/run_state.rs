//! The state that a command keeps between observations, and the check that an observation is
//! complete enough to plan from.

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::ServerId;
use crate::ensemble::Size;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::quorum::Unverified;
use crate::plan::refusal::Refusal;
use crate::plan::step::Step;

/// The in-memory state of one run of a command. It is not persisted, so the next run rebuilds it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Run {
    /// Whether the run has performed any step.
    pub(crate) acted: bool,
    /// Whether the run has changed the member list.
    pub(crate) changed: bool,
    /// Whether the run has written its goal to the intent.
    pub(crate) intended: bool,
    /// Whether the run has marked templates for a restart, or resumed another run's restart.
    pub(crate) marked: bool,
    /// Whether the run has applied objects.
    pub(crate) applied: bool,
    /// The servers whose StatefulSets the run has given a new template.
    pub(crate) new_templates: BTreeSet<ServerId>,
    /// Whether the run has observed an unfinished update.
    pub(crate) saw_update: bool,
    /// Whether the run has expanded disks.
    pub(crate) grown: bool,
    /// The server whose disk the run has deleted.
    pub(crate) emptied: Option<ServerId>,
    /// Every `(voters, observers)` goal observed in the intent.
    pub(crate) found: BTreeSet<(Size, u8)>,
    /// The last observed version of the committed member list.
    pub(crate) version: Option<u64>,
    /// The elapsed seconds at which `version` was first observed under this run's goal.
    pub(crate) since: i64,
    /// The time since the run started, in seconds.
    pub(crate) elapsed: i64,
    /// The elapsed seconds since which no leader has been observed, or `None` if there is one.
    pub(crate) leaderless: Option<i64>,
    /// The member list version under which the run committed a write.
    pub(crate) barrier: Option<u64>,
}

impl Run {
    /// Records an observation made `elapsed` seconds into the run.
    pub(crate) fn look(&mut self, seen: &Observed, elapsed: i64) {
        let version = seen
            .leader()
            .and_then(|(_, answer)| answer.config.as_ref()?.version);
        if version.is_some() && version != self.version {
            (self.version, self.since) = (version, elapsed);
        }
        self.elapsed = elapsed;
        self.saw_update |= seen.updating;
        self.leaderless = if seen.leaders().is_empty() {
            self.leaderless.or(Some(elapsed))
        } else {
            None
        };
        let goal = seen.ensemble().map(|it| (it.replicas, it.observers));
        self.found.extend(goal);
    }

    /// Records a completed step.
    pub(crate) fn did(&mut self, step: &Step) {
        self.acted = true;
        match step {
            // Restart the timer, so that another run's in-flight step lands before any server is
            // stopped.
            Step::Intend { .. } => (self.intended, self.version) = (true, None),
            Step::Reconfigure { .. } | Step::Restate { .. } => self.changed = true,
            Step::Barrier { .. } => self.barrier = self.version,
            Step::Mark { .. } | Step::Restart { .. } => self.marked = true,
            Step::WriteIntent { .. } => self.intended = true,
            Step::Apply { servers, .. } => {
                self.applied = true;
                self.new_templates.extend(servers);
            }
            Step::Start { .. } => self.applied = true,
            Step::Grow { .. } => self.grown = true,
            Step::Empty { server, .. } => self.emptied = Some(*server),
            _ => {}
        }
    }

    /// Returns the seconds without a leader, counted from the first observation that showed none.
    pub(crate) fn leaderless(&self) -> i64 {
        self.leaderless.map_or(0, |since| self.elapsed - since)
    }

    /// Returns the seconds for which the committed member list has been unchanged under this run's
    /// goal.
    pub(crate) fn steady(&self) -> i64 {
        self.elapsed - self.since
    }
}

/// Returns a refusal if permissions are missing, objects were relabelled, the intent cannot be read,
/// or a second leader did not answer. Listing events is optional, because they
/// only explain failures.
pub(crate) fn observation_refusal(seen: &Observed) -> Option<Refusal> {
    let needed = seen
        .missing_rights
        .iter()
        .filter(|right| !right.is("list", "events"));
    let missing: Vec<Permission> = needed.cloned().collect();
    match &seen.intent {
        _ if !missing.is_empty() => Some(Refusal::Unseen(missing)),
        _ if !seen.relabelled.is_empty() => Some(Refusal::Relabelled(seen.relabelled.len())),
        Intent::Known(_) => seen
            .unasked_rivals()
            .map(|it| Refusal::NoQuorum(Unverified::Unasked(it))),
        Intent::Absent => Some(Refusal::Unreadable("there is none".to_owned())),
        Intent::Unreadable(why) => Some(Refusal::Unreadable(why.clone())),
    }
}
