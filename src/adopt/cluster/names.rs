//! Makes the source's Services and pod names match an adoption's record, and restores them for an undo.

use k8s_openapi::api::core::v1::Endpoints;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use kube::ResourceExt as _;
use kube::api::DeleteParams;
use serde_json::Value;
use serde_json::json;

use crate::adopt::cluster::source::merge_patch;
use crate::adopt::manifest::inherited_names::alias_service;
use crate::adopt::manifest::inherited_names::closing_patch;
use crate::adopt::manifest::inherited_names::mixed_service_patch;
use crate::adopt::manifest::inherited_names::moved_pod_names;
use crate::adopt::manifest::inherited_names::old_alias_service;
use crate::adopt::manifest::inherited_names::restoring_patches;
use crate::adopt::manifest::inherited_names::selector_of;
use crate::adopt::manifest::inherited_names::service_patch;
use crate::adopt::manifest::inherited_names::with_saved_selector;
use crate::cluster::Cluster;
use crate::cluster::change::apply::one_object::apply_one;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::lease_and_fencing::Fence;
use crate::cluster::change::lease_and_fencing::check_fence;
use crate::cluster::change::lease_and_fencing::check_optional_fence;
use crate::cluster::fault::Fault;
use crate::cluster::observe::adoption::source_pods;
use crate::ensemble::Ensemble;
use crate::ensemble::adoption::ADOPTING;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Phase;
use crate::manifest::dns_records::DnsRecord;
use crate::manifest::dns_records::SERVICE_NAME;
use crate::manifest::dns_records::SKIP_MIRROR;
use crate::manifest::dns_records::SLICE_MANAGER;
use crate::manifest::dns_records::endpoint_slice;
use crate::manifest::dns_records::endpoints;
use crate::manifest::dns_records::slice_name;
use crate::observation::object_facts;

/// Returns the reason if the old pods' names could not be published as Endpoints.
pub(super) async fn move_names(
    cluster: &Cluster,
    ensemble: &Ensemble,
    adoption: &Adoption,
    options: ApplyOptions<'_>,
) -> Result<Option<Fault>, Fault> {
    if adoption.is_source_untouched() || adoption.phase == Phase::Undoing {
        return Ok(None);
    }
    let options = ApplyOptions {
        force: true,
        ..options
    };
    // Pod names that were retired get no new address.
    let has_pod_names = match adoption.source.headless_service() {
        Some(name) if !adoption.is_in_progress() => cluster.get::<Service>(name).await?.is_some(),
        other => other.is_some(),
    };
    if has_pod_names && !adoption.can_undo() {
        apply_one(cluster, &alias_service(ensemble), options).await?;
    } else if adoption.has_pinned_names() {
        apply_one(cluster, &old_alias_service(ensemble, adoption), options).await?;
    }
    let is_mixed = label_old_backends(cluster, adoption).await?;
    let all: Vec<Service> = cluster.list_all().await?;
    let named = |name: &str| all.iter().find(|it| it.name_any() == name);
    let mut denial: Option<Fault> = None;
    for (name, service) in &adoption.source.services {
        let Some(live) = named(name) else { continue };
        let mut records: Vec<DnsRecord> = Vec::new();
        for (hostname, target) in moved_pod_names(&ensemble.name, adoption, service) {
            let address = named(&target).and_then(object_facts::cluster_ip);
            records.push((
                hostname,
                address.ok_or_else(|| Fault::Answer(format!("Service {target} has no address")))?,
            ));
        }
        let has_records = !records.is_empty();
        if has_records {
            apply_one(cluster, &endpoint_slice(live, &records), options).await?;
        }
        let patch = (is_mixed && service.is_shared())
            .then(|| mixed_service_patch(adoption, service, live))
            .or_else(|| service_patch(&ensemble.name, adoption, service, live))
            .or_else(|| closing_patch(&ensemble.name, adoption, service, live));
        let Some(mut patch) = patch.map(|it| with_saved_selector(it, adoption, live)) else {
            continue;
        };
        if has_records {
            denial = endpoints_denial(cluster, live, &records).await?;
        }
        let writes_endpoints = has_records && denial.is_none();
        // Any selector would make Kubernetes empty the Endpoints, also those of an earlier run.
        if writes_endpoints || service.is_headless && selector_of(live).is_none() {
            patch["spec"]["selector"] = Value::Null;
        }
        check_optional_fence(cluster, options.held).await?;
        patch["metadata"]["resourceVersion"] = live.resource_version().into();
        merge_patch::<Service>(cluster, name, &patch).await?;
        if writes_endpoints {
            apply_one(cluster, &endpoints(live, &records), options).await?;
            // Kubernetes keeps the pods' last addresses when a Service loses its selector.
            for slice in slices_of_selector(cluster, name).await? {
                cluster
                    .delete_if_exists::<EndpointSlice>(&slice.name_any(), &DeleteParams::default())
                    .await?;
            }
        }
    }
    Ok(denial)
}

