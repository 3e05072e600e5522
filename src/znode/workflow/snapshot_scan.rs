//! Reads a subtree from a snapshot of the leader, which is much faster than a walk of a very large
//! tree. It holds the timeout, and the size threshold from which `znode find` and `znode du` use a
//! snapshot.

use std::collections::HashSet;
use std::time::Duration;

use jiff::Timestamp;

use crate::archive::capture::BackupCapture;
use crate::archive::input_source::BackupSource;
use crate::archive::reader;
use crate::cluster::server::access::ServerSession;
use crate::ensemble::formatting::count;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::text::text;
use crate::ui::Progress;
use crate::znode::flags::TreeSource;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::subtree_reader::Refusals;
use crate::znode::workflow::subtree_reader::note_not_atomic;
use crate::zookeeper::acl_audit::allows_anyone;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::snapshot::znode::StoredZnode;

/// The size of a subtree from which a snapshot pays off, unless the whole tree is much larger.
const MIN_ZNODES: i32 = 100_000;

const TIMEOUT: Duration = Duration::from_secs(30 * 60);

/// Returns a snapshot, or `None` if the subtree should be walked.
pub(crate) async fn take(
    client: &mut ZnodeClient<'_>,
    root: &ZnodePath,
    source: TreeSource,
) -> Result<Option<BackupSource>, Error> {
    let (context, flags) = (client.context, client.flags);
    let needs_session = flags.login.is_some() || flags.id.is_some();
    if source == TreeSource::Snapshot && needs_session {
        return Err(Error::new(
            Kind::Usage,
            "--source snapshot cannot be used with --login or --id",
        ));
    }
    if source == TreeSource::Walk || needs_session {
        return Ok(None);
    }
    client.acl(root).await?;
    let session = client.session().await?;
    // Only a server can tell whether the superuser's password is right.
    let is_suitable = async {
        Ok::<bool, SessionError>(
            (source == TreeSource::Snapshot || is_large(session, root).await?)
                && (!flags.superuser || session.is_superuser().await?),
        )
    }
    .await;
    if !matches!(is_suitable, Ok(false)) {
        // An old server has closed the connection after those requests, and a transfer outlasts an idle session.
        client.close().await;
    }
    if !matches!(is_suitable, Ok(true)) {
        return Ok(None);
    }
    context.ui.status("copying a snapshot from the leader");
    let name = &client.seen.name.clone();
    let capture = BackupCapture {
        context,
        name,
        needs: &[],
        with_settings: false,
        folder: &std::env::temp_dir(),
        now: Timestamp::now(),
    };
    match client
        .while_waiting(Box::pin(capture.copy_leader(TIMEOUT)))
        .await
    {
        Ok(backup) => {
            if !backup.manifest.is_good() {
                note_not_atomic(context.ui);
            }
            Ok(Some(BackupSource::from_file(
                client.seen.name.as_str(),
                backup.snapshot,
            )))
        }
        Err(error) if source == TreeSource::Auto => {
            context
                .ui
                .status(&text!("{}; walking the subtree instead", error));
            Ok(None)
        }
        Err(error) => Err(Error {
            hints: vec!["use --source walk".into()],
            ..error
        }),
    }
}

/// Counting the descendants of the root is free. For another znode, the server scans its whole tree.
async fn is_large(session: &mut ServerSession, root: &ZnodePath) -> Result<bool, SessionError> {
    let all = session.descendants("/").await?;
    Ok(MIN_ZNODES <= all && MIN_ZNODES.max(all / 4) <= session.descendants(root.as_str()).await?)
}

/// Visits a subtree, parents first, with whether each znode is readable. Like a walk, it skips the descendants of the others.
pub(crate) fn scan(
    client: &ZnodeClient<'_>,
    snapshot: &BackupSource,
    root: &ZnodePath,
    visit: &mut dyn FnMut(StoredZnode, bool),
) -> Result<Refusals, Error> {
    let mut open_acls: HashSet<i64> = [-1].into();
    let (mut refusals, mut skipped) = (Refusals::default(), None::<ZnodePath>);
    let (mut progress, mut visited) = (Progress::transient(client.context.ui), 0_u64);
    reader::scan(client.context.ui, snapshot, |part| match part {
        Part::Acl(id, acl) if allows_anyone(&acl, Acl::READ) => drop(open_acls.insert(id)),
        Part::Node(znode)
            if znode.is_within(root.prefix())
                && skipped
                    .as_ref()
                    .is_none_or(|it| !znode.is_within(it.prefix())) =>
        {
            let is_readable = client.flags.superuser || open_acls.contains(&znode.acl);
            if !is_readable {
                refusals.add(skipped.insert(ZnodePath::from_server(&znode.path)));
            }
            visit(znode, is_readable);
            visited += 1;
            progress.count("read", || count(visited, "znode"));
        }
        _ => {}
    })?;
    Ok(refusals)
}
