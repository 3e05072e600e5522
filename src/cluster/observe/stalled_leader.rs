//! Detects a leader that does not commit writes, which no four-letter word reports.
//! The test opens a session, and the finding `leader-stalled` reports the result.

use futures::StreamExt as _;
use futures::stream;

use crate::cluster::Cluster;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::OpenSessionError;
use crate::cluster::server::probe::probe_at;
use crate::cluster::server::probe_options::Depth;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::voter_count;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::ProbeResponse;
use crate::zookeeper::error::SessionError;

/// The maximum number of leaders tested concurrently.
const CONCURRENCY: usize = 16;

/// Records for each ensemble whether its leader is stalled.
pub(crate) async fn add_stalled(cluster: &Cluster, all: &mut [Observed]) {
    let each = stream::iter(all).for_each_concurrent(CONCURRENCY, |seen| async {
        seen.inspection.stalled = Fact::Known(Box::pin(is_stalled(cluster, seen)).await);
    });
    each.await;
}

/// Whether requests are queued at a leader that commits none. The test opens a session, which
/// is a write, so it runs only if a stall is suspected.
async fn is_stalled(cluster: &Cluster, seen: &Observed) -> bool {
    let leader = seen.leader().filter(|_| may_be_stalled(seen));
    let Some((pod, before)) = leader.and_then(|(it, said)| Some((it.pod.as_ref()?, said))) else {
        return false;
    };
    let (dial, usual) = (
        cluster.dial(&seen.namespace),
        ProbeOptions::default().deadline,
    );
    let leader = Access::new(&*dial, pod, cluster.patience.of(usual).max(usual));
    session_times_out(leader).await
        && made_no_progress(before, &probe_at(leader, Depth::Sparing).await)
}

/// Whether requests are outstanding although a quorum responds and none of its voters is still
/// catching up. Without a quorum the leader is not at fault, and steps down by itself.
fn may_be_stalled(seen: &Observed) -> bool {
    let voters = seen.voters_in_sync();
    let all = seen.committed().map_or(1, |list| list.voters().count());
    let lags = |id: &ServerId| seen.lag(*id).is_some_and(|lag| 0 < lag);
    seen.serving().any(|(_, said)| 0 < said.outstanding)
        && voter_count::quorum(all) <= voters.len()
        && !voters.iter().any(lags)
}

async fn session_times_out(leader: Access<'_>) -> bool {
    match leader.session().await {
        Ok(session) => {
            // If the close is lost, the session expires.
            let _ = session.close().await;
            false
        }
        Err(why) => matches!(
            why,
            OpenSessionError::Session(SessionError::DeadlinePassed { .. })
        ),
    }
}

/// Whether the leader queued the request and committed nothing meanwhile, which rules out a
/// connection problem.
fn made_no_progress(before: &ProbeResponse, after: &Probe) -> bool {
    matches!(after, Probe::Answered(after)
        if (after.mode, after.zxid) == (before.mode, before.zxid) && before.outstanding < after.outstanding)
}
