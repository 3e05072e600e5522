//! The tree as it was after one transaction, out of one that was written while clients wrote, and what they wrote since. Knows
//! bytes that can be read twice, no files.

use std::collections::BTreeMap;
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
use crate::zookeeper::copy::transaction::Change;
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

/// Writes the tree as it was after the last of the transactions. `tree` is a snapshot of no single moment.
///
/// # Errors
/// The tree is damaged; it cannot be read, or the other one not be written.
pub fn write(
    tree: &mut (impl Read + Seek),
    since: &Since,
    output: impl Write,
) -> Result<Exact, BadSnapshot> {
    let (head, ephemerals) = before(tree, since)?;
    let mut replay = Replay::new(head, &since.transactions, &ephemerals);
    if replay.touches_nodes() {
        each(tree, |node| {
            replay.found(node);
            Ok(())
        })?;
    }
    let mut head = replay.apply();
    head.sessions.retain(|(id, _)| *id != since.session);
    let mut contents = Contents::default();
    let mut writer = Writer::new(output, &head)?;
    each(tree, |node| {
        for node in replay.placed(node) {
            contents.count(&node);
            writer.node(&node)?;
        }
        Ok(())
    })?;
    let zxid = since.last();
    let (_, digest) = writer.end_at(zxid)?;
    Ok(Exact {
        contents,
        sessions: head.sessions.len() as u64,
        zxid,
        digest,
    })
}

/// What comes before the nodes; and the paths of those that end with each session, if one ends and does not name them.
fn before(
    tree: &mut (impl Read + Seek),
    since: &Since,
) -> Result<(Head, BTreeMap<i64, Vec<String>>), BadSnapshot> {
    let mut changes = since.transactions.iter().flat_map(|it| &it.changes);
    let is_unnamed = changes.any(|it| *it == Change::End(None));
    let (mut head, mut ephemerals) = (Head::default(), BTreeMap::<i64, Vec<String>>::new());
    tree.rewind()?;
    let mut reader = Reader::new(tree)?;
    loop {
        match reader.part()? {
            Part::Session(id, timeout) => head.sessions.push((id, timeout)),
            Part::Acl(number, list) => head.acls.push((number, list)),
            Part::Node(node) if is_unnamed => {
                if let Some(session) = node.stat.session() {
                    ephemerals.entry(session).or_default().push(node.path);
                }
            }
            Part::Node(_) | Part::End => return Ok((head, ephemerals)),
        }
    }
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
