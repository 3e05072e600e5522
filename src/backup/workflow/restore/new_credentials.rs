//! Gives an ensemble that is created from a backup its CAs, users and client certificates.
//! It generates missing passwords, prints where each credential comes from, and holds the limit on
//! the names in ACLs for which a Secret is looked up.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Secret;

use crate::backup::cluster::known_users::secret_if_allowed;
use crate::backup::workflow::restore::access_notes::AccessNotes;
use crate::backup::workflow::restore::current_access::deletion_evidence;
use crate::backup::workflow::restore::helper_pod::with_rerun_hint;
use crate::backup::workflow::restore::prepared_snapshot::PreparedSnapshot;
use crate::backup::workflow::restore::secret_choice::Candidates;
use crate::backup::workflow::restore::secret_choice::ChosenSecrets;
use crate::backup::workflow::restore::secret_choice::Origin;
use crate::backup::workflow::restore::secret_choice::Unusable;
use crate::backup::workflow::restore::secret_choice::is_identity;
use crate::backup::workflow::restore::secret_choice::is_user_name;
use crate::cluster::change::restore_disk::record_in_identity;
use crate::cluster::change::secret_writes::write_secret;
use crate::engine::Context;
use crate::engine::ids_and_passwords::new_password;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::client_record::ClientRecord;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::security::SUPERUSER;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::client_secret;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::password_revision;
use crate::manifest::identity_secret;
use crate::manifest::user_records;
use crate::manifest::user_records::IdentityRecords;
use crate::observation::object_facts;
use crate::rights::requirement::required;
use crate::text::text;
use crate::workflow::permissions::require_permissions;
use crate::zookeeper::snapshot::acl_repair::AclRepair;
use crate::zookeeper::snapshot::acl_repair::Evidence;
use crate::zookeeper::user_acls::KnownUsers;

/// The limit on the names in ACLs for which a Secret is looked up.
const MAX_ACL_NAMES: usize = 100;

pub(super) struct NewCredentials {
    name: EnsembleName,
    /// The identity, if the user restored it first.
    identity: Option<Secret>,
    chosen: ChosenSecrets,
    /// The users, with or without a password.
    users: BTreeSet<String>,
    deleted: BTreeSet<String>,
    /// The names of the Secrets that exist, and of those that may not be read.
    existing: BTreeSet<String>,
    forbidden: BTreeSet<String>,
}

impl NewCredentials {
    /// Looks for the Secrets, and brings the SASL users of `ensemble` up to date with them.
    pub(super) async fn find(
        context: &Context<'_>,
        ensemble: &mut Ensemble,
        data: &PreparedSnapshot,
    ) -> Result<Self, Error> {
        let (cluster, name, saved) = (context.cluster, ensemble.name.clone(), &data.secrets);
        let identity = cluster.get(&name.identity()).await?.filter(is_identity);
        let listed = identity
            .iter()
            .flat_map(|it| user_records::remaining_users(&name, it));
        let mut users: BTreeSet<String> = listed.collect();
        let deleted = identity.iter().flat_map(user_records::revoked_users);
        let deleted: BTreeSet<String> = deleted
            .chain(data.manifest.deleting_users.iter().cloned())
            .filter(|it| it != SUPERUSER && !users.contains(it))
            .collect();
        users.extend(data.manifest.users());
        users.extend(ensemble.security.sasl_users.keys().cloned());
        let in_acls = data.acls.by_name.keys().take(MAX_ACL_NAMES);
        let possible = in_acls
            .chain(saved.users.keys())
            .chain(saved.client_certificates.keys())
            .filter(|it| *it != PLUGIN_USER)
            .chain(&users)
            .filter(|it| is_user_name(&name, it) && !deleted.contains(*it));
        let possible: BTreeSet<String> = possible.cloned().collect();

        let renamed: Vec<_> = saved
            .renamed_client_certificates
            .values()
            .filter_map(|it| Some((client_secret::record_of(it)?, it)))
            .filter(|(it, _)| is_user_name(&name, &it.user) && !deleted.contains(&it.user))
            .collect();
        let mut names = secret_names(ensemble, &possible);
        names.extend(renamed.iter().map(|it| it.0.name.clone()));

        let (mut existing, mut forbidden) = (BTreeMap::new(), BTreeSet::new());
        for secret in names {
            let found = secret_if_allowed(cluster, &secret, &mut forbidden).await?;
            existing.extend(found.map(|it| (secret, it)));
        }
        let candidates = Candidates {
            ensemble,
            namespace: &cluster.namespace,
            renamed: &renamed,
            existing: &existing,
            saved,
            users: &possible,
            now: cluster.now(),
        };
        let chosen = candidates
            .choose()
            .map_err(|it| unusable_error(&name, &it))?;
        let has_secret = |it: &str| chosen.by_name.contains_key(&name.user_secret(it));
        let users = possible
            .into_iter()
            .filter(|it| users.contains(it) || has_secret(it))
            .collect();
        let existing = existing.into_keys().collect();
        let found = Self {
            name,
            identity,
            chosen,
            users,
            deleted,
            existing,
            forbidden,
        };
        found.update_sasl_users(ensemble);
        Ok(found)
    }

