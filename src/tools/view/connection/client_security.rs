//! The TLS and login settings of one client, independent of its configuration format.

use schemars::JsonSchema;
use secrecy::ExposeSecret;
use secrecy::SecretString;
use serde::Serialize;

use crate::ensemble::certificate::CHAIN_KEY;
use crate::ensemble::certificate::COMBINED_KEY;
use crate::ensemble::certificate::PRIVATE_KEY;
use crate::ensemble::certificate::TRUST_KEY;

/// The environment variable to which settings refer instead of containing the password.
pub(crate) const PASSWORD_VARIABLE: &str = "ZOOKEEPER_PASSWORD";

/// What a client needs besides the connection string.
#[derive(Clone, Debug, Default, JsonSchema, Serialize)]
#[schemars(deny_unknown_fields)]
pub(crate) struct ClientSecurity {
    /// The client's TLS files; null if the addresses are plaintext.
    pub(crate) tls: Option<TlsFiles>,
    /// The client's login with a password; null if it has none.
    pub(crate) login: Option<PasswordLogin>,
}

/// The files of `tls client`, as the client sees them.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct TlsFiles {
    /// The directory that contains the files.
    pub(crate) directory: String,
    /// Whether the client must present its own certificate.
    pub(crate) client_certificate: bool,
}

/// A user, and the ways in which the client logs in with its password.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct PasswordLogin {
    /// The user's name.
    pub(crate) user: String,
    /// The Secret with the keys `username` and `password`.
    pub(crate) secret: String,
    /// Whether the client uses the `digest` scheme.
    pub(crate) digest: bool,
    /// Whether the client uses SASL DIGEST-MD5.
    pub(crate) sasl: bool,
    #[serde(skip)]
    pub(crate) jaas_file: String,
    /// Set only if the user asked to print it.
    #[serde(skip)]
    pub(crate) shown_password: Option<SecretString>,
}

impl TlsFiles {
    pub(super) fn path(&self, file: &str) -> String {
        format!("{}/{file}", self.directory.trim_end_matches('/'))
    }
}

impl PasswordLogin {
    pub(super) fn password(&self) -> Option<&str> {
        self.shown_password
            .as_ref()
            .map(ExposeSecret::expose_secret)
    }
}

impl ClientSecurity {
    pub(crate) fn is_empty(&self) -> bool {
        self.tls.is_none() && self.login.is_none()
    }

    pub(crate) fn has_certificate(&self) -> bool {
        self.tls.as_ref().is_some_and(|it| it.client_certificate)
    }

    pub(crate) fn sasl_login(&self) -> Option<&PasswordLogin> {
        self.login.as_ref().filter(|it| it.sasl)
    }

    /// Pairs a format's keys for the CA, the certificate and the private key with the files in use.
    pub(super) fn pem_files(&self, keys: [&'static str; 3]) -> Vec<(&'static str, String)> {
        let Some(tls) = &self.tls else {
            return Vec::new();
        };
        let files = keys.into_iter().zip([TRUST_KEY, CHAIN_KEY, PRIVATE_KEY]);
        files
            .filter(|(_, file)| tls.client_certificate || *file == TRUST_KEY)
            .map(|(key, file)| (key, tls.path(file)))
            .collect()
    }

    /// Returns the TLS properties of ZooKeeper's Java client, without the prefix `zookeeper.`.
    pub(super) fn java_tls_properties(&self) -> Vec<(&'static str, String)> {
        let Some(tls) = &self.tls else {
            return Vec::new();
        };
        let mut properties = vec![
            ("client.secure", "true".to_owned()),
            (
                "clientCnxnSocket",
                "org.apache.zookeeper.ClientCnxnSocketNetty".to_owned(),
            ),
            ("ssl.trustStore.location", tls.path(TRUST_KEY)),
            ("ssl.trustStore.type", "PEM".to_owned()),
        ];
        if tls.client_certificate {
            properties.push(("ssl.keyStore.location", tls.path(COMBINED_KEY)));
            properties.push(("ssl.keyStore.type", "PEM".to_owned()));
        }
        properties
    }

    /// From 3.9.4, the Java client refuses DIGEST-MD5 in its default FIPS mode (ZOOKEEPER-4889).
    pub(super) fn sasl_jvm_flags(&self) -> Option<String> {
        let file = &self.sasl_login()?.jaas_file;
        Some(format!(
            "-Djava.security.auth.login.config={file} -Dzookeeper.fips-mode=false"
        ))
    }

    /// Returns the JVM flags, each followed by a space, with which the security policies of Solr 9
    /// and 10 allow access to the TLS files.
    pub(super) fn solr_policy_flags(&self) -> String {
        self.tls.as_ref().map_or_else(String::new, |tls| {
            let directory = &tls.directory;
            format!("-Dsolr.allowPaths={directory} -Dsolr.security.allow.paths={directory} ")
        })
    }

    /// Returns the JVM flags for TLS and SASL, if any are needed. They never need quoting.
    pub(super) fn jvm_flags(&self) -> Option<String> {
        let tls = self.java_tls_properties().into_iter();
        let tls = tls.map(|(key, value)| format!("-Dzookeeper.{key}={value}"));
        let flags: Vec<String> = tls.chain(self.sasl_jvm_flags()).collect();
        (!flags.is_empty()).then(|| flags.join(" "))
    }
}
