//! Describes the clients that are logged in as a user.

use std::collections::BTreeSet;

use crate::engine::Context;
use crate::ensemble::Observed;

const MAX_NAMED: usize = 10;

/// Returns `None` if the servers' logs show no such client.
pub(crate) async fn sasl_clients(
    context: &Context<'_>,
    seen: &Observed,
    user: &str,
) -> Option<String> {
    let Context { ui, cluster } = context;
    let (mut addresses, mut clients) = (BTreeSet::new(), Vec::new());
    for (member, _) in seen.serving() {
        let Some(pod) = &member.pod else { continue };
        match cluster.sasl_clients(pod, user).await {
            Some(found) => addresses.extend(found),
            None => ui.warning(&format!(
                "the SASL clients of server {} are unknown, because its connections or its log \
                 could not be read (get pods/log)",
                member.id
            )),
        }
    }
    for address in addresses.iter().take(MAX_NAMED) {
        clients.push(match cluster.pod_with_address(*address).await {
            Some(pod) => format!("{address} (pod {pod})"),
            None => address.to_string(),
        });
    }
    if MAX_NAMED < addresses.len() {
        clients.push(format!("and {} more", addresses.len() - MAX_NAMED));
    }
    (!clients.is_empty()).then(|| clients.join(", "))
}
