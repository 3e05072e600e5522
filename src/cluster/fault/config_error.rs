//! The errors of a kubeconfig, such as an unknown context, with the messages of kubectl and
//! client-go.

use crate::ensemble::suggestion::command;
use crate::text::Text;
use crate::text::text;

use std::path::PathBuf;

/// The rule for namespace names, for error messages.
pub(crate) const NOT_A_NAMESPACE: &str =
    "at most 63 lower-case letters, digits and '-', no '-' first or last";

/// The connection configuration is unusable.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadConfig {
    /// The file named by `--kubeconfig` does not exist.
    #[error("stat {}: no such file or directory", .0.display())]
    NoFile(PathBuf),
    /// A file is unreadable or is not a kubeconfig.
    #[error("error loading config file \"{}\": {why}", .path.display())]
    Unreadable {
        /// The file.
        path: PathBuf,
        /// The reason.
        why: String,
    },
    /// A name that the kubeconfig does not have.
    #[error("{}", unknown(kind, name))]
    Unknown {
        /// `context`, `cluster` or `user`.
        kind: &'static str,
        /// The requested name.
        name: String,
        /// The names that exist.
        known: Vec<String>,
    },
    /// No API server is configured.
    #[error("no API server is configured: {0}")]
    NoServer(&'static str),
    /// The namespace name is invalid.
    #[error("invalid namespace {0:?}: {NOT_A_NAMESPACE}")]
    InvalidNamespace(String),
    /// The server address is not a valid URL.
    #[error("host must be a URL or a host:port pair: {0:?}")]
    InvalidServer(String),
    /// The kubeconfig's `proxy-url` is invalid or has an unsupported scheme.
    #[error("invalid 'proxy-url' {url:?} for cluster {cluster:?}: {why}")]
    ProxyUrl {
        /// The URL without credentials.
        url: String,
        /// The cluster's name.
        cluster: String,
        /// The reason.
        why: String,
    },
    /// A proxy variable is invalid or has an unsupported scheme.
    #[error("invalid proxy address {0:?}: want http://, https:// or socks5://")]
    InvalidProxy(String),
    /// A certificate authority is set while verification is disabled.
    #[error("specifying a root certificates file with the insecure flag is not allowed")]
    InsecureWithAuthority,
    /// A validation error, with client-go's message.
    #[error("{0}")]
    Refused(String),
    /// A certificate, key or token that cannot be used.
    #[error("unable to read {what} {}: {why}", .path.display())]
    Material {
        /// Such as `certificate-authority`.
        what: &'static str,
        /// The file, or `data` for a value embedded in the kubeconfig.
        path: PathBuf,
        /// The reason.
        why: String,
    },
    /// Any other configuration that kube rejects.
    #[error("invalid configuration: {0}")]
    Unusable(String),
}

/// Phrases that occur only in errors about auth providers.
const PROVIDERS: [&str; 3] = ["auth plugin has", "Auth Provider", "auth-provider"];

fn unknown(kind: &str, name: &str) -> String {
    match kind {
        "context" => {
            format!("Error in configuration: context was not found for specified context: {name}")
        }
        "cluster" => format!("no server found for cluster {name:?}"),
        _ => format!("auth info {name:?} does not exist"),
    }
}

impl BadConfig {
    /// Returns hints for fixing the error.
    pub(crate) fn hints(&self) -> Vec<Text> {
        match self {
            Self::Unknown { kind, known, .. } if !known.is_empty() => {
                vec![text!(
                    "the kubeconfig has these {kind}s: {}",
                    known.join(", ")
                )]
            }
            Self::Unknown { .. } | Self::NoServer(_) => {
                vec![
                    command!("kubectl config view")
                        .purpose("choose with --kubeconfig or --context; to see what is configured")
                        .in_kubeconfig(),
                ]
            }
            Self::Refused(why) if PROVIDERS.iter().any(|word| why.contains(word)) => {
                let hint = command!("kubectl config view --minify").purpose(
                    "log in with a token, a certificate or an exec plugin; to see what the user \
                     has",
                );
                vec![hint.in_cluster()]
            }
            Self::Refused(why) if why.contains("without impersonating") => {
                vec!["also name the user to impersonate: --as".into()]
            }
            _ => Vec::new(),
        }
    }
}
