//! The session of a shell, which is pinged while the user types, and resumed at another server when
//! its own stops. It holds the session timeout, and how long a command waits for a server.

use std::convert::Infallible;
use std::time::Duration;

use tokio::time::Instant;

use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::cluster::server::access::OpenSessionError;
use crate::cluster::server::access::ServerSession;
use crate::engine::Context;
use crate::ensemble::Observed;
use crate::ensemble::Zxid;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::ui::line_editor::LineEditor;
use crate::znode::flags::SessionFlags;
use crate::znode::workflow::client::CLOSE_TIMEOUT;
use crate::znode::workflow::client::Shell;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::login::SessionCredentials;
use crate::znode::workflow::server_choice;
use crate::znode::workflow::server_choice::Workload;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::reply;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::session::ConnectOptions;

/// As in zkCli. A command waits as long for a server.
const SESSION_TIMEOUT: Duration = Duration::from_secs(30);

const RETRY_DELAY: Duration = Duration::from_millis(500);

impl<'a> ZnodeClient<'a> {
    /// Opens the session of a shell.
    pub(crate) async fn for_shell(
        context: &'a Context<'a>,
        seen: Observed,
        flags: &'a SessionFlags,
        editor: Option<&'a LineEditor>,
    ) -> Result<Self, Error> {
        let mut credentials = SessionCredentials::read(context, &seen, flags).await?;
        credentials.session = Some(ConnectOptions {
            session_timeout: SESSION_TIMEOUT,
            ..ConnectOptions::default()
        });
        let mut client = Self::new(context, seen, flags, Workload::Writes);
        client.credentials = Some(credentials);
        client.session().await?;
        client.shell = Some(Shell {
            editor,
            has_expired: false,
        });
        Ok(client)
    }

    pub(crate) fn is_in_shell(&self) -> bool {
        self.shell.is_some()
    }

    pub(crate) fn is_connected(&self) -> bool {
        self.session.as_ref().is_some_and(ServerSession::is_fresh)
    }

    /// Drops the connection and its watches, and keeps what it takes to resume the session.
    pub(crate) fn disconnect(&mut self) {
        if let Some((session, options)) = self.session.take().zip(self.options()) {
            options.resume = Some(session.credentials().clone());
            options.last_zxid_seen = session.last_zxid_seen();
        }
    }

    fn options(&mut self) -> Option<&mut ConnectOptions> {
        self.credentials.as_mut()?.session.as_mut()
    }

    /// Resumes the session at any server that serves, or opens a new one after it has expired.
    pub(super) async fn resume(&mut self) -> Result<ServerSession, Error> {
        self.disconnect();
        let deadline = Instant::now() + SESSION_TIMEOUT;
        loop {
            if let Ok(Some(seen)) = observe_pods(self.context.cluster, &self.seen.name).await {
                self.seen = seen;
            }
            match self.try_each_server().await? {
                Ok(session) => return Ok(session),
                Err(Some(OpenSessionError::Session(SessionError::SessionExpired))) => {
                    if let Some(options) = self.options() {
                        (options.resume, options.last_zxid_seen) = (None, Zxid::default());
                    }
                    self.shell.iter_mut().for_each(|it| it.has_expired = true);
                    return Err(expiry_error());
                }
                Err(why) if deadline <= Instant::now() => {
                    // Servers with new data turn away a client that has seen a later transaction.
                    if let Some(options) = self.options() {
                        options.last_zxid_seen = Zxid::default();
                    }
                    let name = &self.seen.name;
                    let text = format!("no server of ensemble {name} has taken over the session");
                    let error = why
                        .into_iter()
                        .fold(Error::new(Kind::Cluster, text), Error::caused_by);
                    return Err(error.hint(command!("kubectl zk status {}", name)));
                }
                Err(_) => tokio::time::sleep(RETRY_DELAY).await,
            }
        }
    }

    /// The inner error is that of the last server, if there is one.
    async fn try_each_server(
        &mut self,
    ) -> Result<Result<ServerSession, Option<OpenSessionError>>, Error> {
        let (context, mut last) = (self.context, None);
        // A single server has no pod during its restart.
        let servers = server_choice::candidates(context, &self.seen, self.flags.id, self.workload);
        let (Some(credentials), Ok(servers)) = (&self.credentials, servers.await) else {
            return Ok(Err(None));
        };
        for (_, pod) in servers {
            match credentials.open(context, pod).await? {
                Ok(session) => {
                    self.pod.clone_from(pod);
                    return Ok(Ok(session));
                }
                Err(why @ OpenSessionError::Session(SessionError::SessionExpired)) => {
                    return Ok(Err(Some(why)));
                }
                Err(why) => last = Some(why),
            }
        }
        Ok(Err(last))
    }

    /// Pipelines reads over the present connection, and returns the results before the first failure.
    pub(crate) async fn read_ahead(&mut self, paths: &[&str]) -> Vec<(Option<Vec<u8>>, Stat)> {
        let Some(session) = self.session.as_mut().filter(|it| it.is_fresh()) else {
            return Vec::new();
        };
        let requests = paths.iter().map(|path| Request::GetData { path });
        let replies = session.call_all(requests, reply::data_or_null).await;
        let replies = replies.unwrap_or_default().into_iter();
        replies.map_while(Result::ok).collect()
    }

    /// Fails once if the session has expired.
    pub(crate) fn check_expiry(&mut self) -> Result<(), Error> {
        let has_expired = self
            .shell
            .as_mut()
            .is_some_and(|it| std::mem::take(&mut it.has_expired));
        if has_expired {
            Err(expiry_error())
        } else {
            Ok(())
        }
    }

    /// Awaits something that can take long, such as the user, and keeps a shell's session meanwhile.
    pub(crate) async fn while_waiting<T>(&mut self, wait: impl Future<Output = T>) -> T {
        tokio::select! {
            biased;
            value = wait => value,
            never = Box::pin(self.keep_alive()) => match never {},
        }
    }

    async fn keep_alive(&mut self) -> Infallible {
        while self.is_in_shell() {
            match self.session().await {
                Ok(session) => session.idle().await,
                // The next command reports it.
                Err(_) => tokio::time::sleep(4 * RETRY_DELAY).await,
            }
        }
        std::future::pending().await
    }

    /// Closes the shell's session, which deletes its ephemeral znodes.
    pub(crate) async fn leave_shell(mut self) {
        drop(tokio::time::timeout(CLOSE_TIMEOUT, self.session()).await);
        self.shell = None;
        self.close().await;
    }
}

fn expiry_error() -> Error {
    let text = "the session has expired, so any ephemeral znodes that it had are deleted";
    Error::new(Kind::Cluster, text)
}
