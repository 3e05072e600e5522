//! Builds a snapshot that is exact at one zxid, from a fuzzy snapshot and the transactions since it
//! began.

use std::io;
use std::io::Read;
use std::io::Seek;
use std::io::Write;

use crate::zookeeper::snapshot::file_format::BadSnapshot;
use crate::zookeeper::snapshot::file_format::Reader;
use crate::zookeeper::snapshot::file_format::Writer;
use crate::zookeeper::snapshot::replay::Replay;
use crate::zookeeper::snapshot::replay::Touched;
use crate::zookeeper::snapshot::statistics::Contents;
use crate::zookeeper::snapshot::transaction::Transaction;
use crate::zookeeper::snapshot::tree_records::Head;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::snapshot::znode::StoredZnode;

/// A summary of the snapshot that was written.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SnapshotSummary {
    /// The statistics of the tree.
    pub(crate) contents: Contents,
    /// The number of sessions.
    pub(crate) sessions: u64,
    /// The zxid at which the tree is exact.
    pub(crate) zxid: i64,
    /// The digest of the tree.
    pub digest: u64,
}

/// The transactions since a snapshot began.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TransactionTail {
    /// The last zxid before the snapshot began.
    pub zxid: i64,
    /// All later transactions, in order.
    pub transactions: Vec<Transaction>,
    /// The session that captures the snapshot, which is left out of the result.
    pub session: i64,
    /// Whether some transactions are missing.
    pub incomplete: bool,
}

impl TransactionTail {
    /// Returns the last zxid.
    pub fn last(&self) -> i64 {
        self.transactions.last().map_or(self.zxid, |last| last.zxid)
    }

    /// Returns the leader's digest after the last transaction, if it sent one. A failed transaction
    /// has no digest and changes nothing.
    pub fn digest(&self) -> Option<u64> {
        let mut last = self.transactions.iter().rev();
        let told = last.find(|it| it.digest.is_some() || !it.changes.is_empty());
        told.and_then(|it| it.digest)
    }
}

/// The transactions after a snapshot, which need not fit into memory.
pub(crate) trait History {
    /// Visits the transactions in order. Returns the last zxid, or the snapshot's if there is no
    /// transaction.
    fn visit(&self, visit: &mut dyn FnMut(&Transaction)) -> io::Result<i64>;

    /// The session that made the copy, which is left out of it.
    fn own_session(&self) -> Option<i64> {
        None
    }
}

impl History for TransactionTail {
    fn visit(&self, visit: &mut dyn FnMut(&Transaction)) -> io::Result<i64> {
        self.transactions.iter().for_each(visit);
        Ok(self.last())
    }

    fn own_session(&self) -> Option<i64> {
        Some(self.session)
    }
}

/// Replays the transactions on the fuzzy snapshot `tree`, and writes the result.
pub fn write(
    tree: &mut (impl Read + Seek),
    since: &TransactionTail,
    output: impl Write,
) -> Result<SnapshotSummary, BadSnapshot> {
    replay(tree, since, output)
}

/// Like [`write()`], for any history.
pub(crate) fn replay(
    tree: &mut (impl Read + Seek),
    history: &dyn History,
    output: impl Write,
) -> Result<SnapshotSummary, BadSnapshot> {
    let mut replay = load_touched(tree, history)?;
    let zxid = history.visit(&mut |it| replay.apply(it))?;
    let mut head = replay.take_head();
    head.sessions
        .retain(|(id, _)| Some(*id) != history.own_session());
    let mut contents = Contents::default();
    let mut writer = Writer::new(output, &head)?;
    for_each_znode(tree, |node| {
        replay.merge(node, |node| {
            contents.count(node);
            writer.node(node)
        })
    })?;
    let (_, digest) = writer.end_at(zxid)?;
    Ok(SnapshotSummary {
        contents,
        sessions: head.sessions.len() as u64,
        zxid,
        digest,
    })
}

/// Loads the sessions, the ACLs, and the znodes that the history touches.
fn load_touched(
    tree: &mut (impl Read + Seek),
    history: &dyn History,
) -> Result<Replay, BadSnapshot> {
    let mut touched = Touched::default();
    history.visit(&mut |it| touched.add_transaction(it))?;
    let mut head = Head::default();
    tree.rewind()?;
    let mut reader = Reader::new(&mut *tree)?;
    loop {
        match reader.part()? {
            Part::Session(id, timeout) => head.sessions.push((id, timeout)),
            Part::Acl(number, list) => head.acls.push((number, list)),
            Part::Node(node) if !touched.closed_sessions.is_empty() => {
                if node
                    .stat
                    .session()
                    .is_some_and(|it| touched.closed_sessions.contains(&it))
                {
                    touched.add(&node.path);
                }
            }
            Part::Node(_) | Part::End => break,
        }
    }
    let mut replay = Replay::new(head);
    if !touched.is_empty() {
        for_each_znode(tree, |node| {
            if touched.contains(&node.path) {
                replay.load(node);
            }
            Ok(())
        })?;
    }
    Ok(replay)
}

fn for_each_znode(
    tree: &mut (impl Read + Seek),
    mut each: impl FnMut(StoredZnode) -> io::Result<()>,
) -> Result<(), BadSnapshot> {
    tree.rewind()?;
    let mut reader = Reader::new(tree)?;
    loop {
        match reader.part()? {
            Part::End => return reader.digest().map(drop),
            Part::Node(node) => each(node)?,
            Part::Session(..) | Part::Acl(..) => {}
        }
    }
}

#[cfg(test)]
mod tests;
