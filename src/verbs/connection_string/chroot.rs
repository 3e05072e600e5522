//! `connection-string --create-chroot`: creates the znodes of a chroot and reads them back.

use crate::cluster::server::access::Access;
use crate::cluster::server::access::ServerSession;
use crate::engine::Context;
use crate::engine::client_session;
use crate::ensemble::Chroot;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::observed::Pod;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::text::Text;
use crate::text::text;
use crate::verbs::connection_string::ConnectionStringArgs;
use crate::verbs::connection_string::Resolved;
use crate::verbs::connection_string::in_cluster;
use crate::verbs::connection_string::security::Security;
use crate::zookeeper::acl_audit::allows_anyone;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::CreateMode;
use crate::zookeeper::message::stat_and_acl::Acl;

#[derive(Debug, thiserror::Error)]
enum ChrootError {
    #[error("the ACL of {parent} does not let {creator} create znodes (NoAuth)")]
    Denied { parent: String, creator: String },
    #[error("{0}")]
    Other(String),
}

impl From<SessionError> for ChrootError {
    fn from(error: SessionError) -> Self {
        Self::Other(client_session::describe_session_error(error))
    }
}

/// Creates the missing znodes. After a failure, those already created stay and a rerun continues.
/// Returns whether the chroot exists, which it may not after a dry run.
pub(crate) async fn create(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
    security: &Security,
) -> Result<bool, Error> {
    let looked;
    let seen = if let Some(seen) = &found.seen {
        seen
    } else {
        looked = in_cluster::observe(context, args).await?;
        &looked
    };
    let chroot = &found.string.chroot;
    let path = chroot.path().unwrap_or("/");
    let failed = |why: ChrootError| {
        let hint = match why {
            ChrootError::Denied { .. } => Text::from(
                "create it with a client that the ACL allows, or choose another --chroot",
            ),
            ChrootError::Other(_) => command!("kubectl zk status {}", args.name).into(),
        };
        Error::new(
            Kind::Cluster,
            text!("cannot create the znode {path}: {why}"),
        )
        .hint(hint)
    };
    if path.starts_with("/zookeeper/") {
        context
            .ui
            .warning("/zookeeper is reserved for ZooKeeper itself: better choose another --chroot");
    }
    client_session::refuse_standalone(context, seen, &format!("create the znode {path}")).await?;
    if let Some(why) = security.login_obstacle(args) {
        context
            .ui
            .warning(&format!("--create-chroot does not use the login: {why}"));
    }
    let mut session = connect(context, seen, security, path).await?;
    security
        .log_in(&mut session)
        .await
        .map_err(|why| failed(ChrootError::Other(why)))?;
    let creator = security
        .user()
        .map_or("everyone".to_owned(), |(it, _)| format!("user {}", it.user));
    let made = if args.dry_run == DryRun::None {
        create_missing(&mut session, chroot, &creator).await
    } else {
        count_missing(context, &mut session, chroot).await
    };
    // A failure to close the session does not affect the result.
    let _ = session.close().await;
    let (made, suffix) = (made.map_err(failed)?, args.dry_run.suffix());
    context.ui.status(&match (made, args.dry_run) {
        (0, _) => text!("the znode {path} exists already{suffix}"),
        (_, DryRun::None) => text!("created the znode {path}, which everyone may change"),
        _ => text!("would create the znode {path}, which everyone may change{suffix}"),
    });
    Ok(made == 0 || args.dry_run == DryRun::None)
}

/// Opens a session with a serving server, preferably the leader.
async fn connect(
    context: &Context<'_>,
    seen: &Observed,
    security: &Security,
    path: &str,
) -> Result<ServerSession, Error> {
    let mut serving: Vec<_> = seen
        .serving()
        .filter(|(_, answer)| answer.mode != Mode::ReadOnly)
        .collect();
    serving.sort_by_key(|(_, answer)| !matches!(answer.mode, Mode::Leader | Mode::Standalone));
    let why = if serving.is_empty() {
        "no server serves"
    } else {
        "no server opened a session"
    };
    let servers = serving
        .into_iter()
        .filter_map(|(member, _)| Some((member.id, member.pod.as_ref()?)))
        .collect();
    let dial = context.cluster.dial(&seen.namespace);
    let open = async |pod: &Pod| {
        let login = security
            .required_login(context.cluster, [&pod.security])
            .await?;
        let server = Access::new(&*dial, pod, context.cluster.deadline());
        Ok(server.with_login(&login).session().await)
    };
    let failure = format!("cannot create the znode {path}: {why}");
    let (session, _) = client_session::first_session(context, seen, servers, failure, open).await?;
    Ok(session)
}

/// Creates the missing znodes and reads the last one back. Returns the number created.
async fn create_missing(
    session: &mut ServerSession,
    chroot: &Chroot,
    creator: &str,
) -> Result<usize, ChrootError> {
    let mut made = 0;
    session.sync("/").await?;
    for node in chroot.nodes() {
        // On a create, the server checks the parent's ACL before it checks whether the znode
        // exists.
        if !exists(session, node).await? {
            made += usize::from(create_znode(session, node, creator).await?);
        }
    }
    session.sync("/").await?;
    let path = chroot.path().unwrap_or("/");
    if exists(session, path).await? {
        return Ok(made);
    }
    Err(ChrootError::Other(
        "it was created, but is gone again".to_owned(),
    ))
}

/// Counts the missing znodes, and warns if an ACL may keep this session from creating them.
async fn count_missing(
    context: &Context<'_>,
    session: &mut ServerSession,
    chroot: &Chroot,
) -> Result<usize, ChrootError> {
    let (mut parent, mut missing) = ("/", 0);
    session.sync("/").await?;
    for node in chroot.nodes() {
        if exists(session, node).await? {
            parent = node;
        } else {
            missing += 1;
        }
    }
    if 0 < missing
        && !session
            .get_acl(parent)
            .await
            .is_ok_and(|(acl, _)| allows_anyone(&acl, Acl::CREATE))
    {
        context.ui.warning(&format!(
            "the ACL of {parent} may not let this session create znodes"
        ));
    }
    Ok(missing)
}

/// Recent servers answer `NoAuth` for an existing znode that the session may not read.
async fn exists(session: &mut ServerSession, path: &str) -> Result<bool, SessionError> {
    match session.exists(path).await {
        Err(SessionError::Server(Code::NoAuth)) => Ok(true),
        stat => Ok(stat?.is_some()),
    }
}

/// Returns false if the znode already exists.
async fn create_znode(
    session: &mut ServerSession,
    node: &str,
    creator: &str,
) -> Result<bool, ChrootError> {
    let acl = [Acl::world(Acl::ALL)];
    match session
        .create(node, &[], &acl, CreateMode::Persistent)
        .await
    {
        Ok(_) => Ok(true),
        Err(SessionError::Server(Code::NodeExists)) => Ok(false),
        Err(SessionError::Server(Code::NoAuth)) => {
            let above = &node[..node.rfind('/').unwrap_or(0).max(1)];
            Err(ChrootError::Denied {
                parent: above.to_owned(),
                creator: creator.to_owned(),
            })
        }
        Err(error) => Err(ChrootError::Other(format!(
            "{node}: {}",
            client_session::describe_session_error(error)
        ))),
    }
}
