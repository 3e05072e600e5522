//! Discovers third-party ensembles. Candidates are found by their containers' ports and commands,
//! and confirmed by probing, so no layout is hard-coded. Read-only.

pub(crate) mod admin_port;
pub(crate) mod disks;
pub(crate) mod disruption_budgets;
pub(crate) mod mutual_tls_probe;

use std::collections::BTreeSet;

use futures::StreamExt as _;
use futures::stream;
use futures::stream::FuturesUnordered;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::failure_causes;
use crate::cluster::observe::lists::Scope;
use crate::cluster::observe::third_party::mutual_tls_probe::probe_over_tls;
use crate::cluster::server::access::Access;
use crate::cluster::server::probe::probe_at;
use crate::cluster::server::probe_options::Depth;
use crate::cluster::server::probe_options::LEADER_RECHECK_DELAY;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::tls_client_credentials::Tls;
use crate::ensemble::security::CLIENT_PORT;
use crate::observation::object_summary::Summary;
use crate::observation::third_party::grouping;
use crate::observation::third_party::grouping::PodGroup;
use crate::observation::third_party::inferred_leader_member_list;
use crate::observation::third_party::managed_by;
use crate::observation::third_party::object_summary;
use crate::observation::third_party::object_summary::ServerPod;
use crate::observation::third_party::object_summary::StatefulSetSummary;
use crate::observation::third_party::object_summary::StatefulSets;
use crate::observation::third_party::server_ids::ProbedPod;
use crate::observation::third_party::service_routing_check;

/// Selects the objects that the plugin does not manage.
const UNMANAGED_SELECTOR: &str = "app.kubernetes.io/managed-by!=kubectl-zk";

/// The maximum number of concurrent probes.
const CONCURRENCY: usize = 32;

type Candidates = (StatefulSets, Vec<Summary<ServerPod>>);

/// Pairs of namespace and pod name prefix.
type Names = BTreeSet<(String, String)>;

fn names((sets, pods): &Candidates) -> Names {
    let of_pod = |pod: &Summary<ServerPod>| {
        let (name, _) = grouping::split_ordinal(&pod.meta.name);
        (pod.meta.namespace.clone(), name.to_owned())
    };
    sets.keys()
        .cloned()
        .chain(pods.iter().map(of_pod))
        .collect()
}

fn is_selected(seen: &Observed, chosen: &Names) -> bool {
    let pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    let mut names = pods.map(|pod| grouping::split_ordinal(&pod.name).0);
    let is_there = |name: &str| chosen.contains(&(seen.namespace.clone(), name.to_owned()));
    is_there(seen.name.as_str()) || names.any(is_there)
}

/// A user who names one ensemble does not expect another ensemble's Secrets to be read.
fn only_secrets_of(name: &EnsembleName, servers: &mut [Summary<ServerPod>]) {
    let own = servers
        .iter()
        .filter(|it| grouping::split_ordinal(&it.meta.name).0 == name.as_str());
    let own: BTreeSet<String> = own.flat_map(|it| it.fact.secrets.clone()).collect();
    for server in servers {
        server.fact.secrets.retain(|it| own.contains(it));
    }
}

/// Observes the third-party ensembles in the scope, sorted by namespace and name. Forbidden
/// lists are treated as empty.
pub(crate) async fn observe_all_third_party(
    cluster: &Cluster,
    scope: &Scope,
    probe_options: ProbeOptions,
) -> Result<Vec<Observed>, Fault> {
    // A selector that finds one pod of an ensemble must not hide the others.
    let whole = Scope {
        selector: None,
        ..scope.clone()
    };
    let (mut sets, mut pods) = candidates(cluster, &whole, false).await?;
    let chosen = match &scope.selector {
        Some(_) => Some(names(&candidates(cluster, scope, true).await?)),
        None => None,
    };
    if let Some(names) = &chosen {
        let is_near = |of: &str| names.iter().any(|(namespace, _)| namespace == of);
        sets.retain(|(namespace, _), _| is_near(namespace));
        pods.retain(|pod| is_near(&pod.meta.namespace));
    }
    let mut seen = observe_candidates(cluster, &whole, (sets, pods), None, probe_options).await?;
    seen.retain(|seen| chosen.as_ref().is_none_or(|names| is_selected(seen, names)));
    Ok(seen)
}

async fn observe_candidates(
    cluster: &Cluster,
    scope: &Scope,
    candidates: Candidates,
    wanted: Option<&EnsembleName>,
    probe_options: ProbeOptions,
) -> Result<Vec<Observed>, Fault> {
    let (sets, mut servers) = candidates;

    if sets.is_empty() && servers.is_empty() {
        return Ok(Vec::new());
    }
    if let Some(name) = wanted {
        only_secrets_of(name, &mut servers);
    }
    let probe_options = cluster.effective_probe_options(probe_options);
    let (services, mut all) = if servers.iter().all(|it| it.fact.declares_clients) {
        futures::join!(
            scope.all(&cluster.client),
            probe_and_group(cluster, &servers, &sets, probe_options)
        )
    } else {
        let services = scope.all(&cluster.client).await;
        service_routing_check::add_ports(&mut servers, services.as_deref().unwrap_or_default());
        (
            services,
            Box::pin(probe_and_group(cluster, &servers, &sets, probe_options)).await,
        )
    };
    if all.iter().any(|seen| 2 <= seen.leaders().len()) {
        // Two leaders count only when seen twice.
        tokio::time::sleep(LEADER_RECHECK_DELAY).await;
        all = probe_and_group(cluster, &servers, &sets, probe_options).await;
    }
    for seen in all
        .iter_mut()
        .filter(|_| probe_options.depth != Depth::Nothing)
    {
        failure_causes::explain(cluster, seen).await;
    }
    if let Some(services) = services {
        for seen in &mut all {
            service_routing_check::record_reachability(seen, &servers, &services);
        }
    }
    Ok(all)
}

