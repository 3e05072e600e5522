//! The operations that a user can request, and their expected final states.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::diff::Naming;
use crate::ensemble::intent::Storage;
use crate::ensemble::observed::Fact;
use crate::plan::members::scale::tests::ids;
use crate::plan::rolling::move_disks;
use crate::plan::rolling::replace;
use crate::plan::rolling::restart;
use crate::plan::rolling::restart::Targets;
use crate::plan::rolling::tests::model::IMAGE;
use crate::plan::rolling::tests::model::NEWER;
use crate::plan::rolling::tests::model::Servers;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::model_server::Server;
use crate::plan::rolling::tests::model_server::Template;
use crate::plan::rolling::tests::quorum_queries::leader;
use crate::plan::rolling::tests::quorum_queries::missing;
use crate::plan::rolling::update::Changes;
use crate::plan::rolling::update::Pass;
use crate::plan::run_state::Run;
use crate::plan::step::Next;

#[derive(Clone, Debug)]
pub(crate) enum Request {
    Restart(Targets),
    Update(Box<Ensemble>),
    Replace(replace::Goal),
    /// An update that also replaces the first disk of every server.
    Move(Box<Ensemble>),
}

/// Requests a restart of all servers.
pub(crate) fn restart() -> Request {
    Request::Restart(Targets::All)
}

/// Requests a restart of the given servers.
pub(crate) fn restart_of(numbers: &[u8]) -> Request {
    Request::Restart(Targets::These(ids(numbers)))
}

/// Requests the replacement of a server, allowing its disk to be deleted.
pub(crate) fn replacement(id: ServerId) -> Request {
    let may_empty = true;
    Request::Replace(replace::Goal {
        id,
        may_empty,
        made_since: false,
    })
}

pub(crate) fn update_to(image: &str, world: &World) -> Request {
    Request::Update(Box::new(Ensemble {
        image: image.to_owned(),
        ..world.intent().clone()
    }))
}

/// Requests a move to another class, together with an update to `image`.
pub(crate) fn move_with(image: &str, world: &World) -> Request {
    Request::Move(Box::new(Ensemble {
        image: image.to_owned(),
        storage: Storage::Claim {
            size: "8Gi".parse().unwrap(),
            class: Some("fast".to_owned()),
        },
        ..world.intent().clone()
    }))
}

impl Request {
    /// Calls the planner for this request.
    pub(crate) fn next(&self, pass: &Pass, seen: &Observed, run: &Run) -> Next {
        match self {
            Self::Restart(whom) => restart::next(whom, seen, run),
            Self::Update(_) => pass.next(seen, run),
            Self::Replace(goal) => replace::next(*goal, seen, run),
            Self::Move(_) => {
                let old = seen.members.keys().map(|id| (*id, "1".to_owned()));
                move_disks::next(pass, &old.collect(), seen, run)
            }
        }
    }

    /// Returns the servers that are restarted if they are outdated.
    pub(crate) fn chosen(&self, world: &World) -> BTreeSet<ServerId> {
        match self {
            Self::Restart(Targets::These(ids)) => ids.clone(),
            Self::Restart(Targets::All) | Self::Update(_) | Self::Move(_) => {
                world.servers.keys().copied().collect()
            }
            Self::Replace(_) => BTreeSet::new(),
        }
    }

    /// Asserts that the request is complete and all servers are serving.
    #[track_caller]
    pub(crate) fn assert_done(&self, world: &World) {
        let old = old(world);
        assert!(old.is_disjoint(&self.chosen(world)), "old: {world:#?}");
        assert!(leader(&world.seen).is_some(), "{world:#?}");
        assert!(missing(&world.seen).is_empty(), "{world:#?}");
        match self {
            Self::Restart(_) => {}
            Self::Update(desired) | Self::Move(desired) => {
                assert_eq!(world.intent(), &**desired);
                assert_eq!(world.changes(desired), settled(desired), "{world:#?}");
                assert_eq!(self.rerun_decision(world), Next::Done, "{world:#?}");
            }
            Self::Replace(_) => assert_eq!(self.rerun_decision(world), Next::Done, "{world:#?}"),
        }
    }

