//! Waits for a new ensemble's quorum and seals it. Fails early if a server cannot start, with an
//! error from `startup_failure`. It prints the progress of the bootstrap, and marks the disks.

use std::cell::Cell;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;
use tokio::time::Instant;

use crate::cluster::Fault;
use crate::cluster::change::apply;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::disk_annotations;
use crate::cluster::change::disk_annotations::DiskMark;
use crate::cluster::change::reset_backoff;
use crate::cluster::change::seal_copy::set_seal_copy;
use crate::cluster::observe::poller::Decided;
use crate::cluster::observe::poller::Poller;
use crate::cluster::observe::preflight::known_identity;
use crate::cluster::observe::watch::watch_pods;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::ensemble_lookup::deleted_error;
use crate::engine::four_letter::STARTUP_PROBE_TIMEOUT;
use crate::engine::four_letter::require_probe_permission;
use crate::engine::incident_hints::WaitDiagnosis;
use crate::engine::lease::ChangeLease;
use crate::engine::lease::preempted_error;
use crate::engine::pod_references;
use crate::engine::startup_failure::explain_wait_error;
use crate::engine::startup_failure::fail_if_stuck;
use crate::engine::startup_failure::startup_error;
use crate::engine::startup_failure::wait_reason;
use crate::engine::system_acls;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::forecast::Forecast;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::quorum;
use crate::ensemble::observed::server_stage::Stage;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::plan::create::await_quorum;
use crate::plan::create::await_quorum::Next;
use crate::plan::create::await_quorum::Waiting;
use crate::plan::guard::data::intent_for_disks;
use crate::plan::incident;
use crate::poll;
use crate::poll::Pace;
use crate::ui::Line;
use crate::ui::Progress;

/// Waits until the quorum is verified and sealed, and returns that observation. `since` is the Unix
/// time at which all objects that the servers need existed.
pub(crate) async fn wait(
    context: &Context<'_>,
    lease: &ChangeLease<'_>,
    name: &EnsembleName,
    since: i64,
    timeout: Duration,
) -> Result<Observed, Error> {
    let progress = RefCell::new(Progress::new(context.ui));
    let last = RefCell::new(String::new());
    let waiting = RefCell::new(Waiting {
        began: since,
        ..Waiting::default()
    });
    let (existing, was_sealed) = (Cell::new(false), Cell::new(false));
    let missing = RefCell::new(Vec::new());
    let diagnosis = RefCell::new(WaitDiagnosis::default());
    let began = Instant::now();
    let pace = Pace::with_notifications(watch_pods(context.cluster, name));
    let probe_options = ProbeOptions {
        deadline: STARTUP_PROBE_TIMEOUT,
        ..ProbeOptions::default()
    };
    let looking = Poller::new(context.cluster, name, probe_options);
    let decide = |seen: &Observed| {
        let mut waiting = waiting.borrow_mut();
        waiting.waited = i64::try_from(began.elapsed().as_secs()).unwrap_or(i64::MAX);
        await_quorum::next(seen, &waiting)
    };
    let step = || async {
        let waits = |next: &Next| matches!(next, Next::Wait(_));
        let decided = looking.decided(pace.is_quiet(), decide, waits, |_| false);
        let Decided { seen, next, .. } = match decided.await {
            // The servers were recreated after a deletion had begun. The other objects were deleted
            // with the intent.
            Ok(Some(decided)) if !decided.seen.is_managed() => {
                return Err(deleted_error(name));
            }
            Ok(Some(decided)) => decided,
            Ok(None) if existing.get() => return Err(deleted_error(name)),
            Ok(None) => return Ok(None),
            // The API server may be briefly unavailable, and reads are safe to retry.
            Err(fault) if fault.is_transient() => {
                *last.borrow_mut() = fault.to_string();
                return Ok(None);
            }
            Err(fault) => return Err(fault.into()),
        };
        existing.set(true);
        pace.record_state(stage_fingerprint(&seen));
        let lines = progress_lines(&seen, context.fit_wait(&pace, &seen));
        progress.borrow_mut().update(&lines);
        missing.replace(seen.missing_rights.clone());
        match &next {
            _ if lease.check_held_in(&seen).await => lease.renew(&seen).await,
            // Accept a bootstrap that another command completed, even if a server responds late to
            // this one.
            Next::Done(_) => return Ok(Some(seen)),
            Next::Wait(_) if seen.change.is_none() && seen.sealed.is(&true) => {}
            _ => return Err(preempted_error(context, name, "create").await),
        }
        match &next {
            Next::Retry(again) => {
                for member in again.iter().filter_map(|id| seen.members.get(id)) {
                    if retry(context, member).await {
                        waiting.borrow_mut().record_retry(member.id);
                    }
                }
                Ok(None)
            }
            Next::Wait(why) => {
                require_probe_permission(context, &seen).await?;
                set_pace(&pace, &seen);
                *last.borrow_mut() = wait_reason(&seen, why);
                fail_if_stuck(context, &diagnosis, &seen, why)
                    .await
                    .map(|()| None)
            }
            Next::Stop(stuck) => Err(startup_error(context, &seen, stuck).await),
            Next::Seal | Next::Done(_) if !try_closing(context, &seen, &last).await => Ok(None),
            Next::Seal | Next::Done(_) => match seal_and_mark(context, &seen).await {
                // Sealing is idempotent, so the next iteration retries it.
                Err(fault) if fault.is_transient() => {
                    *last.borrow_mut() = fault.to_string();
                    Ok(None)
                }
                Err(fault) => Err(missing_identity_error(name, fault)),
                // All servers are in sync and no deletion has begun, so another observation would
                // add only the seal.
                Ok(seen)
                    if next == Next::Seal && seen.verify().is_ok() && lease.is_held().await =>
                {
                    let sealed = Fact::Known(true);
                    Ok(Some(Observed { sealed, ..seen }))
                }
                Ok(seen) => {
                    if !was_sealed.replace(true) {
                        pace.skip_wait();
                    }
                    Ok(matches!(next, Next::Done(_)).then_some(seen))
                }
            },
        }
    };
    let result = Box::pin(poll::until_with_pace(&pace, timeout, step)).await;
    drop(progress);
    let Err(error) = result else { return result };
    let error = explain_wait_error(name, error, &last.take(), missing.take());
    Err(diagnosis
        .take()
        .explain(context, error, incident::cure)
        .await)
}

