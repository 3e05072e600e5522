//! A model of an ensemble for the rollout tests. Pods terminate, start and sync with configurable
//! delays, and a leader is elected when a majority of voters can serve.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use fastrand::Rng;

use crate::ensemble::Ensemble;
use crate::ensemble::Membership;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::membership::Role;
use crate::ensemble::membership::ServerLine;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::fixture;
use crate::plan::members::scale::Goal;
use crate::plan::members::scale::tests::model::WAIT;
use crate::plan::rolling::tests::model_server::PodPhase;
use crate::plan::rolling::tests::model_server::Server;

/// The initial image.
pub(crate) const IMAGE: &str = "zookeeper:3.9.4";

/// The image to update to.
pub(crate) const NEWER: &str = "zookeeper:3.9.5";

/// The model's delays, in ticks. A tick is one wait of the planner.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Delays {
    /// Until the controller observes a new template.
    pub(crate) late: u8,
    /// Until a deleted pod is gone.
    pub(crate) ending: u8,
    /// Until a new pod runs, not counting the first tick.
    pub(crate) starting: u8,
    /// Until Kubernetes reports the pod as ready, not counting the first tick.
    pub(crate) ready: u8,
    /// Until there is a leader again.
    pub(crate) election: u8,
}

/// An injected failure that keeps pods from starting.
#[derive(Clone, Debug)]
pub(crate) enum StartupFailure {
    /// This image cannot be pulled.
    Image(String),
    /// Every future pod of this server crashes at startup.
    Next(ServerId),
}

pub(crate) type Servers = BTreeMap<ServerId, Server>;

#[derive(Clone, Debug)]
pub(crate) struct World {
    /// The current observation.
    pub(crate) seen: Observed,
    /// The elapsed time, in seconds.
    pub(crate) clock: i64,
    pub(crate) servers: Servers,
    pub(crate) list: Membership,
    pub(crate) leader: Option<ServerId>,
    /// The previous leader, which is re-elected if possible.
    led: Option<ServerId>,
    /// The remaining ticks of the current election.
    pub(crate) election: u8,
    /// The servers that stay down until they are recovered.
    pub(crate) down: BTreeSet<ServerId>,
    /// The servers that are serving but cannot be probed.
    pub(crate) mute: BTreeSet<ServerId>,
    pub(crate) bad: Option<StartupFailure>,
    pub(crate) pace: Delays,
    /// Whether the NetworkPolicy matches the desired state.
    pub(crate) policy: bool,
    /// Servers whose disks are smaller than desired.
    pub(crate) small: BTreeSet<ServerId>,
    /// If set, pods start after a random delay.
    pub(crate) dice: Option<Rng>,
}

impl World {
    /// An ensemble in its desired state.
    pub(crate) fn new(size: Goal, leader: ServerId) -> Self {
        let none = BTreeSet::new();
        Self::with_state(size, Some(leader), &none, &none)
    }

    /// Creates a model with the given leader, down servers and outdated pods.
    pub(crate) fn with_state(
        size: Goal,
        leader: Option<ServerId>,
        down: &BTreeSet<ServerId>,
        old: &BTreeSet<ServerId>,
    ) -> Self {
        let mut world = Self::unseen(size);
        world.leader = leader;
        world.down.clone_from(down);
        for id in old {
            world.servers.get_mut(id).unwrap().made_from.mark = 0;
        }
        world.settle();
        world.observe();
        world
    }

    fn unseen(size: Goal) -> Self {
        let server = |(id, role)| (id, Server::new(role, IMAGE));
        let servers: Servers = size.roles().into_iter().map(server).collect();
        let mut seen = fixture::ensemble(1, 1);
        let intent = Ensemble {
            replicas: size.voters,
            observers: size.observers,
            image: IMAGE.to_owned(),
            ..Ensemble::new(seen.name.clone())
        };
        (seen.intent, seen.sealed) = (Intent::Known(Box::new(intent)), Fact::Known(true));
        // Services are not modelled.
        seen.routes = Fact::Unknown;
        Self {
            seen,
            clock: 0,
            list: list(&servers),
            servers,
            leader: None,
            led: None,
            election: 0,
            down: BTreeSet::new(),
            mute: BTreeSet::new(),
            bad: None,
            pace: Delays::default(),
            policy: false,
            small: BTreeSet::new(),
            dice: None,
        }
    }

