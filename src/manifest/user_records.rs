//! Reads from Secrets which passwords are valid and which users were deleted.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Secret;

use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::NEXT_PASSWORD;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::identity_secret;
use crate::manifest::identity_secret::PASSWORD;

/// The identity's annotation with every user that was ever deleted. It keeps a restore from
/// reviving them.
pub(crate) const DELETED_USERS: &str = "kubectl-zk/deleted-users";

pub(crate) fn deleted_users(identity: &Secret) -> BTreeSet<String> {
    let annotations = identity.metadata.annotations.iter();
    let list = annotations.filter_map(|it| it.get(DELETED_USERS));
    let names = list.flat_map(|it| it.split_terminator(','));
    names.map(str::to_owned).collect()
}

/// Returns the digest ids of the valid passwords in a user's Secret or in the identity.
pub(crate) fn digest_ids(user: &str, secret: &Secret) -> Vec<String> {
    [PASSWORD, PREVIOUS_PASSWORD, NEXT_PASSWORD]
        .into_iter()
        .filter_map(|key| credential_secrets::text(secret, key))
        .map(|it| identity_secret::digest_id(user, it))
        .collect()
}
