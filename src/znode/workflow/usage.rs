//! Measures a subtree for `znode du`, by a walk or from a snapshot.

use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::view::subtree_usage::NodeView;
use crate::view::subtree_usage::SubtreeSizes;
use crate::view::subtree_usage::SubtreeUsage;
use crate::znode::flags::TreeSource;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::snapshot_scan;
use crate::znode::workflow::subtree_reader::Refusals;
use crate::znode::workflow::subtree_reader::WalkOptions;
use crate::znode::workflow::subtree_reader::read_subtree;
use crate::zookeeper::snapshot::znode::StatPersisted;
use crate::zookeeper::snapshot::znode::StoredZnode;

/// Returns the sizes, the refused znodes, and whether the subtree was walked.
pub(crate) async fn measure(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
    source: TreeSource,
) -> Result<(SubtreeUsage, Refusals, bool), Error> {
    let ui = client.context.ui;
    let (data, stat) = client.data(path).await?;
    let root = NodeView::new(
        &StoredZnode::from_reply(path, data, &stat),
        Some(client.acl(path).await?.0),
    );
    let mut sizes = SubtreeSizes::default();
    let snapshot = snapshot_scan::take(client, path, source).await?;
    let refusals = if let Some(snapshot) = &snapshot {
        snapshot_scan::scan(client, snapshot, path, &mut |znode, is_readable| {
            sizes.count(&if is_readable {
                znode
            } else {
                StoredZnode {
                    data: None,
                    stat: StatPersisted::default(),
                    ..znode
                }
            });
        })?
    } else {
        read_subtree(client, path, &WalkOptions::new(ui), &mut |znode| {
            let stat = znode.stat.unwrap_or_default();
            sizes.count_with_size(
                &StoredZnode::from_reply(&znode.path, None, &stat),
                stat.size(),
            );
            Ok(())
        })
        .await?
    };
    client.close().await;
    let usage = SubtreeUsage::new(root, sizes);
    Ok((usage, refusals, snapshot.is_none()))
}
