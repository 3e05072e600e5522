//! The planner of `user create`, `user passwd` and `user delete`.
//!
//! A password is stored before any ACL has it, becomes current only when all ACLs have it, and is
//! discarded only when none has. A user is listed first and unlisted last, so that an interrupted
//! command can continue.

use std::collections::BTreeSet;

use crate::ensemble::ServerId;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::observed::user_logins::AppliedPassword;
use crate::ensemble::observed::user_logins::PasswordProblem;
use crate::ensemble::observed::user_logins::PasswordRotation;
use crate::ensemble::observed::user_logins::UserSecret;

/// What exists of one user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct UserState {
    pub(crate) secret: Option<UserSecret>,
    /// Whether the identity lists the user's Secret.
    pub(crate) is_registered: bool,
    /// Whether a deletion has begun and not finished.
    pub(crate) is_deleting: bool,
    pub(crate) applied: AppliedPassword,
    /// Whether the Secret exists that `tls client` wrote for the user.
    pub(crate) has_certificate: bool,
    /// `None` without SASL.
    pub(crate) sasl: Option<SaslState>,
}

/// What the servers of an ensemble with SASL know of the user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SaslState {
    /// The revision of the password in the intent, if that lists the user.
    pub(crate) revision: Option<u32>,
    /// Whether the pods and their templates agree with the intent, and can load the password.
    pub(crate) is_rolled_out: bool,
    pub(crate) is_serving: bool,
    /// The servers that list the user, but refuse its password.
    pub(crate) refusing: BTreeSet<ServerId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum UserStep {
    #[error("add the user to the ensemble's list")]
    Register,
    #[error("store a random password")]
    StorePassword,
    #[error("give the user its znode")]
    GrantPath,
    #[error("add the password to every ACL that has the one it replaced")]
    AdmitPassword,
    #[error("note that the password is in use")]
    RecordPassword,
    #[error("store the next password beside the current one")]
    StageNext,
    #[error("give both passwords the same permissions in every ACL")]
    ExtendAcls,
    #[error("make the next password the current one")]
    Promote,
    #[error("replace the old password in every ACL")]
    ReplaceInAcls,
    #[error("discard the old password")]
    DiscardPrevious,
    #[error("update the servers' SASL users, which restarts them one at a time")]
    UpdateServers,
    #[error("restart the servers that refuse the password, one at a time")]
    RestartServers,
    #[error("log in as the user")]
    LogIn,
    #[error("record that the user is being deleted")]
    MarkDeleting,
    #[error("revoke the user's ACL entries before the servers restart")]
    RevokeEarly,
    #[error("revoke the user's entries in every ACL")]
    RevokeAcls,
    #[error("delete the Secret with the user's client certificate")]
    DeleteCertificate,
    #[error("delete the Secret with the user's password")]
    DeleteSecret,
    #[error("remove the user from the ensemble's list")]
    Unregister,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum UserRefusal {
    NoUser,
    NoSecret,
    BeingDeleted,
    Unusable(PasswordProblem),
}

impl UserStep {
    pub(crate) fn restarts_servers(self) -> bool {
        matches!(self, Self::UpdateServers | Self::RestartServers)
    }
}

impl UserState {
    pub(crate) fn is_listed(&self) -> bool {
        self.is_registered || self.loaded_revision().is_some()
    }

    fn loaded_revision(&self) -> Option<u32> {
        self.sasl.as_ref()?.revision
    }

    fn stored_revision(&self) -> Option<u32> {
        self.secret.as_ref().map(|it| it.revision)
    }

    /// Returns a password revision that neither the Secret nor the servers have.
    pub(crate) fn next_revision(&self) -> u32 {
        let last = self.loaded_revision().max(self.stored_revision());
        last.unwrap_or(0).wrapping_add(1)
    }

    pub(crate) fn problem(&self) -> Option<PasswordProblem> {
        self.secret
            .as_ref()
            .map_or(Some(PasswordProblem::Missing), |it| it.problem)
    }

    pub(crate) fn rotation(&self) -> PasswordRotation {
        self.secret
            .as_ref()
            .map(|it| it.rotation)
            .unwrap_or_default()
    }

    pub(crate) fn owns_secret(&self) -> bool {
        self.secret.as_ref().is_some_and(|it| it.is_own)
    }

    fn needs_update(&self, revision: Option<u32>) -> bool {
        self.sasl
            .as_ref()
            .is_some_and(|it| it.revision != revision || !it.is_rolled_out)
    }
}

/// Decides the next step, or `None` at the goal. `done` are this command's steps since another
/// writer last changed the Secret: the state shows neither ACLs nor logins.
pub(crate) fn next(
    action: &UserAction,
    state: &UserState,
    done: &[UserStep],
) -> Result<Option<UserStep>, UserRefusal> {
    let planner = Planner { state, done };
    match action {
        UserAction::Create(path) => planner.create(path.is_some()),
        UserAction::Delete => Ok(planner.delete()),
        _ if state.secret.is_none() && !state.is_listed() => Err(UserRefusal::NoUser),
        _ if state.is_deleting => Err(UserRefusal::BeingDeleted),
        UserAction::NewPassword => Ok(planner.new_password()),
        UserAction::DropOldPassword => planner.drop_old_password(),
    }
}

struct Planner<'a> {
    state: &'a UserState,
    done: &'a [UserStep],
}

