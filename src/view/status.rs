//! The output of `status NAME`: one ensemble with its verdict, notes and findings, and the column
//! headers of the table of servers. `server_status` fills the rows.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Version;
use crate::health::Health;
use crate::health::checks::servers::SERVER_DOWN;
use crate::health::failure_domains::summary_line;
use crate::health::finding::Finding;
use crate::health::finding::Severity;
use crate::health::verdict::Verdict;
use crate::plan::incident;
use crate::plan::incident::next_step::NextStep;
use crate::text::wording::Wording;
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
use crate::view::server_status::ServerStatus;

/// The columns without `-o wide`.
const HEADERS: [&str; 9] = [
    "server", "role", "state", "pod", "node", "lag", "clients", "latency", "age",
];

/// The status of one ensemble.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct EnsembleStatus {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "EnsembleStatus"))]
    kind: &'static str,
    /// The ensemble's name.
    pub(crate) name: String,
    /// The ensemble's namespace.
    pub(crate) namespace: String,
    /// `healthy`, `degraded`, `no quorum`, `stopped` or `unknown`.
    #[schemars(with = "Verdict")]
    pub(crate) verdict: &'static str,
    /// A one-line summary of the verdict and the quorum.
    pub(crate) summary: String,
    /// The leader's id; null if unknown.
    #[schemars(with = "Option<ServerId>")]
    pub(crate) leader: Option<u8>,
    /// The number of voters: from the member list, else the desired state, else the server count.
    pub(crate) voters: usize,
    /// The number of voters in sync; null if too few could be probed or none reports the voters.
    pub(crate) in_sync: Option<usize>,
    /// The number of further failures that the quorum survives; null if there is no quorum or not
    /// all servers could be probed.
    pub(crate) survives: Option<usize>,
    /// The number of ready pods.
    pub(crate) ready: usize,
    /// The version of the committed member list, in hexadecimal; null if no server reports it.
    #[schemars(regex(pattern = "^[0-9a-f]+$"))]
    pub(crate) config_version: Option<String>,
    /// The oldest ZooKeeper version among the servers; null if none reports one.
    #[schemars(with = "Option<Version>")]
    pub(crate) version: Option<String>,
    /// Whether the plugin manages the ensemble; null without permission to list ConfigMaps.
    pub(crate) managed: Option<bool>,
    /// The tool that created a third-party ensemble, or `hand` if it was created manually with a
    /// layout other than the plugin's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) made_by: Option<String>,
    /// Seconds since the ensemble's oldest object was created.
    pub(crate) age_seconds: Option<i64>,
    /// The last scheduled backup, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) last_backup: Option<LastBackupView>,
    /// Whether backups are scheduled.
    #[serde(skip)]
    pub(crate) has_schedule: bool,
    /// The line about a recent change.
    #[serde(skip)]
    pub(crate) last_change: Option<String>,
    /// The servers, ordered by id.
    pub(crate) servers: Vec<ServerStatus>,
    /// The findings, most severe first.
    pub(crate) findings: Vec<FindingView>,
    /// The root cause of an incident, and what to do about it.
    #[serde(skip_serializing_if = "Option::is_none")]
    next_step: Option<NextStepView>,
}

fn can_list_config_maps(seen: &Observed) -> bool {
    !seen
        .missing_rights
        .iter()
        .any(|right| right.is("list", "configmaps"))
}

/// A finding.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Finding", deny_unknown_fields)]
pub(crate) struct FindingView {
    /// The rule's id, such as `server-down`.
    pub(crate) id: &'static str,
    /// `critical`, `warning` or `info`.
    #[schemars(with = "Severity")]
    pub(crate) severity: &'static str,
    /// The affected servers.
    #[schemars(with = "Vec<ServerId>")]
    pub(crate) servers: Vec<u8>,
    /// A description of the problem.
    pub(crate) message: String,
    /// The command that fixes or diagnoses the problem, or the edit of the ensemble's file.
    pub(crate) fix: Option<String>,
    /// The server's latest log warnings. Text output only.
    #[serde(skip)]
    log: Vec<String>,
    /// Whether the text leaves the advice to the next step.
    #[serde(skip)]
    is_symptom: bool,
    /// Whether the text has the message already, as the cause.
    #[serde(skip)]
    is_cause: bool,
}

impl EnsembleStatus {
    /// Creates the view of an observation and its health assessment.
    pub(crate) fn new(seen: &Observed, health: &Health, wording: &Wording) -> Self {
        let wording = &wording.in_namespace(&seen.namespace);
        let summary = &health.summary;
        let step = incident::next_step(seen);
        let symptom = |it| FindingView::new(it, wording).beside(step.as_ref(), it);
        Self {
            api_version: API_VERSION,
            kind: "EnsembleStatus",
            name: seen.name.to_string(),
            namespace: seen.namespace.clone(),
            verdict: summary.verdict.as_str(),
            summary: summary_line(summary, seen),
            leader: summary.leader.map(ServerId::get),
            voters: summary.voters,
            in_sync: summary.in_sync,
            survives: summary.survives,
            ready: seen
                .members
                .values()
                .filter(|member| member.pod.as_ref().is_some_and(|pod| pod.ready))
                .count(),
            config_version: seen
                .committed()
                .and_then(|config| config.version)
                .map(|version| format!("{version:x}")),
            version: seen
                .serving()
                .filter_map(|(_, answer)| answer.version)
                .min()
                .map(|version| version.to_string()),
            managed: (seen.is_managed() || can_list_config_maps(seen)).then(|| seen.is_managed()),
            made_by: seen.maker.as_ref().map(|managed_by| {
                let name = managed_by.name.as_deref().unwrap_or("hand");
                name.to_owned()
            }),
            age_seconds: seen.created.map(|created| seen.now - created),
            last_backup: LastBackupView::of(seen),
            has_schedule: seen.has_backup_schedule(),
            last_change: None,
            servers: seen
                .members
                .values()
                .map(|member| ServerStatus::new(seen, member, wording))
                .collect(),
            findings: health.findings.iter().map(symptom).collect(),
            next_step: step
                .as_ref()
                .map(|it| NextStepView::new(it, &health.findings, wording)),
        }
    }

