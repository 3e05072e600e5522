//! Fetches the plugin's own passwords and certificates from an ensemble's Secrets: the superuser's
//! login, the credentials that a server requires of clients, and the quorum certificate.

use k8s_openapi::api::core::v1::Secret;
use kube::Api;
use secrecy::SecretString;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::EnsembleName;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::intent::tls_stage::QuorumTls;
use crate::ensemble::observed::security_state::ServerSecurity;
use crate::ensemble::observed::tls_client_credentials::Tls;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::identity_secret;

/// The credentials of a session.
#[derive(Clone, Default)]
pub(crate) struct Login {
    /// The superuser's passwords, the current one first. During a rotation, each server accepts one of two.
    pub(crate) superuser: Vec<SecretString>,
    /// The password of the plugin's SASL user.
    pub(crate) sasl: Option<SecretString>,
    /// A client certificate, with which the session uses the TLS port.
    pub(crate) certificate: Option<Tls>,
}

/// What to do if the password cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LoginPolicy {
    /// Fail.
    Required,
    /// Continue without a login if the Secret is missing or forbidden, and fail otherwise.
    IfAccessible,
    /// Continue without a login.
    BestEffort,
}

impl LoginPolicy {
    fn tolerates(self, fault: &Fault) -> bool {
        match self {
            Self::Required => false,
            Self::IfAccessible => fault.is_forbidden() || fault.is_not_found(),
            Self::BestEffort => true,
        }
    }
}

/// Returns the superuser's login, or an anonymous one after a failure that `policy` tolerates.
pub(crate) async fn superuser_login(
    cluster: &Cluster,
    name: &EnsembleName,
    policy: LoginPolicy,
) -> Result<Login, Fault> {
    match passwords(cluster, &cluster.namespace, &name.identity()).await {
        Ok((current, previous)) => Ok(Login {
            superuser: [current].into_iter().chain(previous).collect(),
            ..Login::default()
        }),
        Err(fault) if policy.tolerates(&fault) => Ok(Login::default()),
        Err(fault) => Err(fault),
    }
}

/// Adds the credentials without which a server closes the session, if it requires any.
pub(crate) async fn with_required_login(
    cluster: &Cluster,
    mut login: Login,
    namespace: &str,
    server: &ServerSecurity,
) -> Result<Login, Fault> {
    match server.ensemble.as_ref().zip(server.plugin_login()) {
        Some((name, AuthScheme::Sasl)) => {
            login.sasl = Some(
                passwords(cluster, namespace, &name.user_secret(PLUGIN_USER))
                    .await?
                    .0,
            );
        }
        Some((name, AuthScheme::X509)) => {
            login.certificate =
                Some(key_pair(cluster, namespace, &TrustDomain::Client.server_secret(name)).await?);
        }
        None => {}
    }
    Ok(login)
}

/// Returns the certificate for a server's quorum ports, if they require one.
pub(crate) async fn quorum_certificate(
    cluster: &Cluster,
    server: &ServerSecurity,
) -> Result<Option<Tls>, Fault> {
    match server
        .ensemble
        .as_ref()
        .filter(|_| server.quorum_tls == QuorumTls::Required)
    {
        Some(name) => key_pair(
            cluster,
            &cluster.namespace,
            &TrustDomain::Quorum.server_secret(name),
        )
        .await
        .map(Some),
        None => Ok(None),
    }
}

/// Returns a Secret's password, and the previous one during a rotation.
pub(crate) async fn passwords(
    cluster: &Cluster,
    namespace: &str,
    name: &str,
) -> Result<(SecretString, Option<SecretString>), Fault> {
    let secret: Secret = Api::namespaced(cluster.client.clone(), namespace)
        .get(name)
        .await?;
    let [current, previous] = [identity_secret::PASSWORD, PREVIOUS_PASSWORD]
        .map(|key| credential_secrets::text(&secret, key).map(SecretString::from));
    let missing = || Fault::Answer(format!("Secret {name} contains no password"));
    Ok((current.ok_or_else(missing)?, previous))
}

pub(crate) async fn key_pair(cluster: &Cluster, namespace: &str, name: &str) -> Result<Tls, Fault> {
    let secret: Secret = Api::namespaced(cluster.client.clone(), namespace)
        .get(name)
        .await?;
    Ok(credential_secrets::key_pair(&secret))
}
