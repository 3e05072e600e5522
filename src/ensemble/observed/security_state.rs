//! The observed TLS and authentication state. It never includes a key or a password.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::TlsSecret;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::client_secret::ClientSecret;
use crate::ensemble::certificate::client_secret::ClientSecrets;
use crate::ensemble::certificate::verification::Purpose;
use crate::ensemble::certificate::verification::Rejection;
use crate::ensemble::certificate::verification::verify;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::intent::tls_stage::QuorumTls;
use crate::ensemble::intent::tls_stage::TlsStage;
use crate::ensemble::observed::known_or_hidden::Fact;

/// The security settings with which one server runs. During an update, they differ from the intent.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ServerSecurity {
    /// The ensemble whose Secrets the server uses.
    pub(crate) ensemble: Option<EnsembleName>,
    pub(crate) tls: ClientTls,
    pub(crate) quorum_tls: QuorumTls,
    /// Whether the pod normalises and tests its Secrets before the server loads them. The pods of
    /// earlier releases do not.
    pub(crate) tests_secrets: bool,
    /// Whether the server takes its client port from `zoo.cfg`, and none from the member list.
    pub(crate) has_static_port: bool,
    /// The password revision of each SASL user.
    pub(crate) sasl_users: BTreeMap<String, u32>,
    pub(crate) has_sasl: bool,
    /// Whether `--jvm-flags` names a JAAS file.
    pub(crate) has_own_jaas: bool,
    pub(crate) require_auth: Option<AuthScheme>,
}

impl ServerSecurity {
    pub(crate) fn stage(&self) -> TlsStage {
        TlsStage {
            clients: self.tls,
            quorum: self.quorum_tls,
        }
    }

    pub(crate) fn set_stage(&mut self, stage: TlsStage) {
        (self.tls, self.quorum_tls) = (stage.clients, stage.quorum);
    }

    /// Returns the scheme in which the plugin must log in. It has no user in the owner's JAAS file.
    pub(crate) fn plugin_login(&self) -> Option<AuthScheme> {
        self.require_auth
            .map(|it| if self.has_sasl { it } else { AuthScheme::X509 })
    }
}

/// What a server revealed in a TLS handshake.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Handshake {
    pub(crate) certificate: Certificate,
    /// The rest of the presented chain.
    pub(crate) issuers: Vec<Certificate>,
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
    /// Whether the client ports have no TLS, so that `client` is empty.
    pub(crate) is_quorum_only: bool,
    /// Whether `--tls-secret` is set.
    pub(crate) has_external: bool,
    /// The Secret of `--tls-secret`, if it is set and exists.
    pub(crate) external: Option<TlsSecret>,
}

/// The certificates and logins of an ensemble that has TLS or SASL.
#[derive(Clone, Debug)]
pub(crate) struct SecurityState {
    pub(crate) certificates: Fact<StoredCertificates>,
    pub(crate) handshakes: Handshakes,
    /// The servers that serve, but reset handshakes at their TLS client port.
    pub(crate) resetting: BTreeSet<ServerId>,
    pub(crate) clients: ClientSecrets,
    /// Whether this is the observation of `check` or `tls status`, which also warn of latent risks.
    pub(crate) is_thorough: bool,
    /// The seconds by which the cluster's clock is ahead of the time of the observation.
    pub(crate) clock_offset: i64,
}

impl Handshake {
    pub(crate) fn chain(&self) -> Vec<Certificate> {
        [std::slice::from_ref(&self.certificate), &self.issuers].concat()
    }
}

impl StoredCertificates {
    /// Returns the ports that need a certificate.
    pub(crate) fn domains(&self) -> impl Iterator<Item = TrustDomain> + use<> {
        let has_clients = !self.is_quorum_only;
        TrustDomain::ALL
            .into_iter()
            .filter(move |it| has_clients || *it == TrustDomain::Quorum)
    }

