//! Observes one user for the planner, and explains its refusals.

use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;
use serde_json::json;

use crate::cluster::observe::client_secrets::in_client_namespace;
use crate::cluster::observe::security_state;
use crate::cluster::observe::user_logins::Logins;
use crate::cluster::observe::user_logins::summarize;
use crate::cluster::observe::user_logins::try_sasl_logins;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_intent;
use crate::engine::refusal_hints::Attempt;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::announcement::user_goal::UserGoal;
use crate::ensemble::certificate::client_record::ClientRecord;
use crate::ensemble::observed::loaded_users::differing;
use crate::ensemble::observed::user_logins::PasswordProblem;
use crate::ensemble::observed::user_logins::refusing;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::manifest::client_secret;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::USERNAME;
use crate::manifest::identity_secret;
use crate::manifest::user_records;
use crate::security::plan::user::SaslState;
use crate::security::plan::user::UserRefusal;
use crate::security::plan::user::UserState;
use crate::text::Text;
use crate::text::text;
use crate::workflow::credentials::acl_rewrite::superuser_session;
use crate::workflow::credentials::required_secrets;

/// Completes "cannot … ensemble zk".
pub(super) const ACTION: &str = "change the users of";

/// A requested change to one user.
pub(crate) struct UserChange {
    pub(crate) name: EnsembleName,
    pub(crate) goal: UserGoal,
    pub(crate) dry_run: DryRun,
    pub(crate) force_conflicts: bool,
    pub(crate) timeout: Duration,
}

/// One observation of a user, who need not exist. It has passwords, and so no `Debug`.
pub(super) struct Account<'a> {
    pub(super) context: &'a Context<'a>,
    pub(super) change: &'a UserChange,
    pub(super) user: &'a str,
    pub(super) seen: Observed,
    pub(super) ensemble: Ensemble,
    pub(super) identity: Secret,
    pub(super) secret_name: String,
    pub(super) secret: Option<Secret>,
    /// The Secrets that `tls client` wrote for the user in the ensemble's namespace.
    pub(super) certificates: Vec<Secret>,
    /// The readable ones in other namespaces, which are not deleted.
    pub(super) exported: Vec<ClientRecord>,
    pub(super) state: UserState,
    /// Whether the plugin's own passwords are lost together with the user's. No ACL can then be
    /// read before the servers restart, and no other command may restart them.
    pub(super) is_locked_out: bool,
}

pub(super) fn attempt() -> Attempt<'static> {
    Attempt::of(ACTION)
}

impl<'a> Account<'a> {
    /// Fails if an unrelated Secret has the name of the user's.
    pub(super) async fn observe(
        context: &'a Context<'a>,
        change: &'a UserChange,
    ) -> Result<Box<Self>, Error> {
        let (seen, ensemble) = require_intent(context, &change.name, "manage the users of").await?;
        require_no_migration(&seen, &ensemble)?;
        Self::observe_secrets(context, change, seen, ensemble).await
    }

    /// Like `observe`, for an ensemble that has been observed.
    pub(super) async fn observe_secrets(
        context: &'a Context<'a>,
        change: &'a UserChange,
        seen: Observed,
        ensemble: Ensemble,
    ) -> Result<Box<Self>, Error> {
        let (cluster, name, user) = (context.cluster, &change.name, change.goal.user.as_str());
        let secret_name = name.user_secret(user);
        let mut secrets = security_state::secrets(
            cluster,
            &cluster.namespace,
            [secret_name.clone(), name.identity()],
        )
        .await?;
        let secret = secrets.remove(&secret_name);
        let identity = secrets.remove(&name.identity()).ok_or_else(|| {
            Error::new(
                Kind::NotFound,
                format!("Secret {} is missing", name.identity()),
            )
            .hint(command!("kubectl zk status {}", name))
        })?;
        let registry = user_records::registry(&identity.metadata);
        let (mut certificates, mut exported) = (Vec::new(), Vec::new());
        let mut records = registry.clients(name);
        records.retain(|it| change.goal.action == UserAction::Delete && it.user == user);
        for record in records {
            let found = in_client_namespace(cluster, &record)
                .get(&record.name)
                .await;
            let is_own =
                |it: &Secret| client_secret::matches(it, &cluster.namespace, name, &record);
            if record.namespace.is_none() {
                certificates.extend(found?.filter(is_own));
            } else if found.is_ok_and(|it| it.as_ref().is_some_and(is_own)) {
                exported.push(record);
            }
        }
        let state = UserState {
            secret: secret.as_ref().map(|it| summarize(it, &ensemble)),
            is_registered: registry.names.contains(&secret_name),
            is_deleting: user_records::deleting_users(&identity).contains(user),
            applied: user_records::applied_password(&identity, user, secret.as_ref()),
            has_certificate: !certificates.is_empty(),
            sasl: None,
        };
        let mut account = Box::new(Self {
            context,
            change,
            user,
            seen,
            ensemble,
            identity,
            secret_name,
            secret,
            certificates,
            exported,
            state,
            is_locked_out: false,
        });
        if account.ensemble.security.has_sasl() {
            account.is_locked_out = Box::pin(account.lacks_own_login()).await;
            account.state.sasl = Some(account.observe_servers().await);
        }
        account.require_related_secret()?;
        Ok(account)
    }

    async fn lacks_own_login(&self) -> bool {
        let usable = self.state.secret.as_ref().filter(|it| it.problem.is_none());
        let loaded = self.ensemble.security.sasl_users.get(self.user);
        let is_loaded = loaded.is_none_or(|it| usable.is_some_and(|secret| secret.revision == *it));
        if is_loaded || self.seen.serving().next().is_none() {
            return false;
        }
        let Ok(session) = superuser_session(self.context, &self.seen).await else {
            return true;
        };
        drop(session.close().await);
        false
    }

