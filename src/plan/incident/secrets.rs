//! The next step for missing or damaged Secrets, and for an unfinished rotation.
//!
//! Clients depend only on the client CA and on the users' passwords. A backup comes first for
//! those, and every other Secret is simply created again.

use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::observed::Fact;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::health::checks::required_objects::is_settled;
use crate::health::checks::security::stored;
use crate::health::checks::users;
use crate::health::finding::Finding;
use crate::health::finding::Severity;
use crate::health::finding::recreate_command;
use crate::plan::incident::findings;
use crate::plan::incident::next_step::Action;
use crate::plan::incident::next_step::NextStep;
use crate::text::Text;
use crate::text::text;

/// A Secret that is missing or damaged.
struct Loss {
    secret: String,
    is_damaged: bool,
    /// The command that generates a new one.
    replacement: Option<Text>,
    /// What that means for clients, if anything.
    cost: Option<String>,
}

pub(crate) fn restore_command(name: &EnsembleName) -> Suggestion {
    command!(
        "kubectl zk restore {} --from FILE --decrypt-with KEY --secrets-only",
        name
    )
}

/// The step for an object that new pods need. It must precede every step that starts a pod.
pub(crate) fn lost(seen: &Observed) -> Option<NextStep> {
    let is_driven = seen
        .change
        .as_ref()
        .is_some_and(|it| it.is_lease_held(seen.now));
    if !is_settled(seen) && (is_driven || !seen.updating) {
        return None;
    }
    own_secrets(seen)
        .or_else(|| external_certificate(seen))
        .or_else(|| {
            let action = "restore the content that it had";
            Some(from_finding(finding(seen, "missing-reference")?, action))
        })
}

/// The step for Secrets that exist, but that do not agree with each other or with the servers.
pub(super) fn unfinished(seen: &Observed) -> Option<NextStep> {
    let rotate = Some(rotate(seen));
    let ids = ["bad-certificate", "no-ca", "old-ca"];
    let mut certificates = ids.into_iter().filter_map(|id| finding(seen, id));
    if let Some(found) = certificates.find(|it| it.fix == rotate) {
        let step = from_finding(found, "renew the certificates, which restarts no server");
        return Some(step.explains(&ids).explains(&["served-certificate"]));
    }
    if let Some(found) = finding(seen, "other-identity") {
        return Some(from_finding(found, "give the Secret the UUID of the disks"));
    }
    // The other steps restart the servers.
    if seen.serving().count() < seen.members.len() {
        return None;
    }
    if let Some(change) = seen.change.as_ref().filter(|it| it.aim.changes_logins()) {
        let finish = change.aim.suggestion(&seen.name)?;
        let step = NextStep::new("a change of a login was interrupted", "finish that change");
        let symptoms = [
            "change-left",
            "unfinished-update",
            "old-template",
            "no-login",
        ];
        // ACLs can be changed only once the servers have the superuser's new password.
        let restart = findings::first(seen, &["new-identity"]).and_then(|it| it.fix);
        return Some(step.command(restart).command(finish).explains(&symptoms));
    }
    let found = finding(seen, "no-login").filter(|_| seen.foreign.is_empty())?;
    let action = "if the Secret is as its clients need it, bring the servers up to date";
    Some(from_finding(found, action))
}

fn finding(seen: &Observed, id: &str) -> Option<Finding> {
    findings::of(seen, id).find(|it| it.severity <= Severity::Warning)
}

fn from_finding(found: Finding, action: &str) -> NextStep {
    NextStep::new(found.what, action)
        .command(found.fix)
        .explains(&[found.id])
}

fn rotate(seen: &Observed) -> Text {
    command!("kubectl zk tls rotate {}", seen.name).into()
}

fn own_secrets(seen: &Observed) -> Option<NextStep> {
    // Each replacement needs those before it.
    let mut losses = certificates(seen);
    losses.extend(identity(seen));
    losses.extend(passwords(seen));
    let mut commands: Vec<_> = losses
        .iter()
        .filter_map(|it| it.replacement.clone())
        .collect();
    commands.dedup();
    if commands.is_empty() {
        return None;
    }
    let (cause, replace) = (describe(&losses), Text::join(commands, " && "));
    let costs: Vec<_> = losses.iter().filter_map(|it| it.cost.clone()).collect();
    let mut step = if costs.is_empty() {
        NextStep::new(
            cause,
            "generate what is lost; the clients keep their passwords and certificates",
        )
        .command(replace)
    } else {
        let mut step = NextStep::new(
            cause,
            "if you have an encrypted backup, restore the Secrets from it, which changes no data \
             and restarts no server",
        );
        losses.retain(|it| it.is_damaged && it.cost.is_some());
        let verify = command!("kubectl zk backup verify FILE --decrypt-with KEY");
        step = step.command((!losses.is_empty()).then_some(verify));
        for Loss { secret, .. } in &losses {
            let delete = command!("kubectl delete secret {} --interactive", secret);
            step = step.command(save(secret)).command(delete);
        }
        step.command(restore_command(&seen.name)).otherwise(
            format!(
                "if no copy is left, generate what is lost; {}",
                costs.join(", and ")
            ),
            replace,
        )
    };
    mention_copy(&mut step.action);
    step.alternative.iter_mut().for_each(mention_copy);
    Some(step.explains(&[
        "no-identity",
        "bad-certificate",
        "no-ca",
        "no-login",
        "rejected-secret",
    ]))
}

