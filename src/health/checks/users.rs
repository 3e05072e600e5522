//! Rules for users whose SASL login fails, or would after a restart (`no-login`), and for an
//! unfinished password rotation (`old-password`).

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::ChangeDetail;
use crate::ensemble::announcement::Operation;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::loaded_users::differing;
use crate::ensemble::observed::user_logins::Lockout;
use crate::ensemble::observed::user_logins::PasswordProblem;
use crate::ensemble::observed::user_logins::UserLogin;
use crate::ensemble::observed::user_logins::UserSecret;
use crate::ensemble::observed::user_logins::refusing;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::health::checks::diverged_data::DIVERGED_DATA;
use crate::health::declaration::Change;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(super) const NO_LOGIN: Rule = Rule {
    id: "no-login",
    severity: Severity::Critical,
    fine: "every user's Secret has a usable password, and no login or ACL that was tested refuses it",
    sees: &[Source::Intent],
    check: |seen| {
        users(seen)
            .into_iter()
            .filter_map(|it| problem(seen, it))
            .collect()
    },
};

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| !users(seen).is_empty(),
    unknown_reason: |_, seen| {
        users(seen)
            .into_iter()
            .find_map(|it| unknown_reason(seen, it))
    },
};

/// Returns the SASL logins that running servers have and new pods would lack. A command that repairs
/// one user is only warned of the others, or two of them would block each other's repair.
pub(super) fn harm(seen: &Observed, change: &Change<'_>) -> Vec<Case> {
    let repaired = match &change.goal.detail {
        ChangeDetail::User(goal) => Some(goal.user.clone()),
        _ => None,
    };
    let repaired =
        repaired.filter(|user| users(seen).contains(user) && problem(seen, user).is_some());
    // Repairing a user restarts all servers, which must wait until their trees agree.
    let repairs_data = (change.goal.verb == Operation::Replace || change.goal.verb.reseeds_data())
        && !DIVERGED_DATA.findings(seen).is_empty();
    let severity = if repaired.is_some() || repairs_data {
        Severity::Warning
    } else {
        Severity::Critical
    };
    let case = |user: &String| {
        let case = problem(seen, user).filter(|_| repaired.as_ref() != Some(user))?;
        // An update rewrites the pod templates, and recreates the plugin's own Secret.
        let is_cured = change.wanted.is_some() && (!is_lost(seen, user) || user == PLUGIN_USER);
        let is_unlisted = seen
            .template_users()
            .any(|(id, users)| change.restarted.contains(id) && !users.contains_key(user));
        let is_refused = is_unlisted || case.severity.is_none_or(|it| it == Severity::Critical);
        let is_loaded = seen.pod_users().any(|(_, users)| users.contains_key(user));
        if is_loaded && is_refused && !is_cured {
            return Some(case.with_severity(severity));
        }
        let what = format!(
            "Secret {} has another password than the servers: once they restart, clients need \
             the new one",
            seen.name.user_secret(user)
        );
        let is_replaced = user != PLUGIN_USER && !refusing(&login(seen, user)?.results).is_empty();
        is_replaced.then(|| Case::new(what).with_severity(Severity::Warning))
    };
    let settings = change.wanted.or(seen.ensemble()).into_iter();
    settings
        .flat_map(|it| it.security.sasl_users.keys())
        .filter_map(case)
        .collect()
}

fn is_lost(seen: &Observed, user: &str) -> bool {
    login(seen, user).is_some_and(|login| match &login.secret {
        Fact::Known(secret) => secret.as_ref().is_none_or(|it| it.problem.is_some()),
        Fact::Unknown => false,
    })
}

fn has_sasl(seen: &Observed) -> bool {
    seen.ensemble().is_some_and(|it| it.security.has_sasl())
}

/// Returns the users that the identity, the intent, a pod template or a pod lists.
fn users(seen: &Observed) -> BTreeSet<&String> {
    let observed = seen.inspection.users.known_items().map(|(user, _)| user);
    let Some(ensemble) = seen.ensemble().filter(|_| has_sasl(seen)) else {
        return observed.filter(|it| *it != PLUGIN_USER).collect();
    };
    let loaded = seen.template_users().chain(seen.pod_users());
    let loaded = loaded.flat_map(|(_, users)| users.keys());
    observed
        .chain(ensemble.security.sasl_users.keys())
        .chain(loaded)
        .collect()
}

fn login<'a>(seen: &'a Observed, user: &str) -> Option<&'a UserLogin> {
    seen.inspection.users.get(user)
}

fn is_changing(seen: &Observed) -> bool {
    seen.change
        .as_ref()
        .is_some_and(|it| it.is_lease_held(seen.now))
}

