//! Checks that data fits the settings of the servers that will load it, and finds settings that do.

use std::cmp::Reverse;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::data_profile::DataProfile;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::heap_flags;
use crate::ensemble::intent::init_limit::INIT_LIMIT;
use crate::ensemble::max_buffer_errors;
use crate::ensemble::observed::inspection::LargestSession;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::settings::servers::HEAP;
use crate::ensemble::settings::servers::HEAP_PERCENT;
use crate::ensemble::settings::servers::MEMORY;
use crate::ensemble::settings::servers::STORAGE;
use crate::ensemble::settings::servers::set_jvm_flags;
use crate::health::checks::CHECKS;
use crate::health::checks::admin_server::reports;
use crate::health::checks::data_and_sessions::heap_bytes;
use crate::health::checks::data_and_sessions::recent_write_bytes;
use crate::health::checks::heap::metrics_bytes;
use crate::health::danger::Mismatch;
use crate::health::danger::OLD_TTL;
use crate::health::danger::Setting;
use crate::health::danger::TTL;
use crate::health::danger::disk_to_run;
use crate::health::danger::safe_heap;
use crate::health::danger::short_init_limit;
use crate::health::declaration::Cause;
use crate::health::running;

/// Returns what `check` has observed of the data and its clients.
pub(crate) fn profile(seen: &Observed) -> DataProfile {
    let sessions = reports(seen).filter_map(|(_, report)| match report.ephemerals {
        LargestSession::Of(session, _) => Some((report.ephemeral_bytes, session)),
        LargestSession::Few | LargestSession::Unlisted(_) => None,
    });
    let measured = heap_bytes(seen);
    let exhausted = running::servers(seen)
        .into_iter()
        .filter_map(|(id, settings)| {
            let end = seen.members.get(&id)?.pod.as_ref()?.last_end.as_ref()?;
            (measured.is_none() && end.is_out_of_heap())
                .then(|| settings.effective_heap_mebibytes())
        });
    let metrics = seen
        .members
        .keys()
        .filter_map(|id| seen.inspection.metrics.get(id));
    DataProfile {
        heap_bytes: measured.unwrap_or(0),
        snapshot_time: seen.forecast().unwrap_or_default().snapshot,
        exhausted_heap: exhausted.max().unwrap_or(0),
        metrics_bytes: metrics.map(metrics_bytes).max().unwrap_or(0),
        recent_write_bytes: recent_write_bytes(seen),
        largest_session: sessions.max().unwrap_or_default(),
        watch_bytes: reports(seen)
            .map(|(_, it)| it.watch_bytes)
            .max()
            .unwrap_or(0),
        ..DataProfile::default()
    }
}

/// Whether every serving server has listed its watches, or has none.
pub(crate) fn knows_watches(seen: &Observed) -> bool {
    seen.serving().all(|(member, answer)| {
        let is_listed = reports(seen)
            .any(|(id, it)| id == member.id && !matches!(it.watches, LargestSession::Unlisted(_)));
        let count = answer.monitor.as_ref().and_then(|it| it.watches);
        count.is_some_and(|count| count == 0 || is_listed)
    })
}

/// Evaluates the dangers of all registered findings. Returns the gravest mismatch of each setting.
pub(crate) fn mismatches(data: &DataProfile, ensemble: &Ensemble) -> Vec<Mismatch> {
    let dangers = CHECKS.iter().flat_map(|check| match check.cause {
        Cause::Limit(dangers) => dangers,
        Cause::Outside | Cause::Planned | Cause::Latent => &[],
    });
    let found = dangers.filter_map(|danger| danger(data, ensemble));
    let mut all: Vec<Mismatch> = found.map(|it| it.unless_set_elsewhere(ensemble)).collect();
    all.sort_by_key(|it| (it.setting, it.is_doubtful, Reverse(it.severity)));
    all.dedup_by_key(|it| it.setting);
    all
}

pub(crate) fn problems(mismatches: &[Mismatch]) -> String {
    let all: Vec<&str> = mismatches.iter().map(|it| it.problem.as_str()).collect();
    all.join("; ")
}

