//! Applies an edit to every ACL of a subtree, as the superuser.

use std::time::Duration;

use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::LoginPolicy;
use crate::engine::Context;
use crate::engine::client_session::describe_session_error;
use crate::engine::client_session::open_any_session;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::ensemble::Observed;
use crate::ensemble::formatting::count;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::ui::Progress;
use crate::zookeeper::acl_edit::AclEdit;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::walk::Reads;
use crate::zookeeper::walk::Walk;

/// The timeout of each request. A list of children can be large.
pub(super) const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// The attempts at an ACL that another client changes at the same time.
const ATTEMPTS: usize = 5;

/// The limit on the walks of a subtree, which end once one changes nothing.
const PASSES: usize = 3;

/// Opens a session that sees every acknowledged write, and verifies that it is the superuser's.
/// Others see no password hashes in ACLs, so an edit would silently match nothing.
pub(crate) async fn superuser_session(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<ServerSession, Error> {
    let name = &seen.name;
    let login = context
        .cluster
        .superuser_login(name, LoginPolicy::Required)
        .await?;
    let mut session = open_any_session(context, seen, &login, REQUEST_TIMEOUT).await?;
    session
        .sync("/")
        .await
        .map_err(|why| znode_error("/", why))?;
    if session
        .is_superuser()
        .await
        .map_err(|why| znode_error("/", why))?
    {
        return Ok(session);
    }
    let text = format!(
        "the servers do not accept the password in Secret {}, which they read only when they start",
        name.identity()
    );
    Err(Error::new(Kind::Cluster, text)
        .hint(context.in_namespace(&format!("kubectl zk restart {name}"))))
}

/// Edits the ACLs of `root` and its descendants, and prints how many changed.
pub(crate) async fn rewrite(
    context: &Context<'_>,
    seen: &Observed,
    root: &str,
    edit: AclEdit<'_>,
) -> Result<(), Error> {
    let mut session = superuser_session(context, seen).await?;
    let mut progress = Progress::new(context.ui);
    let (mut visited, mut changed) = (0_u64, 0_u64);
    // The walk lists children before their parent changes, so it can miss those that the user creates meanwhile.
    for _ in 0..PASSES {
        let before = changed;
        visited = 0;
        let mut walk = Walk::new(
            [ZnodePath::from_server(root)],
            &Reads {
                children: true,
                data: false,
                acl: true,
            },
        );
        while let Some(znode) = walk
            .next(&mut session)
            .await
            .map_err(|why| znode_error(root, why))?
        {
            let path = znode.path.as_str();
            if znode.acl.is_none_or(|acl| edit.apply(&acl).is_some()) {
                match edit_acl(context, &mut session, path, edit).await {
                    Ok(is_changed) => changed += u64::from(is_changed),
                    Err(SessionError::Server(Code::NoNode)) => {}
                    Err(why) => return Err(znode_error(path, why)),
                }
            }
            visited += 1;
            progress.count("checked", || count(visited, "ACL"));
        }
        if changed == before {
            break;
        }
    }
    drop(session.close().await);
    context
        .ui
        .status(&format!("{changed} of {} changed", count(visited, "ACL")));
    Ok(())
}

/// Edits one ACL. Returns whether it changed.
async fn edit_acl(
    context: &Context<'_>,
    session: &mut ServerSession,
    path: &str,
    edit: AclEdit<'_>,
) -> Result<bool, SessionError> {
    for _ in 0..ATTEMPTS {
        let (acl, stat) = session.get_acl(path).await?;
        let edited = edit.apply(&acl);
        if let Some(edited) = &edited {
            match set_acl(context, session, path, edited, stat.aversion).await {
                Err(SessionError::Server(Code::BadVersion)) => continue,
                result => result?,
            }
        }
        return Ok(edited.is_some());
    }
    Err(Code::BadVersion.into())
}

/// Sets an ACL. After TLS or SASL was turned off, servers reject entries of that scheme, which then
/// match nobody and are left out.
async fn set_acl(
    context: &Context<'_>,
    session: &mut ServerSession,
    path: &str,
    acl: &[Acl],
    version: i32,
) -> Result<(), SessionError> {
    for dropped in [&[][..], &["x509"], &["sasl"], &["x509", "sasl"]] {
        let kept: Vec<Acl> = acl
            .iter()
            .filter(|it| !dropped.contains(&it.scheme.as_str()))
            .cloned()
            .collect();
        match session.set_acl(path, &kept, version).await {
            Err(SessionError::Server(Code::InvalidAcl)) => {}
            result => {
                if result.is_ok() && kept.len() < acl.len() {
                    context.ui.warning(&format!("the ACL of {path:?} lost its {} entries, which the servers no longer support", dropped.join(" and ")));
                }
                return result.map(drop);
            }
        }
    }
    Err(Code::InvalidAcl.into())
}

pub(crate) fn znode_error(path: &str, why: SessionError) -> Error {
    Error::new(Kind::Cluster, format!("cannot access znode {path:?}"))
        .caused_by(describe_session_error(why))
        .hint(RUN_AGAIN)
}