/// Whether a running command creates or deletes the user's Secret.
fn is_being_written(seen: &Observed, user: &str) -> bool {
    let change = seen.change.as_ref().filter(|_| is_changing(seen));
    change.is_some_and(|it| match &it.aim.detail {
        ChangeDetail::User(goal) => goal.user == user,
        _ => matches!(
            it.aim.verb,
            Operation::Create | Operation::Delete | Operation::Restore
        ),
    })
}

/// Explains why a user could not be examined completely.
pub(crate) fn unknown_reason(seen: &Observed, user: &str) -> Option<String> {
    let Some(login) =
        login(seen, user).filter(|it| it.secret != Fact::Unknown && it.lockout != Fact::Unknown)
    else {
        return Some("the Secrets could not be read (get secrets)".to_owned());
    };
    if is_being_written(seen, user) || has_sasl(seen) && is_changing(seen) {
        return Some("a change is in progress".to_owned());
    }
    let mut servers = seen.members.keys().filter(|_| has_sasl(seen));
    servers.find_map(|id| match login.results.get(id) {
        Some(Err(why)) => Some(format!("server {id}: {why}")),
        _ => seen
            .response_of(*id)
            .is_none()
            .then(|| format!("server {id} could not be asked")),
    })
}

/// Returns the problem of a user that must be repaired first.
pub(crate) fn problem(seen: &Observed, user: &str) -> Option<Case> {
    if is_being_written(seen, user) {
        return None;
    }
    if login(seen, user).is_some_and(|it| it.is_deleting) {
        let what = format!("the deletion of user {user} is unfinished: it may still have access");
        let fix = command!("kubectl zk user delete {} {}", seen.name, user);
        return Some(
            Case::new(what)
                .with_fix(fix)
                .with_severity(Severity::Warning),
        );
    }
    let case = match login(seen, user).map(|it| &it.secret) {
        Some(Fact::Known(Some(secret))) if secret.problem.is_none() => {
            let cases = [locked_out(seen, user), not_loaded(seen, user, Some(secret))];
            // A password that can crash a server is the graver problem.
            let is_dangerous = secret.has_property && seen.expands_passwords();
            let mut cases = cases.into_iter().flatten();
            if is_dangerous {
                cases.next_back()?
            } else {
                cases.next()?
            }
        }
        Some(Fact::Known(secret)) => unusable(seen, user, secret.as_ref()),
        _ => not_loaded(seen, user, None)?,
    };
    // Any other command would reverse an unfinished deletion, for example.
    Some(match seen.change.as_ref().map(|it| &it.aim.detail) {
        Some(ChangeDetail::User(goal))
            if goal.user == user
                && !(is_lost(seen, user) && goal.action == UserAction::DropOldPassword) =>
        {
            case.with_fix(goal.command(&seen.name))
        }
        _ => case,
    })
}

/// `user create` does not accept every name that an adoption does.
fn create_command(seen: &Observed, user: &str) -> Suggestion {
    let verb = if labels::is_namespace(user) {
        "create"
    } else {
        "passwd"
    };
    command!("kubectl zk user {} {} {}", verb, seen.name, user)
}

fn locked_out(seen: &Observed, user: &str) -> Option<Case> {
    let effect = match &login(seen, user)?.lockout {
        Fact::Known(Some(Lockout::At(path))) => {
            format!("are locked out of znodes such as {path:?}")
        }
        Fact::Known(Some(Lockout::Possible)) if !is_changing(seen) => {
            "may be locked out".to_owned()
        }
        _ => return None,
    };
    let secret = seen.name.user_secret(user);
    let what = format!(
        "the password in Secret {secret} is not the one that the ACLs were given: digest clients that use it {effect}"
    );
    Some(
        Case::new(what)
            .with_fix(create_command(seen, user))
            .with_severity(Severity::Warning),
    )
}

fn unusable(seen: &Observed, user: &str, secret: Option<&UserSecret>) -> Case {
    let name = &seen.name;
    let is_blank =
        |it: &UserSecret| it.problem == Some(PasswordProblem::Missing) && it.other_keys.is_empty();
    let problem = secret.filter(|it| !is_blank(it)).and_then(|it| it.problem);
    let fix = match problem {
        None | Some(PasswordProblem::Missing | PasswordProblem::NotText) if user == PLUGIN_USER => {
            command!("kubectl zk update {}", name)
        }
        _ if user == PLUGIN_USER => command!("kubectl delete secret {}", name.user_secret(user)),
        None => create_command(seen, user),
        _ => command!("kubectl zk user passwd {} {}", name, user),
    };
    let (consequence, severity) = match (has_sasl(seen), secret) {
        (true, _) => (
            "a server that restarts refuses that user",
            Severity::Critical,
        ),
        (false, Some(_)) => ("clients that read it cannot log in", Severity::Warning),
        (false, None) => (
            "only clients that have the password can log in",
            Severity::Info,
        ),
    };
    let problem = problem.map_or("is missing or has no password".to_owned(), |it| {
        it.to_string()
    });
    Case::new(format!(
        "Secret {} {problem}: {consequence}",
        name.user_secret(user)
    ))
    .with_fix(fix)
    .with_severity(severity)
}

