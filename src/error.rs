//! The error of a command: its kind, message, causes and hints, and the exit codes.
//!
//! | code | [`Exit`] | when |
//! |---|---|---|
//! | 0 | `Success` | The command succeeded, or its output pipe was closed. |
//! | 1 | `Failure` | The command failed or was refused. |
//! | 2 | `Usage` | The command line or the kubeconfig is invalid. |
//! | 3 | `Unhealthy` | The ensemble is unhealthy (`--exit-code`, `--fail-on`). |
//! | 124 | `Deadline` | `--timeout` expired. coreutils' `timeout` uses the same code. |
//! | 130 | `Interrupted` | Ctrl-C |
//! | 143 | `Terminated` | SIGTERM |
//! | any | `OfCommand` | `port-forward` ran a command, which ended with this code. |

use std::process::ExitCode;

use crate::cluster::Fault;
use crate::cluster::fault::forbidden::Denied;
use crate::poll::Ended;
use crate::rights::verb_spec::VerbSpec;
use crate::text::Text;
use crate::text::ToText;
use crate::text::text;
use crate::ui::FormatError;
use crate::ui::PromptError;
use crate::ui::RenderError;
use crate::ui::SortError;
use crate::ui::Ui;
use crate::ui::UiError;

/// The exit status of the process; see the module's table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// The command succeeded.
    Success,
    /// The command failed or was refused.
    Failure,
    /// The command line is invalid.
    Usage,
    /// The ensemble was observed and is unhealthy.
    Unhealthy,
    /// The deadline passed.
    Deadline,
    /// Ctrl-C.
    Interrupted,
    /// SIGTERM.
    Terminated,
    /// The exit code of a command that the plugin ran for the user.
    OfCommand(u8),
}

impl Exit {
    /// Returns the number that the shell sees.
    pub fn code(self) -> u8 {
        match self {
            Self::Success => 0,
            Self::Failure => 1,
            Self::Usage => 2,
            Self::Unhealthy => 3,
            Self::Deadline => 124,
            Self::Interrupted => 130,
            Self::Terminated => 143,
            Self::OfCommand(code) => code,
        }
    }
}

/// The category of a failure, which determines the exit code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The operation would be unsafe, so nothing was done.
    Refused,
    /// The command line is invalid.
    Usage,
    /// The named object does not exist.
    NotFound,
    /// The ensemble was observed and is unhealthy.
    Unhealthy,
    /// The deadline passed.
    Deadline,
    /// Ctrl-C.
    Interrupted,
    /// SIGTERM.
    Terminated,
    /// The API server or a ZooKeeper server returned an error or did not respond.
    Cluster,
    /// The reader closed stdout (`… | head`). This is not a failure, and nothing is printed.
    BrokenPipe,
    /// A fault in this program or on the local machine.
    Internal,
}

/// A command's failure, with hints.
#[derive(Debug)]
pub struct Error {
    /// The category of the failure.
    pub kind: Kind,
    /// One line: lower case, no full stop; or one of kubectl's own forms (`Error from server (NotFound): …`).
    pub(crate) message: Text,
    /// The underlying cause.
    pub(crate) source: Option<Box<dyn std::error::Error + Send + Sync>>,
    /// Suggested next steps, one line each.
    pub(crate) hints: Vec<Text>,
    /// The denial, if a missing permission caused the failure.
    pub(crate) lacks: Option<Box<Denied>>,
}

/// A cause that records who may not read an ensemble's Secret. It adds nothing to the message.
#[derive(Debug, thiserror::Error)]
#[error("")]
pub(crate) struct SecretDenied {
    pub(crate) user: Option<String>,
    source: Option<Box<dyn std::error::Error + Send + Sync>>,
}

impl Error {
    /// An error without a cause and without hints.
    pub fn new(kind: Kind, message: impl Into<Text>) -> Self {
        Self {
            kind,
            message: message.into(),
            source: None,
            hints: Vec::new(),
            lacks: None,
        }
    }

    /// The user answered a question with no. `done` completes "nothing was DONE".
    pub(crate) fn declined(done: &str) -> Self {
        Self::new(Kind::Refused, format!("nothing was {done}"))
    }

    /// Adds a hint.
    #[must_use]
    pub fn hint(mut self, text: impl Into<Text>) -> Self {
        self.hints.push(text.into());
        self
    }

    #[must_use]
    pub(crate) fn caused_by(
        mut self,
        error: impl Into<Box<dyn std::error::Error + Send + Sync>>,
    ) -> Self {
        self.source = Some(error.into());
        self
    }

    /// Records the missing permission.
    #[must_use]
    pub fn lacking(mut self, denied: &Denied) -> Self {
        self.lacks = denied.right.is_named().then(|| Box::new(denied.clone()));
        self
    }

    /// If a permission was missing, adds a hint on granting all permissions that the verb needs.
    #[must_use]
    pub(crate) fn with_role_for(self, verb: &VerbSpec) -> Self {
        self.with_role(verb.name, verb.changes())
    }

    /// Like `with_role_for`, for a workflow that needs the Role of the named verb.
    pub(crate) fn with_role(self, verb: &str, is_resumable: bool) -> Self {
        let Some(role) = self.lacks.as_ref().and_then(|denied| denied.role(verb)) else {
            return self;
        };
        let error = self.hint(text!(
            "an administrator can grant all rights that {verb} needs: {}",
            role
        ));
        if is_resumable {
            error.hint("then run the same command again")
        } else {
            error
        }
    }

    /// If a permission was missing, names the Role that adds it to the Role of the current verb.
    #[must_use]
    pub(crate) fn with_other_role(mut self, verb: &str) -> Self {
        let Some(denied) = self.lacks.take() else {
            return self;
        };
        let Some(role) = denied.role(verb) else {
            return self;
        };
        let (user, source) = (denied.user, self.source.take());
        self.caused_by(SecretDenied { user, source }).hint(text!(
            "an ensemble with TLS or logins needs access to its Secrets, which an administrator \
             can grant: {}",
            role
        ))
    }

