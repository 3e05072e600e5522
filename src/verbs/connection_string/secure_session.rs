//! Opens the sessions of `--verify` with the client's TLS settings and login.

use crate::cluster::Cluster;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::Destination;
use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::Login;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::client_session::describe_session_error;
use crate::ensemble::EnsembleName;
use crate::ensemble::certificate::Certificate;
use crate::verbs::connection_string::certificate_check;
use crate::verbs::connection_string::certificate_check::Rejection;
use crate::verbs::connection_string::security::Security;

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
    /// The CAs that `tls client` hands out, if their Secrets are readable.
    trusted: Option<Vec<Certificate>>,
}

impl<'a> Connector<'a> {
    /// Reads the trusted CAs, and warns if that fails.
    pub(super) async fn new(
        context: &'a Context<'_>,
        name: &EnsembleName,
        security: &'a Security,
    ) -> Self {
        let mut trusted = None;
        if security.client.tls.is_some() {
            trusted = Box::pin(trusted_cas(context.cluster, name)).await;
            if trusted.is_none() {
                context.ui.warning("the certificate's issuer is not verified: the ensemble's TLS Secrets cannot be read");
            }
        }

        Self {
            cluster: context.cluster,
            security,
            trusted,
        }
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
        format!("a session was opened{tls}{}", user.unwrap_or_default())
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
            let (stream, chain) = server.tls_client().await.map_err(|it| it.to_string())?;
            certificate_check::check(&chain, host, self.trusted.as_deref(), self.cluster.now())?;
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
}

async fn trusted_cas(cluster: &Cluster, name: &EnsembleName) -> Option<Vec<Certificate>> {
    let seen = cluster.observe(name, ProbeOptions::nobody()).await.ok()??;
    let ensemble = seen.ensemble()?;
    let secrets = cluster.tls_secrets(&seen.namespace, ensemble).await.ok()?;
    let stored = secrets.certificates(ensemble);
    let trusted: Vec<Certificate> = stored.client_trust().into_iter().cloned().collect();
    (!trusted.is_empty()).then_some(trusted)
}
