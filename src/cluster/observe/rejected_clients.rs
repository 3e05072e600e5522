//! Searches the servers' recent logs for the clients that they reject (finding `rejected-clients`).

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::join_all;
use futures::join;
use tokio::time::timeout;

use crate::cluster::Cluster;
use crate::cluster::observe::connected_clients::describe_client;
use crate::cluster::observe::logs::Since;
use crate::cluster::observe::logs::log_beginning;
use crate::cluster::observe::logs::search_log;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Pod;
use crate::ensemble::rejection;
use crate::ensemble::rejection::NAMED_CLIENTS;
use crate::ensemble::rejection::Rejection;
use crate::ensemble::rejection::Rejections;

pub(crate) async fn rejections(cluster: &Cluster, seen: &Observed) -> Rejections {
    let cluster = &cluster.in_namespace(&seen.namespace);
    // The nodes date the lines, and the API server's clock is the closest to theirs.
    let now = seen.now + cluster.clock_offset();
    let reads = seen.pods_with_logs().map(async |(id, pod)| {
        let beginning = timeout(cluster.deadline() * 2, log_beginning(cluster, pod));
        let (read, beginning) = join!(logged_rejections(cluster, id, pod), beginning);
        let times = beginning
            .ok()
            .flatten()
            .map(|it| (it.as_second(), pod.running_since.unwrap_or(0)));
        (id, read.zip(times))
    });
    let (mut logged, mut found) = (Vec::new(), Rejections::default());
    for (id, read) in join_all(reads).await {
        let Some((read, (beginning, started))) = read else {
            found.unread_logs.insert(id);
            continue;
        };
        found.short_logs.extend(
            rejection::is_log_too_short(beginning, started, now, !read.is_empty()).then_some(id),
        );
        logged.extend(read);
    }
    found.persistent = rejection::persistent(logged, now);
    found
        .persistent
        .retain(|it| !(it.reason.is_caused_by_plugin && seen.is_third_party()));
    let named = found
        .persistent
        .iter()
        .flat_map(|it| it.addresses.iter().take(NAMED_CLIENTS));
    let lookups = named
        .collect::<BTreeSet<_>>()
        .into_iter()
        .map(async |it| (*it, describe_client(cluster, *it).await));
    found.clients = join_all(lookups).await.into_iter().collect();
    found
}

async fn logged_rejections(cluster: &Cluster, id: ServerId, pod: &Pod) -> Option<Vec<Rejection>> {
    let mut previous = String::new();
    let since = Since::Ago(Duration::from_secs(rejection::WINDOW));
    let search = search_log(cluster, pod, Some(since), |time, line| {
        let found = Rejection::parse(id, time.as_second(), &previous, line);
        line.clone_into(&mut previous);
        found
    });
    timeout(cluster.deadline() * 2, search).await.ok()?
}