    pub(crate) fn of(&self, domain: TrustDomain) -> &DomainSecrets {
        match domain {
            TrustDomain::Quorum => &self.quorum,
            TrustDomain::Client => &self.client,
        }
    }

    /// Whether a server presents and trusts what the Secrets contain.
    pub(crate) fn is_loaded(&self, domain: TrustDomain, handshake: &Handshake) -> bool {
        let external = self
            .external
            .as_ref()
            .filter(|_| domain == TrustDomain::Client);
        let expected = external.or(self.of(domain).server.as_ref());
        self.is_own_loaded(domain, handshake)
            && expected.and_then(TlsSecret::certificate) == Some(&handshake.certificate)
    }

    /// Like `is_loaded`, for the plugin's own Secret. With `--tls-secret`, the client ports use only
    /// its CAs.
    pub(crate) fn is_own_loaded(&self, domain: TrustDomain, handshake: &Handshake) -> bool {
        let Some(own) = &self.of(domain).server else {
            return false;
        };
        let is_external = self.has_external && domain == TrustDomain::Client;
        handshake.trusted == own.trusted.iter().map(|it| it.subject.clone()).collect()
            && (is_external || own.certificate() == Some(&handshake.certificate))
    }

    /// Whether the certificate of the client ports is lost, and no CA that the clients know can
    /// issue another.
    pub(crate) fn renewal_locks_clients_out(&self) -> bool {
        let is_lost = |it: Option<&TlsSecret>| it.is_none_or(|it| it.damage().is_some());
        let client = &self.client;
        !self.is_quorum_only
            && is_lost(client.server.as_ref())
            && (is_lost(client.ca.as_ref())
                || client.lacks_cross_certificate() && !self.has_external)
    }

    /// Returns the Secret that the client ports should present.
    pub(crate) fn presented(&self) -> Option<&TlsSecret> {
        if self.has_external {
            self.external.as_ref()
        } else {
            self.client.server.as_ref()
        }
    }

    /// Whether a client port presents a certificate of the plugin instead of that of `--tls-secret`.
    pub(crate) fn is_fallback(&self, served: &Certificate) -> bool {
        let mut own = self.client.server.iter().chain(&self.quorum.server);
        self.has_external
            && self.presented().and_then(TlsSecret::certificate) != Some(served)
            && own.any(|it| {
                it.certificate()
                    .is_some_and(|it| it.subject == served.subject)
                    && it.trusted.iter().any(|ca| served.is_signed_by(ca))
            })
    }

    /// Completes "the certificate …" if clients cannot use the chain that a client port presents.
    pub(crate) fn served_problem(&self, chain: &[Certificate], now: i64) -> Option<String> {
        if chain.first().is_some_and(|it| self.is_fallback(it)) {
            return Some("is the plugin's own instead of that of --tls-secret".to_owned());
        }
        // An unusable Secret does not tell whom clients trust, and neither does one without `ca.crt`.
        let usable = self
            .presented()
            .filter(|it| it.load_problem.is_none() && !it.trusted.is_empty());
        let rejection = verify(chain, usable.map(TlsSecret::anchors), Purpose::Server, now);
        rejection.filter(Rejection::is_fatal).map(|it| it.reason)
    }

    /// Completes "Secret NAME …" if a client cannot connect with that Secret, but could with a new one.
    pub(crate) fn client_problem(&self, client: &ClientSecret, now: i64) -> Option<String> {
        let login = client.login_problem(self.accepted_client_cas(), now);
        login.or_else(|| client.trust_problem(self.presented()?, now))
    }

    /// Returns the CAs whose client certificates the servers accept, if their Secret tells.
    pub(crate) fn accepted_client_cas(&self) -> Option<&[Certificate]> {
        Some(&*self.client.server.as_ref()?.trusted).filter(|it| !it.is_empty())
    }

    /// Returns the certificates that a client must trust.
    pub(crate) fn client_trust(&self) -> Vec<&Certificate> {
        let external = self.external.iter().flat_map(TlsSecret::anchors);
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
