//! Why there is no usable configuration, in kubectl's and client-go's words.

use std::path::PathBuf;

/// Why a text names no namespace.
pub(crate) const NOT_A_NAMESPACE: &str =
    "at most 63 lower-case letters, digits and '-', no '-' first or last";

/// Why there is no usable configuration.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadConfig {
    /// `--kubeconfig` names no file.
    #[error("stat {}: no such file or directory", .0.display())]
    NoFile(PathBuf),
    /// A file that cannot be read, or is no kubeconfig.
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
        /// What was asked for.
        name: String,
        /// What there is.
        known: Vec<String>,
    },
    /// Nothing says where the API server is.
    #[error("no API server is configured: {0}")]
    NoServer(&'static str),
    /// The context's namespace cannot be one's name.
    #[error("invalid namespace {0:?}: {NOT_A_NAMESPACE}")]
    InvalidNamespace(String),
    /// The server's address is no URL.
    #[error("host must be a URL or a host:port pair: {0:?}")]
    InvalidServer(String),
    /// The kubeconfig's proxy is no URL, or of an unknown kind.
    #[error("invalid 'proxy-url' {url:?} for cluster {cluster:?}: {why}")]
    ProxyUrl {
        /// The address, less its password.
        url: String,
        /// The cluster's name.
        cluster: String,
        /// The reason.
        why: String,
    },
    /// The environment's proxy is no URL, or of an unknown kind.
    #[error("invalid proxy address {0:?}: want http://, https:// or socks5://")]
    InvalidProxy(String),
    /// Both a certificate authority and no verification.
    #[error("specifying a root certificates file with the insecure flag is not allowed")]
    InsecureWithAuthority,
    /// What client-go would refuse as well, in its words.
    #[error("{0}")]
    Refused(String),
    /// A certificate, key or token that cannot be used.
    #[error("unable to read {what} {}: {why}", .path.display())]
    Material {
        /// Such as `certificate-authority`.
        what: &'static str,
        /// The file; `data` for what is written in the kubeconfig itself.
        path: PathBuf,
        /// The reason.
        why: String,
    },
    /// Anything else that the kube crate objects to.
    #[error("invalid configuration: {0}")]
    Unusable(String),
}

/// What is said of auth providers alone.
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
    /// What to type next.
    pub fn hints(&self) -> Vec<String> {
        match self {
            Self::Unknown { kind, known, .. } if !known.is_empty() => {
                vec![format!(
                    "the kubeconfig has these {kind}s: {}",
                    known.join(", ")
                )]
            }
            Self::Unknown { .. } | Self::NoServer(_) => {
                vec!["choose with --kubeconfig or --context; to see what is configured: kubectl config view".to_owned()]
            }
            Self::Refused(why) if PROVIDERS.iter().any(|word| why.contains(word)) => {
                let hint = "log in with a token, a certificate or an exec plugin; to see what the user has: kubectl config view --minify";
                vec![hint.to_owned()]
            }
            Self::Refused(why) if why.contains("without impersonating") => {
                vec!["also name the user to impersonate: --as".to_owned()]
            }
            _ => Vec::new(),
        }
    }
}
