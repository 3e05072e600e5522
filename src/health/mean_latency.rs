//! The latency thresholds of `slow-disk` (fsync) and `slow-writes`, and how they apply to servers
//! without the Prometheus provider, which report only totals. A mean needs a minimum of samples.

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::load_sample::LoadSample;
use crate::ensemble::observed::server_metrics::Latency;
use crate::ensemble::observed::server_metrics::ServerMetrics;
use crate::health::finding::Severity;
use crate::health::rule::Case;

/// The fsync latency to report, in milliseconds. Every write waits for an fsync on a majority of
/// the disks.
pub(crate) const SLOW_FSYNC_MS: u64 = 100;

/// The write latency to report, in milliseconds. Clients with short timeouts are then close to
/// losing their sessions.
pub(crate) const SLOW_WRITE_MS: u64 = 1_000;

/// The fewest observations for a mean during the check, and since the server's start.
const MIN_CURRENT: u64 = 3;
const MIN_SINCE_START: u64 = 100;

pub(super) type Selector = fn(&ServerMetrics) -> Option<Latency>;

/// Reports each server with a mean of at least `limit` milliseconds.
pub(super) fn cases(seen: &Observed, select: Selector, things: &str, limit: u64) -> Vec<Case> {
    let case = |(id, latency)| {
        let (took, period, severity) = means(latency).find(|(took, ..)| limit <= *took)?;
        let what = format!("the {things} of server {id} took {took} ms on average {period}");
        Some(Case::new(what).about([id]).with_severity(severity))
    };
    latencies(seen, select).filter_map(case).collect()
}

/// Whether every fsync and every write since the server's start has stayed below its limit.
pub(crate) fn was_never_slow(sample: &LoadSample) -> bool {
    let is_below = |key, limit| sample.count(key).is_some_and(|it| it < limit);
    is_below("max_fsynctime", SLOW_FSYNC_MS) && is_below("max_updatelatency", SLOW_WRITE_MS)
}

/// Whether a current mean would cause a warning.
pub(crate) fn is_slow(metrics: &ServerMetrics) -> bool {
    let mean = |latency: Option<Latency>| latency?.current.mean(MIN_CURRENT);
    Some(SLOW_FSYNC_MS) <= mean(metrics.sync_latency)
        || Some(SLOW_WRITE_MS) <= mean(metrics.write_latency)
}

/// Formats the highest mean beside its limit.
pub(super) fn measurement(seen: &Observed, select: Selector, limit: u64) -> Option<String> {
    let highest = latencies(seen, select)
        .map(|(id, it)| (means(it).max(), id))
        .max()?;
    Some(match highest {
        (Some((took, period, _)), id) => {
            format!("mean {took} ms on server {id} {period}; limit {limit} ms")
        }
        (None, _) => format!("too few to measure; limit {limit} ms"),
    })
}

fn latencies(seen: &Observed, select: Selector) -> impl Iterator<Item = (ServerId, Latency)> {
    seen.members
        .keys()
        .filter_map(move |id| Some((*id, select(seen.inspection.metrics.get(id)?)?)))
}

/// A mean since the start outlasts its cause, so it is only informational.
fn means(latency: Latency) -> impl Iterator<Item = (u64, &'static str, Severity)> {
    let current = latency
        .current
        .mean(MIN_CURRENT)
        .map(|it| (it, "during this check", Severity::Warning));
    let since_start = latency
        .since_start
        .mean(MIN_SINCE_START)
        .map(|it| (it, "since it started", Severity::Info));
    current.into_iter().chain(since_start)
}
