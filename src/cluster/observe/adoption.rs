//! Observes the source of an adoption for `adopt`: its workloads, pods, old servers, owner and Helm
//! revisions. Also finds the ensembles that adopt a source, and the state of their new servers.

use std::collections::BTreeMap;

use futures::future::join_all;
use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Secret;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::ApiResource;
use kube::api::DynamicObject;
use kube::core::GroupVersionKind;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::Destination;
use crate::cluster::server::probe::probe_at;
use crate::cluster::server::probe_options::Depth;
use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::adoption::ADOPTING;
use crate::ensemble::adoption::SCHEDULING_GATE;
use crate::ensemble::adoption::observed::NewServer;
use crate::ensemble::adoption::observed::OldPod;
use crate::ensemble::adoption::observed::OldServer;
use crate::ensemble::adoption::observed::Serving;
use crate::ensemble::adoption::source::Owner;
use crate::ensemble::adoption::source::Source;
use crate::ensemble::adoption::source::SourceServer;
use crate::ensemble::adoption::source::SourceWorkload;
use crate::ensemble::intent::labels;
use crate::ensemble::observed;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::Probe;
use crate::ensemble::security::CLIENT_PORT;
use crate::ensemble::store;
use crate::manifest::services;
use crate::observation::object_facts;
use crate::zookeeper::four_letter::mntr::Mntr;
use crate::zookeeper::four_letter::query::query_word;
use crate::zookeeper::four_letter::srvr::Srvr;
use crate::zookeeper::four_letter::word::Word;

/// Returns the ensembles that are adopting, or have adopted, an ensemble of this name.
pub(crate) async fn adopters_of(cluster: &Cluster, source: &str) -> Result<Vec<Ensemble>, Fault> {
    let maps: Vec<ConfigMap> = cluster
        .list_labelled(&format!("{}={}", labels::MANAGED_BY, labels::MANAGER))
        .await?;
    let adopter = |map: &ConfigMap| match store::intent(Some(map)) {
        Intent::Known(it) if it.adoption.as_ref()?.source.name == source => Some(*it),
        _ => None,
    };
    Ok(maps.iter().filter_map(adopter).collect())
}

/// Returns a ready new server that has joined the ensemble `source`.
pub(crate) async fn joined_server(
    cluster: &Cluster,
    source: &str,
) -> Result<Option<observed::Pod>, Fault> {
    if !labels::is_label_value(source) {
        return Ok(None);
    }
    let pods: Vec<Pod> = cluster
        .list_labelled(&format!(
            "{ADOPTING}={source},{}={}",
            labels::MANAGED_BY,
            labels::MANAGER
        ))
        .await?;
    Ok(pods
        .iter()
        .rev()
        .map(object_facts::pod)
        .find(|it| it.ready && !it.deleting))
}

/// Returns a workload as JSON, unless it was deleted.
pub(crate) async fn source_workload(
    cluster: &Cluster,
    workload: &SourceWorkload,
) -> Result<Option<Value>, Fault> {
    Ok(workload_api(cluster, workload)
        .get_opt(workload.kind_and_name().1)
        .await?
        .map(|it| json!(it)))
}

pub(crate) fn workload_api(cluster: &Cluster, workload: &SourceWorkload) -> Api<DynamicObject> {
    cluster.dynamic_api(&match workload {
        SourceWorkload::StatefulSet(_) => ApiResource::erase::<StatefulSet>(&()),
        SourceWorkload::Deployment(_) => ApiResource::erase::<Deployment>(&()),
    })
}

/// Returns the source's pods that the scheduling gate holds back.
pub(crate) async fn gated_source_pods(
    cluster: &Cluster,
    source: &Source,
) -> Result<Vec<Pod>, Fault> {
    Ok(labelled_like(cluster, source)
        .await?
        .into_iter()
        .filter(is_gated)
        .collect())
}

async fn labelled_like(cluster: &Cluster, source: &Source) -> Result<Vec<Pod>, Fault> {
    cluster
        .list_labelled(&format!(
            "{},{}!={}",
            labels::query(&source.labels),
            labels::MANAGED_BY,
            labels::MANAGER
        ))
        .await
}

/// Returns a workload that was scaled since the preflight, or has an unfinished rollout.
pub(crate) async fn changing_workload<'a>(
    cluster: &Cluster,
    source: &'a Source,
) -> Result<Option<&'a SourceWorkload>, Fault> {
    for workload in source.workloads() {
        let servers = source
            .servers
            .values()
            .filter(|it| it.workload.as_ref() == Some(workload))
            .count();
        let live = source_workload(cluster, workload)
            .await?
            .unwrap_or_default();
        if live["spec"]["replicas"] != servers
            || live["status"]["updatedReplicas"] != servers
            || live["status"]["observedGeneration"] != live["metadata"]["generation"]
        {
            return Ok(Some(workload));
        }
    }
    Ok(None)
}

