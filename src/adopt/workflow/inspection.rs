//! Reads everything about the source on which the preflight decides.

use futures::future::try_join_all;
use k8s_openapi::api::core::v1::Pod;

use crate::adopt::cluster::surroundings::namespace_objects;
use crate::adopt::manifest::inherited_names::as_before_pinning;
use crate::adopt::plan::inspection::InspectedServer;
use crate::adopt::plan::inspection::Inspection;
use crate::cluster::observe::adoption::source_workload;
use crate::cluster::observe::observe_any;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::cluster::server::running_config::running_config;
use crate::engine::Context;
use crate::engine::ensemble_lookup::not_found;
use crate::engine::four_letter::require_probe_permission;
use crate::ensemble::EnsembleName;
use crate::ensemble::Member;
use crate::ensemble::Mode;
use crate::ensemble::adoption::source::SourceWorkload;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;

/// Inspects an ensemble that the plugin does not manage, and all of whose servers serve.
pub(super) async fn inspect(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Inspection, Error> {
    let cluster = context.cluster;
    let Some(seen) = Box::pin(observe_any(cluster, name, ProbeOptions::default())).await? else {
        return Err(not_found(context, name).await);
    };
    let refusal = |why: &str| {
        Error::new(
            Kind::Refused,
            format!("cannot adopt ensemble {name}: {why}"),
        )
        .hint(command!("kubectl zk status {}", name))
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
            Some(workload) => source_workload(cluster, workload).await?,
            None => None,
        };
        Ok(InspectedServer {
            pod: pod.clone(),
            facts: facts.clone(),
            version: response.version,
            is_standalone: response.mode == Mode::Standalone,
            config: running_config(cluster, facts).await?,
            workload: workload.zip(object),
        })
    };
    let servers = try_join_all(members.into_iter().map(read)).await?;
    if servers.is_empty() {
        return Err(refusal("it has no server in this namespace"));
    }
    let mut objects = namespace_objects(cluster, pods).await?;
    objects.services = as_before_pinning(objects.services);
    Ok(Inspection {
        name: name.to_string(),
        forecast: seen.forecast().unwrap_or_default(),
        tool: seen.maker.and_then(|it| it.name),
        servers,
        objects,
    })
}
