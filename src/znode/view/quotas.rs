//! The output of `znode quota get`: the columns and JSON fields for usage and limits.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::znode_path::ZnodePath;
use crate::ui::Cell;
use crate::ui::Table;
use crate::ui::View;
use crate::ui::format::units;
use crate::view::API_VERSION;
use crate::zookeeper::quota::Quota;

/// Quotas and their usage.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ZnodeQuotaList", deny_unknown_fields)]
pub(crate) struct QuotaList {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "ZnodeQuotaList"))]
    kind: &'static str,
    /// Whether the server that was asked enforces quotas; null if unknown.
    enforced: Option<bool>,
    /// The quotas.
    items: Vec<QuotaView>,
}

/// The quota of a subtree.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ZnodeQuota", deny_unknown_fields)]
pub(crate) struct QuotaView {
    /// The root of the subtree.
    path: String,
    /// The number of znodes, including the root.
    count: Amounts,
    /// The size of the data, in bytes.
    bytes: Amounts,
}

/// The usage and the limits of one resource.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "QuotaAmounts", deny_unknown_fields)]
pub(crate) struct Amounts {
    /// The amount in use; null if unknown.
    used: Option<u64>,
    /// The limit above which servers log a warning; null if there is none.
    soft_limit: Option<u64>,
    /// The limit above which servers refuse writes; null if there is none.
    hard_limit: Option<u64>,
}

impl Amounts {
    fn cells(&self, format: fn(u64) -> String) -> [Cell; 2] {
        // Where both limits are set, servers check only the hard one.
        let limit = self
            .hard_limit
            .map(|it| format(it) + " (hard)")
            .or(self.soft_limit.map(|it| format(it) + " (soft)"));
        [
            self.used.map(format).map_or_else(Cell::unknown, Cell::new),
            Cell::new(limit.unwrap_or_default()),
        ]
    }
}

impl QuotaView {
    pub(crate) fn new(path: &ZnodePath, limits: Quota, usage: Quota) -> Self {
        Self {
            path: path.to_string(),
            count: Amounts {
                used: usage.count,
                soft_limit: limits.count,
                hard_limit: limits.hard_count,
            },
            bytes: Amounts {
                used: usage.bytes,
                soft_limit: limits.bytes,
                hard_limit: limits.hard_bytes,
            },
        }
    }
}

impl QuotaList {
    pub(crate) fn new(items: Vec<QuotaView>, enforced: Option<bool>) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "ZnodeQuotaList",
            enforced,
            items,
        }
    }
}

impl View for QuotaList {
    fn table(&self, _: bool) -> Table {
        let mut table = Table::new(["PATH", "ZNODES", "ZNODE-LIMIT", "DATA", "DATA-LIMIT"]);
        for item in &self.items {
            table.row(
                [Cell::new(&item.path)]
                    .into_iter()
                    .chain(item.count.cells(|it| it.to_string()))
                    .chain(item.bytes.cells(units::bytes)),
            );
        }
        table
    }

    fn names(&self) -> Vec<String> {
        self.items.iter().map(|it| it.path.clone()).collect()
    }
}
