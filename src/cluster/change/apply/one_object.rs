//! Applies one object within the fence of a change, with a limit on retries after a conflict.

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::apply::options::Precondition;
use crate::cluster::change::apply::rollback::roll_back_if_preempted;
use crate::cluster::change::lease_and_fencing::check_optional_fence;
use crate::cluster::fault::Fault;
use crate::ensemble::intent::labels;
use crate::observation::object_facts::qualified_name;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::ResourceExt as _;
use kube::api::PatchParams;

/// No stored object has this version, because it is that of an empty etcd. An apply that names it
/// creates a missing object, and conflicts with an existing one.
const NO_VERSION: &str = "1";

/// How often an object is applied again after a conflict, which each status update can cause.
const CONFLICT_RETRIES: usize = 8;

/// Checks the fence, unless it was just checked. Fails with [`Fault::Conflict`] if the change
/// is no longer announced.
pub(crate) async fn check_fence_before_apply(
    cluster: &Cluster,
    apply_options: ApplyOptions<'_>,
) -> Result<(), Fault> {
    if apply_options.fence_checked {
        Ok(())
    } else {
        check_optional_fence(cluster, apply_options.held).await
    }
}

/// Applies an object within the fence. Returns its new metadata and whether it was created.
pub(crate) async fn apply_one<K: Object>(
    cluster: &Cluster,
    object: &K,
    apply_options: ApplyOptions<'_>,
) -> Result<(ObjectMeta, bool), Fault> {
    let params = PatchParams {
        dry_run: apply_options.dry_run,
        force: apply_options.force,
        ..PatchParams::apply(labels::MANAGER).validation_strict()
    };
    let needs_precondition = !apply_options.dry_run
        && object.meta().resource_version.is_none()
        && (apply_options.held.is_some() || apply_options.precondition != Precondition::Fenced);
    let applied = if needs_precondition {
        Box::pin(apply_with_precondition(
            cluster,
            object,
            &params,
            apply_options,
        ))
        .await
    } else {
        check_fence_before_apply(cluster, apply_options).await?;
        cluster.server_side_apply(object, &params).await
    };
    let (after, created) = applied.map_err(|fault| fault.about(&qualified_name(object)))?;
    if let Some(held) = apply_options.held.filter(|_| created) {
        roll_back_if_preempted(cluster, object, &after, held).await?;
    }
    Ok((after, created))
}

/// Applies an object only to the version that was stored before the fence was checked, so that
/// a delayed request cannot undo what a later change has written.
async fn apply_with_precondition<K: Object>(
    cluster: &Cluster,
    object: &K,
    params: &PatchParams,
    options: ApplyOptions<'_>,
) -> Result<(ObjectMeta, bool), Fault> {
    let mut conflicts = 0;
    loop {
        let pinned = if options.precondition == Precondition::Absent && conflicts == 0 {
            check_fence_before_apply(cluster, options).await?;
            pinned_to(object, None)
        } else {
            let pinned = at_live_version(cluster, object).await?;
            check_optional_fence(cluster, options.held).await?;
            pinned
        };
        match cluster.server_side_apply(&pinned, params).await {
            // Only the fence can tell that the object is still wanted.
            Err(fault)
                if fault.is_stale() && options.held.is_some() && conflicts < CONFLICT_RETRIES =>
            {
                conflicts += 1;
            }
            result => return result,
        }
    }
}

/// Returns the object with the preconditions that only the currently stored version meets.
pub(super) async fn at_live_version<K: Object>(cluster: &Cluster, object: &K) -> Result<K, Fault> {
    let live = cluster.get::<K>(&object.name_any()).await?;
    Ok(pinned_to(object, live.map(|it| it.meta().clone())))
}

/// Returns the object with the precondition that `live` is stored, or nothing if it is `None`.
pub(super) fn pinned_to<K: Object>(object: &K, live: Option<ObjectMeta>) -> K {
    let (mut pinned, live) = (object.clone(), live.unwrap_or_default());
    pinned.meta_mut().uid = live.uid;
    pinned.meta_mut().resource_version = live
        .resource_version
        .or_else(|| Some(NO_VERSION.to_owned()));
    pinned
}
