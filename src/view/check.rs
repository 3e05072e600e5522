//! The output of `check`: the result of every rule under its group's heading, the totals and the
//! table's columns. It folds groups that pass, and limits how many unknown checks are named.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::health::assess;
use crate::health::checks::measurement;
use crate::health::checks::servers::SERVER_DOWN;
use crate::health::failure_domains::summary_line;
use crate::health::finding::Finding;
use crate::health::finding::Severity;
use crate::health::rule_outcomes::Outcome;
use crate::health::rule_outcomes::Reviewed;
use crate::health::verdict::Summary;
use crate::health::verdict::Verdict;
use crate::plan::incident;
use crate::plan::incident::next_step::NextStep;
use crate::text::wording::Wording;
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
use crate::view::next_step::NextStepView;

/// More checks than this are only counted if they are unknown for the same reason.
const MAX_NAMED_CHECKS: usize = 4;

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
    pub(crate) name: String,
    /// The ensemble's namespace.
    pub(crate) namespace: String,
    /// `healthy`, `degraded`, `no quorum` or `unknown`, as in `status`.
    #[schemars(with = "Verdict")]
    pub(crate) verdict: &'static str,
    /// A one-line summary of the verdict and the quorum.
    pub(crate) summary: String,
    /// The last scheduled backup, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) last_backup: Option<LastBackupView>,
    /// The results. A rule with several findings has one entry for each.
    pub(crate) checks: Vec<CheckedView>,
    #[serde(skip)]
    next_step: Option<NextStepView>,
}

/// The result of one check.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Checked", deny_unknown_fields)]
pub(crate) struct CheckedView {
    /// The rule's group, such as `Members`.
    pub(crate) group: &'static str,
    /// The rule's id, such as `server-down`.
    pub(crate) id: &'static str,
    /// The outcome of the check.
    pub(crate) result: CheckResult,
    /// The affected servers.
    #[schemars(with = "Vec<ServerId>")]
    pub(crate) servers: Vec<u8>,
    /// The verified condition, the problem, or the reason why the check has no result.
    pub(crate) message: String,
    /// The command that fixes or diagnoses the problem, or the edit of the ensemble's file.
    pub(crate) fix: Option<String>,
    /// The location of the rule's documentation.
    pub(crate) documentation: String,
    /// The server's latest log warnings. Text output only.
    #[serde(skip)]
    log: Vec<String>,
    /// The measured value and limit of a threshold rule that passed. Text output only.
    #[serde(skip)]
    measurement: Option<String>,
    /// Why the result is unknown. Text output only.
    #[serde(skip)]
    unknown_reason: Option<String>,
    /// Whether the next step deals with the finding, so that the text omits its fix.
    #[serde(skip)]
    is_symptom: bool,
    /// Whether the text has the message already, as the cause.
    #[serde(skip)]
    is_cause: bool,
}

impl CheckView {
    pub(crate) fn new(
        seen: &Observed,
        summary: &Summary,
        reviewed: &[Reviewed],
        wording: &Wording,
    ) -> Self {
        let wording = &wording.in_namespace(&seen.namespace);
        let next_step = incident::next_step(seen);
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
                .flat_map(|it| CheckedView::all(it, seen, next_step.as_ref(), wording))
                .collect(),
            next_step: next_step
                .as_ref()
                .map(|it| NextStepView::new(it, &assess(seen).findings, wording)),
        }
    }

    /// Attaches the servers' latest log warnings to the `server-down` results.
    #[must_use]
    pub(crate) fn with_log(mut self, words: &RecentWarnings) -> Self {
        if self.next_step.as_ref().is_some_and(|it| it.is_confirmed) {
            return self;
        }
        let down = self.checks.iter_mut().filter(|it| it.id == SERVER_DOWN.id);
        for it in down {
            match &mut self.next_step {
                Some(step) if it.is_cause => step.log = words.of(&it.servers),
                _ => it.log = words.of(&it.servers),
            }
        }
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
    let lines: String = group
        .iter()
        .map(|it| it.lines(it.fix.as_deref().as_slice(), look))
        .collect();
    format!("\n{}\n{lines}", group[0].group)
}

