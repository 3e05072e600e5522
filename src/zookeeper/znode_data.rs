//! Holds the data of znodes that `znode cp` has yet to write. Beyond a fixed memory limit, it goes
//! to a temporary file.

use std::borrow::Cow;
use std::fs::File;
use std::io;
use std::io::Read as _;
use std::io::Seek as _;
use std::io::SeekFrom;
use std::io::Write as _;
use std::path::Path;
use std::sync::Arc;

/// A copy of up to this size needs no temporary file.
const MEMORY_BYTES: usize = 16 << 20;

#[derive(Clone, Debug)]
pub(crate) enum ZnodeData {
    Memory(Vec<u8>),
    /// A user's file, with the size that it had when the copy was planned.
    File(Box<Path>, usize),
    /// An offset and a size in a temporary file.
    Spilled(Arc<File>, u64, usize),
}

impl ZnodeData {
    pub(crate) fn size(&self) -> usize {
        match self {
            Self::Memory(bytes) => bytes.len(),
            Self::File(_, size) | Self::Spilled(_, _, size) => *size,
        }
    }

    pub(crate) fn read(&self) -> io::Result<Cow<'_, [u8]>> {
        let mut bytes = Vec::new();
        match self {
            Self::Memory(bytes) => return Ok(bytes.into()),
            Self::File(path, size) => File::open(path)?
                .take(*size as u64 + 1)
                .read_to_end(&mut bytes)?,
            Self::Spilled(file, offset, size) => {
                let mut file = file.as_ref();
                file.seek(SeekFrom::Start(*offset))?;
                file.take(*size as u64).read_to_end(&mut bytes)?
            }
        };
        if bytes.len() != self.size() {
            return Err(io::Error::other("the file changed during the copy"));
        }
        Ok(bytes.into())
    }
}

/// Unreadable data differs from everything, so that the attempt to write it reports the error.
impl PartialEq for ZnodeData {
    fn eq(&self, other: &Self) -> bool {
        self.size() == other.size()
            && matches!((self.read(), other.read()), (Ok(a), Ok(b)) if a == b)
    }
}

/// Decides where the data of one copy is kept.
#[derive(Default)]
pub(crate) struct DataStore {
    in_memory: usize,
    /// It has no name, so it disappears however the process ends.
    spill: Option<Arc<File>>,
}

impl DataStore {
    /// Reserves memory, and returns whether there was enough.
    pub(crate) fn reserve(&mut self, size: usize) -> bool {
        let fits = size <= MEMORY_BYTES - self.in_memory;
        if fits {
            self.in_memory += size;
        }
        fits
    }

    pub(crate) fn keep(&mut self, bytes: Vec<u8>) -> io::Result<ZnodeData> {
        if self.reserve(bytes.len()) {
            return Ok(ZnodeData::Memory(bytes));
        }
        let spill = match &mut self.spill {
            Some(file) => file,
            missing => missing.insert(tempfile::tempfile()?.into()),
        };
        let mut file: &File = spill;
        let offset = file.seek(SeekFrom::End(0))?;
        file.write_all(&bytes)?;
        Ok(ZnodeData::Spilled(spill.clone(), offset, bytes.len()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn data_beyond_the_budget_leaves_memory() {
        let mut store = DataStore::default();
        assert!(store.reserve(MEMORY_BYTES - 3));
        let texts = ["one", "two", "three"];
        let kept = texts.map(|it| store.keep(it.into()).unwrap());
        assert!(matches!(
            kept,
            [
                ZnodeData::Memory(_),
                ZnodeData::Spilled(..),
                ZnodeData::Spilled(..)
            ]
        ));
        assert_eq!(
            kept.map(|it| it.read().unwrap().into_owned()),
            texts.map(Vec::from)
        );
    }

    #[test]
    fn a_file_must_keep_its_size() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, "abc").unwrap();
        let is_read =
            [2, 3, 4].map(|size| ZnodeData::File(file.path().into(), size).read().is_ok());
        assert_eq!(is_read, [false, true, false]);
    }
}
