//! The output of mutating verbs and their `--dry-run`: the planned or performed steps, with the
//! names of their actions in JSON and the table's columns.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::declaration::Change;
use crate::plan::adopt_step::AdoptStep;
use crate::plan::certificates::CertificateStep;
use crate::plan::certificates::ClientStep;
use crate::plan::restore::step::RestoreStep;
use crate::plan::step::Step;
use crate::plan::step::with_deleted_objects;
use crate::ui::Cell;
use crate::ui::Table;
use crate::ui::TextOptions;
use crate::ui::View;
use crate::ui::terminal::escape;
use crate::view::API_VERSION;

/// The steps of one command.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Steps", deny_unknown_fields)]
pub(crate) struct StepsView {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "Steps"))]
    kind: &'static str,
    /// The ensemble's name.
    pub(crate) name: String,
    /// The ensemble's namespace.
    pub(crate) namespace: String,
    /// Whether the steps were only planned.
    pub(crate) dry_run: bool,
    /// The steps, in order.
    pub(crate) steps: Vec<StepView>,
    /// Why the command failed after these steps, if it did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) error: Option<String>,
}

/// One step.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[schemars(rename = "Step", deny_unknown_fields)]
pub(crate) struct StepView {
    #[serde(flatten)]
    action: Action,
    /// A human-readable description of the step.
    what: String,
    /// The objects that the step deletes, in the format of `-o name`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    deletes: Vec<String>,
}

/// What a step does.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(untagged)]
enum Action {
    Change(Step),
    Restore(RestoreStep),
    Certificate(CertificateStep),
    Client(ClientStep),
    Adopt(AdoptStep),
    Apply(ApplyStep),
}

/// A step of `apply`.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(tag = "action", rename_all = "camelCase")]
#[schemars(inline)]
enum ApplyStep {
    /// Make one part of the ensemble match its file.
    Configure {
        /// `create`, `update`, `renew` or `delete`.
        change: &'static str,
        /// What is changed, such as `ensemble/zk` or `user/app`.
        subject: String,
    },
}

impl From<Change> for StepView {
    fn from(change: Change) -> Self {
        Self {
            what: change.to_string(),
            deletes: Vec::new(),
            action: Action::Apply(ApplyStep::Configure {
                change: change.action.as_str(),
                subject: change.subject,
            }),
        }
    }
}

impl From<CertificateStep> for StepView {
    fn from(step: CertificateStep) -> Self {
        Self {
            what: step.to_string(),
            deletes: Vec::new(),
            action: Action::Certificate(step),
        }
    }
}

impl From<ClientStep> for StepView {
    fn from(step: ClientStep) -> Self {
        Self {
            what: step.to_string(),
            deletes: Vec::new(),
            action: Action::Client(step),
        }
    }
}

impl From<AdoptStep> for StepView {
    fn from(step: AdoptStep) -> Self {
        Self {
            what: step.to_string(),
            deletes: Vec::new(),
            action: Action::Adopt(step),
        }
    }
}

impl From<Step> for StepView {
    fn from(step: Step) -> Self {
        Self {
            what: step.to_string(),
            deletes: Vec::new(),
            action: Action::Change(step),
        }
    }
}

impl From<RestoreStep> for StepView {
    fn from(step: RestoreStep) -> Self {
        Self {
            what: step.to_string(),
            deletes: Vec::new(),
            action: Action::Restore(step),
        }
    }
}

impl StepView {
    pub(crate) fn deleting(step: impl Into<Self>, deletes: Vec<String>) -> Self {
        Self {
            deletes,
            ..step.into()
        }
    }
}

impl StepsView {
    pub(crate) fn new(seen: &Observed, steps: Vec<Step>, dry_run: bool) -> Self {
        let view = |step: Step| StepView::deleting(step.clone(), step.deleted_objects(seen));
        let steps: Vec<StepView> = steps.into_iter().map(view).collect();
        Self {
            dry_run,
            ..Self::done(&seen.name, &seen.namespace, steps, None)
        }
    }

    /// Creates the view of the performed steps and the error that followed them, if any.
    pub(crate) fn done(
        name: &EnsembleName,
        namespace: &str,
        steps: Vec<impl Into<StepView>>,
        error: Option<String>,
    ) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "Steps",
            name: name.to_string(),
            namespace: namespace.to_owned(),
            dry_run: false,
            steps: steps.into_iter().map(Into::into).collect(),
            error,
        }
    }
}

impl View for StepsView {
    fn table(&self, _: bool) -> Table {
        let mut table = Table::new(["step", "does"].to_vec());
        for (number, step) in (1..).zip(&self.steps) {
            table.row(vec![Cell::new(number.to_string()), Cell::new(&step.what)]);
        }
        table
    }

    fn names(&self) -> Vec<String> {
        vec![format!("ensemble/{}", self.name)]
    }

    fn text(&self, _: TextOptions) -> String {
        let lines = self
            .steps
            .iter()
            .map(|step| escape::line(&with_deleted_objects(&step.what, &step.deletes)) + "\n");
        lines.collect()
    }
}
