//! The output of `check --pre`: the problems that would stop `create`.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::Ensemble;
use crate::health::finding::Severity;
use crate::text::Text;
use crate::text::wording::Wording;
use crate::ui::Table;
use crate::ui::TextOptions;
use crate::ui::Tone;
use crate::ui::View;
use crate::ui::format::wrap;
use crate::view::API_VERSION;
use crate::view::check::CheckResult;
use crate::view::check::CheckedView;
use crate::view::check::counts;
use crate::view::check::sections;
use crate::view::check::table;

/// The results of the checks before creating an ensemble.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Preflight", deny_unknown_fields)]
pub(crate) struct PreflightView {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "Preflight"))]
    kind: &'static str,
    /// The ensemble's name.
    pub(crate) name: String,
    /// The ensemble's namespace.
    pub(crate) namespace: String,
    /// True if no check found a problem that would stop `create`.
    pub(crate) ready: bool,
    /// The results. A check with several problems has one entry for each.
    pub(crate) checks: Vec<CheckedView>,
}

/// The result of one check.
pub(crate) struct PreflightCheck {
    id: &'static str,
    result: CheckResult,
    message: Text,
    fix: Option<Text>,
}

impl PreflightCheck {
    pub(crate) fn new(id: &'static str, result: CheckResult, message: impl Into<Text>) -> Self {
        Self {
            id,
            result,
            message: message.into(),
            fix: None,
        }
    }

    pub(crate) fn with_fix(self, fix: impl Into<Text>) -> Self {
        Self {
            fix: fix.into().non_empty(),
            ..self
        }
    }
}

impl PreflightView {
    /// Creates the view of the preflight results.
    pub(crate) fn new(
        ensemble: &Ensemble,
        namespace: &str,
        checks: Vec<PreflightCheck>,
        wording: &Wording,
    ) -> Self {
        let view = |it: PreflightCheck| {
            let fix = it.fix.map(|fix| fix.render(wording));
            CheckedView::before(it.id, it.result, it.message.render(wording), fix)
        };
        let checks: Vec<CheckedView> = checks.into_iter().map(view).collect();
        Self {
            api_version: API_VERSION,
            kind: "Preflight",
            name: ensemble.name.to_string(),
            namespace: namespace.to_owned(),
            ready: !checks.iter().any(|it| it.result == CheckResult::Critical),
            checks,
        }
    }

    /// Returns whether any finding is at least as severe as `severity`.
    pub(crate) fn has(&self, severity: Severity) -> bool {
        let mut found = self.checks.iter().filter_map(|it| it.result.severity());
        found.any(|it| it <= severity)
    }
}

impl View for PreflightView {
    fn table(&self, _: bool) -> Table {
        table(&self.checks)
    }

    fn names(&self) -> Vec<String> {
        self.checks.iter().map(|it| it.id.to_owned()).collect()
    }

    fn text(&self, look: TextOptions) -> String {
        let (tone, verdict) = match self.ready {
            true if self.has(Severity::Warning) => {
                (Tone::Warning, "read the warnings before you run")
            }
            true => (Tone::Good, "nothing was found that would stop"),
            false => (Tone::Bad, "this would stop"),
        };
        let (name, namespace) = (&self.name, &self.namespace);
        let verdict = format!("{verdict} `kubectl zk create {name}` in namespace {namespace}");
        let verdict = tone.paint(
            wrap::prose("", "  ", &verdict, look.width).trim_end(),
            look.color,
        );
        let (sections, counts) = (sections(&self.checks, look), counts(&self.checks));
        format!("{verdict}\n{sections}\n{counts}\n")
    }
}
