//! `--keep` and `--keep-days`: deletes an ensemble's oldest backups from a local or bucket folder.
//! Ignores files without a generated name, and those whose manifest names another ensemble. An
//! encrypted backup is judged by its name, and only another encrypted backup displaces it.

use std::io;
use std::num::NonZeroU32;

use jiff::Timestamp;

use crate::archive::archive_writer;
use crate::archive::checksum;
use crate::archive::destination::BackupDestination;
use crate::archive::destination::Sink;
use crate::archive::file_name::EncryptedName;
use crate::archive::file_name::is_generated;
use crate::archive::input_source::BackupSource;
use crate::archive::input_source::fetch;
use crate::archive::manifest::Manifest;
use crate::archive::reader::Dataset;
use crate::cluster::bucket::BucketError;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::poll::signal;
use crate::ui::Ui;
use crate::verbs::backup::args::RetentionFlags;
use crate::verbs::backup::earlier_secrets::EarlierSecrets;

/// What decides whether a backup is retained.
#[derive(Clone)]
struct Candidate {
    taken_at: String,
    /// Whether it is exact, and lacks neither data nor Secrets.
    is_complete: bool,
    /// Whether it may have been taken while the trees differed.
    is_in_doubt: bool,
}

impl From<&Manifest> for Candidate {
    fn from(manifest: &Manifest) -> Self {
        Self {
            taken_at: manifest.taken_at.clone(),
            is_complete: manifest.is_complete(),
            is_in_doubt: !manifest.findings.is_empty(),
        }
    }
}

/// Deletes the backups that `keep` does not retain. `made` is the backup just written to `place`.
/// A dry run has written none, and only names them. `is_uncompared` says that a tree could not be
/// compared.
pub(super) async fn prune(
    ui: &Ui,
    place: &BackupDestination<'_>,
    made: &Manifest,
    mut earlier: EarlierSecrets,
    is_uncompared: bool,
    keep: RetentionFlags,
    dry_run: DryRun,
) -> Result<(), Error> {
    if keep.flag().is_none() {
        return Ok(());
    }
    if made.uid.is_none() {
        ui.warning("no backup is deleted: it is not known which are of this ensemble");
        return Ok(());
    }
    if !made.findings.is_empty() {
        ui.warning("no backup is deleted: an older one may be the last good copy");
        return Ok(());
    }
    let is_real = dry_run == DryRun::None;
    let work = async {
        if let Some(error) = earlier.error.take() {
            return Err(error);
        }
        let own = place.path.file_name().unwrap_or_default().to_string_lossy();
        let mut older = other_backups(ui, place, made).await?;
        // Concurrent backups must not delete each other.
        older.retain(|(name, it)| sort_key(name, it) < sort_key(&own, &made.into()));
        if is_uncompared && let Some((name, _)) = older.iter().find(|(_, it)| it.is_in_doubt) {
            let why = format!("the trees may still differ, as they may have for {name}");
            ui.warning(&format!("no backup is deleted: {why}"));
            return Ok(());
        }
        for name in expired_after_verifying(ui, place, older, made, &earlier, keep, is_real).await?
        {
            let path = place.path.with_file_name(&name);
            if is_real {
                remove(place, &name).await?;
                ui.status(&format!("deleted {}", path.display()));
            } else {
                ui.status(&format!(
                    "would delete {}{}",
                    path.display(),
                    dry_run.suffix()
                ));
            }
        }
        Ok::<_, BucketError>(())
    };
    let text = if is_real {
        "the backup is made, but older ones cannot be deleted"
    } else {
        "cannot tell which backups would be deleted"
    };
    tokio::select! {
        done = work => done.map_err(|why| Error::new(Kind::Cluster, text).caused_by(why)),
        ended = signal() => Err(ended.into()),
    }
}

/// Like `expired`, but a backup displaces another only after it has been verified. Damaged backups
/// are not deleted.
async fn expired_after_verifying(
    ui: &Ui,
    place: &BackupDestination<'_>,
    mut older: Vec<(String, Candidate)>,
    made: &Manifest,
    earlier: &EarlierSecrets,
    keep: RetentionFlags,
    is_written: bool,
) -> Result<Vec<String>, BucketError> {
    if expired(older.clone(), &made.into(), keep).is_empty() {
        return Ok(Vec::new());
    }
    let own = place.path.file_name().unwrap_or_default().to_string_lossy();
    if is_written && let Some(why) = damage(ui, place, &own, made).await? {
        return Err(io::Error::other(format!("{own} does not verify: {why}")).into());
    }
    rank(&mut older);
    let places = keep.count.map_or(1, NonZeroU32::get) - u32::from(made.is_complete());
    let mut verified = 0;
    while verified < older.len().min(places as usize) {
        match damage(ui, place, &older[verified].0, made).await? {
            Some(why) => ui.warning(&format!(
                "{} does not count as a backup, and is not deleted: {why}",
                older.remove(verified).0
            )),
            None => verified += 1,
        }
    }
    let last_copies = last_copies_of_secrets(ui, place, &older, made, earlier).await?;
    let mut names = expired(older, &made.into(), keep);
    for name in last_copies.iter().filter(|it| names.contains(it)) {
        ui.warning(&format!(
            "{name} is kept, because newer backups lack Secrets that it may have"
        ));
    }
    names.retain(|it| !last_copies.contains(it));
    Ok(names)
}

