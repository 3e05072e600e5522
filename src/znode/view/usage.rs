//! The output of `znode du`. The table and the summary come from `view::subtree_usage`.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ui::Table;
use crate::ui::TextOptions;
use crate::ui::View;
use crate::view::API_VERSION;
use crate::view::subtree_usage::SubtreeUsage;

/// A znode of a running ensemble and the sizes in its subtree.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ZnodeUsage", deny_unknown_fields)]
pub(crate) struct UsageView {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "ZnodeUsage"))]
    kind: &'static str,
    #[serde(flatten)]
    usage: SubtreeUsage,
    /// The number of znodes that the session may not read. Their descendants are missing.
    refused: u64,
}

impl UsageView {
    pub(crate) fn new(usage: SubtreeUsage, refused: u64) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "ZnodeUsage",
            usage,
            refused,
        }
    }
}

impl View for UsageView {
    fn table(&self, wide: bool) -> Table {
        self.usage.table(wide)
    }

    fn names(&self) -> Vec<String> {
        self.usage.names()
    }

    fn text(&self, look: TextOptions) -> String {
        let table = self
            .table(look.wide)
            .render(look.headers, look.table_style());
        let summary = self.usage.summary(look.wide, look.width);
        if !look.headers {
            table
        } else if self.usage.children.is_empty() {
            summary
        } else {
            format!("{table}\n{summary}")
        }
    }
}
