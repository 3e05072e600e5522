//! Gives the hints that recover an ensemble which has lost its intent and its servers, from what is
//! left of it, such as retained disks and volumes.

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;

use crate::cluster::change::restore_disk::has_helper_pod;
use crate::cluster::observe::persistent_volumes::is_namespace_missing;
use crate::cluster::observe::persistent_volumes::server_volumes;
use crate::cluster::observe::preflight::known_identity;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::suggestion::command;
use crate::manifest::identity_secret;
use crate::manifest::network_policy::restricts_clients;
use crate::plan::incident::released_volumes::Remains;
use crate::plan::incident::volume_commands;
use crate::text::Text;
use crate::text::text;

pub(super) async fn of(context: &Context<'_>, name: &EnsembleName) -> Option<Vec<Text>> {
    let cluster = context.cluster;
    let claims = cluster.list_own::<PersistentVolumeClaim>(name).await.ok()?;
    let (terminating, lasting): (Vec<_>, Vec<_>) = claims
        .iter()
        .partition(|it| it.metadata.deletion_timestamp.is_some());
    let has = |mark| {
        lasting.iter().any(|it| {
            it.metadata
                .annotations
                .as_ref()
                .is_some_and(|all| all.contains_key(mark))
        })
    };
    let mut commands = release_commands(context, name, &terminating).await;
    let rights = if commands.is_empty() {
        ""
    } else {
        " (if you may not patch volumes, ask the cluster's administrator to run this)"
    };
    let create = command!("kubectl zk create {}", name);
    let text = if has(labels::FOUNDED) {
        commands.push(create.into());
        "its disks were kept; to reuse them"
    } else if let Some(hints) = retained_volume_hints(context, name).await {
        return Some(hints);
    } else if has(labels::RESTORING) || !is_deployed(context, name).await? {
        // It is being restored, or was deleted on purpose.
        return None;
    } else if lasting.is_empty() {
        commands.insert(0, command!("kubectl zk backup verify FILE").into());
        commands.push(command!("kubectl zk delete {} --delete-data", name).into());
        commands.push(create.args(["--from", "FILE"]).into());
        "its claims were deleted; unless the cluster's administrator finds their volumes, start again \
         from a backup; only an encrypted one restores the CAs and passwords that this deletes"
    } else {
        let identity = cluster.get::<Secret>(&name.identity()).await.ok().flatten();
        let policies = cluster.list_own::<NetworkPolicy>(name).await.ok();
        let may_be_secured = policies
            .is_none_or(|all| all.iter().any(|it| restricts_clients(it, name)))
            || identity
                .as_ref()
                .is_none_or(|it| !identity_secret::registered(it).is_empty());
        let size = identity.and_then(|it| known_identity(&it).founders.pop_last());
        commands.push(
            create
                .flag("--replicas", size)
                .arg_if(may_be_secured, "FLAGS")
                .into(),
        );
        "its creation was not finished, and its settings are lost; add its flags, such as those for \
         TLS, logins and admitted clients, to this command"
    };
    Some(vec![text!(
        "{text}{rights}: {}",
        Text::join(commands, " && ")
    )])
}

/// Whether objects are left that `delete` would have removed.
async fn is_deployed(context: &Context<'_>, name: &EnsembleName) -> Option<bool> {
    let budgets = context.cluster.list_own::<PodDisruptionBudget>(name);
    let services = context.cluster.list_own::<Service>(name);
    let (budgets, services) = futures::try_join!(budgets, services).ok()?;
    Some(!budgets.is_empty() || !services.is_empty())
}

/// Returns the commands that let go of a claim which the pod of a restore holds, and keep its volume.
async fn release_commands(
    context: &Context<'_>,
    name: &EnsembleName,
    claims: &[&PersistentVolumeClaim],
) -> Vec<Text> {
    let volumes: Vec<&str> = claims
        .iter()
        .filter_map(|it| it.spec.as_ref()?.volume_name.as_deref())
        .collect();
    if volumes.is_empty() || !has_helper_pod(context.cluster, name).await {
        return Vec::new();
    }
    let delete = command!("kubectl delete pod {}", name.restore_pod());
    vec![
        volume_commands::retain_named(volumes.into_iter()),
        delete.into(),
    ]
}

/// Returns the next step towards an ensemble of which only volumes are left, if they can be listed.
pub(crate) async fn retained_volume_hints(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Option<Vec<Text>> {
    let (cluster, namespace) = (context.cluster, &context.cluster.namespace);
    let volumes = server_volumes(cluster, namespace, name).await.ok()?;
    let remains = Remains::of(&volumes)?;
    Some(
        remains
            .next_step(name, namespace, is_namespace_missing(cluster).await)
            .hints(),
    )
}
