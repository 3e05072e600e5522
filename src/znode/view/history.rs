//! The output of `znode history`: its table columns and JSON fields.

use schemars::JsonSchema;
use serde::Serialize;
use serde::Serializer;

use crate::ensemble::ServerId;
use crate::ensemble::Zxid;
use crate::ensemble::moment::LogPosition;
use crate::ui::Cell;
use crate::ui::Table;
use crate::ui::View;
use crate::ui::format::table;
use crate::view::API_VERSION;
use crate::znode::view::owner::OwnerView;
use crate::znode::view::owner::Owners;
use crate::znode::zookeeper::change_history::ChangeKind;
use crate::znode::zookeeper::change_history::Changes;
use crate::znode::zookeeper::change_history::LoggedChange;

const HEADERS: [&str; 7] = [
    "TIME",
    "TRANSACTION",
    "SESSION",
    "CLIENT",
    "CHANGE",
    "ZNODES",
    "PATH",
];

/// The logged changes at and below a znode.
#[derive(JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ZnodeHistory", deny_unknown_fields)]
pub(crate) struct HistoryView<'a> {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "ZnodeHistory"))]
    kind: &'static str,
    /// The id of the server whose logs were read.
    server: u8,
    /// The first transaction that was read.
    since: MomentView,
    /// The earliest moment in the logs that were read that `backup --before` accepts.
    earliest: MomentView,
    /// The changes, the oldest first.
    #[schemars(with = "Vec<ChangeView>")]
    items: Items<'a>,
}

/// The changes that end at or after a transaction. There can be millions, so each is formatted when it
/// is printed.
pub(crate) struct Items<'a> {
    pub(crate) changes: &'a Changes,
    pub(crate) since: i64,
    /// How many of the oldest are left out.
    pub(crate) skipped: usize,
    pub(crate) clients: &'a Owners,
}

impl Items<'_> {
    fn iter(&self) -> impl Iterator<Item = ChangeView> + Clone {
        let shown = self.changes.iter().filter(|it| self.since <= it.end.zxid);
        shown
            .skip(self.skipped)
            .map(|it| ChangeView::new(&it, self.clients))
    }
}

impl Serialize for Items<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

/// A point in the logs.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[schemars(rename = "Moment", deny_unknown_fields)]
struct MomentView {
    /// The time, by the leader's clock.
    time: String,
    /// The transaction id.
    zxid: Zxid,
}

/// One operation, or one recursive deletion.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ZnodeChange", deny_unknown_fields)]
struct ChangeView {
    /// The time of the first transaction, by the leader's clock.
    time: String,
    /// The first transaction. `backup --before` with this value leaves the change out.
    zxid: Zxid,
    /// The last transaction.
    last_zxid: Zxid,
    /// The session, in hexadecimal; `0x0` stands for the server itself.
    session: String,
    /// The session's client; null unless it is still connected.
    client: Option<OwnerView>,
    /// The type of change. `expired` is the end of an ephemeral, container or TTL znode.
    #[schemars(extend("enum" = ["created", "data-changed", "acl-changed", "deleted", "expired"]))]
    r#type: &'static str,
    /// The number of znodes, which exceeds 1 only for a recursive deletion.
    znodes: u64,
    /// The znode, or the root of a recursive deletion.
    path: String,
}

impl From<LogPosition> for MomentView {
    fn from(position: LogPosition) -> Self {
        Self {
            time: position.formatted_time(),
            zxid: Zxid(position.zxid.cast_unsigned()),
        }
    }
}

impl ChangeView {
    fn new(change: &LoggedChange<'_>, clients: &Owners) -> Self {
        let MomentView { time, zxid } = change.start.into();
        Self {
            time,
            zxid,
            last_zxid: Zxid(change.end.zxid.cast_unsigned()),
            session: format!("{:#x}", change.session),
            client: clients.get(&change.session.cast_unsigned()).cloned(),
            r#type: match change.kind {
                ChangeKind::Created => "created",
                ChangeKind::DataChanged => "data-changed",
                ChangeKind::AclChanged => "acl-changed",
                ChangeKind::Deleted => "deleted",
                ChangeKind::Expired => "expired",
            },
            znodes: change.znodes,
            path: change.path().to_string(),
        }
    }

    fn row(self) -> [String; 7] {
        let client = self.client.map(|it| it.pod.unwrap_or(it.address));
        [
            self.time,
            self.zxid.to_string(),
            self.session,
            client.unwrap_or_else(|| "unknown".to_owned()),
            self.r#type.to_owned(),
            self.znodes.to_string(),
            self.path,
        ]
    }
}

impl<'a> HistoryView<'a> {
    pub(crate) fn new(
        server: ServerId,
        [since, earliest]: [LogPosition; 2],
        items: Items<'a>,
    ) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "ZnodeHistory",
            server: server.get(),
            since: since.into(),
            earliest: earliest.into(),
            items,
        }
    }

    /// Returns the lines of the table, which are too many for a [`Table`].
    pub(crate) fn lines(&self, headers: bool) -> impl Iterator<Item = String> {
        let rows = self.items.iter().map(ChangeView::row);
        let lines = table::lines([HEADERS.map(str::to_owned)].into_iter().chain(rows));
        lines.skip(usize::from(!headers || self.items.iter().next().is_none()))
    }
}

impl View for HistoryView<'_> {
    fn table(&self, _: bool) -> Table {
        let mut table = Table::new(HEADERS);
        for item in self.items.iter() {
            table.row(item.row().map(Cell::new));
        }
        table
    }

    fn names(&self) -> Vec<String> {
        self.items.iter().map(|it| it.path).collect()
    }
}
