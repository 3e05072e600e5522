//! Looks up completion candidates in the kubeconfig and the cluster. A failed lookup silently
//! yields no candidates. The search for third-party ensembles has its own timeout.

use std::time::Duration;

use futures::join;
use tokio::time::timeout;

use crate::cluster::Cluster;
use crate::cluster::Connection;
use crate::cluster::Env;
use crate::cluster::api_client::kubeconfig;
use crate::cluster::observe::cluster_inventory;
use crate::cluster::observe::cluster_inventory::storage_classes;
use crate::cluster::observe::lists::Scope;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::cluster::observe::third_party::observe_all_third_party;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::observed::Member;
use crate::error::Error;

/// The timeout for finding third-party ensembles, so that they do not hold up the managed ones.
const THIRD_PARTY_TIMEOUT: Duration = Duration::from_millis(500);

/// A completion candidate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Candidate {
    pub(crate) value: String,
    /// A short description; may be empty.
    pub(crate) description: String,
}

impl Candidate {
    pub(crate) fn new(value: impl Into<String>, meaning: impl Into<String>) -> Self {
        Self {
            value: value.into(),
            description: meaning.into(),
        }
    }
}

/// The kind of name to complete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CandidateKind {
    /// Ensembles of the namespace.
    Ensembles,
    /// Ensembles of the namespace, including third-party ones.
    AnyEnsembles,
    /// Server ids of the ensemble named on the command line.
    Servers,
    Namespaces,
    StorageClasses,
    /// The kubeconfig's contexts.
    Contexts,
    /// The kubeconfig's clusters.
    Clusters,
    /// The kubeconfig's users.
    Users,
}

/// Returns the candidates of a kind, or none if the lookup fails.
pub(crate) async fn fetch(
    wanted: CandidateKind,
    name: Option<EnsembleName>,
    connection: Connection,
    reach: impl AsyncFnOnce(Connection) -> Result<Cluster, Error>,
) -> Vec<Candidate> {
    if let CandidateKind::Contexts | CandidateKind::Clusters | CandidateKind::Users = wanted {
        return from_kubeconfig(wanted, &connection);
    }
    match reach(connection).await {
        Ok(cluster) => from_cluster(wanted, name, &cluster)
            .await
            .unwrap_or_default(),
        Err(_) => Vec::new(),
    }
}

fn from_kubeconfig(wanted: CandidateKind, connection: &Connection) -> Vec<Candidate> {
    let loaded = kubeconfig::load(connection, &Env::from_process());
    let Ok(Some(kubeconfig)) = loaded else {
        return Vec::new();
    };
    let bare = |name: &String| Candidate::new(name, "");
    match wanted {
        CandidateKind::Clusters => kubeconfig
            .clusters
            .iter()
            .map(|it| bare(&it.name))
            .collect(),
        CandidateKind::Users => kubeconfig
            .auth_infos
            .iter()
            .map(|it| bare(&it.name))
            .collect(),
        _ => kubeconfig
            .contexts
            .iter()
            .map(|it| bare(&it.name))
            .collect(),
    }
}

async fn from_cluster(
    wanted: CandidateKind,
    name: Option<EnsembleName>,
    cluster: &Cluster,
) -> Result<Vec<Candidate>, Error> {
    let bare = |name: String| Candidate::new(name, "");
    Ok(match wanted {
        CandidateKind::Ensembles => cluster_inventory::ensembles(cluster)
            .await?
            .iter()
            .map(ensemble)
            .collect(),
        CandidateKind::AnyEnsembles => any_ensembles(cluster).await?,
        CandidateKind::Servers => match name {
            Some(name) => servers(observe_pods(cluster, &name).await?),
            None => Vec::new(),
        },
        CandidateKind::Namespaces => cluster_inventory::namespaces(cluster)
            .await?
            .into_iter()
            .map(bare)
            .collect(),
        CandidateKind::StorageClasses => {
            let classes = storage_classes(cluster).await?;
            classes.into_iter().map(storage_class).collect()
        }
        CandidateKind::Contexts | CandidateKind::Clusters | CandidateKind::Users => Vec::new(),
    })
}

async fn any_ensembles(cluster: &Cluster) -> Result<Vec<Candidate>, Error> {
    let scope = Scope {
        namespace: Some(cluster.namespace.clone()),
        ..Scope::default()
    };
    let others = observe_all_third_party(cluster, &scope, ProbeOptions::nobody());
    let (ours, others) = join!(
        cluster_inventory::ensembles(cluster),
        timeout(THIRD_PARTY_TIMEOUT, others)
    );
    let others = others.ok().and_then(Result::ok).unwrap_or_default();
    let mut all: Vec<Candidate> = ours?.iter().chain(&others).map(ensemble).collect();
    all.sort_by(|one, other| one.value.cmp(&other.value));
    Ok(all)
}

/// Describes an ensemble by its ready pods. Servers without a pod are not counted.
fn ensemble(seen: &Observed) -> Candidate {
    let pods = seen.members.values().filter(|member| member.pod.is_some());
    let ready = seen.members.values().filter(|member| is_ready(member));
    let meaning = format!("{} of {} pods ready", ready.count(), pods.count());
    Candidate::new(seen.name.as_str(), meaning)
}

fn servers(seen: Option<Observed>) -> Vec<Candidate> {
    let members = seen.map(|seen| seen.members).unwrap_or_default();
    let server = |member: &Member| {
        let state = match (is_ready(member), &member.pod) {
            (true, _) => "ready",
            (false, Some(_)) => "not ready",
            (false, None) => "no pod",
        };
        Candidate::new(member.id.to_string(), state)
    };
    members.values().map(server).collect()
}

fn is_ready(member: &Member) -> bool {
    member.pod.as_ref().is_some_and(|pod| pod.ready)
}

fn storage_class((name, is_default): (String, bool)) -> Candidate {
    Candidate::new(name, if is_default { "the default" } else { "" })
}
