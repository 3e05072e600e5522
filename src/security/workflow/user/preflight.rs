//! Finds out whom a change to a user would lock out or let back in, and asks before it begins.
//! It has the warnings and questions of `user create --path`, `user passwd` and `user delete`,
//! and the time for which `--drop-old` watches for the old password.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::engine::Context;
use crate::ensemble::Chroot;
use crate::ensemble::Observed;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::announcement::user_goal::UserGoal;
use crate::ensemble::formatting::count;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::user_logins::AppliedPassword;
use crate::ensemble::observed::user_logins::PasswordProblem;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::identity_secret::PASSWORD;
use crate::manifest::user_records;
use crate::plan::incident::secrets::restore_command;
use crate::security::plan::user::UserRefusal;
use crate::security::plan::user::UserState;
use crate::security::plan::user::UserStep;
use crate::security::workflow::user::account::Account;
use crate::security::workflow::user::connected;
use crate::text::text;
use crate::workflow::credentials::acl_rewrite;
use crate::workflow::credentials::user_paths::foreign_path_error;
use crate::workflow::credentials::user_paths::has_entry;
use crate::workflow::credentials::user_paths::is_revoked;
use crate::zookeeper::acl_edit::names_user;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::user_acls::ids_ahead_of;

/// How long `--drop-old` watches for new znodes with only the old password, if there are any.
const WATCH_TIME: Duration = Duration::from_secs(5);

/// The limit on the subtrees for which a command is printed.
const MAX_HINTS: usize = 10;

/// The user's entries in the ACLs of a subtree.
#[derive(Default)]
pub(super) struct Survey {
    /// The permissions of the user's entries in the ACL of the root, if that exists.
    root: Option<Vec<i32>>,
    /// The digest ids that match no password in the Secret.
    pub(super) unexplained: BTreeSet<String>,
    /// The znodes with such an id, except those below another.
    subtrees: BTreeSet<String>,
    /// The digest ids of a lost or replaced password of which the identity has no record.
    pub(super) lost: Vec<String>,
    /// Whether the ACLs of a user without a record could not be read.
    is_unread: bool,
    has_revoked: bool,
    has_valid: bool,
}

impl Survey {
    async fn of(account: &Account<'_>, root: &str) -> Result<Self, Error> {
        let (mut survey, known, user) = (Self::default(), account.digest_ids(), account.user);
        let mut note = |path: &str, acl: &[Acl]| {
            let entries = || acl.iter().filter(|it| names_user(it, user));
            if path == root {
                survey.root = Some(entries().map(|it| it.perms).collect());
            }
            for entry in entries() {
                let is_revoked = is_revoked(entry, user);
                survey.has_revoked |= is_revoked;
                survey.has_valid |= !is_revoked;
                if is_unexplained(entry, user, &known) {
                    survey.unexplained.insert(entry.id.clone());
                    let mut parents = path.match_indices('/').filter_map(|(at, _)| path.get(..at));
                    if !parents.any(|it| survey.subtrees.contains(it)) {
                        survey.subtrees.insert(path.to_owned());
                    }
                }
            }
        };
        Box::pin(acl_rewrite::visit(
            account.context,
            &account.seen,
            root,
            &mut note,
        ))
        .await?;
        Ok(survey)
    }

    /// Fills in what the identity does not record. Unread ACLs get neither a change nor a record.
    pub(super) fn complete(&self, mut state: UserState) -> UserState {
        state.applied = match state.applied {
            AppliedPassword::Unrecorded if self.is_unread => AppliedPassword::Current,
            AppliedPassword::Unrecorded if !self.lost.is_empty() => AppliedPassword::Other,
            applied => applied,
        };
        state
    }

    /// Whether the user is meant to read the root, as it is if the command creates it.
    pub(super) fn may_read_root(&self) -> bool {
        self.root
            .as_ref()
            .is_none_or(|all| all.iter().any(|it| it & Acl::READ != 0))
    }

    /// Returns whether there was a reason to warn.
    fn warn_of_lockout(&self, account: &Account<'_>) -> bool {
        let Account {
            user, secret_name, ..
        } = account;
        if let Some(path) = self.subtrees.first() {
            account.context.ui.warning(&format!(
                "ACLs such as that of {path:?} admit user {user} with a password that is not in \
                 Secret {secret_name}; clients with that password would be locked out"
            ));
        }
        !self.subtrees.is_empty()
    }
}

