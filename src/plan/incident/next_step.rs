//! The advice for an incident: its root cause, and the one step to take now. Holds the list of
//! findings whose commands must wait for their own step.

use std::collections::BTreeSet;

use crate::ensemble::ServerId;
use crate::health::finding::Finding;
use crate::text::Text;
use crate::text::text;

/// The findings whose commands work only in the right order, so that each waits for its own step.
const ORDERED: [&str; 8] = [
    "server-down",
    "member-without-pod",
    "not-a-member",
    "disk-going",
    "lost-disks",
    "unfinished-scale",
    "unfinished-update",
    "change-left",
];

/// Something that the user does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Action {
    /// What it does, and any condition that only a person can know.
    pub(crate) description: Text,
    /// One line for a shell. A request to the cluster's administrator may have none.
    pub(crate) command: Option<Text>,
}

/// The root cause of an incident, and what to do about it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[must_use]
pub(crate) struct NextStep {
    pub(crate) cause: Text,
    pub(crate) action: Action,
    /// What to do if the condition of `action` does not hold.
    pub(crate) alternative: Option<Action>,
    /// The ids of the findings that follow from the cause.
    symptoms: Vec<&'static str>,
    /// The servers that have those symptoms, or all if this is empty.
    servers: BTreeSet<ServerId>,
    /// Whether the cause says all that those findings say.
    is_summary: bool,
    /// Whether the cause is known, so that the logs and the commands of symptoms would only distract.
    pub(crate) is_confirmed: bool,
}

impl Action {
    pub(crate) fn new(description: impl Into<Text>, command: impl Into<Text>) -> Self {
        Self {
            description: description.into(),
            command: command.into().non_empty(),
        }
    }
}

impl NextStep {
    pub(crate) fn new(cause: impl Into<Text>, action: impl Into<Text>) -> Self {
        Self {
            cause: cause.into(),
            action: Action::new(action, Text::default()),
            alternative: None,
            symptoms: Vec::new(),
            servers: BTreeSet::new(),
            is_summary: false,
            is_confirmed: true,
        }
    }

    /// Adds a command, which runs only if those before it succeed.
    pub(crate) fn command(mut self, command: impl Into<Text>) -> Self {
        let commands = self
            .action
            .command
            .into_iter()
            .chain(command.into().non_empty());
        self.action.command = commands.reduce(|first, second| text!("{} && {}", first, second));
        self
    }

    pub(crate) fn otherwise(
        mut self,
        description: impl Into<Text>,
        command: impl Into<Text>,
    ) -> Self {
        self.alternative = Some(Action::new(description, command));
        self
    }

    /// Makes the present action the alternative to this one.
    pub(crate) fn preceded_by(mut self, action: Action) -> Self {
        self.alternative = Some(std::mem::replace(&mut self.action, action));
        self
    }

    /// Adds an alternative that only another person can take.
    pub(crate) fn otherwise_ask(self, request: impl Into<Text>) -> Self {
        self.otherwise(request, Text::default())
    }

    pub(crate) fn explains(mut self, findings: &[&'static str]) -> Self {
        self.symptoms.extend(findings);
        self
    }

    pub(crate) fn summarizes(mut self, findings: &[&'static str]) -> Self {
        self.is_summary = true;
        self.explains(findings)
    }

    pub(crate) fn unconfirmed(mut self) -> Self {
        self.is_confirmed = false;
        self
    }

    pub(crate) fn about(mut self, servers: impl IntoIterator<Item = ServerId>) -> Self {
        self.servers.extend(servers);
        self
    }

    /// Whether the finding adds nothing to the cause.
    pub(crate) fn repeats(&self, finding: &Finding) -> bool {
        self.cause.unscoped().contains(&finding.what.unscoped())
            || self.is_summary && self.has_symptom(finding)
    }

    /// Whether the step takes the place of the finding's own command.
    pub(crate) fn is_cause_of(&self, finding: &Finding) -> bool {
        self.has_symptom(finding)
            || self.is_confirmed && ORDERED.contains(&finding.id)
            || finding.fix.is_some() && finding.fix == self.action.command
    }

    fn has_symptom(&self, finding: &Finding) -> bool {
        let is_affected = |id| self.servers.is_empty() || self.servers.contains(id);
        self.symptoms.contains(&finding.id) && finding.servers.iter().all(is_affected)
    }

    /// Returns the step as the hints of an error.
    pub(crate) fn hints(&self) -> Vec<Text> {
        let line = |label: &str, action: &Action| match &action.command {
            Some(command) => text!("{label}: {}: {}", action.description, command),
            None => text!("{label}: {}", action.description),
        };
        let mut hints = vec![text!("cause: {}", self.cause), line("next", &self.action)];
        hints.extend(self.alternative.iter().map(|it| line("otherwise", it)));
        hints
    }
}
