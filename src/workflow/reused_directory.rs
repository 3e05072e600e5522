//! Detects a new claim that came with old files, as it can on minikube.

use crate::cluster::observe::logs::search_log;
use crate::engine::Context;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::restore::earlier_uuid::is_first_container;

/// Fails if a server has started with data on the claim that it has just been given.
pub(crate) async fn require_empty_start(
    context: &Context<'_>,
    seen: &Observed,
    id: ServerId,
) -> Result<(), Error> {
    match has_resumed(context, seen, id).await {
        Some(false) => Ok(()),
        None => {
            context.ui.warning(&format!(
                "it is unknown whether the new disk of server {id} was empty: the server has \
                 restarted since, or logs less than info, or its log cannot be read \
                 (get pods/log)"
            ));
            Ok(())
        }
        Some(true) => {
            let again = command!("kubectl zk replace {} --id {}", seen.name, id).purpose(
                "a provisioner that can delete the new volume empties it at the next attempt",
            );
            let text = format!(
                "server {id} is in sync, but started with its earlier data: the provisioner gave \
                 its new claim the directory of the old one"
            );
            Err(Error::new(Kind::Cluster, text).hint(again))
        }
    }
}

/// A server's first action is to load its disk.
async fn has_resumed(context: &Context<'_>, seen: &Observed, id: ServerId) -> Option<bool> {
    let member = seen.members.get(&id)?;
    let pod = member
        .pod
        .as_ref()
        .filter(|_| is_first_container(member, seen) == Some(true))?;
    let loads = search_log(context.cluster, pod, None, |_, line| {
        let is_empty = line.contains("Unexpected empty data tree");
        (is_empty || line.contains("Reading snapshot ")).then_some(!is_empty)
    });
    loads.await?.first().copied()
}
