//! The update planner: writes the intent, applies the objects, and then restarts servers one at a
//! time. A server whose template is unchanged is not restarted.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::client_addresses;
use crate::ensemble::intent::roles::Roles;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::ensemble::observed::update_record::UpdateProgress;
use crate::plan::members::unfinished;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::Rollout;
use crate::plan::rolling::canary::CanaryPlan;
use crate::plan::rolling::canary::Candidates;
use crate::plan::rolling::restart::Targets;
use crate::plan::run_state::Run;
use crate::plan::run_state::observation_refusal;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;

/// The changes of an update, computed before its first step.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Changes {
    /// The previous desired state.
    pub(crate) have: Option<Box<Ensemble>>,
    /// The new desired state.
    pub(crate) desired: Option<Box<Ensemble>>,
    /// The changes to the intent, one line per field.
    pub(crate) intent: Vec<String>,
    /// Objects that are not as desired, in the format of `-o name`.
    pub(crate) objects: Vec<String>,
    /// Servers for which neither the StatefulSet nor the pod has the desired template.
    pub(crate) templates: BTreeSet<ServerId>,
    /// Servers whose pods already have the desired template, because an intervening update never
    /// reached them.
    pub(crate) same: BTreeSet<ServerId>,
    /// Servers with externally edited templates that this update does not change. They are not
    /// restarted.
    pub(crate) left: BTreeSet<ServerId>,
    /// Servers whose disks are smaller than desired, and the size.
    pub(crate) disks: Option<(BTreeSet<ServerId>, String)>,
}

/// One rolling restart of an update: its changes, and the servers that try them first.
#[derive(Clone, Debug)]
pub(crate) struct Pass {
    pub(crate) changes: Changes,
    canaries: CanaryPlan,
    /// The servers whose templates were not recorded as applied when the pass began.
    pending_at_start: BTreeSet<ServerId>,
}

impl Pass {
    /// `was_down` says whether a server was down when the change began.
    pub(crate) fn new(
        changes: Changes,
        seen: &Observed,
        was_down: impl Fn(ServerId) -> bool,
    ) -> Self {
        let desired = changes.desired.as_deref();
        let roles = desired
            .map(|it| seen.with_surplus_servers(it).roles())
            .unwrap_or_default();
        let others = &changes.templates | &changes.left;
        let new = seen.members.values();
        let new = new.filter(|it| roles.contains_key(&it.id) && !others.contains(&it.id));
        let has_new_pod = |it: &&Member| {
            changes.same.contains(&it.id)
                || it.template_revision().is_some() && !it.has_outdated_pod()
        };
        let candidates = Candidates {
            old: &changes.templates,
            started: new.clone().filter(has_new_pod).collect(),
            new: new.collect(),
        };
        let goes_back = desired.is_some_and(|it| seen.is_way_back(it));
        let canaries = CanaryPlan::choose(seen, &candidates, was_down, goes_back);
        let pending_at_start = stored_pending(&changes, seen)
            .unwrap_or(&changes.templates)
            .clone();
        Self {
            changes,
            canaries,
            pending_at_start,
        }
    }

    /// Shortens the trial of the first server, and ignores its drop-outs.
    pub(crate) fn forced(mut self, is_forced: bool) -> Self {
        self.canaries.is_forced = is_forced;
        self
    }

    /// Adds the templates that a concurrent run of this update has applied since the pass began.
    fn with_shared_steps(&self, seen: &Observed, run: &Run) -> Run {
        let mut run = run.clone();
        if let Some(pending) = stored_pending(&self.changes, seen) {
            run.new_templates.extend(&self.pending_at_start - pending);
        }
        // The run that finishes an update removes its record, and then releases the lease.
        let has_ended = run.saw_update && !seen.updating && seen.change.is_none();
        if has_ended && self.changes.desired.as_deref() == seen.ensemble() {
            run.new_templates.extend(&self.changes.templates);
        }
        run
    }

