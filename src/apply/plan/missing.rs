//! Decides which missing objects `apply` recreates. None of them restarts a running server.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Member;
use crate::manifest::config_maps;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Repairs {
    /// The objects to create, such as `service/zk-client`.
    pub(crate) missing: BTreeSet<String>,
    /// The StatefulSets whose lost ConfigMap was that of another release, and which get this one's.
    pub(crate) outdated: BTreeSet<String>,
    /// The claims of servers that are in sync, but whose disks were replaced by hand.
    pub(crate) unmarked: BTreeSet<String>,
    /// Whether the missing NetworkPolicy returns without its restrictions on clients.
    pub(crate) admits_all_clients: bool,
}

impl Repairs {
    /// `absent` names the objects that this release would create, and that do not exist.
    pub(crate) fn of(seen: &Observed, current: &Ensemble, mut absent: BTreeSet<String>) -> Self {
        let name = &seen.name;
        let set = |id| format!("statefulset.apps/{}", name.stateful_set(id));
        for id in without_data(seen) {
            absent.remove(&set(id));
        }
        let config = config_maps::config(current)
            .metadata
            .name
            .unwrap_or_default();
        let mut needed = BTreeSet::new();
        let mut outdated = BTreeSet::new();
        for member in seen.members.values() {
            let Some(workload) = &member.workload else {
                continue;
            };
            needed.extend(workload.config_maps.iter().cloned());
            needed.extend((!workload.service_links).then(|| name.addresses()));
            let is_lost = |map: &String| {
                map.starts_with(&name.config_prefix())
                    && *map != config
                    && matches!(&seen.config_maps, Fact::Known(all) if !all.contains(map))
            };
            outdated.extend(
                workload
                    .config_maps
                    .iter()
                    .any(is_lost)
                    .then(|| set(member.id)),
            );
        }
        // The StatefulSets of an earlier release do not use this one's ConfigMaps.
        if outdated.is_empty()
            && !current
                .roles()
                .into_keys()
                .any(|id| absent.contains(&set(id)))
        {
            absent.retain(|it| {
                it.strip_prefix("configmap/")
                    .is_none_or(|map| needed.contains(map))
            });
        }
        let is_in_sync = seen.verify().is_ok() && seen.unconverged_members().is_empty();
        let claims = seen.serving().filter_map(|(it, _)| it.claim.as_ref());
        let unmarked = claims.filter(|it| is_in_sync && !it.marked && it.lasts());
        Self {
            missing: absent,
            outdated,
            admits_all_clients: false,
            unmarked: unmarked
                .map(|it| format!("persistentvolumeclaim/{}", it.name))
                .collect(),
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// Returns the settings whose policy closes the quorum ports, but admits every client.
pub(crate) fn admitting_all_clients(current: &Ensemble) -> Ensemble {
    Ensemble {
        allow_from: Vec::new(),
        network_policy_mode: current.network_policy_mode.map(|_| PolicyMode::Open),
        ..current.clone()
    }
}

/// Returns the servers for which a new StatefulSet would put an empty disk in place of a lost one.
pub(crate) fn without_data(seen: &Observed) -> Vec<ServerId> {
    let Some(current) = seen
        .ensemble()
        .filter(|_| seen.sealed.is(&true) && !seen.is_scaling() && !seen.is_moving_disks())
    else {
        return Vec::new();
    };
    let is_lost = |id: &ServerId| {
        let has_objects = |it: &Member| it.workload.is_some() || it.pod.is_some();
        let has_data = if current.is_ephemeral() {
            seen.leader().is_some()
        } else {
            seen.disks.contains(id)
        };
        !has_data && !seen.members.get(id).is_some_and(has_objects)
    };
    current.roles().into_keys().filter(is_lost).collect()
}
