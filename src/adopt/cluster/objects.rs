//! Makes the new servers, the temporary policies and the inherited names match an adoption's record.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use kube::Resource as _;
use kube::ResourceExt as _;
use kube::api::DeleteParams;

use crate::adopt::cluster::names::move_names;
use crate::adopt::cluster::source::detach_source;
use crate::adopt::manifest::network_policies::peering_policy;
use crate::adopt::manifest::network_policies::peering_policy_names;
use crate::adopt::manifest::servers::adoption_objects;
use crate::adopt::manifest::servers::adoption_scripts;
use crate::cluster::Cluster;
use crate::cluster::change::apply;
use crate::cluster::change::apply::one_object::apply_one;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::apply::options::Precondition;
use crate::cluster::change::secret_writes::register_secrets;
use crate::cluster::change::server_creation_and_removal::leftover_objects;
use crate::cluster::change::server_creation_and_removal::remove_all;
use crate::cluster::change::server_creation_and_removal::stateful_sets_of;
use crate::cluster::change::service_ip_config_map::write_addresses;
use crate::cluster::fault::Fault;
use crate::cluster::observe::adoption::source_pods;
use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::intent::labels;
use crate::ensemble::selectors::isolated_directions;
use crate::manifest::pod::ensemble_pod_labels;
use crate::observation::object_facts::Versions;

/// Applies everything that the record implies, except for the source's workloads. Returns
/// the reason if the old pods' names could not be published as Endpoints.
pub(crate) async fn apply_adoption(
    cluster: &Cluster,
    ensemble: &Ensemble,
    adoption: &Adoption,
    options: ApplyOptions<'_>,
) -> Result<Option<Fault>, Fault> {
    // The objects differ from phase to phase, so a delayed apply must not bring an earlier one back.
    let options = ApplyOptions {
        precondition: Precondition::Unchanged,
        ..options
    };
    if !adoption.is_in_progress() {
        detach_source(cluster, &ensemble.name, adoption).await?;
        return move_names(cluster, ensemble, adoption, options).await;
    }
    // Only the server that copies the source's disk may start without joining a leader.
    if adoption.method != Method::Copy || !adoption.can_undo() {
        apply::seal(cluster, ensemble, options).await?;
    }
    let objects = adoption_objects(ensemble, adoption);
    apply::apply(cluster, ensemble, &objects, &Versions::new(), options).await?;
    let denial = move_names(cluster, ensemble, adoption, options).await?;
    if adoption.phase < Phase::Finishing {
        apply_one(cluster, &adoption_scripts(ensemble), options).await?;
    }
    if adoption.involves_source() && adoption.method != Method::Copy {
        apply_peering_policies(cluster, ensemble, adoption, options).await?;
    }
    for set in &objects.stateful_sets {
        apply_one(cluster, set, options).await?;
    }
    if adoption.phase == Phase::EnablingReconfig {
        let ids: BTreeSet<ServerId> = adoption
            .temporary
            .iter()
            .copied()
            .map(ServerId::any)
            .collect();
        remove_all(
            cluster,
            &stateful_sets_of(cluster, &ensemble.name, &ids).await?,
        )
        .await?;
        remove_all(
            cluster,
            &leftover_objects(cluster, &ensemble.name, &ids, &ids).await?,
        )
        .await?;
        write_addresses(cluster, ensemble, options).await?;
    }
    Ok(denial)
}

async fn apply_peering_policies(
    cluster: &Cluster,
    ensemble: &Ensemble,
    adoption: &Adoption,
    options: ApplyOptions<'_>,
) -> Result<(), Fault> {
    let names = peering_policy_names(&ensemble.name);
    let mut policies: Vec<NetworkPolicy> = cluster.list_all().await?;
    policies.retain(|it| !names.contains(&it.name_any()));
    let (old, new) = (&adoption.source.labels, &labels::selector(&ensemble.name));
    let old_pod = source_pods(cluster, &adoption.source)
        .await?
        .pop()
        .map(|(_, pod)| pod.labels().clone());
    let sides = [
        (old_pod, old, new),
        (Some(ensemble_pod_labels(ensemble)), new, old),
    ];
    for (name, (pod, selector, peers)) in names.into_iter().zip(sides) {
        let Some(pod) = pod else { continue };
        let directions = isolated_directions(&policies, &pod);
        if directions.is_empty() {
            cluster
                .delete_if_exists::<NetworkPolicy>(&name, &DeleteParams::default())
                .await?;
            continue;
        }
        // Without the policies that it extends, it would block all other traffic.
        let extended = policies
            .iter()
            .filter(|it| !isolated_directions(std::slice::from_ref(it), &pod).is_empty());
        let mut policy = peering_policy(ensemble, name, selector, peers, &directions);
        policy.metadata.owner_references =
            Some(extended.filter_map(|it| it.owner_ref(&())).collect());
        apply_one(cluster, &policy, options).await?;
    }
    Ok(())
}

/// Deletes the objects that only the adoption needed.
pub(crate) async fn delete_temporary_objects(
    cluster: &Cluster,
    ensemble: &Ensemble,
) -> Result<(), Fault> {
    let (name, params) = (&ensemble.name, DeleteParams::default());
    for policy in peering_policy_names(name) {
        cluster
            .delete_if_exists::<NetworkPolicy>(&policy, &params)
            .await?;
    }
    cluster
        .delete_if_exists::<ConfigMap>(&name.adoption(), &params)
        .await?;
    cluster
        .delete_if_exists::<Secret>(&name.adoption(), &params)
        .await?;
    register_secrets(cluster, name, |names| {
        names.retain(|it| *it != name.adoption());
    })
    .await
}
