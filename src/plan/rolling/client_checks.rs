//! Decides which servers a rollout must try as a client, and which failure stops it. Holds the
//! number of attempts that must fail before a failure counts.
//!
//! A server is also tried before it stops. If clients got no further with it than with a restarted
//! one, the change is not the cause and continuing harms nobody.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::observed::Pod;
use crate::plan::step::Next;
use crate::plan::step::Step;

/// How often a server must fail before that counts. A new JVM's first handshake is slow.
const ATTEMPTS: u8 = 3;

/// The stages of a client's connection, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stage {
    Handshake,
    Certificate,
    Login,
    Connected,
}

/// The stage at which a client fails.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Failure {
    pub(crate) stage: Stage,
    pub(crate) why: String,
}

/// What must happen before the planner's decision takes effect.
pub(crate) enum Verdict<'a> {
    Proceed,
    Try(Vec<&'a Member>),
    /// A failure that the change did not cause.
    Warn(ServerId, String),
    Stop(ServerId, String),
}

/// The results of one run.
#[derive(Default)]
pub(crate) struct ClientChecks {
    /// The number of attempts and the last failure, by pod UID.
    results: BTreeMap<String, (u8, Option<Failure>)>,
    /// How far a client got with each server before this run stopped it.
    before: BTreeMap<ServerId, Stage>,
    /// The servers whose failure was reported as a warning.
    tolerated: BTreeSet<ServerId>,
}

impl ClientChecks {
    pub(crate) fn record(&mut self, pod: &Pod, failure: Option<Failure>) {
        let result = self.results.entry(pod.uid.clone()).or_default();
        *result = (result.0.saturating_add(1), failure);
    }

    /// `steps` are those that this run has performed.
    pub(crate) fn judge<'a>(
        &mut self,
        seen: &'a Observed,
        next: &Next,
        steps: &[Step],
    ) -> Verdict<'a> {
        let stopping = match next {
            Next::Do(Step::Restart { server, .. } | Step::Empty { server, .. }) => {
                seen.members.get(server)
            }
            // The canaries must admit clients before the other servers get their template.
            Next::Do(Step::Apply { servers, .. })
                if !seen.is_going_back() && renewed(seen).is_some_and(|it| !it.is_empty()) =>
            {
                let mut members = servers.iter().filter_map(|id| seen.members.get(id));
                let Some(next) = members.find(|it| it.answer().is_some()) else {
                    return Verdict::Proceed;
                };
                Some(next)
            }
            Next::Done => None,
            _ => return Verdict::Proceed,
        };
        let Some(mut renewed) = renewed(seen) else {
            return Verdict::Proceed;
        };
        match stopping {
            Some(member) if member.answer().is_none() => {
                self.before.insert(member.id, Stage::Handshake);
                return Verdict::Proceed;
            }
            Some(member) => renewed.retain(|it| it.id != member.id),
            None if is_resumed(seen, steps) => {}
            None => renewed.retain(|it| self.before.contains_key(&it.id)),
        }
        let all = renewed.iter().copied().chain(stopping);
        let due: Vec<&Member> = all.filter(|it| self.is_due(it)).collect();
        if !due.is_empty() {
            return Verdict::Try(due);
        }
        if let Some(member) = stopping {
            let reached = self.failure(member).map_or(Stage::Connected, |it| it.stage);
            self.before.insert(member.id, reached);
        }
        // An earlier run got past its first server only if that run tolerated the failure.
        let was_tolerated =
            1 < renewed.len() && renewed.iter().all(|it| self.failure(it).is_some());
        for member in renewed {
            let Some(Failure { stage, why }) = self.failure(member).cloned() else {
                continue;
            };
            let before = self.before.get(&stopping.unwrap_or(member).id);
            let is_old_fault = before.map_or(was_tolerated, |it| *it <= stage);
            if !is_old_fault && (stopping.is_some() || !self.tolerated.contains(&member.id)) {
                return Verdict::Stop(member.id, why);
            }
            if self.tolerated.insert(member.id) {
                return Verdict::Warn(member.id, why);
            }
        }
        Verdict::Proceed
    }

    /// Without TLS and SASL, the probe has already used the clients' port as they do.
    fn is_due(&self, member: &Member) -> bool {
        member.pod.as_ref().is_some_and(|pod| {
            let result = self.results.get(&pod.uid);
            (pod.security.tls.is_on() || pod.security.has_sasl)
                && result
                    .is_none_or(|(attempts, failure)| failure.is_some() && *attempts < ATTEMPTS)
        })
    }

    fn failure(&self, member: &Member) -> Option<&Failure> {
        self.results.get(&member.pod.as_ref()?.uid)?.1.as_ref()
    }
}

/// Returns the serving targets that have the latest template, or `None` if the change is no rollout.
fn renewed(seen: &Observed) -> Option<Vec<&Member>> {
    let goal = &seen.change.as_ref()?.aim;
    let is_target = |id| goal.servers.is_empty() || goal.servers.contains(&id);
    let serving = seen.serving().map(|(member, _)| member);
    let renewed = serving.filter(|it| is_target(it.id) && !seen.lacks_update(it));
    matches!(
        goal.verb,
        Operation::Restart | Operation::Update | Operation::Undo
    )
    .then(|| renewed.collect())
}

/// Whether an earlier run began the rollout, and so may have left a server untried.
fn is_resumed(seen: &Observed, steps: &[Step]) -> bool {
    let begins = |it: &Step| matches!(it, Step::WriteIntent { .. } | Step::Mark { .. });
    let restarts = seen
        .change
        .as_ref()
        .is_some_and(|it| it.aim.verb == Operation::Restart);
    (seen.updating || restarts) && !steps.iter().any(begins)
}
