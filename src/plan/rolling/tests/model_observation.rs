//! Builds the observation that Kubernetes and the servers would report for the model.

use crate::ensemble::Member;
use crate::ensemble::Mode;
use crate::ensemble::ServerId;
use crate::ensemble::Zxid;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::Claim;
use crate::ensemble::observed::ContainerExit;
use crate::ensemble::observed::Monitor;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::ProbeResponse;
use crate::ensemble::observed::Workload;
use crate::plan::rolling::tests::model::StartupFailure;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::model::address;
use crate::plan::rolling::tests::model_server::PodPhase;
use crate::plan::rolling::tests::model_server::Server;

/// The model's start, in Unix time.
const BEGAN: i64 = 1_000;

impl World {
    /// Updates `seen` from the model's current state.
    pub(crate) fn observe(&mut self) {
        self.seen.now = BEGAN + self.clock;
        let ids = self.servers.keys();
        let members = ids.map(|id| (*id, self.member(*id))).collect();
        self.seen.members = members;
    }

    fn member(&self, id: ServerId) -> Member {
        let server = &self.servers[&id];
        Member {
            workload: Some(Workload {
                name: self.seen.name.stateful_set(id),
                replicas: 1,
                revision: (server.late == 0).then(|| server.template.revision()),
                failed_create: None,
                marked: None,
                mark: None,
                ..Workload::default()
            }),
            pod: (server.life != PodPhase::Gone).then(|| self.pod(id, server)),
            claim: Some(claim(id, server)),
            address: Some(address(id)),
            probe: self.probe(id, server),
            ..Member::new(id)
        }
    }

    fn pod(&self, id: ServerId, server: &Server) -> Pod {
        let is_up = matches!(server.life, PodPhase::Up | PodPhase::Ending(_));
        let pod = Pod {
            name: format!("zk-server-{id}-0"),
            uid: server.pod.to_string(),
            node: Some(format!("n{id}")),
            running: is_up && !self.is_bad(id),
            was_started: is_up,
            ready: self.leader.is_some() && self.can_serve(id) && server.unready == 0,
            deleting: server.is_ending(),
            revision: Some(server.made_from.revision()),
            image: server.made_from.image.clone(),
            created: Some(BEGAN + server.born),
            ..Pod::default()
        };
        match &self.bad {
            Some(bad) if is_up && self.is_bad(id) => failed(bad, pod),
            _ => pod,
        }
    }

    fn probe(&self, id: ServerId, server: &Server) -> Probe {
        let plays = self.leader.is_some() && self.can_serve(id);
        let is_up = matches!(server.life, PodPhase::Up | PodPhase::Ending(_));
        match plays {
            _ if !is_up || self.is_bad(id) => Probe::NotAsked,
            _ if self.mute.contains(&id) => Probe::Unreachable("no route".to_owned()),
            true => Probe::Answered(Box::new(self.answer(id, server))),
            false => Probe::NotServing,
        }
    }

    fn answer(&self, id: ServerId, server: &Server) -> ProbeResponse {
        let leads = self.leader == Some(id);
        ProbeResponse {
            id: None,
            mode: match server.role {
                _ if leads => Mode::Leader,
                Role::Participant => Mode::Follower,
                Role::Observer => Mode::Observer,
            },
            version: None,
            zxid: Zxid(0x1_0000_0004),
            latency: 0.0,
            connections: 0,
            outstanding: 0,
            needs_sasl: false,
            znodes: 0,
            config: Some(self.list.clone()),
            monitor: leads.then(|| self.monitor()),
        }
    }

    fn monitor(&self) -> Monitor {
        Monitor {
            synced_followers: Some(self.able().len() as u64 - 1),
            synced_non_voting_followers: Some(0),
            pending_syncs: Some(0),
            ..Monitor::default()
        }
    }
}

fn claim(id: ServerId, server: &Server) -> Claim {
    Claim {
        source: None,
        uuid: None,
        version: String::new(),
        name: format!("data-zk-server-{id}-0"),
        uid: server.disk.uid.to_string(),
        deleting: server.disk.deleting,
        marked: server.disk.marked,
        phase: "Bound".to_owned(),
        reason: None,
        size: "10Gi".to_owned(),
    }
}

/// Gives a pod the status that Kubernetes reports for this startup failure.
fn failed(bad: &StartupFailure, pod: Pod) -> Pod {
    let end = ContainerExit {
        reason: "Error".to_owned(),
        code: 1,
        message: String::new(),
    };
    match bad {
        StartupFailure::Image(_) => Pod {
            waiting: Some(("ImagePullBackOff".to_owned(), "not found".to_owned())),
            ..pod
        },
        StartupFailure::Next(_) => Pod {
            last_end: Some(end),
            restarts: 1,
            ..pod
        },
    }
}
