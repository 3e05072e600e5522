//! What a server has on its disk: the folder `version-2`, or a tar archive of it. As the server itself does when it starts
//! (`FileTxnSnapLog.restore`), it takes the newest whole snapshot, and every transaction that was logged after it.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::io::BufReader;
use std::io::Read;
use std::io::Seek as _;
use std::path::Path;
use std::path::PathBuf;

use crate::engine::archive::compression::uncompressed;
use crate::engine::archive::given::Given;
use crate::engine::archive::no_backup::NoBackup;
use crate::zookeeper::copy::exact::Since;
use crate::zookeeper::copy::file::BadSnapshot;
use crate::zookeeper::copy::file::Reader;
use crate::zookeeper::copy::log;
use crate::zookeeper::copy::log::BadLog;
use crate::zookeeper::copy::transaction::Transaction;
use crate::zookeeper::copy::transaction::follows;
use crate::zookeeper::copy::tree::Part;

/// How servers call that folder.
const FOLDER: &str = "version-2";

/// How many snapshots are looked at: a server keeps all unless it is told otherwise.
const NEWEST: usize = 3;

/// Where the files are.
pub(crate) enum Files {
    Folder(PathBuf),
    /// A tar archive, and the folders in it that have other data.
    Archive(File, BTreeSet<PathBuf>),
}

/// The tree of a snapshot, in a file that has no name.
struct Tree {
    file: File,
    /// The last transaction that it has at least.
    zxid: i64,
    /// The last transaction that it may have parts of.
    last: i64,
}

impl Files {
    /// Those that were named.
    ///
    /// # Errors
    /// They are not there, or are those of several servers.
    pub(crate) fn of(given: &Given) -> Result<Self, NoBackup> {
        if !given.is_folder() {
            return Self::archive(given.open()?);
        }
        let inner = Some(given.path.join(FOLDER)).filter(|it| it.is_dir());
        Ok(Self::Folder(inner.unwrap_or_else(|| given.path.clone())))
    }

    /// Those in a tar archive. What is beside a folder `version-2`, or further down, is older data that someone put aside, as a
    /// restore does; but logs may have a `version-2` of their own (`dataLogDir`).
    ///
    /// # Errors
    /// It is none, or has the data of several servers.
    pub(crate) fn archive(mut file: File) -> Result<Self, NoBackup> {
        let [mut own, mut snapshots, mut logs] = [(); 3].map(|()| BTreeSet::new());
        entries(&mut file, |path, _| {
            let (name, within) = (name(path), || folder(path).to_owned());
            own.extend(
                path.ancestors()
                    .find(|it| it.ends_with(FOLDER))
                    .map(Path::to_owned),
            );
            snapshots.extend(name.starts_with("snapshot.").then(within));
            logs.extend(number(&name, "log").map(|_| within()));
            Ok(())
        })?;
        let is_aside = |it: &PathBuf| {
            let is_for_logs = own.contains(it) && !snapshots.contains(it);
            !is_for_logs
                && own
                    .iter()
                    .any(|own| own != it && it.starts_with(folder(own)))
        };
        let aside = snapshots.union(&logs).filter(|it| is_aside(it));
        let aside: BTreeSet<PathBuf> = aside.cloned().collect();
        at_most_one(&snapshots - &aside)?;
        at_most_one(&logs - &aside)?;
        Ok(Self::Archive(file, aside))
    }

    /// The tree of the newest snapshot, and what was written after it, as far as it is there.
    ///
    /// # Errors
    /// There is no whole snapshot; a log is damaged.
    pub(crate) fn read(mut self) -> Result<(File, Since), NoBackup> {
        let (tree, logs) = self.newest()?;
        let first = logs.range(..=tree.zxid).next_back().copied();
        let (mut later, mut is_damaged) = (BTreeMap::new(), false);
        self.each(|name, file| {
            if number(name, "log").is_none_or(|number| Some(number) < first) {
                return Ok(());
            }
            let add = |it: Transaction| {
                if tree.zxid < it.zxid {
                    later.insert(it.zxid, it);
                }
            };
            match log::each(BufReader::new(file), add) {
                Err(BadLog::Behind(_) | BadLog::Cut(_)) => is_damaged = true,
                read => read.map_err(|why| NoBackup::Log(name.to_owned(), why))?,
            }
            Ok(())
        })?;
        let mut since = Since {
            zxid: tree.zxid,
            transactions: later.into_values().collect(),
            ..Since::default()
        };
        since.incomplete =
            is_damaged || logs.is_empty() || since.last() < tree.last || has_gap(&since);
        Ok((tree.file, since))
    }

    /// The epoch of the last leader that the server was in sync with; none if it never had data.
    ///
    /// # Errors
    /// They cannot be read.
    pub(crate) fn epoch(&mut self) -> Result<Option<u32>, NoBackup> {
        let (mut epoch, mut has_data) = (String::new(), false);
        self.each(|name, file| {
            has_data |=
                name.starts_with("log.") || name.starts_with("snapshot.") && name != "snapshot.0";
            if name == "currentEpoch" {
                file.take(20).read_to_string(&mut epoch)?;
            }
            Ok(())
        })?;
        let epoch = epoch.trim().parse().unwrap_or(0);
        Ok((has_data || 0 < epoch).then_some(epoch))
    }

