//! `check`: every rule and what it says. Must not know how that was found out.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::health::checks::servers::SERVER_DOWN;
use crate::health::finding::Finding;
use crate::health::finding::Severity;
use crate::health::review::Outcome;
use crate::health::review::Reviewed;
use crate::health::verdict::Summary;
use crate::health::verdict::Verdict;
use crate::ui::Cell;
use crate::ui::Look;
use crate::ui::Table;
use crate::ui::Tone;
use crate::ui::View;
use crate::ui::format::wrap;
use crate::view::API_VERSION;
use crate::view::backup::LastBackupView;
use crate::view::log::LastWords;
use crate::view::log::below;

/// What was checked.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Check", deny_unknown_fields)]
pub(crate) struct CheckView {
    /// The version of this shape.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The name of this shape.
    #[schemars(extend("const" = "Check"))]
    kind: &'static str,
    /// The ensemble.
    pub name: String,
    /// Its namespace.
    pub namespace: String,
    /// `healthy`, `degraded`, `no quorum` or `unknown`, as `status` has it.
    #[schemars(with = "Verdict")]
    pub verdict: &'static str,
    /// The verdict with its arithmetic.
    pub summary: String,
    /// The last scheduled backup, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_backup: Option<LastBackupView>,
    /// What was looked at; once for each finding.
    pub checks: Vec<CheckedView>,
}

/// How something is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum CheckResult {
    /// As it should be.
    Ok,
    /// Data or service is at risk now.
    Critical,
    /// The next failure would hurt, or something is not as it should be.
    Warning,
    /// Good to know.
    Info,
    /// Nothing was found, but not everything could be seen.
    Unknown,
    /// It does not apply to this ensemble.
    Skipped,
}

/// One thing that was looked at.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Checked", deny_unknown_fields)]
pub struct CheckedView {
    /// What it belongs to: `Members`.
    pub group: &'static str,
    /// The rule: `server-down`.
    pub id: &'static str,
    /// How it is.
    pub result: CheckResult,
    /// The servers that it is about.
    #[schemars(with = "Vec<ServerId>")]
    pub servers: Vec<u8>,
    /// What is so, what is wrong, or why that is not known.
    pub message: String,
    /// What to type to fix it, or to see more.
    pub fix: Option<String>,
    /// Where it is documented.
    pub documentation: String,
    /// What the server warned of last, for people.
    #[serde(skip)]
    log: Vec<String>,
}

impl CheckView {
    /// The view of what every rule says.
    pub(crate) fn new(seen: &Observed, summary: &Summary, reviewed: &[Reviewed]) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "Check",
            name: seen.name.to_string(),
            namespace: seen.namespace.clone(),
            verdict: summary.verdict.as_str(),
            summary: summary.line(),
            last_backup: LastBackupView::of(seen),
            checks: reviewed.iter().flat_map(CheckedView::all).collect(),
        }
    }

    /// With what servers that do not serve warned of last, for people.
    #[must_use]
    pub(crate) fn with_log(mut self, words: &LastWords) -> Self {
        let down = self.checks.iter_mut().filter(|it| it.id == SERVER_DOWN.id);
        down.for_each(|it| it.log = words.of(&it.servers));
        self
    }
}

/// `52 ok, 1 warning`
pub(crate) fn counts(checks: &[CheckedView]) -> String {
    let count = |result| checks.iter().filter(|it| it.result == result).count();
    let counts = CheckResult::ALL.map(|result| (count(result), result.as_str()));
    let some = counts.into_iter().filter(|(count, _)| 0 < *count);
    let some: Vec<String> = some
        .map(|(count, word)| format!("{count} {word}"))
        .collect();
    some.join(", ")
}

/// A line for each thing that was looked at, below the heading of its group.
pub(crate) fn sections(checks: &[CheckedView], look: Look) -> String {
    let (mut text, mut last) = (String::new(), "");
    for it in checks {
        if it.group != last {
            last = it.group;
            text.extend(["\n", last, "\n"]);
        }
        text += &it.lines(look);
    }
    text
}

/// A row for each thing that was looked at.
pub(crate) fn table(checks: &[CheckedView]) -> Table {
    let mut table = Table::new(["group", "id", "result", "message"]);
    for it in checks {
        let cells = [it.group, it.id, it.result.as_str(), &it.message];
        table.row(cells.map(Cell::new));
    }
    table
}

