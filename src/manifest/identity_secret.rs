//! The identity Secret: the UUID that the ensemble's disks carry, and the superuser's password. It
//! is created once and never reapplied.
//! This file builds it, names its keys, and formats the UUID, the password and digest ids.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use k8s_openapi::ByteString;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use sha1::Digest as _;
use sha1::Sha1;

use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::labels;
use crate::ensemble::security::SUPERUSER;

/// The key of the ensemble's UUID.
pub(crate) const ENSEMBLE: &str = "ensemble";
/// The key of the superuser's plain-text password, which the plugin reads and never passes to a
/// pod.
pub(crate) const PASSWORD: &str = "password";
/// The key of the password digest that the servers use.
pub(crate) const DIGEST: &str = "superDigest";
/// The key of the seal's second copy. No container starts without this Secret, and each start reads
/// it anew.
pub(crate) const FOUNDED: &str = "founded";

/// A UUID of version 4 from 16 random bytes (RFC 9562).
pub(crate) fn uuid(mut random: [u8; 16]) -> String {
    random[6] = (random[6] & 0x0f) | 0x40;
    random[8] = (random[8] & 0x3f) | 0x80;
    let hex: Vec<String> = random.iter().map(|byte| format!("{byte:02x}")).collect();
    let parts = [&hex[..4], &hex[4..6], &hex[6..8], &hex[8..10], &hex[10..]];
    parts.map(<[String]>::concat).join("-")
}

/// A password from 24 random bytes.
pub(crate) fn password(random: [u8; 24]) -> String {
    base64::prelude::BASE64_URL_SAFE_NO_PAD.encode(random)
}

/// Builds the Secret. It records the bootstrap server ids, so that a partially created ensemble
/// keeps them.
pub(crate) fn secret(ensemble: &Ensemble, uuid: &str, password: &str) -> Secret {
    let name = &ensemble.name;
    let data = [
        (ENSEMBLE, uuid.to_owned()),
        (PASSWORD, password.to_owned()),
        (DIGEST, digest_id(SUPERUSER, password)),
    ];
    let mut metadata = labels::metadata(name.identity(), labels::common(name));
    metadata.annotations = Some(BTreeMap::from([(
        labels::VOTERS.to_owned(),
        id_list(ensemble.bootstrap_ids()),
    )]));
    let others = Vec::from_iter(required_secrets(ensemble)).join(",");
    if !others.is_empty() {
        metadata
            .annotations
            .get_or_insert_default()
            .insert(labels::SECRETS.to_owned(), others);
    }
    Secret {
        metadata: labels::with_user_metadata(ensemble, metadata),
        data: Some(
            data.map(|(key, text)| (key.to_owned(), ByteString(text.into_bytes())))
                .into(),
        ),
        type_: Some("Opaque".to_owned()),
        ..Secret::default()
    }
}

/// Adds the copy of the seal. An ephemeral ensemble gets none, because it bootstraps again after
/// each `delete`, and the Role of `create` could not remove it.
pub(crate) fn sealed(ensemble: &Ensemble, mut identity: Secret) -> Secret {
    if !ensemble.is_ephemeral() {
        let data = identity.data.get_or_insert_default();
        data.insert(FOUNDED.to_owned(), seal_value());
    }
    identity
}

pub(crate) fn seal_value() -> ByteString {
    ByteString("true".into())
}

pub(crate) fn is_sealed(identity: &Secret) -> bool {
    let value = identity.data.as_ref().and_then(|it| it.get(FOUNDED));
    value.is_some_and(|it| !it.0.is_empty())
}

/// Returns the names of the other Secrets that the plugin keeps for these settings.
pub(crate) fn required_secrets(ensemble: &Ensemble) -> BTreeSet<String> {
    let (name, security) = (&ensemble.name, &ensemble.security);
    let certificates = TrustDomain::secrets(security.domains(), name);
    certificates
        .chain(security.sasl_users.keys().map(|it| name.user_secret(it)))
        .collect()
}

/// Returns the names of the other Secrets that an identity records.
pub(crate) fn registered(identity: &Secret) -> BTreeSet<String> {
    registered_in(&identity.metadata)
}

/// Like `registered`, for an identity's metadata.
pub(crate) fn registered_in(metadata: &ObjectMeta) -> BTreeSet<String> {
    let list = metadata
        .annotations
        .as_ref()
        .and_then(|it| it.get(labels::SECRETS));
    let names = list.into_iter().flat_map(|it| it.split(','));
    names
        .filter(|it| labels::is_object_name(it))
        .map(str::to_owned)
        .collect()
}

/// `USER:BASE64(SHA1("USER:PASSWORD"))` (ZooKeeper, `DigestAuthenticationProvider.generateDigest`).
pub(crate) fn digest_id(user: &str, password: &str) -> String {
    let digest = Sha1::digest(format!("{user}:{password}"));
    format!("{user}:{}", BASE64_STANDARD.encode(digest))
}

/// Formats ids for an annotation: `1,2,3`.
pub(crate) fn id_list(ids: impl Iterator<Item = ServerId>) -> String {
    ids.map(|id| id.to_string()).collect::<Vec<_>>().join(",")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uuids_say_their_version_and_variant() {
        assert_eq!(uuid([0xff; 16]), "ffffffff-ffff-4fff-bfff-ffffffffffff");
        assert_eq!(uuid([0; 16]), "00000000-0000-4000-8000-000000000000");
    }

    /// From ZooKeeper's own documentation: "super:test" hashes to this.
    #[test]
    fn the_digest_is_zookeepers() {
        assert_eq!(
            digest_id(SUPERUSER, "test"),
            "super:D/InIHSb7yEEbrWz8b9l71RjZJU="
        );
    }

    #[test]
    fn the_password_is_in_the_secret_alone_and_the_founders_beside_it() {
        let secret = secret(&Ensemble::new("zk".parse().unwrap()), "u", "p");
        assert_eq!(
            secret.metadata.annotations.unwrap()[labels::VOTERS],
            "1,2,3"
        );
        assert_eq!(secret.data.unwrap()[PASSWORD].0, b"p");
    }
}
