//! Loads a server's data directory as the server would (`FileTxnSnapLog.restore`): the newest valid snapshot, then every later
//! transaction. Unlike the server, it reports every sign that something is missing.
//! It holds the limit on the snapshots that are tried.

use std::fs::File;
use std::io;
use std::io::Read;
use std::io::Write as _;

use crate::archive::archive_writer;
use crate::archive::archive_writer::Backup;
use crate::archive::container::Container;
use crate::archive::container::file_listing::Entry;
use crate::archive::format_detection::Format;
use crate::archive::incomplete_data::Flaw;
use crate::archive::layout_detection::DataDir;
use crate::archive::overlooked_newer_data;
use crate::archive::read_error::ReadError;
use crate::archive::snapshot_name_check;
use crate::archive::temp_file::TempFile;
use crate::archive::txn_logs::Continuity;
use crate::archive::txn_logs::Logs;
use crate::view::backup_summary::Source;
use crate::zookeeper::snapshot::file_format::Digest;
use crate::zookeeper::snapshot::file_format::Reader;
use crate::zookeeper::snapshot::file_format::write_initial_tree;
use crate::zookeeper::snapshot::transaction::follows;
use crate::zookeeper::snapshot::tree_records::Part;

/// The same limit as the server's (`FileSnap.deserialize`).
const MAX_SNAPSHOTS: usize = 100;

/// The flaws and metadata found while reading a data directory.
#[derive(Clone, Debug, Default)]
pub(crate) struct Diagnosis {
    pub(crate) flaws: Vec<Flaw>,
    /// Messages that do not put the result in doubt.
    pub(crate) warnings: Vec<String>,
    /// The epoch of the last leader with which the server was in sync, or 0.
    pub(crate) current_epoch: u32,
    /// The size of the largest transaction that was replayed.
    pub(crate) largest_transaction: u64,
}

/// The tree on which the logs are replayed.
struct Base<'a> {
    /// None if the logs start from the initial tree.
    snapshot: Option<&'a Entry>,
    zxid: i64,
    tree: File,
    digest: Option<Digest>,
    /// The highest zxid in the content of the snapshot.
    highest_zxid: i64,
    /// The newer snapshots that cannot be read.
    skipped: Vec<(i64, &'a Entry, ReadError)>,
}

pub(super) fn load(
    container: &Container<'_>,
    dir: &DataDir<'_>,
    name: &str,
) -> Result<(Backup, Diagnosis), ReadError> {
    let mut base = base(container, dir)?;
    let logs = Logs::read(container, &dir.logs, base.zxid)?;
    let newer = base
        .skipped
        .iter()
        .map(|(zxid, ..)| *zxid)
        .filter(|zxid| base.zxid < *zxid);
    let continuity = logs.continuity(newer.collect())?;
    let folder = std::env::temp_dir();
    let mut backup = archive_writer::replay(
        Source::of_file(name),
        &mut base.tree,
        &logs,
        continuity.digest,
        &folder,
    )?;
    let verified = backup.manifest.verified;
    if base.snapshot.is_none() && verified == Some(false) {
        return Err(no_snapshot(dir, base.skipped));
    }
    let current_epoch = current_epoch(container, dir)?;
    let strays = overlooked_newer_data::flaws(container, dir, continuity.last)?;
    let lacking = snapshot_name_check::lacking_transaction(
        container,
        &dir.logs,
        &base.tree,
        base.highest_zxid,
        base.zxid,
    )?;
    let misnamed = base
        .snapshot
        .zip(lacking)
        .map(|(entry, zxid)| Flaw::OlderThanName(entry.path.clone(), zxid));
    let diagnosis = Diagnosis {
        current_epoch,
        largest_transaction: continuity.largest,
        warnings: base
            .skipped
            .iter()
            .map(|(.., why)| format!("skipped {why}"))
            .collect(),
        flaws: [
            strays,
            Vec::from_iter(misnamed),
            flaws(dir, &base, continuity, verified, current_epoch),
        ]
        .concat(),
    };
    if !diagnosis.flaws.is_empty() {
        backup.manifest.verified = Some(false);
    }
    Ok((backup, diagnosis))
}

fn base<'a>(container: &Container<'_>, dir: &DataDir<'a>) -> Result<Base<'a>, ReadError> {
    let mut skipped = Vec::new();
    for &(zxid, entry) in dir.snapshots.iter().take(MAX_SNAPSHOTS) {
        match container.read(entry, copy_snapshot) {
            Ok((tree, facts)) => {
                return Ok(Base {
                    snapshot: Some(entry),
                    zxid,
                    tree,
                    digest: facts.digest,
                    highest_zxid: facts.highest_zxid,
                    skipped,
                });
            }
            Err(why) if why.is_damage() => skipped.push((zxid, entry, why)),
            Err(why) => return Err(why),
        }
    }
    // ZooKeeper 3.4 writes no snapshot before it has logged `snapCount` transactions.
    if !follows(0, first_logged(dir)) {
        return Err(no_snapshot(dir, skipped));
    }
    let tree = write_initial_tree(TempFile::new()?)?.finish()?;
    Ok(Base {
        snapshot: None,
        zxid: 0,
        tree,
        digest: None,
        highest_zxid: 0,
        skipped,
    })
}

