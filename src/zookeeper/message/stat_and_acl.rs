//! The records shared by messages: `Stat`, ACLs and session credentials.

use std::fmt;

use serde::Serialize;

use crate::zookeeper::jute::Decoder;
use crate::zookeeper::jute::Encoder;
use crate::zookeeper::jute::Malformed;

/// The metadata of a znode (`org.apache.zookeeper.data.Stat`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Stat {
    /// The zxid that created the znode.
    pub(crate) czxid: i64,
    /// The zxid of the last data change.
    pub(crate) mzxid: i64,
    /// The creation time, in milliseconds since 1970.
    pub(crate) ctime: i64,
    /// The time of the last data change, in milliseconds since 1970.
    pub(crate) mtime: i64,
    /// The number of data changes.
    pub version: i32,
    /// The number of changes to the children.
    pub(crate) cversion: i32,
    /// The number of ACL changes.
    pub(crate) aversion: i32,
    /// The session that owns an ephemeral znode, or 0.
    pub(crate) ephemeral_owner: i64,
    /// The data size in bytes.
    pub(crate) data_length: i32,
    /// The number of children.
    pub(crate) num_children: i32,
    /// The zxid of the last change to the children.
    pub(crate) pzxid: i64,
}

impl Stat {
    /// Returns the data size in bytes.
    pub(crate) fn size(&self) -> u64 {
        u64::try_from(self.data_length).unwrap_or(0)
    }

    pub(crate) fn children(&self) -> u64 {
        u64::try_from(self.num_children).unwrap_or(0)
    }

    /// Returns the owning session if the znode is ephemeral.
    pub(crate) fn session(&self) -> Option<u64> {
        (self.ephemeral_owner != 0).then_some(self.ephemeral_owner.cast_unsigned())
    }

    pub(crate) fn decode(decoder: &mut Decoder<'_>) -> Result<Self, Malformed> {
        Ok(Self {
            czxid: decoder.long()?,
            mzxid: decoder.long()?,
            ctime: decoder.long()?,
            mtime: decoder.long()?,
            version: decoder.int()?,
            cversion: decoder.int()?,
            aversion: decoder.int()?,
            ephemeral_owner: decoder.long()?,
            data_length: decoder.int()?,
            num_children: decoder.int()?,
            pzxid: decoder.long()?,
        })
    }
}

/// An ACL entry (`org.apache.zookeeper.data.ACL`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Acl {
    /// The permissions, as a bit mask of [`Acl::READ`], `Acl::WRITE`, …
    pub perms: i32,
    /// The authentication scheme: `world`, `auth`, `digest`, `ip`, …
    pub scheme: String,
    /// The identity, in the scheme's format.
    pub id: String,
}

impl Acl {
    /// May read the data and list the children.
    pub const READ: i32 = 1;
    /// May replace the data.
    pub(crate) const WRITE: i32 = 2;
    /// May create children.
    pub const CREATE: i32 = 4;
    /// May delete children.
    pub const DELETE: i32 = 8;
    /// May replace the ACL.
    pub(crate) const ADMIN: i32 = 16;
    /// All permissions.
    pub const ALL: i32 = 31;

    /// Grants `perms` to everyone.
    pub fn world(perms: i32) -> Self {
        Self {
            perms,
            scheme: "world".to_owned(),
            id: "anyone".to_owned(),
        }
    }

    pub(crate) fn encode(encoder: &mut Encoder, acl: &Self) {
        encoder
            .int(acl.perms)
            .ustring(Some(&acl.scheme))
            .ustring(Some(&acl.id));
    }

    pub(crate) fn decode(decoder: &mut Decoder<'_>) -> Result<Self, Malformed> {
        Ok(Self {
            perms: decoder.int()?,
            scheme: text(decoder)?,
            id: text(decoder)?,
        })
    }
}

/// Decodes a string, treating null as empty.
pub(crate) fn text(decoder: &mut Decoder<'_>) -> Result<String, Malformed> {
    decoder
        .ustring()
        .map(|text| text.unwrap_or_default().to_owned())
}

/// The credentials for resuming a session on another connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Credentials {
    /// The session's id; servers print it in hexadecimal.
    pub(crate) id: i64,
    /// The password that the server issued for the session.
    pub(crate) password: SessionPassword,
}

/// A session password. Its `Debug` output is redacted.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct SessionPassword(Vec<u8>);

impl SessionPassword {
    /// Wraps the password from a connect reply.
    pub(crate) fn new(bytes: &[u8]) -> Self {
        Self(bytes.to_vec())
    }

    pub(crate) fn bytes(&self) -> &[u8] {
        &self.0
    }
}

impl fmt::Debug for SessionPassword {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("…")
    }
}
