//! The tree as it was after one transaction, out of one that was written while clients wrote, and what they wrote since. Knows
//! bytes that can be read twice, no files.

use std::io;
use std::io::Read;
use std::io::Seek;
use std::io::Write;

use crate::zookeeper::copy::contents::Contents;
use crate::zookeeper::copy::file::BadSnapshot;
use crate::zookeeper::copy::file::Reader;
use crate::zookeeper::copy::file::Writer;
use crate::zookeeper::copy::node::Node;
use crate::zookeeper::copy::replay::Replay;
use crate::zookeeper::copy::replay::Touched;
use crate::zookeeper::copy::transaction::Transaction;
use crate::zookeeper::copy::tree::Head;
use crate::zookeeper::copy::tree::Part;

/// What was written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exact {
    /// What is in it.
    pub contents: Contents,
    /// How many sessions it knows.
    pub sessions: u64,
    /// The transaction after which the tree was so.
    pub zxid: i64,
    /// Its digest.
    pub digest: u64,
}

/// What came since a tree began to be written.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Since {
    /// The last transaction before.
    pub zxid: i64,
    /// Every transaction after it, in their order.
    pub transactions: Vec<Transaction>,
    /// The session of whoever copies: it is not part of the copy.
    pub session: i64,
    /// Whether some of them are missing.
    pub incomplete: bool,
}

impl Since {
    /// The last transaction.
    pub fn last(&self) -> i64 {
        self.transactions.last().map_or(self.zxid, |last| last.zxid)
    }

    /// The leader's digest after the last transaction, if it has told it: a transaction that failed has none, and changes nothing.
    pub fn digest(&self) -> Option<u64> {
        let mut last = self.transactions.iter().rev();
        let told = last.find(|it| it.digest.is_some() || !it.changes.is_empty());
        told.and_then(|it| it.digest)
    }
}

/// The transactions after a snapshot, which need not fit into memory.
pub(crate) trait History {
    /// Visits them in order. Returns the last zxid, or the snapshot's if there is no transaction.
    fn visit(&self, visit: &mut dyn FnMut(&Transaction)) -> io::Result<i64>;

    /// The session that made the copy, which is left out of it.
    fn own_session(&self) -> Option<i64> {
        None
    }
}

impl History for Since {
    fn visit(&self, visit: &mut dyn FnMut(&Transaction)) -> io::Result<i64> {
        self.transactions.iter().for_each(visit);
        Ok(self.last())
    }

    fn own_session(&self) -> Option<i64> {
        Some(self.session)
    }
}

/// Writes the tree as it was after the last of the transactions. `tree` is a snapshot of no single moment.
///
/// # Errors
/// The tree is damaged; it cannot be read, or the other one not be written.
pub fn write(
    tree: &mut (impl Read + Seek),
    since: &Since,
    output: impl Write,
) -> Result<Exact, BadSnapshot> {
    replay(tree, since, output)
}

/// Like [`write()`], for any history.
pub(crate) fn replay(
    tree: &mut (impl Read + Seek),
    history: &dyn History,
    output: impl Write,
) -> Result<Exact, BadSnapshot> {
    let mut replay = load_touched(tree, history)?;
    let zxid = history.visit(&mut |it| replay.apply(it))?;
    let mut head = replay.take_head();
    head.sessions
        .retain(|(id, _)| Some(*id) != history.own_session());
    let mut contents = Contents::default();
    let mut writer = Writer::new(output, &head)?;
    each(tree, |node| {
        replay.merge(node, |node| {
            contents.count(node);
            writer.node(node)
        })
    })?;
    let (_, digest) = writer.end_at(zxid)?;
    Ok(Exact {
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
        each(tree, |node| {
            if touched.contains(&node.path) {
                replay.load(node);
            }
            Ok(())
        })?;
    }
    Ok(replay)
}

fn each(
    tree: &mut (impl Read + Seek),
    mut each: impl FnMut(Node) -> io::Result<()>,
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
