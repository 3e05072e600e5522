//! Tests the learner with recordings of real leaders (`hack/record`), fragmented and damaged, and
//! with rare packet types.

use std::io::Cursor;

use proptest::prelude::*;
use proptest::sample::Index;
use tokio::io::Join;
use tokio::io::Sink;

use super::*;
use crate::zookeeper::snapshot::exact_from_fuzzy;
use crate::zookeeper::snapshot::exact_from_fuzzy::TransactionTail;
use crate::zookeeper::snapshot::file_format::Reader;
use crate::zookeeper::snapshot::file_format::Writer;
use crate::zookeeper::snapshot::strip_sessions::SessionStripper;
use crate::zookeeper::snapshot::tree_records::Head;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::snapshot::znode::StoredZnode;

const RELEASES: [&str; 3] = ["3.4.14", "3.8.6", "3.9.5"];

type Bytes = Join<Box<dyn AsyncRead + Unpin>, Sink>;

fn recorded(release: &str, name: &str) -> Vec<u8> {
    std::fs::read(format!("tests/wire/{release}/{name}.bin")).unwrap()
}

/// Feeds the bytes in two pieces. Returns the snapshot, the later transactions, and the error that
/// ended the stream.
fn learned(
    sent: &[u8],
    cut: usize,
) -> Result<(Vec<u8>, TransactionTail, LearnerError), LearnerError> {
    let [first, second] = [&sent[..cut], &sent[cut..]].map(|it| Cursor::new(it.to_vec()));
    let stream: Bytes = tokio::io::join(Box::new(first.chain(second)), tokio::io::sink());
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .build();
    runtime.unwrap().block_on(async {
        let mut learner = Learner::join(stream, Duration::from_secs(9)).await?;
        let mut since = TransactionTail {
            zxid: learner.last(),
            ..TransactionTail::default()
        };
        let tree = tree(&mut learner).await?;
        loop {
            match learner.transaction().await {
                Ok(next) => since.transactions.push(next),
                Err(end) => return Ok((tree, since, end)),
            }
        }
    })
}

async fn tree(learner: &mut Learner<Bytes>) -> Result<Vec<u8>, LearnerError> {
    let (mut head, mut nodes) = (Head::default(), Vec::new());
    loop {
        match learner.part().await? {
            Part::Session(id, timeout) => head.sessions.push((id, timeout)),
            Part::Acl(number, list) => head.acls.push((number, list)),
            Part::Node(node) => nodes.push(node),
            Part::End => break,
        }
    }
    let mut writer = Writer::new(Vec::new(), &head).unwrap();
    for node in &nodes {
        writer.node(node).unwrap();
    }
    Ok(writer.end().unwrap().0)
}

fn nodes(snapshot: &[u8]) -> Vec<StoredZnode> {
    let (mut reader, mut nodes) = (Reader::new(snapshot).unwrap(), Vec::new());
    loop {
        match reader.part().unwrap() {
            Part::Node(node) => nodes.push(node),
            Part::End => break,
            _ => {}
        }
    }
    nodes.sort_by(|one, other| one.path.cmp(&other.path));
    nodes
}

#[test]
fn the_copy_is_the_tree_that_the_leader_has_afterwards() {
    for release in RELEASES {
        let (tree, since, end) = learned(&recorded(release, "learner"), 0).unwrap();
        assert!(
            matches!(end, LearnerError::ConnectionLost(_)),
            "{release}: {end}"
        );
        assert_eq!(since.transactions.len(), 7, "{release}");
        let mut copy = Vec::new();
        let exact = exact_from_fuzzy::write(&mut Cursor::new(tree), &since, &mut copy).unwrap();
        let (after, moment, _) = learned(&recorded(release, "learner-after"), 0).unwrap();
        assert_eq!(
            (exact.zxid, nodes(&copy)),
            (moment.zxid, nodes(&after)),
            "{release}"
        );
        let is_modern = release != "3.4.14";
        assert_eq!(
            since.digest(),
            is_modern.then_some(exact.digest),
            "{release}"
        );
        assert_eq!(exact.contents.members.len(), if is_modern { 2 } else { 0 });
        let mut stripped = Vec::new();
        let mut reader = Reader::new(&copy[..]).unwrap();
        let mut filter = SessionStripper::new(&mut stripped);
        loop {
            match reader.part().unwrap() {
                Part::End => break,
                part => filter.add(part).unwrap(),
            }
        }
        filter.finish().unwrap();
        let mut lasting = nodes(&after);
        lasting.retain(|it| it.path != "/app/mine");
        assert_eq!((exact.contents.ephemerals, nodes(&stripped)), (1, lasting));
    }
}

proptest! {
    #[test]
    fn any_pieces_make_the_same_copy(release in 0..3_usize, cut: Index) {
        let sent = recorded(RELEASES[release], "learner");
        let (whole, pieces) = (learned(&sent, 0).unwrap(), learned(&sent, cut.index(sent.len())).unwrap());
        prop_assert_eq!((whole.0, whole.1), (pieces.0, pieces.1));
    }

    #[test]
    fn no_damage_panics_or_hangs(release in 0..3_usize, at: Index, bytes: [u8; 4], count in 1..=4_usize) {
        let mut sent = recorded(RELEASES[release], "learner");
        let at = at.index(sent.len() - count);
        sent[at..at + count].copy_from_slice(&bytes[..count]);
        if let Ok((tree, since, _)) = learned(&sent, 0) {
            let _ = exact_from_fuzzy::write(&mut Cursor::new(tree), &since, io::sink());
        }
    }
}

/// Returns the transactions received from these packets. Each packet is a kind and the zxid,
/// relative to the tree's, of a session creation.
fn counted(packets: &[(i32, i64)]) -> (Vec<i64>, LearnerError) {
    let mut sent = recorded("3.9.5", "learner-after");
    let last = learned(&sent, 0).unwrap().1.zxid;
    for &(kind, after) in packets {
        let (mut data, mut packet) = (Encoder::default(), Encoder::default());
        if kind == kind::INFORM_AND_ACTIVATE {
            data.long(1);
        }
        data.long(7)
            .int(0)
            .long(last + after)
            .long(0)
            .int(-10)
            .int(4000);
        packet
            .int(kind)
            .long(last + after)
            .buffer(Some(data.bytes()))
            .int(-1);
        sent.extend(packet.bytes());
    }
    let (_, since, end) = learned(&sent, 0).unwrap();
    (
        since.transactions.iter().map(|it| it.zxid - last).collect(),
        end,
    )
}

#[test]
fn only_committed_proposals_count() {
    let proposed = [1, 2, 3].map(|it| (kind::PROPOSAL, it));
    let committed = [(kind::COMMIT, 1), (kind::COMMIT_AND_ACTIVATE, 2)];
    assert_eq!(counted(&[&proposed[..], &committed].concat()).0, [1, 2]);
}

#[test]
fn each_counts_once_and_none_may_be_missing() {
    let inform = |after| (kind::INFORM, after);
    let (learned, end) = counted(&[
        inform(0),
        inform(1),
        inform(1),
        (kind::INFORM_AND_ACTIVATE, 2),
        inform(4),
    ]);
    assert!(
        learned == [1, 2] && matches!(end, LearnerError::Gap(_)),
        "{learned:?} {end}"
    );
}
