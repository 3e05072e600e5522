//! One line of `znode watch`.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::znode_path::ZnodePath;
use crate::ui::terminal::escape;
use crate::view::API_VERSION;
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

    pub(crate) fn line(&self) -> String {
        format!(
            "{}   {:16}   {}\n",
            self.time,
            self.r#type,
            escape::name(&self.path)
        )
    }
}
