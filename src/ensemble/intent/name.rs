//! Ensemble names, and the object names derived from them.
//! It holds the maximum length of a name, and names the pods, Services, Secrets and ConfigMaps.

use std::fmt;
use std::str::FromStr;

use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::ServerId;
use crate::ensemble::formatting::hex;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;

/// The maximum name length. A StatefulSet with a name of more than 52 characters never gets its
/// pod, and the suffix `-server-NN` takes 10.
const LONGEST: usize = 42;

/// A valid ensemble name: `[a-z]([-a-z0-9]*[a-z0-9])?`, at most 42 characters.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct EnsembleName(String);

/// An error from parsing an ensemble name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidName {
    /// The name is longer than 42 characters.
    #[error(
        "{0:?} has {1} characters, but an ensemble's name may have at most {LONGEST} (Kubernetes limits the names derived from it)"
    )]
    TooLong(String, usize),
    /// The name is not a valid Kubernetes name that starts with a letter.
    #[error(
        "{0:?} is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'"
    )]
    Form(String),
}

impl EnsembleName {
    /// Stands for the only ensemble of the namespace, until `member_lookup::resolve` has found it.
    pub(crate) const SOLE: &str = "/";

    /// Wraps the name of a third-party ensemble without validation, since it may be any object
    /// name. The plugin never creates an ensemble under such a name.
    pub(crate) fn third_party(name: &str) -> Self {
        Self(name.to_owned())
    }

    /// The name as text.
    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }

    /// The Service that carries a server's peer, election and client ports.
    pub(crate) fn peer_service(&self, id: ServerId) -> String {
        format!("{self}-peer-{id}")
    }

    /// A server's election Service, which the convention requires.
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
    pub(crate) fn pod(&self, id: ServerId) -> String {
        format!("{self}-server-{id}-0")
    }

    /// The helper pod that writes a backup to the first server's disk.
    pub(crate) fn restore_pod(&self) -> String {
        format!("{self}-restore")
    }

    /// Returns the command that triggers a scheduled backup immediately. `now`, in Unix seconds, is
    /// used in the job's name.
    pub(crate) fn backup_now_command(&self, now: i64) -> Suggestion {
        let job = self.backup_job();
        command!(
            "kubectl create job {} --from=cronjob/{}",
            format!("{job}-{now:x}"),
            job
        )
    }

    /// The backup CronJob, its service account, and the ConfigMap that records the last backup.
    pub(crate) fn backup_job(&self) -> String {
        format!("{self}-backup")
    }

    /// A server's PersistentVolumeClaim, as its StatefulSet names it.
    pub(crate) fn claim(&self, id: ServerId) -> String {
        format!("data-{self}-server-{id}-0")
    }

    /// The ConfigMap with the intent. The budget and the network policy have the same name.
    pub(crate) fn intent(&self) -> String {
        self.0.clone()
    }

    /// The seal: the ConfigMap that records that bootstrap has completed.
    pub(crate) fn seal(&self) -> String {
        format!("{self}-founded")
    }

    /// The ConfigMap with the history. No ensemble has a dot in its name, so it is no other's intent.
    pub(crate) fn history(&self) -> String {
        format!("{self}.history")
    }

    /// The Secret with the UUID and the superuser's password.
    pub(crate) fn identity(&self) -> String {
        format!("{self}-identity")
    }

    /// The ConfigMap and the Secret that exist only during an adoption.
    pub(crate) fn adoption(&self) -> String {
        format!("{self}-adoption")
    }

    /// The Service to whose address an adopted ensemble's pod names lead.
    pub(crate) fn inherited_service(&self) -> String {
        format!("{self}-inherited")
    }

    /// The Secret with a user's name and password. An adopted user's name may have characters that a
    /// Secret's cannot, and is then written in hexadecimal.
    pub(crate) fn user_secret(&self, user: &str) -> String {
        if user.contains(|c: char| c.is_ascii_uppercase() || "_.".contains(c)) {
            format!("{self}-user-hex.{}", hex(user.as_bytes()))
        } else {
            format!("{self}-user-{user}")
        }
    }

    /// Returns the user whose Secret has this name.
    pub(crate) fn user_of_secret(&self, secret: &str) -> Option<String> {
        let user = secret.strip_prefix(&self.user_secret(""))?;
        let Some(digits) = user.strip_prefix("hex.") else {
            return Some(user.to_owned());
        };
        (0..digits.len())
            .step_by(2)
            .map(|at| {
                u8::from_str_radix(digits.get(at..at + 2)?, 16)
                    .ok()
                    .map(char::from)
            })
            .collect()
    }

    /// The Secret with a client's certificate.
    pub(crate) fn client_certificate_secret(&self, user: &str) -> String {
        format!("{self}-tls-{user}")
    }

    /// The ConfigMap with the addresses of the servers' Services.
    pub(crate) fn addresses(&self) -> String {
        format!("{self}-addresses")
    }

    /// The name prefix of the ConfigMaps with the servers' configuration.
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
