//! `--dry-run=server`: says no where Kubernetes would take the objects and never make a pod of them.

use crate::cluster::Fault;
use crate::cluster::observe::preflight::Preflight;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::Storage;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::create::room;

/// Has the API server judge the first server's pod, and its disk, unless disks are there already. Whoever may not ask is told so.
///
/// # Errors
/// It would refuse one: a quota, a limit, the namespace's security standard, an admission webhook. There is no node or no volume
/// for a server.
pub(crate) async fn admitted(context: &Context<'_>, found: &Preflight) -> Result<(), Error> {
    let Some(set) = found.objects.stateful_sets.first() else {
        return Ok(());
    };
    told(context, "pods", context.cluster.admit_pod(set).await)?;
    if found.existing.claims.is_empty() {
        told(context, "disks", context.cluster.admit_disk(set).await)?;
    }
    within_quotas(context, found).await?;
    if found.existing.claims.is_empty() {
        has_volumes(context, &found.ensemble).await?;
    }
    has_nodes(context, &found.ensemble).await
}

/// Volumes that somebody made by hand need no StorageClass, only its name.
async fn has_volumes(context: &Context<'_>, ensemble: &Ensemble) -> Result<(), Error> {
    let Storage::Claim { class, .. } = &ensemble.storage else {
        return Ok(());
    };
    let (cluster, class) = (context.cluster, class.as_deref());
    let lack = match cluster.storage_classes().await {
        Ok(classes) => room::lack_of_class(class, &classes),
        Err(fault) => return told(context, "StorageClass", Err(fault)),
    };
    let Some(why) = lack else { return Ok(()) };
    match cluster.free_volumes(class).await {
        Ok(free) if ensemble.roles().len() <= free => {}
        Ok(_) => return Err(Error::new(Kind::Refused, why).hint("kubectl get storageclass")),
        Err(_) => context.ui.warning(&why),
    }
    Ok(())
}

async fn has_nodes(context: &Context<'_>, ensemble: &Ensemble) -> Result<(), Error> {
    match context
        .cluster
        .nodes()
        .await
        .map(|all| room::lack_of_nodes(ensemble, &all))
    {
        Ok(Some(why)) => Err(Error::new(Kind::Refused, why)
            .hint("kubectl describe nodes")
            .hint("a dry run cannot know of nodes that an autoscaler would add")),
        answer => told(context, "size and placement", answer.map(drop)),
    }
}

/// Holds all servers together against the quotas.
///
/// # Errors
/// One of them is too small.
pub(super) async fn within_quotas(context: &Context<'_>, found: &Preflight) -> Result<(), Error> {
    let (sets, new_disks) = (
        &found.objects.stateful_sets,
        found.existing.claims.is_empty(),
    );
    let hint = context.in_namespace("kubectl describe resourcequota");
    match context.cluster.lack_of_quota(sets, new_disks).await {
        Some(why) => Err(Error::new(Kind::Refused, why).hint(hint)),
        None => Ok(()),
    }
}

fn told(context: &Context<'_>, what: &str, admitted: Result<(), Fault>) -> Result<(), Error> {
    match admitted {
        Err(Fault::Forbidden(denied)) if denied.right.is_named() => {
            let right = &denied.right;
            context.ui.warning(&format!(
                "whether Kubernetes would accept the servers' {what} is unknown; this right is missing: {right}"
            ));
            Ok(())
        }
        Err(fault) if !fault.is_already_exists() => Err(fault.into()),
        _ => Ok(()),
    }
}
