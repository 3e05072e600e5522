//! Observes ensembles: joins Kubernetes objects and server responses, per server, into
//! [`Observed`].
//! `lists` fetches objects, `probe_all` probes servers, and `poller` repeats both in a wait.

pub(crate) mod access_review;
pub(crate) mod adoption;
pub(crate) mod backup_schedule;
pub(crate) mod client_secrets;
pub(crate) mod cluster_inventory;
pub(crate) mod connected_clients;
pub(crate) mod copied_namespace;
pub(crate) mod data_comparison;
pub(crate) mod evictions;
pub(crate) mod failure_causes;
pub(crate) mod handshakes;
pub(crate) mod history;
pub(crate) mod identity_secret;
pub(crate) mod inheritance;
pub(crate) mod lists;
pub(crate) mod load_sampler;
pub(crate) mod logs;
pub(crate) mod minimal_pod_observation;
pub(crate) mod node_candidates;
pub(crate) mod object_dump;
pub(crate) mod persistent_volumes;
pub(crate) mod placement;
pub(crate) mod poller;
pub(crate) mod preflight;
pub(crate) mod probe_all;
pub(crate) mod rejected_clients;
pub(crate) mod security_state;
pub(crate) mod stalled_leader;
pub(crate) mod stalled_learners;
pub(crate) mod third_party;
pub(crate) mod unlabelled;
mod user_lockout;
pub(crate) mod user_logins;
pub(crate) mod watch;

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use futures::StreamExt as _;
use futures::future::join_all;
use futures::stream;
use tokio::time::Instant;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::access_review::check_event_access;
use crate::cluster::observe::handshakes::early_handshakes;
use crate::cluster::observe::lists::CHUNK;
use crate::cluster::observe::lists::Scope;
use crate::cluster::observe::persistent_volumes::explain_volumes;
use crate::cluster::observe::probe_all::probe_all;
use crate::cluster::observe::security_state::PrefetchedTls;
use crate::cluster::observe::security_state::own_tls_secrets;
use crate::cluster::observe::third_party::observe_third_party;
use crate::cluster::server::access::Access;
use crate::cluster::server::probe::probe_at;
use crate::cluster::server::probe_options::Depth;
use crate::cluster::server::probe_options::LEADER_RECHECK_DELAY;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::observed::Probe;
use crate::ensemble::permission::sorted_unique;
use crate::observation::assemble::assemble_ensemble;
use crate::observation::assemble::ensemble_names;
use crate::observation::group_by_ensemble::Partitions;
use crate::observation::object_lists::ObjectLists;
use crate::observation::object_summary::Pod;
use crate::observation::object_summary::Summary;
use crate::observation::relabelled::with_original_labels;

/// The maximum number of ensembles diagnosed concurrently.
const DIAGNOSIS_CONCURRENCY: usize = 16;

/// Observes one ensemble. Returns `None` if it has no objects.
///
/// # Errors
/// The pods cannot be listed, or the API server fails.
pub(crate) async fn observe(
    cluster: &Cluster,
    name: &EnsembleName,
    probe_options: ProbeOptions,
) -> Result<Option<Observed>, Fault> {
    let pods = pods(cluster, &scope_of(cluster, name)).await?;
    observe_with(cluster, name, pods, probe_options).await
}

/// Like `observe`, but also finds third-party ensembles. If no managed pod exists, a
/// third-party ensemble is more likely and is tried first.
pub(crate) async fn observe_any(
    cluster: &Cluster,
    name: &EnsembleName,
    probe_options: ProbeOptions,
) -> Result<Option<Observed>, Fault> {
    let pods = pods(cluster, &scope_of(cluster, name)).await?;
    observe_any_with(cluster, name, pods, probe_options).await
}

/// Like `observe_any`, given the pods of its scope. If one has TLS, also gets the TLS Secrets while
/// the servers are probed.
pub(crate) async fn observe_and_prefetch_tls(
    cluster: &Cluster,
    name: &EnsembleName,
    pods: Vec<Summary<Pod>>,
    probe_options: ProbeOptions,
) -> Result<(Option<Observed>, Option<PrefetchedTls>), Fault> {
    let ours = scope_of(cluster, name);
    let stages = pods.iter().map(|it| it.fact.facts.security.stage());
    let domains = stages.max().unwrap_or_default().domains();
    if domains.is_empty() {
        let seen = observe_any_with(cluster, name, pods, probe_options).await?;
        return Ok((seen, None));
    }
    let servers = pods.iter().map(|it| it.fact.facts.clone()).collect();
    let ((listed, probes), secrets, handshakes) = futures::try_join!(
        list_and_probe(cluster, &ours, pods, probe_options),
        Box::pin(async { Ok(own_tls_secrets(cluster, name, domains).await.ok()) }),
        Box::pin(async { Ok(early_handshakes(cluster, servers).await) })
    )?;
    let prefetched = PrefetchedTls::new(domains, secrets, &listed, handshakes);
    let seen = assemble_named(cluster, name, listed, &probes, probe_options);
    Ok((seen.await?, Some(prefetched)))
}

