//! Reads what an ensemble's Secrets say about its users, for a comparison with ACLs.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Secret;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::EnsembleName;
use crate::ensemble::security::SUPERUSER;
use crate::manifest::user_records;
use crate::zookeeper::user_acls::KnownUsers;

#[derive(Default)]
pub(crate) struct UserSecrets {
    /// The users, including the superuser.
    pub(crate) users: KnownUsers,
    /// The users whose password was never changed.
    pub(crate) unrotated: BTreeSet<String>,
    /// The digest ids of the passwords that were replaced.
    pub(crate) retired: Vec<String>,
    /// The digest ids of the passwords that a restore generated.
    pub(crate) substitutes: Vec<String>,
    /// The names of the Secrets that may not be read.
    pub(crate) forbidden: BTreeSet<String>,
}

/// Returns no users for an ensemble without an identity.
pub(crate) async fn known_users(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<UserSecrets, Fault> {
    let mut found = UserSecrets::default();
    let secret = name.identity();
    let identity = secret_if_allowed(cluster, &secret, &mut found.forbidden);
    let Some(identity) = identity.await? else {
        return Ok(found);
    };
    found.users.deleted = user_records::revoked_users(&identity);
    let ids = user_records::digest_ids(SUPERUSER, &identity);
    found.users.digest_ids.insert(SUPERUSER.to_owned(), ids);
    for user in user_records::remaining_users(name, &identity) {
        let secret = name.user_secret(&user);
        let retired = user_records::retired_ids(&identity, &user);
        found.retired.extend(retired.into_iter().map(str::to_owned));
        let ids = found.users.digest_ids.entry(user.clone()).or_default();
        if let Some(secret) = secret_if_allowed(cluster, &secret, &mut found.forbidden).await? {
            *ids = user_records::digest_ids(&user, &secret);
            if user_records::is_substitute(&secret) {
                found.substitutes.extend(ids.clone());
            }
            if user_records::has_first_password(&secret) {
                found.unrotated.insert(user);
            }
        }
    }
    Ok(found)
}

/// Gets a Secret, or adds its name to `forbidden`.
pub(crate) async fn secret_if_allowed(
    cluster: &Cluster,
    name: &str,
    forbidden: &mut BTreeSet<String>,
) -> Result<Option<Secret>, Fault> {
    match cluster.get(name).await {
        Err(fault) if fault.is_forbidden() => {
            forbidden.insert(name.to_owned());
            Ok(None)
        }
        found => found,
    }
}
