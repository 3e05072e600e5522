//! `user delete`: revokes a user's ACL entries and SASL login, and deletes its Secret.

use crate::cluster::observe::object_facts;
use crate::error::Error;
use crate::verbs::user::account::Account;
use crate::zookeeper::acl_edit::AclEdit;

/// The user is unlisted last, so that an interrupted deletion can continue.
pub(super) async fn run(account: &Account<'_>) -> Result<(), Error> {
    let Account {
        context,
        user,
        secret_name,
        ..
    } = account;
    let (cluster, name) = (context.cluster, &account.seen.name);
    let own_secret = account
        .secret
        .as_ref()
        .filter(|it| object_facts::is_ours(&it.metadata, name));
    if !account.is_listed && own_secret.is_none() {
        return Err(account.not_found_error());
    }
    if own_secret.is_some() {
        account.require_restartable().await?;
    }
    account.confirm(&format!("Delete user {user} of ensemble {name} in namespace {}? Its ACL entries are revoked, and its znodes are kept.", cluster.namespace))?;
    account.rewrite_acls("/", AclEdit::Revoke { user }).await?;
    match own_secret {
        Some(secret) => cluster.delete_secret(secret).await?,
        None if account.secret.is_some() => context.ui.status(&format!(
            "Secret {secret_name} is kept, because the plugin did not create it"
        )),
        None => {}
    }
    account.update_servers(true).await?;
    cluster
        .register_secrets(name, |names| names.retain(|it| it != secret_name))
        .await?;
    context.ui.status(&format!("user {user} deleted"));
    if account.ensemble.security.tls.is_on() {
        context.ui.warning(&format!("a client certificate of user {user} stays valid: it matches no existing ACL, but can open a session until the client CA is replaced and the old one is dropped"));
    }
    Ok(())
}
