//! The parts of a backup, or of what a server has on its disk, one after the other. Must not know what they are wanted for.

use std::io::Read;

use crate::engine::archive;
use crate::engine::archive::given::Given;
use crate::engine::archive::no_backup::NoBackup;
use crate::engine::archive::no_backup::Unfit;
use crate::error::Error;
use crate::error::Kind;
use crate::view::backup::BackupView;
use crate::zookeeper::copy::file::Digest;
use crate::zookeeper::copy::file::Reader;
use crate::zookeeper::copy::tree::Part;

/// How the files begin that servers write.
const SNAPSHOT: &[u8] = b"ZKSN";

/// What is known once all parts are read.
pub(crate) struct Sums {
    /// The digest behind the nodes.
    pub(crate) digest: Option<Digest>,
    /// A node whose access list is missing.
    pub(crate) unlisted: Option<String>,
    /// None of a single snapshot.
    pub(crate) manifest: Option<BackupView>,
}

impl Sums {
    /// Whether it is known to be of no single moment.
    pub(crate) fn is_inexact(&self) -> bool {
        self.digest.is_some_and(|it| !it.holds)
            || self.manifest.as_ref().is_some_and(|it| !it.exact)
    }

    /// Whether it is known not to be what the server had.
    pub(crate) fn may_lack_data(&self) -> bool {
        self.manifest.as_ref().and_then(|it| it.verified) == Some(false)
    }
}

/// Goes through all parts.
///
/// # Errors
/// The file is damaged, or something else.
pub(crate) fn each(given: &Given, each: impl FnMut(Part)) -> Result<Sums, Error> {
    walk(given, each).map_err(|why| {
        let text = format!("cannot read the backup {}", given.name());
        Error::new(Kind::Usage, text).caused_by(why)
    })
}

fn walk(given: &Given, mut each: impl FnMut(Part)) -> Result<Sums, Unfit> {
    if let Some(mut snapshot) = given.beginning_with(SNAPSHOT).map_err(NoBackup::Io)? {
        return parts(&mut snapshot, &mut each);
    }
    archive::read(given, |manifest, snapshot| {
        let sums = parts(snapshot, &mut each)?;
        sums.digest.filter(|it| it.holds).ok_or(Unfit::Digest)?;
        let manifest = Some(manifest.clone());
        Ok(Sums { manifest, ..sums })
    })
}

fn parts(snapshot: &mut dyn Read, each: &mut dyn FnMut(Part)) -> Result<Sums, Unfit> {
    let mut reader = Reader::new(snapshot)?;
    loop {
        match reader.part()? {
            Part::End => break,
            part => each(part),
        }
    }
    Ok(Sums {
        unlisted: reader.unlisted().map(str::to_owned),
        digest: reader.digest()?,
        manifest: None,
    })
}
