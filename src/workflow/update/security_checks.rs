//! Checks a change of the security settings before the first step of an update.

use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::intent::security_settings::TlsStage;
use crate::error::Error;
use crate::error::Kind;
use crate::workflow::security::affected_clients;
use crate::workflow::security::required_secrets;
use crate::workflow::update::options::UpdateOptions;

/// Refuses a change that cannot work or would cut clients off, and warns of side effects.
pub(super) async fn check(
    context: &Context<'_>,
    options: &UpdateOptions,
    seen: &Observed,
    desired: &Ensemble,
) -> Result<(), Error> {
    let (name, ui) = (&options.name, context.ui);
    let (current, wanted) = (
        &seen.ensemble().unwrap_or(desired).security,
        &desired.security,
    );
    if current == wanted {
        return Ok(());
    }
    if desired.is_ephemeral() && (current.tls == TlsStage::Only) != (wanted.tls == TlsStage::Only) {
        let text = format!(
            "ensemble {name} has no disks, so its servers cannot change to or from TLS mode only while it runs"
        );
        return Err(
            Error::new(Kind::Refused, text).hint(context.in_namespace(&format!(
                "copy it instead: kubectl zk clone {name} NEW --tls={}",
                wanted.tls.as_str()
            ))),
        );
    }
    if !current.tls.is_on()
        && wanted.tls.is_on()
        && seen.ensemble().is_some_and(|it| {
            it.property("sslQuorum")
                .is_some_and(|it| it.eq_ignore_ascii_case("true"))
        })
    {
        let text = format!(
            "the servers of ensemble {name} use quorum TLS from --config, and would refuse the plugin's certificates"
        );
        return Err(Error::new(Kind::Refused, text).hint("turn it off first, with one update for --config portUnification=true and another for --config sslQuorum=false"));
    }
    required_secrets::check(context, desired).await?;
    if options.how.is_dry_run() && wanted.tls.is_on() && !current.tls.is_on() {
        ui.status(
            "before these steps, any missing CA or certificate is issued and stored in a Secret",
        );
    }
    let needs_confirmation = Box::pin(affected_clients::check(
        context,
        seen,
        desired,
        options.force,
    ))
    .await?;
    if current.tls != wanted.tls {
        match wanted.tls {
            TlsStage::Only => ui.warning("the member list will name a loopback address, so Curator clients need ensembleTracker(false)"),
            TlsStage::Off => ui.warning("without TLS, ACL entries of the x509 scheme match nobody; TLS clients that Curator's ensemble tracker moved to the plaintext port cannot be listed, and are cut off"),
            _ => {}
        }
    }
    if current.has_sasl() && !wanted.has_sasl() {
        ui.warning("without SASL, ACL entries of the sasl scheme match nobody");
    }
    if current.tls.is_on() && wanted.tls.is_on() && current.tls_secret != wanted.tls_secret {
        ui.warning("the client port gets another certificate, and TLS clients cannot reconnect unless they trust its issuer");
    }
    if !current.has_sasl() && wanted.has_sasl() && current.tls.is_on() {
        ui.warning("`connection-string --login` will print a SASL login, which does not match the ACL entries of a certificate (x509) or of the digest scheme; before a client changes to it, run `user create` with --path to add it to the user's znodes");
    } else if !current.has_sasl() && 1 < wanted.sasl_users.len() {
        ui.warning("a SASL login does not match ACL entries of the digest scheme; afterwards, run `user create` with --path again to add it to a user's znodes");
    }
    if needs_confirmation
        && !options.how.is_dry_run()
        && !ui.confirm(&format!(
            "Update ensemble {name}, although those clients may be cut off?"
        ))?
    {
        return Err(Error::new(Kind::Refused, "nothing was changed"));
    }
    Ok(())
}
