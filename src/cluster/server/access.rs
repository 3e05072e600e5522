//! The single entry point for connecting to a ZooKeeper server: address, ports, TLS, timeout and
//! login. Four-letter words, AdminServer commands and sessions all use it.

use std::sync::LazyLock;
use std::time::Duration;

use futures::future::try_join_all;
use secrecy::ExposeSecret as _;
use secrecy::SecretString;

use crate::cluster::server::dial::Dial;
use crate::cluster::server::logins::Login;
use crate::cluster::server::multiplexing_support::Multiplexing;
use crate::cluster::server::stream::Stream;
use crate::cluster::server::stream::Unreachable;
use crate::cluster::server::tls;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::security_state::Handshake;
use crate::ensemble::observed::tls_client_credentials::Tls;
use crate::ensemble::security::ADMIN_PORT;
use crate::ensemble::security::CLIENT_PORT;
use crate::ensemble::security::ELECTION_PORT;
use crate::ensemble::security::PEER_PORT;
use crate::ensemble::security::SUPERUSER;
use crate::ensemble::security::TLS_CLIENT_PORT;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::session::ConnectOptions;
use crate::zookeeper::session::Session;

/// A session over a port-forward or TCP.
pub(crate) type ServerSession = Session<Box<dyn Stream>>;

/// The settings for connecting to one server.
#[derive(Clone, Copy)]
pub(crate) struct Access<'a> {
    dial: &'a dyn Dial,
    endpoint: Endpoint<'a>,
    client_port: u16,
    admin_port: u16,
    tls: Option<&'a Tls>,
    deadline: Duration,
    login: Option<&'a Login>,
    /// The session to ask for. Its `deadline` is not used.
    session: Option<&'a ConnectOptions>,
    /// Whether the server also has the TLS port of a managed ensemble.
    has_tls_port: bool,
}

/// TLS without a client certificate.
static ANONYMOUS_TLS: LazyLock<Tls> = LazyLock::new(Tls::default);

