//! Formats the measured value and the limit that `check` shows when a threshold rule passes. The
//! value is that of the server closest to the limit. The thresholds are defined elsewhere.

use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::count;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Monitor;
use crate::ensemble::observed::inspection::AdminReport;
use crate::ensemble::observed::inspection::Volume;
use crate::health::checks::admin_server;
use crate::health::checks::admin_server::reports;
use crate::health::checks::data_and_sessions;
use crate::health::checks::saturation;
use crate::health::checks::saturation::monitored;
use crate::health::checks::servers;
use crate::health::checks::znodes;
use crate::health::danger::WARN_PERCENT;
use crate::health::max_buffer::MaxBuffer;
use crate::health::mean_latency;

/// Formats the `(used, total, text)` entry with the highest utilization.
fn highest_usage(all: impl Iterator<Item = (u128, u128, String)>) -> Option<String> {
    let parts =
        all.filter_map(|(used, total, text)| Some(((used * 100).checked_div(total)?, used, text)));
    let (part, _, text) = parts.max()?;
    Some(format!("{text}, {part} %; limit {WARN_PERCENT} %"))
}

pub(super) fn lag(seen: &Observed) -> Option<String> {
    let lags = seen.serving().filter_map(|(it, _)| seen.lag(it.id));
    let lag = count(lags.max()?, "transaction");
    Some(format!("{lag}; limit {}", servers::MAX_LAG))
}

pub(super) fn evictions(seen: &Observed) -> Option<String> {
    let Fact::Known(all) = &seen.inspection.evictions else {
        return None;
    };
    let most = all.values().map(Vec::len).max().unwrap_or(0);
    Some(format!("{most} in 10 minutes; limit 1"))
}

pub(super) fn claim(seen: &Observed) -> Option<String> {
    highest_usage(monitored(seen).filter_map(|(member, monitor)| {
        let (id, size) = (member.id, &member.claim.as_ref()?.size);
        let total = u128::try_from(size.parse::<Quantity>().ok()?.units()).ok()?;
        let used = saturation::data_size(seen, id, monitor)?;
        let text = format!("{}Mi of {size} on server {id}", used >> 20);
        Some((used.into(), total, text))
    }))
}

pub(super) fn file_system(seen: &Observed) -> Option<String> {
    let amount = |id: ServerId, it: &Volume| {
        let (used, total) = (
            u128::from(it.used),
            u128::from(it.used) + u128::from(it.available),
        );
        let text = format!(
            "{}Mi of {}Mi in {} on server {id}",
            used >> 20,
            total >> 20,
            it.path
        );
        (used, total, text)
    };
    let all = seen.inspection.volumes.iter().flatten();
    highest_usage(
        all.flat_map(|(id, volumes)| volumes.iter().flatten().map(move |it| amount(*id, it))),
    )
}

pub(super) fn open_files(seen: &Observed) -> Option<String> {
    highest_usage(monitored(seen).filter_map(|(member, monitor)| {
        let (open, most) = (monitor.open_files?, monitor.most_files?);
        let text = format!("{open} of {most} on server {}", member.id);
        Some((open.into(), most.into(), text))
    }))
}

pub(super) fn waiting_requests(seen: &Observed) -> Option<String> {
    let most = seen.serving().map(|(_, it)| it.outstanding).max()?;
    let requests = count(most, "request");
    Some(format!("{requests}; limit {}", saturation::MAX_OUTSTANDING))
}

pub(super) fn writes(seen: &Observed) -> Option<String> {
    latency(seen, "p99", |it| it.slow_write, mean_latency::SLOW_WRITE_MS).or_else(|| {
        mean_latency::measurement(seen, |it| it.write_latency, mean_latency::SLOW_WRITE_MS)
    })
}

pub(super) fn syncs(seen: &Observed) -> Option<String> {
    latency(
        seen,
        "median",
        |it| it.slow_sync,
        mean_latency::SLOW_FSYNC_MS,
    )
    .or_else(|| mean_latency::measurement(seen, |it| it.sync_latency, mean_latency::SLOW_FSYNC_MS))
}

/// A latency of 0 means that the server had too few writes to measure it.
fn latency(
    seen: &Observed,
    quantile: &str,
    read: fn(&Monitor) -> Option<u64>,
    limit: u64,
) -> Option<String> {
    let all = monitored(seen).filter_map(|(member, monitor)| Some((read(monitor)?, member.id)));
    Some(match all.max()? {
        (0, _) => format!("too few to measure; limit {limit} ms"),
        (took, id) => format!("{quantile} {took} ms on server {id}; limit {limit} ms"),
    })
}

pub(super) fn connections(seen: &Observed) -> Option<String> {
    let limited = highest_usage(reports(seen).map(|(id, it)| {
        let (open, most) = (it.crowd.connections, it.crowd.limit);
        (
            open.into(),
            most.into(),
            format!("{open} of {most} on server {id}"),
        )
    }));
    limited.or_else(|| {
        let most = reports(seen).map(|(_, it)| it.crowd.connections).max()?;
        Some(format!("{}; no limit", count(most, "connection")))
    })
}

/// Returns `None` unless at least two clocks were read.
pub(super) fn clocks(seen: &Observed) -> Option<String> {
    let clocks = || reports(seen).filter_map(|(_, it)| it.ahead);
    let apart = clocks().max()? - clocks().min()?;
    (1 < clocks().count()).then(|| {
        format!(
            "{apart} s apart; limit {} s",
            admin_server::MAX_SKEW_SECONDS
        )
    })
}

pub(super) fn znode_sizes(seen: &Observed) -> Option<String> {
    let all = znodes::znodes(seen).iter();
    let sizes = all.map(|it| (it.size.max(it.list_size.unwrap_or(0)), &it.path));
    let (bytes, path) = sizes.max()?;
    let place = if bytes == 0 {
        String::new()
    } else {
        format!(" in {path}")
    };
    let limit = MaxBuffer::of(seen);
    Some(format!(
        "{}{place}; limit {WARN_PERCENT} % of {limit}",
        count(bytes, "byte")
    ))
}

pub(super) fn heap(seen: &Observed) -> Option<String> {
    let (data, heap) = data_and_sessions::data_and_heap(seen)?;
    Some(format!("about {data}Mi of {heap}Mi; limit {}Mi", heap / 3))
}

/// A server with few transactions in this epoch is not queried for its last snapshot. Its
/// transaction count serves as an upper bound.
pub(super) fn snapshots(seen: &Observed) -> Option<String> {
    let ages = seen.serving().map(|(member, answer)| {
        let report = reports(seen).find(|(id, _)| *id == member.id);
        let age = report.and_then(|(id, it)| data_and_sessions::snapshot_age(seen, id, it));
        age.unwrap_or_else(|| answer.zxid.counter().into())
    });
    let (age, limit) = (
        count(ages.max()?, "transaction"),
        AdminReport::STALE_SNAPSHOT_TXNS,
    );
    Some(format!("at most {age} in this epoch; limit {limit}"))
}

pub(super) fn sessions(seen: &Observed) -> Option<String> {
    let watched = reports(seen).map(|(_, it)| it.watch_bytes).max()?;
    let ephemeral = reports(seen).map(|(_, it)| it.ephemeral_bytes).max()?;
    let limit = MaxBuffer::of(seen);
    Some(format!(
        "{watched} bytes of watched paths, limit {WARN_PERCENT} % of {limit}; {ephemeral} bytes of \
         ephemeral paths, limit {} % of {} bytes",
        WARN_PERCENT / 2,
        limit.readable
    ))
}

#[cfg(test)]
mod tests;
