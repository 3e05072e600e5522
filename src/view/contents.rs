//! `backup show`: one node of a backup, and what is below it. Must not know how the backup is read.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::text::count;
use crate::ui::Cell;
use crate::ui::Look;
use crate::ui::Table;
use crate::ui::View;
use crate::ui::format::age::bytes;
use crate::ui::format::age::size;
use crate::ui::format::wrap;
use crate::view::API_VERSION;
use crate::view::backup::BackupView;
use crate::view::backup::Subtree;
use crate::view::backup::largest;
use crate::view::backup::parts;
use crate::view::clean;
use crate::zookeeper::copy::contents::Contents;
use crate::zookeeper::copy::node::Node;
use crate::zookeeper::message::record::Acl;

/// A node of a backup, and what is below it.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "BackupContents", deny_unknown_fields)]
pub(crate) struct ContentsView {
    /// The version of this shape.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The name of this shape.
    #[schemars(extend("const" = "BackupContents"))]
    kind: &'static str,
    /// The manifest; null of a single snapshot.
    backup: Option<BackupView>,
    /// The node.
    node: NodeView,
    /// How many nodes it and all below it are.
    nodes: u64,
    /// The bytes of their data.
    bytes: u64,
    /// Those of them with the most data.
    largest: Vec<Subtree>,
    /// Its children, those with the most data below them first.
    children: Vec<Subtree>,
}

/// A node.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Node", deny_unknown_fields)]
pub(crate) struct NodeView {
    /// Its path.
    path: String,
    /// Its data in Base64; null is not the same as empty.
    data: Option<String>,
    /// Its access list, as zkCli writes it: `world:anyone:cdrwa`. A password's digest is `x`. Null if the file lacks the list.
    acl: Option<Vec<String>>,
    /// When it was created.
    created: String,
    /// When its data last changed.
    modified: String,
    /// How often its data changed.
    version: i32,
    /// The session that it ends with, in hexadecimal; null if it stays.
    session: Option<String>,
}

impl NodeView {
    pub(crate) fn new(node: &Node, acl: Option<Vec<Acl>>) -> Self {
        let time = |it| format!("{:.3}", Timestamp::from_millisecond(it).unwrap_or_default());
        Self {
            path: node.name().to_owned(),
            data: node.data.as_ref().map(|it| BASE64_STANDARD.encode(it)),
            acl: acl.map(|list| list.iter().map(entry).collect()),
            created: time(node.stat.ctime),
            modified: time(node.stat.mtime),
            version: node.stat.version,
            session: node.stat.session().map(|it| format!("{it:#x}")),
        }
    }
}

/// Without the digest of a password, as a server shows it to those who may not change it.
fn entry(acl: &Acl) -> String {
    let all = [Acl::CREATE, Acl::DELETE, Acl::READ, Acl::WRITE, Acl::ADMIN];
    let allowed = all.iter().zip("cdrwa".chars());
    let allowed = allowed.filter_map(|(bit, letter)| (acl.perms & bit != 0).then_some(letter));
    let id = match acl.id.split_once(':') {
        Some((user, _)) if acl.scheme == "digest" => format!("{user}:x"),
        _ => acl.id.clone(),
    };
    format!("{}:{id}:{}", acl.scheme, allowed.collect::<String>())
}

impl ContentsView {
    pub(crate) fn new(mut backup: Option<BackupView>, node: NodeView, contents: &Contents) -> Self {
        if let Some(settings) = backup.as_mut().and_then(|it| it.ensemble.as_mut()) {
            clean::object(settings);
        }
        Self {
            api_version: API_VERSION,
            kind: "BackupContents",
            backup,
            node,
            nodes: contents.nodes,
            bytes: contents.bytes,
            largest: largest(contents),
            children: parts(contents),
        }
    }

    /// What `-o wide` says above the table.
    fn about(&self) -> Vec<String> {
        let of = |it: &BackupView| {
            let when = format!("{} at {}", it.name, it.taken_at);
            let exact = if it.exact { "" } else { ", not exact" };
            format!(
                "backup:   {}, transaction {}{exact}",
                when.trim_end_matches(" at "),
                it.zxid
            )
        };
        let (node, data) = (&self.node, size(self.bytes));
        let acl = node.acl.as_ref().map_or("-".to_owned(), |it| it.join(", "));
        let large = |it: &Subtree| format!("large:    {}, {}", it.path, size(it.bytes));
        let lines = [
            format!(
                "node:     {}, version {}, modified {}",
                node.path, node.version, node.modified
            ),
            format!("acl:      {acl}"),
            format!(
                "in all:   {} with {data} of data",
                count(self.nodes, "node")
            ),
        ];
        let lines = self.backup.iter().map(of).chain(lines);
        lines.chain(self.largest.iter().map(large)).collect()
    }
}

impl View for ContentsView {
    fn table(&self, _: bool) -> Table {
        let mut table = Table::new(["path", "nodes", "data"]);
        for it in &self.children {
            table.row([it.path.clone(), it.nodes.to_string(), bytes(it.bytes)].map(Cell::new));
        }
        table
    }

    fn names(&self) -> Vec<String> {
        self.children.iter().map(|it| it.path.clone()).collect()
    }

    fn text(&self, look: Look) -> String {
        let table = self.table(look.wide).render(look.headers, look.paper());
        if !look.wide {
            return table;
        }
        let line = |it: &String| wrap::prose(&it[..10], &" ".repeat(10), &it[10..], look.width);
        self.about().iter().map(line).collect::<String>() + "\n" + &table
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_digest_of_a_password_is_shown() {
        let acl = Acl {
            perms: Acl::READ | Acl::ADMIN,
            scheme: "digest".to_owned(),
            id: "ada:c2VjcmV0".to_owned(),
        };
        assert_eq!(entry(&acl), "digest:ada:x:ra");
        assert_eq!(entry(&Acl::world(Acl::ALL)), "world:anyone:cdrwa");
    }
}
