//! Changes the member list and commits barrier writes in a superuser session with one server, and
//! classifies failures as transient or permanent.
//! Holds the path of the barrier znode.

use tokio::time::Instant;

use crate::cluster::Cluster;
use crate::cluster::Unreachable;
use crate::cluster::fault::Fault;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::Destination;
use crate::cluster::server::access::OpenSessionError;
use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::LoginPolicy;
use crate::cluster::server::logins::superuser_login;
use crate::cluster::server::logins::with_required_login;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::observed::security_state::ServerSecurity;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::CreateMode;
use crate::zookeeper::message::Reconfig;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::session::ConnectOptions;

/// The path prefix of the barrier's ephemeral sequential znode, outside user data.
const BARRIER: &str = "/zookeeper/kubectl-zk-";

/// A reconfiguration or barrier write failed, or its outcome is unknown.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ReconfigError {
    /// The superuser's password could not be read.
    #[error("{0}")]
    Password(Fault),
    /// The server could not be reached.
    #[error("{0}")]
    Unreachable(Unreachable),
    /// The caller must observe again: the outcome is unknown, another change came first, or the
    /// ensemble is not ready.
    #[error("{0}")]
    Look(SessionError),
    /// A permanent failure.
    #[error("{0}")]
    Never(SessionError),
}

impl ReconfigError {
    /// Whether retrying is useless until something is fixed.
    pub(crate) fn is_permanent(&self) -> bool {
        match self {
            Self::Password(fault) => !fault.is_transient(),
            Self::Unreachable(why) => matches!(why, Unreachable::Forbidden(_)),
            Self::Look(_) => false,
            Self::Never(_) => true,
        }
    }

    /// Whether the server rejected the superuser's credentials.
    pub(crate) fn is_denied(&self) -> bool {
        matches!(
            self,
            Self::Never(SessionError::Server(Code::NoAuth | Code::AuthFailed))
        )
    }
}

impl From<OpenSessionError> for ReconfigError {
    fn from(why: OpenSessionError) -> Self {
        match why {
            OpenSessionError::Unreachable(why) => Self::Unreachable(why),
            OpenSessionError::Session(error) => error.into(),
        }
    }
}

impl From<SessionError> for ReconfigError {
    fn from(error: SessionError) -> Self {
        let passes = match &error {
            SessionError::Server(code) => matches!(
                code,
                Code::BadVersion | Code::ReconfigInProgress | Code::NewConfigNoQuorum
            ),
            _ => true,
        };
        if passes || error.leaves_outcome_unknown() {
            Self::Look(error)
        } else {
            Self::Never(error)
        }
    }
}

/// Changes the member list through server `via`, with the deadline `by`.
///
/// # Errors
/// The change may still have been applied. Read the member list again before anything else.
pub(crate) async fn reconfigure_with(
    cluster: &Cluster,
    name: &EnsembleName,
    security: &ServerSecurity,
    via: ServerId,
    change: &Reconfig,
    by: Instant,
) -> Result<(), ReconfigError> {
    with_deadline(by, async {
        let mut session = superuser_session(cluster, name, security, via).await?;
        session.reconfig(change).await?;
        // A failure to close the session does not affect the result.
        let _ = session.close().await;
        Ok(())
    })
    .await
}

/// Commits an ordinary write through a server, because a committed configuration is not yet
/// activated (ZooKeeper, "Dynamic reconfiguration"). After an error, the outcome is unknown.
pub(crate) async fn barrier(
    cluster: &Cluster,
    name: &EnsembleName,
    security: &ServerSecurity,
    via: ServerId,
    by: Instant,
) -> Result<(), ReconfigError> {
    with_deadline(by, async {
        let mut session = superuser_session(cluster, name, security, via).await?;
        let acl = [Acl::world(Acl::ALL)];
        let mode = CreateMode::EphemeralSequential;
        let path = session.create(BARRIER, &[], &acl, mode).await?;
        session.delete(&path, -1).await?;
        let _ = session.close().await;
        Ok(())
    })
    .await
}

async fn superuser_session(
    cluster: &Cluster,
    name: &EnsembleName,
    security: &ServerSecurity,
    via: ServerId,
) -> Result<ServerSession, ReconfigError> {
    let login = superuser_login(cluster, name, LoginPolicy::Required).await;
    let login = with_required_login(
        cluster,
        login.map_err(ReconfigError::Password)?,
        &cluster.namespace,
        security,
    );
    let login = login.await.map_err(ReconfigError::Password)?;
    let dial = cluster.dial(&cluster.namespace);
    let (pod, deadline) = (name.pod(via), ConnectOptions::default().deadline);
    let server = Access::new(&*dial, Destination::Managed(&pod), deadline);
    Ok(server.with_login(&login).session().await?)
}

/// Abandons `change` at the deadline, which leaves its outcome unknown.
async fn with_deadline(
    by: Instant,
    change: impl Future<Output = Result<(), ReconfigError>>,
) -> Result<(), ReconfigError> {
    match tokio::time::timeout_at(by, change).await {
        Ok(result) => result,
        Err(_) => Err(ReconfigError::Unreachable(Unreachable::TimedOut)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[tokio::test(start_paused = true)]
    async fn a_timeout_is_a_transient_error() {
        let by = Instant::now() + Duration::from_secs(9);
        let undone = with_deadline(by, std::future::pending()).await.unwrap_err();
        assert_eq!(Instant::now(), by);
        assert!(!undone.is_permanent());
    }

    #[test]
    fn error_codes_are_classified_as_transient_or_permanent() {
        let of = |code| ReconfigError::from(SessionError::from(code));
        for code in [
            Code::BadVersion,
            Code::ReconfigInProgress,
            Code::NewConfigNoQuorum,
            Code::ConnectionLoss,
            Code::OperationTimeout,
        ] {
            assert!(!of(code).is_permanent(), "{code}");
        }
        for code in [Code::NoAuth, Code::BadArguments, Code::ReconfigDisabled] {
            assert!(of(code).is_permanent(), "{code}");
        }
        assert!(of(Code::NoAuth).is_denied() && !of(Code::BadArguments).is_denied());
    }
}