/// Whether an entry admits the user with a password whose id is not among `known`.
pub(super) fn is_unexplained(entry: &Acl, user: &str, known: &[String]) -> bool {
    entry.scheme == "digest"
        && names_user(entry, user)
        && !is_revoked(entry, user)
        && !known.contains(&entry.id)
}

/// Changes nothing. The result has the hashes that `--path` may replace.
pub(super) async fn check(account: &Account<'_>, steps: &[UserStep]) -> Result<Survey, Error> {
    let goal = &account.change.goal;
    let mut survey = Survey::default();
    let is_lost = steps.contains(&UserStep::StorePassword) && account.state.is_listed();
    match goal.action {
        UserAction::Create(_) => {
            warn_of_password(account);
            if is_lost {
                check_lost_password(account)?;
            }
            if let Some(path) = goal.path() {
                survey = check_path(account, path).await?;
            }
        }
        UserAction::NewPassword => check_new_password(account, steps).await?,
        UserAction::DropOldPassword if steps.is_empty() => {}
        UserAction::DropOldPassword => check_old_password(account).await?,
        UserAction::Delete => check_deletion(account).await?,
    }
    let is_first_record = steps.contains(&UserStep::RecordPassword)
        && account.state.applied == AppliedPassword::Unrecorded;
    if !is_first_record || !account.state.is_listed() || account.is_resumed() {
        return Ok(survey);
    }
    if !is_lost {
        match replaced_ids(account).await {
            Ok(ids) => survey.lost = ids,
            Err(error) => {
                survey.is_unread = true;
                let text = text!("whether the ACLs have the password is unknown: {}", error);
                account.context.ui.warning(&text);
            }
        }
    } else if account.is_locked_out {
        survey.is_unread = true;
    } else if account.seen.serving().next().is_some() {
        survey.lost = Vec::from_iter(Survey::of(account, "/").await?.unexplained);
    }
    Ok(survey)
}

/// Returns the user's digest ids in the ACLs that lock its current password out.
async fn replaced_ids(account: &Account<'_>) -> Result<Vec<String>, Error> {
    let (known, mut ids) = (account.digest_ids(), BTreeSet::new());
    let new = account.digest_id(PASSWORD).unwrap_or_default();
    let mut note = |_: &str, acl: &[Acl]| ids.extend(ids_ahead_of(acl, account.user, &new, &known));
    Box::pin(acl_rewrite::visit(
        account.context,
        &account.seen,
        "/",
        &mut note,
    ))
    .await?;
    Ok(Vec::from_iter(ids))
}

/// The servers accept a lost SASL password until they restart.
fn check_lost_password(account: &Account<'_>) -> Result<(), Error> {
    let Account {
        context,
        user,
        state,
        ..
    } = account;
    if state.sasl.as_ref().is_none_or(|it| it.revision.is_none()) {
        return Ok(());
    }
    context.ui.warning(&format!(
        "a new password restarts the servers and locks out the SASL clients of user {user}"
    ));
    let restore = restore_command(&account.seen.name);
    context
        .ui
        .hint(&restore.purpose("to keep theirs, use an encrypted backup"));
    confirm(account, &format!("Give user {user} a new password?"))
}

/// Warns of the passwords that work although the Secret does not have them.
pub(super) async fn warn_of_other_passwords(account: &Account<'_>) -> Result<(), Error> {
    let (ui, user, secret) = (account.context.ui, account.user, &account.secret_name);
    let subtrees = Survey::of(account, "/").await?.subtrees;
    if !subtrees.is_empty() {
        let places = count(subtrees.len(), "subtree");
        ui.warning(&format!(
            "a password of user {user} that is not in Secret {secret} still works in {places}"
        ));
    }
    for path in subtrees.iter().take(MAX_HINTS) {
        let is_accepted =
            labels::is_namespace(user) && !matches!(path.split('/').nth(1), Some("" | "zookeeper"));
        let how = match path.parse::<Chroot>() {
            Ok(path) if is_accepted => account.command(UserAction::Create(Some(path))),
            _ => text!("set the ACL of {path:?} again with znode acl set --superuser"),
        };
        ui.hint(&text!("to replace it once no client uses it: {}", how));
    }
    Ok(())
}

fn confirm(account: &Account<'_>, question: &str) -> Result<(), Error> {
    if account.change.dry_run != DryRun::None {
        return Ok(());
    }
    account.context.confirm(question, "changed")
}

