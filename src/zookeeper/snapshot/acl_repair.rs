//! Brings the ACLs of restored data up to date with the users' Secrets, before any server loads it.
//!
//! A znode refers to its ACL by a number, and the tree's digest does not cover ACLs, so only the
//! snapshot's table of ACLs changes. Servers accept equal ACLs under two numbers
//! (`ReferenceCountedACLCache`).

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::io::Read;
use std::io::Write;

use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::acl_usage::AclUsage;
use crate::zookeeper::snapshot::file_format::BadSnapshot;
use crate::zookeeper::snapshot::file_format::Reader;
use crate::zookeeper::snapshot::strip_sessions::SessionStripper;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::user_acls::KnownUsers;
use crate::zookeeper::user_acls::Mismatch;
use crate::zookeeper::user_acls::admitted_user;

/// What is known about an entry, apart from the Secrets.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Evidence {
    Nothing,
    /// Nobody revoked the entry, so it may be that of an application with a user's name.
    InUse,
    /// The user has a new password only because the old one is unknown.
    PasswordLost,
    /// Like `InUse`, but the user's valid passwords need its permissions too.
    Shared,
    /// The deletion of a user revoked the entry.
    Revoked,
    /// The entry is newer than one deletion of its user, but may be older than another.
    PossiblyRevoked,
}

/// What happens to the entries of one id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Outcome {
    /// The valid passwords take the place of another.
    Replaced,
    /// The valid passwords are added.
    Extended,
    /// Like `Extended`, beside a password that may be an application's.
    Shared,
    UserRevoked,
    /// The certificates of a deleted user stay revoked, although a new user has its name.
    CertificateRevoked,
    /// They are kept, but may admit the certificates of a deleted user of the same name.
    CertificateInDoubt,
    /// They disagree with the Secrets, but are in use.
    Kept(Mismatch),
}

#[derive(Default, PartialEq, Eq)]
pub(crate) struct AclRepair {
    /// The digest ids that get the permissions of each scheme and id.
    replacements: BTreeMap<(String, String), Vec<String>>,
    /// The affected users.
    pub(crate) outcomes: BTreeSet<(String, Outcome)>,
}

impl AclRepair {
    /// `evidence` receives the name, an entry and the first znode of each id.
    pub(crate) fn new(
        users: &KnownUsers,
        usage: &AclUsage,
        evidence: impl Fn(&str, &Acl, &str) -> Evidence,
    ) -> Self {
        let mut repair = Self::default();
        for (user, entry, path) in usage.entries() {
            let valid = users.digest_ids.get(user).cloned().unwrap_or_default();
            let mismatch = users.mismatch(entry).map(|(_, it)| it);
            let outcome = match (mismatch, evidence(user, entry, path)) {
                (Some(mismatch), Evidence::InUse) => Outcome::Kept(mismatch),
                (Some(Mismatch::DeletedUser), _) => Outcome::UserRevoked,
                (Some(Mismatch::OtherPassword), Evidence::PasswordLost) => Outcome::Extended,
                (Some(Mismatch::OtherPassword), Evidence::Shared) => Outcome::Shared,
                (Some(Mismatch::OtherPassword), _) => Outcome::Replaced,
                (None, Evidence::Revoked) if entry.scheme == "x509" => Outcome::CertificateRevoked,
                (None, Evidence::PossiblyRevoked) => Outcome::CertificateInDoubt,
                (None, _) if 1 < valid.len() && valid.contains(&entry.id) => Outcome::Extended,
                (None, _) => continue,
            };
            repair.outcomes.insert((user.to_owned(), outcome));
            let ids = match outcome {
                Outcome::Kept(_) | Outcome::CertificateInDoubt => continue,
                Outcome::Replaced => valid,
                Outcome::Extended | Outcome::Shared => [vec![entry.id.clone()], valid].concat(),
                Outcome::UserRevoked | Outcome::CertificateRevoked => {
                    vec![format!("{user}:revoked")]
                }
            };
            repair.replacements.insert(key(entry), ids);
        }
        repair
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.replacements.is_empty()
    }

    /// Returns the new ACL, or `None` if it grants the same as before.
    pub(crate) fn apply(&self, acl: &[Acl]) -> Option<Vec<Acl>> {
        let mut repaired: Vec<Acl> = Vec::new();
        for entry in acl.iter().flat_map(|it| self.replacements_of(it)) {
            if !repaired.contains(&entry) {
                repaired.push(entry);
            }
        }
        let is_same = repaired.len() == acl.len() && repaired.iter().all(|it| acl.contains(it));
        (!is_same).then_some(repaired)
    }

    fn replacements_of(&self, entry: &Acl) -> Vec<Acl> {
        let digest = |id: &String| Acl {
            perms: entry.perms,
            scheme: "digest".to_owned(),
            id: id.clone(),
        };
        match self.replacements.get(&key(entry)) {
            Some(ids) => ids.iter().map(digest).collect(),
            None => vec![entry.clone()],
        }
    }

    /// Copies a snapshot that has no sessions, with the repaired ACLs.
    pub(crate) fn rewrite(&self, input: impl Read, output: impl Write) -> Result<(), BadSnapshot> {
        let mut reader = Reader::new(input)?;
        let mut writer = SessionStripper::new(output);
        loop {
            writer.add(match reader.part()? {
                Part::End => break,
                Part::Acl(id, acl) => Part::Acl(id, self.apply(&acl).unwrap_or(acl)),
                part => part,
            })?;
        }
        reader.digest()?;
        writer.finish()?;
        Ok(())
    }
}

/// Removes these digest ids where a repair has added them, which is after the user's other password.
pub(crate) fn without_added(mut acl: Vec<Acl>, ids: &[String]) -> Vec<Acl> {
    acl.dedup_by(|it, before| {
        ids.contains(&it.id)
            && (it.perms, &it.scheme) == (before.perms, &before.scheme)
            && admitted_user(it) == admitted_user(before)
    });
    acl
}

fn key(entry: &Acl) -> (String, String) {
    (entry.scheme.clone(), entry.id.clone())
}