    fn update_sasl_users(&self, ensemble: &mut Ensemble) {
        if ensemble.security.has_sasl() {
            let revision = |it: &String| Some((it.clone(), password_revision(self.login(it)?)));
            let sasl_users = &mut ensemble.security.sasl_users;
            sasl_users.retain(|it, _| !self.deleted.contains(it));
            sasl_users.extend(self.users.iter().filter_map(revision));
        }
    }

    fn login(&self, user: &str) -> Option<&Secret> {
        Some(&self.chosen.by_name.get(&self.name.user_secret(user))?.1)
    }

    /// Generates the missing SASL passwords now, so that the restored ACLs can admit them.
    pub(super) fn generate_passwords(&mut self, ensemble: &Ensemble) -> Result<(), Error> {
        for (user, revision) in &ensemble.security.sasl_users {
            let name = self.name.user_secret(user);
            let is_free = !self.existing.contains(&name) && !self.forbidden.contains(&name);
            if user != PLUGIN_USER && is_free && self.login(user).is_none() {
                let secret = credential_secrets::user(ensemble, user, &new_password()?, *revision);
                let secret = user_records::marked_as_substitute(secret);
                self.chosen
                    .by_name
                    .insert(name, (Origin::Generated, secret));
            }
        }
        Ok(())
    }

    /// The UUID of an identity that the user restored. The disk must carry it.
    pub(super) fn uuid(&self) -> Option<&str> {
        credential_secrets::text(self.identity.as_ref()?, identity_secret::ENSEMBLE)
    }

    pub(super) fn names(&self, origin: Origin) -> BTreeSet<String> {
        let identity = self
            .identity
            .iter()
            .map(|_| (self.name.identity(), Origin::Existing));
        let others = self
            .chosen
            .by_name
            .iter()
            .map(|(name, it)| (name.clone(), it.0));
        let all = identity.chain(others);
        all.filter(|it| it.1 == origin).map(|it| it.0).collect()
    }

    fn known_users(&self) -> KnownUsers {
        let ids = |user: &String| {
            let ids = self
                .login(user)
                .map(|it| user_records::digest_ids(user, it));
            (user.clone(), ids.unwrap_or_default())
        };
        let rotated = self
            .identity
            .iter()
            .filter(|it| user_records::deleted_users(it).contains(SUPERUSER));
        let superuser = rotated.map(|it| {
            (
                SUPERUSER.to_owned(),
                user_records::digest_ids(SUPERUSER, it),
            )
        });
        KnownUsers {
            digest_ids: self.users.iter().map(ids).chain(superuser).collect(),
            deleted: self.deleted.clone(),
        }
    }

