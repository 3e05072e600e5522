//! Reads tar archives. It adds what the `tar` crate lacks: a limit on extended headers, a check of the archive's end, and the
//! sparse files of the pax format.

use std::cell::Cell;
use std::io;
use std::io::Read;
use std::ops::ControlFlow;

use tar::EntryType;

use crate::archive::container::file_listing::Listing;
use crate::archive::container::file_listing::Location;
use crate::archive::container::file_listing::MAX_NAME;
use crate::archive::container::sparse_tar::SparseHeader;
use crate::archive::format_detection::Format;
use crate::archive::read_error::ReadError;

/// The `tar` crate keeps an entry's long names, extended attributes and sparse map in memory.
const MAX_HEADERS: u64 = 1 << 20;

/// tar pads an archive to a multiple of its record size, which is 10 KiB by default.
const MAX_PADDING: u64 = 16 << 20;

/// One entry of an archive.
pub(super) struct Member<'a> {
    pub(super) index: usize,
    pub(super) content: &'a mut dyn Read,
    name: String,
    kind: EntryType,
    link: String,
    size: u64,
}

pub(super) fn list(input: impl Read) -> Result<Listing, ReadError> {
    let mut listing = Listing::default();
    walk(input, |member| {
        let path = listing.add_name(&member.name)?;
        match member.kind {
            EntryType::Directory | EntryType::XGlobalHeader => {}
            EntryType::Symlink => listing.add_link(path, member.link)?,
            EntryType::Link => listing.add_link(path, format!("/{}", member.link))?,
            _ => listing.add_file(
                path,
                Location::Index(member.index),
                member.size,
                member.content,
            )?,
        }
        Ok(ControlFlow::Continue(()))
    })?;
    listing.resolve_links();
    Ok(listing)
}

/// Visits the members in order. Unless `visit` stops it, it reads to the end, where a compressed stream has its checksum.
pub(super) fn walk(
    input: impl Read,
    mut visit: impl FnMut(Member<'_>) -> Result<ControlFlow<()>, ReadError>,
) -> Result<(), ReadError> {
    let state = State {
        position: Cell::new(0),
        limit: Cell::new(MAX_HEADERS),
        at_end: Cell::new(false),
    };
    let failed = |error: io::Error| match ReadError::decoding(Format::Tar, error) {
        ReadError::Damaged(Format::Tar) if state.at_end.get() => ReadError::Truncated(Format::Tar),
        other => other,
    };
    let mut archive = tar::Archive::new(Bounded {
        input,
        state: &state,
    });
    for (index, entry) in archive.entries().map_err(failed)?.enumerate() {
        let mut entry = entry.map_err(failed)?;
        let kind = entry.header().entry_type();
        let stored = match kind {
            EntryType::GNUSparse => entry.header().entry_size().map_err(failed)?,
            _ => entry.size(),
        };
        state.limit.set(
            state
                .position
                .get()
                .saturating_add(stored)
                .saturating_add(MAX_HEADERS),
        );
        let mut name = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
        let link =
            String::from_utf8_lossy(&entry.link_name_bytes().unwrap_or_default()).into_owned();
        let mut size = entry.size();
        let content: &mut dyn Read = match SparseHeader::of(&mut entry).map_err(failed)? {
            // Only the extended header of a sparse file has its real name, and no checksum covers that header.
            None if name.contains("GNUSparseFile.") => return Err(ReadError::Damaged(Format::Tar)),
            None => &mut entry,
            Some(mut sparse) => {
                name = sparse.name.take().unwrap_or(name);
                size = sparse.size;
                &mut sparse.expand(entry, stored).map_err(failed)?
            }
        };
        if visit(Member {
            index,
            content,
            name,
            kind,
            link,
            size,
        })?
        .is_break()
        {
            return Ok(());
        }
    }
    // The crate also stops silently at a cut between two entries, and at a header that was overwritten with zeros.
    if state.at_end.get() {
        return Err(ReadError::Truncated(Format::Tar));
    }
    check_padding(archive.into_inner().input)
}

/// Accepts zeros, and after them a message such as the one that `kubectl run --rm` appends.
fn check_padding(input: impl Read) -> Result<(), ReadError> {
    let mut rest = Vec::new();
    input.take(MAX_PADDING).read_to_end(&mut rest)?;
    let zeros = rest.iter().take_while(|byte| **byte == 0).count();
    match Format::of(&rest[zeros..]) {
        Format::Empty | Format::Text if (rest.len() as u64) < MAX_PADDING => Ok(()),
        _ => Err(ReadError::Damaged(Format::Tar)),
    }
}

struct State {
    position: Cell<u64>,
    /// The position by which the next entry's content must have begun.
    limit: Cell<u64>,
    at_end: Cell<bool>,
}

struct Bounded<'a, R> {
    input: R,
    state: &'a State,
}

impl<R: Read> Read for Bounded<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let State {
            position,
            limit,
            at_end,
        } = self.state;
        if limit.get() < position.get() {
            let text = format!(
                "the name or the attributes of a file in it exceed the limits of {MAX_NAME} bytes and 1Mi"
            );
            return Err(ReadError::Limit(text).into());
        }
        let count = self.input.read(buffer)?;
        position.set(position.get() + count as u64);
        at_end.set(count == 0 && !buffer.is_empty());
        Ok(count)
    }
}
