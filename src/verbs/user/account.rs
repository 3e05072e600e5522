//! One user of an ensemble, and the operations that the subcommands of `user` share.

use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;

use crate::cluster::observe::object_facts;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_intent;
use crate::engine::lease;
use crate::engine::refusal_hints::Attempt;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::engine::refusal_hints::refusal_error;
use crate::engine::rolling_flags::RollingFlags;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::USERNAME;
use crate::manifest::identity_secret;
use crate::manifest::identity_secret::PASSWORD;
use crate::plan::rolling::restart;
use crate::plan::run_state::Run;
use crate::plan::simulate;
use crate::workflow::pod_admission;
use crate::workflow::security::acl_rewrite;
use crate::workflow::security::required_secrets;
use crate::workflow::update;
use crate::workflow::update::options::UpdateOptions;
use crate::zookeeper::acl_edit::AclEdit;

pub(super) struct Account<'a> {
    pub(super) context: &'a Context<'a>,
    pub(super) seen: Observed,
    pub(super) ensemble: Ensemble,
    pub(super) user: String,
    pub(super) secret_name: String,
    pub(super) secret: Option<Secret>,
    /// Whether the identity or the intent lists the user.
    pub(super) is_listed: bool,
    timeout: Duration,
}

impl<'a> Account<'a> {
    /// Looks up a user, who need not exist. Fails if an unrelated Secret has the name of the user's.
    pub(super) async fn find(
        context: &'a Context<'a>,
        name: &EnsembleName,
        user: String,
        timeout: Duration,
    ) -> Result<Self, Error> {
        let (seen, ensemble) = require_intent(context, name, "manage the users of").await?;
        // The old servers know neither the superuser nor a new user.
        if let Some(adoption) = seen.unfinished_adoption() {
            let source = &adoption.source.name;
            let text = format!("ensemble {name} is adopting ensemble {source}");
            let resume = context.in_namespace(&adoption.command(name));
            return Err(
                Error::new(Kind::Refused, text).hint(format!("finish that first: {resume}"))
            );
        }
        let secret_name = name.user_secret(&user);
        let secret: Option<Secret> = context.cluster.get(&secret_name).await?;
        let is_users = |it: &Secret| {
            object_facts::is_ours(&it.metadata, name)
                || credential_secrets::text(it, USERNAME) == Some(&user)
        };
        if secret.as_ref().is_some_and(|it| !is_users(it)) {
            return Err(required_secrets::name_taken_error(
                context,
                name,
                &secret_name,
            ));
        }
        if ensemble.security.tls_goal.is_some() {
            let error = Error::new(
                Kind::Refused,
                format!("the TLS mode of ensemble {name} is being changed"),
            );
            return Err(error.hint(
                context.in_namespace(&format!("finish that first: kubectl zk update {name}")),
            ));
        }
        let is_listed = context
            .cluster
            .registered_secrets(name)
            .await?
            .contains(&secret_name)
            || ensemble.security.sasl_users.contains_key(&user);
        Ok(Self {
            context,
            seen,
            ensemble,
            user,
            secret_name,
            secret,
            is_listed,
            timeout,
        })
    }

    pub(super) fn value(&self, key: &str) -> Option<&str> {
        credential_secrets::text(self.secret.as_ref()?, key)
    }

    /// Returns the Secret and its password.
    pub(super) fn require_password(&self) -> Result<(&Secret, &str), Error> {
        self.secret
            .as_ref()
            .zip(self.value(PASSWORD))
            .ok_or_else(|| self.not_found_error())
    }

    pub(super) fn not_found_error(&self) -> Error {
        let name = &self.seen.name;
        let missing = if self.is_listed {
            "password for user"
        } else {
            "user"
        };
        Error::new(
            Kind::NotFound,
            format!("ensemble {name} has no {missing} {}", self.user),
        )
        .hint(
            self.context
                .in_namespace(&format!("kubectl zk user list {name}")),
        )
    }

    pub(super) fn digest_id(&self, password: &str) -> String {
        identity_secret::digest_id(&self.user, password)
    }

    /// Returns a password revision that neither the Secret nor the servers have had.
    pub(super) fn next_revision(&self) -> u32 {
        let loaded = self.ensemble.security.sasl_users.get(&self.user).copied();
        loaded
            .max(
                self.secret
                    .as_ref()
                    .map(credential_secrets::password_revision),
            )
            .unwrap_or(0)
            .wrapping_add(1)
    }

    /// With SASL, fails unless the servers can be restarted. Otherwise, a Secret would get a password
    /// that they reject.
    pub(super) async fn require_restartable(&self) -> Result<(), Error> {
        let Self { context, seen, .. } = self;
        if !self.ensemble.security.has_sasl() {
            return Ok(());
        }
        required_secrets::require_mountable(context, Some(&self.ensemble)).await?;
        let attempt = Attempt {
            action: "change the users of",
            stuck_hint: RUN_AGAIN.to_owned(),
            resume_hint: RUN_AGAIN.to_owned(),
        };
        lease::check_conflict(context, seen, &ChangeGoal::of(Operation::Update), &attempt).await?;
        match simulate::plan(seen.clone(), Run::default(), |seen, run| {
            restart::next(&restart::Targets::All, seen, run)
        }) {
            Ok(plan) => {
                let how = RollingFlags::with_timeout(self.timeout);
                pod_admission::check_unchanged(context, seen, &plan.steps, &how).await
            }
            Err(refusal) => Err(refusal_error(context, seen, &refusal, &attempt).await),
        }
    }

    pub(super) fn confirm(&self, question: &str) -> Result<(), Error> {
        let is_confirmed = self.context.ui.confirm(question)?;
        is_confirmed
            .then_some(())
            .ok_or_else(|| Error::new(Kind::Refused, "nothing was changed"))
    }

    pub(super) async fn rewrite_acls(&self, root: &str, edit: AclEdit<'_>) -> Result<(), Error> {
        Box::pin(acl_rewrite::rewrite(
            self.context,
            &self.seen,
            root,
            &|acl| edit.apply(acl),
        ))
        .await
    }

    /// With SASL, restarts the servers that do not have the current users. `is_deleted` leaves this
    /// user out.
    pub(super) async fn update_servers(&self, is_deleted: bool) -> Result<(), Error> {
        if !self.ensemble.security.has_sasl() {
            return Ok(());
        }
        let (seen, current) = require_intent(self.context, &self.seen.name, "update").await?;
        let mut desired =
            required_secrets::with_current_users(self.context, &current, current.clone()).await?;
        *desired.security = desired.security.at_goal();
        if is_deleted {
            desired.security.sasl_users.remove(&self.user);
        }
        if desired == current && !seen.updating && seen.change.is_none() {
            return Ok(());
        }
        self.context.ui.status(
            "servers read their SASL users when they start, so they are restarted one at a time",
        );
        let options =
            UpdateOptions::of_other_verb(current.name, RollingFlags::with_timeout(self.timeout));
        Box::pin(update::run(self.context, &options, &seen, &desired))
            .await
            .map(drop)
    }
}
