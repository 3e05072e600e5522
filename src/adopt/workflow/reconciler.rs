//! Connects the adoption planner to the cluster: applies the record, observes both ensembles, and
//! performs the steps. It limits an observation's age, and how often it stops the same old servers.

use std::cell::RefCell;
use std::collections::BTreeSet;

use tokio::time::Instant;

use crate::adopt::cluster::objects::apply_adoption;
use crate::adopt::cluster::objects::delete_temporary_objects;
use crate::adopt::cluster::source::detach_source;
use crate::adopt::cluster::source::fence_source;
use crate::adopt::cluster::source::gate_source;
use crate::adopt::plan;
use crate::adopt::plan::AdoptNext;
use crate::adopt::plan::AdoptRun;
use crate::adopt::workflow::long_steps;
use crate::adopt::workflow::options::AdoptOptions;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::lease_and_fencing::check_fence;
use crate::cluster::change::write_desired_state::set_intent;
use crate::cluster::fault::Fault;
use crate::cluster::observe::adoption::changing_workload;
use crate::cluster::observe::adoption::new_servers;
use crate::cluster::observe::adoption::old_servers;
use crate::cluster::observe::observe;
use crate::cluster::observe::watch::watch_pods;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::cluster::server::running_config::has_vote_on_disk;
use crate::engine::Context;
use crate::engine::driver::MAX_OBSERVATION_AGE;
use crate::engine::driver::control_loop::Decision;
use crate::engine::driver::control_loop::Reconciler;
use crate::engine::driver::control_loop::reconcile;
use crate::engine::driver::endpoint_removal;
use crate::engine::executor;
use crate::engine::executor::StepOptions;
use crate::engine::executor::StepOutcome;
use crate::engine::executor::reconfig_and_write_barrier;
use crate::engine::lease::ChangeLease;
use crate::engine::startup_failure::startup_error;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::FIRST_TEMPORARY_ID;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::adoption::observed::AdoptionState;
use crate::ensemble::intent::roles::Roles;
use crate::ensemble::membership::Role;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::adopt_step::AdoptStep;
use crate::plan::step::Step;
use crate::poll::Pace;
use crate::ui::Progress;
use crate::workflow::temporary_pod::TemporaryPod;

/// How often a run stops the same old servers before it concludes that something keeps starting them.
const MAX_STOPS: usize = 3;

/// Drives the adoption to its goal, and appends the performed steps to `steps`.
pub(super) async fn drive(
    context: &Context<'_>,
    options: &AdoptOptions,
    name: &EnsembleName,
    lease: &ChangeLease<'_>,
    steps: &RefCell<Vec<AdoptStep>>,
) -> Result<Observed, Error> {
    let (pace, waiting_for) = (
        Pace::with_notifications(watch_pods(context.cluster, name)),
        RefCell::default(),
    );
    let puller = TemporaryPod::new(context, name);
    let reconciler = AdoptReconciler {
        context,
        options,
        name,
        lease,
        steps,
        pace: &pace,
        waiting_for: &waiting_for,
        puller: &puller,
        applied: None,
        has_warned_of_endpoints: false,
        routing_changed: None,
        progress: Progress::new(context.ui),
    };
    let run = Box::pin(reconcile(
        context,
        name,
        Some(lease),
        &pace,
        options.timeout,
        reconciler,
    ));
    // A signal or the deadline cancels the step that has started the pod.
    let result = puller.remove_after(run).await;
    result.map_err(|error| match error.kind {
        Kind::Deadline if error.hints.is_empty() => Error::new(
            Kind::Deadline,
            format!(
                "could not adopt ensemble {} in time: {}",
                options.source,
                waiting_for.take()
            ),
        )
        .caused_by(error)
        .hint(
            "if one server has lost its disk or its node for good, delete its claim and its pod, \
             and it gets the data from the others",
        ),
        _ => error,
    })
}

