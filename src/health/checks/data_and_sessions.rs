//! Rules for the load that data and sessions put on the servers: `filling-heap`, `slow-disk`,
//! `old-snapshot`, `large-session` and `silent-session`. Only `check` runs them. The fsync
//! threshold is in `mean_latency`, and those for the heap and for sessions are in `danger`.

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::data_profile::DataProfile;
use crate::ensemble::forecast::TreeSize;
use crate::ensemble::large_records::make_readable;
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
use crate::health::max_buffer::MaxBuffer;
use crate::health::max_buffer::raise_buffer_command;
use crate::health::mean_latency;
use crate::health::mean_latency::SLOW_FSYNC_MS;
use crate::health::resource_limits::raise_memory_command;
use crate::health::resource_limits::update_advice;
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

/// Estimates the size of the transactions in memory from the mean write. A server keeps both the
/// request and its transaction.
pub(crate) fn recent_write_bytes(seen: &Observed) -> u64 {
    let writes = seen
        .members
        .keys()
        .filter_map(|id| Some(seen.inspection.metrics.get(id)?.writes));
    let sizes =
        writes.filter_map(|it| Some(2 * it.mean(1)? * it.count.min(danger::KEPT_TRANSACTIONS)));
    sizes.max().unwrap_or(0)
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
        recent_write_bytes: recent_write_bytes(seen),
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
        _ => {
            let servers = running::servers(seen);
            let found = servers
                .values()
                .find_map(|it| danger::large_writes(&profile, it));
            let what = found.map(|it| it.problem + ": when the heap is full, all servers stop");
            Vec::from_iter(what.map(|it| Case::new(it).with_fix(raise_memory_command(seen))))
        }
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
            seen.inspection
                .metrics
                .get(&member.id)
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
        (u64::from(AdminReport::STALE_SNAPSHOT_TXNS) <= since)
            .then(|| Case::new(what).about([id]).with_fix(logs))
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
    let cons = command!("kubectl zk exec {} cons", seen.name);
    let unlisted = |id: ServerId, count: u64| {
        let what = format!("server {id} has {count} watches; they were not listed by session");
        (LargestSession::MANY <= count).then(|| Case::new(what).with_severity(Severity::Info))
    };
    let watches = |id: ServerId, report: &AdminReport| match report.watches {
        LargestSession::Few => None,
        LargestSession::Unlisted(count) => unlisted(id, count),
        LargestSession::Of(session, count) => {
            let bytes = report.watch_bytes;
            let part = high_usage_percent(bytes.into(), limit.bytes.into())?;
            let what = format!(
                "session {session:#x} has {count} watches whose paths take {bytes} bytes, {part} % of \
                 {limit}: a client that sets them again in one request cannot reconnect if that is too large"
            );
            Some(
                Case::new(what)
                    .with_fix(raise_buffer_command(seen).unwrap_or_else(|| cons.clone().into())),
            )
        }
    };
    let ephemerals = |report: &AdminReport| {
        let (bytes, owner) = ephemeral_paths(seen, report)?;
        let part = danger::high_session_percent(bytes, limit.readable)?;
        let what = format!(
            "{owner} {bytes} bytes, {part} % of the {} that a server can read: a session ends with one \
             transaction that lists them all, and servers stop if that is too large",
            limit.readable
        );
        let fix = match seen
            .ensemble()
            .filter(|it| it.reads_more_with_more_memory())
        {
            Some(it) => update_advice(
                seen,
                make_readable(it, bytes.try_into().unwrap_or(u32::MAX)),
            ),
            None => raise_buffer_command(seen),
        };
        Some(Case::new(what).with_fix(fix.unwrap_or_else(|| cons.clone().into())))
    };
    let all = reports(seen).flat_map(|(id, it)| {
        let cases = [
            watches(id, it),
            unlisted(id, it.unlisted_watches),
            ephemerals(it),
        ];
        cases.into_iter().flatten().map(move |it| it.about([id]))
    });
    all.collect()
}

/// Returns the most bytes of ephemeral paths that a session may have, and the start of a sentence about them.
fn ephemeral_paths(seen: &Observed, report: &AdminReport) -> Option<(u64, String)> {
    match report.ephemerals {
        LargestSession::Few => None,
        LargestSession::Of(session, count) => Some((
            report.ephemeral_bytes,
            format!("session {session:#x} has {count} ephemeral znodes whose paths take"),
        )),
        LargestSession::Unlisted(count) => Some((
            seen.tree_size().and_then(|it| {
                Some(4 * count + count * it.bytes.checked_div(it.znodes.max(count))?)
            })?,
            format!("if one session has all {count} ephemeral znodes, their paths take about"),
        )),
    }
}

pub(super) const SILENT_SESSION: Rule = Rule {
    id: "silent-session",
    severity: Severity::Info,
    fine: "no session was seen to miss its pings",
    sees: &[Source::Answers, Source::Admins],
    check: silent_session,
};

/// A silent client is detected only if its server has another, active client.
fn silent_session(seen: &Observed) -> Vec<Case> {
    let case = |(id, report): (ServerId, &AdminReport)| {
        let (first, count) = (report.silent.first()?, report.silent.len());
        let what = format!(
            "sessions at server {id} that do not ping, and will expire: {count}, the first from {first}"
        );
        let cons = command!("kubectl zk exec {} cons --id {}", seen.name, id);
        Some(Case::new(what).about([id]).with_fix(cons))
    };
    reports(seen).filter_map(case).collect()
}

#[cfg(test)]
mod tests;
