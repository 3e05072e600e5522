//! Issues the files that a TLS client needs, such as its client certificate and key, and stores
//! them in its Secret.

use k8s_openapi::api::core::v1::Secret;

use crate::cluster::Fault;
use crate::cluster::change::secret_writes::edit_registry;
use crate::cluster::change::secret_writes::send_secret;
use crate::cluster::observe::client_secrets::in_client_namespace;
use crate::cluster::observe::security_state::TlsSecrets;
use crate::cluster::observe::security_state::registered_secrets;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::certificate::CHAIN_KEY;
use crate::ensemble::certificate::COMBINED_KEY;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::PRIVATE_KEY;
use crate::ensemble::certificate::TRUST_KEY;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::client_record::ClientRecord;
use crate::ensemble::certificate::client_secret::ClientSecret;
use crate::ensemble::certificate::client_secret::WITHOUT_USER;
use crate::ensemble::certificate::to_pem;
use crate::ensemble::observed::security_state::StoredCertificates;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::manifest::client_secret;
use crate::manifest::credential_secrets::with_values;
use crate::text::text;
use crate::workflow::backup_schedule;
use crate::workflow::credentials::certificate_issuer::Authority;
use crate::workflow::credentials::required_secrets;

/// It has no `Debug`, because it holds a key.
pub(crate) struct ClientFiles {
    trust: String,
    pub(crate) certificate: String,
    key: String,
    combined: String,
}

/// Returns the client CA, if the servers' Secret trusts it.
pub(crate) fn trusted_authority(
    secrets: &TlsSecrets,
    ensemble: &Ensemble,
    now: i64,
) -> Option<Authority> {
    let client = secrets.certificates(ensemble).client;
    let is_trusted = client.server?.trusted.contains(client.ca?.certificate()?);
    Authority::load(secrets, &ensemble.name, TrustDomain::Client, now).filter(|_| is_trusted)
}

impl ClientFiles {
    pub(crate) fn issue(
        authority: &Authority,
        user: &str,
        days: u32,
        trusted: Vec<&Certificate>,
    ) -> Result<Self, Error> {
        let issued = authority.issue_client(user, days)?;
        Ok(Self {
            trust: to_pem(trusted),
            combined: issued.key.clone() + &issued.certificate,
            certificate: issued.certificate,
            key: issued.key,
        })
    }

    pub(crate) fn by_name(&self) -> [(&str, &str); 4] {
        [
            (TRUST_KEY, &self.trust),
            (CHAIN_KEY, &self.certificate),
            (PRIVATE_KEY, &self.key),
            (COMBINED_KEY, &self.combined),
        ]
    }

    pub(crate) fn stored_in(&self, secret: &Secret) -> Secret {
        with_values(secret, &self.by_name().map(|(key, text)| (key, Some(text))))
    }
}

/// Like `trusted_authority`, but fails without one.
pub(crate) fn require_authority(
    context: &Context<'_>,
    secrets: &TlsSecrets,
    ensemble: &Ensemble,
) -> Result<Authority, Error> {
    trusted_authority(secrets, ensemble, context.cluster.api_time()).ok_or_else(|| {
        let name = &ensemble.name;
        Error::new(
            Kind::Refused,
            format!("ensemble {name} has no client CA that its servers trust"),
        )
        .hint(command!("kubectl zk tls rotate {}", name))
    })
}

/// Reads a client's Secret. Fails if an unrelated Secret has its name.
pub(crate) async fn existing_secret(
    context: &Context<'_>,
    ensemble: &Ensemble,
    record: &ClientRecord,
) -> Result<Option<Secret>, Error> {
    let (home, name) = (&context.cluster.namespace, &ensemble.name);
    let target = in_client_namespace(context.cluster, record);
    let existing: Option<Secret> = target
        .get(&record.name)
        .await
        .map_err(|it| access_error(record, it))?;
    match &existing {
        Some(it) if client_secret::matches(it, home, name, record) => Ok(existing),
        None => Ok(None),
        Some(_) if record.is_default(name) => {
            Err(required_secrets::name_taken_error(name, &record.name))
        }
        Some(_) => {
            let owner = format!("client {} of ensemble {home}/{name}", record.user);
            let text = format!("Secret {record} exists, and does not belong to {owner}");
            let describe =
                command!("kubectl describe secret {}", record.name).in_namespace(&target.namespace);
            Err(Error::new(Kind::Refused, text)
                .hint(text!("to see whose it is: {}", describe))
                .hint("choose another name with --secret-name"))
        }
    }
}

