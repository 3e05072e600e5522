//! An entry of the registry in `checks`: a rule, and what its findings mean for a change.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::ChangeGoal;
use crate::health::danger::Danger;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;

/// A registered rule, with its meaning for a change.
#[derive(Clone, Copy)]
pub(super) struct Check {
    pub(super) rule: &'static Rule,
    pub(super) cause: Cause,
    pub(super) restart: Restart,
    pub(super) copies: Copies,
    pub(super) preconditions: Option<&'static Preconditions>,
    pub(super) measurement: Option<Measurement>,
}

/// Formats the measured value and the limit. Returns `None` if the value is unknown.
type Measurement = fn(&Observed) -> Option<String>;

/// Whether a change can cause a finding.
#[derive(Clone, Copy)]
pub(super) enum Cause {
    /// Only failures, clients and other tools cause it.
    Outside,
    /// It is a stage or a documented effect of a change, or the verb that could cause it needs
    /// further requests to rule it out, such as a dry run of a pod.
    Planned,
    /// It follows from the settings alone, and does no harm at once. The guard runs the rule with the
    /// wanted settings, and warns.
    Latent,
    /// A setting causes it by allowing less than the data or the clients need. The guard refuses to
    /// lower a setting into one of these dangers.
    Limit(&'static [Danger]),
}

/// Whether a finding makes it harmful to restart a server.
#[derive(Clone, Copy)]
pub(super) enum Restart {
    /// A restart does not make it worse.
    Harmless,
    /// The step has a precondition for it, by which the verb waits, repairs, warns or refuses.
    Checked,
    /// The next pod inherits an external edit whose effect is unknown, so the verb warns.
    Risky,
    /// The function returns the cases that a change would worsen, and omits those that it cures. The
    /// guard refuses for a critical one, and warns of the others.
    Harmful(fn(&Observed, &Change<'_>) -> Vec<Case>),
}

/// What a command is about to do to the servers.
pub(crate) struct Change<'a> {
    pub(crate) goal: &'a ChangeGoal,
    /// The desired state to which the command updates all objects before it restarts a server.
    pub(crate) wanted: Option<&'a Ensemble>,
    /// The serving servers that get a new pod.
    pub(crate) restarted: BTreeSet<ServerId>,
    /// The servers whose copy of the data is deleted.
    pub(crate) erased: BTreeSet<ServerId>,
    pub(crate) adds_servers: bool,
    pub(crate) removes_servers: bool,
}

impl Change<'_> {
    pub(crate) fn starts_pods(&self) -> bool {
        self.adds_servers || !self.restarted.is_empty()
    }

    pub(crate) fn stops_or_erases(&self) -> bool {
        self.removes_servers || !self.restarted.is_empty() || !self.erased.is_empty()
    }

    /// Whether one of these servers restarts from its pod template as that is now.
    pub(super) fn uses_template_of(&self, servers: &[ServerId]) -> bool {
        self.wanted.is_none() && servers.iter().any(|id| self.restarted.contains(id))
    }
}

/// Which copies of the data, such as disks and backups, may be destroyed while a finding lasts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Copies {
    /// The finding casts no doubt on the leader's tree.
    Any,
    /// The copy may be the last good one.
    Keep,
}

pub(super) const fn check(
    rule: &'static Rule,
    cause: Cause,
    restart: Restart,
    copies: Copies,
) -> Check {
    Check {
        rule,
        cause,
        restart,
        copies,
        preconditions: None,
        measurement: None,
    }
}

impl Check {
    pub(super) const fn when(mut self, preconditions: &'static Preconditions) -> Self {
        self.preconditions = Some(preconditions);
        self
    }

    pub(super) const fn measured(mut self, measurement: Measurement) -> Self {
        self.measurement = Some(measurement);
        self
    }
}
