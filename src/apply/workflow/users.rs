//! Gives an ensemble the users that its file declares, and their paths.
//!
//! Servers read SASL users only when they start. So the passwords are stored first, one create or
//! update loads them all, and the workflow of `user` then has no server left to restart. An existing
//! password is never changed.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;

use crate::apply::observation::Candidate;
use crate::apply::plan::consent::Risk;
use crate::apply::workflow::lookup::refusal;
use crate::apply::workflow::shared_paths;
use crate::apply::workflow::shared_paths::Shares;
use crate::cluster::change::secret_writes::record_applied_ids;
use crate::cluster::change::secret_writes::write_secret;
use crate::cluster::observe::security_state;
use crate::cluster::observe::user_logins::summarize;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::ids_and_passwords::new_password;
use crate::engine::lease::ChangeLease;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::ensemble::Chroot;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeDetail;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::announcement::user_goal::UserGoal;
use crate::ensemble::apply_history::PendingShare;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::declaration::Action;
use crate::ensemble::declaration::Change;
use crate::ensemble::declaration::Declaration;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::observed::user_logins::AppliedPassword;
use crate::ensemble::observed::user_logins::PasswordRotation;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::PASSWORD_REVISION;
use crate::manifest::identity_secret;
use crate::manifest::identity_secret::PASSWORD;
use crate::manifest::user_records;
use crate::plan::unattended::ownership;
use crate::security::SaslState;
use crate::security::UserChange;
use crate::security::UserState;
use crate::security::predict;
use crate::security::require_no_lockout;
use crate::security::require_username;
use crate::security::run_declared;
use crate::text::text;
use crate::workflow::credentials::user_paths;
use crate::workflow::credentials::user_paths::PathAcls;

/// What separates the users from their declaration.
pub(crate) struct UserChanges {
    /// The users to create, to give a path to, and to delete.
    pub(crate) users: Vec<Change>,
    /// The credentials that this would revive.
    pub(crate) revivals: Vec<Risk>,
    pub(crate) shares: Shares,
    /// The error for the declared paths that their users cannot get.
    pub(crate) foreign_paths: Option<Error>,
}

/// Changes nothing. `is_applied` is whether this file has been applied in full.
pub(crate) async fn changes(
    context: &Context<'_>,
    seen: Option<&Observed>,
    declaration: &Declaration,
    is_applied: bool,
    is_repeated: bool,
) -> Result<UserChanges, Error> {
    let roster = Roster::read(context, seen, declaration).await?;
    // The file may have the very change that makes the servers reachable.
    let acls = roster.read_acls(context).await;
    let knows_acls = acls.is_ok();
    let acls = acls.unwrap_or_else(|error| {
        context.ui.warning(&text!(
            "whether the users have their paths is unknown: {}",
            error
        ));
        PathAcls::new()
    });
    let mut goals = Box::pin(roster.goals(context, &acls)).await?;
    let pending = seen
        .and_then(Observed::apply_history)
        .map(|it| it.pending_shares.clone())
        .unwrap_or_default();
    let mut shares = pending.clone();
    // What is due shows only later if a path is new or unread, or a deleted user's clients still write.
    let deletes = goals.iter().any(|it| it.action == UserAction::Delete);
    for grant in declared_grants(declaration)
        .iter()
        .filter(|_| knows_acls || !is_repeated)
    {
        let path = grant.path().filter(|it| deletes || !acls.contains_key(*it));
        shares.extend(path.map(|it| PendingShare {
            user: grant.user.clone(),
            path: it.to_owned(),
            is_new: false,
        }));
    }
    // A repeated run only finishes a share, because a person may have removed any other entry.
    if let Some(seen) = seen.filter(|_| !is_repeated || !pending.is_empty()) {
        let due = shared_paths::find(
            context,
            seen,
            declaration,
            (&roster.listed, &acls),
            &pending,
            !is_applied,
        );
        for share in Box::pin(due)
            .await?
            .iter()
            .filter(|it| !is_repeated || it.is_in(&pending))
        {
            goals.push(goal(
                share.user,
                UserAction::Create(share.path.parse().ok()),
            ));
            shares.insert(share.pending());
        }
    }
    let users: BTreeSet<&str> = goals.iter().map(|it| it.user.as_str()).collect();
    let change = |user: &str| {
        let own = goals.iter().filter(|it| it.user == user);
        let paths: Vec<&str> = own.filter_map(UserGoal::path).collect();
        Change {
            action: match (declaration.users.contains_key(user), roster.exists(user)) {
                (false, _) => Action::Delete,
                (true, false) => Action::Create,
                (true, true) => Action::Update,
            },
            subject: subject(user),
            detail: if paths.is_empty()
                && roster.exists(user)
                && declaration.users.contains_key(user)
            {
                "its Secret has another password".to_owned()
            } else if paths.is_empty() {
                String::new()
            } else {
                format!("access to {}", paths.join(", "))
            },
        }
    };
    let revivals = roster.revivals(context, &goals, &acls, knows_acls).await?;
    Ok(UserChanges {
        users: users.into_iter().map(change).collect(),
        revivals,
        shares,
        foreign_paths: roster.foreign_paths(&acls),
    })
}

