//! Decodes transactions as leaders send them and servers log them
//! (`SerializeUtils.deserializeTxn`).

use crate::ensemble::moment::LogPosition;
use crate::zookeeper::jute::Decoder;
use crate::zookeeper::jute::Malformed;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::text;
use crate::zookeeper::snapshot::znode::CONTAINER;
use crate::zookeeper::snapshot::znode::owner_with_ttl;

/// An atomic transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transaction {
    /// The session that requested the transaction.
    pub(crate) session: i64,
    /// The transaction ID.
    pub(crate) zxid: i64,
    /// The time, in milliseconds since 1970.
    pub(crate) time: i64,
    /// The operations, in order.
    pub(crate) changes: Vec<TxnOp>,
    /// The digest of the leader's tree afterwards. Absent before ZooKeeper 3.6 or if digests are
    /// disabled.
    pub(crate) digest: Option<u64>,
}

/// One operation of a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum TxnOp {
    /// Creates a znode.
    Create {
        /// The znode's path.
        path: String,
        /// The initial data.
        data: Option<Vec<u8>>,
        /// The initial ACL.
        acl: Vec<Acl>,
        /// The ephemeral owner, encoded as in a snapshot.
        owner: i64,
        /// The parent's new `cversion`, or -1 to increment it.
        cversion: i32,
    },
    /// Deletes a znode.
    Delete(String),
    /// Sets a znode's data.
    Data {
        /// The znode's path.
        path: String,
        /// The new data.
        data: Option<Vec<u8>>,
        /// The new data version.
        version: i32,
    },
    /// Sets a znode's ACL.
    Acl {
        /// The znode's path.
        path: String,
        /// The new ACL.
        acl: Vec<Acl>,
        /// The new ACL version.
        version: i32,
    },
    /// Creates the session, with this timeout in milliseconds.
    Begin(i32),
    /// Closes the session and deletes these ephemeral znodes. Servers before 3.6 do not list them.
    End(Option<Vec<String>>),
}

/// `ZooDefs.OpCode`.
mod code {
    pub(super) const ERROR: i32 = -1;
    pub(super) const CREATE_SESSION: i32 = -10;
    pub(super) const CLOSE_SESSION: i32 = -11;
    pub(super) const CREATE: i32 = 1;
    pub(super) const DELETE: i32 = 2;
    pub(super) const SET_DATA: i32 = 5;
    pub(super) const SET_ACL: i32 = 7;
    pub(super) const CHECK: i32 = 13;
    pub(super) const MULTI: i32 = 14;
    pub(super) const CREATE_2: i32 = 15;
    pub(super) const RECONFIG: i32 = 16;
    pub(super) const CREATE_CONTAINER: i32 = 19;
    pub(super) const DELETE_CONTAINER: i32 = 20;
    pub(super) const CREATE_TTL: i32 = 21;
}

/// The encoded size of a digest's version and value.
const DIGEST: usize = 12;

/// The only digest version in use (`DigestCalculator.DIGEST_VERSION`).
const DIGEST_VERSION: i32 = 2;

impl Transaction {
    /// Decodes the bytes of one transaction. Fails if they are malformed or of a type unknown to
    /// ZooKeeper 3.9.
    pub fn decode(bytes: &[u8]) -> Result<Self, Malformed> {
        let mut decoder = Decoder::new(bytes);
        let session = decoder.long()?;
        decoder.int()?;
        let (zxid, time, kind) = (decoder.long()?, decoder.long()?, decoder.int()?);
        let changes = changes(kind, session, &mut decoder)?;
        let digest = if decoder.left() < DIGEST {
            None
        } else {
            Some((decoder.int()?, decoder.long()?))
        };
        let known = digest.filter(|(version, _)| *version == DIGEST_VERSION);
        Ok(Self {
            session,
            zxid,
            time,
            changes,
            digest: known.map(|(_, digest)| digest.cast_unsigned()),
        })
    }

    pub(crate) fn position(&self) -> LogPosition {
        LogPosition {
            zxid: self.zxid,
            time: self.time,
        }
    }

