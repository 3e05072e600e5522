//! Defines the errors in communicating with the API server, with kubectl's messages and with hints,
//! and decides which are transient. `forbidden` has RBAC hints, and `connection_hints` TLS hints.
//!
//! Faults contain no secrets: their texts come from the server's `Status`, the operating system or
//! this module.

pub(crate) mod admission;
pub(crate) mod api_status;
pub(crate) mod config_error;
pub(crate) mod connection;
pub(crate) mod connection_hints;
pub(crate) mod forbidden;
pub(crate) mod from_kube;
pub(crate) mod plugin_error;

use std::fmt;
use std::time::Duration;

use crate::cluster::fault::admission::Rejection;
use crate::cluster::fault::config_error::BadConfig;
use crate::cluster::fault::forbidden::Denied;
use crate::cluster::fault::plugin_error::BadCredentials;
use crate::ensemble::notation::Consent::ForceConflicts;
use crate::ensemble::observed::trouble::admission::is_refused_user;
use crate::ensemble::suggestion::command;
use crate::text::Text;
use crate::text::text;

/// A failed API request.
///
/// `Display` matches kubectl's `StandardErrorMessage`, without any `error: ` prefix.
#[derive(Debug, thiserror::Error)]
pub enum Fault {
    /// The flags or the kubeconfig cannot be used.
    #[error(transparent)]
    Config(#[from] BadConfig),
    /// The user's credentials could not be obtained.
    #[error("Unable to connect to the server: getting credentials: {0}")]
    Credentials(#[from] BadCredentials),
    /// Nothing listens at the server's address.
    #[error(
        "The connection to the server {server} was refused - did you specify the right host or port?"
    )]
    Refused {
        /// The API server's host and port.
        server: String,
    },
    /// The DNS lookup failed.
    #[error("Unable to connect to the server: dial tcp: lookup {host}: {detail}")]
    Dns {
        /// The host name.
        host: String,
        /// The resolver's message.
        detail: String,
    },
    /// The TLS handshake failed.
    #[error("Unable to connect to the server: tls: {0}")]
    Tls(String),
    /// The connection through the proxy failed.
    #[error("Unable to connect to the server: proxyconnect: {0}")]
    Proxy(String),
    /// The connection failed in another way.
    #[error("Unable to connect to the server: {0}")]
    Unconnected(String),
    /// The peer closed or reset the connection before responding.
    #[error("Unable to connect to the server: {0}")]
    Cut(String),
    /// The request timed out.
    #[error("Unable to connect to the server: no answer from {server} within {after:?}")]
    TimedOut {
        /// The API server's host and port.
        server: String,
        /// The timeout.
        after: Duration,
    },
    /// An operation did not finish by its deadline.
    #[error("{what} did not end within {after:?}")]
    Deadline {
        /// The operation.
        what: String,
        /// The timeout.
        after: Duration,
    },
    /// Authentication failed (401).
    #[error("You must be logged in to the server (Unauthorized)")]
    Unauthorized,
    /// The request is forbidden (403).
    #[error("Error from server (Forbidden): {0}")]
    Forbidden(Box<Denied>),
    /// There is no such object, or no such kind (404).
    #[error("Error from server (NotFound): {message}")]
    NotFound {
        /// The server's message.
        message: String,
        /// The missing object's name, or empty if the kind is missing.
        name: String,
    },
    /// An object of that name exists (409).
    #[error("Error from server (AlreadyExists): {0}")]
    AlreadyExists(String),
    /// Another manager owns a field, or the object was modified concurrently (409).
    #[error("Error from server (Conflict): {message}")]
    Conflict {
        /// The server's message.
        message: String,
        /// Which manager owns which field, for a conflict of server-side apply.
        owners: Vec<Owner>,
    },
    /// The requested version has expired (410).
    #[error("Error from server (Expired): {0}")]
    Gone(String),
    /// The server is overloaded, or a disruption budget blocks an eviction (429).
    #[error("Error from server (TooManyRequests): {message}")]
    TooManyRequests {
        /// The server's message.
        message: String,
        /// Whether a `PodDisruptionBudget` is the cause.
        budget: bool,
    },
    /// The object is not valid (422) or the request is not (400).
    #[error("{0}")]
    Invalid(String),
    /// Any other error response.
    #[error("Error from server{}: {message}", in_parentheses(.reason))]
    Server {
        /// The HTTP status.
        code: u16,
        /// The machine-readable reason, such as `InternalError`. May be empty.
        reason: String,
        /// The server's message.
        message: String,
    },
    /// The WebSocket upgrade failed.
    #[error("unable to upgrade the connection: {0}")]
    Upgrade(String),
    /// A stream ended prematurely.
    #[error("the connection was closed before {0}")]
    Closed(String),
    /// The response is malformed or unexpected.
    #[error("unexpected answer from the server: {0}")]
    Answer(String),
}

