//! Rules for servers that are near their capacity: `filling-disk`, `open-files`,
//! `waiting-requests`, `slow-writes` and `recent-election`. They need extra queries, so only
//! `check` runs them. Holds the threshold for outstanding requests, and the time that a new server
//! gets to join.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::count;
use crate::ensemble::observed::Monitor;
use crate::ensemble::observed::incident::RECENT_SECONDS;
use crate::ensemble::settings::servers::STORAGE;
use crate::ensemble::suggestion::command;
use crate::health::checks::volumes;
use crate::health::danger::high_usage_percent;
use crate::health::election_causes;
use crate::health::finding::Severity;
use crate::health::mean_latency;
use crate::health::mean_latency::SLOW_WRITE_MS;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::text;

pub(super) const FILLING_DISK: Rule = Rule {
    id: "filling-disk",
    severity: Severity::Warning,
    fine: "no server's data nearly fills its claim",
    sees: &[Source::Answers, Source::Disks],
    check: filling_disk,
};

/// Reports nearly full disks. A server with a full disk stops and cannot restart.
fn filling_disk(seen: &Observed) -> Vec<Case> {
    let case = |(member, monitor): (&Member, &Monitor)| {
        let quantity = claim_size(seen, member)?;
        let bytes = u128::try_from(quantity.units()).ok()?;
        let twice = Quantity::from_mebibytes(2 * quantity.mebibytes());
        let part = high_usage_percent(data_size(seen, member.id, monitor)?.into(), bytes)?;
        let id = member.id;
        let what = format!("the data of server {id} takes {part} % of its disk of {quantity}");
        if seen.is_third_party() {
            return Some(Case::new(what + ": expand its claim, or delete old files").about([id]));
        }
        let fix = seen.cure(&STORAGE.set(twice));
        Some(Case::new(what).about([id]).with_fix(fix))
    };
    monitored(seen).filter_map(case).collect()
}

fn claim_size(seen: &Observed, member: &Member) -> Option<Quantity> {
    let of_third_party = seen.inspection.claim_sizes.get(&member.id);
    of_third_party
        .cloned()
        .or_else(|| member.claim.as_ref()?.size.parse().ok())
}

pub(super) const DISK_PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, _| true,
    unknown_reason: |_, seen| {
        let is_unknown = |it: &&Member| {
            let size = it.answer().and_then(|it| it.monitor.as_ref()?.disk);
            it.pod.as_ref().is_some_and(|it| !it.mounts.is_empty())
                && claim_size(seen, it).zip(size).is_none()
        };
        let member = seen
            .members
            .values()
            .find(is_unknown)
            .filter(|_| seen.is_third_party());
        let unread = member.map(|it| {
            format!(
                "the claim of server {} could not be read, or it answers no dirs",
                it.id
            )
        });
        unread.or_else(|| volumes::unknown_directories(seen))
    },
};

/// Returns the size of a server's data on disk, in bytes.
pub(super) fn data_size(seen: &Observed, id: ServerId, monitor: &Monitor) -> Option<u64> {
    allocated(seen, id).or(monitor.disk)
}

/// Returns the space allocated under `/data`. The apparent size of transaction logs exceeds their
/// allocated blocks.
fn allocated(seen: &Observed, id: ServerId) -> Option<u64> {
    let volumes = seen.inspection.volumes.as_ref()?.get(&id)?.as_ref().ok()?;
    volumes
        .iter()
        .find(|it| it.path == "/data")
        .map(|it| it.files)
}

pub(crate) const OPEN_FILES: Rule = Rule {
    id: "open-files",
    severity: Severity::Warning,
    fine: "no server is near its limit of open files",
    sees: &[Source::Answers, Source::Counts],
    check: open_files,
};

/// Each connection uses a file descriptor, so a server at the limit accepts no more clients.
fn open_files(seen: &Observed) -> Vec<Case> {
    let case = |(member, monitor): (&Member, &Monitor)| {
        let (open, most) = (monitor.open_files?, monitor.most_files?);
        high_usage_percent(open.into(), most.into())?;
        let id = member.id;
        let what = format!(
            "server {id} has {open} files and connections open, of at most {most}: then it accepts no more clients"
        );
        let fix = command!("kubectl zk exec {} cons --id {}", seen.name, id);
        Some(Case::new(what).about([id]).with_fix(fix))
    };
    monitored(seen).filter_map(case).collect()
}

pub(crate) const WAITING_REQUESTS: Rule = Rule {
    id: "waiting-requests",
    severity: Severity::Warning,
    fine: "no server has many requests waiting",
    sees: &[Source::Answers],
    check: waiting_requests,
};

