//! `connection-string --secret-namespace`: stores the address and the login in an application's
//! namespace. It replaces only a Secret that it wrote for the same ensemble.

use k8s_openapi::api::core::v1::Secret;

use crate::cluster::Fault;
use crate::cluster::change::secret_writes::send_secret;
use crate::engine::Context;
use crate::ensemble::ConnectString;
use crate::ensemble::intent::labels;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::tools::view::connection::client_security::ClientSecurity;
use crate::tools::view::connection::objects::stored_secret;
use crate::verbs::connection_string::ConnectionStringArgs;

pub(super) async fn write(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    namespace: &str,
    string: &ConnectString,
    security: &ClientSecurity,
) -> Result<(), Error> {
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
    if args.dry_run != DryRun::Client {
        let sent = send_secret(
            &target,
            existing.as_ref(),
            &secret,
            args.dry_run == DryRun::Server,
        );
        sent.await.map_err(access_error)?;
    }
    let done = match existing {
        None => "created",
        Some(it) if it.data == secret.data => "unchanged",
        Some(_) => "configured",
    };
    let suffix = args.dry_run.suffix();
    Ok(context
        .ui
        .data(&format!("secret/{name} {done}{suffix}\n"))?)
}
