//! The history in one server's data directory, and the tree at any moment of it.
//!
//! A server that receives a snapshot from its leader keeps its older logs. They lack what it missed,
//! and may end with proposals that were never committed. So of a serving server, only the
//! transactions after the last gap count.
//!
//! A server keeps a day of files, so its timeline starts with the newest logs and asks for what it lacks.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::io;
use std::io::Read;
use std::path::Path;

use crate::archive::archive_writer;
use crate::archive::archive_writer::Backup;
use crate::archive::container::Container;
use crate::archive::container::file_listing::Entry;
use crate::archive::container::file_listing::Role;
use crate::archive::data_dir::SnapshotFacts;
use crate::archive::data_dir::copy_snapshot;
use crate::archive::format_detection::Format;
use crate::archive::input_source::BackupSource;
use crate::archive::input_source::Metered;
use crate::archive::layout_detection::Layout;
use crate::archive::read_error::ReadError;
use crate::archive::temp_file::TempFile;
use crate::archive::txn_logs::Logs;
use crate::ensemble::moment::LogPosition;
use crate::ensemble::moment::Moment;
use crate::ui::Progress;
use crate::ui::Ui;
use crate::view::backup_summary::Source;
use crate::zookeeper::snapshot::exact_from_fuzzy::History as _;
use crate::zookeeper::snapshot::file_format::write_initial_tree;
use crate::zookeeper::snapshot::transaction::Transaction;
use crate::zookeeper::snapshot::transaction::follows;

/// The first transaction of a standalone server, and of an ensemble.
const FIRST_TRANSACTIONS: [i64; 2] = [1, (1 << 32) + 1];

pub(crate) struct Timeline<'a> {
    ui: &'a Ui,
    containers: Vec<Container<'a>>,
    /// The newest comes first.
    snapshots: Vec<(i64, Snapshot)>,
    logs: Logs,
    /// The names of the logs that have not been added, the newest last.
    older_logs: Vec<String>,
    /// The last transaction that the ensemble has committed. A copied directory does not show it.
    committed: Option<i64>,
}

enum Snapshot {
    /// A file on the server, by its name.
    Remote(String),
    /// An entry of the container with this index.
    Local(usize, Entry),
}

/// Transactions without a gap between them.
#[derive(Clone, Copy)]
pub(crate) struct Sequence {
    pub(crate) first: LogPosition,
    last: TreeState,
    /// The last transaction of the preceding sequence.
    pub(crate) before_gap: Option<LogPosition>,
    /// The state after the last transaction that precedes the requested moment.
    before_moment: Option<TreeState>,
    /// The state after the first transaction at or after that moment.
    first_excluded: Option<TreeState>,
}

