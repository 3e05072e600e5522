//! Compares data that is restored to an existing ensemble with its users. The Secrets win.
//! It decides which ACLs to repair, and holds the limit on the ACLs that are read from the servers.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Secret;

use crate::archive::manifest::Manifest;
use crate::archive::saved_secrets::SavedSecrets;
use crate::backup::cluster::known_users::UserSecrets;
use crate::backup::cluster::known_users::known_users;
use crate::backup::cluster::known_users::secret_if_allowed;
use crate::backup::workflow::restore::access_notes::AccessNotes;
use crate::backup::workflow::restore::secret_choice::copy_of;
use crate::backup::workflow::restore::secret_choice::is_login;
use crate::backup::workflow::restore::secret_choice::is_user_name;
use crate::cluster::change::secret_writes::register_secrets;
use crate::cluster::change::secret_writes::write_secret;
use crate::cluster::observe::minimal_pod_observation;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::security::SUPERUSER;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::manifest::credential_secrets;
use crate::manifest::user_records::digest_ids;
use crate::observation::object_facts;
use crate::workflow::backup_schedule;
use crate::workflow::credentials::acl_rewrite::superuser_session;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::acl_repair::AclRepair;
use crate::zookeeper::snapshot::acl_repair::Evidence;
use crate::zookeeper::snapshot::acl_usage::AclUsage;
use crate::zookeeper::user_acls::admitted_user;
use crate::zookeeper::user_acls::revoked_user;

/// The limit on the ACLs that are read from the servers.
const MAX_LIVE_ACLS: usize = 200;

pub(super) struct CurrentAccess<'a> {
    notes: AccessNotes<'a>,
    secrets: UserSecrets,
    manifest: Option<&'a Manifest>,
    /// The digest ids of the passwords in an encrypted backup.
    saved_ids: Vec<String>,
    /// The ACL that the servers now have for the first znode of each id.
    live: BTreeMap<&'a str, Vec<Acl>>,
    /// Whether the data is from the ensemble's own disks.
    is_survivor: bool,
    /// The Secrets to create from the backup.
    restored: Vec<Secret>,
    /// The users that get their password back.
    returning: Vec<String>,
    /// Whether the servers reject the backup's client CA.
    has_other_ca: bool,
}

impl<'a> CurrentAccess<'a> {
    /// For the data of `repair --quorum`.
    pub(super) async fn of_survivor(
        context: &'a Context<'a>,
        name: &'a EnsembleName,
        usage: &'a AclUsage,
    ) -> Result<Self, Error> {
        let has_users = !usage.by_name.is_empty();
        Ok(Self {
            is_survivor: true,
            ..Self::read(
                AccessNotes {
                    context,
                    name,
                    usage,
                },
                has_users,
            )
            .await?
        })
    }

    pub(super) async fn of_backup(
        context: &'a Context<'a>,
        seen: &'a Observed,
        usage: &'a AclUsage,
        manifest: Option<&'a Manifest>,
    ) -> Result<Self, Error> {
        let name = &seen.name;
        let mut former = manifest.map(Manifest::users).unwrap_or_default();
        former.retain(|it| is_user_name(name, it));
        let has_users = !usage.by_name.is_empty() || !former.is_empty();
        let mut access = Self::read(
            AccessNotes {
                context,
                name,
                usage,
            },
            has_users,
        )
        .await?;
        access.manifest = manifest;
        if access.secrets.users.digest_ids.is_empty() {
            return Ok(access);
        }
        let users = &mut access.secrets.users;
        let mut deleting = manifest
            .map(|it| it.deleting_users.clone())
            .unwrap_or_default();
        deleting.retain(|it| !users.digest_ids.contains_key(it));
        users.deleted.extend(deleting);
        former.retain(|it| !users.digest_ids.contains_key(it) && !users.deleted.contains(it));
        // Earlier releases did not record the users that they deleted.
        if !former.is_empty()
            && let Ok((_, uid @ Some(_))) =
                minimal_pod_observation::intent(context.cluster, name).await
            && manifest.is_some_and(|it| it.uid == uid)
        {
            for user in &former {
                let (secret, forbidden) = (name.user_secret(user), &mut access.secrets.forbidden);
                let secret = secret_if_allowed(context.cluster, &secret, forbidden).await?;
                // A deletion would have removed the plugin's Secret, so only the list was lost.
                if !secret.is_some_and(|it| object_facts::is_ours(&it.metadata, name)) {
                    users.deleted.insert(user.clone());
                }
            }
        }
        Box::pin(access.read_live_acls(seen)).await;
        access.learn_from_live_acls();
        let users = &mut access.secrets.users;
        for user in former.difference(&users.deleted) {
            users.digest_ids.insert(user.clone(), Vec::new());
        }
        Ok(access)
    }