impl Planner<'_> {
    /// Returns the step if it is needed and this command has not performed it.
    fn once(&self, step: UserStep, is_needed: bool) -> Option<UserStep> {
        (is_needed && !self.done.contains(&step)).then_some(step)
    }

    fn create(&self, has_path: bool) -> Result<Option<UserStep>, UserRefusal> {
        let state = self.state;
        // The password may be under one of the other keys.
        let is_blank = state
            .secret
            .as_ref()
            .is_none_or(|it| it.other_keys.is_empty());
        let needs_password = match state.problem() {
            Some(PasswordProblem::Missing) if is_blank => true,
            Some(problem) => return Err(UserRefusal::Unusable(problem)),
            None => false,
        };
        Ok(self
            .once(
                UserStep::Register,
                !state.is_registered || state.is_deleting,
            )
            .or(self.once(UserStep::StorePassword, needs_password))
            .or(self.revive_servers())
            .or(self.once(UserStep::GrantPath, has_path))
            .or(self.admit_password())
            .or(self.record_password())
            .or(self.load_password())
            .or(self.once(UserStep::LogIn, true)))
    }

    fn new_password(&self) -> Option<UserStep> {
        let (state, rotation) = (self.state, self.state.rotation());
        let is_new = rotation.has_previous || self.done.contains(&UserStep::StorePassword);
        let replace = match state.problem() {
            // No ACL can be matched with such a password.
            Some(PasswordProblem::Missing | PasswordProblem::NotText) => {
                self.once(UserStep::StorePassword, true)
            }
            None if is_new => None,
            _ => self
                .revive_servers()
                .or(self.once(UserStep::StageNext, !rotation.has_next))
                .or(self.once(UserStep::ExtendAcls, true))
                .or(self.once(UserStep::Promote, true)),
        };
        self.once(UserStep::Register, !state.is_registered)
            .or(self.admit_password())
            .or(replace)
            .or(self.record_password())
            .or(self.load_password())
            .or(self.once(UserStep::ExtendAcls, rotation.has_previous))
            .or(self.once(UserStep::LogIn, state.sasl.is_some()))
    }

    fn drop_old_password(&self) -> Result<Option<UserStep>, UserRefusal> {
        let secret = self.state.secret.as_ref().ok_or(UserRefusal::NoSecret)?;
        if let Some(problem) = secret.problem {
            return Err(UserRefusal::Unusable(problem));
        }
        let step = self
            .load_password()
            .or(self.admit_password())
            .or(self.record_password())
            .or(self.once(UserStep::ReplaceInAcls, true))
            .or(self.once(UserStep::DiscardPrevious, true));
        Ok(step.filter(|_| secret.rotation.has_previous))
    }

    /// Access ends before the slow rollout. The last walk follows it, when the SASL clients can
    /// create no more znodes.
    fn delete(&self) -> Option<UserStep> {
        let state = self.state;
        let restarts = state.needs_update(None) && !self.done.contains(&UserStep::UpdateServers);
        let is_serving = state.sasl.as_ref().is_some_and(|it| it.is_serving);
        self.once(
            UserStep::MarkDeleting,
            state.is_listed() && !state.is_deleting,
        )
        .or(self.once(UserStep::RevokeEarly, restarts && is_serving))
        .or(self.once(UserStep::UpdateServers, restarts))
        .or(self.once(UserStep::RevokeAcls, true))
        .or(self.once(UserStep::DeleteCertificate, state.has_certificate))
        .or(self.once(UserStep::DeleteSecret, state.owns_secret()))
        .or(self.once(UserStep::Unregister, true))
    }

    /// Makes the ACLs follow a password that was stored without them.
    fn admit_password(&self) -> Option<UserStep> {
        let has_text = !matches!(
            self.state.problem(),
            Some(PasswordProblem::Missing | PasswordProblem::NotText)
        );
        let is_behind =
            self.state.applied == AppliedPassword::Other && !self.done.contains(&UserStep::Promote);
        let step = self.once(UserStep::AdmitPassword, has_text && is_behind)?;
        self.revive_servers().or(Some(step))
    }

    fn record_password(&self) -> Option<UserStep> {
        self.once(
            UserStep::RecordPassword,
            self.state.applied != AppliedPassword::Current,
        )
    }

    /// ACLs need a server. An update replaces those that this user's password keeps from starting.
    fn revive_servers(&self) -> Option<UserStep> {
        let sasl = self.state.sasl.as_ref()?;
        self.once(
            UserStep::UpdateServers,
            !sasl.is_serving && !sasl.is_rolled_out,
        )
    }

    fn load_password(&self) -> Option<UserStep> {
        let (state, sasl) = (self.state, self.state.sasl.as_ref()?);
        // An update from before the promotion has loaded the old password.
        let done = self.done.rsplit(|it| *it == UserStep::Promote).next()?;
        let since = Planner { state, done };
        since
            .once(
                UserStep::UpdateServers,
                state.needs_update(state.stored_revision()),
            )
            .or(since.once(UserStep::RestartServers, !sasl.refusing.is_empty()))
    }
}

