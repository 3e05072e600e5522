//! Says what the user must still do for the clients after an update.

use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::intent::security_settings::TlsStage;
use crate::health::running;

/// Compares with what the servers ran `before`, because an interrupted run has saved the intent.
pub(crate) fn advise(context: &Context<'_>, before: &Observed, desired: &Ensemble) {
    let (name, wanted) = (&desired.name, &desired.security);
    let servers = running::servers(before);
    let hint = |text: String| context.ui.hint_at_end(context.in_namespace(&text));
    if servers.values().any(|it| it.security.tls < wanted.tls) {
        let task = match wanted.tls {
            TlsStage::Only => {
                "every client needs the TLS settings, and Curator also .ensembleTracker(false)"
            }
            _ => "clients use plaintext until you give them the TLS settings",
        };
        hint(format!(
            "{task}; for example: kubectl zk connection-string {name} --for java"
        ));
    }
    // The first SASL user is the plugin's own.
    let has_logins = wanted.tls.is_on() || 1 < wanted.sasl_users.len();
    if wanted.has_sasl() && has_logins && servers.values().any(|it| !it.security.has_sasl()) {
        hint(format!(
            "before a client changes to SASL, add that login to its znodes: kubectl zk user create {name} USER --path /PATH"
        ));
    }
}
