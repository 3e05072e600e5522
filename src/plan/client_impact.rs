//! Decides which connected clients a change of the security settings would cut off.

use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::security_settings::SecuritySettings;
use crate::ensemble::intent::security_settings::TlsStage;

/// What is known about one connected session.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ClientFacts {
    pub(crate) uses_tls_port: bool,
    /// Whether it logged in with SASL, or `None` if the server's log could not be read.
    pub(crate) has_sasl_login: Option<bool>,
}

/// The reason why a client is, or may be, cut off.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Impact {
    CutOff(&'static str),
    Unknown(&'static str),
}

/// A change after which some clients can no longer connect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Restriction {
    NoPlaintext,
    NoTls,
    NoSasl,
    Require(AuthScheme),
}

impl Restriction {
    /// Returns the restrictions that `desired` has and `current` lacks.
    pub(crate) fn added(current: &SecuritySettings, desired: &SecuritySettings) -> Vec<Self> {
        let becomes = |stage: TlsStage| desired.tls == stage && current.tls != stage;
        let all = [
            becomes(TlsStage::Only).then_some(Self::NoPlaintext),
            becomes(TlsStage::Off).then_some(Self::NoTls),
            (current.has_sasl() && !desired.has_sasl()).then_some(Self::NoSasl),
            desired
                .require_auth
                .filter(|it| current.require_auth != Some(*it))
                .map(Self::Require),
        ];
        all.into_iter().flatten().collect()
    }

    pub(crate) fn depends_on_sasl(self) -> bool {
        matches!(self, Self::NoSasl | Self::Require(AuthScheme::Sasl))
    }

    pub(crate) fn impact(self, client: ClientFacts) -> Option<Impact> {
        Some(match (self, client.uses_tls_port, client.has_sasl_login) {
            (Self::NoPlaintext | Self::Require(AuthScheme::X509), false, _) => {
                Impact::CutOff("uses the plaintext port")
            }
            (Self::NoTls, true, _) => Impact::CutOff("uses the TLS port"),
            (Self::Require(AuthScheme::X509), true, _) => Impact::Unknown(
                "uses TLS, but ZooKeeper does not report whether it has a certificate",
            ),
            (Self::NoSasl, _, Some(true)) => Impact::CutOff("logs in with SASL"),
            // The kubelet may have rotated the line away.
            (Self::NoSasl, _, Some(false)) => {
                Impact::Unknown("has no SASL login in what remains of its server's log")
            }
            (Self::Require(AuthScheme::Sasl), _, Some(false)) => {
                Impact::CutOff("has no SASL login in its server's log")
            }
            (Self::NoSasl | Self::Require(AuthScheme::Sasl), _, None) => {
                Impact::Unknown("may use SASL or not, because its server's log could not be read")
            }
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests;
