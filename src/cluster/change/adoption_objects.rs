//! Makes the new servers, the temporary policies and the inherited names match an adoption's record.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use kube::Resource as _;
use kube::ResourceExt as _;
use kube::api::DeleteParams;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::apply::options::Precondition;
use crate::cluster::fault::Fault;
use crate::cluster::observe::object_facts;
use crate::cluster::observe::object_facts::Versions;
use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::adoption::ADOPTING;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::intent::labels;
use crate::ensemble::selectors::isolated_directions;
use crate::manifest::adoption::inherited_names::DnsRecord;
use crate::manifest::adoption::inherited_names::alias_service;
use crate::manifest::adoption::inherited_names::endpoint_slice;
use crate::manifest::adoption::inherited_names::mixed_service_patch;
use crate::manifest::adoption::inherited_names::moved_pod_names;
use crate::manifest::adoption::inherited_names::service_patch;
use crate::manifest::adoption::inherited_names::slice_name;
use crate::manifest::adoption::network_policies::peering_policy;
use crate::manifest::adoption::network_policies::peering_policy_names;
use crate::manifest::adoption::servers::adoption_objects;
use crate::manifest::adoption::servers::adoption_scripts;
use crate::manifest::pod::ensemble_pod_labels;

impl Cluster {
    /// Applies everything that the record implies, except for the source's workloads.
    pub(crate) async fn apply_adoption(
        &self,
        ensemble: &Ensemble,
        adoption: &Adoption,
        options: ApplyOptions<'_>,
    ) -> Result<(), Fault> {
        // The objects differ from phase to phase, so a delayed apply must not bring an earlier one back.
        let options = ApplyOptions {
            precondition: Precondition::Unchanged,
            ..options
        };
        if !adoption.is_in_progress() {
            self.detach_source(&ensemble.name, adoption).await?;
            return self.move_names(ensemble, adoption, options).await;
        }
        // Only the server that copies the source's disk may start without joining a leader.
        if adoption.method != Method::Copy || !adoption.can_undo() {
            self.seal(ensemble, options).await?;
        }
        let objects = adoption_objects(ensemble, adoption);
        self.apply(ensemble, &objects, &Versions::new(), options)
            .await?;
        self.move_names(ensemble, adoption, options).await?;
        if adoption.phase < Phase::Finishing {
            self.apply_one(&adoption_scripts(ensemble), options).await?;
        }
        if adoption.involves_source() && adoption.method != Method::Copy {
            self.apply_peering_policies(ensemble, adoption, options)
                .await?;
        }
        for set in &objects.stateful_sets {
            self.apply_one(set, options).await?;
        }
        if adoption.phase == Phase::EnablingReconfig {
            let ids: BTreeSet<ServerId> = adoption
                .temporary
                .iter()
                .copied()
                .map(ServerId::any)
                .collect();
            self.remove_all(&self.stateful_sets_of(&ensemble.name, &ids).await?)
                .await?;
            self.remove_all(&self.leftover_objects(&ensemble.name, &ids, &ids).await?)
                .await?;
            self.write_addresses(ensemble, options).await?;
        }
        Ok(())
    }

