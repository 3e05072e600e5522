//! A znode as servers store it, and its contribution to the tree's digest.

use crate::ensemble::znode_path::ZnodePath;
use crate::zookeeper::jute::Decoder;
use crate::zookeeper::jute::Encoder;
use crate::zookeeper::jute::Malformed;
use crate::zookeeper::message::ZnodeKind;
use crate::zookeeper::message::stat_and_acl::Stat;

/// Each server updates these znodes independently, so the digest excludes them
/// (`DigestCalculator`).
const RESERVED_PREFIX: &str = "/zookeeper/";

/// The owner of a container znode (`EphemeralType.CONTAINER_EPHEMERAL_OWNER`).
pub(crate) const CONTAINER: i64 = i64::MIN;

/// The high byte of a TTL znode's owner (`EphemeralType.TTL`). The rest is the TTL in milliseconds.
const TTL: i64 = 0xff << 56;

/// A serialized znode (`DataTree.serializeNode`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredZnode {
    /// The path, which is empty for the root.
    pub path: String,
    /// The data. Null differs from empty.
    pub data: Option<Vec<u8>>,
    /// The ACL ID, or -1 for the open ACL.
    pub acl: i64,
    /// The stored metadata.
    pub stat: StatPersisted,
}

/// The stored metadata of a znode (`org.apache.zookeeper.data.StatPersisted`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StatPersisted {
    /// The zxid that created the znode.
    pub czxid: i64,
    /// The zxid of the last data change.
    pub mzxid: i64,
    /// The creation time, in milliseconds since 1970.
    pub(crate) ctime: i64,
    /// The time of the last data change.
    pub(crate) mtime: i64,
    /// The number of data changes.
    pub version: i32,
    /// The number of children ever created, which is the next sequence number.
    pub cversion: i32,
    /// The number of ACL changes.
    pub(crate) aversion: i32,
    /// The session of an ephemeral znode, 0 for a persistent one, or a container or TTL marker.
    pub owner: i64,
    /// The transaction that last added or removed a child.
    pub pzxid: i64,
}

impl StatPersisted {
    /// Returns the metadata as clients see it (`DataNode.copyStat`).
    pub(crate) fn for_clients(&self, size: u64, num_children: i32) -> Stat {
        Stat {
            czxid: self.czxid,
            mzxid: self.mzxid,
            ctime: self.ctime,
            mtime: self.mtime,
            version: self.version,
            cversion: self.cversion.wrapping_mul(2).wrapping_sub(num_children),
            aversion: self.aversion,
            ephemeral_owner: self.session().unwrap_or(0),
            data_length: i32::try_from(size).unwrap_or(i32::MAX),
            num_children,
            pzxid: self.pzxid,
        }
    }

    /// Returns the metadata of a new znode.
    pub fn new(zxid: i64, time: i64, owner: i64) -> Self {
        Self {
            czxid: zxid,
            mzxid: zxid,
            ctime: time,
            mtime: time,
            owner,
            pzxid: zxid,
            ..Self::default()
        }
    }

    /// Whether the znode has a TTL.
    pub(crate) fn has_ttl(&self) -> bool {
        self.owner & TTL == TTL
    }

    /// Returns the kind of a znode that is not ephemeral.
    pub(crate) fn kind(&self) -> ZnodeKind {
        match self.owner {
            CONTAINER => ZnodeKind::Container,
            owner if self.has_ttl() => ZnodeKind::Ttl {
                sequential: false,
                milliseconds: owner & !TTL,
            },
            _ => ZnodeKind::default(),
        }
    }

    /// Returns the owning session if the znode is ephemeral.
    pub fn session(&self) -> Option<i64> {
        let lives = self.owner == 0 || self.owner == CONTAINER || self.has_ttl();
        (!lives).then_some(self.owner)
    }
}

/// Encodes a TTL as an owner value.
pub(crate) fn owner_with_ttl(milliseconds: i64) -> i64 {
    TTL | milliseconds
}

/// Returns the parent's path, or `None` for the root.
pub(crate) fn parent(path: &str) -> Option<&str> {
    path.rfind('/').map(|slash| &path[..slash])
}

impl StoredZnode {
    /// Builds a znode from a server's reply, without its ACL. Clients cannot see the sign of the sequence counter.
    pub(crate) fn from_reply(path: &ZnodePath, data: Option<Vec<u8>>, stat: &Stat) -> Self {
        let cversion = (stat
            .cversion
            .wrapping_add(stat.num_children)
            .cast_unsigned()
            / 2)
        .cast_signed();
        let stat = StatPersisted {
            czxid: stat.czxid,
            mzxid: stat.mzxid,
            ctime: stat.ctime,
            mtime: stat.mtime,
            version: stat.version,
            cversion,
            aversion: stat.aversion,
            owner: stat.ephemeral_owner,
            pzxid: stat.pzxid,
        };
        Self {
            path: path.prefix().to_owned(),
            data,
            acl: -1,
            stat,
        }
    }

    /// Returns the path as clients write it, with `/` for the root.
    pub fn name(&self) -> &str {
        if self.path.is_empty() {
            "/"
        } else {
            &self.path
        }
    }

    /// Returns the data size in bytes.
    pub(crate) fn size(&self) -> u64 {
        self.data.as_ref().map_or(0, |data| data.len() as u64)
    }

    /// Whether the znode is at or below `path`.
    pub fn is_within(&self, path: &str) -> bool {
        let rest = self.path.strip_prefix(path);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }

    /// Returns the znode's digest. The tree's digest is the wrapping sum over all znodes.
    pub fn digest(&self) -> u64 {
        if self.path.starts_with(RESERVED_PREFIX) {
            return 0;
        }
        let stat = &self.stat;
        let longs = [stat.czxid, stat.mzxid, stat.pzxid, stat.ctime, stat.mtime];
        let ints = [stat.version, stat.cversion, stat.aversion];
        let mut numbers = [0; 60];
        numbers[..40].copy_from_slice(longs.map(i64::to_be_bytes).as_flattened());
        numbers[40..52].copy_from_slice(ints.map(i32::to_be_bytes).as_flattened());
        numbers[52..].copy_from_slice(&stat.owner.to_be_bytes());
        let mut sum = crc32fast::Hasher::new();
        sum.update(self.path.as_bytes());
        sum.update(self.data.as_deref().unwrap_or_default());
        sum.update(&numbers);
        sum.finalize().into()
    }

    pub(crate) fn encode(&self, encoder: &mut Encoder) {
        let stat = &self.stat;
        encoder.ustring(Some(&self.path));
        encoder.buffer(self.data.as_deref()).long(self.acl);
        encoder.long(stat.czxid).long(stat.mzxid);
        encoder.long(stat.ctime).long(stat.mtime);
        encoder
            .int(stat.version)
            .int(stat.cversion)
            .int(stat.aversion);
        encoder.long(stat.owner).long(stat.pzxid);
    }

    /// Decodes the fields that follow the path.
    pub(crate) fn decode(path: String, decoder: &mut Decoder<'_>) -> Result<Self, Malformed> {
        Ok(Self {
            path,
            data: decoder.buffer()?.map(<[u8]>::to_vec),
            acl: decoder.long()?,
            stat: StatPersisted {
                czxid: decoder.long()?,
                mzxid: decoder.long()?,
                ctime: decoder.long()?,
                mtime: decoder.long()?,
                version: decoder.int()?,
                cversion: decoder.int()?,
                aversion: decoder.int()?,
                owner: decoder.long()?,
                pzxid: decoder.long()?,
            },
        })
    }
}
