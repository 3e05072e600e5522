//! Reads or edits every ACL of a subtree, as the superuser.
//! It has the timeout of a request, and the limits on attempts and passes.

use std::time::Duration;

use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::LoginPolicy;
use crate::cluster::server::logins::superuser_login;
use crate::engine::Context;
use crate::engine::client_session::describe_session_error;
use crate::engine::client_session::open_any_session;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::ensemble::Observed;
use crate::ensemble::formatting::count;
use crate::ensemble::suggestion::command;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::ui::Progress;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::walk::Reads;
use crate::zookeeper::walk::Walk;

/// The timeout of each request. A list of children can be large.
pub(crate) const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// The attempts at an ACL that another client changes at the same time.
const ATTEMPTS: usize = 5;

/// The limit on the walks of a subtree, which end once one changes nothing.
const PASSES: usize = 10;

/// Returns the new ACL, or `None` to leave it. It must leave an ACL that it returned.
pub(crate) type Edit<'a> = &'a dyn Fn(&[Acl]) -> Option<Vec<Acl>>;

/// Opens a session that sees every acknowledged write, and verifies that it is the superuser's.
/// Others see no password hashes in ACLs, so an edit would silently match nothing.
pub(crate) async fn superuser_session(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<ServerSession, Error> {
    let name = &seen.name;
    let login = superuser_login(context.cluster, name, LoginPolicy::Required).await?;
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
    Err(Error::new(Kind::Cluster, text).hint(command!("kubectl zk restart {}", name)))
}

/// Calls `each` with the path and the ACL of `root` and of its descendants.
pub(crate) async fn visit(
    context: &Context<'_>,
    seen: &Observed,
    root: &str,
    each: &mut dyn FnMut(&str, &[Acl]),
) -> Result<(), Error> {
    let mut session = superuser_session(context, seen).await?;
    let (mut walk, mut progress, mut visited) = (walk(root), Progress::new(context.ui), 0_u64);
    let failed = |why| znode_error(root, why);
    while let Some(znode) = walk.next(&mut session).await.map_err(failed)? {
        if let Some(acl) = &znode.acl {
            each(znode.path.as_str(), acl);
        }
        visited += 1;
        progress.count("checked", || count(visited, "ACL"));
    }
    drop(session.close().await);
    Ok(())
}

/// Edits the ACLs of `root` and its descendants, and prints how many changed. Succeeds only after a
/// pass that changed nothing, because a pass can miss the znodes that clients create meanwhile.
pub(crate) async fn rewrite(
    context: &Context<'_>,
    seen: &Observed,
    root: &str,
    edit: Edit<'_>,
) -> Result<(), Error> {
    let session = superuser_session(context, seen).await?;
    rewrite_in(context, session, root, Duration::ZERO, edit).await
}

/// Like `rewrite`, in a session of the superuser. A `pause` between the passes also reveals a client
/// that creates znodes less often than once per pass. It must be shorter than the session's timeout.
pub(crate) async fn rewrite_in(
    context: &Context<'_>,
    mut session: ServerSession,
    root: &str,
    pause: Duration,
    edit: Edit<'_>,
) -> Result<(), Error> {
    let mut last = run_pass(context, &mut session, root, edit).await?;
    let mut changed = last.changed;
    for _ in 1..PASSES {
        if last.changed == 0 {
            break;
        }
        tokio::time::sleep(pause).await;
        last = run_pass(context, &mut session, root, edit).await?;
        changed += last.changed;
    }
    drop(session.close().await);
    let visited = count(last.visited, "ACL");
    context
        .ui
        .status(&format!("{changed} of {visited} changed"));
    let Some(path) = last.example else {
        return Ok(());
    };
    let text = format!(
        "a client keeps writing ACLs that need this change: pass {PASSES} still changed {}, including that of {path:?}",
        count(last.changed, "ACL")
    );
    Err(Error::new(Kind::Refused, text).hint(format!("stop that client, and {RUN_AGAIN}")))
}

/// The result of one walk over a subtree.
#[derive(Default)]
struct Pass {
    visited: u64,
    changed: u64,
    /// The first znode whose ACL changed.
    example: Option<String>,
}

async fn run_pass(
    context: &Context<'_>,
    session: &mut ServerSession,
    root: &str,
    edit: Edit<'_>,
) -> Result<Pass, Error> {
    let (mut walk, mut progress, mut pass) =
        (walk(root), Progress::new(context.ui), Pass::default());
    let failed = |why| znode_error(root, why);
    while let Some(znode) = walk.next(session).await.map_err(failed)? {
        let path = znode.path.as_str();
        if znode.acl.is_none_or(|acl| edit(&acl).is_some()) {
            match edit_acl(context, session, path, edit).await {
                Ok(true) => {
                    pass.changed += 1;
                    pass.example.get_or_insert_with(|| path.to_owned());
                }
                Ok(false) | Err(SessionError::Server(Code::NoNode)) => {}
                Err(why) => return Err(znode_error(path, why)),
            }
        }
        pass.visited += 1;
        progress.count("checked", || count(pass.visited, "ACL"));
    }
    Ok(pass)
}

fn walk(root: &str) -> Walk<'static> {
    let reads = &Reads {
        children: true,
        data: false,
        acl: true,
    };
    Walk::new([ZnodePath::from_server(root)], reads)
}

/// Edits one ACL. Returns whether it changed.
async fn edit_acl(
    context: &Context<'_>,
    session: &mut ServerSession,
    path: &str,
    edit: Edit<'_>,
) -> Result<bool, SessionError> {
    for _ in 0..ATTEMPTS {
        let (acl, stat) = session.get_acl(path).await?;
        let edited = edit(&acl);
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
                    context.ui.warning(&format!(
                        "the ACL of {path:?} lost its {} entries, which the servers no longer \
                         support",
                        dropped.join(" and ")
                    ));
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
