//! Ends a run of `apply`: checks that clients can work, and records the result. After a failure, it
//! still renews the certificates. It holds how long a problem must last to fail the run, and the
//! timeout and the length limit for recording the result.

use std::time::Duration;

use tokio::time::Instant;

use crate::apply::cluster::applied_record::write_applied_record;
use crate::apply::plan::grown_disks;
use crate::apply::plan::outage;
use crate::apply::workflow::certificates;
use crate::apply::workflow::lookup::observe;
use crate::apply::workflow::options::ApplyFlags;
use crate::cluster::change::write_desired_state::Written;
use crate::engine::Context;
use crate::engine::incident_hints::with_step;
use crate::engine::observation_for_reports;
use crate::engine::observation_for_reports::Depth;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::allowance::seconds;
use crate::ensemble::apply_history::Failure;
use crate::ensemble::declaration::Action;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::declaration::Change;
use crate::ensemble::declaration::Declaration;
use crate::ensemble::observed::backup_schedule::DAY;
use crate::ensemble::store;
use crate::ensemble::store::applied_record;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::health;
use crate::health::checks::apply_runs::FAILED_APPLY;
use crate::health::finding::Severity;
use crate::plan::conflict::Resolution;
use crate::plan::conflict::resolve_observed;
use crate::plan::incident;
use crate::plan::unattended::ownership;
use crate::poll;
use crate::text::Text;
use crate::text::text;
use crate::text::wording::Notation;

/// How long a problem must last to fail the run.
const LASTING: Duration = Duration::from_secs(30);

/// The time for recording a result, which must not hold up the report of an unreachable cluster.
const RECORD_TIMEOUT: Duration = Duration::from_secs(10);

/// An object's annotations are limited in size.
const MAX_MESSAGE_CHARS: usize = 1000;

