//! Decides which servers try a new pod template first. The others keep their templates until one of
//! those canaries has served, so that a pod which is lost meanwhile returns with working settings.

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::update_record::UpdateProgress;
use crate::plan::durable_majority_checks;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::Rollout;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;

/// Why a canary has failed although it can start.
pub(crate) const DROPPED_OUT: &str =
    "with the new settings, it has dropped out of the quorum while the leader kept leading";

/// The order in which one pass of an update changes the StatefulSets. The default changes all at once.
#[derive(Clone, Debug, Default)]
pub(crate) struct CanaryPlan {
    /// The servers whose templates the pass replaces.
    old: BTreeSet<ServerId>,
    /// The servers that keep their templates until a canary has served.
    withheld: BTreeSet<ServerId>,
    /// The servers that are down through no fault of this or an unfinished update.
    down_before: BTreeSet<ServerId>,
    /// Whether the canaries may drop out, and need to stay in sync only briefly.
    pub(super) is_forced: bool,
}

/// The servers of one pass, by what they need.
pub(super) struct Candidates<'a> {
    /// The servers that need a new template and a new pod.
    pub(super) old: &'a BTreeSet<ServerId>,
    /// The servers whose template or pod is already as desired.
    pub(super) new: Vec<&'a Member>,
    /// Those of `new` whose pods are as desired.
    pub(super) started: Vec<&'a Member>,
}

impl CanaryPlan {
    /// `was_down` says whether a server was down when the change began.
    pub(super) fn choose(
        seen: &Observed,
        Candidates { old, new, started }: &Candidates<'_>,
        was_down: impl Fn(ServerId) -> bool,
        goes_back: bool,
    ) -> Self {
        let old: Vec<&Member> = old.iter().filter_map(|id| seen.members.get(id)).collect();
        // Settings with which one server does not start are tried only where nothing is left to lose.
        let has_failed = !goes_back && started.iter().any(|it| !is_running(it));
        let may_try = |it: &Member| {
            is_down(it)
                && (goes_back || was_down(it.id))
                && (!has_failed || seen.leader().is_none() && it.is_stuck(seen))
        };
        let others = old.iter().filter(|it| !may_try(it));
        let mut withheld: BTreeSet<ServerId> = others.map(|it| it.id).collect();
        if started.iter().any(|it| seen.has_served(it)) {
            withheld.clear();
        } else if new.is_empty()
            && withheld.len() == old.len()
            && let Some(canary) = first_to_restart(seen, &old)
        {
            withheld.remove(&canary);
        }
        let is_unrelated = |it: &&Member| {
            let stored = seen.update_progress();
            !seen.updating || stored.is_some_and(|update| update.down_before.contains(&it.id))
        };
        let down = seen.members.values().filter(|it| is_down(it));
        Self {
            down_before: down.filter(is_unrelated).map(|it| it.id).collect(),
            old: old.iter().map(|it| it.id).collect(),
            withheld,
            is_forced: false,
        }
    }

    fn serves_latest_template(&self, seen: &Observed, member: &Member) -> bool {
        let has_served = if self.is_forced {
            seen.has_served_briefly(member)
        } else {
            seen.has_served(member)
        };
        has_served && member.template_revision().is_some() && !member.has_outdated_pod()
    }

    /// Returns the servers whose StatefulSets have yet to get the new template.
    pub(super) fn pending(&self, run: &Run) -> BTreeSet<ServerId> {
        &self.old - &run.new_templates
    }

    pub(super) fn progress(&self, seen: &Observed, run: &Run) -> UpdateProgress {
        let pending = self.pending(run);
        let has_served = seen.update_progress().is_some_and(|it| it.has_served)
            || pending.is_empty()
                && seen
                    .members
                    .values()
                    .any(|it| self.serves_latest_template(seen, it));
        let dropped = seen
            .members
            .values()
            .filter(|it| !pending.contains(&it.id) && seen.has_dropped_out(it));
        UpdateProgress {
            dropped_out: dropped.map(|it| it.id).filter(|_| !has_served).collect(),
            pending,
            has_served,
            down_before: self.down_before.clone(),
        }
    }

    pub(super) fn withheld(&self) -> &BTreeSet<ServerId> {
        &self.withheld
    }

    /// Returns the StatefulSets of the withheld servers, in the format of `-o name`.
    pub(super) fn withheld_objects(&self, seen: &Observed) -> Vec<String> {
        let name = |id: &ServerId| format!("statefulset.apps/{}", seen.name.stateful_set(*id));
        self.withheld.iter().map(name).collect()
    }

    /// Restarts the canaries, and applies the other StatefulSets once one of them serves. Returns
    /// `None` after that.
    pub(super) fn next(&self, all: &Rollout<'_>) -> Option<Next> {
        if self.pending(all.run).is_disjoint(&self.withheld) {
            return None;
        }
        let canaries = Rollout {
            targets: &all.targets - &self.withheld,
            ..*all
        };
        if canaries
            .target_members()
            .any(|it| self.serves_latest_template(all.seen, it))
        {
            return Some(Next::Do(Step::Apply {
                objects: self.withheld_objects(all.seen),
                servers: self.withheld.clone(),
                same: BTreeSet::new(),
            }));
        }
        if let Some(member) = canaries
            .target_members()
            .find(|it| !self.is_forced && all.seen.has_dropped_out(it))
        {
            return Some(Next::Refuse(Refusal::Stuck(vec![(
                member.id,
                DROPPED_OUT.to_owned(),
            )])));
        }
        let serving = canaries.target_members().find(|it| it.serves_clients());
        let unready = canaries.targets.first().map(|id| Reason::Unready(*id));
        canaries
            .next()
            .or_else(|| canaries.wait_until_settled())
            .or(serving
                .map(|it| Reason::Trial(it.id))
                .or(unready)
                .map(Next::Wait))
    }
}

fn is_running(member: &Member) -> bool {
    matches!(member.probe, Probe::Answered(_) | Probe::NotServing)
}

/// A ready server that only the plugin cannot reach still serves its clients.
fn is_down(member: &Member) -> bool {
    let is_ready = member.pod.as_ref().is_some_and(|it| it.ready);
    member.answer().is_none() && !(is_ready && member.probe.is_inconclusive())
}

/// Follows the order of a rollout: the servers in trouble first, and the leader last.
fn first_to_restart(seen: &Observed, members: &[&Member]) -> Option<ServerId> {
    let losing_disks = durable_majority_checks::affected_voters(seen);
    let leader = seen.leader().map(|(it, _)| it.id);
    let first = members.iter().min_by_key(|it| {
        (
            it.answer().is_some(),
            !losing_disks.contains(&it.id),
            it.serves_clients(),
            leader == Some(it.id),
        )
    });
    first.map(|it| it.id)
}
