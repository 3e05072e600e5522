//! A model of `adopt` and `adopt --undo`, which follows `adopt::workflow` one request at a time.
//!
//! A step's request and the write of the record may arrive after another run has taken the lease.
//! Applying the record and resizing are each one action of the lease's holder.

use std::hash::Hash;
use std::hash::Hasher;
use std::rc::Rc;
use std::time::Duration;

use crate::adopt::plan;
use crate::adopt::plan::AdoptNext;
use crate::adopt::plan::AdoptRun;
use crate::adopt::plan::ENDPOINT_DELAY;
use crate::adopt::plan::tests::invariants;
use crate::adopt::plan::tests::invariants::Verdict;
use crate::adopt::plan::tests::model::Pod;
use crate::adopt::plan::tests::model::Server;
use crate::adopt::plan::tests::model::Side;
use crate::adopt::plan::tests::model::World;
use crate::adopt::plan::tests::scenario::Scenario;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Phase;
use crate::plan::adopt_step::AdoptStep;

/// What a run does next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Action {
    TakeLease {
        undoes: bool,
    },
    Apply,
    Decide,
    Perform(AdoptStep),
    /// Evicts a pod, on the condition that it is still the observed one.
    Evict(Server),
    Record(AdoptStep),
    ReadWorkload(Rc<Adoption>),
    /// Stops old servers, on the condition that their workload has not changed since it was read.
    PatchWorkload(Rc<Adoption>),
    RecordUndo,
    RestartSource,
    DeleteNew,
    Exit,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct State {
    pub(super) world: World,
    pub(super) record: Rc<Adoption>,
    pub(super) is_deleted: bool,
    pub(super) runs: Vec<Action>,
    /// Taking the lease changes the intent's version, so only its holder's compare-and-set succeeds.
    pub(super) holder: usize,
    /// The holder's steps in this phase that leave no trace in the record.
    pub(super) steps: Vec<AdoptStep>,
}

impl Hash for State {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        for server in &self.world.servers {
            hasher.write(&[
                server.pod as u8,
                server.leads.into(),
                (server.desired == Some(server.running)).into(),
            ]);
        }
        for run in &self.runs {
            std::mem::discriminant(run).hash(hasher);
        }
        (self.record.phase as u8, self.steps.len()).hash(hasher);
    }
}

impl State {
    pub(super) fn new(scenario: &Scenario) -> Self {
        Self {
            world: World::new(&scenario.first_record),
            record: Rc::new(scenario.first_record.clone()),
            is_deleted: false,
            runs: vec![Action::Apply],
            holder: 0,
            steps: Vec::new(),
        }
    }

    /// Replaces all runs with the command that `status` suggests.
    pub(super) fn run_again(&mut self) {
        let first = if self.record.phase == Phase::Undoing {
            Action::RecordUndo
        } else {
            Action::Apply
        };
        (self.runs, self.holder, self.steps) = (vec![first], 0, Vec::new());
    }

    pub(super) fn planner_run(&self) -> AdoptRun {
        AdoptRun {
            steps: self.steps.clone(),
            routing_age: if self.world.closed.values().any(|is_known| !is_known) {
                Duration::ZERO
            } else if self.world.has_cached_names {
                ENDPOINT_DELAY
            } else {
                Duration::MAX
            },
        }
    }

    pub(super) fn decision(&self, scenario: &Scenario) -> AdoptNext {
        plan::next(
            &scenario.goal,
            &self.record,
            &self.world.observe(self.record.method),
            &self.planner_run(),
        )
    }

    /// Performs the next action of a run, and checks its effect.
    pub(super) fn advance(&mut self, scenario: &Scenario, run: usize) -> Verdict {
        let before = self.world.clone();
        let holds_lease = self.holder == run && !self.is_deleted;
        self.runs[run] = match self.runs[run].clone() {
            Action::TakeLease { undoes } => {
                (self.holder, self.steps) = (run, Vec::new());
                if undoes {
                    Action::RecordUndo
                } else {
                    Action::Apply
                }
            }
            Action::Perform(step) => self.perform(scenario, step, holds_lease),
            Action::Evict(observed) => {
                let server = self.world.server(Side::New, observed.id);
                if server.running == observed.running && server.pod != Pod::Gone {
                    server.pod = Pod::Terminating;
                }
                Action::Decide
            }
            Action::PatchWorkload(record) => {
                self.world.fence(&record);
                self.outdate_patches();
                Action::Decide
            }
            _ if !holds_lease => Action::Exit,
            Action::Apply => {
                self.world.apply(scenario, &self.record);
                Action::Decide
            }
            Action::Decide => self.decide(scenario)?,
            Action::Record(step) => self.record(step),
            Action::ReadWorkload(record) => Action::PatchWorkload(record),
            Action::RecordUndo if self.record.can_undo() => {
                Rc::make_mut(&mut self.record).phase = Phase::Undoing;
                if self.record.stopped.is_empty() {
                    Action::DeleteNew
                } else {
                    Action::RestartSource
                }
            }
            Action::RestartSource => {
                self.world.restart_source(&self.record);
                self.outdate_patches();
                Action::DeleteNew
            }
            Action::DeleteNew => {
                self.world
                    .servers
                    .iter_mut()
                    .filter(|it| it.side == Side::New)
                    .for_each(Server::remove);
                self.is_deleted = self.world.is_settled();
                if self.is_deleted && self.record.has_pinned_names() {
                    self.world.publishes_pod_addresses = true;
                    self.world.name_targets.clear();
                }
                Action::DeleteNew
            }
            Action::RecordUndo | Action::Exit => Action::Exit,
        };
        invariants::check_request(scenario, self.record.phase, &before, &self.world)
    }

