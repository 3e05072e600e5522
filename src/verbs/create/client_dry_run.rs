//! `--dry-run=client`: prints the manifests. Needs no cluster, and must not write to one.

use std::time::Duration;

use crate::cluster::Cluster;
use crate::engine::identity::new_identity;
use crate::engine::manifest_output;
use crate::ensemble::observed::Intent;
use crate::error::Error;
use crate::error::Exit;
use crate::manifest;
use crate::ui::Ui;
use crate::verbs::create::CreateArgs;

/// How long to wait for the cluster, which is optional.
const CLUSTER_TIMEOUT: Duration = Duration::from_secs(5);

/// Prints the manifests for `--dry-run=client`. If only a name is given and `reach` connects to a
/// cluster with that ensemble, prints the existing ensemble's manifests.
///
/// # Errors
/// The flags are invalid, or the output cannot be written.
pub async fn print(
    ui: &Ui,
    args: CreateArgs,
    namespace: Option<&str>,
    reach: impl AsyncFnOnce() -> Result<Cluster, Error>,
) -> Result<Exit, Error> {
    let (mut ensemble, options) = args.into_intent(ui)?;
    if options.name_only && !options.with_identity {
        let name = ensemble.name.clone();
        let look = async { Ok::<_, Error>(reach().await?.intent(&name).await?.0) };
        match tokio::time::timeout(CLUSTER_TIMEOUT, Box::pin(look)).await {
            Ok(Ok(Intent::Known(have))) => {
                ui.status(&format!("ensemble {name} exists: these are its objects"));
                ensemble = *have;
            }
            Ok(Ok(Intent::Absent)) => {}
            _ => ui.status(&format!("the settings of an existing ensemble {name}, if there is one, could not be read: these are the defaults")),
        }
    }
    let objects = manifest::build(&ensemble);
    let secret = options
        .with_identity
        .then(|| new_identity(&ensemble, None))
        .transpose()?;
    let text = manifest_output::text(&objects, secret.as_ref(), namespace, &options.output)?;
    ui.data(&text)?;
    if secret.is_none() {
        let there = namespace.map_or(String::new(), |namespace| format!(" -n {namespace}"));
        ui.hint(&format!("the Secret {} is not printed: --with-identity prints a fresh one, and `kubectl zk create {}{there}` creates one", ensemble.name.identity(), ensemble.name));
    }
    Ok(Exit::Success)
}
