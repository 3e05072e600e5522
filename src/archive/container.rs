//! Presents a `folder`, a `tar` or `zip` archive, or a single file as a list of files, which
//! `file_listing` classifies. Nothing is ever unpacked under its own name.

pub(super) mod file_listing;
mod folder;
mod sparse_tar;
mod tar;
mod zip;

use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::io::Read;
use std::io::Seek as _;
use std::ops::ControlFlow;

use crate::archive::compression::decompress;
use crate::archive::container::file_listing::Entry;
use crate::archive::container::file_listing::Listing;
use crate::archive::container::file_listing::Location;
use crate::archive::container::zip::Zip;
use crate::archive::encryption::Keys;
use crate::archive::format_detection;
use crate::archive::format_detection::Format;
use crate::archive::input_source::BackupSource;
use crate::archive::input_source::Metered;
use crate::archive::input_source::spool;
use crate::archive::read_error::ReadError;
use crate::ui::Ui;

pub(super) struct Container<'a> {
    ui: &'a Ui,
    kind: Kind,
    /// Whether a checksum of the container covers the content of all files.
    pub(super) has_checksum: bool,
}

enum Kind {
    Folder,
    Tar(File, Keys),
    Zip(File),
    /// A snapshot or a log.
    File(File, Keys),
}

impl<'a> Container<'a> {
    /// Lists the files. An archive is read to its end, so damage to it is reported before any file is interpreted.
    pub(super) fn open(ui: &'a Ui, source: &BackupSource) -> Result<(Self, Listing), ReadError> {
        if source.is_folder() {
            return Ok((
                Self {
                    ui,
                    kind: Kind::Folder,
                    has_checksum: false,
                },
                folder::list(&source.path)?,
            ));
        }
        let outer = Format::of(&format_detection::head(source.open()?)?);
        let (format, mut content) = decompress(Metered::new(ui, source.content()?))?;
        let (listing, kind) = match format {
            Format::Tar => (
                tar::list(content)?,
                Kind::Tar(source.open()?, source.keys.clone()),
            ),
            Format::Zip => {
                let file = if outer == Format::Zip {
                    source.open()?
                } else {
                    spool(content)?
                };
                (Zip::open(&file)?.list()?, Kind::Zip(file))
            }
            Format::Snapshot | Format::Log => {
                let name = source
                    .path
                    .file_name()
                    .unwrap_or_default()
                    .to_string_lossy();
                let mut listing = Listing::default();
                listing.add_file(name.into_owned(), Location::Index(0), 0, content)?;
                (listing, Kind::File(source.open()?, source.keys.clone()))
            }
            _ if outer.is_compressed() || outer == Format::Age => {
                // Damage near the start garbles the content, and the decoder often notices it only later.
                io::copy(&mut (&mut content).take(16 << 20), &mut io::sink())?;
                return Err(ReadError::Content(outer, format));
            }
            _ => return Err(ReadError::Format(format)),
        };
        let has_checksum = outer != Format::Tar;
        Ok((
            Self {
                ui,
                kind,
                has_checksum,
            },
            listing,
        ))
    }

    /// Wraps a snapshot that this process wrote.
    pub(super) fn of_snapshot(ui: &'a Ui, file: File) -> (Self, Entry) {
        let entry = Entry::new(String::new(), Location::Index(0), &[]);
        (
            Self {
                ui,
                kind: Kind::File(file, Keys::default()),
                has_checksum: true,
            },
            entry,
        )
    }

    pub(super) fn is_single_file(&self) -> bool {
        matches!(self.kind, Kind::File(..))
    }

    /// Reads one file, decompressed.
    pub(super) fn read<T>(
        &self,
        entry: &Entry,
        mut read: impl FnMut(Format, &mut dyn Read) -> Result<T, ReadError>,
    ) -> Result<T, ReadError> {
        let mut results = self.read_all(&[entry], |_, format, content| read(format, content))?;
        results.pop().ok_or_else(changed)
    }

    /// Reads several files, decompressed, in one pass and in the container's order. Links to one file are read once.
    pub(super) fn read_all<T>(
        &self,
        entries: &[&Entry],
        mut read: impl FnMut(&Entry, Format, &mut dyn Read) -> Result<T, ReadError>,
    ) -> Result<Vec<T>, ReadError> {
        let mut results = Vec::new();
        self.visit_all(entries, &mut |entry, format, content| {
            read(entry, format, content).map(|result| results.push(result))
        })?;
        Ok(results)
    }

    /// The body of `read_all`, which is compiled only once because it is not generic.
    fn visit_all(&self, entries: &[&Entry], read: &mut Visitor<'_>) -> Result<(), ReadError> {
        let mut visit = |entry: &Entry, stored: &mut dyn Read| {
            let content = decompress(Metered::new(self.ui, stored));
            match content.and_then(|(format, mut content)| read(entry, format, &mut content)) {
                Err(error) if !self.is_single_file() => Err(error.in_file(&entry.path)),
                result => result,
            }
        };
        let mut pending: BTreeMap<usize, &Entry> = BTreeMap::new();
        for entry in entries {
            match &entry.location {
                Location::Link(target) => {
                    return Err(ReadError::Link {
                        name: entry.path.clone(),
                        target: target.clone(),
                    });
                }
                Location::Path(path) => {
                    let file =
                        File::open(path).map_err(|why| ReadError::Io(why).in_file(&entry.path));
                    visit(entry, &mut file?)?;
                }
                Location::Index(index) => drop(pending.insert(*index, entry)),
            }
        }
        match &self.kind {
            Kind::Tar(file, keys) if !pending.is_empty() => {
                tar::walk(decompress(keys.decrypt(rewound(file)?)?)?.1, |member| {
                    if let Some(entry) = pending.remove(&member.index) {
                        visit(entry, member.content)?;
                    }
                    Ok(if pending.is_empty() {
                        ControlFlow::Break(())
                    } else {
                        ControlFlow::Continue(())
                    })
                })?;
            }
            Kind::Zip(file) => {
                let mut zip = Zip::open(file)?;
                while let Some((index, entry)) = pending.pop_first() {
                    visit(entry, &mut zip.content(index)?)?;
                }
            }
            Kind::File(file, keys) => {
                if let Some((_, entry)) = pending.pop_first() {
                    visit(entry, &mut keys.decrypt(rewound(file)?)?)?;
                }
            }
            Kind::Tar(..) | Kind::Folder => {}
        }
        pending.is_empty().then_some(()).ok_or_else(changed)
    }
}

type Visitor<'a> = dyn FnMut(&Entry, Format, &mut dyn Read) -> Result<(), ReadError> + 'a;

fn rewound(mut file: &File) -> io::Result<&File> {
    file.rewind().map(|()| file)
}

fn changed() -> ReadError {
    io::Error::other("it changed while it was read").into()
}
