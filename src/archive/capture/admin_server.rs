//! Fetches a snapshot from the AdminServer (ZooKeeper 3.9) of a server that accepts no observer.
//! It holds the limit on retries, and the hints for a `backup` that fails both ways.
//!
//! The snapshot is exact only if no client writes while it is taken, which its digest shows. Each
//! snapshot also stays on the server's disk until the next purge, so few are requested.

use std::fs::File;
use std::io;
use std::io::Seek as _;
use std::path::Path;
use std::time::Duration;

use secrecy::SecretString;

use crate::archive::capture::find_leader::Leader;
use crate::archive::capture::observer::IDLE_TIMEOUT;
use crate::archive::capture::observer::ReceiveError;
use crate::archive::capture::observer::ReceivedData;
use crate::archive::compression::decompress;
use crate::cluster::Unreachable;
use crate::cluster::server::access::Access;
use crate::cluster::server::logins::LoginPolicy;
use crate::cluster::server::logins::superuser_login;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::error::Kind;
use crate::zookeeper::admin;
use crate::zookeeper::admin::AdminError;
use crate::zookeeper::snapshot::exact_from_fuzzy::TransactionTail;
use crate::zookeeper::snapshot::file_format::BadSnapshot;
use crate::zookeeper::snapshot::file_format::Reader;
use crate::zookeeper::snapshot::tree_records::Part;

/// The maximum number of snapshots to request.
const TRIES: u32 = 3;

/// The delay between requests. A server refuses a request that immediately follows another.
const PAUSE: Duration = Duration::from_millis(500);

/// The hint for an unreachable quorum port. A port-forward connects to the pod's loopback address.
const LISTEN_HINT: &str =
    "its servers need quorumListenOnAllIPs=true (bitnami's listenOnAllIPs), and no TLS among them";

/// The hint for a closed AdminServer port.
const ADMIN_PORT_HINT: &str = "if admin.serverPort is another port, name it: --admin-port PORT";

/// The hint for HTTP 403. `SnapshotCommand` requires all permissions on the root.
const ROOT_ACL_HINT: &str = "the ACL of the root znode is restricted, and the AdminServer sends a snapshot only to a user with all permissions on it";

/// The hint for an AdminServer that does not know the command.
const VERSION_HINT: &str = "the AdminServer sends snapshots only from ZooKeeper 3.9 on";

