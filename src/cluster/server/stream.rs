//! Defines byte streams to servers, and classifies and words the reasons why a pod is unreachable.

use std::fmt;
use std::io;

use tokio::io::AsyncRead;
use tokio::io::AsyncWrite;

use crate::cluster::fault::Fault;
use crate::cluster::fault::forbidden::Denied;

/// A bidirectional byte stream.
pub trait Stream: AsyncRead + AsyncWrite + Unpin + Send {}

impl<T: AsyncRead + AsyncWrite + Unpin + Send> Stream for T {}

/// The reason why a pod's port is unreachable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unreachable {
    /// The pod does not exist or is not running.
    NoPod,
    /// A permission is missing, or an admission rule denied the request.
    Forbidden(Denied),
    /// The pod is running, but nothing listens on the port.
    Refused,
    /// There was no response within the timeout.
    TimedOut,
    /// The pod's node is unreachable. Holds the API server's message.
    Node(String),
    /// The stream closed early. Holds the reason, if known.
    Closed(String),
}

impl fmt::Display for Unreachable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoPod => f.write_str("no running pod"),
            Self::Forbidden(denied) => {
                if denied.right.is_named() {
                    write!(f, "forbidden; this right is missing: {}", denied.right)
                } else {
                    write!(f, "forbidden: {denied}")
                }
            }
            Self::Refused => f.write_str("connection refused"),
            Self::TimedOut => f.write_str("no answer in time"),
            Self::Node(text) => write!(f, "node unreachable: {text}"),
            Self::Closed(text) if text.is_empty() => f.write_str("connection closed"),
            Self::Closed(text) => write!(f, "connection closed: {text}"),
        }
    }
}

impl std::error::Error for Unreachable {}

impl From<Fault> for Unreachable {
    fn from(fault: Fault) -> Self {
        match fault {
            Fault::NotFound { .. } => Self::NoPod,
            Fault::Forbidden(denied) => Self::Forbidden(*denied),
            Fault::TimedOut { .. } | Fault::Deadline { .. } => Self::TimedOut,
            Fault::Server { code, message, .. } => classify_server_error(code, message),
            other => Self::Closed(other.to_string()),
        }
    }
}

impl From<io::Error> for Unreachable {
    fn from(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::ConnectionRefused => Self::Refused,
            io::ErrorKind::TimedOut => Self::TimedOut,
            io::ErrorKind::UnexpectedEof => Self::Closed(String::new()),
            _ => Self::Closed(error.to_string()),
        }
    }
}

/// Classifies an error from the kubelet or an intermediary (messages seen with Kubernetes 1.36).
fn classify_server_error(code: u16, message: String) -> Unreachable {
    let says = |words: &str| message.contains(words);
    if says("does not have a host assigned") || says("pod not found") || says("container not found")
    {
        Unreachable::NoPod
    } else if 500 <= code {
        Unreachable::Node(message)
    } else {
        Unreachable::Closed(message)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn answer(code: u16, message: &str) -> Unreachable {
        let (reason, message) = (String::new(), message.to_owned());
        Unreachable::from(Fault::Server {
            code,
            reason,
            message,
        })
    }

    #[test]
    fn an_answer_tells_what_is_unreachable() {
        let dialing = "error dialing backend: dial tcp 10.99.0.11:10250: i/o timeout";
        assert_eq!(answer(500, dialing), Unreachable::Node(dialing.to_owned()));
        assert_eq!(
            answer(400, "pod a does not have a host assigned"),
            Unreachable::NoPod
        );
        assert_eq!(answer(500, r#"pod not found ("a_n")"#), Unreachable::NoPod);
        assert_eq!(
            answer(400, "what?"),
            Unreachable::Closed("what?".to_owned())
        );
    }

    #[test]
    fn a_missing_right_is_a_rule() {
        let message = r#"pods "a" is forbidden: User "u" cannot create resource "pods/portforward" in API group "" in the namespace "n""#;
        let unreachable = Unreachable::from(Fault::Forbidden(Box::new(Denied::parse(message))));
        let expected = "forbidden; this right is missing: get and create pods/portforward";
        assert_eq!(unreachable.to_string(), expected);
    }
}
