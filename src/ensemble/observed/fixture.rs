//! Fixtures of observed state for tests.

use super::*;
use crate::ensemble::Membership;
use crate::ensemble::Mode;
use crate::ensemble::Version;
use crate::ensemble::Zxid;
use crate::ensemble::observed::inspection::AdminReport;
use crate::ensemble::observed::inspection::Inspection;
use crate::ensemble::observed::inspection::Znodes;

/// An ensemble of `size` servers of which the first `serving` serve; server 1 leads if they are a majority.
pub(crate) fn ensemble(size: u8, serving: u8) -> Observed {
    let id = |number| ServerId::try_from(number).unwrap();
    let lines: Vec<String> = (1..=size)
        .map(|n| format!("server.{n}=10.0.0.{n}:2888:3888:participant;2181"))
        .collect();
    let config: Membership = format!("{}\nversion=100000000", lines.join("\n"))
        .parse()
        .unwrap();
    let majority = serving * 2 > size;
    let member = |number: u8| {
        let pod = Pod {
            name: format!("zk-server-{number}-0"),
            node: Some(format!("n{number}")),
            running: true,
            was_started: true,
            ready: majority && number <= serving,
            ..Pod::default()
        };
        let probe = match (number <= serving, majority) {
            (true, true) => Probe::Answered(Box::new(probe_response(
                number == 1,
                &config,
                u64::from(serving) - 1,
            ))),
            (true, false) => Probe::NotServing,
            _ => Probe::Refused,
        };
        (
            id(number),
            Member {
                workload: Some(Workload {
                    name: format!("zk-server-{number}"),
                    replicas: 1,
                    ..Workload::default()
                }),
                pod: Some(pod),
                probe,
                address: Some(format!("10.0.0.{number}")),
                ..Member::new(id(number))
            },
        )
    };
    let told = AdminReport {
        ahead: Some(0),
        snapshot: Some(Zxid(0)),
        ..AdminReport::default()
    };
    Observed {
        created: Some(0),
        intent: Intent::Known(Box::new(Ensemble {
            replicas: crate::ensemble::Size::try_from(size).unwrap(),
            ..Ensemble::new("zk".parse().unwrap()).protected()
        })),
        sealed: Fact::Known(false),
        budget: Fact::Known(Some(i32::from(size) - 1)),
        services: (1..=size).map(id).collect(),
        routes: Fact::Known(routes(&(1..=size).map(id).collect())),
        config_maps: Fact::Known(BTreeSet::new()),
        addresses: Fact::Known(Some(
            (1..=size).map(|n| (id(n), format!("10.0.0.{n}"))).collect(),
        )),
        disks: (1..=size).map(id).collect(),
        inspection: Box::new(Inspection {
            zones: Fact::Known((1..=size).map(|n| (id(n), format!("z{n}"))).collect()),
            barriers: Fact::Known(BTreeSet::new()),
            backups: Fact::Known(None),
            evictions: Fact::Known(BTreeMap::new()),
            znodes: Fact::Known(Znodes::default()),
            admins: Fact::Known(
                (1..=serving)
                    .map(|number| (id(number), told.clone()))
                    .collect(),
            ),
            ..Inspection::default()
        }),
        remembered: true,
        members: (1..=size).map(member).collect(),
        ..Observed::new("zk".parse().unwrap(), "default".to_owned(), 1_000)
    }
}

/// Returns the value of a fact, which becomes known and empty if it was unknown.
pub(crate) fn known_mut<T: Default>(fact: &mut Fact<T>) -> &mut T {
    if fact.known().is_none() {
        *fact = Fact::Known(T::default());
    }
    let Fact::Known(value) = fact else {
        unreachable!()
    };
    value
}

/// Turns the fixture into a manually created ensemble, without an intent or managed StatefulSets.
pub(crate) fn make_unmanaged(seen: &mut Observed) {
    seen.intent = Intent::Absent;
    for member in seen.members.values_mut() {
        member.workload = None;
    }
}

/// Returns the Services of a newly created ensemble.
fn routes(servers: &BTreeSet<ServerId>) -> BTreeMap<String, Route> {
    let route = |servers: BTreeSet<ServerId>, ports: &[i32]| Route {
        servers,
        selector: "name=zookeeper-pod".to_owned(),
        ports: ports.iter().copied().collect(),
        needs_ready: false,
        created: None,
    };
    let own = servers.iter().flat_map(|&id| {
        let peer = (format!("zk-peer-{id}"), [2888, 3888, 2181].as_slice());
        let election = (format!("zk-election-{id}"), [3888].as_slice());
        [peer, election].map(|(name, ports)| (name, route([id].into(), ports)))
    });
    let client = ("zk-client".to_owned(), route(servers.clone(), &[2181]));
    own.chain([client]).collect()
}

fn probe_response(leads: bool, config: &Membership, followers: u64) -> ProbeResponse {
    ProbeResponse {
        needs_sasl: false,
        id: None,
        mode: if leads { Mode::Leader } else { Mode::Follower },
        version: Some(Version(3, 9, 5)),
        zxid: Zxid(0x1_0000_0004),
        latency: 0.5,
        connections: 1,
        outstanding: 0,
        znodes: 5,
        config: Some(config.clone()),
        monitor: leads.then(|| Monitor {
            synced_followers: Some(followers),
            quorum_size: Some(config.servers.len() as u64),
            ..Monitor::default()
        }),
    }
}

/// Panics unless the intent is known.
pub(crate) fn intent_mut(seen: &mut Observed) -> &mut Ensemble {
    match &mut seen.intent {
        Intent::Known(ensemble) => ensemble,
        other => panic!("{other:?}"),
    }
}

/// Panics unless the server is serving.
pub(crate) fn response_mut(member: &mut Member) -> &mut ProbeResponse {
    match &mut member.probe {
        Probe::Answered(answer) => answer,
        other => panic!("{other:?}"),
    }
}
