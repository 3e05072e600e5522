//! The records of a serialized tree, in the order in which servers write them to files and to
//! learners (`SerializeUtils.serializeSnapshot`).
//! It limits the number of sessions and of distinct ACLs.

use crate::zookeeper::jute::Decoder;
use crate::zookeeper::jute::Encoder;
use crate::zookeeper::jute::Malformed;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::text;
use crate::zookeeper::snapshot::znode::StoredZnode;

/// The path that marks the end of the znodes. It also follows each checksum.
pub(crate) const END: &str = "/";

/// The limit on the number of sessions, and on that of distinct ACLs. Both are kept in memory.
const MAX_COUNT: i32 = 10_000_000;

/// A record of a serialized tree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Part {
    /// A session, and its timeout in milliseconds.
    Session(i64, i32),
    /// An ACL and the ID by which znodes refer to it.
    Acl(i64, Vec<Acl>),
    /// A znode, which always follows its parent.
    Node(StoredZnode),
    /// The end of the tree.
    End,
}

/// The parser state, which determines the next record's type.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct TreeParser(Next);

#[derive(Clone, Copy, Debug, Default)]
enum Next {
    #[default]
    Sessions,
    Session(i32),
    Acls,
    Acl(i32),
    Node,
}

impl TreeParser {
    /// Returns the next record and the state after it.
    pub(crate) fn read(self, decoder: &mut Decoder<'_>) -> Result<(Part, Self), Malformed> {
        let mut next = self.0;
        loop {
            next = match next {
                Next::Sessions => Next::Session(decoder.int()?),
                Next::Acls => Next::Acl(decoder.int()?),
                Next::Session(count) | Next::Acl(count) if MAX_COUNT < count => {
                    return Err(Malformed::Length(count));
                }
                Next::Session(left @ 1..) => {
                    let part = Part::Session(decoder.long()?, decoder.int()?);
                    return Ok((part, Self(Next::Session(left - 1))));
                }
                Next::Acl(left @ 1..) => {
                    let part = Part::Acl(decoder.long()?, decoder.vector(Acl::decode)?);
                    return Ok((part, Self(Next::Acl(left - 1))));
                }
                Next::Session(0) => Next::Acls,
                Next::Acl(0) => Next::Node,
                Next::Session(count) | Next::Acl(count) => return Err(Malformed::Length(count)),
                Next::Node => {
                    let path = text(decoder)?;
                    let part = if path == END {
                        Part::End
                    } else {
                        Part::Node(StoredZnode::decode(path, decoder)?)
                    };
                    return Ok((part, Self(Next::Node)));
                }
            }
        }
    }
}

/// The records that precede the znodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Head {
    /// Sessions, and their timeouts in milliseconds.
    pub sessions: Vec<(i64, i32)>,
    /// The ACLs, with the IDs by which znodes refer to them.
    pub acls: Vec<(i64, Vec<Acl>)>,
}

impl Head {
    pub(crate) fn encode(&self, encoder: &mut Encoder) {
        encoder.vector(&self.sessions, |encoder, (id, timeout)| {
            encoder.long(*id).int(*timeout);
        });
        encoder.vector(&self.acls, |encoder, (id, list)| {
            encoder.long(*id).vector(list, Acl::encode);
        });
    }
}

pub(crate) fn end(encoder: &mut Encoder) {
    encoder.ustring(Some(END));
}