fn warn_of_password(account: &Account<'_>) {
    let (ui, secret) = (account.context.ui, &account.secret_name);
    let password = account.value(PASSWORD).unwrap_or_default();
    if password.ends_with(['\n', '\r']) {
        ui.warning(&format!(
            "the password in Secret {secret} ends with a line break, which is part of it; clients \
             that strip it, as --password-file does, cannot log in"
        ));
    }
    if password.contains("${") && account.state.sasl.is_some() {
        ui.warning(&format!(
            "the password in Secret {secret} contains `${{`, which a Java client's JAAS file \
             reads as the start of a system property"
        ));
    }
}

async fn check_path(account: &Account<'_>, path: &str) -> Result<Survey, Error> {
    let Account {
        context,
        user,
        secret_name,
        ..
    } = account;
    let survey = Survey::of(account, path).await?;
    if survey.root.as_ref().is_some_and(Vec::is_empty) {
        return Err(foreign_path_error(path, user).hint(
            "choose another path, or leave out --path and let the application set its ACLs",
        ));
    }
    let was_deleted =
        survey.has_revoked || !account.state.is_listed() && is_recorded_as_deleted(account);
    if was_deleted && account.ensemble.security.tls.is_on() {
        let rotate = command!("kubectl zk tls rotate {} --ca", account.seen.name);
        context.ui.warning(&text!(
            "a user {user} was deleted earlier, and any client certificate that it had will match \
             the ACLs of {path} too; to prevent that, use another name, or run `{}` and \
             drop the old CA",
            rotate
        ));
        ask_on_terminal(
            account,
            &format!("Give {path} to every certificate of user {user}?"),
        )?;
    }
    if survey.warn_of_lockout(account) {
        let store = if account.secret.is_some() {
            command!(
                "kubectl patch secret {} -p {}",
                secret_name,
                r#"{"stringData":{"password":"PASSWORD"}}"#
            )
        } else {
            command!(
                "kubectl create secret generic {} --from-literal username={} --from-literal \
                 password=PASSWORD",
                secret_name,
                user
            )
        };
        context
            .ui
            .hint(&text!("to keep that password, store it first: {}", store));
        confirm(
            account,
            &format!("Replace that password in the ACLs of {path} and below?"),
        )?;
    }
    Ok(survey)
}

async fn check_new_password(account: &Account<'_>, steps: &[UserStep]) -> Result<(), Error> {
    let Account {
        user,
        state,
        secret_name,
        ..
    } = account;
    // A walk that cannot begin must not displace the record of the change that stopped the servers.
    let mut before_restart = steps.iter().take_while(|it| !it.restarts_servers());
    if before_restart.any(|it| *it == UserStep::ExtendAcls) {
        let session = Box::pin(acl_rewrite::superuser_session(
            account.context,
            &account.seen,
        ))
        .await?;
        drop(session.close().await);
    }
    if !steps.contains(&UserStep::Promote) && !steps.contains(&UserStep::StorePassword) {
        account.context.ui.warning(&format!(
            "user {user} has a new password already, and gets no other before --drop-old"
        ));
    } else if state.sasl.is_some() {
        Box::pin(warn_of_sasl_clients(account)).await;
        confirm(
            account,
            &format!(
                "Change the password of user {user}? Its SASL clients cannot connect until they have the new one."
            ),
        )?;
    } else if state.problem() == Some(PasswordProblem::NotText) {
        confirm(
            account,
            &format!("Overwrite the password in Secret {secret_name}?"),
        )?;
    }
    Ok(())
}

/// Asks about a harm that cannot be observed, and that must therefore not stop a script.
fn ask_on_terminal(account: &Account<'_>, question: &str) -> Result<(), Error> {
    if account.change.dry_run != DryRun::None {
        return Ok(());
    }
    let answer = account.context.ui.prompt(&format!("{question} (y/N):"))?;
    let agrees = answer.is_none_or(|it| matches!(it.to_lowercase().as_str(), "y" | "yes"));
    agrees
        .then_some(())
        .ok_or_else(|| Error::declined("changed"))
}

