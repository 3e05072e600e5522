//! Says whose backup is about to be restored. Ensembles of one name can share a folder.

use crate::archive::manifest::Manifest;
use crate::cluster::observe::minimal_pod_observation;
use crate::engine::Context;
use crate::ensemble::EnsembleName;

/// Prints where and when the backup was taken, and warns if it is not of ensemble `name`.
pub(super) async fn print(context: &Context<'_>, name: &EnsembleName, backup: &Manifest) {
    let (ui, namespace) = (context.ui, &context.cluster.namespace);
    let Some(origin) = backup.origin() else {
        return;
    };
    ui.status(&origin);
    if backup.name != name.as_str() || backup.namespace != *namespace {
        ui.warning(&format!(
            "the backup is of another ensemble than {name} in namespace {namespace}"
        ));
    } else if is_of_namesake(context, name, backup).await {
        ui.warning(
            "the backup is of another ensemble with the same name: one in another cluster, or \
             this one before it was recreated",
        );
    }
}

async fn is_of_namesake(context: &Context<'_>, name: &EnsembleName, backup: &Manifest) -> bool {
    // Only a backup with settings has the UID of the intent.
    let (Some(_), Some(then)) = (&backup.ensemble, &backup.uid) else {
        return false;
    };
    matches!(minimal_pod_observation::intent(context.cluster, name).await, Ok((_, Some(now))) if now != *then)
}
