//! Rules for the load that data and sessions put on the servers. Only `check` runs them.

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::data_profile::DataProfile;
use crate::ensemble::forecast::TreeSize;
use crate::ensemble::observed::Monitor;
use crate::ensemble::observed::inspection::AdminReport;
use crate::ensemble::observed::inspection::LargestSession;
use crate::ensemble::suggestion::command;
use crate::health::checks::admin_server::reports;
use crate::health::checks::saturation::monitored;
use crate::health::danger;
use crate::health::danger::high_usage_percent;
use crate::health::election_causes;
use crate::health::finding::Severity;
use crate::health::finding::in_namespace;
use crate::health::max_buffer::MaxBuffer;
use crate::health::max_buffer::raise_buffer_command;
use crate::health::mean_latency;
use crate::health::mean_latency::SLOW_FSYNC_MS;
use crate::health::resource_limits::raise_memory_command;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::health::running;

pub(crate) const FILLING_HEAP: Rule = Rule {
    id: "filling-heap",
    severity: Severity::Warning,
    fine: "the data takes less than a third of the heap",
    sees: &[Source::Answers, Source::Counts, Source::Intent],
    check: filling_heap,
};

/// Estimates the size of the data in memory.
pub(crate) fn heap_bytes(seen: &Observed) -> Option<u64> {
    seen.tree_size().map(TreeSize::heap_bytes)
}

/// The estimated size of the data in memory, and the smallest heap, in mebibytes.
pub(super) fn data_and_heap(seen: &Observed) -> Option<(u64, i128)> {
    let servers = running::servers(seen);
    let heap = servers
        .values()
        .map(Ensemble::effective_heap_mebibytes)
        .min()?;
    Some((heap_bytes(seen)? >> 20, heap))
}

fn filling_heap(seen: &Observed) -> Vec<Case> {
    let profile = DataProfile {
        heap_bytes: heap_bytes(seen).unwrap_or(0),
        ..DataProfile::default()
    };
    let is_filled = |settings: &Ensemble| danger::filling_heap(&profile, settings).is_some();
    match data_and_heap(seen) {
        Some((data, heap)) if running::servers(seen).values().any(is_filled) => {
            let what = format!(
                "the data takes about {data}Mi of a heap of {heap}Mi: when the heap is full, all servers stop"
            );
            vec![Case::new(what).with_fix(raise_memory_command(seen))]
        }
        _ => Vec::new(),
    }
}

pub(crate) const SLOW_DISK: Rule = Rule {
    id: "slow-disk",
    severity: Severity::Warning,
    fine: "the disks synced recent writes fast",
    sees: &[Source::Answers, Source::Latencies],
    check: slow_disk,
};

/// ZooKeeper 3.10 reports the quantiles of writes in `mntr`, but not those of syncs.
pub(super) const SYNC_PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, _| true,
    unknown_reason: |_, seen| {
        let has_mean = |member: &Member| {
            seen.metrics_of(member.id)
                .is_some_and(|it| it.sync_latency.is_some())
        };
        let (member, _) =
            monitored(seen).find(|(member, it)| it.slow_sync.is_none() && !has_mean(member))?;
        Some(format!("server {} did not report it", member.id))
    },
};

fn slow_disk(seen: &Observed) -> Vec<Case> {
    let case = |(member, monitor): (&Member, &Monitor)| {
        let (id, took) = (
            member.id,
            monitor.slow_sync.filter(|took| SLOW_FSYNC_MS <= *took)?,
        );
        let what = format!(
            "the disk of server {id} took {took} ms or longer for half of its recent syncs"
        );
        Some(Case::new(what).about([id]))
    };
    let means = mean_latency::cases(seen, |it| it.sync_latency, "disk syncs", SLOW_FSYNC_MS);
    monitored(seen)
        .filter_map(case)
        .chain(means)
        .chain(election_causes::disk_stall(seen))
        .collect()
}

pub(super) const OLD_SNAPSHOT: Rule = Rule {
    id: "old-snapshot",
    severity: Severity::Warning,
    fine: "no server's last snapshot is far behind",
    sees: &[Source::Answers, Source::Snapshots],
    check: old_snapshot,
};