/// Servers do not report a session's password, but the ACLs of its new znodes do.
async fn check_old_password(account: &Account<'_>) -> Result<(), Error> {
    let Account { context, user, .. } = account;
    let before = with_only_old_password(account).await?;
    if !before.is_empty() {
        let znodes = count(before.len(), "znode");
        context.ui.status(&format!(
            "found {znodes} with only the old password; watching for more"
        ));
        tokio::time::sleep(WATCH_TIME).await;
        if let Some(path) = with_only_old_password(account)
            .await?
            .difference(&before)
            .next()
        {
            let text = format!(
                "the old password of user {user} is kept, because a client has just created {path:?} with it"
            );
            return Err(Error::new(Kind::Refused, text).hint(
                "restart the user's clients with the new password, and run the same command again",
            ));
        }
    }
    ask_on_terminal(
        account,
        &format!("Drop the old password of user {user}? Clients that still use it are locked out."),
    )
}

async fn with_only_old_password(account: &Account<'_>) -> Result<BTreeSet<String>, Error> {
    let ids = [PREVIOUS_PASSWORD, PASSWORD].map(|key| account.digest_id(key));
    let mut paths = BTreeSet::new();
    let mut note = |path: &str, acl: &[Acl]| {
        let [old, new] = ids
            .each_ref()
            .map(|id| acl.iter().any(|it| Some(&it.id) == id.as_ref()));
        paths.extend((old && !new).then(|| path.to_owned()));
    };
    Box::pin(acl_rewrite::visit(
        account.context,
        &account.seen,
        "/",
        &mut note,
    ))
    .await?;
    Ok(paths)
}

fn is_recorded_as_deleted(account: &Account<'_>) -> bool {
    user_records::deleted_users(&account.identity).contains(account.user)
}

async fn check_deletion(account: &Account<'_>) -> Result<(), Error> {
    let Account {
        user, state, seen, ..
    } = account;
    let exists =
        state.is_listed() || state.owns_secret() || state.has_certificate || account.is_resumed();
    // An update may bring the servers back first. The question covers what is then unknown.
    let is_down = state.sasl.as_ref().is_some_and(|it| !it.is_serving);
    let survey = if !is_down && (exists || is_recorded_as_deleted(account)) {
        Survey::of(account, "/").await?
    } else {
        Survey::default()
    };
    if !exists && !survey.has_valid {
        return Err(account.refusal_error(UserRefusal::NoUser));
    }
    survey.warn_of_lockout(account);
    let (name, namespace) = (&seen.name, &seen.namespace);
    confirm(
        account,
        &format!(
            "Delete user {user} of ensemble {name} in namespace {namespace}? Every ACL entry with its name is revoked, and its znodes are kept."
        ),
    )
}

/// The servers know one SASL password for each user, and a client logs in again after each restart.
async fn warn_of_sasl_clients(account: &Account<'_>) {
    let (ui, user) = (account.context.ui, account.user);
    let clients = connected::sasl_clients(account.context, &account.seen, user).await;
    let known = clients.as_deref().unwrap_or("none");
    ui.warning(&format!(
        "the servers restart, which disconnects every SASL client of user {user} until it has the \
         new password; connected now, according to the servers' logs: {known}"
    ));
    ui.hint(
        "to avoid an outage, create a second user with the same path, move the clients to it one \
         at a time, and then delete this user",
    );
}

/// Fails if granting an existing znode with this ACL could lock a client out. `known` are the digest
/// ids of the passwords in the user's Secret.
pub(crate) async fn require_no_lockout(
    context: &Context<'_>,
    seen: &Observed,
    grant: &UserGoal,
    acl: &[Acl],
    known: &[String],
) -> Result<(), Error> {
    let (user, path) = (grant.user.as_str(), grant.path().unwrap_or("/"));
    if !has_entry(acl, user) {
        return Err(foreign_path_error(path, user).hint(
            "choose another path, or remove it from the user's paths and let the application set \
             its ACLs",
        ));
    }
    let mut has_other = false;
    let mut note = |_: &str, acl: &[Acl]| {
        has_other |= acl.iter().any(|it| is_unexplained(it, user, known));
    };
    Box::pin(acl_rewrite::visit(context, seen, path, &mut note)).await?;
    if !has_other {
        return Ok(());
    }
    let secret = seen.name.user_secret(user);
    let text = format!(
        "ACLs in {path:?} admit user {user} with a password that is not in Secret {secret}, and its clients would be locked out"
    );
    let command = grant.command(&seen.name);
    Err(Error::new(Kind::Refused, text)
        .hint(
            "to keep that password, store it in the Secret with the keys `username` and `password`",
        )
        .hint(text!("to replace it: {}", command)))
}
