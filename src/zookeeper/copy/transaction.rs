//! Transactions as leaders send them and servers log them (`SerializeUtils.deserializeTxn`). Knows what they say; what they do to
//! a tree is for `replay`.

use crate::zookeeper::copy::node::CONTAINER;
use crate::zookeeper::copy::node::owner_with_ttl;
use crate::zookeeper::message::record::Acl;
use crate::zookeeper::message::record::text;
use crate::zookeeper::wire::Decoder;
use crate::zookeeper::wire::Malformed;

/// What was agreed on, at once or not at all.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transaction {
    /// The session that asked for it.
    pub session: i64,
    /// Its number.
    pub zxid: i64,
    /// When, in milliseconds since 1970.
    pub time: i64,
    /// What it changed, in this order.
    pub changes: Vec<Change>,
    /// The digest of the leader's tree after it; none before ZooKeeper 3.6, or if digests are switched off.
    pub digest: Option<u64>,
}

/// One change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// A new node.
    Create {
        /// Its path.
        path: String,
        /// Its data.
        data: Option<Vec<u8>>,
        /// Who may do what.
        acl: Vec<Acl>,
        /// As [`Persisted::owner`](crate::zookeeper::copy::node::Persisted::owner).
        owner: i64,
        /// How many children its parent ever had, with it; -1: one more than before.
        cversion: i32,
    },
    /// A node is gone.
    Delete(String),
    /// A node has other data.
    Data {
        /// Its path.
        path: String,
        /// What it has now.
        data: Option<Vec<u8>>,
        /// How often its data changed.
        version: i32,
    },
    /// Others may do other things to a node.
    Acl {
        /// Its path.
        path: String,
        /// Who may do what.
        acl: Vec<Acl>,
        /// How often this changed.
        version: i32,
    },
    /// The session began, with this timeout in milliseconds.
    Begin(i32),
    /// The session ended, and these nodes with it; servers before 3.6 do not say which.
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

/// A digest's version and value.
const DIGEST: usize = 12;

/// The only way of counting it that there is (`DigestCalculator.DIGEST_VERSION`).
const DIGEST_VERSION: i32 = 2;

impl Transaction {
    /// Reads one that takes all of these bytes.
    ///
    /// # Errors
    /// They are none, or of a kind that ZooKeeper 3.9 does not know.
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
}

/// Whether no transaction is missing between these two. With each leader their numbers begin anew, at 1 below its epoch.
pub fn follows(last: i64, next: i64) -> bool {
    next == last.wrapping_add(1) || next >> 32 != last >> 32 && next & 0xffff_ffff == 1
}

fn changes(kind: i32, session: i64, decoder: &mut Decoder<'_>) -> Result<Vec<Change>, Malformed> {
    match kind {
        code::MULTI => several(session, decoder),
        kind => Ok(change(kind, session, decoder)?.into_iter().collect()),
    }
}

/// If one of them failed, none was done.
fn several(session: i64, decoder: &mut Decoder<'_>) -> Result<Vec<Change>, Malformed> {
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

fn change(kind: i32, session: i64, decoder: &mut Decoder<'_>) -> Result<Option<Change>, Malformed> {
    Ok(Some(match kind {
        code::CREATE | code::CREATE_2 | code::CREATE_CONTAINER | code::CREATE_TTL => {
            create(kind, session, decoder)?
        }
        code::DELETE | code::DELETE_CONTAINER => Change::Delete(text(decoder)?),
        code::SET_DATA | code::RECONFIG => Change::Data {
            path: text(decoder)?,
            data: decoder.buffer()?.map(<[u8]>::to_vec),
            version: decoder.int()?,
        },
        code::SET_ACL => Change::Acl {
            path: text(decoder)?,
            acl: decoder.vector(Acl::decode)?,
            version: decoder.int()?,
        },
        code::CREATE_SESSION => Change::Begin(decoder.int()?),
        code::CLOSE_SESSION => Change::End(ended(decoder)?),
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

fn create(kind: i32, session: i64, decoder: &mut Decoder<'_>) -> Result<Change, Malformed> {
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
    Ok(Change::Create {
        path,
        data,
        acl,
        owner,
        cversion,
    })
}

/// Where nothing is said of its nodes, nothing but a digest follows.
fn ended(decoder: &mut Decoder<'_>) -> Result<Option<Vec<String>>, Malformed> {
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

    use crate::zookeeper::wire::Encoder;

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

    fn created(path: &str, owner: i64) -> Change {
        Change::Create {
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
            [Change::Create { cversion: -1, .. }]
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
        assert_eq!(said.unwrap().changes, [Change::End(Some(paths))]);
        let unsaid = transaction(code::CLOSE_SESSION, |_| {}).unwrap();
        assert_eq!(unsaid.changes, [Change::End(None)]);
        assert!(unsaid.digest.is_some());
    }
}
