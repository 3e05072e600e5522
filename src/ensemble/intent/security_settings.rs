//! The TLS and authentication settings of the desired state, and the `zoo.cfg` keys that they set.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::security::CLIENT;
use crate::ensemble::security::CLIENT_PORT;
use crate::ensemble::security::NamedPort;
use crate::ensemble::security::TLS_CLIENT;
use crate::ensemble::security::TLS_CLIENT_PORT;

/// The directory in which a server's pod mounts its Secrets.
pub(crate) const SECRETS_DIR: &str = "/kubectl-zk";

/// The SASL user of the plugin itself. It has no privileges.
pub(crate) const PLUGIN_USER: &str = "kubectl-zk";

/// The JVM flag with which an ensemble's owner supplies a JAAS file of their own.
pub(crate) const JAAS_FLAG: &str = "-Djava.security.auth.login.config";

/// The class without which ACL entries of the `sasl` scheme match nobody.
pub(crate) const SASL_PROVIDER: &str =
    "org.apache.zookeeper.server.auth.SASLAuthenticationProvider";

/// Suites of both TLS versions. By default, ZooKeeper 3.8 offers only 1.2 and 3.9 only 1.3
/// (ZOOKEEPER-5053).
const CIPHER_SUITES: &str = "TLS_AES_256_GCM_SHA384,TLS_AES_128_GCM_SHA256,\
    TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,\
    TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";

/// The TLS and authentication settings of an ensemble.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub(crate) struct SecuritySettings {
    /// The stage that the pod templates have.
    pub(crate) tls: TlsStage,
    /// The mode that an unfinished migration leads to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) tls_goal: Option<TlsStage>,
    /// The user's Secret with the certificate of the client port.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) tls_secret: Option<String>,
    /// Additional DNS names and IP addresses for the certificate of the client port.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) tls_names: BTreeSet<String>,
    /// The SASL users, with the revision of each password. Empty without SASL; otherwise it
    /// includes the plugin's own user.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) sasl_users: BTreeMap<String, u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) require_auth: Option<AuthScheme>,
}

/// A TLS mode, or one of the two stages between `off` and the other modes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum TlsStage {
    /// Every port is plaintext.
    #[default]
    Off,
    /// Every port also accepts TLS, but servers connect to each other in plaintext.
    Accepting,
    /// Servers connect to each other with TLS, but still accept plaintext.
    Connecting,
    /// The quorum ports require TLS. Clients may use plaintext or TLS.
    Both,
    /// The plaintext client port listens only on the pod's loopback address.
    Only,
}

/// A way to authenticate that an ensemble can require.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum AuthScheme {
    Sasl,
    X509,
}

impl AuthScheme {
    pub(crate) const ALL: [Self; 2] = [Self::Sasl, Self::X509];

    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Sasl => "sasl",
            Self::X509 => "x509",
        }
    }
}

impl TlsStage {
    /// Returns the number of rolling restarts between `off` and this stage.
    pub(crate) fn level(self) -> usize {
        self.min(Self::Both) as usize
    }

