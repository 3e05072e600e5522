//! Creates an ensemble's objects by server-side apply in dependency order, and its create-once
//! objects by POST.

pub(crate) mod one_object;
pub(crate) mod options;
mod rollback;

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::Service;
use kube::ResourceExt as _;
use kube::api::PostParams;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::change::apply::one_object::apply_one;
use crate::cluster::change::apply::one_object::pinned_to;
use crate::cluster::change::apply::options::AppliedObject;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::apply::options::ApplyResult;
use crate::cluster::change::concurrent_writes::write_all;
use crate::cluster::change::external_edit_reversal::adopt_from_kubectl;
use crate::cluster::change::external_edit_reversal::remove_revert_manager;
use crate::cluster::change::external_edit_reversal::revert_drift;
use crate::cluster::change::service_ip_config_map::ServiceAddresses;
use crate::cluster::change::service_ip_config_map::create_at_former_address;
use crate::cluster::change::service_ip_config_map::former_addresses;
use crate::cluster::change::service_ip_config_map::write_addresses;
use crate::cluster::fault::Fault;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::labels;
use crate::manifest::Objects;
use crate::manifest::config_maps;
use crate::observation::object_facts;
use crate::observation::object_facts::Versions;
use crate::observation::object_facts::qualified_name;

/// Creates the intent, which reserves the ensemble's name. The second of two concurrent
/// commands gets [`Fault::AlreadyExists`].
pub(crate) async fn create_intent(
    cluster: &Cluster,
    intent: &ConfigMap,
    apply_options: ApplyOptions<'_>,
) -> Result<AppliedObject, Fault> {
    post(cluster, intent, apply_options).await
}

/// Creates the identity Secret unless it exists.
pub(crate) async fn create_identity(
    cluster: &Cluster,
    secret: &Secret,
    apply_options: ApplyOptions<'_>,
) -> Result<AppliedObject, Fault> {
    match post(cluster, secret, apply_options).await {
        Err(fault) if fault.is_already_exists() => Ok(AppliedObject {
            object: qualified_name(secret),
            change: ApplyResult::Unchanged,
        }),
        result => result,
    }
}

/// Creates the seal unless it exists.
pub(crate) async fn seal(
    cluster: &Cluster,
    ensemble: &Ensemble,
    apply_options: ApplyOptions<'_>,
) -> Result<AppliedObject, Fault> {
    let seal = config_maps::seal(ensemble);
    match post(cluster, &seal, apply_options).await {
        Err(fault) if fault.is_already_exists() => Ok(AppliedObject {
            object: qualified_name(&seal),
            change: ApplyResult::Unchanged,
        }),
        result => result,
    }
}

/// Applies all objects except the intent and the StatefulSets. They come first because a
/// container sees only the Services and ConfigMaps that exist when it is created. Stops at the
/// first error, without rollback.
pub(crate) async fn apply(
    cluster: &Cluster,
    ensemble: &Ensemble,
    objects: &Objects,
    before: &Versions,
    apply_options: ApplyOptions<'_>,
) -> Result<Vec<AppliedObject>, Fault> {
    // Destructured without `..`, so that a new kind of object must be handled here.
    let Objects {
        intent: _,
        budget: _,
        network_policy,
        services,
        config,
        stateful_sets: _,
    } = objects;
    let former = if before.is_empty() {
        ServiceAddresses::new()
    } else {
        former_addresses(cluster, ensemble).await?
    };
    let mut made = Vec::new();
    if let Some(budget) = objects.wanted_budget() {
        made.push(apply_and_report(cluster, budget, before, apply_options).await?);
    }
    if let Some(policy) = network_policy {
        made.push(apply_and_report(cluster, policy, before, apply_options).await?);
    }
    let apply = async |it: &Service| apply_and_report(cluster, it, before, apply_options).await;
    made.extend(write_all(services, |it| create_at_former_address(it, &former, apply)).await?);
    made.push(apply_and_report(cluster, config, before, apply_options).await?);
    let addresses = write_addresses(cluster, ensemble, apply_options).await?;
    // A dry run stores no Services, so there are no addresses to read.
    let foretold = apply_options.dry_run.then(|| AppliedObject {
        object: format!("configmap/{}", ensemble.name.addresses()),
        change: ApplyResult::Created,
    });
    made.extend(addresses.or(foretold));
    Ok(made)
}

