//! Where the Secrets of `tls client` are, as the identity records it.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fmt;

use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;

/// One Secret of one client. It is displayed as `NAME` or `NAMESPACE/NAME`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ClientRecord {
    pub(crate) user: String,
    /// The namespace, unless it is the ensemble's.
    pub(crate) namespace: Option<String>,
    pub(crate) name: String,
}

/// The Secrets that an identity records.
#[derive(Clone, Debug, Default)]
pub(crate) struct SecretRegistry {
    /// All Secrets in the ensemble's namespace.
    pub(crate) names: BTreeSet<String>,
    /// The client Secrets with another name or namespace than the default.
    pub(crate) custom: BTreeSet<ClientRecord>,
    /// When the certificates in other namespaces expire, by `NAMESPACE/NAME`. A Role cannot read them.
    pub(crate) expiry: BTreeMap<String, i64>,
}

impl ClientRecord {
    /// `place` is `NAME` or `NAMESPACE/NAME`.
    pub(crate) fn new(user: &str, place: &str) -> Self {
        let parts = place.split_once('/');
        Self {
            user: user.to_owned(),
            namespace: parts.map(|it| it.0.to_owned()),
            name: parts.map_or(place, |it| it.1).to_owned(),
        }
    }

    pub(crate) fn default_for(ensemble: &EnsembleName, user: &str) -> Self {
        Self::new(user, &ensemble.client_certificate_secret(user))
    }

    pub(crate) fn is_default(&self, ensemble: &EnsembleName) -> bool {
        *self == Self::default_for(ensemble, &self.user)
    }

    /// Returns the stored form, `USER=[NAMESPACE/]NAME`.
    pub(crate) fn entry(&self) -> String {
        format!("{}={self}", self.user)
    }

    pub(crate) fn from_entry(entry: &str) -> Option<Self> {
        let (user, place) = entry.split_once('=')?;
        Some(Self::new(user, place)).filter(|it| {
            labels::is_label_value(user)
                && labels::is_object_name(&it.name)
                && it.namespace.as_deref().is_none_or(labels::is_namespace)
        })
    }

    /// Returns the command that writes the Secret.
    pub(crate) fn command(&self, ensemble: &EnsembleName) -> Suggestion {
        let is_named = self.name != ensemble.client_certificate_secret(&self.user);
        command!("kubectl zk tls client {} {} --secret", ensemble, self.user)
            .flag("--secret-name", is_named.then_some(&self.name))
            .flag("--secret-namespace", &self.namespace)
    }
}

impl fmt::Display for ClientRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.namespace {
            Some(namespace) => write!(f, "{namespace}/{}", self.name),
            None => f.write_str(&self.name),
        }
    }
}

impl SecretRegistry {
    /// Returns all client Secrets, those with the default name first.
    pub(crate) fn clients(&self, ensemble: &EnsembleName) -> Vec<ClientRecord> {
        let prefix = ensemble.client_certificate_secret("");
        self.names
            .iter()
            .filter_map(|it| Some(ClientRecord::new(it.strip_prefix(&prefix)?, it)))
            .chain(self.custom.iter().cloned())
            .collect()
    }

    pub(crate) fn add_client(&mut self, ensemble: &EnsembleName, record: &ClientRecord) {
        if record.namespace.is_none() {
            self.names.insert(record.name.clone());
        }
        if !record.is_default(ensemble) {
            self.custom.insert(record.clone());
        }
    }

    /// Forgets a user's client Secrets. A name stays if it has passed to another client.
    pub(crate) fn remove_clients(&mut self, ensemble: &EnsembleName, user: &str) {
        let (removed, kept): (Vec<_>, Vec<_>) = self
            .clients(ensemble)
            .into_iter()
            .partition(|it| it.user == user);
        for record in &removed {
            self.custom.remove(record);
            self.expiry.remove(&record.to_string());
            if record.namespace.is_none() {
                self.names.remove(&record.name);
            }
        }
        for record in &kept {
            self.add_client(ensemble, record);
        }
    }
}
