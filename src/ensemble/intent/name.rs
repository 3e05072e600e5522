//! The name of an ensemble, and every name that is derived from it (design: "The world it makes").

use std::fmt;
use std::str::FromStr;

use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::ServerId;

/// The longest name: a StatefulSet of more than 52 characters never gets its pod, and `-server-255` takes 11 of them;
/// 42 leaves one more to spare.
const LONGEST: usize = 42;

/// A valid ensemble name: `[a-z]([-a-z0-9]*[a-z0-9])?`, at most 42 characters.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct EnsembleName(String);

/// Why a text cannot name an ensemble.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidName {
    /// It is longer than 42 characters.
    #[error(
        "{0:?} has {1} characters, but an ensemble's name may have at most {LONGEST} (Kubernetes limits the names derived from it)"
    )]
    TooLong(String, usize),
    /// It has characters or a form that Kubernetes' names must not have.
    #[error(
        "{0:?} is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'"
    )]
    Form(String),
}

impl EnsembleName {
    /// The name of what another tool made, which is any that an object has. The plugin makes none of such a name.
    pub(crate) fn of_another(name: &str) -> Self {
        Self(name.to_owned())
    }

    /// The name as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The Service that carries a server's peer, election and client ports.
    pub(crate) fn peer_service(&self, id: ServerId) -> String {
        format!("{self}-peer-{id}")
    }

    /// The convention's second Service of a server.
    pub(crate) fn election_service(&self, id: ServerId) -> String {
        format!("{self}-election-{id}")
    }

    /// The Service that clients use.
    pub(crate) fn client_service(&self) -> String {
        format!("{self}-client")
    }

    /// A server's StatefulSet.
    pub(crate) fn stateful_set(&self, id: ServerId) -> String {
        format!("{self}-server-{id}")
    }

    /// A server's only pod.
    pub fn pod(&self, id: ServerId) -> String {
        format!("{self}-server-{id}-0")
    }

    /// The pod that fills the first server's disk with a backup.
    pub(crate) fn restoring_pod(&self) -> String {
        format!("{self}-restore")
    }

    /// The command that has its schedule make a backup `now`, in seconds since 1970.
    pub(crate) fn backup_now(&self, now: i64) -> String {
        let job = self.backup_job();
        format!("kubectl create job {job}-{now:x} --from=cronjob/{job}")
    }

    /// The CronJob that makes backups, its account, and the ConfigMap in which they note the last one.
    pub(crate) fn backup_job(&self) -> String {
        format!("{self}-backup")
    }

    /// A server's PersistentVolumeClaim, as its StatefulSet names it.
    pub fn claim(&self, id: ServerId) -> String {
        format!("data-{self}-server-{id}-0")
    }

    /// The ConfigMap with the intent. The budget and the network policy have the same name.
    pub fn intent(&self) -> String {
        self.0.clone()
    }

    /// The ConfigMap that seals the ensemble (design: "The seal").
    pub fn seal(&self) -> String {
        format!("{self}-founded")
    }

    /// The Secret with the UUID and the superuser's password.
    pub fn identity(&self) -> String {
        format!("{self}-identity")
    }

    /// The ConfigMap with the addresses of the servers' Services.
    pub fn addresses(&self) -> String {
        format!("{self}-addresses")
    }

    /// What the ConfigMaps with the servers' configuration begin with.
    pub(crate) fn config_prefix(&self) -> String {
        format!("{self}-config-")
    }
}

impl FromStr for EnsembleName {
    type Err = InvalidName;

    fn from_str(text: &str) -> Result<Self, InvalidName> {
        let valid = |c: char| c == '-' || c.is_ascii_lowercase() || c.is_ascii_digit();
        if !text.starts_with(|c: char| c.is_ascii_lowercase())
            || text.ends_with('-')
            || !text.chars().all(valid)
        {
            return Err(InvalidName::Form(text.to_owned()));
        }
        if LONGEST < text.len() {
            return Err(InvalidName::TooLong(text.to_owned(), text.len()));
        }
        Ok(Self(text.to_owned()))
    }
}

impl TryFrom<String> for EnsembleName {
    type Error = InvalidName;

    fn try_from(text: String) -> Result<Self, InvalidName> {
        text.parse()
    }
}

impl From<EnsembleName> for String {
    fn from(name: EnsembleName) -> Self {
        name.0
    }
}

impl fmt::Display for EnsembleName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_kubernetes_names_that_start_with_a_letter() {
        for text in ["z", "zk", "my-zk-2", &"a".repeat(42)] {
            assert!(text.parse::<EnsembleName>().is_ok(), "{text}");
        }
        for text in [
            "",
            "-",
            "1zk",
            "zk-",
            "Zk",
            "z_k",
            "z.k",
            "zk ",
            "ž",
            &"a".repeat(43),
        ] {
            assert!(text.parse::<EnsembleName>().is_err(), "{text}");
        }
    }

    #[test]
    fn derived_names_fit() {
        let name: EnsembleName = "a".repeat(42).parse().unwrap();
        let id = ServerId::try_from(255).unwrap();
        assert!(name.stateful_set(id).len() <= 53);
        for text in [
            name.peer_service(id),
            name.election_service(id),
            name.pod(id),
        ] {
            assert!(text.len() <= 63, "{text}");
        }
    }
}
