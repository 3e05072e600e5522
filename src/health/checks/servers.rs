//! Rules for individual servers that are down (`server-down`), not ready, read-only, behind,
//! out of sync, standalone, restarted after a crash or evicted, and for mixed versions and
//! digest mismatches. Holds the lag threshold and the grace periods for unready pods.

use std::collections::BTreeMap;

use crate::ensemble::Member;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Version;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::data_comparison::Comparison;
use crate::ensemble::observed::quorum::Unverified;
use crate::ensemble::observed::server_stage::Stage;
use crate::ensemble::suggestion::command;
use crate::health::checks::diverged_data::comparison;
use crate::health::finding::Severity;
use crate::health::resource_limits;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::text;

/// The lag above which a server is reported, in transactions. A few hundred are normal under load,
/// because the servers are not probed at the same instant.
pub(super) const MAX_LAG: u64 = 1_000;

pub(crate) const SERVER_DOWN: Rule = Rule {
    id: "server-down",
    severity: Severity::Critical,
    fine: "every server serves",
    sees: &[Source::Answers],
    check: not_serving,
};

/// Reports each server that is not serving, with the cause. A possibly transient cause is only a
/// warning.
fn not_serving(seen: &Observed) -> Vec<Case> {
    let elsewhere = seen.external_members();
    let here = seen
        .members
        .values()
        .filter(|it| !elsewhere.contains_key(&it.id));
    let down = here.filter_map(|member| {
        let trouble = member.trouble(seen)?;
        let severity = if member.is_stuck(seen) || member.is_election_stuck(seen) {
            Severity::Critical
        } else {
            Severity::Warning
        };
        let limit = resource_limits::low_limit_clause(member, seen).unwrap_or_default();
        let heap = resource_limits::full_heap_clause(member, seen);
        let what = text!(
            "server {}: {}{limit}{heap}",
            member.id,
            trouble.description()
        );
        let raise = resource_limits::raise_command(member, &trouble, seen);
        let fix = raise.or(trouble.fix.clone());
        // The stalled leader prevents the server from joining, so its own fix would not help.
        let fix = fix
            .filter(|_| !(seen.inspection.stalled.is(&true) && member.stage() == Stage::Looking));
        let case = Case::new(what).about([member.id]).with_fix(fix);
        Some(case.with_severity(severity))
    });
    down.collect()
}

pub(crate) const NOT_READY: Rule = Rule {
    id: "not-ready",
    severity: Severity::Warning,
    fine: "every server that serves is ready",
    sees: &[],
    check: not_ready,
};

/// The grace period for a pod that is unready because of another container, in seconds.
const SIDECAR_GRACE_SECONDS: i64 = 30;

/// The grace period for any other unready pod, in seconds. Its server may have just begun to serve,
/// after a startup of unknown length.
const UNREADY_GRACE_SECONDS: i64 = 120;

/// Reports serving servers that get no client traffic because their pod is not ready.
fn not_ready(seen: &Observed) -> Vec<Case> {
    let late = |pod: &Pod| {
        let patience = if pod.other.is_some() {
            SIDECAR_GRACE_SECONDS
        } else {
            UNREADY_GRACE_SECONDS + i64::from(pod.allowance().full_sync)
        };
        let since = pod.unready_since;
        since.is_some_and(|since| since + patience < seen.now)
    };
    let case = |(member, _): (&Member, _)| {
        let pod = member
            .pod
            .as_ref()
            .filter(|pod| !pod.deleting && !pod.ready);
        let pod = pod.filter(|it| late(it))?;
        let why = pod.other.as_ref().map(|other| other.what.as_str());
        let why = why.unwrap_or("its readiness probe has not passed");
        let what = format!(
            "server {} serves, but its pod is not ready yet, so Services send it no clients: {why}",
            member.id
        );
        let fix = match &pod.other {
            Some(other) => pod.inspect_container_command(other),
            None if seen.is_managed() && !seen.has_template_drift(member.id) => {
                command!("kubectl zk restart {} --id {}", seen.name, member.id)
            }
            None => command!("kubectl describe pod {}", pod.name),
        };
        Some(Case::new(what).about([member.id]).with_fix(fix))
    };
    seen.serving().filter_map(case).collect()
}

