//! Creates the temporary files that become backups and keys, so that only their owner can read them.

use std::io;
use std::path::Path;
use std::process::Command;

use tempfile::NamedTempFile;

/// The Windows security identifier that stands for a file's owner.
const OWNER_RIGHTS: &str = "*S-1-3-4";

/// On Unix, a temporary file has mode 0600. On Windows, it inherits the ACL of its folder, which is
/// replaced before anything is written.
pub(crate) fn new_in(folder: &Path) -> io::Result<NamedTempFile> {
    let file = NamedTempFile::with_prefix_in(".kubectl-zk-", folder)?;
    if cfg!(windows) {
        let output = Command::new("icacls")
            .arg(file.path())
            .args(["/inheritance:r", "/grant:r", &format!("{OWNER_RIGHTS}:F")])
            .output()?;
        if !output.status.success() {
            let said = String::from_utf8_lossy(&output.stderr);
            return Err(io::Error::other(format!(
                "icacls cannot restrict it to its owner: {}",
                said.trim()
            )));
        }
    }
    Ok(file)
}