    /// Returns the tree's digest afterwards. A failed transaction has none, and changes nothing.
    pub(crate) fn digest_after(&self, previous: Option<u64>) -> Option<u64> {
        self.digest.or(previous.filter(|_| self.changes.is_empty()))
    }
}

/// Whether `next` can directly follow `last`. The zxid counter restarts at 1 in each epoch.
pub(crate) fn follows(last: i64, next: i64) -> bool {
    next == last.wrapping_add(1) || next >> 32 != last >> 32 && next & 0xffff_ffff == 1
}

fn changes(kind: i32, session: i64, decoder: &mut Decoder<'_>) -> Result<Vec<TxnOp>, Malformed> {
    match kind {
        code::MULTI => decode_multi(session, decoder),
        kind => Ok(change(kind, session, decoder)?.into_iter().collect()),
    }
}

/// Decodes a multi transaction. If one operation failed, none was applied.
fn decode_multi(session: i64, decoder: &mut Decoder<'_>) -> Result<Vec<TxnOp>, Malformed> {
    let parts = decoder.vector(|decoder| {
        let kind = decoder.int()?;
        Ok((kind, decoder.buffer()?.unwrap_or_default().to_vec()))
    })?;
    if parts.iter().any(|(kind, _)| *kind == code::ERROR) {
        return Ok(Vec::new());
    }
    let one = |(kind, bytes): &(i32, Vec<u8>)| {
        change(*kind, session, &mut Decoder::new(bytes)).transpose()
    };
    parts.iter().filter_map(one).collect()
}

fn change(kind: i32, session: i64, decoder: &mut Decoder<'_>) -> Result<Option<TxnOp>, Malformed> {
    Ok(Some(match kind {
        code::CREATE | code::CREATE_2 | code::CREATE_CONTAINER | code::CREATE_TTL => {
            create(kind, session, decoder)?
        }
        code::DELETE | code::DELETE_CONTAINER => TxnOp::Delete(text(decoder)?),
        code::SET_DATA | code::RECONFIG => TxnOp::Data {
            path: text(decoder)?,
            data: decoder.buffer()?.map(<[u8]>::to_vec),
            version: decoder.int()?,
        },
        code::SET_ACL => TxnOp::Acl {
            path: text(decoder)?,
            acl: decoder.vector(Acl::decode)?,
            version: decoder.int()?,
        },
        code::CREATE_SESSION => TxnOp::Begin(decoder.int()?),
        code::CLOSE_SESSION => TxnOp::End(decode_ephemerals(decoder)?),
        code::ERROR => {
            decoder.int()?;
            return Ok(None);
        }
        code::CHECK => {
            text(decoder)?;
            decoder.int()?;
            return Ok(None);
        }
        unknown => return Err(Malformed::Kind(unknown)),
    }))
}

fn create(kind: i32, session: i64, decoder: &mut Decoder<'_>) -> Result<TxnOp, Malformed> {
    let path = text(decoder)?;
    let data = decoder.buffer()?.map(<[u8]>::to_vec);
    let acl = decoder.vector(Acl::decode)?;
    let mut owner = 0;
    if matches!(kind, code::CREATE | code::CREATE_2) && decoder.bool()? {
        owner = session;
    }
    // Before ZooKeeper 3.4, a create ended here (`CreateTxnV0`).
    let cversion = if kind == code::CREATE && decoder.is_empty() {
        -1
    } else {
        decoder.int()?
    };
    match kind {
        code::CREATE_CONTAINER => owner = CONTAINER,
        code::CREATE_TTL => owner = owner_with_ttl(decoder.long()?),
        _ => {}
    }
    Ok(TxnOp::Create {
        path,
        data,
        acl,
        owner,
        cversion,
    })
}