fn first_logged(dir: &DataDir<'_>) -> i64 {
    dir.logs.first().map_or(0, |(zxid, _)| *zxid)
}

fn no_snapshot(dir: &DataDir<'_>, skipped: Vec<(i64, &Entry, ReadError)>) -> ReadError {
    let newest = skipped.into_iter().next();
    newest.map_or(ReadError::NoSnapshot(first_logged(dir)), |(.., why)| why)
}

/// Copies a snapshot while it is checked, so that nothing after the first damage reaches the temporary folder.
pub(super) fn copy_snapshot(
    format: Format,
    content: &mut dyn Read,
) -> Result<(File, SnapshotFacts), ReadError> {
    let mut copy = TempFile::new()?;
    let facts = SnapshotFacts::read(format, &mut Tee(content, &mut copy))?;
    Ok((copy.finish()?, facts))
}

/// What the content of a snapshot shows about its state.
pub(super) struct SnapshotFacts {
    /// The digest that the server appended.
    pub(super) digest: Option<Digest>,
    pub(super) computed_digest: u64,
    pub(super) highest_zxid: i64,
}

impl SnapshotFacts {
    pub(super) fn read(format: Format, content: &mut dyn Read) -> Result<Self, ReadError> {
        if format != Format::Snapshot {
            return Err(ReadError::Format(format));
        }
        let mut reader = Reader::new(content)?;
        let mut highest = 0;
        loop {
            match reader.part()? {
                Part::Node(node) => highest = node.stat.mzxid.max(node.stat.pzxid).max(highest),
                Part::End => break,
                _ => {}
            }
        }
        let (computed_digest, digest) = (reader.computed_digest(), reader.digest()?);
        Ok(Self {
            digest,
            computed_digest,
            highest_zxid: highest.max(digest.map_or(0, |it| it.zxid)),
        })
    }
}

fn flaws(
    dir: &DataDir<'_>,
    base: &Base<'_>,
    mut logs: Continuity,
    verified: Option<bool>,
    current_epoch: u32,
) -> Vec<Flaw> {
    let mut flaws: Vec<Flaw> = Vec::new();
    flaws.extend(dir.logs.is_empty().then_some(Flaw::NoLog));
    flaws.append(&mut logs.flaws);
    for (zxid, entry, _) in &base.skipped {
        // The first zxid of an epoch belongs to no transaction.
        let is_passed =
            *zxid < logs.last && (verified == Some(true) || zxid.trailing_zeros() >= 32);
        if logs.unseen.contains(zxid) && !is_passed {
            flaws.push(Flaw::SkippedSnapshot(entry.path.clone()));
        }
    }
    // A date as a suffix reads as a zxid that is later than all logs.
    let last_log = dir.logs.last().map_or(i64::MAX, |(zxid, _)| *zxid);
    let known_epoch = (base.highest_zxid.max(last_log) >> 32).max(current_epoch.into());
    if known_epoch < base.zxid >> 32 && base.zxid.trailing_zeros() < 32 {
        flaws.extend(base.snapshot.map(|it| Flaw::Renamed(it.path.clone())));
    }
    // A snapshot that was written under load has parts of later transactions.
    if let Some((entry, digest)) = base.snapshot.zip(base.digest) {
        if logs.last < digest.zxid {
            flaws.push(Flaw::Unreached(entry.path.clone(), digest.zxid));
        } else if logs.last == base.zxid && digest.zxid == base.zxid && !digest.holds {
            flaws.push(Flaw::Digest);
        }
    }
    if verified != Some(true) {
        flaws.append(&mut logs.before_new_epoch);
        if base.snapshot.is_none() && 1 < first_logged(dir) >> 32 {
            flaws.push(Flaw::UnknownStart(first_logged(dir)));
        }
    }
    flaws.extend((verified == Some(false)).then_some(Flaw::Digest));
    flaws
}

/// A crash can leave the file empty. The epoch of the last transaction is then the best that is known.
fn current_epoch(container: &Container<'_>, dir: &DataDir<'_>) -> Result<u32, ReadError> {
    let Some(entry) = dir.current_epoch.filter(|it| it.format == Format::Text) else {
        return Ok(0);
    };
    let text = container.read(entry, |_, content| {
        Ok(io::read_to_string(content.take(20))?)
    })?;
    Ok(text.trim().parse().unwrap_or(0))
}

struct Tee<'a>(&'a mut dyn Read, &'a mut TempFile);

impl Read for Tee<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.0.read(buffer)?;
        self.1.write_all(&buffer[..count])?;
        Ok(count)
    }
}