    async fn apply_peering_policies(
        &self,
        ensemble: &Ensemble,
        adoption: &Adoption,
        options: ApplyOptions<'_>,
    ) -> Result<(), Fault> {
        let names = peering_policy_names(&ensemble.name);
        let mut policies: Vec<NetworkPolicy> = self.list_all().await?;
        policies.retain(|it| !names.contains(&it.name_any()));
        let (old, new) = (&adoption.source.labels, &labels::selector(&ensemble.name));
        let old_pod = self
            .source_pods(&adoption.source)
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
                self.delete_if_exists::<NetworkPolicy>(&name, &DeleteParams::default())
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
            self.apply_one(&policy, options).await?;
        }
        Ok(())
    }

    async fn move_names(
        &self,
        ensemble: &Ensemble,
        adoption: &Adoption,
        options: ApplyOptions<'_>,
    ) -> Result<(), Fault> {
        if adoption.can_undo() {
            return Ok(());
        }
        let options = ApplyOptions {
            force: true,
            ..options
        };
        if adoption.source.headless_service().is_some() {
            self.apply_one(&alias_service(ensemble), options).await?;
        }
        let is_mixed = self.label_old_backends(adoption).await?;
        let all: Vec<Service> = self.list_all().await?;
        let named = |name: &str| all.iter().find(|it| it.name_any() == name);
        for (name, service) in &adoption.source.services {
            let Some(live) = named(name) else { continue };
            let mut records: Vec<DnsRecord> = Vec::new();
            for (hostname, target) in moved_pod_names(&ensemble.name, adoption, service) {
                let address = named(&target).and_then(object_facts::cluster_ip);
                records.push((
                    hostname,
                    address
                        .ok_or_else(|| Fault::Answer(format!("Service {target} has no address")))?,
                ));
            }
            if !records.is_empty() {
                self.apply_one(&endpoint_slice(live, &records), options)
                    .await?;
            }
            let mixed = (is_mixed && service.is_shared())
                .then(|| mixed_service_patch(adoption, service, live));
            if let Some(mut patch) =
                mixed.or_else(|| service_patch(&ensemble.name, adoption, service, live))
            {
                self.check_optional_fence(options.held).await?;
                patch["metadata"]["resourceVersion"] = live.resource_version().into();
                self.merge_patch::<Service>(name, &patch).await?;
            }
        }
        Ok(())
    }

    /// Returns whether the shared Services can select old and new pods by one label.
    async fn label_old_backends(&self, adoption: &Adoption) -> Result<bool, Fault> {
        let backends = adoption.old_client_backends();
        if backends.is_empty() {
            return Ok(false);
        }
        let patch = json!({"metadata": {"labels": {ADOPTING: adoption.source.name}}});
        for (_, pod) in self
            .source_pods(&adoption.source)
            .await?
            .iter()
            .filter(|(id, _)| backends.contains(id))
        {
            match self.merge_patch::<Pod>(&pod.name_any(), &patch).await {
                Err(fault) if fault.is_forbidden() => return Ok(false),
                patched => patched?,
            }
        }
        Ok(true)
    }

    /// Deletes the record that the DNS test added to the source's headless Service.
    pub(crate) async fn delete_test_record(&self, adoption: &Adoption) -> Result<(), Fault> {
        match adoption.source.headless_service() {
            Some(service) => {
                self.delete_if_exists::<EndpointSlice>(
                    &test_slice_name(service),
                    &DeleteParams::default(),
                )
                .await
            }
            None => Ok(()),
        }
    }

    pub(crate) async fn add_test_record(
        &self,
        service: &str,
        record: DnsRecord,
    ) -> Result<(), Fault> {
        let mut slice = endpoint_slice(&self.api().get(service).await?, &[record]);
        slice.metadata.name = Some(test_slice_name(service));
        self.apply_one(&slice, ApplyOptions::default())
            .await
            .map(drop)
    }

    /// Deletes the objects that only the adoption needed.
    pub(crate) async fn delete_temporary_objects(&self, ensemble: &Ensemble) -> Result<(), Fault> {
        let (name, params) = (&ensemble.name, DeleteParams::default());
        for policy in peering_policy_names(name) {
            self.delete_if_exists::<NetworkPolicy>(&policy, &params)
                .await?;
        }
        self.delete_if_exists::<ConfigMap>(&name.adoption(), &params)
            .await?;
        self.delete_if_exists::<Secret>(&name.adoption(), &params)
            .await?;
        self.register_secrets(name, |names| names.retain(|it| *it != name.adoption()))
            .await
    }
}

fn test_slice_name(service: &str) -> String {
    slice_name(service) + "-test"
}