/// Returns all steps, assuming that none fails.
pub(crate) fn predict(
    action: &UserAction,
    mut state: UserState,
) -> Result<Vec<UserStep>, UserRefusal> {
    let mut done = Vec::new();
    while let Some(step) = next(action, &state, &done)? {
        simulate(action, &mut state, step);
        done.push(step);
    }
    Ok(done)
}

fn simulate(action: &UserAction, state: &mut UserState, step: UserStep) {
    let revision = state.next_revision();
    if matches!(step, UserStep::StorePassword | UserStep::Promote)
        && state.applied == AppliedPassword::Current
    {
        state.applied = AppliedPassword::Other;
    }
    match (step, &mut state.secret) {
        (UserStep::Register, _) => (state.is_registered, state.is_deleting) = (true, false),
        (UserStep::Unregister, _) => (state.is_registered, state.is_deleting) = (false, false),
        (UserStep::MarkDeleting, _) => state.is_deleting = true,
        (UserStep::RecordPassword, _) => state.applied = AppliedPassword::Current,
        (UserStep::DeleteCertificate, _) => state.has_certificate = false,
        (UserStep::DeleteSecret, secret) => *secret = None,
        (UserStep::StorePassword, secret) => {
            let secret = secret.get_or_insert_default();
            (secret.problem, secret.revision) = (None, revision);
        }
        (UserStep::StageNext, Some(secret)) => secret.rotation.has_next = true,
        (UserStep::Promote, Some(secret)) => {
            (secret.problem, secret.revision) = (None, revision);
            secret.rotation = PasswordRotation {
                has_next: false,
                has_previous: true,
            };
        }
        (UserStep::DiscardPrevious, Some(secret)) => secret.rotation.has_previous = false,
        (UserStep::UpdateServers | UserStep::RestartServers, _) => {
            state.sasl = Some(SaslState {
                revision: state
                    .stored_revision()
                    .filter(|_| *action != UserAction::Delete),
                is_rolled_out: true,
                is_serving: true,
                refusing: BTreeSet::new(),
            });
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests;
