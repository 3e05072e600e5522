//! The names and data keys of an ensemble's TLS Secrets. `key_store` decides what a server loads,
//! and `verification` what its clients accept.

pub(crate) mod client_record;
pub(crate) mod client_secret;
pub(crate) mod key_store;
mod link_rules;
mod name_constraints;
mod pem;
pub(crate) mod service_names;
mod tls_secret;
pub(crate) mod verification;
mod x509;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::EnsembleName;
pub(crate) use crate::ensemble::certificate::tls_secret::TlsSecret;
pub(crate) use crate::ensemble::certificate::x509::Certificate;
pub(crate) use crate::ensemble::certificate::x509::DAY_SECONDS;
pub(crate) use crate::ensemble::certificate::x509::RENEWAL_SECONDS;
pub(crate) use crate::ensemble::certificate::x509::date;
pub(crate) use crate::ensemble::certificate::x509::distinguished_name;
pub(crate) use crate::ensemble::certificate::x509::to_pem;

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

    /// Returns both Secrets of each domain.
    pub(crate) fn secrets(domains: &[Self], name: &EnsembleName) -> impl Iterator<Item = String> {
        domains
            .iter()
            .flat_map(|it| [it.ca_secret(name), it.server_secret(name)])
    }

    pub(crate) fn all_secrets(name: &EnsembleName) -> impl Iterator<Item = String> {
        Self::secrets(&Self::ALL, name)
    }
}
