//! Prints the warnings and hints on what a restore means for each user's clients: repaired ACLs,
//! missing passwords and other digest logins, of which it lists a limited number.

use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::formatting::abridged;
use crate::ensemble::security::SUPERUSER;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::text::text;
use crate::zookeeper::snapshot::acl_repair::AclRepair;
use crate::zookeeper::snapshot::acl_repair::Outcome;
use crate::zookeeper::snapshot::acl_usage::AclUsage;
use crate::zookeeper::snapshot::acl_usage::MAX_SUBTREES;
use crate::zookeeper::user_acls::KnownUsers;
use crate::zookeeper::user_acls::Mismatch;

/// The number of names that are listed although they are no users.
const MAX_OTHERS: usize = 10;

pub(super) struct AccessNotes<'a> {
    pub(super) context: &'a Context<'a>,
    pub(super) name: &'a EnsembleName,
    pub(super) usage: &'a AclUsage,
}

impl AccessNotes<'_> {
    pub(super) fn repair(&self, repair: &AclRepair) {
        let (ui, name) = (self.context.ui, self.name);
        for (user, outcome) in &repair.outcomes {
            let secret = if user == SUPERUSER {
                name.identity()
            } else {
                name.user_secret(user)
            };
            match outcome {
                Outcome::Replaced => ui.warning(&format!(
                    "user {user} has another password in the restored ACLs: that one is locked \
                     out, and the one in Secret {secret} gets its permissions"
                )),
                Outcome::Extended => ui.status(&format!(
                    "the restored ACLs of user {user} also admit each password in Secret {secret}"
                )),
                Outcome::UserRevoked => ui.warning(&format!(
                    "user {user} was deleted: its entries in the restored ACLs stay revoked"
                )),
                Outcome::CertificateRevoked => ui.warning(&format!(
                    "user {user} was deleted and created again: its x509 entries stay revoked"
                )),
                Outcome::CertificateInDoubt => {
                    ui.warning(&format!(
                        "the restored ACLs admit x509:CN={user}: if user {user} was deleted again \
                         after this data was saved, its old certificates regain access"
                    ));
                    self.hint(
                        "in that case, delete it afterwards",
                        &command!("kubectl zk user delete {} {}", name, user),
                    );
                }
                Outcome::Kept(Mismatch::DeletedUser) => ui.warning(&format!(
                    "user {user} was deleted, but the current ACLs admit that name, and so do the \
                     restored ones"
                )),
                Outcome::Shared | Outcome::Kept(Mismatch::OtherPassword) => {
                    ui.warning(&format!(
                        "the restored ACLs admit {user} with a password that is not in Secret \
                         {secret}; it is kept, because an application may use it"
                    ));
                    self.reassign_hints(user, "to admit only the Secret's password");
                }
            }
        }
    }

    /// Prints the commands that give a user's subtrees to the password in its Secret.
    pub(super) fn reassign_hints(&self, user: &str, purpose: &str) {
        let Some(usage) = self.usage.by_name.get(user).filter(|_| user != SUPERUSER) else {
            return;
        };
        let name = self.name;
        for path in &usage.subtrees {
            self.hint(
                purpose,
                &command!("kubectl zk user create {} {} --path {}", name, user, path),
            );
        }
        if usage.subtrees.len() == MAX_SUBTREES {
            self.hint(
                "to find further znodes",
                &command!("kubectl zk znode acl audit {} --superuser", name),
            );
        }
    }

    pub(super) fn missing_password(&self, user: &str) {
        let secret = self.name.user_secret(user);
        self.context.ui.warning(&format!(
            "user {user} has no password in Secret {secret}; its ACLs are restored unchanged, and \
             admit the password that it had then"
        ));
        self.hint(
            "to keep that password, restore the Secret, and run",
            &command!("kubectl zk user create {} {}", self.name, user),
        );
        self.reassign_hints(user, "or give it a new password");
    }

    pub(super) fn forbidden(&self, secret: &str) {
        self.context.ui.warning(&format!(
            "the restored data is not compared with Secret {secret}; this right is missing: get \
             secrets"
        ));
    }

    /// Names the other digest logins, because not every backup records its users.
    pub(super) fn other_logins(&self, users: &KnownUsers) {
        let is_known = |it: &str| users.digest_ids.contains_key(it) || users.deleted.contains(it);
        let all = self.usage.by_name.iter();
        let mut others = all.filter(|(name, it)| !it.subtrees.is_empty() && !is_known(name));
        let first = others.by_ref().take(MAX_OTHERS);
        let mut names: Vec<String> = first.map(|(it, _)| abridged(it)).collect();
        names.extend(others.next().map(|_| "…".to_owned()));
        if !names.is_empty() {
            self.context.ui.status(&format!(
                "these logins are no users of ensemble {}, and keep the passwords that the \
                 restored ACLs admit: {}",
                self.name,
                names.join(", ")
            ));
        }
    }

    pub(super) fn hint(&self, purpose: &str, command: &Suggestion) {
        self.context.ui.hint(&text!("{purpose}: {}", command));
    }
}