pub(super) const READ_ONLY: Rule = Rule {
    id: "read-only",
    severity: Severity::Critical,
    fine: "no server is read-only",
    sees: &[Source::Answers],
    check: read_only,
};

/// Reports servers that have lost the quorum and only serve reads.
fn read_only(seen: &Observed) -> Vec<Case> {
    let read_only = seen
        .serving()
        .filter(|(_, answer)| answer.mode == Mode::ReadOnly);
    read_only
        .map(|(member, _)| {
            let what = format!("server {} is read-only: it has lost the quorum", member.id);
            Case::new(what).about([member.id])
        })
        .collect()
}

pub(super) const BEHIND: Rule = Rule {
    id: "behind",
    severity: Severity::Info,
    fine: "no server is far behind the leader",
    sees: &[Source::Answers],
    check: behind,
};

fn behind(seen: &Observed) -> Vec<Case> {
    let lags = seen.serving().filter_map(|(member, _)| {
        Some((member.id, seen.lag(member.id).filter(|&lag| MAX_LAG < lag)?))
    });
    let case = |(id, lag): (ServerId, u64)| {
        let what = format!("server {id} is {lag} transactions behind the leader");
        Case::new(what).about([id])
    };
    lags.map(case).collect()
}

pub(super) const UNSYNCED: Rule = Rule {
    id: "unsynced",
    severity: Severity::Warning,
    fine: "all followers are in sync",
    sees: &[Source::Answers],
    check: unsynced,
};

/// Reports followers that the leader does not count as in sync, or soon will not.
fn unsynced(seen: &Observed) -> Vec<Case> {
    if let Err(why @ Unverified::Unsynced { .. }) = seen.verify() {
        return vec![Case::new(why.to_string())];
    }
    let stalled = seen.inspection.stalled_learners.known_items();
    let case = |id: &ServerId| {
        Case::new(format!(
            "server {id} is behind the leader and applies no transactions, so its clients read old \
             data: check its network and its disk"
        ))
        .about([*id])
    };
    stalled.map(case).collect()
}

pub(super) const MIXED_VERSIONS: Rule = Rule {
    id: "mixed-versions",
    severity: Severity::Info,
    fine: "all servers run the same release",
    sees: &[Source::Answers],
    check: mixed_versions,
};

/// Reports mixed ZooKeeper versions, a sign of a running or interrupted update.
///
/// The older version may be unable to read the data of the newer one.
fn mixed_versions(seen: &Observed) -> Vec<Case> {
    let mut versions: BTreeMap<Version, Vec<ServerId>> = BTreeMap::new();
    for (member, answer) in seen.serving() {
        if let Some(version) = answer.version {
            versions.entry(version).or_default().push(member.id);
        }
    }
    if versions.len() < 2 {
        return Vec::new();
    }
    let of = |(version, ids): (&Version, &Vec<ServerId>)| {
        let verb = if ids.len() == 1 { "runs" } else { "run" };
        format!("{} {verb} {version}", servers(ids.iter().copied()))
    };
    let parts: Vec<String> = versions.iter().map(of).collect();
    let what = format!("servers run different releases: {}", parts.join(", "));
    vec![Case::new(what)]
}

pub(crate) const DIGEST_MISMATCH: Rule = Rule {
    id: "digest-mismatch",
    severity: Severity::Info,
    fine: "no server's data differs from the leader's",
    sees: &[Source::Answers, Source::Counts],
    check: digests,
};

