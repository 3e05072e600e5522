//! A znode and the sizes in its subtree, as `backup show` and `znode du` print them.
//! It has the columns, and the thresholds for showing a large znode or a high sequence counter.

use std::cmp::Reverse;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::formatting::count;
use crate::ui::Cell;
use crate::ui::Table;
use crate::ui::TextOptions;
use crate::ui::View;
use crate::ui::format::table;
use crate::ui::format::units::bytes;
use crate::ui::format::units::size;
use crate::ui::format::wrap;
use crate::view::backup_summary::Subtree;
use crate::view::backup_summary::largest;
use crate::zookeeper::acl_text;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::child_lists::ChildList;
use crate::zookeeper::snapshot::child_lists::ChildLists;
use crate::zookeeper::snapshot::statistics::Contents;
use crate::zookeeper::snapshot::znode::StoredZnode;

const HEADERS: [&str; 3] = ["PATH", "ZNODES", "DATA"];

/// The number of largest znodes that `-o wide` lists.
const LARGE: usize = 5;

/// The size from which a znode is listed without `-o wide`: a tenth of what clients can read.
const NOTABLE_BYTES: u64 = 100 << 10;

/// The value from which a sequence counter is shown: half of its range.
const HIGH_COUNTER: u32 = 1 << 30;

/// A znode and the sizes in its subtree.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SubtreeUsage {
    /// The requested znode.
    node: NodeView,
    /// The number of znodes in the subtree, including its root.
    nodes: u64,
    /// The size of the subtree's data, in bytes.
    bytes: u64,
    /// The znodes in the subtree with the most data.
    largest: Vec<Subtree>,
    /// The children's subtrees, largest first.
    pub(crate) children: Vec<Subtree>,
    /// The znodes with the largest child lists in bytes, largest first.
    longest_lists: Vec<ChildListView>,
    /// The znode with the highest sequence counter; null if no znode ever had a child.
    highest_counter: Option<ChildListView>,
}

/// The child list of a znode.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ChildList", deny_unknown_fields)]
struct ChildListView {
    /// The znode's path.
    path: String,
    /// The number of children.
    children: u64,
    /// The size of the child names in a response, in bytes. It must fit the client's
    /// `jute.maxbuffer`.
    bytes: u64,
    /// The number of the next sequential child. It overflows after 2147483647.
    counter: i32,
}

impl From<ChildList> for ChildListView {
    fn from(list: ChildList) -> Self {
        Self {
            path: if list.path.is_empty() {
                "/".to_owned()
            } else {
                list.path
            },
            children: list.children,
            bytes: list.bytes,
            counter: list.counter,
        }
    }
}

/// A znode.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Node", deny_unknown_fields)]
pub(crate) struct NodeView {
    /// The znode's path.
    pub(crate) path: String,
    /// The data in Base64. Null is distinct from empty.
    data: Option<String>,
    /// The ACL in zkCli's format, such as `world:anyone:cdrwa`, with password digests replaced by
    /// `x`. Null if the ACL is unknown.
    pub(crate) acl: Option<Vec<String>>,
    /// The creation time.
    pub(crate) created: String,
    /// The time of the last change to the data.
    pub(crate) modified: String,
    /// The number of changes to the data.
    pub(crate) version: i32,
    /// The session that owns an ephemeral znode, in hexadecimal; otherwise null.
    pub(crate) session: Option<String>,
}

impl NodeView {
    /// Describes the znode in one line. ZooKeeper's built-in znodes have no modification time.
    fn summary(&self) -> String {
        let mut parts = vec![self.path.clone(), format!("version {}", self.version)];
        if self.modified != format!("{:.3}", Timestamp::UNIX_EPOCH) {
            parts.push(format!("modified {}", self.modified));
        }
        if let Some(session) = &self.session {
            parts.push(format!("ephemeral (session {session})"));
        }
        parts.join(", ")
    }

    pub(crate) fn new(node: &StoredZnode, acl: Option<Vec<Acl>>) -> Self {
        Self {
            path: node.name().to_owned(),
            data: node.data.as_ref().map(|it| BASE64_STANDARD.encode(it)),
            acl: acl.map(|list| list.iter().map(acl_text::format_entry).collect()),
            created: format_time(node.stat.ctime),
            modified: format_time(node.stat.mtime),
            version: node.stat.version,
            session: node.stat.session().map(|it| format!("{it:#x}")),
        }
    }
}

/// Measures a znode and its descendants, which a snapshot has in depth-first order.
#[derive(Default)]
pub(crate) struct SubtreeSizes {
    contents: Contents,
    lists: ChildLists,
    children: Vec<Subtree>,
}

impl SubtreeSizes {
    pub(crate) fn count(&mut self, node: &StoredZnode) {
        self.count_with_size(node, node.size());
    }

    /// Counts a znode whose data was not read.
    pub(crate) fn count_with_size(&mut self, node: &StoredZnode, bytes: u64) {
        match self.children.last_mut() {
            None if self.contents.nodes == 0 => {}
            Some(child) if node.is_within(&child.path) => {
                child.nodes += 1;
                child.bytes += bytes;
            }
            _ => self.children.push(Subtree {
                path: node.path.clone(),
                nodes: 1,
                bytes,
            }),
        }
        self.contents.count_totals(node, bytes);
        self.lists.count(node);
    }
}

fn row(child: &Subtree) -> [String; 3] {
    [
        child.path.clone(),
        child.nodes.to_string(),
        bytes(child.bytes),
    ]
}

