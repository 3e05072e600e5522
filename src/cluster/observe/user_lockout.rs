//! Looks for an ACL that locks a user out because it has not followed a change of the password.
//! Holds the time limit of the search.

use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;

use crate::cluster::Cluster;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::Login;
use crate::cluster::server::logins::with_required_login;
use crate::ensemble::Observed;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::observed::user_logins::AppliedPassword;
use crate::ensemble::observed::user_logins::Lockout;
use crate::ensemble::znode_path::ZnodePath;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::identity_secret::PASSWORD;
use crate::manifest::user_records;
use crate::zookeeper::acl_edit::AclEdit;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::user_acls::ids_ahead_of;
use crate::zookeeper::walk::Reads;
use crate::zookeeper::walk::Walk;

/// The time for which a report may read ACLs.
const SEARCH_TIME: Duration = Duration::from_secs(2);

/// Reads ACLs only if the password differs from the recorded one. That alone proves no harm: the
/// user may have no digest entries, or a restore may have updated them.
/// Without a record, it reads them only with `examines_unrecorded`, and reports only what it finds.
pub(super) async fn lockout(
    cluster: &Cluster,
    seen: &Observed,
    identity: &Secret,
    user: &str,
    secret: &Secret,
    examines_unrecorded: bool,
) -> Option<Lockout> {
    let new = user_records::current_id(user, secret)?;
    match user_records::applied_password(identity, user, Some(secret)) {
        AppliedPassword::Other => {
            let applied = user_records::applied_ids(identity, user).into_iter();
            let edits: Vec<_> = applied.map(|old| AclEdit::Add { old, new: &new }).collect();
            let locks_out = |acl: &[Acl]| edits.iter().any(|it| it.apply(acl).is_some());
            find_lockout(cluster, seen, identity, &locks_out).await
        }
        AppliedPassword::Unrecorded
            if examines_unrecorded && user != PLUGIN_USER && seen.change.is_none() =>
        {
            let known = user_records::digest_ids(user, secret);
            let locks_out = |acl: &[Acl]| !ids_ahead_of(acl, user, &new, &known).is_empty();
            let found = find_lockout(cluster, seen, identity, &locks_out).await;
            found.filter(|it| *it != Lockout::Possible)
        }
        _ => None,
    }
}

async fn find_lockout(
    cluster: &Cluster,
    seen: &Observed,
    identity: &Secret,
    locks_out: &impl Fn(&[Acl]) -> bool,
) -> Option<Lockout> {
    let Some(mut session) = session_with(cluster, seen, identity).await else {
        return Some(Lockout::Possible);
    };
    match tokio::time::timeout(SEARCH_TIME, search(&mut session, locks_out)).await {
        Ok(Ok(found)) => {
            drop(session.close().await);
            found
        }
        _ => Some(Lockout::Possible),
    }
}

async fn session_with(
    cluster: &Cluster,
    seen: &Observed,
    identity: &Secret,
) -> Option<ServerSession> {
    let pod = seen.serving().find_map(|(it, _)| it.pod.as_ref())?;
    let passwords =
        [PASSWORD, PREVIOUS_PASSWORD].map(|key| credential_secrets::text(identity, key));
    let login = Login {
        superuser: passwords.into_iter().flatten().map(Into::into).collect(),
        ..Login::default()
    };
    let login = with_required_login(cluster, login, &seen.namespace, &pod.security);
    let (login, dial) = (login.await.ok()?, cluster.dial(&seen.namespace));
    let server = Access::new(&*dial, pod, cluster.deadline()).with_login(&login);
    server.session().await.ok()
}

/// Finds the first ACL that locks the user out.
async fn search(
    session: &mut ServerSession,
    locks_out: &impl Fn(&[Acl]) -> bool,
) -> Result<Option<Lockout>, SessionError> {
    // Others see no hashes.
    if !session.is_superuser().await? {
        return Ok(Some(Lockout::Possible));
    }
    let reads = &Reads {
        children: true,
        data: false,
        acl: true,
    };
    let mut walk = Walk::new([ZnodePath::from_server("/")], reads);
    while let Some(znode) = walk.next(session).await? {
        if znode.acl.is_some_and(|acl| locks_out(&acl)) {
            return Ok(Some(Lockout::At(znode.path.as_str().to_owned())));
        }
    }
    Ok(None)
}
