//! Generates and recognises the default file names of backups.

use clap::ValueEnum as _;
use jiff::Timestamp;

use crate::backup::compression::Compression;

/// Returns a stem such as `zk-backup-20261225-030000`.
pub(crate) fn stem(ensemble: &str, now: Timestamp) -> String {
    format!("{ensemble}-backup-{}", now.strftime("%Y%m%d-%H%M%S"))
}

/// Like `stem`, with microseconds, because other commands may write to the same folder in the same
/// second.
pub(crate) fn shared_stem(ensemble: &str, now: Timestamp) -> String {
    format!("{}-{:06}", stem(ensemble, now), now.subsec_microsecond())
}

/// Returns true if `file` exactly matches a generated name. Renamed backups must not be pruned.
pub(crate) fn is_generated(file: &str, ensemble: &str) -> bool {
    let rest = file.strip_prefix(&format!("{ensemble}-backup-"));
    let (time, extension) = rest.and_then(|it| it.split_once('.')).unwrap_or_default();
    let form = time.replace(|it: char| it.is_ascii_digit(), "0");
    let mut known = Compression::value_variants().iter();
    ["00000000-000000", "00000000-000000-000000"].contains(&form.as_str())
        && known.any(|it| it.extension() == extension)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_its_own_names_are_known_again() {
        let now = "2026-12-25T03:00:00.25Z".parse().unwrap();
        assert!(is_generated(&format!("{}.tgz", stem("zk", now)), "zk"));
        assert!(is_generated(
            &format!("{}.tar.zst", shared_stem("zk", now)),
            "zk"
        ));
        for end in ["-before-upgrade.tgz", ".tgz.keep", "", "1.tgz"] {
            assert!(
                !is_generated(&format!("{}{end}", stem("zk", now)), "zk"),
                "{end}"
            );
        }
        assert!(!is_generated("zk-backup-golden.tgz", "zk"));
    }
}
