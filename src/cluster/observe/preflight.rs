//! Finds the existing objects with names that an ensemble would use, and determines who owns them.
//! Also reads retained disks, and finds unrelated Services that would select the servers' pods.

pub(crate) mod cpu_constraints;
pub(crate) mod network_policies;
pub(crate) mod openshift;

use std::collections::BTreeMap;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use kube::Resource;
use kube::ResourceExt as _;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::fault::Fault;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::disks_and_rescue_hints::FIRST_CLAIM_SECS;
use crate::ensemble::preexisting_objects::ConflictingObject;
use crate::ensemble::preexisting_objects::Existing;
use crate::ensemble::preexisting_objects::Identity;
use crate::ensemble::preexisting_objects::RetainedDisk;
use crate::ensemble::store;
use crate::manifest;
use crate::manifest::Objects;
use crate::manifest::config_maps;
use crate::manifest::identity_secret;
use crate::manifest::services;
use crate::manifest::user_records::IdentityRecords;
use crate::observation::object_facts;
use crate::observation::object_facts::Versions;
use crate::observation::object_facts::qualified_name;
use crate::observation::object_facts::stateful_set::workload;

/// The desired and the existing objects, and their versions.
pub(crate) struct Preflight {
    /// The desired ensemble.
    pub(crate) ensemble: Ensemble,
    /// The desired objects.
    pub(crate) objects: Objects,
    pub(crate) existing: Existing,
    /// The versions of the ensemble's existing objects.
    pub(crate) versions: Versions,
    /// Terminating objects, which cannot be recreated until they are gone.
    pub(crate) terminating: Vec<String>,
    /// The existing StatefulSets from which an unfinished update withholds its pod template.
    pub(crate) withheld: Vec<String>,
    /// Whether a StatefulSet, a Service or the budget exists, which `delete` would have removed.
    pub(crate) is_deployed: bool,
    /// Whether `scale --replicas 0` has stopped a server.
    pub(crate) is_suspended: bool,
    /// Whether a claim is much younger than its server, and so has replaced another.
    pub(crate) has_replaced_disk: bool,
    /// The identity, if it has the copy of the seal.
    pub(crate) sealed_identity: Option<Box<Secret>>,
    /// What a restore has left for a new identity.
    pub(crate) restored: IdentityRecords,
}

/// Checks every name that the ensemble would use, its retained disks, and unrelated Services.
/// `desired` derives the ensemble from the stored desired state.
///
/// # Errors
/// Any fault, including a missing permission: nothing may be created unchecked.
pub(crate) async fn preflight(
    cluster: &Cluster,
    name: &EnsembleName,
    desired: &dyn Fn(&Intent) -> Ensemble,
) -> Result<Preflight, Fault> {
    let intent: Option<ConfigMap> = cluster.get(&name.intent()).await?;
    let ours = intent
        .as_ref()
        .filter(|map| object_facts::is_ours(&map.metadata, name));
    let known = ours.map_or(Intent::Absent, |map| store::intent(Some(map)));
    let claims: Vec<PersistentVolumeClaim> = cluster.list_all().await?;
    let claims: Vec<&PersistentVolumeClaim> = claims
        .iter()
        .filter(|claim| server_of_disk(claim, name).is_some())
        .collect();
    let ensemble = match retained_intent(&claims).filter(|_| ours.is_none()) {
        Some(kept) => desired(&Intent::Known(Box::new(kept))),
        None => desired(&known),
    };
    let objects = Objects {
        intent: config_maps::intent(&ensemble, None),
        ..manifest::build(&ensemble.with_further_servers(|id| may_still_vote(id, ours, &claims)))
    };
    let policy = async {
        match &objects.network_policy {
            Some(policy) => cluster.get::<NetworkPolicy>(&policy.name_any()).await,
            None => Ok(None),
        }
    };
    let (seal, secret, config, addresses, budget, policy, all_services, sets) = futures::try_join!(
        Box::pin(async { cluster.get::<ConfigMap>(&name.seal()).await }),
        Box::pin(async { cluster.get::<Secret>(&name.identity()).await }),
        Box::pin(async { cluster.get::<ConfigMap>(&objects.config.name_any()).await }),
        Box::pin(async { cluster.get::<ConfigMap>(&name.addresses()).await }),
        Box::pin(async {
            cluster
                .get::<PodDisruptionBudget>(&objects.budget.name_any())
                .await
        }),
        Box::pin(policy),
        Box::pin(cluster.list_all::<Service>()),
        Box::pin(cluster.list_all::<StatefulSet>()),
    )?;
    let anothers = addresses.filter(|map| belongs_to_other_ensemble(map, name));
    let mut finder = OwnershipCheck {
        name,
        strangers: Vec::new(),
        versions: BTreeMap::new(),
        terminating: Vec::new(),
    };
    finder.record_all([&intent, &seal, &config, &anothers].into_iter().flatten());
    finder.record_all(secret.iter());
    finder.record_all(objects.wanted_budget().and(budget.as_ref()).into_iter());
    finder.record_all(policy.iter());
    finder.record_all(with_desired_names(&all_services, &objects.services));
    finder.record_all(with_desired_names(&sets, &objects.stateful_sets));
    // A StatefulSet with exactly this name may be a third-party ensemble, which the new one
    // must not shadow.
    let another = |set: &StatefulSet| ours.is_none() && set.name_any() == name.as_str();
    finder.record_all(sets.iter().filter(|it| another(it)));
    finder.record_all(claims.iter().copied());
    finder.ignore_claims_in_use(&claims, &sets);

    // An existing ensemble must remain changeable beside a Helm release with the same name.
    let others = if ours.is_some() { &[] } else { &sets[..] };
    let existing = Existing {
        intent: known,
        change: ours.and_then(store::change),
        sealed: seal.is_some(),
        identity: secret.as_ref().map(known_identity),
        claims: claims
            .iter()
            .filter_map(|claim| Some((server_of_disk(claim, name)?, retained_disk(claim))))
            .collect(),
        rivals: conflicting_services(&all_services, others, &objects, &finder),
        strangers: finder.strangers,
    };
    let progress = ours.and_then(store::update_progress).unwrap_or_default();
    let withheld = progress.pending.iter().map(|id| name.stateful_set(*id));
    let is_suspended =
        with_desired_names(&sets, &objects.stateful_sets).any(|it| workload(it).is_suspended);
    Ok(Preflight {
        withheld: withheld
            .filter(|it| sets.iter().any(|set| set.name_any() == *it))
            .collect(),
        is_deployed: objects.wanted_budget().and(budget).is_some()
            || 0 < with_desired_names(&all_services, &objects.services).count()
            || 0 < with_desired_names(&sets, &objects.stateful_sets).count(),
        is_suspended,
        has_replaced_disk: claims
            .iter()
            .any(|it| is_replacement(it, stateful_set_of(it, &sets, name), secret.as_ref())),
        sealed_identity: secret.filter(identity_secret::is_sealed).map(Box::new),
        restored: restored_records(&claims),
        ensemble,
        objects,
        existing,
        versions: finder.versions,
        terminating: finder.terminating,
    })
}

