//! Detects a follower or an observer that no longer hears its leader. Both sides report it as in sync
//! until `syncLimit` has passed.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::join_all;
use tokio::time::Instant;

use crate::cluster::Cluster;
use crate::cluster::server::access::Access;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::zookeeper::four_letter::query::QueryError;
use crate::zookeeper::four_letter::query::query_word;
use crate::zookeeper::four_letter::srvr::Srvr;
use crate::zookeeper::four_letter::word::Word;

const PAUSE: Duration = Duration::from_millis(200);

/// Returns the servers that are behind the leader and apply nothing for a whole probe timeout.
pub(crate) async fn stalled_learners(cluster: &Cluster, seen: &Observed) -> BTreeSet<ServerId> {
    let (dial, limit) = (&*cluster.dial(&seen.namespace), cluster.deadline());
    // The first zxid of an epoch stands for no transaction, and only the leader has it.
    let newest = seen
        .leader()
        .filter(|(_, it)| it.mode == Mode::Leader)
        .map(|(_, it)| it.zxid)
        .filter(|it| 0 < it.counter());
    let behind = seen.serving().filter(|(_, it)| {
        matches!(it.mode, Mode::Follower | Mode::Observer) && Some(it.zxid) < newest
    });
    let each = behind.map(|(member, first)| async move {
        let (server, began) = (
            Access::new(dial, member.pod.as_ref()?, limit),
            Instant::now(),
        );
        loop {
            match query_word(server.client().await.ok()?, Word::Srvr, limit).await {
                Ok(srvr)
                    if Srvr::parse(&String::from_utf8_lossy(&srvr)).zxid != Some(first.zxid) =>
                {
                    return None;
                }
                Ok(_) if began.elapsed() < limit => tokio::time::sleep(PAUSE).await,
                Ok(_) => return Some(member.id),
                // The server has given its leader up meanwhile.
                Err(QueryError::NotServing) if limit / 3 < began.elapsed() => {
                    return Some(member.id);
                }
                Err(_) => return None,
            }
        }
    });
    join_all(each).await.into_iter().flatten().collect()
}
