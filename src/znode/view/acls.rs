//! The output of `znode acl get` and `znode acl audit`: their table columns and JSON fields.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ui::Cell;
use crate::ui::Table;
use crate::ui::View;
use crate::ui::terminal::escape;
use crate::view::API_VERSION;

/// The ACLs of znodes.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ZnodeAclList", deny_unknown_fields)]
pub(crate) struct AclList {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "ZnodeAclList"))]
    kind: &'static str,
    /// The znodes, parents first.
    items: Vec<AclView>,
    /// The number of znodes that the session may not read. Their descendants are missing.
    refused: u64,
}

/// A znode's ACL.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ZnodeAcl", deny_unknown_fields)]
pub(crate) struct AclView {
    /// The znode's path.
    pub(crate) path: String,
    /// The ACL in zkCli's format, with password hashes replaced by `x`.
    pub(crate) acl: Vec<String>,
    /// The number of changes to the ACL.
    pub(crate) aversion: i32,
}

impl AclList {
    pub(crate) fn new(items: Vec<AclView>, refused: u64) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "ZnodeAclList",
            items,
            refused,
        }
    }
}

impl View for AclList {
    fn table(&self, _: bool) -> Table {
        let mut table = Table::new(["PATH", "ACL"]);
        for item in &self.items {
            table.row([&item.path, &escape::name(&item.acl.join(","))].map(Cell::new));
        }
        table
    }

    fn names(&self) -> Vec<String> {
        self.items.iter().map(|it| it.path.clone()).collect()
    }
}

/// The znodes that anyone may change or delete, or whose ACL no client can satisfy.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ZnodeAclAudit", deny_unknown_fields)]
pub(crate) struct AuditView {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "ZnodeAclAudit"))]
    kind: &'static str,
    /// The znodes with problems, parents first.
    items: Vec<AuditRow>,
    /// The number of znodes that the session may not read. Their descendants are missing.
    refused: u64,
}

/// A znode, and its descendants with the same ACL and problems.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ZnodeAclProblems", deny_unknown_fields)]
pub(crate) struct AuditRow {
    /// The znode's path.
    pub(crate) path: String,
    /// The ACL in zkCli's format, with password hashes replaced by `x`.
    pub(crate) acl: Vec<String>,
    /// The number of znodes that this item stands for.
    pub(crate) nodes: u64,
    /// Any of `world-write`, `world-admin`, `world-create`, `world-delete`, `unsatisfiable`, `stale-password`, `deleted-user` and `unknown-user`.
    pub(crate) problems: Vec<&'static str>,
}

impl AuditView {
    pub(crate) fn new(items: Vec<AuditRow>, refused: u64) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "ZnodeAclAudit",
            items,
            refused,
        }
    }
}

impl View for AuditView {
    fn table(&self, _: bool) -> Table {
        let mut table = Table::new(["PATH", "ZNODES", "PROBLEMS", "ACL"]).with_key_columns(1);
        for item in &self.items {
            table.row(
                [
                    &item.path,
                    &item.nodes.to_string(),
                    &item.problems.join(","),
                    &escape::name(&item.acl.join(",")),
                ]
                .map(Cell::new),
            );
        }
        table
    }

    fn names(&self) -> Vec<String> {
        self.items.iter().map(|it| it.path.clone()).collect()
    }
}
