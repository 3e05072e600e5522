//! The output of `znode get` and `znode stat`: the labelled rows and JSON fields of one znode.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::formatting::count;
use crate::ensemble::znode_path::ZnodePath;
use crate::ui::Cell;
use crate::ui::Table;
use crate::ui::TextOptions;
use crate::ui::View;
use crate::view::API_VERSION;
use crate::view::subtree_usage::NodeView;
use crate::znode::view::owner::OwnerView;
use crate::znode::view::owner::Owners;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::snapshot::znode::StoredZnode;

/// A znode with its data and metadata.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Znode", deny_unknown_fields)]
pub(crate) struct ZnodeView {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "Znode"))]
    kind: &'static str,
    #[serde(flatten)]
    node: NodeView,
    /// The size of the data, in bytes.
    bytes: u64,
    /// The number of children.
    children: u64,
    /// The number of changes to the children.
    cversion: i32,
    /// The number of changes to the ACL.
    aversion: i32,
    /// The transaction that created the znode, in hexadecimal.
    czxid: String,
    /// The transaction that last changed the data.
    mzxid: String,
    /// The transaction that last added or removed a child.
    pzxid: String,
    /// The client of an ephemeral znode; null for other znodes, or if unknown.
    owner: Option<OwnerView>,
    #[serde(skip)]
    is_null: bool,
}

impl ZnodeView {
    pub(crate) fn new(
        path: &ZnodePath,
        data: Option<Vec<u8>>,
        stat: &Stat,
        acl: Option<Vec<Acl>>,
        owners: &Owners,
    ) -> Self {
        let [czxid, mzxid, pzxid] =
            [stat.czxid, stat.mzxid, stat.pzxid].map(|it| format!("{it:#x}"));
        Self {
            api_version: API_VERSION,
            kind: "Znode",
            is_null: data.is_none(),
            node: NodeView::new(&StoredZnode::from_reply(path, data, stat), acl),
            bytes: stat.size(),
            children: stat.children(),
            cversion: stat.cversion,
            aversion: stat.aversion,
            czxid,
            mzxid,
            pzxid,
            owner: stat.session().and_then(|it| owners.get(&it).cloned()),
        }
    }
}

impl View for ZnodeView {
    fn table(&self, _: bool) -> Table {
        let node = &self.node;
        let mut table = Table::new(["FIELD", "VALUE"]);
        let mut row = |field: &str, value: Option<String>| {
            table.row([field, value.as_deref().unwrap_or("unknown")].map(Cell::new));
        };
        row("Path:", Some(node.path.clone()));
        let data = if self.is_null {
            "null".to_owned()
        } else {
            count(self.bytes, "byte")
        };
        row("Data:", Some(data));
        row("Children:", Some(self.children.to_string()));
        row("ACL:", node.acl.as_ref().map(|it| it.join(",")));
        row(
            "Created:",
            Some(format!("{}, zxid {}", node.created, self.czxid)),
        );
        row(
            "Modified:",
            Some(format!("{}, zxid {}", node.modified, self.mzxid)),
        );
        row("Version:", Some(node.version.to_string()));
        row(
            "Child version:",
            Some(format!("{}, zxid {}", self.cversion, self.pzxid)),
        );
        row("ACL version:", Some(self.aversion.to_string()));
        if node.session.is_some() {
            row("Owner session:", node.session.clone());
            row(
                "Owner address:",
                self.owner.as_ref().map(|it| it.address.clone()),
            );
            row(
                "Owner pod:",
                self.owner.as_ref().and_then(|it| it.pod.clone()),
            );
        }
        table
    }

    fn names(&self) -> Vec<String> {
        vec![self.node.path.clone()]
    }

    fn text(&self, look: TextOptions) -> String {
        self.table(look.wide).render(false, look.color)
    }
}
