//! Runs the planner of `user` on the shared loop, and writes or deletes the user's Secret.
//! It limits the retries after conflicts with other writers.

use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;
use tokio::time::Instant;

use crate::cluster::Fault;
use crate::cluster::change::lease_and_fencing::check_fence;
use crate::cluster::change::secret_writes::delete_secret;
use crate::cluster::change::secret_writes::mark_user_deleting;
use crate::cluster::change::secret_writes::record_applied_ids;
use crate::cluster::change::secret_writes::set_user_listed;
use crate::cluster::change::secret_writes::write_secret;
use crate::cluster::server::access::ServerSession;
use crate::engine::Context;
use crate::engine::driver::control_loop::Decision;
use crate::engine::driver::control_loop::Reconciler;
use crate::engine::executor::StepOutcome;
use crate::engine::ids_and_passwords::new_password;
use crate::engine::lease::ChangeLease;
use crate::engine::lease::preempted_error;
use crate::ensemble::Observed;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::observed::user_logins::AppliedPassword;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::NEXT_PASSWORD;
use crate::manifest::credential_secrets::PASSWORD_REVISION;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::credential_secrets::with_values;
use crate::manifest::identity_secret::PASSWORD;
use crate::security::plan::user::UserStep;
use crate::security::plan::user::next;
use crate::security::workflow::user::account::ACTION;
use crate::security::workflow::user::account::Account;
use crate::security::workflow::user::account::UserChange;
use crate::security::workflow::user::acls;
use crate::security::workflow::user::preflight::Survey;
use crate::security::workflow::user::servers;
use crate::text::text;
use crate::workflow::credentials::acl_rewrite::superuser_session;

/// How often other writers may make a write fail, or make the command begin again.
const SETBACKS: usize = 5;
/// For how long the steps share an observation of the ensemble, which also renews the lease.
const OBSERVATION_LIFETIME: Duration = Duration::from_secs(3);

pub(super) struct UserReconciler<'a> {
    context: &'a Context<'a>,
    change: &'a UserChange,
    lease: &'a ChangeLease<'a>,
    survey: &'a Survey,
    /// The Secret for which the steps in `done` were performed.
    secret: Option<Secret>,
    done: Vec<UserStep>,
    setbacks: usize,
    recent: Option<(Instant, Box<Observed>)>,
}

impl<'a> UserReconciler<'a> {
    pub(super) fn new(first: &Account<'a>, lease: &'a ChangeLease<'a>, survey: &'a Survey) -> Self {
        Self {
            context: first.context,
            change: first.change,
            lease,
            survey,
            secret: first.secret.clone(),
            done: Vec::new(),
            setbacks: 0,
            recent: None,
        }
    }

