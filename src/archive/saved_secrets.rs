//! Collects the Secrets that an encrypted backup carries in `secrets.json`, so that clients can log
//! in after a restore: the CAs, the passwords and the client certificates.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use serde::Deserialize;
use serde::Serialize;

use crate::cluster::Cluster;
use crate::cluster::Fault;
use crate::cluster::observe::backup_schedule::identity_metadata;
use crate::ensemble::Ensemble;
use crate::ensemble::certificate::CHAIN_KEY;
use crate::ensemble::certificate::PRIVATE_KEY;
use crate::ensemble::certificate::TrustDomain;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::client_secret;
use crate::manifest::credential_secrets;
use crate::manifest::identity_secret;
use crate::manifest::scheduled_backup_access::SecretPurpose;
use crate::manifest::scheduled_backup_access::secrets_to_save;
use crate::manifest::user_records;

/// The stored form of `secrets.json`. Each Secret has only its original name, its type and its
/// data. It has no `Debug`.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct SavedSecrets {
    pub(crate) quorum_ca: Option<Secret>,
    pub(crate) client_ca: Option<Secret>,
    /// The passwords by user name, including that of the plugin's own user.
    pub(crate) users: BTreeMap<String, Secret>,
    /// The Secrets of `tls client`, by user name.
    pub(crate) client_certificates: BTreeMap<String, Secret>,
    /// Those of `tls client --secret-name`, by their own name. They keep the annotations about their user.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) renamed_client_certificates: BTreeMap<String, Secret>,
}

/// The result of reading an ensemble's Secrets.
#[derive(Default)]
pub(crate) struct Collected {
    pub(crate) secrets: SavedSecrets,
    /// The identity's metadata.
    pub(crate) identity: Secret,
    /// The Secrets that the ensemble should have, but that are empty or do not exist.
    pub(crate) missing: Vec<String>,
    pub(crate) unreadable: Vec<(String, Fault)>,
}

impl SavedSecrets {
    pub(crate) fn ca(&self, domain: TrustDomain) -> Option<&Secret> {
        match domain {
            TrustDomain::Quorum => self.quorum_ca.as_ref(),
            TrustDomain::Client => self.client_ca.as_ref(),
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.all().next().is_none()
    }

    /// Returns the names that the Secrets had when they were saved.
    pub(crate) fn names(&self) -> Vec<String> {
        let names = self.all().filter_map(|it| it.metadata.name.clone());
        names.collect()
    }

    fn all(&self) -> impl Iterator<Item = &Secret> {
        let cas = TrustDomain::ALL.into_iter().filter_map(|it| self.ca(it));
        cas.chain(self.users.values())
            .chain(self.client_certificates.values())
            .chain(self.renamed_client_certificates.values())
    }

    fn insert(&mut self, purpose: SecretPurpose, secret: Secret) {
        let mut annotations = secret.metadata.annotations.unwrap_or_default();
        let mut secret = Secret {
            metadata: ObjectMeta {
                name: secret.metadata.name,
                ..ObjectMeta::default()
            },
            type_: secret.type_,
            data: secret.data,
            ..Secret::default()
        };
        match purpose {
            SecretPurpose::Ca(TrustDomain::Quorum) => self.quorum_ca.replace(secret),
            SecretPurpose::Ca(TrustDomain::Client) => self.client_ca.replace(secret),
            SecretPurpose::Password(user) => self.users.insert(user, secret),
            SecretPurpose::ClientCertificate(user) => self.client_certificates.insert(user, secret),
            SecretPurpose::RenamedClientCertificate => {
                annotations
                    .retain(|key, _| client_secret::SAVED_ANNOTATIONS.contains(&key.as_str()));
                secret.metadata.annotations = Some(annotations);
                let name = secret.metadata.name.clone().unwrap_or_default();
                self.renamed_client_certificates.insert(name, secret)
            }
        };
    }
}

impl Collected {
    /// Fails if a Secret could not be read.
    pub(crate) fn require_readable(&self) -> Result<(), Error> {
        let Some((_, fault)) = self.unreadable.first() else {
            return Ok(());
        };
        let names = self.unreadable_names().join(", ");
        let text = format!("cannot read these Secrets: {names}");
        let error = Error::new(Kind::Cluster, text).caused_by(fault.to_string());
        Err(match fault {
            Fault::Forbidden(denied) => error.lacking(denied).with_other_role("tls.status"),
            _ => error.hint("run the same command again"),
        })
    }

    pub(crate) fn unreadable_names(&self) -> Vec<String> {
        self.unreadable.iter().map(|it| it.0.clone()).collect()
    }
}

/// Reads the CAs, the passwords and the client certificates of an ensemble.
pub(crate) async fn collect(cluster: &Cluster, ensemble: &Ensemble) -> Collected {
    let mut collected = Collected::default();
    match identity_metadata(cluster, &cluster.namespace, &ensemble.name).await {
        Ok(identity) => collected.identity = identity,
        Err(fault) => collected.unreadable.push((ensemble.name.identity(), fault)),
    }
    let registered = identity_secret::registered(&collected.identity);
    let required = identity_secret::required_secrets(ensemble);
    let deleting = user_records::deleting_users(&collected.identity);
    for (name, purpose) in secrets_to_save(ensemble, &registered) {
        if let SecretPurpose::Password(user) | SecretPurpose::ClientCertificate(user) = &purpose
            && deleting.contains(user)
        {
            continue;
        }
        let is_expected = required.contains(&name) || matches!(purpose, SecretPurpose::Password(_));
        // The name of a deleted client Secret may have passed to an unrelated one.
        let is_wanted = |secret: &Secret| match purpose {
            SecretPurpose::RenamedClientCertificate => client_secret::record_of(secret)
                .is_some_and(|it| {
                    !deleting.contains(&it.user)
                        && client_secret::matches(secret, &cluster.namespace, &ensemble.name, &it)
                }),
            _ => !client_secret::is_from_another(secret, &cluster.namespace, &ensemble.name),
        };
        match cluster.get::<Secret>(&name).await {
            Ok(Some(secret)) if is_wanted(&secret) => {
                let keys: &[&str] = match purpose {
                    SecretPurpose::Password(_) => &[identity_secret::PASSWORD],
                    _ => &[CHAIN_KEY, PRIVATE_KEY],
                };
                let is_empty = keys
                    .iter()
                    .any(|key| credential_secrets::bytes(&secret, key).is_empty());
                collected
                    .missing
                    .extend((is_expected && is_empty).then_some(name));
                collected.secrets.insert(purpose, secret);
            }
            Ok(_) => collected.missing.extend(is_expected.then_some(name)),
            Err(fault) => collected.unreadable.push((name, fault)),
        }
    }
    collected
}
