//! Parses one X.509 certificate, and checks its signature, host names and expiry.
//! It holds the thresholds from which a certificate expires soon or is due for renewal.

use std::collections::BTreeSet;
use std::net::IpAddr;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use jiff::Timestamp;
use x509_parser::oid_registry::OID_PKCS1_RSASSAPSS;
use x509_parser::prelude::FromDer as _;
use x509_parser::prelude::GeneralName;
use x509_parser::prelude::X509Certificate;
use x509_parser::prelude::X509Error;
use x509_parser::prelude::X509Name;
use x509_parser::public_key::PublicKey;

use crate::ensemble::certificate::pem;
use crate::ensemble::formatting::hex;

pub(crate) const DAY_SECONDS: i64 = 86_400;

/// The time before its expiry from which a certificate is due for renewal.
pub(crate) const RENEWAL_SECONDS: i64 = 30 * DAY_SECONDS;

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
    /// The DER encoding of the `SubjectPublicKeyInfo`.
    pub(crate) public_key: Vec<u8>,
}

impl Certificate {
    pub(crate) fn from_der(der: &[u8]) -> Option<Self> {
        let (_, parsed) = X509Certificate::from_der(der).ok()?;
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
            public_key: parsed.public_key().raw.to_vec(),
        })
    }

    /// Returns no certificate if any is malformed, because ZooKeeper rejects such a file as a whole.
    pub(crate) fn all_from_pem(text: &[u8]) -> Vec<Self> {
        let blocks = pem::blocks(text)
            .into_iter()
            .filter(|it| it.label == "CERTIFICATE");
        let all = blocks.map(|it| Self::from_der(&it.der?));
        all.collect::<Option<Vec<Self>>>().unwrap_or_default()
    }

    pub(super) fn parsed(&self) -> Option<X509Certificate<'_>> {
        X509Certificate::from_der(&self.der).ok().map(|(_, it)| it)
    }

    /// The size of the key, if it is an RSA key.
    pub(crate) fn rsa_bits(&self) -> Option<usize> {
        let modulus = self.rsa_modulus()?;
        Some(8 * modulus.len() - modulus.first()?.leading_zeros() as usize)
    }

    pub(super) fn rsa_modulus(&self) -> Option<Vec<u8>> {
        match self.parsed()?.public_key().parsed() {
            Ok(PublicKey::RSA(key)) => Some(key.modulus.to_vec()),
            _ => None,
        }
    }

    pub(crate) fn is_signed_by(&self, issuer: &Self) -> bool {
        self.has_signature_of(issuer) == Some(true)
    }

    /// Like `is_signed_by`, but the name suffices if ring lacks the algorithm, as for a P-521 CA.
    pub(super) fn may_be_signed_by(&self, issuer: &Self) -> bool {
        self.has_signature_of(issuer) != Some(false)
    }

    pub(super) fn is_root(&self) -> bool {
        self.may_be_signed_by(self)
    }

    /// Returns `None` if the signature cannot be checked.
    fn has_signature_of(&self, issuer: &Self) -> Option<bool> {
        if !self.issuer.eq_ignore_ascii_case(&issuer.subject) {
            return Some(false);
        }
        match self
            .parsed()?
            .verify_signature(Some(issuer.parsed()?.public_key()))
        {
            Ok(()) => Some(true),
            Err(X509Error::SignatureUnsupportedAlgorithm) => None,
            Err(_) if issuer.rsa_bits().is_some_and(|it| it < 2048) => None,
            // ring verifies PSS only if the salt is as long as the hash.
            Err(_) if self.parsed()?.signature_algorithm.algorithm == OID_PKCS1_RSASSAPSS => None,
            Err(_) => Some(false),
        }
    }

    /// Whether a client that dials `host` accepts the certificate's names.
    pub(crate) fn covers(&self, host: &str) -> bool {
        if let Ok(address) = host.parse::<IpAddr>() {
            return self.names.contains(&address.to_string());
        }
        let host = host.trim_end_matches('.').to_lowercase();
        let wildcard = host
            .split_once('.')
            .map(|(_, domain)| format!("*.{domain}"));
        let matches = |name: &String| *name == host || Some(name) == wildcard.as_ref();
        let has_dns_name = self.names.iter().any(|it| it.parse::<IpAddr>().is_err());
        self.names.iter().any(matches) || !has_dns_name && self.common_name().iter().any(matches)
    }

    fn common_name(&self) -> Option<String> {
        let parsed = self.parsed()?;
        let name = parsed.subject().iter_common_name().last()?;
        name.as_str().ok().map(str::to_lowercase)
    }

    /// Whether the last quarter of the lifetime has begun. cert-manager renews after two thirds.
    pub(crate) fn is_overdue(&self, now: i64) -> bool {
        (self.not_after - now) * 4 < self.not_after - self.not_before
    }

    /// Whether `apply` renews the certificate: from one day before the last third of its lifetime, so
    /// that a daily run is in time. One that is new, or that expires with its CA, is left alone.
    pub(crate) fn is_due(&self, ca: &Self, now: i64) -> bool {
        // Certificates are backdated by one day.
        let is_new = now - self.not_before < DAY_SECONDS + DAY_SECONDS / 2;
        let margin = (self.not_after - self.not_before) / 3 + DAY_SECONDS;
        !is_new && self.not_after - now < margin && self.not_after < ca.not_after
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
