//! Compares the writes of a copy or a partial restore with the hard quotas and the servers' heap.
//!
//! A server compares each request of a batch with the usage before the batch, so it does not stop a
//! batch that overruns a quota.
//!
//! This file has the thresholds for a full heap and for writes that are too small to compare.

use crate::cluster::observe::load_sampler::LoadSampler;
use crate::cluster::observe::minimal_pod_observation;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::cluster::observe::third_party::admin_port::admin_port_of;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::ServerSession;
use crate::cluster::server::admin_report::access_settings;
use crate::engine::Context;
use crate::engine::client_session::describe_session_error;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::forecast::ZNODE_OVERHEAD;
use crate::ensemble::load_sample::Breakdown;
use crate::ensemble::load_sample::HEAP_MAX;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::hard_quotas::HardLimit;
use crate::ensemble::observed::hard_quotas::QuotaUnit;
use crate::ensemble::znode_path::ZnodePath;
use crate::ensemble::znode_path::is_below;
use crate::error::Error;
use crate::error::Kind;
use crate::health::checks::quotas::raise_command;
use crate::health::danger::HEAP_PER_DATA;
use crate::health::danger::is_true;
use crate::text::text;
use crate::ui::format::units;
use crate::workflow::batched_writes::MAX_BATCH_BYTES;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::reply;
use crate::zookeeper::quota::stored::StoredQuotas;
use crate::zookeeper::snapshot::subtree_requests::Op;

/// Writes that add less than this are not compared with the heap.
const NOTABLE_BYTES: u64 = 16 << 20;

/// Beyond this share of its heap, a server has no room left to work.
const FULL_HEAP_PERCENT: u64 = 90;

/// The number of recent transactions that a server keeps in its heap (`commitLogCount`).
const CACHED_TRANSACTIONS: u64 = 500;

/// An operation, and the size of the data that it replaces.
type Write<'a> = (&'a Op<'a>, u64);

/// Refuses writes that would overrun a hard quota or fill the heap. Other clients can still use up the room afterwards.
pub(crate) async fn require_room(
    context: &Context<'_>,
    name: &EnsembleName,
    session: &mut ServerSession,
    ops: &[Op<'_>],
) -> Result<(), Error> {
    let Some(root) = common_ancestor(ops) else {
        return Ok(());
    };
    let failed = |why| {
        Error::new(Kind::Cluster, "cannot read the quotas; nothing was changed")
            .caused_by(describe_session_error(why))
    };
    let quotas = StoredQuotas::read(session, &root).await.map_err(failed)?;
    if let Some(path) = quotas.refused.first() {
        context.ui.warning(&format!(
            "not all quotas were checked, because this session may not read {:?}",
            path.as_str()
        ));
    }
    let writes = with_old_sizes(session, ops).await.map_err(failed)?;
    let overrun = quotas
        .hard_limits()
        .find_map(|it| Some((overrun(&it, &writes)?, it)));
    let growth = heap_growth(&writes);
    if overrun.is_none() && growth < NOTABLE_BYTES {
        return Ok(());
    }
    let seen = Box::pin(observe_pods(context.cluster, name)).await?;
    let seen = seen.ok_or_else(|| {
        Error::new(
            Kind::NotFound,
            format!("ensemble {name} was deleted meanwhile"),
        )
    })?;
    if let Some((needed, quota)) = overrun {
        Box::pin(refuse_if_enforced(context, &seen, &quota, needed)).await?;
    }
    if NOTABLE_BYTES <= growth {
        let cached = cached_bytes(ops.iter().map(|it| it.size() as u64));
        Box::pin(require_heap(context, &seen, growth, cached)).await?;
    }
    Ok(())
}

fn common_ancestor(ops: &[Op<'_>]) -> Option<ZnodePath> {
    std::iter::successors(
        Some(ZnodePath::from_server(ops.first()?.path())),
        ZnodePath::parent,
    )
    .find(|it| ops.iter().all(|op| is_below(op.path(), it.prefix())))
}

async fn with_old_sizes<'a>(
    session: &mut ServerSession,
    ops: &'a [Op<'a>],
) -> Result<Vec<Write<'a>>, SessionError> {
    let overwrites = |op: &Op<'_>| matches!(op, Op::SetData(..)) && !op.path().is_empty();
    let requests = ops
        .iter()
        .filter(|it| overwrites(it))
        .map(|it| Request::Exists { path: it.path() });
    let mut stats = session.call_all(requests, reply::stat).await?.into_iter();
    let writes = ops.iter().map(|op| {
        let old = overwrites(op).then(|| stats.next()?.ok()).flatten();
        (op, old.map_or(0, |it| it.size()))
    });
    Ok(writes.collect())
}

