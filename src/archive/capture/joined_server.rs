//! Copies the disk of a new server that follows another tool's ensemble. Replaying its logs gives an
//! exact backup, whatever the version and the settings of the leader.

use std::io::Seek as _;
use std::io::Write as _;
use std::path::Path;

use crate::archive::capture::observer::MISSING_ZNODE;
use crate::archive::input_source::BackupSource;
use crate::cluster::server::access::Access;
use crate::cluster::server::logins::Login;
use crate::cluster::server::logins::with_required_login;
use crate::cluster::server::shell::stream_shell;
use crate::engine::Context;
use crate::ensemble::observed::Pod;
use crate::error::Error;
use crate::error::Kind;
use crate::ui::Progress;
use crate::ui::format::units;
use crate::zookeeper::error::SessionError;

/// Packs the snapshots before the logs, so that the logs have every transaction that a snapshot has.
const PACK_SCRIPT: &str = "cd /data && tar -c version-2/snapshot.* version-2/log.* | gzip -1n";

/// Returns the copy, and a zxid that follows every write that was acknowledged before the call.
pub(super) async fn download(
    context: &Context<'_>,
    pod: &Pod,
    folder: &Path,
) -> Result<(BackupSource, i64), Error> {
    let cluster = context.cluster;
    let failed = || {
        Error::new(
            Kind::Cluster,
            format!("cannot copy the data of pod {}", pod.name),
        )
    };
    let login =
        with_required_login(cluster, Login::default(), &cluster.namespace, &pod.security).await?;
    let dial = cluster.dial(&cluster.namespace);
    let session = Access::new(&*dial, pod, cluster.deadline())
        .with_login(&login)
        .session()
        .await;
    let mut session = session.map_err(|why| failed().caused_by(why))?;
    // A failed write is also a transaction.
    match session.delete(MISSING_ZNODE, -1).await {
        Ok(()) | Err(SessionError::Server(_)) => {}
        Err(why) => return Err(failed().caused_by(why)),
    }
    let zxid = session.last_zxid_seen().0.cast_signed();
    // If closing fails, the session expires.
    let _ = session.close().await;
    let mut file = tempfile::tempfile_in(folder).map_err(|why| failed().caused_by(why))?;
    let (mut written, mut received) = (Ok(()), 0_u64);
    let mut progress = Progress::new(context.ui);
    let mut receive = |bytes: &[u8]| {
        (written, received) = (file.write_all(bytes), received + bytes.len() as u64);
        progress.count("received", || units::bytes(received));
        written.is_ok()
    };
    stream_shell(cluster, pod, PACK_SCRIPT, &[], &mut receive)
        .await
        .map_err(|it| Error::from(it).with_other_role("adopt"))?;
    written
        .and_then(|()| file.rewind())
        .map_err(|why| failed().caused_by(why))?;
    Ok((BackupSource::from_file(&pod.name, file), zxid))
}