/// Returns the age of the last snapshot in transactions, since an idle server needs no new
/// snapshot. Transactions of earlier epochs cannot be counted.
pub(super) fn snapshot_age(seen: &Observed, id: ServerId, report: &AdminReport) -> Option<u64> {
    let (now, last) = (seen.response_of(id)?.zxid, report.snapshot?);
    Some(now.0.checked_sub(last.0)?.min(now.counter().into()))
}

fn old_snapshot(seen: &Observed) -> Vec<Case> {
    let case = |(id, report): (ServerId, &AdminReport)| {
        let since = snapshot_age(seen, id, report)?;
        let what = format!(
            "server {id} has written no snapshot for at least {since} transactions: its logs are not purged, and it starts slowly"
        );
        let logs = command!("kubectl zk logs {} --id {} --grep napshot", seen.name, id);
        (u64::from(AdminReport::STALE_SNAPSHOT_TXNS) <= since).then(|| {
            Case::new(what)
                .about([id])
                .with_fix(in_namespace(seen, &logs))
        })
    };
    reports(seen).filter_map(case).collect()
}

pub(super) const LARGE_SESSION: Rule = Rule {
    id: "large-session",
    severity: Severity::Warning,
    fine: "no session has very many watches or ephemeral znodes",
    sees: &[
        Source::Answers,
        Source::Counts,
        Source::Admins,
        Source::Sessions,
    ],
    check: large_session,
};

/// Closing a session is one transaction with the paths of all its ephemeral znodes
/// (ZOOKEEPER-4306), and some clients restore all their watches in one request when they reconnect
/// (ZOOKEEPER-706).
fn large_session(seen: &Observed) -> Vec<Case> {
    let limit = MaxBuffer::of(seen);
    let cons = in_namespace(seen, &command!("kubectl zk exec {} cons", seen.name));
    let unlisted = |count: u64, things: &str, id: ServerId| {
        let what = format!("server {id} has {count} {things}; they were not listed by session");
        (LargestSession::MANY <= count)
            .then(|| Case::new(what).about([id]).with_severity(Severity::Info))
    };
    let case = |id: ServerId, share: LargestSession, bytes: u64, (things, risk): (&str, &str)| {
        match share {
            LargestSession::Few => None,
            LargestSession::Of(session, count) => {
                let part = high_usage_percent(bytes.into(), limit.bytes.into())?;
                let what = format!(
                    "session {session:#x} has {count} {things} whose paths take {bytes} bytes, {part} % of {limit}: {risk}"
                );
                let fix = raise_buffer_command(seen).unwrap_or_else(|| cons.clone());
                Some(Case::new(what).about([id]).with_fix(fix))
            }
            LargestSession::Unlisted(count) => unlisted(count, things, id),
        }
    };
    let watches = (
        "watches",
        "a client that sets them again in one request cannot reconnect if that is too large",
    );
    let ephemerals = (
        "ephemeral znodes",
        "the session ends with one transaction that lists them all, and servers stop if that is too large",
    );
    let all = reports(seen).flat_map(|(id, it)| {
        [
            case(id, it.watches, it.watch_bytes, watches),
            unlisted(it.unlisted_watches, "watches", id),
            case(id, it.ephemerals, it.ephemeral_bytes, ephemerals),
        ]
    });
    all.flatten().collect()
}

pub(super) const SILENT_SESSION: Rule = Rule {
    id: "silent-session",
    severity: Severity::Info,
    fine: "no session was seen to miss its pings",
    sees: &[Source::Answers, Source::Admins],
    check: silent_session,
};

fn silent_session(seen: &Observed) -> Vec<Case> {
    let case = |(id, report): (ServerId, &AdminReport)| {
        let (first, count) = (report.silent.first()?, report.silent.len());
        let what = format!(
            "sessions at server {id} that do not ping, and will expire: {count}, the first from {first}"
        );
        let cons = command!("kubectl zk exec {} cons --id {}", seen.name, id);
        Some(
            Case::new(what)
                .about([id])
                .with_fix(in_namespace(seen, &cons)),
        )
    };
    reports(seen).filter_map(case).collect()
}

#[cfg(test)]
mod tests;
