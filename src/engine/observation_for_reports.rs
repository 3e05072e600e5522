//! Observes ensembles for the verbs that report on them. Their `Inspection` is filled in here,
//! according to a [`Depth`].

use std::slice;

use futures::StreamExt as _;
use futures::future::OptionFuture;
use futures::join;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use tokio::sync::oneshot;

use crate::cluster::Cluster;
use crate::cluster::change::admission_dry_run::Admission;
use crate::cluster::change::admission_dry_run::admission;
use crate::cluster::change::compare::CompareMethod;
use crate::cluster::change::compare::Compared;
use crate::cluster::change::compare::compare_with;
use crate::cluster::fault::Fault;
use crate::cluster::observe;
use crate::cluster::observe::adoption::add_old_members;
use crate::cluster::observe::backup_schedule;
use crate::cluster::observe::backup_schedule::add_schedule_access;
use crate::cluster::observe::backup_schedule::cron_job_of;
use crate::cluster::observe::backup_schedule::runs_of;
use crate::cluster::observe::copied_namespace::add_leftovers;
use crate::cluster::observe::data_comparison::compare_data;
use crate::cluster::observe::evictions::evictions;
use crate::cluster::observe::failure_causes::incidents::add_incidents;
use crate::cluster::observe::failure_causes::log_exceptions::add_exceptions;
use crate::cluster::observe::failure_causes::rejected_secrets::add_rejected_secrets;
use crate::cluster::observe::identity_secret;
use crate::cluster::observe::identity_secret::FetchedIdentity;
use crate::cluster::observe::identity_secret::UneditedIdentities;
use crate::cluster::observe::identity_secret::add_restricted_facts;
use crate::cluster::observe::inheritance;
use crate::cluster::observe::inheritance::Heirs;
use crate::cluster::observe::inheritance::add_inheritances;
use crate::cluster::observe::inheritance::heirs_in;
use crate::cluster::observe::lists::Scope;
use crate::cluster::observe::node_candidates::add_node_candidates;
use crate::cluster::observe::observe_and_prefetch_tls;
use crate::cluster::observe::placement::NodeLabels;
use crate::cluster::observe::placement::bound_disks;
use crate::cluster::observe::placement::can_expand_disks;
use crate::cluster::observe::placement::node_labels;
use crate::cluster::observe::placement::zones;
use crate::cluster::observe::preflight::network_policies;
use crate::cluster::observe::preflight::network_policies::add_policies;
use crate::cluster::observe::rejected_clients;
use crate::cluster::observe::scope_of;
use crate::cluster::observe::security_state::PrefetchedTls;
use crate::cluster::observe::security_state::security_state;
use crate::cluster::observe::stalled_leader::add_stalled;
use crate::cluster::observe::stalled_learners::stalled_learners;
use crate::cluster::observe::third_party::disks::add_data_directories;
use crate::cluster::observe::third_party::disks::add_third_party_disks;
use crate::cluster::observe::third_party::observe_all_third_party;
use crate::cluster::observe::unlabelled::add_unlabelled;
use crate::cluster::observe::user_logins::Logins;
use crate::cluster::observe::user_logins::add_users;
use crate::cluster::server::probe_options::Depth as ProbeDepth;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::detailed_inspection::add_diagnostics;
use crate::engine::detailed_inspection::add_volume_usage;
use crate::engine::ensemble_lookup::not_found;
use crate::engine::pod_references;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::diff::Naming;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::backup_schedule::Backups;
use crate::ensemble::observed::inspection::DifferingObject;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::error::Error;
use crate::health::checks::disk_forecast;
use crate::health::failure_domains::crowded_nodes;
use crate::manifest::restore_pods_and_claims::swap_pod;

/// The maximum number of ensembles whose certificates are observed concurrently.
const CONCURRENCY: usize = 16;

/// The amount of detail in an observation. Each depth includes the ones before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Depth {
    /// The identity, certificates, evictions, and whether the leader is stalled. Omits the backup schedule, whose
    /// findings waiting cannot fix.
    Health,
    /// The backup schedule, network policies, and the logs of servers that cannot join or have not
    /// loaded a Secret.
    Status,
    /// The metrics of every server.
    Metrics,
    /// Znodes, AdminServer reports, all metrics and third-party details.
    Diagnostics,
    /// Volume usage, if `always` is set or a disk looks half full.
    Volumes { always: bool },
}