/// Compares a usable or unknown Secret with the intent, the templates, the pods and the logins.
fn not_loaded(seen: &Observed, user: &str, secret: Option<&UserSecret>) -> Option<Case> {
    let ensemble = seen
        .ensemble()
        .filter(|_| has_sasl(seen) && !is_changing(seen))?;
    let (name, secret_name) = (&seen.name, seen.name.user_secret(user));
    let revision = ensemble.security.sasl_users.get(user).copied();
    let templates = differing(seen.template_users(), user, revision);
    let pods = differing(seen.pod_users(), user, revision);
    let refused = login(seen, user)
        .map(|it| refusing(&it.results))
        .unwrap_or_default();
    let is_edited = !templates.is_empty() && !seen.updating;
    let update = command!("kubectl zk update {}", name).arg_if(is_edited, "--force-conflicts");
    let named = |ids: &BTreeSet<ServerId>| servers(ids.iter().copied());
    let warning = |what: String| {
        Case::new(what)
            .with_fix(&update)
            .with_severity(Severity::Warning)
    };
    let is_outdated = secret.is_some_and(|it| Some(it.revision) != revision);
    Some(
        if revision.is_some()
            && secret.is_some_and(|it| it.has_property)
            && seen.expands_passwords()
        {
            let what = format!(
                "Secret {secret_name} has a password with `${{`: a server that restarts with its present start script can crash"
            );
            Case::new(what).with_fix(&update)
        } else if revision.is_none() && login(seen, user).is_none() {
            let ids = &templates | &pods;
            warning(format!(
                "the ensemble has no user {user}, but Secret {secret_name} is still a login on {}",
                named(&ids)
            ))
            .about(ids)
        } else if revision.is_none() || is_outdated && !refused.is_empty() {
            warning(format!(
                "the servers have not loaded the password in Secret {secret_name}"
            ))
        } else if !templates.is_empty() {
            warning(format!(
                "the pod template of {} lacks the current login in Secret {secret_name}: a server \
                 that starts from it can refuse user {user}",
                named(&templates)
            ))
            .about(templates)
        } else if !pods.is_empty() {
            warning(format!(
                "{} started without the current login in Secret {secret_name}",
                named(&pods)
            ))
            .about(pods)
        } else if !refused.is_empty() {
            warning(format!(
                "the password in Secret {secret_name} is refused by {}: servers read passwords \
                 only when they start",
                named(&refused)
            ))
            .about(refused)
            .with_fix(command!("kubectl zk restart {}", name))
        } else {
            return None;
        },
    )
}

pub(super) const OLD_PASSWORD: Rule = Rule {
    id: "old-password",
    severity: Severity::Info,
    fine: "no user has two passwords",
    sees: &[Source::Intent],
    check: old_password,
};

/// `check` lists the rule only with a finding.
pub(super) const WHILE_ROTATING: Preconditions = Preconditions {
    applies: |_, _| false,
    unknown_reason: |_, _| None,
};

fn old_password(seen: &Observed) -> Vec<Case> {
    let users = seen.inspection.users.known_items();
    let rotating = users.filter(|(user, it)| {
        matches!(&it.secret, Fact::Known(Some(secret)) if secret.rotation.has_previous)
            && seen.change.is_none()
            && problem(seen, user).is_none()
    });
    let case = |(user, _)| {
        let drop = command!("kubectl zk user passwd {} {} --drop-old", seen.name, user);
        Case::new(format!(
            "the old password of user {user} still matches its ACLs; drop it once every client \
             has the new one"
        ))
        .with_fix(drop)
    };
    rotating.map(case).collect()
}

/// Returns the problem of each application's user whose password a server refuses.
pub(crate) fn refused_logins(seen: &Observed) -> impl Iterator<Item = Case> {
    let users = seen.inspection.users.known_items();
    users
        .filter(|(user, it)| *user != PLUGIN_USER && !refusing(&it.results).is_empty())
        .filter_map(|(user, _)| problem(seen, user))
}
#[cfg(test)]
mod tests;
