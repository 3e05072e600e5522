//! The leader's side of the learner protocol: sends a small tree, then a `createSession`
//! transaction.

use kubectl_zk::testing::Encoder;
use kubectl_zk::testing::Head;
use kubectl_zk::testing::StatPersisted;
use kubectl_zk::testing::StoredZnode;
use kubectl_zk::testing::Writer;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::io::DuplexStream;

use crate::fake::server::Server;
use crate::fake::tree::Tree;

/// The last transaction in the tree.
const ZXID: i64 = 0x1_0000_0004;

/// The number of bytes before and after the tree in a snapshot file.
const BEFORE: usize = 16;
const BEHIND: usize = 13;

/// How a leader provides its data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SnapshotSupport {
    /// To an observer.
    Stream,
    /// Only through its AdminServer.
    Snapshot,
    /// Through its AdminServer, while clients are writing.
    FuzzySnapshot,
    /// Through its AdminServer, and the connection breaks.
    HalfSnapshot,
    /// Through its AdminServer, which has just taken a snapshot and refuses another.
    RateLimited,
    /// Not at all, as ZooKeeper 3.8.
    Nothing,
}

/// The AdminServer's response to `snapshot`, if it supports the command.
pub(crate) fn snapshot(server: &Server) -> Option<Vec<u8>> {
    let mut tree = written(&Tree::default());
    if let Some((path, zxid)) = server.own_znode {
        let node = StoredZnode {
            path: path.to_owned(),
            data: None,
            acl: -1,
            stat: StatPersisted::new(zxid, 1000, server.own_znode_owner),
        };
        tree.node(&node).unwrap();
    }
    let (mut file, _) = tree.end_at(ZXID).unwrap();
    let head = format!(
        "HTTP/1.1 200 OK\r\nlast_zxid: {ZXID:#x}\r\nsnapshot_size: {}\r\n\r\n",
        file.len()
    );
    match server.sends {
        SnapshotSupport::Stream | SnapshotSupport::Nothing => return None,
        SnapshotSupport::RateLimited => {
            return Some(b"HTTP/1.1 429 Too Many Requests\r\nContent-Length: 2\r\n\r\n{}".into());
        }
        SnapshotSupport::Snapshot => {}
        SnapshotSupport::HalfSnapshot => file.truncate(file.len() / 2),
        SnapshotSupport::FuzzySnapshot => {
            let seal = file.len() - BEHIND;
            file[seal - 1] ^= 1;
            let sum = i64::from(simd_adler32::adler32(&&file[..seal]));
            file[seal..seal + 8].copy_from_slice(&sum.to_be_bytes());
        }
    }
    Some([head.as_bytes(), &file].concat())
}

/// Serves an observer whose first bytes have already been read.
pub(crate) async fn serve(stream: &mut DuplexStream, server: &Server, more: &Tree) {
    let mut words = [0; 256];
    let _ = stream.read(&mut words).await;
    let _ = stream.write_all(&packet(17, 1 << 32, &[0, 1, 0, 0])).await;
    let _ = stream.read(&mut words).await;
    let (tree, digest) = tree(more);
    // A leader's own znode is an orphan: the digest covers it, but no snapshot has it.
    let digest = digest + u64::from(server.own_znode.is_some());
    let mut signature = Encoder::default();
    signature.ustring(Some("BenWasHere"));
    let mut begins = Encoder::default();
    begins
        .long(1)
        .int(0)
        .long(ZXID + 1)
        .long(0)
        .int(-10)
        .int(10_000);
    begins.int(2).long(digest.cast_signed());
    let all = [
        packet(15, ZXID, &[]),
        tree,
        signature.bytes().to_vec(),
        packet(10, 1 << 32, &[]),
        packet(12, -1, &[]),
        packet(5, ZXID, &[]),
        packet(8, ZXID + 1, begins.bytes()),
    ];
    let _ = stream.write_all(&all.concat()).await;
    // Keep the connection open until the observer closes it.
    while stream.read(&mut words).await.is_ok_and(|count| 0 < count) {}
}

fn packet(kind: i32, zxid: i64, data: &[u8]) -> Vec<u8> {
    let mut packet = Encoder::default();
    packet.int(kind).long(zxid).buffer(Some(data)).int(-1);
    packet.bytes().to_vec()
}

/// The serialized tree and its digest.
fn tree(more: &Tree) -> (Vec<u8>, u64) {
    let (file, digest) = written(more).end().unwrap();
    (file[BEFORE..file.len() - BEHIND].to_vec(), digest)
}

/// Writes four fixed znodes, and the other top-level znodes of `more` that have a digest entry.
fn written(more: &Tree) -> Writer<Vec<u8>> {
    let protected = (1..).zip(&more.nodes).filter(|(_, (path, znode))| {
        path.rfind('/') == Some(0)
            && !["/", "/app", "/b"].contains(&path.as_str())
            && znode.acl.iter().any(|it| it.scheme == "digest")
    });
    let head = Head {
        sessions: vec![(7, 4000)],
        acls: protected
            .clone()
            .map(|(id, (_, it))| (id, it.acl.clone()))
            .collect(),
    };
    let mut tree = Writer::new(Vec::new(), &head).unwrap();
    for (path, data) in [("", ""), ("/app", "hello"), ("/app/a", "you"), ("/b", "")] {
        let node = StoredZnode {
            path: path.to_owned(),
            data: (path != "/b").then(|| data.as_bytes().to_vec()),
            acl: -1,
            stat: StatPersisted::new(3, 1000, 0),
        };
        tree.node(&node).unwrap();
    }
    for (acl, (path, znode)) in protected {
        let node = StoredZnode {
            path: path.clone(),
            data: znode.data.clone(),
            acl,
            stat: StatPersisted::new(3, 1000, 0),
        };
        tree.node(&node).unwrap();
    }
    for node in &more.copied {
        tree.node(node).unwrap();
    }
    tree
}
