//! A node as servers keep it, and what it adds to the tree's digest. Knows no other node.

use crate::zookeeper::wire::Decoder;
use crate::zookeeper::wire::Encoder;
use crate::zookeeper::wire::Malformed;

/// What servers change by themselves, each its own way: not part of the digest (`DigestCalculator`).
const OWN: &str = "/zookeeper/";

/// The owner of a container node (`EphemeralType.CONTAINER_EPHEMERAL_OWNER`).
pub(crate) const CONTAINER: i64 = i64::MIN;

/// In the first byte of the owner of a node with a time to live (`EphemeralType.TTL`); the rest is the time in milliseconds.
const TTL: i64 = 0xff << 56;

/// A node and where it is: the root's path is empty (`DataTree.serializeNode`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Node {
    /// Its path.
    pub path: String,
    /// Its data; null is not empty.
    pub data: Option<Vec<u8>>,
    /// The number of its access list; -1: everybody may do everything.
    pub acl: i64,
    /// Its numbers.
    pub stat: Persisted,
}

/// What is kept of a node's history (`org.apache.zookeeper.data.StatPersisted`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Persisted {
    /// The transaction that created it.
    pub czxid: i64,
    /// The one that last changed its data.
    pub mzxid: i64,
    /// When it was created, in milliseconds since 1970.
    pub ctime: i64,
    /// When its data last changed.
    pub mtime: i64,
    /// How often its data changed.
    pub version: i32,
    /// How many children it ever had: the next sequential one gets this number.
    pub cversion: i32,
    /// How often its access list changed.
    pub aversion: i32,
    /// The session that it dies with; 0 if it stays; or what makes it a container, or gives it a time to live.
    pub owner: i64,
    /// The transaction that last added or removed a child.
    pub pzxid: i64,
}

impl Persisted {
    /// Of a new node.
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

    /// Whether it has a time to live.
    pub fn has_ttl(&self) -> bool {
        self.owner & TTL == TTL
    }

    /// The session that it dies with.
    pub fn session(&self) -> Option<i64> {
        let lives = self.owner == 0 || self.owner == CONTAINER || self.has_ttl();
        (!lives).then_some(self.owner)
    }
}

/// The owner that gives a node a time to live, in milliseconds.
pub(crate) fn owner_with_ttl(milliseconds: i64) -> i64 {
    TTL | milliseconds
}

/// The path of a node's parent; the root has none.
pub fn parent(path: &str) -> Option<&str> {
    path.rfind('/').map(|slash| &path[..slash])
}

impl Node {
    /// Its path as clients write it: that of the root is `/`.
    pub fn name(&self) -> &str {
        if self.path.is_empty() {
            "/"
        } else {
            &self.path
        }
    }

    /// The number of bytes of its data.
    pub(crate) fn size(&self) -> u64 {
        self.data.as_ref().map_or(0, |data| data.len() as u64)
    }

    /// Whether it is the node of this path, or below it.
    pub fn is_within(&self, path: &str) -> bool {
        let rest = self.path.strip_prefix(path);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }

    /// What it adds to the digest of its tree, which is the wrapping sum of all.
    pub fn digest(&self) -> u64 {
        if self.path.starts_with(OWN) {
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

    /// What follows its path.
    pub(crate) fn decode(path: String, decoder: &mut Decoder<'_>) -> Result<Self, Malformed> {
        Ok(Self {
            path,
            data: decoder.buffer()?.map(<[u8]>::to_vec),
            acl: decoder.long()?,
            stat: Persisted {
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
