//! The table of server error codes, such as `NoAuth`, with their meanings, and session errors.

use std::fmt;
use std::time::Duration;

use crate::zookeeper::jute::Malformed;

macro_rules! codes {
    ($($name:ident = $number:literal, $meaning:literal;)*) => {
        /// A server error code, named and numbered as in
        /// `org.apache.zookeeper.KeeperException.Code`.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub enum Code {
            $(#[doc = $meaning] $name,)*
            /// A number that `ZooKeeper` 3.9 does not know.
            Unknown(i32),
        }

        impl Code {
            /// Every code that has a name.
            #[cfg(test)]
            pub(crate) const ALL: &[Self] = &[$(Self::$name),*];

            /// The number on the wire.
            pub(crate) fn number(self) -> i32 {
                match self {
                    $(Self::$name => $number,)*
                    Self::Unknown(number) => number,
                }
            }

            /// Returns a one-sentence description.
            pub(crate) fn meaning(self) -> &'static str {
                match self {
                    $(Self::$name => $meaning,)*
                    Self::Unknown(_) => "an error that this version of kubectl-zk does not know",
                }
            }
        }

        impl From<i32> for Code {
            fn from(number: i32) -> Self {
                match number {
                    $($number => Self::$name,)*
                    _ => Self::Unknown(number),
                }
            }
        }
    };
}

codes! {
    SystemError = -1, "the server had an internal error";
    RuntimeInconsistency = -2, "the server found its state inconsistent";
    DataInconsistency = -3, "the server found its data inconsistent";
    ConnectionLoss = -4, "the connection was lost; it is unknown whether the request was carried out";
    MarshallingError = -5, "the server could not read the request";
    Unimplemented = -6, "the server does not have this operation (a standalone server has no reconfig)";
    OperationTimeout = -7, "the operation took too long; it is unknown whether it was carried out";
    BadArguments = -8, "the request's arguments were refused";
    UnknownSession = -12, "the server does not know the session";
    NewConfigNoQuorum = -13, "no majority of the new voters is connected and in sync with the leader";
    ReconfigInProgress = -14, "another reconfiguration is under way";
    ApiError = -100, "the server failed";
    NoNode = -101, "there is no such znode";
    NoAuth = -102, "the znode's ACL does not allow it";
    BadVersion = -103, "the version is not the expected one: it was changed in the meantime";
    NoChildrenForEphemerals = -108, "an ephemeral znode cannot have children";
    NodeExists = -110, "the znode already exists";
    NotEmpty = -111, "the znode has children";
    SessionExpired = -112, "the session has expired";
    InvalidCallback = -113, "the callback is invalid";
    InvalidAcl = -114, "the ACL is invalid";
    AuthFailed = -115, "the user or password is wrong";
    SessionMoved = -118, "the session has moved to another server";
    NotReadOnly = -119, "a server without a quorum is read-only";
    EphemeralOnLocalSession = -120, "a local session cannot have ephemeral znodes";
    NoWatcher = -121, "there is no such watcher";
    RequestTimeout = -122, "the request took too long; it is unknown whether it was carried out";
    ReconfigDisabled = -123, "the servers' configuration does not have reconfigEnabled=true";
    SessionClosedRequireSaslAuth = -124, "the server requires SASL authentication";
    QuotaExceeded = -125, "the quota is exhausted";
    ThrottledOp = -127, "the server is overloaded and dropped the request";
}

/// Uses the searchable form `NoNode (-101)`.
impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unknown(number) => write!(f, "error {number}"),
            named => write!(f, "{named:?} ({})", named.number()),
        }
    }
}

