//! Collects diagnostics beyond a normal observation, such as the znodes near the root and the
//! AdminServer reports. The znode scan is bounded and records what it skipped.
//! It has the scan's limits of depth, count and time, and the intervals that sample latency.
//!
//! A server builds each list of children in its heap, as it does for any client, so listing one of
//! tens of megabytes can fill the heap. The scan cannot see the clients' own `jute.maxbuffer`.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::Duration;

use futures::future::join_all;
use futures::join;
use tokio::time::Instant;
use tokio::time::timeout;

use crate::cluster::observe::failure_causes::pod_at;
use crate::cluster::observe::load_sampler::LoadSampler;
use crate::cluster::observe::third_party::admin_port::admin_port_of;
use crate::cluster::observe::third_party::disruption_budgets::budgets_of;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::ServerSession;
use crate::cluster::server::admin_report::access_settings;
use crate::cluster::server::admin_report::properties;
use crate::cluster::server::admin_report::report;
use crate::cluster::server::admin_report::running_max_buffer;
use crate::cluster::server::disk_usage_and_cleanup;
use crate::cluster::server::logins::Login;
use crate::engine::Context;
use crate::engine::client_session::open_any_session;
use crate::engine::user_znodes;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::load_sample::Breakdown;
use crate::ensemble::load_sample::LoadSample;
use crate::ensemble::max_buffer_errors::encoded_size;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::ManagedBy;
use crate::ensemble::observed::ProbeResponse;
use crate::ensemble::observed::hard_quotas::HardQuotas;
use crate::ensemble::observed::inspection::AdminReport;
use crate::ensemble::observed::inspection::Unseen;
use crate::ensemble::observed::inspection::Znode;
use crate::ensemble::observed::inspection::Znodes;
use crate::ensemble::observed::server_metrics::ServerMetrics;
use crate::ensemble::rejection::REASONS;
use crate::ensemble::rejection::Reason;
use crate::ensemble::znode_path::ZnodePath;
use crate::health::mean_latency;
use crate::zookeeper::acl_audit::allows_anyone;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::quota::stored::StoredQuotas;
use crate::zookeeper::walk::Reads;
use crate::zookeeper::walk::Selection;
use crate::zookeeper::walk::Walk;
use crate::zookeeper::walk::WalkedZnode;

/// Limits of the znode scan.
const MAX_ZNODES: usize = 200;
const MAX_SCAN_TIME: Duration = Duration::from_secs(3);

/// The scan does not descend into a znode with more children than this.
const MAX_CHILDREN: usize = 1_000;

/// The child counts for which a child list is read to measure its size. A shorter list is not worth
/// a request, and a longer one puts too much load on the server.
const MEASURED_CHILD_COUNTS: RangeInclusive<u64> = 100..=100_000;

/// The maximum scan depth. The root's children are at depth 1.
const MAX_DEPTH: usize = 2;

/// The time between the two samples that give the current latencies.
const SAMPLE_INTERVAL: Duration = Duration::from_secs(1);

/// The length of the window that confirms a high latency.
const CONFIRMATION_INTERVAL: Duration = Duration::from_secs(5);

/// Adds diagnostics about the ensemble's data, clients and environment to an observation.
pub(super) async fn add_diagnostics(context: &Context<'_>, seen: &mut Observed) {
    let pods = seen.members.values_mut().filter_map(|it| it.pod.as_mut());
    let ports = pods.filter(|pod| pod.running).map(async |pod| {
        pod.admin_port = admin_port_of(context.cluster, &seen.namespace, pod).await;
    });
    join_all(ports).await;
    let (open, znodes, mut quotas, admins, managed_by, metrics) = join!(
        Box::pin(user_znodes::search(context, seen)),
        Box::pin(in_session(context, seen, scan_top_levels)),
        Box::pin(in_session(context, seen, hard_quotas)),
        query_serving(context, seen, async |server, said| admin_report(
            server, said, seen
        )
        .await),
        third_party_details(context, seen),
        Box::pin(query_serving(context, seen, async |server, _| metrics(
            server, seen
        )
        .await))
    );
    if let Some(quotas) = quotas.as_mut().filter(|it| !it.limits.is_empty()) {
        let settings = Box::pin(query_serving(context, seen, async |it, _| {
            access_settings(it).await
        }))
        .await;
        quotas.is_enforced = settings.values().map(|it| it.enforces_quotas).max();
    }
    seen.inspection.hard_quotas = quotas;
    seen.inspection.open_user_znodes = open.map(Box::new);
    seen.inspection.znodes = znodes.map_or(Fact::Unknown, Fact::Known);
    seen.inspection.admins = Fact::Known(with_client_pod_names(context, admins).await);
    let (managed_by, ineffective_login) = managed_by.unzip();
    seen.maker = managed_by;
    seen.inspection.ineffective_login = ineffective_login.unwrap_or_default();
    seen.inspection.metrics = Fact::Known(metrics);
}

