//! A model of the old and the new servers: their pods, votes and Services, and what a probe sees.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

use crate::adopt::manifest::inherited_names::moved_pod_names;
use crate::adopt::manifest::inherited_names::old_alias_service;
use crate::adopt::manifest::inherited_names::service_patch;
use crate::adopt::manifest::servers::old_peer_service;
use crate::adopt::manifest::source_patches::fence_patch;
use crate::adopt::plan::tests::scenario::Scenario;
use crate::adopt::plan::tests::scenario::Template;
use crate::ensemble::Membership;
use crate::ensemble::Mode;
use crate::ensemble::ServerId;
use crate::ensemble::Zxid;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::adoption::observed::AdoptionState;
use crate::ensemble::adoption::observed::NewServer;
use crate::ensemble::adoption::observed::OldPod;
use crate::ensemble::adoption::observed::OldServer;
use crate::ensemble::adoption::observed::Serving;
use crate::ensemble::adoption::tests::fixture::old_workload;
use crate::ensemble::membership::ServerLine;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Side {
    Old,
    New,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pod {
    Gone,
    Starting,
    InSync,
    Crashed,
    Terminating,
    /// An old server that someone has started again, and that finds no quorum.
    Stray,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Server {
    pub(super) side: Side,
    pub(super) id: u8,
    pub(super) pod: Pod,
    pub(super) running: Template,
    /// The template from which its workload creates a pod, unless it is fenced or deleted.
    pub(super) desired: Option<Template>,
    pub(super) votes: bool,
    pub(super) leads: bool,
    pub(super) is_brought_back: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct World {
    /// Entries are never removed, so that a server keeps its position.
    pub(super) servers: Vec<Server>,
    pub(super) list_version: u64,
    /// The pods that the old client Service selects.
    pub(super) clients: Side,
    /// The Services to which the old pods' names lead.
    pub(super) name_targets: String,
    pub(super) has_cached_names: bool,
    /// Whether the headless Service selects the old pods, so that DNS has their addresses.
    pub(super) publishes_pod_addresses: bool,
    /// The old servers whose own Service refuses new clients, and whether kube-proxy knows that yet.
    pub(super) closed: BTreeMap<u8, bool>,
    pub(super) is_detached: bool,
}

impl Server {
    fn absent(side: Side, id: u8) -> Self {
        Self {
            side,
            id,
            pod: Pod::Gone,
            running: Template::default(),
            desired: None,
            votes: false,
            leads: false,
            is_brought_back: false,
        }
    }

    pub(super) fn exists(&self) -> bool {
        self.pod != Pod::Gone || self.desired.is_some()
    }

    pub(super) fn remove(&mut self) {
        (self.desired, self.is_brought_back) = (None, false);
        if self.pod != Pod::Gone {
            self.pod = Pod::Terminating;
        }
    }

    /// Returns the server after the next action of its controller or kubelet, if there is one.
    fn progressed(self) -> Option<Self> {
        let (pod, running) = match (self.pod, self.desired) {
            (Pod::Gone, Some(template)) if self.is_brought_back => (Pod::Stray, template),
            (Pod::Gone, Some(template)) => (Pod::Starting, template),
            (Pod::Starting | Pod::Crashed, _) => (Pod::InSync, self.running),
            (Pod::Terminating, _) => (Pod::Gone, Template::default()),
            _ => return None,
        };
        Some(Self {
            pod,
            running,
            ..self
        })
    }
}

impl World {
    pub(super) fn new(record: &Adoption) -> Self {
        let old = |id| Server {
            pod: Pod::InSync,
            desired: Some(Template::default()),
            votes: true,
            ..Server::absent(Side::Old, id)
        };
        Self {
            servers: record.source.ids().into_iter().map(old).collect(),
            list_version: 1,
            clients: Side::Old,
            name_targets: String::new(),
            has_cached_names: false,
            publishes_pod_addresses: true,
            closed: BTreeMap::new(),
            is_detached: false,
        }
    }

    pub(super) fn on(&self, side: Side) -> impl Iterator<Item = &Server> {
        self.servers
            .iter()
            .filter(move |it| it.side == side && it.exists())
    }

    pub(super) fn voters(&self) -> impl Iterator<Item = &Server> {
        self.servers.iter().filter(|it| it.votes)
    }

    pub(super) fn server(&mut self, side: Side, id: u8) -> &mut Server {
        let index = self
            .servers
            .iter()
            .position(|it| it.side == side && it.id == id);
        let index = index.unwrap_or_else(|| {
            self.servers.push(Server::absent(side, id));
            self.servers.len() - 1
        });
        &mut self.servers[index]
    }

    pub(super) fn has_quorum(&self) -> bool {
        self.voters().count() < 2 * self.voters().filter(|it| it.pod == Pod::InSync).count()
    }

    pub(super) fn is_settled(&self) -> bool {
        self.servers.iter().all(|it| it.progressed().is_none())
    }

    /// Advances the first pod that is starting or stopping.
    pub(super) fn progress(&mut self) {
        if let Some(server) = self.servers.iter_mut().find(|it| it.progressed().is_some()) {
            *server = server.progressed().unwrap();
        }
    }

    /// Deposes a leader that cannot go on, and returns the positions of those who could follow it.
    pub(super) fn call_election(&mut self) -> Vec<usize> {
        let has_quorum = self.has_quorum();
        let can_lead = |it: &Server| has_quorum && it.votes && it.pod == Pod::InSync;
        if self.servers.iter().any(|it| it.leads && can_lead(it)) {
            return Vec::new();
        }
        for server in &mut self.servers {
            server.leads = false;
        }
        (0..self.servers.len())
            .filter(|it| can_lead(&self.servers[*it]))
            .collect()
    }

    pub(super) fn give_votes(&mut self, side: Side, ids: &BTreeSet<u8>) {
        for server in &mut self.servers {
            server.votes = server.side == side && ids.contains(&server.id);
        }
    }

    /// Follows `apply_adoption`.
    pub(super) fn apply(&mut self, scenario: &Scenario, record: &Adoption) {
        for id in record.servers(&scenario.goal.final_ids) {
            self.server(Side::New, id).desired = Some(scenario.template(record, id));
            if record.seats.contains(&id) && std::mem::take(&mut self.server(Side::Old, id).votes) {
                self.server(Side::New, id).votes = true;
            }
            if (record.method, record.phase) == (Method::Copy, Phase::Joining) {
                self.give_votes(Side::New, &[id].into());
            }
        }
        if record.phase == Phase::EnablingReconfig {
            for id in &record.temporary {
                self.server(Side::New, *id).remove();
            }
        }
        if record.phase != Phase::Undoing {
            self.move_names(scenario, record);
        }
    }

    fn move_names(&mut self, scenario: &Scenario, record: &Adoption) {
        let (name, services) = (&scenario.ensemble.name, &record.source.services);
        if self.clients == Side::Old
            && service_patch(name, record, &services["old"], &Service::default()).is_some()
        {
            self.clients = Side::New;
        }
        let names = moved_pod_names(name, record, &services["old-headless"]);
        let targets: String = names.into_iter().map(|(_, target)| target).collect();
        self.has_cached_names |= targets != self.name_targets;
        self.name_targets = targets;
        self.publishes_pod_addresses =
            service_patch(name, record, &services["old-headless"], &Service::default()).is_none();
        for (id, server) in &record.source.servers {
            let own = match record.method {
                _ if self.closed.contains_key(id) => continue,
                Method::Swap => continue,
                Method::Seats => old_peer_service(&scenario.ensemble, record, *id, server),
                Method::Copy => old_alias_service(&scenario.ensemble, record),
            };
            let spec = own.spec.unwrap();
            let has_client_port = spec
                .ports
                .unwrap()
                .iter()
                .any(|it| it.target_port == Some(IntOrString::Int(2181)));
            if !has_client_port || spec.selector.as_ref() != Some(&server.selector) {
                self.closed.insert(*id, false);
            }
        }
    }

    /// Follows `fence_source`. A StatefulSet keeps its lowest ordinals, whatever the record says.
    pub(super) fn fence(&mut self, record: &Adoption) {
        let replicas = fence_patch(record, &old_workload())["spec"]["replicas"]
            .as_i64()
            .unwrap();
        for (id, server) in &record.source.servers {
            if replicas <= server.index || record.stopped.contains(id) {
                self.server(Side::Old, *id).remove();
            }
        }
    }

    pub(super) fn restart_source(&mut self, record: &Adoption) {
        for id in &record.stopped {
            self.closed.remove(id);
            let server = self.server(Side::Old, *id);
            (server.desired, server.is_brought_back) = (Some(Template::default()), false);
            if server.pod == Pod::Stray {
                server.pod = Pod::Starting;
            }
        }
        self.give_votes(Side::Old, &record.source.ids());
    }

    /// The result of `scale`, whose steps have their own model.
    pub(super) fn resize(&mut self, scenario: &Scenario) {
        self.give_votes(Side::New, &(1..=scenario.goal.voters).collect());
        for server in &mut self.servers {
            if server.side == Side::New && !scenario.goal.final_ids.contains(&server.id) {
                *server = Server::absent(Side::New, server.id);
            }
        }
    }

    /// The leader does not report its followers, as when it does not allow `mntr`.
    pub(super) fn observe(&self, method: Method) -> AdoptionState {
        let has_quorum = self.has_quorum();
        let line = |it: &Server| {
            (
                ServerId::any(it.id),
                ServerLine::with_default_ports(String::new()),
            )
        };
        let list = (method == Method::Swap).then(|| Membership {
            version: Some(self.list_version),
            servers: self.voters().map(line).collect(),
            ..Membership::default()
        });
        let mut state = AdoptionState::default();
        for server in &self.servers {
            let mode = match method {
                Method::Copy if server.side == Side::Old => Mode::Standalone,
                _ if server.leads => Mode::Leader,
                Method::Seats if !server.votes => Mode::Observer,
                _ => Mode::Follower,
            };
            let serving = (has_quorum && server.pod == Pod::InSync).then_some(Serving {
                mode,
                zxid: Zxid(100_000),
                synced_followers: None,
            });
            let pod = match server.pod {
                Pod::Gone => OldPod::Gone,
                Pod::Terminating => OldPod::Terminating,
                _ => OldPod::Present,
            };
            if server.side == Side::Old {
                state.old.insert(
                    server.id,
                    OldServer {
                        pod,
                        is_fenced: server.desired.is_none(),
                        is_gated: server.desired.is_none(),
                        has_stale_revision: false,
                        serving,
                    },
                );
            } else if server.exists() {
                let is_outdated = server
                    .desired
                    .filter(|_| pod == OldPod::Present)
                    .map(|it| it != server.running);
                state.new.insert(
                    server.id,
                    NewServer {
                        serving,
                        member_list: serving.and_then(|_| list.clone()),
                        is_ready: serving.is_some(),
                        is_outdated,
                        is_stuck: false,
                        has_vote_on_disk: None,
                    },
                );
            }
        }
        state
    }
}
