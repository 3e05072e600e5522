//! The TLS and authentication settings of the desired state, and the `zoo.cfg` keys that they set.
//! It holds the default cipher suites, the plugin's SASL user and the schemes of `--require-auth`.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::intent::tls_stage::QuorumTls;
use crate::ensemble::intent::tls_stage::TlsStage;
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

/// The TLS and authentication settings of an ensemble. `store` has their stored form.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SecuritySettings {
    /// The mode of the client ports in the pod templates.
    pub(crate) tls: ClientTls,
    /// The stage of the quorum ports in the pod templates.
    pub(crate) quorum_tls: QuorumTls,
    /// The stage that an unfinished migration leads to.
    pub(crate) tls_goal: Option<TlsStage>,
    /// The user's Secret with the certificate of the client port.
    pub(crate) tls_secret: Option<String>,
    /// Additional DNS names and IP addresses for the certificate of the client port.
    pub(crate) tls_names: BTreeSet<String>,
    /// The SASL users, with the revision of each password. Empty without SASL; otherwise it
    /// includes the plugin's own user.
    pub(crate) sasl_users: BTreeMap<String, u32>,
    pub(crate) require_auth: Option<AuthScheme>,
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

    pub(crate) fn stage(&self) -> TlsStage {
        TlsStage {
            clients: self.tls,
            quorum: self.quorum_tls,
        }
    }

    pub(crate) fn set_stage(&mut self, stage: TlsStage) {
        (self.tls, self.quorum_tls) = (stage.clients, stage.quorum);
    }

    /// Returns the stage at the end of any unfinished migration.
    pub(crate) fn final_stage(&self) -> TlsStage {
        self.tls_goal.unwrap_or(self.stage())
    }

    /// Returns the ports that have a certificate.
    pub(crate) fn domains(&self) -> &'static [TrustDomain] {
        self.stage().domains()
    }

    /// Whether the servers need any Secret other than the identity.
    pub(crate) fn needs_secrets(&self) -> bool {
        self.stage().is_on() || self.has_sasl()
    }

    /// Whether clients depend on a CA or a password of the ensemble.
    pub(crate) fn has_client_credentials(&self) -> bool {
        self.tls.is_on() || self.has_sasl()
    }

    /// Returns the settings at the end of an unfinished migration.
    #[must_use]
    pub(crate) fn at_goal(&self) -> Self {
        let mut goal = self.clone();
        goal.set_stage(self.final_stage());
        goal.tls_goal = None;
        if !goal.tls.is_on() {
            goal.tls_secret = None;
            goal.tls_names.clear();
        }
        goal
    }

    /// Returns the settings at the end of a migration to this mode.
    #[must_use]
    pub(crate) fn with_client_tls(&self, mode: ClientTls) -> Self {
        let mut goal = self.final_stage();
        goal.clients = mode;
        if mode.is_on() {
            goal.quorum = QuorumTls::Required;
        }
        let migrating = Self {
            tls_goal: Some(goal),
            ..self.clone()
        };
        migrating.at_goal()
    }

    pub(crate) fn set_sasl(&mut self, is_on: bool) {
        if is_on {
            self.sasl_users.entry(PLUGIN_USER.to_owned()).or_insert(1);
        } else {
            self.sasl_users.clear();
        }
    }

    /// Returns the `zoo.cfg` keys that the user may override.
    pub(crate) fn default_keys(&self) -> BTreeMap<String, String> {
        let mut keys: BTreeMap<String, String> = BTreeMap::new();
        for prefix in self.domains().iter().copied().map(key_prefix) {
            for (key, value) in [
                ("protocol", "TLSv1.3"),
                ("enabledProtocols", "TLSv1.3,TLSv1.2"),
                ("ciphersuites", CIPHER_SUITES),
            ] {
                keys.insert(format!("{prefix}.{key}"), value.to_owned());
            }
        }
        if self.stage().is_on() {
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
        for domain in self.domains() {
            let (prefix, store) = (key_prefix(*domain), domain.as_str());
            for (key, suffix) in [("keyStore", ""), ("trustStore", "-ca")] {
                set(
                    &format!("{prefix}.{key}.location"),
                    &format!("{SECRETS_DIR}/stores/{store}{suffix}.pem"),
                );
                set(&format!("{prefix}.{key}.type"), &"PEM");
            }
        }
        if self.tls.is_on() {
            set(
                "serverCnxnFactory",
                &"org.apache.zookeeper.server.NettyServerCnxnFactory",
            );
            set("secureClientPort", &TLS_CLIENT_PORT);
            set("ssl.clientAuth", &"want");
            set("client.certReload", &true);
            // A Curator client that has followed an earlier member list uses TLS on this port until it restarts.
            set("client.portUnification", &(self.tls != ClientTls::Only));
        }
        if self.quorum_tls.is_on() {
            set("sslQuorum", &(QuorumTls::Connecting <= self.quorum_tls));
            set("portUnification", &(self.quorum_tls < QuorumTls::Required));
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

/// Returns the prefix of the `zoo.cfg` keys for the TLS of these ports.
fn key_prefix(domain: TrustDomain) -> &'static str {
    match domain {
        TrustDomain::Quorum => "ssl.quorum",
        TrustDomain::Client => "ssl",
    }
}
