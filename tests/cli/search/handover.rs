//! Follows the votes from the old servers to the new ones, and checks an adoption's invariants after
//! every change. They must stay independent of the planner.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::fake::adoption::record_in;
use crate::fake::objects::Store;
use crate::search::ensemble_model::EnsembleModel;
use crate::search::ensemble_model::Process;
use crate::search::model_sync::all;
use crate::search::model_sync::one;
use crate::search::old_servers::OLD;
use crate::search::old_servers::is_gated;
use crate::search::old_servers::pod_name;

/// The ids of the running servers that have a vote.
#[derive(Clone, Default, PartialEq, Eq)]
struct Voters {
    old: BTreeSet<u8>,
    new: BTreeSet<u8>,
}

/// What has happened to the votes of a source.
#[derive(Clone, Default)]
pub(crate) struct Handover {
    /// The number of old servers.
    pub(crate) size: u8,
    voters: Voters,
    /// The new servers have had all votes.
    pub(crate) is_complete: bool,
    /// The adoption has finished, so other verbs may stop servers.
    is_done: bool,
    /// The user has asked to delete the new servers with their data.
    pub(crate) is_given_up: bool,
    pub(crate) violations: BTreeSet<&'static str>,
}

impl Handover {
    pub(crate) fn new(size: u8) -> Self {
        let voters = Voters {
            old: (1..=size).collect(),
            new: BTreeSet::new(),
        };
        Self {
            size,
            voters,
            ..Self::default()
        }
    }

    /// Checks the state after a request. Returns whether the request took a vote from an old server,
    /// or gave such a vote to a new one.
    pub(crate) fn observe(&mut self, store: &Store, model: &EnsembleModel) -> bool {
        let voting = |is_old: bool| {
            let side = model.servers.values().filter(|it| it.is_old == is_old);
            side.map(|it| it.id)
                .filter(|id| model.list.votes(*id))
                .collect()
        };
        let voters = Voters {
            old: voting(true),
            new: voting(false),
        };
        let moves = !self.is_complete && voters != self.voters;
        self.is_complete |= voters.new == model.list.voters();
        self.voters = voters;
        self.check_source(store, model);
        if !self.is_given_up {
            self.check_votes(store, model);
        }
        moves && !self.is_given_up
    }

    fn require(&mut self, holds: bool, violation: &'static str) {
        if !holds {
            self.violations.insert(violation);
        }
    }

    fn check_source(&mut self, store: &Store, model: &EnsembleModel) {
        let set = one(store, "statefulsets", OLD).unwrap();
        for id in 1..=self.size {
            let claim = one(
                store,
                "persistentvolumeclaims",
                &format!("data-{}", pod_name(id)),
            );
            self.require(
                claim.is_some_and(|it| it["metadata"]["deletionTimestamp"].is_null()),
                "lost: an old disk was deleted",
            );
            self.require(
                self.voters.old.contains(&id) || is_gated(set, id),
                "second ensemble: an old server has lost its vote, and could start again",
            );
            self.require(
                model.servers.values().filter(|it| it.id == id).count() <= 1,
                "votes: two servers run with one id",
            );
        }
    }

    /// The model's servers always reach each other, so their Services are checked here.
    fn check_routes(&mut self, store: &Store, model: &EnsembleModel) {
        for voter in model
            .servers
            .values()
            .filter(|it| !it.is_old && model.list.votes(it.id))
        {
            let peer = one(store, "services", &format!("zk-peer-{}", voter.id));
            self.require(
                peer.map_or(self.is_done, |it| {
                    selects(store, &it["spec"]["selector"], voter)
                }),
                "votes: no peer Service leads to a new voter",
            );
        }
        if self.is_done {
            let slice = one(store, "endpointslices", "old-headless-kubectl-zk").unwrap();
            let address = &one(store, "services", "zk-inherited").unwrap()["spec"]["clusterIP"];
            let records = slice["endpoints"].as_array().unwrap().iter();
            self.require(
                records.filter(|it| it["addresses"][0] == *address).count()
                    == usize::from(self.size),
                "clients: the name of an old pod does not lead to the new servers",
            );
        }
    }

    fn check_votes(&mut self, store: &Store, model: &EnsembleModel) {
        let record = one(store, "configmaps", "zk")
            .map(record_in)
            .unwrap_or_default();
        let selector = &one(store, "services", OLD).unwrap()["spec"]["selector"];
        let is_untouched = self.voters.old.len() == usize::from(self.size)
            && self.voters.new.is_empty()
            && selector["app"] == OLD;
        let can_undo = match record["phase"].as_str() {
            Some(phase) => ["joining", "undoing"].contains(&phase),
            None => !self.is_done,
        };
        self.require(
            is_untouched || !can_undo,
            "votes: votes or clients have moved, but the record allows an undo",
        );
        self.check_routes(store, model);
        if self.is_done {
            return;
        }
        let serving = || model.servers.values().filter(|it| it.synced);
        let in_sync = serving().filter(|it| model.list.votes(it.id)).count();
        self.require(model.has_leader(), "votes: the quorum was lost");
        self.require(
            model.list.voters().len() <= in_sync + 1,
            "votes: two voters are down at once",
        );
        self.require(
            serving().any(|it| selects(store, selector, it)),
            "clients: the source's Service leads to no server that serves",
        );
        if record["phase"] == "done" {
            self.is_done = true;
            self.require(
                self.voters.new == (1..=self.size).collect()
                    && model.list.voters() == self.voters.new
                    && all(store, "pods").all(|(name, _)| !name.starts_with(OLD)),
                "false success: the adoption is done, but the final servers have not replaced the others",
            );
        }
    }
}

fn selects(store: &Store, selector: &Value, server: &Process) -> bool {
    let labels = &one(store, "pods", &server.pod).unwrap()["metadata"]["labels"];
    let wanted = selector.as_object();
    wanted.is_some_and(|it| it.iter().all(|(key, value)| labels[key] == *value))
}