/// Returns the declared ensemble with the SASL users that its servers must load. Changes nothing.
pub(crate) async fn intent(
    context: &Context<'_>,
    seen: Option<&Observed>,
    declaration: &Declaration,
) -> Result<Ensemble, Error> {
    if !declaration.ensemble.security.has_sasl() {
        return Ok(declaration.ensemble.clone());
    }
    Ok(Roster::read(context, seen, declaration).await?.intent())
}

/// Like `intent`, but also stores the passwords of new users.
pub(crate) async fn prepare(
    context: &Context<'_>,
    seen: Option<&Observed>,
    declaration: &Declaration,
    changes: &[Change],
) -> Result<Ensemble, Error> {
    if changes.is_empty() {
        return intent(context, seen, declaration).await;
    }
    let roster = Roster::read(context, seen, declaration).await?;
    Box::pin(roster.store_passwords(context)).await?;
    Ok(roster.intent())
}

/// Completes the changes, once the servers run the intent that `prepare` returned. Returns the error
/// for the declared paths that their users did not get.
pub(crate) async fn apply(
    context: &Context<'_>,
    declaration: &Declaration,
    changes: &[Change],
    allowed: &[Risk],
    shares: &Shares,
    timeout: Duration,
) -> Result<Option<Error>, Error> {
    let seen = require_managed(context, &declaration.ensemble.name, "manage the users of").await?;
    let roster = Roster::read(context, Some(&seen), declaration).await?;
    let is_planned = |action, user: &str| {
        changes
            .iter()
            .any(|it| it.action == action && it.subject == subject(user))
    };
    let acls = roster.read_acls(context).await?;
    let mut goals = Box::pin(roster.goals(context, &acls)).await?;
    // Nobody has agreed to delete a user that was created in the meantime.
    goals.retain(|it| it.action != UserAction::Delete || is_planned(Action::Delete, &it.user));
    for user in declaration.users.keys() {
        // The rollout has listed such a user, but has not tried its login.
        if is_planned(Action::Create, user) {
            include(&mut goals, user);
        }
    }
    Box::pin(roster.store_passwords(context)).await?;
    // The survey may have lacked the ACLs.
    if let Some(risk) = roster
        .revivals(context, &goals, &acls, true)
        .await?
        .iter()
        .find(|it| !allowed.contains(it))
    {
        return Err(refusal(&seen.name, &format!("the file {}", risk.effect)).hint(RUN_AGAIN));
    }
    // The first user of a new path creates it, and the others then share it.
    let mut created = BTreeSet::new();
    for mut goal in goals {
        if goal
            .path()
            .is_some_and(|it| !acls.contains_key(it) && !created.insert(it.to_owned()))
        {
            goal.action = UserAction::Create(None);
        }
        run(context, &seen, goal, timeout).await?;
    }
    let (users, acls) = (
        declaration.users.keys().cloned().collect(),
        roster.read_acls(context).await?,
    );

    for share in Box::pin(shared_paths::find(
        context,
        &seen,
        declaration,
        (&users, &acls),
        shares,
        true,
    ))
    .await?
    {
        if share.is_in(shares) {
            Box::pin(share.apply(context, &seen, &declaration.ensemble)).await?;
        }
    }
    Ok(roster.foreign_paths(&acls))
}