    fn decide(&mut self, scenario: &Scenario) -> Result<Action, &'static str> {
        let is_back = self.world.on(Side::Old).any(|it| it.is_brought_back);
        Ok(match self.decision(scenario) {
            AdoptNext::Do(step @ AdoptStep::StopSource { .. }) => Action::Record(step),
            AdoptNext::Refuse(_) if self.record.phase == Phase::Undoing => Action::Exit,
            AdoptNext::Refuse(_) if is_back && self.record.can_undo() => Action::RecordUndo,
            AdoptNext::Wait(reason) if reason.starts_with("closing ") => {
                self.world
                    .closed
                    .values_mut()
                    .for_each(|is_known| *is_known = true);
                Action::Decide
            }
            _ if is_back => return Err("an old server that comes back is stopped first"),
            AdoptNext::Refuse(_) | AdoptNext::Stuck(_) => {
                return Err("the planner does not give up");
            }
            AdoptNext::Do(AdoptStep::Swap { .. }) if 1 < self.world.list_version => {
                return Err("the swap is not repeated");
            }
            AdoptNext::Do(AdoptStep::RestartServer { server }) => {
                Action::Evict(*self.world.server(Side::New, server))
            }
            AdoptNext::Do(
                step @ (AdoptStep::Swap { .. } | AdoptStep::Detach | AdoptStep::Resize),
            ) => Action::Perform(step),
            AdoptNext::Do(step) => Action::Record(step),
            AdoptNext::Wait(reason) => {
                // Caches expire only if the planner waits for them.
                self.world.has_cached_names &= !reason.contains("--dns-delay");
                Action::Decide
            }
            AdoptNext::Done => Action::Exit,
        })
    }

    fn perform(&mut self, scenario: &Scenario, step: AdoptStep, holds_lease: bool) -> Action {
        match step {
            AdoptStep::Swap { version, .. } => {
                if version == self.world.list_version {
                    self.world.list_version += 1;
                    self.world.give_votes(Side::New, &self.record.temporary);
                }
                // The reply is lost, so the planner has to observe the result.
                return Action::Decide;
            }
            AdoptStep::Detach => self.world.is_detached = true,
            _ if !holds_lease => return Action::Exit,
            _ if self.world.is_settled() => self.world.resize(scenario),
            _ => return Action::Perform(step),
        }
        Action::Record(step)
    }

    fn record(&mut self, step: AdoptStep) -> Action {
        let next = step.advance(&self.record);
        if next.phase != self.record.phase {
            self.steps.clear();
        }
        let has_changed = next != *self.record;
        if has_changed {
            self.record = Rc::new(next);
        }
        match step {
            AdoptStep::StopSource { servers } => {
                Action::ReadWorkload(Rc::new(self.record.stopping(&servers)))
            }
            _ if has_changed => Action::Apply,
            _ => {
                self.steps.push(step);
                Action::Decide
            }
        }
    }

    fn outdate_patches(&mut self) {
        for run in &mut self.runs {
            if matches!(run, Action::PatchWorkload(_)) {
                *run = Action::Decide;
            }
        }
    }

    /// Runs to the end without a fault. Returns each step with the state in which it was decided.
    pub(super) fn finish(mut self, scenario: &Scenario) -> Vec<(AdoptStep, Self)> {
        let mut steps = Vec::new();
        for _ in 0..1000 {
            let candidates = self.world.call_election();
            if let Some(winner) = candidates
                .into_iter()
                .max_by_key(|it| self.world.servers[*it].id)
            {
                self.world.servers[winner].leads = true;
            }
            if !self.world.is_settled() {
                self.world.progress();
                continue;
            }
            if self.runs[0] == Action::Decide {
                match self.decision(scenario) {
                    AdoptNext::Do(step) => steps.push((step, self.clone())),
                    AdoptNext::Done => return steps,
                    _ => {}
                }
            }
            self.advance(scenario, 0).unwrap();
        }
        panic!("{} does not end: {self:?}", scenario.name());
    }
}
