//! A backup that the user named. It is read more than once: what comes from standard input or from a bucket is kept in a file that has
//! no name, and is gone when the process ends.

use std::fs::File;
use std::io;
use std::io::Read;
use std::io::Seek as _;
use std::path::Path;
use std::path::PathBuf;

use crate::cluster::bucket::address::Address;
use crate::engine::archive::bucket;
use crate::engine::archive::compression::uncompressed;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::backup::Endpoint;
use crate::flags::file;
use crate::ui::Progress;
use crate::ui::Ui;
use crate::ui::format::age::size;

/// How many files of a folder are named.
const SHOWN: usize = 10;

/// A file or a folder.
pub(crate) struct Given {
    /// As the user wrote it.
    pub(crate) path: PathBuf,
    kept: Option<File>,
}

impl Given {
    /// What the user named: a path, `-` for standard input, or `s3://BUCKET/KEY`.
    ///
    /// # Errors
    /// It cannot be fetched, or not be kept.
    pub(crate) async fn new(ui: &Ui, path: &Path, endpoint: &Endpoint) -> Result<Self, Error> {
        let address = bucket::address(path)?;
        if address.is_none() && !file::is_standard_input(path) {
            return Ok(Self::at(path));
        }
        let unkept = |error| {
            let text = format!("cannot keep {}", file::name(path));
            Error::new(Kind::Usage, text).caused_by(error)
        };
        let mut kept = tempfile::tempfile().map_err(unkept)?;
        match address {
            Some(address) => Box::pin(download(ui, &address, endpoint, &kept)).await?,
            None => drop(io::copy(&mut io::stdin(), &mut kept).map_err(unkept)?),
        }
        Ok(Self::of(path, kept))
    }

    /// A file or folder of this machine.
    pub(crate) fn at(path: &Path) -> Self {
        Self {
            path: path.to_owned(),
            kept: None,
        }
    }

    /// A file that is open, and what to call it.
    pub(crate) fn of(name: impl Into<PathBuf>, file: File) -> Self {
        Self {
            path: name.into(),
            kept: Some(file),
        }
    }

    /// The file, from its beginning.
    ///
    /// # Errors
    /// It cannot be opened.
    pub(crate) fn open(&self) -> io::Result<File> {
        let Some(kept) = &self.kept else {
            return File::open(&self.path);
        };
        let mut file = kept.try_clone()?;
        file.rewind()?;
        Ok(file)
    }

    /// What is in the file, uncompressed, if it begins with these bytes.
    ///
    /// # Errors
    /// It cannot be opened.
    pub(crate) fn beginning_with(&self, magic: &[u8]) -> io::Result<Option<Box<dyn Read>>> {
        if self.is_folder() {
            return Ok(None);
        }
        let mut begins = vec![0; magic.len()];
        let is_one = uncompressed(self.open()?)?.read_exact(&mut begins).is_ok() && begins == magic;
        is_one.then(|| uncompressed(self.open()?)).transpose()
    }

    /// Whether it is a folder.
    pub(crate) fn is_folder(&self) -> bool {
        self.kept.is_none() && self.path.is_dir()
    }

    /// What a message calls it.
    pub(crate) fn name(&self) -> String {
        file::name(&self.path)
    }
}

async fn download(ui: &Ui, address: &Address, endpoint: &Endpoint, to: &File) -> Result<(), Error> {
    let (bucket, mut progress) = (bucket::open(address, endpoint).await?, Progress::new(ui));
    let failed = |why| bucket::failed("read", address, why);
    if address.is_folder {
        let names = bucket.names(&address.key).await.map_err(failed)?;
        return Err(is_a_folder(address, names));
    }
    let came =
        |bytes, all| progress.count("received", || format!("{} of {}", size(bytes), size(all)));
    bucket.get(&address.key, to, came).await.map_err(failed)
}

/// Whoever has lost the cluster may have no other tool that lists a bucket. The names that `backup` gives sort by time.
fn is_a_folder(address: &Address, mut names: Vec<String>) -> Error {
    names.sort_unstable();
    let text = match names.len() {
        0 => format!(
            "{address} is a folder with no files directly in it: folders in it are not listed"
        ),
        all if SHOWN < all => {
            format!("{address} is a folder: name one of its {all} files; the last by name are:")
        }
        _ => format!("{address} is a folder: name a file in it"),
    };
    let last = names.iter().rev().take(SHOWN);
    let hints = last.map(|name| address.join(name).to_string());
    hints.fold(Error::new(Kind::Usage, text), Error::hint)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_is_answered_with_its_last_files() {
        let folder = Address::of("s3://b/zk/").unwrap().unwrap();
        let of = |count| {
            is_a_folder(
                &folder,
                (10..10 + count).map(|it| format!("{it}.tgz")).collect(),
            )
        };
        assert_eq!(
            of(0).to_string(),
            "s3://b/zk/ is a folder with no files directly in it: folders in it are not listed"
        );
        assert_eq!(of(2).hints, ["s3://b/zk/11.tgz", "s3://b/zk/10.tgz"]);
        assert!(of(30).to_string().contains("of its 30 files") && of(30).hints.len() == SHOWN);
    }
}
