//! What servers logged: a line of `logs -o json`, and what `status` and `check` show below a finding.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::ServerId;
use crate::ui::format::wrap;
use crate::view::API_VERSION;

/// What servers that do not serve warned of last, by their ids.
#[derive(Clone, Debug, Default)]
pub(crate) struct LastWords(pub BTreeMap<ServerId, Vec<String>>);

impl LastWords {
    /// Those of one of these servers.
    pub(crate) fn of(&self, servers: &[u8]) -> Vec<String> {
        let mut all = self.0.iter();
        let own = all.find(|(id, _)| servers.contains(&id.get()));
        own.map_or_else(Vec::new, |(_, words)| words.clone())
    }
}

/// A line of a server's log.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub struct LogLine {
    /// The version of this shape.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The name of this shape.
    #[schemars(extend("const" = "LogLine"))]
    kind: &'static str,
    /// The server that wrote it.
    pub server: ServerId,
    /// When, by the clock of its node, as in `2026-12-18T21:13:04.123456789Z`.
    pub time: String,
    /// `ERROR`, `WARN`, `INFO`, `DEBUG` or `TRACE`; left out where the line belongs to no message that has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "String")]
    pub level: Option<&'static str>,
    /// What it wrote.
    pub text: String,
}

impl LogLine {
    /// The view of a line.
    pub fn new(server: ServerId, time: String, level: Option<&'static str>, text: &str) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "LogLine",
            server,
            time,
            level,
            text: text.to_owned(),
        }
    }
}

/// What stands below a finding: the command to type, and what the server logged last.
pub(crate) fn below(
    indent: &str,
    fix: Option<&str>,
    log: &[String],
    width: Option<usize>,
) -> String {
    let fix = fix.map(|fix| wrap::command(indent, fix, width));
    let (first, next) = (format!("{indent}| "), format!("{indent}|   "));
    let log = log
        .iter()
        .map(|line| wrap::prose(&first, &next, line, width));
    fix.into_iter().chain(log).collect()
}
