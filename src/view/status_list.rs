//! The output of `status` without a name: the columns of a row per ensemble, and the mark on the
//! verdict of one that has findings.

use jiff::SignedDuration;
use schemars::JsonSchema;
use serde::Serialize;

use crate::ui::Cell;
use crate::ui::Table;
use crate::ui::TextOptions;
use crate::ui::View;
use crate::ui::format::units;
use crate::view::API_VERSION;
use crate::view::server_status::optional_cell;
use crate::view::status::EnsembleStatus;

/// The status of several ensembles.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "EnsembleStatusList", deny_unknown_fields)]
pub(crate) struct EnsembleList {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "EnsembleStatusList"))]
    kind: &'static str,
    /// The ensembles, ordered by namespace and name.
    pub(crate) items: Vec<EnsembleStatus>,
    #[serde(skip)]
    with_namespace: bool,
}

impl EnsembleList {
    /// Creates the list. `with_namespace` adds a namespace column.
    pub(crate) fn new(items: Vec<EnsembleStatus>, with_namespace: bool) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "EnsembleStatusList",
            items,
            with_namespace,
        }
    }
}

/// Counts the ready servers, without those that are known not to be members.
fn ready_members(item: &EnsembleStatus) -> usize {
    let servers = item.servers.iter();
    servers
        .filter(|it| it.ready && it.member != Some("none"))
        .count()
}

/// Counts the servers that should be ready: all voters and observers in this namespace.
fn expected_ready(item: &EnsembleStatus) -> usize {
    let members = item.servers.iter().filter(|server| {
        let member = server.member;
        member.is_some_and(|member| member != "none")
    });
    let elsewhere = members
        .clone()
        .filter(|it| it.pod.is_none() && it.state == "unknown");
    members.count().max(item.voters) - elsewhere.count()
}

/// Returns the value of the "made by" column.
fn made_by_label(item: &EnsembleStatus) -> &str {
    let ours = match item.managed {
        Some(false) => "hand",
        _ => "kubectl zk",
    };
    item.made_by.as_deref().unwrap_or(ours)
}

impl EnsembleList {
    /// Builds the table, appending `mark` to the verdict of each ensemble that has findings.
    fn rows(&self, wide: bool, mark: &str) -> Table {
        let namespace = self.with_namespace.then_some("namespace");
        let findings = wide.then_some("findings");
        let others = self.items.iter().any(|item| item.made_by.is_some());
        let made_by = others.then_some("made by");
        let heads = ["name", "verdict", "ready", "leader", "version", "age"];
        let mut table = Table::new(
            namespace
                .into_iter()
                .chain(heads)
                .chain(findings)
                .chain(made_by),
        );
        for item in &self.items {
            let namespace = self.with_namespace.then(|| Cell::new(&item.namespace));
            let findings = wide.then(|| Cell::new(item.findings.len().to_string()));
            let mark = if item.findings.is_empty() { "" } else { mark };
            let cells = [
                Cell::new(&item.name),
                Cell::new(format!("{}{mark}", item.verdict)).tone(item.verdict_tone()),
                Cell::new(format!("{}/{}", ready_members(item), expected_ready(item))),
                optional_cell(item.leader.map(|id| id.to_string())),
                optional_cell(item.version.clone()),
                Cell::new(units::age(item.age_seconds.map(SignedDuration::from_secs))),
            ];
            let made_by = others.then(|| Cell::new(made_by_label(item)));
            table.row(
                namespace
                    .into_iter()
                    .chain(cells)
                    .chain(findings)
                    .chain(made_by),
            );
        }
        table.with_key_columns(1 + usize::from(self.with_namespace))
    }
}

impl View for EnsembleList {
    fn table(&self, wide: bool) -> Table {
        self.rows(wide, "")
    }

    /// Adds the mark only on a terminal, because scripts compare the verdict.
    fn text(&self, look: TextOptions) -> String {
        let any = self.items.iter().any(|it| !it.findings.is_empty());
        let (mark, note) = if any && look.width.is_some() && look.headers && !look.wide {
            (
                "*",
                "\n* has findings: `kubectl zk status NAME` shows them\n",
            )
        } else {
            ("", "")
        };
        self.rows(look.wide, mark)
            .render(look.headers, look.table_style())
            + note
    }

    fn names(&self) -> Vec<String> {
        self.items
            .iter()
            .map(|item| format!("ensemble/{}", item.name))
            .collect()
    }
}