    async fn read(notes: AccessNotes<'a>, has_users: bool) -> Result<Self, Error> {
        Ok(Self {
            secrets: if has_users {
                known_users(notes.context.cluster, notes.name).await?
            } else {
                UserSecrets::default()
            },
            notes,
            manifest: None,
            saved_ids: Vec::new(),
            live: BTreeMap::new(),
            is_survivor: false,
            restored: Vec::new(),
            returning: Vec::new(),
            has_other_ca: false,
        })
    }

    /// A restore must work without servers, and then the Secrets alone decide.
    async fn read_live_acls(&mut self, seen: &Observed) {
        let mut entries: Vec<_> = self.notes.usage.entries().collect();
        entries.sort_by_key(|(_, it, _)| self.secrets.users.mismatch(it).is_none());
        let paths: BTreeSet<&str> = entries.iter().take(MAX_LIVE_ACLS).map(|it| it.2).collect();
        if paths.is_empty() {
            return;
        }
        let Ok(mut session) = superuser_session(self.notes.context, seen).await else {
            return;
        };
        for path in paths {
            match session.get_acl(path).await {
                Ok((acl, _)) => drop(self.live.insert(path, acl)),
                Err(SessionError::Server(_)) => {}
                Err(_) => return,
            }
        }
        drop(session.close().await);
    }

    /// Adds the deletions that are not recorded, and the new passwords of users without a readable
    /// Secret.
    fn learn_from_live_acls(&mut self) {
        for (user, entry, path) in self.notes.usage.entries() {
            let evidence = self.live_evidence(user, entry, path);
            let users = &mut self.secrets.users;
            if evidence == Evidence::Revoked {
                users.deleted.insert(user.to_owned());
            } else if evidence == Evidence::Nothing
                && entry.scheme == "digest"
                && let Some(ids) = users.digest_ids.get_mut(user).filter(|it| it.is_empty())
            {
                let live = self.live.get(path).into_iter().flatten();
                let own =
                    live.filter(|it| it.scheme == "digest" && admitted_user(it) == Some(user));
                ids.extend(own.map(|it| it.id.clone()));
            }
        }
    }

    fn live_evidence(&self, user: &str, entry: &Acl, path: &str) -> Evidence {
        let live = || self.live.get(path).into_iter().flatten();
        if live().any(|it| it.scheme == entry.scheme && it.id == entry.id) {
            Evidence::InUse
        } else if live().any(|it| revoked_user(it) == Some(user)) {
            Evidence::Revoked
        } else {
            Evidence::Nothing
        }
    }

    pub(super) fn repair(&self) -> AclRepair {
        AclRepair::new(
            &self.secrets.users,
            self.notes.usage,
            |user, entry, path| self.evidence(user, entry, path),
        )
    }

    fn evidence(&self, user: &str, entry: &Acl, path: &str) -> Evidence {
        let UserSecrets {
            users,
            unrotated,
            retired,
            substitutes,
            ..
        } = &self.secrets;
        let valid = users.digest_ids.get(user).map_or(&[][..], Vec::as_slice);
        let (live, was_deleted) = (self.live.get(path), users.deleted.contains(user));
        let admits_valid = live.into_iter().flatten().any(|it| valid.contains(&it.id));
        // Another hash then belongs to an application that uses the same name.
        let has_first_password = !was_deleted
            && unrotated.contains(user)
            && !retired.contains(&entry.id)
            && !self.saved_ids.contains(&entry.id);
        match self.live_evidence(user, entry, path) {
            Evidence::InUse if admits_valid || valid.iter().any(|it| substitutes.contains(it)) => {
                Evidence::Shared
            }
            _ if user == SUPERUSER && !was_deleted => Evidence::InUse,
            Evidence::Nothing if was_deleted => {
                deletion_evidence(self.manifest, self.notes.usage, entry, valid)
                    .unwrap_or(Evidence::Nothing)
            }
            Evidence::Nothing if has_first_password && self.is_survivor => Evidence::InUse,
            Evidence::Nothing if has_first_password && !admits_valid => Evidence::Shared,
            evidence => evidence,
        }
    }

    /// The users whose Secret is known to lack a password.
    fn without_password(&self) -> Vec<String> {
        let UserSecrets {
            users, forbidden, ..
        } = &self.secrets;
        let is_readable = |it: &str| !forbidden.contains(&self.notes.name.user_secret(it));
        let all = users.digest_ids.iter();
        all.filter(|(user, ids)| ids.is_empty() && *user != SUPERUSER && is_readable(user))
            .map(|(user, _)| user.clone())
            .collect()
    }