impl SubtreeUsage {
    pub(crate) fn new(node: NodeView, sizes: SubtreeSizes) -> Self {
        let SubtreeSizes {
            contents,
            lists,
            mut children,
        } = sizes;
        children
            .sort_unstable_by(|a, b| (b.bytes, b.nodes, &a.path).cmp(&(a.bytes, a.nodes, &b.path)));
        let (longest, highest) = lists.finish();
        Self {
            node,
            nodes: contents.nodes,
            bytes: contents.bytes,
            largest: largest(&contents),
            children,
            longest_lists: longest.into_iter().map(Into::into).collect(),
            highest_counter: highest.map(Into::into),
        }
    }

    /// The table of children, line by line.
    pub(crate) fn table_lines(&self) -> impl Iterator<Item = String> {
        table::lines(
            [HEADERS.map(str::to_owned)]
                .into_iter()
                .chain(self.children.iter().map(row)),
        )
    }

    /// The text above the table of `-o wide`.
    pub(crate) fn heading(&self, width: Option<usize>) -> String {
        self.summary(true, width) + "\n"
    }

    /// Describes the subtree as a whole. Without `wide`, it has only the total and what needs attention.
    pub(crate) fn summary(&self, wide: bool, width: Option<usize>) -> String {
        let line = |it: &String| wrap::prose(&it[..10], &" ".repeat(10), &it[10..], width);
        self.summary_lines(wide).iter().map(line).collect()
    }

    /// Lists the largest responses that clients can request, ranking data and child lists together,
    /// and a sequence counter that approaches overflow.
    fn extremes(&self, min_bytes: u64) -> Vec<String> {
        let data = self.largest.iter();
        let data = data.map(|it| (it.bytes, format!("{}, {}", it.path, size(it.bytes))));
        let lists = self.longest_lists.iter().map(|it| {
            let names = count(it.children, "child name");
            (
                it.bytes,
                format!("{}, {} in {names}", it.path, size(it.bytes)),
            )
        });
        let mut large: Vec<(u64, String)> = data.chain(lists).collect();
        large.sort_by_key(|(bytes, _)| Reverse(*bytes));
        let large = large
            .iter()
            .take(LARGE)
            .filter(|(bytes, _)| min_bytes <= *bytes)
            .map(|(_, it)| format!("large:    {it}"));
        let high = self.highest_counter.iter();
        let high = high.filter(|it| HIGH_COUNTER <= it.counter.cast_unsigned());
        let high = high.map(|it| {
            let (path, counter, last) = (&it.path, it.counter, i32::MAX);
            format!("counter:  {path}, {counter}; sequence numbers overflow after {last}")
        });
        large.chain(high).collect()
    }

    fn summary_lines(&self, wide: bool) -> Vec<String> {
        let (node, mut lines) = (&self.node, Vec::new());
        if wide {
            let acl = node.acl.as_ref().map_or("-".to_owned(), |it| it.join(", "));
            lines.push(format!("znode:    {}", node.summary()));
            lines.push(format!("acl:      {acl}"));
        }
        let (znodes, data) = (count(self.nodes, "znode"), size(self.bytes));
        lines.push(format!("in all:   {znodes} with {data} of data"));
        lines.extend(self.extremes(if wide { 0 } else { NOTABLE_BYTES }));
        lines
    }
}

impl View for SubtreeUsage {
    fn table(&self, _: bool) -> Table {
        let mut table = Table::new(HEADERS);
        for it in &self.children {
            table.row(row(it).map(Cell::new));
        }
        table
    }

    fn names(&self) -> Vec<String> {
        self.children.iter().map(|it| it.path.clone()).collect()
    }

    fn text(&self, look: TextOptions) -> String {
        let table = self
            .table(look.wide)
            .render(look.headers, look.table_style());
        if !look.wide || !look.headers {
            return table;
        }
        if self.children.is_empty() {
            return format!("{}\n", self.heading(look.width).trim_end());
        }
        self.heading(look.width) + &table
    }
}

/// Formats milliseconds since 1970.
pub(crate) fn format_time(milliseconds: i64) -> String {
    format!(
        "{:.3}",
        Timestamp::from_millisecond(milliseconds).unwrap_or_default()
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::zookeeper::snapshot::znode::StatPersisted;

    #[test]
    fn a_long_list_ranks_above_small_data_and_a_high_counter_is_named() {
        let node = |path: String, cversion| StoredZnode {
            path,
            data: Some(vec![b'v']),
            acl: -1,
            stat: StatPersisted {
                cversion,
                ..StatPersisted::default()
            },
        };
        let log = node("/log".to_owned(), i32::MAX - 600);
        let entries = (0..30_000).map(|it| node(format!("/log/n{it:060}"), 0));
        let mut sizes = SubtreeSizes::default();
        for node in [log.clone()].into_iter().chain(entries) {
            sizes.count(&node);
        }
        let view = SubtreeUsage::new(NodeView::new(&log, None), sizes);
        assert!(view.table_lines().collect::<String>() == view.table(false).render(true, false));
        let lines = view.extremes(0);
        assert_eq!(lines[0], "large:    /log, 1.9Mi in 30000 child names");
        assert_eq!(
            lines[LARGE..],
            ["counter:  /log, 2147483047; sequence numbers overflow after 2147483647"]
        );
    }

    #[test]
    fn no_digest_of_a_password_is_shown() {
        let acl = Acl {
            perms: Acl::READ | Acl::ADMIN,
            scheme: "digest".to_owned(),
            id: "ada:c2VjcmV0".to_owned(),
        };
        assert_eq!(acl_text::format_entry(&acl), "digest:ada:x:ra");
        assert_eq!(
            acl_text::format_entry(&Acl::world(Acl::ALL)),
            "world:anyone:cdrwa"
        );
    }
}