    pub(crate) const ALL: [Self; 5] = [
        Self::Off,
        Self::Accepting,
        Self::Connecting,
        Self::Both,
        Self::Only,
    ];

    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Off => "off",
            Self::Accepting => "accepting",
            Self::Connecting => "connecting",
            Self::Both => "both",
            Self::Only => "only",
        }
    }

    pub(crate) fn is_on(self) -> bool {
        self != Self::Off
    }

    pub(crate) fn requires_quorum_tls(self) -> bool {
        Self::Both <= self
    }

    /// The named client ports that other pods can reach. Clients use the first by default.
    pub(crate) fn client_ports(self) -> &'static [NamedPort] {
        match self {
            Self::Off => &[CLIENT],
            Self::Only => &[TLS_CLIENT],
            _ => &[CLIENT, TLS_CLIENT],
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

impl SecuritySettings {
    pub(crate) fn is_default(&self) -> bool {
        *self == Self::default()
    }

    pub(crate) fn has_sasl(&self) -> bool {
        !self.sasl_users.is_empty()
    }

    /// Whether the required SASL login is that of the owner's JAAS file. The plugin has no user in it,
    /// so a certificate of the client CA admits a client too.
    pub(crate) fn requires_own_sasl(&self) -> bool {
        self.require_auth == Some(AuthScheme::Sasl) && !self.has_sasl()
    }

    /// Whether a certificate is a required login, with which the plugin then logs in.
    pub(crate) fn admits_by_certificate(&self) -> bool {
        self.require_auth == Some(AuthScheme::X509) || self.requires_own_sasl()
    }

    /// Whether the servers need any Secret other than the identity.
    pub(crate) fn needs_secrets(&self) -> bool {
        self.tls.is_on() || self.has_sasl()
    }

    /// Returns the settings at the end of an unfinished migration.
    #[must_use]
    pub(crate) fn at_goal(&self) -> Self {
        let mut goal = self.clone();
        goal.tls = goal.tls_goal.take().unwrap_or(goal.tls);
        if !goal.tls.is_on() {
            goal.tls_secret = None;
            goal.tls_names.clear();
        }
        goal
    }

    /// Returns the `zoo.cfg` keys that the user may override.
    pub(crate) fn default_keys(&self) -> BTreeMap<String, String> {
        let mut keys: BTreeMap<String, String> = BTreeMap::new();
        if self.tls.is_on() {
            for prefix in ["ssl", "ssl.quorum"] {
                for (key, value) in [
                    ("protocol", "TLSv1.3"),
                    ("enabledProtocols", "TLSv1.3,TLSv1.2"),
                    ("ciphersuites", CIPHER_SUITES),
                ] {
                    keys.insert(format!("{prefix}.{key}"), value.to_owned());
                }
            }
            // Otherwise, closing the TLS socket of a frozen leader doubles the failover time.
            for key in ["leader.closeSocketAsync", "learner.closeSocketAsync"] {
                keys.insert(key.to_owned(), "true".to_owned());
            }
        }
        keys
    }

    /// Returns the `zoo.cfg` keys that the user may not override.
    pub(crate) fn fixed_keys(&self) -> BTreeMap<String, String> {
        let mut keys: BTreeMap<String, String> = BTreeMap::new();
        let mut set =
            |key: &str, value: &dyn ToString| keys.insert(key.to_owned(), value.to_string());
        if self.tls.is_on() {
            for (prefix, store) in [("ssl", "client"), ("ssl.quorum", "quorum")] {
                for (key, suffix) in [("keyStore", ""), ("trustStore", "-ca")] {
                    set(
                        &format!("{prefix}.{key}.location"),
                        &format!("{SECRETS_DIR}/stores/{store}{suffix}.pem"),
                    );
                    set(&format!("{prefix}.{key}.type"), &"PEM");
                }
            }
            set(
                "serverCnxnFactory",
                &"org.apache.zookeeper.server.NettyServerCnxnFactory",
            );
            set("secureClientPort", &TLS_CLIENT_PORT);
            set("ssl.clientAuth", &"want");
            set("client.certReload", &true);
            // Curator's ensemble tracker sends TLS clients to the port in the member list.
            set("client.portUnification", &(self.tls != TlsStage::Only));
            set("sslQuorum", &(TlsStage::Connecting <= self.tls));
            set("portUnification", &!self.tls.requires_quorum_tls());
            set("sslQuorumReloadCertFiles", &true);
            set("ssl.quorum.clientAuth", &"need");
            // The reverse DNS name of a pod is unpredictable. The quorum's own CA identifies members.
            set("ssl.quorum.hostnameVerification", &false);
        }
        if self.has_sasl() {
            set("authProvider.sasl", &SASL_PROVIDER);
            // From 3.9.6, servers refuse DIGEST-MD5 in FIPS mode (ZOOKEEPER-5043).
            set("fips-mode", &false);
        }
        if let Some(scheme) = self.require_auth {
            set("enforce.auth.enabled", &true);
            let schemes = if self.requires_own_sasl() {
                "sasl,x509"
            } else {
                scheme.as_str()
            };
            set("enforce.auth.schemes", &schemes);
        }
        keys
    }
}
