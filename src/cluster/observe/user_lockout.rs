//! Looks for an ACL that has not followed a change of a user's password.

use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;

use crate::cluster::Cluster;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::Login;
use crate::ensemble::Observed;
use crate::ensemble::observed::user_logins::AppliedPassword;
use crate::ensemble::observed::user_logins::Lockout;
use crate::ensemble::znode_path::ZnodePath;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::identity_secret::PASSWORD;
use crate::manifest::user_records;
use crate::zookeeper::acl_edit::AclEdit;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::walk::Reads;
use crate::zookeeper::walk::Walk;

/// The time for which a report may read ACLs.
const SEARCH_TIME: Duration = Duration::from_secs(2);

impl Cluster {
    /// Reads ACLs only if the password differs from the recorded one. That alone proves no harm: the
    /// user may have no digest entries, or a restore may have updated them.
    pub(super) async fn lockout(
        &self,
        seen: &Observed,
        identity: &Secret,
        user: &str,
        secret: &Secret,
    ) -> Option<Lockout> {
        if user_records::applied_password(identity, user, Some(secret)) != AppliedPassword::Other {
            return None;
        }
        let new = user_records::current_id(user, secret)?;
        let applied = user_records::applied_ids(identity, user).into_iter();
        let edits: Vec<_> = applied.map(|old| AclEdit::Add { old, new: &new }).collect();
        let Some(mut session) = self.session_with(seen, identity).await else {
            return Some(Lockout::Possible);
        };
        match tokio::time::timeout(SEARCH_TIME, search(&mut session, &edits)).await {
            Ok(Ok(found)) => {
                drop(session.close().await);
                found
            }
            _ => Some(Lockout::Possible),
        }
    }

    async fn session_with(&self, seen: &Observed, identity: &Secret) -> Option<ServerSession> {
        let pod = seen.serving().find_map(|(it, _)| it.pod.as_ref())?;
        let passwords =
            [PASSWORD, PREVIOUS_PASSWORD].map(|key| credential_secrets::text(identity, key));
        let login = Login {
            superuser: passwords.into_iter().flatten().map(Into::into).collect(),
            ..Login::default()
        };
        let login = self.with_required_login(login, &seen.namespace, &pod.security);
        let (login, dial) = (login.await.ok()?, self.dial(&seen.namespace));
        let server = Access::new(&*dial, pod, self.deadline()).with_login(&login);
        server.session().await.ok()
    }
}

/// Finds the first ACL that one of the edits would change.
async fn search(
    session: &mut ServerSession,
    edits: &[AclEdit<'_>],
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
        if znode
            .acl
            .is_some_and(|acl| edits.iter().any(|it| it.apply(&acl).is_some()))
        {
            return Ok(Some(Lockout::At(znode.path.as_str().to_owned())));
        }
    }
    Ok(None)
}