/// Lists the pods and StatefulSets that look like servers. Unless `always` is set, StatefulSets
/// are listed only if there is such a pod.
async fn candidates(cluster: &Cluster, scope: &Scope, always: bool) -> Result<Candidates, Fault> {
    let sets = async |wanted: bool| {
        if wanted {
            scope
                .with_labels::<StatefulSetSummary>(&cluster.client, UNMANAGED_SELECTOR)
                .await
        } else {
            Ok(Vec::new())
        }
    };
    let (early, pods) = futures::join!(
        sets(always),
        scope.with_labels(&cluster.client, UNMANAGED_SELECTOR)
    );
    let pods = object_summary::servers(pods?);
    let late = sets(!always && !pods.is_empty()).await?;
    let sets = early?
        .into_iter()
        .chain(late)
        .filter(|set| set.fact.is_candidate);
    let key =
        |set: &Summary<StatefulSetSummary>| (set.meta.namespace.clone(), set.meta.name.clone());
    Ok((sets.map(|set| (key(&set), set)).collect(), pods))
}

async fn probe_and_group(
    cluster: &Cluster,
    pods: &[Summary<ServerPod>],
    sets: &StatefulSets,
    probe_options: ProbeOptions,
) -> Vec<Observed> {
    if probe_options.depth != Depth::Brief {
        let asked = probe_candidates(cluster, pods.to_vec(), probe_options).await;
        return grouping::ensembles(PodGroup::all(asked, sets), cluster.now());
    }
    let sparing = ProbeOptions {
        depth: Depth::Sparing,
        ..probe_options
    };
    let (mut asked, again) = inferred_leader_member_list::infer_member_lists(
        probe_candidates(cluster, pods.to_vec(), sparing).await,
    );
    asked.extend(probe_candidates(cluster, again, probe_options).await);
    grouping::ensembles(PodGroup::all(asked, sets), cluster.now())
}

/// Observes the third-party ensemble with this name in the current namespace.
pub(crate) async fn observe_third_party(
    cluster: &Cluster,
    name: &EnsembleName,
    probe_options: ProbeOptions,
) -> Result<Option<Observed>, Fault> {
    let scope = Scope {
        namespace: Some(cluster.namespace.clone()),
        ..Scope::default()
    };
    let candidates = candidates(cluster, &scope, true).await?;
    if !names(&candidates).contains(&(cluster.namespace.clone(), name.to_string())) {
        return Ok(None);
    }
    let all = observe_candidates(cluster, &scope, candidates, Some(name), probe_options).await?;
    Ok(all.into_iter().find(|seen| seen.name == *name))
}

async fn probe_candidates(
    cluster: &Cluster,
    pods: Vec<Summary<ServerPod>>,
    probe_options: ProbeOptions,
) -> Vec<ProbedPod> {
    let asked = pods.into_iter().map(|mut pod| async move {
        pod.fact.facts.admin_port = cluster.admin_port.or(pod.fact.facts.admin_port);
        let (port, tls, probe) = Box::pin(probe_candidate(cluster, &pod, probe_options)).await;
        (pod.fact.facts.client_port, pod.fact.facts.tls) = (Some(port), tls);
        ProbedPod { pod, probe }
    });
    stream::iter(asked)
        .buffer_unordered(CONCURRENCY)
        .collect()
        .await
}

/// Probes all possible client ports and takes the first plaintext response, falling back to
/// TLS. Returns the port, the TLS credentials and the result.
async fn probe_candidate(
    cluster: &Cluster,
    pod: &Summary<ServerPod>,
    probe_options: ProbeOptions,
) -> (u16, Option<Tls>, Probe) {
    let ServerPod {
        facts,
        ports,
        tls_ports,
        secrets,
        ..
    } = &pod.fact;
    let hidden = managed_by::undeclared_port(&pod.fact.labels);
    let mut ports = hidden.into_iter().chain(ports.iter().copied());
    let first = ports.next().unwrap_or(CLIENT_PORT);
    let mut last = (first, None, Probe::NotAsked);
    if !facts.running || probe_options.depth == Depth::Nothing {
        return last;
    }
    let dial = cluster.dial(&pod.meta.namespace);
    // Start with plaintext even if an earlier probe of this pod found TLS on one port.
    let access = Access::new(&*dial, facts, probe_options.deadline).with_tls(None);
    let ask = |port| async move {
        (
            port,
            probe_at(access.with_client_port(port), probe_options.depth).await,
        )
    };
    let mut said: FuturesUnordered<_> = [first].into_iter().chain(ports).map(ask).collect();
    let mut secure = tls_ports.clone();
    while let Some((port, probe)) = said.next().await {
        match probe {
            Probe::Answered(_) | Probe::NotServing => return (port, None, probe),
            // A TLS port does not respond to plaintext, so it looks like a hung server.
            Probe::Unreachable(_) if !secrets.is_empty() && !secure.contains(&port) => {
                secure.push(port);
            }
            _ => {}
        }
        last = (port, None, probe);
    }
    for port in secure {
        let asked = probe_over_tls(
            cluster,
            access.with_client_port(port),
            &pod.meta.namespace,
            secrets,
            tls_ports.contains(&port),
            probe_options.depth,
        );
        if let Some((tls, probe)) = asked.await {
            return (port, Some(tls), probe);
        }
    }
    last
}
