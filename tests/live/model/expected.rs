//! The model: the znodes that the ensemble must have, and the credentials that must or must not work.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

/// The znode below which the test keeps its data.
pub(super) const ROOT: &str = "/model";

/// This user is never changed and has no znode. Its logins satisfy `--require-auth` for the sessions of others.
pub(super) const GUEST: &str = "guest";

pub(super) const SUPERUSER: &str = "super";

/// What a backup captures.
#[derive(Clone, Default)]
pub(super) struct Tree {
    pub(super) values: BTreeMap<String, String>,
    /// The users whose znodes were created while SASL was on, and so have an ACL entry for it.
    pub(super) sasl_entries: BTreeSet<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Validity {
    Current,
    /// A password before `--drop-old`, which works only for `digest`, or a certificate before
    /// `--drop-old-ca`.
    Superseded,
    Revoked,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Proof {
    Password(String),
    /// The key with its certificate, and the CAs that were handed out with them.
    Certificate {
        pem: String,
        trust: String,
    },
}

/// A credential as a client holds it, whatever happens to its Secret later.
#[derive(Clone)]
pub(super) struct Credential {
    pub(super) user: String,
    pub(super) proof: Proof,
    pub(super) validity: Validity,
}

#[derive(Clone, Default)]
pub(super) struct Model {
    pub(super) tree: Tree,
    /// The users, including the guest.
    pub(super) users: Vec<String>,
    pub(super) credentials: Vec<Credential>,
}

pub(super) fn protected_path(user: &str) -> String {
    format!("{ROOT}/users/{user}/secret")
}

impl Tree {
    pub(super) fn set(&mut self, path: &str, value: &str) {
        self.values.insert(path.to_owned(), value.to_owned());
    }

    pub(super) fn subtree(&self, root: &str) -> Vec<(String, String)> {
        let prefix = format!("{root}/");
        let znodes = self.values.clone().into_iter();
        znodes
            .filter(|(path, _)| path == root || path.starts_with(&prefix))
            .collect()
    }

    pub(super) fn remove(&mut self, root: &str) {
        for (path, _) in self.subtree(root) {
            self.values.remove(&path);
        }
    }
}

impl Credential {
    pub(super) fn is_password_of(&self, user: &str) -> bool {
        self.user == user && !self.is_certificate()
    }

    pub(super) fn is_certificate(&self) -> bool {
        matches!(self.proof, Proof::Certificate { .. })
    }
}

impl Model {
    /// Adds a credential, unless it is known.
    pub(super) fn hand_out(&mut self, user: &str, proof: Proof) {
        if let Some(known) = self.credentials.iter().find(|it| it.proof == proof) {
            assert_ne!(known.validity, Validity::Revoked, "in a Secret of {user}");
        } else {
            self.credentials.push(Credential {
                user: user.to_owned(),
                proof,
                validity: Validity::Current,
            });
        }
    }

    /// Changes the validity of the selected credentials. A revoked one stays revoked.
    pub(super) fn mark(&mut self, validity: Validity, selected: impl Fn(&Credential) -> bool) {
        for credential in &mut self.credentials {
            if credential.validity != Validity::Revoked && selected(credential) {
                credential.validity = validity;
            }
        }
    }

    /// A new ensemble has its own superuser. The source's password is not revoked by that: it
    /// still matches the ACL entries that have its hash.
    pub(super) fn forget_superuser(&mut self) {
        self.credentials
            .retain(|it| it.user != SUPERUSER || it.validity == Validity::Revoked);
    }

    /// Returns the guest's newest password or certificate.
    pub(super) fn guest(&self, is_certificate: bool) -> &Proof {
        let mut newest_first = self.credentials.iter().rev();
        &newest_first
            .find(|it| it.user == GUEST && it.is_certificate() == is_certificate)
            .unwrap()
            .proof
    }
}
