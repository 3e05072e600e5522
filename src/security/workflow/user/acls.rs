//! Performs the steps that change a user's entries in ACLs: granting a `--path`, following a new
//! password, and revoking access, with a pause between the passes.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::cluster::server::access::ServerSession;
use crate::ensemble::Chroot;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::credential_secrets::NEXT_PASSWORD;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::identity_secret::PASSWORD;
use crate::manifest::user_records;
use crate::security::workflow::user::account::Account;
use crate::security::workflow::user::preflight::is_unexplained;
use crate::workflow::credentials::acl_rewrite::rewrite_in;
use crate::workflow::credentials::acl_rewrite::znode_error;
use crate::workflow::credentials::user_paths::identities;
use crate::workflow::credentials::user_paths::keep_occupied;
use crate::zookeeper::acl_edit::AclEdit;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::CreateMode;
use crate::zookeeper::message::stat_and_acl::Acl;

/// The pause between the passes of a revocation. A client that still creates znodes shows in it.
const REVOCATION_PAUSE: Duration = Duration::from_secs(2);

/// Creates the znode, and missing parents that everyone may only read. In an existing subtree, it
/// replaces no hash but those of the Secret and the `approved` ones.
pub(super) async fn grant_path(
    account: &Account<'_>,
    mut session: ServerSession,
    path: &Chroot,
    approved: &BTreeSet<String>,
) -> Result<(), Error> {
    let (context, user) = (account.context, account.user);
    let mut known = account.digest_ids();
    let identities = identities(&account.ensemble, user, &known);
    let entry = |(scheme, id): &(&str, String)| Acl {
        perms: Acl::ALL,
        scheme: (*scheme).to_owned(),
        id: id.clone(),
    };
    let root = path.path().unwrap_or_default();
    let mut is_new = false;
    for znode in path.nodes() {
        let acl = if znode == root {
            identities.iter().map(entry).collect()
        } else {
            vec![Acl::world(Acl::READ)]
        };
        is_new = match session
            .create(znode, &[], &acl, CreateMode::Persistent)
            .await
        {
            Ok(_) => true,
            Err(SessionError::Server(Code::NodeExists)) => false,
            Err(why) => return Err(znode_error(znode, why)),
        };
    }
    keep_occupied(&mut session, root).await?;
    if is_new {
        drop(session.close().await);
        context
            .ui
            .status(&format!("znode {root} created for user {user} alone"));
        return Ok(());
    }
    known.extend(approved.iter().cloned());
    let reassign = AclEdit::Reassign {
        user,
        identities: &identities,
    };
    let edit = |acl: &[Acl]| {
        let (kept, rest): (Vec<Acl>, Vec<Acl>) = acl
            .iter()
            .cloned()
            .partition(|it| is_unexplained(it, user, &known));
        Some([reassign.apply(&rest)?, kept].concat())
    };
    rewrite_in(context, session, root, Duration::ZERO, &edit).await
}

/// Gives the two passwords of a change each other's permissions. An unusable password between them
/// leaves the Secret, and so the ACLs.
pub(super) async fn extend(account: &Account<'_>, session: ServerSession) -> Result<(), Error> {
    let ids = [PREVIOUS_PASSWORD, PASSWORD, NEXT_PASSWORD].map(|key| account.digest_id(key));
    let both = |old, new| {
        [
            AclEdit::Add { old, new },
            AclEdit::Add { old: new, new: old },
        ]
    };
    let edits: Vec<AclEdit<'_>> = match ids.each_ref().map(Option::as_deref) {
        [Some(old), Some(unusable), Some(new)] if account.state.problem().is_some() => {
            [AclEdit::Replace { old: unusable, new }]
                .into_iter()
                .chain(both(old, new))
                .collect()
        }
        [Some(old), Some(new), _] | [None, Some(old), Some(new)] => both(old, new).into(),
        _ => Vec::new(),
    };
    apply_everywhere(account, session, &edits).await
}

/// Gives the current password the permissions of the recorded or `lost` one, which keeps working.
pub(super) async fn admit(
    account: &Account<'_>,
    session: ServerSession,
    lost: &[String],
) -> Result<(), Error> {
    let new = account.digest_id(PASSWORD);
    let mut applied = user_records::applied_ids(&account.identity, account.user);
    if applied.is_empty() {
        applied.extend(lost.iter().map(String::as_str));
    }
    let add = |old| new.as_deref().map(|new| AclEdit::Add { old, new });
    let edits: Vec<_> = applied.into_iter().filter_map(add).collect();
    apply_everywhere(account, session, &edits).await
}

async fn apply_everywhere(
    account: &Account<'_>,
    session: ServerSession,
    edits: &[AclEdit<'_>],
) -> Result<(), Error> {
    let edit = |acl: &[Acl]| {
        let mut edited: Option<Vec<Acl>> = None;
        for edit in edits {
            edited = edit.apply(edited.as_deref().unwrap_or(acl)).or(edited);
        }
        edited
    };
    rewrite_in(account.context, session, "/", Duration::ZERO, &edit).await
}

pub(super) async fn replace_old(
    account: &Account<'_>,
    session: ServerSession,
) -> Result<(), Error> {
    let [old, new] = [PREVIOUS_PASSWORD, PASSWORD].map(|key| account.digest_id(key));
    let edit = |acl: &[Acl]| {
        AclEdit::Replace {
            old: old.as_deref()?,
            new: new.as_deref()?,
        }
        .apply(acl)
    };
    rewrite_in(account.context, session, "/", REVOCATION_PAUSE, &edit).await
}

pub(super) async fn revoke(account: &Account<'_>, session: ServerSession) -> Result<(), Error> {
    let edit = |acl: &[Acl]| AclEdit::Revoke { user: account.user }.apply(acl);
    rewrite_in(account.context, session, "/", REVOCATION_PAUSE, &edit).await
}

/// A client that keeps creating znodes must not hold up the rollout that ends its login.
pub(super) async fn revoke_early(
    account: &Account<'_>,
    session: ServerSession,
) -> Result<(), Error> {
    match apply_everywhere(account, session, &[AclEdit::Revoke { user: account.user }]).await {
        Err(error) if error.kind == Kind::Refused => Ok(()),
        result => result,
    }
}