    pub(super) fn repair(&self, data: &PreparedSnapshot) -> AclRepair {
        AclRepair::new(&self.known_users(), &data.acls, |user, entry, _| {
            let Some(login) = self.login(user) else {
                return Evidence::Nothing;
            };
            // The ACLs of an earlier tree may predate what the backup records about its users.
            let is_earlier = data.manifest.before.is_some();
            let was_deleted = is_earlier && data.manifest.deleted_users.contains(user)
                || self
                    .identity
                    .iter()
                    .any(|it| user_records::deleted_users(it).contains(user));
            let valid = user_records::digest_ids(user, login);
            if was_deleted
                && let Some(evidence) =
                    deletion_evidence(Some(&data.manifest), &data.acls, entry, &valid)
            {
                return evidence;
            }
            let is_retired = self
                .identity
                .iter()
                .any(|it| user_records::retired_ids(it, user).contains(&entry.id.as_str()));
            match data.secrets.users.get(user) {
                _ if is_retired => Evidence::Nothing,
                _ if user_records::is_substitute(login) => Evidence::PasswordLost,
                Some(_)
                    if is_earlier && (was_deleted || !user_records::has_first_password(login)) =>
                {
                    Evidence::Nothing
                }
                Some(saved) if !user_records::digest_ids(user, saved).contains(&entry.id) => {
                    Evidence::InUse
                }
                None if !was_deleted && user_records::has_first_password(login) => Evidence::Shared,
                _ => Evidence::Nothing,
            }
        })
    }

    /// What the identity must record. A user without a Secret stays listed.
    pub(super) fn records(&self, data: &PreparedSnapshot) -> IdentityRecords {
        let revoked = data
            .acls
            .revoked
            .iter()
            .filter(|it| !data.acls.by_name.contains_key(*it));
        let deleted = revoked
            .chain(&data.manifest.deleted_users)
            .filter(|it| labels::is_label_value(it));
        let logins = self.users.iter().map(|it| self.name.user_secret(it));
        let absent = logins.filter(|it| !self.existing.contains(it));
        IdentityRecords {
            secrets: absent.chain(self.chosen.by_name.keys().cloned()).collect(),
            deleted_users: deleted.cloned().collect(),
            client_entries: self
                .chosen
                .renamed
                .iter()
                .map(ClientRecord::entry)
                .collect(),
        }
    }

    fn outdated_identity(&self, records: &IdentityRecords) -> Option<&Secret> {
        self.identity.as_ref().filter(|it| {
            !object_facts::is_ours(&it.metadata, &self.name)
                || !records.annotations_for(&it.metadata).is_empty()
        })
    }

    pub(super) async fn require_permissions(
        &self,
        context: &Context<'_>,
        ensemble: &Ensemble,
        records: &IdentityRecords,
    ) -> Result<(), Error> {
        let mut needs = Vec::new();
        if !self.names(Origin::Backup).is_empty() {
            needs.push(required("secrets", "create", "the backup's Secrets"));
        }
        if self.outdated_identity(records).is_some() {
            needs.push(required("secrets", "patch", "the identity's metadata"));
        }
        require_permissions(context, ensemble, &[&needs], "create restore tls").await
    }

    /// Creates the Secrets that do not exist. The data of the others is never written.
    pub(super) async fn write(&self, context: &Context<'_>) -> Result<(), Error> {
        for (origin, secret) in self.chosen.by_name.values() {
            if *origin != Origin::Existing {
                let created = write_secret(context.cluster, None, secret).await;
                created.map_err(|it| with_rerun_hint(it.into()))?;
            }
        }
        Ok(())
    }

    /// Labels an identity that the user restored, and records the other Secrets in it.
    pub(super) async fn adopt_identity(
        &self,
        context: &Context<'_>,
        records: &IdentityRecords,
    ) -> Result<(), Error> {
        let Some(identity) = self.outdated_identity(records) else {
            return Ok(());
        };
        let adopted = record_in_identity(context.cluster, &self.name, identity, records).await;
        adopted.map(drop).map_err(|it| with_rerun_hint(it.into()))
    }

    /// Prints where the Secrets come from, and what clients must change.
    pub(super) fn print(
        &self,
        context: &Context<'_>,
        ensemble: &Ensemble,
        data: &PreparedSnapshot,
    ) {
        let (ui, name, source) = (context.ui, &self.name, &data.manifest);
        let notes = AccessNotes {
            context,
            name,
            usage: &data.acls,
        };
        for (origin, text) in [
            (Origin::Existing, "exist, and are reused"),
            (Origin::Backup, "are restored"),
        ] {
            let names = Vec::from_iter(self.names(origin)).join(", ");
            if !names.is_empty() {
                ui.status(&format!("these Secrets {text}: {names}"));
            }
        }
        for secret in &self.forbidden {
            notes.forbidden(secret);
        }
        let mut is_incomplete =
            ensemble.security.tls.is_on() && self.print_certificates(&notes, data);
        for user in self.users.iter().filter(|it| *it != PLUGIN_USER) {
            is_incomplete |= self.print_user(&notes, ensemble, user);
        }
        notes.repair(&self.repair(data));
        if source.ensemble.is_none() {
            return;
        }
        notes.other_logins(&self.known_users());
        if is_incomplete && data.secrets.is_empty() {
            ui.hint(
                "clients keep their passwords and certificates if you restore the Secrets first, \
                 or use `backup --encrypt-to` or `clone --with-credentials`",
            );
        }
        if !self.chosen.by_name.is_empty() && !data.is_from(context, name) {
            notes.hint(
                "clients need the new address",
                &command!("kubectl zk connection-string {}", name),
            );
        }
    }

