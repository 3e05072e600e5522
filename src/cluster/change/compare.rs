//! Compares an ensemble's objects with their desired state, without changing them. A dry run shows
//! what the API server would store, so its defaults do not count as differences.
//! `diff`, `update` and `apply` find drift and pending changes this way.

use futures::FutureExt as _;
use futures::future::join_all;
use k8s_openapi::api::apps::v1::ControllerRevision;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PodTemplateSpec;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::apimachinery::pkg::runtime::RawExtension;
use kube::Resource as _;
use kube::ResourceExt as _;
use kube::api::ListParams;
use kube::api::Patch;
use kube::api::PatchParams;
use serde_json::Value;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::change::custom_metadata::CreateOnceObject;
use crate::cluster::change::custom_metadata::claim_differences;
use crate::cluster::change::custom_metadata::create_once_objects;
use crate::cluster::change::delete::Kind;
use crate::cluster::change::delete::owned_of_kind;
use crate::cluster::change::external_edit_reversal::is_refusal;
use crate::cluster::change::external_edit_reversal::predict_revert;
use crate::cluster::change::service_ip_config_map::AddressFile;
use crate::cluster::change::service_ip_config_map::address_file_from;
use crate::cluster::change::service_ip_config_map::is_same;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::diff::Difference;
use crate::ensemble::diff::Naming;
use crate::ensemble::diff::object_changes;
use crate::ensemble::intent::labels;
use crate::manifest;
use crate::manifest::Objects;
use crate::observation::object_facts;
use crate::observation::object_facts::apply_preview::preview_apply;
use crate::observation::object_facts::externally_edited_fields::external_fields;
use crate::observation::object_facts::externally_edited_fields::revert_fields;
use crate::observation::object_facts::qualified_name;

/// How an object differs from its desired state.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Compared {
    /// The object in `-o name` format.
    pub(crate) object: String,
    /// The kind of difference.
    pub(crate) state: State,
    /// Each field that differs: the current value, and the desired one.
    pub(crate) fields: Vec<Difference>,
    /// Whether the object must be recreated and would lose externally set fields.
    pub(crate) loses_fields: bool,
    /// The server whose pod template differs, and the desired template.
    pub(crate) template: Option<(ServerId, Box<PodTemplateSpec>)>,
}

/// The kind of difference between an object and its desired state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum State {
    /// The object is missing.
    Missing,
    /// The object exists and differs.
    Differs,
    /// The object exists and should not.
    Unwanted,
}

/// The method for predicting the result of an apply.
#[derive(Clone, Copy, Debug)]
pub(crate) enum CompareMethod {
    /// A server-side dry run.
    DryRun {
        /// Includes fields that other managers own.
        force: bool,
    },
    /// A local merge with the live object, for read-only users. Omits the defaults of new fields,
    /// and a NetworkPolicy that the user may not read.
    Reading,
}

/// Returns the objects that differ from the desired state. Fails if the API server rejects a
/// dry run.
pub(crate) async fn compare(
    cluster: &Cluster,
    desired: &Ensemble,
    by: CompareMethod,
) -> Result<Vec<Compared>, Fault> {
    Box::pin(compare_with(cluster, desired, by, Naming::Stored)).await
}

/// Like `compare`, with a choice of the fields' names.
pub(crate) async fn compare_with(
    cluster: &Cluster,
    desired: &Ensemble,
    by: CompareMethod,
    naming: Naming,
) -> Result<Vec<Compared>, Fault> {
    let Objects {
        intent: _,
        budget,
        network_policy,
        services,
        config,
        stateful_sets,
    } = manifest::build(desired);
    let budget = async {
        if desired.disruption_budget_disabled {
            unwanted_budget(cluster, &desired.name).await
        } else {
            compare_one(cluster, &budget, by, naming).await
        }
    };
    let policy = async {
        let policy = match &network_policy {
            Some(policy) => compare_one(cluster, policy, by, naming).await,
            None => unwanted_policy(cluster, &desired.name).await,
        };
        match (policy, by) {
            (Err(fault), CompareMethod::Reading) if fault.is_forbidden() => Ok(None),
            (policy, _) => policy,
        }
    };
    let mut objects = vec![budget.boxed(), policy.boxed()];
    objects.extend(
        services
            .iter()
            .map(|it| compare_one(cluster, it, by, naming).boxed()),
    );
    objects.push(compare_one(cluster, &config, by, naming).boxed());
    objects.push(compare_addresses(cluster, desired, by, naming).boxed());
    let with_secret = matches!(by, CompareMethod::DryRun { .. });
    let sets = stateful_sets
        .into_iter()
        .map(|it| compare_set(cluster, it, by, naming));
    let (objects, unapplied, sets) = futures::join!(
        join_all(objects),
        Box::pin(create_once_objects(cluster, desired, with_secret)),
        join_all(sets)
    );
    // The first error in this order is reported, whichever response came first.
    let mut compared: Vec<_> = objects.into_iter().collect::<Result<_, _>>()?;
    compared.extend(unapplied?.into_iter().map(|it| metadata_diff(it, desired)));
    for set in sets {
        compared.push(set?);
    }
    Ok(compared.into_iter().flatten().collect())
}

