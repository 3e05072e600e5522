//! Finds the addresses and pods behind sessions, such as the owners of ephemeral znodes.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::net::IpAddr;

use futures::StreamExt as _;
use futures::future::join_all;

use crate::cluster::observe::connected_clients::ClientConnection;
use crate::cluster::observe::connected_clients::addresses_of_pod;
use crate::cluster::observe::connected_clients::client_connections;
use crate::cluster::observe::connected_clients::pod_with_address;
use crate::engine::Context;
use crate::ensemble::Observed;
use crate::error::Error;
use crate::error::Kind;
use crate::znode::flags::OwnerFilter;
use crate::znode::view::owner::OwnerView;
use crate::znode::view::owner::Owners;
use crate::znode::workflow::client::ZnodeClient;

/// The number of pod lookups at a time.
const CONCURRENCY: usize = 8;

/// Returns the connections of all servers that list them, and whether that is every running server.
async fn connections(context: &Context<'_>, seen: &Observed) -> (Vec<ClientConnection>, bool) {
    let pods = seen
        .members
        .values()
        .filter_map(|it| it.pod.as_ref())
        .filter(|it| it.running);
    let lists = join_all(pods.map(|pod| client_connections(context.cluster, pod))).await;
    let is_complete = lists.iter().all(Result::is_ok);
    (lists.into_iter().flatten().flatten().collect(), is_complete)
}

pub(crate) async fn look_up(
    context: &Context<'_>,
    seen: &Observed,
    sessions: BTreeSet<u64>,
) -> Owners {
    if sessions.is_empty() {
        return Owners::new();
    }
    let (mut connections, _) = connections(context, seen).await;
    connections.retain(|it| sessions.contains(&it.session));
    let addresses: BTreeSet<IpAddr> = connections
        .iter()
        .map(|it| it.address)
        .filter(|it| !it.is_loopback())
        .collect();
    let lookups = addresses
        .into_iter()
        .map(async |it| (it, pod_with_address(context.cluster, it).await));
    let pods: BTreeMap<IpAddr, Option<String>> = futures::stream::iter(lookups)
        .buffer_unordered(CONCURRENCY)
        .collect()
        .await;
    connections
        .iter()
        .map(|it| {
            (
                it.session,
                OwnerView {
                    address: it.address.to_string(),
                    pod: pods.get(&it.address).cloned().flatten(),
                },
            )
        })
        .collect()
}

pub(crate) async fn sessions_of(
    client: &ZnodeClient<'_>,
    owner: &OwnerFilter,
) -> Result<BTreeSet<u64>, Error> {
    let Context { ui, cluster } = client.context;
    let (namespace, name) = match owner {
        OwnerFilter::Session(session) => return Ok([*session].into()),
        OwnerFilter::PodName { namespace, name } => {
            (namespace.as_ref().unwrap_or(&cluster.namespace), name)
        }
    };
    let Some(addresses) = addresses_of_pod(cluster, namespace, name).await? else {
        return Err(Error::new(
            Kind::NotFound,
            format!("pod {name:?} not found in namespace {namespace:?}"),
        )
        .hint("--owner also takes NAMESPACE/NAME, and a session as 0x…"));
    };
    if addresses.is_empty() {
        return Err(Error::new(
            Kind::Refused,
            format!(
                "pod {name} has no address of its own, because it is not running or uses \
                 hostNetwork"
            ),
        )
        .hint("use --ephemeral -o wide"));
    }
    let (connections, is_complete) = connections(client.context, &client.seen).await;
    if !is_complete {
        ui.warning("not every server listed its connections, so znodes of that pod may be missing");
    }
    Ok(connections
        .iter()
        .filter(|it| addresses.contains(&it.address))
        .map(|it| it.session)
        .collect())
}