/// Decodes the ephemeral znodes of a closed session. If the list is absent, at most a digest
/// follows.
fn decode_ephemerals(decoder: &mut Decoder<'_>) -> Result<Option<Vec<String>>, Malformed> {
    let digest_alone = decoder.left() == DIGEST && decoder.clone().int() == Ok(DIGEST_VERSION);
    if decoder.left() == 0 || digest_alone {
        Ok(None)
    } else {
        decoder.vector(text).map(Some)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::zookeeper::jute::Encoder;

    const HEADER: (i64, i64, i64) = (0x77, 0x1_0000_0005, 1_700_000_000_000);

    fn transaction(kind: i32, fill: impl Fn(&mut Encoder)) -> Result<Transaction, Malformed> {
        let (session, zxid, time) = HEADER;
        let mut encoder = Encoder::default();
        encoder.long(session).int(3).long(zxid).long(time).int(kind);
        fill(&mut encoder);
        encoder.int(2).long(-9);
        Transaction::decode(encoder.bytes())
    }

    fn create_of(encoder: &mut Encoder, path: &str, ephemeral: bool) {
        encoder.ustring(Some(path)).buffer(Some(b"d"));
        encoder.vector(&[Acl::world(Acl::ALL)], Acl::encode);
        encoder.bool(ephemeral).int(4);
    }

    fn created(path: &str, owner: i64) -> TxnOp {
        TxnOp::Create {
            path: path.to_owned(),
            data: Some(b"d".to_vec()),
            acl: vec![Acl::world(Acl::ALL)],
            owner,
            cversion: 4,
        }
    }

    #[test]
    fn a_node_and_the_digest_behind_it() {
        let read = transaction(code::CREATE, |it| create_of(it, "/a", true)).unwrap();
        let (session, zxid, time) = HEADER;
        let expected = Transaction {
            session,
            zxid,
            time,
            changes: vec![created("/a", session)],
            digest: Some((-9_i64).cast_unsigned()),
        };
        assert_eq!(read, expected);
    }

    #[test]
    fn a_create_of_zookeeper_3_3_has_no_parent_cversion() {
        let mut encoder = Encoder::default();
        encoder.long(1).int(2).long(3).long(4).int(code::CREATE);
        create_of(&mut encoder, "/a", false);
        let read = Transaction::decode(encoder.bytes().split_last_chunk::<4>().unwrap().0).unwrap();
        assert!(matches!(
            read.changes[..],
            [TxnOp::Create { cversion: -1, .. }]
        ));
    }

    #[test]
    fn several_are_done_together_or_not_at_all() {
        let both = |second: i32| {
            transaction(code::MULTI, |encoder| {
                let mut first = Encoder::default();
                create_of(&mut first, "/a", false);
                let mut other = Encoder::default();
                other.ustring(Some("/b")).int(0);
                encoder.int(2).int(code::CREATE).buffer(Some(first.bytes()));
                encoder.int(second).buffer(Some(other.bytes()));
            })
        };
        assert_eq!(both(code::CHECK).unwrap().changes, [created("/a", 0)]);
        assert_eq!(both(code::ERROR).unwrap().changes, []);
        assert_eq!(both(99), Err(Malformed::Kind(99)));
    }

    proptest::proptest! {
        #[test]
        fn no_bytes_panic(kind in -12..22_i32, bytes: Vec<u8>) {
            let _ = Transaction::decode(&bytes);
            let mut encoder = Encoder::default();
            encoder.long(1).int(2).long(3).long(4).int(kind);
            let _ = Transaction::decode(&[encoder.bytes(), &bytes].concat());
        }
    }

    #[test]
    fn the_end_of_a_session_with_its_nodes_and_without() {
        let paths = vec!["/e".to_owned()];
        let said = transaction(code::CLOSE_SESSION, |encoder| {
            encoder.vector(&paths, |encoder, path| {
                encoder.ustring(Some(path));
            });
        });
        assert_eq!(said.unwrap().changes, [TxnOp::End(Some(paths))]);
        let unsaid = transaction(code::CLOSE_SESSION, |_| {}).unwrap();
        assert_eq!(unsaid.changes, [TxnOp::End(None)]);
        assert!(unsaid.digest.is_some());
    }
}
