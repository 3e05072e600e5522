//! Detects a new claim that came with old files, as it can on minikube.

use crate::cluster::server::access::Access;
use crate::engine::Context;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::restore::earlier_uuid::is_first_container;
use crate::zookeeper::admin;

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
                 restarted since, or its AdminServer does not answer"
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
            Err(Error::new(Kind::Cluster, text).hint(context.in_namespace(&again)))
        }
    }
}

/// Only a server that has been in a quorum has a member list with a version in its file name.
async fn has_resumed(context: &Context<'_>, seen: &Observed, id: ServerId) -> Option<bool> {
    let member = seen.members.get(&id)?;
    let pod = member
        .pod
        .as_ref()
        .filter(|_| is_first_container(member, seen) == Some(true))?;
    let dial = context.cluster.dial(&seen.namespace);
    let server = Access::new(&*dial, pod, context.cluster.deadline());
    let key = "initial_configuration";
    let report = admin::command(server.admin().await.ok()?, key, server.deadline())
        .await
        .ok()?;
    let file = report[key]
        .as_str()?
        .lines()
        .find_map(|it| it.strip_prefix("dynamicConfigFile="))?;
    Some(!file.ends_with(".dynamic"))
}
