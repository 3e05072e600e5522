//! Which ports have TLS: the mode of the client ports, and the stage of the quorum ports.

use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::security::CLIENT;
use crate::ensemble::security::CLIENT_PORT;
use crate::ensemble::security::NamedPort;
use crate::ensemble::security::TLS_CLIENT;
use crate::ensemble::security::TLS_CLIENT_PORT;

/// The TLS mode of the client ports, which `--tls` sets.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ClientTls {
    #[default]
    Off,
    /// Clients may use plaintext or TLS.
    Both,
    /// The plaintext client port listens only on the pod's loopback address.
    Only,
}

/// The stages through which the quorum ports get TLS while the ensemble serves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum QuorumTls {
    #[default]
    Off,
    /// Servers also accept TLS, but connect to each other in plaintext.
    Accepting,
    /// Servers connect to each other with TLS, but still accept plaintext.
    Connecting,
    Required,
}

/// The TLS of all ports. The client ports never have TLS unless the quorum ports accept it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct TlsStage {
    pub(crate) clients: ClientTls,
    pub(crate) quorum: QuorumTls,
}

impl ClientTls {
    #[cfg(test)]
    pub(crate) const ALL: [Self; 3] = [Self::Off, Self::Both, Self::Only];

    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Off => "off",
            Self::Both => "both",
            Self::Only => "only",
        }
    }

    pub(crate) fn is_on(self) -> bool {
        self != Self::Off
    }

    /// The named client ports that other pods can reach. Clients use the first by default.
    pub(crate) fn client_ports(self) -> &'static [NamedPort] {
        match self {
            Self::Off => &[CLIENT],
            Self::Only => &[TLS_CLIENT],
            Self::Both => &[CLIENT, TLS_CLIENT],
        }
    }

    /// The port that new clients should use.
    pub(crate) fn preferred_client_port(self) -> u16 {
        if self.is_on() {
            TLS_CLIENT_PORT
        } else {
            CLIENT_PORT
        }
    }

    /// The part of a server's line in the member list that follows the semicolon.
    pub(crate) fn client_address(self) -> String {
        match self {
            Self::Only => format!("127.0.0.1:{CLIENT_PORT}"),
            _ => CLIENT_PORT.to_string(),
        }
    }
}

impl QuorumTls {
    pub(crate) const ALL: [Self; 4] =
        [Self::Off, Self::Accepting, Self::Connecting, Self::Required];

    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Off => "off",
            Self::Accepting => "accepting",
            Self::Connecting => "connecting",
            Self::Required => "required",
        }
    }

    pub(crate) fn is_on(self) -> bool {
        self != Self::Off
    }
}

impl TlsStage {
    /// Returns the ports that have a certificate.
    pub(crate) fn domains(self) -> &'static [TrustDomain] {
        match (self.clients.is_on(), self.quorum.is_on()) {
            (true, _) => &TrustDomain::ALL,
            (false, true) => &[TrustDomain::Quorum],
            (false, false) => &[],
        }
    }

    pub(crate) fn is_on(self) -> bool {
        !self.domains().is_empty()
    }

    /// Returns the word for this stage in an intent, in a pod's environment and in `tls status`. It
    /// is accompanied by the quorum's stage, unless it implies that.
    pub(crate) fn words(self) -> (&'static str, Option<QuorumTls>) {
        let word = match (self.clients, self.quorum) {
            (ClientTls::Both, QuorumTls::Accepting | QuorumTls::Connecting) => self.quorum.as_str(),
            _ => self.clients.as_str(),
        };
        let is_implied = Self::from_words(word, None) == Some(self);
        (word, (!is_implied).then_some(self.quorum))
    }

    /// The inverse of [`Self::words`].
    pub(crate) fn from_words(word: &str, quorum: Option<QuorumTls>) -> Option<Self> {
        let (clients, implied) = match word {
            "off" => (ClientTls::Off, QuorumTls::Off),
            "accepting" => (ClientTls::Both, QuorumTls::Accepting),
            "connecting" => (ClientTls::Both, QuorumTls::Connecting),
            "both" => (ClientTls::Both, QuorumTls::Required),
            "only" => (ClientTls::Only, QuorumTls::Required),
            _ => return None,
        };
        let quorum = quorum.unwrap_or(implied);
        Some(Self { clients, quorum })
    }
}
