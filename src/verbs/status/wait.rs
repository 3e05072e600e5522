//! `status --wait`: polls until an ensemble is healthy, has a quorum or is in sync, and explains a
//! timeout. Changes nothing.

use std::cell::RefCell;
use std::time::Duration;

use clap::ValueEnum;

use crate::cluster::observe::poller::Decided;
use crate::cluster::observe::poller::Poller;
use crate::cluster::observe::third_party::observe_third_party;
use crate::cluster::observe::watch::watch_pods;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::ensemble_lookup::not_found;
use crate::engine::incident_hints::WaitDiagnosis;
use crate::engine::observation_for_reports;
use crate::engine::quorum_wait::progress_lines;
use crate::engine::quorum_wait::stage_fingerprint;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::observed::quorum::Unverified;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::health;
use crate::health::verdict::Summary;
use crate::health::verdict::Verdict;
use crate::plan::incident;
use crate::poll;
use crate::poll::Pace;
use crate::ui::Progress;

/// What is waited for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Goal {
    /// The verdict is healthy
    Healthy,
    /// A leader and a majority serve
    Quorum,
    /// All voters serve, in sync
    Synced,
}

impl Goal {
    /// Returns whether the goal is reached, and the health summary.
    fn evaluate(self, seen: &Observed) -> (bool, Summary) {
        let summary = health::assess(seen).summary;
        let mut pods = seen.members.values().filter_map(|it| it.pod.as_ref());
        let is_reached = match self {
            // A Service sends no client to a pod that is not ready.
            Self::Healthy => summary.verdict == Verdict::Healthy && pods.any(|pod| pod.ready),
            Self::Quorum => matches!(summary.verdict, Verdict::Healthy | Verdict::Degraded),
            Self::Synced => {
                let lags = matches!(seen.verify(), Err(Unverified::Unsynced { .. }));
                summary.in_sync == Some(summary.voters) && !lags
            }
        };
        (is_reached && summary.leaders < 2, summary)
    }

    /// Completes "ensemble zk …" for a goal that was not reached.
    fn missed(self) -> &'static str {
        match self {
            Self::Healthy => "is not healthy",
            Self::Quorum => "has no quorum that could be seen",
            Self::Synced => "does not have all voters in sync",
        }
    }
}

/// Waits until the goal is reached. The timeout error describes the last observation.
pub(super) async fn wait(
    context: &Context<'_>,
    name: &EnsembleName,
    goal: Goal,
    probe_options: ProbeOptions,
    timeout: Duration,
) -> Result<(), Error> {
    let progress = RefCell::new(Progress::new(context.ui));
    let pace = Pace::with_notifications(watch_pods(context.cluster, name));
    let last = RefCell::new(String::new());
    let diagnosis = RefCell::new(WaitDiagnosis::default());
    let looking = Poller::new(context.cluster, name, probe_options);
    let step = || async {
        let summed = |seen: &Observed| goal.evaluate(seen);
        let waits = |(is_reached, _): &(bool, Summary)| !is_reached;
        let decided = looking.decided(pace.is_quiet(), summed, waits, |_| false);
        let (mut seen, mut next) = match decided.await {
            Ok(Some(Decided { seen, next, .. })) => (seen, next),
            Ok(None) => match observe_third_party(context.cluster, name, probe_options).await? {
                Some(seen) => {
                    let next = summed(&seen);
                    (seen, next)
                }
                None => return Err(not_found(context, name).await),
            },
            Err(fault) if fault.is_transient() => {
                *last.borrow_mut() = fault.to_string();
                return Ok(None);
            }
            Err(fault) => return Err(fault.into()),
        };
        if goal != Goal::Quorum && next.0 {
            observation_for_reports::add_details(
                context,
                &mut seen,
                observation_for_reports::Depth::Health,
            )
            .await;
            next = summed(&seen);
        }
        diagnosis.borrow_mut().record(&seen);
        pace.record_state(stage_fingerprint(&seen));
        let lines = progress_lines(&seen, context.fit_wait(&pace, &seen));
        progress.borrow_mut().update(&lines);
        let (is_reached, summary) = next;
        *last.borrow_mut() = match summary.verdict {
            Verdict::Healthy if goal == Goal::Healthy => {
                "it serves, but no pod is ready".to_owned()
            }
            _ => summary.line(),
        };
        Ok(is_reached.then_some(()))
    };
    let waited = if timeout.is_zero() {
        // As in `kubectl wait`, zero means to check once.
        let reached = Box::pin(step()).await;
        reached.and_then(|it| it.ok_or_else(|| poll::Ended::Deadline(timeout).into()))
    } else {
        poll::until_with_pace(&pace, timeout, step).await
    };
    drop(progress);
    let Err(error) = waited else { return waited };
    let error = explain_timeout(name, goal, error, &last.take());
    Err(diagnosis
        .take()
        .explain(context, error, incident::next_step)
        .await)
}

fn explain_timeout(name: &EnsembleName, goal: Goal, error: Error, last: &str) -> Error {
    if error.kind != Kind::Deadline {
        return error;
    }
    let what = if last.is_empty() {
        format!("ensemble {name} could not be looked at")
    } else {
        format!("ensemble {name} {}: {last}", goal.missed())
    };
    let status = command!("kubectl zk status {}", name);
    Error::new(Kind::Deadline, what)
        .caused_by(error)
        .hint(status)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::Member;
    use crate::ensemble::Mode;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::fixture;

    fn reached(seen: &Observed) -> [bool; 3] {
        [Goal::Healthy, Goal::Quorum, Goal::Synced].map(|goal| goal.evaluate(seen).0)
    }

    fn sealed(serving: u8) -> Observed {
        let sealed = Fact::Known(true);
        Observed {
            sealed,
            ..fixture::ensemble(3, serving)
        }
    }

    #[test]
    fn conditions_depend_on_the_number_of_serving_voters() {
        assert_eq!(reached(&sealed(3)), [true, true, true]);
        assert_eq!(reached(&sealed(2)), [false, true, false]);
        assert_eq!(reached(&sealed(1)), [false, false, false]);
        // Not sealed yet.
        assert_eq!(reached(&fixture::ensemble(3, 3)), [false, true, true]);
    }

    #[test]
    fn conditions_can_fail_although_all_servers_serve() {
        let with = |change: fn(&mut Member)| {
            let mut seen = sealed(3);
            seen.members.values_mut().for_each(change);
            reached(&seen)
        };
        let unready = with(|it| it.pod.as_mut().unwrap().ready = false);
        assert_eq!(unready, [false, true, true]);
        let all_lead = with(|it| fixture::response_mut(it).mode = Mode::Leader);
        assert_eq!(all_lead, [false, false, false]);
        let uncounted = with(|it| {
            let monitor = fixture::response_mut(it).monitor.get_or_insert_default();
            monitor.synced_followers = Some(1);
        });
        assert_eq!(uncounted, [false, true, false]);
    }
}
