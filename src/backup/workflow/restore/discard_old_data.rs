//! `restore --discard`: deletes the pre-restore data from the first disk. Must not touch data that
//! a server uses.
//! It asks for confirmation, and refuses while the old data may be the last good copy.
//!
//! If the repair of differing trees needs the space meanwhile, the user must copy `/data/before`
//! from server 1 and delete it with `kubectl exec`.

use crate::archive::data_doubts::DataDoubts;
use crate::backup::workflow::restore::step_report::StepReport;
use crate::cluster::Fault;
use crate::cluster::server::disk_usage_and_cleanup::delete_old_data;
use crate::cluster::server::disk_usage_and_cleanup::old_data_size;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_managed;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Pod;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::plan::restore::step::RestoreStep;
use crate::text::text;
use crate::ui::format::units::size;

/// Deletes the old data after confirmation. Fails unless server 1 is serving the new data.
pub(crate) async fn run(
    context: &Context<'_>,
    name: &EnsembleName,
    report: &StepReport,
) -> Result<Exit, Error> {
    let seen = require_managed(context, name, "discard the old data of").await?;
    let (cluster, pod) = (context.cluster, serving_first_pod(&seen)?);
    Box::pin(require_no_doubts(context, &seen)).await?;
    let bytes = old_data_size(cluster, pod).await.map_err(exec_error)?;
    if bytes == 0 {
        context.ui.status(&format!(
            "ensemble/{name} keeps no data from before a restore"
        ));
        return Ok(Exit::Success);
    }
    let step = RestoreStep::DeleteOldData { bytes };
    if report.is_dry_run() {
        report.record([step]);
        return Ok(Exit::Success);
    }
    let (data, namespace) = (size(bytes), &seen.namespace);
    let question = format!(
        "Delete the {data} that ensemble {name} in namespace {namespace}, context {}, keeps from before its last restore?",
        cluster.context
    );
    context.confirm(&question, "deleted")?;
    context.record_step(name, &step);
    // A restore during the prompt would have set different data aside.
    let now = require_managed(context, name, "discard the old data of").await?;
    if serving_first_pod(&now)?.uid != pod.uid || 0 < delete_old_data(cluster, pod).await? {
        let error = Error::new(Kind::Cluster, "the old data is still there");
        return Err(error.hint("run the same command again"));
    }
    context
        .ui
        .status(&format!("ensemble/{name}: {data} of old data deleted"));
    report.record([step]);
    Ok(Exit::Success)
}

/// Refuses while the old data may be the last good copy.
async fn require_no_doubts(context: &Context<'_>, seen: &Observed) -> Result<(), Error> {
    let doubts = DataDoubts::of(context, seen.clone()).await;
    doubts.warn_if_unknown(context.ui);
    let Some(finding) = doubts.findings.into_iter().next() else {
        return Ok(());
    };
    let (name, why) = (&seen.name, finding.what);
    let text = text!("cannot discard the old data of ensemble {name}: {}", why);
    let status = || command!("kubectl zk status {}", name).into();
    Err(Error::new(Kind::Refused, text).hint(finding.fix.unwrap_or_else(status)))
}

/// Returns the pod of server 1. Fails until the new data is known to be served.
fn serving_first_pod(seen: &Observed) -> Result<&Pod, Error> {
    let serves = seen
        .members
        .get(&ServerId::any(1))
        .filter(|it| it.answer().is_some());
    let why = match serves.and_then(|it| it.pod.as_ref()) {
        Some(pod) if seen.change.is_none() => return Ok(pod),
        Some(_) => "a change is not finished",
        None => "server 1 does not serve",
    };
    let text = format!(
        "cannot discard the old data of ensemble {}: {why}",
        seen.name
    );
    let status = command!("kubectl zk status {}", seen.name);
    Err(Error::new(Kind::Refused, text).hint(status))
}

/// Omits the `rbac` hint, because none of its Roles grants `pods/exec`.
fn exec_error(fault: Fault) -> Error {
    if !fault.is_forbidden() {
        return fault.into();
    }
    Error::new(
        Kind::Cluster,
        "nothing was deleted; this right is missing: get and create pods/exec",
    )
}
