//! Rules based on AdminServer reports: connections per address (`crowded-address`), digest
//! mismatches (`different-digests`) and clock skew (`clock-skew`), with the threshold for the skew.
//! Only `check` queries the AdminServers.

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Zxid;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::inspection::AdminReport;
use crate::ensemble::observed::inspection::BusiestClient;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::suggestion::command;
use crate::health::danger::high_usage_percent;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(crate) fn reports(seen: &Observed) -> impl Iterator<Item = (ServerId, &AdminReport)> {
    let known = match &seen.inspection.admins {
        Fact::Known(reports) => Some(reports),
        Fact::Unknown => None,
    };
    known
        .into_iter()
        .flatten()
        .map(|(id, report)| (*id, report))
}

pub(crate) const CROWDED_ADDRESS: Rule = Rule {
    id: "crowded-address",
    severity: Severity::Warning,
    fine: "no client's address is near its limit of connections",
    sees: &[Source::Answers, Source::Admins],
    check: crowded_address,
};

/// Reports client addresses near `maxClientCnxns`, beyond which new connections are silently
/// closed. The address is often a proxy, or a node shared by many pods.
fn crowded_address(seen: &Observed) -> Vec<Case> {
    let case = |(id, report): (ServerId, &AdminReport)| {
        let BusiestClient {
            address,
            connections,
            limit,
        } = &report.crowd;
        high_usage_percent((*connections).into(), (*limit).into())?;
        let what = format!(
            "{address} has {connections} connections to server {id}, of at most {limit} for one address (maxClientCnxns); at the limit, the server closes new ones"
        );
        let update = seen
            .is_managed()
            .then(|| seen.advice(&CONFIG.set_entry("maxClientCnxns", limit * 2).urgent()));
        Some(Case::new(what).about([id]).with_fix(update))
    };
    reports(seen).filter_map(case).collect()
}

pub(super) const DIFFERENT_DIGESTS: Rule = Rule {
    id: "different-digests",
    severity: Severity::Warning,
    fine: "no digests differ at the same transaction",
    sees: &[
        Source::Answers,
        Source::Counts,
        Source::Admins,
        Source::Digests,
    ],
    check: different_digests,
};

/// Returns the newest zxid for which every report has a digest. Requires at least two reports.
pub(crate) fn shared_transaction(seen: &Observed) -> Option<Zxid> {
    let (_, any) = reports(seen).nth(1)?;
    let is_shared = |zxid: &Zxid| reports(seen).all(|(_, it)| it.digests.contains_key(zxid));
    any.digests.keys().rev().find(|it| is_shared(it)).copied()
}

/// Compares with the majority's digest, because the leader may be the server that differs.
fn different_digests(seen: &Observed) -> Vec<Case> {
    let case = |zxid: Zxid| {
        let digests = || reports(seen).map(|(id, it)| (id, it.digests.get(&zxid)));
        let is_rare =
            |digest| 2 * digests().filter(|(_, it)| *it == digest).count() <= digests().count();
        let odd: Vec<ServerId> = digests()
            .filter(|(_, it)| is_rare(*it))
            .map(|(id, _)| id)
            .collect();
        let what = format!(
            "after transaction {zxid}, the data of {} differs from that of other servers",
            servers(odd.iter().copied())
        );
        let hash = command!("kubectl zk exec {} hash", seen.name);
        (!odd.is_empty()).then(|| Case::new(what).about(odd).with_fix(hash))
    };
    shared_transaction(seen)
        .and_then(case)
        .into_iter()
        .collect()
}

pub(super) const CLOCK_SKEW: Rule = Rule {
    id: "clock-skew",
    severity: Severity::Warning,
    fine: "the servers' clocks agree",
    sees: &[Source::Answers, Source::Admins, Source::Clocks],
    check: clock_skew,
};

/// The clock skew to report, in seconds. Allows for reading the clocks over slow connections.
pub(super) const MAX_SKEW_SECONDS: i64 = 10;

fn clock_skew(seen: &Observed) -> Vec<Case> {
    let clocks = reports(seen).filter_map(|(id, report)| Some((report.ahead?, id)));
    let clocks: Vec<(i64, ServerId)> = clocks.collect();
    let (Some((slow, behind)), Some((fast, ahead))) = (clocks.iter().min(), clocks.iter().max())
    else {
        return Vec::new();
    };
    if fast - slow < MAX_SKEW_SECONDS {
        return Vec::new();
    }
    let what = format!(
        "the clock of server {ahead}{} is {} s ahead of that of server {behind}{}",
        node_suffix(seen, *ahead),
        fast - slow,
        node_suffix(seen, *behind),
    );
    vec![Case::new(what).about([*behind, *ahead])]
}

fn node_suffix(seen: &Observed, id: ServerId) -> String {
    let pod = seen.members.get(&id).and_then(|it| it.pod.as_ref());
    let node = pod.and_then(|pod| pod.node.as_ref());
    node.map_or_else(String::new, |node| format!(" (node {node})"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    /// Returns an ensemble whose first servers have these reports.
    fn reporting<const N: usize>(reports: [AdminReport; N]) -> Observed {
        let mut seen = fixture::ensemble(3, 3);
        let ids = [1, 2, 3].map(ServerId::any);
        seen.inspection.admins = Fact::Known(ids.into_iter().zip(reports).collect());
        seen
    }

    #[test]
    fn addresses_with_many_connections() {
        let with = |connections, limit| {
            let busiest = BusiestClient {
                address: "10.0.0.9".to_owned(),
                connections,
                limit,
            };
            let report = AdminReport {
                crowd: busiest,
                ..AdminReport::default()
            };
            finding_lines(
                &CROWDED_ADDRESS,
                &reporting([report, AdminReport::default()]),
            )
        };
        assert!(with(47, 60).is_empty() && with(1_000, 0).is_empty());
        assert_eq!(
            with(48, 60),
            [
                "crowded-address: 10.0.0.9 has 48 connections to server 1, of at most 60 for one address (maxClientCnxns); at the limit, the server closes new ones [kubectl zk update zk --config maxClientCnxns=120 -n default]"
            ]
        );
    }

    #[test]
    fn digests_at_the_newest_shared_transaction() {
        let with = |all: [&[i64]; 3]| {
            let reports = all.map(|digests| AdminReport {
                digests: (1..)
                    .map(|n| Zxid(128 * n))
                    .zip(digests.iter().copied())
                    .collect(),
                ..AdminReport::default()
            });
            finding_lines(&DIFFERENT_DIGESTS, &reporting(reports)).concat()
        };
        assert_eq!(
            with([&[1, 2, 3], &[9, 2], &[1, 2]]) + &with([&[1], &[], &[2]]),
            ""
        );
        assert_eq!(
            with([&[1, 7, 3], &[1, 2], &[1, 2]]),
            "different-digests: after transaction 0x100, the data of server 1 differs from that of other servers [kubectl zk exec zk hash -n default]"
        );
    }

    #[test]
    fn clocks_that_differ() {
        let with = |seconds: [Option<i64>; 2]| {
            let reports = seconds.map(|ahead| AdminReport {
                ahead,
                ..AdminReport::default()
            });
            finding_lines(&CLOCK_SKEW, &reporting(reports))
        };
        // An offset of the local clock is not skew between the servers.
        assert!(with([Some(-3600), Some(-3595)]).is_empty());
        assert!(with([None, Some(60)]).is_empty());
        assert_eq!(
            with([Some(40), Some(-2)]),
            [
                "clock-skew: the clock of server 1 (node n1) is 42 s ahead of that of server 2 (node n2) [-]"
            ]
        );
    }
}
