//! Searches the servers' logs for the cause of a recent election.

use std::time::Duration;

use futures::future::join_all;

use crate::cluster::Cluster;
use crate::cluster::observe::logs::Since;
use crate::cluster::observe::logs::search_log;
use crate::ensemble::Observed;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::incident::IncidentScanner;
use crate::ensemble::observed::incident::RECENT_SECONDS;

/// Reads no log if all servers have served for an hour.
pub(crate) async fn add_incidents(cluster: &Cluster, seen: &mut Observed) {
    let recent = Duration::from_secs(RECENT_SECONDS.into());
    let is_steady = seen.members.values().all(|member| {
        let uptime = member.answer().and_then(|it| it.monitor.as_ref()?.uptime);
        uptime.is_some_and(|millis| recent <= Duration::from_millis(millis))
    });
    if is_steady || seen.members.len() < 2 {
        return;
    }
    let reads = seen.pods_with_logs().map(|(id, pod)| async move {
        let mut scanner = IncidentScanner::default();
        let search = search_log(cluster, pod, Some(Since::Ago(recent)), |_, line| {
            scanner.add(line);
            None::<()>
        });
        let read = tokio::time::timeout(cluster.deadline() * 2, search).await;
        (id, read.ok().flatten().map(|_| scanner.found))
    });
    seen.inspection.incidents = Fact::Known(join_all(reads).await.into_iter().collect());
}
