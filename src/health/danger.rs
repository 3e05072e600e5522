//! The dangers that follow from settings, data and clients together, and their thresholds. `check`
//! applies them to the settings that run, and the guard and a restore to those that are wanted.
//! Holds the percentage of a limit at which usage is a warning, the heap and disk that data needs,
//! and the messages about large znodes, ephemeral znodes, watches, connections and TTL znodes.

use std::time::Duration;

use crate::ensemble::Ensemble;
use crate::ensemble::data_profile::DataProfile;
use crate::ensemble::forecast::SNAPSHOTS_PER_SYNC;
use crate::ensemble::forecast::about;
use crate::ensemble::formatting::count;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::init_limit::INIT_LIMIT;
use crate::ensemble::intent::jvm_flags::is_options_file;
use crate::ensemble::intent::safeguards::EXTRA_SIZE;
use crate::ensemble::large_records::heap_to_read;
use crate::ensemble::max_buffer_errors;

/// The percentage of a limit at which usage is reported.
pub(crate) const WARN_PERCENT: u128 = 80;

/// The heap that a server needs, as a multiple of the data's size.
pub(crate) const HEAP_PER_DATA: i128 = 3;

/// The share of the heap at which the metrics are reported. The data may take another third.
pub(crate) const METRICS_PERCENT: u64 = 25;

/// Without this setting, a server treats a TTL znode as an ephemeral znode of an expired session
/// and deletes it (`EphemeralType.get`, `ZooKeeperServer.loadData`).
pub(crate) const TTL: &str = "extendedTypesEnabled";

/// The TTL znodes that ZooKeeper 3.5.3 wrote need this setting as well.
pub(crate) const OLD_TTL: &str = "emulate353TTLNodes";

/// The least value of `commitLogCount`.
pub(super) const KEPT_TRANSACTIONS: u64 = 500;

/// The heap of a server without data, in MiB.
const BASE_HEAP: i128 = 12;

/// The disk space for logs and configuration, in MiB, as in `fill.sh`.
const BASE_DISK: i128 = 16;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Severity {
    /// `check` would warn. A restore keeps such settings, because its source may have had them.
    Near,
    /// The servers would run, with little headroom.
    Tight,
    /// The servers would run, but reject requests that the data's clients make.
    Unusable,
    /// The servers would not start, or would delete data.
    Fatal,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Setting {
    MaxBuffer,
    Memory,
    Storage,
    Ttl,
    OldTtl,
    MaxClientCnxns,
    MaxCnxns,
    InitLimit,
}

impl Setting {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::MaxBuffer => "jute.maxbuffer",
            Self::Memory => "memory",
            Self::Storage => "storage",
            Self::Ttl => TTL,
            Self::OldTtl => OLD_TTL,
            Self::MaxClientCnxns => "maxClientCnxns",
            Self::MaxCnxns => "maxCnxns",
            Self::InitLimit => INIT_LIMIT,
        }
    }

    /// Whether only the znodes themselves can show that a lower value suffices.
    pub(crate) fn needs_znodes(self) -> bool {
        self == Self::MaxBuffer || self.protects_znodes()
    }

    /// Whether a server that lacks the setting deletes znodes, instead of failing to start.
    pub(crate) fn protects_znodes(self) -> bool {
        matches!(self, Self::Ttl | Self::OldTtl)
    }
}

pub(super) type Danger = fn(&DataProfile, &Ensemble) -> Option<Mismatch>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Mismatch {
    pub(crate) setting: Setting,
    pub(crate) severity: Severity,
    /// Whether the present clients may never come to harm, so that a change only warns.
    pub(crate) is_doubtful: bool,
    /// Whether JVM flags that the plugin cannot read may set a higher limit.
    pub(crate) may_be_set_elsewhere: bool,
    pub(crate) problem: String,
}

impl Mismatch {
    fn new(setting: Setting, severity: Severity, problem: String) -> Self {
        Self {
            setting,
            severity,
            is_doubtful: false,
            may_be_set_elsewhere: false,
            problem,
        }
    }

    fn doubtful_if(self, is_doubtful: bool) -> Self {
        Self {
            is_doubtful,
            ..self
        }
    }