fn describe(losses: &[Loss]) -> String {
    let clause = |(is_damaged, state): (bool, &str)| {
        let names = losses.iter().filter(|it| it.is_damaged == is_damaged);
        let names: Vec<&str> = names.map(|it| it.secret.as_str()).collect();
        Some(match names.split_last()? {
            (only, []) => format!("Secret {only} is {state}"),
            (last, others) => format!("Secrets {} and {last} are {state}", others.join(", ")),
        })
    };
    let clauses = [(false, "missing"), (true, "damaged")]
        .into_iter()
        .filter_map(clause);
    clauses.collect::<Vec<_>>().join(", and ")
}

/// `mktemp` creates a new file with mode 0600, so repeating the command keeps the earlier copy.
fn save(secret: &str) -> Text {
    let get = command!("kubectl get secret {} -o yaml", secret);
    text!("{} >\"$(mktemp {secret}.yaml.XXXXXX)\"", get)
}

/// Tells the user if the command leaves keys in a file.
pub(crate) fn mention_copy(action: &mut Action) {
    if action
        .command
        .as_ref()
        .is_some_and(|it| it.unscoped().contains("$(mktemp "))
    {
        action.description += "; the damaged Secret's keys are saved in the current directory, in a file with mode \
             0600 that you should delete afterwards";
    }
}

fn certificates(seen: &Observed) -> Vec<Loss> {
    let Some(stored) = stored(seen) else {
        return Vec::new();
    };
    let cost = if stored.renewal_locks_clients_out() {
        "TLS clients are locked out until they have new files"
    } else {
        "TLS clients need new files before the servers' certificate expires"
    };
    let mut losses = Vec::new();
    for domain in stored.domains() {
        let secrets = stored.of(domain);
        let (is_client, is_unsigned) = (
            domain == TrustDomain::Client,
            secrets.lacks_cross_certificate(),
        );
        for (secret, found, is_costly) in [
            (domain.ca_secret(&seen.name), &secrets.ca, is_client),
            (
                domain.server_secret(&seen.name),
                &secrets.server,
                is_unsigned && !stored.has_external,
            ),
        ] {
            if found.as_ref().is_none_or(|it| it.damage().is_some()) {
                losses.push(Loss {
                    secret,
                    is_damaged: found.is_some(),
                    replacement: Some(rotate(seen)),
                    cost: is_costly.then(|| cost.to_owned()),
                });
            }
        }
    }
    losses
}

fn identity(seen: &Observed) -> Option<Loss> {
    // An unfinished restore writes the identity itself.
    if seen
        .change
        .as_ref()
        .is_some_and(|it| it.aim.verb.reseeds_data())
    {
        return None;
    }
    let (secret, is_damaged) = (
        seen.name.identity(),
        !matches!(seen.inspection.identity, Fact::Known(None)),
    );
    let replacement = Some(if is_damaged {
        text!(
            "{} && {}",
            save(&secret),
            finding(seen, "no-identity")?.fix?
        )
    } else {
        recreate_command(seen).into()
    });
    Some(Loss {
        secret,
        is_damaged,
        replacement,
        cost: None,
    })
}

/// Without SASL, the servers need no password.
fn passwords(seen: &Observed) -> Vec<Loss> {
    let loss = |user: &String| {
        let login = seen
            .inspection
            .users
            .get(user)
            .filter(|it| !it.is_deleting)?;
        let is_damaged = match &login.secret {
            Fact::Known(None) => false,
            Fact::Known(Some(it)) if it.is_own && it.problem.is_some() => true,
            _ => return None,
        };
        Some(Loss {
            secret: seen.name.user_secret(user),
            is_damaged,
            replacement: users::problem(seen, user)?.fix,
            cost: (user != PLUGIN_USER).then(|| {
                format!(
                    "the clients of user {user} are locked out until they have the new password"
                )
            }),
        })
    };
    let listed = seen
        .ensemble()
        .into_iter()
        .flat_map(|it| it.security.sasl_users.keys());
    let mut losses: Vec<Loss> = listed.filter_map(loss).collect();
    // The rollout of any password also replaces the plugin's own.
    if 1 < losses.len()
        && let Some(own) = losses.iter_mut().find(|it| it.cost.is_none())
    {
        own.replacement = None;
    }
    losses
}

fn external_certificate(seen: &Observed) -> Option<NextStep> {
    let secret = seen.ensemble()?.security.tls_secret.as_ref()?;
    let create = command!("kubectl create secret tls {} --cert FILE --key KEY", secret);
    stored(seen)?.external.is_none().then(|| {
        NextStep::new(
            format!("Secret {secret}, with the certificate of the client ports, is missing"),
            "unless its issuer creates it again, restore it from your own files",
        )
        .command(create)
    })
}