/// Returns the newest intact backup with each Secret that `made` lacks. Not every backup has an
/// index, so one that misses fewer Secrets than all newer ones counts too. `older` is ranked.
async fn last_copies_of_secrets(
    ui: &Ui,
    place: &BackupDestination<'_>,
    older: &[(String, Candidate)],
    made: &Manifest,
    earlier: &EarlierSecrets,
) -> Result<Vec<String>, BucketError> {
    let mut lacking = [&made.missing_secrets[..], &made.unread_secrets].concat();
    let mut fewest = if made.is_complete() {
        made.missing_secrets.len()
    } else {
        usize::MAX
    };
    let mut names = Vec::new();
    for (name, _) in older {
        if let Some(it) = EncryptedName::parse(name, made)
            && (it.is_complete && it.missing_secrets < fewest
                || lacking.iter().any(|secret| earlier.has(name, secret)))
        {
            names.push(name.clone());
            // A file that cannot be read now may still be the last copy.
            if damage(ui, place, name, made).await?.is_some() {
                continue;
            }

            if it.is_complete {
                fewest = fewest.min(it.missing_secrets);
            }
            lacking.retain(|secret| !earlier.has(name, secret));
        }
    }
    Ok(names)
}

async fn damage(
    ui: &Ui,
    place: &BackupDestination<'_>,
    name: &str,
    made: &Manifest,
) -> Result<Option<String>, BucketError> {
    let source = match &place.sink {
        Sink::Bucket { bucket, named, .. } => {
            BackupSource::from_file(name, fetch(ui, bucket, &named.join(name)).await?)
        }
        _ => BackupSource::from_path(&place.temp_dir.join(name)),
    };
    let damage = if let Some(expected) = EncryptedName::parse(name, made) {
        match source.open().and_then(|it| checksum::describe(name, it)) {
            Ok(file) if file.sha256.starts_with(&expected.checksum) => None,
            Ok(_) => Some("it does not have the checksum in its name".to_owned()),
            Err(why) => Some(why.to_string()),
        }
    } else {
        match Dataset::open(ui, &source).and_then(|it| it.scan(drop)) {
            Ok(summary) => summary.diagnosis.flaws.first().map(ToString::to_string),
            Err(why) => Some(why.to_string()),
        }
    };
    // This lets a signal end the command between two files.
    tokio::task::yield_now().await;
    Ok(damage)
}

/// Puts the exact and complete backups first, and among equals the newest.
fn rank(backups: &mut [(String, Candidate)]) {
    backups.sort_by(|(name, it), (other_name, other)| {
        (other.is_complete, sort_key(other_name, other)).cmp(&(it.is_complete, sort_key(name, it)))
    });
}

/// Returns the sort key: the capture time, then the name to order backups within one second.
fn sort_key<'a>(name: &'a str, backup: &'a Candidate) -> (&'a str, Option<&'a str>) {
    (&backup.taken_at, name.split('.').next())
}

/// Returns the names of the backups to delete. Exact and complete backups are retained first,
/// newest first. An inexact new backup never displaces a good one, and then the newest backups of
/// any kind are retained as well.
fn expired(
    mut others: Vec<(String, Candidate)>,
    made: &Candidate,
    keep: RetentionFlags,
) -> Vec<String> {
    let mut recent = Vec::new();
    if let Some(count) = keep.count.filter(|_| !made.is_complete) {
        others.sort_by(|one, other| sort_key(&other.0, &other.1).cmp(&sort_key(&one.0, &one.1)));
        recent.extend(
            others
                .iter()
                .take(count.get() as usize - 1)
                .map(|it| it.0.clone()),
        );
    }
    rank(&mut others);
    let goes = |(before, (name, it)): (u32, (String, Candidate))| {
        let newer = before + u32::from(made.is_complete || !it.is_complete);
        (0 < newer && !is_retained(keep, newer, &it.taken_at, &made.taken_at)).then_some(name)
    };
    (0..)
        .zip(others)
        .filter_map(goes)
        .filter(|it| !recent.contains(it))
        .collect()
}

