//! Encodes the requests and decodes the replies of the client protocol.

pub(crate) mod multi;
pub(crate) mod reply;
pub(crate) mod stat_and_acl;
pub(crate) mod watch_event;

use std::collections::BTreeMap;

use crate::ensemble::ServerId;
use crate::ensemble::membership::ServerLine;
use crate::zookeeper::jute::Encoder;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Credentials;

/// The xid that a server's watch events carry.
pub(crate) const WATCH_XID: i32 = -1;
/// The xid of pings, both ways.
pub(crate) const PING_XID: i32 = -2;
/// The xid of authentication, both ways.
pub(crate) const AUTH_XID: i32 = -4;

/// The znode that holds the member list.
pub(crate) const CONFIG_NODE: &str = "/zookeeper/config";

/// One request. It has no `Debug`, as one of them holds a password.
#[derive(Clone, Copy)]
pub enum Request<'a> {
    /// Keeps the session alive.
    Ping,
    /// Authenticates the session with the digest scheme.
    AuthDigest {
        /// The user's name; `super` is the superuser.
        user: &'a str,
        /// The user's password.
        password: &'a str,
    },
    /// Creates a znode.
    Create {
        /// The znode's path.
        path: &'a str,
        /// The initial data. Null differs from empty.
        data: Option<&'a [u8]>,
        /// The initial ACL.
        acl: &'a [Acl],
        /// Whether the znode is ephemeral or sequential.
        mode: CreateMode,
    },
    /// Deletes a znode that has no children.
    Delete {
        /// The znode's path.
        path: &'a str,
        /// The expected data version, or −1 for any.
        version: i32,
    },
    /// Reads a znode's `Stat`.
    Exists {
        /// The znode's path.
        path: &'a str,
    },
    /// Reads a znode's data.
    GetData {
        /// The znode's path.
        path: &'a str,
    },
    /// Replaces a znode's data.
    SetData {
        /// The znode's path.
        path: &'a str,
        /// The new data. Null differs from empty.
        data: Option<&'a [u8]>,
        /// The expected data version, or −1 for any.
        version: i32,
    },
    /// Reads a znode's ACL.
    GetAcl {
        /// The znode's path.
        path: &'a str,
    },
    /// Replaces a znode's ACL.
    SetAcl {
        /// The znode's path.
        path: &'a str,
        /// The new ACL.
        acl: &'a [Acl],
        /// The expected ACL version, or −1 for any.
        version: i32,
    },
    /// Reads the names of a znode's children and its `Stat`.
    GetChildren2 {
        /// The znode's path.
        path: &'a str,
    },
    /// Counts a znode's descendants. Requires ZooKeeper 3.6.
    GetAllChildrenNumber {
        /// The znode's path.
        path: &'a str,
    },
    /// Makes the server catch up with the leader.
    Sync {
        /// Any path.
        path: &'a str,
    },
    /// Executes the encoded requests of a `Batch` atomically.
    Multi(&'a Encoder),
    /// Changes the ensemble's members.
    Reconfig(&'a Reconfig),
    /// Closes the session and deletes its ephemeral znodes.
    CloseSession,
}

/// Whether a new znode is ephemeral or sequential.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CreateMode {
    /// The znode exists until it is deleted.
    Persistent,
    /// The znode is deleted when the session ends.
    Ephemeral,
    /// Persistent, with a sequence number appended to the name.
    PersistentSequential,
    /// Ephemeral, with a sequence number appended to the name.
    EphemeralSequential,
}

/// The kinds of znode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ZnodeKind {
    Persistent {
        sequential: bool,
    },
    /// It ends with the session that creates it.
    Ephemeral {
        sequential: bool,
    },
    /// The leader deletes it after its last child.
    Container,
    /// The leader deletes it once it has no children and has not changed for this long.
    Ttl {
        sequential: bool,
        milliseconds: i64,
    },
}

impl ZnodeKind {
    /// Returns the name, the opcode and the body of the request that creates such a znode.
    pub(crate) fn creation(
        self,
        path: &str,
        data: Option<&[u8]>,
        acl: &[Acl],
    ) -> ((&'static str, i32), Encoder) {
        // `org.apache.zookeeper.CreateMode.toFlag`.
        let (operation, flags) = match self {
            Self::Persistent { sequential } => (("create", 1), 2 * i32::from(sequential)),
            Self::Ephemeral { sequential } => (("create", 1), 1 + 2 * i32::from(sequential)),
            Self::Container => (("createContainer", 19), 4),
            Self::Ttl { sequential, .. } => (("createTTL", 21), 5 + i32::from(sequential)),
        };
        let mut body = Encoder::default();
        body.ustring(Some(path))
            .buffer(data)
            .vector(acl, Acl::encode)
            .int(flags);
        if let Self::Ttl { milliseconds, .. } = self {
            body.long(milliseconds);
        }
        (operation, body)
    }
}

impl Default for ZnodeKind {
    fn default() -> Self {
        Self::Persistent { sequential: false }
    }
}

/// A request that replaces the member list. An incremental one would need a client address in each line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reconfig {
    pub(crate) members: BTreeMap<ServerId, ServerLine>,
    /// The version of the list that it replaces.
    pub(crate) expected_version: u64,
}