impl Depth {
    fn probe_options(self) -> ProbeOptions {
        let depth = match self {
            Self::Health | Self::Status => ProbeDepth::Brief,
            Self::Metrics => ProbeDepth::Full,
            Self::Diagnostics | Self::Volumes { .. } => ProbeDepth::Whole,
        };
        ProbeOptions {
            depth,
            ..ProbeOptions::default()
        }
    }
}

/// Objects that were requested concurrently with the basic observation, to save a round trip.
enum Prefetched {
    /// The objects of one named ensemble.
    Named {
        identity: FetchedIdentity,
        backups: Option<Fact<Option<Backups>>>,
        tls: Option<Box<PrefetchedTls>>,
    },
    /// The identities in a scope, if they were listed.
    Listed(Option<UneditedIdentities>),
}

/// The NetworkPolicies, if they were listed, and the ensembles that have inherited Services.
type Surroundings = (Option<Vec<NetworkPolicy>>, Heirs);

/// Observes one ensemble of any origin, including its zones.
pub(crate) async fn observe(
    context: &Context<'_>,
    name: &EnsembleName,
    depth: Depth,
) -> Result<Observed, Error> {
    observe_and_share(context, name, depth, None).await
}

/// Like [`observe`], but first sends the basic observation, so that other work can begin.
pub(crate) async fn observe_and_share(
    context: &Context<'_>,
    name: &EnsembleName,
    depth: Depth,
    basic: Option<oneshot::Sender<Observed>>,
) -> Result<Observed, Error> {
    let cluster = context.cluster;
    let backups = (depth >= Depth::Diagnostics)
        .then(|| backup_schedule::backups(cluster, &cluster.namespace, name));
    let (seen, identity, backups, around) = join!(
        Box::pin(servers_and_nodes(cluster, name, depth)),
        identity_secret::identity(cluster, &cluster.namespace, name),
        OptionFuture::from(backups),
        Box::pin(surroundings(cluster, depth))
    );
    let Some((mut seen, tls, nodes)) = seen? else {
        return Err(not_found(context, name).await);
    };
    if let Some(basic) = basic {
        drop(basic.send(seen.clone()));
    }
    let prefetched = Prefetched::Named {
        identity,
        backups,
        tls: tls.map(Box::new),
    };
    let names = seen.nodes();
    let nodes = async {
        match nodes {
            Some(nodes) => nodes,
            None => node_labels(cluster, &names).await,
        }
    };
    let filled = Box::pin(inspect(
        context,
        slice::from_mut(&mut seen),
        depth,
        around,
        prefetched,
    ));
    let (nodes, ()) = join!(Box::pin(nodes), filled);
    if let Ok(nodes) = &nodes {
        seen.inspection.zones = Fact::Known(zones(&seen, nodes));
    }
    Ok(seen)
}

async fn surroundings(cluster: &Cluster, depth: Depth) -> Surroundings {
    let policies = (depth >= Depth::Status).then(|| Box::pin(cluster.list_all()));
    let policies = OptionFuture::from(policies).await.and_then(Result::ok);
    (policies, inheritance::heirs(cluster).await)
}

/// `None` if the servers' pods lack the ensemble's label, so that their nodes were not known in time.
type PrefetchedNodes = Option<Result<NodeLabels, String>>;

/// Reads the servers' nodes while it probes the servers.
async fn servers_and_nodes(
    cluster: &Cluster,
    name: &EnsembleName,
    depth: Depth,
) -> Result<Option<(Observed, Option<PrefetchedTls>, PrefetchedNodes)>, Fault> {
    let pods = observe::pods(cluster, &scope_of(cluster, name)).await?;
    // The comparison of the digests needs the metrics, and would otherwise connect again.
    let depth = if pods.is_empty() {
        depth
    } else {
        depth.max(Depth::Metrics)
    };
    let names = pods
        .iter()
        .filter_map(|it| it.fact.facts.node.clone())
        .collect();
    let (found, nodes) = join!(
        observe_and_prefetch_tls(cluster, name, pods, depth.probe_options()),
        node_labels(cluster, &names)
    );
    let (seen, tls) = found?;
    Ok(seen.map(|seen| {
        let nodes = (seen.nodes() == names).then_some(nodes);
        (seen, tls, nodes)
    }))
}

