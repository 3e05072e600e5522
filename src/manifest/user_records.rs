//! Reads and writes the records of which passwords are valid, which users were deleted, and which
//! client Secrets exist. They are annotations and keys of the identity and of the users' Secrets.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use crate::ensemble::EnsembleName;
use crate::ensemble::certificate::client_record::ClientRecord;
use crate::ensemble::certificate::client_record::SecretRegistry;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::user_logins::AppliedPassword;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::NEXT_PASSWORD;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::identity_secret;
use crate::manifest::identity_secret::PASSWORD;

/// The identity's annotation with every user that was ever deleted. It keeps a restore from
/// reviving them.
pub(crate) const DELETED_USERS: &str = "kubectl-zk/deleted-users";

/// The identity's annotation with the users whose deletion has begun and not finished.
pub(crate) const DELETING_USERS: &str = "kubectl-zk/deleting-users";

/// The identity's annotation with the client Secrets that have a custom name or namespace.
const CLIENT_SECRETS: &str = "kubectl-zk/client-secrets";

/// The annotation of the identity that lists `NAMESPACE/NAME=TIME` for each of those in another namespace.
const CLIENT_EXPIRY: &str = "kubectl-zk/client-expiry";

/// The annotation of a user's Secret with the revision of a password that a restore generated.
const SUBSTITUTE: &str = "kubectl-zk/substitute";

pub(crate) fn registry(identity: &ObjectMeta) -> SecretRegistry {
    SecretRegistry {
        names: identity_secret::registered_in(identity),
        expiry: names(identity, CLIENT_EXPIRY)
            .iter()
            .filter_map(|entry| {
                let (secret, time) = entry.split_once('=')?;
                Some((secret.to_owned(), time.parse().ok()?))
            })
            .collect(),
        custom: names(identity, CLIENT_SECRETS)
            .iter()
            .filter_map(|it| ClientRecord::from_entry(it))
            .collect(),
    }
}

/// Returns the annotations that must change for an identity to have this registry.
pub(crate) fn registry_changes(
    identity: &ObjectMeta,
    desired: &SecretRegistry,
) -> BTreeMap<&'static str, String> {
    let entries = desired.custom.iter().map(ClientRecord::entry).collect();
    [
        (labels::SECRETS, desired.names.clone()),
        (CLIENT_SECRETS, entries),
        (
            CLIENT_EXPIRY,
            desired
                .expiry
                .iter()
                .map(|(secret, time)| format!("{secret}={time}"))
                .collect(),
        ),
    ]
    .into_iter()
    .filter(|(key, list)| *list != names(identity, key))
    .map(|(key, list)| (key, Vec::from_iter(list).join(",")))
    .collect()
}

/// Includes the superuser once it has had another password.
pub(crate) fn deleted_users(identity: &Secret) -> BTreeSet<String> {
    names(&identity.metadata, DELETED_USERS)
}

pub(crate) fn deleting_users(identity: &Secret) -> BTreeSet<String> {
    names(&identity.metadata, DELETING_USERS)
}

/// The listed users, without those whose deletion has begun.
pub(crate) fn remaining_users(name: &EnsembleName, identity: &Secret) -> BTreeSet<String> {
    let listed = identity_secret::registered(identity);
    let listed: BTreeSet<String> = listed
        .iter()
        .filter_map(|it| name.user_of_secret(it))
        .collect();
    &listed - &deleting_users(identity)
}

/// The users that were deleted, or whose deletion has begun.
pub(crate) fn revoked_users(identity: &Secret) -> BTreeSet<String> {
    &deleted_users(identity) | &deleting_users(identity)
}

/// The identity's key with the digest ids, one per line, that a user's ACLs were last given. The
/// user's own Secret cannot hold them, because another tool may replace it.
pub(crate) fn applied_key(user: &str) -> String {
    format!("applied.{user}")
}

pub(crate) fn applied_ids<'a>(identity: &'a Secret, user: &str) -> Vec<&'a str> {
    let text = credential_secrets::text(identity, &applied_key(user));
    text.unwrap_or_default().lines().collect()
}

/// The identity's key with the digest ids that a later password has replaced. The revision in the
/// user's Secret does not count the changes of other tools.
pub(crate) fn retired_key(user: &str) -> String {
    format!("retired.{user}")
}

pub(crate) fn retired_ids<'a>(identity: &'a Secret, user: &str) -> Vec<&'a str> {
    let text = credential_secrets::text(identity, &retired_key(user));
    text.unwrap_or_default().lines().collect()
}

pub(crate) fn current_id(user: &str, secret: &Secret) -> Option<String> {
    credential_secrets::text(secret, PASSWORD).map(|it| identity_secret::digest_id(user, it))
}

