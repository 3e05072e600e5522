//! Lists a folder of this machine, at any depth and through links.

use std::fs::File;
use std::io;
use std::path::Path;

use walkdir::WalkDir;

use crate::archive::container::file_listing::DATA_FOLDERS;
use crate::archive::container::file_listing::Listing;
use crate::archive::container::file_listing::Location;
use crate::archive::container::file_listing::Role;
use crate::archive::container::file_listing::split;
use crate::archive::read_error::ReadError;

pub(super) fn list(root: &Path) -> Result<Listing, ReadError> {
    let mut listing = Listing::default();
    for item in WalkDir::new(root).follow_links(true).sort_by_file_name() {
        let path = match &item {
            Ok(entry) => entry.path(),
            Err(error) if error.loop_ancestor().is_some() => continue,
            Err(error) => error.path().unwrap_or(root),
        };
        let name = listing.add_name(&path.strip_prefix(root).unwrap_or(path).to_string_lossy())?;
        match add(&mut listing, path, &name) {
            Err(error) if name.is_empty() => return Err(error),
            // A volume has entries that only root may read, such as lost+found.
            Err(ReadError::Io(_)) if !may_hold_data(split(&name).1) => {}
            Err(error @ ReadError::Io(_)) => return Err(error.in_file(&name)),
            result => result?,
        }
    }
    Ok(listing)
}

fn add(listing: &mut Listing, path: &Path, name: &str) -> Result<(), ReadError> {
    let metadata = match (path.metadata(), path.read_link()) {
        (Err(error), Ok(target)) if error.kind() == io::ErrorKind::NotFound => {
            return listing.add_link(name.to_owned(), target.display().to_string());
        }
        (metadata, _) => metadata?,
    };
    if metadata.is_dir() {
        return Ok(path.read_dir().map(drop)?);
    }
    // Opening a named pipe would wait for a writer.
    if !metadata.is_file() {
        return Err(io::Error::other("it is not a regular file").into());
    }
    let location = Location::Path(path.canonicalize()?);
    listing.add_file(name.to_owned(), location, metadata.len(), File::open(path)?)
}

fn may_hold_data(name: &str) -> bool {
    Role::of(name) != Role::Other || DATA_FOLDERS.contains(&name)
}
