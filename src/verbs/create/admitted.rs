//! `--dry-run=server`: says no where Kubernetes would take the objects and never make a pod of them.

use crate::cluster::Fault;
use crate::cluster::observe::preflight::Survey;
use crate::engine::Context;
use crate::error::Error;
use crate::error::Kind;

/// Has the API server judge the first server's pod, and its disk, unless disks are there already. Whoever may not ask is told so.
///
/// # Errors
/// It would refuse one: a quota, a limit, the namespace's security standard, an admission webhook.
pub(crate) async fn admitted(context: &Context<'_>, survey: &Survey) -> Result<(), Error> {
    let Some(set) = survey.objects.stateful_sets.first() else {
        return Ok(());
    };
    told(context, "pods", context.cluster.admit_pod(set).await)?;
    if survey.ground.claims.is_empty() {
        told(context, "disks", context.cluster.admit_disk(set).await)?;
    }
    within_quotas(context, survey).await
}

/// Holds all servers together against the quotas.
///
/// # Errors
/// One of them is too small.
pub(super) async fn within_quotas(context: &Context<'_>, survey: &Survey) -> Result<(), Error> {
    let (sets, new_disks) = (
        &survey.objects.stateful_sets,
        survey.ground.claims.is_empty(),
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