    /// Whether a log could add to the diagnosis.
    pub(crate) fn needs_log(&self) -> bool {
        self.next_step.as_ref().is_none_or(|it| !it.is_confirmed)
    }

    /// Attaches the servers' latest log warnings to the `server-down` findings.
    #[must_use]
    pub(crate) fn with_log(mut self, words: &RecentWarnings) -> Self {
        let down = self
            .findings
            .iter_mut()
            .filter(|it| it.id == SERVER_DOWN.id);
        for it in down {
            match &mut self.next_step {
                Some(step) if it.is_cause => step.log = words.of(&it.servers),
                _ => it.log = words.of(&it.servers),
            }
        }
        self
    }

    /// On a terminal the columns of `-o wide` are a second table.
    fn tables(&self, look: TextOptions) -> String {
        let (table, render) = (self.table(look.wide), |it: Table| {
            it.render(look.headers, look.table_style())
        });
        if look.wide && look.headers && look.width.is_some() {
            table.split_at(HEADERS.len()).map(render).join("\n")
        } else {
            render(table)
        }
    }

    /// Returns the lines below the verdict: the managing tool, the last backup and change and, with
    /// `-o wide` on a terminal, the leader's term.
    fn notes(&self, look: TextOptions) -> impl Iterator<Item = String> {
        let whose = |managed_by| {
            format!("made by {managed_by}: kubectl zk reads it and does not change it")
        };
        let leader = self.servers.iter().find(|it| Some(it.id) == self.leader);
        let leader = leader.filter(|_| look.wide && look.width.is_some());
        let none_yet = || {
            self.has_schedule
                .then(|| "last backup: none yet".to_owned())
        };
        let backup = self.last_backup.as_ref().map(LastBackupView::line);
        self.made_by
            .iter()
            .map(whose)
            .chain(backup.or_else(none_yet))
            .chain(self.last_change.clone())
            .chain(leader.and_then(ServerStatus::term))
    }

    pub(crate) fn verdict_tone(&self) -> Tone {
        match self.verdict {
            word if word == Verdict::Healthy.as_str() => Tone::Good,
            word if word == Verdict::Degraded.as_str() => Tone::Warning,
            word if word == Verdict::NoQuorum.as_str() => Tone::Bad,
            _ => Tone::Plain,
        }
    }
}

impl FindingView {
    pub(crate) fn new(finding: &Finding, wording: &Wording) -> Self {
        Self {
            id: finding.id,
            severity: finding.severity.as_str(),
            servers: finding.servers.iter().map(|id| id.get()).collect(),
            message: finding.what.render(wording),
            fix: finding.fix.as_ref().map(|it| it.render(wording)),
            log: Vec::new(),
            is_symptom: false,
            is_cause: false,
        }
    }

    pub(super) fn beside(self, step: Option<&NextStep>, finding: &Finding) -> Self {
        Self {
            is_symptom: step.is_some_and(|it| it.is_cause_of(finding)),
            is_cause: step.is_some_and(|it| it.repeats(finding)),
            ..self
        }
    }

    /// Renders the message, the fix and the log excerpt.
    pub(crate) fn lines(&self, look: TextOptions) -> String {
        if self.is_cause {
            return String::new();
        }
        let fix = self.fix.as_deref().filter(|_| !self.is_symptom);
        let label = format!("{}: ", self.severity);
        let what = wrap::prose(&label, &" ".repeat(label.len()), &self.message, look.width);
        what + &finding_details("  ", fix, &self.log, look)
    }
}

impl View for EnsembleStatus {
    fn table(&self, wide: bool) -> Table {
        let mut heads = HEADERS.to_vec();
        if wide {
            heads.extend([
                "zxid",
                "epoch",
                "outstanding",
                "watches",
                "znodes",
                "data",
                "version",
                "uptime",
                "disk",
                "capacity",
            ]);
        }
        let mut table = Table::new(heads).with_key_columns(1);
        for server in &self.servers {
            table.row(server.cells(wide));
        }
        table
    }

    fn names(&self) -> Vec<String> {
        self.servers
            .iter()
            .filter_map(|server| Some(format!("pod/{}", server.pod.as_ref()?)))
            .collect()
    }

    fn text(&self, look: TextOptions) -> String {
        let line = |text: &str| wrap::prose("", "  ", text, look.width);
        let verdict = self
            .verdict_tone()
            .paint(line(&self.summary).trim_end(), look.color);
        let notes: String = self.notes(look).map(|it| line(&it)).collect();
        let findings: String = self.findings.iter().map(|it| it.lines(look)).collect();
        let gap = if findings.is_empty() { "" } else { "\n" };
        let step = self
            .next_step
            .as_ref()
            .map(|it| it.lines(look))
            .unwrap_or_default();
        format!(
            "{verdict}\n{step}{notes}\n{}{gap}{findings}",
            self.tables(look)
        )
    }
}
