//! Defines the columns of `top` and computes its rows: the load of servers (such as latency and
//! fsync time), clients and top-level znodes, from two samples of each server.
//!
//! Rates include the kubelet's probes and the sessions' pings. A connection that closes between two
//! samples is not counted for its client. A client keeps its address as its name if its pod may not
//! be listed, or if it uses `hostNetwork` or a proxy. A path's reads are summed over all servers,
//! and each write counts once.

use std::collections::BTreeMap;
use std::net::IpAddr;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::Mode;
use crate::ensemble::ServerId;
use crate::ensemble::load_sample::Breakdown;
use crate::ensemble::load_sample::HEAP_MAX;
use crate::ensemble::load_sample::HEAP_USED;
use crate::ensemble::load_sample::LoadInterval;
use crate::ensemble::load_sample::LoadSample;
use crate::ensemble::load_sample::LoadSamples;
use crate::ensemble::zxid;
use crate::ui::format::units;

/// A server's load. A null field is unknown.
#[derive(Clone, Debug, Default, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct ServerLoad {
    /// The server's id.
    server: u8,
    /// The server's mode, such as `leader`.
    role: Option<String>,
    /// The requests per second, including pings.
    requests_per_second: Option<f64>,
    /// The mean latency in the interval; also null without requests.
    latency_ms: Option<f64>,
    /// The mean time of an fsync in the interval; also null without writes.
    fsync_ms: Option<f64>,
    /// The number of waiting requests.
    outstanding: Option<u64>,
    /// The number of transactions that the server is behind the leader.
    lag: Option<u64>,
    /// The number of client connections.
    connections: Option<u64>,
    /// The used heap, including garbage.
    heap_bytes: Option<u64>,
    /// The limit of the heap.
    max_heap_bytes: Option<u64>,
}

/// The load from one client address, at all servers. A null field is unknown.
#[derive(Clone, Debug, Default, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct ClientLoad {
    /// The client's IP address.
    pub(crate) address: String,
    /// The namespace of the pod with that address.
    pub(crate) namespace: Option<String>,
    /// The pod with that address.
    pub(crate) pod: Option<String>,
    /// The requests per second, including pings.
    requests_per_second: Option<f64>,
    /// The number of connected sessions.
    sessions: u64,
    /// The number of data watches. Servers do not list one-time child watches.
    watches: Option<u64>,
    /// The number of ephemeral znodes.
    ephemerals: Option<u64>,
}

/// The traffic of a top-level znode and its descendants.
#[derive(Clone, Debug, Default, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct PathLoad {
    /// The znode's path.
    path: String,
    /// The bytes read per second, at all servers.
    read_bytes_per_second: f64,
    /// The bytes written per second.
    written_bytes_per_second: f64,
}

/// A row of `top`.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(untagged)]
pub(crate) enum TopItem {
    Server(ServerLoad),
    Client(ClientLoad),
    Path(PathLoad),
}

/// Returns the column names, and the index of the column that measures activity.
pub(crate) fn columns(by: Breakdown) -> (&'static [&'static str], usize) {
    match by {
        Breakdown::Server => (
            &[
                "SERVER", "ROLE", "REQ/S", "LATENCY", "FSYNC", "WAITING", "LAG", "CONNS", "HEAP",
            ],
            2,
        ),
        Breakdown::Client => (
            &[
                "NAMESPACE",
                "CLIENT",
                "REQ/S",
                "SESSIONS",
                "WATCHES",
                "EPHEMERALS",
            ],
            2,
        ),
        Breakdown::Path => (&["PATH", "READ/S", "WRITTEN/S", "TOTAL/S"], 3),
    }
}

/// The text of a cell, and the number by which it is sorted.
pub(crate) type TopCell = (String, Option<f64>);

impl TopItem {
    /// Identifies the row across refreshes.
    pub(crate) fn key(&self) -> String {
        match self {
            Self::Server(it) => it.server.to_string(),
            Self::Client(it) => it.address.clone(),
            Self::Path(it) => it.path.clone(),
        }
    }

