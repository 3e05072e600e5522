//! Decides which connected clients a change of the TLS or SASL settings would cut off, and words
//! the reason for each.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::net::Ipv4Addr;
use std::net::Ipv6Addr;

use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::security_settings::SecuritySettings;
use crate::ensemble::intent::tls_stage::ClientTls;

/// The sources of port-forwards, including the plugin's own. A service mesh has another loopback address.
pub(crate) const OWN_POD: [IpAddr; 2] = [
    IpAddr::V4(Ipv4Addr::LOCALHOST),
    IpAddr::V6(Ipv6Addr::LOCALHOST),
];

/// What is known about one connected session.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ClientFacts {
    pub(crate) uses_tls_port: bool,
    /// Whether it logged in with SASL, or `None` if the server's log could not be read.
    pub(crate) has_sasl_login: Option<bool>,
    /// Whether its server's log was read, and has no certificate that can be this client's.
    pub(crate) lacks_certificate: bool,
    /// Whether the CAs of its server's certificate also verify the next one, if that is known.
    pub(crate) trusts_next_issuer: Option<bool>,
}

/// The reason why a client is, or may be, cut off.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Impact {
    CutOff(&'static str),
    Unknown(&'static str),
    /// The command names the client, and needs no consent.
    Possible(&'static str),
}

pub(crate) const NEW_ISSUER: &str =
    "uses TLS, and cannot reconnect unless it trusts the issuer of the new certificate";

/// A change after which some clients can no longer connect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Restriction {
    NoPlaintext,
    NoTls,
    /// The client port presents the certificate of another Secret.
    OtherCertificate,
    NoSasl,
    Require(AuthScheme),
    /// A login of the owner's JAAS file, or a certificate.
    RequireOwnSasl,
}

impl Restriction {
    /// Returns the restrictions that `desired` has and `current` lacks.
    pub(crate) fn added(current: &SecuritySettings, desired: &SecuritySettings) -> Vec<Self> {
        let becomes = |stage: ClientTls| desired.tls == stage && current.tls != stage;
        let all = [
            becomes(ClientTls::Only).then_some(Self::NoPlaintext),
            becomes(ClientTls::Off).then_some(Self::NoTls),
            (current.tls.is_on()
                && desired.tls.is_on()
                && current.tls_secret != desired.tls_secret)
                .then_some(Self::OtherCertificate),
            (current.has_sasl() && !desired.has_sasl()).then_some(Self::NoSasl),
            desired
                .require_auth
                .map(|it| {
                    if desired.requires_own_sasl() {
                        Self::RequireOwnSasl
                    } else {
                        Self::Require(it)
                    }
                })
                .filter(|it| match it {
                    Self::RequireOwnSasl => !current.admits_by_certificate(),
                    _ => {
                        current.require_auth != desired.require_auth || current.requires_own_sasl()
                    }
                }),
        ];
        all.into_iter().flatten().collect()
    }

    pub(crate) fn depends_on_sasl(self) -> bool {
        matches!(
            self,
            Self::NoSasl | Self::Require(AuthScheme::Sasl) | Self::RequireOwnSasl
        )
    }

    pub(crate) fn impact(self, client: ClientFacts) -> Option<Impact> {
        Some(match (self, client.uses_tls_port, client.has_sasl_login) {
            (Self::NoPlaintext | Self::Require(AuthScheme::X509), false, _) => {
                Impact::CutOff("uses the plaintext port")
            }
            (Self::NoTls, true, _) => Impact::CutOff("uses the TLS port"),
            (Self::OtherCertificate, true, _) => match client.trusts_next_issuer {
                Some(true) => return None,
                Some(false) => Impact::CutOff(NEW_ISSUER),
                None => Impact::Possible(NEW_ISSUER),
            },
            (Self::Require(AuthScheme::X509), true, _) if client.lacks_certificate => {
                Impact::CutOff("has no certificate in its server's log")
            }
            (Self::Require(AuthScheme::X509), true, _) => Impact::Unknown(
                "uses TLS, but ZooKeeper does not report whether it has a certificate",
            ),
            (Self::NoSasl, _, Some(true)) => Impact::CutOff("logs in with SASL"),
            // The kubelet may have rotated the line away.
            (Self::NoSasl, _, Some(false)) => {
                Impact::Unknown("has no SASL login in what remains of its server's log")
            }
            (Self::RequireOwnSasl, true, Some(false)) if !client.lacks_certificate => {
                Impact::Unknown("has no SASL login in its server's log, and so needs a certificate")
            }
            (Self::Require(AuthScheme::Sasl) | Self::RequireOwnSasl, _, Some(false)) => {
                Impact::CutOff("has no SASL login in its server's log")
            }
            (Self::NoSasl | Self::Require(AuthScheme::Sasl) | Self::RequireOwnSasl, _, None) => {
                Impact::Unknown("may use SASL or not, which its server's log does not show")
            }
            _ => return None,
        })
    }
}

/// The longest TLS handshake that is matched to its connection, in milliseconds.
const HANDSHAKE_MILLIS: i64 = 10_000;

/// Returns the sessions that presented no certificate. A server logs each certificate without the
/// connection, so each of those `logins` is matched to one of the `sessions` that connected shortly
/// before it. Both are ordered by their Unix time in milliseconds.
pub(crate) fn without_certificate(
    sessions: &BTreeSet<(i64, u64)>,
    logins: &[i64],
) -> BTreeSet<u64> {
    let mut logins = logins.iter().copied().peekable();
    let mut unmatched = BTreeSet::new();
    for &(connected, session) in sessions {
        while logins.next_if(|time| *time < connected).is_some() {}
        if logins
            .next_if(|time| *time <= connected.saturating_add(HANDSHAKE_MILLIS))
            .is_none()
        {
            unmatched.insert(session);
        }
    }
    unmatched
}

#[cfg(test)]
mod tests;
