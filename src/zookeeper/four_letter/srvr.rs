//! `srvr`: version, mode, latency and last zxid.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::Mode;
use crate::ensemble::Version;
use crate::ensemble::zxid::Zxid;
use crate::zookeeper::four_letter::line_parser::after;
use crate::zookeeper::four_letter::line_parser::number;
use crate::zookeeper::four_letter::line_parser::triple;

/// The response to `srvr`.
#[derive(Clone, Debug, Default, PartialEq, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct Srvr {
    /// Version and build, as printed.
    pub(crate) version_text: Option<String>,
    /// The major, minor and patch version.
    pub(crate) version: Option<Version>,
    /// Request latency since the start or the last `srst`, in milliseconds.
    pub(crate) latency: Option<Latency>,
    /// Packets received.
    pub(crate) received: Option<i64>,
    /// Packets sent.
    pub(crate) sent: Option<i64>,
    /// The number of open connections, including that of this query.
    pub(crate) connections: Option<i64>,
    /// The number of queued requests.
    pub(crate) outstanding: Option<i64>,
    /// The last transaction.
    pub(crate) zxid: Option<Zxid>,
    /// The server's mode. A server that was removed from the ensemble still reports `follower`.
    pub(crate) mode: Option<Mode>,
    /// Whether the server has no quorum and serves only read-only clients.
    pub(crate) read_only: bool,
    /// The number of znodes.
    pub(crate) node_count: Option<i64>,
    /// Proposal sizes in bytes, or −1 before the first proposal. Only the leader reports them.
    pub(crate) proposal_sizes: Option<ProposalSizes>,
}

/// Request latency in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, JsonSchema, Serialize)]
#[schemars(deny_unknown_fields)]
pub(crate) struct Latency {
    pub(crate) min: f64,
    pub(crate) avg: f64,
    pub(crate) max: f64,
}

/// Sizes of proposals in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[schemars(deny_unknown_fields)]
pub(crate) struct ProposalSizes {
    pub(crate) last: i64,
    pub(crate) min: i64,
    pub(crate) max: i64,
}

impl Srvr {
    pub(crate) fn parse(text: &str) -> Self {
        let version_text = after(text, "Zookeeper version:");
        let latency = after(text, "Latency min/avg/max:").and_then(triple);
        let sizes = after(text, "Proposal sizes last/min/max:").and_then(triple);
        Self {
            version: version_text.and_then(|text| text.parse().ok()),
            version_text: version_text.map(str::to_owned),
            latency: latency.map(|[min, avg, max]| Latency { min, avg, max }),
            received: number(text, "Received:"),
            sent: number(text, "Sent:"),
            connections: number(text, "Connections:"),
            outstanding: number(text, "Outstanding:"),
            zxid: number(text, "Zxid:"),
            mode: number(text, "Mode:"),
            read_only: after(text, "READ-ONLY mode").is_some(),
            node_count: number(text, "Node count:"),
            proposal_sizes: sizes.map(|[last, min, max]| ProposalSizes { last, min, max }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_read_only_server_says_so_twice() {
        let srvr =
            Srvr::parse("READ-ONLY mode; serving only read-only clients\r\nMode: read-only\r\n");
        assert_eq!((srvr.read_only, srvr.mode), (true, Some(Mode::ReadOnly)));
        assert_eq!(srvr.node_count, None);
    }
}