    /// Returns whether the client CA is lost.
    fn print_certificates(&self, notes: &AccessNotes<'_>, data: &PreparedSnapshot) -> bool {
        let (ui, name) = (notes.context.ui, &self.name);
        let secret = TrustDomain::Client.ca_secret(name);
        let ca = self.chosen.by_name.get(&secret);
        let ca = ca.map(|it| credential_secrets::ca_certificates(&it.1));
        let saved = data
            .secrets
            .ca(TrustDomain::Client)
            .map(credential_secrets::ca_certificates);
        let is_lost = match (ca, saved) {
            (Some(ca), Some(saved)) => !saved.is_issued_by_any(&ca.trusted),
            (ca, _) => ca.is_none() && !self.forbidden.contains(&secret),
        };
        if is_lost {
            ui.warning(
                "the ensemble gets another client CA than its source: TLS clients are locked out \
                 until they have its ca.crt, and a new certificate if they present one",
            );
            if self.chosen.untrusted.is_empty() {
                notes.hint(
                    "to issue both",
                    &command!("kubectl zk tls client {} USER --secret", name),
                );
            }
        }
        for record in &self.chosen.displaced {
            ui.warning(&format!(
                "Secret {record} is not restored, because its name is taken"
            ));
            notes.hint(
                "to issue another",
                &command!(
                    "kubectl zk tls client {} {} --secret-name SECRET",
                    name,
                    record.user
                ),
            );
        }
        for record in &self.chosen.untrusted {
            let user = &record.user;
            ui.warning(&format!(
                "the certificate of {user} is from another CA, and is locked out"
            ));
            notes.hint("to replace it", &record.command(name));
        }
        is_lost
    }

    /// Returns whether the user's password is lost.
    fn print_user(&self, notes: &AccessNotes<'_>, ensemble: &Ensemble, user: &str) -> bool {
        let secret = self.name.user_secret(user);
        let chosen = self.chosen.by_name.get(&secret);
        if self.forbidden.contains(&secret) || chosen.is_some_and(|it| it.0 != Origin::Generated) {
            return false;
        }
        if ensemble.security.sasl_users.contains_key(user) {
            notes.context.ui.warning(&format!(
                "user {user} gets a new password in Secret {secret}: its SASL clients are locked \
                 out until they have it"
            ));
            notes.reassign_hints(user, "to make its ACLs admit only the new password");
        } else {
            notes.missing_password(user);
        }
        true
    }
}

fn secret_names(ensemble: &Ensemble, users: &BTreeSet<String>) -> Vec<String> {
    let name = &ensemble.name;
    let mut names: Vec<String> = users.iter().map(|it| name.user_secret(it)).collect();
    if ensemble.security.tls.is_on() {
        let clients = users.iter().filter(|it| *it != PLUGIN_USER);
        names.extend(clients.map(|it| name.client_certificate_secret(it)));
    }
    names.extend(TrustDomain::secrets(ensemble.security.domains(), name));
    names.retain(|it| labels::is_object_name(it));
    names
}

fn unusable_error(name: &EnsembleName, unusable: &Unusable) -> Error {
    let Unusable { secret, problem } = unusable;
    let text = format!("cannot restore ensemble {name}: the existing Secret {secret} {problem}");
    let delete = command!("kubectl delete secret {}", secret);
    Error::new(Kind::Refused, text)
        .hint("correct that Secret, or choose another name")
        .hint(text!("or, if nobody needs it: {}", delete))
}