    /// Always reads the Secrets. Without SASL, no step changes the servers or is planned from them.
    async fn observe(&mut self) -> Result<Box<Account<'a>>, Error> {
        let (context, change) = (self.context, self.change);
        if let Some((time, seen)) = &self.recent
            && time.elapsed() < OBSERVATION_LIFETIME
            && let Some(ensemble) = seen.ensemble().filter(|it| !it.security.has_sasl())
        {
            return Account::observe_secrets(
                context,
                change,
                Observed::clone(seen),
                ensemble.clone(),
            )
            .await;
        }
        let account = Account::observe(context, change).await?;
        self.recent = Some((Instant::now(), Box::new(account.seen.clone())));
        Ok(account)
    }

    async fn require_lease(&self) -> Result<(), Error> {
        let id = self.lease.id();
        match check_fence(self.context.cluster, self.lease.fence_token(&id)).await {
            Err(fault) if fault.is_stale() => {
                Err(preempted_error(self.context, &self.change.name, ACTION).await)
            }
            checked => Ok(checked?),
        }
    }

    /// Opens the session before it checks the lease. If the command stalls for long enough to lose
    /// the lease, the session expires too.
    async fn session(&self, account: &Account<'_>) -> Result<ServerSession, Error> {
        let session = Box::pin(superuser_session(self.context, &account.seen)).await?;
        self.require_lease().await?;
        Ok(session)
    }

    /// Sets keys in the version of the Secret that was observed.
    async fn write(
        &mut self,
        account: &Account<'_>,
        values: &[(&str, Option<&str>)],
    ) -> Result<(), Fault> {
        let new = credential_secrets::user(&account.ensemble, account.user, "", 0);
        let existing = account.secret.as_ref();
        let desired = with_values(existing.unwrap_or(&new), values);
        self.secret = Some(write_secret(self.context.cluster, existing, &desired).await?);
        Ok(())
    }

    async fn delete(&self, secrets: &[Secret]) -> Result<(), Fault> {
        for secret in secrets {
            delete_secret(self.context.cluster, secret).await?;
        }
        Ok(())
    }

    async fn record_lost_password(&self, account: &Account<'_>) -> Result<(), Fault> {
        let (cluster, lost) = (self.context.cluster, &self.survey.lost);
        if lost.is_empty() || account.state.applied != AppliedPassword::Unrecorded {
            return Ok(());
        }
        record_applied_ids(cluster, &account.identity, account.user, lost, None).await
    }

    /// The inner result is that of a conditional write.
    async fn execute(
        &mut self,
        step: UserStep,
        account: &Account<'_>,
    ) -> Result<Result<(), Fault>, Error> {
        let (cluster, lease, change) = (self.context.cluster, self.lease, self.change);
        let revision = account.state.next_revision().to_string();
        let revision = (PASSWORD_REVISION, Some(revision.as_str()));
        if matches!(
            step,
            UserStep::StorePassword | UserStep::GrantPath | UserStep::AdmitPassword
        ) && let Err(fault) = self.record_lost_password(account).await
        {
            return Ok(Err(fault));
        }
        Ok(match step {
            UserStep::Register | UserStep::Unregister => {
                let is_listed = step == UserStep::Register;
                set_user_listed(
                    cluster,
                    &change.name,
                    &account.identity,
                    account.user,
                    &account.digest_ids(),
                    is_listed,
                )
                .await
            }
            UserStep::MarkDeleting => {
                mark_user_deleting(cluster, &account.identity, account.user).await
            }
            UserStep::RecordPassword => {
                let id = account.digest_id(PASSWORD);
                record_applied_ids(
                    cluster,
                    &account.identity,
                    account.user,
                    id.as_slice(),
                    account.digest_id(PREVIOUS_PASSWORD).as_deref(),
                )
                .await
            }
            UserStep::StorePassword => {
                self.write(account, &[(PASSWORD, Some(&new_password()?)), revision])
                    .await
            }
            UserStep::StageNext => {
                self.write(account, &[(NEXT_PASSWORD, Some(&new_password()?))])
                    .await
            }
            UserStep::Promote => {
                let previous = account.value(PREVIOUS_PASSWORD).or(account.value(PASSWORD));
                let values = [
                    (PASSWORD, account.value(NEXT_PASSWORD)),
                    (PREVIOUS_PASSWORD, previous),
                    (NEXT_PASSWORD, None),
                    revision,
                ];
                self.write(account, &values).await
            }
            UserStep::DiscardPrevious => self.write(account, &[(PREVIOUS_PASSWORD, None)]).await,
            UserStep::DeleteCertificate => self.delete(&account.certificates).await,
            UserStep::DeleteSecret => self
                .delete(account.secret.as_slice())
                .await
                .map(|()| self.secret = None),
            UserStep::GrantPath
            | UserStep::AdmitPassword
            | UserStep::RevokeEarly
            | UserStep::ExtendAcls
            | UserStep::ReplaceInAcls
            | UserStep::RevokeAcls => {
                return lease
                    .hold_during(Box::pin(self.change_acls(step, account)))
                    .await
                    .map(Ok);
            }
            UserStep::UpdateServers => {
                return Box::pin(servers::update_users(account, lease))
                    .await
                    .map(Ok);
            }
            UserStep::RestartServers => {
                return servers::restart_refusing(account, lease).await.map(Ok);
            }
            UserStep::LogIn => {
                let path = change.goal.path().filter(|_| self.survey.may_read_root());
                return Box::pin(servers::log_in(account, path)).await.map(Ok);
            }
        })
    }

    async fn change_acls(&self, step: UserStep, account: &Account<'_>) -> Result<(), Error> {
        let session = self.session(account).await?;
        match &self.change.goal.action {
            _ if step == UserStep::AdmitPassword => {
                acls::admit(account, session, &self.survey.lost).await
            }
            _ if step == UserStep::RevokeEarly => acls::revoke_early(account, session).await,
            UserAction::Create(None) => Ok(()),
            UserAction::Create(Some(path)) => {
                acls::grant_path(account, session, path, &self.survey.unexplained).await
            }
            UserAction::NewPassword => acls::extend(account, session).await,
            UserAction::DropOldPassword => acls::replace_old(account, session).await,
            UserAction::Delete => acls::revoke(account, session).await,
        }
    }
}

impl<'a> Reconciler for UserReconciler<'a> {
    type Observation = Box<Account<'a>>;
    type Step = UserStep;
    type Output = ();

    async fn decide(&mut self) -> Result<Decision<Self>, Error> {
        let account = Box::pin(self.observe()).await?;
        // The Secrets are read first, so a command that takes the lease later makes writes to them fail.
        self.require_lease().await?;
        self.lease.renew(&account.seen).await;
        if account.secret.as_ref().map(|it| &it.data) != self.secret.as_ref().map(|it| &it.data) {
            self.secret.clone_from(&account.secret);
            self.done.clear();
            self.setbacks += 1;
        }
        if SETBACKS < self.setbacks {
            let secret = &account.secret_name;
            let look = command!(
                "kubectl get secret {} -o jsonpath={{.metadata.managedFields..manager}}",
                secret
            );
            return Err(Error::new(
                Kind::Refused,
                format!("another tool keeps changing Secret {secret}"),
            )
            .hint(text!("to see which: {}", look)));
        }
        let state = self.survey.complete(account.state.clone());
        match next(&self.change.goal.action, &state, &self.done) {
            Ok(Some(step)) => Ok(Decision::Do(step, account)),
            Ok(None) => Ok(Decision::Done(())),
            Err(refusal) => Err(account.refusal_error(refusal)),
        }
    }

    fn is_immediate(_: &UserStep) -> bool {
        true
    }

    async fn perform(
        &mut self,
        step: UserStep,
        account: Self::Observation,
    ) -> Result<StepOutcome, Error> {
        match Box::pin(self.execute(step, &account)).await? {
            Ok(()) => {
                self.done.push(step);
                Ok(StepOutcome::Done)
            }
            Err(fault)
                if (fault.is_stale() || fault.is_already_exists()) && self.setbacks < SETBACKS =>
            {
                self.setbacks += 1;
                Ok(StepOutcome::Unconfirmed(fault.to_string()))
            }
            Err(fault) => Err(fault.into()),
        }
    }
}
