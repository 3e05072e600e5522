//! Finds what an ACL leaves open to everyone, and whether any client can satisfy it.
//! It names the problems that `znode acl audit` reports, such as `world-write`, `unsatisfiable`
//! and, from the users' Secrets, `stale-password` and `deleted-user`.

use crate::ensemble::znode_path::ZnodePath;
use crate::zookeeper::acl_text;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::user_acls::KnownUsers;
use crate::zookeeper::user_acls::Mismatch;
use crate::zookeeper::user_acls::admitted_user;

/// Whether every client has one of these permissions.
pub(crate) fn allows_anyone(acl: &[Acl], perms: i32) -> bool {
    acl.iter().any(|it| {
        matches!(
            (it.scheme.as_str(), it.id.as_str()),
            ("world", "anyone") | ("ip", "0.0.0.0/0")
        ) && it.perms & perms != 0
    })
}

pub(crate) const HIDES_A_HASH: &str = "has a password hash that is hidden from this session";

/// Says why a new znode cannot get this ACL of its parent.
pub(crate) fn obstacle_to_inheritance(acl: &[Acl]) -> Option<&'static str> {
    if acl.iter().any(|it| acl_text::masked_user(it).is_some()) {
        return Some(HIDES_A_HASH);
    }
    let is_read_only = acl.iter().all(|it| it.perms & Acl::WRITE == 0);
    is_read_only.then_some("lets nobody write")
}

/// Returns the names of a znode's problems. `parent` is the parent's ACL, and `missing_schemes` are those that the servers are known to lack.
pub(crate) fn problems(
    path: &ZnodePath,
    acl: &[Acl],
    parent: &[Acl],
    missing_schemes: &[&str],
) -> Vec<&'static str> {
    // ZooKeeper: `DataTree.isSpecialPath`.
    let is_permanent = matches!(
        path.as_str(),
        "/" | "/zookeeper" | "/zookeeper/config" | "/zookeeper/quota"
    );
    let matches_nobody = |it: &Acl| {
        it.perms == 0
            || acl_text::has_invalid_hash(it)
            || missing_schemes.contains(&it.scheme.as_str())
    };
    let checks = [
        ("world-write", allows_anyone(acl, Acl::WRITE)),
        ("world-admin", allows_anyone(acl, Acl::ADMIN)),
        ("world-create", allows_anyone(acl, Acl::CREATE)),
        (
            "world-delete",
            !is_permanent && allows_anyone(parent, Acl::DELETE),
        ),
        ("unsatisfiable", acl.iter().all(matches_nobody)),
    ];
    checks
        .into_iter()
        .filter_map(|(name, applies)| applies.then_some(name))
        .collect()
}

/// Returns the names of the ways in which an ACL disagrees with the users' Secrets. There are none if no user is known.
pub(crate) fn user_problems(acl: &[Acl], users: &KnownUsers) -> Vec<&'static str> {
    let is_unknown =
        |user: &str| !users.digest_ids.is_empty() && !users.digest_ids.contains_key(user);
    let problem = |entry: &Acl| match users.mismatch(entry) {
        Some((_, Mismatch::OtherPassword)) => Some("stale-password"),
        Some((_, Mismatch::DeletedUser)) => Some("deleted-user"),
        None if entry.scheme != "digest" || acl_text::has_invalid_hash(entry) => None,
        None => is_unknown(admitted_user(entry)?).then_some("unknown-user"),
    };
    let mut all: Vec<&str> = acl.iter().filter_map(problem).collect();
    all.sort_unstable();
    all.dedup();
    all
}

#[cfg(test)]
mod tests;
