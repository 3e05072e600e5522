//! Writes the report file atomically, and never over a backup.

use std::fs::File;
use std::io;
use std::io::Write as _;
use std::path::Path;
use std::path::PathBuf;

use regex::bytes::Regex;

use crate::archive::compression::decompress;
use crate::archive::format_detection;
use crate::archive::format_detection::Format;
use crate::engine::output_path_checks;
use crate::engine::output_path_checks::OutputKind;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file_argument::write_error;
use crate::ui::Ui;

/// Resolves the output path and its kind. `name` is the file name to use in a folder.
pub(super) fn destination(
    ui: &Ui,
    named: PathBuf,
    name: &str,
) -> Result<(PathBuf, OutputKind), Error> {
    output_path_checks::check_local(&named)?;
    let path = if output_path_checks::is_folder(&named) {
        named.join(name)
    } else {
        named
    };
    let target = OutputKind::of(ui, &path, "a report")?;
    if target == OutputKind::File {
        tempfile::tempfile_in(output_path_checks::folder_of(&path))
            .map_err(|why| write_error(&path, why))?;
        if File::open(&path).is_ok_and(|it| may_hold_data(&it)) {
            let text = format!(
                "{} is not replaced: it is not a report, and may be a backup",
                path.display()
            );
            return Err(Error::new(Kind::Refused, text).hint("name another file, or a folder"));
        }
    }
    Ok((path, target))
}

/// Treats any archive other than a report as data, because even a damaged backup may be the last
/// copy.
fn may_hold_data(file: &File) -> bool {
    match decompress(file) {
        Ok((Format::Tar, content)) => {
            // A tar archive starts with the name of its first file.
            let head = format_detection::head(content).unwrap_or_default();
            !Regex::new(r"^[a-z0-9.-]+-report-\d{8}-\d{6}/").is_ok_and(|it| it.is_match(&head))
        }
        Ok((format, _)) => format.is_readable(),
        Err(_) => true,
    }
}

pub(super) fn write(path: &Path, target: OutputKind, bytes: &[u8]) -> io::Result<()> {
    if target == OutputKind::Stream {
        return File::options().write(true).open(path)?.write_all(bytes);
    }
    let mut draft = output_path_checks::temp_file_beside(path)?;
    draft.as_file_mut().write_all(bytes)?;
    draft.as_file().sync_all()?;
    draft.persist(path)?;
    Ok(())
}