/// Whether an unfinished scale may not have removed this voter yet, so that the quorum needs it.
fn may_still_vote(
    id: ServerId,
    intent: Option<&ConfigMap>,
    claims: &[&PersistentVolumeClaim],
) -> bool {
    let is_unfinished = |map: &ConfigMap| {
        store::change(map).is_some_and(|it| it.involves_scale())
            && object_facts::ids(&map.metadata, labels::LEAVING).is_empty()
    };
    intent.is_some_and(is_unfinished)
        && claims.iter().any(|it| {
            object_facts::server_id(&it.metadata) == Some(id)
                && retained_disk(it).voters.contains(&id)
        })
}

fn stateful_set_of<'a>(
    claim: &PersistentVolumeClaim,
    sets: &'a [StatefulSet],
    name: &EnsembleName,
) -> Option<&'a StatefulSet> {
    let wanted = name.stateful_set(server_of_disk(claim, name)?);
    sets.iter().find(|it| it.name_any() == wanted)
}

fn is_replacement(
    claim: &PersistentVolumeClaim,
    set: Option<&StatefulSet>,
    identity: Option<&Secret>,
) -> bool {
    let first = set
        .map(|it| &it.metadata)
        .or(identity.map(|it| &it.metadata));
    first
        .and_then(object_facts::created)
        .is_some_and(|it| Some(it + FIRST_CLAIM_SECS) < object_facts::created(&claim.metadata))
}

fn restored_records(claims: &[&PersistentVolumeClaim]) -> IdentityRecords {
    let restored = claims.iter().find(|it| retained_disk(it).restored);
    restored
        .map(|it| IdentityRecords::of(&it.metadata))
        .unwrap_or_default()
}

/// Separates the ensemble's objects from unrelated ones.
struct OwnershipCheck<'a> {
    name: &'a EnsembleName,
    strangers: Vec<ConflictingObject>,
    versions: Versions,
    terminating: Vec<String>,
}

impl OwnershipCheck<'_> {
    fn is_ours<K: Resource>(&self, object: &K) -> bool {
        object_facts::is_ours(object.meta(), self.name)
    }

    /// A Terminating claim stays for as long as its server runs, so waiting for it cannot help.
    fn ignore_claims_in_use(&mut self, claims: &[&PersistentVolumeClaim], sets: &[StatefulSet]) {
        for claim in claims {
            if stateful_set_of(claim, sets, self.name).is_some() {
                self.terminating.retain(|it| *it != qualified_name(*claim));
            }
        }
    }

    fn record_all<'k, K: Object + 'k>(&mut self, objects: impl Iterator<Item = &'k K>) {
        for object in objects {
            self.record(object);
        }
    }

    fn record<K: Object>(&mut self, object: &K) {
        if object.meta().deletion_timestamp.is_some() {
            self.terminating.push(qualified_name(object));
        }
        if self.is_ours(object) {
            let version = object_facts::version(object.meta());
            self.versions.insert(qualified_name(object), version);
        } else {
            self.strangers.push(ConflictingObject {
                kind: K::kind(&()).into_owned(),
                name: object.name_any(),
            });
        }
    }
}

