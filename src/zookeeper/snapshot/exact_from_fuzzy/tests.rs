//! Tests replay against a model server that, like ZooKeeper, accepts writes while it sends its
//! tree. The result must equal the model's final tree.

use std::collections::BTreeMap;
use std::io::Cursor;

use proptest::prelude::*;

use super::*;

use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::file_format::Digest;
use crate::zookeeper::snapshot::transaction::TxnOp;
use crate::zookeeper::snapshot::znode::StatPersisted;
use crate::zookeeper::snapshot::znode::parent;

const SESSIONS: [i64; 2] = [0x11, 0x22];

/// A model server whose writes are chosen by a list of numbers. It applies them independently of
/// the code under test.
#[derive(Default)]
struct Server {
    nodes: BTreeMap<String, StoredZnode>,
    acls: Vec<(i64, Vec<Acl>)>,
    zxid: i64,
    log: Vec<Transaction>,
    choices: std::vec::IntoIter<u16>,
}

impl Server {
    fn new(choices: Vec<u16>) -> Self {
        let root = StoredZnode {
            path: String::new(),
            data: Some(Vec::new()),
            acl: -1,
            stat: StatPersisted::default(),
        };
        Self {
            nodes: BTreeMap::from([(String::new(), root)]),
            choices: choices.into_iter(),
            ..Self::default()
        }
    }

    fn head(&self) -> Head {
        Head {
            sessions: SESSIONS.map(|id| (id, 4000)).to_vec(),
            acls: self.acls.clone(),
        }
    }

    /// Makes up to three writes, depending on the next number.
    fn write_some(&mut self) {
        for _ in 0..self.choices.next().unwrap_or_default() % 4 {
            let (Some(what), Some(which)) = (self.choices.next(), self.choices.next()) else {
                return;
            };
            self.write(what, usize::from(which));
        }
    }

    fn write(&mut self, what: u16, which: usize) {
        let session = SESSIONS[usize::from(what / 8) % 2];
        let paths: Vec<String> = self.nodes.keys().cloned().collect();
        let path = paths[which % paths.len()].clone();
        self.zxid += 1;
        let change = match what % 8 {
            0..=3 => self.create(&path, what, session),
            4 => self.delete(&path),
            5 => self.data(&path),
            6 => self.acl(&path, which),
            _ => Some(self.end(session)),
        };
        self.log.push(Transaction {
            session,
            zxid: self.zxid,
            time: self.zxid * 10,
            changes: change.into_iter().collect(),
            digest: None,
        });
    }

    fn number(&mut self, list: &[Acl]) -> i64 {
        let known = self.acls.iter().position(|(_, acl)| acl == list);
        let at = known.unwrap_or_else(|| {
            let number = self.acls.last().map_or(1, |(last, _)| last + 1);
            self.acls.push((number, list.to_vec()));
            self.acls.len() - 1
        });
        self.acls[at].0
    }

    fn create(&mut self, parent: &str, what: u16, session: i64) -> Option<TxnOp> {
        let path = format!("{parent}/{}", ["a", "b", "c"][usize::from(what / 16) % 3]);
        let fits = self.nodes[parent].stat.owner == 0 && path.len() < 8;
        if !fits || self.nodes.contains_key(&path) {
            return None;
        }
        let owner = if what.is_multiple_of(4) { session } else { 0 };
        let list = vec![Acl::world(i32::from(what / 64) % 2 + 30)];
        let node = StoredZnode {
            path: path.clone(),
            data: None,
            acl: self.number(&list),
            stat: StatPersisted::new(self.zxid, self.zxid * 10, owner),
        };
        self.nodes.insert(path.clone(), node);
        let parent = self.nodes.get_mut(parent)?;
        parent.stat.cversion += 1;
        parent.stat.pzxid = self.zxid;
        Some(TxnOp::Create {
            path,
            data: None,
            acl: list,
            owner,
            cversion: parent.stat.cversion,
        })
    }

    fn delete(&mut self, path: &str) -> Option<TxnOp> {
        let below = format!("{path}/");
        if path.is_empty() || self.nodes.keys().any(|it| it.starts_with(&below)) {
            return None;
        }
        self.nodes.remove(path);
        self.nodes.get_mut(parent(path)?)?.stat.pzxid = self.zxid;
        Some(TxnOp::Delete(path.to_owned()))
    }

    fn data(&mut self, path: &str) -> Option<TxnOp> {
        let node = self.nodes.get_mut(path)?;
        node.data = Some(self.zxid.to_be_bytes().to_vec());
        node.stat.version += 1;
        (node.stat.mzxid, node.stat.mtime) = (self.zxid, self.zxid * 10);
        Some(TxnOp::Data {
            // The root is `/` in transactions and empty in snapshots.
            path: if path.is_empty() { "/" } else { path }.to_owned(),
            data: node.data.clone(),
            version: node.stat.version,
        })
    }

    fn acl(&mut self, path: &str, which: usize) -> Option<TxnOp> {
        let list = vec![Acl::world(i32::try_from(which % 7).unwrap() + 1)];
        let number = self.number(&list);
        let node = self.nodes.get_mut(path)?;
        node.acl = number;
        node.stat.aversion += 1;
        Some(TxnOp::Acl {
            path: path.to_owned(),
            acl: list,
            version: node.stat.aversion,
        })
    }

