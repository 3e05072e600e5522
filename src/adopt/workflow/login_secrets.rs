//! Stores the source's SASL logins in Secrets of the new ensemble.

use k8s_openapi::api::core::v1::Secret;

use crate::adopt::manifest::servers::quorum_login_secret;
use crate::adopt::plan::source_logins::SourceLogins;
use crate::cluster::change::secret_writes::register_secrets;
use crate::cluster::change::secret_writes::write_secret;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::credential_secrets;
use crate::workflow::credentials::required_secrets;

fn secrets(logins: &SourceLogins, ensemble: &Ensemble) -> Vec<Secret> {
    let users = logins
        .users
        .iter()
        .map(|(user, password)| credential_secrets::user(ensemble, user, password, 1));
    users
        .chain(
            logins
                .quorum
                .iter()
                .map(|it| quorum_login_secret(ensemble, it)),
        )
        .collect()
}

/// Returns the Secrets that do not exist yet. Fails if one exists with other passwords.
pub(super) async fn missing_secrets(
    context: &Context<'_>,
    logins: &SourceLogins,
    ensemble: &Ensemble,
) -> Result<Vec<Secret>, Error> {
    let mut missing: Vec<Secret> = Vec::new();
    for secret in secrets(logins, ensemble) {
        let name = secret.metadata.name.clone().unwrap_or_default();
        match context.cluster.get::<Secret>(&name).await? {
            Some(existing) if existing.data != secret.data => {
                return Err(Error::new(
                    Kind::Refused,
                    format!("Secret {name} exists, and does not have the source's login"),
                )
                .hint(
                    "if the login has changed since the adoption began, use --undo and begin \
                     again; otherwise choose another --name",
                ));
            }
            Some(_) => {}
            None => missing.push(secret),
        }
    }
    Ok(missing)
}

/// Creates the Secrets, and records them in the identity.
pub(super) async fn store(
    context: &Context<'_>,
    logins: &SourceLogins,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    let missing = missing_secrets(context, logins, ensemble).await?;
    register_secrets(context.cluster, &ensemble.name, |names| {
        names.extend(missing.iter().filter_map(|it| it.metadata.name.clone()));
    })
    .await?;
    for secret in &missing {
        write_secret(context.cluster, None, secret).await?;
    }
    Box::pin(required_secrets::ensure(context, ensemble, false)).await
}
