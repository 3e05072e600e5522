//! An entry of the registry in `checks`: a rule, and what its findings mean for a change.

use crate::ensemble::Observed;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;

/// A registered rule. `Rule` is public, and so cannot have these fields itself.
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
}

/// Whether a finding makes it harmful to restart a server.
#[derive(Clone, Copy)]
pub(super) enum Restart {
    /// A restart does not make it worse.
    Harmless,
    /// It breaks a precondition of the step itself, so the verb waits, repairs it or refuses,
    /// whatever its flags are.
    Checked,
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
