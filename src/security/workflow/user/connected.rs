//! Describes the clients that are logged in as a user with SASL, and limits how many are named.

use std::collections::BTreeMap;

use crate::cluster::observe::connected_clients;
use crate::cluster::observe::connected_clients::pod_with_address;
use crate::engine::Context;
use crate::ensemble::Observed;
use crate::ensemble::log_lines;

const MAX_NAMED: usize = 10;

/// Returns `None` if the servers' logs show no such client.
pub(crate) async fn sasl_clients(
    context: &Context<'_>,
    seen: &Observed,
    user: &str,
) -> Option<String> {
    let Context { ui, cluster } = context;
    let (mut addresses, mut clients) = (BTreeMap::<_, bool>::new(), Vec::new());
    for (member, _) in seen.serving() {
        let Some(pod) = &member.pod else { continue };
        let hidden = seen
            .launches
            .setting_that_hides(&pod.name, &log_lines::SASL_LOGIN);
        match connected_clients::sasl_clients(cluster, pod, user, hidden.is_none()).await {
            Some(found) => {
                for (address, is_logged) in found {
                    *addresses.entry(address).or_default() |= is_logged;
                }
            }
            None => ui.warning(&format!(
                "the SASL clients of server {} are unknown, because its connections or its log \
                 could not be read (get pods/log)",
                member.id
            )),
        }
    }
    let mut addresses = Vec::from_iter(addresses);
    addresses.sort_by_key(|(_, is_logged)| !is_logged);
    for &(address, is_logged) in addresses.iter().take(MAX_NAMED) {
        let client = match pod_with_address(cluster, address).await {
            Some(pod) => format!("{address} (pod {pod})"),
            None => address.to_string(),
        };
        clients.push(if is_logged {
            client
        } else {
            format!("perhaps {client}, whose login its server's log cannot show")
        });
    }
    if MAX_NAMED < addresses.len() {
        clients.push(format!("and {} more", addresses.len() - MAX_NAMED));
    }
    (!clients.is_empty()).then(|| clients.join(", "))
}
