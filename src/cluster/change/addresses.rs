//! Writes down the addresses that the Services of an ensemble have, for servers that start; and makes a Service again at the
//! address that it had. Knows not when.

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Service;
use kube::ResourceExt;

use crate::cluster::Cluster;
use crate::cluster::change::making::ApplyOptions;
use crate::cluster::change::making::Change;
use crate::cluster::change::making::Made;
use crate::cluster::change::remove::ours;
use crate::cluster::fault::Fault;
use crate::cluster::observe::facts;
use crate::cluster::observe::facts::described;
use crate::cluster::observe::lists;
use crate::cluster::observe::preflight::is_anothers;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::labels::added;
use crate::manifest::addresses;
use crate::manifest::addresses::Addresses;

/// What is written down, and what should be.
pub(crate) struct AddressFile {
    /// The ConfigMap that is there.
    pub there: Option<ConfigMap>,
    /// The one that the Services make; none where none has an address.
    pub wanted: Option<ConfigMap>,
}

impl AddressFile {
    /// What is to be done to it: nothing, if no Service has an address.
    fn change(&self) -> Option<Change> {
        let wanted = self.wanted.as_ref()?;
        Some(match &self.there {
            None => Change::Created,
            Some(there) if is_same(there, wanted) => Change::Unchanged,
            Some(_) => Change::Configured,
        })
    }

    /// The addresses of Services that are gone.
    pub(crate) fn former(&self) -> Addresses {
        let [mut there, now] = [&self.there, &self.wanted]
            .map(|it| it.as_ref().map(addresses::read).unwrap_or_default());
        there.retain(|id, _| !now.contains_key(id));
        there
    }
}

impl Cluster {
    /// What is written down of an ensemble's Services.
    ///
    /// # Errors
    /// Any fault; that the ConfigMap is another ensemble's.
    pub(crate) async fn written(&self, ensemble: &Ensemble) -> Result<AddressFile, Fault> {
        // First: what is written after it must not rest on older Services.
        let there = self.get(&ensemble.name.addresses()).await?;
        self.written_in(ensemble, there).await
    }

    /// The same, of the ConfigMap that was just read.
    pub(super) async fn written_in(
        &self,
        ensemble: &Ensemble,
        there: Option<ConfigMap>,
    ) -> Result<AddressFile, Fault> {
        let name = &ensemble.name;
        if there.as_ref().is_some_and(|there| is_anothers(there, name)) {
            let map = name.addresses();
            let why = format!(
                "ConfigMap {map}, which the addresses of ensemble {name} are kept in, is not its own"
            );
            return Err(Fault::Answer(why));
        }
        let services: Vec<Service> = lists::list(&self.api(), &ours(name)).await?;
        let address = |service: &Service| {
            let (prefix, id) = facts::peer_service(service)?;
            let host = facts::cluster_ip(service)?;
            (prefix == name.as_str()).then_some((id, host))
        };
        let have: Addresses = services.iter().filter_map(address).collect();
        let wanted =
            (!have.is_empty()).then(|| addresses::config_map(ensemble, &self.namespace, &have));
        Ok(AddressFile { there, wanted })
    }

    /// Writes down the addresses of an ensemble's Services, if they are not. The file is ours alone: what somebody wrote into
    /// it goes.
    ///
    /// # Errors
    /// Any fault; a conflict where another was quicker.
    pub(crate) async fn write_addresses(
        &self,
        ensemble: &Ensemble,
        making: ApplyOptions<'_>,
    ) -> Result<Option<Made>, Fault> {
        let written = self.written(ensemble).await?;
        let Some((mut change, mut wanted)) = written.change().zip(written.wanted) else {
            return Ok(None);
        };
        if change != Change::Unchanged {
            let there = written.there.as_ref();
            wanted.metadata.uid = there.and_then(ResourceExt::uid);
            wanted.metadata.resource_version = there.and_then(ResourceExt::resource_version);
            let making = ApplyOptions {
                force: true,
                ..making
            };
            let (_, created) = self.apply_one(&wanted, making).await?;
            change = if created {
                Change::Created
            } else {
                Change::Configured
            };
        }
        let object = described(&wanted);
        Ok(Some(Made { object, change }))
    }
}

/// Whether it says the same, and is found by its labels.
pub(crate) fn is_same(there: &ConfigMap, wanted: &ConfigMap) -> bool {
    let text = |map: &ConfigMap| map.data.as_ref()?.get(addresses::ADDRESSES).cloned();
    let (have, want) = (there.metadata.labels.as_ref(), &wanted.metadata.labels);
    let mut labels = want.iter().flatten();
    let labelled = labels.all(|(key, value)| have.and_then(|all| all.get(key)) == Some(value));
    labelled && added(&there.metadata) == added(&wanted.metadata) && text(there) == text(wanted)
}

/// Makes a Service. One that is made again gets the address that it had and that the member list has, if that is still free.
///
/// # Errors
/// That of `make`.
pub(crate) async fn at_former_address<T>(
    service: &Service,
    former: &Addresses,
    make: impl AsyncFn(&Service) -> Result<T, Fault>,
) -> Result<T, Fault> {
    let id = facts::peer_service(service).map(|(_, id)| id);
    let Some(host) = id.and_then(|id| former.get(&id)) else {
        return make(service).await;
    };
    let mut placed = service.clone();
    placed.spec.get_or_insert_default().cluster_ip = Some(host.clone());
    match make(&placed).await {
        Err(Fault::Invalid(_)) => make(service).await,
        result => result,
    }
}
