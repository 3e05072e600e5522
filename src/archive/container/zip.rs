//! Reads zip archives. Their checksums cover only the content, so the names and the number of files are cross-checked here.

use std::fs::File;
use std::io;
use std::io::BufReader;
use std::io::Read;
use std::io::Seek as _;
use std::io::SeekFrom;

use zip::ZipArchive;
use zip::result::ZipError;

use crate::archive::compression::Decoded;
use crate::archive::container::file_listing::Listing;
use crate::archive::container::file_listing::Location;
use crate::archive::container::file_listing::MAX_ENTRIES;
use crate::archive::container::file_listing::too_many_entries;
use crate::archive::format_detection;
use crate::archive::format_detection::Format;
use crate::archive::read_error::ReadError;

/// Signatures of APPNOTE.TXT, sections 4.3.12 and 4.3.16.
const CENTRAL_HEADER: &[u8] = b"PK\x01\x02";
const END: &[u8] = b"PK\x05\x06";

/// The size of the end record without its comment.
const END_SIZE: usize = 22;

pub(super) struct Zip<'a> {
    file: &'a File,
    archive: ZipArchive<&'a File>,
}

impl<'a> Zip<'a> {
    pub(super) fn open(mut file: &'a File) -> Result<Self, ReadError> {
        let longest_end = END_SIZE as u64 + u64::from(u16::MAX);
        file.seek(SeekFrom::Start(
            file.metadata()?.len().saturating_sub(longest_end),
        ))?;
        let mut tail = Vec::new();
        file.read_to_end(&mut tail)?;
        if !tail.windows(END_SIZE).any(|record| record.starts_with(END)) {
            return Err(ReadError::Truncated(Format::Zip));
        }
        let archive = ZipArchive::new(file).map_err(failed)?;
        Ok(Self { file, archive })
    }

    /// Lists the files, and reads each to its end for its checksum.
    pub(super) fn list(mut self) -> Result<Listing, ReadError> {
        if MAX_ENTRIES < self.archive.len() {
            return Err(too_many_entries());
        }
        let decoding = |error: io::Error| ReadError::decoding(Format::Zip, error);
        if self.count_central_headers().map_err(decoding)? != self.archive.len() {
            return Err(ReadError::Damaged(Format::Zip));
        }
        let mut listing = Listing::default();
        for index in 0..self.archive.len() {
            let mut entry = self.archive.by_index(index).map_err(failed)?;
            let name = entry.name_raw().to_vec();
            let path = listing.add_name(&String::from_utf8_lossy(&name))?;
            if entry.is_symlink() {
                let target = format_detection::head(&mut entry).map_err(decoding)?;
                listing.add_link(path, String::from_utf8_lossy(&target).into_owned())?;
            } else if !entry.is_dir() {
                listing.add_file(
                    path,
                    Location::Index(index),
                    entry.size(),
                    Decoded(Format::Zip, &mut entry),
                )?;
            }
            io::copy(&mut entry, &mut io::sink()).map_err(decoding)?;
            let local = local_name(self.file, entry.header_start()).map_err(decoding)?;
            // A name that is not ASCII may be stored in two encodings.
            if local.is_ascii() && local != name {
                return Err(ReadError::Damaged(Format::Zip));
            }
        }
        listing.resolve_links();
        Ok(listing)
    }

    pub(super) fn content(&mut self, index: usize) -> Result<impl Read, ReadError> {
        Ok(Decoded(
            Format::Zip,
            self.archive.by_index(index).map_err(failed)?,
        ))
    }

    fn count_central_headers(&self) -> io::Result<usize> {
        let mut directory = BufReader::new(self.file);
        directory.seek(SeekFrom::Start(self.archive.central_directory_start()))?;
        let mut header = [0; 46];
        let mut count = 0;
        loop {
            directory.read_exact(&mut header[..4])?;
            if !header.starts_with(CENTRAL_HEADER) {
                return Ok(count);
            }
            directory.read_exact(&mut header[4..])?;
            // The lengths of the name, the extra field and the comment.
            let lengths =
                [28, 30, 32].map(|at| i64::from(u16::from_le_bytes([header[at], header[at + 1]])));
            directory.seek_relative(lengths.iter().sum())?;
            count += 1;
        }
    }
}

/// The name in the header before a file's content (APPNOTE.TXT, section 4.3.7).
fn local_name(mut file: &File, start: u64) -> io::Result<Vec<u8>> {
    let mut header = [0; 30];
    file.seek(SeekFrom::Start(start))?;
    file.read_exact(&mut header)?;
    let mut name = vec![0; u16::from_le_bytes([header[26], header[27]]).into()];
    file.read_exact(&mut name)?;
    Ok(name)
}

fn failed(error: ZipError) -> ReadError {
    match error {
        ZipError::Io(error) => ReadError::decoding(Format::Zip, error),
        ZipError::UnsupportedArchive(_) | ZipError::CompressionMethodNotSupported(_) => {
            ReadError::Format(Format::Foreign(
                "a zip archive that is encrypted, split, or compressed by a rare method",
            ))
        }
        _ => ReadError::Damaged(Format::Zip),
    }
}
