//! A parsed line of a server's log.

use k8s_openapi::jiff::Timestamp;

use crate::engine::server_log::Level;
use crate::ensemble::ServerId;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Line {
    pub(super) server: ServerId,
    /// The timestamp, from the node's clock.
    pub(super) time: Timestamp,
    /// The timestamp of the message's first line. Sorting by it keeps multi-line messages together.
    pub(super) message_start: Timestamp,
    /// The level of the enclosing message, if known.
    pub(super) level: Option<Level>,
    pub(super) text: String,
}
