//! The guard's rules about data: which settings it depends on, and when a change takes one away.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::data_profile::DataProfile;
use crate::plan::guard::running;
use crate::plan::restore::sizing;
use crate::plan::restore::sizing::OLD_TTL;
use crate::plan::restore::sizing::Setting;
use crate::plan::restore::sizing::TTL;

/// The heap of a znode apart from its path and data, in bytes.
const HEAP_PER_ZNODE: u64 = 260;

/// Less data than this, in bytes, is not the reason why a heap is too small.
pub(super) const SMALL_DATA: u64 = 8 << 20;

/// Returns the settings in which `wanted` allows less data than `running`.
pub(super) fn lowered(running: &Ensemble, wanted: &Ensemble) -> Vec<Setting> {
    // A Java argument file cannot be read from here, and may set anything.
    let mut files = running
        .jvm_flags
        .split_whitespace()
        .filter(|it| it.starts_with('@'));
    let drops_file = files.any(|file| wanted.jvm_flags.split_whitespace().all(|it| it != file));
    let had_ttl = drops_file || sizing::allows_ttl(running);
    let (before, after) = (
        sizing::record_limits(running),
        sizing::record_limits(wanted),
    );
    let has_less_heap = wanted.effective_heap_mebibytes() < running.effective_heap_mebibytes();
    let all = [
        (drops_file || after.0 < before.0 || after.1 < before.1).then_some(Setting::MaxBuffer),
        has_less_heap.then_some(Setting::Memory),
        (had_ttl && !sizing::allows_ttl(wanted)).then_some(Setting::Ttl),
        (sizing::allows_old_ttl(running) && !sizing::allows_old_ttl(wanted))
            .then_some(Setting::OldTtl),
    ];
    all.into_iter().flatten().collect()
}

/// Returns what the leader's counters say about the data, which is enough to judge the heap.
pub(crate) fn estimate(seen: &Observed) -> Option<DataProfile> {
    let (_, leader) = seen.leader()?;
    let bytes = leader.monitor.as_ref()?.data_size?;
    let heap_bytes = leader
        .znodes
        .saturating_mul(HEAP_PER_ZNODE)
        .saturating_add(bytes);
    Some(DataProfile {
        heap_bytes,
        ..DataProfile::default()
    })
}

/// Returns the intent to record on the disks. While a server still accepts data that the intent
/// does not allow, an ensemble that is created on those disks must accept it too.
pub(crate) fn intent_for_disks(seen: &Observed) -> Option<Ensemble> {
    let mut intent = seen.ensemble()?.clone();
    for server in running::servers(seen).values() {
        for key in lowered_ttl_keys(server, &intent) {
            intent.config.insert(key.to_owned(), "true".to_owned());
        }
        let (limit, _) = sizing::record_limits(server);
        if sizing::record_limits(&intent).0 < limit {
            let flags = format!("{} -Djute.maxbuffer={limit}", intent.jvm_flags);
            flags.trim().clone_into(&mut intent.jvm_flags);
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
