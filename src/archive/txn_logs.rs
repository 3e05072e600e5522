//! The transactions that follow a snapshot. The logs are read and checked once, into a temporary file: an archive may hold them
//! in any order, and a running server may still append to them.
//! It also finds the gaps between their zxids, and holds the limit on the gaps that are recorded.

use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::io::BufReader;
use std::io::BufWriter;
use std::io::Read as _;
use std::io::Seek as _;
use std::io::SeekFrom;
use std::io::Write as _;
use std::ops::Range;

use crate::archive::container::Container;
use crate::archive::container::file_listing::Entry;
use crate::archive::container::file_listing::MAX_LOG;
use crate::archive::incomplete_data::Flaw;
use crate::archive::read_error::ReadError;
use crate::archive::temp_file::TempFile;
use crate::ensemble::moment::LogPosition;
use crate::ui::Progress;
use crate::ui::Ui;
use crate::ui::format::units::size;
use crate::zookeeper::snapshot::exact_from_fuzzy::History;
use crate::zookeeper::snapshot::transaction::Transaction;
use crate::zookeeper::snapshot::transaction::follows;
use crate::zookeeper::snapshot::txn_log;
use crate::zookeeper::snapshot::txn_log::BadLog;
use crate::zookeeper::snapshot::txn_log::Ending;

/// The number of gaps after which no more are recorded.
const MAX_GAPS: usize = 100;

const BUFFER_SIZE: usize = 256 << 10;

#[derive(Default)]
pub(super) struct Logs {
    /// The snapshot's zxid.
    start: i64,
    /// Each transaction's length and bytes, in a file for each batch of logs.
    spools: Vec<File>,
    segments: Vec<Segment>,
}

/// The transactions of one log.
struct Segment {
    name: String,
    /// The zxid of the log's first intact transaction, or else the one in its name.
    number: i64,
    first: Option<LogPosition>,
    spool: usize,
    bytes: Range<u64>,
    ending: Ending,
}

/// The result of checking that the transactions form one sequence.
#[derive(Default)]
pub(super) struct Continuity {
    pub(super) last: i64,
    /// The server's digest after the last transaction.
    pub(super) digest: Option<u64>,
    /// The size of the largest transaction.
    pub(super) largest: u64,
    pub(super) flaws: Vec<Flaw>,
    /// Odd endings of logs before a new epoch. The zxids cannot show whether something is missing there, but the digest can.
    pub(super) before_new_epoch: Vec<Flaw>,
    /// The expected zxids that did not occur.
    pub(super) unseen: BTreeSet<i64>,
}

impl Logs {
    /// Reads those of the sorted `logs` that may have transactions after `start`.
    pub(super) fn read(
        container: &Container<'_>,
        logs: &[(i64, &Entry)],
        start: i64,
    ) -> Result<Self, ReadError> {
        // A log whose name contradicts its first transaction is always read, and hides no other.
        let is_misnamed =
            |entry: &Entry| entry.first_zxid.is_some_and(|it| Some(it) != entry.zxid());
        let first = logs
            .iter()
            .filter(|(_, entry)| !is_misnamed(entry))
            .map(|(zxid, _)| *zxid)
            .rfind(|zxid| *zxid <= start.saturating_add(1));
        let entries: Vec<&Entry> = logs
            .iter()
            .filter(|(zxid, entry)| first <= Some(*zxid) || is_misnamed(entry))
            .map(|(_, entry)| *entry)
            .collect();
        Self::spool(container, &entries, start, Err)
    }

    /// Reads each log up to its first damage, which may lie far from the transactions of interest.
    pub(super) fn read_intact(
        container: &Container<'_>,
        logs: &[(i64, &Entry)],
    ) -> Result<Self, ReadError> {
        let entries: Vec<&Entry> = logs.iter().map(|(_, entry)| *entry).collect();
        Self::spool(container, &entries, 0, |why| {
            why.is_damage().then_some(Ending::Hole).ok_or(why)
        })
    }

    fn spool(
        container: &Container<'_>,
        entries: &[&Entry],
        start: i64,
        on_error: fn(ReadError) -> Result<Ending, ReadError>,
    ) -> Result<Self, ReadError> {
        let mut spool = BufWriter::with_capacity(BUFFER_SIZE, TempFile::new()?);
        let mut position = 0;
        let mut segments = container.read_all(entries, |entry, _, content| {
            let begin = position;
            let mut content = content.take(MAX_LOG + 1);
            let mut intact = txn_log::HEAD;
            let mut first: Option<LogPosition> = None;
            let ending = txn_log::read(
                BufReader::with_capacity(BUFFER_SIZE, &mut content),
                |transaction, bytes| {
                    first.get_or_insert(transaction.position());
                    intact += txn_log::FRAMING + bytes.len();
                    if start < transaction.zxid {
                        spool.write_all(&bytes.len().to_ne_bytes())?;
                        spool.write_all(bytes)?;
                        position += (size_of::<usize>() + bytes.len()) as u64;
                    }
                    Ok(())
                },
            );
            if content.limit() == 0 {
                return Err(ReadError::Limit(format!(
                    "it has more than {}, which is the limit",
                    size(MAX_LOG)
                )));
            }
            let ending = ending.map_err(|why| match why {
                BadLog::Sum(_) | BadLog::Malformed(..) => ReadError::LogRecord {
                    why,
                    intact,
                    name: entry.path.clone(),
                },
                other => other.into(),
            });
            Ok(Segment {
                name: entry.path.clone(),
                number: first.map(|it| it.zxid).or(entry.zxid()).unwrap_or(0),
                first,
                spool: 0,
                bytes: begin..position,
                ending: ending.or_else(on_error)?,
            })
        })?;
        segments.sort_by_key(|it| it.number);
        let spool = spool.into_inner().map_err(io::Error::from)?.finish()?;
        Ok(Self {
            start,
            spools: vec![spool],
            segments,
        })
    }

