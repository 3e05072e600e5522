//! Takes over the source's SASL users, and the login that its servers use among themselves.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Secret;

use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::adoption::jaas::parse_jaas;
use crate::ensemble::adoption::server_config::ServerConfig;
use crate::ensemble::intent::labels;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::adoption::servers::quorum_login_secret;
use crate::manifest::credential_secrets;
use crate::workflow::security::required_secrets;

/// The passwords in the source's JAAS file.
#[derive(Default)]
pub(super) struct SourceLogins {
    pub(super) users: BTreeMap<String, String>,
    /// The JAAS sections `QuorumServer` and `QuorumLearner`.
    pub(super) quorum: Option<String>,
}

impl SourceLogins {
    /// Returns the logins, or the reason why they cannot be taken over.
    pub(super) fn of(config: &ServerConfig, has_quorum_sasl: bool) -> Result<Self, String> {
        let sections = parse_jaas(config.jaas.as_deref().unwrap_or_default())
            .ok_or("its JAAS file cannot be parsed")?;
        let section =
            |key: &str, default: &str| match sections.get(config.get(key).unwrap_or(default)) {
                Some(it) if it.uses_kerberos() => Err("it uses Kerberos"),
                Some(it) if it.options.values().any(|value| value.contains("${")) => {
                    Err("its JAAS file takes values from system properties")
                }
                found => Ok(found.cloned().unwrap_or_default()),
            };
        let users = section("sasl.serverconfig", "Server")?.users();
        if let Some((user, _)) = users
            .iter()
            .find(|(user, password)| !labels::is_label_value(user) || password.is_empty())
        {
            return Err(format!(
                "its SASL user {user:?} has an empty password, or a name with other characters than letters, digits, '-', '_' and '.'"
            ));
        }
        let quorum =
            |key: &str, name: &str| section(key, name).map(|it| it.to_digest_section(name));
        let quorum = if has_quorum_sasl {
            Some(
                quorum("quorum.auth.server.saslLoginContext", "QuorumServer")?
                    + &quorum("quorum.auth.learner.saslLoginContext", "QuorumLearner")?,
            )
        } else {
            None
        };
        Ok(Self { users, quorum })
    }

    pub(super) fn are_needed(&self) -> bool {
        !self.users.is_empty() || self.quorum.is_some()
    }

    fn secrets(&self, ensemble: &Ensemble) -> Vec<Secret> {
        let users = self
            .users
            .iter()
            .map(|(user, password)| credential_secrets::user(ensemble, user, password, 1));
        users
            .chain(
                self.quorum
                    .iter()
                    .map(|it| quorum_login_secret(ensemble, it)),
            )
            .collect()
    }

    /// Returns the Secrets that do not exist yet. Fails if one exists with other passwords.
    pub(super) async fn missing_secrets(
        &self,
        context: &Context<'_>,
        ensemble: &Ensemble,
    ) -> Result<Vec<Secret>, Error> {
        let mut missing: Vec<Secret> = Vec::new();
        for secret in self.secrets(ensemble) {
            let name = secret.metadata.name.clone().unwrap_or_default();
            match context.cluster.get::<Secret>(&name).await? {
                Some(existing) if existing.data != secret.data => return Err(Error::new(Kind::Refused, format!("Secret {name} exists, and does not have the source's login")).hint("if the login has changed since the adoption began, use --undo and begin again; otherwise choose another --name")),
                Some(_) => {}
                None => missing.push(secret),
            }
        }
        Ok(missing)
    }

    /// Creates the Secrets, and records them in the identity.
    pub(super) async fn store(
        &self,
        context: &Context<'_>,
        ensemble: &Ensemble,
    ) -> Result<(), Error> {
        let missing = self.missing_secrets(context, ensemble).await?;
        context
            .cluster
            .register_secrets(&ensemble.name, |names| {
                names.extend(missing.iter().filter_map(|it| it.metadata.name.clone()));
            })
            .await?;
        for secret in &missing {
            context.cluster.write_secret(None, secret).await?;
        }
        Box::pin(required_secrets::ensure(context, ensemble, false)).await
    }
}