/// Renders one line for each group that is entirely ok or skipped, then the problems of the others. If
/// `is_brief`, every group takes one line, and only findings and unknown results follow.
fn folded(checks: &[CheckedView], is_brief: bool, look: TextOptions) -> String {
    let passed = |it: &CheckedView| matches!(it.result, CheckResult::Ok | CheckResult::Skipped);
    let (quiet, others): (Vec<_>, Vec<_>) =
        groups(checks).partition(|it| is_brief || it.iter().all(passed));
    let width = quiet.iter().map(|it| it[0].group.len()).max().unwrap_or(0);
    let summary = quiet.iter().map(|group| {
        let has = |tone: &Tone| group.iter().any(|it| it.result.tone() == *tone);
        let tone = [Tone::Bad, Tone::Warning, Tone::Good].into_iter().find(has);
        let counts = counts(group);
        let counts = tone.unwrap_or(Tone::Plain).paint(&counts, look.color);
        format!("{:<width$}   {counts}\n", group[0].group)
    });
    // The first result of each cause stands for all of them.
    let once = |check: &CheckedView| {
        let equal: Vec<_> = checks
            .iter()
            .filter(|it| it.has_same_cause(check))
            .collect();
        let is_told = equal.iter().all(|it| it.is_cause);
        (std::ptr::eq(equal[0], check) && !is_told).then(|| merged(&equal, look))
    };
    let mut parts: Vec<String> = vec![summary.collect()];
    for group in others {
        let problems = group.iter().filter(|it| !passed(it));
        let lines: String = problems.filter_map(once).collect();
        parts.push(format!("{}\n{lines}", group[0].group));
    }
    if is_brief {
        let mut problems: Vec<_> = checks.iter().filter(|it| !passed(it)).collect();
        problems.sort_by_key(|it| it.result as u8);
        parts.push(problems.into_iter().filter_map(once).collect());
    }
    parts.retain(|it| !it.is_empty());
    format!("\n{}", parts.join("\n"))
}

