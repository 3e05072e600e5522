//! Finds the Secrets that an existing ensemble lacks, and that a backup can bring back.

use std::collections::BTreeSet;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::Secret;

use crate::backup::workflow::restore::prepared_snapshot::PreparedSnapshot;
use crate::backup::workflow::restore::secret_choice::copy_of;
use crate::backup::workflow::restore::secret_choice::is_user_name;
use crate::backup::workflow::restore::secret_evidence;
use crate::backup::workflow::restore::secret_evidence::Evidence;
use crate::cluster::observe::handshakes::handshakes;
use crate::cluster::observe::minimal_pod_observation;
use crate::cluster::observe::security_state::tls_secrets;
use crate::engine::Context;
use crate::engine::ids_and_passwords::new_identity;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeDetail;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::client_record::ClientRecord;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::object_fields::object_name;
use crate::error::Error;
use crate::manifest::client_secret;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::PASSWORD_REVISION;
use crate::manifest::identity_secret;
use crate::manifest::user_records;
use crate::manifest::user_records::IdentityRecords;
use crate::observation::object_facts;
use crate::plan::certificates::CertificateAction;
use crate::plan::certificates::CertificateStep;
use crate::plan::certificates::ClientStep;
use crate::workflow::credentials::certificate_issuer::secret_after;

#[derive(Default)]
pub(super) struct MissingSecrets {
    /// The passwords come first, because a waiting pod starts without them.
    pub(super) writes: Vec<(ClientStep, Secret)>,
    /// The names of those that the servers cannot confirm.
    pub(super) unconfirmed: BTreeSet<String>,
    /// Why the others are left out.
    pub(super) warnings: Vec<String>,
    /// What the identity must record.
    pub(super) records: IdentityRecords,
    /// Whether the backup is of this very ensemble, and not just of one with its name.
    pub(super) is_own_backup: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    All,
    /// The identity and what the servers need. A restore of the data decides on the other users.
    Required,
}

struct Search<'a> {
    context: &'a Context<'a>,
    seen: &'a Observed,
    ensemble: &'a Ensemble,
    backup: &'a PreparedSnapshot,
    accepted: Option<&'a BTreeSet<String>>,
    /// Empty if it is missing.
    identity: Secret,
    /// The users that do not return.
    absent: BTreeSet<String>,
    found: MissingSecrets,
}

/// `accepted` limits the unconfirmed Secrets that are included.
pub(super) async fn find(
    context: &Context<'_>,
    seen: &Observed,
    backup: &PreparedSnapshot,
    scope: Scope,
    accepted: Option<&BTreeSet<String>>,
) -> Result<MissingSecrets, Error> {
    let Some(ensemble) = seen.ensemble() else {
        return Ok(MissingSecrets::default());
    };
    let identity: Secret = context
        .cluster
        .get(&seen.name.identity())
        .await?
        .unwrap_or_default();
    let remaining = user_records::remaining_users(&seen.name, &identity);
    let mut absent = &user_records::revoked_users(&identity) - &remaining;
    if let Some(ChangeDetail::User(goal)) = seen.change.as_ref().map(|it| &it.aim.detail)
        && goal.action == UserAction::Delete
    {
        absent.insert(goal.user.clone());
    }
    let (_, uid) = minimal_pod_observation::intent(context.cluster, &seen.name).await?;
    let found = MissingSecrets {
        is_own_backup: uid.is_some() && backup.manifest.uid == uid,
        ..MissingSecrets::default()
    };
    let mut search = Search {
        context,
        seen,
        ensemble,
        backup,
        accepted,
        identity,
        absent,
        found,
    };
    for (user, saved) in &backup.secrets.users {
        if is_user_name(&seen.name, user) && user_records::current_id(user, saved).is_some() {
            Box::pin(search.add_user(user, saved)).await?;
        }
    }
    if ensemble.security.stage().is_on() {
        Box::pin(search.add_certificates()).await?;
    }
    if scope == Scope::Required {
        let (required, found) = (
            identity_secret::required_secrets(ensemble),
            &mut search.found,
        );
        found
            .writes
            .retain(|it| required.contains(&object_name(&it.1.metadata)));
        found.unconfirmed.retain(|it| required.contains(it));
        found.records.secrets.retain(|it| required.contains(it));
        found.records.client_entries.clear();
    }
    search.add_identity()?;
    Ok(search.found)
}

