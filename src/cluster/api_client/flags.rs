//! Holds kubectl's connection flags as plain values, filled in by `cli`, and selects those that
//! suggested commands repeat.

use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use crate::text::wording::ConnectionFlags;

/// The connection flags. Each field is named after kubectl's flag.
#[derive(Clone, Default)]
pub struct Connection {
    /// `--kubeconfig`: one file, which must exist.
    pub(crate) kubeconfig: Option<PathBuf>,
    /// `--context`
    pub(crate) context: Option<String>,
    /// `--cluster`
    pub(crate) cluster: Option<String>,
    /// `--user`
    pub(crate) user: Option<String>,
    /// `-n`, `--namespace`
    pub namespace: Option<String>,
    /// `-s`, `--server`
    pub(crate) server: Option<String>,
    /// `--token`: a secret; never shown.
    pub(crate) token: Option<String>,
    /// `--as`
    pub(crate) as_user: Option<String>,
    /// `--as-group`, repeatable
    pub(crate) as_groups: Vec<String>,
    /// `--as-uid`
    pub(crate) as_uid: Option<String>,
    /// `--as-user-extra KEY=VALUE`, repeatable, as key and value
    pub(crate) as_user_extra: Vec<(String, String)>,
    /// `--certificate-authority`
    pub(crate) certificate_authority: Option<PathBuf>,
    /// `--client-certificate`
    pub(crate) client_certificate: Option<PathBuf>,
    /// `--client-key`
    pub(crate) client_key: Option<PathBuf>,
    /// `--tls-server-name`
    pub(crate) tls_server_name: Option<String>,
    /// `--insecure-skip-tls-verify`
    pub insecure_skip_tls_verify: bool,
    /// `--request-timeout`: zero disables the timeout, and `None` selects the default (see
    /// `sender`).
    pub(crate) request_timeout: Option<Duration>,
    /// `--disable-compression`
    pub(crate) disable_compression: bool,
}

impl Connection {
    /// Returns the flags that suggested commands repeat.
    pub(crate) fn suggested_flags(&self) -> ConnectionFlags {
        let path = |file: &Option<PathBuf>| Some(file.as_ref()?.display().to_string());
        let mut cluster = vec![
            ("kubeconfig", path(&self.kubeconfig)),
            ("context", self.context.clone()),
            ("cluster", self.cluster.clone()),
            ("server", self.server.as_deref().map(without_user_info)),
            ("certificate-authority", path(&self.certificate_authority)),
            ("tls-server-name", self.tls_server_name.clone()),
        ];
        let mut user = vec![
            ("user", self.user.clone()),
            ("as", self.as_user.clone()),
            ("as-uid", self.as_uid.clone()),
        ];
        for group in &self.as_groups {
            user.push(("as-group", Some(group.clone())));
        }
        for (key, value) in &self.as_user_extra {
            user.push(("as-user-extra", Some(format!("{key}={value}"))));
        }
        // Without placeholders, a pasted command would send the context's credentials to this server.
        if self.server.is_some() || self.cluster.is_some() {
            let file = |given: &Option<PathBuf>| given.as_ref().map(|_| "FILE".to_owned());
            cluster.extend([
                ("token", self.token.as_ref().map(|_| "TOKEN".to_owned())),
                ("client-certificate", file(&self.client_certificate)),
                ("client-key", file(&self.client_key)),
            ]);
        }
        for flags in [&mut cluster, &mut user] {
            flags.retain(|(_, value)| value.is_some());
        }
        if self.insecure_skip_tls_verify {
            cluster.push(("insecure-skip-tls-verify", None));
        }
        ConnectionFlags { cluster, user }
    }
}

/// Removes `USER:PASSWORD@` from a URL, which may lack its scheme.
fn without_user_info(url: &str) -> String {
    let (scheme, rest) = url.split_at(url.find("://").map_or(0, |at| at + 3));
    let address = rest.rsplit_once('@').map_or(rest, |(_, host)| host);
    format!("{scheme}{address}")
}

impl fmt::Debug for Connection {
    /// Redacts the token.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Connection")
            .field("kubeconfig", &self.kubeconfig)
            .field("context", &self.context)
            .field("cluster", &self.cluster)
            .field("user", &self.user)
            .field("namespace", &self.namespace)
            .field("server", &self.server)
            .field("token", &self.token.as_ref().map(|_| "<redacted>"))
            .field("as_user", &self.as_user)
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_token_is_never_shown() {
        let connection = Connection {
            token: Some("s3cret".to_owned()),
            context: Some("dev".to_owned()),
            ..Connection::default()
        };
        let shown = format!("{connection:?}");
        assert!(!shown.contains("s3cret"), "{shown}");
        assert!(
            shown.contains("dev") && shown.contains("redacted"),
            "{shown}"
        );
    }
}