    /// Returns the servers whose StatefulSets have yet to get the new template.
    pub(super) fn pending(&self, seen: &Observed, run: &Run) -> BTreeSet<ServerId> {
        self.canaries.pending(&self.with_shared_steps(seen, run))
    }

    /// Returns `None` until the pass has stored its settings, and has anything to record about them.
    pub(crate) fn progress(&self, seen: &Observed, run: &Run) -> Option<UpdateProgress> {
        let Changes {
            desired,
            objects,
            templates,
            ..
        } = &self.changes;
        let is_known = run.applied || objects.is_empty() || !templates.is_empty();
        (is_known && desired.as_deref() == seen.ensemble()).then(|| {
            self.canaries
                .progress(seen, &self.with_shared_steps(seen, run))
        })
    }

    /// Decides the next step.
    pub(crate) fn next(&self, seen: &Observed, run: &Run) -> Next {
        let run = self.with_shared_steps(seen, run);
        decide(&self.changes, &self.canaries, seen, &run)
    }
}

/// Returns the servers that still need their templates, if the stored progress is of this update.
fn stored_pending<'a>(changes: &Changes, seen: &'a Observed) -> Option<&'a BTreeSet<ServerId>> {
    let is_own = changes.desired.as_deref() == seen.ensemble();
    Some(&seen.update_progress().filter(|_| is_own)?.pending)
}

/// Decides the next step of an update that changes all pod templates at once.
pub(crate) fn next(changes: &Changes, seen: &Observed, run: &Run) -> Next {
    decide(changes, &CanaryPlan::default(), seen, run)
}

fn decide(changes: &Changes, canaries: &CanaryPlan, seen: &Observed, run: &Run) -> Next {
    let roll = Rollout {
        seen,
        targets: targets(changes, seen),
        run,
        changes_settings: true,
        restores_whitelist: restores_whitelist(changes, seen),
    };
    let rolls = !changes.templates.is_empty() || roll.outdated().next().is_some();
    let begins = |run: &Run| !run.acted && (rolls || !changes.intent.is_empty());
    let refused = observation_refusal(seen).map(Next::Refuse);
    refused
        .or_else(|| {
            if !begins(run) {
                None
            } else if may_interrupt_scale(changes, seen) {
                roll.check_servers()
            } else {
                roll.check_preconditions()
            }
        })
        .or_else(|| {
            if begins(run) && rolls {
                roll.check_data_loss()
            } else {
                None
            }
        })
        .or_else(|| check_superseded(changes, seen, run))
        .or_else(|| roll.seal())
        .or_else(|| write_intent(changes, seen))
        .or_else(|| grow(changes, run))
        .or_else(|| apply(changes, canaries, seen).filter(|_| !run.applied))
        .or_else(|| retry_on_larger_disk(seen, run))
        .or_else(|| canaries.next(&roll))
        .or_else(|| roll.next())
        .or_else(|| {
            let settles = run.acted || seen.updating;
            settles.then(|| roll.wait_until_settled()).flatten()
        })
        .or_else(|| restate_client_addresses(seen))
        .unwrap_or(Next::Done)
}

fn restores_whitelist(changes: &Changes, seen: &Observed) -> bool {
    let hides = |it: Option<&Ensemble>| it.is_some_and(Ensemble::hides_required_words);
    (hides(changes.have.as_deref()) || hides(seen.intent_before_update()))
        && !hides(changes.desired.as_deref())
}

/// An update may be what lets an unfinished scale go on. The scale must end first if the rollout
/// would wait for its servers, or if the security settings change, which can alter the member list.
fn may_interrupt_scale(changes: &Changes, seen: &Observed) -> bool {
    let [have, desired] =
        [&changes.have, &changes.desired].map(|it| it.as_ref().map(|it| &it.security));
    seen.leader().is_none()
        || have == desired && seen.leaving.is_empty() && !unfinished::has_pending_joiner(seen)
}

