//! `create --dry-run=server`: detects cases in which Kubernetes would accept the objects but never
//! run their pods, because of admission, the StorageClass, the nodes or a ResourceQuota.

use crate::cluster::Fault;
use crate::cluster::change::admission_dry_run;
use crate::cluster::observe::cluster_inventory::free_volumes;
use crate::cluster::observe::cluster_inventory::storage_classes;
use crate::cluster::observe::placement::all_nodes;
use crate::cluster::observe::preflight::Preflight;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::Storage;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::predicted_pod_and_claim;
use crate::plan::scheduling;
use crate::workflow::admission::new_servers;

/// Submits the first server's pod as a dry run, and its claim unless disks exist. A missing
/// permission is only a warning.
///
/// # Errors
/// A quota, limit range, Pod Security Standard or admission webhook would reject one of them, or a
/// server would have no node or volume.
pub(crate) async fn check_admission(context: &Context<'_>, found: &Preflight) -> Result<(), Error> {
    let Some(set) = found.objects.stateful_sets.first() else {
        return Ok(());
    };
    warn_if_forbidden(
        context,
        "pods",
        admission_dry_run::admit(context.cluster, predicted_pod_and_claim::pod(set)).await,
    )?;
    if found.existing.claims.is_empty() {
        warn_if_forbidden(
            context,
            "disks",
            admission_dry_run::admit(context.cluster, predicted_pod_and_claim::disk(set)).await,
        )?;
    }
    check_quotas(context, found).await?;
    if found.existing.claims.is_empty() {
        check_volumes(context, found).await?;
    }
    check_nodes(context, &found.ensemble).await
}

/// Manually created volumes need only a class name, not a StorageClass object.
async fn check_volumes(context: &Context<'_>, found: &Preflight) -> Result<(), Error> {
    let Storage::Claim { class, .. } = &found.ensemble.storage else {
        return Ok(());
    };
    let (cluster, class) = (context.cluster, class.as_deref());
    let lack = match storage_classes(cluster).await {
        Ok(classes) => scheduling::storage_class_problem(class, &classes),
        Err(fault) => return warn_if_forbidden(context, "StorageClass", Err(fault)),
    };
    let Some(why) = lack else { return Ok(()) };
    match free_volumes(cluster, class).await {
        Ok(free) if found.objects.stateful_sets.len() <= free => {}
        Ok(_) => {
            return Err(Error::new(Kind::Refused, why)
                .hint(command!("kubectl get storageclass").in_cluster()));
        }
        Err(_) => context.ui.warning(&why),
    }
    Ok(())
}

async fn check_nodes(context: &Context<'_>, ensemble: &Ensemble) -> Result<(), Error> {
    match all_nodes(context.cluster)
        .await
        .map(|all| scheduling::node_problem(ensemble, &all))
    {
        Ok(Some(why)) => Err(Error::new(Kind::Refused, why)
            .hint(command!("kubectl describe nodes").in_cluster())
            .hint("a dry run cannot know of nodes that an autoscaler would add")),
        answer => warn_if_forbidden(context, "size and placement", answer.map(drop)),
    }
}

/// Checks the servers' combined requirements against the resource quotas.
pub(super) async fn check_quotas(context: &Context<'_>, found: &Preflight) -> Result<(), Error> {
    let servers = found.ensemble.roles().into_keys().collect();
    new_servers::check(context, &found.ensemble, &servers).await
}

fn warn_if_forbidden(
    context: &Context<'_>,
    what: &str,
    admitted: Result<(), Fault>,
) -> Result<(), Error> {
    match admitted {
        Err(Fault::Forbidden(denied)) if denied.right.is_named() => {
            let right = &denied.right;
            context.ui.warning(&format!(
                "whether Kubernetes would accept the servers' {what} is unknown; this right is \
                 missing: {right}"
            ));
            Ok(())
        }
        admitted => Ok(admitted?),
    }
}