/// Renders results of one cause as one message, with each different fix and the first log.
fn merged(equal: &[&CheckedView], look: TextOptions) -> String {
    let mut first = equal[0].clone();
    match &first.unknown_reason {
        _ if equal.len() == 1 => {}
        Some(why) if equal.len() <= MAX_NAMED_CHECKS => {
            let ids: Vec<&str> = equal.iter().map(|it| it.id).collect();
            first.message = format!("{}: {why}", ids.join(", "));
        }
        Some(why) => first.message = format!("{} checks: {why}", equal.len()),
        None => {
            let ids = equal.iter().flat_map(|it| &it.servers);
            let ids: BTreeSet<ServerId> = ids.filter_map(|id| (*id).try_into().ok()).collect();
            let (all, pattern) = (servers(ids.into_iter()), first.pattern());
            first.message = match pattern.strip_prefix("server N:") {
                Some(rest) => format!("{all}:{rest}"),
                None => pattern.replacen("server N", &format!("each of {all}"), 1),
            };
        }
    }
    let mut fixes: Vec<&str> = equal.iter().filter_map(|it| it.shown_fix()).collect();
    fixes.dedup();
    first.lines(&fixes, look)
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
    pub(crate) fn before(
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
            documentation: "docs/commands.md#before-create".to_owned(),
            log: Vec::new(),
            measurement: None,
            unknown_reason: None,
            is_symptom: false,
            is_cause: false,
        }
    }

    fn all(
        reviewed: &Reviewed,
        seen: &Observed,
        step: Option<&NextStep>,
        wording: &Wording,
    ) -> Vec<Self> {
        let fine = reviewed.rule.fine;
        match &reviewed.outcome {
            Outcome::Found(findings) => findings
                .iter()
                .map(|it| Self {
                    is_symptom: step.is_some_and(|step| step.is_cause_of(it)),
                    is_cause: step.is_some_and(|step| step.repeats(it)),
                    ..Self::found(reviewed, it, wording)
                })
                .collect(),
            Outcome::Fine => vec![Self {
                measurement: measurement(reviewed.rule, seen),
                ..Self::new(reviewed, CheckResult::Ok, fine.to_owned())
            }],
            Outcome::Unknown(why) => vec![Self {
                unknown_reason: Some(why.clone()),
                ..Self::new(reviewed, CheckResult::Unknown, format!("{fine}: {why}"))
            }],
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
            unknown_reason: None,
            is_symptom: false,
            is_cause: false,
        }
    }

    fn found(reviewed: &Reviewed, finding: &Finding, wording: &Wording) -> Self {
        Self {
            servers: finding.servers.iter().map(|id| id.get()).collect(),
            fix: finding.fix.as_ref().map(|it| it.render(wording)),
            ..Self::new(
                reviewed,
                finding.severity.into(),
                finding.what.render(wording),
            )
        }
    }

    fn has_same_cause(&self, other: &Self) -> bool {
        match &self.unknown_reason {
            Some(_) => self.unknown_reason == other.unknown_reason,
            None => {
                (self.id, self.result, self.pattern()) == (other.id, other.result, other.pattern())
            }
        }
    }

    /// Returns the message with `N` for the id of its only server, also in the names of objects.
    fn pattern(&self) -> String {
        match self.servers[..] {
            [id] if self.message.contains(&format!("server {id}")) => {
                ["server ", "-server-", "-peer-", "-election-"]
                    .iter()
                    .fold(self.message.clone(), |text, it| {
                        text.replace(&format!("{it}{id}"), &format!("{it}N"))
                    })
            }
            _ => self.message.clone(),
        }
    }

    fn shown_fix(&self) -> Option<&str> {
        self.fix.as_deref().filter(|_| !self.is_symptom)
    }

    /// Renders the result and message, with the fixes below.
    fn lines(&self, fixes: &[&str], look: TextOptions) -> String {
        let result = format!("{:<8}", self.result.as_str());
        let result = self.result.tone().paint(&result, look.color);
        let indent = " ".repeat(12);
        let figure = self.measurement.as_ref().map(|it| format!(" ({it})"));
        let message = self.message.clone() + &figure.unwrap_or_default();
        let message = wrap::prose(&indent, &indent, &message, look.width);
        let fixes = fixes
            .iter()
            .map(|it| finding_details(&indent, Some(it), &[], look));
        let below: String = fixes
            .chain([finding_details(&indent, None, &self.log, look)])
            .collect();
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

    /// Renders the verdict, the groups and the totals. Only `-o wide` lists every check.
    fn text(&self, look: TextOptions) -> String {
        let line = |text: &str| wrap::prose("", "  ", text, look.width);
        let (groups, more) = if look.wide {
            (sections(&self.checks, look), "")
        } else {
            let is_down =
                |it: &CheckedView| it.id == SERVER_DOWN.id && it.result != CheckResult::Ok;
            let is_brief = self.checks.iter().any(is_down);
            (
                folded(&self.checks, is_brief, look),
                "; -o wide lists them all",
            )
        };
        let step = self
            .next_step
            .as_ref()
            .map(|it| it.lines(look))
            .unwrap_or_default();
        let backup = self.last_backup.as_ref().map(|it| line(&it.line()));
        let (verdict, backup) = (line(&self.summary), backup.unwrap_or_default());
        let counts = line(&(counts(&self.checks) + more));
        format!("{verdict}{step}{backup}{groups}\n{counts}")
    }
}

/// The outcome of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum CheckResult {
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
