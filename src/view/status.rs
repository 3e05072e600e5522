//! `status NAME`: one ensemble with its servers and findings.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Version;
use crate::health::Health;
use crate::health::checks::servers::SERVER_DOWN;
use crate::health::finding::Finding;
use crate::health::finding::Severity;
use crate::health::verdict::Verdict;
use crate::ui::Look;
use crate::ui::Table;
use crate::ui::Tone;
use crate::ui::View;
use crate::ui::format::wrap;
use crate::view::API_VERSION;
use crate::view::backup::LastBackupView;
use crate::view::log::LastWords;
use crate::view::log::below;
use crate::view::server::ServerStatus;

/// The columns without `-o wide`.
const HEADS: [&str; 9] = [
    "server", "role", "state", "pod", "node", "lag", "clients", "latency", "age",
];

/// One ensemble.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub struct EnsembleStatus {
    /// The version of this shape.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The name of this shape.
    #[schemars(extend("const" = "EnsembleStatus"))]
    kind: &'static str,
    /// Its name.
    pub name: String,
    /// Its namespace.
    pub namespace: String,
    /// `healthy`, `degraded`, `no quorum` or `unknown`.
    #[schemars(with = "Verdict")]
    pub verdict: &'static str,
    /// The verdict with its arithmetic.
    pub summary: String,
    /// The leader's id; null where it is not known who leads.
    #[schemars(with = "Option<ServerId>")]
    pub leader: Option<u8>,
    /// How many servers vote: by their own list, else as intended, else as many as there are.
    pub voters: usize,
    /// How many of them serve in sync; null where too few could be asked, or none tells who votes.
    pub in_sync: Option<usize>,
    /// How many more may fail while it serves on; null where it does not serve, or not all could be asked.
    pub survives: Option<usize>,
    /// How many pods are ready.
    pub ready: usize,
    /// The version of the committed configuration, in hexadecimal; null where no server tells it.
    #[schemars(regex(pattern = "^[0-9a-f]+$"))]
    pub config_version: Option<String>,
    /// The oldest version of ZooKeeper that a server runs; null where none tells.
    #[schemars(with = "Option<Version>")]
    pub version: Option<String>,
    /// Whether the plugin made it; null where its ConfigMap may not be seen.
    pub managed: Option<bool>,
    /// Who made it, if it was another tool, or somebody by another convention than the plugin's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub made_by: Option<String>,
    /// Seconds since its oldest object was made.
    pub age_seconds: Option<i64>,
    /// The last scheduled backup, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_backup: Option<LastBackupView>,
    /// Whether it has a schedule of backups.
    #[serde(skip)]
    pub has_schedule: bool,
    /// Its servers by id.
    pub servers: Vec<ServerStatus>,
    /// What is wrong, the gravest first.
    pub findings: Vec<FindingView>,
}

fn sees_intents(seen: &Observed) -> bool {
    !seen
        .missing_rights
        .iter()
        .any(|right| right.is("list", "configmaps"))
}

/// A finding.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Finding", deny_unknown_fields)]
pub struct FindingView {
    /// The rule: `server-down`.
    pub id: &'static str,
    /// `critical`, `warning` or `info`.
    #[schemars(with = "Severity")]
    pub severity: &'static str,
    /// The servers that it is about.
    #[schemars(with = "Vec<ServerId>")]
    pub servers: Vec<u8>,
    /// What is wrong.
    pub message: String,
    /// What to type to mend it, or to see more.
    pub fix: Option<String>,
    /// What the server warned of last, for people.
    #[serde(skip)]
    log: Vec<String>,
}

impl EnsembleStatus {
    /// The view of what was seen and judged.
    pub fn new(seen: &Observed, health: &Health) -> Self {
        let summary = &health.summary;
        Self {
            api_version: API_VERSION,
            kind: "EnsembleStatus",
            name: seen.name.to_string(),
            namespace: seen.namespace.clone(),
            verdict: summary.verdict.as_str(),
            summary: summary.line(),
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
            managed: (seen.is_ours() || sees_intents(seen)).then(|| seen.is_ours()),
            made_by: seen.maker.as_ref().map(|maker| {
                let name = maker.name.as_deref().unwrap_or("hand");
                name.to_owned()
            }),
            age_seconds: seen.created.map(|created| seen.now - created),
            last_backup: LastBackupView::of(seen),
            has_schedule: seen.has_schedule(),
            servers: seen
                .members
                .values()
                .map(|member| ServerStatus::new(seen, member))
                .collect(),
            findings: health.findings.iter().map(FindingView::new).collect(),
        }
    }

    /// With what servers that do not serve warned of last, for people.
    #[must_use]
    pub(crate) fn with_log(mut self, words: &LastWords) -> Self {
        let down = self
            .findings
            .iter_mut()
            .filter(|it| it.id == SERVER_DOWN.id);
        down.for_each(|it| it.log = words.of(&it.servers));
        self
    }

    /// On a terminal the columns of `-o wide` are a second table.
    fn tables(&self, look: Look) -> String {
        let (table, render) = (self.table(look.wide), |it: Table| {
            it.render(look.headers, look.paper())
        });
        if look.wide && look.headers && look.width.is_some() {
            table.split_at(HEADS.len()).map(render).join("\n")
        } else {
            render(table)
        }
    }

    /// What stands below the verdict: whose it is, its last backup, and on a terminal with `-o wide` the leader's term.
    fn notes(&self, look: Look) -> impl Iterator<Item = String> {
        let whose = |maker| format!("made by {maker}: kubectl zk reads it and does not change it");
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
            .chain(leader.and_then(ServerStatus::term))
    }

    /// The verdict's colour.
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
    fn new(finding: &Finding) -> Self {
        Self {
            id: finding.id,
            severity: finding.severity.as_str(),
            servers: finding.servers.iter().map(|id| id.get()).collect(),
            message: finding.what.clone(),
            fix: finding.fix.clone(),
            log: Vec::new(),
        }
    }

    /// What, what to type, and what the server said itself.
    fn lines(&self, width: Option<usize>) -> String {
        let label = format!("{}: ", self.severity);
        let what = wrap::prose(&label, &" ".repeat(label.len()), &self.message, width);
        what + &below("  ", self.fix.as_deref(), &self.log, width)
    }
}

impl View for EnsembleStatus {
    fn table(&self, wide: bool) -> Table {
        let mut heads = HEADS.to_vec();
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
        let mut table = Table::new(heads).keyed(1);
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

    fn text(&self, look: Look) -> String {
        let line = |text: &str| wrap::prose("", "  ", text, look.width);
        let verdict = self
            .verdict_tone()
            .paint(line(&self.summary).trim_end(), look.color);
        let notes: String = self.notes(look).map(|it| line(&it)).collect();
        let findings: String = self
            .findings
            .iter()
            .map(|it| it.lines(look.width))
            .collect();
        let gap = if findings.is_empty() { "" } else { "\n" };
        format!("{verdict}\n{notes}\n{}{gap}{findings}", self.tables(look))
    }
}