/// Adds the metrics from which a forecast takes the servers' timings.
pub(crate) async fn add_timings(context: &Context<'_>, seen: &mut Observed) {
    let metrics = query_serving(context, seen, async |server, _| {
        let sample = LoadSampler::new().sample(server, Breakdown::Path).await;
        Some(ServerMetrics::new(&sample.ok()?.ok()?, None))
    });
    seen.inspection.metrics = Fact::Known(Box::pin(metrics).await);
}

/// Without an intent, only the server knows its `jute.maxbuffer`.
async fn admin_report(
    server: &Access<'_>,
    said: &ProbeResponse,
    seen: &Observed,
) -> Option<AdminReport> {
    let mut report = report(server, said, seen.has_digest_mismatches()).await?;
    if seen.ensemble().is_none() {
        report.max_buffer = running_max_buffer(server).await;
    }
    Some(report)
}

/// Reads all metrics, if a rule needs them. The built-in provider has only totals, so it is
/// sampled repeatedly.
async fn metrics(server: &Access<'_>, seen: &Observed) -> Option<ServerMetrics> {
    let mut sampler = LoadSampler::new();
    let mut sample = async || sampler.sample(server, Breakdown::Path).await.ok()?.ok();
    let mut metrics = if seen.has_prometheus_provider() {
        ServerMetrics::new(&sample().await?, None)
    } else {
        seen.ensemble()?;
        confirmed_metrics(&mut sample).await?
    };
    if metrics.has_rejected {
        metrics.rising_counter = rising_counter(sample).await;
    }
    Some(metrics)
}

/// Returns a counter of rejections that rises in two consecutive windows, so that one burst is not enough.
async fn rising_counter(
    mut sample: impl AsyncFnMut() -> Option<LoadSample>,
) -> Option<&'static str> {
    let mut rising: Vec<&str> = REASONS.iter().filter_map(Reason::counter).collect();
    let mut before = sample().await?;
    for _ in 0..2 {
        tokio::time::sleep(CONFIRMATION_INTERVAL / 2).await;
        let after = sample().await?;
        rising.retain(|it| before.count(it) < after.count(it));
        rising.first()?;
        before = after;
    }
    rising.first().copied()
}

/// Measures high latencies again in a separate window, so that one stall causes no warning.
async fn confirmed_metrics(
    mut sample: impl AsyncFnMut() -> Option<LoadSample>,
) -> Option<ServerMetrics> {
    let first = sample().await?;
    // No mean exceeds the maximum, so there is nothing to wait for.
    if mean_latency::was_never_slow(&first) {
        return Some(ServerMetrics::new(&first, Some(&first)));
    }
    tokio::time::sleep(SAMPLE_INTERVAL).await;
    let second = sample().await;
    let metrics = ServerMetrics::new(&first, second.as_ref());
    if !mean_latency::is_slow(&metrics) {
        return Some(metrics);
    }
    tokio::time::sleep(CONFIRMATION_INTERVAL).await;
    Some(ServerMetrics::new(&second?, sample().await.as_ref()))
}

/// Adds volume usage if `always` is set or the file sizes suggest that a disk is half full.
pub(super) async fn add_volume_usage(context: &Context<'_>, seen: &mut Observed, always: bool) {
    if !always && !seen.members.values().any(looks_half_full) {
        return;
    }
    let all = seen.members.values().map(async |member| {
        let volumes = match member.pod.as_ref().filter(|pod| pod.running) {
            Some(pod) if pod.mounts.is_empty() => Err("it mounts no claim".to_owned()),
            Some(pod) => disk_usage_and_cleanup::volumes(context.cluster, pod).await,
            None => Err("it does not run".to_owned()),
        };
        (member.id, volumes)
    });
    seen.inspection.volumes = Some(join_all(all).await.into_iter().collect());
}

