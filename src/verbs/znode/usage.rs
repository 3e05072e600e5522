//! `znode du`: measures a subtree.

use crate::engine::plan_output::print_view;
use crate::error::Error;
use crate::ui::Format;
use crate::ui::format::json_stream;
use crate::verbs::znode::args::UsageArgs;
use crate::view::subtree_usage::NodeView;
use crate::view::subtree_usage::SubtreeSizes;
use crate::view::subtree_usage::SubtreeUsage;
use crate::view::znode::usage::UsageView;
use crate::workflow::znode::client::ZnodeClient;
use crate::workflow::znode::snapshot_scan;
use crate::workflow::znode::subtree_reader::WalkOptions;
use crate::workflow::znode::subtree_reader::note_not_atomic;
use crate::workflow::znode::subtree_reader::read_subtree;
use crate::zookeeper::snapshot::znode::StatPersisted;
use crate::zookeeper::snapshot::znode::StoredZnode;

/// The number of subtrees in a table, without `--top`.
const TABLE_ROWS: usize = 20;

pub(super) async fn run(client: &mut ZnodeClient<'_>, args: &UsageArgs) -> Result<(), Error> {
    let (ui, path) = (client.context.ui, &args.path);
    let (data, stat) = client.data(path).await?;
    let root = NodeView::new(
        &StoredZnode::from_reply(path, data, &stat),
        Some(client.acl(path).await?.0),
    );
    let mut sizes = SubtreeSizes::default();
    let snapshot = snapshot_scan::take(client, path, args.source).await?;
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
    let mut usage = SubtreeUsage::new(root, sizes);
    let all = usage.children.len();
    let shown = args
        .top
        .or(args.output.is_human_readable().then_some(TABLE_ROWS))
        .filter(|it| *it != 0)
        .unwrap_or(all);
    usage.children.truncate(shown);
    let view = UsageView::new(usage, refusals.count);
    match &args.output {
        Format::Json => json_stream::json(ui, &view)?,
        format => print_view(client.context, format, &view)?,
    }
    if shown < all {
        ui.status(&format!(
            "these are the {shown} largest of {all} subtrees; --top 0 shows all"
        ));
    }
    if snapshot.is_none() {
        note_not_atomic(ui);
    }
    refusals.report(client).await
}
