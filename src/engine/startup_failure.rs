//! Explains why an ensemble fails to start, with recovery hints.
//! It fails a wait for a stuck server, and limits the log lines that are shown after a crash.

use std::cell::RefCell;

use crate::cluster::Fault;
use crate::engine::Context;
use crate::engine::ensemble_lookup::missing_permissions_hint;
use crate::engine::incident_hints;
use crate::engine::incident_hints::WaitDiagnosis;
use crate::engine::refusal_hints::create::with_leftover_hints;
use crate::engine::server_log::TailOptions;
use crate::engine::server_log::read_tail;
use crate::ensemble::EnsembleName;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::quorum::Unverified;
use crate::ensemble::observed::trouble::Trouble;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::incident;
use crate::plan::step::Reason;
use crate::text::Text;
use crate::text::text;

/// The number of lines shown from a crashed server's log.
const LOG_LINES: i64 = 8;

/// Describes why the quorum is not verified, including any known trouble of the missing server.
pub(crate) fn wait_reason(seen: &Observed, why: &Unverified) -> String {
    let known = |member: &Member| {
        let looks = matches!(member.probe, Probe::NotServing);
        let trouble = member.trouble(seen).filter(|_| !looks)?;
        Some((member.id, trouble.what))
    };
    let cause = match why {
        Unverified::Missing(id) => seen.members.get(id).and_then(known),
        Unverified::NoLeader => seen.members.values().find_map(known),
        _ => None,
    };
    match (why, cause) {
        (_, None) => why.to_string(),
        (Unverified::Missing(_), Some((_, what))) => format!("{why}: {what}"),
        (_, Some((id, what))) => format!("{why}; server {id}: {what}"),
    }
}

/// Builds the error for servers that cannot start. Prints the log tail of the first one if it
/// crashed.
pub(crate) async fn startup_error(
    context: &Context<'_>,
    seen: &Observed,
    stuck: &[(ServerId, Trouble)],
) -> Error {
    // The advice comes once and last, so that its command can be copied.
    let advice = stuck.iter().find_map(|(_, it)| it.advice.clone());
    let causes = stuck
        .iter()
        .map(|(id, it)| text!("server {id}: {}", it.what))
        .chain(advice);
    let mut error = Error::new(
        Kind::Cluster,
        text!(
            "ensemble {} cannot come up; {}",
            seen.name,
            Text::join(causes, "; ")
        ),
    );
    if let Some((id, _)) = stuck.first()
        && let Some(log) = crash_log(context, seen, *id).await
    {
        context
            .ui
            .status(&format!("the end of the log of server {id}:\n{log}"));
    }
    if !seen.may_be_bootstrapped()
        && seen
            .members
            .values()
            .any(|it| it.disk_owners(seen.now).is_some())
    {
        let status = command!("kubectl zk status {}", seen.name)
            .purpose("if you need that data, see how to keep it");
        let delete = command!("kubectl zk delete {} --delete-data", seen.name).purpose(
            "if it was deleted, the provisioner has reused its directory; destroy it, and \
             then create the ensemble again",
        );
        return error.hint(status).hint(delete);
    }
    // An ensemble without data can simply be created anew.
    if seen.may_be_bootstrapped()
        && let Some(step) = incident::cure(&*incident_hints::examine(context, seen).await)
    {
        return incident_hints::with_step(error, Some(step));
    }
    for fix in stuck
        .iter()
        .filter_map(|(_, trouble)| trouble.fix.clone())
        .take(1)
    {
        error = error.hint(fix);
    }
    with_leftover_hints(&seen.name, seen.may_be_bootstrapped(), error)
}

/// Fails if the quorum depends on a server that will not come back by itself.
pub(crate) async fn fail_if_stuck(
    context: &Context<'_>,
    diagnosis: &RefCell<WaitDiagnosis>,
    seen: &Observed,
    why: &Unverified,
) -> Result<(), Error> {
    let (is_due, reason) = (
        diagnosis.borrow_mut().record(seen),
        Reason::Quorum(why.clone()),
    );
    if is_due && let Some(why) = incident_hints::stuck_server(context, seen, &reason).await {
        let error = Error::new(
            Kind::Cluster,
            text!("ensemble {} cannot come up; {why}", seen.name),
        );
        let step = incident::cure(&*incident_hints::examine(context, seen).await);
        return Err(incident_hints::with_step(error, step));
    }
    Ok(())
}

async fn crash_log(context: &Context<'_>, seen: &Observed, id: ServerId) -> Option<String> {
    let pod = seen.members.get(&id)?.pod.as_ref();
    let pod = pod.filter(|pod| pod.last_end.is_some())?;
    let end = TailOptions {
        lines: LOG_LINES,
        previous: pod.running,
        ..TailOptions::default()
    };
    match read_tail(context, pod, end).await {
        Err(Fault::Forbidden(denied)) => {
            let right = denied.right;
            let text =
                format!("cannot read the log of server {id}; this right is missing: {right}");
            context.ui.warning(&text);
            None
        }
        read => read.ok()?,
    }
}

/// Adds context and hints to a timeout or an interruption.
pub(crate) fn explain_wait_error(
    name: &EnsembleName,
    error: Error,
    last: &str,
    missing: Vec<Permission>,
) -> Error {
    let status = command!("kubectl zk status {}", name);
    let error = match error.kind {
        Kind::Deadline => Error::new(Kind::Deadline, timeout_message(name, last))
            .caused_by(error)
            .hint(status)
            .hint("run the same command again to keep waiting"),
        Kind::Interrupted | Kind::Terminated => error
            .hint("nothing is lost: run the same command again to continue")
            .hint(status),
        _ => error,
    };
    if missing.is_empty() || error.lacks.is_some() {
        error
    } else {
        error.hint(missing_permissions_hint(missing))
    }
}

/// `last` is empty if the timeout expired before the first observation.
fn timeout_message(name: &EnsembleName, last: &str) -> String {
    let late = format!("ensemble {name} has no verified quorum yet");
    if last.is_empty() {
        late
    } else {
        format!("{late}: {last}")
    }
}