impl Fault {
    /// Whether the object (or its kind) does not exist.
    pub(crate) fn is_not_found(&self) -> bool {
        matches!(self, Self::NotFound { .. })
    }

    /// Whether a permission is missing or admission control rejected the request.
    pub(crate) fn is_forbidden(&self) -> bool {
        matches!(self, Self::Forbidden(_))
    }

    /// Whether the namespace is being deleted, so that nothing can be created in it.
    pub(crate) fn is_namespace_terminating(&self) -> bool {
        matches!(self, Self::Forbidden(denied) if denied.terminating_hint().is_some())
    }

    /// Whether a `ResourceQuota` or a webhook's quota rejected the request. Admission plugins give no
    /// machine-readable reason, only a message, and a webhook chooses its own status.
    pub(crate) fn is_quota_exceeded(&self) -> bool {
        let message = self.server_message().unwrap_or_default();
        self.is_rejection() && message.contains("exceeded quota")
    }

    /// Returns the API server's own words, if it responded with an error.
    pub(crate) fn server_message(&self) -> Option<&str> {
        match self {
            Self::Forbidden(denied) => Some(&denied.message),
            Self::NotFound { message, .. }
            | Self::AlreadyExists(message)
            | Self::Conflict { message, .. }
            | Self::Gone(message)
            | Self::TooManyRequests { message, .. }
            | Self::Invalid(message)
            | Self::Server { message, .. }
            | Self::Upgrade(message) => Some(message),
            _ => None,
        }
    }

    /// Returns the rule that rejected the object, if it is a known one.
    pub(crate) fn rejection(&self) -> Option<Rejection> {
        Rejection::of(self.server_message()?)
    }

    /// Describes the failure without the name of a rejected object.
    pub(crate) fn reason(&self) -> String {
        let parts = self
            .server_message()
            .and_then(|it| it.split_once(" is forbidden: "));
        parts.map_or_else(|| self.to_string(), |(_, reason)| reason.to_owned())
    }

    /// Whether validation or admission refused the object, as opposed to RBAC.
    pub(crate) fn is_rejection(&self) -> bool {
        match self {
            Self::Forbidden(denied) => !denied.right.is_named(),
            Self::Invalid(_) => true,
            other => other.rejection() == Some(Rejection::Policy),
        }
    }

    /// Whether the usage already exceeds a quota without this request, because the quota was lowered.
    /// Pods that stop may then be unable to start again.
    pub(crate) fn is_over_quota(&self) -> bool {
        matches!(self, Self::Forbidden(denied) if forbidden::usage_exceeds_limit(&denied.message))
    }

    /// Whether an OpenShift security context constraint rejects the user id of a pod.
    pub(crate) fn is_user_rejected(&self) -> bool {
        self.server_message().is_some_and(is_refused_user)
    }

    /// Whether a claim cannot grow because its StorageClass lacks `allowVolumeExpansion`.
    pub(crate) fn is_resize_unsupported(&self) -> bool {
        matches!(self, Self::Forbidden(denied) if denied.message.contains("must support resize"))
    }

    pub(crate) fn is_conflict(&self) -> bool {
        matches!(self, Self::Conflict { .. })
    }

    /// Whether the object was modified or replaced since it was observed.
    pub(crate) fn is_stale(&self) -> bool {
        matches!(self, Self::Conflict { owners, .. } if owners.is_empty())
    }

