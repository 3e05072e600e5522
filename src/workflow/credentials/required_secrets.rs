//! Checks and creates the Secrets that an ensemble's TLS and SASL settings require.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::Secret;

use crate::cluster::change::secret_writes::register_secrets;
use crate::cluster::change::secret_writes::write_secret;
use crate::cluster::observe::security_state;
use crate::cluster::observe::security_state::TlsSecrets;
use crate::cluster::observe::security_state::registered_secrets;
use crate::cluster::observe::security_state::tls_secrets;
use crate::engine::Context;
use crate::engine::ids_and_passwords::new_password;
use crate::engine::quorum_wait::missing_identity_error;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::observed::user_logins::PasswordProblem;
use crate::ensemble::settings::access::TLS_SECRET;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::USERNAME;
use crate::manifest::identity_secret;
use crate::manifest::identity_secret::PASSWORD;
use crate::manifest::user_records;
use crate::observation::object_facts;
use crate::plan::certificates::Rotation;
use crate::text::text;
use crate::workflow::credentials::certificate_checks;
use crate::workflow::credentials::certificate_rotation;
use crate::workflow::credentials::certificate_rotation::CertificateRun;

/// The time allowed for writing the certificates, without waiting for the servers.
const WRITE_TIMEOUT: Duration = Duration::from_secs(60);

/// Fails before anything is changed if a name is taken, or the Secret of `--tls-secret` is unusable.
pub(crate) async fn check(context: &Context<'_>, ensemble: &Ensemble) -> Result<(), Error> {
    check_reusing(context, ensemble, &BTreeSet::new()).await
}

/// Like `check`, but accepts the existing Secrets that a restore reuses.
pub(crate) async fn check_reusing(
    context: &Context<'_>,
    ensemble: &Ensemble,
    reused: &BTreeSet<String>,
) -> Result<(), Error> {
    check_names(context, ensemble, reused)
        .await
        .map_err(with_tls_role(ensemble))?;
    certificate_checks::check(context, ensemble)
        .await
        .map_err(with_tls_role(ensemble))
}

async fn check_names(
    context: &Context<'_>,
    ensemble: &Ensemble,
    reused: &BTreeSet<String>,
) -> Result<(), Error> {
    if !ensemble.security.needs_secrets() {
        return Ok(());
    }
    let (cluster, name) = (context.cluster, &ensemble.name);
    let new =
        &identity_secret::required_secrets(ensemble) - &registered_secrets(cluster, name).await?;
    for (secret_name, secret) in
        security_state::secrets(cluster, &cluster.namespace, &new - reused).await?
    {
        let is_login = credential_secrets::text(&secret, USERNAME)
            .is_some_and(|it| name.user_secret(it) == secret_name);
        if !is_login && !object_facts::is_ours(&secret.metadata, name) {
            return Err(name_taken_error(name, &secret_name));
        }
    }
    Ok(())
}

pub(crate) fn name_taken_error(name: &EnsembleName, secret: &str) -> Error {
    Error::new(
        Kind::Refused,
        format!("Secret {secret} exists, and does not belong to ensemble {name}"),
    )
    .hint(command!("kubectl describe secret {}", secret).purpose("to see whose it is"))
}

/// Issues the certificates that are missing, unusable, due or lack a name. The servers load them
/// by themselves.
pub(crate) async fn ensure_certificates(
    context: &Context<'_>,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    let (cluster, security) = (context.cluster, &ensemble.security);
    if !security.stage().is_on() {
        return Ok(());
    }
    // The quorum's certificate has no names and is never due, so the servers are rarely of interest.
    if !security.tls.is_on() {
        let mut secrets = tls_secrets(cluster, &cluster.namespace, ensemble).await?;
        let now = cluster.api_time();
        if certificate_rotation::simulate(ensemble, &mut secrets, Rotation::Nothing, now)?
            .is_empty()
        {
            return Ok(());
        }
    }
    // A Role that is restricted to the ensemble cannot read the user's Secret, which is not needed here.
    let ensemble = &mut ensemble.clone();
    ensemble.security.tls_secret = None;
    let run = CertificateRun {
        context,
        ensemble,
        rotation: Rotation::Nothing,
        waits: false,
    };
    Box::pin(run.run(WRITE_TIMEOUT))
        .await
        .map(drop)
        .map_err(with_tls_role(ensemble))
}