/// Reads an object. The permissions for `status` allow `list` on most kinds, but not `get`.
async fn read<K: Object>(
    cluster: &Cluster,
    name: &str,
    by: CompareMethod,
) -> Result<Option<K>, Fault> {
    if matches!(by, CompareMethod::DryRun { .. }) || K::kind(&()) == NetworkPolicy::kind(&()) {
        return cluster.get(name).await;
    }
    let named = ListParams::default().fields(&format!("metadata.name={name}"));
    Ok(lists::list(&cluster.api::<K>(), &named)
        .await?
        .into_iter()
        .find(|it| it.name_any() == name))
}

async fn compare_one<K: Object>(
    cluster: &Cluster,
    object: &K,
    by: CompareMethod,
    naming: Naming,
) -> Result<Option<Compared>, Fault> {
    let live: Option<K> = read(cluster, &object.name_any(), by).await?;
    let Some(live) = live else {
        return Ok(Some(missing(object)));
    };
    let (desired, taken) = predict_apply(cluster, object, &live, by).await?;
    Ok(object_diff(object, &live, &desired, taken, naming))
}

async fn compare_addresses(
    cluster: &Cluster,
    desired: &Ensemble,
    by: CompareMethod,
    naming: Naming,
) -> Result<Option<Compared>, Fault> {
    let existing = read(cluster, &desired.name.addresses(), by).await?;
    let AddressFile {
        live: existing,
        desired: wanted,
    } = address_file_from(cluster, desired, existing).await?;
    Ok(wanted.and_then(|wanted| match existing {
        None => Some(missing(&wanted)),
        Some(existing) if is_same(&existing, &wanted) => None,
        Some(existing) => {
            let mut wished = existing.clone();
            wished.metadata = labels::with_user_metadata(desired, wished.metadata);
            wished
                .metadata
                .labels
                .get_or_insert_default()
                .extend(wanted.metadata.labels.unwrap_or_default());
            wished.data = wanted.data;
            object_diff(&existing, &existing, &wished, false, naming)
        }
    }))
}

/// A StatefulSet's claim templates are immutable, so they are compared separately.
async fn compare_set(
    cluster: &Cluster,
    mut set: StatefulSet,
    by: CompareMethod,
    naming: Naming,
) -> Result<Option<Compared>, Fault> {
    let live: Option<StatefulSet> = read(cluster, &set.name_any(), by).await?;
    let live = live.filter(|live| live.metadata.deletion_timestamp.is_none());
    let id = object_facts::server_id(&set.metadata);
    let Some(live) = live else {
        return Ok(Some(missing(&set)));
    };
    let of_claims = claim_differences(&live, &set);
    let loses_fields = !of_claims.is_empty() && has_external_values(&live, &set);
    if let (Some(to), Some(from)) = (&mut set.spec, &live.spec) {
        to.volume_claim_templates
            .clone_from(&from.volume_claim_templates);
    }
    let (desired, taken) = predict_apply(cluster, &set, &live, by).await?;
    let template = |set: &StatefulSet| set.spec.as_ref().map(|spec| spec.template.clone());
    let renewed = template(&desired).filter(|desired| template(&live).as_ref() != Some(desired));
    let mut compared = object_diff(&set, &live, &desired, taken, naming);
    if !of_claims.is_empty() {
        let unchanged = Compared {
            state: State::Differs,
            ..missing(&set)
        };
        compared.get_or_insert(unchanged).fields.extend(of_claims);
    }
    Ok(compared.map(|compared| Compared {
        loses_fields,
        template: id.zip(renewed.map(Box::new)),
        ..compared
    }))
}

/// Whether the `ControllerRevision` named by a pod's label has this template. If so, the
/// controller reuses that revision, and the pod is not outdated.
pub(crate) async fn is_revision_of(
    cluster: &Cluster,
    revision: &str,
    template: &PodTemplateSpec,
) -> Result<bool, Fault> {
    let kept: Option<ControllerRevision> = cluster.get(revision).await?;
    let data = kept.and_then(|kept| kept.data);
    let patch = data.map(|RawExtension(patch)| patch["spec"]["template"].clone());
    let kept: Option<PodTemplateSpec> = patch.and_then(|it| serde_json::from_value(it).ok());
    Ok(kept.as_ref() == Some(template))
}