async fn observe_any_with(
    cluster: &Cluster,
    name: &EnsembleName,
    pods: Vec<Summary<Pod>>,
    probe_options: ProbeOptions,
) -> Result<Option<Observed>, Fault> {
    let other = if pods.is_empty() {
        Box::pin(observe_third_party(cluster, name, probe_options)).await?
    } else {
        None
    };
    match other.as_ref().and_then(|seen| seen.maker.as_ref()) {
        Some(managed_by) if managed_by.reach.is_some() && !managed_by.has_namesake => Ok(other),
        _ => Ok(observe_with(cluster, name, pods, probe_options)
            .await?
            .or(other)),
    }
}

async fn observe_with(
    cluster: &Cluster,
    name: &EnsembleName,
    pods: Vec<Summary<Pod>>,
    probe_options: ProbeOptions,
) -> Result<Option<Observed>, Fault> {
    let ours = scope_of(cluster, name);
    let (listed, probes) = list_and_probe(cluster, &ours, pods, probe_options).await?;
    assemble_named(cluster, name, listed, &probes, probe_options).await
}

/// Assembles one ensemble, and searches the whole namespace if the lists lack any of its objects.
async fn assemble_named(
    cluster: &Cluster,
    name: &EnsembleName,
    listed: ObjectLists,
    probes: &BTreeMap<String, Probe>,
    probe_options: ProbeOptions,
) -> Result<Option<Observed>, Fault> {
    let found = assemble_ensembles(cluster, listed, probes, probe_options, |_, found| {
        found == name.as_str()
    })
    .await
    .pop();
    if found.as_ref().is_some_and(|seen| !seen.lacks_objects()) {
        return Ok(found);
    }
    // The ensemble may be manually created, or its labels may have been edited.
    let all = Scope {
        instance: None,
        ..scope_of(cluster, name)
    };
    let whole = observe_matching(cluster, &all, probe_options, |_, found| {
        found == name.as_str()
    });
    Ok(whole.await?.pop().or(found))
}

/// Returns the error that prevents a complete observation, such as the first forbidden list.
pub(crate) async fn check_list_access(cluster: &Cluster, name: &EnsembleName) -> Result<(), Fault> {
    scope_of(cluster, name)
        .check_list_access(&cluster.client)
        .await
}

pub(crate) fn scope_of(cluster: &Cluster, name: &EnsembleName) -> Scope {
    Scope {
        namespace: Some(cluster.namespace.clone()),
        instance: Some(name.to_string()),
        ..Scope::default()
    }
}

/// Observes every ensemble in the scope, sorted by namespace and name.
pub(crate) async fn observe_all(
    cluster: &Cluster,
    scope: &Scope,
    probe_options: ProbeOptions,
) -> Result<Vec<Observed>, Fault> {
    let Some(chosen) = selected_ensembles(cluster, scope).await? else {
        return observe_matching(cluster, scope, probe_options, |_, _| true).await;
    };
    let whole = Scope {
        selector: None,
        ..scope.clone()
    };
    let wanted =
        |namespace: &str, name: &str| chosen.contains(&(namespace.to_owned(), name.to_owned()));
    observe_matching(cluster, &whole, probe_options, wanted).await
}

/// Returns the ensembles with an object that matches the scope's selector, if it has one. Their
/// other objects need not match, so the caller lists again without the selector.
async fn selected_ensembles(
    cluster: &Cluster,
    scope: &Scope,
) -> Result<Option<BTreeSet<(String, String)>>, Fault> {
    if scope.selector.is_none() {
        return Ok(None);
    }
    let pods = scope.pods(&cluster.client).await?;
    let rest = scope.list_except_pods(&cluster.client).await?;
    Ok(Some(ensemble_names(&with_original_labels(ObjectLists {
        pods,
        ..rest
    }))))
}

async fn observe_matching(
    cluster: &Cluster,
    scope: &Scope,
    probe_options: ProbeOptions,
    wanted: impl Fn(&str, &str) -> bool,
) -> Result<Vec<Observed>, Fault> {
    let pods = pods(cluster, scope).await?;
    let (listed, probes) = list_and_probe(cluster, scope, pods, probe_options).await?;
    Ok(assemble_ensembles(cluster, listed, &probes, probe_options, wanted).await)
}

/// Fetches the other lists while probing the servers.
async fn list_and_probe(
    cluster: &Cluster,
    scope: &Scope,
    pods: Vec<Summary<Pod>>,
    probe_options: ProbeOptions,
) -> Result<(ObjectLists, BTreeMap<String, Probe>), Fault> {
    let (rest, probes) = futures::join!(
        scope.list_except_pods(&cluster.client),
        probe_pods(cluster, &pods, probe_options)
    );
    let listed = with_original_labels(ObjectLists { pods, ..rest? });
    Ok((listed, probes))
}