    /// Returns the first decision of a new run. Ignores the seal, which an idle run without a
    /// leader does not create.
    fn rerun_decision(&self, world: &World) -> Next {
        let changes = world.changes_of(self);
        let mut seen = world.seen.clone();
        seen.sealed = Fact::Known(true);
        self.next(&changes, &seen, &Run::default())
    }
}

fn settled(desired: &Ensemble) -> Changes {
    Changes {
        have: Some(Box::new(desired.clone())),
        desired: Some(Box::new(desired.clone())),
        ..Changes::default()
    }
}

/// Returns the servers whose pods have an outdated template.
pub(crate) fn old(world: &World) -> BTreeSet<ServerId> {
    let old = world.servers.iter().filter(|(_, server)| server.is_old());
    old.map(|(id, _)| *id).collect()
}

/// Returns the servers whose pods were recreated.
pub(crate) fn recreated(before: &Servers, after: &World) -> BTreeSet<ServerId> {
    let both = before.iter().zip(after.servers.values());
    let other = both.filter(|((_, before), after)| before.pod != after.pod);
    other.map(|((id, _), _)| *id).collect()
}

/// Asserts that no pod was recreated more than once.
#[track_caller]
pub(crate) fn assert_recreated_at_most_once(before: &Servers, after: &World) {
    let both = before.values().zip(after.servers.values());
    let most = both.map(|(before, after)| after.pod - before.pod).max();
    assert!(most <= Some(1), "{after:#?}");
}

impl World {
    /// Returns the differences from `desired`, as a command computes them before its first step.
    pub(crate) fn changes(&self, desired: &Ensemble) -> Changes {
        let differs = |template: &Template| template.image != desired.image;
        let renewed = self.servers.iter();
        let renewed = renewed.filter(|(_, server)| differs(&server.template));
        let comes_back = |server: &Server| {
            let image = desired.image.clone();
            server.made_from
                == Template {
                    image,
                    ..server.template.clone()
                }
        };
        let (same, templates): (Vec<_>, Vec<_>) =
            renewed.partition(|(_, server)| comes_back(server));
        let ids = |servers: Vec<(&ServerId, &Server)>| -> BTreeSet<ServerId> {
            servers.into_iter().map(|(id, _)| *id).collect()
        };
        let (same, templates) = (ids(same), ids(templates));
        let policy = self.policy != desired.network_policy;
        let mut objects: Vec<String> = policy
            .then(|| "networkpolicy/zk".to_owned())
            .into_iter()
            .collect();
        let sets = same.union(&templates);
        objects.extend(sets.map(|id| format!("statefulset.apps/zk-server-{id}")));
        let intent = self.intent().changes(desired, Naming::Stored);
        let small = &self.small;
        Changes {
            left: BTreeSet::new(),
            have: self.seen.ensemble().cloned().map(Box::new),
            desired: Some(Box::new(desired.clone())),
            intent: intent.iter().map(ToString::to_string).collect(),
            objects,
            templates,
            same,
            disks: (!small.is_empty()).then(|| (small.clone(), "20Gi".to_owned())),
        }
    }

    pub(crate) fn changes_of(&self, order: &Request) -> Pass {
        let changes = match order {
            Request::Update(desired) | Request::Move(desired) => self.changes(desired),
            _ => Changes::default(),
        };
        Pass::new(changes, &self.seen, |_| true)
    }
}

/// Returns a full restart, a single restart, an image update, every possible replacement and a move.
pub(crate) fn all_requests(world: &World) -> Vec<Request> {
    let mut orders = vec![restart(), restart_of(&[1]), update_to(NEWER, world)];
    if 3 <= world.intent().replicas.get() {
        orders.extend(world.servers.keys().map(|id| replacement(*id)));
        orders.push(move_with(IMAGE, world));
    }
    orders
}
