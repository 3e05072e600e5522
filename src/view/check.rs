//! The output of `check`: the result of every rule.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::health::checks::measurement;
use crate::health::checks::servers::SERVER_DOWN;
use crate::health::failure_domains::summary_line;
use crate::health::finding::Finding;
use crate::health::finding::Severity;
use crate::health::rule_outcomes::Outcome;
use crate::health::rule_outcomes::Reviewed;
use crate::health::verdict::Summary;
use crate::health::verdict::Verdict;
use crate::ui::Cell;
use crate::ui::Table;
use crate::ui::TextOptions;
use crate::ui::Tone;
use crate::ui::View;
use crate::ui::format::wrap;
use crate::view::API_VERSION;
use crate::view::backup_summary::LastBackupView;
use crate::view::log_json_and_excerpts::RecentWarnings;
use crate::view::log_json_and_excerpts::finding_details;

/// The results of checking an ensemble.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Check", deny_unknown_fields)]
pub(crate) struct CheckView {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "Check"))]
    kind: &'static str,
    /// The ensemble's name.
    pub name: String,
    /// The ensemble's namespace.
    pub namespace: String,
    /// `healthy`, `degraded`, `no quorum` or `unknown`, as in `status`.
    #[schemars(with = "Verdict")]
    pub verdict: &'static str,
    /// A one-line summary of the verdict and the quorum.
    pub summary: String,
    /// The last scheduled backup, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_backup: Option<LastBackupView>,
    /// The results. A rule with several findings has one entry for each.
    pub checks: Vec<CheckedView>,
}

/// The result of one check.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Checked", deny_unknown_fields)]
pub struct CheckedView {
    /// The rule's group, such as `Members`.
    pub group: &'static str,
    /// The rule's id, such as `server-down`.
    pub id: &'static str,
    /// The outcome of the check.
    pub result: CheckResult,
    /// The affected servers.
    #[schemars(with = "Vec<ServerId>")]
    pub servers: Vec<u8>,
    /// The verified condition, the problem, or the reason why the check has no result.
    pub message: String,
    /// The command that fixes or diagnoses the problem, or the edit of the ensemble's file.
    pub fix: Option<String>,
    /// The location of the rule's documentation.
    pub documentation: String,
    /// The server's latest log warnings. Text output only.
    #[serde(skip)]
    log: Vec<String>,
    /// The measured value and limit of a threshold rule that passed. Text output only.
    #[serde(skip)]
    measurement: Option<String>,
}

impl CheckView {
    pub(crate) fn new(seen: &Observed, summary: &Summary, reviewed: &[Reviewed]) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "Check",
            name: seen.name.to_string(),
            namespace: seen.namespace.clone(),
            verdict: summary.verdict.as_str(),
            summary: summary_line(summary, seen),
            last_backup: LastBackupView::of(seen),
            checks: reviewed
                .iter()
                .flat_map(|it| CheckedView::all(it, seen))
                .collect(),
        }
    }

    /// Attaches the servers' latest log warnings to the `server-down` results.
    #[must_use]
    pub(crate) fn with_log(mut self, words: &RecentWarnings) -> Self {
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

/// Renders the checks under their group headings.
pub(crate) fn sections(checks: &[CheckedView], look: TextOptions) -> String {
    groups(checks).map(|it| section(it, look)).collect()
}

fn groups(checks: &[CheckedView]) -> impl Iterator<Item = &[CheckedView]> {
    checks.chunk_by(|one, next| one.group == next.group)
}

fn section(group: &[CheckedView], look: TextOptions) -> String {
    let lines: String = group.iter().map(|it| it.lines(look)).collect();
    format!("\n{}\n{lines}", group[0].group)
}

/// Renders one line for each group that is entirely ok or skipped, then the other groups in full.
/// Returns `None` if no group can be folded.
fn folded(checks: &[CheckedView], look: TextOptions) -> Option<String> {
    let passed = |it: &CheckedView| matches!(it.result, CheckResult::Ok | CheckResult::Skipped);
    let (quiet, others): (Vec<_>, Vec<_>) = groups(checks).partition(|it| it.iter().all(passed));
    let width = quiet.iter().map(|it| it[0].group.len()).max()?;
    let lines = quiet.iter().map(|group| {
        let any_ok = group.iter().any(|it| it.result == CheckResult::Ok);
        let tone = if any_ok { Tone::Good } else { Tone::Plain };
        let counts = counts(group);
        format!(
            "{:<width$}   {}\n",
            group[0].group,
            tone.paint(&counts, look.color)
        )
    });
    let sections = others.iter().map(|it| section(it, look));
    Some(format!("\n{}", lines.chain(sections).collect::<String>()))
}

/// Builds a table with one row per check.
pub(crate) fn table(checks: &[CheckedView]) -> Table {
    let mut table = Table::new(["group", "id", "result", "message"]);
    for it in checks {
        let cells = [it.group, it.id, it.result.as_str(), &it.message];
        table.row(cells.map(Cell::new));
    }
    table
}

impl CheckedView {
    /// Creates the result of a preflight check for `create`.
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
            measurement: None,
        }
    }

    fn all(reviewed: &Reviewed, seen: &Observed) -> Vec<Self> {
        let fine = reviewed.rule.fine;
        match &reviewed.outcome {
            Outcome::Found(findings) => findings
                .iter()
                .map(|it| Self::found(reviewed, it))
                .collect(),
            Outcome::Fine => vec![Self {
                measurement: measurement(reviewed.rule, seen),
                ..Self::new(reviewed, CheckResult::Ok, fine.to_owned())
            }],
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
            measurement: None,
        }
    }

    fn found(reviewed: &Reviewed, finding: &Finding) -> Self {
        Self {
            servers: finding.servers.iter().map(|id| id.get()).collect(),
            fix: finding.fix.clone(),
            ..Self::new(reviewed, finding.severity.into(), finding.what.clone())
        }
    }

    /// Renders the result and message, with the fix below.
    fn lines(&self, look: TextOptions) -> String {
        let result = format!("{:<8}", self.result.as_str());
        let result = self.result.tone().paint(&result, look.color);
        let indent = " ".repeat(12);
        let figure = self.measurement.as_ref().map(|it| format!(" ({it})"));
        let message = self.message.clone() + &figure.unwrap_or_default();
        let message = wrap::prose(&indent, &indent, &message, look.width);
        let below = finding_details(&indent, self.fix.as_deref(), &self.log, look);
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

    /// Renders the verdict, the groups and the totals. Only `-o wide` expands the groups that
    /// passed.
    fn text(&self, look: TextOptions) -> String {
        let line = |text: &str| wrap::prose("", "  ", text, look.width);
        let (groups, more) = match folded(&self.checks, look).filter(|_| !look.wide) {
            Some(folded) => (folded, "; -o wide lists them all"),
            None => (sections(&self.checks, look), ""),
        };
        let backup = self.last_backup.as_ref().map(|it| line(&it.line()));
        let (verdict, backup) = (line(&self.summary), backup.unwrap_or_default());
        let counts = line(&(counts(&self.checks) + more));
        format!("{verdict}{backup}{groups}\n{counts}")
    }
}

/// The outcome of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum CheckResult {
    /// The check passed.
    Ok,
    /// Data or availability is at risk now.
    Critical,
    /// The next failure would cause harm, or the ensemble differs from its desired state.
    Warning,
    /// For information only.
    Info,
    /// No problem was found, but some input was unavailable.
    Unknown,
    /// The check does not apply to this ensemble.
    Skipped,
}

impl CheckResult {
    /// Returns the severity, if the result is a finding.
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
