//! Makes the servers load a user's SASL login, and verifies the result as a client.

use crate::cluster::change::compare::CompareMethod;
use crate::cluster::change::compare::compare;
use crate::cluster::observe::user_logins::Logins;
use crate::cluster::observe::user_logins::try_sasl_logins;
use crate::cluster::server::logins::Login;
use crate::engine::client_session::describe_session_error;
use crate::engine::client_session::open_any_session;
use crate::engine::driver::Drive;
use crate::engine::lease::ChangeLease;
use crate::engine::pod_references;
use crate::engine::rolling_flags::RollingFlags;
use crate::engine::rolling_flags::warn_of_outage;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::intent::pod_template::references::Reference;
use crate::ensemble::settings::servers::REPLICAS;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::manifest::identity_secret::PASSWORD;
use crate::plan::guard::restarts;
use crate::plan::rolling::restart;
use crate::plan::rolling::restart::Targets;
use crate::plan::rolling::update::Changes;
use crate::plan::rolling::update::next;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::security::plan::user::UserStep;
use crate::security::workflow::user::account::Account;
use crate::security::workflow::user::account::attempt;
use crate::workflow::admission::restarted_pods;
use crate::workflow::credentials::acl_rewrite::REQUEST_TIMEOUT;
use crate::workflow::credentials::required_secrets;
use crate::workflow::guard::Guard;
use crate::workflow::guard::verdict::Route;
use crate::workflow::update;
use crate::workflow::update::options::UpdateOptions;

fn drive<'a>(account: &Account<'a>, next: impl Fn(&Observed, &Run) -> Next + 'a) -> Drive<'a> {
    let (context, change) = (account.context, account.change);
    Drive::new(context, &change.name, attempt(), change.timeout, next)
}

/// Fails unless the servers can be restarted. Otherwise, a Secret would get a password that they
/// refuse.
pub(super) async fn require_restartable(
    account: &Account<'_>,
    steps: &[UserStep],
) -> Result<(), Error> {
    let Account {
        context,
        change,
        seen,
        ensemble,
        ..
    } = account;
    if ensemble.is_ephemeral() && seen.committed().is_some_and(|it| it.voters().count() < 3) {
        let name = &seen.name;
        let text = format!(
            "servers read SASL users only when they start, and ensemble {name} would lose its data in a restart: it has no disks and fewer than three voters"
        );
        let scale = seen.advice(&REPLICAS.set(3));
        return Err(Error::new(Kind::Refused, text).hint(scale));
    }
    if steps.contains(&UserStep::UpdateServers) {
        required_secrets::require_mountable(context, Some(ensemble)).await?;
    } else {
        required_secrets::require_restartable(context, seen).await?;
    }
    let changes = Changes {
        have: Some(Box::new(ensemble.clone())),
        desired: Some(Box::new(ensemble.clone())),
        objects: seen
            .members
            .keys()
            .map(|id| seen.name.stateful_set(*id))
            .collect(),
        templates: Targets::All.ids(seen),
        ..Changes::default()
    };
    let rollout = drive(account, |seen: &Observed, run: &Run| {
        next(&changes, seen, run)
    });
    let goal = ChangeGoal::of_user(&change.goal);
    let (seen, plan) = rollout.preview(&goal, seen).await?;
    Guard::new(context, "change the users of", Route::Pending)
        .updating_to(steps.contains(&UserStep::UpdateServers).then_some(ensemble))
        .check_steps(&seen, &plan.steps, &goal)
        .await?;
    if change.dry_run != DryRun::None || !steps.contains(&UserStep::UpdateServers) {
        warn_of_outage(context, &seen, &plan.steps);
    }
    if change.dry_run != DryRun::Client && steps.contains(&UserStep::UpdateServers) {
        // Any other list of users meets the same field managers.
        let mut trial = ensemble.clone();
        trial
            .security
            .sasl_users
            .insert(account.user.to_owned(), account.state.next_revision());
        let method = CompareMethod::DryRun {
            force: change.force_conflicts,
        };
        Box::pin(compare(context.cluster, &trial, method)).await?;
    }
    // The update checks the pods once this Secret exists.
    let own = Reference::Secret(account.secret_name.clone());
    if steps.contains(&UserStep::StorePassword)
        && pod_references::of_template(ensemble).contains_key(&own)
    {
        return Ok(());
    }
    let foreseen = restarts(&changes.templates);
    restarted_pods::check_unchanged(context, &seen, &plan.steps, &foreseen, change.dry_run).await
}

/// Updates the servers to the users and the password revisions of the Secrets.
pub(super) async fn update_users(
    account: &Account<'_>,
    lease: &ChangeLease<'_>,
) -> Result<(), Error> {
    let Account {
        context,
        change,
        ensemble,
        ..
    } = account;
    let mut desired =
        required_secrets::with_current_users(context, ensemble, ensemble.clone()).await?;
    if change.goal.action == UserAction::Delete {
        desired.security.sasl_users.remove(account.user);
    }
    let options = UpdateOptions {
        force_conflicts: change.force_conflicts,
        held: Some(lease.change()),
        ..UpdateOptions::of_other_verb(
            change.name.clone(),
            RollingFlags::with_timeout(change.timeout),
        )
    };
    Box::pin(update::run_without_output(
        context,
        &options,
        &account.seen,
        &desired,
    ))
    .await
    .map(drop)
}

pub(super) async fn restart_refusing(
    account: &Account<'_>,
    lease: &ChangeLease<'_>,
) -> Result<(), Error> {
    let targets = Targets::These(account.state.sasl.clone().unwrap_or_default().refusing);
    let restart = drive(account, |seen: &Observed, run: &Run| {
        restart::next(&targets, seen, run)
    });
    Box::pin(restart.run(lease)).await.map(drop)
}

/// Logs in with SASL at every server, and with the digest scheme at one. That scheme accepts any
/// password, so only reading `path` proves it.
pub(super) async fn log_in(account: &Account<'_>, path: Option<&str>) -> Result<(), Error> {
    let Account {
        context,
        seen,
        user,
        secret_name,
        ..
    } = account;
    let failed = |why: String| {
        Error::new(
            Kind::Cluster,
            format!("user {user} cannot log in with the password in Secret {secret_name}"),
        )
        .caused_by(why)
        .hint(command!("kubectl zk status {}", seen.name))
    };
    let unknown = |why: String| {
        context
            .ui
            .warning(&format!("whether user {user} can log in is unknown: {why}"));
    };
    if let Some(secret) = account
        .secret
        .as_ref()
        .filter(|_| account.state.sasl.is_some())
    {
        let results = try_sasl_logins(context.cluster, seen, user, secret, Logins::All).await;
        for id in seen.members.keys() {
            match results.get(id) {
                Some(Ok(true)) => {}
                Some(Err(why)) => unknown(format!("server {id}: {why}")),
                None if seen.response_of(*id).is_none() => {
                    unknown(format!("server {id} could not be asked"));
                }
                _ => return Err(failed(format!("server {id} refuses it"))),
            }
        }
    }
    let mut session =
        match open_any_session(context, seen, &Login::default(), REQUEST_TIMEOUT).await {
            Ok(session) => session,
            Err(error) => {
                unknown(context.ui.word(&error));
                return Ok(());
            }
        };
    let mut result = session
        .auth_digest(user, account.value(PASSWORD).unwrap_or_default())
        .await;
    if let Some(path) = path.filter(|_| result.is_ok()) {
        result = session.get_acl(path).await.map(drop);
    }
    drop(session.close().await);
    result.map_err(|why| failed(describe_session_error(why)))
}