/// Returns the existing objects that have the name of a desired one.
fn with_desired_names<'a, K: Resource>(
    existing: &'a [K],
    objects: &'a [K],
) -> impl Iterator<Item = &'a K> {
    existing.iter().filter(|object| {
        objects
            .iter()
            .any(|wanted| wanted.meta().name == object.meta().name)
    })
}

/// Whether the addresses ConfigMap belongs to another ensemble: it holds an intent or has another
/// instance label. One that lost its labels is still ours.
pub(crate) fn belongs_to_other_ensemble(map: &ConfigMap, name: &EnsembleName) -> bool {
    let of = object_facts::label(&map.metadata, labels::INSTANCE);
    let mut data = map.data.iter();
    let intent = data.any(|data| data.contains_key(store::INTENT));
    intent || of.is_some_and(|of| of != name.as_str())
}

pub(crate) fn server_of_disk(
    claim: &PersistentVolumeClaim,
    name: &EnsembleName,
) -> Option<ServerId> {
    name.server_of(&PersistentVolumeClaim::kind(&()), &claim.name_any())
}

/// Returns the unrelated Services that would select our pods. Selecting by instance label counts as
/// deliberate, unless the Service already selects third-party pods: a Helm release may have the
/// ensemble's name.
fn conflicting_services(
    all: &[Service],
    sets: &[StatefulSet],
    objects: &Objects,
    finder: &OwnershipCheck<'_>,
) -> Vec<String> {
    let ours: Vec<_> = objects
        .stateful_sets
        .iter()
        .filter_map(pod_labels)
        .collect();
    let others = sets.iter().filter(|set| !finder.is_ours(*set));
    let others: Vec<_> = others.filter_map(pod_labels).collect();
    let selects = |service: &Service| {
        let selector = service.spec.as_ref().and_then(|it| it.selector.as_ref());
        selector.is_some_and(|selector| {
            let any_of =
                |pods: &[&labels::Labels]| pods.iter().any(|pod| services::selects(selector, pod));
            any_of(&ours) && (!selector.contains_key(labels::INSTANCE) || any_of(&others))
        })
    };
    // A Service with one of our names is already reported as a name conflict.
    let named = |service: &Service| {
        objects
            .services
            .iter()
            .any(|wanted| wanted.metadata.name == service.metadata.name)
    };
    let rivals = all
        .iter()
        .filter(|service| !finder.is_ours(*service) && !named(service))
        .filter(|it| selects(it));
    rivals
        .map(|service| format!("Service {}", service.name_any()))
        .collect()
}

fn pod_labels(set: &StatefulSet) -> Option<&labels::Labels> {
    let template = &set.spec.as_ref()?.template;
    template.metadata.as_ref()?.labels.as_ref()
}

pub(crate) fn known_identity(secret: &Secret) -> Identity {
    let uuid = secret
        .data
        .as_ref()
        .and_then(|data| data.get(identity_secret::ENSEMBLE));
    Identity {
        uuid: uuid
            .map(|bytes| String::from_utf8_lossy(&bytes.0).into_owned())
            .unwrap_or_default(),
        founders: object_facts::ids(&secret.metadata, labels::VOTERS),
    }
}

/// Recovers a deleted ensemble's desired state from its retained disks.
fn retained_intent(claims: &[&PersistentVolumeClaim]) -> Option<Ensemble> {
    let remembered = |claim: &PersistentVolumeClaim| store::intent_on_disk(claim.annotations());
    let voted = |claim: &PersistentVolumeClaim| {
        let disk = retained_disk(claim);
        (disk.founded.is_some() && !disk.voters.is_empty()).then_some(disk.voters)
    };
    let ensemble = claims.iter().find_map(|it| remembered(it))?;
    let voters = claims.iter().find_map(|it| voted(it)).unwrap_or_default();
    Some(ensemble.resized_to_voters(&voters))
}

fn retained_disk(claim: &PersistentVolumeClaim) -> RetainedDisk {
    let has = |mark| claim.annotations().contains_key(mark);
    RetainedDisk {
        founded: claim.annotations().get(labels::FOUNDED).cloned(),
        voters: object_facts::ids(&claim.metadata, labels::VOTERS),
        // A disk marked as bootstrapped is in permanent use, so it no longer counts as restoring.
        restored: claim.annotations().contains_key(labels::RESTORED),
        restoring: has(labels::RESTORING) && !has(labels::FOUNDED),
    }
}
