//! Receives all data of an ensemble by briefly joining its leader as an observer. The tree is
//! stored in an unnamed file, which disappears when the process exits.
//! It holds the idle timeout of this transfer, and reports the progress of `backup`.

use std::fs::File;
use std::io;
use std::path::Path;
use std::time::Duration;

use crate::archive::capture::find_leader::Leader;
use crate::cluster::Unreachable;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::OpenSessionError;
use crate::ensemble::observed::tls_client_credentials::Tls;
use crate::ui::Progress;
use crate::ui::Ui;
use crate::ui::format::units::size;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::snapshot::exact_from_fuzzy::TransactionTail;
use crate::zookeeper::snapshot::file_format::Writer;
use crate::zookeeper::snapshot::learner::Learner;
use crate::zookeeper::snapshot::learner::LearnerError;
use crate::zookeeper::snapshot::tree_records::Head;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::snapshot::znode::StoredZnode;

/// The time for which a leader may send nothing.
pub(super) const IDLE_TIMEOUT: Duration = Duration::from_secs(30);

/// A znode that does not exist.
pub(super) const MISSING_ZNODE: &str = "/zookeeper/nowhere";

/// The data received from a server.
pub(super) struct ReceivedData {
    /// A fuzzy snapshot of the tree.
    pub(super) tree: File,
    /// The transactions committed since the snapshot began.
    pub(super) since: TransactionTail,
    /// Whether the tree is exact. Set only for an AdminServer snapshot, which has no transactions.
    pub(super) is_exact: Option<bool>,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum ReceiveError {
    #[error("its port for followers cannot be reached: {0}")]
    Unreachable(Unreachable),
    #[error("it runs standalone")]
    Standalone,
    #[error(transparent)]
    Refused(LearnerError),
    #[error(transparent)]
    Learner(#[from] LearnerError),
    #[error(transparent)]
    Session(#[from] OpenSessionError),
    #[error("the data cannot be kept in {0}")]
    Disk(String, #[source] io::Error),
}

impl ReceiveError {
    /// Whether the port for followers refused the connection, or closed it before the transfer.
    pub(super) fn is_closed_port(&self) -> bool {
        matches!(
            self,
            Self::Unreachable(Unreachable::Refused | Unreachable::Closed(_))
                | Self::Refused(LearnerError::ConnectionLost(_) | LearnerError::Malformed(_))
        )
    }

    /// Whether the transfer could not start, which may be permanent.
    pub(super) fn is_refusal(&self) -> bool {
        !matches!(self, Self::Learner(_) | Self::Disk(..))
    }
}

/// Receives every write that was acknowledged before the call. `folder` must have space for the
/// data.
pub(super) async fn receive(
    ui: &Ui,
    server: Access<'_>,
    certificate: Option<&Tls>,
    leader: &Leader,
    folder: &Path,
) -> Result<ReceivedData, ReceiveError> {
    if leader.is_standalone {
        return Err(ReceiveError::Standalone);
    }
    let stream = server
        .leader(certificate)
        .await
        .map_err(ReceiveError::Unreachable)?;
    let mut learner = Learner::join(stream, IDLE_TIMEOUT)
        .await
        .map_err(ReceiveError::Refused)?;
    let mut since = TransactionTail {
        zxid: learner.last(),
        ..TransactionTail::default()
    };
    let tree = receive_tree(ui, &mut learner, folder).await?;
    // Creating a session is a transaction that carries the digest of the whole tree, unless
    // sessions are local.
    let mut session = server.session().await?;
    since.session = session.credentials().id;
    // A failed write is also a transaction, ordered after all acknowledged writes.
    match session.delete(MISSING_ZNODE, -1).await {
        Ok(()) | Err(SessionError::Server(_)) => {}
        Err(error) => return Err(OpenSessionError::Session(error).into()),
    }
    let last = session.last_zxid_seen().0.cast_signed();
    while learner.last() < last {
        since.transactions.push(learner.transaction().await?);
    }
    // If closing fails, the session expires.
    let _ = session.close().await;
    let holds = None;
    Ok(ReceivedData {
        tree,
        since,
        is_exact: holds,
    })
}

async fn receive_tree(
    ui: &Ui,
    learner: &mut Learner<impl tokio::io::AsyncRead + tokio::io::AsyncWrite + Unpin>,
    folder: &Path,
) -> Result<File, ReceiveError> {
    let full = |error| ReceiveError::Disk(folder.display().to_string(), error);
    let mut head = Head::default();
    let mut next = loop {
        match learner.part().await? {
            Part::Session(id, timeout) => head.sessions.push((id, timeout)),
            Part::Acl(number, list) => head.acls.push((number, list)),
            first => break first,
        }
    };
    let file = tempfile::tempfile_in(folder).map_err(full)?;
    let mut tree = Writer::new(file, &head).map_err(full)?;
    let mut meter = Meter::new(ui);
    while let Part::Node(node) = next {
        meter.count(&node);
        tree.node(&node).map_err(full)?;
        next = learner.part().await?;
    }
    Ok(tree.end().map_err(full)?.0)
}

/// Reports the progress of the transfer.
struct Meter<'a> {
    progress: Progress<'a>,
    nodes: u64,
    bytes: u64,
}

impl<'a> Meter<'a> {
    fn new(ui: &'a Ui) -> Self {
        Self {
            progress: Progress::new(ui),
            nodes: 0,
            bytes: 0,
        }
    }

    fn count(&mut self, node: &StoredZnode) {
        self.nodes += 1;
        self.bytes += node.data.as_ref().map_or(0, |data| data.len() as u64);
        let (nodes, bytes) = (self.nodes, self.bytes);
        let state = || format!("{nodes} znodes, {}", size(bytes));
        self.progress.count("received", state);
    }
}
