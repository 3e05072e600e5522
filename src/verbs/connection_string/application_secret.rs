//! `connection-string --secret-namespace`: stores the address and the login in an application's
//! namespace. It replaces only a Secret that it wrote for the same ensemble.

use k8s_openapi::api::core::v1::Secret;

use crate::cluster::Fault;
use crate::cluster::change::secret_writes::send_secret;
use crate::engine::Context;
use crate::ensemble::ConnectString;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::network_policy::ALL_NAMESPACES;
use crate::ensemble::intent::network_policy::ClientSource;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::tools::view::connection::client_security::ClientSecurity;
use crate::tools::view::connection::objects::stored_secret;
use crate::verbs::connection_string::ConnectionStringArgs;

/// Returns the line that says what was done, or would be.
pub(super) async fn write(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    namespace: &str,
    string: &ConnectString,
    security: &ClientSecurity,
    dry_run: DryRun,
) -> Result<String, Error> {
    let secret = stored_secret(&args.name, &context.cluster.namespace, string, security);
    let name = secret.metadata.name.as_deref().unwrap_or_default();
    let failure = format!("cannot write Secret {name} in namespace {namespace}");
    let access_error = |fault: Fault| {
        let error = Error::new(Kind::Cluster, failure.clone()).caused_by(fault.to_string());
        if fault.is_not_found() {
            error.hint(command!("kubectl create namespace {}", namespace).in_cluster())
        } else if fault.is_forbidden() {
            error.hint("this needs the verbs get, create and patch on secrets there")
        } else {
            error
        }
    };
    let target = context.cluster.in_namespace(namespace);
    let existing: Option<Secret> = target.get(name).await.map_err(access_error)?;
    let source = |it: &Secret| {
        it.metadata
            .annotations
            .as_ref()?
            .get(labels::CONNECTS_TO)
            .cloned()
    };
    if existing
        .as_ref()
        .is_some_and(|it| source(it) != source(&secret))
    {
        let text = format!("{failure}: it exists, and was not written for this ensemble");
        let delete = command!("kubectl delete secret {}", name).purpose("if nothing needs it");
        return Err(Error::new(Kind::Refused, text).hint(delete.in_namespace(namespace)));
    }
    if dry_run != DryRun::Client {
        let sent = send_secret(
            &target,
            existing.as_ref(),
            &secret,
            dry_run == DryRun::Server,
        );
        sent.await.map_err(access_error)?;
    }
    let done = match existing {
        None => "created",
        Some(it) if it.data == secret.data => "unchanged",
        Some(_) => "configured",
    };
    Ok(format!("secret/{name} {done}{}\n", dry_run.suffix()))
}

/// Warns if the ensemble's NetworkPolicy admits no pod of the application's namespace.
pub(super) fn warn_unless_admitted(context: &Context<'_>, ensemble: &Ensemble, target: &str) {
    let home = context.cluster.namespace.as_str();
    let admits = |it: &ClientSource| matches!(it, ClientSource::Pods { namespace, .. } if [target, ALL_NAMESPACES].contains(&namespace.as_deref().unwrap_or(home)));
    let mut clients = ensemble.named_or_default_clients();
    if ensemble.admitted_clients().is_none() || clients.is_empty() || clients.iter().any(admits) {
        return;
    }
    for client in clients
        .iter_mut()
        .filter(|it| **it == ClientSource::OWN_NAMESPACE)
    {
        *client = ClientSource::namespace(home);
    }
    clients.push(ClientSource::namespace(target));
    let update = command!("kubectl zk update {}", ensemble.name).flag("--allow-from", clients);
    context.ui.warning(&format!(
        "the ensemble's NetworkPolicy does not admit namespace {target}"
    ));
    context.ui.hint(&update.purpose("to admit it"));
}
