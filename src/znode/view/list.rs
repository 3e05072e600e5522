//! The output of `znode ls`, `znode tree` and `znode find`: their table columns and JSON fields.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::znode_path::ZnodePath;
use crate::ui::Cell;
use crate::ui::Table;
use crate::ui::View;
use crate::ui::format::table;
use crate::ui::format::units;
use crate::view::API_VERSION;
use crate::view::subtree_usage::format_time;
use crate::znode::view::owner::OwnerView;
use crate::znode::view::owner::Owners;
use crate::zookeeper::message::stat_and_acl::Stat;

const HEADERS: [&str; 6] = ["PATH", "CHILDREN", "DATA", "VERSION", "MODIFIED", "OWNER"];

/// Znodes without their data.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ZnodeList", deny_unknown_fields)]
pub(crate) struct ZnodeList {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "ZnodeList"))]
    kind: &'static str,
    /// The znodes, parents first and siblings sorted by name.
    items: Vec<ZnodeSummary>,
    /// The number of znodes that the session may not read. Their descendants are missing.
    refused: u64,
}

/// A znode's metadata. All fields but `path` are null if the session may not read it.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ZnodeSummary", deny_unknown_fields)]
pub(crate) struct ZnodeSummary {
    /// The znode's path.
    path: String,
    /// The creation time.
    created: Option<String>,
    /// The time of the last change to the data.
    modified: Option<String>,
    /// The number of changes to the data.
    version: Option<i32>,
    /// The session that owns an ephemeral znode, in hexadecimal; otherwise null.
    session: Option<String>,
    /// The size of the data, in bytes.
    bytes: Option<u64>,
    /// The number of children.
    children: Option<u64>,
    /// The client of an ephemeral znode; null for other znodes, or if unknown.
    owner: Option<OwnerView>,
}

impl ZnodeSummary {
    fn row(&self) -> [String; 6] {
        let owner = self
            .owner
            .as_ref()
            .map(|it| it.pod.as_ref().unwrap_or(&it.address))
            .or(self.session.as_ref());
        [
            Some(self.path.clone()),
            self.children.map(|it| it.to_string()),
            self.bytes.map(units::bytes),
            self.version.map(|it| it.to_string()),
            self.modified.clone(),
            self.version.map(|_| owner.cloned().unwrap_or_default()),
        ]
        .map(|it| it.unwrap_or_else(|| "-".to_owned()))
    }
}

impl ZnodeList {
    pub(crate) fn new(
        znodes: Vec<(ZnodePath, Option<Stat>)>,
        owners: &Owners,
        refused: u64,
    ) -> Self {
        let items = znodes.into_iter().map(|(path, stat)| {
            let session = stat.and_then(|it| it.session());
            ZnodeSummary {
                path: path.to_string(),
                created: stat.map(|it| format_time(it.ctime)),
                modified: stat.map(|it| format_time(it.mtime)),
                version: stat.map(|it| it.version),
                session: session.map(|it| format!("{it:#x}")),
                bytes: stat.map(|it| it.size()),
                children: stat.map(|it| it.children()),
                owner: session.and_then(|it| owners.get(&it).cloned()),
            }
        });
        Self {
            api_version: API_VERSION,
            kind: "ZnodeList",
            items: items.collect(),
            refused,
        }
    }

    /// The table, line by line.
    pub(crate) fn table_lines(&self) -> impl Iterator<Item = String> {
        table::lines(
            [HEADERS.map(str::to_owned)]
                .into_iter()
                .chain(self.items.iter().map(ZnodeSummary::row)),
        )
    }
}

impl View for ZnodeList {
    fn table(&self, _: bool) -> Table {
        let mut table = Table::new(HEADERS);
        for item in &self.items {
            table.row(item.row().map(Cell::new));
        }
        table
    }

    fn names(&self) -> Vec<String> {
        self.items.iter().map(|it| it.path.clone()).collect()
    }
}
