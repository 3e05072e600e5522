//! Safety checks of `create` for a first disk that holds a restored backup.

use crate::cluster::change::disk_annotations;
use crate::cluster::observe::preflight::Preflight;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::diff::Naming;
use crate::ensemble::observed::Intent;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::text::text;
use crate::workflow::create::options::CreateOptions;

/// Fails if the restored disk is missing. Otherwise an empty ensemble would be bootstrapped and
/// mistaken for the backup.
pub(super) fn require_restored_disk(
    found: &Preflight,
    options: &CreateOptions,
) -> Result<(), Error> {
    let mut disks = found.existing.claims.values();
    if options.restored.is_none() || disks.any(|disk| disk.founded == options.restored) {
        return Ok(());
    }
    if options.must_exist {
        return Err(replaced_error_with_hint(&found.ensemble.name));
    }
    Err(replaced_error().hint("run the same command again"))
}

/// Checks the UUID of an ensemble that another command finished, which may be a new one of the same
/// name.
pub(super) async fn require_restored_uuid(
    context: &Context<'_>,
    name: &EnsembleName,
    options: &CreateOptions,
) -> Result<(), Error> {
    match &options.restored {
        Some(uuid) if *uuid != disk_annotations::uuid(context.cluster, name).await? => {
            Err(replaced_error_with_hint(name))
        }
        _ => Ok(()),
    }
}

fn replaced_error_with_hint(name: &EnsembleName) -> Error {
    replaced_error().hint(command!("kubectl zk status {}", name))
}

fn replaced_error() -> Error {
    let text = "someone deleted or replaced the data that the servers were to start with";
    Error::new(Kind::Refused, text)
}

/// Refuses flags that would drop the backup's settings, which are recorded on the disk. Flags
/// describe a whole ensemble, not a patch.
pub(super) fn require_restored_settings(
    found: &Preflight,
    options: &CreateOptions,
    remembered: &Intent,
) -> Result<(), Error> {
    let (existing, name) = (&found.existing, &found.ensemble.name);
    let is_waiting = existing.intent == Intent::Absent
        && existing.identity.is_none()
        && existing.claims.values().any(|disk| disk.restored);
    let differences = match remembered {
        Intent::Known(kept) if is_waiting => kept.changes(&found.ensemble, Naming::User),
        _ => Vec::new(),
    };
    if differences.is_empty() || options.restored.is_some() || options.discard_data {
        return Ok(());
    }
    let listed: Vec<String> = differences.iter().map(ToString::to_string).collect();
    let text = format!(
        "cannot create ensemble {name}: its backup was restored with other settings: {}",
        listed.join("; ")
    );
    let create = command!("kubectl zk create {}", name);
    Err(Error::new(Kind::Refused, text)
        .hint(text!("to keep them: {}", create))
        .hint("to change only what your flags say, add --from and the same backup"))
}
