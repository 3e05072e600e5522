//! Reads files that are named by flags, up to a size limit. `-` means standard input.

use std::fs::File;
use std::io;
use std::path::Path;

use crate::ensemble::text_input;
use crate::error::Error;
use crate::error::Kind;

/// The size limit in MiB. The contents are stored in a ConfigMap, which holds no more.
const MAX_SIZE_MIB: u64 = 1;

/// Returns the file's name for messages.
pub(crate) fn display_name(path: &Path) -> String {
    if is_standard_input(path) {
        "standard input".to_owned()
    } else {
        path.display().to_string()
    }
}

/// Reads and decodes the file.
///
/// # Errors
/// Fails if the file cannot be read, is too large, or is not text.
pub(crate) fn read_text(path: &Path) -> Result<String, Error> {
    text_input::decode(&read_bytes(path)?).map_err(|error| read_error(path, error))
}

/// Like [`read_text`], without decoding.
pub(crate) fn read_bytes(path: &Path) -> Result<Vec<u8>, Error> {
    let bytes = if is_standard_input(path) {
        text_input::read_at_most(io::stdin(), MAX_SIZE_MIB)
    } else {
        File::open(path).and_then(|file| text_input::read_at_most(file, MAX_SIZE_MIB))
    };
    bytes.map_err(|error| read_error(path, error))
}

fn read_error(path: &Path, error: io::Error) -> Error {
    Error::new(Kind::Usage, format!("cannot read {}", display_name(path))).caused_by(error)
}

pub(crate) fn write_error(path: &Path, error: io::Error) -> Error {
    if error.kind() == io::ErrorKind::BrokenPipe {
        return Error::new(Kind::BrokenPipe, error.to_string());
    }
    let text = format!("cannot write {}", path.display());
    Error::new(Kind::Usage, text).caused_by(error)
}

pub(crate) fn is_standard_input(path: &Path) -> bool {
    path == Path::new("-")
}
