//! Runs `user create`, `user passwd` and `user delete` under the change lease, and prints the
//! result. It has the timeout of the walks over the ACLs. `preflight` has the questions.

pub(crate) mod account;
mod acls;
pub(crate) mod connected;
pub(crate) mod preflight;
mod reconciler;
mod servers;

use std::time::Duration;

use crate::engine::Context;
use crate::engine::driver::control_loop::reconcile;
use crate::engine::file_warning::warn_if_declared;
use crate::engine::lease;
use crate::engine::lease::ChangeLease;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::announcement::user_goal::UserGoal;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::plan::conflict;
use crate::poll::Pace;
use crate::security::plan::user::UserRefusal;
use crate::security::plan::user::UserStep;
use crate::security::plan::user::predict;
use crate::security::workflow::user::account::Account;
use crate::security::workflow::user::account::UserChange;
use crate::security::workflow::user::account::attempt;
use crate::security::workflow::user::preflight::Survey;
use crate::security::workflow::user::reconciler::UserReconciler;
use crate::text::text;
use crate::workflow::backup_schedule::keep_working;
use crate::workflow::change;
use crate::workflow::change::LeaseRequest;
use crate::workflow::change::Ready;
use crate::workflow::change::Release;

/// The time for the walks over the ACLs, which `--timeout` does not limit.
const WALK_TIMEOUT: Duration = Duration::from_secs(6 * 60 * 60);

pub(crate) async fn run(context: &Context<'_>, change: &UserChange) -> Result<(), Error> {
    let account = Box::pin(Account::observe(context, change)).await?;
    let changes_list = match change.goal.action {
        UserAction::Create(_) => !account.state.is_listed(),
        UserAction::Delete => account.state.is_listed(),
        UserAction::NewPassword | UserAction::DropOldPassword => false,
    };
    if changes_list {
        warn_if_declared(context, &account.seen);
    }
    Box::pin(perform(&account, report)).await?;
    if account.is_locked_out
        && change.dry_run == DryRun::None
        && change.goal.action != UserAction::Delete
    {
        // Only now can the lost password be found in the ACLs.
        let goal = UserGoal {
            user: change.goal.user.clone(),
            action: UserAction::Create(None),
        };
        let change = UserChange {
            name: change.name.clone(),
            goal,
            ..*change
        };
        let account = Box::pin(Account::observe(context, &change)).await?;
        Box::pin(perform(&account, |_, _| ())).await?;
    }
    Ok(())
}

/// Like `run`, for `apply`. That stores a new user's password itself, and says so.
pub(crate) async fn run_declared(context: &Context<'_>, change: &UserChange) -> Result<(), Error> {
    let account = Box::pin(Account::observe(context, change)).await?;
    Box::pin(perform(&account, |account, steps| {
        if account.change.goal.action == UserAction::Delete {
            report(account, steps);
        }
    }))
    .await
}

async fn perform(
    account: &Account<'_>,
    report: fn(&Account<'_>, &[UserStep]),
) -> Result<(), Error> {
    let (context, change) = (account.context, account.change);
    let steps = match predict(&change.goal.action, account.state.clone()) {
        Ok(steps) => steps,
        Err(refusal) => {
            withdraw_if_void(account, refusal).await?;
            return Err(account.refusal_error(refusal));
        }
    };
    let writes = account.is_resumed() || steps.iter().any(|it| *it != UserStep::LogIn);
    // Whether the servers can be restarted after another change cannot be checked now.
    let restarts = steps.iter().any(|it| it.restarts_servers());
    if restarts || writes && !conflict::can_wait_for_turn(&account.seen) {
        let goal = ChangeGoal::of_user(&change.goal);
        lease::check_conflict(context, &account.seen, &goal, &attempt()).await?;
    }
    if restarts {
        Box::pin(servers::require_restartable(account, &steps)).await?;
    }
    let survey = Box::pin(preflight::check(account, &steps)).await?;
    let state = survey.complete(account.state.clone());
    let steps = predict(&change.goal.action, state).map_err(|it| account.refusal_error(it))?;
    let result = Box::pin(run_steps(account, &survey, &steps, writes, restarts)).await?;
    if result.is_none() {
        return Ok(());
    }
    report(account, &steps);
    if change.goal.action == UserAction::DropOldPassword
        || steps.contains(&UserStep::AdmitPassword) && !account.is_locked_out
    {
        let warn = async {
            let after = Account::observe(context, change).await?;
            preflight::warn_of_other_passwords(&after).await
        };
        if let Err(error) = Box::pin(warn).await {
            context
                .ui
                .warning(&text!("whether other passwords work is unknown: {}", error));
        }
    }
    if matches!(change.goal.action, UserAction::Create(_)) || steps.contains(&UserStep::Register) {
        Box::pin(keep_working(
            context,
            Some(&account.ensemble),
            &account.ensemble,
        ))
        .await;
    }
    Ok(())
}

/// Clears an abandoned change of a password that no longer exists, which no command could finish.
async fn withdraw_if_void(account: &Account<'_>, refusal: UserRefusal) -> Result<(), Error> {
    let Account {
        context,
        change,
        seen,
        ..
    } = account;
    let is_void = account.is_resumed() && !matches!(refusal, UserRefusal::Unusable(_));
    match seen.change.clone().filter(|it| !it.is_lease_held(seen.now)) {
        Some(left) if is_void && change.dry_run == DryRun::None => {
            ChangeLease::new(context, &seen.name, left, true)
                .release()
                .await
        }
        _ => Ok(()),
    }
}

/// Unless the change `writes`, it only tries the login. A dry run has no result.
async fn run_steps(
    account: &Account<'_>,
    survey: &Survey,
    steps: &[UserStep],
    writes: bool,
    restarts: bool,
) -> Result<Option<()>, Error> {
    let Account {
        context,
        change,
        seen,
        ..
    } = account;
    let show = async {
        for step in steps {
            context.ui.data(&format!("{step}\n"))?;
        }
        let suffix = change.dry_run.suffix();
        context.ui.status(&format!("nothing was changed{suffix}"));
        Ok(())
    };
    let prepare = async {
        if !writes {
            if !steps.is_empty() {
                Box::pin(servers::log_in(account, None)).await?;
            }
            return Ok(Ready::Done(()));
        }
        let patience = if restarts {
            Duration::ZERO
        } else {
            context.fit_timeout(change.timeout, seen)
        };
        if let Some(other) = &seen.change
            && conflict::can_wait_for_turn(seen)
            && !account.is_resumed()
        {
            context.ui.status(&format!(
                "waiting for another change of ensemble {}: {}",
                seen.name,
                other.describe(seen.now)
            ));
        }
        let goal = ChangeGoal::of_user(&change.goal);
        Ok(Ready::Acquire(LeaseRequest {
            patience,
            ..LeaseRequest::new(context, &change.name, goal, attempt())
        }))
    };
    let mut has_begun = false;
    let perform = async |lease: &ChangeLease<'_>| {
        has_begun = true;
        let reconciler = UserReconciler::new(account, lease, survey);
        let timeout = change.timeout.saturating_add(WALK_TIMEOUT);
        let pace = Pace::default();
        reconcile(
            context,
            &change.name,
            Some(lease),
            &pace,
            timeout,
            reconciler,
        )
        .await
    };
    let is_dry_run = change.dry_run != DryRun::None;
    let result = change::run(is_dry_run, show, prepare, perform, Release::HandBack).await;
    result.map_err(|error| match error.kind {
        Kind::Interrupted | Kind::Terminated | Kind::Deadline | Kind::Cluster
            if has_begun && error.hints.is_empty() =>
        {
            error.hint(RUN_AGAIN)
        }
        _ => error,
    })
}

