//! Finds repeated exceptions in the logs of servers that run but do not serve, including failures
//! to load a key store or trust store. Holds the periods that are searched and the read timeout.

use std::time::Duration;

use futures::StreamExt as _;
use futures::stream;
use kube::Api;
use tokio::time::timeout;

use crate::cluster::Cluster;
use crate::cluster::observe::logs;
use crate::cluster::observe::logs::Container;
use crate::cluster::observe::logs::Tail;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::json_log;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::trouble::exception;

/// Enough for several elections, each of which logs about a hundred lines. A server waits up to a minute between two of them.
const ELECTIONS_SECS: i64 = 180;

/// Enough for several readiness probes, for each of which a server loads its stores.
const PROBES_SECS: i64 = 20;

/// The maximum number of concurrent log reads.
const CONCURRENCY: usize = 16;

/// The timeout for reading a log over a fast connection.
const DEADLINE: Duration = Duration::from_secs(3);

/// Records the exception that each server repeats while it has no quorum, and the peers that it
/// reaches. Unreadable logs are skipped.
pub(crate) async fn add_exceptions(cluster: &Cluster, all: &mut [Observed]) {
    let mut reads = Vec::new();
    for seen in all {
        let voting = seen.serving().filter(|(_, it)| it.votes());
        let voters: Vec<ServerId> = voting.map(|(it, _)| it.id).collect();
        let members = seen.members.values_mut();
        for member in members.filter(|it| matches!(it.probe, Probe::NotServing)) {
            let read = add_exception(cluster, &seen.namespace, member, voters.clone());
            reads.push(Box::pin(read));
        }
    }
    let each = stream::iter(reads).for_each_concurrent(CONCURRENCY, |read| read);
    each.await;
}

async fn add_exception(
    cluster: &Cluster,
    namespace: &str,
    member: &mut Member,
    serving_voters: Vec<ServerId>,
) {
    if let Some(pod) = &mut member.pod
        && let Some(log) = recent_log(cluster, namespace, pod, ELECTIONS_SECS).await
    {
        pod.exception = exception::find_repeated(&log).map(str::to_owned);
        pod.peer_contacts = exception::peer_contacts(&log, member.id, &serving_voters);
    }
}

/// Records why an unresponsive server cannot load its key store or trust store, if that is the
/// cause. A server that has only just started is not examined.
pub(super) async fn add_store_exception(
    cluster: &Cluster,
    namespace: &str,
    pod: &mut Pod,
    now: i64,
) {
    let is_suspect = pod.security.stage().is_on() && !pod.ready && pod.is_running_stably(now);
    if is_suspect
        && pod.node_trouble.is_none()
        && !pod.deleting
        && let Some(log) = recent_log(cluster, namespace, pod, PROBES_SECS).await
    {
        let mut thrown = log.lines().rev().filter_map(exception::from_log_line);
        pod.exception = thrown
            .find(|it| exception::store_failure(it).is_some())
            .map(str::to_owned);
    }
}

/// Returns the end of what a server logged in the last seconds, if that can be read in time.
pub(super) async fn recent_log(
    cluster: &Cluster,
    namespace: &str,
    pod: &Pod,
    seconds: i64,
) -> Option<String> {
    let pods = Api::namespaced(cluster.client.clone(), namespace);
    let container = Container {
        pod: &pod.name,
        name: &pod.container,
    };
    let tail = Tail {
        lines: 1000,
        bytes: 1 << 20,
        since: Some(seconds),
        previous: false,
    };
    let deadline = cluster.patience.of(DEADLINE).max(DEADLINE);
    let log = timeout(deadline, logs::tail(&pods, container, tail)).await;
    let log = log.ok()?.ok()?;
    let lines = log.lines().map(|it| json_log::as_text(it.to_owned()));
    Some(lines.collect::<Vec<String>>().join("\n"))
}