struct AdoptReconciler<'a> {
    context: &'a Context<'a>,
    options: &'a AdoptOptions,
    name: &'a EnsembleName,
    lease: &'a ChangeLease<'a>,
    pace: &'a Pace,
    steps: &'a RefCell<Vec<AdoptStep>>,
    waiting_for: &'a RefCell<String>,
    puller: &'a TemporaryPod<'a>,
    /// The intent whose objects this run has applied.
    applied: Option<Ensemble>,
    /// When the current routing was applied.
    routing_changed: Option<Instant>,
    has_warned_of_endpoints: bool,
    progress: Progress<'a>,
}

struct Observation {
    seen: Observed,
    ensemble: Ensemble,
    at: Instant,
}

impl Reconciler for AdoptReconciler<'_> {
    type Observation = Box<Observation>;
    type Step = AdoptStep;
    type Output = Observed;

    async fn decide(&mut self) -> Result<Decision<Self>, Error> {
        let (context, at) = (self.context, Instant::now());
        let seen =
            match Box::pin(observe(context.cluster, self.name, ProbeOptions::default())).await {
                Ok(seen) => seen.filter(|it| self.lease.is_held_in(it)),
                Err(fault) => return self.retry_after(fault),
            };
        let Some((ensemble, seen)) = seen.and_then(|it| Some((it.ensemble()?.clone(), it))) else {
            return Err(self.options.refusal("another command has taken over"));
        };
        self.lease.renew(&seen).await;
        context.fit_wait(self.pace, &seen);
        let adoption = ensemble.adoption_record();
        if self.applied.as_ref() != Some(&ensemble) {
            self.pace.skip_wait();
            return self
                .apply(ensemble)
                .await
                .map_or_else(|fault| self.retry_after(fault), |()| Ok(Decision::Wait));
        }
        let old = match Box::pin(old_servers(context.cluster, &adoption.source)).await {
            Ok(old) => old,
            Err(fault) => return self.retry_after(fault),
        };
        let mut state = AdoptionState {
            old,
            new: new_servers(&seen),
        };
        if (adoption.method, adoption.phase) == (Method::Swap, Phase::MovingVotes) {
            Box::pin(self.read_votes_on_disks(&seen, &mut state)).await;
        }
        let run = AdoptRun {
            steps: self.steps.borrow().clone(),
            routing_age: self.routing_changed.get_or_insert(at).elapsed(),
        };
        match plan::next(&self.options.goal(&ensemble), &adoption, &state, &run) {
            AdoptNext::Done => Ok(Decision::Done(seen)),
            AdoptNext::Do(step @ AdoptStep::StopSource { .. })
                if MAX_STOPS <= run.steps.iter().filter(|it| **it == step).count() =>
            {
                Err(self
                    .options
                    .refusal("something keeps starting its old servers")
                    .hint("stop its operator or GitOps controller at once"))
            }
            AdoptNext::Do(step) => {
                if (step == AdoptStep::MoveNames || adoption.has_moved_names())
                    && state.has_old_leader()
                {
                    context.ui.warning(
                        "the old servers have formed a second ensemble, and writes that it \
                         acknowledged are only on the old disks: keep those, and compare them \
                         with `kubectl zk backup diff`",
                    );
                }
                Ok(Decision::Do(
                    step,
                    Box::new(Observation { seen, ensemble, at }),
                ))
            }
            AdoptNext::Wait(reason) => {
                self.pace.relax();
                Ok(self.wait(reason))
            }
            AdoptNext::Refuse(why) => Err(self.options.refusal(&why)),
            AdoptNext::Stuck(id) => {
                let id = ServerId::any(id);
                let trouble = seen
                    .members
                    .get(&id)
                    .and_then(|it| Some((id, it.trouble(&seen)?)));
                // Its hints are for `create`.
                Err(Error {
                    hints: vec![
                        "fix the cause; a later run accepts other values for flags such as \
                         --memory and --image"
                            .into(),
                    ],
                    ..startup_error(context, &seen, trouble.as_slice()).await
                })
            }
        }
    }

    fn is_immediate(_: &AdoptStep) -> bool {
        true
    }

    async fn perform(
        &mut self,
        step: AdoptStep,
        observation: Box<Observation>,
    ) -> Result<StepOutcome, Error> {
        self.waiting_for.replace(step.to_string());
        let outcome = Box::pin(self.perform_and_record(&step, &observation)).await?;
        match &outcome {
            StepOutcome::Done => self.steps.borrow_mut().push(step),
            StepOutcome::Unconfirmed(why) => {
                // A swap that succeeds often ends the session before it is acknowledged.
                if matches!(step, AdoptStep::Swap { .. }) && !self.steps.borrow().contains(&step) {
                    self.steps.borrow_mut().push(step);
                }
                self.wait(why.clone());
            }
        }
        Ok(outcome)
    }
}