/// Tries the requests that publish records as Endpoints, without changing anything.
pub(super) async fn endpoints_denial(
    cluster: &Cluster,
    service: &Service,
    records: &[DnsRecord],
) -> Result<Option<Fault>, Fault> {
    let (name, options) = (
        service.name_any(),
        ApplyOptions {
            dry_run: true,
            force: true,
            ..ApplyOptions::default()
        },
    );
    let requests = async {
        apply_one(cluster, &endpoints(service, records), options).await?;
        cluster.get::<Endpoints>(&name).await?;
        slices_of_selector(cluster, &name).await
    };
    match Box::pin(requests).await {
        Err(fault) if fault.is_forbidden() || fault.is_not_found() => Ok(Some(fault)),
        result => result.map(|_| None),
    }
}

async fn slices_of_selector(cluster: &Cluster, service: &str) -> Result<Vec<EndpointSlice>, Fault> {
    cluster
        .list_labelled(&format!(
            "{SERVICE_NAME}={service},{SLICE_MANAGER}=endpointslice-controller.k8s.io"
        ))
        .await
}

/// Returns whether the shared Services can select old and new pods by one label.
async fn label_old_backends(cluster: &Cluster, adoption: &Adoption) -> Result<bool, Fault> {
    let backends = adoption.old_client_backends();
    if backends.is_empty() {
        return Ok(false);
    }
    let patch = json!({"metadata": {"labels": {ADOPTING: adoption.source.name}}});
    for (_, pod) in source_pods(cluster, &adoption.source)
        .await?
        .iter()
        .filter(|(id, _)| backends.contains(id))
    {
        match merge_patch::<Pod>(cluster, &pod.name_any(), &patch).await {
            Err(fault) if fault.is_forbidden() => return Ok(false),
            patched => patched?,
        }
    }
    Ok(true)
}

/// Makes the Services with an address select a single old server again.
pub(crate) async fn reopen_source(
    cluster: &Cluster,
    ensemble: &Ensemble,
    adoption: &Adoption,
    fence: Fence<'_>,
) -> Result<(), Fault> {
    for (name, service) in &adoption.source.services {
        if !service.is_headless {
            restore_selector(cluster, name, fence).await?;
        }
    }
    if adoption.has_pinned_names() {
        let options = ApplyOptions {
            held: Some(fence),
            force: true,
            ..ApplyOptions::default()
        };
        apply_one(cluster, &old_alias_service(ensemble, adoption), options).await?;
    }
    Ok(())
}

pub(crate) async fn restore_selector(
    cluster: &Cluster,
    service: &str,
    fence: Fence<'_>,
) -> Result<(), Fault> {
    let live: Option<Service> = cluster.get(service).await?;
    check_fence(cluster, fence).await?;
    for patch in live.iter().flat_map(restoring_patches) {
        merge_patch::<Service>(cluster, service, &patch).await?;
    }
    Ok(())
}

/// Deletes the plugin's records of a headless Service. Endpoints that Kubernetes has taken back stay.
pub(crate) async fn delete_records(cluster: &Cluster, service: &str) -> Result<(), Fault> {
    cluster
        .delete_if_exists::<EndpointSlice>(&slice_name(service), &DeleteParams::default())
        .await?;
    match cluster
        .delete_if_labelled::<Endpoints>(service, SKIP_MIRROR)
        .await
    {
        Err(fault) if fault.is_forbidden() => Ok(()),
        result => result,
    }
}