#[derive(Debug, thiserror::Error)]
pub(super) enum AdminSnapshotError {
    #[error(transparent)]
    Unreachable(#[from] Unreachable),
    #[error(transparent)]
    Admin(#[from] AdminError),
    #[error(transparent)]
    Bad(#[from] BadSnapshot),
    #[error(transparent)]
    Io(#[from] io::Error),
}

impl AdminSnapshotError {
    /// Whether the server refused because of its limit on the rate of snapshots.
    pub(super) fn is_rate_limited(&self) -> bool {
        matches!(self, Self::Admin(AdminError::Status { status: 429, .. }))
    }
}

/// Returns the first exact snapshot, or the last one if none is exact. The server sends nothing until
/// it has written the snapshot, for which it gets `allowance` beyond the usual time.
pub(super) async fn snapshot(
    context: &Context<'_>,
    name: &EnsembleName,
    server: Access<'_>,
    allowance: Duration,
    folder: &Path,
) -> Result<ReceivedData, AdminSnapshotError> {
    sync(server).await;
    let login = superuser_login(context.cluster, name, LoginPolicy::BestEffort);
    let password = login.await.unwrap_or_default().superuser.into_iter().next();
    let mut last = fetch_snapshot(server, password.as_ref(), allowance, folder).await;
    for _ in 1..TRIES {
        let may_improve = match &last {
            Ok(received) => received.is_exact != Some(true),
            Err(why) => why.is_rate_limited(),
        };
        if !may_improve {
            break;
        }
        tokio::time::sleep(PAUSE).await;
        let next = fetch_snapshot(server, password.as_ref(), allowance, folder).await;
        if next.is_ok() || last.is_err() {
            last = next;
        }
    }
    last
}

/// Makes the server apply all acknowledged writes. A server that refuses the session, as with SASL,
/// lags by at most its own queue.
async fn sync(server: Access<'_>) {
    if let Ok(mut session) = server.session().await {
        drop(session.sync("/").await);
        drop(session.close().await);
    }
}

async fn fetch_snapshot(
    server: Access<'_>,
    password: Option<&SecretString>,
    allowance: Duration,
    folder: &Path,
) -> Result<ReceivedData, AdminSnapshotError> {
    let (mut sent, mut tree) = (
        tempfile::tempfile_in(folder)?,
        tempfile::tempfile_in(folder)?,
    );
    let user = Access::admin_user(password);
    let idle = IDLE_TIMEOUT + allowance;
    let began = admin::snapshot(server.admin().await?, &user, idle, &mut sent).await?;
    sent.rewind()?;
    io::copy(&mut decompress(sent).map_err(io::Error::from)?.1, &mut tree)?;
    let moment = exact_zxid(&mut tree)?;
    let since = TransactionTail {
        zxid: moment.unwrap_or(began),
        ..TransactionTail::default()
    };
    let holds = Some(moment.is_some());
    Ok(ReceivedData {
        tree,
        since,
        is_exact: holds,
    })
}

/// Returns the zxid at which the snapshot is exact, if any.
fn exact_zxid(tree: &mut File) -> Result<Option<i64>, BadSnapshot> {
    tree.rewind()?;
    let mut reader = Reader::new(tree)?;
    while reader.part()? != Part::End {}
    let is_whole = reader.unlisted().is_none();
    let digest = reader.digest()?.filter(|it| it.holds && is_whole);
    Ok(digest.map(|it| it.zxid))
}

pub(super) fn rate_limit_error(leader: &Leader) -> Error {
    let text = format!(
        "cannot copy the data of server {}: its AdminServer limits the rate of snapshots, and has just taken one, probably for another backup",
        leader.id
    );
    Error::new(Kind::Cluster, text).hint(
        "run the same command again when that has finished; the limit can last five minutes \
         (admin.rateLimiterIntervalInMS)",
    )
}

/// Builds the error for when both the observer protocol and the AdminServer failed. The servers of
/// an ensemble that `is_managed` always listen on all addresses.
pub(super) fn fallback_error(
    leader: &Leader,
    is_managed: bool,
    port: u16,
    first: &ReceiveError,
    second: AdminSnapshotError,
) -> Error {
    let (id, cause) = (
        leader.id,
        format!("{first}; and its AdminServer sends no snapshot"),
    );
    let error = Error::new(
        Kind::Cluster,
        format!("cannot copy the data of server {id}: {cause}"),
    );
    let is_late = matches!(first, ReceiveError::Unreachable(Unreachable::TimedOut));
    let again = is_late.then_some("the server may only be busy: run the same command again");
    let error = again.into_iter().fold(error, Error::hint);
    let error = match &second {
        // The container runtime reports a closed port with several lines of internal detail.
        AdminSnapshotError::Admin(AdminError::Broken(why))
            if why.kind() == io::ErrorKind::ConnectionRefused =>
        {
            let why = io::Error::other(format!("nothing listens at port {port}"));
            error.caused_by(why).hint(ADMIN_PORT_HINT)
        }
        AdminSnapshotError::Admin(AdminError::Status { status: 403, .. }) => error
            .caused_by("it denies access with HTTP 403")
            .hint(ROOT_ACL_HINT),
        AdminSnapshotError::Admin(AdminError::Command(why))
            if why.starts_with("Unknown command") =>
        {
            error.caused_by(second).hint(VERSION_HINT)
        }
        _ => error.caused_by(second),
    };
    let listens = (!is_managed && first.is_closed_port()).then_some(LISTEN_HINT);
    listens.into_iter().fold(error, Error::hint)
}
