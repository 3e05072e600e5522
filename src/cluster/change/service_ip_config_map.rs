//! Records the cluster IPs of an ensemble's Services in a ConfigMap that servers read at startup,
//! or on its retained disks, and recreates a Service with its former IP.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Service;
use kube::ResourceExt;
use kube::api::Patch;
use kube::api::PatchParams;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::change::apply::one_object::apply_one;
use crate::cluster::change::apply::options::AppliedObject;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::apply::options::ApplyResult;
use crate::cluster::fault::Fault;
use crate::cluster::observe::preflight::belongs_to_other_ensemble;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::user_metadata_record;
use crate::manifest::peer_address_config_map;
use crate::manifest::peer_address_config_map::Addresses;
use crate::observation::object_facts;
use crate::observation::object_facts::qualified_name;

/// Cluster IPs by the name of their Service.
pub(crate) type ServiceAddresses = BTreeMap<String, String>;

/// The live and the desired addresses ConfigMap.
pub(crate) struct AddressFile {
    /// The live ConfigMap.
    pub(crate) live: Option<ConfigMap>,
    /// The ConfigMap derived from the Services, or `None` if none has an address.
    pub(crate) desired: Option<ConfigMap>,
}

impl AddressFile {
    /// Returns the expected result of an apply, or `None` if no Service has an address.
    fn change(&self) -> Option<ApplyResult> {
        let wanted = self.desired.as_ref()?;
        Some(match &self.live {
            None => ApplyResult::Created,
            Some(existing) if is_same(existing, wanted) => ApplyResult::Unchanged,
            Some(_) => ApplyResult::Configured,
        })
    }

    /// Returns the recorded addresses of Services that no longer exist.
    pub(crate) fn former(&self, name: &EnsembleName) -> ServiceAddresses {
        let [existing, now] = [&self.live, &self.desired].map(|it| {
            it.as_ref()
                .map(peer_address_config_map::read)
                .unwrap_or_default()
        });
        let missing = existing.into_iter().filter(|(id, _)| !now.contains_key(id));
        missing
            .map(|(id, host)| (name.peer_service(id), host))
            .collect()
    }
}

