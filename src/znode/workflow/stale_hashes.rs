//! Explains ACL entries that disagree with the users' Secrets, as they can after a restore.

use crate::backup::known_users;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::security::SUPERUSER;
use crate::ensemble::suggestion::command;
use crate::ensemble::znode_path::ZnodePath;
use crate::text::Text;
use crate::text::text;
use crate::znode::flags::SessionFlags;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::user_acls::KnownUsers;
use crate::zookeeper::user_acls::Mismatch;

/// Returns the users, and a warning if not all of their Secrets could be read.
pub(crate) async fn read_users(
    context: &Context<'_>,
    name: &EnsembleName,
) -> (KnownUsers, Option<String>) {
    let (users, why) = match known_users(context.cluster, name).await {
        Ok(found) => (
            found.users,
            found
                .forbidden
                .first()
                .map(|it| format!("you may not get Secret {it}")),
        ),
        Err(fault) => (KnownUsers::default(), Some(fault.to_string())),
    };
    (
        users,
        why.map(|it| {
            format!("not all password hashes were compared with the users' Secrets: {it}")
        }),
    )
}

pub(crate) fn describe(path: &ZnodePath, user: &str, mismatch: Mismatch) -> String {
    let path = path.as_str();
    match mismatch {
        Mismatch::OtherPassword => format!(
            "the ACL of {path:?} has the hash of a password that is not in the Secret of user {user}"
        ),
        Mismatch::DeletedUser => format!("the ACL of {path:?} admits the deleted user {user}"),
    }
}

/// Says how to move a user's entries in a subtree to its current password.
pub(crate) fn repair_hint(name: &EnsembleName, user: &str, path: &ZnodePath) -> Text {
    // `user create --path` accepts none of these.
    if user == SUPERUSER || path.is_root() || path.is_reserved() {
        let path = path.as_str();
        return text!(
            "to admit the current password instead, set the ACL or the quota of {path:?} again with --superuser"
        );
    }
    command!(
        "kubectl zk user create {} {} --path {}",
        name,
        user,
        path.as_str()
    )
    .purpose("to admit the current password instead")
    .into()
}

/// Returns the hints for a `NoAuth` error whose ACL lacks the current password of the session's user, or of any user for an anonymous session.
pub(crate) async fn explain_refusal(
    context: &Context<'_>,
    name: &EnsembleName,
    flags: &SessionFlags,
    path: &ZnodePath,
    acl: &[Acl],
) -> Option<[Text; 2]> {
    acl.iter().find(|it| it.scheme == "digest")?;
    let (users, _) = read_users(context, name).await;
    let is_locked_out = |user: &str| {
        users
            .digest_ids
            .get(user)
            .is_some_and(|ids| !acl.iter().any(|it| ids.contains(&it.id)))
    };
    let (user, mismatch) = acl
        .iter()
        .filter_map(|it| users.mismatch(it))
        .find(|(user, _)| {
            is_locked_out(user) && flags.login.as_deref().is_none_or(|it| it == *user)
        })?;
    Some([
        text!(
            "{}, for example from a restored backup",
            describe(path, user, mismatch)
        ),
        repair_hint(name, user, path),
    ])
}
