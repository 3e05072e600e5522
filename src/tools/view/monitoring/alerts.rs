//! The table of Prometheus alerts. Each has the threshold and the documentation of the finding that it matches.
//!
//! A server's gauges exist only while it serves, although its port still answers. So `quorum_size` shows that a server
//! serves, and `leader_uptime` that it leads. Every series has its pod's UID, so a rolling restart starts new series
//! instead of resetting counters.
//!
//! ZooKeeper has no metric for certificates, so their alert holds a date. The metrics add up all
//! soft and hard quotas in a top-level znode, so `ZooKeeperQuotaFilling` is exact only with one
//! quota in each. No alert reports an observer without a pod. `restart`, `scale` and `update` fire
//! no alert, unless a voter is missing for five minutes, or the only server is down for one.

use std::time::Duration;

use crate::ensemble::certificate::RENEWAL_SECONDS;
use crate::ensemble::forecast::MAX_OLD_TIMING;
use crate::ensemble::forecast::MIN_TIMING_DIVISOR;
use crate::ensemble::forecast::NANOS_PER_BYTE;
use crate::ensemble::forecast::NANOS_PER_ZNODE;
use crate::ensemble::forecast::SNAPSHOTS_PER_SYNC;
use crate::ensemble::forecast::ZNODE_OVERHEAD;
use crate::ensemble::load_sample::RENAMED_GAUGES;
use crate::health::checks::admin_server::CROWDED_ADDRESS;
use crate::health::checks::apply_runs::FAILED_APPLY;
use crate::health::checks::apply_runs::MAX_RUN_SECONDS;
use crate::health::checks::backups::LATE_BACKUP;
use crate::health::checks::backups::MAX_BACKUP_SECONDS;
use crate::health::checks::data_and_sessions::FILLING_HEAP;
use crate::health::checks::data_and_sessions::SLOW_DISK;
use crate::health::checks::heap::BYTES_PER_SUMMARY;
use crate::health::checks::heap::GROWING_METRICS;
use crate::health::checks::init_limit::SHORT_INIT_LIMIT;
use crate::health::checks::membership::TWO_LEADERS;
use crate::health::checks::quotas::FILLING_QUOTA;
use crate::health::checks::saturation::MAX_OUTSTANDING;
use crate::health::checks::saturation::OPEN_FILES;
use crate::health::checks::saturation::RECENT_ELECTION;
use crate::health::checks::saturation::SLOW_WRITES;
use crate::health::checks::saturation::WAITING_REQUESTS;
use crate::health::checks::security::EXPIRING_CERTIFICATE;
use crate::health::checks::servers::DIGEST_MISMATCH;
use crate::health::checks::servers::RESTARTED;
use crate::health::checks::servers::SERVER_DOWN;
use crate::health::checks::stalled_leader::LEADER_STALLED;
use crate::health::checks::volumes::FILLING_VOLUME;
use crate::health::checks::znodes::LARGE_ZNODE;
use crate::health::danger::HEAP_PER_DATA;
use crate::health::danger::METRICS_PERCENT;
use crate::health::danger::WARN_PERCENT;
use crate::health::finding::Severity;
use crate::health::mean_latency::SLOW_FSYNC_MS;
use crate::health::mean_latency::SLOW_WRITE_MS;
use crate::health::rule::Rule;

/// The number of voters that are in sync with the leader, including the leader. Only the leader has this series.
pub(crate) const VOTERS_IN_SYNC: &str =
    "(synced_followers@OWN - synced_non_voting_followers@OWN + 1)";

/// Selects the ensemble's claims in the kubelet's metrics.
const CLAIMS: &str =
    r#"{namespace="@NAMESPACE",persistentvolumeclaim=~"data-@NAME-server-[0-9]+-0"}"#;

/// The counters that queries use. Version 1 of the Prometheus client appends `_total` to their names.
const COUNTERS: [&str; 5] = [
    "commit_count",
    "connection_rejected",
    "digest_mismatches_count",
    "proposal_count",
    "quota_exceeded_error_per_namespace",
];

const CRITICAL_PERCENT: u128 = 95;

