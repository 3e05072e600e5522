//! Finds a credential plugin's file by the rules of Go's `exec.LookPath`, which kubectl uses.

use std::path::Path;
use std::path::PathBuf;

use crate::cluster::api_client::env::Env;

const DEFAULT_EXTENSIONS: &str = ".com;.exe;.bat;.cmd";

/// The directories that the C library searches while `PATH` is unset.
const DEFAULT_PATH: &str = "/bin:/usr/bin";

/// Returns the file that `command` names, or `None` if no directory of `PATH` has it. A path is
/// returned even if it is missing, so that starting it says why.
pub(super) fn find(command: &str, env: &Env) -> Option<PathBuf> {
    if command.contains('/') || env.is_windows && command.contains(['\\', ':']) {
        return executable(Path::new(command), env).or_else(|| Some(command.into()));
    }
    let list = env.os("PATH").unwrap_or(DEFAULT_PATH.as_ref());
    // Go never runs a program that it finds relative to the working directory.
    std::env::split_paths(list)
        .filter(|directory| directory.is_absolute())
        .find_map(|directory| executable(&directory.join(command), env))
}

/// On Windows, a name may omit any extension in `PATHEXT`.
fn executable(path: &Path, env: &Env) -> Option<PathBuf> {
    if !env.is_windows {
        return is_executable(path).then(|| path.to_owned());
    }
    let extensions = env.any(&["PATHEXT"]).unwrap_or(DEFAULT_EXTENSIONS);
    let extended = extensions.split(';').filter(|it| !it.is_empty()).map(|it| {
        let mut name = path.as_os_str().to_owned();
        name.push(format!(".{}", it.trim_start_matches('.').to_lowercase()));
        PathBuf::from(name)
    });
    let as_given = path.extension().map(|_| path.to_owned());
    as_given.into_iter().chain(extended).find(|it| it.is_file())
}

#[cfg(unix)]
fn is_executable(path: &Path) -> bool {
    path.is_file() && rustix::fs::access(path, rustix::fs::Access::EXEC_OK).is_ok()
}

#[cfg(not(unix))]
fn is_executable(path: &Path) -> bool {
    path.is_file()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_adds_the_extensions_in_their_order() {
        let folder = tempfile::tempdir().unwrap();
        let folder = folder.path();
        for name in ["login", "login.cmd", "login.py", "login.v2.exe"] {
            std::fs::write(folder.join(name), "").unwrap();
        }
        let path = folder.join("login");
        for (command, extensions, found) in [
            ("login", "", Some("login.cmd")),
            ("login", ".EXE;.PY;.CMD", Some("login.py")),
            ("login", ".EXE", None),
            ("login.py", "", Some("login.py")),
            ("login.v2", "", Some("login.v2.exe")),
            (path.to_str().unwrap(), "", Some("login.cmd")),
        ] {
            let mut env = Env::of([("Path", folder.to_str().unwrap()), ("PATHEXT", extensions)]);
            env.is_windows = true;
            let found = found.map(|it| folder.join(it));
            assert_eq!(find(command, &env), found, "{command} {extensions}");
        }
    }

    #[cfg(unix)]
    #[test]
    fn a_file_that_is_not_executable_is_skipped() {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("sh"), "").unwrap();
        let env = Env::of([("PATH", &format!("{}:/bin", folder.path().display()))]);
        assert_eq!(find("sh", &env).unwrap(), Path::new("/bin/sh"));
    }
}
