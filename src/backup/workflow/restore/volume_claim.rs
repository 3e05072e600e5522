//! Creates the claim that a backup is restored to, or takes over the claim of an interrupted run.

use crate::backup::workflow::restore::helper_pod::DiskHelper;
use crate::backup::workflow::restore::helper_pod::with_rerun_hint;
use crate::cluster::change::delete;
use crate::cluster::change::delete::owned_objects;
use crate::cluster::change::lease_and_fencing;
use crate::cluster::change::restore_disk::RestoreClaimState;
use crate::cluster::change::restore_disk::helper_pod;
use crate::cluster::change::restore_disk::prepare_disk;
use crate::cluster::change::restore_disk::preview_disk;
use crate::cluster::change::restore_disk::release_deleted_claim;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::restore_pods_and_claims;
use crate::poll;
use crate::text::text;

/// Creates or takes over the first claim and returns its name. Fails if any other object has the
/// ensemble's name. A dry run fails in the same cases, and changes nothing.
pub(super) async fn prepare_claim(
    helper: &DiskHelper<'_>,
    uuid: &str,
    has_identity: bool,
    is_dry_run: bool,
) -> Result<String, Error> {
    let (context, name) = (helper.context, &helper.ensemble.name);
    let Some(claim) = restore_pods_and_claims::claim(helper.ensemble, uuid) else {
        let why = "its data was not on disks, but in its pods";
        return Err(refused(name, why).hint("give it disks: --storage SIZE"));
    };
    let disk = claim.metadata.name.clone().unwrap_or_default();
    require_name_free(context, name, &disk, has_identity).await?;
    let prepare = || async {
        if is_dry_run {
            return Ok(Some(preview_disk(context.cluster, &claim).await?));
        }
        let prepared = prepare_disk(context.cluster, &claim).await?;
        if prepared == RestoreClaimState::Changing {
            release_deleted_claim(context.cluster, name).await?;
        }
        Ok::<_, Error>(Some(prepared).filter(|it| *it != RestoreClaimState::Changing))
    };
    let prepared = poll::until(helper.time_left(), prepare)
        .await
        .map_err(with_rerun_hint)?;
    let delete = command!("kubectl zk delete {} --delete-data", name);
    match prepared {
        RestoreClaimState::Acquired | RestoreClaimState::Changing => {
            // A concurrent `create` either sees the disk or is detected here.
            require_name_free(context, name, &disk, has_identity).await?;
            Ok(disk)
        }
        RestoreClaimState::Filled => {
            let create = command!("kubectl zk create {}", name);
            Err(refused(name, &format!("its disk {disk} has data already"))
                .hint(text!("create the ensemble from it: {}", create))
                .hint("or choose another name")
                .hint(text!("or, if nobody needs that data any more: {}", delete)))
        }
        RestoreClaimState::Mismatched => {
            let why = format!("its disk {disk} was begun with another size or StorageClass");
            let mut error = refused(name, &why);
            // The pod may belong to a restore that is still running, so deleting it is left to the user.
            if helper_pod(context.cluster, name).await?.is_some() {
                let pod = command!("kubectl delete pod {}", name.restore_pod());
                error = error.hint(text!(
                    "if no other restore is running, first delete the pod that uses the disk: {}",
                    pod
                ));
            }
            Err(error.hint(text!(
                "delete it, and run the same command again: {}",
                delete
            )))
        }
        RestoreClaimState::Unknown => {
            let why = format!("PersistentVolumeClaim {disk} exists, and is not known to be empty");
            Err(refused(name, &why).hint("choose another name"))
        }
    }
}

/// Fails if the ensemble has any object other than `disk` and, if the restore reuses an identity,
/// its Secrets.
pub(super) async fn require_name_free(
    context: &Context<'_>,
    name: &EnsembleName,
    disk: &str,
    has_identity: bool,
) -> Result<(), Error> {
    let objects = owned_objects(context.cluster, name).await?;
    let mut others = objects.iter().filter(|it| it.name != disk);
    let Some(other) = others.find(|it| !has_identity || it.kind != delete::Kind::Identity) else {
        return Ok(());
    };
    let why = format!("{other} exists, and no existing data is replaced");
    let delete = command!("kubectl zk delete {} --delete-data", name);
    let change = lease_and_fencing::announced(context.cluster, name)
        .await
        .ok()
        .flatten();
    if let Some(finish) = change.and_then(|it| it.aim.suggestion(name)) {
        return Err(refused(name, &why)
            .hint(text!(
                "a change of it is not finished; to finish that: {}",
                finish
            ))
            .hint("or choose another name"));
    }
    let mut error = refused(name, &why).hint("choose another name");
    let has_intent = objects
        .iter()
        .any(|it| it.kind == delete::Kind::ConfigMap && it.name == name.intent());
    if has_intent {
        let restore = command!("kubectl zk restore {} --from FILE", name)
            .purpose("or overwrite all its data with a backup");
        error = error.hint(restore);
    }
    Err(error.hint(text!("or, if nobody needs its data any more: {}", delete)))
}

fn refused(name: &EnsembleName, why: &str) -> Error {
    let text = format!("cannot restore ensemble {name}: {why}");
    Error::new(Kind::Refused, text)
}