async fn unwanted_budget(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Option<Compared>, Fault> {
    let mut own = owned_of_kind::<PodDisruptionBudget>(cluster, name, Kind::Budget).await?;
    let Some(budget) = own.pop() else {
        return Ok(None);
    };
    Ok(Some(Compared {
        object: budget.to_string(),
        state: State::Unwanted,
        ..missing(&PodDisruptionBudget::default())
    }))
}

async fn unwanted_policy(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<Option<Compared>, Fault> {
    let live: Option<NetworkPolicy> = cluster.get(name.as_str()).await?;
    let ours = live.filter(|policy| object_facts::is_ours(&policy.metadata, name));
    Ok(ours.map(|policy| Compared {
        state: State::Unwanted,
        ..missing(&policy)
    }))
}

/// Predicts the object after an apply, which with force also reverts external edits. Also
/// returns whether there are such edits to revert.
async fn predict_apply<K: Object>(
    cluster: &Cluster,
    object: &K,
    live: &K,
    by: CompareMethod,
) -> Result<(K, bool), Fault> {
    let (taken, force) = match by {
        CompareMethod::Reading => {
            let (desired, taken) = preview_apply(live, object);
            return typed(desired).map(|it| (it, taken));
        }
        CompareMethod::DryRun { force: true } => {
            (Box::pin(predict_revert(cluster, object)).await?, true)
        }
        CompareMethod::DryRun { force: false } => (None, false),
    };
    let Some(taken) = taken else {
        return Ok((dry_run_apply(cluster, object, force).await?, false));
    };
    let desired = match dry_run_apply(cluster, object, force).await {
        Ok(applied) => without_external_edits(&applied, &taken),
        // The apply is valid only after the external edits are reverted.
        Err(fault) if is_refusal(&fault) => taken,
        Err(fault) => return Err(fault),
    };
    typed(desired).map(|it| (it, true))
}

/// Returns the result of a dry-run apply.
async fn dry_run_apply<K: Object>(cluster: &Cluster, object: &K, force: bool) -> Result<K, Fault> {
    let params = PatchParams {
        dry_run: true,
        force,
        ..PatchParams::apply(labels::MANAGER).validation_strict()
    };
    let name = object.name_any();
    let api = cluster.api::<K>();
    let applied = api.patch(&name, &params, &Patch::Apply(object)).await;
    applied.map_err(|error| Fault::from(error).about(&qualified_name(object)))
}

/// A field that another manager has set back to the desired value stays in its ownership.
fn has_external_values(live: &StatefulSet, desired: &StatefulSet) -> bool {
    let mut reverted = value(live);
    revert_fields(
        &mut reverted,
        &external_fields(&live.metadata),
        &value(desired),
    );
    reverted != value(live)
}

fn missing<K: Object>(object: &K) -> Compared {
    Compared {
        object: qualified_name(object),
        state: State::Missing,
        fields: Vec::new(),
        template: None,
        loses_fields: false,
    }
}

fn typed<K: Object>(object: Value) -> Result<K, Fault> {
    serde_json::from_value(object).map_err(|error| Fault::Answer(error.to_string()))
}

fn value<K: Object>(object: &K) -> Value {
    serde_json::to_value(object).unwrap_or_default()
}

/// `taken` means that another manager set a field, even if to the same value.
fn object_diff<K: Object>(
    object: &K,
    live: &K,
    desired: &K,
    taken: bool,
    naming: Naming,
) -> Option<Compared> {
    let fields = object_changes(
        &comparable_fields(live),
        &comparable_fields(desired),
        naming,
    );
    (taken || !fields.is_empty()).then(|| Compared {
        state: State::Differs,
        fields,
        ..missing(object)
    })
}

/// Returns the applied object, with the fields that other managers still own set to their values in
/// `taken`.
fn without_external_edits<K: Object>(applied: &K, taken: &Value) -> Value {
    let mut desired = value(applied);
    revert_fields(&mut desired, &external_fields(applied.meta()), taken);
    desired
}

/// Strips the fields that the API server maintains.
fn comparable_fields<K: Object>(object: &K) -> Value {
    let mut value = value(object);
    if let Some(object) = value.as_object_mut() {
        object.remove("status");
    }
    if let Some(metadata) = value["metadata"].as_object_mut() {
        metadata.retain(|key, _| ["labels", "annotations"].contains(&key.as_str()));
    }
    value
}

fn metadata_diff(unapplied: CreateOnceObject, desired: &Ensemble) -> Option<Compared> {
    let fields = unapplied.differences(desired);
    (!fields.is_empty()).then_some(Compared {
        object: unapplied.object,
        state: State::Differs,
        fields,
        template: None,
        loses_fields: false,
    })
}