/// The number of outstanding requests to report. Clients are throttled at `globalOutstandingLimit`,
/// by default 1,000 across all servers.
pub(crate) const MAX_OUTSTANDING: u64 = 500;

/// Reports servers that cannot keep up with their clients.
fn waiting_requests(seen: &Observed) -> Vec<Case> {
    let late = seen
        .serving()
        .filter(|(_, answer)| MAX_OUTSTANDING <= answer.outstanding);
    let case = |(id, waiting): (ServerId, u64)| {
        let what = format!(
            "server {id} has {waiting} requests waiting: it cannot keep up with its clients"
        );
        Case::new(what).about([id])
    };
    late.map(|(member, answer)| case((member.id, answer.outstanding)))
        .collect()
}

pub(crate) const SLOW_WRITES: Rule = Rule {
    id: "slow-writes",
    severity: Severity::Warning,
    fine: "recent writes were fast",
    sees: &[Source::Answers, Source::Latencies],
    check: slow_writes,
};

/// Reports servers with a high p99 latency of recent writes.
fn slow_writes(seen: &Observed) -> Vec<Case> {
    let case = |(member, monitor): (&Member, &Monitor)| {
        let (id, took) = (
            member.id,
            monitor.slow_write.filter(|took| SLOW_WRITE_MS <= *took)?,
        );
        let what = format!(
            "one in a hundred recent writes through server {id} took {took} ms or longer: its disk or its processor is too slow, or busy with something else"
        );
        let fix = command!("kubectl zk exec {} mntr --id {}", seen.name, id);
        Some(Case::new(what).about([id]).with_fix(fix))
    };
    let means = mean_latency::cases(seen, |it| it.write_latency, "writes", SLOW_WRITE_MS);
    monitored(seen).filter_map(case).chain(means).collect()
}

pub(crate) const RECENT_ELECTION: Rule = Rule {
    id: "recent-election",
    severity: Severity::Info,
    fine: "no server that kept running lost its leader in the last hour",
    sees: &[Source::Answers, Source::Counts],
    check: recent_election,
};

/// The time allowed for a server to join a quorum after it starts, in seconds.
const STARTUP_SECONDS: i64 = 120;

/// Reports servers that resumed serving without a container restart, which indicates an election or
/// a lost connection to the leader.
fn recent_election(seen: &Observed) -> Vec<Case> {
    let startup = if election_causes::is_logged(seen) {
        0
    } else {
        STARTUP_SECONDS + i64::from(seen.allowance().full_sync)
    };
    let logged = election_causes::from_logs(seen);
    let anew = |(member, monitor): (&Member, &Monitor)| {
        let serves = i64::try_from(monitor.uptime? / 1_000).ok()?;
        let runs = seen.now - member.pod.as_ref()?.running_since?;
        (serves < i64::from(RECENT_SECONDS) && serves + startup < runs)
            .then_some((member.id, serves))
    };
    let case = |(id, serves): (ServerId, i64)| {
        let what = text!(
            "server {id} has served for only {}, but has run for longer: it had no leader before{}{}",
            count(serves / 60, "minute"),
            logged
                .as_ref()
                .map(|it| text!("; {}", it.what))
                .unwrap_or_default(),
            coinciding_start(seen, seen.now - serves)
                .filter(|_| 0 < startup)
                .unwrap_or_default()
        );
        let logs = command!("kubectl zk logs {} --since 1h --grep ELECTION", seen.name);
        let cure = logged.as_ref().and_then(|it| it.fix.clone());
        Case::new(what)
            .about([id])
            .with_fix(cure.unwrap_or_else(|| logs.into()))
    };
    monitored(seen).filter_map(anew).map(case).collect()
}

/// Describes a server that started around `time`, the likeliest cause of an election.
fn coinciding_start(seen: &Observed, time: i64) -> Option<String> {
    seen.members.values().find_map(|member| {
        let pod = member.pod.as_ref()?;
        let why = pod.last_end.as_ref().map_or("a new pod", |end| &end.reason);
        ((pod.running_since? - time).abs() < STARTUP_SECONDS)
            .then(|| format!("; server {} started at that time ({why})", member.id))
    })
}

pub(super) fn monitored(seen: &Observed) -> impl Iterator<Item = (&Member, &Monitor)> {
    let serving = seen.serving();
    serving.filter_map(|(member, answer)| Some((member, answer.monitor.as_ref()?)))
}

#[cfg(test)]
mod tests;