    /// Allows for JVM flags that the plugin cannot read.
    pub(super) fn unless_set_elsewhere(self, ensemble: &Ensemble) -> Self {
        let has_file = ensemble.jvm_flags.split_whitespace().any(is_options_file);
        let template = serde_json::json!(ensemble.pod_template).to_string();
        let may_be_set = match self.setting {
            Setting::MaxBuffer => has_file || template.contains("jute.maxbuffer"),
            Setting::Memory => has_file,
            _ => false,
        };
        if !may_be_set {
            return self;
        }
        let problem = self.problem + ", unless an argument file or the pod template sets more";
        Self {
            severity: self.severity.min(Severity::Tight),
            may_be_set_elsewhere: true,
            problem,
            ..self
        }
    }
}

/// Returns the usage as a percentage of `limit`, if it is high enough to report.
pub(super) fn high_usage_percent(taken: u128, limit: u128) -> Option<u128> {
    let part = (taken * 100).checked_div(limit)?;
    (WARN_PERCENT <= part).then_some(part)
}

/// Returns the largest request and the largest record on disk, in bytes.
///
/// A server reads records of up to `jute.maxbuffer` plus its `extrasize` from its disk (`BinaryInputArchive.checkLength`).
pub(crate) fn record_limits(ensemble: &Ensemble) -> (u32, u64) {
    let limit = max_buffer_errors::request_limit(&ensemble.jvm_flags);
    let own = ensemble
        .property(EXTRA_SIZE)
        .and_then(max_buffer_errors::parse);
    let extra = ensemble
        .derived_extra_size()
        .unwrap_or(own.unwrap_or(limit).max(1024).into());
    let readable = u64::from(limit) + extra;
    (limit, readable)
}

/// Grades a record of this size by whether it is near the largest request, above it, or above the
/// largest record on disk.
fn record(bytes: u64, what: &str, grades: [Severity; 2], ensemble: &Ensemble) -> Option<Mismatch> {
    let (limit, readable) = record_limits(ensemble);
    high_usage_percent(bytes.into(), limit.into())?;
    let severity = match grades {
        [_, unreadable] if readable < bytes => unreadable,
        [rejected, _] if u64::from(limit) < bytes => rejected,
        _ => Severity::Near,
    };
    let problem = format!("{what} {bytes} bytes, and jute.maxbuffer is {limit}");
    Some(
        Mismatch::new(Setting::MaxBuffer, severity, problem)
            .doubtful_if(severity == Severity::Near),
    )
}

pub(super) fn large_znode(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    let (bytes, path) = &data.largest_znode;
    let grades = [Severity::Unusable, Severity::Fatal];
    record(*bytes, &format!("znode {path} has"), grades, ensemble)
}

/// Even if the servers get a snapshot without logs, clients will send such transactions again.
pub(super) fn large_transaction(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    // A transaction is slightly larger than its request.
    let largest = u64::from(record_limits(ensemble).0) + 1024;
    let bytes = Some(data.largest_transaction).filter(|bytes| largest < *bytes)?;
    let grades = [Severity::Tight, Severity::Unusable];
    let found = record(bytes, "a transaction in the logs has", grades, ensemble)?;
    let is_readable = found.severity == Severity::Tight;
    Some(found.doubtful_if(is_readable))
}

/// Returns the share of the largest readable record that a session's ephemeral paths take, if it is high
/// enough to report. That is half of the usual threshold, because one client can add them quickly.
pub(super) fn high_session_percent(bytes: u64, readable: u64) -> Option<u128> {
    high_usage_percent(2 * u128::from(bytes), readable.into()).map(|it| it / 2)
}

/// Returns the setting that decides how long a record the servers can read.
fn limiting_setting(ensemble: &Ensemble) -> Setting {
    if ensemble.derived_extra_size().is_some() {
        Setting::Memory
    } else {
        Setting::MaxBuffer
    }
}

/// A session ends with one transaction that lists all its ephemeral znodes (ZOOKEEPER-4306).
pub(super) fn many_ephemerals(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    let ((bytes, session), (_, readable)) = (data.largest_session, record_limits(ensemble));
    high_session_percent(bytes, readable)?;
    let severity = if readable < bytes {
        Severity::Tight
    } else {
        Severity::Near
    };
    let problem = format!(
        "the ephemeral paths of session {session:#x} take {bytes} bytes, and a server can read \
         {readable}: the end of that session can stop all servers"
    );
    Some(Mismatch::new(limiting_setting(ensemble), severity, problem))
}

/// A server with less heap may be unable to read its own log.
pub(super) fn unreadable_log(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    let (bytes, (_, readable)) = (data.largest_transaction, record_limits(ensemble));
    let problem =
        format!("a transaction in the logs has {bytes} bytes, and a server can read {readable}");
    (readable < bytes)
        .then(|| Mismatch::new(limiting_setting(ensemble), Severity::Unusable, problem))
}

