//! Reads everything about the source on which the preflight decides.

use futures::future::try_join_all;
use k8s_openapi::api::core::v1::Container;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use serde_json::Value;

use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::ensemble_lookup::not_found;
use crate::engine::four_letter::require_probe_permission;
use crate::ensemble::EnsembleName;
use crate::ensemble::Member;
use crate::ensemble::Mode;
use crate::ensemble::Version;
use crate::ensemble::adoption::server_config::ServerConfig;
use crate::ensemble::adoption::source::ClaimPath;
use crate::ensemble::adoption::source::SourceWorkload;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::observed;
use crate::error::Error;
use crate::error::Kind;

/// The source's servers, and the namespace's objects that may refer to them.
#[derive(Clone, Default)]
pub(super) struct Inspection {
    pub(super) name: String,
    /// The tool that made the source, such as `Helm release bn`.
    pub(super) tool: Option<String>,
    /// The leader comes first.
    pub(super) servers: Vec<InspectedServer>,
    pub(super) pods: Vec<Pod>,
    pub(super) services: Vec<Service>,
    pub(super) claims: Vec<PersistentVolumeClaim>,
    pub(super) policies: Vec<NetworkPolicy>,
    pub(super) budgets: Vec<PodDisruptionBudget>,
}

#[derive(Clone, Default)]
pub(super) struct InspectedServer {
    pub(super) pod: Pod,
    pub(super) facts: observed::Pod,
    pub(super) version: Option<Version>,
    pub(super) is_standalone: bool,
    pub(super) config: ServerConfig,
    /// The pod's StatefulSet or Deployment.
    pub(super) workload: Option<(SourceWorkload, Value)>,
}

impl InspectedServer {
    /// A standalone server has no id.
    pub(super) fn id(&self) -> Option<u8> {
        if self.is_standalone {
            Some(1)
        } else {
            self.config.id
        }
    }

    pub(super) fn labels(&self) -> Labels {
        self.pod.metadata.labels.clone().unwrap_or_default()
    }

    pub(super) fn container(&self) -> Option<&Container> {
        self.pod
            .spec
            .as_ref()?
            .containers
            .iter()
            .find(|it| it.name == self.facts.container)
    }

    /// Returns the places of the snapshots and of the logs, where they are on a claim.
    pub(super) fn data_places(&self) -> [Option<ClaimPath>; 2] {
        self.config.data_directories().map(|directory| {
            let directory = format!("{directory}/");
            let mounts = self.container()?.volume_mounts.iter().flatten();
            let below = mounts.filter_map(|it| {
                Some((
                    it,
                    directory
                        .strip_prefix(it.mount_path.trim_end_matches('/'))?
                        .strip_prefix('/')?,
                ))
            });
            let (mount, rest) = below
                .min_by_key(|(_, rest)| rest.len())
                .filter(|(it, _)| it.sub_path_expr.is_none())?;
            let volume = self
                .pod
                .spec
                .as_ref()?
                .volumes
                .iter()
                .flatten()
                .find(|it| it.name == mount.name)?;
            Some(ClaimPath {
                claim: volume.persistent_volume_claim.as_ref()?.claim_name.clone(),
                path: format!("{}/{rest}", mount.sub_path.as_deref().unwrap_or_default())
                    .trim_matches('/')
                    .to_owned(),
            })
        })
    }
}

impl Inspection {
    pub(super) fn leader(&self) -> &InspectedServer {
        &self.servers[0]
    }
}

/// Inspects an ensemble that the plugin does not manage, and all of whose servers serve.
pub(super) async fn inspect(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Inspection, Error> {
    let cluster = context.cluster;
    let Some(seen) = Box::pin(cluster.observe_any(name, ProbeOptions::default())).await? else {
        return Err(not_found(context, name).await);
    };
    let refusal = |why: &str| {
        Error::new(
            Kind::Refused,
            format!("cannot adopt ensemble {name}: {why}"),
        )
        .hint(context.in_namespace(&format!("kubectl zk status {name}")))
    };
    if seen.is_managed() || seen.has_lost_intent() {
        return Err(refusal("kubectl zk manages it already"));
    }
    require_probe_permission(context, &seen).await?;
    let elsewhere = seen.external_members();
    let members = seen.members.values().filter(|it| {
        !elsewhere.contains_key(&it.id)
            && (it.pod.is_some()
                || seen.lacks_pod(it.id)
                || seen
                    .committed()
                    .is_none_or(|list| list.servers.contains_key(&it.id)))
    });
    let mut members: Vec<&Member> = members.collect();
    members.sort_by_key(|it| it.answer().is_none_or(|it| it.mode != Mode::Leader));
    let pods: Vec<Pod> = cluster.list_all().await?;
    let read = async |member: &Member| {
        let facts = member.pod.as_ref().filter(|it| !it.deleting);
        let pod = facts.and_then(|facts| {
            pods.iter()
                .find(|it| it.metadata.uid.as_ref() == Some(&facts.uid))
        });
        let (Some(facts), Some(pod), Some(response)) = (facts, pod, member.answer()) else {
            return Err(refusal(&format!(
                "server {} is not serving, and all must be",
                member.id
            )));
        };
        let workload = facts.owner_ref().and_then(|it| match it.kind {
            "statefulset" => Some(SourceWorkload::StatefulSet(it.name.to_owned())),
            "deployment" => Some(SourceWorkload::Deployment(it.name.to_owned())),
            _ => None,
        });
        let object = match &workload {
            Some(workload) => cluster.source_workload(workload).await?,
            None => None,
        };
        Ok(InspectedServer {
            pod: pod.clone(),
            facts: facts.clone(),
            version: response.version,
            is_standalone: response.mode == Mode::Standalone,
            config: cluster.running_config(facts).await?,
            workload: workload.zip(object),
        })
    };
    let servers = try_join_all(members.into_iter().map(read)).await?;
    if servers.is_empty() {
        return Err(refusal("it has no server in this namespace"));
    }
    Ok(Inspection {
        name: name.to_string(),
        tool: seen.maker.and_then(|it| it.name),
        servers,
        pods,
        services: cluster.list_all().await?,
        claims: cluster.list_all().await?,
        policies: cluster.list_all().await?,
        budgets: cluster.list_all().await?,
    })
}
