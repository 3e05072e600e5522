//! `--keep` and `--keep-days`: deletes the oldest backups of an ensemble in a folder. What has another name than `backup` gives, or is of another
//! ensemble, is left alone.

use std::io;
use std::num::NonZeroU32;
use std::path::Path;
use std::path::PathBuf;

use clap::Args;
use jiff::Timestamp;

use crate::engine::archive;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::parse::at_least_one;
use crate::ui::Ui;
use crate::view::backup::BackupView;

/// Which backups stay: each that either flag keeps.
#[derive(Args, Clone, Copy, Debug, Default)]
pub(super) struct Keep {
    /// In the folder of -o, keep only so many backups of the ensemble, the newest
    #[arg(long, value_name = "N", requires = "file", value_parser = at_least_one)]
    keep: Option<NonZeroU32>,
    /// There, keep only those of the last days; with --keep, those in addition
    #[arg(long, value_name = "DAYS", requires = "file", value_parser = at_least_one)]
    keep_days: Option<NonZeroU32>,
}

impl Keep {
    /// A flag that was given; none: all stay.
    pub(super) fn flag(self) -> Option<&'static str> {
        self.keep
            .map(|_| "--keep")
            .or(self.keep_days.map(|_| "--keep-days"))
    }

    /// Whether one stays that has so many newer ones. One of unknown age is young.
    fn keeps(self, newer: u32, taken_at: &str, now: &str) -> bool {
        let seconds = |time: &str| time.parse().ok().map(Timestamp::as_second);
        let age = seconds(now)
            .zip(seconds(taken_at))
            .map_or(0, |(now, then)| now - then);
        self.keep.is_some_and(|count| newer < count.get())
            || self
                .keep_days
                .is_some_and(|days| age <= i64::from(days.get()) * 24 * 60 * 60)
    }
}

/// Keeps the newest; `made` is the one that was just made, at `path`.
///
/// # Errors
/// The folder cannot be read, or a file not be deleted.
pub(super) fn prune(ui: &Ui, path: &Path, made: &BackupView, keep: Keep) -> Result<(), Error> {
    let folder = path.parent().unwrap_or(path);
    let failed = |error: io::Error| {
        let text = format!("cannot delete old backups in {}", folder.display());
        Error::new(Kind::Usage, text).caused_by(error)
    };
    let mut backups = backups(folder, made).map_err(failed)?;
    backups.retain(|(_, _, other)| other != path);
    let going = (1..)
        .zip(&backups)
        .filter(|(newer, (_, at, _))| !keep.keeps(*newer, at, &made.taken_at));
    for (_, (_, _, old)) in going {
        match std::fs::remove_file(old) {
            // Another job was quicker.
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(failed(error)),
            Ok(()) => ui.status(&format!("deleted {}", old.display())),
        }
    }
    Ok(())
}

/// Those of the same ensemble: the best first, which differ in nothing from the leader's data, and of these the newest.
fn backups(folder: &Path, made: &BackupView) -> io::Result<Vec<(bool, String, PathBuf)>> {
    let named = format!("{}-backup-", made.name);
    let of = |it: &BackupView| (it.name.clone(), it.namespace.clone(), it.uid.clone());
    let same = |it: &BackupView| of(it) == of(made);
    let mut backups = Vec::new();
    for file in folder.read_dir()? {
        let file = file?;
        let is_named = file.file_name().to_string_lossy().starts_with(&named);
        let manifest = archive::manifest(&file.path()).filter(same);
        if let Some(manifest) = manifest.filter(|_| is_named) {
            let is_good = manifest.verified != Some(false);
            backups.push((is_good, manifest.taken_at, file.path()));
        }
    }
    backups.sort_unstable();
    backups.reverse();
    Ok(backups)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn either_flag_keeps_a_backup() {
        let kept = |count, days| {
            let keep = Keep {
                keep: NonZeroU32::new(count),
                keep_days: NonZeroU32::new(days),
            };
            let all = [
                (1, "2026-12-23T03:00:00Z"),
                (2, "2026-12-23T02:59:59Z"),
                (3, ""),
            ];
            all.map(|(newer, at)| keep.keeps(newer, at, "2026-12-25T03:00:00Z"))
        };
        assert_eq!(kept(2, 0), [true, false, false]);
        assert_eq!(kept(0, 2), [true, false, true]);
        assert_eq!(kept(3, 1), [true, true, true]);
    }
}