    fn end(&mut self, session: i64) -> TxnOp {
        let owned = self.nodes.values().filter(|it| it.stat.owner == session);
        let paths: Vec<String> = owned.map(|it| it.path.clone()).collect();
        for path in &paths {
            self.delete(path);
        }
        TxnOp::End(Some(paths))
    }

    /// Sends a znode and lists its children atomically, then sends each child after further writes.
    fn send(&mut self, path: &str, tree: &mut Writer<Cursor<Vec<u8>>>) {
        self.write_some();
        let Some(node) = self.nodes.get(path) else {
            return;
        };
        tree.node(node).unwrap();
        let children = self.nodes.keys().filter(|it| parent(it) == Some(path));
        for child in children.cloned().collect::<Vec<_>>() {
            self.send(&child, tree);
        }
    }
}

/// Replaces each znode's ACL ID, which servers choose freely, by the ACL itself.
fn with_resolved_acls(
    head: &Head,
    nodes: impl Iterator<Item = StoredZnode>,
) -> Vec<(StoredZnode, Vec<Acl>)> {
    let with_list = |node: StoredZnode| {
        let list = head.acls.iter().find(|(number, _)| *number == node.acl);
        let list = list.map(|(_, list)| list.clone()).unwrap_or_default();
        (StoredZnode { acl: 0, ..node }, list)
    };
    let mut told: Vec<_> = nodes.map(with_list).collect();
    told.sort_by(|(a, _), (b, _)| a.path.cmp(&b.path));
    told
}

fn read(file: &[u8]) -> (Head, Vec<StoredZnode>, Option<Digest>) {
    let (mut head, mut nodes) = (Head::default(), Vec::new());
    let mut reader = Reader::new(file).unwrap();
    loop {
        match reader.part().unwrap() {
            Part::Session(id, timeout) => head.sessions.push((id, timeout)),
            Part::Acl(number, list) => head.acls.push((number, list)),
            Part::Node(node) => nodes.push(node),
            Part::End => return (head, nodes, reader.digest().unwrap()),
        }
    }
}

/// Before ZooKeeper 3.6, closing a session does not list its ephemeral znodes.
#[test]
fn nodes_that_nobody_names_go_with_their_session() {
    let mut server = Server::new(vec![0; 4]);
    let ephemeral = StatPersisted::new(1, 1, SESSIONS[0]);
    let root = server.nodes[""].clone();
    let node = StoredZnode {
        path: "/e".to_owned(),
        stat: ephemeral,
        ..root
    };
    server.nodes.insert("/e".to_owned(), node);
    let mut tree = Writer::new(Cursor::new(Vec::new()), &server.head()).unwrap();
    server
        .nodes
        .values()
        .for_each(|node| tree.node(node).unwrap());
    let ends = Transaction {
        session: SESSIONS[0],
        zxid: 9,
        time: 0,
        changes: vec![TxnOp::End(None)],
        digest: None,
    };
    let since = TransactionTail {
        transactions: vec![ends],
        ..TransactionTail::default()
    };
    let exact = write(&mut tree.end().unwrap().0, &since, Vec::new()).unwrap();
    assert_eq!((exact.contents.nodes, exact.sessions), (1, 1));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2000))]
    #[test]
    fn the_result_equals_the_final_tree(
        before in prop::collection::vec(any::<u16>(), 0..60),
        during in prop::collection::vec(any::<u16>(), 0..200),
    ) {
        let mut server = Server::new(before);
        while server.choices.len() > 0 {
            server.write_some();
        }
        server.log.clear();
        server.choices = during.into_iter();
        let mut tree = Writer::new(Cursor::new(Vec::new()), &server.head()).unwrap();
        server.send("", &mut tree);
        let (mut tree, _) = tree.end().unwrap();
        server.write_some();
        let mut file = Vec::new();
        let since = TransactionTail { transactions: std::mem::take(&mut server.log), ..TransactionTail::default() };
        let exact = write(&mut tree, &since, &mut file).unwrap();
        let (head, nodes, digest) = read(&file);
        let expected = with_resolved_acls(&server.head(), server.nodes.values().cloned());
        prop_assert_eq!(with_resolved_acls(&head, nodes.into_iter()), expected);
        let sum = |sum: u64, node: &StoredZnode| sum.wrapping_add(node.digest());
        prop_assert_eq!(exact.digest, server.nodes.values().fold(0, sum));
        let expected = Digest { zxid: since.last(), value: exact.digest, holds: true };
        prop_assert_eq!(digest, Some(expected));
        prop_assert_eq!(exact.contents.nodes, server.nodes.len() as u64);
    }

    #[test]
    fn a_changed_byte_is_noticed(choices in prop::collection::vec(any::<u16>(), 20..60), at: prop::sample::Index, bit in 0..8) {
        let mut server = Server::new(choices);
        let mut tree = Writer::new(Cursor::new(Vec::new()), &server.head()).unwrap();
        server.send("", &mut tree);
        let mut file = tree.end_at(7).unwrap().0.into_inner();
        let at = at.index(file.len());
        file[at] ^= 1_u8 << bit;
        let whole = for_each_znode(&mut Cursor::new(&file), |_| Ok(()));
        prop_assert!(whole.is_err(), "byte {at} of {}", file.len());
        let cut = for_each_znode(&mut Cursor::new(&file[..at]), |_| Ok(()));
        // Without the digest and its checksum, the file is a valid ZooKeeper 3.5 snapshot.
        let is_old = at == file.len() - 33;
        prop_assert!(is_old || cut.is_err(), "cut at {at} of {}", file.len());
    }
}