/// Returns the source's pods that run or could be scheduled, with their server ids.
pub(crate) async fn source_pods(
    cluster: &Cluster,
    source: &Source,
) -> Result<Vec<(u8, Pod)>, Fault> {
    let pods = labelled_like(cluster, source).await?;
    let may_run = |pod: &Pod| !is_gated(pod) && !object_facts::pod(pod).is_terminated();
    let with_id = |pod: Pod| {
        Some((
            *source
                .servers
                .iter()
                .find(|(_, it)| services::selects(&it.selector, pod.labels()))?
                .0,
            pod,
        ))
    };
    Ok(pods
        .into_iter()
        .filter(may_run)
        .filter_map(with_id)
        .collect())
}

/// Observes the source's servers. It reads the workloads first: if one is fenced and then has no
/// pod, no pod can appear later.
pub(crate) async fn old_servers(
    cluster: &Cluster,
    source: &Source,
) -> Result<BTreeMap<u8, OldServer>, Fault> {
    let mut workloads: BTreeMap<&SourceWorkload, Value> = BTreeMap::new();
    for workload in source.workloads() {
        workloads.extend(
            source_workload(cluster, workload)
                .await?
                .map(|it| (workload, it)),
        );
    }
    let pods = source_pods(cluster, source).await?;
    let gated = if pods.len() < source.servers.len() {
        gated_source_pods(cluster, source).await?
    } else {
        Vec::new()
    };
    let observe = async |id: u8, server: &SourceServer| {
        let own: Vec<observed::Pod> = pods
            .iter()
            .filter(|(of, _)| *of == id)
            .map(|(_, pod)| object_facts::pod(pod))
            .collect();
        let serving = match own.iter().find(|it| !it.deleting && it.phase == "Running") {
            Some(pod) => probe_old_server(cluster, &pod.name).await,
            None => None,
        };
        let workload = server.workload.as_ref().and_then(|it| workloads.get(it));
        let mut state = old_server(server, workload, &own);
        state.is_gated |= gated
            .iter()
            .any(|it| services::selects(&server.selector, it.labels()));
        (id, OldServer { serving, ..state })
    };
    Ok(
        join_all(source.servers.iter().map(|(id, it)| observe(*id, it)))
            .await
            .into_iter()
            .collect(),
    )
}

/// Uses only `srvr`, which every server allows, and `mntr` if the leader allows it.
async fn probe_old_server(cluster: &Cluster, pod: &str) -> Option<Serving> {
    let dial = cluster.dial(&cluster.namespace);
    let server = Access::new(
        &*dial,
        Destination::PodPort(pod, CLIENT_PORT),
        cluster.deadline(),
    );
    let query = async |word: Word| {
        String::from_utf8(
            query_word(server.client().await.ok()?, word, server.deadline())
                .await
                .ok()?,
        )
        .ok()
    };
    let response = Srvr::parse(&query(Word::Srvr).await?);
    let metrics = if response.mode? == Mode::Leader {
        query(Word::Mntr).await
    } else {
        None
    };
    let metrics = Mntr::parse(metrics.as_deref().unwrap_or_default());
    let voting = metrics
        .i64("synced_followers")
        .map(|it| it - metrics.i64("synced_non_voting_followers").unwrap_or(0));
    Some(Serving {
        mode: response.mode?,
        zxid: response.zxid?,
        synced_followers: voting.and_then(|it| it.try_into().ok()),
    })
}

/// Returns the stored revisions of a Helm release.
pub(crate) async fn helm_revisions(cluster: &Cluster, release: &str) -> Result<Vec<Secret>, Fault> {
    cluster
        .list_labelled(&format!("owner=helm,name={release}"))
        .await
}

pub(crate) async fn owner_exists(cluster: &Cluster, owner: &Owner) -> Result<bool, Fault> {
    Ok(source_owner(cluster, owner).await?.is_some())
}

pub(crate) async fn source_owner(
    cluster: &Cluster,
    owner: &Owner,
) -> Result<Option<DynamicObject>, Fault> {
    let (group, version) = owner
        .api_version
        .split_once('/')
        .unwrap_or(("", &owner.api_version));
    match kube::discovery::pinned_kind(
        &cluster.client,
        &GroupVersionKind::gvk(group, version, &owner.kind),
    )
    .await
    {
        Ok((resource, _)) => Ok(cluster.dynamic_api(&resource).get_opt(&owner.name).await?),
        Err(kube::Error::Discovery(_)) => Ok(None),
        // The response for an unknown API group is not a `Status`, and so has no reason.
        Err(kube::Error::Api(status)) if status.code == 404 => Ok(None),
        Err(error) => Err(error.into()),
    }
}

