//! Predicts the space that snapshots and transaction logs take just before a purge (ZooKeeper:
//! `SyncRequestProcessor.shouldSnapshot` and `PurgeTxnLog`). Holds the rule `disk-peak`, the sizes
//! and periods that it assumes, and the smallest size of a new disk.
//!
//! The forecast ignores compression. It uses the mean write rate since the last election, so it is
//! too high after a bulk load, and too low for uneven load.

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::count;
use crate::ensemble::notation::Consent;
use crate::ensemble::observed::ProbeResponse;
use crate::ensemble::settings::servers::REPLICAS;
use crate::ensemble::settings::servers::STORAGE;
use crate::health::danger::WARN_PERCENT;
use crate::health::danger::high_usage_percent;
use crate::health::finding::Severity;
use crate::health::resource_limits::update_advice;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| seen.ensemble().is_none_or(|it| Retention::of(it).is_some()),
    unknown_reason: |_, seen| {
        measurement(seen)
            .is_none()
            .then(|| "the leader did not report its data, or no disk has a size".to_owned())
    },
};

pub(super) const DISK_PEAK: Rule = Rule {
    id: "disk-peak",
    severity: Severity::Info,
    fine: "the snapshots and logs between two purges fit on the disks",
    sees: &[Source::Answers, Source::Disks, Source::Intent],
    check: disk_peak,
};

/// The bytes of a znode in a snapshot beside its path and data: two lengths, an ACL id and the stat.
const ZNODE_BYTES: u128 = 76;

/// The approximate bytes of a log entry beside its path and data.
const TRANSACTION_BYTES: u128 = 100;

/// ZooKeeper's default for `snapSizeLimitInKb`.
const MAX_LOG_KIB: u128 = 4 << 20;

/// The size of a volume as a multiple of `snapSizeLimitInKb`, as in `start.sh`.
const LOGS_PER_VOLUME: u128 = 16;

/// Writes are averaged over at least this many seconds, so that a burst is not taken for the rate.
const MIN_WINDOW_SECONDS: u128 = 600;

/// A quiet ensemble takes years to fill the logs that it retains, so only a week of them counts.
const HORIZON_SECONDS: u128 = 7 * 24 * 3600;

/// The settings that decide how many files pile up.
struct Retention {
    purge_seconds: u128,
    snapshots: u128,
    /// The mean number of transactions, and of their bytes, that triggers a snapshot.
    log_transactions: u128,
    log_bytes: u128,
    preallocated_bytes: u128,
}

impl Retention {
    /// Returns `None` if the ensemble has no disks or never purges them.
    fn of(ensemble: &Ensemble) -> Option<Self> {
        Some(Self::configured(ensemble))
            .filter(|it| 0 < it.purge_seconds && !ensemble.is_ephemeral())
    }

    fn configured(ensemble: &Ensemble) -> Self {
        let config = ensemble.effective_config();
        let number = |key: &str, default: u128| {
            let text = config
                .get(key)
                .map(String::as_str)
                .or(ensemble.property(key));
            let number = text.and_then(|it| it.trim().parse::<i64>().ok());
            number.map_or(default, |it| {
                u32::try_from(it.max(0)).unwrap_or(u32::MAX).into()
            })
        };
        // The start script purges at once, and gives up history when the space runs short.
        let volume = ensemble.disk_size().filter(|_| ensemble.purges_by_age());
        let log_limit = volume.map_or(MAX_LOG_KIB, |it| {
            (it.units().unsigned_abs() >> 10) / LOGS_PER_VOLUME
        });
        // A server picks a random threshold between half of each limit and all of it.
        Self {
            purge_seconds: volume.map_or(number("autopurge.purgeInterval", 0) * 3600, |_| 1),
            snapshots: number("autopurge.snapRetainCount", 3).max(3),
            log_transactions: number("snapCount", 100_000).max(2) * 3 / 4,
            log_bytes: match number("snapSizeLimitInKb", log_limit.min(MAX_LOG_KIB)) {
                0 => u128::MAX,
                limit => (limit << 10) * 3 / 4,
            },
            preallocated_bytes: number("preAllocSize", 64 << 10) << 10,
        }
    }
}

