//! Renews the certificates that are due, and keeps the client Secrets that an ensemble file declares.
//! It holds the threshold from which `apply` warns of a CA's expiry.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;

use crate::cluster::change::secret_writes;
use crate::cluster::change::secret_writes::delete_secret;
use crate::cluster::change::secret_writes::edit_registry;
use crate::cluster::change::secret_writes::register_secrets;
use crate::cluster::observe::client_secrets::client_secrets;
use crate::cluster::observe::client_secrets::in_client_namespace;
use crate::cluster::observe::client_secrets::secret_registry;
use crate::cluster::observe::security_state::TlsSecrets;
use crate::cluster::observe::security_state::tls_secrets;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::certificate::DAY_SECONDS;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::client_record::ClientRecord;
use crate::ensemble::certificate::client_record::SecretRegistry;
use crate::ensemble::certificate::client_secret::ClientSecret;
use crate::ensemble::certificate::date;
use crate::ensemble::declaration::Action;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::declaration::Change;
use crate::ensemble::declaration::Declaration;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::security_state::StoredCertificates;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::observation::object_facts;
use crate::plan::certificates::Rotation;
use crate::security::ClientFiles;
use crate::security::existing_secret;
use crate::security::renewed_trust;
use crate::security::require_authority;
use crate::security::write_secret;
use crate::text::text;
use crate::workflow::credentials::certificate_rotation::CertificateRun;
use crate::workflow::credentials::certificate_rotation::simulate;

/// The time before a CA's expiry from which `apply` warns. Every client must restart within it.
const CA_WARNING_SECONDS: i64 = 180 * DAY_SECONDS;

/// A client certificate to issue.
struct Issuance<'a> {
    record: ClientRecord,
    days: u32,
    replaces: Option<&'a ClientSecret>,
    action: Action,
    reason: String,
}

pub(crate) async fn changes(
    context: &Context<'_>,
    seen: Option<&Observed>,
    declaration: &Declaration,
    record: Option<&AppliedRecord>,
) -> Result<Vec<Change>, Error> {
    let (cluster, ensemble) = (context.cluster, &declaration.ensemble);
    let (name, declared) = (&ensemble.name, &declaration.client_certificates);
    let has_tls = ensemble.security.stage().is_on();
    if !ensemble.security.tls.is_on() && !declared.is_empty() {
        return Err(Error::new(Kind::Usage, "spec.clientCertificates needs TLS")
            .hint("set spec.tls to both or only"));
    }
    let dropped: BTreeSet<String> = record
        .iter()
        .flat_map(|it| &it.client_certificates)
        .filter(|it| !declared.contains_key(*it))
        .map(|it| name.client_certificate_secret(it))
        .collect();
    if !has_tls && dropped.is_empty() {
        return Ok(Vec::new());
    }
    let mut registered = secret_registry(cluster, name).await?;
    let mut all: Vec<Change> = dropped
        .intersection(&registered.names)
        .map(|it| change(Action::Delete, it, "copies stay valid until they expire"))
        .collect();
    if !has_tls {
        return Ok(all);
    }
    let mut stored = StoredCertificates::default();
    // Otherwise the creation or the update issues the servers' certificates.
    if let Some(seen) = seen
        && let Some(current) = seen.ensemble().filter(|it| it.security.stage().is_on())
    {
        let mut secrets = tls_secrets(cluster, &cluster.namespace, current).await?;
        let steps = simulate(current, &mut secrets, Rotation::Due, cluster.api_time())?;
        all.extend(steps.iter().map(|it| {
            change(
                Action::Renew,
                &it.domain.server_secret(name),
                &it.to_string(),
            )
        }));
        stored = secrets.certificates(current);
        if seen.tls_servers(TrustDomain::Quorum).next().is_some() {
            warn_of_authorities(context, name, &stored);
            all.extend(unrenewable(&stored, cluster.api_time()).map(|it| {
                change(
                    Action::Renew,
                    &it.server_secret(name),
                    "its CA must be restored or replaced first",
                )
            }));
        }
    }
    if !ensemble.security.tls.is_on() {
        return Ok(all);
    }
    registered.names.retain(|it| !dropped.contains(it));
    let (clients, _) = read_clients(context, name, registered).await?;
    warn_of_orphans(
        context,
        name,
        clients
            .iter()
            .filter(|it| declared_days(name, declared, it).is_none()),
    );
    for it in issuances(name, declared, &clients, &stored, cluster.api_time()) {
        if it.replaces.is_none() {
            existing_secret(context, ensemble, &it.record).await?;
        }
        all.push(change(it.action, &it.record.name, &it.reason));
    }
    Ok(all)
}