pub(crate) fn applied_password(
    identity: &Secret,
    user: &str,
    secret: Option<&Secret>,
) -> AppliedPassword {
    let current = secret.and_then(|it| current_id(user, it));
    match applied_ids(identity, user)[..] {
        [] => AppliedPassword::Unrecorded,
        [id] if Some(id) == current.as_deref() => AppliedPassword::Current,
        _ => AppliedPassword::Other,
    }
}

/// Returns the digest ids of the valid passwords in a user's Secret or in the identity.
pub(crate) fn digest_ids(user: &str, secret: &Secret) -> Vec<String> {
    [PASSWORD, PREVIOUS_PASSWORD, NEXT_PASSWORD]
        .into_iter()
        .filter_map(|key| credential_secrets::text(secret, key))
        .map(|it| identity_secret::digest_id(user, it))
        .collect()
}

/// Whether `user passwd` has never changed this Secret. The plugin's own Secrets start at revision
/// 1, and others have none.
pub(crate) fn has_first_password(secret: &Secret) -> bool {
    let mut all = secret.metadata.labels.iter().flatten();
    let is_own = all.any(|(key, it)| key == labels::MANAGED_BY && it == labels::MANAGER);
    credential_secrets::password_revision(secret) <= u32::from(is_own)
}

/// Marks a password that a restore generated because the user's own was lost. The restored ACLs
/// admit both.
pub(crate) fn marked_as_substitute(mut secret: Secret) -> Secret {
    let revision = credential_secrets::password_revision(&secret).to_string();
    let annotations = secret.metadata.annotations.get_or_insert_default();
    annotations.insert(SUBSTITUTE.to_owned(), revision);
    secret
}

pub(crate) fn is_substitute(secret: &Secret) -> bool {
    let revision = credential_secrets::password_revision(secret).to_string();
    names(&secret.metadata, SUBSTITUTE).contains(&revision)
}

/// The lists in the identity's annotations. A restore leaves them on the first disk's claim, for
/// the identity that `create` writes.
#[derive(Default)]
pub(crate) struct IdentityRecords {
    pub(crate) secrets: BTreeSet<String>,
    pub(crate) deleted_users: BTreeSet<String>,
    pub(crate) client_entries: BTreeSet<String>,
}

impl IdentityRecords {
    pub(crate) fn of(metadata: &ObjectMeta) -> Self {
        Self {
            secrets: names(metadata, labels::SECRETS),
            deleted_users: names(metadata, DELETED_USERS),
            client_entries: names(metadata, CLIENT_SECRETS),
        }
    }

    /// Returns the annotations that must change for an object to have these records too.
    pub(crate) fn annotations_for(&self, metadata: &ObjectMeta) -> BTreeMap<String, String> {
        [
            (labels::SECRETS, &self.secrets),
            (DELETED_USERS, &self.deleted_users),
            (CLIENT_SECRETS, &self.client_entries),
        ]
        .into_iter()
        .filter(|(key, added)| !added.is_subset(&names(metadata, key)))
        .map(|(key, added)| {
            (
                key.to_owned(),
                Vec::from_iter(added | &names(metadata, key)).join(","),
            )
        })
        .collect()
    }

    pub(crate) fn added_to(&self, mut identity: Secret) -> Secret {
        let changed = self.annotations_for(&identity.metadata);
        identity
            .metadata
            .annotations
            .get_or_insert_default()
            .extend(changed);
        identity
    }
}

fn names(metadata: &ObjectMeta, annotation: &str) -> BTreeSet<String> {
    let list = metadata
        .annotations
        .iter()
        .filter_map(|it| it.get(annotation));
    let names = list.flat_map(|it| it.split_terminator(','));
    names.map(str::to_owned).collect()
}

/// The key of the identity with the time of a user's last deletion, and then the digest id of each
/// password that a deletion has revoked, one per line.
pub(crate) fn revoked_key(user: &str) -> String {
    format!("revoked.{user}")
}

/// Returns what that key holds. Earlier releases did not write it.
pub(crate) fn revocation<'a>(identity: &'a Secret, user: &str) -> Option<(i64, Vec<&'a str>)> {
    let mut lines = credential_secrets::text(identity, &revoked_key(user))?.lines();
    Some((lines.next()?.parse().ok()?, lines.collect()))
}

/// Returns the value of that key for a user who is deleted now.
pub(crate) fn new_revocation(
    identity: &Secret,
    user: &str,
    current: &[String],
    now: i64,
) -> String {
    let (_, earlier) = revocation(identity, user).unwrap_or_default();
    let current = current.iter().map(String::as_str).collect();
    let ids = [
        earlier,
        current,
        applied_ids(identity, user),
        retired_ids(identity, user),
    ]
    .concat();
    format!("{now}\n{}", ids.join("\n"))
}