impl Search<'_> {
    /// Whether the identity was lost after the backup, and with it the list of Secrets.
    fn has_lost_records(&self) -> bool {
        let taken = self.backup.manifest.taken_at.parse::<Timestamp>();
        object_facts::created(&self.identity.metadata)
            .is_none_or(|created| taken.is_ok_and(|it| it.as_second() < created))
    }

    fn is_registered(&self, secret: &str) -> bool {
        identity_secret::registered(&self.identity).contains(secret)
    }

    fn omit(&mut self, secret: &str, why: &str) {
        self.found
            .warnings
            .push(format!("Secret {secret} is not restored, because {why}"));
    }

    /// Returns whether the evidence allows it.
    fn restore(&mut self, secret: String, saved: &Secret, evidence: Evidence) -> bool {
        if evidence == Evidence::Outdated {
            self.omit(&secret, "it was revoked or replaced after the backup");
            return false;
        }
        if evidence == Evidence::Unconfirmed {
            if self.accepted.is_some_and(|it| !it.contains(&secret)) {
                self.omit(&secret, "the servers cannot confirm it");
                return false;
            }
            self.found.unconfirmed.insert(secret.clone());
        }
        let copy = copy_of(saved, self.ensemble, secret.clone());
        self.found.records.secrets.insert(secret.clone());
        self.found
            .writes
            .push((ClientStep::Restore { secret }, copy));
        true
    }

    fn generate(&mut self, object: Secret) {
        let secret = object_name(&object.metadata);
        self.found
            .writes
            .push((ClientStep::Generate { secret }, object));
    }

    async fn add_user(&mut self, user: &str, saved: &Secret) -> Result<(), Error> {
        let Ensemble { name, security, .. } = self.ensemble;
        let secret = name.user_secret(user);
        let is_listed = security.sasl_users.contains_key(user) || self.is_registered(&secret);
        let may_exist = !self.absent.contains(user)
            && (is_listed || self.has_lost_records() && !security.has_sasl());
        let returns = match self.context.cluster.get::<Secret>(&secret).await? {
            // A deletion keeps a Secret that the plugin did not create.
            Some(it) => may_exist && (is_listed || object_facts::is_ours(&it.metadata, name)),
            None if user == PLUGIN_USER && !security.has_sasl() => false,
            None if may_exist => {
                let (identity, acls) = (&self.identity, &self.backup.acls);
                let evidence = secret_evidence::of_password(
                    self.context,
                    self.seen,
                    identity,
                    acls,
                    (user, saved),
                )
                .await;
                let saved = with_usable_revision(saved, security.sasl_users.get(user).copied());
                self.restore(secret.clone(), &saved, evidence) || is_listed
            }
            None => {
                self.omit(&secret, &format!("the ensemble has no user {user}"));
                false
            }
        };
        if returns {
            self.found.records.secrets.insert(secret);
        } else {
            self.absent.insert(user.to_owned());
        }
        Ok(())
    }

    async fn add_certificates(&mut self) -> Result<(), Error> {
        let (cluster, ensemble) = (self.context.cluster, self.ensemble);
        let (name, now) = (&ensemble.name, cluster.api_time());
        let mut secrets = tls_secrets(cluster, &cluster.namespace, ensemble).await?;
        let before = secrets.certificates(ensemble);
        for domain in before.domains() {
            let (stored, secret) = (before.of(domain), domain.ca_secret(name));
            let Some(saved) = self
                .backup
                .secrets
                .ca(domain)
                .filter(|_| stored.ca.is_none())
            else {
                continue;
            };
            if let Some(problem) = credential_secrets::ca_certificates(saved).ca_problem(now) {
                self.omit(&secret, &format!("its copy {problem}"));
                continue;
            }
            let all = handshakes(cluster, self.seen).await;
            let own = all.iter().filter(|it| it.0.0 == domain);
            let own: Vec<_> = own.flat_map(|it| it.1).collect();
            let (evidence, ca) = secret_evidence::of_ca(saved, stored.server.as_ref(), &own);
            if self.restore(secret.clone(), &ca, evidence) {
                secrets.by_name.insert(secret, ca);
            }
        }
        let after = secrets.certificates(ensemble);
        if let Some(ca) = after.client.ca.as_ref().or(after.client.server.as_ref()) {
            self.add_clients(&ca.trusted).await?;
        }
        for domain in before.domains() {
            let stored = after.of(domain);
            if stored.server.is_none()
                && stored
                    .ca
                    .as_ref()
                    .is_some_and(|it| it.ca_problem(now).is_none())
                && !(domain == TrustDomain::Client && after.renewal_locks_clients_out())
            {
                let action = CertificateAction::IssueCertificate;
                self.generate(
                    secret_after(CertificateStep { action, domain }, ensemble, &secrets, now)?.1,
                );
            }
        }
        Ok(())
    }

    async fn add_clients(&mut self, trusted: &[Certificate]) -> Result<(), Error> {
        let (cluster, name, saved) = (self.context.cluster, &self.seen.name, &self.backup.secrets);
        let default = saved.client_certificates.iter();
        let default = default.map(|(user, it)| (ClientRecord::default_for(name, user), it));
        let renamed = saved.renamed_client_certificates.values();
        let renamed = renamed.filter_map(|it| Some((client_secret::record_of(it)?, it)));
        for (record, copy) in default.chain(renamed) {
            let is_wanted = self.is_registered(&record.name)
                || self.has_lost_records() && !self.absent.contains(&record.user);
            let is_deleting = user_records::deleting_users(&self.identity).contains(&record.user);
            if !is_wanted || is_deleting || !labels::is_object_name(&record.name) {
                continue;
            }
            let evidence = if !credential_secrets::certificates(copy).is_issued_by_any(trusted) {
                Evidence::Outdated
            } else if self.is_registered(&record.name) {
                Evidence::Confirmed
            } else {
                // The certificate of a deleted user still has a valid signature.
                Evidence::Unconfirmed
            };
            let is_own = match cluster.get::<Secret>(&record.name).await? {
                Some(it) => client_secret::matches(&it, &cluster.namespace, name, &record),
                None => self.restore(record.name.clone(), copy, evidence),
            };
            if is_own {
                let records = &mut self.found.records;
                records
                    .client_entries
                    .extend((!record.is_default(name)).then(|| record.entry()));
                records.secrets.insert(record.name);
            }
        }
        Ok(())
    }

    /// The disks supply the UUID, unless they disagree or a restore is replacing it.
    fn add_identity(&mut self) -> Result<(), Error> {
        let Self {
            seen,
            ensemble,
            backup,
            ..
        } = *self;
        if self.has_lost_records() && backup.is_from(self.context, &seen.name) {
            let can_infer = self.found.is_own_backup && ensemble.security.has_sasl();
            let deleted = backup.manifest.deleted_users.iter();
            let deleted = deleted.chain(self.absent.iter().filter(|_| can_infer));
            self.found.records.deleted_users = deleted
                .filter(|it| labels::is_label_value(it))
                .cloned()
                .collect();
        }
        let members = seen.members.values();
        let uuids: BTreeSet<&str> = members
            .filter_map(|it| it.claim.as_ref()?.uuid.as_deref())
            .collect();
        let is_reseeding = seen
            .change
            .as_ref()
            .is_some_and(|it| it.aim.verb.reseeds_data());
        if self.identity.metadata.name.is_none() && uuids.len() == 1 && !is_reseeding {
            let identity = new_identity(ensemble, uuids.first().copied())?;
            self.generate(self.found.records.added_to(identity));
        }
        Ok(())
    }
}

/// A password that undoes an unfinished rotation counts as a new one, which every server must load.
fn with_usable_revision(saved: &Secret, loaded: Option<u32>) -> Secret {
    let Some(loaded) = loaded.filter(|it| *it != credential_secrets::password_revision(saved))
    else {
        return saved.clone();
    };
    let next = loaded.wrapping_add(1).to_string();
    credential_secrets::with_values(saved, &[(PASSWORD_REVISION, Some(next.as_str()))])
}