/// Takes only the deletions from `changes`. It decides the rest again, because the earlier steps of
/// `apply` may have issued certificates, or deleted one together with its user.
pub(crate) async fn apply(
    context: &Context<'_>,
    declaration: &Declaration,
    changes: &[Change],
    timeout: Duration,
) -> Result<(), Error> {
    let (cluster, ensemble) = (context.cluster, &declaration.ensemble);
    for it in changes.iter().filter(|it| it.action == Action::Delete) {
        delete(
            context,
            &ensemble.name,
            it.subject.trim_start_matches("secret/"),
        )
        .await?;
    }
    if !ensemble.security.stage().is_on() {
        return Ok(());
    }
    let mut secrets = tls_secrets(cluster, &cluster.namespace, ensemble).await?;
    if !simulate(ensemble, &mut secrets, Rotation::Due, cluster.api_time())?.is_empty() {
        let servers = CertificateRun {
            context,
            ensemble,
            rotation: Rotation::Due,
            waits: true,
        };
        Box::pin(servers.run(timeout)).await?;
        secrets = tls_secrets(cluster, &cluster.namespace, ensemble).await?;
    }
    if ensemble.security.tls.is_on() {
        Box::pin(issue_clients(context, declaration, &secrets)).await?;
    }
    let Some(domain) = unrenewable(&secrets.certificates(ensemble), cluster.api_time()) else {
        return Ok(());
    };
    let name = &ensemble.name;
    let text = format!(
        "cannot renew the certificate in Secret {}, because Secret {} has no usable CA",
        domain.server_secret(name),
        domain.ca_secret(name)
    );
    let hint =
        command!("kubectl zk tls rotate {}", name).purpose("restore the Secret, or replace the CA");
    Err(Error::new(Kind::Refused, text).hint(hint))
}

/// Returns the lifetime of each client's certificate, except for those of deleted users.
pub(crate) async fn current(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<BTreeMap<String, u32>, Error> {
    if !seen.ensemble().is_some_and(|it| it.security.tls.is_on()) {
        return Ok(BTreeMap::new());
    }
    let mut registered = secret_registry(context.cluster, &seen.name).await?;
    for record in std::mem::take(&mut registered.custom) {
        let found = in_client_namespace(context.cluster, &record)
            .get::<Secret>(&record.name)
            .await;
        if matches!(found, Ok(None)) {
            continue;
        }
        context.ui.warning(&format!(
            "Secret {record} is left out, because a file cannot name or place a client's Secret"
        ));
    }
    let (clients, _) = read_clients(context, &seen.name, registered).await?;
    let is_declared = |client: &ClientSecret| {
        seen.applied_record()
            .is_some_and(|it| it.client_certificates.contains(&client.user))
    };
    warn_of_orphans(
        context,
        &seen.name,
        clients.iter().filter(|it| !is_declared(it)),
    );
    Ok(clients
        .iter()
        .filter(|it| !it.is_orphan || is_declared(it))
        .map(|it| (it.user.clone(), it.days()))
        .collect())
}

fn change(action: Action, secret: &str, detail: &str) -> Change {
    Change {
        action,
        subject: format!("secret/{secret}"),
        detail: detail.to_owned(),
    }
}

/// Reads the client Secrets of the ensemble's namespace. Fails unless all can be read, because an
/// unread one would look missing.
async fn read_clients(
    context: &Context<'_>,
    name: &EnsembleName,
    mut registered: SecretRegistry,
) -> Result<(Vec<ClientSecret>, BTreeMap<String, Secret>), Error> {
    registered.custom.retain(|it| it.namespace.is_none());
    let cluster = context.cluster;
    let (clients, objects) = Box::pin(client_secrets(
        cluster,
        &cluster.namespace,
        name,
        Some(&registered),
    ))
    .await;
    match clients.unknown_reason() {
        Some(why) => Err(Error::new(Kind::Cluster, why)
            .hint("client certificates need a Role from `kubectl zk rbac` without --ensemble")),
        None => Ok((clients.found, objects)),
    }
}

/// A file declares only the Secrets with the default name.
fn declared_days(
    name: &EnsembleName,
    declared: &BTreeMap<String, u32>,
    client: &ClientSecret,
) -> Option<u32> {
    let days = declared.get(&client.user).copied();
    days.filter(|_| client.record().is_default(name))
}

/// Chooses the client certificates to issue. Those of `tls client --secret` are renewed too. A
/// declared certificate is also issued again if its `days` have changed.
fn issuances<'a>(
    name: &EnsembleName,
    declared: &BTreeMap<String, u32>,
    clients: &'a [ClientSecret],
    stored: &StoredCertificates,
    now: i64,
) -> Vec<Issuance<'a>> {
    let missing = declared
        .iter()
        .map(|(user, &days)| (ClientRecord::default_for(name, user), days))
        .filter(|(record, _)| clients.iter().all(|it| it.name != record.name))
        .map(|(record, days)| Issuance {
            record,
            days,
            replaces: None,
            action: Action::Create,
            reason: format!("days: {days}"),
        });
    let outdated = clients.iter().filter_map(|client| {
        let ca = stored.client.ca.as_ref()?.certificate()?;
        let days =
            declared_days(name, declared, client).or((!client.is_orphan).then(|| client.days()))?;
        let (action, reason) = if let Some(problem) = stored.client_problem(client, now) {
            (Action::Renew, format!("it {problem}"))
        } else if client.lasts(days, ca) {
            let due = client
                .contents
                .certificate()
                .filter(|it| it.is_due(ca, now))?;
            (
                Action::Renew,
                format!("it expires on {}", date(due.not_after)),
            )
        } else {
            (Action::Update, format!("days: {} -> {days}", client.days()))
        };
        Some(Issuance {
            record: client.record(),
            days,
            replaces: Some(client),
            action,
            reason,
        })
    });
    missing.chain(outdated).collect()
}

