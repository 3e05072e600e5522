//! Converts responses to `srvr`, `mntr` and `dirs` into the types of an observation. Holds the
//! quantiles that are read for write latency and fsync time, and their minimum number of samples.

use std::time::Duration;

use serde_json::Value;

use crate::ensemble::Mode;
use crate::ensemble::Zxid;
use crate::ensemble::observed::Monitor;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::ProbeResponse;
use crate::zookeeper::four_letter::mntr::JOIN_KEYS;
use crate::zookeeper::four_letter::mntr::Mntr;
use crate::zookeeper::four_letter::mntr::OBSERVER_SYNC_TIME_KEYS;
use crate::zookeeper::four_letter::mntr::SYNC_TIME_KEYS;
use crate::zookeeper::four_letter::short_responses::Dirs;
use crate::zookeeper::four_letter::srvr::Srvr;

/// The 99th percentile of write latency over the last few minutes, as named by
/// `PrometheusMetricsProvider`.
const RECENT_WRITES: &str = "updatelatency{quantile=\"0.99\"}";

/// The median fsync time over the last few minutes.
const RECENT_SYNCS: &str = "fsynctime{quantile=\"0.5\"}";

/// Converts a `srvr` response, subtracting `ours` from its connection count.
///
/// # Errors
/// The response lacks the mode, which every serving server reports.
pub(super) fn from_srvr(srvr: &Srvr, ours: u64) -> Result<ProbeResponse, Probe> {
    let unread = || Probe::Unreachable("its answer to srvr cannot be read".to_owned());
    let mode = srvr.mode.ok_or_else(unread)?;
    let count = |number: Option<i64>| {
        number
            .and_then(|number| u64::try_from(number).ok())
            .unwrap_or(0)
    };
    Ok(ProbeResponse {
        id: None,
        mode: if srvr.read_only { Mode::ReadOnly } else { mode },
        version: srvr.version,
        zxid: srvr.zxid.unwrap_or(Zxid(0)),
        latency: srvr.latency.map_or(0.0, |latency| latency.avg),
        connections: count(srvr.connections).saturating_sub(ours),
        outstanding: count(srvr.outstanding),
        needs_sasl: false,
        znodes: count(srvr.node_count),
        config: None,
        monitor: None,
    })
}

pub(super) fn from_mntr(mntr: &Mntr<'_>) -> Monitor {
    let number = |key: &str| mntr.i64(key).and_then(|number| u64::try_from(number).ok());
    let either = |keys: [&str; 2]| keys.into_iter().find_map(number);
    // `uptime` includes the sync, whose duration only a total of all syncs reports.
    let observing = either(OBSERVER_SYNC_TIME_KEYS).unwrap_or(0);
    let following = number("uptime").zip(either(SYNC_TIME_KEYS));
    let following =
        following.map(|(uptime, syncs)| uptime.saturating_sub(syncs).saturating_sub(observing));
    Monitor {
        time_in_sync: following
            .map(|it| Duration::from_millis(number("leader_uptime").unwrap_or(it))),
        joins: either(JOIN_KEYS),
        most_connections: None,
        quorum_size: number("quorum_size"),
        synced_followers: number("synced_followers"),
        synced_non_voting_followers: number("synced_non_voting_followers"),
        synced_observers: number("synced_observers"),
        pending_syncs: number("pending_syncs"),
        watches: number("watch_count"),
        data_size: number("approximate_data_size"),
        uptime: number("uptime"),
        disk: None,
        open_files: number("open_file_descriptor_count"),
        most_files: number("max_file_descriptor_count"),
        slow_write: recent_quantile(mntr, RECENT_WRITES, "updatelatency_count"),
        slow_sync: recent_quantile(mntr, RECENT_SYNCS, "fsynctime_count"),
        ephemerals: number("ephemerals_count"),
        digest_mismatches: number("digest_mismatches_count"),
    }
}

/// Converts the AdminServer's `dirs` response to the form of the four-letter word.
pub(super) fn from_admin(told: &Value) -> Dirs {
    Dirs {
        datadir_size: told["datadir_size"].as_u64(),
        logdir_size: told["logdir_size"].as_u64(),
    }
}

/// Returns the total bytes on disk. Equal sizes count once, since `dataLogDir` may be `dataDir`.
pub(super) fn from_dirs(dirs: &Dirs) -> Option<u64> {
    let (data, log) = (dirs.datadir_size?, dirs.logdir_size.unwrap_or(0));
    Some(if data == log {
        data
    } else {
        data.saturating_add(log)
    })
}

/// The minimum sample count for a meaningful 99th percentile.
const MIN_SAMPLES: i64 = 100;

/// Returns a recent quantile, or 0 if there were too few writes. `None` with ZooKeeper's other
/// metrics provider, whose figures cover all writes since startup.
fn recent_quantile(mntr: &Mntr<'_>, quantile: &str, count: &str) -> Option<u64> {
    mntr.text(quantile)?;
    let writes = mntr.i64(count).unwrap_or(0);
    // The value is NaN if there was no recent write.
    let took = mntr.i64(quantile).filter(|_| MIN_SAMPLES <= writes);
    let took = took.and_then(|took| u64::try_from(took).ok());
    // Less than a millisecond is rounded up, so that 0 only means that nothing was measured.
    Some(took.map_or(0, |took| took.max(1)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_writes_of_many_and_of_the_last_minutes() {
        let told = |quantile: &str, count: &str| {
            let lines =
                format!("zk_{RECENT_WRITES}\t{quantile}\nzk_updatelatency_count\t{count}\n");
            from_mntr(&Mntr::parse(&lines)).slow_write
        };
        assert_eq!(told("1500.0", "100.0"), Some(1500));
        assert_eq!(told("0.0", "100.0"), Some(1));
        assert_eq!(told("1500.0", "99.0"), Some(0));
        assert_eq!(told("NaN", "5000.0"), Some(0));
        let other = Mntr::parse("zk_p99_updatelatency\t1500\n");
        assert_eq!(from_mntr(&other).slow_write, None);
    }
}
