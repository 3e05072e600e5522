//! Checks, before a backup schedule is written, that its jobs' claim and Secret exist, and
//! that no unrelated object has one of its names.

use serde_json::json;

use crate::cluster::change::backup_schedule::ScheduleObject;
use crate::cluster::change::backup_schedule::existing_schedule_objects;
use crate::cluster::change::backup_schedule::missing_schedule_dependency;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::error::Setback;
use crate::manifest::scheduled_backup_objects::Schedule;
use crate::manifest::scheduled_backup_objects::Store;
use crate::manifest::scheduled_backup_record::ACCOUNT_ANNOTATIONS;
use crate::text::text;

/// Fails if the claim or the Secret of the jobs is missing, and warns if the claim is a server's.
pub(crate) async fn require_dependencies(
    context: &Context<'_>,
    schedule: &Schedule<'_>,
) -> Result<(), Error> {
    if let Some(missing) = missing_schedule_dependency(context.cluster, schedule).await {
        let text = format!("{missing} not found in namespace {:?}", schedule.namespace);
        return Err(Error::new(Kind::NotFound, text)
            .caused_by(Setback::MissingDependency)
            .hint(creation_command(schedule)));
    }
    if let Store::Claim(claim) = schedule.store
        && let Some(id) = claim.rsplit('-').nth(1).and_then(|it| it.parse().ok())
        && schedule.ensemble.claim(id) == *claim
    {
        context.ui.warning(&format!(
            "{claim} is the disk of server {id}: the backups can fill it, and are lost with it; \
             give them a claim of their own"
        ));
    }
    Ok(())
}

fn creation_command(schedule: &Schedule<'_>) -> Suggestion {
    match schedule.store {
        Store::Bucket(_) => {
            let secret = schedule.secret.unwrap_or_default();
            command!("kubectl create secret generic {}", secret)
                .flag("--from-env-file", ["s3.env"])
                .purpose(
                    "write AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION to s3.env as \
                     KEY=VALUE lines, and create it",
                )
        }
        Store::Claim(name) => {
            let claim = json!({
                "apiVersion": "v1",
                "kind": "PersistentVolumeClaim",
                "metadata": {"name": name},
                "spec": {
                    "accessModes": ["ReadWriteOnce"],
                    "resources": {"requests": {"storage": "10Gi"}},
                },
            });
            command!("kubectl create -f claim.json").purpose(format!(
                "write {claim} to claim.json, with room for all kept backups, and create it"
            ))
        }
    }
}

/// Returns the schedule's existing objects. Fails if an unrelated object has one of their names.
pub(crate) async fn schedule_objects(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Vec<ScheduleObject>, Error> {
    let objects = existing_schedule_objects(context.cluster, name).await?;
    let Some(other) = objects.iter().find(|it| !it.is_ours) else {
        return Ok(objects);
    };
    let text = format!(
        "nothing was changed: {other} exists, and belongs to no schedule of ensemble {name}"
    );
    let error = Error::new(Kind::Refused, text);
    if other.account_annotations().is_none() {
        return Err(error);
    }
    let delete = command!("kubectl delete serviceaccount {}", name.backup_job()).purpose(text!(
        "if it is meant for these backups, copy its annotations to {}, and \
 then delete it",
        ACCOUNT_ANNOTATIONS
    ));
    Err(error.hint(delete))
}
