//! Writes the znodes of a restored or copied subtree in batches that fit the servers' request
//! limit. It has the batch size.

use crate::cluster::server::access::ServerSession;
use crate::error::Error;
use crate::error::Kind;
use crate::ui::Progress;
use crate::ui::Ui;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::multi::Batch;
use crate::zookeeper::snapshot::subtree_requests::Op;

/// The batch size in bytes, unless a single znode is larger. Servers accept at most 1 MiB by default.
pub(crate) const MAX_BATCH_BYTES: usize = 256 << 10;

pub(crate) struct BatchError {
    /// The znode that the server rejected, or else the first of the batch.
    pub(crate) path: String,
    /// Whether the batch had no other request.
    pub(crate) is_alone: bool,
    pub(crate) cause: SessionError,
}

/// The outer error is data that could not be read.
pub(crate) async fn apply(
    ui: &Ui,
    session: &mut ServerSession,
    ops: &[Op<'_>],
) -> Result<Result<(), BatchError>, Error> {
    let mut progress = Progress::new(ui);
    let all: u64 = ops.iter().map(|op| u64::from(op.times())).sum();
    let (mut batch, mut paths, mut done) = (Batch::default(), Vec::new(), 0_u64);
    for op in ops {
        for _ in 0..op.times() {
            if MAX_BATCH_BYTES < batch.size() + op.size() {
                if let Err(failed) = send(session, &batch, &paths).await {
                    return Ok(Err(failed));
                }
                (batch, paths) = (Batch::default(), Vec::new());
                progress.count("written", || format!("{}%", done * 100 / all));
            }
            op.add(&mut batch).map_err(|why| {
                Error::new(
                    Kind::Usage,
                    format!("cannot read the data for znode {:?}", op.path()),
                )
                .caused_by(why)
            })?;
            paths.resize(batch.count(), op.path());
            done += 1;
        }
    }
    Ok(send(session, &batch, &paths).await)
}

/// `paths` holds the znode path of each request in the batch.
async fn send(
    session: &mut ServerSession,
    batch: &Batch,
    paths: &[&str],
) -> Result<(), BatchError> {
    if paths.is_empty() {
        return Ok(());
    }
    let (index, cause) = match session.multi(batch).await {
        Ok(None) => return Ok(()),
        Ok(Some((index, code))) => (index, code.into()),
        Err(why) => (0, why),
    };
    Err(BatchError {
        path: paths.get(index).copied().unwrap_or_default().to_owned(),
        is_alone: paths.len() == 1,
        cause,
    })
}