/// The files on a disk at its peak. Sizes are in bytes.
struct Forecast {
    snapshots: u128,
    snapshot_size: u128,
    logs: u128,
}

impl Forecast {
    /// Assumes that the data keeps its size, and that writes keep their mean rate since the election.
    fn of(seen: &Observed) -> Option<Self> {
        Self::with_transactions(seen, seen.leader()?.1.zxid.counter().into())
    }

    /// Ignores the writes until their mean covers a purge interval and an hour, because they may be a bulk
    /// import, and an expanded disk cannot shrink.
    fn for_sizing(seen: &Observed) -> Option<Self> {
        let uptime = seen.leader()?.1.monitor.as_ref()?.uptime?;
        if u128::from(uptime / 1000) < Retention::of(seen.ensemble()?)?.purge_seconds.max(3600) {
            Self::with_transactions(seen, 0)
        } else {
            Self::of(seen)
        }
    }

    fn with_transactions(seen: &Observed, transactions: u128) -> Option<Self> {
        let (leader, answer) = seen.leader()?;
        let (writes, monitor) = (
            seen.inspection.metrics.get(&leader.id)?.writes,
            answer.monitor.as_ref()?,
        );
        let retention = Retention::of(seen.ensemble()?)?;
        let window = u128::from(monitor.uptime? / 1000).max(MIN_WINDOW_SECONDS);
        // Some transactions, such as those of sessions, change no znode.
        let payload =
            (transactions * u128::from(writes.mean(1).unwrap_or(0))).min(writes.sum.into());
        let logged = payload + transactions * TRANSACTION_BYTES;
        let log_size = (retention.log_transactions * logged / transactions.max(1))
            .clamp(1, retention.log_bytes);
        let new_logs = logged * retention.purge_seconds / window;
        // A purge also keeps the log that precedes the oldest retained snapshot.
        let retained_logs = ((retention.snapshots + 1).saturating_mul(log_size))
            .min(logged * HORIZON_SECONDS / window);
        Some(Self {
            // Even an idle server writes a snapshot when it starts or becomes the leader.
            snapshots: retention.snapshots + new_logs.div_ceil(log_size).max(1),
            snapshot_size: snapshot_size(answer)?,
            logs: retained_logs + new_logs + retention.preallocated_bytes,
        })
    }

    fn peak(&self) -> u128 {
        let peak = self
            .snapshots
            .saturating_mul(self.snapshot_size)
            .saturating_add(self.logs);
        peak.min(u64::MAX.into())
    }

    fn fills(&self, capacity: Option<u128>) -> bool {
        capacity.is_some_and(|it| high_usage_percent(self.peak(), it).is_some())
    }

    fn fills_a_claim(&self, seen: &Observed) -> bool {
        seen.members.values().any(|it| self.fills(claim_size(it)))
    }
}

fn snapshot_size(answer: &ProbeResponse) -> Option<u128> {
    Some(u128::from(answer.monitor.as_ref()?.data_size?) + u128::from(answer.znodes) * ZNODE_BYTES)
}

/// Returns the smallest new disk in MiB, and the reason as a clause: the size below which this rule
/// reports even an idle ensemble, or the present use if that is more. Returns `None` if no server
/// reports the size of the data. It is only a lower bound unless all report their files.
pub(crate) fn smallest_disk(seen: &Observed, wanted: &Ensemble) -> Option<(i128, String)> {
    let (answers, retention) = (
        || seen.serving().map(|(_, it)| it),
        Retention::configured(wanted),
    );
    let idle = Forecast {
        snapshots: retention.snapshots + 1,
        snapshot_size: answers().filter_map(snapshot_size).max()?,
        logs: retention.preallocated_bytes,
    };
    // A history that is kept by age yields to a smaller disk.
    let used = answers()
        .filter_map(|it| it.monitor.as_ref()?.disk)
        .max()
        .filter(|_| !wanted.purges_by_age());
    let [predicted, snapshot, used] = [
        idle.peak() * 100 / WARN_PERCENT,
        idle.snapshot_size,
        used.unwrap_or(0).into(),
    ]
    .map(|bytes| bytes.div_ceil(1 << 20));
    let why = if predicted < used + snapshot {
        format!("its present files of {used}Mi and the next snapshot")
    } else {
        format!(
            "{} snapshots of {snapshot}Mi, a transaction log and headroom",
            idle.snapshots
        )
    };
    Some((predicted.max(used + snapshot).try_into().ok()?, why))
}

