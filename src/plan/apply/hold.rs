//! Decides which manual changes a repeated run of an unchanged file must leave in place.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::announcement::Operation;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::notation::Name;
use crate::ensemble::settings;
use crate::ensemble::settings::definition::Effect;
use crate::ensemble::settings::definition::Setting;
use crate::ensemble::settings::servers::HEAP;
use crate::ensemble::settings::servers::MEMORY;
use crate::ensemble::settings::servers::OBSERVERS;
use crate::ensemble::settings::servers::REPLICAS;
use crate::health::sizing;
use crate::plan::apply::ownership::is_own;

/// Returns the fields that are held from the moment that `desired` is stored. Later, the settings
/// alone would not show that a change undid another, took one over, or cured an outage.
pub(crate) fn overruled_fields(seen: &Observed, desired: &Ensemble) -> BTreeSet<String> {
    let (Some(current), Some(record), Some(change)) =
        (seen.ensemble(), seen.applied_record(), &seen.change)
    else {
        return BTreeSet::new();
    };
    let is_undo = change.aim.verb == Operation::Undo;
    if is_own(seen) && !is_undo {
        return BTreeSet::new();
    }
    let mut pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    let is_emergency = seen.verify().is_err() || pods.any(|it| it.last_end.is_some());
    let may_cure = |it: &Setting| {
        (it.effect)(current, desired) != Effect::Harmless
            || (it.effect)(desired, current) != Effect::Harmless
    };
    settings::differing(current, desired)
        .filter(|it| is_undo || record.pending.is_some() || is_emergency && may_cure(it))
        .map(|it| it.name.field())
        .collect()
}

/// Returns the settings that keep their present values. `unneeded` has the fields whose surplus
/// nothing uses.
pub(crate) fn held_settings(
    current: &Ensemble,
    desired: &Ensemble,
    record: &AppliedRecord,
    unneeded: &BTreeSet<String>,
) -> Vec<&'static Setting> {
    let is_held = |it: &&Setting| {
        let field = it.name.field();
        // While the file is being applied, a difference is its own unless a person has overruled it.
        record.history.held.contains(&field)
            || record.pending.is_none()
                && (it.effect)(current, desired) != Effect::Harmless
                && !unneeded.contains(&field)
    };
    settings::differing(current, desired)
        .filter(is_held)
        .collect()
}

/// Returns the fields whose surplus is provably unused. A flag or a limit may serve a peak that the
/// night does not show. `is_idle` says that the servers that `desired` lacks have no clients.
pub(crate) fn unneeded_fields(
    current: &Ensemble,
    desired: &Ensemble,
    load: Option<&Observed>,
    is_idle: bool,
) -> BTreeSet<String> {
    let mut names: Vec<Name> = Vec::new();
    if load
        .map(sizing::profile)
        .is_some_and(|data| 0 < data.heap_bytes && sizing::mismatches(&data, desired).is_empty())
    {
        names.extend([MEMORY, HEAP]);
    }
    if is_idle && current.replicas.get().min(3) <= desired.replicas.get() {
        names.extend([REPLICAS, OBSERVERS]);
    }
    names.into_iter().map(Name::field).collect()
}
