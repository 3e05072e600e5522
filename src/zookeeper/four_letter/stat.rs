//! `stat`: as `srvr`, and the connected clients.

use schemars::JsonSchema;
use serde::Serialize;

use crate::zookeeper::four_letter::cons::Connection;
use crate::zookeeper::four_letter::cons::connections;
use crate::zookeeper::four_letter::srvr::Srvr;

/// The response to `stat`.
#[derive(Clone, Debug, Default, PartialEq, JsonSchema, Serialize)]
#[schemars(deny_unknown_fields)]
pub(crate) struct Stat {
    /// The fields shared with `srvr`.
    #[serde(flatten)]
    pub(crate) srvr: Srvr,
    /// The connected clients, unordered.
    pub(crate) clients: Vec<Connection>,
}

impl Stat {
    pub(crate) fn parse(text: &str) -> Self {
        Self {
            srvr: Srvr::parse(text),
            clients: connections(text),
        }
    }
}