fn disk_peak(seen: &Observed) -> Vec<Case> {
    let Some((forecast, figures)) = Forecast::of(seen).zip(figures(seen)) else {
        return Vec::new();
    };
    let small = seen
        .members
        .values()
        .filter(|it| forecast.fills(capacity(seen, it)));
    let ids: Vec<ServerId> = small.map(|it| it.id).collect();
    if ids.is_empty() {
        return Vec::new();
    }
    let (note, fix) = advice(seen);
    let what =
        format!("at the mean write rate, the files between two purges will take {figures}{note}");
    vec![Case::new(what).about(ids).with_fix(fix)]
}

/// Returns a message suffix, and the command for disks that the peak fills to two thirds.
fn advice(seen: &Observed) -> (&'static str, Option<Text>) {
    if !needs_larger_disks(seen) {
        return (
            "; the claims are large enough, but a file system has less room",
            None,
        );
    }
    let Some(forecast) = Forecast::for_sizing(seen).filter(|it| it.fills_a_claim(seen)) else {
        return (
            "; that rate covers less than one purge interval, so check again later",
            None,
        );
    };
    let has_room = seen
        .members
        .values()
        .all(|it| !forecast.fills(measured_room(seen, it).or_else(|| claim_size(it))));
    let sizes = seen.members.values().filter_map(claim_size);
    let size = sizes
        .fold(forecast.peak() * 3 / 2, Ord::max)
        .div_ceil(1 << 30);
    let update = |consent: Option<Consent>| {
        update_advice(seen, STORAGE.set(format!("{size}Gi")).with(consent))
    };
    match seen.inspection.can_expand_disks {
        Some(true) => ("", update(None)),
        _ if has_room => (
            "; the file systems have more room than the claims request",
            None,
        ),
        Some(false) if seen.ensemble().is_some_and(|it| it.replicas.get() < 3) => (
            "; the StorageClass cannot expand a disk, and replacing one takes three voters, so scale up and check again",
            Some(seen.advice(&REPLICAS.set(3))),
        ),
        Some(false) => (
            "; the StorageClass cannot expand a disk, so each is deleted in turn and its data copied from the other servers",
            update(Some(Consent::ReplaceDisks)),
        ),
        None => (
            "; add --replace-disks if the StorageClass cannot expand a disk",
            update(None),
        ),
    }
}

/// Whether the predicted peak nearly fills a claim.
pub(crate) fn needs_larger_disks(seen: &Observed) -> bool {
    Forecast::of(seen).is_some_and(|it| it.fills_a_claim(seen))
}

pub(super) fn measurement(seen: &Observed) -> Option<String> {
    Some(format!("{}; limit {WARN_PERCENT} %", figures(seen)?))
}

fn figures(seen: &Observed) -> Option<String> {
    let forecast = Forecast::of(seen)?;
    let smallest = seen
        .members
        .values()
        .filter_map(|it| capacity(seen, it))
        .min()?;
    let [peak, disk, snapshot, logs] = [
        forecast.peak(),
        smallest,
        forecast.snapshot_size,
        forecast.logs,
    ]
    .map(|it| it >> 20);
    let snapshots = count(forecast.snapshots, "snapshot");
    Some(format!(
        "about {peak}Mi of {disk}Mi: {snapshots} of {snapshot}Mi and {logs}Mi of logs"
    ))
}

/// Returns the claim's size, or the room on its file system if that was measured and is less.
fn capacity(seen: &Observed, member: &Member) -> Option<u128> {
    measured_room(seen, member)
        .into_iter()
        .chain(claim_size(member))
        .min()
}