/// Returns the ensemble with settings that resolve these mismatches.
pub(crate) fn resolved(data: &DataProfile, before: &Ensemble, mismatches: &[Mismatch]) -> Ensemble {
    let mut ensemble = before.clone();
    for mismatch in mismatches {
        match mismatch.setting {
            Setting::MaxBuffer => {
                let longest = data
                    .largest_znode
                    .0
                    .max(data.largest_transaction)
                    .max(data.largest_session.0)
                    .max(data.watch_bytes);
                ensemble.jvm_flags = max_buffer_errors::raised_jvm_flags(
                    &ensemble.jvm_flags,
                    u32::try_from(longest).unwrap_or(u32::MAX),
                );
            }
            Setting::Memory => {
                let memory = round_up(safe_heap(data) * 100 / HEAP_PERCENT, 256)
                    .max(ensemble.memory.mebibytes());
                ensemble.memory = Quantity::from_mebibytes(memory);
                ensemble.heap = ensemble
                    .heap
                    .map(|_| Quantity::from_mebibytes(memory * HEAP_PERCENT / 100));
                if heap_flags::max_from_flags(&ensemble.jvm_flags).is_some() {
                    ensemble.jvm_flags = heap_flags::without_maximum(&ensemble.jvm_flags);
                }
                ensemble.inherit_init_limit(before);
            }
            // A larger heap may have raised the default far enough.
            Setting::InitLimit if short_init_limit(data.snapshot_time, &ensemble).is_none() => {}
            Setting::InitLimit => {
                let ticks = ensemble.advised_init_limit(data.snapshot_time);
                ensemble
                    .config
                    .insert(INIT_LIMIT.to_owned(), ticks.to_string());
            }
            Setting::Storage => {
                if let Storage::Claim { size, .. } = &mut ensemble.storage {
                    *size = Quantity::from_mebibytes(round_up(2 * disk_to_run(data), 1024));
                }
            }
            Setting::MaxClientCnxns | Setting::MaxCnxns => {
                let open = if mismatch.setting == Setting::MaxCnxns {
                    data.connections
                } else {
                    data.busiest_client.0
                };
                let key = mismatch.setting.name().to_owned();
                ensemble.config.insert(key, (2 * open).to_string());
            }
            Setting::Ttl => drop(ensemble.config.insert(TTL.to_owned(), "true".to_owned())),
            Setting::OldTtl => ensemble
                .config
                .extend([TTL, OLD_TTL].map(|key| (key.to_owned(), "true".to_owned()))),
        }
    }
    ensemble
}

/// Returns the change of settings that resolves these mismatches.
pub(crate) fn change(data: &DataProfile, old: &Ensemble, mismatches: &[Mismatch]) -> SettingChange {
    let new = resolved(data, old, mismatches);
    let storage = match &new.storage {
        Storage::Claim { size, .. } if new.storage != old.storage => Some(STORAGE.set(size)),
        _ => None,
    };
    let config = |setting: Setting| {
        let (key, value) = new.config.get_key_value(setting.name())?;
        (old.config.get(key) != Some(value)).then(|| CONFIG.set_entry(key, value))
    };
    let flags = [
        (new.jvm_flags != old.jvm_flags).then(|| set_jvm_flags(&new.jvm_flags)),
        (new.memory != old.memory).then(|| MEMORY.set(&new.memory)),
        new.heap
            .as_ref()
            .filter(|_| new.heap != old.heap)
            .map(|it| HEAP.set(it)),
        storage,
        config(Setting::Ttl),
        config(Setting::OldTtl),
        config(Setting::MaxClientCnxns),
        config(Setting::MaxCnxns),
        config(Setting::InitLimit),
    ];
    flags.into_iter().flatten().collect()
}

/// Describes the znodes that no client of these servers could change. No flag resolves that, as a login needs credentials.
pub(crate) fn locked_out(data: &DataProfile, ensemble: &Ensemble) -> Vec<String> {
    // A pod template can pass system properties in environment variables.
    let settings =
        serde_json::json!([ensemble.config, ensemble.jvm_flags, ensemble.pod_template]).to_string();
    let is_offered = |scheme: &String| {
        let markers: &[&str] = match scheme.as_str() {
            "sasl" if ensemble.security.has_sasl() => return true,
            "x509" if ensemble.security.tls.is_on() => return true,
            "sasl" => &["java.security.auth.login.config"],
            "x509" => &["secureClientPort", "client.portUnification"],
            _ => &["authProvider."],
        };
        markers.iter().any(|it| settings.contains(it))
    };
    let locked = data
        .restricted
        .iter()
        .filter(|(schemes, _)| !schemes.iter().any(is_offered));
    locked
        .map(|(_, it)| {
            format!(
                "{}, and these servers offer no such login: clients will get NoAuth until \
                 the servers have the same logins as the source",
                it.describe()
            )
        })
        .collect()
}