/// Creates the quorum's CA and certificate before the first server. If either exists, the planner decides.
async fn create_quorum_secrets(context: &Context<'_>, ensemble: &Ensemble) -> Result<(), Error> {
    let (cluster, mut secrets) = (context.cluster, TlsSecrets::default());
    certificate_rotation::simulate(
        ensemble,
        &mut secrets,
        Rotation::Nothing,
        cluster.api_time(),
    )?;
    let names = TrustDomain::secrets(&[TrustDomain::Quorum], &ensemble.name);
    for secret in names.filter_map(|it| secrets.by_name.get(&it)) {
        match write_secret(cluster, None, secret).await {
            Err(fault) if fault.is_already_exists() || fault.is_transient() => break,
            written => drop(written?),
        }
    }
    Ok(())
}

/// Records and creates the Secrets. Missing users other than the plugin's own get a new password
/// only if the ensemble `is_new`.
pub(crate) async fn ensure(
    context: &Context<'_>,
    ensemble: &Ensemble,
    is_new: bool,
) -> Result<(), Error> {
    if !ensemble.security.needs_secrets() {
        return Ok(());
    }
    let logins = async {
        check_names(context, ensemble, &BTreeSet::new()).await?;
        let (cluster, required) = (context.cluster, identity_secret::required_secrets(ensemble));
        register_secrets(cluster, &ensemble.name, |names| {
            names.extend(required.clone());
        })
        .await
        .map_err(|fault| missing_identity_error(&ensemble.name, fault))?;
        for (user, revision) in ensemble
            .security
            .sasl_users
            .iter()
            .filter(|(user, _)| is_new || *user == PLUGIN_USER)
        {
            let name = ensemble.name.user_secret(user);
            let existing: Option<Secret> = cluster.get(&name).await?;
            if existing.as_ref().is_some_and(has_password) {
                continue;
            }
            let secret = credential_secrets::user(ensemble, user, &new_password()?, *revision);
            match write_secret(cluster, existing.as_ref(), &secret).await {
                Err(fault) if !fault.is_already_exists() => return Err(fault.into()),
                _ if user == PLUGIN_USER => {}
                _ => context.ui.warning(&format!(
                    "user {user} has a new password in Secret {name}; existing ACLs of the digest \
                     scheme do not match it"
                )),
            }
        }
        Ok(())
    };
    logins.await.map_err(with_tls_role(ensemble))?;
    if is_new && ensemble.security.domains() == [TrustDomain::Quorum] {
        create_quorum_secrets(context, ensemble).await?;
    }
    ensure_certificates(context, ensemble).await
}

/// Generates all Secrets for a client dry run. The Services have no addresses yet.
pub(crate) fn generate(ensemble: &Ensemble, namespace: Option<&str>) -> Result<Vec<Secret>, Error> {
    let mut all: Vec<Secret> = Vec::new();
    if ensemble.security.stage().is_on() {
        let unknown = || {
            Error::new(
                Kind::Usage,
                "the names in the certificate depend on the namespace",
            )
            .hint("add -n NAMESPACE")
        };
        let required_names = if ensemble.security.tls.is_on() {
            credential_secrets::required_names(ensemble, namespace.ok_or_else(unknown)?, &[])
        } else {
            BTreeSet::new()
        };
        let mut secrets = TlsSecrets {
            by_name: BTreeMap::new(),
            required_names,
        };
        certificate_rotation::simulate(
            ensemble,
            &mut secrets,
            Rotation::Nothing,
            Timestamp::now().as_second(),
        )?;
        all.extend(secrets.by_name.into_values());
    }
    for (user, revision) in &ensemble.security.sasl_users {
        all.push(credential_secrets::user(
            ensemble,
            user,
            &new_password()?,
            *revision,
        ));
    }
    Ok(all)
}