    #[expect(
        clippy::cast_precision_loss,
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the numbers are only displayed and sorted"
    )]
    pub(crate) fn cells(&self) -> Vec<TopCell> {
        let text = |it: Option<&String>| (it.map_or("-", String::as_str).to_owned(), None);
        let number = |it: Option<f64>, format: &dyn Fn(f64) -> String| {
            (it.map_or("-".to_owned(), format), it)
        };
        let count = |it: Option<u64>| number(it.map(|it| it as f64), &|it| it.to_string());
        let decimal = |it: f64| format!("{it:.*}", usize::from(it < 100.0));
        let milliseconds = |it: Option<f64>| number(it, &|it| decimal(it) + "ms");
        let bytes = |it: f64| number(Some(it), &|it| units::bytes(it.round() as u64) + "B");
        match self {
            Self::Server(it) => {
                let limit = it
                    .max_heap_bytes
                    .map(|it| format!("/{}", it >> 20))
                    .unwrap_or_default();
                let heap = number(it.heap_bytes.map(|it| (it >> 20) as f64), &|used| {
                    format!("{used}{limit}Mi")
                });
                // Numbers are sorted in descending order, but ids in ascending order.
                let id = (it.server.to_string(), Some(-f64::from(it.server)));
                vec![
                    id,
                    text(it.role.as_ref()),
                    number(it.requests_per_second, &decimal),
                    milliseconds(it.latency_ms),
                    milliseconds(it.fsync_ms),
                    count(it.outstanding),
                    count(it.lag),
                    count(it.connections),
                    heap,
                ]
            }
            Self::Client(it) => vec![
                text(it.namespace.as_ref()),
                text(it.pod.as_ref().or(Some(&it.address))),
                number(it.requests_per_second, &decimal),
                count(Some(it.sessions)),
                count(it.watches),
                count(it.ephemerals),
            ],
            Self::Path(it) => {
                let (read, written) = (it.read_bytes_per_second, it.written_bytes_per_second);
                vec![
                    text(Some(&it.path)),
                    bytes(read),
                    bytes(written),
                    bytes(read + written),
                ]
            }
        }
    }
}

/// A server's latest sample and interval, as far as they exist.
type Reading<'a> = (ServerId, Option<&'a LoadSample>, Option<LoadInterval<'a>>);

pub(crate) fn between(by: Breakdown, before: &LoadSamples, after: &LoadSamples) -> Vec<TopItem> {
    let readings: Vec<Reading<'_>> = after
        .iter()
        .map(|(id, sample)| {
            let sample = sample.as_ref().ok();
            (
                *id,
                sample,
                sample.and_then(|it| LoadInterval::new(before.get(id)?.as_ref().ok()?, it)),
            )
        })
        .collect();
    match by {
        Breakdown::Server => servers(&readings),
        Breakdown::Client => clients(&readings),
        Breakdown::Path => paths(&readings),
    }
}

fn servers(readings: &[Reading<'_>]) -> Vec<TopItem> {
    let leader = readings
        .iter()
        .find_map(|(_, sample, _)| sample.filter(|it| it.mode == Some(Mode::Leader))?.zxid);
    readings
        .iter()
        .map(|(id, sample, interval)| {
            let count = |key: &str| sample.and_then(|it| it.count(key));
            TopItem::Server(ServerLoad {
                server: id.get(),
                role: sample.and_then(|it| it.mode).map(|it| it.to_string()),
                requests_per_second: interval.and_then(|it| it.rate("packets_received")),
                latency_ms: interval.and_then(|it| it.mean(&["readlatency", "updatelatency"])),
                fsync_ms: interval.and_then(|it| it.mean(&["fsynctime"])),
                outstanding: count("outstanding_requests"),
                // A follower keeps the zxid of the previous epoch until the first write.
                lag: leader
                    .zip(sample.and_then(|it| it.zxid))
                    .and_then(|(leader, own)| {
                        zxid::lag(leader, own).or((leader.counter() == 0).then_some(0))
                    }),
                connections: count("num_alive_connections"),
                heap_bytes: count(HEAP_USED),
                max_heap_bytes: count(HEAP_MAX),
            })
        })
        .collect()
}

fn clients(readings: &[Reading<'_>]) -> Vec<TopItem> {
    let mut all: BTreeMap<IpAddr, ClientLoad> = BTreeMap::new();
    for (sample, interval) in readings
        .iter()
        .filter_map(|(_, sample, interval)| Some(((*sample)?, interval)))
    {
        for (socket, connection) in &sample.connections {
            let client = all.entry(connection.address).or_insert_with(|| ClientLoad {
                address: connection.address.to_string(),
                requests_per_second: Some(0.0),
                watches: Some(0),
                ephemerals: Some(0),
                ..ClientLoad::default()
            });
            let add = |total: Option<u64>, counts: Option<&BTreeMap<u64, u64>>| {
                Some(total? + counts?.get(&connection.session?).unwrap_or(&0))
            };
            client.sessions += 1;
            client.requests_per_second = client
                .requests_per_second
                .and_then(|total| Some(total + interval.as_ref()?.connection_rate(socket)?));
            client.watches = add(client.watches, sample.watches.as_ref());
            client.ephemerals = add(client.ephemerals, sample.ephemerals.as_ref());
        }
    }
    all.into_values().map(TopItem::Client).collect()
}

fn paths(readings: &[Reading<'_>]) -> Vec<TopItem> {
    let mut all: BTreeMap<&str, PathLoad> = BTreeMap::new();
    for interval in readings.iter().filter_map(|(.., interval)| *interval) {
        for (name, rate) in interval.path_rates("read") {
            all.entry(name).or_default().read_bytes_per_second += rate;
        }
        // One server answers a read, but every server applies a write.
        for (name, rate) in interval.path_rates("write") {
            let written = &mut all.entry(name).or_default().written_bytes_per_second;
            *written = written.max(rate);
        }
    }
    all.into_iter()
        .map(|(name, load)| {
            TopItem::Path(PathLoad {
                path: format!("/{name}"),
                ..load
            })
        })
        .collect()
}
