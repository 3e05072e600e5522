//! The operations of a session, such as create, delete, `setData`, `setACL`, multi and reconfig.
//!
//! All methods fail with [`SessionError`]. A `version` of −1 matches any version.

use tokio::io::AsyncRead;
use tokio::io::AsyncWrite;

use crate::ensemble::membership::Membership;
use crate::ensemble::membership::parse_config;
use crate::zookeeper::error::BadReply;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::jute::Encoder;
use crate::zookeeper::message::CreateMode;
use crate::zookeeper::message::Reconfig;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::ZnodeKind;
use crate::zookeeper::message::multi;
use crate::zookeeper::message::multi::Batch;
use crate::zookeeper::message::reply;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::session::Session;

const ADD_WATCH: (&str, i32) = ("addWatch", 106);

impl<S: AsyncRead + AsyncWrite + Unpin> Session<S> {
    /// Keeps the session alive.
    #[cfg(test)]
    pub(crate) async fn ping(&mut self) -> Result<(), SessionError> {
        self.call(Request::Ping, reply::nothing).await
    }

    /// Authenticates with the digest scheme. The user `super` has all permissions.
    ///
    /// Servers accept any password; a wrong one causes [`Code::NoAuth`] later.
    pub(crate) async fn auth_digest(
        &mut self,
        user: &str,
        password: &str,
    ) -> Result<(), SessionError> {
        self.call(Request::AuthDigest { user, password }, reply::nothing)
            .await
    }

    /// Creates a znode and returns its path, including any sequence number.
    pub async fn create(
        &mut self,
        path: &str,
        data: &[u8],
        acl: &[Acl],
        mode: CreateMode,
    ) -> Result<String, SessionError> {
        self.call(
            Request::Create {
                path,
                data: Some(data),
                acl,
                mode,
            },
            reply::path,
        )
        .await
    }

    /// Like `create`, for a container, or for a znode with null data or a TTL.
    pub(crate) async fn create_with(
        &mut self,
        path: &str,
        data: Option<&[u8]>,
        acl: &[Acl],
        kind: ZnodeKind,
    ) -> Result<String, SessionError> {
        let (operation, body) = kind.creation(path, data, acl);
        self.call_opcode(operation, &body, reply::path).await
    }

    /// Sets a persistent watch, whose events `next_event` returns. Requires ZooKeeper 3.6.
    pub(crate) async fn add_watch(
        &mut self,
        path: &str,
        recursive: bool,
    ) -> Result<(), SessionError> {
        self.keep_alive(self.deadline);
        self.events.get_or_insert_default();
        let mut body = Encoder::default();
        body.ustring(Some(path)).int(recursive.into());
        self.call_opcode(ADD_WATCH, &body, reply::nothing).await
    }

    /// Deletes a znode that has no children.
    pub async fn delete(&mut self, path: &str, version: i32) -> Result<(), SessionError> {
        self.call(Request::Delete { path, version }, reply::nothing)
            .await
    }

    /// Returns a znode's `Stat`, or `None` if it does not exist.
    pub async fn exists(&mut self, path: &str) -> Result<Option<Stat>, SessionError> {
        match self.call(Request::Exists { path }, reply::stat).await {
            Err(SessionError::Server(Code::NoNode)) => Ok(None),
            answer => answer.map(Some),
        }
    }

    /// Returns a znode's data on this server. Call [`Session::sync`] first to see the latest.
    pub async fn get_data(&mut self, path: &str) -> Result<(Vec<u8>, Stat), SessionError> {
        self.call(Request::GetData { path }, reply::data).await
    }

    /// Like `get_data`, but returns null data as `None`.
    pub(crate) async fn get_data_or_null(
        &mut self,
        path: &str,
    ) -> Result<(Option<Vec<u8>>, Stat), SessionError> {
        self.call(Request::GetData { path }, reply::data_or_null)
            .await
    }

    /// Replaces a znode's data.
    pub async fn set_data(
        &mut self,
        path: &str,
        data: &[u8],
        version: i32,
    ) -> Result<Stat, SessionError> {
        self.set_data_or_null(path, Some(data), version).await
    }

    /// Like `set_data`, but stores null data for `None`.
    pub(crate) async fn set_data_or_null(
        &mut self,
        path: &str,
        data: Option<&[u8]>,
        version: i32,
    ) -> Result<Stat, SessionError> {
        self.call(
            Request::SetData {
                path,
                data,
                version,
            },
            reply::stat,
        )
        .await
    }

    pub(crate) async fn get_acl(&mut self, path: &str) -> Result<(Vec<Acl>, Stat), SessionError> {
        self.call(Request::GetAcl { path }, reply::acl).await
    }

    pub(crate) async fn set_acl(
        &mut self,
        path: &str,
        acl: &[Acl],
        version: i32,
    ) -> Result<Stat, SessionError> {
        self.call(Request::SetAcl { path, acl, version }, reply::stat)
            .await
    }

    /// Returns the names of a znode's children, unordered.
    pub async fn get_children2(&mut self, path: &str) -> Result<(Vec<String>, Stat), SessionError> {
        self.call(Request::GetChildren2 { path }, reply::children)
            .await
    }

    /// Returns the number of a znode's descendants.
    pub(crate) async fn descendants(&mut self, path: &str) -> Result<i32, SessionError> {
        self.call(Request::GetAllChildrenNumber { path }, reply::number)
            .await
    }

    /// Executes the requests atomically. Returns the index and error code of the failed request, if
    /// any.
    pub async fn multi(&mut self, batch: &Batch) -> Result<Option<(usize, Code)>, SessionError> {
        let all = Request::Multi(batch.encoded());
        let refused = self.call(all, multi::refused).await?;
        Ok(refused.map(|(index, number)| (index, Code::from(number))))
    }

    /// Makes the server catch up with the leader, so that the next read sees every earlier write.
    pub async fn sync(&mut self, path: &str) -> Result<(), SessionError> {
        self.call(Request::Sync { path }, reply::path)
            .await
            .map(drop)
    }

    /// Returns the member list on this server, which is empty if it is standalone. Call
    /// [`Session::sync`] first to see the latest.
    #[cfg(test)]
    pub(crate) async fn get_config(&mut self) -> Result<Membership, SessionError> {
        let (data, _) = self
            .get_data(crate::zookeeper::message::CONFIG_NODE)
            .await?;
        membership(&data, "getData")
    }

    /// Changes the member list and returns the new one.
    ///
    /// Success means that the change is committed, not that a joining server is running. After an
    /// error that [leaves the outcome unknown](SessionError::leaves_outcome_unknown), the change
    /// may have been applied: read the member list in a new session to find out.
    pub async fn reconfig(&mut self, reconfig: &Reconfig) -> Result<Membership, SessionError> {
        let (data, _) = self.call(Request::Reconfig(reconfig), reply::data).await?;
        membership(&data, "reconfig")
    }

    /// Closes the session and deletes its ephemeral znodes.
    pub async fn close(mut self) -> Result<(), SessionError> {
        self.call(Request::CloseSession, reply::nothing).await
    }
}

pub(super) fn membership(data: &[u8], during: &'static str) -> Result<Membership, SessionError> {
    let read = std::str::from_utf8(data).map_err(|error| error.to_string());
    let read = read.and_then(|text| parse_config(text).map_err(|error| error.to_string()));
    read.map_err(|why| SessionError::Malformed {
        during,
        source: BadReply::Config(why),
    })
}
