//! `create --discard-data`: deletes the retained data of a deleted ensemble.
//! It asks for confirmation, and has the timeout for deleting the disks.

use std::time::Duration;

use crate::cluster::change::delete;
use crate::cluster::change::delete::OwnedObject;
use crate::cluster::change::delete::owned_objects;
use crate::cluster::change::delete::remaining_pods;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Intent;
use crate::ensemble::preexisting_objects::Existing;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::poll;
use crate::text::text;

/// The timeout for deleting the disks.
const DELETE_TIMEOUT: Duration = Duration::from_secs(60);

/// Deletes the remains of a deleted ensemble after confirmation. Returns true if any were deleted.
///
/// # Errors
/// The ensemble still exists, the user does not confirm, a request fails, or the disks are not
/// deleted in time.
pub(crate) async fn discard(
    context: &Context<'_>,
    name: &EnsembleName,
    existing: &Existing,
    dry_run: DryRun,
) -> Result<bool, Error> {
    if existing.claims.is_empty() && existing.identity.is_none() && !existing.sealed
        || dry_run != DryRun::None
        || !existing.strangers.is_empty()
    {
        return Ok(false);
    }
    if !matches!(existing.intent, Intent::Absent) {
        let create = command!("kubectl zk create {}", name);
        let delete = command!("kubectl zk delete {} --delete-data", name);
        return Err(Error::new(
            Kind::Refused,
            format!(
                "ensemble {name} exists: --discard-data only throws away the data of a deleted one"
            ),
        )
        .hint(text!("to continue with it and its data: {}", create))
        .hint(text!("or delete all data, permanently: {}", delete)));
    }
    let objects = unused_objects(context, name).await?;
    let names: Vec<String> = objects.iter().map(ToString::to_string).collect();
    let question = format!(
        "Permanently delete the data of ensemble {name} ({}) in namespace {}, context {}?",
        names.join(", "),
        context.cluster.namespace,
        context.cluster.context
    );
    context.confirm(&question, "changed")?;
    // Another command may have reused the data while the prompt was open.
    unused_objects(context, name).await?;
    for object in &objects {
        delete::remove(context.cluster, object, false).await?;
    }
    let gone = poll::until(DELETE_TIMEOUT, || async {
        // Compare UIDs, because another `create` may have created new objects meanwhile.
        let is_old = |it: &OwnedObject| objects.iter().any(|old| old.uid == it.uid);
        let left = owned_objects(context.cluster, name).await?;
        Ok::<_, Error>((!left.iter().any(is_old)).then_some(true))
    });
    gone.await.map_err(|error| explain_timeout(name, error))
}

/// A finalizer keeps a disk as long as any pod uses it.
fn explain_timeout(name: &EnsembleName, error: Error) -> Error {
    if error.kind != Kind::Deadline {
        return error;
    }
    let text = format!("the old data of ensemble {name} is being deleted, and is not gone yet");
    let describe = command!("kubectl describe pvc -l {}={}", labels::INSTANCE, name);
    Error::new(Kind::Deadline, text)
        .caused_by(error)
        .hint(text!("see what still uses it: {}", describe))
        .hint("then run the same command again")
}

/// Returns the ensemble's remaining objects. Fails if they are in use.
async fn unused_objects(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Vec<OwnedObject>, Error> {
    let objects = owned_objects(context.cluster, name).await?;
    let lives = |object: &OwnedObject| {
        object.kind == delete::Kind::StatefulSet || object.name == name.intent()
    };
    if objects.iter().any(lives) || !remaining_pods(context.cluster, name).await?.is_empty() {
        let create = command!("kubectl zk create {}", name);
        let delete = command!("kubectl zk delete {}", name);
        let text = format!("ensemble {name} exists: its data is in use");
        return Err(Error::new(Kind::Refused, text)
            .hint(text!("to continue with it and its data: {}", create))
            .hint(text!("or to delete it and keep its disks: {}", delete)));
    }
    Ok(objects)
}
