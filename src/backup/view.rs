//! Defines the output of `backup show` for one znode and its subtree: the JSON fields and
//! the heading of `-o wide`. The table and its columns come from `view::subtree_usage`.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::redact;
use crate::ui::Table;
use crate::ui::TextOptions;
use crate::ui::View;
use crate::ui::format::wrap;
use crate::view::API_VERSION;
use crate::view::backup_summary::BackupView;
use crate::view::backup_summary::describe_past;
use crate::view::subtree_usage::SubtreeUsage;

/// A znode of a backup and its subtree.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "BackupContents", deny_unknown_fields)]
pub(crate) struct ContentsView {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "BackupContents"))]
    kind: &'static str,
    /// The backup's manifest; null for a bare snapshot.
    backup: Option<BackupView>,
    #[serde(flatten)]
    pub(crate) usage: SubtreeUsage,
}

impl ContentsView {
    pub(crate) fn new(mut backup: Option<BackupView>, usage: SubtreeUsage) -> Self {
        if let Some(settings) = backup.as_mut().and_then(|it| it.ensemble.as_mut()) {
            redact::object(settings);
        }
        Self {
            api_version: API_VERSION,
            kind: "BackupContents",
            backup,
            usage,
        }
    }

    /// The text above the table of `-o wide`.
    pub(crate) fn heading(&self, width: Option<usize>) -> String {
        self.backup_line(width) + &self.usage.heading(width)
    }

    fn backup_line(&self, width: Option<usize>) -> String {
        let Some(backup) = &self.backup else {
            return String::new();
        };
        let data = describe_past(backup.before.as_deref());
        let when = format!("{} at {}{data}", backup.name, backup.taken_at);
        let exact = if backup.exact { "" } else { ", not exact" };
        let text = format!(
            "{}, transaction {}{exact}",
            when.trim_end_matches(" at "),
            backup.zxid
        );
        wrap::prose("backup:   ", &" ".repeat(10), &text, width)
    }
}

impl View for ContentsView {
    fn table(&self, wide: bool) -> Table {
        self.usage.table(wide)
    }

    fn names(&self) -> Vec<String> {
        self.usage.names()
    }

    fn text(&self, look: TextOptions) -> String {
        let text = self.usage.text(look);
        if look.wide {
            self.backup_line(look.width) + &text
        } else {
            text
        }
    }
}
