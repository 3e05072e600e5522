//! Compares ACL entries with an ensemble's users. An entry of the digest scheme holds the hash of a
//! password, so ACLs that are older than the users' Secrets disagree with them.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::zookeeper::acl_edit::AclEdit;
use crate::zookeeper::message::stat_and_acl::Acl;

/// What the Secrets say about the users. It has no `Debug`, because it holds hashes.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct KnownUsers {
    /// The digest ids (`USER:HASH`) of each user's valid passwords. A user whose password is
    /// unknown has none, and its entries are not judged.
    pub(crate) digest_ids: BTreeMap<String, Vec<String>>,
    /// The names of deleted users. One that is also in `digest_ids` has been created again.
    pub(crate) deleted: BTreeSet<String>,
}

/// How an entry disagrees with the Secrets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Mismatch {
    /// It admits a password that the user's Secret does not hold.
    OtherPassword,
    /// It admits a deleted user.
    DeletedUser,
}

/// Returns the name that an entry admits by password, SASL login or certificate.
pub(crate) fn admitted_user(entry: &Acl) -> Option<&str> {
    match entry.scheme.as_str() {
        "digest" if revoked_user(entry).is_none() => Some(entry.id.split_once(':')?.0),
        "sasl" => Some(&entry.id),
        "x509" => entry.id.strip_prefix("CN="),
        _ => None,
    }
}

/// Returns the user whose deletion left this entry.
pub(crate) fn revoked_user(entry: &Acl) -> Option<&str> {
    let user = entry.id.strip_suffix(":revoked");
    user.filter(|_| entry.scheme == "digest")
}

/// Returns the user's digest ids that are not `known`, and have a permission that `new` lacks.
pub(crate) fn ids_ahead_of(acl: &[Acl], user: &str, new: &str, known: &[String]) -> Vec<String> {
    acl.iter()
        .filter(|it| it.scheme == "digest" && admitted_user(it) == Some(user))
        .filter(|it| !known.contains(&it.id))
        .filter(|it| AclEdit::Add { old: &it.id, new }.apply(acl).is_some())
        .map(|it| it.id.clone())
        .collect()
}

impl KnownUsers {
    /// Returns the user of an entry that disagrees with the Secrets. Names that were never users
    /// belong to applications with their own passwords, and agree.
    pub(crate) fn mismatch<'a>(&self, entry: &'a Acl) -> Option<(&'a str, Mismatch)> {
        let user = admitted_user(entry)?;
        let Some(ids) = self.digest_ids.get(user) else {
            let is_deleted = self.deleted.contains(user);
            return is_deleted.then_some((user, Mismatch::DeletedUser));
        };
        // Servers show `x` for the hash to a session that may not change the ACL.
        let is_comparable =
            entry.scheme == "digest" && !ids.is_empty() && !entry.id.ends_with(":x");
        (is_comparable && !ids.contains(&entry.id)).then_some((user, Mismatch::OtherPassword))
    }
}