/// Reports servers that counted digest mismatches with the leader, unless they are known to differ.
fn digests(seen: &Observed) -> Vec<Case> {
    let mismatches = seen.serving().filter_map(|(member, answer)| {
        Some((
            member.id,
            answer
                .monitor
                .as_ref()?
                .digest_mismatches
                .filter(|&n| 0 < n)?,
        ))
    });
    mismatches
        .filter(|(id, _)| !matches!(comparison(seen, *id), Comparison::Differs(_)))
        .map(|(id, number)| {
            // Mismatches are also counted if the leader kept writing while it sent its snapshot:
            // `Learner.syncWithLeader` is not told how far ahead the snapshot is. Even `hash` can
            // differ then.
            let what = format!(
                "server {id} counted {number} transactions whose digest differs from the \
                 leader's: that is normal after it has synced under load, but its data is damaged \
                 if the number rises"
            );
            let fix = if seen.is_managed() {
                command!("kubectl zk repair {} --data", seen.name)
            } else {
                command!("kubectl zk exec {} mntr", seen.name)
            };
            Case::new(what).about([id]).with_fix(fix)
        })
        .collect()
}

pub(super) const STANDALONE: Rule = Rule {
    id: "standalone",
    severity: Severity::Info,
    fine: "no server runs standalone",
    sees: &[Source::Answers],
    check: standalone,
};

/// Reports a standalone server, which cannot grow into an ensemble.
fn standalone(seen: &Observed) -> Vec<Case> {
    let alone = seen
        .serving()
        .filter(|(_, answer)| answer.mode == Mode::Standalone && seen.leaders().len() == 1);
    alone
        .map(|(member, _)| {
            let what = format!(
                "server {} runs standalone (standaloneEnabled): it cannot be scaled without \
                 losing data",
                member.id
            );
            Case::new(what).about([member.id])
        })
        .collect()
}

pub(crate) const RESTARTED: Rule = Rule {
    id: "restarted",
    severity: Severity::Info,
    fine: "no server was restarted by Kubernetes",
    sees: &[],
    check: restarted,
};

/// Reports running servers whose container was restarted, with the termination reason.
fn restarted(seen: &Observed) -> Vec<Case> {
    let ends = seen.members.values().filter_map(|member| {
        let pod = member
            .pod
            .as_ref()
            .filter(|it| it.running && !member.is_stuck(seen))?;
        let end = pod.last_end.as_ref().filter(|_| 0 < pod.restarts)?;
        let what = format!(
            "server {} was restarted {}, most recently after exit code {}: {}{}",
            member.id,
            times(pod.restarts),
            end.code,
            end.why(),
            resource_limits::full_heap_clause(member, seen)
        );
        let fix = resource_limits::oom_fix(pod, seen).filter(|_| end.is_out_of_memory());
        let fix = fix.unwrap_or_else(|| pod.crash_logs_command().into());
        let case = Case::new(what).about([member.id]).with_fix(fix);
        Some(if resource_limits::needs_memory(member, seen) {
            case.with_severity(Severity::Warning)
        } else {
            case
        })
    });
    ends.collect()
}

pub(super) const EVICTED: Rule = Rule {
    id: "evicted",
    severity: Severity::Warning,
    fine: "no server was evicted again and again",
    sees: &[Source::Events],
    check: evicted,
};

/// Reports servers that are evicted repeatedly, although they may serve in between.
fn evicted(seen: &Observed) -> Vec<Case> {
    let case = |(id, reasons): (&ServerId, &Vec<String>)| {
        let (count, why) = (reasons.len(), reasons.last()?.trim().trim_end_matches('.'));
        let what = format!("server {id} was evicted {count} times in the last 10 minutes: {why}");
        let events = command!("kubectl get events --field-selector reason=Evicted");
        (1 < count).then(|| Case::new(what).about([*id]).with_fix(events))
    };
    match &seen.inspection.evictions {
        Fact::Known(all) => all.iter().filter_map(case).collect(),
        Fact::Unknown => Vec::new(),
    }
}

fn times(count: i32) -> String {
    match count {
        1 => "once".to_owned(),
        count => format!("{count} times"),
    }
}

#[cfg(test)]
mod tests;