/// Closes the ACLs, or records in `last` why not. A session fails during an election, so the caller retries.
async fn try_closing(context: &Context<'_>, seen: &Observed, last: &RefCell<String>) -> bool {
    let closed = close_acls_before_seal(context, seen).await;
    closed
        .map_err(|error| last.replace(context.ui.word(&error)))
        .is_ok()
}

/// Adjusts the polling rate. A server starts serving seconds after its container starts, and the
/// pod status lags behind that.
fn set_pace(pace: &Pace, seen: &Observed) {
    let runs = |member: &Member| member.pod.as_ref().is_some_and(|pod| pod.running);
    if seen.members.values().any(Member::is_about_to_serve) {
        pace.expect_change();
    } else if !seen.members.values().any(runs) {
        pace.relax();
    }
}

/// Retries a server immediately. Without the permission, its controller retries later. Returns
/// false if the pod changed since the observation or the API server is unavailable.
async fn retry(context: &Context<'_>, member: &Member) -> bool {
    let tried = reset_backoff::retry(context.cluster, member).await;
    if let Err(Fault::Forbidden(denied)) = &tried {
        context.ui.warning(&format!(
            "server {} is not retried at once, but by Kubernetes within minutes; this right is \
             missing: {}",
            member.id, denied.right
        ));
    }
    !tried.is_err_and(|fault| fault.is_stale() || fault.is_transient())
}

/// Creates the seal if it is missing, then marks the disks. The next run detects and completes a
/// seal without marks. Returns the observation with the marks added.
pub(crate) async fn seal(context: &Context<'_>, seen: &Observed) -> Result<Observed, Error> {
    close_acls_before_seal(context, seen).await?;
    let made = seal_and_mark(context, seen).await;
    made.map_err(|fault| missing_identity_error(&seen.name, fault))
}