/// The state after a transaction.
#[derive(Clone, Copy)]
struct TreeState {
    position: LogPosition,
    digest: Option<u64>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum TimelineError {
    #[error("the earliest moment that the logs reach is {earliest}")]
    TooEarly {
        earliest: LogPosition,
        follows_gap: bool,
    },
    #[error("the logs end, are damaged or have a gap after {0}")]
    TooLate(LogPosition),
    #[error("it has not happened yet: the logs end with the latest transaction, at {0}")]
    NotYet(LogPosition),
    #[error("its logs lack the committed transactions after {0:#x}")]
    Incomplete(i64),
    #[error("it has no logged transaction")]
    NoLog,
    #[error("it has no intact snapshot from which its logs continue")]
    NoSnapshot,
    #[error("its older logs have not been read")]
    NeedsOlderLogs,
    #[error("its file {0} has not been read")]
    NeedsSnapshot(String),
    #[error(transparent)]
    Read(#[from] ReadError),
}

impl From<io::Error> for TimelineError {
    fn from(error: io::Error) -> Self {
        Self::Read(error.into())
    }
}

impl<'a> Timeline<'a> {
    /// Opens a copy of a data directory.
    pub(super) fn open(ui: &'a Ui, source: &BackupSource) -> Result<Self, TimelineError> {
        let (container, listing) = Container::open(ui, source)?;
        let Layout::DataDir(dir) = Layout::of(&listing, source.is_folder())? else {
            return Err(TimelineError::NoLog);
        };
        let snapshots = dir
            .snapshots
            .iter()
            .map(|&(zxid, it)| (zxid, Snapshot::Local(0, it.clone())));
        Ok(Self {
            ui,
            snapshots: snapshots.collect(),
            logs: Logs::read_intact(&container, &dir.logs)?,
            older_logs: Vec::new(),
            containers: vec![container],
            committed: None,
        })
    }

    /// Begins the timeline of a server that has these files, none of which has been added.
    pub(super) fn of_server(ui: &'a Ui, names: &BTreeSet<String>, committed: i64) -> Self {
        let (mut snapshots, mut logs) = (Vec::new(), Vec::new());
        for name in names.iter().cloned() {
            match Role::of(&name) {
                Role::Snapshot(zxid) => snapshots.push((zxid, Snapshot::Remote(name))),
                Role::Log(zxid) => logs.push((zxid, name)),
                _ => {}
            }
        }
        snapshots.sort_by_key(|it| Reverse(it.0));
        logs.sort();
        Self {
            ui,
            containers: Vec::new(),
            snapshots,
            logs: Logs::default(),
            older_logs: logs.into_iter().map(|it| it.1).collect(),
            committed: Some(committed),
        }
    }

    /// Returns the names of the newest logs that have not been added.
    pub(super) fn next_logs(&self, count: usize) -> Vec<String> {
        self.older_logs.iter().rev().take(count).cloned().collect()
    }

    /// Adds these files from an archive. Those that it lacks have been purged.
    pub(super) fn add(&mut self, names: &[String], source: &BackupSource) -> Result<(), ReadError> {
        let (container, listing) = Container::open(self.ui, source)?;
        let entries = listing.entries.values();
        let entries = entries
            .filter(|it| names.iter().any(|name| name == it.name()))
            .collect::<Vec<_>>();
        let logs = entries.iter().filter_map(|it| match it.role {
            Role::Log(zxid) => Some((zxid, *it)),
            _ => None,
        });
        self.logs
            .extend(Logs::read_intact(&container, &logs.collect::<Vec<_>>())?);
        self.older_logs.retain(|it| !names.contains(it));
        self.snapshots.retain_mut(|(_, snapshot)| match snapshot {
            Snapshot::Remote(name) if names.contains(name) => {
                let entry = entries.iter().find(|it| it.name() == name);
                entry
                    .map(|it| *snapshot = Snapshot::Local(self.containers.len(), (*it).clone()))
                    .is_some()
            }
            _ => true,
        });
        if entries
            .iter()
            .any(|it| matches!(it.role, Role::Snapshot(_)))
        {
            self.containers.push(container);
        }
        Ok(())
    }

    /// Whether the logs that have not been added may continue the sequence backwards.
    pub(crate) fn has_older_logs(&self, sequence: &Sequence) -> bool {
        !self.older_logs.is_empty() && sequence.before_gap.is_none()
    }

    /// Asks for older logs until they begin before the moment.
    pub(crate) fn reach(&self, moment: Moment) -> Result<(), TimelineError> {
        let first = self.logs.first();
        let is_short = first.is_none_or(|it| moment.is_reached_by(it.zxid, it.time));
        self.unless_older_logs(is_short)
    }

    fn unless_older_logs(&self, are_needed: bool) -> Result<(), TimelineError> {
        if are_needed && !self.older_logs.is_empty() {
            return Err(TimelineError::NeedsOlderLogs);
        }
        Ok(())
    }

    /// Reads a snapshot. The outer error asks for it.
    fn read<T>(
        &self,
        snapshot: &Snapshot,
        read: fn(Format, &mut dyn Read) -> Result<T, ReadError>,
    ) -> Result<Result<T, ReadError>, TimelineError> {
        match snapshot {
            Snapshot::Remote(name) => Err(TimelineError::NeedsSnapshot(name.clone())),
            Snapshot::Local(index, entry) => Ok(self.containers[*index].read(entry, read)),
        }
    }

    /// Returns the sequence that leads to the committed transaction or, in a copy, to the moment.
    pub(crate) fn sequence(&self, moment: Option<Moment>) -> Result<Sequence, TimelineError> {
        // Only the content of a snapshot at the start of an epoch shows whether it covers a gap.
        let first = self.logs.first().map_or(i64::MAX, |it| it.zxid);
        for (zxid, snapshot) in &self.snapshots {
            if first < *zxid
                && zxid.trailing_zeros() >= 32
                && let Snapshot::Remote(name) = snapshot
            {
                return Err(TimelineError::NeedsSnapshot(name.clone()));
            }
        }
        let mut found: Option<Sequence> = None;
        let mut progress = Progress::transient(self.ui);
        let ends_with_damage = self.logs.visit_with_damage(|next, follows_damage| {
            let is_past_end = match self.committed {
                Some(committed) => committed < next.zxid,
                None => found.is_some_and(|it| {
                    let successor = Moment::Transaction(it.last.position.zxid.saturating_add(1));
                    it.first_excluded.is_some() || moment == Some(successor)
                }),
            };
            if is_past_end {
                return;
            }
            progress.count("checked", || format!("up to {:#x}", next.zxid));
            let continued = found.filter(|it| self.continues(it.last, next.zxid, follows_damage));
            let sequence = continued.unwrap_or_else(|| Sequence::start(next, found));
            found = Some(sequence.append(next, moment));
        })?;
        self.unless_older_logs(found.is_none())?;
        let sequence = found.ok_or(TimelineError::NoLog)?;
        match self.committed {
            Some(it) if !self.continues(sequence.last, it.saturating_add(1), ends_with_damage) => {
                Err(TimelineError::Incomplete(sequence.last.position.zxid))
            }
            _ => Ok(sequence),
        }
    }

    /// Whether the ensemble committed `next` directly after `last`. At the start of an epoch, the
    /// zxids cannot show a gap, but the snapshot that the server received instead does.
    fn continues(&self, last: TreeState, next: i64, follows_damage: bool) -> bool {
        let zxid = last.position.zxid;
        let has_same_tree = |facts: SnapshotFacts| match last.digest {
            Some(digest) => digest == facts.computed_digest,
            None => facts.highest_zxid <= zxid || facts.highest_zxid.trailing_zeros() >= 32,
        };
        let mut between = self
            .snapshots
            .iter()
            .filter(|it| zxid < it.0 && it.0 < next);
        next == zxid.saturating_add(1)
            || follows(zxid, next)
                && !follows_damage
                // The first zxid of an epoch belongs to no transaction.
                && between.all(|(name, snapshot)| {
                    name.trailing_zeros() >= 32
                        && self.read(snapshot, SnapshotFacts::read).is_ok_and(|it| it.is_ok_and(has_same_tree))
                })
    }

    pub(crate) fn visit(
        &self,
        sequence: &Sequence,
        mut visit: impl FnMut(&Transaction),
    ) -> io::Result<()> {
        let after = sequence.first.zxid.saturating_sub(1);
        let range = self.logs.range(self.ui, after, sequence.last.position.zxid);
        range.visit(&mut visit).map(drop)
    }

    /// Returns the snapshots from which the sequence continues, the newest first. `None` stands for
    /// the initial tree, of which ZooKeeper 3.4 writes no snapshot.
    fn bases(&self, sequence: &Sequence) -> Vec<(i64, Option<&Snapshot>)> {
        let first = sequence.first.zxid;
        let all = self.snapshots.iter().map(|(zxid, it)| (*zxid, Some(it)));
        let initial = FIRST_TRANSACTIONS.contains(&first).then_some((0, None));
        let preceding = all.clone().find(|it| it.0 < first).or(initial);
        // A snapshot from before a gap can seem to precede the first transaction of an epoch.
        let preceding =
            preceding.filter(|it| sequence.before_gap.is_none_or(|last| last.zxid < it.0));
        // So can one whose own epoch goes on in logs that have not been added.
        let preceding = preceding.filter(|it| !self.has_older_logs(sequence) || it.0 == first - 1);
        all.filter(|it| first <= it.0)
            .chain(preceding.filter(|it| follows(it.0, first)))
            .collect()
    }

    /// Returns the zxid of the oldest usable snapshot, and the earliest moment before which
    /// [`Self::tree_before`] finds a tree.
    pub(crate) fn earliest(
        &self,
        sequence: &Sequence,
    ) -> Result<(i64, LogPosition), TimelineError> {
        let mut oldest = None;
        for (zxid, snapshot) in self.bases(sequence).into_iter().rev() {
            oldest = match snapshot {
                Some(it) => self
                    .read(it, SnapshotFacts::read)?
                    .ok()
                    .map(|it| (zxid, it.highest_zxid.max(zxid))),
                None => Some((zxid, zxid)),
            };
            if oldest.is_some() {
                break;
            }
        }
        self.unless_older_logs(oldest.is_none() && self.has_older_logs(sequence))?;
        let (snapshot, reached) = oldest.ok_or(TimelineError::NoSnapshot)?;
        let reached = if sequence.starts_at(snapshot) {
            reached
        } else {
            reached.max(sequence.first.zxid)
        };
        let mut time = sequence.first.time;
        let contained = self.logs.range(self.ui, sequence.first.zxid, reached);
        contained.visit(&mut |it| time = time.max(it.time))?;
        let earliest = LogPosition {
            zxid: reached.saturating_add(1).max(sequence.first.zxid),
            time: time.saturating_add(1),
        };
        Ok((snapshot, earliest))
    }

    /// Replays the transactions before `moment` into an unnamed file in `folder`. The manifest says
    /// whether the result has the logged digest.
    pub(super) fn tree_before(
        &self,
        moment: Moment,
        source: &Source<'_>,
        folder: &Path,
    ) -> Result<Backup, TimelineError> {
        self.reach(moment)?;
        let sequence = self.sequence(Some(moment))?;
        let last = sequence.last.position;
        let is_known = match moment {
            Moment::Time(_) if self.committed.is_some() => true,
            _ => moment.is_reached_by(last.zxid.saturating_add(1), last.time.saturating_add(1)),
        };
        if sequence.first_excluded.is_none() && !is_known {
            return Err(match self.committed {
                Some(_) => TimelineError::NotYet(last),
                None => TimelineError::TooLate(last),
            });
        }
        let state = sequence.before_moment;
        let limit = sequence
            .first_excluded
            .map_or(last.zxid.saturating_add(1), |it| it.position.zxid);
        let mut bases = self.bases(&sequence);
        if state.is_none() {
            bases.retain(|it| moment == Moment::Transaction(limit) && sequence.starts_at(it.0));
        }
        // A snapshot can hold parts of later transactions, which only a digest is sure to reveal.
        if state.is_some_and(|it| it.digest.is_none()) {
            self.unless_older_logs(self.has_older_logs(&sequence))?;
            bases.reverse();
        }
        // A second snapshot shows whether a mismatch is the fault of the first.
        let mut mismatched: Option<Backup> = None;
        for base in bases {
            match self.replay(base, limit, state, source, folder)? {
                Some(it) if it.manifest.verified == Some(false) && mismatched.is_none() => {
                    mismatched = Some(it);
                }
                Some(backup) => {
                    if backup.manifest.verified == Some(true) {
                        self.confirm_end_of_epoch(&sequence, moment, base, source, folder)?;
                    }
                    return Ok(backup);
                }
                None => {}
            }
        }
        self.unless_older_logs(self.has_older_logs(&sequence))?;
        match (mismatched, sequence.before_gap) {
            (Some(backup), _) => Ok(backup),
            (None, Some(last)) if self.committed.is_none() && state.is_none() => {
                Err(TimelineError::TooLate(last))
            }
            (None, gap) => Err(TimelineError::TooEarly {
                earliest: self.earliest(&sequence)?.1,
                follows_gap: gap.is_some(),
            }),
        }
    }

    /// If the moment lies between two epochs, the zxids cannot show that the last log of the first is
    /// missing. The digest of the next transaction does.
    fn confirm_end_of_epoch(
        &self,
        sequence: &Sequence,
        moment: Moment,
        base: (i64, Option<&Snapshot>),
        source: &Source<'_>,
        folder: &Path,
    ) -> Result<(), TimelineError> {
        let Some((last, next)) = sequence.before_moment.zip(sequence.first_excluded) else {
            return Ok(());
        };
        let successor = last.position.zxid.saturating_add(1);
        if next.position.zxid == successor || moment == Moment::Transaction(successor) {
            return Ok(());
        }
        let limit = next.position.zxid.saturating_add(1);
        let replayed = self.replay(base, limit, Some(next), source, folder)?;
        match (replayed.and_then(|it| it.manifest.verified), self.committed) {
            (Some(false), None) => Err(TimelineError::TooLate(last.position)),
            (Some(false), Some(_)) => Err(TimelineError::Incomplete(last.position.zxid)),
            _ => Ok(()),
        }
    }

    /// Replays a snapshot up to `state`. Returns `None` if the snapshot is damaged, or has a part of
    /// transaction `limit` or of a later one.
    fn replay(
        &self,
        (zxid, snapshot): (i64, Option<&Snapshot>),
        limit: i64,
        state: Option<TreeState>,
        source: &Source<'_>,
        folder: &Path,
    ) -> Result<Option<Backup>, TimelineError> {
        if limit <= zxid {
            return Ok(None);
        }
        let (mut tree, own_digest) = match snapshot
            .map(|it| self.read(it, copy_snapshot))
            .transpose()?
        {
            None => (write_initial_tree(TempFile::new()?)?.finish()?, None),
            Some(Ok((tree, facts))) if facts.highest_zxid < limit => (tree, facts.digest),
            Some(Err(why)) if !why.is_damage() => return Err(why.into()),
            Some(_) => return Ok(None),
        };
        let (last, digest) = match state {
            Some(it) => (it.position.zxid, it.digest),
            None => (zxid, own_digest.map(|it| it.value)),
        };
        let history = self.logs.range(self.ui, zxid, last);
        let tree = &mut Metered::new(self.ui, &mut tree);
        Ok(Some(archive_writer::replay(
            source.clone(),
            tree,
            &history,
            digest,
            folder,
        )?))
    }
}

impl Sequence {
    /// Whether nothing can have happened between a snapshot and the first transaction. Otherwise,
    /// only the digest of that transaction can confirm the snapshot.
    fn starts_at(&self, snapshot: i64) -> bool {
        snapshot.saturating_add(1) == self.first.zxid
            || snapshot == 0 && FIRST_TRANSACTIONS.contains(&self.first.zxid)
    }

    fn start(first: &Transaction, preceding: Option<Self>) -> Self {
        Self {
            first: first.position(),
            last: TreeState {
                position: first.position(),
                digest: None,
            },
            before_gap: preceding.map(|it| it.last.position),
            before_moment: None,
            first_excluded: None,
        }
    }

    /// The first transaction that reaches the moment excludes all later ones, even if a new
    /// leader's clock gives them an earlier time.
    fn append(mut self, next: &Transaction, moment: Option<Moment>) -> Self {
        self.last = TreeState {
            position: next.position(),
            digest: next.digest_after(self.last.digest),
        };
        if moment.is_some_and(|it| it.is_reached_by(next.zxid, next.time)) {
            self.first_excluded.get_or_insert(self.last);
        }
        if self.first_excluded.is_none() {
            self.before_moment = Some(self.last);
        }
        self
    }
}