/// Adds the old servers that are still members to the status of an ensemble that adopts them.
pub(crate) async fn add_old_members(cluster: &Cluster, seen: &mut Observed) {
    let Some(adoption) = seen.unfinished_adoption().filter(|it| it.involves_source()) else {
        return;
    };
    let cluster = &cluster.in_namespace(&seen.namespace);
    let pods = source_pods(cluster, &adoption.source)
        .await
        .unwrap_or_default();
    // While no new server serves, no member list names the old ones.
    if seen.committed().is_none() {
        for id in pods.iter().map(|(id, _)| ServerId::any(*id)) {
            seen.members.entry(id).or_insert_with(|| Member::new(id));
        }
    }
    let (dial, list) = (cluster.dial(&cluster.namespace), seen.committed().cloned());
    let without_pod = seen
        .members
        .values_mut()
        .filter(|it| it.pod.is_none() && it.workload.is_none());
    join_all(without_pod.map(async |member| {
        let Some((_, pod)) = pods.iter().find(|(id, _)| *id == member.id.get()) else {
            return;
        };
        let pod = member.pod.insert(object_facts::pod(pod));
        member.probe = probe_at(Access::new(&*dial, &*pod, cluster.deadline()), Depth::Brief).await;
        // Its static list names the same members by other addresses.
        if let (Probe::Answered(response), Some(_)) = (&mut member.probe, &list) {
            response.config.clone_from(&list);
        }
    }))
    .await;
}

fn is_gated(pod: &Pod) -> bool {
    pod.spec
        .iter()
        .flat_map(|it| it.scheduling_gates.iter().flatten())
        .any(|it| it.name == SCHEDULING_GATE)
}

fn old_server(
    server: &SourceServer,
    workload: Option<&Value>,
    pods: &[observed::Pod],
) -> OldServer {
    let pod = pods
        .iter()
        .map(|it| {
            if it.deleting {
                OldPod::Terminating
            } else {
                OldPod::Present
            }
        })
        .max()
        .unwrap_or_default();
    let Some(workload) = workload else {
        return OldServer {
            pod,
            is_fenced: true,
            ..OldServer::default()
        };
    };
    let (spec, status) = (&workload["spec"], &workload["status"]);
    let mut gates = spec["template"]["spec"]["schedulingGates"]
        .as_array()
        .into_iter()
        .flatten();
    let is_gated = gates.any(|it| it["name"] == SCHEDULING_GATE);
    // A controller that has not seen the new spec yet may still create a pod.
    let is_observed =
        workload["metadata"]["generation"].as_i64() <= status["observedGeneration"].as_i64();
    let current = status["currentRevision"].as_str();
    OldServer {
        pod: if is_observed {
            pod
        } else {
            pod.max(OldPod::Terminating)
        },
        is_gated,
        is_fenced: is_gated && spec["replicas"].as_i64().unwrap_or(1) <= server.index,
        has_stale_revision: current.is_some()
            && pods.iter().any(|it| it.revision.as_deref() != current),
        serving: None,
    }
}

/// Extracts the state of the new servers from the ensemble's observation.
pub(crate) fn new_servers(seen: &Observed) -> BTreeMap<u8, NewServer> {
    let server = |member: &Member| {
        let pod = member.pod.as_ref().filter(|it| !it.deleting);
        let response = pod.and(member.answer());
        let revision = member.workload.as_ref().and_then(|it| it.revision.as_ref());
        let state = NewServer {
            serving: response.map(|it| Serving {
                mode: it.mode,
                zxid: it.zxid,
                synced_followers: it.voting_followers(),
            }),
            member_list: response.and_then(|it| it.config.clone()),
            is_ready: pod.is_some_and(|it| it.ready),
            is_outdated: revision.and(pod).map(|_| member.has_outdated_pod()),
            // A server that looks for a quorum may only be waiting for the old servers.
            is_stuck: revision.is_some()
                && pod.is_some() == member.pod.is_some()
                && !matches!(member.probe, Probe::NotServing)
                && member.is_stuck(seen),
            has_vote_on_disk: None,
        };
        (member.id.get(), state)
    };
    seen.members
        .values()
        .filter(|it| it.workload.is_some() || it.pod.is_some())
        .map(server)
        .collect()
}
