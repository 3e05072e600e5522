//! Applies and deletes the CronJob, Role and other objects of a backup schedule, and writes the
//! records of the schedule and of the last backup.

use std::collections::BTreeSet;
use std::fmt;

use k8s_openapi::api::batch::v1::CronJob;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::ServiceAccount;
use k8s_openapi::api::rbac::v1::Role;
use k8s_openapi::api::rbac::v1::RoleBinding;
use kube::api::ApiResource;
use kube::api::DeleteParams;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::Preconditions;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::observed::backup_schedule::LastBackup;
use crate::manifest::scheduled_backup_access;
use crate::manifest::scheduled_backup_objects::LAST_BACKUP_KEY;
use crate::manifest::scheduled_backup_objects::Schedule;
use crate::manifest::scheduled_backup_objects::Store;
use crate::manifest::scheduled_backup_record::SCHEDULE_KEY;
use crate::manifest::scheduled_backup_record::ScheduleRecord;
use crate::observation::object_facts;
use crate::rights::Holder;
use crate::rights::binding_name;

/// The attempts at a write that races with other commands.
const ATTEMPTS: usize = 5;

/// The number of objects in a complete schedule.
pub(crate) const OBJECT_COUNT: usize = 5;

/// An existing object with a name that the backup schedule uses.
pub(crate) struct ScheduleObject {
    kind: ApiResource,
    name: String,
    uid: Option<String>,
    annotations: Labels,
    /// Whether the object belongs to the schedule.
    pub(crate) is_ours: bool,
}

impl ScheduleObject {
    /// Returns the annotations if this is the `ServiceAccount`.
    pub(crate) fn account_annotations(&self) -> Option<&Labels> {
        (self.kind.kind == "ServiceAccount").then_some(&self.annotations)
    }
}

/// Returns the kinds of a schedule's objects in deletion order. The CronJob is last, because it
/// proves ownership of the Role, which earlier versions did not label.
fn kinds() -> [ApiResource; OBJECT_COUNT] {
    [
        ApiResource::erase::<RoleBinding>(&()),
        ApiResource::erase::<Role>(&()),
        ApiResource::erase::<ServiceAccount>(&()),
        ApiResource::erase::<ConfigMap>(&()),
        ApiResource::erase::<CronJob>(&()),
    ]
}

/// Returns the existing objects that have the schedule's names, in deletion order.
pub(crate) async fn existing_schedule_objects(
    cluster: &Cluster,
    ensemble: &EnsembleName,
) -> Result<Vec<ScheduleObject>, Fault> {
    let (mut all, mut has_job) = (Vec::new(), false);
    for kind in kinds().into_iter().rev() {
        let name = schedule_object_name(cluster, &kind, ensemble);
        let Some(existing) = cluster.dynamic_api(&kind).get_opt(&name).await? else {
            continue;
        };
        let about = existing.metadata;
        let is_labelled = object_facts::label(&about, labels::MANAGED_BY) == Some(labels::MANAGER);
        has_job |= is_labelled && kind.kind == "CronJob";
        let is_ours = match kind.kind.as_str() {
            // The intent of an ensemble `zk-backup` has that name, too.
            "ConfigMap" => object_facts::is_ours(&about, ensemble),
            _ => is_labelled || has_job,
        };
        all.insert(
            0,
            ScheduleObject {
                kind,
                name,
                uid: about.uid,
                annotations: about.annotations.unwrap_or_default(),
                is_ours,
            },
        );
    }
    Ok(all)
}

fn schedule_object_name(cluster: &Cluster, kind: &ApiResource, ensemble: &EnsembleName) -> String {
    let (namespace, name) = (cluster.namespace.clone(), ensemble.backup_job());
    match kind.kind.as_str() {
        "RoleBinding" => binding_name(&name.clone(), &Holder::ServiceAccount { namespace, name }),
        _ => name,
    }
}

/// Returns the claim or Secret that the schedule's jobs need, if it is known to be missing.
pub(crate) async fn missing_schedule_dependency(
    cluster: &Cluster,
    schedule: &Schedule<'_>,
) -> Option<String> {
    let (kind, name) = match schedule.store {
        Store::Claim(claim) => (ApiResource::erase::<PersistentVolumeClaim>(&()), &**claim),
        Store::Bucket(_) => (ApiResource::erase::<Secret>(&()), schedule.secret?),
    };
    let existing = cluster
        .dynamic_api(&kind)
        .get_metadata_opt(name)
        .await
        .ok()?;
    existing
        .is_none()
        .then(|| format!("{} {name:?}", kind.kind))
}