pub(crate) struct Alert {
    pub(crate) name: &'static str,
    pub(crate) finding: &'static Rule,
    pub(crate) severity: Severity,
    /// The time for which the condition must hold.
    pub(crate) minutes: i64,
    /// A query with the placeholders of `AlertTarget::expand`.
    pub(crate) condition: fn() -> String,
    pub(crate) summary: &'static str,
    /// The arguments of the `kubectl zk` command to type.
    pub(crate) command: &'static str,
}

/// The ensemble that queries are about.
pub(crate) struct AlertTarget<'a> {
    pub(crate) namespace: &'a str,
    pub(crate) name: &'a str,
    pub(crate) max_buffer: u32,
    /// The product of `initLimit` and `tickTime`.
    pub(crate) init_timeout: Duration,
    /// The earliest expiry of the certificates that the plugin issued, in Unix seconds.
    pub(crate) certificate_expiry: Option<i64>,
}

impl AlertTarget<'_> {
    /// Replaces the placeholders. `@OWN` selects the ensemble's series. The other selectors narrow that down.
    pub(crate) fn expand(&self, text: &str) -> String {
        let selectors = [
            ("@OWN", ""),
            ("@HEAP", r#",area="heap""#),
            (
                "@PER_NAME",
                r#",__name__=~"(read|write)_per_namespace_sum""#,
            ),
            ("@MEDIAN", r#",quantile="0.5""#),
            ("@P99", r#",quantile="0.99""#),
        ];
        let text = selectors
            .iter()
            .fold(text.to_owned(), |text, (placeholder, more)| {
                text.replace(
                    placeholder,
                    &format!(r#"{{namespace="@NAMESPACE",ensemble="@NAME"{more}}}"#),
                )
            });
        with_both_names(text)
            .replace("@NAMESPACE", self.namespace)
            .replace("@NAME", self.name)
            .replace("@MAX_BUFFER", &self.max_buffer.to_string())
            .replace("@INIT_MILLIS", &self.init_timeout.as_millis().to_string())
            .replace("@EXPIRY", &self.certificate_expiry.unwrap_or(0).to_string())
    }

    /// Returns the alerts that apply.
    pub(crate) fn alerts(&self) -> impl Iterator<Item = &'static Alert> {
        ALERTS.iter().filter(|it| {
            self.certificate_expiry.is_some() || it.finding.id != EXPIRING_CERTIFICATE.id
        })
    }
}

/// Makes the selectors of renamed metrics match the old and the new name.
fn with_both_names(query: String) -> String {
    let counters = COUNTERS.map(|it| (it, format!("{it}(_total)?")));
    let gauges = RENAMED_GAUGES.map(|(old, new)| (old, format!("{old}|{new}")));
    counters
        .iter()
        .chain(&gauges)
        .fold(query, |query, (name, pattern)| {
            query.replace(
                &format!("{name}{{"),
                &format!(r#"{{__name__=~"{pattern}","#),
            )
        })
}

/// Returns the query for the used percentage of each volume.
pub(crate) fn volume_usage() -> String {
    format!(
        "max by (persistentvolumeclaim) (100 - 100 * kubelet_volume_stats_available_bytes{CLAIMS} / kubelet_volume_stats_capacity_bytes{CLAIMS})"
    )
}

/// Labels a condition of the leader with its pod's UID alone. A rolling restart replaces that pod, and so restarts the alert's timer.
fn of_leader(condition: &str) -> String {
    format!("max by (pod_uid) ({condition})")
}

const ALERTS: &[Alert] = &[
    Alert {
        name: "ZooKeeperNoQuorum",
        finding: &SERVER_DOWN,
        severity: Severity::Critical,
        minutes: 1,
        condition: || "count(up@OWN) unless count(quorum_size@OWN)".to_owned(),
        summary: "No server serves: the quorum is lost, or no server can be scraped",
        command: "status @NAME",
    },
    Alert {
        name: "ZooKeeperNotScraped",
        finding: &SERVER_DOWN,
        severity: Severity::Critical,
        minutes: 5,
        condition: || "absent(up@OWN)".to_owned(),
        summary: "Prometheus has no target: no pod runs, or the scrape configuration is not in use",
        command: "status @NAME",
    },
    Alert {
        name: "ZooKeeperTwoLeaders",
        finding: &TWO_LEADERS,
        severity: Severity::Critical,
        minutes: 2,
        condition: || "count(leader_uptime@OWN) > 1".to_owned(),
        summary: "More than one server claims to be the leader",
        command: "status @NAME",
    },
    Alert {
        name: "ZooKeeperWritesStalled",
        finding: &LEADER_STALLED,
        severity: Severity::Critical,
        minutes: 1,
        condition: || {
            "increase(proposal_count@OWN[2m]) > 0 and increase(commit_count@OWN[2m]) == 0 and \
             leader_uptime@OWN"
                .to_owned()
        },
        summary: "The leader, server {{ $labels.server }}, proposes writes but commits none",
        command: "status @NAME",
    },
    Alert {
        name: "ZooKeeperNoFailureToSpare",
        finding: &SERVER_DOWN,
        severity: Severity::Critical,
        minutes: 10,
        condition: || {
            of_leader(&format!(
                "{VOTERS_IN_SYNC} < quorum_size@OWN <= floor(quorum_size@OWN / 2) + 1"
            ))
        },
        summary: "Only {{ $value }} voters are in sync, so the next failure loses the quorum",
        command: "status @NAME",
    },
    // A server without a running pod is no target, so only the leader shows that it is missing.
    Alert {
        name: "ZooKeeperServerDown",
        finding: &SERVER_DOWN,
        severity: Severity::Warning,
        minutes: 5,
        condition: || {
            format!(
                "(max by (server) (up@OWN) unless max by (server) (quorum_size@OWN) and on () quorum_size@OWN) or on () {}",
                of_leader(&format!("{VOTERS_IN_SYNC} < quorum_size@OWN"))
            )
        },
        summary: "{{ if $labels.server }}Server {{ $labels.server }} does not serve{{ else }}A voter has no running pod, or is not in sync{{ end }}",
        command: "status @NAME",
    },
    // Pods that are replaced again and again keep restarting the timers of the two alerts above.
    Alert {
        name: "ZooKeeperDegraded",
        finding: &SERVER_DOWN,
        severity: Severity::Warning,
        minutes: 30,
        condition: || format!("max({VOTERS_IN_SYNC} < quorum_size@OWN)"),
        summary: "At least one voter has been missing for 30 minutes",
        command: "status @NAME",
    },
    // Prometheus extrapolates the increase of a new series, which can then exceed the count.
    Alert {
        name: "ZooKeeperFrequentElections",
        finding: &RECENT_ELECTION,
        severity: Severity::Warning,
        minutes: 0,
        condition: || {
            "max(increase(election_time_count@OWN[15m]) and election_time_count@OWN >= 5) >= 5"
                .to_owned()
        },
        summary: "A server took part in five or more elections within 15 minutes",
        command: "logs @NAME --since 1h --grep ELECTION",
    },
    Alert {
        name: "ZooKeeperRestarting",
        finding: &RESTARTED,
        severity: Severity::Warning,
        minutes: 0,
        condition: || "changes(process_start_time_seconds@OWN[30m]) >= 3".to_owned(),
        summary: "The container of server {{ $labels.server }} restarted {{ $value }} times within 30 minutes",
        command: "status @NAME",
    },
    // A server counts harmless mismatches while it catches up.
    Alert {
        name: "ZooKeeperDigestMismatch",
        finding: &DIGEST_MISMATCH,
        severity: Severity::Warning,
        minutes: 0,
        condition: || {
            "increase(digest_mismatches_count@OWN[15m]) > 0 and uptime@OWN > 20 * 60 * 1000"
                .to_owned()
        },
        summary: "The data of server {{ $labels.server }} may differ from the leader's",
        command: "check @NAME",
    },
    Alert {
        name: "ZooKeeperVolumeFilling",
        finding: &FILLING_VOLUME,
        severity: Severity::Warning,
        minutes: 5,
        condition: || format!("{} >= {WARN_PERCENT}", volume_usage()),
        summary: "The volume of {{ $labels.persistentvolumeclaim }} is {{ $value | humanize }} % full",
        command: "check @NAME --df",
    },
    Alert {
        name: "ZooKeeperVolumeAlmostFull",
        finding: &FILLING_VOLUME,
        severity: Severity::Critical,
        minutes: 1,
        condition: || format!("{} >= {CRITICAL_PERCENT}", volume_usage()),
        summary: "The volume of {{ $labels.persistentvolumeclaim }} is {{ $value | humanize }} % full, and a server with a full disk stops",
        command: "check @NAME --df",
    },
    Alert {
        name: "ZooKeeperHeapFilling",
        finding: &FILLING_HEAP,
        severity: Severity::Warning,
        minutes: 5,
        condition: || {
            format!(
                "max(100 * (approximate_data_size@OWN + {ZNODE_OVERHEAD} * znode_count@OWN) / ignoring (area) jvm_memory_bytes_max@HEAP) >= 100 / {HEAP_PER_DATA}"
            )
        },
        summary: "The data takes about {{ $value | humanize }} % of the heap",
        command: "znode du @NAME /",
    },
    Alert {
        name: "ZooKeeperHeapAlmostFull",
        finding: &FILLING_HEAP,
        severity: Severity::Warning,
        minutes: 5,
        condition: || {
            format!(
                "100 * min_over_time(jvm_memory_bytes_used@HEAP[15m]) / jvm_memory_bytes_max@HEAP >= {WARN_PERCENT} and on (pod_uid) increase(jvm_gc_collection_seconds_count@OWN[15m]) > 0"
            )
        },
        summary: "Server {{ $labels.server }} uses {{ $value | humanize }} % of its heap despite garbage collections",
        command: "check @NAME",
    },
    Alert {
        name: "ZooKeeperInitLimitShort",
        finding: &SHORT_INIT_LIMIT,
        severity: Severity::Warning,
        minutes: 5,
        condition: || {
            format!(
                "100 * ({}) / @INIT_MILLIS > 100 / {SNAPSHOTS_PER_SYNC} and count(up@OWN) > 1",
                snapshot_millis()
            )
        },
        summary: "A snapshot takes about {{ $value | humanize }} % of initLimit, so an election can time out; apply these alert rules again after you raise it",
        command: "check @NAME",
    },
    // The scrape configuration keeps only the sum of each summary.
    Alert {
        name: "ZooKeeperMetricsGrowing",
        finding: &GROWING_METRICS,
        severity: Severity::Warning,
        minutes: 0,
        condition: || {
            format!(
                "max(100 * {BYTES_PER_SUMMARY} * count without (key) (@PER_NAME) / ignoring (area) jvm_memory_bytes_max@HEAP) >= {METRICS_PERCENT}"
            )
        },
        summary: "The metrics of top-level znodes take about {{ $value | humanize }} % of the heap; give clients a chroot and restart the servers, or first remove these alert rules and then update with --metrics=false",
        command: "check @NAME",
    },
    // Quantiles cover ten minutes, so one burst cannot fire these two.
    Alert {
        name: "ZooKeeperSlowDisk",
        finding: &SLOW_DISK,
        severity: Severity::Warning,
        minutes: 15,
        condition: || format!("fsynctime@MEDIAN >= {SLOW_FSYNC_MS}"),
        summary: "The median fsync of server {{ $labels.server }} takes {{ $value }} ms",
        command: "top @NAME",
    },
    Alert {
        name: "ZooKeeperSlowWrites",
        finding: &SLOW_WRITES,
        severity: Severity::Warning,
        minutes: 15,
        condition: || format!("updatelatency@P99 >= {SLOW_WRITE_MS}"),
        summary: "One in a hundred writes through server {{ $labels.server }} takes {{ $value }} ms or longer",
        command: "top @NAME",
    },
    Alert {
        name: "ZooKeeperRequestsWaiting",
        finding: &WAITING_REQUESTS,
        severity: Severity::Warning,
        minutes: 5,
        condition: || format!("outstanding_requests@OWN >= {MAX_OUTSTANDING}"),
        summary: "Server {{ $labels.server }} has {{ $value }} requests waiting",
        command: "top @NAME --by client",
    },
    Alert {
        name: "ZooKeeperClientsRefused",
        finding: &CROWDED_ADDRESS,
        severity: Severity::Warning,
        minutes: 10,
        condition: || "rate(connection_rejected@OWN[5m]) > 0".to_owned(),
        summary: "Server {{ $labels.server }} refuses connections because of a limit such as maxClientCnxns",
        command: "check @NAME",
    },
    Alert {
        name: "ZooKeeperOpenFiles",
        finding: &OPEN_FILES,
        severity: Severity::Warning,
        minutes: 10,
        condition: || {
            format!(
                "100 * open_file_descriptor_count@OWN / max_file_descriptor_count@OWN >= {WARN_PERCENT}"
            )
        },
        summary: "Server {{ $labels.server }} uses {{ $value | humanize }} % of its file descriptors",
        command: "top @NAME --by client",
    },
    Alert {
        name: "ZooKeeperReplyNearLimit",
        finding: &LARGE_ZNODE,
        severity: Severity::Warning,
        minutes: 0,
        condition: || format!("100 * max_client_response_size@OWN / @MAX_BUFFER >= {WARN_PERCENT}"),
        summary: "Server {{ $labels.server }} sent a value or child list of {{ $value | humanize }} % of jute.maxbuffer",
        command: "znode du @NAME /",
    },
    // A missing limit is -1. The metrics do not say whether a limit is hard.
    Alert {
        name: "ZooKeeperQuotaFilling",
        finding: &FILLING_QUOTA,
        severity: Severity::Warning,
        minutes: 5,
        condition: || {
            let is_high = |unit| {
                format!(
                    "max by (key) (100 * quota_{unit}_usage_per_namespace@OWN / (quota_{unit}_limit_per_namespace@OWN > 0)) >= {WARN_PERCENT}"
                )
            };
            ["count", "bytes"].map(is_high).join(" or ")
        },
        summary: "The quotas in /{{ $labels.key }} are {{ $value | humanize }} % full",
        command: "znode quota get @NAME /",
    },
    // The series begins with the first refusal, which is therefore no increase.
    Alert {
        name: "ZooKeeperQuotaExceeded",
        finding: &FILLING_QUOTA,
        severity: Severity::Warning,
        minutes: 0,
        condition: || {
            let refused = "quota_exceeded_error_per_namespace@OWN";
            format!(
                "max by (key) (increase({refused}[10m]) > 0 or ({refused} unless {refused} offset 10m and on (pod_uid) up@OWN offset 10m == 1))"
            )
        },
        summary: "A hard quota in /{{ $labels.key }} refused a write",
        command: "check @NAME",
    },
    Alert {
        name: "ZooKeeperBackupLate",
        finding: &LATE_BACKUP,
        severity: Severity::Warning,
        minutes: MAX_BACKUP_SECONDS / 60,
        condition: || is_late("backup", MAX_BACKUP_SECONDS),
        summary: "The last scheduled backup was not made",
        command: "status @NAME",
    },
    Alert {
        name: "ZooKeeperApplyLate",
        finding: &FAILED_APPLY,
        severity: Severity::Warning,
        minutes: 60,
        condition: || is_late("apply", MAX_RUN_SECONDS),
        summary: "The daily apply has not succeeded",
        command: "status @NAME",
    },
    Alert {
        name: "ZooKeeperCertificateExpiring",
        finding: &EXPIRING_CERTIFICATE,
        severity: Severity::Warning,
        minutes: 0,
        condition: || format!("vector(@EXPIRY) < time() + {RENEWAL_SECONDS}"),
        summary: "A certificate expires at {{ $value | humanizeTimestamp }}; after its rotation, print and apply these rules again",
        command: "tls rotate @NAME",
    },
];

/// The query for `Forecast::snapshot`, in milliseconds.
fn snapshot_millis() -> String {
    let estimate = format!(
        "max({NANOS_PER_ZNODE} * znode_count@OWN + {NANOS_PER_BYTE} * approximate_data_size@OWN) / 1e6"
    );
    format!(
        "max((snapshottime@MEDIAN > 0 or on (pod_uid) snapshottime_sum@OWN / snapshottime_count@OWN <= scalar({estimate}) * {MAX_OLD_TIMING}) >= scalar({estimate}) / {MIN_TIMING_DIVISOR}) or {estimate}"
    )
}

/// The last Job of CronJob `NAME-SUFFIX` has not succeeded, or the next is overdue.
fn is_late(suffix: &str, seconds: i64) -> String {
    let job = format!(r#"{{namespace="@NAMESPACE",cronjob="@NAME-{suffix}"}}"#);
    format!(
        "((max(kube_cronjob_status_last_schedule_time{job}) > (max(kube_cronjob_status_last_successful_time{job}) or vector(0))) or max(kube_cronjob_next_schedule_time{job}) < time() - {seconds}) unless max(kube_cronjob_spec_suspend{job}) == 1"
    )
}
