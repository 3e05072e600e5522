//! Checks that data fits the settings of the servers that will load it.

use crate::ensemble::Ensemble;
use crate::ensemble::Quantity;
use crate::ensemble::data_profile::DataProfile;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::heap;
use crate::ensemble::max_buffer_errors;
use crate::ensemble::shell;

/// Without this setting, a server treats a TTL znode as an ephemeral znode of an expired session
/// and deletes it (`EphemeralType.get`, `ZooKeeperServer.loadData`).
pub(crate) const TTL: &str = "extendedTypesEnabled";

/// The TTL znodes that ZooKeeper 3.5.3 wrote need this setting as well.
pub(crate) const OLD_TTL: &str = "emulate353TTLNodes";

/// The heap of a server without data, in MiB.
const BASE_HEAP: i128 = 12;

/// The disk space for logs and configuration, in MiB, as in `fill.sh`.
const BASE_DISK: i128 = 16;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Severity {
    /// The servers would run, with little headroom.
    Tight,
    /// The servers would run, but reject requests that the data's clients make.
    Unusable,
    /// The servers would not start, or would delete data.
    Fatal,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Setting {
    MaxBuffer,
    Memory,
    Storage,
    Ttl,
    OldTtl,
}

impl Setting {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::MaxBuffer => "jute.maxbuffer",
            Self::Memory => "memory",
            Self::Storage => "storage",
            Self::Ttl => TTL,
            Self::OldTtl => OLD_TTL,
        }
    }

    /// Whether a server that lacks the setting deletes znodes, instead of failing to start.
    pub(crate) fn protects_znodes(self) -> bool {
        matches!(self, Self::Ttl | Self::OldTtl)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Mismatch {
    pub(crate) setting: Setting,
    pub(crate) severity: Severity,
    pub(crate) problem: String,
}

/// Returns at most one mismatch for each setting.
pub(crate) fn mismatches(data: &DataProfile, ensemble: &Ensemble) -> Vec<Mismatch> {
    // An argument file or the pod template may pass additional JVM flags. A template that
    // mentions `jute.maxbuffer` says nothing about the heap.
    let has_argument_file = ensemble
        .jvm_flags
        .split_whitespace()
        .any(|it| it.starts_with('@'));
    let may_set_max_buffer = has_argument_file
        || serde_json::json!(ensemble.pod_template)
            .to_string()
            .contains("jute.maxbuffer");
    let unless_unseen = |(severity, problem): (Severity, String), has_unseen_flags: bool| {
        if has_unseen_flags {
            (
                Severity::Tight,
                format!("{problem}, unless an argument file or the pod template sets more"),
            )
        } else {
            (severity, problem)
        }
    };
    let all = [
        (
            Setting::MaxBuffer,
            check_max_buffer(data, ensemble).map(|it| unless_unseen(it, may_set_max_buffer)),
        ),
        (
            Setting::Memory,
            check_heap(data, ensemble).map(|it| unless_unseen(it, has_argument_file)),
        ),
        (Setting::Storage, check_disk(data, ensemble)),
        (Setting::Ttl, check_ttl(data, ensemble)),
        (Setting::OldTtl, check_old_ttl(data, ensemble)),
    ];
    let found = all.into_iter().filter_map(|(setting, result)| {
        result.map(|(severity, problem)| Mismatch {
            setting,
            severity,
            problem,
        })
    });
    found.collect()
}

pub(crate) fn problems(mismatches: &[Mismatch]) -> String {
    let all: Vec<&str> = mismatches.iter().map(|it| it.problem.as_str()).collect();
    all.join("; ")
}

/// Returns the largest request and the largest record on disk, in bytes.
///
/// A server reads records of up to `jute.maxbuffer` plus its `extrasize` from its disk (`BinaryInputArchive.checkLength`).
pub(crate) fn record_limits(ensemble: &Ensemble) -> (u32, u64) {
    let limit = max_buffer_errors::from_jvm_flags(&ensemble.jvm_flags)
        .unwrap_or(max_buffer_errors::DEFAULT);
    let extra = ensemble
        .property("jute.maxbuffer.extrasize")
        .and_then(max_buffer_errors::parse);
    let readable = u64::from(limit) + u64::from(extra.unwrap_or(limit).max(1024));
    (limit, readable)
}

fn check_max_buffer(data: &DataProfile, ensemble: &Ensemble) -> Option<(Severity, String)> {
    let (limit, readable) = record_limits(ensemble);
    let (znode, path) = &data.largest_znode;
    let transaction = data.largest_transaction;
    let (severity, what) = if u64::from(limit) < *znode {
        let severity = if readable < *znode {
            Severity::Fatal
        } else {
            Severity::Unusable
        };
        (severity, format!("znode {path} has {znode} bytes"))
    } else if u64::from(limit) + 1024 < transaction {
        // The servers get a snapshot without logs, but the clients will send such transactions again.
        let severity = if readable < transaction {
            Severity::Unusable
        } else {
            Severity::Tight
        };
        (
            severity,
            format!("a transaction in the logs has {transaction} bytes"),
        )
    } else {
        return None;
    };
    Some((severity, format!("{what}, and jute.maxbuffer is {limit}")))
}

fn check_heap(data: &DataProfile, ensemble: &Ensemble) -> Option<(Severity, String)> {
    let heap = ensemble.effective_heap_mebibytes();
    let likely = likely_heap(data);
    let severity = if heap < BASE_HEAP + mebibytes(data.heap_bytes) {
        Severity::Fatal
    } else {
        Severity::Tight
    };
    (heap * 3 < likely * 4).then(|| {
        (
            severity,
            format!("the data takes about {likely}Mi of heap, and a server has {heap}Mi"),
        )
    })
}

fn likely_heap(data: &DataProfile) -> i128 {
    BASE_HEAP + mebibytes(data.heap_bytes + data.heap_waste)
}

fn check_disk(data: &DataProfile, ensemble: &Ensemble) -> Option<(Severity, String)> {
    let Storage::Claim { size, .. } = &ensemble.storage else {
        return None;
    };
    let severity = if size.mebibytes() < disk_to_start(data) {
        Severity::Fatal
    } else {
        Severity::Tight
    };
    let snapshot = mebibytes(data.snapshot_bytes);
    let problem =
        format!("a server keeps several snapshots of {snapshot}Mi each, and its disk has {size}");
    (size.mebibytes() < disk_to_run(data)).then_some((severity, problem))
}

/// The free space, in MiB, for the restored snapshot and the one that the server writes when it starts.
pub(crate) fn disk_to_start(data: &DataProfile) -> i128 {
    BASE_DISK + mebibytes(2 * data.snapshot_bytes)
}

/// A server retains three snapshots, and writes more before it purges the oldest.
fn disk_to_run(data: &DataProfile) -> i128 {
    BASE_DISK + mebibytes(5 * data.snapshot_bytes)
}

/// Reads a setting as Java's `Boolean.getBoolean` does.
pub(crate) fn is_true(ensemble: &Ensemble, key: &str) -> bool {
    ensemble
        .property(key)
        .is_some_and(|it| it.eq_ignore_ascii_case("true"))
}

pub(crate) fn allows_ttl(ensemble: &Ensemble) -> bool {
    is_true(ensemble, TTL)
}

pub(crate) fn allows_old_ttl(ensemble: &Ensemble) -> bool {
    allows_ttl(ensemble) && is_true(ensemble, OLD_TTL)
}

fn check_ttl(data: &DataProfile, ensemble: &Ensemble) -> Option<(Severity, String)> {
    (0 < data.ttl_znodes && !allows_ttl(ensemble))
        .then(|| deletion("TTL znodes", &data.ttl_examples))
}

fn check_old_ttl(data: &DataProfile, ensemble: &Ensemble) -> Option<(Severity, String)> {
    (!data.old_ttl_examples.is_empty() && !allows_old_ttl(ensemble))
        .then(|| deletion("TTL znodes of ZooKeeper 3.5.3", &data.old_ttl_examples))
}

fn deletion(znodes: &str, examples: &[String]) -> (Severity, String) {
    let problem = if examples.is_empty() {
        format!("the data has {znodes}, which the servers would delete")
    } else {
        format!(
            "the servers would delete the {znodes}, such as {}",
            examples.join(", ")
        )
    };
    (Severity::Fatal, problem)
}

/// Returns the ensemble with settings that resolve these mismatches.
pub(crate) fn resolved(
    data: &DataProfile,
    ensemble: &Ensemble,
    mismatches: &[Mismatch],
) -> Ensemble {
    let mut ensemble = ensemble.clone();
    for mismatch in mismatches {
        match mismatch.setting {
            Setting::MaxBuffer => {
                let longest = data.largest_znode.0.max(data.largest_transaction);
                ensemble.jvm_flags = max_buffer_errors::raised_jvm_flags(
                    &ensemble.jvm_flags,
                    u32::try_from(longest).unwrap_or(u32::MAX),
                );
            }
            Setting::Memory => {
                // The heap is 60 % of the memory, and the data should fill half of the heap.
                let memory =
                    round_up(likely_heap(data) * 10 / 3, 256).max(ensemble.memory.mebibytes());
                ensemble.memory = Quantity::from_mebibytes(memory);
                ensemble.heap = ensemble
                    .heap
                    .map(|_| Quantity::from_mebibytes(memory * 6 / 10));
                if heap::max_from_flags(&ensemble.jvm_flags).is_some() {
                    ensemble.jvm_flags = heap::without_maximum(&ensemble.jvm_flags);
                }
            }
            Setting::Storage => {
                if let Storage::Claim { size, .. } = &mut ensemble.storage {
                    *size = Quantity::from_mebibytes(round_up(2 * disk_to_run(data), 1024));
                }
            }
            Setting::Ttl => drop(ensemble.config.insert(TTL.to_owned(), "true".to_owned())),
            Setting::OldTtl => ensemble
                .config
                .extend([TTL, OLD_TTL].map(|key| (key.to_owned(), "true".to_owned()))),
        }
    }
    ensemble
}

/// The flags of `create` or `update` that resolve these mismatches, quoted for a shell.
pub(crate) fn flags(data: &DataProfile, old: &Ensemble, mismatches: &[Mismatch]) -> String {
    let new = resolved(data, old, mismatches);
    let storage = match &new.storage {
        Storage::Claim { size, .. } if new.storage != old.storage => {
            Some(format!("--storage {size}"))
        }
        _ => None,
    };
    let enabled = |key: &str| {
        (new.config.get(key) != old.config.get(key)).then(|| format!("--config {key}=true"))
    };
    let flags = [
        (new.jvm_flags != old.jvm_flags)
            .then(|| format!("--jvm-flags={}", shell::quote(&new.jvm_flags))),
        (new.memory != old.memory).then(|| format!("--memory {}", new.memory)),
        new.heap
            .as_ref()
            .filter(|_| new.heap != old.heap)
            .map(|it| format!("--heap {it}")),
        storage,
        enabled(TTL),
        enabled(OLD_TTL),
    ];
    flags
        .into_iter()
        .flatten()
        .collect::<Vec<String>>()
        .join(" ")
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
        .map(|(_, it)| format!("{}, and these servers offer no such login: clients will get NoAuth. See \"Logins\" in docs/backup.md", it.describe()))
        .collect()
}

fn mebibytes(bytes: u64) -> i128 {
    bytes.div_ceil(1 << 20).into()
}

fn round_up(number: i128, step: i128) -> i128 {
    (number + step - 1) / step * step
}

#[cfg(test)]
mod tests {
    use super::*;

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
            (1_048_575, 1_048_700, "", None),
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
        let old = ensemble("-Xmx700m -Da=b");
        let found = mismatches(&data, &old);
        assert_eq!(
            found
                .iter()
                .filter(|it| it.severity == Severity::Fatal)
                .count(),
            4
        );
        assert_eq!(
            flags(&data, &old, &found),
            "--jvm-flags='-Da=b -Djute.maxbuffer=8388608' --memory 20736Mi --storage 51Gi --config extendedTypesEnabled=true"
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
