//! Looks for newer data in the files that a server would not read: renamed logs, and folders that seem to be put aside.

use std::collections::BTreeMap;
use std::io::BufReader;
use std::io::Read as _;

use crate::archive::container::Container;
use crate::archive::container::file_listing::DATA_FOLDERS;
use crate::archive::container::file_listing::Entry;
use crate::archive::container::file_listing::Location;
use crate::archive::container::file_listing::MAX_LOG;
use crate::archive::container::file_listing::Role;
use crate::archive::format_detection::Format;
use crate::archive::incomplete_data::Flaw;
use crate::archive::layout_detection::DataDir;
use crate::archive::read_error::ReadError;
use crate::zookeeper::snapshot::txn_log;

/// `last` is the last transaction that was read.
pub(super) fn flaws(
    container: &Container<'_>,
    dir: &DataDir<'_>,
    last: i64,
) -> Result<Vec<Flaw>, ReadError> {
    let mut flaws: Vec<Flaw> = Vec::new();
    let mut reached: Vec<(String, i64)> = Vec::new();
    // Of the logs that begin no later than `last`, only the newest of each folder can go further.
    let mut newest: BTreeMap<&str, (i64, &Entry)> = BTreeMap::new();
    for &stray in &dir.strays {
        let may_be_data = stray.format != Format::Text;
        match (&stray.location, stray.role, first_zxid(stray)) {
            (Location::Link(target), ..)
                if dir.logs.is_empty() || DATA_FOLDERS.contains(&stray.name()) =>
            {
                flaws.push(Flaw::Link(stray.path.clone(), target.clone()));
            }
            (_, Role::Snapshot(zxid), _) if may_be_data => reached.push((stray.path.clone(), zxid)),
            (.., Some(zxid)) if may_be_data && last < zxid => {
                reached.push((stray.path.clone(), zxid));
            }
            (.., Some(zxid)) if stray.format == Format::Log => {
                let known = newest.entry(stray.folder()).or_insert((zxid, stray));
                if known.0 < zxid {
                    *known = (zxid, stray);
                }
            }
            _ => {}
        }
    }
    let logs: Vec<&Entry> = newest.into_values().map(|(_, entry)| entry).collect();
    reached.extend(container.read_all(&logs, |entry, _, content| {
        let mut zxid = 0;
        // Damage in a file that is not used does not matter.
        drop(txn_log::each(BufReader::new(content.take(MAX_LOG)), |it| {
            zxid = it.zxid;
        }));
        Ok((entry.path.clone(), zxid))
    })?);
    flaws.extend(
        reached
            .into_iter()
            .filter(|(_, zxid)| last < *zxid)
            .map(|(path, zxid)| Flaw::Ignored(path, zxid)),
    );
    Ok(flaws)
}

/// Reads the first zxid from the content, or else from a name such as `log.100000001.part`.
fn first_zxid(entry: &Entry) -> Option<i64> {
    entry.first_zxid.or_else(|| {
        let digits = entry
            .name()
            .strip_prefix("log.")?
            .split(['.', ' '])
            .next()?;
        i64::from_str_radix(digits, 16).ok()
    })
}
