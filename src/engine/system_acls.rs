//! Closes the ACLs of the root and of the quotas, which ZooKeeper leaves open to everyone. All
//! permissions on the root also entitle a client to the AdminServer's snapshots.

use std::time::Duration;

use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::LoginPolicy;
use crate::cluster::server::logins::superuser_login;
use crate::engine::Context;
use crate::engine::client_session::describe_session_error;
use crate::engine::client_session::open_any_session;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::ensemble::Observed;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::quota;
use crate::zookeeper::system_acl;
use crate::zookeeper::walk::Reads;
use crate::zookeeper::walk::Walk;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

const READS: Reads = Reads {
    children: true,
    data: false,
    acl: true,
};

/// Changes only the ACLs that are still ZooKeeper's default, so it can be repeated.
pub(crate) async fn close(context: &Context<'_>, seen: &Observed) -> Result<(), Error> {
    // Anyone may change an open ACL. The superuser also finds those below a closed znode.
    let login = superuser_login(context.cluster, &seen.name, LoginPolicy::BestEffort).await?;
    let mut session = Box::pin(open_any_session(context, seen, &login, REQUEST_TIMEOUT)).await?;
    close_in(&mut session).await.map_err(|why| {
        let text = format!("cannot protect the root znode of ensemble {}", seen.name);
        Error::new(Kind::Cluster, text)
            .caused_by(describe_session_error(why))
            .hint(RUN_AGAIN)
    })?;
    drop(session.close().await);
    Ok(())
}

async fn close_in(session: &mut ServerSession) -> Result<(), SessionError> {
    session.sync("/").await?;
    replace_default(session, "/").await?;
    replace_default(session, "/zookeeper").await?;
    let mut walk = Walk::new([ZnodePath::from_server(quota::ROOT)], &READS);
    while let Some(znode) = walk.next(session).await? {
        if znode.acl.is_some_and(|it| it == [Acl::world(Acl::ALL)]) {
            replace_default(session, znode.path.as_str()).await?;
        }
    }
    Ok(())
}

async fn replace_default(session: &mut ServerSession, path: &str) -> Result<(), SessionError> {
    let replaced = async {
        let (acl, stat) = session.get_acl(path).await?;
        if let Some(closed) = system_acl::replacement(path, &acl) {
            session.set_acl(path, &closed, stat.aversion).await?;
        }
        Ok(())
    };
    match replaced.await {
        // Somebody else has deleted the znode, or given it an ACL.
        Err(SessionError::Server(Code::NoNode | Code::NoAuth | Code::BadVersion)) => Ok(()),
        other => other,
    }
}
