//! Renews the client Secrets during `tls rotate`.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Secret;

use crate::cluster::change::secret_writes::write_secret;
use crate::cluster::observe::client_secrets::client_secrets;
use crate::cluster::observe::client_secrets::secret_registry;
use crate::cluster::observe::security_state::tls_secrets;
use crate::engine::Context;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::ensemble::Ensemble;
use crate::ensemble::certificate::client_record::ClientRecord;
use crate::ensemble::certificate::client_record::SecretRegistry;
use crate::ensemble::certificate::client_secret::ClientSecret;
use crate::ensemble::observed::security_state::StoredCertificates;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::certificates::ClientStep;
use crate::plan::certificates::Rotation;
use crate::security::workflow::client_files::ClientFiles;
use crate::security::workflow::client_files::renewed_trust;
use crate::security::workflow::client_files::trusted_authority;
use crate::text::Text;
use crate::text::text;

/// The client Secrets that are still to be renewed.
pub(super) struct ClientRenewal<'a> {
    context: &'a Context<'a>,
    ensemble: &'a Ensemble,
    due: Vec<ClientSecret>,
    /// Those in other namespaces, which only `tls client` writes.
    exported: Vec<ClientSecret>,
    /// Those in other namespaces that could not be read.
    unread: Vec<ClientRecord>,
    objects: BTreeMap<String, Secret>,
}

impl<'a> ClientRenewal<'a> {
    /// Chooses the Secrets, and warns of those that it leaves out. `after` is the rotation's result.
    pub(super) async fn plan(
        context: &'a Context<'a>,
        ensemble: &'a Ensemble,
        rotation: Rotation,
        after: &StoredCertificates,
    ) -> Result<Self, Error> {
        let (cluster, name, ui) = (context.cluster, &ensemble.name, context.ui);
        let registered = match secret_registry(cluster, name).await {
            // Without TLS for clients, there is no CA that could renew their Secrets.
            _ if after.is_quorum_only => Some(SecretRegistry::default()),
            Err(fault) if fault.is_forbidden() => None,
            other => Some(other?),
        };
        let (clients, objects) =
            client_secrets(cluster, &cluster.namespace, name, registered.as_ref()).await;
        if let Some(why) = clients.unknown_reason() {
            ui.warning(&format!(
                "not every client Secret is examined and renewed: {why}"
            ));
        }
        let records = registered.into_iter().flat_map(|it| it.custom);
        let unread = records
            .filter(|it| it.namespace.is_some() && clients.unread.contains(&it.to_string()))
            .collect();
        let mut due = clients.found;
        if rotation == Rotation::DropOldCa {
            due.retain(|it| after.client_problem(it, cluster.api_time()).is_some());
            for client in &due {
                let name = &client.name;
                let then = if client.is_orphan || is_exported(client) {
                    ""
                } else {
                    ": it is renewed first, and its clients must then restart"
                };
                ui.warning(&format!(
                    "Secret {name} does not work without the old client CA{then}"
                ));
            }
        }
        for orphan in due.extract_if(.., |it| it.is_orphan) {
            let (secret, user) = (&orphan.name, &orphan.user);
            ui.warning(&format!(
                "Secret {secret} is not renewed, because user {user} may have been deleted"
            ));
            ui.hint(
                &orphan
                    .renewal(name)
                    .purpose("if a client needs it, renew it once yourself"),
            );
            ui.hint(&command!("kubectl delete secret {}", secret).purpose("otherwise"));
        }
        let exported = due.extract_if(.., |it| is_exported(it)).collect();
        Ok(Self {
            context,
            ensemble,
            due,
            exported,
            unread,
            objects,
        })
    }

    /// Returns the commands that renew the Secrets in other namespaces.
    pub(super) fn exported_hints(&self) -> impl Iterator<Item = Text> {
        self.exported.iter().map(|client| {
            let command = client.renewal(&self.ensemble.name);
            text!(
                "to renew Secret {} in its namespace: {}",
                client.name,
                command
            )
        })
    }

    /// Fails if a Secret in another namespace may need the old CA. Not even a restart would help
    /// its clients.
    pub(super) fn require_exported_renewed(&self) -> Result<(), Error> {
        if let Some(secret) = self.unread.first() {
            let text =
                format!("Secret {secret} could not be read, and may still need the old client CA");
            let identity = self.ensemble.name.identity();
            return Err(Error::new(Kind::Refused, text)
                .hint("run the same command again, if necessary as a user who may read that Secret")
                .hint(
                    command!("kubectl edit secret {}", identity).purpose(format!(
                        "if it is no longer used, remove {} from the annotations",
                        secret.entry()
                    )),
                ));
        }
        if self.exported.is_empty() {
            return Ok(());
        }
        let error = Error::new(
            Kind::Refused,
            "dropping the old client CA would lock out clients in another namespace",
        );
        Err(self
            .exported_hints()
            .fold(error, Error::hint)
            .hint("then restart the clients, and run the same command again"))
    }

    pub(super) fn steps(&self) -> Vec<ClientStep> {
        self.due.iter().map(step).collect()
    }

    /// Does nothing until the servers' Secret trusts the client CA. Each write is conditional on the
    /// version that was planned, so it cannot bring back the Secret of a user deleted meanwhile.
    pub(super) async fn run(&mut self) -> Result<Vec<ClientStep>, Error> {
        let (cluster, ui, mut done) = (self.context.cluster, self.context.ui, Vec::new());
        if self.due.is_empty() {
            return Ok(done);
        }
        let secrets = tls_secrets(cluster, &cluster.namespace, self.ensemble).await?;
        let (stored, now) = (secrets.certificates(self.ensemble), cluster.api_time());
        let Some(authority) = trusted_authority(&secrets, self.ensemble, now) else {
            return Ok(done);
        };
        for client in std::mem::take(&mut self.due) {
            let (name, existing) = (&client.name, &self.objects[&client.name]);
            let files = ClientFiles::issue(
                &authority,
                &client.user,
                client.days(),
                renewed_trust(&stored, &client, now),
            )?;
            match write_secret(cluster, Some(existing), &files.stored_in(existing)).await {
                Ok(_) => {
                    self.context.record_step(&self.ensemble.name, step(&client));
                    ui.status(&step(&client).to_string());
                    done.push(step(&client));
                }
                Err(fault) if fault.is_not_found() => {}
                Err(fault) if fault.is_transient() || fault.is_conflict() => {
                    return Err(Error::from(fault).hint(RUN_AGAIN));
                }
                Err(fault) => ui.warning(&format!("Secret {name} is not renewed: {fault}")),
            }
        }
        Ok(done)
    }
}

fn step(client: &ClientSecret) -> ClientStep {
    ClientStep::RenewClientSecret {
        secret: client.name.clone(),
    }
}

fn is_exported(client: &ClientSecret) -> bool {
    client.record().namespace.is_some()
}
