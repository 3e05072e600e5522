//! Writes and deletes the Secrets with TLS certificates and users' passwords, and records them in
//! the identity. Also makes the kubelets refresh the mounted Secrets.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use jiff::Timestamp;
use k8s_openapi::ByteString;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Secret;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::PostParams;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::change::delete;
use crate::cluster::change::delete::Kind;
use crate::cluster::change::delete::owned_object;
use crate::cluster::fault::Fault;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::client_record::SecretRegistry;
use crate::ensemble::intent::labels;
use crate::manifest::credential_secrets::NEXT_PASSWORD;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::user_records;
use crate::manifest::user_records::DELETED_USERS;
use crate::manifest::user_records::DELETING_USERS;

/// The attempts at a write that races with other commands.
const ATTEMPTS: usize = 5;

/// Creates a Secret, or replaces the data of the version that was read as `existing`. A Secret
/// that the plugin did not create loses no key, except those that a password change added.
pub(crate) async fn write_secret(
    cluster: &Cluster,
    existing: Option<&Secret>,
    desired: &Secret,
) -> Result<Secret, Fault> {
    send_secret(cluster, existing, desired, false).await
}

/// Like `write_secret`. In a dry run, the API server only validates the write.
pub(crate) async fn send_secret(
    cluster: &Cluster,
    existing: Option<&Secret>,
    desired: &Secret,
    dry_run: bool,
) -> Result<Secret, Fault> {
    let Some(existing) = existing else {
        let params = PostParams {
            dry_run,
            field_manager: Some(labels::MANAGER.to_owned()),
        };
        return Ok(cluster.api().create(&params, desired).await?);
    };
    let is_own = existing
        .labels()
        .get(labels::MANAGED_BY)
        .is_some_and(|it| it == labels::MANAGER);
    let mut data = json!(desired.data);
    for key in existing.data.iter().flat_map(BTreeMap::keys) {
        let is_own_key = is_own || [NEXT_PASSWORD, PREVIOUS_PASSWORD].contains(&key.as_str());
        if is_own_key && data.get(key).is_none() {
            data[key] = Value::Null;
        }
    }
    let mut patch = json!({"data": data});
    for (key, value) in desired.annotations() {
        if key.starts_with("kubectl-zk/") && existing.annotations().get(key) != Some(value) {
            patch["metadata"]["annotations"][key] = value.as_str().into();
        }
    }
    send_secret_patch(cluster, existing, patch, dry_run).await
}

/// Annotates a Secret with a change's id, so that a delayed write of a preempted command
/// conflicts. The Roles of verbs that touch neither users nor data do not allow it.
pub(crate) async fn fence_secret(cluster: &Cluster, name: &str, id: &str) -> Result<(), Fault> {
    let patch = Patch::Merge(json!({"metadata": {"annotations": {labels::CHANGE: id}}}));
    let marked = cluster
        .api::<Secret>()
        .patch(name, &patch_params(), &patch)
        .await;
    match marked.map_err(Fault::from) {
        Err(fault) if !fault.is_not_found() && !fault.is_forbidden() => Err(fault),
        _ => Ok(()),
    }
}

/// Deletes the version that was read.
pub(crate) async fn delete_secret(cluster: &Cluster, secret: &Secret) -> Result<(), Fault> {
    delete::remove(cluster, &owned_object(secret, Kind::Identity), false).await
}

/// Edits the names of the Secrets that the identity records as the ensemble's.
pub(crate) async fn register_secrets(
    cluster: &Cluster,
    name: &EnsembleName,
    edit: impl Fn(&mut BTreeSet<String>),
) -> Result<(), Fault> {
    edit_registry(cluster, name, |it| edit(&mut it.names)).await
}

pub(crate) async fn edit_registry(
    cluster: &Cluster,
    name: &EnsembleName,
    edit: impl Fn(&mut SecretRegistry),
) -> Result<(), Fault> {
    let mut attempts = 0;
    loop {
        let identity: Secret = cluster.api().get(&name.identity()).await?;
        let mut registry = user_records::registry(&identity.metadata);
        edit(&mut registry);
        let changes = user_records::registry_changes(&identity.metadata, &registry);
        if changes.is_empty() {
            return Ok(());
        }
        attempts += 1;
        let patch = json!({"metadata": {"annotations": changes}});
        match patch_secret(cluster, &identity, patch).await {
            Err(fault) if fault.is_conflict() && attempts < ATTEMPTS => {}
            result => return result.map(drop),
        }
    }
}