    pub(crate) fn intent(&self) -> &Ensemble {
        self.seen.ensemble().unwrap()
    }

    /// Advances the model by one tick.
    pub(crate) fn tick(&mut self) {
        self.clock += WAIT;
        let (now, pace) = (self.clock, self.pace);
        for server in self.servers.values_mut() {
            let waits = self.dice.as_mut().is_some_and(|dice| dice.u8(..2) == 0);
            if !waits || server.is_ending() {
                server.tick(now, pace);
            }
        }
        self.settle();
        self.elect();
        self.observe();
    }

    /// Advances the model until every server that can start has done so.
    pub(crate) fn rest(&mut self) {
        (0..20).for_each(|_| self.tick());
    }

    /// Returns the number of consecutive waits after which a run is stuck. Allows 30 s for an
    /// outage.
    pub(crate) fn patience(&self) -> usize {
        let Delays {
            late,
            ending,
            starting,
            ready,
            election,
        } = self.pace;
        let slow: u8 = [late, ending, starting, ready, election].iter().sum();
        match (&self.dice, self.leader) {
            (Some(_), _) => 80,
            (None, None) => 9 + usize::from(slow),
            (None, Some(_)) => 3 + usize::from(slow),
        }
    }

    /// Deposes a leader that cannot serve or has lost its majority.
    pub(crate) fn settle(&mut self) {
        let before = self.leader;
        self.led = before.or(self.led);
        self.leader = before.filter(|id| self.has_majority() && self.can_serve(*id));
        if before.is_some() && self.leader.is_none() {
            self.election = self.pace.election;
        }
    }

    fn elect(&mut self) {
        match self.election {
            0 if self.leader.is_none() && self.has_majority() => {
                let able = self.able();
                let again = self.led.filter(|id| able.contains(id));
                self.leader = again.or(able.first().copied());
            }
            looks => self.election = looks.saturating_sub(1),
        }
    }

    /// Removes the leader for `looks` ticks.
    pub(crate) fn depose(&mut self, looks: u8) {
        (self.leader, self.election) = (None, looks);
        self.observe();
    }

    /// Makes `id` the leader, if it can lead.
    pub(crate) fn lead(&mut self, id: ServerId) {
        if self.able().contains(&id) && self.has_majority() {
            self.leader = Some(id);
            self.observe();
        }
    }

    pub(crate) fn crash(&mut self, servers: impl IntoIterator<Item = ServerId>) {
        self.down.extend(servers);
        self.settle();
        self.observe();
    }

    /// Clears all injected faults.
    pub(crate) fn recover(&mut self) {
        self.down.clear();
        self.mute.clear();
        self.bad = None;
        self.settle();
        self.observe();
    }

    pub(crate) fn is_bad(&self, id: ServerId) -> bool {
        match &self.bad {
            Some(StartupFailure::Image(image)) => self.servers[&id].made_from.image == *image,
            Some(StartupFailure::Next(server)) => *server == id && 1 < self.servers[&id].pod,
            None => false,
        }
    }

    pub(crate) fn can_serve(&self, id: ServerId) -> bool {
        let lives = matches!(self.servers[&id].life, PodPhase::Up | PodPhase::Ending(_));
        lives && !self.down.contains(&id) && !self.is_bad(id)
    }

    /// The voters that can serve.
    pub(crate) fn able(&self) -> BTreeSet<ServerId> {
        let voters = self.list.voters().map(|(id, _)| id);
        voters.filter(|id| self.can_serve(*id)).collect()
    }

    fn has_majority(&self) -> bool {
        self.list.voters().count() < 2 * self.able().len()
    }
}

fn list(servers: &Servers) -> Membership {
    let line = |(id, server): (&ServerId, &Server)| {
        let host = address(*id);
        let role: Role = server.role;
        let line = ServerLine::with_default_ports(host);
        let client = Some("2181".to_owned());
        (
            *id,
            ServerLine {
                role,
                client,
                ..line
            },
        )
    };
    Membership {
        version: Some(0x1_0000_0000),
        servers: servers.iter().map(line).collect(),
        ..Membership::default()
    }
}

pub(crate) fn address(id: ServerId) -> String {
    format!("10.0.0.{id}")
}