impl Request<'_> {
    /// Returns the operation's name in `org.apache.zookeeper.ZooDefs.OpCode`, for errors.
    pub fn name(&self) -> &'static str {
        self.operation().0
    }

    /// Encodes the request as a frame. The reply will carry the same `xid`.
    pub(crate) fn frame(&self, xid: i32) -> Vec<u8> {
        let mut encoder = Encoder::default();
        encoder.int(xid).int(self.operation().1);
        self.encode(&mut encoder);
        encoder.frame()
    }

    fn operation(&self) -> (&'static str, i32) {
        match self {
            Self::Create { .. } => ("create", 1),
            Self::Delete { .. } => ("delete", 2),
            Self::Exists { .. } => ("exists", 3),
            Self::GetData { .. } => ("getData", 4),
            Self::SetData { .. } => ("setData", 5),
            Self::GetAcl { .. } => ("getACL", 6),
            Self::SetAcl { .. } => ("setACL", 7),
            Self::Sync { .. } => ("sync", 9),
            Self::Ping => ("ping", 11),
            Self::GetChildren2 { .. } => ("getChildren2", 12),
            Self::Multi(_) => ("multi", 14),
            Self::Reconfig(_) => ("reconfig", 16),
            Self::AuthDigest { .. } => ("auth", 100),
            Self::GetAllChildrenNumber { .. } => ("getAllChildrenNumber", 104),
            Self::CloseSession => ("closeSession", -11),
        }
    }

    fn encode(&self, encoder: &mut Encoder) {
        match *self {
            Self::Ping | Self::CloseSession => encoder,
            Self::AuthDigest { user, password } => {
                let secret = format!("{user}:{password}");
                encoder
                    .int(0)
                    .ustring(Some("digest"))
                    .ustring(Some(&secret))
            }
            Self::Create {
                path,
                data,
                acl,
                mode,
            } => {
                encoder.ustring(Some(path)).buffer(data);
                encoder.vector(acl, Acl::encode).int(mode.flags())
            }
            Self::Delete { path, version } => encoder.ustring(Some(path)).int(version),
            // The boolean asks for a one-time watch.
            Self::Exists { path } | Self::GetData { path } | Self::GetChildren2 { path } => {
                encoder.ustring(Some(path)).bool(false)
            }
            Self::SetData {
                path,
                data,
                version,
            } => encoder.ustring(Some(path)).buffer(data).int(version),
            Self::GetAcl { path } | Self::GetAllChildrenNumber { path } | Self::Sync { path } => {
                encoder.ustring(Some(path))
            }
            Self::SetAcl { path, acl, version } => encoder
                .ustring(Some(path))
                .vector(acl, Acl::encode)
                .int(version),
            Self::Multi(all) => encoder.raw(all.bytes()).int(-1).bool(true).int(-1),
            Self::Reconfig(reconfig) => reconfig.encode(encoder),
        };
    }
}

impl CreateMode {
    /// `org.apache.zookeeper.CreateMode.toFlag`.
    fn flags(self) -> i32 {
        match self {
            Self::Persistent => 0,
            Self::Ephemeral => 1,
            Self::PersistentSequential => 2,
            Self::EphemeralSequential => 3,
        }
    }
}

impl Reconfig {
    /// The lists of joining and leaving servers are null.
    fn encode<'e>(&self, encoder: &'e mut Encoder) -> &'e mut Encoder {
        let lines = self
            .members
            .iter()
            .map(|(id, line)| line.with_id(*id))
            .collect::<Vec<_>>();
        encoder
            .ustring(None)
            .ustring(None)
            .ustring(Some(&lines.join(",")))
            .long(self.expected_version.cast_signed())
    }
}

/// The first message on a connection, which has no xid.
pub(crate) struct Connect<'a> {
    /// The requested session timeout, which the server clamps to its limits.
    pub(crate) timeout_ms: i32,
    /// The session to resume, or `None` for a new one.
    pub(crate) resume: Option<&'a Credentials>,
    /// The last zxid the client saw: a server that is behind it refuses.
    pub(crate) last_zxid_seen: i64,
    /// Whether a read-only server is acceptable.
    pub(crate) read_only: bool,
}

impl Connect<'_> {
    pub(crate) fn frame(&self) -> Vec<u8> {
        let id = self.resume.map_or(0, |credentials| credentials.id);
        let password = self
            .resume
            .map_or(&[0; 16][..], |credentials| credentials.password.bytes());
        let mut encoder = Encoder::default();
        encoder
            .int(0)
            .long(self.last_zxid_seen)
            .int(self.timeout_ms)
            .long(id);
        encoder.buffer(Some(password)).bool(self.read_only);
        encoder.frame()
    }
}

#[cfg(test)]
mod tests;