/// Prints the result and what to do next. `account` is from before the steps.
fn report(account: &Account<'_>, steps: &[UserStep]) {
    let Account {
        context,
        user,
        secret_name,
        state,
        ..
    } = account;
    let (ui, goal) = (context.ui, &account.change.goal);
    let is_stored = steps.contains(&UserStep::StorePassword);
    let has_previous = state.rotation().has_previous;
    if is_stored
        && state.is_listed()
        && !account.is_resumed()
        && goal.path().is_none()
        && account.seen.serving().next().is_none()
        && !steps.contains(&UserStep::AdmitPassword)
        && !steps.contains(&UserStep::ExtendAcls)
    {
        ui.warning(
            "existing ACLs of the digest scheme do not match the new password; `user create` with \
             --path updates those of a subtree",
        );
    }
    match goal.action {
        UserAction::Create(_) => {
            let result = if is_stored {
                "created, with its"
            } else if state.is_listed() && !account.is_resumed() {
                "exists already, and keeps the"
            } else {
                "created, with the existing"
            };
            ui.status(&format!(
                "user {user} {result} password in Secret {secret_name}"
            ));
            let mut command = command!(
                "kubectl zk connection-string {} --for java --login {}",
                account.seen.name,
                user
            );
            if let Some(path) = goal.path() {
                ui.warning(&format!(
                    "ACLs are not inherited: a znode below {path} is open to everyone unless its \
                     client sets an ACL"
                ));
                command = command.flag("--chroot", [path]);
            }
            ui.hint(&text!("to see a client's settings: {}", command));
        }
        UserAction::NewPassword => report_new_password(account, steps),
        UserAction::DropOldPassword if has_previous => {
            ui.status(&format!("the old password of user {user} was dropped"));
        }
        UserAction::DropOldPassword => ui.status(&format!(
            "user {user} has no old password, so nothing was changed"
        )),
        UserAction::Delete => {
            if state.secret.is_some() && !state.owns_secret() {
                ui.status(&format!(
                    "Secret {secret_name} is kept, because the plugin did not create it"
                ));
            }
            ui.status(&format!("user {user} deleted"));
            for record in &account.exported {
                if let Some(namespace) = &record.namespace {
                    let delete =
                        command!("kubectl delete secret {}", record.name).in_namespace(namespace);
                    ui.hint(&text!(
                        "to delete its Secret in another namespace: {}",
                        delete
                    ));
                }
            }
            if account.ensemble.security.tls.is_on() {
                ui.warning(&format!(
                    "a client certificate of user {user} stays valid: it matches no existing ACL, \
                     but can open a session until the client CA is replaced and the old one is \
                     dropped"
                ));
            }
        }
    }
}

fn report_new_password(account: &Account<'_>, steps: &[UserStep]) {
    let (ui, user, secret_name) = (account.context.ui, account.user, &account.secret_name);
    let is_stored = steps.contains(&UserStep::StorePassword);
    let is_changed = is_stored || steps.contains(&UserStep::Promote) || account.is_resumed();
    let result = if is_changed {
        "has a new password"
    } else {
        "keeps the new password"
    };
    ui.status(&format!("user {user} {result} in Secret {secret_name}"));
    if is_changed {
        ui.hint(
            "update any copy of that Secret, and take a new backup, because an ensemble that is \
             created from an earlier one has the old password",
        );
    }
    if account.state.rotation().has_previous || !is_stored {
        let command = account.command(UserAction::DropOldPassword);
        ui.hint(&text!(
            "both passwords match the existing ACLs, but a new znode matches only its \
                     creator's until you repeat this command; restart the user's clients, and \
                     then run: {}",
            command
        ));
    }
}