impl AdoptReconciler<'_> {
    /// Without a quorum, only the new servers' disks show whether the old pods may return.
    async fn read_votes_on_disks(&self, seen: &Observed, state: &mut AdoptionState) {
        if !state.holds_back_old_pod() || state.new.values().any(|it| it.member_list.is_some()) {
            return;
        }
        for (id, server) in &mut state.new {
            if let Some(pod) = seen
                .members
                .get(&ServerId::any(*id))
                .and_then(|it| it.pod.as_ref())
            {
                server.has_vote_on_disk = has_vote_on_disk(self.context.cluster, pod, *id).await;
            }
        }
    }

    /// A step that stops a server is recorded before it is performed, and any other afterwards.
    async fn perform_and_record(
        &mut self,
        step: &AdoptStep,
        observation: &Observation,
    ) -> Result<StepOutcome, Error> {
        let (cluster, id) = (self.context.cluster, self.lease.id());
        let Observation { seen, ensemble, .. } = observation;
        let adoption = step.advance(&ensemble.adoption_record());
        let mut next = ensemble.with_adoption(adoption.clone());
        if *step == AdoptStep::Finish {
            next.security.tls_goal = Some(adoption.tls_goal());
        }
        if step.changes_routing() {
            self.routing_changed = None;
        }
        let mut outcome =
            executor::outcome_of(check_fence(cluster, self.lease.fence_token(&id)).await)?;
        if matches!(outcome, StepOutcome::Done) {
            outcome = Box::pin(self.act(step, observation)).await?;
        }
        if matches!(outcome, StepOutcome::Done) && next != *ensemble {
            outcome = executor::outcome_of_intent_write(
                set_intent(cluster, seen, &next, &seen.leaving).await,
            )?;
        }
        if let (StepOutcome::Done, AdoptStep::StopSource { servers }) = (&outcome, step) {
            outcome = executor::outcome_of(
                fence_source(
                    cluster,
                    &adoption.stopping(servers),
                    self.lease.fence_token(&id),
                )
                .await,
            )?;
        }
        Ok(outcome)
    }

    /// Does what a step needs besides a change of the record.
    async fn act(
        &self,
        step: &AdoptStep,
        Observation { seen, ensemble, at }: &Observation,
    ) -> Result<StepOutcome, Error> {
        let (context, id, adoption) = (self.context, self.lease.id(), ensemble.adoption_record());
        let (fence, deadline, via) = (
            self.lease.fence_token(&id),
            *at + MAX_OBSERVATION_AGE,
            ServerId::any(FIRST_TEMPORARY_ID),
        );
        match step {
            AdoptStep::TestDns => {
                Box::pin(long_steps::test_dns(context, self.options, ensemble)).await?;
            }
            AdoptStep::PullImage => {
                Box::pin(long_steps::pull_image(
                    context,
                    self.options,
                    ensemble,
                    self.puller,
                ))
                .await?;
            }
            AdoptStep::BackUpSource => Box::pin(long_steps::back_up(context, self.options)).await?,
            AdoptStep::Resize => {
                Box::pin(long_steps::resize(
                    context,
                    self.options,
                    ensemble,
                    self.lease,
                ))
                .await?;
            }
            AdoptStep::Commit | AdoptStep::CloseSource { .. }
                if adoption.can_undo() && adoption.stopped.is_empty() =>
            {
                if let Some(workload) = changing_workload(context.cluster, &adoption.source).await?
                {
                    return Err(self.options.refusal(&format!(
                        "{workload} was scaled, or has not finished a rollout"
                    )));
                }
            }
            AdoptStep::Detach => {
                let detached = async {
                    fence_source(context.cluster, &adoption, fence).await?;
                    detach_source(context.cluster, self.name, &adoption).await
                };
                return executor::outcome_of(detached.await);
            }
            AdoptStep::UngateSource => {
                return executor::outcome_of(
                    gate_source(context.cluster, &adoption, false, fence).await,
                );
            }
            AdoptStep::Finish => {
                return executor::outcome_of(
                    delete_temporary_objects(context.cluster, ensemble).await,
                );
            }
            AdoptStep::Swap { leave, version } => {
                return Box::pin(self.swap(seen, &adoption, leave, *version, deadline)).await;
            }
            // The new member list is active only once a write has been committed under it.
            AdoptStep::MoveNames if adoption.method == Method::Swap => {
                return reconfig_and_write_barrier::barrier(context, seen, via, deadline).await;
            }
            AdoptStep::RestartServer { server } => {
                let server = ServerId::any(*server);
                let restart = Step::Restart {
                    server,
                    serves: seen.response_of(server).is_some(),
                    leads: false,
                };
                let options = StepOptions {
                    apply_options: ApplyOptions {
                        held: Some(fence),
                        ..ApplyOptions::default()
                    },
                    deadline,
                };
                let outcome = Box::pin(executor::perform(
                    context, seen, ensemble, &restart, options,
                ))
                .await?;
                if matches!(outcome, StepOutcome::Done)
                    && let Some(warning) = endpoint_removal::remove(context, seen, &restart).await
                {
                    context.ui.warning(&warning);
                }
                return Ok(outcome);
            }
            _ => {}
        }
        Ok(StepOutcome::Done)
    }

    async fn swap(
        &self,
        seen: &Observed,
        adoption: &Adoption,
        leave: &BTreeSet<u8>,
        version: u64,
        deadline: Instant,
    ) -> Result<StepOutcome, Error> {
        let (cluster, id) = (self.context.cluster, self.lease.id());
        let join: Roles = adoption
            .temporary
            .iter()
            .map(|id| (ServerId::any(*id), Role::Participant))
            .collect();
        let leaving = leave.iter().copied().map(ServerId::any).collect();
        let request = executor::new_member_list(
            seen,
            executor::joining_entries(seen, &join)?,
            &leaving,
            version,
        )?;
        if let Err(fault) = gate_source(cluster, adoption, true, self.lease.fence_token(&id)).await
        {
            return executor::outcome_of(Err(fault));
        }
        // The old leader trusts the new server that has checked the superuser's password.
        let outcome = reconfig_and_write_barrier::reconfigure(
            self.context,
            seen,
            ServerId::any(FIRST_TEMPORARY_ID),
            &request,
            deadline,
        )
        .await;
        // An error is a definite refusal, so the old servers still have the votes.
        if outcome.is_err() {
            gate_source(cluster, adoption, false, self.lease.fence_token(&id)).await?;
        }
        outcome
    }

    async fn apply(&mut self, ensemble: Ensemble) -> Result<(), Fault> {
        let id = self.lease.id();
        let options = ApplyOptions {
            held: Some(self.lease.fence_token(&id)),
            force: true,
            ..ApplyOptions::default()
        };
        let denial = Box::pin(apply_adoption(
            self.context.cluster,
            &ensemble,
            &ensemble.adoption_record(),
            options,
        ))
        .await?;
        if let Some(denial) = denial.filter(|_| !self.has_warned_of_endpoints) {
            self.has_warned_of_endpoints = true;
            self.context
                .ui
                .warning(&long_steps::without_endpoints(&denial));
        }
        self.applied = Some(ensemble);
        Ok(())
    }

    fn retry_after(&mut self, fault: Fault) -> Result<Decision<Self>, Error> {
        self.pace.relax();
        if fault.is_transient() || fault.is_stale() {
            Ok(self.wait(fault.to_string()))
        } else {
            Err(fault.into())
        }
    }

    fn wait(&mut self, reason: String) -> Decision<Self> {
        self.progress.wait(Vec::new(), &reason);
        self.waiting_for.replace(reason);
        Decision::Wait
    }
}
