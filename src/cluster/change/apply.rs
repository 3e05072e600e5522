//! Creates an ensemble's objects by server-side apply in dependency order, and its create-once
//! objects by POST.

pub(crate) mod one_object;
pub(crate) mod options;
mod rollback;

use http::Request;
use http::StatusCode;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::PostParams;
use kube::client::Body;
use kube::core::Status;
use serde::Deserialize;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::change::apply::one_object::pinned_to;
use crate::cluster::change::apply::options::AppliedObject;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::apply::options::ApplyResult;
use crate::cluster::change::apply::options::Precondition;
use crate::cluster::change::concurrent_writes::write_all;
use crate::cluster::change::service_ip_config_map::ServiceAddresses;
use crate::cluster::change::service_ip_config_map::create_at_former_address;
use crate::cluster::fault::Fault;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::labels;
use crate::manifest::Objects;
use crate::manifest::config_maps;
use crate::observation::object_facts;
use crate::observation::object_facts::Versions;
use crate::observation::object_facts::qualified_name;

impl Cluster {
    /// Creates the intent, which reserves the ensemble's name. The second of two concurrent
    /// commands gets [`Fault::AlreadyExists`].
    pub(crate) async fn create_intent(
        &self,
        intent: &ConfigMap,
        apply_options: ApplyOptions<'_>,
    ) -> Result<AppliedObject, Fault> {
        self.post(intent, apply_options).await
    }

    /// Creates the identity Secret unless it exists.
    pub(crate) async fn create_identity(
        &self,
        secret: &Secret,
        apply_options: ApplyOptions<'_>,
    ) -> Result<AppliedObject, Fault> {
        match self.post(secret, apply_options).await {
            Err(fault) if fault.is_already_exists() => Ok(AppliedObject {
                object: qualified_name(secret),
                change: ApplyResult::Unchanged,
            }),
            result => result,
        }
    }

    /// Creates the seal unless it exists.
    pub async fn seal(
        &self,
        ensemble: &Ensemble,
        apply_options: ApplyOptions<'_>,
    ) -> Result<AppliedObject, Fault> {
        let seal = config_maps::seal(ensemble);
        match self.post(&seal, apply_options).await {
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
    pub async fn apply(
        &self,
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
            self.former_addresses(ensemble).await?
        };
        let mut made = Vec::new();
        if let Some(budget) = objects.wanted_budget() {
            made.push(self.apply_and_report(budget, before, apply_options).await?);
        }
        if let Some(policy) = network_policy {
            made.push(self.apply_and_report(policy, before, apply_options).await?);
        }
        let apply = async |it: &Service| self.apply_and_report(it, before, apply_options).await;
        made.extend(write_all(services, |it| create_at_former_address(it, &former, apply)).await?);
        made.push(self.apply_and_report(config, before, apply_options).await?);
        let addresses = self.write_addresses(ensemble, apply_options).await?;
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
        &self,
        objects: &Objects,
        before: &Versions,
        apply_options: ApplyOptions<'_>,
    ) -> Result<Vec<AppliedObject>, Fault> {
        let mut made: Vec<AppliedObject> = Vec::new();
        for set in &objects.stateful_sets {
            let next = made
                .last()
                .map_or(apply_options, |last| apply_options.after(last));
            made.push(self.apply_and_report(set, before, next).await?);
        }
        Ok(made)
    }

    async fn post<K: Object>(
        &self,
        object: &K,
        apply_options: ApplyOptions<'_>,
    ) -> Result<AppliedObject, Fault> {
        let api = self.api::<K>();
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
        &self,
        object: &K,
        apply_options: ApplyOptions<'_>,
    ) -> Result<(), Fault> {
        let taken_back = self.revert_drift_if_forced(object, apply_options).await?;
        let existing: Option<K> = self.get(&object.name_any()).await?;
        let pinned = pinned_to(object, existing.map(|it| it.meta().clone()));
        self.apply_one(&pinned, apply_options).await?;
        if taken_back {
            Box::pin(self.remove_revert_manager::<K>(&object.name_any(), apply_options.held))
                .await?;
        }
        Ok(())
    }

    /// Reverts external edits if `force` is set. Returns whether there were any.
    async fn revert_drift_if_forced<K: Object>(
        &self,
        object: &K,
        apply_options: ApplyOptions<'_>,
    ) -> Result<bool, Fault> {
        if apply_options.force && !apply_options.dry_run {
            Box::pin(self.revert_drift(object, apply_options.held)).await
        } else {
            Ok(false)
        }
    }

    /// Applies an object, and reports how it changed relative to the observed version.
    async fn apply_and_report<K: Object>(
        &self,
        object: &K,
        before: &Versions,
        apply_options: ApplyOptions<'_>,
    ) -> Result<AppliedObject, Fault> {
        let name = qualified_name(object);
        let taken_back = self.revert_drift_if_forced(object, apply_options).await?;
        let options = if before.contains_key(&name) {
            apply_options
        } else {
            apply_options.for_new_object()
        };
        let (after, created) = self.apply_one(object, options).await?;
        if taken_back {
            Box::pin(self.remove_revert_manager::<K>(&object.name_any(), apply_options.held))
                .await?;
        }
        if !apply_options.dry_run {
            Box::pin(self.adopt_from_kubectl::<K>(&after, apply_options.held)).await?;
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
}
