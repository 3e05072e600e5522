//! Connects to a server as a client would: handshake, verification of the certificate, and login.
//!
//! A JVM's first handshake takes about ten times the CPU time of a later one, so this also prepares
//! a restarted server for the clients of the next one to stop.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt::Display;
use std::time::Duration;

use crate::cluster::Fault;
use crate::cluster::observe::security_state::tls_secrets;
use crate::cluster::server::access::Access;
use crate::cluster::server::logins;
use crate::cluster::server::logins::Login;
use crate::cluster::server::logins::with_required_login;
use crate::cluster::server::stream::Stream;
use crate::cluster::server::tls::shares_cipher_suite;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::certificate::verification::Purpose;
use crate::ensemble::certificate::verification::Rejection;
use crate::ensemble::certificate::verification::verify;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::security_state::StoredCertificates;
use crate::plan::rolling::client_checks::Failure;
use crate::plan::rolling::client_checks::Stage;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;

/// The minimum timeout of each request.
const MIN_TIMEOUT: Duration = Duration::from_secs(10);

/// Tries servers, and names each part that it has to skip once.
pub(super) struct ClientTrial<'a> {
    context: &'a Context<'a>,
    warnings: RefCell<BTreeSet<String>>,
}

impl<'a> ClientTrial<'a> {
    pub(super) fn new(context: &'a Context<'a>) -> Self {
        Self {
            context,
            warnings: RefCell::default(),
        }
    }

    /// Returns where a client fails, if it does. Only a transient fault is an error.
    pub(super) async fn run(
        &self,
        seen: &Observed,
        pod: &Pod,
        is_outdated: bool,
    ) -> Result<Option<Failure>, Fault> {
        let cluster = self.context.cluster;
        // An outdated pod is judged by the settings with which it started.
        let previous = seen.intent_before_update().filter(|_| is_outdated);
        let Some(ensemble) = previous.or(seen.ensemble()) else {
            return Ok(None);
        };
        let dial = cluster.dial(&seen.namespace);
        let plain = Access::new(&*dial, pod, cluster.deadline().max(MIN_TIMEOUT));
        let secure = plain.at_tls_port();
        let mut stored = None;
        if secure.is_some() {
            let secrets = tls_secrets(cluster, &seen.namespace, ensemble).await;
            let secrets = self.unless_unavailable("the certificate's issuer", secrets)?;
            stored = secrets.map(|it| it.certificates(ensemble));
            if !shares_cipher_suite(ensemble) {
                self.skip(
                    "the handshake and the login",
                    "the plugin supports none of ssl.ciphersuites",
                );
                return Ok(unsuitable_key(ensemble, stored.as_ref()));
            }
        }
        let login = self.unless_unavailable("the login", self.login(seen, pod).await)?;
        let server = secure.unwrap_or(plain);
        let server = login.as_ref().map_or(server, |it| server.with_login(it));
        let stream = if secure.is_some() {
            handshake(server, ensemble, stored.as_ref(), cluster.api_time()).await
        } else {
            server.client().await.map_err(login_failure)
        };
        Ok(match stream {
            Ok(stream) if login.is_some() => log_in(server, stream).await.err().map(login_failure),
            other => other.err(),
        })
    }

    /// Returns the plugin's own credentials, with SASL wherever the server offers it.
    async fn login(&self, seen: &Observed, pod: &Pod) -> Result<Login, Fault> {
        let (cluster, namespace) = (self.context.cluster, &seen.namespace);
        let mut login =
            with_required_login(cluster, Login::default(), namespace, &pod.security).await?;
        if pod.security.has_sasl && login.sasl.is_none() {
            let secret = seen.name.user_secret(PLUGIN_USER);
            login.sasl = Some(logins::passwords(cluster, namespace, &secret).await?.0);
        }
        Ok(login)
    }

    fn unless_unavailable<T>(
        &self,
        part: &str,
        read: Result<T, Fault>,
    ) -> Result<Option<T>, Fault> {
        match read {
            Ok(value) => return Ok(Some(value)),
            Err(fault) if fault.is_transient() => return Err(fault),
            Err(Fault::Forbidden(denied)) => {
                self.skip(part, format!("this right is missing: {}", denied.right));
            }
            Err(fault) => self.skip(part, fault),
        }
        Ok(None)
    }

    fn skip(&self, part: &str, why: impl Display) {
        if self.warnings.borrow_mut().insert(part.to_owned()) {
            let text = format!("the test of each restarted server omits {part}: {why}");
            self.context.ui.warning(&text);
        }
    }
}

async fn handshake(
    server: Access<'_>,
    ensemble: &Ensemble,
    stored: Option<&StoredCertificates>,
    now: i64,
) -> Result<Box<dyn Stream>, Failure> {
    let (stream, chain) = server.tls_client().await.map_err(|why| Failure {
        stage: Stage::Handshake,
        why: format!("a client's TLS handshake fails: {why}"),
    })?;
    let is_own = chain
        .first()
        .is_some_and(|it| it.subject == format!("CN={} servers", ensemble.name));
    let problem = match (stored, &ensemble.security.tls_secret) {
        (Some(stored), _) => stored.served_problem(&chain, now),
        (None, Some(name)) if is_own => Some(format!(
            "is the plugin's own instead of that in Secret {name}"
        )),
        (None, _) => verify(&chain, None, Purpose::Server, now)
            .filter(Rejection::is_fatal)
            .map(|it| it.reason),
    };
    match problem {
        Some(problem) => Err(Failure {
            stage: Stage::Certificate,
            why: format!("its certificate {problem}"),
        }),
        None => Ok(stream),
    }
}

/// Judges cipher suites that the plugin cannot try. Each names the type of key that it needs.
fn unsuitable_key(ensemble: &Ensemble, stored: Option<&StoredCertificates>) -> Option<Failure> {
    let is_rsa = ensemble.security.tls_secret.is_some()
        && stored?.presented()?.certificate()?.rsa_bits().is_some();
    let key = if is_rsa { "RSA" } else { "ECDSA" };
    let suites = ensemble.config.get("ssl.ciphersuites")?;
    (!suites.contains(&format!("_{key}_WITH_"))).then(|| Failure {
        stage: Stage::Handshake,
        why: format!(
            "no TLS handshake can succeed: ssl.ciphersuites has no suite for its {key} key"
        ),
    })
}

/// A server that requires a login opens any session, and closes it at the first request.
async fn log_in(server: Access<'_>, stream: Box<dyn Stream>) -> Result<(), SessionError> {
    let mut session = server.session_over(stream).await?;
    let read = session.exists("/").await;
    // If closing fails, the session expires.
    drop(session.close().await);
    match read {
        Ok(_) | Err(SessionError::Server(Code::NoAuth)) => Ok(()),
        Err(error) => Err(error),
    }
}

fn login_failure(why: impl Display) -> Failure {
    Failure {
        stage: Stage::Login,
        why: format!("a login with the plugin's own credentials fails: {why}"),
    }
}
