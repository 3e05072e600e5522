//! X.509 certificates, and the public contents of a TLS Secret.

use std::collections::BTreeSet;
use std::net::IpAddr;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use jiff::Timestamp;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::PrivateKeyDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::sign::CertifiedKey;
use schemars::JsonSchema;
use serde::Serialize;
use x509_parser::prelude::FromDer as _;
use x509_parser::prelude::GeneralName;
use x509_parser::prelude::X509Certificate;
use x509_parser::prelude::X509Name;

use crate::ensemble::EnsembleName;
use crate::ensemble::formatting::hex;

pub(crate) const DAY_SECONDS: i64 = 86_400;

/// The time before its expiry from which a certificate is due for renewal.
pub(crate) const RENEWAL_SECONDS: i64 = 30 * DAY_SECONDS;

/// The keys of a Secret of type `kubernetes.io/tls`.
pub(crate) const CHAIN_KEY: &str = "tls.crt";
pub(crate) const PRIVATE_KEY: &str = "tls.key";
pub(crate) const TRUST_KEY: &str = "ca.crt";
/// The key and the certificate in one file, as Java needs them. cert-manager uses the same name.
pub(crate) const COMBINED_KEY: &str = "tls-combined.pem";

/// The ports that share a CA and a certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, JsonSchema, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum TrustDomain {
    /// The peer and election ports.
    Quorum,
    /// The client ports.
    Client,
}

impl TrustDomain {
    pub(crate) const ALL: [Self; 2] = [Self::Quorum, Self::Client];

    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Quorum => "quorum",
            Self::Client => "client",
        }
    }

    /// The Secret with the CA's key, which no pod mounts.
    pub(crate) fn ca_secret(self, name: &EnsembleName) -> String {
        format!("{name}-{}-ca", self.as_str())
    }

    /// The Secret with the servers' certificate and the CAs that they trust.
    pub(crate) fn server_secret(self, name: &EnsembleName) -> String {
        format!("{name}-{}-tls", self.as_str())
    }

    pub(crate) fn all_secrets(name: &EnsembleName) -> impl Iterator<Item = String> {
        Self::ALL
            .into_iter()
            .flat_map(|it| [it.ca_secret(name), it.server_secret(name)])
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Certificate {
    pub(crate) der: Vec<u8>,
    pub(crate) serial: String,
    pub(crate) subject: String,
    pub(crate) issuer: String,
    /// The DNS names and IP addresses among the subject alternative names.
    pub(crate) names: BTreeSet<String>,
    /// The validity period, in Unix seconds.
    pub(crate) not_before: i64,
    pub(crate) not_after: i64,
    pub(crate) is_ca: bool,
    pub(crate) allows_server_auth: bool,
    pub(crate) allows_client_auth: bool,
}

impl Certificate {
    pub(crate) fn from_der(der: &[u8]) -> Option<Self> {
        let (_, parsed) = X509Certificate::from_der(der).ok()?;
        let usage = parsed.extended_key_usage().ok()?.map(|it| it.value);
        let names = parsed.subject_alternative_name().ok()?;
        let names = names.iter().flat_map(|it| &it.value.general_names);
        Some(Self {
            der: der.to_vec(),
            serial: hex(parsed.raw_serial()),
            subject: parsed.subject().to_string(),
            issuer: parsed.issuer().to_string(),
            names: names.filter_map(host_name).collect(),
            not_before: parsed.validity().not_before.timestamp(),
            not_after: parsed.validity().not_after.timestamp(),
            is_ca: parsed.is_ca(),
            allows_server_auth: usage.is_none_or(|it| it.any || it.server_auth),
            allows_client_auth: usage.is_none_or(|it| it.any || it.client_auth),
        })
    }

    /// Returns no certificate if any is malformed, because ZooKeeper rejects such a file as a whole.
    pub(crate) fn all_from_pem(pem: &[u8]) -> Vec<Self> {
        let all = CertificateDer::pem_slice_iter(pem).map(|der| Self::from_der(&der.ok()?));
        all.collect::<Option<Vec<Self>>>().unwrap_or_default()
    }

    pub(crate) fn is_signed_by(&self, issuer: &Self) -> bool {
        match (
            X509Certificate::from_der(&self.der),
            X509Certificate::from_der(&issuer.der),
        ) {
            (Ok((_, own)), Ok((_, other))) => {
                self.issuer == issuer.subject
                    && own.verify_signature(Some(other.public_key())).is_ok()
            }
            _ => false,
        }
    }

    /// Whether a client that dials `host` accepts the certificate's names.
    pub(crate) fn covers(&self, host: &str) -> bool {
        if let Ok(address) = host.parse::<IpAddr>() {
            return self.names.contains(&address.to_string());
        }
        let host = host.trim_end_matches('.').to_lowercase();
        self.names.contains(&host)
            || host
                .split_once('.')
                .is_some_and(|(_, domain)| self.names.contains(&format!("*.{domain}")))
    }

    pub(crate) fn expires_soon(&self, now: i64) -> bool {
        self.not_after - now < RENEWAL_SECONDS
    }

    /// Completes "a certificate that …" if the certificate is not valid at `now`.
    pub(crate) fn validity_problem(&self, now: i64) -> Option<String> {
        if self.not_after < now {
            Some(format!("expired on {}", date(self.not_after)))
        } else {
            (now < self.not_before)
                .then(|| format!("is not valid before {}", date(self.not_before)))
        }
    }
}

pub(crate) fn to_pem<'a>(certificates: impl IntoIterator<Item = &'a Certificate>) -> String {
    let mut pem = String::new();
    for certificate in certificates {
        pem += "-----BEGIN CERTIFICATE-----\n";
        for line in certificate.der.chunks(48) {
            pem += &(BASE64_STANDARD.encode(line) + "\n");
        }
        pem += "-----END CERTIFICATE-----\n";
    }
    pem
}