fn looks_half_full(member: &Member) -> bool {
    let size = member
        .claim
        .as_ref()
        .and_then(|it| it.size.parse::<Quantity>().ok());
    let lengths = member.answer().and_then(|it| it.monitor.as_ref()?.disk);
    size.zip(lengths)
        .is_some_and(|(size, lengths)| size.units() <= 2 * i128::from(lengths))
}

/// Adds the pod name to each client address that uses at least half of its connection limit.
async fn with_client_pod_names(
    context: &Context<'_>,
    mut reports: BTreeMap<ServerId, AdminReport>,
) -> BTreeMap<ServerId, AdminReport> {
    let crowds = reports.values_mut().map(|it| &mut it.crowd);
    for busiest in crowds.filter(|it| (1..=2 * it.connections).contains(&it.limit)) {
        if let Ok(address) = busiest.address.parse()
            && let Some(pod) = pod_at(context.cluster, address).await
        {
            busiest.address = format!("{address} (pod {pod})");
        }
    }
    reports
}

/// Reads something in a session of its own. Without a quorum, no session can be opened.
async fn in_session<T>(
    context: &Context<'_>,
    seen: &Observed,
    read: impl AsyncFnOnce(&mut ServerSession) -> Result<T, SessionError>,
) -> Option<T> {
    if seen.leader().is_none()
        && (seen.external_members().is_empty() || !seen.follows_unseen_leader())
    {
        return None;
    }
    let patience = context.cluster.deadline();
    let look = async {
        let login = Login::default();
        let opened = Box::pin(open_any_session(context, seen, &login, patience));
        let mut session = opened.await.ok()?;
        let result = read(&mut session).await.ok();
        // A failure to close the session does not affect the result.
        let _ = session.close().await;
        result
    };
    timeout(2 * patience + MAX_SCAN_TIME, look).await.ok()?
}

async fn hard_quotas(session: &mut ServerSession) -> Result<HardQuotas, SessionError> {
    let stored = StoredQuotas::read(session, &ZnodePath::default()).await?;
    Ok(HardQuotas {
        limits: stored.hard_limits().collect(),
        is_complete: stored.refused.is_empty(),
        is_enforced: None,
    })
}

/// Reads the znodes at one depth of the tree, and only the names of their children.
struct Level(usize);

impl Selection for Level {
    fn inspects(&self, znode: &WalkedZnode) -> bool {
        znode.depth == 0
    }

    fn reads(&self, _: &WalkedZnode, stat: &Stat) -> Reads {
        Reads {
            children: self.0 < MAX_DEPTH && stat.children() <= MAX_CHILDREN as u64,
            data: false,
            acl: self.0 == 1,
        }
    }
}

/// Scans level by level, so that one large subtree cannot hide the other top-level znodes.
async fn scan_top_levels(session: &mut ServerSession) -> Result<Znodes, SessionError> {
    let (mut znodes, until) = (Znodes::default(), Instant::now() + MAX_SCAN_TIME);
    let mut next: Vec<ZnodePath> = vec![ZnodePath::default()];
    for depth in 0..=MAX_DEPTH {
        let room = if until < Instant::now() {
            0
        } else {
            MAX_ZNODES - znodes.seen.len()
        };
        let (level, is_cut) = (Level(depth), room < next.len());
        let mut walk = Walk::new(next.drain(..).take(room), &level);
        while let Some(znode) = walk.next(session).await? {
            if znode.depth == 0 {
                record(&mut znodes, &znode, depth);
            } else if !znode.path.is_reserved() {
                next.push(znode.path);
            }
        }
        if is_cut {
            znodes.unseen.push(Unseen::Rest);
            break;
        }
    }
    measure_lists(session, &mut znodes, until).await;
    Ok(znodes)
}

/// Measures the child lists, the longest first, and that one even if the time is up. This comes last because a long list may miss
/// the request's deadline, which ends the session.
async fn measure_lists(session: &mut ServerSession, znodes: &mut Znodes, until: Instant) {
    let long = znodes.seen.iter_mut();
    let mut long: Vec<&mut Znode> = long
        .filter(|it| *MEASURED_CHILD_COUNTS.start() <= it.children)
        .collect();
    long.sort_by_key(|it| Reverse(it.children));
    let mut has_time = true;
    for znode in long {
        if has_time && MEASURED_CHILD_COUNTS.contains(&znode.children) {
            let listed = session.get_children2(&znode.path).await.ok();
            znode.list_size =
                listed.map(|(names, _)| names.iter().map(|it| encoded_size(it)).sum());
            has_time = Instant::now() < until;
        }
        if znode.list_size.is_none() {
            let children = usize::try_from(znode.children).unwrap_or(usize::MAX);
            let why = Unseen::Children(znode.path.clone(), children);
            if !znodes.unseen.contains(&why) {
                znodes.unseen.push(why);
            }
        }
    }
}

