//! Writes the file of a report as safely as that of a backup, and never in its place.

use std::fs::File;
use std::io;
use std::io::Write as _;
use std::path::Path;
use std::path::PathBuf;

use regex::bytes::Regex;

use crate::backup::compression::decompress;
use crate::backup::format;
use crate::backup::format::Format;
use crate::engine::output_file;
use crate::engine::output_file::Target;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file::unwritten;
use crate::ui::Ui;

/// Returns the file and how it is written. In a folder, it gets this name.
pub(super) fn destination(ui: &Ui, named: PathBuf, name: &str) -> Result<(PathBuf, Target), Error> {
    output_file::check_local(&named)?;
    let path = if output_file::is_folder(&named) {
        named.join(name)
    } else {
        named
    };
    let target = Target::of(ui, &path, "a report")?;
    if target == Target::File {
        tempfile::tempfile_in(output_file::folder_of(&path))
            .map_err(|why| unwritten(&path, why))?;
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

/// Any archive that is not a report counts, as even a damaged backup may be the last copy.
fn may_hold_data(file: &File) -> bool {
    match decompress(file) {
        Ok((Format::Tar, content)) => {
            // A tar archive starts with the name of its first file.
            let head = format::head(content).unwrap_or_default();
            !Regex::new(r"^[a-z0-9.-]+-report-\d{8}-\d{6}/").is_ok_and(|it| it.is_match(&head))
        }
        Ok((format, _)) => format.is_readable(),
        Err(_) => true,
    }
}

pub(super) fn write(path: &Path, target: Target, bytes: &[u8]) -> io::Result<()> {
    if target == Target::Stream {
        return File::options().write(true).open(path)?.write_all(bytes);
    }
    let mut draft = output_file::draft(path)?;
    draft.as_file_mut().write_all(bytes)?;
    draft.as_file().sync_all()?;
    draft.persist(path)?;
    Ok(())
}