/// Lists a user in the version of the identity that was read, or records its deletion.
pub(crate) async fn set_user_listed(
    cluster: &Cluster,
    name: &EnsembleName,
    identity: &Secret,
    user: &str,
    digest_ids: &[String],
    is_listed: bool,
) -> Result<(), Fault> {
    let joined = |names: BTreeSet<String>| Value::from(Vec::from_iter(names).join(","));
    let (mut registry, mut annotations) = (user_records::registry(&identity.metadata), json!({}));
    if is_listed {
        registry.names.insert(name.user_secret(user));
    } else {
        registry.names.remove(&name.user_secret(user));
        registry.remove_clients(name, user);
        let mut deleted = user_records::deleted_users(identity);
        deleted.insert(user.to_owned());
        annotations[DELETED_USERS] = joined(deleted);
    }
    for (key, list) in user_records::registry_changes(&identity.metadata, &registry) {
        annotations[key] = list.into();
    }
    let mut deleting = user_records::deleting_users(identity);
    if deleting.remove(user) {
        annotations[DELETING_USERS] = joined(deleting);
    }
    let mut patch = json!({"metadata": {"annotations": annotations}});
    if !is_listed {
        let revocation =
            user_records::new_revocation(identity, user, digest_ids, cluster.api_time());
        patch["data"][user_records::revoked_key(user)] = json!(ByteString(revocation.into_bytes()));
        patch["data"][user_records::applied_key(user)] = Value::Null;
        patch["data"][user_records::retired_key(user)] = Value::Null;
    }
    patch_secret(cluster, identity, patch).await.map(drop)
}

/// Records that a deletion has begun, in the version of the identity that was read.
pub(crate) async fn mark_user_deleting(
    cluster: &Cluster,
    identity: &Secret,
    user: &str,
) -> Result<(), Fault> {
    let mut names = user_records::deleting_users(identity);
    names.insert(user.to_owned());
    let names = Vec::from_iter(names).join(",");
    let patch = json!({"metadata": {"annotations": {DELETING_USERS: names}}});
    patch_secret(cluster, identity, patch).await.map(drop)
}

/// Records the digest ids of a user's ACLs, in the version of the identity that was read.
/// The ids that they replace are kept as retired.
pub(crate) async fn record_applied_ids(
    cluster: &Cluster,
    identity: &Secret,
    user: &str,
    ids: &[String],
    previous: Option<&str>,
) -> Result<(), Fault> {
    let encoded = |text: String| json!(ByteString(text.into_bytes()));
    let mut retired = BTreeSet::from_iter(user_records::retired_ids(identity, user));
    retired.extend(user_records::applied_ids(identity, user));
    retired.extend(previous);
    let mut data = json!({});
    data[user_records::applied_key(user)] = encoded(ids.join("\n"));
    if !retired.is_empty() {
        data[user_records::retired_key(user)] = encoded(Vec::from_iter(retired).join("\n"));
    }
    patch_secret(cluster, identity, json!({"data": data}))
        .await
        .map(drop)
}

/// Annotates the servers' pods, which makes their kubelets update mounted Secrets at once
/// instead of within a minute or two.
pub(crate) async fn refresh_secret_volumes(
    cluster: &Cluster,
    seen: &Observed,
) -> Result<(), Fault> {
    let patch = Patch::Merge(
        json!({"metadata": {"annotations": {labels::REFRESHED: Timestamp::now().to_string()}}}),
    );
    for (_, pod) in seen.tls_servers(TrustDomain::Quorum) {
        cluster
            .api::<Pod>()
            .patch(&pod.name, &patch_params(), &patch)
            .await?;
    }
    Ok(())
}

async fn patch_secret(cluster: &Cluster, existing: &Secret, patch: Value) -> Result<Secret, Fault> {
    send_secret_patch(cluster, existing, patch, false).await
}

async fn send_secret_patch(
    cluster: &Cluster,
    existing: &Secret,
    mut patch: Value,
    dry_run: bool,
) -> Result<Secret, Fault> {
    let params = PatchParams {
        dry_run,
        ..patch_params()
    };
    patch["metadata"]["resourceVersion"] = existing.resource_version().into();
    Ok(cluster
        .api()
        .patch(&existing.name_any(), &params, &Patch::Merge(patch))
        .await?)
}

fn patch_params() -> PatchParams {
    PatchParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PatchParams::default()
    }
}
