//! The observed TLS and authentication state. It never includes a key or a password.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::TlsSecret;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::security_settings::TlsStage;
use crate::ensemble::observed::known_or_hidden::Fact;

/// The security settings with which one server runs. During an update, they differ from the intent.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ServerSecurity {
    /// The ensemble whose Secrets the server uses.
    pub(crate) ensemble: Option<EnsembleName>,
    pub(crate) tls: TlsStage,
    /// Whether the pod normalises and tests its Secrets before the server loads them. The pods of
    /// earlier releases do not.
    pub(crate) tests_secrets: bool,
    /// The password revision of each SASL user.
    pub(crate) sasl_users: BTreeMap<String, u32>,
    pub(crate) has_sasl: bool,
    pub(crate) require_auth: Option<AuthScheme>,
}

/// What a server revealed in a TLS handshake.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Handshake {
    pub(crate) certificate: Certificate,
    /// The subjects of the CAs whose client certificates the server accepts.
    pub(crate) trusted: BTreeSet<String>,
}

/// The handshakes with the running servers, or why each failed.
pub(crate) type Handshakes = BTreeMap<(TrustDomain, ServerId), Result<Handshake, String>>;

/// The existing Secrets of one trust domain.
#[derive(Clone, Debug, Default)]
pub(crate) struct DomainSecrets {
    /// Its chain includes the CA's certificate as signed by the previous CA, and it trusts every
    /// CA that the servers should trust.
    pub(crate) ca: Option<TlsSecret>,
    pub(crate) server: Option<TlsSecret>,
    /// The names that the servers' certificate must have.
    pub(crate) required_names: BTreeSet<String>,
}

/// The certificates in an ensemble's Secrets.
#[derive(Clone, Debug, Default)]
pub(crate) struct StoredCertificates {
    pub(crate) quorum: DomainSecrets,
    pub(crate) client: DomainSecrets,
    /// The Secret of `--tls-secret`, if it is set and exists.
    pub(crate) external: Option<TlsSecret>,
}

/// The certificates and logins of an ensemble that has TLS or SASL.
#[derive(Clone, Debug)]
pub(crate) struct SecurityState {
    pub(crate) certificates: Fact<StoredCertificates>,
    pub(crate) handshakes: Handshakes,
}

impl StoredCertificates {
    pub(crate) fn of(&self, domain: TrustDomain) -> &DomainSecrets {
        match domain {
            TrustDomain::Quorum => &self.quorum,
            TrustDomain::Client => &self.client,
        }
    }

    /// Whether a server presents and trusts what the Secrets contain.
    pub(crate) fn is_loaded(&self, domain: TrustDomain, handshake: &Handshake) -> bool {
        let Some(own) = &self.of(domain).server else {
            return false;
        };
        let external = self
            .external
            .as_ref()
            .filter(|_| domain == TrustDomain::Client);

        handshake.trusted == own.trusted.iter().map(|it| it.subject.clone()).collect()
            && external.unwrap_or(own).certificate() == Some(&handshake.certificate)
    }

    /// Returns the certificates that a client must trust.
    pub(crate) fn client_trust(&self) -> Vec<&Certificate> {
        let external = self
            .external
            .iter()
            .flat_map(|it| match it.trusted.as_slice() {
                [] => &it.chain[it.chain.len().saturating_sub(1)..],
                trusted => trusted,
            });
        external
            .chain(self.client.server.iter().flat_map(|it| &it.trusted))
            .collect()
    }
}

impl DomainSecrets {
    /// Whether a CA that was replaced is still trusted on purpose.
    pub(crate) fn retains_old_ca(&self) -> bool {
        self.ca.as_ref().is_some_and(|it| 1 < it.trusted.len())
    }

    /// Whether clients that trust only the old CA would reject a certificate of the new one,
    /// because the old CA's key was lost and could not sign it.
    pub(crate) fn lacks_cross_certificate(&self) -> bool {
        self.retains_old_ca() && self.ca.as_ref().is_some_and(|it| it.chain.len() == 1)
    }

    pub(crate) fn missing_names(&self) -> Vec<&str> {
        let certificate = self.server.as_ref().and_then(TlsSecret::certificate);
        let names = self.required_names.iter().map(String::as_str);
        names
            .filter(|name| certificate.is_some_and(|it| !it.covers(name)))
            .collect()
    }
}
