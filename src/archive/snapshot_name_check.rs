//! Checks the zxid in a snapshot's name against the logs. That zxid decides which transactions are
//! skipped, and no checksum covers it.

use std::collections::HashMap;
use std::fs::File;
use std::io::BufReader;
use std::io::Read as _;
use std::io::Seek as _;

use crate::archive::container::Container;
use crate::archive::container::file_listing::Entry;
use crate::archive::container::file_listing::MAX_LOG;
use crate::archive::read_error::ReadError;
use crate::zookeeper::snapshot::file_format::Reader;
use crate::zookeeper::snapshot::transaction::TxnOp;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::snapshot::txn_log;

/// Returns a logged transaction up to `named` whose effect the snapshot lacks. `highest` is the
/// highest zxid in its content. Earlier epochs do not count, because their last transactions may
/// never have been committed.
pub(super) fn lacking_transaction(
    container: &Container<'_>,
    logs: &[(i64, &Entry)],
    mut snapshot: &File,
    highest: i64,
    named: i64,
) -> Result<Option<i64>, ReadError> {
    let skipped = highest.max(named >> 32 << 32).saturating_add(1)..=named;
    if skipped.is_empty() {
        return Ok(None);
    }
    let first = logs
        .iter()
        .rposition(|(zxid, _)| zxid <= skipped.start())
        .unwrap_or(0);
    let logs: Vec<&Entry> = logs[first..]
        .iter()
        .filter(|(zxid, _)| *zxid <= named)
        .map(|(_, entry)| *entry)
        .collect();
    let mut lacking: Option<i64> = None;
    let mut closed_sessions: HashMap<i64, i64> = HashMap::new();
    let mut acl_versions: HashMap<String, (i32, i64)> = HashMap::new();
    container.read_all(&logs, |_, _, content| {
        // Damage in the logs that are replayed has been reported already.
        drop(txn_log::each(
            BufReader::new(content.take(MAX_LOG)),
            |txn| {
                for op in txn.changes.iter().filter(|_| skipped.contains(&txn.zxid)) {
                    match op {
                        // These would have left their zxid in the tree.
                        TxnOp::Create { .. } | TxnOp::Delete(_) | TxnOp::Data { .. } => {
                            lacking = lacking.or(Some(txn.zxid));
                        }
                        TxnOp::End(_) if txn.session != 0 => {
                            closed_sessions.insert(txn.session, txn.zxid);
                        }
                        TxnOp::Acl { path, version, .. } => {
                            acl_versions.insert(path.clone(), (*version, txn.zxid));
                        }
                        TxnOp::Begin(_) | TxnOp::End(_) => {}
                    }
                }
            },
        ));
        Ok(())
    })?;
    snapshot.rewind()?;
    let mut reader = Reader::new(snapshot)?;
    while lacking.is_none() {
        match reader.part()? {
            Part::Node(znode) => {
                let acl_change = acl_versions
                    .get(&znode.path)
                    .filter(|(version, _)| znode.stat.aversion < *version);
                lacking = closed_sessions
                    .get(&znode.stat.owner)
                    .or(acl_change.map(|(_, zxid)| zxid))
                    .copied();
            }
            Part::End => break,
            _ => {}
        }
    }
    Ok(lacking)
}
