//! `znode find`: finds the znodes of a subtree that match all filters.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;

use crate::archive::input_source::BackupSource;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::znode::flags::FilterFlags;
use crate::znode::flags::TreeSource;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::owners;
use crate::znode::workflow::snapshot_scan;
use crate::znode::workflow::subtree_reader::Refusals;
use crate::znode::workflow::subtree_reader::WalkOptions;
use crate::znode::workflow::subtree_reader::read_subtree;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::snapshot::znode::StoredZnode;

struct Filter<'a> {
    flags: &'a FilterFlags,
    /// The sessions of `--owner`.
    sessions: Option<BTreeSet<u64>>,
    now: Timestamp,
}

impl Filter<'_> {
    fn matches_metadata(&self, path: &ZnodePath, stat: &Stat) -> bool {
        let flags = self.flags;
        let age = Duration::from_millis(
            self.now
                .as_millisecond()
                .saturating_sub(stat.mtime)
                .try_into()
                .unwrap_or(0),
        );
        is_between(&stat.size(), flags.min_size, flags.max_size)
            && is_between(&stat.children(), flags.min_children, flags.max_children)
            && is_between(&age, flags.older_than, flags.newer_than)
            && (!flags.ephemeral || stat.session().is_some())
            && self
                .sessions
                .as_ref()
                .is_none_or(|all| stat.session().is_some_and(|it| all.contains(&it)))
            && flags
                .pattern
                .as_ref()
                .is_none_or(|it| it.matches(path.name()))
    }

    fn matches(&self, path: &ZnodePath, stat: &Stat, data: Option<&[u8]>) -> bool {
        self.matches_metadata(path, stat)
            && self
                .flags
                .data
                .as_ref()
                .is_none_or(|regex| data.is_some_and(|it| regex.is_match(it)))
    }
}

fn is_between<T: PartialOrd>(value: &T, min: Option<T>, max: Option<T>) -> bool {
    min.is_none_or(|it| it <= *value) && max.is_none_or(|it| *value <= it)
}

pub(crate) struct Search<'a> {
    pub(crate) path: &'a ZnodePath,
    /// `usize::MAX` stands for the whole subtree.
    pub(crate) max_depth: usize,
    pub(crate) filters: &'a FilterFlags,
    pub(crate) source: TreeSource,
}

/// Visits the matches. Returns the refused znodes, and whether the subtree was walked.
pub(crate) async fn search(
    client: &mut ZnodeClient<'_>,
    args: &Search<'_>,
    found: &mut dyn FnMut(ZnodePath, Stat) -> Result<(), Error>,
) -> Result<(Refusals, bool), Error> {
    let ui = client.context.ui;
    let sessions = match &args.filters.owner {
        Some(owner) => Some(owners::sessions_of(client, owner).await?),
        None => None,
    };
    let filter = Filter {
        flags: args.filters,
        sessions,
        now: Timestamp::now(),
    };
    // A few levels of a large tree are quick to walk.
    let source = if args.max_depth < usize::MAX && args.source == TreeSource::Auto {
        TreeSource::Walk
    } else {
        args.source
    };
    let snapshot = snapshot_scan::take(client, args.path, source).await?;
    let refusals = if let Some(snapshot) = &snapshot {
        let (matches, refusals) = search_snapshot(client, snapshot, args, &filter)?;
        matches
            .into_iter()
            .try_for_each(|(path, stat)| found(path, stat))?;
        refusals
    } else {
        let needs_data = |path: &ZnodePath, stat: &Stat| {
            args.filters.data.is_some() && filter.matches_metadata(path, stat)
        };
        let options = WalkOptions {
            max_depth: args.max_depth,
            needs_data: &needs_data,
            ..WalkOptions::new(ui)
        };
        read_subtree(client, args.path, &options, &mut |znode| match znode.stat {
            Some(stat) if filter.matches(&znode.path, &stat, znode.data.as_deref()) => {
                found(znode.path, stat)
            }
            _ => Ok(()),
        })
        .await?
    };
    Ok((refusals, snapshot.is_none()))
}

/// Returns the matches in the order of a walk. A znode is tested after its descendants, because a snapshot has no child counts.
fn search_snapshot(
    client: &ZnodeClient<'_>,
    snapshot: &BackupSource,
    args: &Search<'_>,
    filter: &Filter<'_>,
) -> Result<(Vec<(ZnodePath, Stat)>, Refusals), Error> {
    let mut matches: Vec<(ZnodePath, Stat)> = Vec::new();
    let mut test = |(znode, children): (StoredZnode, i32), depth: usize| {
        let stat = znode.stat.for_clients(znode.size(), children);
        let path = ZnodePath::from_server(znode.path);
        if depth <= args.max_depth && filter.matches(&path, &stat, znode.data.as_deref()) {
            matches.push((path, stat));
        }
    };
    let mut ancestors: Vec<(StoredZnode, i32)> = Vec::new();
    let refusals = snapshot_scan::scan(client, snapshot, args.path, &mut |znode, is_readable| {
        while let Some(complete) = ancestors.pop_if(|(it, _)| !znode.is_within(&it.path)) {
            test(complete, ancestors.len());
        }
        if let Some((_, children)) = ancestors.last_mut() {
            *children += 1;
        }
        ancestors.extend(is_readable.then_some((znode, 0)));
    })?;
    while let Some(complete) = ancestors.pop() {
        test(complete, ancestors.len());
    }
    matches.sort_unstable_by(|(a, _), (b, _)| a.prefix().split('/').cmp(b.prefix().split('/')));
    Ok((matches, refusals))
}

#[cfg(test)]
mod tests;