/// Applies the StatefulSets. Stops at the first error, without rollback.
pub(crate) async fn apply_servers(
    cluster: &Cluster,
    objects: &Objects,
    before: &Versions,
    apply_options: ApplyOptions<'_>,
) -> Result<Vec<AppliedObject>, Fault> {
    let mut made: Vec<AppliedObject> = Vec::new();
    for set in &objects.stateful_sets {
        let next = made
            .last()
            .map_or(apply_options, |last| apply_options.after(last));
        made.push(apply_and_report(cluster, set, before, next).await?);
    }
    Ok(made)
}

async fn post<K: Object>(
    cluster: &Cluster,
    object: &K,
    apply_options: ApplyOptions<'_>,
) -> Result<AppliedObject, Fault> {
    let api = cluster.api::<K>();
    let params = PostParams {
        dry_run: apply_options.dry_run,
        field_manager: Some(labels::MANAGER.to_owned()),
    };
    api.create(&params, object).await?;
    Ok(AppliedObject {
        object: qualified_name(object),
        change: ApplyResult::Created,
    })
}

/// Applies an object to the exact version that exists now; creates it if it is missing. If the decision is outdated
/// because someone else has changed the object, it fails with a conflict.
pub(crate) async fn apply_to_live_version<K: Object>(
    cluster: &Cluster,
    object: &K,
    apply_options: ApplyOptions<'_>,
) -> Result<(), Fault> {
    let taken_back = revert_drift_if_forced(cluster, object, apply_options).await?;
    let existing: Option<K> = cluster.get(&object.name_any()).await?;
    let pinned = pinned_to(object, existing.map(|it| it.meta().clone()));
    apply_one(cluster, &pinned, apply_options).await?;
    if taken_back {
        Box::pin(remove_revert_manager::<K>(
            cluster,
            &object.name_any(),
            apply_options.held,
        ))
        .await?;
    }
    Ok(())
}

/// Reverts external edits if `force` is set. Returns whether there were any.
async fn revert_drift_if_forced<K: Object>(
    cluster: &Cluster,
    object: &K,
    apply_options: ApplyOptions<'_>,
) -> Result<bool, Fault> {
    if apply_options.force && !apply_options.dry_run {
        Box::pin(revert_drift(cluster, object, apply_options.held)).await
    } else {
        Ok(false)
    }
}

/// Applies an object, and reports how it changed relative to the observed version.
async fn apply_and_report<K: Object>(
    cluster: &Cluster,
    object: &K,
    before: &Versions,
    apply_options: ApplyOptions<'_>,
) -> Result<AppliedObject, Fault> {
    let name = qualified_name(object);
    let taken_back = revert_drift_if_forced(cluster, object, apply_options).await?;
    let options = if before.contains_key(&name) {
        apply_options
    } else {
        apply_options.for_new_object()
    };
    let (after, created) = apply_one(cluster, object, options).await?;
    if taken_back {
        Box::pin(remove_revert_manager::<K>(
            cluster,
            &object.name_any(),
            apply_options.held,
        ))
        .await?;
    }
    if !apply_options.dry_run {
        Box::pin(adopt_from_kubectl::<K>(cluster, &after, apply_options.held)).await?;
    }
    let change = match before.get(&name) {
        _ if created => ApplyResult::Created,
        Some(before) if *before == object_facts::version(&after) => ApplyResult::Unchanged,
        _ => ApplyResult::Configured,
    };
    Ok(AppliedObject {
        object: name,
        change,
    })
}
