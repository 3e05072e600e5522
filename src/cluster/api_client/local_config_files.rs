//! Reads the local files that configure a connection, up to a size limit: kubeconfigs,
//! certificates, keys, tokens and AWS profiles.

use std::fs::File;
use std::io;
use std::io::Seek as _;
use std::path::Path;

use crate::ensemble::text_input;

/// The size limit in MiB. A kubeconfig of this size holds over 2,000 clusters with embedded certificates and keys.
const LIMIT: u64 = 16;

/// Reads a file that is within the size limit.
pub(crate) fn bytes(path: impl AsRef<Path>) -> io::Result<Vec<u8>> {
    text_input::read_at_most(File::open(path)?, LIMIT)
}

/// Reads and decodes a text file that is within the size limit.
pub(crate) fn text(path: impl AsRef<Path>) -> io::Result<String> {
    text_input::decode(&bytes(path)?)
}

/// Checks that a file that kube will read can be opened and is within the size limit. A pipe is not measured, because it can
/// be read only once.
pub(crate) fn check(path: impl AsRef<Path>) -> io::Result<()> {
    let mut file = File::open(path)?;
    if file.metadata()?.is_dir() || file.rewind().is_err() {
        return Ok(());
    }
    text_input::read_at_most(&file, LIMIT)?;
    file.rewind()
}
