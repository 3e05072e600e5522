//! Says what the user must still do after an update: it warns of servers that are still down, and
//! has the hints for moving clients to TLS or SASL.

use crate::engine::Context;
use crate::engine::driver::DriveResult;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::health::running;
use crate::text::text;

/// Going back does not wait for the servers that were down.
pub(super) fn warn_of_down_servers(context: &Context<'_>, result: &DriveResult) {
    let DriveResult { seen, steps } = result;
    let down = seen.members.values().filter(|it| it.answer().is_none());
    for member in down.filter(|_| !steps.is_empty()) {
        let status = command!("kubectl zk status {}", seen.name);
        let text = text!("server {} is still down; to see why: {}", member.id, status);
        context.ui.warning(&text);
    }
}

/// Compares with what the servers ran `before`, because an interrupted run has saved the intent.
pub(crate) fn advise(context: &Context<'_>, before: &Observed, desired: &Ensemble) {
    let (name, wanted) = (&desired.name, &desired.security);
    let servers = running::servers(before);
    let hint = |command: Suggestion| context.ui.hint_at_end(command);
    if before
        .ensemble()
        .is_some_and(|it| it.admitted_clients() != desired.admitted_clients())
    {
        context
            .ui
            .status(&desired.describe_admitted_clients(&context.cluster.namespace));
    }
    if servers.values().any(|it| it.security.tls < wanted.tls) {
        let task = match wanted.tls {
            ClientTls::Only => "every client needs the TLS settings",
            _ => "clients use plaintext until you give them the TLS settings",
        };
        hint(
            command!("kubectl zk connection-string {} --for java", name)
                .purpose(format!("{task}; for example")),
        );
    }
    // The first SASL user is the plugin's own.
    let has_logins = wanted.tls.is_on() || 1 < wanted.sasl_users.len();
    if wanted.has_sasl() && has_logins && servers.values().any(|it| !it.security.has_sasl()) {
        hint(
            command!("kubectl zk user create {} USER --path /PATH", name)
                .purpose("before a client changes to SASL, add that login to its znodes"),
        );
    }
}
