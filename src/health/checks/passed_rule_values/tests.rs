//! Tests every measurement on an ensemble with uneven load.

use super::*;

use crate::ensemble::Zxid;
use crate::ensemble::observed::Claim;
use crate::ensemble::observed::fixture;
use crate::ensemble::observed::inspection::BusiestClient;
use crate::ensemble::observed::inspection::Znode;
use crate::ensemble::observed::inspection::Znodes;
use crate::health::checks::CHECKS;
use crate::health::checks::all;
use crate::health::checks::measurement;
use crate::health::checks::tests::finding_lines;
use crate::health::rule::Rule;

/// Returns an ensemble that passes every threshold rule, with the highest load on server 2.
fn loaded() -> Observed {
    let mut seen = fixture::ensemble(3, 3);
    let mut admins = std::collections::BTreeMap::new();
    for (member, load) in seen.members.values_mut().zip([1_u8, 5, 2]) {
        let (ahead, load) = (i64::from(load), u64::from(load));
        member.claim = Some(Claim {
            size: "1Gi".to_owned(),
            ..Claim::default()
        });
        let answer = fixture::response_mut(member);
        (answer.outstanding, answer.zxid) = (load, Zxid((1 << 32) + 101 - load));
        answer.monitor = Some(Monitor {
            disk: Some((100 * load) << 20),
            data_size: Some((10 * load) << 20),
            open_files: Some(100 * load),
            most_files: Some(1_000),
            slow_write: Some(51 * load),
            slow_sync: Some(load),
            uptime: Some(3_600_000),
            ..Monitor::default()
        });
        let report = AdminReport {
            crowd: BusiestClient {
                address: "10.0.0.9".to_owned(),
                connections: 6 * load,
                limit: 60,
            },
            ahead: Some(ahead),
            watch_bytes: 100 * load,
            ephemeral_bytes: 1_000 * load,
            ..AdminReport::default()
        };
        admins.insert(member.id, report);
    }
    seen.inspection.admins = Fact::Known(admins);
    for (id, names) in [(1, 10), (2, 500)] {
        let metrics = fixture::known_mut(&mut seen.inspection.metrics).entry(ServerId::any(id));
        metrics.or_default().written_names = names;
    }
    fixture::intent_mut(&mut seen)
        .config
        .insert("preAllocSize".to_owned(), "1024".to_owned());
    let volume = Volume {
        path: "/data".to_owned(),
        files: 0,
        used: 30 << 20,
        available: 70 << 20,
    };
    seen.inspection.volumes = Some([(ServerId::any(3), Ok(vec![volume]))].into());
    seen.inspection.evictions =
        Fact::Known([(ServerId::any(2), vec!["Too large.".to_owned()])].into());
    let znode = |path: &str, size, list_size| Znode {
        path: path.to_owned(),
        size,
        list_size,
        ..Znode::default()
    };
    seen.inspection.znodes = Fact::Known(Znodes {
        seen: vec![znode("/a", 900, None), znode("/queue", 1, Some(5_000))],
        unseen: Vec::new(),
    });
    seen
}

#[test]
fn each_figure_is_that_of_the_server_nearest_to_the_limit() {
    let seen = loaded();
    let line = |rule: &Rule| {
        let figure = measurement(rule, &seen)?;
        assert_eq!(finding_lines(rule, &seen).concat(), "");
        Some(format!("{} = {figure}", rule.id))
    };
    let lines: Vec<String> = all().filter_map(line).collect();
    let measured = CHECKS.iter().filter(|it| it.measurement.is_some());
    assert_eq!(lines.len(), measured.count());
    insta::assert_snapshot!(lines.join("\n"), @"
    behind = 4 transactions; limit 1000
    evicted = 1 in 10 minutes; limit 1
    filling-disk = 500Mi of 1Gi on server 2, 48 %; limit 80 %
    filling-volume = 30Mi of 100Mi in /data on server 3, 30 %; limit 80 %
    disk-peak = about 42Mi of 70Mi: 4 snapshots of 10Mi and 2Mi of logs; limit 80 %
    open-files = 500 of 1000 on server 2, 50 %; limit 80 %
    waiting-requests = 5 requests; limit 500
    slow-writes = p99 255 ms on server 2; limit 1000 ms
    crowded-address = 30 of 60 on server 2, 50 %; limit 80 %
    clock-skew = 4 s apart; limit 10 s
    large-znode = 5000 bytes in /queue; limit 80 % of jute.maxbuffer of 1048575 bytes
    filling-heap = about 50Mi of 614Mi; limit 204Mi
    short-init-limit = a snapshot takes about 1 s, a start about 1 s and a full sync about 1 s; initLimit allows 20 s
    growing-metrics = about 10Mi of a heap of 614Mi for 500 top-level names; limit 25 %
    slow-disk = median 5 ms on server 2; limit 100 ms
    old-snapshot = at most 100 transactions in this epoch; limit 1000000
    large-session = 500 bytes of watched paths, limit 80 % of jute.maxbuffer of 1048575 bytes; 5000 bytes of ephemeral paths, limit 40 % of 41287679 bytes
    ");
}

#[test]
fn no_figure_is_made_up() {
    let mut seen = fixture::ensemble(1, 1);
    let answer = fixture::response_mut(seen.members.values_mut().next().unwrap());
    answer.monitor.get_or_insert_default().slow_write = Some(0);
    assert_eq!(writes(&seen).unwrap(), "too few to measure; limit 1000 ms");
    assert_eq!(connections(&seen).unwrap(), "0 connections; no limit");
    assert_eq!((clocks(&seen), syncs(&seen)), (None, None));
}
