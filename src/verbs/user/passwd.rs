//! `user passwd`: replaces a user's password in two commands, between which clients move to it.
//!
//! A new password is stored before any ACL has it, and becomes current only when all ACLs have it.

use crate::engine::id_generation::new_password;
use crate::error::Error;
use crate::manifest::credential_secrets::NEXT_PASSWORD;
use crate::manifest::credential_secrets::PASSWORD_REVISION;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::credential_secrets::with_values;
use crate::manifest::identity_secret::PASSWORD;
use crate::verbs::user::account::Account;
use crate::zookeeper::acl_edit::AclEdit;

pub(super) async fn rotate(account: &Account<'_>) -> Result<(), Error> {
    let Account {
        context,
        user,
        secret_name,
        ..
    } = account;
    let (secret, current) = account.require_password()?;
    if let Some(previous) = account.value(PREVIOUS_PASSWORD) {
        context.ui.warning(&format!(
            "user {user} has a new password already, and gets no other before --drop-old"
        ));
        extend_acls(account, previous, current).await?;
    } else {
        account.require_restartable().await?;
        if account.ensemble.security.has_sasl() {
            account.confirm(&format!("Change the password of user {user}? Its SASL clients cannot connect until they have the new one."))?;
        }
        let next = account
            .value(NEXT_PASSWORD)
            .map_or_else(new_password, |it| Ok(it.to_owned()))?;
        let staged = context
            .cluster
            .write_secret(
                Some(secret),
                &with_values(secret, &[(NEXT_PASSWORD, Some(&next))]),
            )
            .await?;
        extend_acls(account, current, &next).await?;
        let revision = account.next_revision().to_string();
        let values = [
            (PASSWORD, Some(next.as_str())),
            (PREVIOUS_PASSWORD, Some(current)),
            (NEXT_PASSWORD, None),
            (PASSWORD_REVISION, Some(&revision)),
        ];
        context
            .cluster
            .write_secret(Some(&staged), &with_values(&staged, &values))
            .await?;
        context.ui.status(&format!(
            "user {user} has a new password in Secret {secret_name}"
        ));
    }
    account.update_servers(false).await?;
    let command = context.in_namespace(&format!(
        "kubectl zk user passwd {} {user} --drop-old",
        account.seen.name
    ));
    context.ui.hint(&format!("the old password still matches ACLs of the digest scheme, and znodes that are created with it match no other; restart the user's clients, and then run: {command}"));
    Ok(())
}

async fn extend_acls(account: &Account<'_>, old: &str, new: &str) -> Result<(), Error> {
    account
        .rewrite_acls(
            "/",
            AclEdit::Add {
                old: &account.digest_id(old),
                new: &account.digest_id(new),
            },
        )
        .await
}

pub(super) async fn drop_old(account: &Account<'_>) -> Result<(), Error> {
    let Account { context, user, .. } = account;
    let (secret, current) = account.require_password()?;
    if let Some(previous) = account.value(PREVIOUS_PASSWORD) {
        account
            .rewrite_acls(
                "/",
                AclEdit::Replace {
                    old: &account.digest_id(previous),
                    new: &account.digest_id(current),
                },
            )
            .await?;
        account.update_servers(false).await?;
        context
            .cluster
            .write_secret(
                Some(secret),
                &with_values(secret, &[(PREVIOUS_PASSWORD, None)]),
            )
            .await?;
        context
            .ui
            .status(&format!("the old password of user {user} was dropped"));
    } else {
        context.ui.status(&format!(
            "user {user} has no old password, so nothing was changed"
        ));
    }
    Ok(())
}
