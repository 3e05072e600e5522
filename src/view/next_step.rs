//! Renders the root cause of an incident and the next step: the `cause:`, `next:` and `otherwise:`
//! lines of `status` and `check`, and their JSON fields.

use schemars::JsonSchema;
use serde::Serialize;

use crate::health::finding::Finding;
use crate::plan::incident::next_step::Action;
use crate::plan::incident::next_step::NextStep;
use crate::text::wording::Wording;
use crate::ui::TextOptions;
use crate::ui::format::wrap;
use crate::view::log_json_and_excerpts::finding_details;

/// The root cause of an incident, and what to do about it.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[schemars(rename = "NextStep", deny_unknown_fields)]
pub(super) struct NextStepView {
    /// The root cause.
    cause: String,
    /// The step to take now.
    next: ActionView,
    /// The step to take if the condition of the first does not hold.
    otherwise: Option<ActionView>,
    #[serde(skip)]
    pub(super) is_confirmed: bool,
    /// The severity of the finding that the text shows only as the cause.
    #[serde(skip)]
    severity: Option<&'static str>,
    /// The log excerpt of that finding.
    #[serde(skip)]
    pub(super) log: Vec<String>,
}

/// Something to do.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[schemars(rename = "Action", deny_unknown_fields)]
struct ActionView {
    /// What it does, and any condition that only a person can know.
    description: String,
    /// One line for a shell; null if no command of the user can help.
    command: Option<String>,
}

impl NextStepView {
    pub(super) fn new(step: &NextStep, findings: &[Finding], wording: &Wording) -> Self {
        let repeated = findings.iter().find(|it| it.what == step.cause);
        let view = |it: &Action| ActionView {
            description: it.description.render(wording),
            command: it.command.as_ref().map(|it| it.render(wording)),
        };
        Self {
            cause: step.cause.render(wording),
            next: view(&step.action),
            otherwise: step.alternative.as_ref().map(view),
            is_confirmed: step.is_confirmed,
            severity: repeated.map(|it| it.severity.as_str()),
            log: Vec::new(),
        }
    }

    pub(super) fn lines(&self, look: TextOptions) -> String {
        let prose = |label: &str, text: &str| {
            wrap::prose(label, &" ".repeat(label.len()), text, look.width)
        };
        let action = |label: &str, it: &ActionView| {
            prose(label, &it.description) + &finding_details("  ", it.command.as_deref(), &[], look)
        };
        let other = self.otherwise.as_ref().map(|it| action("otherwise: ", it));
        let severity = self
            .severity
            .map(|it| format!("{it}: "))
            .unwrap_or_default();
        prose("cause: ", &(severity + &self.cause))
            + &finding_details("  ", None, &self.log, look)
            + &action("next: ", &self.next)
            + &other.unwrap_or_default()
    }
}
