//! Samples the servers until it is known whether each has the leader's tree.
//! Compares znode counts and digests for `diverged-data`, and holds the limit on samples.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::join;
use futures::future::join_all;
use tokio::time::timeout;

use crate::cluster::Cluster;
use crate::cluster::server::access::Access;
use crate::cluster::server::stream::Stream;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::ProbeResponse;
use crate::ensemble::observed::data_comparison::Comparison;
use crate::ensemble::observed::data_comparison::Sample;
use crate::ensemble::observed::data_comparison::ZnodeCount;
use crate::ensemble::observed::data_comparison::by_mismatches;
use crate::ensemble::observed::data_comparison::by_znode_counts;
use crate::zookeeper::four_letter::mntr::Mntr;
use crate::zookeeper::four_letter::mntr::has_status_metrics;
use crate::zookeeper::four_letter::query::query_until;
use crate::zookeeper::four_letter::query::query_word;
use crate::zookeeper::four_letter::srvr::Srvr;
use crate::zookeeper::four_letter::word::Word;

/// The maximum number of samples of the znode counts.
const MAX_SAMPLES: usize = 12;

/// The time in which a server can finish the transaction that it was applying at the last sample.
const PAUSE: Duration = Duration::from_millis(50);

/// Compares each serving follower and observer with the leader. The probe's responses settle
/// most comparisons, and `with_digests` asks for the mismatch counts that they lack.
pub(crate) async fn compare_data(
    cluster: &Cluster,
    seen: &Observed,
    with_digests: bool,
) -> BTreeMap<ServerId, Comparison> {
    let dial = &*cluster.dial(&seen.namespace);
    let learners = seen
        .serving()
        .filter(|(_, it)| matches!(it.mode, Mode::Follower | Mode::Observer));
    let each = learners.map(|(member, own)| async move {
        let (leading, leader) = seen.leader()?;
        let servers = Sample {
            own: Access::new(dial, member.pod.as_ref()?, cluster.deadline()),
            leader: Access::new(dial, leading.pod.as_ref()?, cluster.deadline()),
        };
        let (probed, limit) = (Sample { own, leader }, cluster.deadline() * 2);
        let (counts, digests) = join(
            timeout(limit, compare_counts(servers, probed)),
            timeout(limit, compare_digests(servers, probed, with_digests)),
        )
        .await;
        let results = [counts, digests].into_iter().flatten().flatten();
        Some((member.id, results.fold(Comparison::Unknown, Comparison::or)))
    });
    join_all(each).await.into_iter().flatten().collect()
}

async fn compare_counts(
    servers: Sample<Access<'_>>,
    probed: Sample<&ProbeResponse>,
) -> Option<Comparison> {
    let [own, leader] = [probed.own, probed.leader].map(|it| ZnodeCount {
        mode: it.mode,
        zxid: it.zxid,
        znodes: it.znodes,
    });
    let (mut samples, deadline) = (vec![Sample { own, leader }], servers.own.deadline());
    while by_znode_counts(&samples).is_none() && samples.len() < MAX_SAMPLES {
        if 1 < samples.len() {
            tokio::time::sleep(PAUSE).await;
        }
        // Both streams are opened first, so that few writes fall between the two responses.
        let (own, leader) = join(servers.own.client(), servers.leader.client()).await;
        let [own, leader] = [own.ok()?, leader.ok()?].map(|it| znode_count(it, deadline));
        let (own, leader) = join(own, leader).await;
        samples.push(Sample {
            own: own?,
            leader: leader.filter(|it| it.mode == Mode::Leader)?,
        });
    }
    by_znode_counts(&samples)
}

async fn compare_digests(
    servers: Sample<Access<'_>>,
    probed: Sample<&ProbeResponse>,
    may_ask: bool,
) -> Option<Comparison> {
    let own = match &probed.own.monitor {
        Some(monitor) => monitor.digest_mismatches?,
        None if may_ask => mismatches(servers.own).await?,
        None => return None,
    };
    let leader = match own {
        0 => 0,
        _ => mismatches(servers.leader).await?,
    };
    let mut samples = vec![Sample { own, leader }];
    while by_mismatches(&samples).is_none() {
        // Opening a session is a transaction that needs no login. If the close is lost, it expires.
        drop(servers.own.session().await.ok()?.close().await);
        let (own, leader) = join(mismatches(servers.own), mismatches(servers.leader)).await;
        samples.push(Sample {
            own: own?,
            leader: leader?,
        });
    }
    by_mismatches(&samples)
}

/// Sends `srvr` over a stream to a client port.
pub(crate) async fn znode_count(stream: Box<dyn Stream>, deadline: Duration) -> Option<ZnodeCount> {
    let response = query_word(stream, Word::Srvr, deadline).await.ok()?;
    let srvr = Srvr::parse(&String::from_utf8_lossy(&response));
    Some(ZnodeCount {
        mode: srvr.mode?,
        zxid: srvr.zxid?,
        znodes: srvr.node_count?.try_into().ok()?,
    })
}

async fn mismatches(server: Access<'_>) -> Option<u64> {
    let stream = server.client().await.ok()?;
    let response = query_until(stream, Word::Mntr, server.deadline(), has_status_metrics).await;
    let count =
        Mntr::parse(&String::from_utf8_lossy(&response.ok()?)).i64("digest_mismatches_count");
    count?.try_into().ok()
}