/// Some clients restore all their watches in one request (ZOOKEEPER-706).
pub(super) fn many_watches(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    let what = "the watched paths that a client must send to reconnect take";
    record(data.watch_bytes, what, [Severity::Tight; 2], ensemble)
}

/// A server needs several times the data's size, because it also keeps recent transactions.
pub(super) fn filling_heap(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    let (heap, likely) = (ensemble.effective_heap_mebibytes(), likely_heap(data));
    if HEAP_PER_DATA * i128::from(data.heap_bytes >> 20) < heap {
        return None;
    }
    let severity = if heap < least_heap(data) {
        Severity::Fatal
    } else if heap * 3 < likely * 4 {
        Severity::Tight
    } else {
        Severity::Near
    };
    let problem = format!("the data takes about {likely}Mi of heap, and a server has {heap}Mi");
    Some(Mismatch::new(
        Setting::Memory,
        severity,
        problem + ", of which data should take less than a third",
    ))
}

/// A server keeps its last 500 transactions in memory, whatever their size (`ZKDatabase.committedLog`).
pub(super) fn large_writes(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    let (size, heap) = (
        i128::from(data.recent_write_bytes >> 20),
        ensemble.effective_heap_mebibytes(),
    );
    let problem =
        format!("the last {KEPT_TRANSACTIONS} writes take about {size}Mi of a heap of {heap}Mi");
    (heap <= HEAP_PER_DATA * size).then(|| Mismatch::new(Setting::Memory, Severity::Near, problem))
}

fn least_heap(data: &DataProfile) -> i128 {
    BASE_HEAP + mebibytes(data.heap_bytes)
}

fn likely_heap(data: &DataProfile) -> i128 {
    BASE_HEAP + mebibytes(data.heap_bytes + data.heap_waste)
}

/// Returns a heap, in MiB, with which no danger remains.
pub(super) fn safe_heap(data: &DataProfile) -> i128 {
    let for_metrics = BASE_HEAP + mebibytes(data.metrics_bytes * 100 / METRICS_PERCENT);
    (HEAP_PER_DATA * least_heap(data))
        .max(2 * likely_heap(data))
        .max(for_metrics)
        .max(HEAP_PER_DATA * (BASE_HEAP + mebibytes(data.recent_write_bytes)))
        .max(heap_to_read(
            data.largest_session.0.max(data.largest_transaction),
        ))
        .max(2 * data.exhausted_heap)
}

pub(super) fn exhausted_heap(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    let (full, heap) = (data.exhausted_heap, ensemble.effective_heap_mebibytes());
    let problem = format!("a server that ran out of a heap of {full}Mi would have {heap}Mi");
    (heap < full).then(|| Mismatch::new(Setting::Memory, Severity::Tight, problem))
}

/// Both sizes are in bytes.
pub(super) fn metrics_fill_heap(metrics: u64, heap: i128) -> bool {
    heap * i128::from(METRICS_PERCENT) <= 100 * i128::from(metrics)
}

pub(super) fn growing_metrics(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    let (size, heap) = (
        data.metrics_bytes >> 20,
        ensemble.effective_heap_mebibytes(),
    );
    let is_high = metrics_fill_heap(data.metrics_bytes, heap << 20);
    let problem = format!("the Prometheus metrics take about {size}Mi of a heap of {heap}Mi");
    (is_high && ensemble.exports_metrics())
        .then(|| Mismatch::new(Setting::Memory, Severity::Near, problem))
}

/// Returns `maxClientCnxns` or `maxCnxns`. ZooKeeper reads 0 as no limit.
pub(crate) fn connection_limit(ensemble: &Ensemble, setting: Setting) -> u64 {
    let config = ensemble.effective_config();
    let text = config.get(setting.name()).map(String::as_str);
    let limit = text
        .or(ensemble.property(setting.name()))
        .and_then(|text| text.trim().parse().ok());
    limit.filter(|limit| 0 < *limit).unwrap_or(u64::MAX)
}

pub(super) fn crowded_address(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    let (open, address) = &data.busiest_client;
    let what = format!("{address} has {} to one server", count(*open, "connection"));
    crowded(*open, &what, Setting::MaxClientCnxns, ensemble)
}

pub(super) fn crowded_server(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    let what = format!("a server has {}", count(data.connections, "connection"));
    crowded(data.connections, &what, Setting::MaxCnxns, ensemble)
}