/// With SASL, brings the users and their password revisions up to date with the Secrets.
pub(crate) async fn with_current_users(
    context: &Context<'_>,
    current: &Ensemble,
    mut desired: Ensemble,
) -> Result<Ensemble, Error> {
    if !desired.security.has_sasl() {
        return Ok(desired);
    }
    // An undo must not bring back deleted users.
    desired
        .security
        .sasl_users
        .clone_from(&current.security.sasl_users);
    desired
        .security
        .sasl_users
        .entry(PLUGIN_USER.to_owned())
        .or_insert(0);
    let mut found = match security_state::users(context.cluster, &desired).await {
        Err(fault) if fault.is_forbidden() && current.security.has_sasl() => return Ok(desired),
        found => found.map_err(|it| with_tls_role(&desired)(it.into()))?,
    };
    if let Some(identity) = context.cluster.get(&current.name.identity()).await? {
        let deleting = user_records::deleting_users(&identity);
        found.retain(|user, _| !deleting.contains(user));
    }
    let users = &mut desired.security.sasl_users;
    for (user, secret) in found {
        if let Some(secret) = secret.filter(has_password) {
            let password = credential_secrets::bytes(&secret, PASSWORD);
            if let Some(problem) = PasswordProblem::of(password, true)
                && !current.security.has_sasl()
            {
                let (name, secret) = (&current.name, current.name.user_secret(&user));
                let text = format!("Secret {secret} {problem}, which SASL cannot use");
                let passwd = command!("kubectl zk user passwd {} {}", name, user);
                return Err(Error::new(Kind::Refused, text).hint(passwd));
            }
            users.insert(user, credential_secrets::password_revision(&secret));
        } else if user == PLUGIN_USER {
            // `ensure` creates the Secret with this revision.
            users.entry(user).and_modify(|it| *it = it.wrapping_add(1));
        }
    }
    Ok(desired)
}

/// Refuses to stop or add a server that could not start or join with the Secrets that it mounts.
/// Secrets that cannot be read pass, because a rollout stops at the first server that fails.
pub(crate) async fn require_mountable(
    context: &Context<'_>,
    ensemble: Option<&Ensemble>,
) -> Result<(), Error> {
    let Some(Ensemble { name, security, .. }) = ensemble else {
        return Ok(());
    };
    let refusal = |effect: &str, secret: &str, problem: &str| {
        Error::new(
            Kind::Refused,
            format!("{effect}, because Secret {secret} {problem}"),
        )
    };
    for &domain in security.domains() {
        let secret = domain.server_secret(name);
        let Ok(found) = certificate_checks::read(context, &secret).await else {
            continue;
        };
        let mut effect = "a server that starts now could not serve";
        let problem = match &found {
            Some(found) => found.mutual_problem(context.cluster.api_time()),
            None => Some("is missing".to_owned()),
        };
        let is_spare = domain == TrustDomain::Client && security.tls_secret.is_some();
        if is_spare && found.is_some_and(|it| it.damage().is_none()) {
            if !security.admits_by_certificate() {
                continue;
            }
            effect = "the plugin could not log in to the servers";
        }
        if let Some(problem) = problem {
            let rotate = command!("kubectl zk tls rotate {}", name);
            return Err(refusal(effect, &secret, &problem).hint(rotate));
        }
    }
    let Some(secret) = &security.tls_secret else {
        return Ok(());
    };
    let found = certificate_checks::read(context, secret).await;
    let (problem, remedy) = match found.map(|it| it.map(|it| it.load_problem)) {
        Ok(None) => ("is missing".to_owned(), "restore it".to_owned()),
        Ok(Some(Some(why))) => (why.to_string(), why.remedy(secret)),
        Ok(Some(None)) | Err(_) => return Ok(()),
    };
    let effect = &context.ui.word(&text!(
        "a server that starts now could not present the certificate of {}",
        TLS_SECRET
    ));
    Err(refusal(effect, secret, &problem).hint(text!(
        "{remedy}, or first switch to the ensemble's own CA: {}",
        TLS_SECRET.unset().cure(name)
    )))
}

/// Like `require_mountable`, for a verb that keeps the pod templates of `seen`. It also warns of
/// faults that a restart does not worsen.
pub(crate) async fn require_restartable(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<(), Error> {
    let Some(ensemble) = seen.ensemble() else {
        return Ok(());
    };
    require_mountable(context, Some(ensemble)).await?;
    if let Some(name) = &ensemble.security.tls_secret
        && seen.has_earlier_tls_script()
        && let Ok(Some(secret)) = certificate_checks::read(context, name).await
    {
        certificate_checks::require_tidy(seen, name, &secret)?;
    }
    certificate_checks::advise(context, ensemble).await;
    Ok(())
}

fn has_password(secret: &Secret) -> bool {
    credential_secrets::text(secret, PASSWORD).is_some()
}

/// The Role of every verb covers the quorum's Secrets, but not those for clients.
fn with_tls_role(ensemble: &Ensemble) -> impl Fn(Error) -> Error + use<> {
    let has_others = ensemble.security.has_client_credentials();
    move |error| {
        if has_others {
            error.with_other_role("tls")
        } else {
            error
        }
    }
}
