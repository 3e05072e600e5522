//! Opens a session with a Service endpoint for `connection-string`, and diagnoses failures.

use crate::cluster::Cluster;
use crate::cluster::observe::third_party::mutual_tls_probe::probe_over_tls;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::Destination;
use crate::cluster::server::access::ServerSession;
use crate::cluster::server::probe::probe_at;
use crate::cluster::server::probe_options::Depth;
use crate::engine::client_session::open;
use crate::ensemble::observed::Probe;
use crate::ensemble::security::CLIENT_PORT;
use crate::tools::cluster::client_services::Endpoint;

/// Opens a session with the endpoint's pod. The error has the same diagnosis as `status`.
pub(crate) async fn open_at_endpoint(
    cluster: &Cluster,
    endpoint: &Endpoint,
) -> Result<ServerSession, String> {
    let dial = cluster.dial(&cluster.namespace);
    let server = Access::new(
        &*dial,
        Destination::PodPort(&endpoint.pod, endpoint.port),
        cluster.deadline(),
    );
    let why = match open(server).await {
        Err(why) => why,
        opened => return opened,
    };
    let secure = match &endpoint.secrets[..] {
        [] => None,
        secrets => {
            probe_over_tls(
                cluster,
                server,
                &cluster.namespace,
                secrets,
                false,
                Depth::Brief,
            )
            .await
        }
    };
    let probe = match secure {
        Some((tls, Probe::Answered(_))) => return open(server.with_tls(Some(&tls))).await,
        Some((_, probe)) => probe,
        None if endpoint.port == CLIENT_PORT => probe_at(server, Depth::Brief).await,
        None => return Err(why),
    };
    match probe {
        Probe::NotServing => Err("it does not serve: it looks for a quorum".to_owned()),
        probe => Err(probe.failure_reason().map_or(why, str::to_owned)),
    }
}