/// Observes the ensembles of any origin in a scope, sorted by namespace and name.
pub(crate) async fn observe_all(
    context: &Context<'_>,
    scope: &Scope,
    depth: Depth,
) -> Result<Vec<Observed>, Error> {
    let cluster = context.cluster;
    let around = Box::pin(async {
        (
            network_policies::policies(cluster, scope).await,
            heirs_in(cluster, scope).await,
        )
    });
    let (all, third_party, identities, around) = join!(
        observe::observe_all(cluster, scope, depth.probe_options()),
        observe_all_third_party(cluster, scope, depth.probe_options()),
        identity_secret::identities(cluster, scope),
        around
    );
    let mut all = all?;
    all.extend(third_party?);
    inspect(
        context,
        &mut all,
        depth,
        around,
        Prefetched::Listed(identities),
    )
    .await;
    all.sort_by(|one, other| (&one.namespace, &one.name).cmp(&(&other.namespace, &other.name)));
    Ok(all)
}

/// Adds the details of `depth` to a basic observation, such as a poller's. Keeps its probe results.
pub(crate) async fn add_details(context: &Context<'_>, seen: &mut Observed, depth: Depth) {
    let around = Box::pin(surroundings(context.cluster, depth)).await;
    let all = slice::from_mut(seen);
    inspect(context, all, depth, around, Prefetched::Listed(None)).await;
}

/// Observes the load of the servers as `check` does, without the objects around them.
pub(crate) async fn observe_load(context: &Context<'_>, name: &EnsembleName) -> Option<Observed> {
    let found = observe::observe(context.cluster, name, Depth::Diagnostics.probe_options());
    let mut seen = Box::pin(found).await.ok()??;
    Box::pin(add_diagnostics(context, &mut seen)).await;
    Some(seen)
}

/// Fetches all facts of `depth` but the zones.
async fn inspect(
    context: &Context<'_>,
    all: &mut [Observed],
    depth: Depth,
    (policies, heirs): Surroundings,
    prefetched: Prefetched,
) {
    let cluster = context.cluster;
    if let Some(policies) = policies {
        Box::pin(add_policies(cluster, all, policies)).await;
    }
    Box::pin(add_inheritances(
        cluster,
        all,
        &heirs,
        depth >= Depth::Diagnostics,
    ))
    .await;
    let tls = match &prefetched {
        Prefetched::Named { identity, tls, .. } => {
            for seen in all.iter_mut().filter(|it| !it.is_third_party()) {
                identity.clone().add_to(seen);
            }
            tls.as_deref()
        }
        Prefetched::Listed(identities) => {
            add_restricted_facts(cluster, all, identities.as_ref()).await;
            None
        }
    };
    add_stalled(cluster, all).await;
    // In a list, the digests would cost another connection to every follower.
    let is_single = all.len() == 1;
    let each = |seen| Box::pin(add_server_details(context, seen, depth, tls, is_single));
    futures::stream::iter(all.iter_mut())
        .for_each_concurrent(CONCURRENCY, each)
        .await;
    if depth >= Depth::Status {
        add_exceptions(cluster, all).await;
    }
    if let (Prefetched::Named { backups, .. }, [seen]) = (prefetched, &mut *all) {
        if !seen.is_third_party() {
            if seen.has_backup_schedule() {
                let job = cron_job_of(cluster, seen, EnsembleName::backup_job).await;
                seen.inspection.backups = runs_of(seen, job);
            }
            seen.inspection.evictions = Box::pin(evictions(cluster, seen)).await;
        }
        if let Some(backups) = backups {
            seen.inspection.backups = backups;
        }
    }
    // The table of several ensembles has no next steps.
    let shows_steps = is_single || depth > Depth::Status;
    for seen in all {
        if depth < Depth::Status {
            seen.inspection.backups = Fact::Unknown;
        } else {
            Box::pin(add_leftovers(cluster, seen)).await;
        }
        if depth >= Depth::Diagnostics {
            Box::pin(add_schedule_access(cluster, seen)).await;
            if !seen.is_managed() {
                Box::pin(add_data_directories(cluster, seen)).await;
            }
            if seen.is_third_party() {
                Box::pin(add_third_party_disks(cluster, seen)).await;
            }
        }
        let has_advice = seen.is_managed() && seen.namespace == cluster.namespace;
        if depth >= Depth::Diagnostics || depth >= Depth::Status && has_advice && seen.is_electing()
        {
            Box::pin(add_incidents(cluster, seen)).await;
        }
        if let Depth::Volumes { always } = depth {
            add_volume_usage(context, seen, always).await;
        }
        let is_own = seen.is_managed() || seen.has_lost_intent();
        if shows_steps && is_own && seen.namespace == cluster.namespace {
            Box::pin(add_unlabelled(cluster, seen)).await;
        }
        if shows_steps && has_advice {
            Box::pin(add_node_candidates(cluster, seen)).await;
            Box::pin(add_differences(cluster, seen)).await;
            Box::pin(add_restore_rejection(cluster, seen)).await;
        }
        if has_advice && depth >= Depth::Diagnostics && !crowded_nodes(seen).is_empty() {
            seen.inspection.bound_disks = Some(Box::pin(bound_disks(cluster, seen)).await);
        }
        let mut causes = seen.members.values().filter_map(|it| it.root_cause(seen));
        if has_advice && causes.any(|it| it == RootCause::FullDisk)
            || disk_forecast::needs_larger_disks(seen)
            || seen.inspection.volumes.is_some()
        {
            seen.inspection.can_expand_disks = Box::pin(can_expand_disks(cluster, seen)).await;
        }
    }
}