    /// Adds the object's name to an apply conflict, whose message names only the field.
    #[must_use]
    pub fn about(self, object: &str) -> Self {
        match self {
            Self::Conflict { message, owners } if !owners.is_empty() => Self::Conflict {
                message: format!("{object}: {message}"),
                owners,
            },
            other => other,
        }
    }

    pub(crate) fn is_already_exists(&self) -> bool {
        matches!(self, Self::AlreadyExists(_))
    }

    /// Whether the other side closed or reset the connection: another connection may work at once.
    pub(crate) fn is_disconnect(&self) -> bool {
        matches!(self, Self::Cut(_))
    }

    /// Whether the outcome is unknown: the request may have been carried out.
    pub(crate) fn is_uncertain(&self) -> bool {
        match self {
            Self::TimedOut { .. }
            | Self::Deadline { .. }
            | Self::Cut(_)
            | Self::Unconnected(_)
            | Self::Closed(_)
            | Self::Answer(_) => true,
            Self::Server { code, .. } => 500 <= *code,
            _ => false,
        }
    }

    /// Whether the API server may be only temporarily unavailable or overloaded.
    pub(crate) fn is_transient(&self) -> bool {
        self.is_uncertain() || matches!(self, Self::Refused { .. } | Self::TooManyRequests { .. })
    }

    /// Returns hints for fixing the error, if any.
    pub fn hints(&self) -> Vec<Text> {
        if let Some(hint) = self.server_message().and_then(admission::exemption) {
            return vec![hint.into()];
        }
        match self {
            Self::Config(bad) => bad.hints(),
            Self::Credentials(bad) => bad.hints().into_iter().map(Text::from).collect(),
            Self::Forbidden(denied) => denied.hints(),
            Self::Conflict { owners, .. } if !owners.is_empty() => {
                vec![text!(
                    "take the fields over with {}, or leave them to their manager",
                    ForceConflicts
                )]
            }
            Self::NotFound { message, .. } if message.starts_with("namespaces \"") => {
                let name = message.split('"').nth(1).unwrap_or_default();
                vec![
                    command!("kubectl create namespace {}", name)
                        .purpose("create it first")
                        .in_cluster(),
                ]
            }
            other => other.hint().into_iter().collect(),
        }
    }

    fn hint(&self) -> Option<Text> {
        Some(match self {
            Self::Refused { .. } | Self::TimedOut { .. } => {
                command!("kubectl config view --minify")
                    .purpose("see which server this is")
                    .in_cluster()
            }
            Self::Dns { .. } => command!("kubectl config view --minify")
                .purpose("check the server's name")
                .in_cluster(),
            Self::Tls(detail) => {
                return connection_hints::tls(detail).map(Text::from);
            }
            Self::Unconnected(detail) | Self::Cut(detail) => {
                return connection_hints::connection(detail);
            }
            Self::Proxy(_) => {
                "check HTTPS_PROXY and NO_PROXY, or proxy-url in the kubeconfig".into()
            }
            Self::Unauthorized => command!("kubectl auth whoami")
                .purpose("the credentials are wrong or expired")
                .in_cluster(),
            Self::Conflict { .. } => {
                "the object changed in the meantime: run the command again".into()
            }
            Self::TooManyRequests { budget: true, .. } => {
                command!("kubectl get poddisruptionbudget")
                    .purpose("a PodDisruptionBudget forbids it now")
                    .in_cluster()
            }
            Self::TooManyRequests { .. } => {
                "the API server is overloaded: run the command again later".into()
            }
            Self::Upgrade(_) => {
                "exec and port-forward need WebSocket: a proxy or load balancer in front of the \
                 API server may not support it"
                    .into()
            }
            _ => return None,
        })
    }
}

/// The owner of a field that server-side apply needed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Owner {
    /// The field manager as in `managedFields`.
    pub(crate) manager: String,
    /// Such as `.spec.replicas`.
    pub(crate) field: String,
}

impl fmt::Display for Owner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} is managed by {}", self.field, self.manager)
    }
}

fn in_parentheses(reason: &str) -> String {
    match reason {
        "" => String::new(),
        reason => format!(" ({reason})"),
    }
}
