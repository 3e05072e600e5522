//! One line of `znode watch`.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::znode_path::ZnodePath;
use crate::ui::terminal::escape;
use crate::view::API_VERSION;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::message::watch_event::WatchEvent;
use crate::zookeeper::message::watch_event::ZnodeChange;

/// A change to a znode, or the beginning or end of a gap in which events are missing.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ZnodeEvent", deny_unknown_fields)]
pub(crate) struct EventView {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "ZnodeEvent"))]
    kind: &'static str,
    /// The time at which the plugin received the event.
    time: String,
    /// The type of event. Changes between `disconnected` and `reconnected` are not reported.
    #[schemars(extend("enum" = ["created", "deleted", "data-changed", "children-changed", "disconnected", "reconnected"]))]
    r#type: &'static str,
    /// The znode that changed, or the watched znode.
    path: String,
    /// The transaction of a change, in hexadecimal; null before ZooKeeper 3.9.
    zxid: Option<String>,
    /// With --data, the znode as it was read after the event. Absent if it could no longer be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    znode: Option<ReadData>,
}

/// A znode's data.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[schemars(deny_unknown_fields)]
struct ReadData {
    /// The data in Base64. Null is distinct from empty.
    data: Option<String>,
    /// The number of changes to the data.
    version: i32,
    #[serde(skip)]
    text: String,
}

impl EventView {
    pub(crate) fn new(time: Timestamp, r#type: &'static str, path: &ZnodePath) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "ZnodeEvent",
            time: format!("{time:.3}"),
            r#type,
            path: path.to_string(),
            zxid: None,
            znode: None,
        }
    }

    pub(crate) fn of_change(time: Timestamp, event: &WatchEvent) -> Self {
        let name = match event.change {
            ZnodeChange::Created => "created",
            ZnodeChange::Deleted => "deleted",
            ZnodeChange::DataChanged => "data-changed",
            ZnodeChange::ChildrenChanged => "children-changed",
        };
        Self {
            zxid: event.zxid.map(|it| format!("{it:#x}")),
            ..Self::new(time, name, &event.path)
        }
    }

    pub(crate) fn with_data(self, read: Option<(Option<Vec<u8>>, Stat)>) -> Self {
        let znode = read.map(|(data, stat)| ReadData {
            text: escape::name(&String::from_utf8_lossy(
                data.as_deref().unwrap_or_default(),
            )),
            data: data.map(|it| BASE64_STANDARD.encode(it)),
            version: stat.version,
        });
        Self { znode, ..self }
    }

    pub(crate) fn line(&self) -> String {
        let data = self
            .znode
            .as_ref()
            .map(|it| format!("   version {}   {}", it.version, it.text));
        format!(
            "{}   {:16}   {}{}\n",
            self.time,
            self.r#type,
            escape::name(&self.path),
            data.unwrap_or_default()
        )
    }
}
