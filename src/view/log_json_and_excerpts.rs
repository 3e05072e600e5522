//! Server log output: the lines of `logs -o json`, and the excerpts below findings in `status` and
//! `check`.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::ServerId;
use crate::ui::TextOptions;
use crate::ui::format::wrap;
use crate::view::API_VERSION;

/// The latest log warnings of the servers that are not serving.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecentWarnings(pub BTreeMap<ServerId, Vec<String>>);

impl RecentWarnings {
    /// Returns the warnings of the first of `servers` that has an entry.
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
pub(crate) struct LogLine {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "LogLine"))]
    kind: &'static str,
    /// The server that logged the line.
    pub(crate) server: ServerId,
    /// The time by the node's clock, such as `2026-12-18T21:13:04.123456789Z`.
    pub(crate) time: String,
    /// `ERROR`, `WARN`, `INFO`, `DEBUG` or `TRACE`. Omitted if the line is not part of a message
    /// with a level.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "String")]
    pub(crate) level: Option<&'static str>,
    /// The text of the line.
    pub(crate) text: String,
}

impl LogLine {
    /// The view of a line.
    pub(crate) fn new(
        server: ServerId,
        time: String,
        level: Option<&'static str>,
        text: &str,
    ) -> Self {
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

/// Renders the fix and the log excerpt that follow a finding.
pub(crate) fn finding_details(
    indent: &str,
    fix: Option<&str>,
    log: &[String],
    look: TextOptions,
) -> String {
    let fix = fix.map(|fix| wrap::command_for(look.platform, indent, fix, look.width));
    let (first, next) = (format!("{indent}| "), format!("{indent}|   "));
    let log = log
        .iter()
        .map(|line| wrap::prose(&first, &next, line, look.width));
    fix.into_iter().chain(log).collect()
}