/// Assembles ensembles from lists and probe results, then looks up the causes of any problems.
async fn assemble_ensembles(
    cluster: &Cluster,
    mut listed: ObjectLists,
    probes: &BTreeMap<String, Probe>,
    probe_options: ProbeOptions,
    wanted: impl Fn(&str, &str) -> bool,
) -> Vec<Observed> {
    listed.missing_rights.extend(missing_permissions(probes));
    let known = ensemble_names(&listed);
    let mut parts = Partitions::new(listed);
    let join = |(namespace, name): (String, String)| {
        let valid = name.parse::<EnsembleName>().ok()?;
        wanted(&namespace, &name).then(|| {
            let part = parts.take(&namespace, &name);
            assemble_ensemble(&part, &namespace, valid, probes, cluster.now())
        })
    };
    let mut ensembles: Vec<Observed> = known.into_iter().filter_map(join).collect();
    let closer = ensembles.iter_mut().map(|seen| async {
        failure_causes::explain(cluster, seen).await;
        Box::pin(explain_volumes(cluster, seen)).await;
        check_event_access(cluster, seen).await;
        recheck_leaders(cluster, seen, probe_options).await;
        Box::pin(measure_canaries(cluster, seen, probe_options)).await;
    });
    stream::iter(closer)
        .for_each_concurrent(DIAGNOSIS_CONCURRENCY, |look| look)
        .await;
    ensembles
}

/// Lists the pods, and records the time taken as the API server's latency.
pub(crate) async fn pods(cluster: &Cluster, scope: &Scope) -> Result<Vec<Summary<Pod>>, Fault> {
    let began = Instant::now();
    let mut pods = scope.pods(&cluster.client).await?;
    for pod in &mut pods {
        pod.fact.facts.admin_port = cluster.admin_port;
    }
    let parts = 1 + pods.len() / CHUNK as usize;
    cluster
        .patience
        .record_latency(began.elapsed() / u32::try_from(parts).unwrap_or(1));
    Ok(pods)
}

async fn probe_pods(
    cluster: &Cluster,
    pods: &[Summary<Pod>],
    probe_options: ProbeOptions,
) -> BTreeMap<String, Probe> {
    let probe_options = cluster.effective_probe_options(probe_options);
    let dial = |namespace: &str| cluster.dial(namespace);
    probe_all(pods, dial, probe_options).await
}

/// Probes again if there appear to be two leaders. They count only when seen twice.
async fn recheck_leaders(cluster: &Cluster, seen: &mut Observed, probe_options: ProbeOptions) {
    if seen.leaders().len() < 2 && seen.unasked_rivals().is_none() {
        return;
    }
    tokio::time::sleep(LEADER_RECHECK_DELAY).await;
    let probe_options = cluster.effective_probe_options(probe_options);
    let dial = cluster.dial(&seen.namespace);
    let again = seen.members.values_mut().filter_map(|member| {
        let pod = member.pod.as_ref().filter(|pod| pod.running)?;
        let server = Access::new(&*dial, pod, probe_options.deadline);
        let result = &mut member.probe;
        Some(async move {
            *result = probe_at(server, probe_options.depth).await;
        })
    });
    join_all(again).await;
}

/// Finds out how long the servers that try new settings have been in sync. A brief probe does not
/// ask a follower. One that does not tell counts as having just joined.
async fn measure_canaries(cluster: &Cluster, seen: &mut Observed, probe_options: ProbeOptions) {
    let canaries = seen.canaries();
    let deadline = cluster.effective_probe_options(probe_options).deadline;
    let dial = &cluster.dial(&seen.namespace);
    let unmeasured = seen.members.values_mut().filter(|it| {
        canaries.contains(&it.id) && it.answer().is_some() && it.time_in_sync().is_none()
    });
    let again = unmeasured.filter_map(|member| {
        let server = Access::new(&**dial, member.pod.as_ref()?, deadline);
        let result = &mut member.probe;
        Some(async move {
            let probe = probe_at(server, Depth::Full).await;
            if !probe.is_inconclusive() {
                *result = probe;
            }
            if let Probe::Answered(answer) = result {
                answer
                    .monitor
                    .get_or_insert_default()
                    .time_in_sync
                    .get_or_insert_default();
            }
        })
    });
    join_all(again).await;
}

/// Returns the permissions that the probes lacked.
fn missing_permissions(probes: &BTreeMap<String, Probe>) -> Vec<Permission> {
    let right = |probe: &Probe| match probe {
        Probe::Forbidden(right) => Some(right.clone()),
        _ => None,
    };
    sorted_unique(probes.values().filter_map(right))
}
