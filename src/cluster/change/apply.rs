//! Creates an ensemble's objects by server-side apply in dependency order, and its create-once
//! objects by POST.

mod late;

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::ResourceExt as _;
use kube::api::PatchParams;
use kube::api::PostParams;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::change::addresses::at_former_address;
use crate::cluster::change::making::ApplyOptions;
use crate::cluster::change::making::Change;
use crate::cluster::change::making::Made;
use crate::cluster::fault::Fault;
use crate::cluster::observe::facts;
use crate::cluster::observe::facts::Versions;
use crate::cluster::observe::facts::described;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::labels;
use crate::manifest::Objects;
use crate::manifest::addresses::Addresses;
use crate::manifest::config_map;

impl Cluster {
    /// Creates the intent, which reserves the ensemble's name. The second of two concurrent
    /// commands gets [`Fault::AlreadyExists`].
    pub(crate) async fn take_name(
        &self,
        intent: &ConfigMap,
        making: ApplyOptions<'_>,
    ) -> Result<Made, Fault> {
        self.post(intent, making).await
    }

    /// Creates the identity Secret unless it exists.
    pub(crate) async fn make_identity(
        &self,
        secret: &Secret,
        making: ApplyOptions<'_>,
    ) -> Result<Made, Fault> {
        match self.post(secret, making).await {
            Err(fault) if fault.is_already_exists() => Ok(Made {
                object: described(secret),
                change: Change::Unchanged,
            }),
            result => result,
        }
    }

    /// Creates the seal unless it exists.
    pub async fn seal(&self, ensemble: &Ensemble, making: ApplyOptions<'_>) -> Result<Made, Fault> {
        let seal = config_map::seal(ensemble);
        match self.post(&seal, making).await {
            Err(fault) if fault.is_already_exists() => Ok(Made {
                object: described(&seal),
                change: Change::Unchanged,
            }),
            result => result,
        }
    }

    /// Applies all objects except the intent and the StatefulSets. They come first because a
    /// container sees only the Services and ConfigMaps that exist when it is created. Stops at the
    /// first error, without rollback.
    pub async fn apply(
        &self,
        ensemble: &Ensemble,
        objects: &Objects,
        before: &Versions,
        making: ApplyOptions<'_>,
    ) -> Result<Vec<Made>, Fault> {
        // Destructured without `..`, so that a new kind of object must be handled here.
        let Objects {
            intent: _,
            budget,
            network_policy,
            services,
            config,
            stateful_sets: _,
        } = objects;
        let former = if before.is_empty() {
            Addresses::new()
        } else {
            self.written(ensemble).await?.former()
        };
        let mut made = vec![self.made(budget, before, making).await?];
        if let Some(policy) = network_policy {
            made.push(self.made(policy, before, making).await?);
        }
        let mut next = made.last().map_or(making, |last| making.after(last));
        for service in services {
            let apply = async |service: &Service| self.made(service, before, next).await;
            let one = at_former_address(service, &former, apply).await?;
            next = making.after(&one);
            made.push(one);
        }
        made.push(self.made(config, before, next).await?);
        let addresses = self.write_addresses(ensemble, making).await?;
        // A dry run stores no Services, so there are no addresses to read.
        let foretold = making.dry_run.then(|| Made {
            object: format!("configmap/{}", ensemble.name.addresses()),
            change: Change::Created,
        });
        made.extend(addresses.or(foretold));
        Ok(made)
    }

    /// Applies the StatefulSets. Stops at the first error, without rollback.
    pub(crate) async fn apply_servers(
        &self,
        objects: &Objects,
        before: &Versions,
        making: ApplyOptions<'_>,
    ) -> Result<Vec<Made>, Fault> {
        let mut made: Vec<Made> = Vec::new();
        for set in &objects.stateful_sets {
            let next = made.last().map_or(making, |last| making.after(last));
            made.push(self.made(set, before, next).await?);
        }
        Ok(made)
    }

    /// Checks the fence, unless it was just checked. Fails with [`Fault::Conflict`] if the change
    /// is no longer announced.
    pub(crate) async fn hold_before(&self, making: ApplyOptions<'_>) -> Result<(), Fault> {
        if making.seen {
            Ok(())
        } else {
            self.hold_if(making.held).await
        }
    }

    async fn post<K: Object>(&self, object: &K, making: ApplyOptions<'_>) -> Result<Made, Fault> {
        let api = self.api::<K>();
        let params = PostParams {
            dry_run: making.dry_run,
            field_manager: Some(labels::MANAGER.to_owned()),
        };
        api.create(&params, object).await?;
        Ok(Made {
            object: described(object),
            change: Change::Created,
        })
    }

    /// Applies an object to the exact version that exists now; creates it if it is missing. If the decision is outdated
    /// because someone else has changed the object, it fails with a conflict.
    pub(crate) async fn apply_to<K: Object>(
        &self,
        object: &K,
        making: ApplyOptions<'_>,
    ) -> Result<(), Fault> {
        let taken_back = self.take_back_if(object, making).await?;
        let there: Option<K> = self.get(&object.name_any()).await?;
        let mut object = object.clone();
        if let Some(there) = there {
            let metadata = object.meta_mut();
            metadata.uid = there.uid();
            metadata.resource_version = there.resource_version();
        }
        self.apply_one(&object, making).await?;
        if taken_back {
            Box::pin(self.forget_who::<K>(&object.name_any(), making.held)).await?;
        }
        Ok(())
    }

    /// Reverts external edits if `force` is set. Returns whether there were any.
    async fn take_back_if<K: Object>(
        &self,
        object: &K,
        making: ApplyOptions<'_>,
    ) -> Result<bool, Fault> {
        if making.force && !making.dry_run {
            Box::pin(self.take_back(object, making.held)).await
        } else {
            Ok(false)
        }
    }

    /// Applies an object, and reports how it changed relative to the observed version.
    async fn made<K: Object>(
        &self,
        object: &K,
        before: &Versions,
        making: ApplyOptions<'_>,
    ) -> Result<Made, Fault> {
        let name = described(object);
        let taken_back = self.take_back_if(object, making).await?;
        let (after, created) = self.apply_one(object, making).await?;
        if taken_back {
            Box::pin(self.forget_who::<K>(&object.name_any(), making.held)).await?;
        }
        if !making.dry_run {
            Box::pin(self.take_over::<K>(&after, making.held)).await?;
        }
        let change = match before.get(&name) {
            _ if created => Change::Created,
            Some(before) if *before == facts::version(&after) => Change::Unchanged,
            _ => Change::Configured,
        };
        Ok(Made {
            object: name,
            change,
        })
    }

    /// Applies an object within the fence. Returns its new metadata and whether it was created.
    pub(crate) async fn apply_one<K: Object>(
        &self,
        object: &K,
        making: ApplyOptions<'_>,
    ) -> Result<(ObjectMeta, bool), Fault> {
        let params = PatchParams {
            dry_run: making.dry_run,
            force: making.force,
            ..PatchParams::apply(labels::MANAGER).validation_strict()
        };
        self.hold_before(making).await?;
        let applied = self.applied(object, &params).await;
        let (after, created) = applied.map_err(|fault| fault.about(&described(object)))?;
        if let Some(held) = making.held.filter(|_| created) {
            self.unmake_if_overtaken(object, &after, held).await?;
        }
        Ok((after, created))
    }
}