fn record(znodes: &mut Znodes, znode: &WalkedZnode, depth: usize) {
    let path = znode.path.to_string();
    if znode.is_refused && znode.stat.is_none_or(|it| 0 < it.children()) {
        znodes.unseen.push(Unseen::Forbidden(path.clone()));
    }
    let Some(stat) = znode.stat else {
        return;
    };
    let children = usize::try_from(stat.num_children).unwrap_or(0);
    if depth < MAX_DEPTH && MAX_CHILDREN < children {
        znodes.unseen.push(Unseen::Children(path.clone(), children));
    }
    let is_open = znode
        .acl
        .as_ref()
        .is_some_and(|acl| allows_anyone(acl, !Acl::READ));
    znodes.seen.push(Znode {
        path,
        children: stat.children(),
        list_size: None,
        size: stat.size(),
        is_open,
    });
}

/// Collects the disruption budgets and JVM properties of a third-party ensemble, which has no
/// intent to read them from, and any warning about its required login.
async fn third_party_details(
    context: &Context<'_>,
    seen: &Observed,
) -> Option<(ManagedBy, Fact<Option<String>>)> {
    let managed_by = seen.maker.clone()?;
    let (budgets, properties) = join!(
        budgets_of(context.cluster, &managed_by),
        query_serving(context, seen, async |server, _| properties(server).await)
    );
    let login = properties.values().find_map(|(_, warning)| warning.clone());
    let login = if properties.is_empty() {
        Fact::Unknown
    } else {
        Fact::Known(login)
    };
    let properties = properties
        .into_iter()
        .map(|(id, (it, _))| (id, it))
        .collect();
    Some((
        ManagedBy {
            budgets,
            properties,
            ..managed_by
        },
        login,
    ))
}

/// Queries all serving members concurrently, omitting those that do not respond.
async fn query_serving<T>(
    context: &Context<'_>,
    seen: &Observed,
    ask: impl AsyncFn(&Access<'_>, &ProbeResponse) -> Option<T>,
) -> BTreeMap<ServerId, T> {
    let (dial, deadline) = (
        context.cluster.dial(&seen.namespace),
        context.cluster.deadline(),
    );
    let answers = seen.serving().map(|(member, answer)| async {
        let server = Access::new(&*dial, member.pod.as_ref()?, deadline);
        Some((member.id, ask(&server, answer).await?))
    });
    join_all(answers).await.into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_server_that_was_never_slow_is_sampled_once() {
        for (fsync, write, seconds) in [(99.0, 999.0, 0), (100.0, 0.0, 1), (0.0, 1000.0, 1)] {
            let maxima = [("max_fsynctime", fsync), ("max_updatelatency", write)];
            let sample = LoadSample {
                metrics: maxima.map(|(key, it)| (key.to_owned(), it)).into(),
                ..LoadSample::default()
            };
            let start = Instant::now();
            confirmed_metrics(async || Some(sample.clone()))
                .await
                .unwrap();
            assert_eq!(start.elapsed().as_secs(), seconds, "{maxima:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_high_latency_needs_a_second_window() {
        for (sums, expected) in [
            ([0, 3, 6], (false, 1)),
            ([0, 900, 903], (false, 6)),
            ([0, 900, 1800], (true, 6)),
        ] {
            let mut samples = [0, 3, 6].into_iter().zip(sums).map(|(count, sum)| {
                let totals = [("cnt_fsynctime", count), ("sum_fsynctime", sum)];
                LoadSample {
                    metrics: totals
                        .map(|(key, it)| (key.to_owned(), f64::from(it)))
                        .into(),
                    ..LoadSample::default()
                }
            });
            let start = Instant::now();
            let metrics = confirmed_metrics(async || samples.next()).await.unwrap();
            assert_eq!(
                (mean_latency::is_slow(&metrics), start.elapsed().as_secs()),
                expected
            );
        }
    }
}