/// Returns true if a backup with `newer` newer ones is retained. An unknown age counts as zero.
fn is_retained(keep: RetentionFlags, newer: u32, taken_at: &str, now: &str) -> bool {
    let seconds = |time: &str| time.parse().ok().map(Timestamp::as_second);
    let times = seconds(now).zip(seconds(taken_at));
    let age = times.map_or(0, |(now, then)| now - then);
    keep.count.is_some_and(|count| newer < count.get())
        || keep
            .days
            .is_some_and(|days| age <= i64::from(days.get()) * 24 * 60 * 60)
}

/// Lists the ensemble's other backups.
async fn other_backups(
    ui: &Ui,
    place: &BackupDestination<'_>,
    made: &Manifest,
) -> Result<Vec<(String, Candidate)>, BucketError> {
    let of = |it: &Manifest| (it.name.clone(), it.namespace.clone(), it.uid.clone());
    let mut others = Vec::new();
    for name in place.list().await? {
        if place.path.ends_with(&name) {
            continue;
        }
        if let Some(it) = EncryptedName::parse(&name, made).filter(|_| place.is_encrypted()) {
            others.push((
                name,
                Candidate {
                    taken_at: it.taken_at,
                    is_complete: it.is_complete,
                    is_in_doubt: !it.is_complete,
                },
            ));
        } else if is_generated(&name, &made.name) {
            let prefix = place.read_prefix(&name).await;
            match prefix.map(|it| archive_writer::read_manifest(&*it)) {
                Ok(Some(manifest)) if of(&manifest) == of(made) && manifest.before.is_none() => {
                    others.push((name, (&manifest).into()));
                }
                Ok(Some(_)) => {}
                Ok(None) => ui.warning(&format!(
                    "{name} does not count as a backup, and is not deleted: its manifest cannot \
                     be read"
                )),
                Err(why) => ui.warning(&format!("{name} stays, as it cannot be read: {why}")),
            }
        }
    }
    Ok(others)
}

async fn remove(place: &BackupDestination<'_>, name: &str) -> Result<(), BucketError> {
    if let Sink::Bucket { bucket, named, .. } = &place.sink {
        return bucket.remove(&named.join(name).key).await;
    }
    match std::fs::remove_file(place.temp_dir.join(name)) {
        // Another job deleted it first.
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        done => Ok(done?),
    }
}

#[cfg(test)]
mod tests {
    use std::fs::File;

    use super::*;

    fn keep(count: u32, days: u32) -> RetentionFlags {
        RetentionFlags {
            count: NonZeroU32::new(count),
            days: NonZeroU32::new(days),
        }
    }

    #[test]
    fn either_flag_keeps_a_backup() {
        let kept = |count, days| {
            let all = [
                (1, "2026-12-23T03:00:00Z"),
                (2, "2026-12-23T02:59:59Z"),
                (3, ""),
            ];
            all.map(|(newer, at)| is_retained(keep(count, days), newer, at, "2026-12-25T03:00:00Z"))
        };
        assert_eq!(kept(2, 0), [true, false, false]);
        assert_eq!(kept(0, 2), [true, false, true]);
        assert_eq!(kept(3, 1), [true, true, true]);
    }

    #[test]
    fn an_inexact_backup_never_displaces_an_exact_one() {
        let any =
            archive_writer::read_manifest(File::open("tests/cli/restore/zk.tgz").unwrap()).unwrap();
        let on = |day: u8, exact| {
            let taken_at = format!("2026-12-0{day}T00:00:00Z");
            (
                day.to_string(),
                Candidate::from(&Manifest {
                    taken_at,
                    exact,
                    ..any.clone()
                }),
            )
        };
        let others = || vec![on(1, true), on(2, true), on(3, false)];
        assert_eq!(
            expired(others(), &on(4, true).1, keep(1, 0)),
            ["2", "1", "3"]
        );
        assert_eq!(expired(others(), &on(4, false).1, keep(1, 0)), ["1", "3"]);
        assert_eq!(expired(others(), &on(9, false).1, keep(0, 1)), ["1", "3"]);
        let same_second = ["0.tgz", "0-6.tgz"].map(|name| (name.to_owned(), on(1, true).1));
        assert_eq!(
            expired(same_second.into(), &on(4, true).1, keep(2, 0)),
            ["0.tgz"]
        );
    }
}