async fn issue_clients(
    context: &Context<'_>,
    declaration: &Declaration,
    secrets: &TlsSecrets,
) -> Result<(), Error> {
    let (cluster, ensemble) = (context.cluster, &declaration.ensemble);
    let registered = secret_registry(cluster, &ensemble.name).await?;
    let (clients, objects) = read_clients(context, &ensemble.name, registered).await?;
    let (stored, now) = (secrets.certificates(ensemble), cluster.api_time());
    for it in issuances(
        &ensemble.name,
        &declaration.client_certificates,
        &clients,
        &stored,
        now,
    ) {
        let authority = require_authority(context, secrets, ensemble)?;
        let issue = |trusted| ClientFiles::issue(&authority, &it.record.user, it.days, trusted);
        if let Some(client) = it.replaces {
            // The write is conditional, so it cannot bring back the Secret of a user deleted meanwhile.
            let existing = &objects[&client.name];
            let renewed = issue(renewed_trust(&stored, client, now))?.stored_in(existing);
            secret_writes::write_secret(cluster, Some(existing), &renewed).await?;
            let when = match stored.client_problem(client, now) {
                Some(_) => "now, because the old files no longer work",
                None => "before the old one expires",
            };
            context.ui.status(&format!(
                "renewed the client certificate in Secret {}; its clients must load it {when}",
                client.name
            ));
        } else {
            let (name, files) = (&it.record.name, issue(stored.client_trust())?);
            write_secret(context, ensemble, &it.record, &files, DryRun::None).await?;
            context
                .ui
                .status(&format!("issued the client certificate in Secret {name}"));
        }
    }
    Ok(())
}

/// The identity lists the Secret until it is gone, so that an interrupted run finds it again.
async fn delete(context: &Context<'_>, ensemble: &EnsembleName, name: &str) -> Result<(), Error> {
    let cluster = context.cluster;
    let existing: Option<Secret> = cluster.get(name).await?;
    if let Some(secret) = existing.filter(|it| object_facts::is_ours(&it.metadata, ensemble)) {
        delete_secret(cluster, &secret).await?;
        context.ui.status(&format!("deleted Secret {name}"));
    }
    Ok(register_secrets(cluster, ensemble, |names| names.retain(|it| it != name)).await?)
}

