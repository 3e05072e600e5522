//! Expands a sparse file of a pax archive (GNU tar manual, "Storing Sparse Files", versions 0.0, 0.1 and 1.0). Transaction logs
//! are sparse, and the tar of macOS stores them this way by default.

use std::io;
use std::io::Read;

const BLOCK: usize = 512;
const MAX_MAP: usize = 1 << 20;

/// The `GNU.sparse` records of an entry.
pub(super) struct SparseHeader {
    pub(super) name: Option<String>,
    pub(super) size: u64,
    /// The offset and the length of each stored region, in turn. Version 1.0 has them before the content instead.
    map: Vec<u64>,
}

pub(super) struct SparseFile<R> {
    stored: R,
    position: u64,
    /// The remaining ends of holes and of stored regions, last first. The file ends with a hole, which may be empty.
    ends: Vec<u64>,
}

impl SparseHeader {
    pub(super) fn of(entry: &mut tar::Entry<'_, impl Read>) -> io::Result<Option<Self>> {
        if !entry.header().entry_type().is_file() {
            return Ok(None);
        }
        let mut name = None;
        let mut size = None;
        let mut map = Vec::new();
        // The crate cannot parse a binary extended attribute that has a line break; those of sparse files are text.
        for record in entry.pax_extensions()?.into_iter().flatten().flatten() {
            let value = record.value_bytes();
            match record.key_bytes().strip_prefix(b"GNU.sparse.") {
                Some(b"name") => name = Some(String::from_utf8_lossy(value).into_owned()),
                Some(b"size" | b"realsize") => size = Some(number(value)?),
                Some(b"map" | b"offset" | b"numbytes") => {
                    for text in value.split(|byte| *byte == b',') {
                        map.push(number(text)?);
                    }
                }
                _ => {}
            }
        }
        Ok(size.map(|size| Self { name, size, map }))
    }

    /// Returns the file with its holes. `length` is the size of `stored`.
    pub(super) fn expand<R: Read>(
        self,
        stored: R,
        length: u64,
    ) -> io::Result<SparseFile<io::Take<R>>> {
        let mut stored = stored.take(length);
        let map = if self.map.is_empty() {
            read_map(&mut stored)?
        } else {
            self.map
        };
        let regions = map.as_chunks::<2>().0;
        let bounds = regions
            .iter()
            .flat_map(|[offset, length]| [*offset, offset.saturating_add(*length)]);
        let mut ends: Vec<u64> = bounds.chain([self.size]).collect();
        let total = regions
            .iter()
            .fold(0_u64, |sum, [_, length]| sum.saturating_add(*length));
        if !ends.is_sorted() || total != stored.limit() {
            return Err(io::ErrorKind::InvalidData.into());
        }
        ends.reverse();
        Ok(SparseFile {
            stored,
            position: 0,
            ends,
        })
    }
}

/// The map of version 1.0 has one number per line, starts with the count of regions, and is padded to whole blocks.
fn read_map(stored: &mut impl Read) -> io::Result<Vec<u64>> {
    let mut numbers: Vec<u64> = Vec::new();
    let mut line: Vec<u8> = Vec::new();
    for _ in 0..MAX_MAP / BLOCK {
        let mut block = [0; BLOCK];
        stored.read_exact(&mut block)?;
        for byte in block {
            if byte != b'\n' {
                line.push(byte);
                continue;
            }
            numbers.push(number(&std::mem::take(&mut line))?);
            if numbers[0].saturating_mul(2) < numbers.len() as u64 {
                return Ok(numbers.split_off(1));
            }
        }
    }
    Err(io::ErrorKind::InvalidData.into())
}

fn number(text: &[u8]) -> io::Result<u64> {
    String::from_utf8_lossy(text)
        .parse()
        .map_err(io::Error::other)
}

impl<R: Read> Read for SparseFile<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.ends.pop_if(|end| *end <= self.position).is_some() {}
        let left = self.ends.last().map_or(0, |end| end - self.position);
        let count = match self.ends.len() % 2 {
            0 => (&mut self.stored).take(left).read(buffer)?,
            _ => io::repeat(0).take(left).read(buffer)?,
        };
        self.position += count as u64;
        Ok(count)
    }
}
