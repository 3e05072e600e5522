//! Keeps the pods' scripts of an earlier release until a file changes a setting of the pods, so that
//! a newer plugin restarts no server unattended.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::ConfigMap;

use crate::cluster::Fault;
use crate::cluster::change::compare::CompareMethod;
use crate::cluster::change::compare::State;
use crate::cluster::change::compare::compare;
use crate::cluster::change::compare::is_revision_of;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::intent::kept_config::KeptConfig;
use crate::ensemble::observed::launch::Launch;
use crate::ensemble::server_id::ServerId;
use crate::manifest::config_maps;

/// Returns the configuration that the servers run, if keeping it spares them a restart. Otherwise
/// they get the new scripts, on which a changed pod template may rely.
pub(super) async fn to_keep(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
) -> Result<Option<KeptConfig>, Fault> {
    let cluster = context.cluster;
    let new = config_maps::config(desired);
    let mut names = running_configs(seen, &new);
    names.retain(|id, _| desired.roles().contains_key(id));
    let mut earlier: BTreeSet<String> = names.values().cloned().collect();
    earlier.retain(|it| Some(it) != new.metadata.name.as_ref());
    let Some(first) = earlier.first().cloned() else {
        return Ok(None);
    };
    let Some(files) = cluster
        .get::<ConfigMap>(&first)
        .await?
        .and_then(|it| it.data)
    else {
        return Ok(None);
    };
    // A start script that removes `clientPort` would leave such a server without a client port.
    let mut lines = seen
        .committed()
        .into_iter()
        .flat_map(|it| it.servers.values());
    let has_static_port = files.values().any(|it| it.contains("clientPortAddress="));
    if !has_static_port && (desired.has_safeguards() || lines.any(|it| it.client.is_none())) {
        return Ok(None);
    }
    let without = |has: fn(&Launch) -> bool| {
        let lacks = |id: &ServerId| launch(seen, *id).is_some_and(|it| !has(it));
        names.keys().copied().filter(lacks).collect()
    };
    let kept = KeptConfig {
        without_config_directory: without(|it| it.has_config_directory),
        without_seal_variable: without(|it| it.has_seal_variable),
        names,
        files,
    };
    let trial = desired.with_kept_config(Some(&kept));
    // The name is a hash of the content, so this detects an edit.
    if config_maps::config(&trial).metadata.name.as_ref() != Some(&first) {
        return Ok(None);
    }
    let compare = |method| Box::pin(compare(cluster, &trial, method));
    let objects = match compare(CompareMethod::DryRun { force: false }).await {
        // The update itself reports these, unless its flags allow for them.
        Err(Fault::Forbidden(_) | Fault::Conflict { .. } | Fault::Invalid(_)) => {
            compare(CompareMethod::Reading).await
        }
        other => other,
    }?;
    for (id, name) in &kept.names {
        let set = format!("statefulset.apps/{}", seen.name.stateful_set(*id));
        let set = objects.iter().find(|it| it.object == set);
        let pod = seen.members.get(id).and_then(|it| it.pod.as_ref());
        let revision = pod.and_then(|it| it.revision.as_deref());
        let stays = match (set.and_then(|it| it.template.as_ref()), revision) {
            // An interrupted update has deleted the StatefulSet, so there is no template to compare.
            _ if set.is_some_and(|it| it.state == State::Missing) => {
                *name == first && suits_current_templates(seen, &kept, desired)
            }
            (None, _) => true,
            // Reverting a failed file returns to the template that this pod still runs.
            (Some((_, template)), Some(revision)) => {
                match is_revision_of(cluster, revision, template).await {
                    Err(fault) if fault.is_forbidden() => false,
                    other => other?,
                }
            }
            (Some(_), None) => false,
        };
        if stays {
            earlier.remove(name);
        }
    }
    Ok(earlier.is_empty().then_some(kept))
}

fn launch(seen: &Observed, id: ServerId) -> Option<&Launch> {
    let launches = &seen.launches.by_object;
    [seen.name.pod(id), seen.name.stateful_set(id)]
        .iter()
        .find_map(|it| launches.get(it))
}

/// Returns the ConfigMap of each server that has the `zoo.cfg` of `new`.
fn running_configs(seen: &Observed, new: &ConfigMap) -> BTreeMap<ServerId, String> {
    let config = |id: &ServerId| {
        let launches = &seen.launches;
        let name = &launch(seen, *id)?.config_map;
        (launches.configs.get(name)? == new.data.as_ref()?.get("zoo.cfg")?)
            .then(|| (*id, name.clone()))
    };
    seen.members.keys().filter_map(config).collect()
}

/// Whether the scripts read the variables and test the Secrets, as today's templates expect.
fn suits_current_templates(seen: &Observed, kept: &KeptConfig, desired: &Ensemble) -> bool {
    let reads = |variable: &str| kept.files.values().any(|it| it.contains(variable));
    reads("ZK_ADDRESSES")
        && (reads("ZK_LOG_LEVEL") || desired.log_level.is_none())
        && !seen.has_earlier_tls_script()
        && !seen.expands_passwords()
}