/// Returns a domain whose certificate is about to expire, and has no CA to renew it. Until then, a
/// lost CA causes only a warning.
fn unrenewable(stored: &StoredCertificates, now: i64) -> Option<TrustDomain> {
    stored.domains().find(|domain| {
        let secrets = stored.of(*domain);
        let mut own = secrets.server.iter().flat_map(|it| it.chain.iter().take(1));
        own.any(|it| it.expires_soon(now))
            && secrets
                .ca
                .as_ref()
                .is_none_or(|it| it.ca_problem(now).is_some())
    })
}

fn warn_of_orphans<'a>(
    context: &Context<'_>,
    ensemble: &EnsembleName,
    undeclared: impl Iterator<Item = &'a ClientSecret>,
) {
    for client in undeclared.filter(|it| it.is_orphan) {
        let ClientSecret { name, user, .. } = client;
        let keep = if client.record().is_default(ensemble) {
            text!("add {user} to spec.clientCertificates")
        } else {
            text!("run `{}`", client.renewal(ensemble))
        };
        context.ui.warning(&format!(
            "Secret {name} is not renewed, because user {user} may have been deleted"
        ));
        context.ui.hint(
            &command!("kubectl delete secret {}", name)
                .purpose(text!("if a client needs it, {}; otherwise", keep)),
        );
    }
}

/// Replacing a CA involves every client, so `apply` leaves it to a person.
fn warn_of_authorities(context: &Context<'_>, name: &EnsembleName, stored: &StoredCertificates) {
    let (ui, now) = (context.ui, context.cluster.api_time());
    for domain in stored.domains() {
        let (secrets, secret) = (stored.of(domain), domain.ca_secret(name));
        let usable = secrets
            .ca
            .as_ref()
            .filter(|it| it.ca_problem(now).is_none());
        let expiry = usable.and_then(|ca| ca.trusted.iter().map(|it| it.not_after).min());
        let (problem, advice, flag) = match expiry {
            None => (
                "is missing or unusable, so its certificates are not renewed".to_owned(),
                "restore the Secret, or replace the CA",
                "",
            ),
            Some(end) if CA_WARNING_SECONDS <= end - now && !secrets.lacks_cross_certificate() => {
                continue;
            }
            Some(end) if secrets.retains_old_ca() => (
                format!("still has an old CA, whose last day is {}", date(end)),
                "once every client has restarted with new files",
                " --drop-old-ca",
            ),
            Some(end) => (
                format!(
                    "has a CA that expires on {}, and no certificate can outlast it",
                    date(end)
                ),
                "to replace the CAs",
                " --ca",
            ),
        };
        ui.warning(&format!("Secret {secret} {problem}"));
        ui.hint(
            &command!("kubectl zk tls rotate {}", name)
                .args(flag.split_whitespace())
                .purpose(advice),
        );
    }
}

/// Records the expiry of the client Secrets in other namespaces that this run may read, for those
/// that may not. An earlier plugin or a restore may have left no record.
pub(super) async fn track_other_namespaces(context: &Context<'_>, seen: &Observed) {
    let registry = seen.inspection.registered_secrets.as_ref();
    let Some((registry, state)) = registry.zip(
        seen.inspection
            .security()
            .filter(|it| matches!(it.certificates, Fact::Known(_))),
    ) else {
        return;
    };
    let mut expiry = BTreeMap::new();
    for record in registry.custom.iter().filter(|it| it.namespace.is_some()) {
        let secret = record.to_string();
        let found = state.clients.found.iter().find(|it| it.name == secret);
        let mut time = found.and_then(|it| Some(it.contents.certificate()?.not_after));
        if state.clients.unread.contains(&secret) {
            time = registry.expiry.get(&secret).copied();
            if time.is_none() {
                context.ui.warning(&text!(
                    "when Secret {secret} expires is unknown; to issue and record it again: {}",
                    record.command(&seen.name)
                ));
            }
        }
        expiry.extend(time.map(|time| (secret, time)));
    }
    let replace = |it: &mut SecretRegistry| {
        if it.expiry == registry.expiry {
            it.expiry.clone_from(&expiry);
        }
    };
    if expiry != registry.expiry
        && let Err(fault) = edit_registry(context.cluster, &seen.name, replace).await
    {
        context.ui.warning(&format!(
            "the expiry of the client Secrets is not recorded: {fault}"
        ));
    }
}
