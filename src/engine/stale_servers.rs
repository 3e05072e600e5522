//! Keeps sessions and backups away from the servers of a stale leader.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tokio::time::Instant;

use crate::cluster::observe::observe_any;
use crate::cluster::server::access::Access;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::quorum::Unverified;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::zookeeper::four_letter::query::query_word;
use crate::zookeeper::four_letter::srvr::Srvr;
use crate::zookeeper::four_letter::word::Word;

/// The time to wait for the other servers once one has answered.
const GRACE: Duration = Duration::from_secs(1);

/// The time to wait for the other servers once a follower or an observer has answered.
const CHOICE_GRACE: Duration = Duration::from_millis(200);

/// Returns the servers to avoid, and fails if two lead and neither is known to be stale. Asks the
/// ready servers for their modes, unless `seen` has those.
pub(crate) async fn find(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<BTreeSet<ServerId>, Error> {
    if seen.serving().next().is_none() && 1 < count_leaders(context, seen).await {
        return observe(context, seen).await;
    }
    decide(seen)
}

/// Like `find`, for a caller that suspects a second leader.
pub(crate) async fn observe(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<BTreeSet<ServerId>, Error> {
    let probed = observe_any(context.cluster, &seen.name, ProbeOptions::default());
    let probed = Box::pin(probed).await?;
    let seen = probed.as_ref().unwrap_or(seen);
    if let Some(stale) = seen.stale_side() {
        context.ui.warning(&format!(
            "two servers lead, and {}: using the tree of server {}",
            stale.describe(),
            stale.current_leader
        ));
    }
    decide(seen)
}

fn decide(seen: &Observed) -> Result<BTreeSet<ServerId>, Error> {
    if let Some(unasked) = seen.unasked_rivals() {
        return Err(undecided(seen, &Unverified::Unasked(unasked).to_string()));
    }
    match seen.stale_side() {
        Some(stale) => Ok(stale.servers),
        None if seen.is_split() => Err(undecided(seen, &seen.no_quorum_reason().to_string())),
        None => Ok(BTreeSet::new()),
    }
}

pub(crate) fn undecided(seen: &Observed, why: &str) -> Error {
    let text = format!(
        "cannot tell which tree of ensemble {} is current: {why}",
        seen.name
    );
    let status = command!("kubectl zk status {}", seen.name);
    Error::new(Kind::Refused, text).hint(status)
}

async fn count_leaders(context: &Context<'_>, seen: &Observed) -> usize {
    let pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    let mut probes: FuturesUnordered<_> = pods
        .filter(|it| it.ready)
        .map(|it| mode_of(context, it))
        .collect();
    let (mut leaders, mut until) = (0, Instant::now() + context.cluster.deadline());
    while let Ok(Some(mode)) = tokio::time::timeout_at(until, probes.next()).await {
        until = until.min(Instant::now() + GRACE);
        leaders += usize::from(mode == Some(Mode::Leader));
    }
    leaders
}

pub(crate) async fn mode_of(context: &Context<'_>, pod: &Pod) -> Option<Mode> {
    let cluster = context.cluster;
    let (dial, deadline) = (cluster.dial(&cluster.namespace), cluster.deadline());
    let stream = Access::new(&*dial, pod, deadline).client().await.ok()?;
    let response = query_word(stream, Word::Srvr, deadline).await.ok()?;
    Srvr::parse(&String::from_utf8_lossy(&response)).mode
}

/// Returns the modes of the servers that answer quickly, so that a hung one delays no session.
pub(crate) async fn modes(
    context: &Context<'_>,
    servers: &[(ServerId, &Pod)],
) -> BTreeMap<ServerId, Mode> {
    let deadline = context.cluster.deadline();
    let mut probes: FuturesUnordered<_> = servers
        .iter()
        .map(async |(id, pod)| Some((*id, mode_of(context, pod).await?)))
        .collect();
    let (mut modes, mut until) = (BTreeMap::new(), Instant::now() + deadline);
    while let Ok(Some(answer)) = tokio::time::timeout_at(until, probes.next()).await {
        if let Some((_, Mode::Follower | Mode::Observer)) = answer {
            until = until.min(Instant::now() + CHOICE_GRACE);
        }
        modes.extend(answer);
    }
    modes
}