pub(crate) async fn service_addresses(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<ServiceAddresses, Fault> {
    let services: Vec<Service> = cluster.list_own(name).await?;
    let addresses = services
        .iter()
        .filter_map(|it| Some((it.name_any(), object_facts::cluster_ip(it)?)));
    Ok(addresses.collect())
}

/// Records the Services' addresses on the disks. A repeated deletion finds fewer Services, and so
/// keeps the other entries.
pub(crate) async fn retain_addresses(cluster: &Cluster, name: &EnsembleName) -> Result<(), Fault> {
    let claims: Vec<PersistentVolumeClaim> = cluster.list_own(name).await?;
    let mut all = retained_addresses(&claims, &cluster.namespace);
    all.extend(service_addresses(cluster, name).await?);
    let entries = all
        .iter()
        .map(|(service, host)| format!(" {service}={host}"));
    let text: String = [cluster.namespace.clone()]
        .into_iter()
        .chain(entries)
        .collect();
    let api = cluster.api::<PersistentVolumeClaim>();
    for claim in claims
        .iter()
        .filter(|it| it.annotations().get(labels::ADDRESSES) != Some(&text))
    {
        let patch =
            json!({"metadata": {"uid": claim.uid(), "annotations": {labels::ADDRESSES: text}}});
        let (name, params) = (claim.name_any(), PatchParams::default());
        match api
            .patch(&name, &params, &Patch::Merge(patch))
            .await
            .map_err(Fault::from)
        {
            Err(fault) if !fault.is_not_found() && !fault.is_stale() => return Err(fault),
            _ => {}
        }
    }
    Ok(())
}

/// Returns the addresses that missing Services had: from the ConfigMap, or else from the disks.
pub(crate) async fn former_addresses(
    cluster: &Cluster,
    ensemble: &Ensemble,
) -> Result<ServiceAddresses, Fault> {
    let (name, file) = (&ensemble.name, address_file(cluster, ensemble).await?);
    if file.live.is_some() {
        return Ok(file.former(name));
    }
    let mut retained = retained_addresses(&cluster.list_own(name).await?, &cluster.namespace);
    if !retained.is_empty() {
        let existing = service_addresses(cluster, name).await?;
        retained.retain(|service, _| !existing.contains_key(service));
    }
    Ok(retained)
}

/// Reads the addresses ConfigMap and the Services. Fails if the ConfigMap belongs to another
/// ensemble.
pub(crate) async fn address_file(
    cluster: &Cluster,
    ensemble: &Ensemble,
) -> Result<AddressFile, Fault> {
    // Read the ConfigMap first, so that an update is never based on an older list of Services.
    let existing = cluster.get(&ensemble.name.addresses()).await?;
    address_file_from(cluster, ensemble, existing).await
}

/// Like `address_file`, for a ConfigMap that was just read.
pub(super) async fn address_file_from(
    cluster: &Cluster,
    ensemble: &Ensemble,
    existing: Option<ConfigMap>,
) -> Result<AddressFile, Fault> {
    let name = &ensemble.name;
    if existing
        .as_ref()
        .is_some_and(|existing| belongs_to_other_ensemble(existing, name))
    {
        let map = name.addresses();
        let why = format!(
            "ConfigMap {map}, which the addresses of ensemble {name} are kept in, is not its own"
        );
        return Err(Fault::Answer(why));
    }
    let services: Vec<Service> = cluster.list_own(name).await?;
    let address = |service: &Service| {
        let (prefix, id) = object_facts::peer_service(service)?;
        let host = object_facts::cluster_ip(service)?;
        (prefix == name.as_str()).then_some((id, host))
    };
    let current: Addresses = services.iter().filter_map(address).collect();
    let wanted = (!current.is_empty())
        .then(|| peer_address_config_map::config_map(ensemble, &cluster.namespace, &current));
    Ok(AddressFile {
        live: existing,
        desired: wanted,
    })
}

/// Updates the addresses ConfigMap if it is out of date, overwriting external edits. A
/// concurrent write to the existing ConfigMap causes a conflict.
pub(crate) async fn write_addresses(
    cluster: &Cluster,
    ensemble: &Ensemble,
    apply_options: ApplyOptions<'_>,
) -> Result<Option<AppliedObject>, Fault> {
    let written = address_file(cluster, ensemble).await?;
    let Some((mut change, mut wanted)) = written.change().zip(written.desired) else {
        return Ok(None);
    };
    if change != ApplyResult::Unchanged {
        let existing = written.live.as_ref();
        wanted.metadata.uid = existing.and_then(ResourceExt::uid);
        wanted.metadata.resource_version = existing.and_then(ResourceExt::resource_version);
        let apply_options = ApplyOptions {
            force: true,
            ..apply_options.for_new_object()
        };
        let (_, created) = apply_one(cluster, &wanted, apply_options).await?;
        change = if created {
            ApplyResult::Created
        } else {
            ApplyResult::Configured
        };
    }
    let object = qualified_name(&wanted);
    Ok(Some(AppliedObject { object, change }))
}

/// A copy in another namespace must not take the original's addresses, and with them its clients.
fn retained_addresses(claims: &[PersistentVolumeClaim], namespace: &str) -> ServiceAddresses {
    let records = claims
        .iter()
        .filter_map(|it| it.annotations().get(labels::ADDRESSES)?.split_once(' '));
    let entries = records
        .filter(|(of, _)| *of == namespace)
        .flat_map(|(_, entries)| entries.split(' '));
    let pairs = entries.filter_map(|it| it.split_once('='));
    pairs
        .map(|(service, host)| (service.to_owned(), host.to_owned()))
        .collect()
}

/// Whether the live ConfigMap has the desired addresses, labels and user-added metadata.
pub(crate) fn is_same(existing: &ConfigMap, wanted: &ConfigMap) -> bool {
    let text = |map: &ConfigMap| {
        map.data
            .as_ref()?
            .get(peer_address_config_map::ADDRESSES)
            .cloned()
    };
    let (current, want) = (existing.metadata.labels.as_ref(), &wanted.metadata.labels);
    let mut wanted_labels = want.iter().flatten();
    let labelled =
        wanted_labels.all(|(key, value)| current.and_then(|all| all.get(key)) == Some(value));
    labelled
        && user_metadata_record(&existing.metadata) == user_metadata_record(&wanted.metadata)
        && text(existing) == text(wanted)
}

/// Creates a Service through `make`. A recreated Service gets its former cluster IP, which the
/// member list contains, if that is still free.
pub(crate) async fn create_at_former_address<T>(
    service: &Service,
    former: &ServiceAddresses,
    make: impl AsyncFn(&Service) -> Result<T, Fault>,
) -> Result<T, Fault> {
    let Some(host) = former.get(&service.name_any()) else {
        return make(service).await;
    };
    let mut placed = service.clone();
    placed.spec.get_or_insert_default().cluster_ip = Some(host.clone());
    match make(&placed).await {
        Err(Fault::Invalid(_)) => make(service).await,
        result => result,
    }
}