    async fn observe_servers(&self) -> SaslState {
        let Self { seen, user, .. } = self;
        let revision = self.ensemble.security.sasl_users.get(*user).copied();
        let differing = differing(
            seen.template_users().chain(seen.pod_users()),
            user,
            revision,
        );
        let has_property = self.state.secret.as_ref().is_some_and(|it| it.has_property);
        let can_crash = revision.is_some() && has_property && seen.expands_passwords();
        let mut state = SaslState {
            revision,
            is_rolled_out: differing.is_empty()
                && !seen.updating
                && !can_crash
                && !self.is_locked_out,
            is_serving: seen.serving().next().is_some() && !self.is_locked_out,
            ..SaslState::default()
        };
        if let Some(secret) = &self.secret
            && Some(credential_secrets::password_revision(secret)) == revision
            && self.change.goal.action != UserAction::Delete
        {
            let logins = try_sasl_logins(self.context.cluster, seen, user, secret, Logins::All);
            state.refusing = refusing(&logins.await);
        }
        state
    }

    fn require_related_secret(&self) -> Result<(), Error> {
        if self.state.owns_secret() || self.state.is_listed() || self.is_resumed() {
            return Ok(());
        }
        require_username(&self.seen.name, self.user, self.secret.as_ref())
    }

    /// Whether the same change is announced already.
    pub(super) fn is_resumed(&self) -> bool {
        let goal = ChangeGoal::of_user(&self.change.goal);
        self.seen.change.as_ref().is_some_and(|it| it.aim == goal)
    }

    pub(super) fn value(&self, key: &str) -> Option<&str> {
        credential_secrets::text(self.secret.as_ref()?, key)
    }

    /// Returns the id in the digest scheme of the password under this key.
    pub(super) fn digest_id(&self, key: &str) -> Option<String> {
        Some(identity_secret::digest_id(self.user, self.value(key)?))
    }

    /// Returns the ids of all passwords in the Secret.
    pub(super) fn digest_ids(&self) -> Vec<String> {
        let secret = self.secret.as_ref();
        secret
            .map(|it| user_records::digest_ids(self.user, it))
            .unwrap_or_default()
    }

    /// Returns the command line of another change to this user.
    pub(super) fn command(&self, action: UserAction) -> Text {
        let goal = UserGoal {
            user: self.user.to_owned(),
            action,
        };
        goal.command(&self.seen.name).into()
    }

    pub(super) fn refusal_error(&self, refusal: UserRefusal) -> Error {
        let (name, user) = (&self.seen.name, self.user);
        let not_found = |what: &str| {
            Error::new(
                Kind::NotFound,
                format!("ensemble {name} has no {what} {user}"),
            )
            .hint(command!("kubectl zk user list {}", name))
        };
        let problem = match refusal {
            UserRefusal::NoUser => return not_found("user"),
            UserRefusal::NoSecret => return not_found("password for user"),
            UserRefusal::BeingDeleted => {
                let [delete, create] =
                    [UserAction::Delete, UserAction::Create(None)].map(|it| self.command(it));
                return Error::new(Kind::Refused, format!("user {user} is being deleted"))
                    .hint(text!("to finish that: {}", delete))
                    .hint(text!("to keep the user: {}", create));
            }
            UserRefusal::Unusable(problem) => problem,
        };
        let others = match &self.state.secret {
            Some(secret)
                if problem == PasswordProblem::Missing && !secret.other_keys.is_empty() =>
            {
                format!(", but has {}", secret.other_keys.join(", "))
            }
            _ => String::new(),
        };
        Error::new(
            Kind::Refused,
            format!("Secret {} {problem}{others}", self.secret_name),
        )
        .hint("correct the Secret, and run the same command again")
        .hint(text!(
            "or store a random password in it: {}",
            self.command(UserAction::NewPassword)
        ))
    }
}

/// Fails if a Secret that the plugin did not create is not meant for this user.
pub(crate) fn require_username(
    name: &EnsembleName,
    user: &str,
    secret: Option<&Secret>,
) -> Result<(), Error> {
    let Some(secret) = secret else {
        return Ok(());
    };
    let secret_name = name.user_secret(user);
    let reason = match credential_secrets::text(secret, USERNAME) {
        Some(named) if named.trim_end() == user => return Ok(()),
        Some(_) => format!("its key `{USERNAME}` names another user"),
        None => format!("it lacks the key `{USERNAME}`"),
    };
    let patch = command!(
        "kubectl patch secret {} -p {}",
        secret_name,
        json!({"stringData": {USERNAME: user}})
    );
    Err(required_secrets::name_taken_error(name, &secret_name)
        .caused_by(reason)
        .hint(text!("if it is meant for this user: {}", patch)))
}

fn require_no_migration(seen: &Observed, ensemble: &Ensemble) -> Result<(), Error> {
    let name = &seen.name;
    // The old servers of an adoption know neither the superuser nor a new user.
    let (text, command) = if let Some(adoption) = seen.unfinished_adoption() {
        (
            format!(
                "ensemble {name} is adopting ensemble {}",
                adoption.source.name
            ),
            adoption.command(name),
        )
    } else if ensemble.security.tls_goal.is_some() {
        (
            format!("the TLS mode of ensemble {name} is being changed"),
            command!("kubectl zk update {}", name),
        )
    } else {
        return Ok(());
    };
    Err(Error::new(Kind::Refused, text).hint(text!("finish that first: {}", command)))
}
