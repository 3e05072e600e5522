//! Refuses or warns if the Secret of `--tls-secret` would not work for the servers or their clients.

use k8s_openapi::api::core::v1::Secret;

use crate::cluster::change::update::previous_intent;
use crate::cluster::observe::observe;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::certificate::TlsSecret;
use crate::ensemble::certificate::service_names;
use crate::ensemble::certificate::verification::Rejection;
use crate::ensemble::settings::access::TLS_SECRET;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::error::Setback;
use crate::manifest::credential_secrets;
use crate::text::Text;
use crate::text::text;

const ALL_FILES: &str = "tls.crt,tls.key,ca.crt";

/// Checks the Secret before the servers get the settings of `ensemble`.
pub(super) async fn check(context: &Context<'_>, ensemble: &Ensemble) -> Result<(), Error> {
    let Some(name) = &ensemble.security.tls_secret else {
        return Ok(());
    };
    let secret = read(context, name).await?;
    let secret = require_loadable(context, name, secret.as_ref())?;
    if let Some(why) = secret.rejection(context.cluster.api_time()) {
        if why.is_fatal() && !Box::pin(adds_no_risk(context, ensemble)).await {
            return Err(refusal(name, &why.to_string(), &why.remedy(name)));
        }
        warn(context, name, &why);
    }
    warn_of_missing_names(context, ensemble, secret);
    Ok(())
}

/// Whether the servers already present this Secret, and `wanted` neither raises the TLS mode nor
/// requires another login. A rejected certificate must not block such an unrelated change.
async fn adds_no_risk(context: &Context<'_>, wanted: &Ensemble) -> bool {
    let Ok(Some(seen)) = observe(context.cluster, &wanted.name, ProbeOptions::nobody()).await
    else {
        return false;
    };
    // The intent of an unfinished update is not in effect yet.
    let effective = if seen.updating {
        previous_intent(context.cluster, &wanted.name)
            .await
            .ok()
            .flatten()
    } else {
        seen.ensemble().cloned()
    };
    let wanted = &wanted.security;
    effective
        .as_ref()
        .map(|it| &it.security)
        .is_some_and(|running| {
            running.tls_secret == wanted.tls_secret
                && wanted.tls <= running.tls
                && [None, running.require_auth].contains(&wanted.require_auth)
                && running.admits_by_certificate() >= wanted.admits_by_certificate()
        })
}

/// Like `check`, but only warns: of names that the certificate lacks, and of a chain that clients reject.
pub(crate) async fn advise(context: &Context<'_>, ensemble: &Ensemble) {
    let Some(name) = &ensemble.security.tls_secret else {
        return;
    };
    match read(context, name).await {
        Ok(Some(secret)) if secret.load_problem.is_none() => {
            if let Some(why) = secret.rejection(context.cluster.api_time()) {
                warn(context, name, &why);
            }
            warn_of_missing_names(context, ensemble, &secret);
        }
        Ok(_) => {}
        Err(_) => context.ui.warning(&format!(
            "the certificate is not checked, because Secret {name} could not be read (get secrets)"
        )),
    }
}

pub(super) async fn read(context: &Context<'_>, name: &str) -> Result<Option<TlsSecret>, Error> {
    let secret: Option<Secret> = context.cluster.get(name).await?;
    Ok(secret.as_ref().map(credential_secrets::certificates))
}

/// Fails if the Secret is missing, or if a server could not build a key store from it.
pub(crate) fn require_loadable<'a>(
    context: &Context<'_>,
    name: &str,
    secret: Option<&'a TlsSecret>,
) -> Result<&'a TlsSecret, Error> {
    let Some(secret) = secret else {
        let text = text!(
            "Secret {name} of {} does not exist in namespace {}",
            TLS_SECRET,
            context.cluster.namespace
        );
        let create = command!(
            "kubectl create secret generic {} --type kubernetes.io/tls --from-file {}",
            name,
            ALL_FILES
        );
        return Err(Error::new(Kind::NotFound, text)
            .caused_by(Setback::MissingDependency)
            .hint(create));
    };
    match &secret.load_problem {
        Some(why) => Err(refusal(name, &why.to_string(), &why.remedy(name))),
        None => Ok(secret),
    }
}

/// Fails if the Secret's PEM files need converting, which the scripts of an earlier release cannot do.
pub(crate) fn require_tidy(seen: &Observed, name: &str, secret: &TlsSecret) -> Result<(), Error> {
    let Some(why) = secret.untidiness.filter(|_| seen.has_earlier_tls_script()) else {
        return Ok(());
    };
    let text =
        format!("Secret {name} {why}, which the pods of an earlier plugin version cannot load");
    let update = command!("kubectl zk update {}", seen.name);
    Err(Error::new(Kind::Refused, text)
        .hint(text!("to replace them with pods that can: {}", update)))
}

/// Warns that clients reject the certificate, and says how to store a better one.
pub(crate) fn warn(context: &Context<'_>, name: &str, why: &Rejection) {
    context
        .ui
        .warning(&format!("Secret {name} {why}: {}", why.consequence()));
    let files = if why.lacks_only_root() {
        "ca.crt"
    } else {
        ALL_FILES
    };
    context.ui.hint(&text!(
        "{}: {}",
        why.remedy(name),
        store_command(name, files)
    ));
}

fn warn_of_missing_names(context: &Context<'_>, ensemble: &Ensemble, secret: &TlsSecret) {
    let missing = |it| service_names::missing(ensemble, &context.cluster.namespace, it);
    if let Some(text) = secret.certificate().and_then(missing) {
        context.ui.warning(&text);
    }
}

fn refusal(name: &str, why: &str, remedy: &str) -> Error {
    Error::new(Kind::Refused, format!("Secret {name} {why}"))
        .hint(text!("{remedy}: {}", store_command(name, ALL_FILES)))
}

/// The command that stores files of the working directory in a Secret, and keeps its other keys.
fn store_command(name: &str, files: &str) -> Text {
    let print = command!(
        "kubectl create secret generic {} --from-file {} --dry-run=client -o json",
        name,
        files
    );
    let patch = command!("kubectl patch secret {} --patch-file /dev/stdin", name);
    text!("{} | {}", print.in_cluster(), patch)
}
