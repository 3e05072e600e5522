//! Lists the sessions that are connected to a server, and finds the pods that they come from.
//! Also searches a server's log for the clients' SASL and certificate logins.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::Pod;
use kube::Api;
use kube::api::ListParams;
use kube::api::ObjectMeta;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::logs;
use crate::cluster::observe::logs::search_log;
use crate::cluster::server::access::Access;
use crate::ensemble::EnsembleName;
use crate::ensemble::log_lines;
use crate::ensemble::observed;
use crate::zookeeper::admin;
use crate::zookeeper::four_letter::cons::Connection;
use crate::zookeeper::four_letter::cons::Cons;
use crate::zookeeper::four_letter::query::QueryError;
use crate::zookeeper::four_letter::query::query_word;
use crate::zookeeper::four_letter::word::Word;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ClientConnection {
    pub(crate) address: IpAddr,
    pub(crate) session: u64,
    pub(crate) uses_tls_port: bool,
    /// The Unix time of the connection in milliseconds, by the server's clock.
    pub(crate) established: Option<i64>,
    /// The negotiated session timeout.
    pub(crate) timeout: Option<Duration>,
}

impl ClientConnection {
    /// Whether its login would be in a log that begins at this time.
    pub(crate) fn is_covered_by(&self, log_beginning: Option<Timestamp>) -> bool {
        let covers = |log: Timestamp| self.established.is_none_or(|it| log.as_millisecond() <= it);
        log_beginning.is_some_and(covers)
    }
}

/// Why a server's clients are unknown.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ListingError {
    #[error("its 4lw.commands.whitelist lacks cons, and its AdminServer does not answer")]
    Hidden,
    #[error("{0}")]
    Failed(String),
}

/// Returns a server's connections that have a session, from `cons` or else from its AdminServer.
pub(crate) async fn client_connections(
    cluster: &Cluster,
    pod: &observed::Pod,
) -> Result<Vec<ClientConnection>, ListingError> {
    let dial = cluster.dial(&cluster.namespace);
    let server = Access::new(&*dial, pod, cluster.deadline());
    let listed = async {
        let mut all = from_cons(server, false).await?;
        if let Some(secure) = server.at_tls_port() {
            all.extend(from_cons(secure, true).await?);
        }
        Ok(all)
    };
    match listed.await {
        Err(why) => from_admin_server(server).await.ok_or(why),
        listed => listed,
    }
}

/// Returns the sessions whose SASL login is in a server's log, with their users. No command reports logins.
pub(crate) async fn sasl_sessions(
    cluster: &Cluster,
    pod: &observed::Pod,
) -> Option<BTreeMap<u64, String>> {
    let logins = search_log(cluster, pod, None, |_, line| {
        let (before, after) = line.trim_end().split_once(log_lines::SASL_LOGIN.text)?;
        let user = after.split_once(": ").map_or("", |(_, user)| user);
        Some((session_id(before.rsplit(' ').next()?)?, user.to_owned()))
    });
    logins.await.map(BTreeMap::from_iter)
}

/// Returns the addresses of the clients that may be logged in with SASL as this user, and whether
/// the log shows that they are.
pub(crate) async fn sasl_clients(
    cluster: &Cluster,
    pod: &observed::Pod,
    user: &str,
    logs_logins: bool,
) -> Option<Vec<(IpAddr, bool)>> {
    let logins = sasl_sessions(cluster, pod).await?;
    let beginning = logs::log_beginning(cluster, pod)
        .await
        .filter(|_| logs_logins);
    let all = client_connections(cluster, pod).await.ok()?.into_iter();
    let found =
        all.filter(|it| !it.address.is_loopback())
            .filter_map(|it| match logins.get(&it.session) {
                Some(name) => (name == user).then_some((it.address, true)),
                None => (!it.is_covered_by(beginning)).then_some((it.address, false)),
            });
    Some(found.collect())
}

/// Returns the Unix times, in milliseconds, at which a server accepted a client's certificate.
/// The plugin itself presents that of the servers.
pub(crate) async fn certificate_logins(
    cluster: &Cluster,
    name: &EnsembleName,
    pod: &observed::Pod,
) -> Option<Vec<i64>> {
    let own = format!("'CN={name} servers'");
    let logins = search_log(cluster, pod, None, |time, line| {
        (line.contains(log_lines::CERTIFICATE_LOGIN.text) && !line.contains(&own))
            .then(|| time.as_millisecond())
    });
    logins.await
}

/// Returns a pod's addresses, or `None` if it does not exist.
pub(crate) async fn addresses_of_pod(
    cluster: &Cluster,
    namespace: &str,
    name: &str,
) -> Result<Option<Vec<IpAddr>>, Fault> {
    let params = ListParams::default().fields(&format!("metadata.name={name}"));
    let pod: Option<Pod> = Api::namespaced(cluster.client.clone(), namespace)
        .list(&params)
        .await?
        .items
        .pop();
    Ok(pod.map(|pod| pod_addresses(&pod).collect()))
}