    pub(super) fn extend(&mut self, other: Self) {
        let offset = self.spools.len();
        self.spools.extend(other.spools);
        let moved = |it: Segment| Segment {
            spool: it.spool + offset,
            ..it
        };
        self.segments.extend(other.segments.into_iter().map(moved));
        self.segments.sort_by_key(|it| it.number);
    }

    /// Returns the position of the first transaction.
    pub(super) fn first(&self) -> Option<LogPosition> {
        self.segments.iter().find_map(|it| it.first)
    }

    pub(super) fn continuity(&self, expected: BTreeSet<i64>) -> io::Result<Continuity> {
        let mut result = Continuity {
            last: self.start,
            unseen: expected,
            ..Continuity::default()
        };
        let mut odd_endings: Vec<Flaw> = Vec::new();
        for segment in &self.segments {
            self.visit_segment(segment, result.last, |it, size| {
                if it.zxid == result.last + 1 {
                    odd_endings.clear();
                } else if follows(result.last, it.zxid) {
                    result.before_new_epoch.append(&mut odd_endings);
                } else if result.flaws.len() < MAX_GAPS {
                    result.flaws.append(&mut odd_endings);
                    result.flaws.push(Flaw::Gap(result.last, it.zxid));
                }
                result.digest = it.digest_after(result.digest);
                result.last = it.zxid;
                result.largest = result.largest.max(size as u64);
                result.unseen.remove(&it.zxid);
            })?;
            if segment.ending != Ending::Complete {
                odd_endings.push(Flaw::LogEnding(segment.name.clone(), segment.ending));
            }
        }
        result.flaws.append(&mut odd_endings);
        Ok(result)
    }

    /// Visits each transaction, and says whether damage directly precedes it. Returns whether damage
    /// follows the last one.
    pub(super) fn visit_with_damage(
        &self,
        mut visit: impl FnMut(&Transaction, bool),
    ) -> io::Result<bool> {
        let (mut last, mut is_damaged) = (self.start, false);
        for segment in &self.segments {
            last = self.visit_segment(segment, last, |it, _| {
                visit(it, std::mem::take(&mut is_damaged));
            })?;
            is_damaged |= segment.ending.error(last).is_some();
        }
        Ok(is_damaged)
    }

    /// Returns the transactions that follow `after`, up to and including `last`.
    pub(super) fn range<'a>(&'a self, ui: &'a Ui, after: i64, last: i64) -> impl History {
        LogRange {
            ui,
            logs: self,
            after,
            last,
        }
    }

    /// Visits the transactions after `last`, as logs may overlap. Returns the last zxid.
    fn visit_segment(
        &self,
        segment: &Segment,
        mut last: i64,
        mut visit: impl FnMut(&Transaction, usize),
    ) -> io::Result<i64> {
        let mut spool = BufReader::with_capacity(BUFFER_SIZE, &self.spools[segment.spool]);
        spool.seek(SeekFrom::Start(segment.bytes.start))?;
        let mut records = spool.take(segment.bytes.end - segment.bytes.start);
        let mut bytes: Vec<u8> = Vec::new();
        while 0 < records.limit() {
            let mut length = [0; size_of::<usize>()];
            records.read_exact(&mut length)?;
            bytes.resize(usize::from_ne_bytes(length), 0);
            records.read_exact(&mut bytes)?;
            let transaction = Transaction::decode(&bytes).map_err(io::Error::other)?;
            if last < transaction.zxid {
                last = transaction.zxid;
                visit(&transaction, bytes.len());
            }
        }
        Ok(last)
    }
}

impl History for Logs {
    fn visit(&self, visit: &mut dyn FnMut(&Transaction)) -> io::Result<i64> {
        let mut segments = self.segments.iter();
        segments.try_fold(self.start, |last, segment| {
            self.visit_segment(segment, last, |it, _| visit(it))
        })
    }
}

struct LogRange<'a> {
    ui: &'a Ui,
    logs: &'a Logs,
    after: i64,
    last: i64,
}

impl History for LogRange<'_> {
    fn visit(&self, visit: &mut dyn FnMut(&Transaction)) -> io::Result<i64> {
        let (mut progress, mut visited) = (Progress::transient(self.ui), self.after);
        let segments = self.logs.segments.iter();
        for segment in segments.filter(|it| it.number <= self.last && self.after < self.last) {
            visited = self.logs.visit_segment(segment, visited, |it, _| {
                if it.zxid <= self.last {
                    progress.count("replayed", || format!("up to {:#x}", it.zxid));
                    visit(it);
                }
            })?;
        }
        Ok(self.last)
    }
}