fn crowded(open: u64, what: &str, setting: Setting, ensemble: &Ensemble) -> Option<Mismatch> {
    let limit = connection_limit(ensemble, setting);
    high_usage_percent(open.into(), limit.into())?;
    let problem = format!("{what}, and {} admits {limit}", setting.name());
    Some(Mismatch::new(setting, Severity::Near, problem).doubtful_if(open <= limit))
}

/// A new leader accepts no follower until it has written a snapshot (`Leader.lead`). A leader that
/// its followers have given up on still raises its accepted epoch, and may then reject the next.
pub(crate) fn short_init_limit(snapshot: Duration, ensemble: &Ensemble) -> Option<String> {
    let limit = ensemble.init_timeout();
    (limit < snapshot.saturating_mul(SNAPSHOTS_PER_SYNC)).then(|| {
        format!(
            "a new leader needs {} for its snapshot, but initLimit={} lets its followers wait only \
             {} s, and should allow for {SNAPSHOTS_PER_SYNC} snapshots: an election that times out \
             stops writes for minutes, and can strand a server",
            about(snapshot),
            ensemble.init_limit(),
            limit.as_secs_f64()
        )
    })
}

pub(super) fn slow_snapshot(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    let problem = short_init_limit(data.snapshot_time, ensemble)?;
    let is_alone = ensemble.roles().len() == 1;
    Some(Mismatch::new(Setting::InitLimit, Severity::Tight, problem).doubtful_if(is_alone))
}

pub(super) fn filling_disk(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    let Storage::Claim { size, .. } = &ensemble.storage else {
        return None;
    };
    let severity = if size.mebibytes() < disk_to_start(data) {
        Severity::Fatal
    } else {
        Severity::Tight
    };
    let snapshot = mebibytes(data.snapshot_bytes);
    let problem =
        format!("a server keeps several snapshots of {snapshot}Mi each, and its disk has {size}");
    (size.mebibytes() < disk_to_run(data))
        .then(|| Mismatch::new(Setting::Storage, severity, problem))
}

/// The free space, in MiB, for the restored snapshot and the one that the server writes when it starts.
pub(crate) fn disk_to_start(data: &DataProfile) -> i128 {
    BASE_DISK + mebibytes(2 * data.snapshot_bytes)
}

/// A server retains three snapshots, and writes more before it purges the oldest.
pub(super) fn disk_to_run(data: &DataProfile) -> i128 {
    BASE_DISK + mebibytes(5 * data.snapshot_bytes)
}

/// Reads a setting as Java's `Boolean.getBoolean` does.
pub(crate) fn is_true(ensemble: &Ensemble, key: &str) -> bool {
    ensemble
        .property(key)
        .is_some_and(|it| it.eq_ignore_ascii_case("true"))
}

pub(crate) fn allows_ttl(ensemble: &Ensemble) -> bool {
    is_true(ensemble, TTL)
}

pub(crate) fn allows_old_ttl(ensemble: &Ensemble) -> bool {
    allows_ttl(ensemble) && is_true(ensemble, OLD_TTL)
}

pub(super) fn ttl_znodes(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    (0 < data.ttl_znodes && !allows_ttl(ensemble))
        .then(|| deletion(Setting::Ttl, "TTL znodes", &data.ttl_examples))
}

pub(super) fn old_ttl_znodes(data: &DataProfile, ensemble: &Ensemble) -> Option<Mismatch> {
    (!data.old_ttl_examples.is_empty() && !allows_old_ttl(ensemble)).then(|| {
        deletion(
            Setting::OldTtl,
            "TTL znodes of ZooKeeper 3.5.3",
            &data.old_ttl_examples,
        )
    })
}

fn deletion(setting: Setting, znodes: &str, examples: &[String]) -> Mismatch {
    let problem = if examples.is_empty() {
        format!("the data has {znodes}, which the servers would delete")
    } else {
        format!(
            "the servers would delete the {znodes}, such as {}",
            examples.join(", ")
        )
    };
    Mismatch::new(setting, Severity::Fatal, problem)
}

fn mebibytes(bytes: u64) -> i128 {
    bytes.div_ceil(1 << 20).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn watched_paths_are_a_certain_danger_only_above_the_limit() {
        let mut ensemble = Ensemble::new("zk".parse().unwrap());
        ensemble.jvm_flags = "-Djute.maxbuffer=1000".to_owned();
        for (watch_bytes, is_doubtful) in [(799, None), (1000, Some(true)), (1001, Some(false))] {
            let data = DataProfile {
                watch_bytes,
                ..DataProfile::default()
            };
            assert_eq!(
                many_watches(&data, &ensemble).map(|it| it.is_doubtful),
                is_doubtful
            );
        }
    }
}