    /// The newest snapshot that is whole, and the numbers of all logs: a server that was stopped while it wrote a snapshot goes on
    /// from the one before.
    fn newest(&mut self) -> Result<(Tree, BTreeSet<i64>), NoBackup> {
        let (mut snapshots, mut logs) = (BTreeMap::new(), BTreeSet::new());
        let mut packed = None;
        self.each(|name, file| {
            if name == "manifest.json" {
                return Err(NoBackup::Backup);
            }
            logs.extend(number(name, "log"));
            let unpacked = name.strip_suffix(".gz");
            if let Some(zxid) = name
                .strip_suffix(".snappy")
                .and_then(|it| number(it, "snapshot"))
            {
                packed = packed.max(Some(zxid));
            }
            let Some(zxid) = number(unpacked.unwrap_or(name), "snapshot") else {
                return Ok(());
            };
            let oldest = snapshots.first_key_value().map(|(oldest, _)| *oldest);
            if snapshots.len() == NEWEST && Some(zxid) < oldest {
                return Ok(());
            }
            let mut copy = tempfile::tempfile()?;
            io::copy(&mut uncompressed(file)?, &mut copy)?;
            snapshots.insert(zxid, copy);
            if NEWEST < snapshots.len() {
                snapshots.pop_first();
            }
            Ok(())
        })?;
        if let Some(zxid) = packed.filter(|it| snapshots.keys().all(|zxid| zxid < it)) {
            return Err(NoBackup::Snappy(format!("snapshot.{zxid:x}.snappy")));
        }
        let mut why = NoBackup::Other;
        for (zxid, mut file) in snapshots.into_iter().rev() {
            match last(&mut file) {
                Ok(last) => {
                    let last = last.max(zxid);
                    return Ok((Tree { file, zxid, last }, logs));
                }
                Err(error) => why = NoBackup::Snapshot(format!("snapshot.{zxid:x}"), error),
            }
        }
        Err(why)
    }

    /// Each file by its name.
    fn each(
        &mut self,
        mut each: impl FnMut(&str, &mut dyn Read) -> Result<(), NoBackup>,
    ) -> Result<(), NoBackup> {
        match self {
            Self::Folder(path) => {
                for file in path.read_dir()? {
                    let path = file?.path();
                    if path.is_file() {
                        each(&name(&path), &mut File::open(&path)?)?;
                    }
                }
            }
            Self::Archive(file, others) => entries(file, |path, file| {
                if others.contains(folder(path)) {
                    return Ok(());
                }
                each(&name(path), file)
            })?,
        }
        Ok(())
    }
}

/// Each file of a tar archive by its path.
fn entries(
    archive: &mut File,
    mut each: impl FnMut(&Path, &mut dyn Read) -> Result<(), NoBackup>,
) -> Result<(), NoBackup> {
    archive.rewind()?;
    let mut archive = tar::Archive::new(uncompressed(archive)?);
    for (place, file) in archive.entries()?.enumerate() {
        // What tar says of any other file quotes its bytes.
        let mut file = file.map_err(|why| match place {
            0 => NoBackup::Other,
            _ => NoBackup::Io(why),
        })?;
        let path = file.path()?.into_owned();
        each(&path, &mut file)?;
    }
    Ok(())
}

fn at_most_one(mut folders: BTreeSet<PathBuf>) -> Result<(), NoBackup> {
    match folders.pop_first().zip(folders.pop_first()) {
        Some((one, other)) => Err(NoBackup::Several(one, other)),
        None => Ok(()),
    }
}

fn folder(file: &Path) -> &Path {
    file.parent().unwrap_or(file)
}

/// Checks a snapshot; gives the transaction after which its digest was counted, or 0.
fn last(snapshot: &mut File) -> Result<i64, BadSnapshot> {
    snapshot.rewind()?;
    let mut reader = Reader::new(snapshot)?;
    while reader.part()? != Part::End {}
    Ok(reader.digest()?.map_or(0, |digest| digest.zxid))
}

/// Whether transactions are missing between others.
fn has_gap(since: &Since) -> bool {
    let mut last = since.zxid;
    let mut all = since.transactions.iter();
    all.any(|it| !follows(std::mem::replace(&mut last, it.zxid), it.zxid))
}

fn name(path: &Path) -> String {
    let name = path.file_name().unwrap_or_default();
    name.to_string_lossy().into_owned()
}

/// `snapshot.100000003`, `log.100000004`: a transaction's number in hexadecimal.
fn number(name: &str, kind: &str) -> Option<i64> {
    let number = name.strip_prefix(kind)?.strip_prefix('.')?;
    i64::from_str_radix(number, 16).ok()
}
