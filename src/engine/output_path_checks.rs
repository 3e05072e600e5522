//! The rules for the file that `backup -o` and `report -o` write.

use std::io;
use std::path::Path;

use tempfile::NamedTempFile;

use crate::engine::private_file;
use crate::error::Error;
use crate::error::Kind;
use crate::ui::Ui;

/// The kind of destination that an output path refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OutputKind {
    Stdout,
    /// A device, a pipe or an open file descriptor, which is written to and never replaced.
    Stream,
    /// A file that gets its name only when it is complete.
    File,
}

impl OutputKind {
    /// Classifies `path`. `what` names the content in the error message.
    pub(crate) fn of(ui: &Ui, path: &Path, what: &str) -> Result<Self, Error> {
        if path != Path::new("-") {
            let is_descriptor = ["/dev/stdout", "/dev/fd", "/proc/self/fd"]
                .iter()
                .any(|it| path.starts_with(it));
            let is_special = is_descriptor || path.metadata().is_ok_and(|it| !it.is_file());
            return Ok(if is_special { Self::Stream } else { Self::File });
        }
        if ui.stdout_is_terminal() {
            let error = Error::new(Kind::Usage, format!("{what} is not for a terminal to show"));
            return Err(error.hint("name a file: -o FILE"));
        }
        Ok(Self::Stdout)
    }
}

/// Rejects URLs, and the format names that `-o` accepts in other verbs.
pub(crate) fn check_local(path: &Path) -> Result<(), Error> {
    let text = path.to_string_lossy();
    let (what, hint) = match text.split_once("://") {
        Some((scheme, _)) => (
            format!("cannot write to {scheme}://"),
            "pipe -o - into that store's own tool".to_owned(),
        ),
        None if ["json", "yaml", "wide"].contains(&&*text) => (
            format!("-o names a file here, and {text} is a format"),
            format!("for a file of that name: -o ./{text}"),
        ),
        None => return Ok(()),
    };
    Err(Error::new(Kind::Usage, what).hint(hint))
}

/// A path that ends with a separator means a folder, and an empty one the current folder.
pub(crate) fn is_folder(path: &Path) -> bool {
    let text = path.to_string_lossy();
    text.is_empty() || text.ends_with(std::path::is_separator) || path.is_dir()
}

pub(crate) fn folder_of(path: &Path) -> &Path {
    path.parent()
        .filter(|it| !it.as_os_str().is_empty())
        .unwrap_or(Path::new("."))
}

/// Creates a hidden file beside `path` that only its owner can read. It is deleted unless it is persisted.
pub(crate) fn temp_file_beside(path: &Path) -> io::Result<NamedTempFile> {
    private_file::new_in(folder_of(path))
}