/// A request in a session failed.
#[derive(Debug, thiserror::Error)]
pub enum SessionError {
    /// The server returned an error code. The session remains usable, except after `AuthFailed`.
    #[error("the server answered {0}: {meaning}", meaning = .0.meaning())]
    Server(Code),
    /// The session has expired and its ephemeral znodes are deleted. The request was not executed.
    #[error("the session has expired; open a new one")]
    SessionExpired,
    /// The session was resumed on another server. The request was not executed.
    #[error("the session has moved to another server")]
    SessionMoved,
    /// The server closed the connection instead of opening a session. It is starting, has no
    /// quorum, or is behind the client's `ConnectOptions::last_zxid_seen`.
    #[error(
        "the server closed the connection instead of opening a session: it is not serving (starting, without a quorum, or behind)"
    )]
    NotServing,
    /// The stream ended or failed. The outcome is unknown.
    #[error("the connection to the server was lost during {during}")]
    ConnectionLost {
        /// The request.
        during: &'static str,
        /// The I/O error.
        source: std::io::Error,
    },
    /// The request timed out. The outcome is unknown.
    #[error("the server did not answer {during} within {within:?}")]
    DeadlinePassed {
        /// The request.
        during: &'static str,
        /// The timeout.
        within: Duration,
    },
    /// The reply is malformed. The outcome is unknown.
    #[error("the server's answer to {during} is malformed")]
    Malformed {
        /// The request.
        during: &'static str,
        /// The defect in the reply.
        source: BadReply,
    },
    /// The request was not sent, because the reply to an earlier failed or cancelled request may
    /// still arrive.
    #[error("an earlier request on this connection was not answered; open a new session")]
    Unusable,
}

/// A defect in a reply.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadReply {
    /// A field cannot be read.
    #[error(transparent)]
    Field(#[from] Malformed),
    /// The length is negative or too large. The peer is probably not a ZooKeeper server.
    #[error("a reply of {0} bytes")]
    Length(i32),
    /// The reply to another request.
    #[error("a reply to request {got} instead of {expected}")]
    Xid {
        /// The request that was sent.
        expected: i32,
        /// The request that the reply names.
        got: i32,
    },
    /// `/zookeeper/config` does not contain a valid member list.
    #[error("the configuration cannot be read: {0}")]
    Config(String),
}

impl SessionError {
    /// Whether it is unknown if the request was carried out: only reading back can tell.
    pub fn leaves_outcome_unknown(&self) -> bool {
        match self {
            Self::ConnectionLost { .. } | Self::DeadlinePassed { .. } | Self::Malformed { .. } => {
                true
            }
            Self::Server(code) => {
                matches!(
                    code,
                    Code::ConnectionLoss | Code::OperationTimeout | Code::RequestTimeout
                )
            }
            Self::SessionExpired | Self::SessionMoved | Self::NotServing | Self::Unusable => false,
        }
    }
}

impl From<Code> for SessionError {
    fn from(code: Code) -> Self {
        match code {
            Code::SessionExpired => Self::SessionExpired,
            Code::SessionMoved => Self::SessionMoved,
            code => Self::Server(code),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_code_keeps_its_number() {
        for &code in Code::ALL {
            assert_eq!(Code::from(code.number()), code);
        }
        assert_eq!(Code::ALL.len(), 31);
        assert_eq!(Code::from(-101), Code::NoNode);
        assert_eq!(Code::from(-999), Code::Unknown(-999));
    }

    #[test]
    fn errors_say_name_number_and_meaning() {
        let error = SessionError::from(Code::BadVersion);
        assert_eq!(
            error.to_string(),
            "the server answered BadVersion (-103): the version is not the expected one: it was changed in the meantime"
        );
        assert_eq!(
            SessionError::from(Code::Unknown(-9))
                .to_string()
                .split(':')
                .next(),
            Some("the server answered error -9")
        );
    }

    #[test]
    fn only_what_was_answered_or_never_sent_is_known() {
        assert!(!SessionError::from(Code::NoAuth).leaves_outcome_unknown());
        assert!(!SessionError::from(Code::SessionMoved).leaves_outcome_unknown());
        assert!(SessionError::from(Code::RequestTimeout).leaves_outcome_unknown());
        let within = Duration::from_secs(1);
        assert!(
            SessionError::DeadlinePassed {
                during: "reconfig",
                within
            }
            .leaves_outcome_unknown()
        );
    }
}
