//! Opens the sessions of `connection-string --verify` with the client's TLS settings and login.

use crate::cluster::Cluster;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::Destination;
use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::Login;
use crate::engine::Context;
use crate::engine::client_session::describe_session_error;
use crate::ensemble::certificate::Certificate;
use crate::error::Error;
use crate::verbs::connection_string::ConnectionStringArgs;
use crate::verbs::connection_string::certificate_check;
use crate::verbs::connection_string::certificate_check::Rejection;
use crate::verbs::connection_string::security::Security;
use crate::verbs::connection_string::stored_tls::StoredTls;

/// The reason why an address could not be verified.
#[derive(Debug, thiserror::Error)]
pub(super) enum Failure {
    #[error(transparent)]
    Certificate(#[from] Rejection),
    #[error("user {user} may not read the znode {path}")]
    Denied { user: String, path: String },
    #[error("{0}")]
    Other(String),
}

impl From<String> for Failure {
    fn from(why: String) -> Self {
        Self::Other(why)
    }
}

/// Connects like the client whose settings are printed.
pub(super) struct Connector<'a> {
    pub(super) cluster: &'a Cluster,
    pub(super) security: &'a Security,
    pub(super) tls: StoredTls,
}

impl<'a> Connector<'a> {
    pub(super) async fn new(
        context: &'a Context<'_>,
        args: &ConnectionStringArgs,
        security: &'a Security,
    ) -> Result<Self, Error> {
        let tls = match security.client.tls {
            Some(_) => {
                Box::pin(StoredTls::read(
                    context,
                    args,
                    security.client.has_certificate(),
                ))
                .await?
            }
            None => StoredTls::default(),
        };
        Ok(Self {
            cluster: context.cluster,
            security,
            tls,
        })
    }

    /// Describes a successful check.
    pub(super) fn success(&self) -> String {
        let tls = self
            .security
            .client
            .tls
            .as_ref()
            .map_or("", |_| " over TLS");
        let user = self
            .security
            .user()
            .map(|(it, _)| format!(" as user {}", it.user));
        let certificate = match self.tls.identity {
            Some(_) => ", with the certificate in the client's Secret",
            None if user.is_some() && self.security.client.has_certificate() => {
                ", but with the plugin's certificate instead of the client's"
            }
            None => "",
        };
        format!(
            "a session was opened{tls}{}{certificate}",
            user.unwrap_or_default()
        )
    }

    /// Opens a session at `host`, or through `pod`. No password is used before the certificate has passed.
    pub(super) async fn open(
        &self,
        host: &str,
        pod: Option<&str>,
        port: u16,
        required: &Login,
    ) -> Result<ServerSession, Failure> {
        let dial = self.cluster.dial(&self.cluster.namespace);
        let destination = pod.map_or(Destination::Host(host, port), |pod| {
            Destination::PodPort(pod, port)
        });
        // A login with a certificate selects the pod's TLS port, but a node port has another number.
        let server = Access::new(&*dial, destination, self.cluster.deadline())
            .with_login(required)
            .with_client_port(port);
        let stream = if self.security.client.tls.is_some() {
            let server =
                server.with_tls(self.tls.identity.as_ref().or(required.certificate.as_ref()));
            let (stream, chain) = server.tls_client().await.map_err(|it| it.to_string())?;
            self.check(&chain, host, pod.is_some())?;
            stream
        } else {
            server.client().await.map_err(|it| it.to_string())?
        };
        let mut session = server
            .session_over(stream)
            .await
            .map_err(describe_session_error)?;
        self.security.log_in(&mut session).await?;
        Ok(session)
    }

    fn check(
        &self,
        chain: &[Certificate],
        host: &str,
        is_forwarded: bool,
    ) -> Result<(), Rejection> {
        let (stored, trusted, now) = (
            &self.tls.certificates,
            self.tls.trusted.as_deref(),
            self.cluster.api_time(),
        );
        if chain.first().is_some_and(|it| stored.is_fallback(it)) {
            Err(Rejection::Fallback)
        } else if is_forwarded
            || stored
                .presented()
                .is_some_and(|it| it.certificate() == chain.first())
        {
            certificate_check::check_known(chain, host, trusted, now)
        } else {
            certificate_check::check(chain, host, trusted, now)
        }
    }
}