/// Applies the objects. The CronJob and the Role get a dry run first, because only the API
/// server knows whether the schedule is valid, and whether the user may grant the Role.
pub(crate) async fn apply_schedule(cluster: &Cluster, documents: &[Value]) -> Result<(), Fault> {
    let params = PatchParams::apply(labels::MANAGER).force();
    let tried = documents
        .iter()
        .rev()
        .filter(|it| it["kind"] == "CronJob" || it["kind"] == "Role")
        .map(|it| (it, params.clone().dry_run()));
    let applied = documents.iter().map(|it| (it, params.clone()));
    for (document, params) in tried.chain(applied) {
        apply_schedule_object(cluster, document, &params).await?;
    }
    Ok(())
}

/// Validates the objects with a server-side dry run.
pub(crate) async fn check_schedule(cluster: &Cluster, documents: &[Value]) -> Result<(), Fault> {
    let params = PatchParams::apply(labels::MANAGER).force().dry_run();
    for document in documents {
        match apply_schedule_object(cluster, document, &params).await {
            // Unless the user may bind any Role, the API server looks for the Role, which a dry run has not stored.
            Err(fault) if fault.is_not_found() && document["kind"] == "RoleBinding" => {}
            result => result?,
        }
    }
    Ok(())
}

async fn apply_schedule_object(
    cluster: &Cluster,
    document: &Value,
    params: &PatchParams,
) -> Result<(), Fault> {
    let name = document["metadata"]["name"].as_str().unwrap_or_default();
    for kind in kinds().iter().filter(|it| document["kind"] == it.kind) {
        cluster
            .dynamic_api(kind)
            .patch(name, params, &Patch::Apply(document))
            .await?;
    }
    Ok(())
}

/// Deletes an object unless it has been replaced. Deleting the CronJob also deletes its Jobs.
pub(crate) async fn delete_schedule_object(
    cluster: &Cluster,
    object: &ScheduleObject,
) -> Result<(), Fault> {
    let params = DeleteParams::background().preconditions(Preconditions {
        uid: object.uid.clone(),
        resource_version: None,
    });
    let removed = cluster
        .dynamic_api(&object.kind)
        .delete(&object.name, &params)
        .await;
    match removed.map_err(Fault::from) {
        Err(fault) if !fault.is_not_found() => Err(fault),
        _ => Ok(()),
    }
}

/// Adds these Secrets to those that the Role of the jobs allows them to read.
pub(crate) async fn grant_schedule_secrets(
    cluster: &Cluster,
    ensemble: &EnsembleName,
    secrets: &BTreeSet<String>,
) -> Result<(), Fault> {
    let (api, name) = (cluster.api::<Role>(), ensemble.backup_job());
    let params = PatchParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PatchParams::default()
    };
    let mut attempts = 0;
    loop {
        let mut role = api.get(&name).await?;
        scheduled_backup_access::allow(&mut role, secrets);
        let version = role.metadata.resource_version;
        let patch = json!({"metadata": {"resourceVersion": version}, "rules": role.rules});
        attempts += 1;
        match api
            .patch(&name, &params, &Patch::Merge(patch))
            .await
            .map_err(Fault::from)
        {
            Err(fault) if fault.is_conflict() && attempts < ATTEMPTS => {}
            result => return result.map(drop),
        }
    }
}

/// Records the last backup for `status`.
pub(crate) async fn record_backup(
    cluster: &Cluster,
    name: &EnsembleName,
    last: &LastBackup,
) -> Result<(), Fault> {
    write_record(cluster, name, LAST_BACKUP_KEY, &json!(last).to_string()).await
}

/// Records the schedule for users who may not read its CronJob and Role.
pub(crate) async fn record_schedule(
    cluster: &Cluster,
    name: &EnsembleName,
    record: &ScheduleRecord,
) -> Result<(), Fault> {
    write_record(cluster, name, SCHEDULE_KEY, &record.to_json()).await
}

async fn write_record(
    cluster: &Cluster,
    name: &EnsembleName,
    key: &str,
    value: &str,
) -> Result<(), Fault> {
    let patch = Patch::Merge(json!({"data": {key: value}}));
    let api = cluster.api::<ConfigMap>();
    api.patch(&name.backup_job(), &PatchParams::default(), &patch)
        .await?;
    Ok(())
}

/// `cronjob.batch/zk-backup`
impl fmt::Display for ScheduleObject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = format!("{}.{}", self.kind.kind.to_lowercase(), self.kind.group);
        write!(f, "{}/{}", kind.trim_end_matches('.'), self.name)
    }
}
