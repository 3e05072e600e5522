//! Finds repeated exceptions in the logs of servers that run without a quorum.

use std::time::Duration;

use futures::StreamExt as _;
use futures::stream;
use kube::Api;
use tokio::time::timeout;

use crate::cluster::Cluster;
use crate::cluster::observe::logs;
use crate::cluster::observe::logs::Container;
use crate::cluster::observe::logs::Tail;
use crate::ensemble::Observed;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::trouble::exception;

/// Enough for several elections, each of which logs about a hundred lines. A server waits up to a minute between two of them.
const TAIL: Tail = Tail {
    lines: 1000,
    bytes: 1 << 20,
    since: Some(180),
    previous: false,
};

/// The maximum number of concurrent log reads.
const CONCURRENCY: usize = 16;

/// The timeout for reading a log over a fast connection.
const DEADLINE: Duration = Duration::from_secs(3);

impl Cluster {
    /// Records the exception that each server repeats while it has no quorum. Unreadable logs are
    /// skipped.
    pub(crate) async fn add_exceptions(&self, all: &mut [Observed]) {
        let mut reads = Vec::new();
        for seen in all {
            let members = seen.members.values_mut();
            let looking = members.filter(|it| matches!(it.probe, Probe::NotServing));
            for pod in looking.filter_map(|it| it.pod.as_mut()) {
                reads.push(Box::pin(self.add_exception(&seen.namespace, pod)));
            }
        }
        let each = stream::iter(reads).for_each_concurrent(CONCURRENCY, |read| read);
        each.await;
    }

    async fn add_exception(&self, namespace: &str, pod: &mut Pod) {
        let pods = Api::namespaced(self.client.clone(), namespace);
        let container = Container {
            pod: &pod.name,
            name: &pod.container,
        };
        let deadline = self.patience.of(DEADLINE).max(DEADLINE);
        if let Ok(Ok(log)) = timeout(deadline, logs::tail(&pods, container, TAIL)).await {
            pod.exception = exception::find_repeated(&log).map(str::to_owned);
        }
    }
}
