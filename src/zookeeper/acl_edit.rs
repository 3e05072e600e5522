//! Rewrites or revokes a user's ACL entries after a new password or `user delete`. An entry of the
//! digest scheme holds a hash of the password, and ZooKeeper has no list of users.

use crate::zookeeper::message::stat_and_acl::Acl;

/// A change to the entries of one user. `old` and `new` are ids of the digest scheme.
#[derive(Clone, Copy)]
pub(crate) enum AclEdit<'a> {
    /// Gives `new` the permissions of `old`, which keeps them.
    Add { old: &'a str, new: &'a str },
    /// Moves the permissions of `old` to `new`.
    Replace { old: &'a str, new: &'a str },
    /// Moves the permissions of the user's digest ids to `identities`, as `(scheme, id)`, and
    /// also gives them those of its SASL login and its certificate.
    Reassign {
        user: &'a str,
        identities: &'a [(&'a str, String)],
    },
    /// Moves the permissions of all of the user's identities to an id that no password
    /// matches, because an ACL cannot be empty.
    Revoke { user: &'a str },
}

/// Whether an entry names the user in the digest scheme, with any password.
fn is_digest_of(entry: &Acl, user: &str) -> bool {
    entry.scheme == "digest"
        && entry
            .id
            .split_once(':')
            .is_some_and(|(name, _)| name == user)
}

/// Whether an entry names the user in any scheme.
pub(crate) fn names_user(entry: &Acl, user: &str) -> bool {
    match entry.scheme.as_str() {
        "sasl" => entry.id == user,
        "x509" => entry.id == x509_id(user),
        _ => is_digest_of(entry, user),
    }
}

pub(crate) fn x509_id(user: &str) -> String {
    format!("CN={user}")
}

impl AclEdit<'_> {
    /// Returns the new ACL, or `None` if it grants the same as before.
    pub(crate) fn apply(self, acl: &[Acl]) -> Option<Vec<Acl>> {
        let mut edited: Vec<Acl> = Vec::new();
        for entry in acl.iter().flat_map(|it| self.replacements(it)) {
            if !edited.contains(&entry) {
                edited.push(entry);
            }
        }
        let is_same =
            edited.iter().all(|it| acl.contains(it)) && acl.iter().all(|it| edited.contains(it));
        (!is_same).then_some(edited)
    }

    fn replacements(self, entry: &Acl) -> Vec<Acl> {
        let is = |scheme: &str, id: &str| entry.scheme == scheme && entry.id == id;
        let to = |scheme: &str, id: &str| Acl {
            perms: entry.perms,
            scheme: scheme.to_owned(),
            id: id.to_owned(),
        };
        match self {
            Self::Add { old, new } if is("digest", old) => vec![entry.clone(), to("digest", new)],
            Self::Replace { old, new } if is("digest", old) => vec![to("digest", new)],
            Self::Reassign { user, identities } if names_user(entry, user) => {
                let kept = (!is_digest_of(entry, user)).then(|| entry.clone());
                let added = identities.iter().map(|(scheme, id)| to(scheme, id));
                kept.into_iter().chain(added).collect()
            }
            Self::Revoke { user } if names_user(entry, user) => {
                vec![to("digest", &format!("{user}:revoked"))]
            }
            _ => vec![entry.clone()],
        }
    }
}

/// Gives `user` the permissions that `owners` have or had. Returns `None` if they have none, or if
/// the ACL already says what the user may do.
pub(crate) fn share(
    acl: &[Acl],
    owners: &[String],
    user: &str,
    identities: &[(&str, String)],
) -> Option<Vec<Acl>> {
    let theirs = acl
        .iter()
        .filter(|it| owners.iter().any(|owner| names_user(it, owner)));
    let perms = theirs.fold(0, |all, it| all | it.perms);
    let added = identities.iter().map(|(scheme, id)| Acl {
        perms,
        scheme: (*scheme).to_owned(),
        id: id.clone(),
    });
    (perms != 0 && !acl.iter().any(|it| names_user(it, user)))
        .then(|| acl.iter().cloned().chain(added).collect())
}
#[cfg(test)]
mod tests;