/// Compares the objects with the settings if a server is in trouble.
async fn add_differences(cluster: &Cluster, seen: &mut Observed) {
    let has_trouble = seen.members.values().any(|it| it.is_in_trouble(seen));
    if let Some(desired) = seen.ensemble().filter(|_| has_trouble)
        && let Ok(all) = compare_with(cluster, desired, CompareMethod::Reading, Naming::User).await
    {
        let differing = |Compared { object, fields, .. }| DifferingObject { object, fields };
        seen.inspection.differences = Fact::Known(all.into_iter().map(differing).collect());
    }
}

/// Tries the next helper pod of a restore that can no longer be undone, in a dry run.
async fn add_restore_rejection(cluster: &Cluster, seen: &mut Observed) {
    let change = seen.change.as_ref().filter(|it| it.aim.verb.reseeds_data());
    let is_waiting = change.is_some_and(|it| it.seeded.is_some() && !it.is_lease_held(seen.now));
    if let Some(pod) = seen
        .ensemble()
        .filter(|_| is_waiting)
        .and_then(|it| swap_pod(it, ""))
    {
        seen.inspection.restore_rejection = match admission(cluster, &pod).await {
            Admission::Rejected(fault) => Fact::Known(Some(fault.reason())),
            Admission::Unknown(_) => Fact::Unknown,
            _ => Fact::Known(None),
        };
    }
}

/// Adds the logins, data, certificates and diagnostics of one ensemble's servers.
async fn add_server_details(
    context: &Context<'_>,
    seen: &mut Observed,
    depth: Depth,
    tls: Option<&PrefetchedTls>,
    is_single: bool,
) {
    let cluster = context.cluster;
    let logins = if depth < Depth::Diagnostics {
        Logins::InDoubt
    } else {
        Logins::All
    };
    Box::pin(add_users(cluster, seen, logins)).await;
    Box::pin(pod_references::add_to(cluster, seen)).await;
    Box::pin(add_old_members(cluster, seen)).await;
    let daily_job = (depth >= Depth::Status && seen.applied_record().is_some())
        .then(|| Box::pin(cron_job_of(cluster, seen, EnsembleName::apply_job)));
    let rejections = (depth >= Depth::Diagnostics)
        .then(|| Box::pin(rejected_clients::rejections(cluster, seen)));
    let (data, stalled, daily_job, rejections) = join!(
        Box::pin(compare_data(cluster, seen, is_single && seen.is_managed())),
        Box::pin(stalled_learners(cluster, seen)),
        OptionFuture::from(daily_job),
        OptionFuture::from(rejections)
    );
    if let Some(job) = daily_job {
        let runs = runs_of(seen, job);
        seen.inspection.daily_runs = Some(runs);
    }
    seen.inspection.rejections = rejections;
    seen.inspection.stalled_learners = Fact::Known(stalled);
    seen.inspection.data = Fact::Known(data);
    let is_thorough = depth >= Depth::Diagnostics;
    // A list of many ensembles does not read the Secrets of those whose certificates never expire.
    let can_expire = seen
        .ensemble()
        .is_some_and(|it| it.security.has_client_credentials());
    let state = if is_thorough {
        // These two connect to the servers, which would disturb the comparison of the data and the
        // search for rejections above.
        let basic = seen.clone();
        let (state, ()) = join!(
            Box::pin(security_state(cluster, &basic, true, tls)),
            Box::pin(add_diagnostics(context, seen))
        );
        state
    } else if is_single || can_expire {
        Box::pin(security_state(cluster, seen, false, tls)).await
    } else {
        None
    };
    if state.is_some() {
        seen.inspection.security = state;
    }
    if depth >= Depth::Status {
        Box::pin(add_rejected_secrets(cluster, seen, is_thorough)).await;
    }
}
