//! A snapshot of the process environment.
//!
//! The rest of `cluster` reads its environment from here, so that tests need not change the real
//! one.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::ffi::OsString;
use std::io::IsTerminal as _;
use std::path::PathBuf;

/// The mount point of a pod's service account files: `token`, `ca.crt` and `namespace`.
const SERVICE_ACCOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount";

/// The environment variables and related process state.
#[derive(Clone, Debug)]
pub struct Env {
    vars: BTreeMap<OsString, OsString>,
    /// Whether standard input is a terminal. Only then does a credential plugin inherit it.
    pub stdin_is_terminal: bool,
    /// The directory of the pod's service account, if this is a pod.
    pub service_account: PathBuf,
}

impl Env {
    pub(crate) fn from_process() -> Self {
        Self {
            vars: std::env::vars_os().collect(),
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
    pub fn of<const N: usize>(vars: [(&str, &str); N]) -> Self {
        let vars = vars.map(|(name, value)| (OsString::from(name), OsString::from(value)));
        Self {
            vars: BTreeMap::from(vars),
            stdin_is_terminal: false,
            service_account: PathBuf::from(SERVICE_ACCOUNT),
        }
    }

    /// A variable's value; an empty one counts as absent, as it does for kubectl.
    pub fn os(&self, name: &str) -> Option<&OsStr> {
        let value = self.vars.get(OsStr::new(name))?;
        (!value.is_empty()).then_some(value)
    }

    /// Returns the value of the first of these variables that is non-empty, valid UTF-8.
    pub fn any(&self, names: &[&str]) -> Option<&str> {
        names.iter().find_map(|name| self.os(name)?.to_str())
    }

    /// Returns kubectl's default path, `~/.kube/config`.
    pub(crate) fn default_kubeconfig(&self) -> Option<PathBuf> {
        let home = self.os("HOME").or_else(|| self.os("USERPROFILE"))?;
        Some(PathBuf::from(home).join(".kube").join("config"))
    }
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
}