/// Returns the limit that the writes need, if they raise the usage above the current one.
fn overrun(quota: &HardLimit, writes: &[Write<'_>]) -> Option<u64> {
    let (mut used, mut peak) = (quota.used, 0);
    for (op, old) in writes
        .iter()
        .filter(|(op, _)| is_below(op.path(), quota.path.prefix()))
    {
        match (quota.unit, op) {
            (QuotaUnit::Znodes, Op::Create(_)) => used = used.saturating_add(1),
            // The child that advances a counter exists for a moment.
            (QuotaUnit::Znodes, Op::AdvanceCounter(..)) => peak = used.saturating_add(1),
            (QuotaUnit::Bytes, Op::Create(znode) | Op::SetData(znode, _)) => {
                used = used
                    .saturating_add(znode.size() as u64)
                    .saturating_sub(*old);
            }
            _ => {}
        }
    }
    Some(used.max(peak)).filter(|it| quota.limit.max(quota.used) < *it)
}

fn heap_growth(writes: &[Write<'_>]) -> u64 {
    let added = writes.iter().map(|(op, _)| match op {
        Op::Create(_) => op.size() as u64 + ZNODE_OVERHEAD,
        Op::SetData(znode, _) => znode.size() as u64,
        Op::RaiseVersion(..) => op.size() as u64,
        Op::AdvanceCounter(..) => 0,
    });
    added
        .sum::<u64>()
        .saturating_sub(writes.iter().map(|(_, old)| old).sum())
}

/// Estimates what a server caches after writes of these sizes: about two more copies of the latest batches.
/// A server with a heap of 444 MiB died after 105 MiB of large znodes were written and partly read.
fn cached_bytes(sizes: impl DoubleEndedIterator<Item = u64>) -> u64 {
    let batch = MAX_BATCH_BYTES as u64;
    let mut filled: u64 = 0;
    let latest = sizes.rev().take_while(|size| {
        filled += batch.min(*size);
        filled <= CACHED_TRANSACTIONS * batch
    });
    2 * latest.sum::<u64>()
}

async fn refuse_if_enforced(
    context: &Context<'_>,
    seen: &Observed,
    quota: &HardLimit,
    needed: u64,
) -> Result<(), Error> {
    let text = format!(
        "{:?} would hold {}, and its hard quota is {}",
        quota.path.as_str(),
        quota.amount(needed),
        quota.limit
    );
    let doubt = match enforces_quotas(context, seen).await {
        Some(true) => {
            let hint = text!("to raise the quota: {}", raise_command(seen, quota, needed));
            return Err(
                Error::new(Kind::Refused, format!("nothing was changed: {text}")).hint(hint),
            );
        }
        Some(false) => "the servers do not enforce quotas",
        None => "it is unknown whether the servers enforce quotas",
    };
    context.ui.warning(&format!("{text}, but {doubt}"));
    Ok(())
}

/// Asks the servers, or else reads the intent. Returns `None` if neither is possible.
async fn enforces_quotas(context: &Context<'_>, seen: &Observed) -> Option<bool> {
    let settings = ask_any_server(context, seen, async |it| access_settings(it).await).await;
    if let Some(settings) = settings {
        return Some(settings.enforces_quotas);
    }
    match minimal_pod_observation::intent(context.cluster, &seen.name).await {
        Ok((Intent::Known(ensemble), _)) => Some(is_true(&ensemble, "enforceQuota")),
        Ok(_) => None,
        Err(why) => {
            context
                .ui
                .warning(&format!("cannot read the enforceQuota setting: {why}"));
            None
        }
    }
}

async fn require_heap(
    context: &Context<'_>,
    seen: &Observed,
    growth: u64,
    cached: u64,
) -> Result<(), Error> {
    let sizes = ask_any_server(context, seen, async |server| {
        let sample = LoadSampler::new()
            .sample(server, Breakdown::Server)
            .await
            .ok()?
            .ok()?;
        let overhead = sample.count("znode_count")?.saturating_mul(ZNODE_OVERHEAD);
        Some((
            sample
                .count("approximate_data_size")?
                .saturating_add(overhead),
            sample.count(HEAP_MAX)?,
        ))
    });
    let Some((data, heap)) = sizes.await else {
        context.ui.warning(&format!(
            "no server reported its heap, so it is unknown whether another {} fits",
            units::size(growth)
        ));
        return Ok(());
    };
    let total = data.saturating_add(growth);
    let needed = total.saturating_add(cached);
    let text = format!(
        "the data would grow to about {}, and with its caches take {} of a heap of {}, so the servers can run out of memory",
        units::size(total),
        units::size(needed),
        units::size(heap)
    );
    if heap / 100 * FULL_HEAP_PERCENT <= needed {
        return Err(
            Error::new(Kind::Refused, format!("nothing was changed: {text}")).hint(format!(
                "write less, or first give the servers a heap of {}",
                units::size(needed.saturating_mul(2))
            )),
        );
    }
    if i128::from(heap) <= HEAP_PER_DATA * i128::from(needed) {
        context.ui.warning(&text);
    }
    Ok(())
}

/// Returns the first answer of a ready server.
async fn ask_any_server<T>(
    context: &Context<'_>,
    seen: &Observed,
    query: impl AsyncFn(&Access<'_>) -> Option<T>,
) -> Option<T> {
    let (cluster, dial) = (context.cluster, context.cluster.dial(&seen.namespace));
    let pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    for pod in pods.filter(|it| it.ready) {
        let port = admin_port_of(cluster, &seen.namespace, pod).await;
        if let Some(answer) =
            query(&Access::new(&*dial, pod, cluster.deadline()).with_admin_port(port)).await
        {
            return Some(answer);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_latest_batches_are_cached() {
        let mebibytes =
            |count: usize, size: u64| cached_bytes(std::iter::repeat_n(size, count)) >> 20;
        assert_eq!(mebibytes(100, 1 << 20), 200);
        assert_eq!(mebibytes(3000, 1 << 20), 1000);
        assert_eq!(mebibytes(9000, 64 << 10), 250);
    }
}