/// Returns the servers to skip: those with externally edited templates that this update does not
/// change. None are skipped when resuming an interrupted update.
pub(crate) fn left(seen: &Observed, templates: &BTreeSet<ServerId>) -> BTreeSet<ServerId> {
    let stays =
        |id: &ServerId| !seen.updating && seen.has_template_drift(*id) && !templates.contains(id);
    seen.members.keys().copied().filter(stays).collect()
}

/// Adapts the client addresses in the member list to the servers that have restarted.
fn restate_client_addresses(seen: &Observed) -> Option<Next> {
    if !client_addresses::are_outdated(seen) {
        return None;
    }
    let via = match seen.verify() {
        Ok(leader) => leader,
        Err(why) => return Some(Next::Wait(Reason::Quorum(why))),
    };
    Some(Next::Do(Step::Reconfigure {
        join: Roles::new(),
        leave: BTreeSet::new(),
        version: seen.committed()?.version?,
        via,
    }))
}

fn targets(changes: &Changes, seen: &Observed) -> BTreeSet<ServerId> {
    let mut all = Targets::All.ids(seen);
    all.retain(|id| !changes.left.contains(id) && !seen.leaving.contains(id));
    all
}

/// Refuses if the intent is neither the original nor this update's. Of two concurrent updates, the
/// later one wins.
fn check_superseded(changes: &Changes, seen: &Observed, run: &Run) -> Option<Next> {
    let is_found = !run.intended && changes.have.as_deref() == seen.ensemble();
    let is_written = changes.desired.as_deref() == seen.ensemble();
    (!is_found && !is_written).then_some(Next::Refuse(Refusal::Overtaken))
}

/// Writes the intent only if it differs. A second write would overwrite the saved previous intent.
fn write_intent(changes: &Changes, seen: &Observed) -> Option<Next> {
    let (desired, changes) = (changes.desired.clone()?, changes.intent.clone());
    (seen.ensemble() != Some(&*desired)).then_some(Next::Do(Step::WriteIntent { changes, desired }))
}

/// Expands the claims first, so that a StatefulSet is recreated only after the expansion was
/// accepted.
fn grow(changes: &Changes, run: &Run) -> Option<Next> {
    let (servers, size) = changes.disks.clone()?;
    (!run.grown).then_some(Next::Do(Step::Grow { servers, size }))
}

/// Gives a server that has crashed on a full disk one new pod, instead of failing for its old one.
fn retry_on_larger_disk(seen: &Observed, run: &Run) -> Option<Next> {
    let member = seen.members.values().filter(|_| run.grown).find(|it| {
        let pod = it.pod.as_ref().filter(|pod| !pod.running && !pod.deleting);
        pod.is_some_and(|pod| pod.created < Some(seen.now - run.elapsed))
            && it.root_cause(seen) == Some(RootCause::FullDisk)
    })?;
    Some(Next::Do(Step::Restart {
        server: member.id,
        serves: false,
        leads: false,
    }))
}

/// Applies all objects but the StatefulSets that wait for a canary.
fn apply(changes: &Changes, canaries: &CanaryPlan, seen: &Observed) -> Option<Next> {
    let (mut objects, withheld) = (changes.objects.clone(), canaries.withheld_objects(seen));
    objects.retain(|it| !withheld.contains(it));
    (!objects.is_empty()).then(|| {
        Next::Do(Step::Apply {
            objects,
            servers: &changes.templates - canaries.withheld(),
            same: changes.same.clone(),
        })
    })
}

/// Returns `desired` with the servers of `current`, which is the goal of an update.
pub(crate) fn at_size_of(current: &Ensemble, desired: &Ensemble) -> Ensemble {
    Ensemble {
        replicas: current.replicas,
        observers: current.observers,
        founders: current.founders,
        ..desired.clone()
    }
}

#[cfg(test)]
mod tests;
