//! Credential plugin errors, with client-go's messages.

use std::time::Duration;

/// A credential plugin returned no usable credentials. Never contains the secrets in its output.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadCredentials {
    /// The executable does not exist.
    #[error("exec: executable {command} not found")]
    NotFound {
        /// The command in the kubeconfig.
        command: String,
        /// The kubeconfig's `installHint`.
        install_hint: Option<String>,
    },
    /// The plugin failed.
    #[error("exec: executable {command} failed with {status}{said}")]
    Failed {
        /// The command in the kubeconfig.
        command: String,
        /// A description of the exit status.
        status: String,
        /// The plugin's standard error, prefixed with a colon, or empty.
        said: String,
    },
    /// The plugin timed out and was killed.
    #[error("exec: executable {command} did not finish within {after:?}")]
    TimedOut {
        /// The command in the kubeconfig.
        command: String,
        /// The timeout.
        after: Duration,
    },
    /// The user's kuberc forbids the plugin.
    #[error("{0}")]
    Denied(String),
    /// The plugin requires a terminal, and there is none.
    #[error("exec plugin cannot support interactive mode: standard input is not a terminal")]
    NoTerminal,
    /// The plugin's output is not a valid credential.
    #[error("{why}")]
    Invalid {
        /// The command in the kubeconfig.
        command: String,
        /// The reason.
        why: String,
    },
    /// Credentials that the kube crate cannot use.
    #[error("unable to use the credentials: {0}")]
    Unusable(String),
}

impl BadCredentials {
    /// Returns hints for fixing the error.
    pub(crate) fn hints(&self) -> Vec<String> {
        match self {
            Self::NotFound {
                install_hint: Some(hint),
                ..
            } => vec![hint.trim().to_owned()],
            Self::NoTerminal => {
                vec!["run it in a terminal, or log in first with the plugin itself".to_owned()]
            }
            Self::Invalid { command, .. } => vec![format!("see what it prints: {command}")],
            Self::Denied(_) => {
                vec!["see credentialPluginPolicy in ~/.kube/kuberc".to_owned()]
            }
            _ => Vec::new(),
        }
    }
}