    /// Plans to bring back the users that the ensemble lacks although nobody revoked them.
    pub(super) async fn add_missing(
        &mut self,
        ensemble: &Ensemble,
        saved: &SavedSecrets,
    ) -> Result<(), Error> {
        let (cluster, name) = (self.notes.context.cluster, &ensemble.name);
        self.saved_ids = saved
            .users
            .iter()
            .flat_map(|(user, it)| digest_ids(user, it))
            .collect();
        for user in self.without_password() {
            let (secret, forbidden) = (name.user_secret(&user), &mut self.secrets.forbidden);
            let existing = secret_if_allowed(cluster, &secret, forbidden).await?;
            let loaded = ensemble.security.sasl_users.get(&user);
            let copy = saved.users.get(&user).filter(|it| {
                loaded.is_none_or(|loaded| *loaded == credential_secrets::password_revision(it))
            });
            let ids = match (&existing, copy) {
                (Some(it), _) if is_login(it, name, &user) => digest_ids(&user, it),
                (None, Some(it)) if !forbidden.contains(&secret) => {
                    self.restored.push(copy_of(it, ensemble, secret));
                    digest_ids(&user, it)
                }
                _ => continue,
            };
            self.secrets.users.digest_ids.insert(user.clone(), ids);
            self.returning.push(user);
        }
        if let Some(copy) = saved
            .ca(TrustDomain::Client)
            .filter(|_| ensemble.security.tls.is_on())
            && let Some(server) = cluster
                .get(&TrustDomain::Client.server_secret(name))
                .await?
        {
            let trusted = credential_secrets::certificates(&server).trusted;
            let ca = credential_secrets::ca_certificates(copy);
            self.has_other_ca = !ca.certificate().is_some_and(|it| trusted.contains(it));
        }
        Ok(())
    }

    /// Writes what `add_missing` planned.
    pub(super) async fn write_missing(&self, ensemble: &Ensemble) -> Result<(), Error> {
        let (cluster, name) = (self.notes.context.cluster, self.notes.name);
        if !self.returning.is_empty() {
            let secrets = || self.returning.iter().map(|it| name.user_secret(it));
            register_secrets(cluster, name, |all| all.extend(secrets())).await?;
            backup_schedule::keep_working(self.notes.context, Some(ensemble), ensemble).await;
        }
        for secret in &self.restored {
            write_secret(cluster, None, secret).await?;
        }
        Ok(())
    }

    /// Prints what `add_missing` planned.
    pub(super) fn print_missing(&self, ensemble: &Ensemble) {
        let (notes, name, security) = (&self.notes, &ensemble.name, &ensemble.security);
        let ui = notes.context.ui;
        for secret in self.restored.iter().flat_map(|it| &it.metadata.name) {
            ui.status(&format!(
                "the missing Secret {secret} is restored from the backup"
            ));
        }
        for user in &self.returning {
            let secret = name.user_secret(user);
            ui.warning(&format!(
                "user {user} comes back, with the password in Secret {secret}"
            ));
            if security.has_sasl() && !security.sasl_users.contains_key(user) {
                notes.hint(
                    "afterwards, enable its SASL login",
                    &command!("kubectl zk user create {} {}", name, user),
                );
            }
        }
        if self.has_other_ca {
            ui.warning(
                "the ensemble keeps its client CA, so clients with files from the backup's CA are \
                 locked out",
            );
            notes.hint(
                "to issue new files",
                &command!("kubectl zk tls client {} USER --secret", name),
            );
        }
    }

    /// Prints how the ACLs compare with the Secrets.
    pub(super) fn print(&self) {
        let notes = &self.notes;
        notes.repair(&self.repair());
        for user in self.without_password() {
            notes.missing_password(&user);
        }
        for secret in &self.secrets.forbidden {
            notes.forbidden(secret);
        }
        if !self.is_survivor && !self.secrets.users.digest_ids.is_empty() {
            notes.other_logins(&self.secrets.users);
        }
    }
}

/// Judges an entry of a deleted user, whose name now has the `valid` digest ids, by the data's age.
pub(super) fn deletion_evidence(
    manifest: Option<&Manifest>,
    usage: &AclUsage,
    entry: &Acl,
    valid: &[String],
) -> Option<Evidence> {
    let user = admitted_user(entry)?;
    let has_new_password = usage
        .by_name
        .get(user)
        .is_some_and(|it| valid.iter().any(|id| it.entries.contains_key(id)));
    let predates_deletion = match manifest {
        Some(it) if it.deleting_users.contains(user) => true,
        Some(it) if !it.user_names.is_empty() && it.before.is_none() => {
            !it.deleted_users.contains(user)
        }
        _ => !has_new_password && !usage.revoked.contains(user),
    };
    if predates_deletion {
        return Some(Evidence::Revoked);
    }
    // The records do not count how often a name was deleted.
    (entry.scheme == "x509" && !has_new_password).then_some(Evidence::PossiblyRevoked)
}