/// Whichever command verifies the first quorum also closes the ACLs of a new ensemble.
pub(crate) async fn close_acls_before_seal(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<(), Error> {
    if seen.sealed.is(&false) && seen.ensemble().is_some_and(Ensemble::is_protected) {
        Box::pin(system_acls::close(context, seen)).await?;
    }
    Ok(())
}

pub(crate) async fn seal_and_mark(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<Observed, Fault> {
    if !seen.sealed.is(&true) {
        let unknown = Ensemble::new(seen.name.clone());
        let ensemble = seen.ensemble().unwrap_or(&unknown);
        apply::seal(context.cluster, ensemble, ApplyOptions::default()).await?;
    }
    mark_disks(context, seen, &BTreeSet::new()).await?;
    Ok(seen.clone().with_marked_disks())
}

/// Marks the disks of the servers that are in sync, so that none of them is later taken for an empty one.
pub(crate) async fn mark_synced_disks(context: &Context<'_>, seen: &Observed) -> Result<(), Fault> {
    let is_synced = |id: &ServerId| {
        [Role::Participant, Role::Observer]
            .iter()
            .any(|role| seen.is_converged(*id, *role))
    };
    let synced: BTreeSet<ServerId> = seen.members.keys().copied().filter(is_synced).collect();
    let is_unmarked = |id| seen.members[id].claim.as_ref().is_some_and(|it| !it.marked);
    if !seen.sealed.is(&true) || !synced.iter().any(is_unmarked) {
        return Ok(());
    }
    let others = seen
        .disks
        .iter()
        .chain(seen.members.keys())
        .filter(|id| !synced.contains(id));
    mark_disks(
        context,
        seen,
        &others.map(|id| seen.name.claim(*id)).collect(),
    )
    .await
}

/// Copies the seal into the identity. Most Roles do not allow that, so a rejection fails no command,
/// and only the command that creates the seal mentions it.
async fn copy_seal(context: &Context<'_>, seen: &Observed, identity: &Secret) -> Result<(), Fault> {
    match set_seal_copy(context.cluster, identity, true).await {
        Err(fault) if fault.is_transient() => return Err(fault),
        Err(fault) if !fault.is_stale() && seen.sealed.is(&false) => {
            context.ui.status(&format!(
                "the second copy of the seal, in Secret {}, is skipped: {}",
                seen.name.identity(),
                pod_references::reason(&fault)
            ));
        }
        _ => {}
    }
    Ok(())
}

/// Marks the identity as sealed, and the disks with the voters of the committed configuration. If no
/// server reports one and no disk is marked yet, uses the existing servers.
async fn mark_disks(
    context: &Context<'_>,
    seen: &Observed,
    skipped: &BTreeSet<String>,
) -> Result<(), Fault> {
    if !seen.is_managed() || seen.ensemble().is_some_and(Ensemble::is_ephemeral) {
        return Ok(());
    }
    let uuid = match context.cluster.get(&seen.name.identity()).await? {
        Some(identity) => {
            Box::pin(copy_seal(context, seen, &identity)).await?;
            known_identity(&identity).uuid
        }
        None => disk_annotations::uuid(context.cluster, &seen.name).await?,
    };
    let committed = seen.committed().map(quorum::voters);
    let intent = intent_for_disks(seen).and_then(|it| serde_json::to_string(&it).ok());
    let disk_mark = DiskMark {
        uuid: &uuid,
        skipped,
        intent: intent.as_deref().unwrap_or_default(),
        committed: committed.is_some(),
        first_claim: seen
            .members
            .get(&ServerId::any(1))
            .and_then(|it| it.claim.as_ref()),
        voters: committed.unwrap_or_else(|| seen.members.keys().copied().collect()),
    };
    disk_annotations::mark_disks(context.cluster, &seen.name, &disk_mark).await
}

/// Suggests `create` if the identity Secret is missing, because it recreates that where possible.
pub(crate) fn missing_identity_error(name: &EnsembleName, fault: Fault) -> Error {
    let gone = fault.is_not_found();
    let error = Error::from(fault);
    if !gone {
        return error;
    }
    error.hint(command!("kubectl zk create {}", name))
}

/// Returns a fingerprint of the servers' stages, used to detect progress.
pub(crate) fn stage_fingerprint(seen: &Observed) -> String {
    let stage = |member: &Member| {
        let pod = member.pod.as_ref().map(|pod| (&pod.uid, pod.ready));
        format!("{} {pod:?} {}\n", member.id, member.stage())
    };
    seen.members.values().map(stage).collect()
}

pub(crate) fn progress_lines(seen: &Observed, forecast: Option<Forecast>) -> Vec<Line> {
    let line = |member: &Member| {
        let trouble = member.trouble(seen);
        let stage = member.stage();
        let ends = member.pod.as_ref().is_some_and(|pod| pod.deleting);
        let text = match (&stage, &trouble) {
            (Stage::Unreachable(_), _) if ends => "stopping".to_owned(),
            (Stage::Serving(_) | Stage::Looking | Stage::Starting | Stage::Stopping, _)
            | (_, None) => stage.to_string(),
            (Stage::NoPod, Some(trouble)) => trouble.what.clone(),
            (_, Some(trouble)) => format!("{stage}: {}", trouble.what),
        };
        Line {
            label: format!("server {}", member.id),
            state: member.long_activity(seen, forecast).unwrap_or(text),
            done: matches!(stage, Stage::Serving(_)),
            bad: !ends && trouble.is_some_and(|trouble| trouble.lasting),
        }
    };
    seen.members.values().map(line).collect()
}
