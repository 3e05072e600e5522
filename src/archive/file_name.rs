//! Generates and recognises the default file names of backups.
//! Retention (`--keep`) prunes only the files with such a name.

use clap::ValueEnum as _;
use jiff::Timestamp;
use jiff::civil::DateTime;
use ring::digest::SHA256;
use ring::digest::digest;

use crate::archive::compression::Compression;
use crate::archive::manifest::Manifest;
use crate::ensemble::formatting::hex;
use crate::ensemble::moment::Moment;

/// The number of hexadecimal digits of each hash in a name.
const HASH_DIGITS: usize = 12;

/// What the name of an encrypted backup says, so that `--keep` needs no key. Its form is
/// `STEM.OWNER-CHECKSUM[-partial|-missingN].tgz.age`.
pub(crate) struct EncryptedName {
    pub(crate) taken_at: String,
    /// The start of the SHA-256 of the encrypted file.
    pub(crate) checksum: String,
    pub(crate) is_complete: bool,
    /// The number of Secrets that did not exist.
    pub(crate) missing_secrets: usize,
}

impl EncryptedName {
    /// Returns the name of an encrypted backup that would otherwise be named `plain`.
    pub(super) fn render(plain: &str, manifest: &Manifest, sha256: &str) -> String {
        // An ensemble of another tool may have a dot in its name.
        let time = plain.strip_prefix(&manifest.name).unwrap_or(plain);
        let mark = match manifest.missing_secrets.len() {
            _ if !manifest.is_complete() => "-partial".to_owned(),
            0 => String::new(),
            count => format!("-missing{count}"),
        };
        let label = format!(".{}-{sha256:.HASH_DIGITS$}{mark}.", owner(manifest));
        format!("{}{}.age", manifest.name, time.replacen('.', &label, 1))
    }

    /// Returns `None` unless `file` is exactly a name that was generated for the ensemble of `made`.
    pub(crate) fn parse(file: &str, made: &Manifest) -> Option<Self> {
        let (stem, rest) = file.split_once(&format!(".{}-", owner(made)))?;
        let (label, extension) = rest.strip_suffix(".age")?.split_once('.')?;
        let (checksum, mark) = label.split_at_checked(HASH_DIGITS)?;
        if !is_generated(&format!("{stem}.{extension}"), &made.name) {
            return None;
        }
        let missing_secrets: usize = match mark {
            "" | "-partial" => 0,
            _ => mark.strip_prefix("-missing")?.parse().ok()?,
        };
        let time = stem
            .rsplit_once("-backup-")?
            .1
            .get(.."00000000-000000".len())?;
        let time: DateTime = time.replace('-', "T").parse().ok()?;
        Some(Self {
            taken_at: format!("{time}Z"),
            checksum: checksum.to_owned(),
            is_complete: mark != "-partial",
            missing_secrets,
        })
    }
}

/// Tells apart the ensembles of one name that share a folder.
fn owner(manifest: &Manifest) -> String {
    let uid = manifest.uid.as_deref().unwrap_or_default();
    let text = format!("{}/{}/{uid}", manifest.namespace, manifest.name);
    hex(&digest(&SHA256, text.as_bytes()).as_ref()[..HASH_DIGITS / 2])
}

/// Returns a stem such as `zk-backup-20261225-030000`.
pub(crate) fn stem(ensemble: &str, now: Timestamp) -> String {
    format!("{ensemble}-backup-{}", now.strftime("%Y%m%d-%H%M%S"))
}

/// Like `stem`, with microseconds, because other commands may write to the same folder in the same
/// second.
pub(crate) fn shared_stem(ensemble: &str, now: Timestamp) -> String {
    with_microseconds(&stem(ensemble, now), now)
}

pub(super) fn with_microseconds(stem: &str, now: Timestamp) -> String {
    format!("{stem}-{:06}", now.subsec_microsecond())
}

/// Returns a stem such as `zk-as-before-0x100000002`. Retention ignores it, and it sorts before
/// every ordinary backup, so that nobody takes it for the latest.
pub(crate) fn past_stem(ensemble: &str, moment: Moment) -> String {
    match moment {
        Moment::Time(it) => format!("{ensemble}-as-before-{}", it.strftime("%Y%m%d-%H%M%S")),
        Moment::Transaction(zxid) => format!("{ensemble}-as-before-{zxid:#x}"),
    }
}

/// Whether the name is that of a backup of an ensemble of this name, encrypted or not.
pub(crate) fn is_backup_of(file: &str, ensemble: &str) -> bool {
    let without_label = file.strip_suffix(".age").and_then(|it| {
        let (stem, rest) = it.split_once('.')?;
        Some(format!("{stem}.{}", rest.split_once('.')?.1))
    });
    is_generated(without_label.as_deref().unwrap_or(file), ensemble)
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
    fn only_generated_names_are_recognised() {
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