fn measured_room(seen: &Observed, member: &Member) -> Option<u128> {
    let volumes = seen
        .inspection
        .volumes
        .as_ref()
        .and_then(|it| it.get(&member.id)?.as_ref().ok());
    let data = volumes
        .into_iter()
        .flatten()
        .filter(|it| it.path == "/data");
    data.map(|it| u128::from(it.files) + u128::from(it.available))
        .min()
}

fn claim_size(member: &Member) -> Option<u128> {
    let size: Quantity = member.claim.as_ref()?.size.parse().ok()?;
    size.units().try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::Zxid;
    use crate::ensemble::observed::Claim;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::Monitor;
    use crate::ensemble::observed::Probe;
    use crate::ensemble::observed::fixture;
    use crate::ensemble::observed::inspection::Volume;
    use crate::ensemble::observed::server_metrics::ServerMetrics;
    use crate::ensemble::observed::server_metrics::Total;
    use crate::health::checks::tests::finding_lines;

    /// An ensemble with an hourly purge and claims of 8Gi, whose leader logged `writes` entries of 1 KiB in its one hour.
    fn loaded(data_mebibytes: u64, writes: u64) -> Observed {
        let mut seen = fixture::ensemble(3, 3);
        fixture::intent_mut(&mut seen).defaults.safeguards = false;
        for member in seen.members.values_mut() {
            member.claim = Some(Claim {
                size: "8Gi".to_owned(),
                ..Claim::default()
            });
            let answer = fixture::response_mut(member);
            answer.zxid = Zxid((1 << 32) + writes);
            let monitor = answer.monitor.get_or_insert_default();
            (monitor.data_size, monitor.uptime) = (Some(data_mebibytes << 20), Some(3_600_000));
        }
        let metrics = ServerMetrics {
            writes: Total {
                count: writes,
                sum: 924 * writes,
            },
            ..ServerMetrics::default()
        };
        seen.inspection.metrics = Fact::Known([(ServerId::any(1), metrics)].into());
        seen
    }

    fn measure(seen: &mut Observed, available: u64) {
        let volume = Volume {
            path: "/data".to_owned(),
            available,
            ..Volume::default()
        };
        let ids = seen.members.keys();
        seen.inspection.volumes = Some(ids.map(|id| (*id, Ok(vec![volume.clone()]))).collect());
    }

    #[test]
    fn files_pile_up_by_the_rate_and_the_settings() {
        for (writes, setting, expected) in [
            (0, "", "4 snapshots of 100Mi and 64Mi of logs"),
            (100, "", "4 snapshots of 100Mi and 80Mi of logs"),
            (750_000, "", "13 snapshots of 100Mi and 1089Mi of logs"),
            (
                750_000,
                "autopurge.purgeInterval=2",
                "23 snapshots of 100Mi and 1821Mi of logs",
            ),
            (
                750_000,
                "autopurge.snapRetainCount=5",
                "15 snapshots of 100Mi and 1235Mi of logs",
            ),
            (
                750_000,
                "snapCount=1000000",
                "4 snapshots of 100Mi and 3726Mi of logs",
            ),
            (
                750_000,
                "snapSizeLimitInKb=10000",
                "103 snapshots of 100Mi and 825Mi of logs",
            ),
            (
                750_000,
                "snapSizeLimitInKb=-1",
                "13 snapshots of 100Mi and 1089Mi of logs",
            ),
        ] {
            let mut seen = loaded(100, writes);
            let entry = setting
                .split_once('=')
                .map(|(key, it)| (key.to_owned(), it.to_owned()));
            fixture::intent_mut(&mut seen).config.extend(entry);
            assert_eq!(
                figures(&seen).unwrap().split_once(": ").unwrap().1,
                expected,
                "{setting}"
            );
        }
    }

    #[test]
    fn a_history_that_is_kept_by_age_does_not_count() {
        let mut seen = loaded(100, 750_000);
        fixture::intent_mut(&mut seen).defaults.safeguards = true;
        assert!(
            figures(&seen)
                .unwrap()
                .ends_with("4 snapshots of 100Mi and 297Mi of logs")
        );
    }

    #[test]
    fn the_fix_suits_the_storage_class() {
        assert!(finding_lines(&DISK_PEAK, &loaded(1622, 0)).is_empty());
        let mut seen = loaded(1623, 0);
        seen.inspection.can_expand_disks = Some(true);
        assert_eq!(
            finding_lines(&DISK_PEAK, &seen),
            [
                "disk-peak: at the mean write rate, the files between two purges will take about 6556Mi of 8192Mi: 4 snapshots of 1623Mi and 64Mi of logs [kubectl zk update zk --storage 10Gi -n default]"
            ]
        );
        seen.inspection.can_expand_disks = Some(false);
        assert!(finding_lines(&DISK_PEAK, &seen)[0].ends_with("10Gi --replace-disks -n default]"));
        fixture::intent_mut(&mut seen).replicas = 2.try_into().unwrap();
        assert!(finding_lines(&DISK_PEAK, &seen)[0].ends_with("scale zk --replicas 3 -n default]"));
    }

    #[test]
    fn the_smaller_of_claim_and_file_system_counts() {
        const GIBIBYTE: u64 = 1 << 30;
        let finding = |data_mebibytes, free_bytes| {
            let mut seen = loaded(data_mebibytes, 0);
            measure(&mut seen, free_bytes);
            finding_lines(&DISK_PEAK, &seen).concat()
        };
        // Four snapshots of 1900Mi and a log of 64Mi nearly fill the claim of 8Gi.
        let on_a_large_file_system = finding(1900, 1024 * GIBIBYTE);
        let peak = 4 * 1900 + 64;
        assert!(on_a_large_file_system.contains(&format!("{peak}Mi of 8192Mi")));
        // The claim would hold four snapshots of 300Mi, so a larger claim is no fix.
        let on_a_small_file_system = finding(300, GIBIBYTE);
        assert!(on_a_small_file_system.ends_with("a file system has less room [-]"));
    }

    #[test]
    fn the_rate_sizes_no_disk_before_one_purge_interval() {
        for (data, uptime, ending) in [
            (600, 3_599_000, "check again later [-]"),
            (600, 3_600_000, "--storage 14Gi -n default]"),
            (1623, 60_000, "--storage 10Gi -n default]"),
        ] {
            let mut seen = loaded(data, 750_000);
            let leader = fixture::response_mut(seen.members.values_mut().next().unwrap());
            leader.monitor.as_mut().unwrap().uptime = Some(uptime);
            let said = finding_lines(&DISK_PEAK, &seen).concat();
            assert!(said.ends_with(ending), "{said}");
        }
    }

    #[test]
    fn no_disk_is_replaced_whose_file_system_holds_the_peak() {
        for can_expand in [Some(false), None] {
            for (available, replaces) in [(1 << 40, false), (7 << 30, true)] {
                let mut seen = loaded(1900, 0);
                measure(&mut seen, available);
                seen.inspection.can_expand_disks = can_expand;
                let said = finding_lines(&DISK_PEAK, &seen).concat();
                assert_eq!(said.contains("--replace-disks"), replaces, "{said}");
            }
        }
    }

    #[test]
    fn snapshots_znodes_and_present_files_count() {
        for (data, znodes, used, retained, expected) in [
            (Some(100), 0, None, "3", Some(580)),
            (Some(100), 0, Some(400), "0", Some(580)),
            (Some(100), 0, Some(400), "10", Some(1455)),
            (Some(100), 0, Some(4000), "3", Some(4100)),
            (Some(24), 1 << 20, None, "3", Some(580)),
            (None, 0, Some(400), "3", None),
        ] {
            let mut seen = fixture::ensemble(3, 3);
            for member in seen.members.values_mut() {
                if let Probe::Answered(answer) = &mut member.probe {
                    answer.znodes = znodes;
                    answer.monitor = Some(Monitor {
                        data_size: data.map(|it: u64| it << 20),
                        disk: used.map(|it: u64| it << 20),
                        ..Monitor::default()
                    });
                }
            }
            let mut desired = Ensemble::new(seen.name.clone());
            desired.config = [("autopurge.snapRetainCount".into(), retained.into())].into();
            assert_eq!(smallest_disk(&seen, &desired).map(|it| it.0), expected);
        }
    }
}