/// In another namespace, the whole Role of `tls` would grant too much.
fn access_error(record: &ClientRecord, fault: Fault) -> Error {
    let Some(namespace) = &record.namespace else {
        return fault.into();
    };
    let error = Error::new(Kind::Cluster, format!("cannot write Secret {record}"))
        .caused_by(fault.to_string());
    match fault {
        Fault::Forbidden(denied) if denied.right.is_named() => error
            .hint(format!(
                "this needs the verbs get, create and patch on secrets in the namespace {namespace}"
            ))
            .hint("or use --print-secret, and give the manifest to someone who has them"),
        _ if fault.is_not_found() => error.hint(
            command!("kubectl create namespace {}", namespace)
                .purpose("create the namespace first")
                .in_cluster(),
        ),
        _ => fault.into(),
    }
}

/// Stores the files, and records their Secret in the identity.
pub(crate) async fn write_secret(
    context: &Context<'_>,
    ensemble: &Ensemble,
    record: &ClientRecord,
    files: &ClientFiles,
    dry_run: DryRun,
) -> Result<(), Error> {
    let (cluster, name) = (context.cluster, &ensemble.name);
    let existing = existing_secret(context, ensemble, record).await?;
    let registered = registered_secrets(cluster, name).await?;
    let has_user = registered.contains(&name.user_secret(&record.user));
    let empty = client_secret::empty(ensemble, &cluster.namespace, record);
    let mut secret = files.stored_in(existing.as_ref().unwrap_or(&empty));
    let annotations = secret.metadata.annotations.get_or_insert_default();
    annotations.insert(WITHOUT_USER.to_owned(), (!has_user).to_string());
    let target = in_client_namespace(cluster, record);
    let send = async |is_trial| {
        let sent = Box::pin(send_secret(&target, existing.as_ref(), &secret, is_trial)).await;
        sent.map(drop).map_err(|it| access_error(record, it))
    };
    match dry_run {
        DryRun::Client => return Ok(()),
        DryRun::Server => return send(true).await,
        // A namespace that refuses the Secret must leave no record.
        DryRun::None if record.namespace.is_some() => send(true).await?,
        DryRun::None => {}
    }
    edit_registry(cluster, name, |it| it.add_client(name, record)).await?;
    send(false).await?;
    if record.namespace.is_some()
        && let Some(issued) = Certificate::all_from_pem(files.certificate.as_bytes()).first()
    {
        edit_registry(cluster, name, |it| {
            it.expiry.insert(record.to_string(), issued.not_after);
        })
        .await?;
    }
    Box::pin(backup_schedule::keep_working(
        context,
        Some(ensemble),
        ensemble,
    ))
    .await;
    Ok(())
}

/// Unless the Secret of `--tls-secret` is flawless, the client may need a root that only it has.
///
/// If that Secret lacks its root, as one from an ACME issuer does, a client's `ca.crt` gets the top
/// intermediate CA. OpenSSL rejects that, and Java does once the intermediate CA changes.
pub(crate) fn renewed_trust<'a>(
    stored: &'a StoredCertificates,
    client: &'a ClientSecret,
    now: i64,
) -> Vec<&'a Certificate> {
    let mut trusted = stored.client_trust();
    let is_flawless = stored
        .presented()
        .is_some_and(|it| it.load_problem.is_none() && it.rejection(now).is_none());
    if stored.has_external && !is_flawless {
        for earlier in &client.contents.trusted {
            if !earlier.subject.contains(" client CA ")
                && trusted.iter().all(|it| it.subject != earlier.subject)
            {
                trusted.push(earlier);
            }
        }
    }
    trusted
}
