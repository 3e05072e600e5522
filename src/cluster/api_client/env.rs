//! A snapshot of the process environment. It also gives the default kubeconfig path, the service
//! account's directory, and the local user and host name.
//!
//! The rest of `cluster` reads its environment from here, so that tests need not change the real
//! one.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::ffi::OsString;
use std::io::IsTerminal as _;
use std::path::Path;
use std::path::PathBuf;

/// The mount point of a pod's service account files: `token`, `ca.crt` and `namespace`.
const SERVICE_ACCOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount";

/// The environment variables and related process state.
#[derive(Clone, Debug)]
pub(crate) struct Env {
    vars: BTreeMap<OsString, OsString>,
    /// Windows has its own rules for variable names, the home directory and executables.
    pub(super) is_windows: bool,
    /// Whether standard input is a terminal. Only then does a credential plugin inherit it.
    pub(crate) stdin_is_terminal: bool,
    /// The directory of the pod's service account, if this is a pod.
    pub(crate) service_account: PathBuf,
}

impl Env {
    pub(crate) fn from_process() -> Self {
        Self {
            vars: std::env::vars_os().collect(),
            is_windows: cfg!(windows),
            stdin_is_terminal: std::io::stdin().is_terminal(),
            service_account: PathBuf::from(SERVICE_ACCOUNT),
        }
    }

    /// Prevents credential plugins from prompting on the terminal.
    #[must_use]
    pub(crate) fn without_a_terminal(self) -> Self {
        Self {
            stdin_is_terminal: false,
            ..self
        }
    }

    /// Creates an environment with only these variables and no terminal.
    #[cfg(test)]
    pub(crate) fn of<const N: usize>(vars: [(&str, &str); N]) -> Self {
        let vars = vars.map(|(name, value)| (OsString::from(name), OsString::from(value)));
        Self {
            vars: BTreeMap::from(vars),
            is_windows: cfg!(windows),
            stdin_is_terminal: false,
            service_account: PathBuf::from(SERVICE_ACCOUNT),
        }
    }

    /// A variable's value; an empty one counts as absent, as it does for kubectl.
    pub(crate) fn os(&self, name: &str) -> Option<&OsStr> {
        let is_named =
            |it: &OsString| it == name || self.is_windows && it.eq_ignore_ascii_case(name);
        let (_, value) = self.vars.iter().find(|(it, _)| is_named(it))?;
        (!value.is_empty()).then_some(value)
    }

    /// Returns the value of the first of these variables that is non-empty, valid UTF-8.
    pub(crate) fn any(&self, names: &[&str]) -> Option<&str> {
        names.iter().find_map(|name| self.os(name)?.to_str())
    }

    /// Returns kubectl's default path, `~/.kube/config`.
    pub(crate) fn default_kubeconfig(&self) -> Option<PathBuf> {
        self.home().map(|home| kubeconfig_in(&home))
    }

    /// Chooses the directory as client-go's `homedir.HomeDir` does. On Windows, that is the first
    /// with a kubeconfig, or else, in another order, the first that is writable, exists or is set.
    fn home(&self) -> Option<PathBuf> {
        let home = self.os("HOME").map(PathBuf::from);
        if !self.is_windows {
            return home;
        }
        let profile = self.os("USERPROFILE").map(PathBuf::from);
        let drive_and_path = self.os("HOMEDRIVE").zip(self.os("HOMEPATH"));
        let legacy = drive_and_path.map(|it| PathBuf::from(OsString::from_iter([it.0, it.1])));
        let mut for_reading = [&home, &legacy, &profile].into_iter().flatten();
        let for_writing = || [&home, &profile, &legacy].into_iter().flatten();
        let is_writable = |it: &&PathBuf| {
            it.metadata()
                .is_ok_and(|it| it.is_dir() && !it.permissions().readonly())
        };
        for_reading
            .find(|it| kubeconfig_in(it).exists())
            .or_else(|| for_writing().find(is_writable))
            .or_else(|| for_writing().find(|it| it.exists()))
            .or_else(|| for_writing().next())
            .cloned()
    }
}

fn kubeconfig_in(home: &Path) -> PathBuf {
    home.join(".kube").join("config")
}

/// Returns the local user and host name, such as `ada@laptop`.
pub(crate) fn local_user(env: &Env) -> String {
    let user = env
        .any(&["USER", "LOGNAME", "USERNAME"])
        .unwrap_or("unknown");
    let file = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    let host = match file.trim() {
        "" => env.any(&["HOSTNAME", "COMPUTERNAME"]).unwrap_or_default(),
        host => host,
    };
    match host {
        "" => user.to_owned(),
        host => format!("{user}@{host}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_empty_variable_is_absent() {
        let env = Env::of([("A", ""), ("B", "b")]);
        assert_eq!(env.os("A"), None);
        assert_eq!(env.any(&["A", "B"]), Some("b"));
        assert_eq!(env.default_kubeconfig(), None);
    }

    fn on<const N: usize>(is_windows: bool, vars: [(&str, &str); N]) -> Env {
        Env {
            is_windows,
            ..Env::of(vars)
        }
    }

    #[test]
    fn only_windows_ignores_the_case_of_names() {
        let vars = [("kubeconfig", "test")];
        assert_eq!(on(true, vars).any(&["KUBECONFIG"]), Some("test"));
        assert_eq!(on(false, vars).any(&["KUBECONFIG"]), None);
    }

    #[test]
    fn the_home_directory_is_that_of_kubectl() {
        let root = tempfile::tempdir().unwrap();
        let root = root.path().to_str().unwrap();
        let [home, legacy, profile] =
            ["home", "legacy", "profile"].map(|it| format!("{root}/{it}"));
        let vars = [
            ("HOME", home.as_str()),
            ("HOMEDRIVE", root),
            ("HOMEPATH", "/legacy"),
            ("USERPROFILE", &profile),
        ];
        assert_eq!(on(true, vars).home(), Some(PathBuf::from(&home)));
        // Each step adds a directory or a kubeconfig that outranks all earlier ones.
        for has_kubeconfig in [false, true] {
            let order = if has_kubeconfig {
                [&profile, &legacy, &home]
            } else {
                [&legacy, &profile, &home]
            };
            for directory in order.map(Path::new) {
                std::fs::create_dir_all(directory.join(".kube")).unwrap();
                if has_kubeconfig {
                    std::fs::write(kubeconfig_in(directory), "").unwrap();
                }
                assert_eq!(on(true, vars).home().unwrap(), directory);
                assert_eq!(on(false, vars).home().unwrap(), Path::new(&home));
            }
        }
        assert_eq!(on(false, [("USERPROFILE", &profile)]).home(), None);
    }
}