    pub(crate) fn cause(&self) -> Option<&(dyn std::error::Error + 'static)> {
        Some(self.source.as_deref()?)
    }

    /// Returns the first cause of this type.
    pub(crate) fn find_cause<T: std::error::Error + 'static>(&self) -> Option<&T> {
        std::iter::successors(self.cause(), |it| it.source()).find_map(|it| it.downcast_ref())
    }

    pub(crate) fn print(&self, ui: &Ui) {
        ui.error(&self.message, self.cause(), &self.hints);
    }

    /// Returns the exit status for this error.
    pub fn exit(&self) -> Exit {
        self.kind.into()
    }
}

impl ToText for Error {
    fn to_text(&self) -> Text {
        self.message.clone()
    }
}

/// An error that has caused another. Its hints are dropped, and its message must not have a
/// command, which would name no cluster.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
struct Cause {
    message: String,
    source: Option<Box<dyn std::error::Error + Send + Sync>>,
}

impl From<Error> for Box<dyn std::error::Error + Send + Sync> {
    fn from(error: Error) -> Self {
        let (message, source) = (error.message.unscoped(), error.source);
        Box::new(Cause { message, source })
    }
}

impl From<Kind> for Exit {
    fn from(kind: Kind) -> Self {
        match kind {
            Kind::BrokenPipe => Self::Success,
            Kind::Refused | Kind::NotFound | Kind::Cluster | Kind::Internal => Self::Failure,
            Kind::Usage => Self::Usage,
            Kind::Unhealthy => Self::Unhealthy,
            Kind::Deadline => Self::Deadline,
            Kind::Interrupted => Self::Interrupted,
            Kind::Terminated => Self::Terminated,
        }
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        Self::from(exit.code())
    }
}

impl From<UiError> for Error {
    fn from(error: UiError) -> Self {
        match error {
            UiError::BrokenPipe => Self::new(Kind::BrokenPipe, error.to_string()),
            UiError::Write(_) => Self::new(Kind::Internal, error.to_string()).caused_by(error),
        }
    }
}

impl From<PromptError> for Error {
    fn from(error: PromptError) -> Self {
        match error {
            PromptError::NotATerminal => Self::new(Kind::Refused, error.to_string()),
            PromptError::Read(_) => Self::new(Kind::Internal, error.to_string()).caused_by(error),
        }
    }
}

impl From<Fault> for Error {
    fn from(fault: Fault) -> Self {
        let kind = match &fault {
            Fault::NotFound { .. } => Kind::NotFound,
            Fault::Config(_) => Kind::Usage,
            _ => Kind::Cluster,
        };
        let error = Self {
            hints: fault.hints(),
            ..Self::new(kind, fault.to_string())
        };
        match &fault {
            Fault::Forbidden(denied) => error.lacking(denied),
            Fault::Conflict { .. } | Fault::AlreadyExists(_) => error.caused_by(fault),
            _ => error,
        }
    }
}

impl From<Ended> for Error {
    fn from(ended: Ended) -> Self {
        let kind = match ended {
            Ended::Deadline(_) => Kind::Deadline,
            Ended::Interrupted => Kind::Interrupted,
            Ended::Terminated => Kind::Terminated,
        };
        Self::new(kind, ended.to_string())
    }
}

impl From<FormatError> for Error {
    fn from(error: FormatError) -> Self {
        let told = Self::new(Kind::Usage, error.to_string());
        match error.meant() {
            Some(near) => told.hint(format!("did you mean -o {near}?")),
            None => told,
        }
    }
}

impl From<SortError> for Error {
    fn from(error: SortError) -> Self {
        match error {
            SortError::NoField(_) => Self::new(Kind::Usage, error.to_string()),
            SortError::Render(error) => error.into(),
        }
    }
}

impl From<RenderError> for Error {
    fn from(error: RenderError) -> Self {
        Self::new(Kind::Internal, error.to_string()).caused_by(error)
    }
}

/// A cause to which `apply` reacts. It adds no text to the message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("")]
pub(crate) enum Setback {
    /// Another run holds the lease for the same change.
    OtherRun,
    /// A Secret or a claim that a controller may yet create does not exist.
    MissingDependency,
    /// A server does not start, and waiting will not help.
    StuckServer,
    /// A restarted server does not admit clients.
    RefusedClients,
    /// The server for whose failure an update is being reverted serves after all.
    RecoveredServer,
}
#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_has_its_code() {
        for (kind, code) in [
            (Kind::BrokenPipe, 0),
            (Kind::Refused, 1),
            (Kind::NotFound, 1),
            (Kind::Cluster, 1),
            (Kind::Internal, 1),
            (Kind::Usage, 2),
            (Kind::Unhealthy, 3),
            (Kind::Deadline, 124),
            (Kind::Interrupted, 130),
            (Kind::Terminated, 143),
        ] {
            let exit = Error::new(kind, "no").exit();
            assert_eq!(exit.code(), code, "{kind:?}");
            assert_eq!(ExitCode::from(exit), ExitCode::from(code), "{kind:?}");
        }
    }

    #[test]
    fn the_message_is_one_line_and_the_cause_is_kept() {
        let error = Error::new(Kind::Cluster, "listing pods failed")
            .caused_by(std::io::Error::other("reset"))
            .hint("kubectl get pods");
        assert_eq!(error.message, "listing pods failed");
        assert_eq!(error.hints, ["kubectl get pods"]);
        let cause = error.cause().unwrap();
        assert_eq!(cause.to_string(), "reset");
    }
}
