//! Performs TLS handshakes with an ensemble's servers.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use futures::future::join_all;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;

use crate::cluster::Cluster;
use crate::cluster::server::access::Access;
use crate::cluster::server::stream::Unreachable;
use crate::cluster::server::tls;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::security_state::Handshake;
use crate::ensemble::observed::security_state::Handshakes;
use crate::ensemble::observed::tls_client_credentials::Tls;

/// The handshakes at the client ports, by pod name.
pub(super) type EarlyHandshakes = BTreeMap<String, Result<Handshake, Unreachable>>;

/// Performs a handshake in each domain with every running server that has TLS.
pub(crate) async fn handshakes(cluster: &Cluster, seen: &Observed) -> Handshakes {
    examine_ports(cluster, seen, true, None).await.0
}

/// Needs only the pods, so that it can run beside the probes.
pub(super) async fn early_handshakes(cluster: &Cluster, mut pods: Vec<Pod>) -> EarlyHandshakes {
    let dial = &*cluster.dial(&cluster.namespace);
    pods.retain(|it| it.running && it.ready && it.security.tls.is_on());
    let each = pods.iter().map(|pod| async move {
        let server = Access::new(dial, pod, cluster.deadline());
        (
            pod.name.clone(),
            server.handshake(TrustDomain::Client).await,
        )
    });
    join_all(each).await.into_iter().collect()
}

/// Returns the handshakes, and the serving servers that reset them at the client port. Without
/// `all_ports`, it dials only the client ports of serving servers.
pub(super) async fn examine_ports(
    cluster: &Cluster,
    seen: &Observed,
    all_ports: bool,
    early: Option<&EarlyHandshakes>,
) -> (Handshakes, BTreeSet<ServerId>) {
    let dial = &*cluster.dial(&seen.namespace);
    let serves_clients =
        |domain, id| domain == TrustDomain::Client && seen.serving().any(|(it, _)| it.id == id);
    let targets = TrustDomain::ALL
        .into_iter()
        .flat_map(|domain| {
            seen.tls_servers(domain)
                .map(move |(id, pod)| (domain, id, pod))
        })
        .filter(|(domain, id, _)| all_ports || serves_clients(*domain, *id));
    let each = targets.map(|(domain, id, pod)| async move {
        let server = Access::new(dial, pod, cluster.deadline());
        let mut result = match early.and_then(|it| it.get(&pod.name)) {
            Some(result) if domain == TrustDomain::Client => result.clone(),
            _ => server.handshake(domain).await,
        };
        let is_reset = |why: &Unreachable| seen.ensemble().is_some_and(|it| tls::is_reset(why, it));
        // A server that starts or stops, or a broken port-forward, also ends a handshake.
        let mut resets = serves_clients(domain, id) && result.as_ref().is_err_and(is_reset);
        if resets {
            result = server.handshake(domain).await;
            resets = result.as_ref().is_err_and(is_reset) && answers(&server).await;
        }
        (
            ((domain, id), result.map_err(|it| it.to_string())),
            resets.then_some(id),
        )
    });
    let (handshakes, resetting): (Handshakes, Vec<_>) = join_all(each).await.into_iter().unzip();
    (handshakes, resetting.into_iter().flatten().collect())
}

/// Returns the first running server that does not accept `identity` in a mutual handshake.
pub(crate) async fn rejecting_server(
    cluster: &Cluster,
    seen: &Observed,
    domain: TrustDomain,
    identity: &Tls,
) -> Option<(ServerId, Unreachable)> {
    let dial = &*cluster.dial(&seen.namespace);
    let each = seen.tls_servers(domain).map(|(id, pod)| async move {
        let server = Access::new(dial, pod, cluster.deadline());
        Some((id, server.mutual_handshake(domain, identity).await.err()?))
    });
    join_all(each).await.into_iter().flatten().next()
}

/// Whether the plaintext port responds to a four-letter word.
async fn answers(server: &Access<'_>) -> bool {
    let ask = async {
        let mut stream = server.client().await.ok()?;
        stream.write_all(b"srvr").await.ok()?;
        stream.flush().await.ok()?;
        stream.read_u8().await.ok()
    };
    matches!(
        tokio::time::timeout(server.deadline(), ask).await,
        Ok(Some(_))
    )
}