fn round_up(number: i128, step: i128) -> i128 {
    (number + step - 1) / step * step
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::health::danger::Severity;
    use crate::text::ToText as _;

    fn ensemble(jvm_flags: &str) -> Ensemble {
        Ensemble {
            jvm_flags: jvm_flags.to_owned(),
            ..Ensemble::new("zk".parse().unwrap())
        }
    }

    #[test]
    fn a_server_loads_more_than_it_accepts_from_clients() {
        let small_extra = "-Dzookeeper.jute.maxbuffer.extrasize=1024";
        for (znode, transaction, flags, expected) in [
            (800_000, 1_048_700, "", None),
            (1_048_575, 1_048_700, "", Some(Severity::Near)),
            (1_048_576, 0, "", Some(Severity::Unusable)),
            (2_097_150, 0, "", Some(Severity::Unusable)),
            (2_097_151, 0, "", Some(Severity::Fatal)),
            (1_100_000, 0, small_extra, Some(Severity::Fatal)),
            (3_000_000, 0, "-Djute.maxbuffer=0x400000", None),
            (3_000_000, 0, "@/jvm/flags", Some(Severity::Tight)),
            (9, 1_500_000, "", Some(Severity::Tight)),
            (9, 2_331_048, "", Some(Severity::Unusable)),
        ] {
            let data = DataProfile {
                largest_znode: (znode, "/a".to_owned()),
                largest_transaction: transaction,
                ..DataProfile::default()
            };
            let found = mismatches(&data, &ensemble(flags));
            assert_eq!(
                found.first().map(|it| it.severity),
                expected,
                "{znode} {transaction}"
            );
        }
    }

    #[test]
    fn max_buffer_in_the_pod_template_does_not_excuse_a_small_heap() {
        let data = DataProfile {
            largest_znode: (3_000_000, "/big".to_owned()),
            heap_bytes: 6 << 30,
            ..DataProfile::default()
        };
        let sidecar = serde_json::json!({"name": "a", "args": ["-Djute.maxbuffer=9000000"]});
        let template = serde_json::json!({"spec": {"containers": [sidecar]}});
        for (flags, heap) in [("", Severity::Fatal), ("@/jvm/flags", Severity::Tight)] {
            let ensemble = Ensemble {
                pod_template: serde_json::from_value(template.clone()).unwrap(),
                ..ensemble(flags)
            };
            let found = mismatches(&data, &ensemble);
            let found: Vec<_> = found.iter().map(|it| (it.setting, it.severity)).collect();
            assert_eq!(
                found,
                [
                    (Setting::MaxBuffer, Severity::Tight),
                    (Setting::Memory, heap)
                ]
            );
        }
    }

    #[test]
    fn one_command_resolves_everything_and_keeps_other_flags() {
        let data = DataProfile {
            largest_znode: (3_000_000, "/big".to_owned()),
            heap_bytes: 6 << 30,
            snapshot_bytes: 5 << 30,
            ttl_znodes: 1,
            ..DataProfile::default()
        };
        let old = ensemble("-Xmx700m -Xss1m");
        let found = mismatches(&data, &old);
        assert_eq!(
            found
                .iter()
                .filter(|it| it.severity == Severity::Fatal)
                .count(),
            4
        );
        assert_eq!(
            change(&data, &old, &found).to_text(),
            "--jvm-flags='-Xss1m -Djute.maxbuffer=8388608' --memory 30976Mi --storage 51Gi --config extendedTypesEnabled=true"
        );
    }

    proptest::proptest! {
        #[test]
        fn the_resolved_ensemble_is_valid_and_fits(znode in 0..64_u64 << 20, bytes in 0..9_u64 << 30, heap in proptest::option::of(20..900_i128)) {
            let data = DataProfile { largest_znode: (znode, String::new()), heap_bytes: bytes, snapshot_bytes: bytes, ..DataProfile::default() };
            let old = Ensemble { heap: heap.map(Quantity::from_mebibytes), ..ensemble("") };
            let new = resolved(&data, &old, &mismatches(&data, &old));
            assert_eq!((new.validate(), mismatches(&data, &new)), (Ok(()), Vec::new()));
        }
    }
}
