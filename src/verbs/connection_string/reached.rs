//! Opens a session with a Service endpoint and diagnoses failures.

use crate::cluster::Cluster;
use crate::cluster::observe::client_services::Endpoint;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::Opened;
use crate::cluster::server::asking::Depth;
use crate::cluster::server::probe::probe_at;
use crate::engine::session::open;
use crate::ensemble::connect_string::CLIENT_PORT;
use crate::ensemble::observed::Probe;

/// Opens a session with the endpoint's pod. The error has the same diagnosis as `status`.
pub(crate) async fn behind(cluster: &Cluster, endpoint: &Endpoint) -> Result<Opened, String> {
    let dial = cluster.dial(&cluster.namespace);
    let server = Access::pod(&*dial, &endpoint.pod, cluster.deadline()).at(endpoint.port);
    let why = match open(server).await {
        Err(why) => why,
        opened => return opened,
    };
    let secure = match &endpoint.secrets[..] {
        [] => None,
        secrets => {
            cluster
                .ask_by_tls(server, &cluster.namespace, secrets, Depth::Brief)
                .await
        }
    };
    let probe = match secure {
        Some((tls, Probe::Answered(_))) => return open(server.by(Some(&tls))).await,
        Some((_, probe)) => probe,
        None if endpoint.port == CLIENT_PORT => probe_at(server, Depth::Brief).await,
        None => return Err(why),
    };
    match probe {
        Probe::NotServing => Err("it does not serve: it looks for a quorum".to_owned()),
        probe => Err(probe.silence().map_or(why, str::to_owned)),
    }
}
