//! The text of a file that a flag names; `-` is standard input. Must not know what it is for.

use std::io;
use std::path::Path;

use crate::error::Error;
use crate::error::Kind;

/// What some editors put before the text.
const BYTE_ORDER_MARK: char = '\u{feff}';

/// What a message calls it.
pub(crate) fn name(path: &Path) -> String {
    if is_standard_input(path) {
        "standard input".to_owned()
    } else {
        path.display().to_string()
    }
}

/// Its text.
///
/// # Errors
/// It cannot be read.
pub(super) fn text(path: &Path) -> Result<String, Error> {
    let text = if is_standard_input(path) {
        io::read_to_string(io::stdin())
    } else {
        std::fs::read_to_string(path)
    };
    let unreadable = || Error::new(Kind::Usage, format!("cannot read {}", name(path)));
    let text = text.map_err(|error| unreadable().caused_by(error))?;
    Ok(text.trim_start_matches(BYTE_ORDER_MARK).to_owned())
}

/// It cannot be written.
pub(crate) fn unwritten(path: &Path, error: io::Error) -> Error {
    if error.kind() == io::ErrorKind::BrokenPipe {
        return Error::new(Kind::BrokenPipe, error.to_string());
    }
    let text = format!("cannot write {}", path.display());
    Error::new(Kind::Usage, text).caused_by(error)
}

/// `-`
pub(crate) fn is_standard_input(path: &Path) -> bool {
    path == Path::new("-")
}
