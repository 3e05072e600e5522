//! Decodes the bodies of reply frames.
//!
//! Trailing bytes are ignored, because newer servers append fields.

use crate::zookeeper::jute::Decoder;
use crate::zookeeper::jute::Malformed;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Credentials;
use crate::zookeeper::message::stat_and_acl::SessionPassword;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::message::stat_and_acl::text;

/// The reply to `Connect`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Connected {
    /// The negotiated session timeout. Zero or negative if the session has expired.
    pub(crate) timeout_ms: i32,
    /// The session; id 0 when it has expired.
    pub(crate) credentials: Credentials,
    /// Whether the server has no quorum and only reads.
    pub(crate) read_only: bool,
}

impl Connected {
    /// Decodes a connect reply, which has no header.
    pub(crate) fn decode(body: &[u8]) -> Result<Self, Malformed> {
        let mut decoder = Decoder::new(body);
        decoder.int()?;
        let timeout_ms = decoder.int()?;
        let id = decoder.long()?;
        let password = SessionPassword::new(decoder.buffer()?.unwrap_or_default());
        // Servers before 3.4 end here.
        let read_only = !decoder.is_empty() && decoder.bool()?;
        Ok(Self {
            timeout_ms,
            credentials: Credentials { id, password },
            read_only,
        })
    }
}

/// The header of a reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Header {
    /// The ID of the request.
    pub(crate) xid: i32,
    /// The last transaction that the server has seen.
    pub(crate) zxid: i64,
    /// Zero, or the number of an error [`Code`](crate::zookeeper::error::Code). No record follows
    /// an error.
    pub(crate) error: i32,
}

impl Header {
    /// Decodes the header and leaves the decoder at the record.
    pub(crate) fn decode(decoder: &mut Decoder<'_>) -> Result<Self, Malformed> {
        Ok(Self {
            xid: decoder.int()?,
            zxid: decoder.long()?,
            error: decoder.int()?,
        })
    }
}

/// Decodes the empty reply to ping, auth, delete and closeSession.
#[expect(
    clippy::unnecessary_wraps,
    reason = "it has the signature of every decoder"
)]
pub(crate) fn nothing(_: &mut Decoder<'_>) -> Result<(), Malformed> {
    Ok(())
}

/// Decodes the reply to create and sync.
pub(crate) fn path(decoder: &mut Decoder<'_>) -> Result<String, Malformed> {
    text(decoder)
}

/// Decodes the reply to exists, setData and setACL.
pub(crate) fn stat(decoder: &mut Decoder<'_>) -> Result<Stat, Malformed> {
    Stat::decode(decoder)
}

/// Decodes the reply to getData and reconfig. Null data becomes empty.
pub(crate) fn data(decoder: &mut Decoder<'_>) -> Result<(Vec<u8>, Stat), Malformed> {
    let (data, stat) = data_or_null(decoder)?;
    Ok((data.unwrap_or_default(), stat))
}

/// Like `data`, but returns null data as `None`.
pub(crate) fn data_or_null(
    decoder: &mut Decoder<'_>,
) -> Result<(Option<Vec<u8>>, Stat), Malformed> {
    let data = decoder.buffer()?.map(<[u8]>::to_vec);
    Ok((data, Stat::decode(decoder)?))
}

/// Decodes the reply to getChildren2. The names are unordered.
pub(crate) fn children(decoder: &mut Decoder<'_>) -> Result<(Vec<String>, Stat), Malformed> {
    Ok((decoder.vector(text)?, Stat::decode(decoder)?))
}

/// Decodes the reply to getAllChildrenNumber.
pub(crate) fn number(decoder: &mut Decoder<'_>) -> Result<i32, Malformed> {
    decoder.int()
}

/// Decodes the reply to getACL.
pub(crate) fn acl(decoder: &mut Decoder<'_>) -> Result<(Vec<Acl>, Stat), Malformed> {
    Ok((decoder.vector(Acl::decode)?, Stat::decode(decoder)?))
}
