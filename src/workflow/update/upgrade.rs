//! The part of a plain `update` that gives an earlier ensemble the protections of a new one. It
//! restricts the open ACLs of the root and of the quotas, and suggests a NetworkPolicy for the
//! connected clients.

use std::collections::BTreeSet;

use crate::cluster::observe::connected_clients::client_connections;
use crate::cluster::observe::connected_clients::client_pod;
use crate::engine::Context;
use crate::engine::system_acls;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::settings::access::ALLOW_FROM;
use crate::error::Error;
use crate::plan::client_impact::OWN_POD;
use crate::text::text;
use crate::workflow::credentials::user_paths;

/// Closes the ACLs. It precedes the new settings, which record that the upgrade has begun.
pub(super) async fn protect_znodes(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
) -> Result<(), Error> {
    Box::pin(system_acls::close(context, seen)).await?;
    Box::pin(user_paths::keep_all_occupied(context, seen, desired)).await
}

/// Prints the command that admits only the namespaces of the connected clients. The update does not
/// run it, because it cannot see the clients that connect only now and then.
pub(super) async fn suggest_policy(context: &Context<'_>, seen: &Observed) {
    if seen
        .ensemble()
        .is_none_or(|it| it.admitted_clients().is_some())
    {
        return;
    }
    let cluster = context.cluster;
    let (mut addresses, mut unknown) = (BTreeSet::new(), Vec::new());
    for member in seen.members.values() {
        let Some(pod) = &member.pod else { continue };
        match client_connections(cluster, pod).await {
            Ok(all) => addresses.extend(all.into_iter().map(|it| it.address)),
            Err(_) => unknown.push(format!("the clients of server {}", member.id)),
        }
    }
    let mut namespaces = BTreeSet::from([cluster.namespace.clone()]);
    for address in addresses.into_iter().filter(|it| !OWN_POD.contains(it)) {
        match client_pod(cluster, address).await {
            Ok(Some(pod)) => namespaces.extend(pod.namespace),
            _ => unknown.push(format!("client {address}")),
        }
    }
    if !unknown.is_empty() {
        context.ui.status(&format!(
            "the namespace of these is unknown: {}",
            unknown.join(", ")
        ));
    }
    context.ui.hint(&text!(
        "every client is still admitted; to admit only the namespaces of the \
         connected ones, after adding any others: {}",
        seen.advice(&ALLOW_FROM.set_list(namespaces))
    ));
}
