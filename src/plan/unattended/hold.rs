//! Decides which manual changes a repeated `apply` of an unchanged file must leave in place. Each
//! setting declares the `effect` by which it is judged. Holds the list of values in `config`,
//! `jvmFlags` and `podTemplate` that turn a protection off.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::announcement::Operation;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::settings;
use crate::ensemble::settings::definition::Effect;
use crate::ensemble::settings::definition::Setting;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::settings::servers::JVM_FLAGS;
use crate::ensemble::settings::servers::OBSERVERS;
use crate::ensemble::settings::servers::REPLICAS;
use crate::health::danger::is_true;
use crate::plan::unattended::ownership::is_own;

/// What turns a protection off in the JSON of `config`, `jvmFlags` or `podTemplate`.
const PRIVILEGES: [&str; 9] = [
    "skipACL",
    "jmxremote.authenticate=false",
    "jdwp",
    r#""privileged":true"#,
    r#""allowPrivilegeEscalation":true"#,
    r#""runAsNonRoot":false"#,
    r#""hostNetwork":true"#,
    r#""hostPID":true"#,
    r#""hostPath":"#,
];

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
    settings::differing(current, desired)
        .filter(|_| is_undo || record.pending.is_some() || seen.verify().is_err())
        .map(|it| it.name.field())
        .collect()
}

/// Returns the settings that keep their present values.
pub(crate) fn held_settings(
    current: &Ensemble,
    desired: &Ensemble,
    record: &AppliedRecord,
) -> Vec<&'static Setting> {
    let is_held = |it: &&Setting| {
        // While the file is being applied, a difference is its own unless a person has overruled it.
        record.history.held.contains(&it.name.field())
            || record.pending.is_none() && (it.effect)(current, desired) != Effect::Harmless
    };
    settings::differing(current, desired)
        .filter(is_held)
        .collect()
}

/// Whether the stored value is that of an unfinished change, so that no server may have served with
/// it.
pub(crate) fn is_unproven(setting: &Setting, seen: &Observed) -> bool {
    if [REPLICAS, OBSERVERS].contains(&setting.name) {
        return seen.is_scaling();
    }
    seen.sealed.is(&false)
        || seen.updating
            && seen.intent_before_update().map(setting.value) != seen.ensemble().map(setting.value)
}

/// Whether the present value protects less than the different one of the file.
pub(crate) fn is_weaker(setting: &Setting, declared: &Ensemble, current: &Ensemble) -> bool {
    let [before, after] = [declared, current].map(|it| (setting.value)(it).to_string());
    if PRIVILEGES
        .iter()
        .any(|it| after.contains(it) && !before.contains(it))
    {
        return true;
    }
    if [CONFIG, JVM_FLAGS].contains(&setting.name) {
        return [
            "enforce.auth.enabled",
            "quorum.auth.serverRequireSasl",
            "sessionRequireClientSASLAuth",
            "sslQuorum",
        ]
        .iter()
        .any(|key| is_true(declared, key) && !is_true(current, key));
    }
    // `allowFrom` has an effect only beside a policy.
    let with_policy = Ensemble {
        network_policy: true,
        ..current.clone()
    };
    [current, &with_policy].into_iter().any(|it| {
        matches!(
            (setting.effect)(declared, it),
            Effect::WidensAccess | Effect::WeakensSecurity(_)
        )
    })
}