/// The server to connect to.
#[derive(Clone, Copy)]
pub(crate) enum Destination<'a> {
    /// A pod with its observed ports and TLS settings, which include `--admin-port`.
    Observed(&'a Pod),
    /// A managed server's pod by name, for client sessions.
    Managed(&'a str),
    /// A given port of a pod, such as a Service's endpoint.
    PodPort(&'a str, u16),
    /// A host and client port, dialled directly from this machine.
    Host(&'a str, u16),
}

impl<'a> From<&'a Pod> for Destination<'a> {
    fn from(pod: &'a Pod) -> Self {
        Self::Observed(pod)
    }
}

#[derive(Clone, Copy)]
enum Endpoint<'a> {
    /// A pod, over a port-forward.
    Pod(&'a str),
    /// A host, dialled directly from this machine.
    Host(&'a str),
}

/// A failure to open a session.
#[derive(Debug, thiserror::Error)]
pub(crate) enum OpenSessionError {
    /// The server could not be reached.
    #[error("{0}")]
    Unreachable(Unreachable),
    /// The server did not establish the session.
    #[error("{0}")]
    Session(SessionError),
}

impl<'a> Access<'a> {
    /// Resolves the ports and TLS settings of a destination.
    pub(crate) fn new(
        dial: &'a dyn Dial,
        destination: impl Into<Destination<'a>>,
        deadline: Duration,
    ) -> Self {
        let (endpoint, client_port, observed) = match destination.into() {
            Destination::Observed(pod) => (
                Endpoint::Pod(&pod.name),
                pod.client_port.unwrap_or(CLIENT_PORT),
                Some(pod),
            ),
            Destination::Managed(pod) => (Endpoint::Pod(pod), CLIENT_PORT, None),
            Destination::PodPort(pod, port) => (Endpoint::Pod(pod), port, None),
            Destination::Host(host, port) => (Endpoint::Host(host), port, None),
        };
        Self {
            dial,
            endpoint,
            client_port,
            admin_port: observed
                .and_then(|pod| pod.admin_port)
                .unwrap_or(ADMIN_PORT),
            tls: observed.and_then(|pod| pod.tls.as_ref()),
            deadline,
            login: None,
            session: None,
            has_tls_port: observed.is_some_and(|pod| pod.security.tls.is_on()),
        }
    }

    /// Tries another client port, for a third-party server whose port is not known yet.
    pub(crate) fn with_client_port(self, client_port: u16) -> Self {
        Self {
            client_port,
            ..self
        }
    }

    /// Overrides the AdminServer port, if one is given.
    pub(crate) fn with_admin_port(self, port: Option<u16>) -> Self {
        Self {
            admin_port: port.unwrap_or(self.admin_port),
            ..self
        }
    }

    /// The AdminServer's expected port on the pod's loopback address.
    pub(crate) fn admin_port(&self) -> u16 {
        self.admin_port
    }

    /// Whether several streams share one port-forward.
    pub(crate) fn is_multiplexed(&self) -> bool {
        self.dial.multiplexing().is_some_and(Multiplexing::is_on)
    }

    /// Gives every later stream of this run a port-forward of its own.
    pub(crate) fn stop_multiplexing(&self) {
        if let Some(multiplexing) = self.dial.multiplexing() {
            multiplexing.turn_off();
        }
    }

    /// Sets whether a pod's client port uses TLS.
    pub(crate) fn with_tls(self, tls: Option<&'a Tls>) -> Self {
        Self { tls, ..self }
    }

    /// Authenticates sessions. Servers accept any password for the superuser; a wrong one fails only
    /// at the first request.
    pub(crate) fn with_login(self, login: &'a Login) -> Self {
        let server = Self {
            login: Some(login),
            ..self
        };
        match &login.certificate {
            Some(tls) => server.with_client_port(TLS_CLIENT_PORT).with_tls(Some(tls)),
            None => server,
        }
    }

    /// Asks for a session with another timeout, or resumes one.
    pub(crate) fn with_session(self, session: Option<&'a ConnectOptions>) -> Self {
        Self { session, ..self }
    }

    /// Switches to the TLS port of a managed server, if it has one.
    pub(crate) fn at_tls_port(self) -> Option<Self> {
        self.has_tls_port.then(|| {
            self.with_client_port(TLS_CLIENT_PORT)
                .with_tls(Some(&ANONYMOUS_TLS))
        })
    }

    /// Performs a handshake without a client certificate.
    pub(crate) async fn handshake(&self, domain: TrustDomain) -> Result<Handshake, Unreachable> {
        let [stream] = self.with_tls(None).streams([tls_port(domain)]).await?;
        let inspected = tokio::time::timeout(self.deadline, tls::inspect(stream)).await;
        Ok(inspected.map_err(|_| Unreachable::TimedOut)??)
    }

    /// Succeeds if the server accepts `identity` as a client certificate.
    pub(crate) async fn mutual_handshake(
        &self,
        domain: TrustDomain,
        identity: &Tls,
    ) -> Result<(), Unreachable> {
        let [stream] = self.with_tls(None).streams([tls_port(domain)]).await?;
        let accepted =
            tokio::time::timeout(self.deadline, tls::present(stream, domain, identity)).await;
        Ok(accepted.map_err(|_| Unreachable::TimedOut)??)
    }

    /// Returns AdminServer credentials: the superuser's, or else an arbitrary user's, which suffice
    /// while the root znode is open to all.
    pub(crate) fn admin_user(password: Option<&SecretString>) -> SecretString {
        let known = |it: &SecretString| format!("{SUPERUSER}:{}", it.expose_secret());
        password.map_or("anyone:anyone".to_owned(), known).into()
    }

    /// The timeout for each step.
    pub(crate) fn deadline(&self) -> Duration {
        self.deadline
    }

    /// Opens a stream to the client port.
    pub(crate) async fn client(&self) -> Result<Box<dyn Stream>, Unreachable> {
        self.streams([self.client_port])
            .await
            .map(|[stream]| stream)
    }

    /// Opens a TLS stream to the client port, and returns the server's chain for the caller to check.
    pub(crate) async fn tls_client(
        &self,
    ) -> Result<(Box<dyn Stream>, Vec<Certificate>), Unreachable> {
        let stream = self.with_tls(None).client().await?;
        let handshake = tls::connect_with_chain(stream, self.tls.unwrap_or(&ANONYMOUS_TLS));
        let secured = tokio::time::timeout(self.deadline, handshake).await;
        Ok(secured.map_err(|_| Unreachable::TimedOut)??)
    }

    /// Opens several streams to the client port, at little more than the cost of one.
    pub(crate) async fn clients<const N: usize>(
        &self,
    ) -> Result<[Box<dyn Stream>; N], Unreachable> {
        self.streams([self.client_port; N]).await
    }

    /// Opens a stream to the leader's quorum port, with TLS if a certificate is given.
    pub(crate) async fn leader(
        &self,
        certificate: Option<&'a Tls>,
    ) -> Result<Box<dyn Stream>, Unreachable> {
        self.with_client_port(PEER_PORT)
            .with_tls(certificate)
            .client()
            .await
    }

    /// Opens a stream to the AdminServer.
    pub(crate) async fn admin(&self) -> Result<Box<dyn Stream>, Unreachable> {
        self.streams([self.admin_port]).await.map(|[stream]| stream)
    }

    /// Opens several streams to the AdminServer.
    pub(crate) async fn admins<const N: usize>(&self) -> Result<[Box<dyn Stream>; N], Unreachable> {
        self.streams([self.admin_port; N]).await
    }

    /// Opens three streams to the client port and one to the AdminServer.
    pub(crate) async fn clients_and_admin(&self) -> Result<[Box<dyn Stream>; 4], Unreachable> {
        let client = self.client_port;
        self.streams([client, client, client, self.admin_port])
            .await
    }

    async fn streams<const N: usize>(
        &self,
        ports: [u16; N],
    ) -> Result<[Box<dyn Stream>; N], Unreachable> {
        let (dial, deadline) = (self.dial, self.deadline);
        let opened = match self.endpoint {
            Endpoint::Pod(pod) => {
                let plain = dial
                    .dial(pod, &ports, deadline)
                    .await?
                    .into_iter()
                    .zip(ports);
                try_join_all(plain.map(|(stream, port)| self.wrap_tls(stream, port))).await?
            }
            Endpoint::Host(host) => {
                let one = |&port| dial.dial_address(host, port, deadline);
                try_join_all(ports.iter().map(one)).await?
            }
        };
        let other = |_| Unreachable::Closed("not as many streams as asked for".to_owned());
        opened.try_into().map_err(other)
    }

    async fn wrap_tls(
        &self,
        stream: Box<dyn Stream>,
        port: u16,
    ) -> Result<Box<dyn Stream>, Unreachable> {
        let Some(tls) = self.tls.filter(|_| port == self.client_port) else {
            return Ok(stream);
        };
        let secured = tokio::time::timeout(self.deadline, tls::connect(stream, tls)).await;
        Ok(secured.map_err(|_| Unreachable::TimedOut)??)
    }

    /// Opens a session, and authenticates it if a login is set.
    pub(crate) async fn session(&self) -> Result<ServerSession, OpenSessionError> {
        let stream = self.client().await.map_err(OpenSessionError::Unreachable)?;
        Ok(self.session_over(stream).await?)
    }

    /// Like `session`, over a stream that is already open.
    pub(crate) async fn session_over(
        &self,
        stream: Box<dyn Stream>,
    ) -> Result<ServerSession, SessionError> {
        let options = ConnectOptions {
            deadline: self.deadline,
            ..self.session.cloned().unwrap_or_default()
        };
        let mut session = Session::connect(stream, &options).await?;
        if let Some(password) = self.login.and_then(|it| it.sasl.as_ref()) {
            session
                .auth_sasl(PLUGIN_USER, password.expose_secret())
                .await?;
        }
        for password in self.login.iter().flat_map(|it| &it.superuser) {
            let password = password.expose_secret();
            session.auth_digest(SUPERUSER, password).await?;
        }
        Ok(session)
    }
}

/// For the quorum this is the election port, because only the leader listens on the peer port.
fn tls_port(domain: TrustDomain) -> u16 {
    match domain {
        TrustDomain::Quorum => ELECTION_PORT,
        TrustDomain::Client => TLS_CLIENT_PORT,
    }
}

impl From<SessionError> for OpenSessionError {
    fn from(error: SessionError) -> Self {
        Self::Session(error)
    }
}
