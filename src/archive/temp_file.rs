//! An unnamed temporary file whose write errors name its folder, so that a full disk is never blamed on the backup.

use std::fs::File;
use std::io;
use std::io::Seek as _;
use std::io::Write;
use std::path::Path;
use std::path::PathBuf;

use crate::archive::read_error::ReadError;

pub(crate) struct TempFile {
    file: File,
    folder: PathBuf,
}

impl TempFile {
    pub(crate) fn new() -> io::Result<Self> {
        Self::new_in(&std::env::temp_dir())
    }

    pub(crate) fn new_in(folder: &Path) -> io::Result<Self> {
        Ok(Self {
            file: tempfile::tempfile_in(folder).map_err(|why| blame(folder, &why))?,
            folder: folder.to_owned(),
        })
    }

    /// Returns the file, positioned at its start.
    pub(crate) fn finish(mut self) -> io::Result<File> {
        self.file.rewind()?;
        Ok(self.file)
    }
}

impl Write for TempFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file
            .write(bytes)
            .map_err(|why| blame(&self.folder, &why))
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn blame(folder: &Path, why: &io::Error) -> io::Error {
    ReadError::TempFolder(folder.to_owned(), why.to_string()).into()
}
