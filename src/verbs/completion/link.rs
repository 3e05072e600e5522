//! Creates and recognises the completion link. It is a symbolic link on Unix, and a copy of the
//! executable on Windows, where symbolic links need a privilege.

use std::fs;
use std::io;
use std::path::Path;
use std::path::PathBuf;

/// The executable name that kubectl runs for completions (kubectl's `plugin_completion.go`).
pub(crate) const LINK: &str = "kubectl_complete-zk";

/// The current content of the link's path.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum LinkState {
    Absent,
    /// The plugin's link and its target. On Windows, the target is the copy itself.
    Ours(PathBuf),
    /// An unrelated file, with a short description.
    Unrelated(String),
}

/// Returns the path of the executable `name` in `dir`.
pub(crate) fn executable_path(dir: &Path, name: &str) -> PathBuf {
    dir.join(format!("{name}{}", std::env::consts::EXE_SUFFIX))
}

/// Returns true if the path exists, even as a dangling link.
pub(crate) fn exists(path: &Path) -> bool {
    fs::symlink_metadata(path).is_ok()
}

/// Whether two paths lead to the same file or directory.
pub(crate) fn is_same(one: &Path, other: &Path) -> bool {
    match (fs::canonicalize(one), fs::canonicalize(other)) {
        (Ok(one), Ok(other)) => one == other,
        _ => false,
    }
}

pub(crate) fn remove(path: &Path) -> io::Result<()> {
    fs::remove_file(path)
}

#[cfg(unix)]
pub(crate) fn create(target: &Path, at: &Path) -> io::Result<()> {
    std::os::unix::fs::symlink(target, at)
}

/// Classifies the file at `at`. A link belongs to the plugin if it points to the running executable
/// or to any `kubectl-zk`, even another version or a removed one.
#[cfg(unix)]
pub(crate) fn inspect(at: &Path, program: &Path) -> LinkState {
    let named = |target: &Path| target.file_name().is_some_and(|name| name == "kubectl-zk");
    match (fs::symlink_metadata(at), fs::read_link(at)) {
        (Err(_), _) => LinkState::Absent,
        (Ok(_), Ok(target)) if named(&target) || is_same(at, program) => LinkState::Ours(target),
        (Ok(_), Ok(target)) => LinkState::Unrelated(format!("a link to {}", target.display())),
        (Ok(existing), Err(_)) if existing.is_dir() => {
            LinkState::Unrelated("a directory".to_owned())
        }
        (Ok(_), Err(_)) => LinkState::Unrelated("a file".to_owned()),
    }
}

#[cfg(not(unix))]
pub(crate) fn create(target: &Path, at: &Path) -> io::Result<()> {
    // A bare file name is relative to the link's directory.
    let beside = at.with_file_name(target.file_name().unwrap_or_default());
    let from = if target.is_absolute() {
        target
    } else {
        &beside
    };
    fs::copy(from, at).map(|_| ())
}

/// Classifies the file at `at`. An executable belongs to the plugin if it contains the link's name,
/// as every version does.
#[cfg(not(unix))]
pub(crate) fn inspect(at: &Path, _: &Path) -> LinkState {
    let mark = LINK.as_bytes();
    match fs::read(at) {
        Ok(bytes) if bytes.windows(mark.len()).any(|part| part == mark) => {
            LinkState::Ours(at.to_owned())
        }
        Ok(_) => LinkState::Unrelated("another program".to_owned()),
        Err(_) if !exists(at) => LinkState::Absent,
        Err(error) => LinkState::Unrelated(error.to_string()),
    }
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    #[test]
    fn own_links_are_distinguished_from_unrelated_files() {
        let dir = tempfile::tempdir().unwrap();
        let at = executable_path(dir.path(), "kubectl_complete-zk");
        let program = dir.path().join("zk-of-another-name");
        fs::write(&program, "").unwrap();
        let look = |at: &Path| inspect(at, &program);
        assert_eq!(look(&at), LinkState::Absent);
        for target in ["kubectl-zk", "/gone/kubectl-zk"] {
            create(Path::new(target), &at).unwrap();
            assert_eq!(look(&at), LinkState::Ours(PathBuf::from(target)));
            remove(&at).unwrap();
        }
        create(&program, &at).unwrap();
        assert_eq!(look(&at), LinkState::Ours(program.clone()));
        remove(&at).unwrap();
        create(Path::new("/bin/sh"), &at).unwrap();
        assert_eq!(
            look(&at),
            LinkState::Unrelated("a link to /bin/sh".to_owned())
        );
        remove(&at).unwrap();
        fs::write(&at, "#!/bin/sh").unwrap();
        assert_eq!(look(&at), LinkState::Unrelated("a file".to_owned()));
    }
}
