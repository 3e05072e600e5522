//! A session that fails over between servers: at once on refusal, and otherwise after the session
//! timeout divided by the number of servers (`ClientCnxn.onConnected`). It never retries a request,
//! as only the caller knows whether that is safe.

use std::time::Duration;

use kubectl_zk::testing::ConnectOptions;
use kubectl_zk::testing::Session;
use kubectl_zk::testing::SessionError;
use tokio::net::TcpStream;
use tokio::time::sleep;
use tokio::time::timeout;

/// The pause after every server of the list has failed.
const ROUND: Duration = Duration::from_millis(50);

/// The server list, and the current session.
pub(crate) struct Client {
    /// Each is `HOST:PORT`. A name is resolved again for every connection.
    servers: Vec<String>,
    pub(crate) expired_sessions: u32,
    tried: usize,
    options: ConnectOptions,
    session: Option<Session<TcpStream>>,
}

impl Client {
    /// A client that starts at an arbitrary server.
    pub(crate) fn new(servers: Vec<String>, session_timeout: Duration) -> Self {
        let options = ConnectOptions {
            session_timeout,
            deadline: session_timeout * 2 / 3, // the Java client's read timeout
            ..ConnectOptions::default()
        };
        let tried = std::process::id() as usize;
        Self {
            servers,
            expired_sessions: 0,
            tried,
            options,
            session: None,
        }
    }

    /// The session, resumed or new; goes on trying until there is one.
    pub(crate) async fn session(&mut self) -> &mut Session<TcpStream> {
        let session = match self.session.take() {
            Some(session) => session,
            None => self.open().await,
        };
        self.session.insert(session)
    }

    /// Drops a failed connection. The next one resumes the session on another server.
    pub(crate) fn leave(&mut self, why: &SessionError) {
        if let Some(session) = self.session.take() {
            self.options.last_zxid_seen = session.last_zxid_seen();
        }
        if matches!(why, SessionError::SessionExpired) {
            self.forget_expired_session();
        }
    }

    /// Ends the session at the servers, too.
    pub(crate) async fn close(mut self) {
        if let Some(session) = self.session.take() {
            let _ = session.close().await;
        }
    }

    fn forget_expired_session(&mut self) {
        self.expired_sessions += u32::from(self.options.resume.take().is_some());
    }

    async fn open(&mut self) -> Session<TcpStream> {
        for round in 1_usize.. {
            let server = &self.servers[self.tried % self.servers.len()];
            match self.connect(server).await {
                Ok(session) => {
                    self.options.resume = Some(session.credentials().clone());
                    return session;
                }
                Err(Some(SessionError::SessionExpired)) => self.forget_expired_session(),
                Err(_) => self.tried += 1,
            }
            if round.is_multiple_of(self.servers.len()) {
                sleep(ROUND).await;
            }
        }
        unreachable!("the rounds never end")
    }

    async fn connect(&self, server: &str) -> Result<Session<TcpStream>, Option<SessionError>> {
        let patience =
            self.options.session_timeout / u32::try_from(self.servers.len()).unwrap_or(1);
        let opening = async {
            let stream = TcpStream::connect(server).await.map_err(|_| None)?;
            stream.set_nodelay(true).map_err(|_| None)?;
            Session::connect(stream, &self.options).await.map_err(Some)
        };
        timeout(patience, opening).await.map_err(|_| None)?
    }
}