/// Returns `NAMESPACE/NAME` of the running pod with this address, among those that may be listed.
pub(crate) async fn pod_with_address(cluster: &Cluster, address: IpAddr) -> Option<String> {
    let pod = client_pod(cluster, address).await.ok()??;
    Some(format!("{}/{}", pod.namespace?, pod.name?))
}

/// Names a client by its pod, if that can be found.
pub(crate) async fn describe_client(cluster: &Cluster, address: IpAddr) -> String {
    match pod_with_address(cluster, address).await {
        Some(pod) => format!("pod {pod} ({address})"),
        None => format!("client {address}"),
    }
}

/// Finds the running pod with this address. Fails if it is not in the current namespace, and the
/// others may not be listed.
pub(crate) async fn client_pod(
    cluster: &Cluster,
    address: IpAddr,
) -> Result<Option<ObjectMeta>, Fault> {
    let params = ListParams::default()
        .fields(&format!("status.podIP={address},status.phase=Running"))
        .match_any();
    for api in [cluster.api::<Pod>(), Api::all(cluster.client.clone())] {
        let pods = api.list(&params).await?;
        // A node's address does not identify one of its pods.
        if let Some(pod) = pods.iter().find(|it| {
            it.spec
                .as_ref()
                .is_some_and(|spec| spec.host_network != Some(true))
        }) {
            return Ok(Some(pod.metadata.clone()));
        }
    }
    Ok(None)
}

async fn from_cons(
    server: Access<'_>,
    uses_tls_port: bool,
) -> Result<Vec<ClientConnection>, ListingError> {
    let stream = server
        .client()
        .await
        .map_err(|it| ListingError::Failed(it.to_string()))?;
    let text = query_word(stream, Word::Cons, server.deadline())
        .await
        .map_err(|why| match why {
            QueryError::NotWhitelisted => ListingError::Hidden,
            why => ListingError::Failed(why.to_string()),
        })?;
    let connections = Cons::parse(&String::from_utf8_lossy(&text)).connections;
    let sessions = connections
        .iter()
        .filter_map(|it| Some((it, session_id(it.session()?)?)));
    sessions
        .map(|(Connection { client, fields }, session)| {
            let address = ip_address(client)
                .ok_or_else(|| ListingError::Failed(format!("{client:?} is not an address")))?;
            Ok(ClientConnection {
                address,
                session,
                uses_tls_port,
                established: fields.get("est").and_then(|it| it.parse().ok()),
                timeout: fields
                    .get("to")
                    .and_then(|it| it.parse().ok())
                    .map(Duration::from_millis),
            })
        })
        .collect()
}

async fn from_admin_server(server: Access<'_>) -> Option<Vec<ClientConnection>> {
    let report = admin::command(server.admin().await.ok()?, "connections", server.deadline())
        .await
        .ok()?;
    let mut all: Vec<ClientConnection> = Vec::new();
    for (key, uses_tls_port) in [("connections", false), ("secure_connections", true)] {
        for entry in report[key].as_array()? {
            let address = ip_address(entry["remote_socket_address"].as_str()?)?;
            let session = entry["session_id"].as_i64()?.cast_unsigned();
            all.extend((session != 0).then_some(ClientConnection {
                address,
                session,
                uses_tls_port,
                established: entry["established"].as_i64(),
                timeout: entry["session_timeout"].as_u64().map(Duration::from_millis),
            }));
        }
    }
    Some(all)
}

pub(super) fn session_id(text: &str) -> Option<u64> {
    u64::from_str_radix(text.strip_prefix("0x")?, 16).ok()
}

/// Parses the address in Java's `HOST:PORT`, where IPv6 may have brackets and a scope.
pub(super) fn ip_address(socket: &str) -> Option<IpAddr> {
    let (host, _) = socket.rsplit('/').next()?.rsplit_once(':')?;
    host.trim_matches(['[', ']'])
        .split('%')
        .next()?
        .parse()
        .ok()
}

/// A pod with `hostNetwork` shares its address, and that of a finished pod can be in use again.
fn pod_addresses(pod: &Pod) -> impl Iterator<Item = IpAddr> {
    let all = pod.status.iter().flat_map(|it| {
        it.pod_ip
            .iter()
            .chain(it.pod_ips.iter().flatten().map(|it| &it.ip))
    });
    let is_running = pod
        .status
        .as_ref()
        .is_some_and(|it| it.phase.as_deref() == Some("Running"));
    let is_own = is_running
        && pod
            .spec
            .as_ref()
            .is_none_or(|it| it.host_network != Some(true));
    all.filter(move |_| is_own).filter_map(|it| it.parse().ok())
}