/// Formats a DER-encoded name like [`Certificate::subject`].
pub(crate) fn distinguished_name(der: &[u8]) -> Option<String> {
    X509Name::from_der(der)
        .ok()
        .map(|(_, name)| name.to_string())
}

/// Formats a Unix time as a day in UTC.
pub(crate) fn date(seconds: i64) -> String {
    Timestamp::from_second(seconds)
        .unwrap_or(Timestamp::MAX)
        .strftime("%Y-%m-%d")
        .to_string()
}

fn host_name(name: &GeneralName<'_>) -> Option<String> {
    match *name {
        GeneralName::DNSName(name) => Some(name.to_lowercase()),
        GeneralName::IPAddress(bytes) => {
            let v4 = <[u8; 4]>::try_from(bytes).map(IpAddr::from);
            Some(
                v4.or_else(|_| <[u8; 16]>::try_from(bytes).map(IpAddr::from))
                    .ok()?
                    .to_string(),
            )
        }
        _ => None,
    }
}

/// The reason why ZooKeeper cannot use a Secret's private key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum KeyProblem {
    #[error("has no unencrypted RSA or ECDSA key in tls.key")]
    Unreadable,
    #[error("has a key in PKCS #1 or SEC 1 format, but ZooKeeper reads only PKCS #8")]
    NotPkcs8,
    #[error("has a key that does not belong to its certificate")]
    Mismatch,
}

/// A TLS Secret without its private key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TlsSecret {
    /// The Secret's own certificate, followed by those of its issuers.
    pub(crate) chain: Vec<Certificate>,
    pub(crate) trusted: Vec<Certificate>,
    pub(crate) key_problem: Option<KeyProblem>,
}

impl TlsSecret {
    pub(crate) fn parse(chain: &[u8], key: &[u8], trusted: &[u8]) -> Self {
        let chain = Certificate::all_from_pem(chain);
        Self {
            key_problem: key_problem(&chain, key),
            chain,
            trusted: Certificate::all_from_pem(trusted),
        }
    }

    pub(crate) fn certificate(&self) -> Option<&Certificate> {
        self.chain.first()
    }

    /// Completes "Secret NAME …" if its certificate and key are unusable.
    pub(crate) fn problem(&self, now: i64) -> Option<String> {
        let Some(certificate) = self.certificate() else {
            return Some(format!("has no certificate in {CHAIN_KEY}"));
        };
        let invalid = certificate
            .validity_problem(now)
            .map(|it| format!("has a certificate that {it}"));
        self.key_problem
            .map(|it| it.to_string())
            .or(invalid)
            .or_else(|| {
                (!certificate.allows_server_auth)
                    .then(|| "has a certificate without the usage `server auth`".to_owned())
            })
    }

    /// Like `problem`, for a Secret whose holders must also accept each other as clients.
    pub(crate) fn mutual_problem(&self, now: i64) -> Option<String> {
        self.problem(now).or_else(|| {
            let certificate = self.certificate()?;
            if self.is_issued_by_any(&self.trusted) {
                (!certificate.allows_client_auth)
                    .then(|| "has a certificate without the usage `client auth`".to_owned())
            } else {
                Some(format!(
                    "has a certificate from {}, which its {TRUST_KEY} does not trust",
                    certificate.issuer
                ))
            }
        })
    }

    /// Like `problem`, for the Secret of a CA.
    pub(crate) fn ca_problem(&self, now: i64) -> Option<String> {
        self.problem(now).or_else(|| {
            let certificate = self.certificate()?;
            (!certificate.is_ca || !self.trusted.contains(certificate))
                .then(|| format!("has no CA certificate that is also in its {TRUST_KEY}"))
        })
    }

    pub(crate) fn is_issued_by_any(&self, issuers: &[Certificate]) -> bool {
        self.certificate()
            .is_some_and(|own| issuers.iter().any(|it| own.is_signed_by(it)))
    }
}

fn key_problem(chain: &[Certificate], key: &[u8]) -> Option<KeyProblem> {
    let key = match PrivateKeyDer::from_pem_slice(key) {
        Ok(key @ PrivateKeyDer::Pkcs8(_)) => key,
        Ok(_) => return Some(KeyProblem::NotPkcs8),
        Err(_) => return Some(KeyProblem::Unreadable),
    };
    let chain = chain.iter().map(|it| it.der.clone().into()).collect();
    match CertifiedKey::from_der(chain, key, &rustls::crypto::ring::default_provider()) {
        Ok(pair) if pair.key.algorithm() != rustls::SignatureAlgorithm::ED25519 => None,
        Err(rustls::Error::InconsistentKeys(_)) => Some(KeyProblem::Mismatch),
        _ => Some(KeyProblem::Unreadable),
    }
}