/// Returns the users that exist, and those that were deleted and do not.
pub(super) async fn existing_and_deleted(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<(BTreeSet<String>, BTreeSet<String>), Error> {
    let identity: Option<Secret> = context.cluster.get(&seen.name.identity()).await?;
    let identity = identity.unwrap_or_default();
    let existing =
        &listed(&seen.name, Some(seen), &identity) - &user_records::deleting_users(&identity);
    let deleted = &user_records::revoked_users(&identity) - &existing;
    Ok((existing, deleted))
}

/// Whether this is a kind of change that `apply` makes to users.
pub(crate) fn is_own_change(goal: &ChangeGoal) -> bool {
    own_goal(goal).is_some()
}

/// Finishes the announced creation or deletion of a user. A user that is declared again is kept
/// instead, and a path that is no longer declared is not granted.
pub(crate) async fn resume(
    context: &Context<'_>,
    seen: &Observed,
    declaration: &Declaration,
    timeout: Duration,
) -> Result<(), Error> {
    let Some((left, mut goal)) = seen
        .change
        .as_ref()
        .and_then(|it| Some((it, own_goal(&it.aim)?)))
    else {
        return Ok(());
    };
    match (&goal.action, declaration.users.get(&goal.user)) {
        (UserAction::Delete, Some(_)) => goal.action = UserAction::Create(None),
        (UserAction::Create(Some(path)), paths) if paths.is_none_or(|it| !it.contains(path)) => {
            return ChangeLease::new(context, &seen.name, left.clone(), true)
                .release()
                .await;
        }
        _ => {}
    }
    run(context, seen, goal, timeout).await
}

/// Returns the users, with the paths that their ACLs reveal.
pub(crate) async fn current(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<BTreeMap<String, Vec<Chroot>>, Error> {
    let (names, _) = existing_and_deleted(context, seen).await?;
    let mut users: BTreeMap<_, _> = names.into_iter().map(|it| (it, Vec::new())).collect();
    if let Some(ensemble) = seen.ensemble().filter(|_| !users.is_empty())
        && let Err(error) = Box::pin(user_paths::find(context, seen, ensemble, &mut users)).await
    {
        context
            .ui
            .warning(&text!("paths of the users may be missing: {}", error));
    }
    Ok(users)
}

pub(super) fn subject(user: &str) -> String {
    format!("user/{user}")
}

fn goal(user: &str, action: UserAction) -> UserGoal {
    UserGoal {
        user: user.to_owned(),
        action,
    }
}

fn own_goal(goal: &ChangeGoal) -> Option<UserGoal> {
    match &goal.detail {
        ChangeDetail::User(goal)
            if matches!(goal.action, UserAction::Create(_) | UserAction::Delete) =>
        {
            Some(goal.clone())
        }
        _ => None,
    }
}

async fn run(
    context: &Context<'_>,
    seen: &Observed,
    goal: UserGoal,
    timeout: Duration,
) -> Result<(), Error> {
    let change = UserChange {
        name: seen.name.clone(),
        goal,
        dry_run: DryRun::None,
        force_conflicts: false,
        timeout,
    };
    Box::pin(run_declared(context, &change)).await
}

/// Returns the users that the identity or the intent lists, except the plugin's own.
fn listed(name: &EnsembleName, seen: Option<&Observed>, identity: &Secret) -> BTreeSet<String> {
    let secrets = identity_secret::registered(identity);
    let loaded = seen.and_then(Observed::ensemble).into_iter();
    let loaded = loaded.flat_map(|it| it.security.sasl_users.keys().cloned());
    let registered = secrets.iter().filter_map(|it| name.user_of_secret(it));
    registered
        .chain(loaded)
        .filter(|it| it != PLUGIN_USER)
        .collect()
}

/// What exists of the declared users. It has passwords, and so no `Debug`.
struct Roster<'a> {
    seen: Option<&'a Observed>,
    declaration: &'a Declaration,
    listed: BTreeSet<String>,
    identity: Secret,
    secrets: BTreeMap<String, Secret>,
}

impl<'a> Roster<'a> {
    /// Fails if the Secret of a declared user cannot be used.
    async fn read(
        context: &Context<'_>,
        seen: Option<&'a Observed>,
        declaration: &'a Declaration,
    ) -> Result<Self, Error> {
        let (cluster, Ensemble { name, security, .. }) = (context.cluster, &declaration.ensemble);
        let users = declaration.users.keys().map(String::as_str);
        let users = users.chain(security.has_sasl().then_some(PLUGIN_USER));
        let names = users
            .map(|it| name.user_secret(it))
            .chain([name.identity()]);
        let mut secrets = security_state::secrets(cluster, &cluster.namespace, names).await?;
        let identity = secrets.remove(&name.identity()).unwrap_or_default();
        let roster = Self {
            seen,
            declaration,
            listed: listed(name, seen, &identity),
            identity,
            secrets,
        };
        for user in declaration.users.keys() {
            roster.check_secret(user)?;
        }
        Ok(roster)
    }

    fn exists(&self, user: &str) -> bool {
        self.listed.contains(user) && !user_records::deleting_users(&self.identity).contains(user)
    }

    fn secret(&self, user: &str) -> Option<&Secret> {
        self.secrets
            .get(&self.declaration.ensemble.name.user_secret(user))
    }

    fn loaded_revision(&self, user: &str) -> Option<u32> {
        self.seen?
            .ensemble()?
            .security
            .sasl_users
            .get(user)
            .copied()
    }

    fn password_state(&self, user: &str) -> UserState {
        UserState {
            secret: self
                .secret(user)
                .map(|it| summarize(it, &self.declaration.ensemble)),
            sasl: Some(SaslState {
                revision: self.loaded_revision(user),
                ..SaslState::default()
            }),
            ..UserState::default()
        }
    }

    fn check_secret(&self, user: &str) -> Result<(), Error> {
        let (name, state) = (&self.declaration.ensemble.name, self.password_state(user));
        if !state.owns_secret() && !self.listed.contains(user) {
            require_username(name, user, self.secret(user))?;
        }
        let (problem, remedy) = match state.problem() {
            None => return Ok(()),
            Some(_) if state.secret.is_none() => ("is missing".to_owned(), "restore"),
            Some(problem) => (problem.to_string(), "correct"),
        };
        let text = format!("Secret {} of user {user} {problem}", name.user_secret(user));
        let error = Error::new(Kind::Refused, text).hint(format!(
            "{remedy} the Secret, and run the same command again"
        ));
        if self.exists(user) {
            let command = goal(user, UserAction::NewPassword).command(name);
            return Err(error.hint(text!(
                "or give the user and its clients a new password: {}",
                command
            )));
        }
        predict(&UserAction::Create(None), state)
            .map(drop)
            .map_err(|_| error)
    }

    fn intent(&self) -> Ensemble {
        let users = self.declaration.users.keys().map(String::as_str);
        let users = users.chain([PLUGIN_USER]);
        let mut ensemble = self.declaration.ensemble.clone();
        if ensemble.security.has_sasl() {
            ensemble.security.sasl_users =
                users.map(|it| (it.to_owned(), self.revision(it))).collect();
        }
        ensemble
    }

    /// Returns the revision of the password that the servers must load.
    fn revision(&self, user: &str) -> u32 {
        let (state, loaded) = (self.password_state(user), self.loaded_revision(user));
        let mut pods = self.seen.into_iter().flat_map(Observed::pod_users);
        match (&state.secret, loaded) {
            // Only `user passwd` continues a rotation.
            (_, Some(loaded)) if state.rotation() != PasswordRotation::default() => loaded,
            (Some(secret), _) if secret.problem.is_none() => secret.revision,
            // `create` writes the intent before this Secret, and resumes only the same intent.
            _ if user == PLUGIN_USER && !pods.any(|(_, it)| it.contains_key(user)) => {
                loaded.unwrap_or(1)
            }
            _ => state.next_revision(),
        }
    }

    /// Stores each password before its user is listed, so a listed user without one has lost it.
    async fn store_passwords(&self, context: &Context<'_>) -> Result<(), Error> {
        let (cluster, ensemble) = (context.cluster, &self.declaration.ensemble);
        for user in self.declaration.users.keys().filter(|it| !self.exists(it)) {
            let existing = self.secret(user);
            let mut secret = existing
                .cloned()
                .unwrap_or_else(|| credential_secrets::user(ensemble, user, "", 0));
            if self.password_state(user).problem().is_some() {
                let (password, revision) = (new_password()?, self.revision(user).to_string());
                let values = [
                    (PASSWORD, Some(password.as_str())),
                    (PASSWORD_REVISION, Some(revision.as_str())),
                ];
                secret = credential_secrets::with_values(&secret, &values);
                write_secret(cluster, existing, &secret).await?;
                let name = ensemble.name.user_secret(user);
                context
                    .ui
                    .status(&format!("the password of user {user} is in Secret {name}"));
            }
            // A listed user without this record would inherit the ACLs of any namesake.
            if !self.listed.contains(user)
                && let Some(identity) = cluster.get::<Secret>(&ensemble.name.identity()).await?
                && user_records::applied_ids(&identity, user).is_empty()
            {
                let id = user_records::current_id(user, &secret);
                record_applied_ids(cluster, &identity, user, id.as_slice(), None).await?;
            }
        }
        Ok(())
    }

    /// Whether another tool has replaced the password that the user's ACLs have.
    fn has_replaced_password(&self, user: &str) -> bool {
        user_records::applied_password(&self.identity, user, self.secret(user))
            == AppliedPassword::Other
            && self.password_state(user).rotation() == PasswordRotation::default()
    }

    /// Returns the ACLs of the declared paths that exist.
    async fn read_acls(&self, context: &Context<'_>) -> Result<PathAcls, Error> {
        let declared = self.declaration.users.values().flatten();
        let all: Vec<&str> = declared.filter_map(Chroot::path).collect();
        match self.seen {
            Some(seen) if !all.is_empty() => {
                Box::pin(user_paths::read_acls(context, seen, &all)).await
            }
            _ => Ok(PathAcls::new()),
        }
    }

    /// Returns what is left to do. Deletions come first, or a rollout could load their users again.
    async fn goals(&self, context: &Context<'_>, acls: &PathAcls) -> Result<Vec<UserGoal>, Error> {
        let declared = &self.declaration.users;
        let removed = self.listed.iter().filter(|it| !declared.contains_key(*it));
        let mut goals: Vec<UserGoal> = removed.map(|it| goal(it, UserAction::Delete)).collect();
        for grant in declared_grants(self.declaration) {
            if self.is_due(context, &grant, acls).await? {
                goals.push(grant);
            }
        }
        for user in declared.keys() {
            if !self.exists(user) || self.has_replaced_password(user) {
                include(&mut goals, user);
            }
        }
        Ok(goals)
    }

    async fn revivals(
        &self,
        context: &Context<'_>,
        goals: &[UserGoal],
        acls: &PathAcls,
        knows_acls: bool,
    ) -> Result<Vec<Risk>, Error> {
        let (ensemble, mut all) = (&self.declaration.ensemble, Vec::new());
        for UserGoal { user, action } in goals {
            let UserAction::Create(path) = action else {
                continue;
            };
            let candidate = Candidate {
                user,
                exists: self.exists(user),
                secret: self.secret(user),
                identity: &self.identity,
                ensemble,
                entries: acls.values().flatten().collect(),
            };
            // Reverting a file withdraws the deletion that it has failed to finish.
            if candidate.is_being_deleted() && self.seen.is_some_and(ownership::is_own) {
                continue;
            }
            let mut note = |credential: &str| {
                all.push(Risk::weakening(
                    &subject(user),
                    &format!("makes {credential} of user {user} work again"),
                ));
            };
            if candidate.has_revoked_password() {
                note("a revoked password");
            }
            // The file may make the servers reachable, and the next round then has the ACLs.
            let is_known = knows_acls || !candidate.exists;
            if path.is_some()
                && is_known
                && candidate.was_deleted()
                && ensemble.security.tls.is_on()
            {
                let names = [
                    TrustDomain::Client.ca_secret(&ensemble.name),
                    TrustDomain::Client.server_secret(&ensemble.name),
                ];
                let secrets =
                    security_state::secrets(context.cluster, &context.cluster.namespace, names)
                        .await?;
                let trusted: Vec<_> = secrets
                    .values()
                    .flat_map(|it| credential_secrets::certificates(it).trusted)
                    .collect();
                if candidate.may_have_revoked_certificate(&trusted) {
                    note("any revoked certificate");
                }
            }
        }
        Ok(all)
    }

    /// Returns the error for the declared paths that neither their user nor another one has.
    fn foreign_paths(&self, acls: &PathAcls) -> Option<Error> {
        let declared = self.declaration.users.keys().cloned();
        let users: BTreeSet<String> = declared.chain(self.listed.iter().cloned()).collect();
        let lacking: Vec<String> = declared_grants(self.declaration)
            .iter()
            .filter_map(|grant| {
                let (user, (path, acl)) = (&grant.user, acls.get_key_value(grant.path()?)?);
                let is_owned = acl.iter().any(|it| user_paths::owner(it, &users).is_some());
                (!is_owned && !user_paths::has_entry(acl, user))
                    .then(|| format!("{path:?} does not belong to user {user}"))
            })
            .collect();
        let text = format!(
            "the rest of the file is applied, but {}",
            lacking.join(", and ")
        );
        let hint = "run the commands that the warnings name, or remove those paths from the file";
        (!lacking.is_empty()).then(|| Error::new(Kind::Refused, text).hint(hint))
    }

    async fn is_due(
        &self,
        context: &Context<'_>,
        grant: &UserGoal,
        acls: &PathAcls,
    ) -> Result<bool, Error> {
        let (user, ensemble) = (grant.user.as_str(), &self.declaration.ensemble);
        let existing = grant.path().and_then(|it| acls.get_key_value(it));
        let Some((seen, (path, acl))) = self.seen.zip(existing) else {
            return Ok(true);
        };
        if self.exists(user) && user_paths::is_granted(acl, user, ensemble) {
            return Ok(false);
        }
        // `shared_paths` adds the user to the path of another.
        if !user_paths::has_entry(acl, user)
            && acl
                .iter()
                .any(|it| user_paths::owner(it, &self.listed).is_some())
        {
            return Ok(false);
        }
        // The user's own client may have created the znode first, or replaced its ACL. That must
        // not keep certificates from being renewed.
        if self.secret(user).is_some() && !user_paths::has_entry(acl, user) {
            user_paths::warn_of_foreign(context, ensemble, user, path);
            return Ok(false);
        }
        let known = self
            .secret(user)
            .map(|it| user_records::digest_ids(user, it));
        require_no_lockout(context, seen, grant, acl, &known.unwrap_or_default()).await?;
        Ok(true)
    }
}

/// Adds the creation of a user, unless the grant of a path covers it.
fn include(goals: &mut Vec<UserGoal>, user: &str) {
    if goals.iter().all(|it| it.user != user) {
        goals.push(goal(user, UserAction::Create(None)));
    }
}

/// Returns a goal for each path, parents first: one that is created for a child belongs to nobody.
fn declared_grants(declaration: &Declaration) -> Vec<UserGoal> {
    let mut by_path = BTreeMap::new();
    for (user, paths) in &declaration.users {
        for path in paths {
            by_path.insert(
                (path.to_string(), user),
                goal(user, UserAction::Create(Some(path.clone()))),
            );
        }
    }
    by_path.into_values().collect()
}
