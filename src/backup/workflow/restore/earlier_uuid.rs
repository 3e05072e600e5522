//! Repairs an ensemble whose servers refuse their disks, by giving it the UUID of those disks. It
//! changes no data, and runs as a `create`, which starts the servers again after an interruption.
//! It also words the warning that `repair --quorum` shows before this repair.

use std::time::Duration;

use crate::backup::cluster::in_place_objects::restore_objects;
use crate::backup::cluster::in_place_objects::set_identity_uuid;
use crate::backup::workflow::restore::executor::hand_over_to_create;
use crate::backup::workflow::restore::executor::ignore_stale;
use crate::cluster::change::apply;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::server_creation_and_removal::remove_all;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::lease;
use crate::engine::lease::ChangeLease;
use crate::ensemble::Ensemble;
use crate::ensemble::formatting::servers;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::restore::earlier_uuid::EarlierUuid;
use crate::plan::restore::step::RestoreStep;
use crate::poll;

pub(super) fn consequences(ensemble: &Ensemble, earlier: &EarlierUuid) -> String {
    let access = if ensemble.security.has_client_credentials() {
        "clients need its present certificates and passwords"
    } else {
        "it has neither TLS nor logins, even if the earlier ensemble had them"
    };
    let deleted = if earlier.empty.is_empty() {
        String::new()
    } else {
        let who = servers(earlier.empty.iter().copied());
        format!("the disk of {who} has never served clients, and is deleted unread\n")
    };
    format!(
        "it has no data of its own, takes UUID {}, and restarts with the data of {}\n{access}\n\
         {deleted}IF A RESTORE HAS REPLACED THAT DATA, CLIENTS WILL SEE THE STATE FROM BEFORE IT.",
        earlier.uuid,
        servers(earlier.servers.iter().copied())
    )
}

/// Returns the steps before the servers start again.
pub(super) fn steps(earlier: &EarlierUuid) -> impl Iterator<Item = RestoreStep> {
    let servers = earlier.empty.clone();
    let delete = (!servers.is_empty()).then_some(RestoreStep::DeleteDisks { servers });
    [RestoreStep::StopAll].into_iter().chain(delete)
}

/// Stops the servers and sets the UUID, if the disks are still those that the user confirmed.
pub(super) async fn take(
    context: &Context<'_>,
    ensemble: &Ensemble,
    confirmed: &EarlierUuid,
    lease: &ChangeLease<'_>,
    timeout: Duration,
) -> Result<(), Error> {
    let name = &ensemble.name;
    let work = async {
        let now = require_managed(context, name, "repair").await?;
        let Some(earlier) = EarlierUuid::of(&now).filter(|it| it == confirmed) else {
            let text = format!("nothing was changed: the disks of ensemble {name} have changed");
            return Err(Error::new(Kind::Refused, text));
        };
        lease.mark_begun();
        context.record_step(name, "give the ensemble the UUID of its disks");
        poll::until(timeout, || advance(context, ensemble, &earlier, lease)).await?;
        hand_over_to_create(lease).await
    };
    let status = command!("kubectl zk status {}", name);
    Box::pin(work).await.map_err(|it| it.hint(status))
}

/// Takes one step, and returns `Some` after the last.
async fn advance(
    context: &Context<'_>,
    ensemble: &Ensemble,
    earlier: &EarlierUuid,
    lease: &ChangeLease<'_>,
) -> Result<Option<()>, Error> {
    let cluster = context.cluster;
    let found = restore_objects(cluster, &ensemble.name).await?;
    if !lease.is_held().await {
        return Err(lease::preempted_error(context, &ensemble.name, "repair").await);
    }
    let (state, empty) = (found.restore_state(), found.disks(&earlier.empty));
    let result = if state.identity.as_ref() == Some(&earlier.uuid) {
        return Ok(Some(()));
    } else if state.has_sets || !state.pods.is_empty() {
        remove_all(cluster, &found.sets).await
    } else if !empty.is_empty() {
        remove_all(cluster, &empty).await
    } else {
        // The seal keeps a server with an empty disk from voting.
        apply::seal(cluster, ensemble, ApplyOptions::default()).await?;
        set_identity_uuid(cluster, &found, &earlier.uuid).await
    };
    ignore_stale(result)?;
    Ok(None)
}
