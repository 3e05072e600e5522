//! Creates and deletes the objects with which an adoption tests DNS and pulls its image.

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use kube::api::DeleteParams;

use crate::adopt::cluster::names::delete_records;
use crate::adopt::cluster::names::endpoints_denial;
use crate::adopt::manifest::trials::TRIAL;
use crate::cluster::Cluster;
use crate::cluster::change::apply::one_object::apply_one;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::fault::Fault;
use crate::ensemble::EnsembleName;
use crate::ensemble::adoption::Adoption;
use crate::manifest::dns_records::DnsRecord;
use crate::manifest::dns_records::endpoint_slice;
use crate::manifest::dns_records::endpoints;
use crate::manifest::dns_records::slice_name;

/// Publishes a record in the same ways as the old pods' names. Returns the reason if Endpoints
/// are denied.
pub(crate) async fn add_test_record(
    cluster: &Cluster,
    mut service: Service,
    record: DnsRecord,
    uses_endpoints: bool,
) -> Result<Option<Fault>, Fault> {
    let (records, options) = ([record], ApplyOptions::default());
    (service.metadata, _) = apply_one(cluster, &service, options).await?;
    apply_one(cluster, &endpoint_slice(&service, &records), options).await?;
    if !uses_endpoints {
        return Ok(None);
    }
    let denial = endpoints_denial(cluster, &service, &records).await?;
    if denial.is_none() {
        apply_one(cluster, &endpoints(&service, &records), options).await?;
    }
    Ok(denial)
}

pub(crate) async fn delete_trials(
    cluster: &Cluster,
    name: &EnsembleName,
    adoption: &Adoption,
) -> Result<(), Fault> {
    let name = name.adoption();
    if let Some(service) = adoption.source.headless_service() {
        delete_records(cluster, &name).await?;
        cluster.delete_if_labelled::<Service>(&name, TRIAL).await?;
        // An interrupted run of an earlier release may have left this record.
        cluster
            .delete_if_exists::<EndpointSlice>(
                &(slice_name(service) + "-test"),
                &DeleteParams::default(),
            )
            .await?;
    }
    cluster
        .delete_if_labelled::<StatefulSet>(&name, TRIAL)
        .await
}
