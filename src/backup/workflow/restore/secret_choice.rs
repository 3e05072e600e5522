//! Decides where each Secret of an ensemble that is created from a backup comes from. One that
//! exists wins over the backup's copy.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Secret;

use crate::archive::saved_secrets::SavedSecrets;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::client_record::ClientRecord;
use crate::ensemble::intent::labels;
use crate::ensemble::security::SUPERUSER;
use crate::manifest::client_secret;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::USERNAME;
use crate::manifest::identity_secret::DIGEST;
use crate::manifest::identity_secret::ENSEMBLE;
use crate::manifest::identity_secret::PASSWORD;
use crate::observation::object_facts;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    Existing,
    Backup,
    Generated,
}

/// An existing Secret that the ensemble needs and cannot use.
pub(super) struct Unusable {
    pub(super) secret: String,
    /// Completes "Secret NAME …".
    pub(super) problem: String,
}

#[derive(Default)]
pub(super) struct ChosenSecrets {
    pub(super) by_name: BTreeMap<String, (Origin, Secret)>,
    /// The client Secrets whose certificate is from a CA that the ensemble does not get.
    pub(super) untrusted: Vec<ClientRecord>,
    /// The chosen client Secrets that have a custom name.
    pub(super) renamed: Vec<ClientRecord>,
    /// The backup's client Secrets whose name belongs to another Secret here.
    pub(super) displaced: Vec<ClientRecord>,
}

pub(super) struct Candidates<'a> {
    pub(super) ensemble: &'a Ensemble,
    pub(super) namespace: &'a str,
    /// The backup's renamed client Secrets, without those of deleted users.
    pub(super) renamed: &'a [(ClientRecord, &'a Secret)],
    pub(super) existing: &'a BTreeMap<String, Secret>,
    pub(super) saved: &'a SavedSecrets,
    /// The names that may have a password or a certificate.
    pub(super) users: &'a BTreeSet<String>,
    pub(super) now: i64,
}

impl Candidates<'_> {
    pub(super) fn choose(&self) -> Result<ChosenSecrets, Unusable> {
        let (name, mut chosen) = (&self.ensemble.name, ChosenSecrets::default());
        for user in self.users {
            let (secret, saved) = (name.user_secret(user), self.saved.users.get(user));
            match self.pick(&secret, saved) {
                Some(it) if is_login(&it.1, name, user) => drop(chosen.by_name.insert(secret, it)),
                Some((Origin::Existing, _)) if saved.is_some() => {
                    let problem = format!("lacks the {USERNAME} {user} or a {PASSWORD}");
                    return Err(Unusable { secret, problem });
                }
                _ => {}
            }
        }
        for &domain in self.ensemble.security.domains() {
            self.choose_domain(domain, &mut chosen)?;
        }
        if self.ensemble.security.tls.is_on() {
            self.choose_client_certificates(&mut chosen);
        }
        Ok(chosen)
    }

    fn choose_domain(
        &self,
        domain: TrustDomain,
        chosen: &mut ChosenSecrets,
    ) -> Result<(), Unusable> {
        let name = &self.ensemble.name;
        let secret = domain.ca_secret(name);
        if let Some((origin, ca)) = self.pick(&secret, self.saved.ca(domain)) {
            match credential_secrets::ca_certificates(&ca).ca_problem(self.now) {
                None => drop(chosen.by_name.insert(secret, (origin, ca))),
                // `create` would replace it.
                Some(problem) if origin == Origin::Existing => {
                    return Err(Unusable { secret, problem });
                }
                Some(_) => {}
            }
        }
        // The servers' certificate is renewed for new addresses, so it must be the plugin's own.
        let secret = domain.server_secret(name);
        if let Some(server) = self.pick(&secret, None)
            && credential_secrets::certificates(&server.1)
                .certificate()
                .is_some_and(|it| it.subject.ends_with(" servers"))
        {
            chosen.by_name.insert(secret, server);
        }
        Ok(())
    }

    fn choose_client_certificates(&self, chosen: &mut ChosenSecrets) {
        let name = &self.ensemble.name;
        let ca = chosen.by_name.get(&TrustDomain::Client.ca_secret(name));
        let trusted = ca.map_or_else(Vec::new, |it| {
            credential_secrets::ca_certificates(&it.1).trusted
        });
        let is_trusted =
            |it: &Secret| credential_secrets::certificates(it).is_issued_by_any(&trusted);
        for user in self.users {
            let (record, saved) = (
                ClientRecord::default_for(name, user),
                self.saved.client_certificates.get(user),
            );
            match self.pick(&record.name, saved) {
                Some(it) if client_secret::is_from_another(&it.1, self.namespace, name) => {
                    chosen.displaced.extend(saved.map(|_| record));
                }
                Some(it) if is_trusted(&it.1) => drop(chosen.by_name.insert(record.name, it)),
                Some(_) => chosen.untrusted.push(record),
                None => {}
            }
        }
        for (record, saved) in self.renamed {
            let is_own = |it: &(Origin, Secret)| {
                !client_secret::is_reserved(self.ensemble, &record.name)
                    && client_secret::matches(&it.1, self.namespace, name, record)
            };
            match self.pick(&record.name, Some(saved)).filter(is_own) {
                Some(it) if is_trusted(&it.1) => {
                    chosen.by_name.insert(record.name.clone(), it);
                    chosen.renamed.push(record.clone());
                }
                Some(_) => chosen.untrusted.push(record.clone()),
                None => chosen.displaced.push(record.clone()),
            }
        }
    }

    fn pick(&self, name: &str, saved: Option<&Secret>) -> Option<(Origin, Secret)> {
        match self.existing.get(name) {
            Some(it) => Some((Origin::Existing, it.clone())),
            None => Some((
                Origin::Backup,
                copy_of(saved?, self.ensemble, name.to_owned()),
            )),
        }
    }
}

/// Returns a backup's Secret as one of this ensemble.
pub(super) fn copy_of(saved: &Secret, ensemble: &Ensemble, name: String) -> Secret {
    let mut metadata = labels::tracked_metadata(ensemble, name, labels::common(&ensemble.name));
    for (key, value) in saved.metadata.annotations.iter().flatten() {
        if client_secret::SAVED_ANNOTATIONS.contains(&key.as_str()) {
            metadata
                .annotations
                .get_or_insert_default()
                .insert(key.clone(), value.clone());
        }
    }
    Secret {
        metadata,
        type_: saved.type_.clone(),
        data: saved.data.clone(),
        ..Secret::default()
    }
}

/// Whether a name from a backup can be that of a user.
pub(super) fn is_user_name(name: &EnsembleName, user: &str) -> bool {
    user != SUPERUSER
        && labels::is_label_value(user)
        && labels::is_object_name(&name.user_secret(user))
}

/// Whether a Secret holds this user's password.
pub(super) fn is_login(secret: &Secret, name: &EnsembleName, user: &str) -> bool {
    credential_secrets::text(secret, PASSWORD).is_some()
        && (object_facts::is_ours(&secret.metadata, name)
            || credential_secrets::text(secret, USERNAME) == Some(user))
}

pub(super) fn is_identity(secret: &Secret) -> bool {
    [ENSEMBLE, PASSWORD, DIGEST]
        .iter()
        .all(|key| credential_secrets::text(secret, key).is_some())
}