impl CheckResult {
    /// How severe it is, if it is a finding.
    pub(crate) fn severity(self) -> Option<Severity> {
        match self {
            Self::Critical => Some(Severity::Critical),
            Self::Warning => Some(Severity::Warning),
            Self::Info => Some(Severity::Info),
            Self::Ok | Self::Unknown | Self::Skipped => None,
        }
    }

    const ALL: [Self; 6] = [
        Self::Ok,
        Self::Critical,
        Self::Warning,
        Self::Info,
        Self::Unknown,
        Self::Skipped,
    ];

    fn as_str(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Critical => "critical",
            Self::Warning => "warning",
            Self::Info => "info",
            Self::Unknown => "unknown",
            Self::Skipped => "skipped",
        }
    }

    fn tone(self) -> Tone {
        match self {
            Self::Ok => Tone::Good,
            Self::Critical => Tone::Bad,
            Self::Warning | Self::Unknown => Tone::Warning,
            Self::Info | Self::Skipped => Tone::Plain,
        }
    }
}

impl From<Severity> for CheckResult {
    fn from(severity: Severity) -> Self {
        match severity {
            Severity::Critical => Self::Critical,
            Severity::Warning => Self::Warning,
            Severity::Info => Self::Info,
        }
    }
}

impl CheckedView {
    /// Something that was looked at before a `create`.
    pub fn before(
        id: &'static str,
        result: CheckResult,
        message: String,
        fix: Option<String>,
    ) -> Self {
        Self {
            group: "Before create",
            id,
            result,
            servers: Vec::new(),
            message,
            fix,
            documentation: "docs/commands/check.md#before-create".to_owned(),
            log: Vec::new(),
        }
    }

    fn all(reviewed: &Reviewed) -> Vec<Self> {
        let fine = reviewed.rule.fine;
        match &reviewed.outcome {
            Outcome::Found(findings) => findings
                .iter()
                .map(|it| Self::found(reviewed, it))
                .collect(),
            Outcome::Fine => vec![Self::new(reviewed, CheckResult::Ok, fine.to_owned())],
            Outcome::Unknown(why) => {
                vec![Self::new(
                    reviewed,
                    CheckResult::Unknown,
                    format!("{fine}: {why}"),
                )]
            }
            Outcome::Skipped(why) => {
                vec![Self::new(
                    reviewed,
                    CheckResult::Skipped,
                    format!("{fine}: {why}"),
                )]
            }
        }
    }

    fn new(reviewed: &Reviewed, result: CheckResult, message: String) -> Self {
        Self {
            group: reviewed.group,
            id: reviewed.rule.id,
            result,
            servers: Vec::new(),
            message,
            fix: None,
            documentation: reviewed.rule.anchor(),
            log: Vec::new(),
        }
    }

    fn found(reviewed: &Reviewed, finding: &Finding) -> Self {
        Self {
            servers: finding.servers.iter().map(|id| id.get()).collect(),
            fix: finding.fix.clone(),
            ..Self::new(reviewed, finding.severity.into(), finding.what.clone())
        }
    }

    /// `  warning   …`, and below it what to type.
    fn lines(&self, look: Look) -> String {
        let result = format!("{:<8}", self.result.as_str());
        let result = self.result.tone().paint(&result, look.color);
        let indent = " ".repeat(12);
        let message = wrap::prose(&indent, &indent, &self.message, look.width);
        let below = below(&indent, self.fix.as_deref(), &self.log, look.width);
        format!("  {result}  {}{below}", &message[indent.len()..])
    }
}

impl View for CheckView {
    fn table(&self, _: bool) -> Table {
        table(&self.checks)
    }

    fn names(&self) -> Vec<String> {
        self.checks.iter().map(|it| it.id.to_owned()).collect()
    }

    /// The verdict, a line for each thing that was looked at below the heading of its group, and how many there are of each
    /// kind.
    fn text(&self, look: Look) -> String {
        let (sections, counts) = (sections(&self.checks, look), counts(&self.checks));
        let line = |text: &str| wrap::prose("", "  ", text, look.width);
        let backup = self.last_backup.as_ref().map(|it| line(&it.line()));
        let (verdict, backup) = (line(&self.summary), backup.unwrap_or_default());
        format!("{verdict}{backup}{sections}\n{counts}\n")
    }
}