/// Observes the ensemble as `status` does.
pub(super) async fn observe_health(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Observed, Error> {
    Box::pin(observation_for_reports::observe(
        context,
        name,
        Depth::Status,
    ))
    .await
}

/// Prints the findings of `status`, and fails on those that `apply::plan::outage` names. `recent` is a
/// result of `observe_health` since which the run has changed nothing.
pub(super) async fn check_health(
    context: &Context<'_>,
    flags: &ApplyFlags,
    name: &EnsembleName,
    mut recent: Option<Observed>,
) -> Result<Observed, Error> {
    let (ui, began) = (context.ui, Instant::now());
    let (seen, findings, reasons) = loop {
        let seen = match recent.take() {
            Some(seen) => seen,
            None => observe_health(context, name).await?,
        };
        let findings = health::assess(&seen).findings;
        let reasons = outage::reasons(&seen, &findings, flags.scheduled);
        let lasting = LASTING + seconds(seen.allowance().snapshot);
        if reasons.is_empty() || lasting.min(flags.timeout) <= began.elapsed() {
            break (seen, findings, reasons);
        }
        ui.status("waiting to see whether a problem lasts");
        poll::pause(LASTING.min(flags.timeout) / 2).await?;
    };
    for finding in findings.iter().filter(|it| it.id != FAILED_APPLY.id) {
        let fix = finding
            .fix
            .as_ref()
            .map(|it| text!("\n  {}", it))
            .unwrap_or_default();
        match finding.severity {
            Severity::Info => ui.status(&text!("info: {}{}", finding.what, fix)),
            Severity::Critical | Severity::Warning => ui.warning(&text!("{}{}", finding.what, fix)),
        }
    }
    certificates::track_other_namespaces(context, &seen).await;
    if reasons.is_empty() {
        return Ok(seen);
    }
    let error = Error::new(
        Kind::Cluster,
        text!(
            "ensemble {name} is not healthy: {}",
            Text::join(reasons, "; ")
        ),
    )
    .hint(command!("kubectl zk status {}", name));
    Err(with_step(error, incident::cure(&seen)))
}

/// Writes nothing after a manual run that changed nothing, unless `status` is waiting for a success.
pub(super) async fn record_success(
    context: &Context<'_>,
    flags: &ApplyFlags,
    seen: &Observed,
    has_changed: bool,
) {
    let edit = |record: &mut AppliedRecord| {
        let history = &mut record.history;
        let now = context.cluster.api_time();
        let is_awaited = history.scheduled_file.is_some() && history.last_success < Some(now - DAY)
            || history.unresolved_failure().is_some();
        if has_changed || is_awaited || flags.is_unattended() {
            history.record_success(now);
            if context.ui.wording().notation == Notation::Chart {
                history.chart_format = Some(store::FORMAT);
            }
            if flags.scheduled {
                history.scheduled_file = Some(record.file.clone());
            }
            history
                .disk_sizes
                .extend(seen.ensemble().and_then(grown_disks::size_of));
        }
    };
    let mut edited = seen.applied_record().cloned();
    edited.iter_mut().for_each(edit);
    if edited.as_ref() != seen.applied_record() {
        edit_record(context, &seen.name, edit).await;
    }
}

/// Adds the renewals to `done`. A manual run that has not begun leaves no record, because a refusal
/// changes nothing and its user has read it.
pub(crate) async fn after_failure(
    context: &Context<'_>,
    flags: &ApplyFlags,
    name: &EnsembleName,
    error: &Error,
    has_begun: bool,
    done: &mut Vec<Change>,
) {
    if let Err(other) = Box::pin(renew(context, flags, name, done)).await
        && other.message != error.message
    {
        context
            .ui
            .warning(&text!("no certificate was renewed: {}", other));
    }
    if has_begun || flags.is_unattended() {
        edit_record(context, name, |it| {
            it.history.record_failure(failure(context, flags, error));
            // A later rollback to this release must not find its consent unused.
            if let Some((id, none)) = flags.release.as_ref().zip(flags.consent().used_for(&[])) {
                it.history.record_consent(id, none);
            }
        })
        .await;
    }
}

fn failure(context: &Context<'_>, flags: &ApplyFlags, error: &Error) -> Failure {
    Failure {
        time: context.cluster.api_time(),
        message: context
            .ui
            .word(error)
            .chars()
            .take(MAX_MESSAGE_CHARS)
            .collect(),
        release: flags.release.clone(),
        was_scheduled: flags.scheduled,
        is_resolved: false,
    }
}

/// Does nothing unless a file manages the ensemble.
async fn edit_record(
    context: &Context<'_>,
    name: &EnsembleName,
    edit: impl Fn(&mut AppliedRecord),
) {
    let cluster = context.cluster;
    let written = poll::within(RECORD_TIMEOUT, || async {
        let Some(stored) = cluster
            .get(&name.intent())
            .await?
            .as_ref()
            .and_then(applied_record)
        else {
            return Ok::<_, Error>(Some(()));
        };
        let mut record = stored.clone();
        edit(&mut record);
        let written = write_applied_record(cluster, name, Some(&stored), &record).await?;
        Ok((written == Written::Done).then_some(()))
    });
    if let Err(error) = Box::pin(written).await {
        context
            .ui
            .warning(&text!("the result of this run is not recorded: {}", error));
    }
}

/// Renews the certificates of the ensemble as it is, whatever the file says. Returns whether any
/// were due.
pub(super) async fn renew(
    context: &Context<'_>,
    flags: &ApplyFlags,
    name: &EnsembleName,
    done: &mut Vec<Change>,
) -> Result<bool, Error> {
    let is_free = |it: &Observed| {
        !matches!(
            resolve_observed(&ownership::users_goal(), it),
            Resolution::Refused(_)
        )
    };
    let seen = observe(context, name)
        .await?
        .filter(|it| is_free(it) && it.sealed.is(&true));
    let Some((seen, current)) = seen.as_ref().and_then(|it| Some((it, it.ensemble()?))) else {
        return Ok(false);
    };
    let present = Declaration {
        ensemble: current.clone(),
        users: [].into(),
        client_certificates: [].into(),
        monitoring: None,
    };

    let mut due = Box::pin(certificates::changes(context, Some(seen), &present, None)).await?;
    due.retain(|it| it.action == Action::Renew && !done.contains(it));
    Box::pin(certificates::apply(context, &present, &due, flags.timeout)).await?;
    done.extend_from_slice(&due);
    Ok(!due.is_empty())
}
