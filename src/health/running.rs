//! Expresses what the pods run, and what their successors would run, as settings of an ensemble.

use std::collections::BTreeMap;

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::adoption::server_config::ServerConfig;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::launch::Launch;
use crate::health::danger::OLD_TTL;
use crate::health::danger::TTL;
use crate::health::danger::allows_old_ttl;
use crate::health::danger::allows_ttl;

/// Returns the settings that each server runs with. One without a pod is about to run its template.
pub(crate) fn servers(seen: &Observed) -> BTreeMap<ServerId, Ensemble> {
    let all = seen.members.values();
    all.filter_map(|it| Some((it.id, of_pod(seen, it).or_else(|| template(seen, it.id))?)))
        .collect()
}

/// Like `servers`, but a pod that an unfinished update has broken is no evidence of what the servers
/// need, so it counts with the settings before that update. It may have served unobserved, so the
/// keys that protect TTL znodes stay, unless the change `goes_back`: `keys_kept_by_undo` then decides.
pub(crate) fn proven_servers(seen: &Observed, goes_back: bool) -> BTreeMap<ServerId, Ensemble> {
    let mut all = servers(seen);
    let Some(before) = seen.intent_before_update() else {
        // Without an update, only an edit gives a pod another TLS stage, with which it cannot join.
        for (id, settings) in all.iter_mut().filter(|_| !seen.updating) {
            if let Some(stored) = seen.ensemble().filter(|_| seen.response_of(*id).is_none())
                && stored.security.stage() != settings.security.stage()
            {
                settings.security = stored.security.clone();
            }
        }
        return all;
    };
    for (id, settings) in &mut all {
        let member = &seen.members[id];
        let is_alive = matches!(member.probe, Probe::NotServing)
            || member.pod.as_ref().is_some_and(|it| it.ready);
        let never_served = seen.is_update_unproven() && !seen.lacks_update(member);
        if member.answer().is_none() && (never_served || goes_back && !is_alive) {
            let keys = [
                (TTL, allows_ttl(settings)),
                (OLD_TTL, allows_old_ttl(settings)),
            ];
            *settings = with_external_flags(seen, before);
            for (key, _) in keys.into_iter().filter(|(_, is_on)| *is_on && !goes_back) {
                settings.config.insert(key.to_owned(), "true".to_owned());
            }
        }
    }
    all
}

/// Returns the settings that a server's next pod would get.
pub(crate) fn template(seen: &Observed, id: ServerId) -> Option<Ensemble> {
    let workload = seen.members.get(&id)?.workload.as_ref()?;
    let mut settings = settings(seen, launch(seen, &workload.name))?;
    settings.image = workload.image.clone().unwrap_or(settings.image);
    Some(settings)
}

/// Adds the JVM flags that others have put into every pod template, which an update leaves there.
pub(crate) fn with_external_flags(seen: &Observed, desired: &Ensemble) -> Ensemble {
    let flags = |member: &Member| {
        let launch = launch(seen, &member.workload.as_ref()?.name)?;
        let mut edits = seen
            .foreign
            .iter()
            .filter(|it| it.server == Some(member.id));
        let stays =
            desired.jvm_flags.is_empty() && edits.any(|it| it.field.contains("SERVER_JVMFLAGS"));
        Some(launch.all_flags(if stays {
            &launch.jvm_flags
        } else {
            &desired.jvm_flags
        }))
    };
    let mut all: Vec<String> = seen.members.values().filter_map(flags).collect();
    all.dedup();
    let mut wanted = desired.clone();
    if let [common] = all.as_slice() {
        wanted.jvm_flags.clone_from(common);
    }
    wanted
}

/// Whether a server's pod reads variables from a ConfigMap or a Secret that its next pod would not.
pub(crate) fn loses_references(seen: &Observed, id: ServerId) -> bool {
    let compare = |member: &Member| {
        let (pod, workload) = (member.pod.as_ref()?, member.workload.as_ref()?);
        let (now, next) = (launch(seen, &pod.name)?, launch(seen, &workload.name)?);
        Some(pod.revision != workload.revision && !now.references.is_subset(&next.references))
    };
    seen.members.get(&id).and_then(compare).unwrap_or(false)
}

fn of_pod(seen: &Observed, member: &Member) -> Option<Ensemble> {
    let (pod, workload) = (member.pod.as_ref()?, member.workload.as_ref());
    // What admission has added to a pod, it also adds to the next one.
    if pod.revision.is_some() && workload.is_some_and(|it| it.revision == pod.revision) {
        return template(seen, member.id);
    }
    let own = launch(seen, &pod.name);
    let mut settings = settings(seen, own)?;
    settings.image.clone_from(&pod.image);
    // A sync from Git may have pruned the configuration, which may have allowed TTL znodes.
    let is_pruned = |it: &Launch| {
        config(seen, it).is_none()
            && workload.is_some_and(|next| !next.config_maps.contains(&it.config_map))
    };
    if member.answer().is_some() && own.is_some_and(is_pruned) {
        settings.config.insert(TTL.to_owned(), "true".to_owned());
    }
    Some(settings)
}

fn launch<'a>(seen: &'a Observed, object: &str) -> Option<&'a Launch> {
    seen.launches.by_object.get(object)
}

fn config<'a>(seen: &'a Observed, launch: &Launch) -> Option<&'a String> {
    seen.launches.configs.get(&launch.config_map)
}

/// The intent supplies what the launch does not show.
fn settings(seen: &Observed, launch: Option<&Launch>) -> Option<Ensemble> {
    let mut settings = seen.ensemble()?.clone();
    let Some(launch) = launch else {
        return Some(settings);
    };
    if let Some(text) = config(seen, launch) {
        let mut parsed = ServerConfig::default();
        parsed.add_entries(text);
        settings.config = parsed.entries;
    }
    settings.jvm_flags = launch.all_flags(&launch.jvm_flags);
    let heap = launch.heap_mebibytes.map(i128::from);
    settings.heap = heap.map(Quantity::from_mebibytes).or(settings.heap);
    let security = &mut settings.security;
    security.set_stage(launch.security.stage());
    security.tls_secret.clone_from(&launch.tls_secret);
    security.require_auth = launch.security.require_auth;
    if launch.security.has_sasl {
        security
            .sasl_users
            .entry(PLUGIN_USER.to_owned())
            .or_insert(0);
    } else {
        security.sasl_users.clear();
    }
    Some(settings)
}
