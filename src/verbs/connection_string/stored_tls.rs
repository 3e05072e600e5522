//! Examines the TLS Secrets for `connection-string --verify`: those of the servers, and those that
//! `tls client` wrote.

use crate::cluster::observe::client_secrets::client_secrets;
use crate::cluster::observe::client_secrets::secret_registry;
use crate::cluster::observe::observe;
use crate::cluster::observe::security_state::tls_secrets;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::service_names;
use crate::ensemble::observed::security_state::StoredCertificates;
use crate::ensemble::observed::tls_client_credentials::Tls;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::credential_secrets;
use crate::text::text;
use crate::verbs::connection_string::ConnectionStringArgs;
use crate::workflow::credentials::certificate_checks;

/// What the readable Secrets tell about the client's connection.
#[derive(Default)]
pub(super) struct StoredTls {
    /// The name of the Secret of `--tls-secret`.
    pub(super) external: Option<String>,
    pub(super) certificates: StoredCertificates,
    /// The CAs that the client trusts.
    pub(super) trusted: Option<Vec<Certificate>>,
    /// The certificate of `--login`, if the client presents it.
    pub(super) identity: Option<Tls>,
}

impl StoredTls {
    /// Fails if the Secret of `--login` does not work, and warns of other faults.
    pub(super) async fn read(
        context: &Context<'_>,
        args: &ConnectionStringArgs,
        needs_certificate: bool,
    ) -> Result<Self, Error> {
        let (cluster, mut stored) = (context.cluster, Self::default());
        let seen = observe(cluster, &args.name, ProbeOptions::nobody()).await;
        if let Some(ensemble) = seen.iter().flatten().find_map(|it| it.ensemble()) {
            stored.external.clone_from(&ensemble.security.tls_secret);
            if let Ok(secrets) = tls_secrets(cluster, &cluster.namespace, ensemble).await {
                stored.certificates = secrets.certificates(ensemble);
                let trusted: Vec<_> = stored
                    .certificates
                    .client_trust()
                    .into_iter()
                    .cloned()
                    .collect();
                stored.trusted = Some(trusted).filter(|it| !it.is_empty());
                stored.warn_of_external(context, args, ensemble);
                stored
                    .read_clients(context, args, needs_certificate)
                    .await?;
            }
        }
        if stored.trusted.is_none() {
            context.ui.warning(
                "the certificate's issuer is not verified: the ensemble's TLS Secrets cannot be \
                 read",
            );
        }
        Ok(stored)
    }

    /// The handshakes report what no client accepts.
    fn warn_of_external(
        &self,
        context: &Context<'_>,
        args: &ConnectionStringArgs,
        ensemble: &Ensemble,
    ) {
        let (Some(name), Some(secret)) = (&self.external, &self.certificates.external) else {
            return;
        };
        if let Some(why) = &secret.load_problem {
            return context.ui.warning(&format!(
                "the servers cannot load Secret {name}, which {why}"
            ));
        }
        if let Some(why) = secret
            .rejection(context.cluster.api_time())
            .filter(|it| !it.is_fatal())
        {
            certificate_checks::warn(context, name, &why);
        }
        let missing = |it| service_names::missing(ensemble, &context.cluster.namespace, it);
        if let Some(text) = secret
            .certificate()
            .filter(|_| !args.external)
            .and_then(missing)
        {
            context.ui.warning(&text);
        }
    }

    async fn read_clients(
        &mut self,
        context: &Context<'_>,
        args: &ConnectionStringArgs,
        needs_certificate: bool,
    ) -> Result<(), Error> {
        let (cluster, login) = (context.cluster, args.security.login.as_ref());
        let registered = secret_registry(cluster, &args.name).await.ok();
        let (clients, objects) =
            client_secrets(cluster, &cluster.namespace, &args.name, registered.as_ref()).await;
        if let Some(why) = clients.unknown_reason() {
            context
                .ui
                .warning(&format!("not every client Secret is examined: {why}"));
        }
        let now = cluster.api_time();
        for client in clients
            .found
            .iter()
            .filter(|it| login.is_none_or(|user| *user == it.user))
        {
            if let Some(why) = self.certificates.client_problem(client, now) {
                let (text, renew) = (
                    format!("Secret {} {why}", client.name),
                    client.renewal(&args.name),
                );
                let distrusts = self
                    .certificates
                    .presented()
                    .and_then(|it| client.trust_problem(it, now));
                if login.is_some() && (needs_certificate || distrusts.is_some()) {
                    let text = format!("not printed, as it could not be verified: {text}");
                    return Err(Error::new(Kind::Cluster, text).hint(renew));
                }
                context.ui.warning(&text);
                context.ui.hint(&text!("if a client needs it: {}", renew));
            }
            if login.is_some() {
                self.trusted = Some(client.contents.trusted.clone());
                if needs_certificate {
                    self.identity = objects.get(&client.name).map(credential_secrets::key_pair);
                }
            }
        }
        Ok(())
    }
}
