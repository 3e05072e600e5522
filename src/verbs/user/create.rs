//! `user create`: stores a password, and creates a znode for the user alone.

use crate::engine::id_generation::new_password;
use crate::ensemble::Chroot;
use crate::ensemble::shell::quote;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::NEXT_PASSWORD;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::identity_secret::PASSWORD;
use crate::verbs::user::account::Account;
use crate::workflow::security::acl_rewrite::superuser_session;
use crate::workflow::security::acl_rewrite::znode_error;
use crate::zookeeper::acl_edit::AclEdit;
use crate::zookeeper::acl_edit::names_user;
use crate::zookeeper::acl_edit::x509_id;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::CreateMode;
use crate::zookeeper::message::stat_and_acl::Acl;

pub(super) async fn run(account: &Account<'_>, path: Option<&Chroot>) -> Result<(), Error> {
    let Account {
        context,
        ensemble,
        user,
        secret_name,
        ..
    } = account;
    if let Some(path) = path {
        check_path(account, path).await?;
    }
    context
        .cluster
        .register_secrets(&ensemble.name, |names| names.extend([secret_name.clone()]))
        .await?;
    let password = if let Some(password) = account.value(PASSWORD) {
        context.ui.status(&format!(
            "user {user} keeps the password in Secret {secret_name}"
        ));
        password.to_owned()
    } else {
        let password = new_password()?;
        let secret = credential_secrets::user(ensemble, user, &password, account.next_revision());
        context
            .cluster
            .write_secret(account.secret.as_ref(), &secret)
            .await?;
        context.ui.status(&format!(
            "user {user} created, with its password in Secret {secret_name}"
        ));
        if account.is_listed && path.is_none() {
            context.ui.warning("existing ACLs of the digest scheme do not match the new password; --path updates those of a subtree");
        }
        password
    };
    if let Some(path) = path {
        grant_path(account, path, &password).await?;
    }
    account.update_servers(false).await?;
    let chroot = path
        .and_then(Chroot::path)
        .map(|it| format!(" --chroot {}", quote(it)))
        .unwrap_or_default();
    let command = format!(
        "kubectl zk connection-string {} --for java --login {user}{chroot}",
        ensemble.name
    );
    context.ui.hint(&format!(
        "to see a client's settings: {}",
        context.in_namespace(&command)
    ));
    Ok(())
}

/// Refuses a znode that exists and is not the user's, because a new ACL would lock its clients out.
async fn check_path(account: &Account<'_>, path: &Chroot) -> Result<(), Error> {
    let Some(path) = path
        .path()
        .filter(|_| path.nodes().all(|it| it != "/zookeeper"))
    else {
        return Err(Error::new(
            Kind::Usage,
            "--path cannot be / or a znode of ZooKeeper itself",
        )
        .hint(format!("use a path such as /{}", account.user)));
    };
    let mut session = superuser_session(account.context, &account.seen).await?;
    let acl = session.get_acl(path).await;
    drop(session.close().await);
    match acl {
        Ok((acl, _)) if !acl.iter().any(|it| names_user(it, &account.user)) => {
            let text = format!(
                "znode {path:?} exists and does not belong to user {}, so a new ACL could lock its clients out",
                account.user
            );
            Err(Error::new(Kind::Refused, text).hint(
                "choose another path, or leave out --path and let the application set its ACLs",
            ))
        }
        Ok(_) | Err(SessionError::Server(Code::NoNode)) => Ok(()),
        Err(why) => Err(znode_error(path, why)),
    }
}

/// Creates the znode, and missing parents that everyone may only read.
async fn grant_path(account: &Account<'_>, path: &Chroot, password: &str) -> Result<(), Error> {
    let Account { context, user, .. } = account;
    let security = &account.ensemble.security;
    let passwords = [password].into_iter().chain(
        [PREVIOUS_PASSWORD, NEXT_PASSWORD]
            .into_iter()
            .filter_map(|key| account.value(key)),
    );
    let mut identities: Vec<(&str, String)> = passwords
        .map(|it| ("digest", account.digest_id(it)))
        .collect();
    identities.extend(security.has_sasl().then(|| ("sasl", user.clone())));
    identities.extend(security.tls.is_on().then(|| ("x509", x509_id(user))));
    let entry = |(scheme, id): &(&str, String)| Acl {
        perms: Acl::ALL,
        scheme: (*scheme).to_owned(),
        id: id.clone(),
    };
    let root = path.path().unwrap_or_default();
    let mut session = superuser_session(context, &account.seen).await?;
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
    drop(session.close().await);
    if is_new {
        context
            .ui
            .status(&format!("znode {root} created for user {user} alone"));
    } else {
        account
            .rewrite_acls(
                root,
                AclEdit::Reassign {
                    user,
                    identities: &identities,
                },
            )
            .await?;
    }
    context.ui.warning(&format!("ACLs are not inherited: a znode below {root} is open to everyone unless its client sets an ACL"));
    Ok(())
}
