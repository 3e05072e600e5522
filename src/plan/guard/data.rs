//! The guard's rules about data: which settings it depends on, and when a change takes one away.

use std::collections::BTreeSet;

use serde_json::Value;
use serde_json::json;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::intent::jvm_flags::inherit;
use crate::ensemble::intent::jvm_flags::is_for_java;
use crate::ensemble::intent::jvm_flags::is_options_file;
use crate::ensemble::intent::jvm_flags::may_hide_properties;
use crate::ensemble::intent::pod_template;
use crate::health::danger;
use crate::health::danger::OLD_TTL;
use crate::health::danger::Setting;
use crate::health::danger::TTL;
use crate::health::running;

/// Returns the settings in which `wanted` allows less data than `running`.
pub(super) fn lowered(running: &Ensemble, wanted: &Ensemble) -> Vec<Setting> {
    // A Java argument file cannot be read from here, and may set anything.
    let mut files = running
        .jvm_flags
        .split_whitespace()
        .filter(|it| is_options_file(it));
    let drops_file = files.any(|file| wanted.jvm_flags.split_whitespace().all(|it| it != file));
    let had_ttl = drops_file || danger::allows_ttl(running);
    let (before, after) = (
        danger::record_limits(running),
        danger::record_limits(wanted),
    );
    let has_less_heap = wanted.effective_heap_mebibytes() < running.effective_heap_mebibytes();
    // What follows from a smaller heap is a matter of the memory.
    let reads_less =
        after.1 < before.1 && !(has_less_heap && wanted.derived_extra_size().is_some());
    let all = [
        (drops_file || after.0 < before.0 || reads_less).then_some(Setting::MaxBuffer),
        has_less_heap.then_some(Setting::Memory),
        (wanted.init_timeout() < running.init_timeout()).then_some(Setting::InitLimit),
        (had_ttl && !danger::allows_ttl(wanted)).then_some(Setting::Ttl),
        (danger::allows_old_ttl(running) && !danger::allows_old_ttl(wanted))
            .then_some(Setting::OldTtl),
    ];
    let connections = [Setting::MaxClientCnxns, Setting::MaxCnxns]
        .into_iter()
        .filter(|it| {
            danger::connection_limit(wanted, *it) < danger::connection_limit(running, *it)
        });
    all.into_iter().flatten().chain(connections).collect()
}

/// Whether `wanted` lacks a flag, variable or volume that may give the servers system properties
/// which the plugin cannot read.
pub(super) fn drops_hidden_source(running: &Ensemble, wanted: &Ensemble) -> bool {
    let kept = hidden_sources(wanted);
    hidden_sources(running)
        .iter()
        .any(|source| !kept.contains(source))
}

fn hidden_sources(settings: &Ensemble) -> Vec<Value> {
    let flags = settings.jvm_flags.split_whitespace();
    let flags: Vec<&str> = flags.filter(|flag| may_hide_properties(flag)).collect();
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let spec = &json!(settings.pod_template)["spec"];
    let mut containers = list(&spec["containers"]).into_iter();
    let server = containers
        .find(|it| it["name"] == pod_template::SERVER)
        .unwrap_or_default();
    let [mut variables, mut mounts, mut volumes] =
        [&server["env"], &server["volumeMounts"], &spec["volumes"]].map(list);
    variables.retain(|it| is_for_java(&text(&it["name"])));
    mounts.retain(|it| {
        flags
            .iter()
            .any(|flag| flag.contains(&text(&it["mountPath"])))
    });
    volumes.retain(|it| mounts.iter().any(|mount| mount["name"] == it["name"]));
    [list(&json!(flags)), variables, volumes].concat()
}

/// Whether an update removes environment variables that someone else added, and that may set system
/// properties. They may have left the pod template already.
pub(crate) fn update_drops_foreign_source(seen: &Observed, force_conflicts: bool) -> bool {
    let mut fields = seen.foreign.iter().map(|it| &it.field);
    force_conflicts && fields.any(|field| field.contains("envFrom") || is_for_java(field))
        || seen
            .members
            .keys()
            .any(|id| running::loses_references(seen, *id))
}

/// Returns the intent to record on the disks. While a server still accepts data that the intent
/// does not allow, an ensemble that is created on those disks must accept it too.
pub(crate) fn intent_for_disks(seen: &Observed) -> Option<Ensemble> {
    let mut intent = seen.ensemble()?.clone();
    for server in running::servers(seen).values() {
        for key in lowered_ttl_keys(server, &intent) {
            intent.config.insert(key.to_owned(), "true".to_owned());
        }
        let (limit, _) = danger::record_limits(server);
        if danger::record_limits(&intent).0 < limit {
            intent.jvm_flags = inherit(&intent.jvm_flags, &format!("-Djute.maxbuffer={limit}"));
        }
    }
    Some(intent)
}

/// Returns the TTL keys that must stay on when an unfinished update is undone. Clients may have
/// created TTL znodes before the servers broke, and only a leader can show that they did not.
pub(crate) fn keys_kept_by_undo(seen: &Observed, previous: &Ensemble) -> BTreeSet<&'static str> {
    let mut keys = BTreeSet::new();
    if seen.updating && seen.leader().is_none() {
        let wanted = running::with_external_flags(seen, previous);
        let servers = running::servers(seen);
        // The intent stands for a server whose StatefulSet is being recreated.
        for server in servers.values().chain(seen.ensemble()) {
            keys.extend(lowered_ttl_keys(server, &wanted));
        }
    }
    keys
}

fn lowered_ttl_keys(running: &Ensemble, wanted: &Ensemble) -> Vec<&'static str> {
    let settings = lowered(running, wanted);
    [(Setting::Ttl, TTL), (Setting::OldTtl, OLD_TTL)]
        .into_iter()
        .filter_map(|(setting, key)| settings.contains(&setting).then_some(key))
        .collect()
}
