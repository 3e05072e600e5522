//! Keeps `create` from founding an empty ensemble unnoticed beside the volumes of an earlier one.
//! It has the warning about Released volumes, and the question whether to create an empty ensemble.

use crate::cluster::fault::Fault;
use crate::cluster::observe::persistent_volumes::server_volumes;
use crate::engine::Context;
use crate::engine::pod_references::skipped;
use crate::ensemble::Ensemble;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::plan::incident::released_volumes::Remains;
use crate::text::text;

/// Asks before it creates an empty ensemble, also if `delete --delete-data` has left the volumes.
pub(super) async fn check(
    context: &Context<'_>,
    ensemble: &Ensemble,
    dry_run: DryRun,
) -> Result<(), Error> {
    let (name, namespace) = (&ensemble.name, &context.cluster.namespace);
    let volumes = match server_volumes(context.cluster, namespace, name).await {
        Err(fault) if cannot_list_volumes(&fault) => {
            context.ui.warning(&skipped("retained volumes", &fault));
            return Ok(());
        }
        listed => listed?,
    };
    let Some(remains) = Remains::of(&volumes) else {
        return Ok(());
    };
    let step = remains.next_step(name, namespace, false);
    let error = if remains.are_reserved() {
        if remains.suit(ensemble) {
            return Ok(());
        }
        let why = "with this many servers or disks of this size, it would start empty";
        Error::new(
            Kind::Refused,
            format!("cannot create ensemble {name}: {why}"),
        )
    } else {
        context.ui.warning(&text!(
            "{}; the new ensemble will not have that data",
            step.cause
        ));
        if dry_run != DryRun::None {
            return Ok(());
        }
        match context.confirm("Create an empty ensemble?", "created") {
            Ok(()) => return Ok(()),
            Err(error) => error,
        }
    };
    Err(step.hints().into_iter().fold(error, Error::hint))
}

/// Whether the API server does not show volumes to the user, or has too many to list in time.
fn cannot_list_volumes(fault: &Fault) -> bool {
    fault.is_forbidden() || fault.is_not_found() || matches!(fault, Fault::Deadline { .. })
}
