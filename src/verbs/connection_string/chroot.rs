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
use crate::zookeeper::acl_audit::obstacle_to_inheritance;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::CreateMode;
use crate::zookeeper::message::stat_and_acl::Acl;

#[derive(Debug, thiserror::Error)]
enum ChrootError {
    #[error("the ACL of {parent} does not let {creator} create znodes (NoAuth)")]
    Denied { parent: String, creator: String },
    #[error("it would get the ACL of {0}, which hides a password hash or lets nobody write")]
    NotInheritable(String),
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
                "use --login with a user whom that ACL allows, or create it with `znode create --superuser`",
            ),
            ChrootError::NotInheritable(_) => command!(
                "kubectl zk znode create {} {} -p --acl ACL",
                args.name,
                path
            )
            .into(),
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
    let work = async {
        let (parent, missing) = find_missing(&mut session, chroot).await?;
        if missing.is_empty() {
            return Ok((0, false));
        }
        let acl = inherited_acl(&mut session, parent, &creator).await?;
        if args.dry_run == DryRun::None {
            create_all(&mut session, &missing, &acl, &creator).await?;
        } else if !may_anyone_create(&mut session, parent).await {
            context.ui.warning(&format!(
                "the ACL of {parent} may not let this session create znodes"
            ));
        }
        Ok((missing.len(), allows_anyone(&acl, Acl::WRITE)))
    };
    let made = work.await;
    // A failure to close the session does not affect the result.
    let _ = session.close().await;
    let ((made, is_open), suffix) = (made.map_err(failed)?, args.dry_run.suffix());
    let access = if is_open {
        ", which everyone may change"
    } else {
        " with the ACL of its parent"
    };
    context.ui.status(&match (made, args.dry_run) {
        (0, _) => text!("the znode {path} exists already{suffix}"),
        (_, DryRun::None) => text!("created the znode {path}{access}"),
        _ => text!("would create the znode {path}{access}{suffix}"),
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

/// Returns the deepest znode of the chroot that exists, and those below it.
async fn find_missing<'a>(
    session: &mut ServerSession,
    chroot: &'a Chroot,
) -> Result<(&'a str, Vec<&'a str>), ChrootError> {
    let (mut parent, mut missing) = ("/", Vec::new());
    session.sync("/").await?;
    for node in chroot.nodes() {
        if missing.is_empty() && exists(session, node).await? {
            parent = node;
        } else {
            missing.push(node);
        }
    }
    Ok((parent, missing))
}

/// As with `znode create`, a top-level znode is open, and any other gets the ACL of its parent.
async fn inherited_acl(
    session: &mut ServerSession,
    parent: &str,
    creator: &str,
) -> Result<Vec<Acl>, ChrootError> {
    if parent == "/" {
        return Ok(vec![Acl::world(Acl::ALL)]);
    }
    match session.get_acl(parent).await {
        Ok((acl, _)) if obstacle_to_inheritance(&acl).is_none() => Ok(acl),
        Ok(_) => Err(ChrootError::NotInheritable(parent.to_owned())),
        Err(SessionError::Server(Code::NoAuth)) => Err(ChrootError::Denied {
            parent: parent.to_owned(),
            creator: creator.to_owned(),
        }),
        Err(error) => Err(error.into()),
    }
}

async fn may_anyone_create(session: &mut ServerSession, parent: &str) -> bool {
    let acl = session.get_acl(parent).await;
    acl.is_ok_and(|(acl, _)| allows_anyone(&acl, Acl::CREATE))
}

/// Creates the znodes, and reads the last one back.
async fn create_all(
    session: &mut ServerSession,
    nodes: &[&str],
    acl: &[Acl],
    creator: &str,
) -> Result<(), ChrootError> {
    for node in nodes {
        create_znode(session, node, acl, creator).await?;
    }
    session.sync("/").await?;
    if exists(session, nodes.last().unwrap_or(&"/")).await? {
        return Ok(());
    }
    Err(ChrootError::Other(
        "it was created, but is gone again".to_owned(),
    ))
}

/// Recent servers answer `NoAuth` for an existing znode that the session may not read.
async fn exists(session: &mut ServerSession, path: &str) -> Result<bool, SessionError> {
    match session.exists(path).await {
        Err(SessionError::Server(Code::NoAuth)) => Ok(true),
        stat => Ok(stat?.is_some()),
    }
}

/// Another client may have created the znode meanwhile.
async fn create_znode(
    session: &mut ServerSession,
    node: &str,
    acl: &[Acl],
    creator: &str,
) -> Result<(), ChrootError> {
    match session.create(node, &[], acl, CreateMode::Persistent).await {
        Ok(_) | Err(SessionError::Server(Code::NodeExists)) => Ok(()),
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
