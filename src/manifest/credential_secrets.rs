//! Builds and reads the Secrets with certificates and with users' passwords.
//! It names the keys of a password rotation, and lists the host names that TLS certificates need.

use std::collections::BTreeSet;

use k8s_openapi::ByteString;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::Service;

use crate::ensemble::Ensemble;
use crate::ensemble::certificate::CHAIN_KEY;
use crate::ensemble::certificate::PRIVATE_KEY;
use crate::ensemble::certificate::TRUST_KEY;
use crate::ensemble::certificate::TlsSecret;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::tls_client_credentials::Tls;
use crate::manifest::identity_secret::PASSWORD;

pub(crate) const USERNAME: &str = "username";
/// The password that a rotation is about to make current.
pub(crate) const NEXT_PASSWORD: &str = "nextPassword";
/// The password that a rotation replaced, while it still works.
pub(crate) const PREVIOUS_PASSWORD: &str = "previousPassword";
/// A number that grows with each password, so that a new one changes the pod templates.
pub(crate) const PASSWORD_REVISION: &str = "revision";

/// Returns the value of a key, which is empty if the key is missing.
pub(crate) fn bytes<'a>(secret: &'a Secret, key: &str) -> &'a [u8] {
    secret
        .data
        .as_ref()
        .and_then(|it| it.get(key))
        .map_or(&[], |it| &it.0)
}

/// Returns the value of a key unless it is missing, empty or not text.
pub(crate) fn text<'a>(secret: &'a Secret, key: &str) -> Option<&'a str> {
    str::from_utf8(bytes(secret, key))
        .ok()
        .filter(|it| !it.is_empty())
}

pub(crate) fn password_revision(secret: &Secret) -> u32 {
    text(secret, PASSWORD_REVISION)
        .and_then(|it| it.parse().ok())
        .unwrap_or(0)
}

pub(crate) fn certificates(secret: &Secret) -> TlsSecret {
    TlsSecret::parse(
        bytes(secret, CHAIN_KEY),
        bytes(secret, PRIVATE_KEY),
        bytes(secret, TRUST_KEY),
    )
}

pub(crate) fn key_pair(secret: &Secret) -> Tls {
    let parts = [CHAIN_KEY, PRIVATE_KEY].map(|key| bytes(secret, key));
    Tls(parts.join(&b'\n').into())
}

/// Like `certificates`, for a CA. One that `kubectl create secret tls` restored has no `ca.crt`.
pub(crate) fn ca_certificates(secret: &Secret) -> TlsSecret {
    let mut ca = certificates(secret);
    if ca.trusted.is_empty() {
        ca.chain.truncate(1);
        ca.trusted.clone_from(&ca.chain);
    }
    ca
}

/// Returns a copy with these keys set, or removed for `None`.
pub(crate) fn with_values(secret: &Secret, values: &[(&str, Option<&str>)]) -> Secret {
    let mut secret = secret.clone();
    let data = secret.data.get_or_insert_default();
    for (key, value) in values {
        match value {
            Some(value) => data.insert((*key).to_owned(), ByteString(value.as_bytes().to_vec())),
            None => data.remove(*key),
        };
    }
    secret
}

fn empty(ensemble: &Ensemble, name: String, kind: &str) -> Secret {
    Secret {
        metadata: labels::tracked_metadata(ensemble, name, labels::common(&ensemble.name)),
        type_: Some(kind.to_owned()),
        ..Secret::default()
    }
}

pub(crate) fn empty_tls(ensemble: &Ensemble, name: String) -> Secret {
    empty(ensemble, name, "kubernetes.io/tls")
}

pub(crate) fn user(ensemble: &Ensemble, user: &str, password: &str, revision: u32) -> Secret {
    let secret = empty(
        ensemble,
        ensemble.name.user_secret(user),
        "kubernetes.io/basic-auth",
    );
    with_values(
        &secret,
        &[
            (USERNAME, Some(user)),
            (PASSWORD, Some(password)),
            (PASSWORD_REVISION, Some(&revision.to_string())),
        ],
    )
}

/// Returns the names by which clients can reach the servers. `addresses` are those of the
/// ensemble's existing Services, by name. A Java client that dials an address checks the address's
/// reverse DNS name.
pub(crate) fn required_names(
    ensemble: &Ensemble,
    namespace: &str,
    addresses: &[(&str, &[String])],
) -> BTreeSet<String> {
    let name = &ensemble.name;
    let mut names = ensemble.security.tls_names.clone();
    let peers = ensemble.roles().into_keys().map(|id| name.peer_service(id));
    for service in peers.chain([name.client_service()]) {
        names.extend(
            ["", ".svc", ".svc.cluster.local"]
                .map(|suffix| format!("{service}.{namespace}{suffix}")),
        );
        let existing = addresses.iter().filter(|(name, _)| *name == service);
        names.extend(existing.flat_map(|(_, all)| all.iter().cloned()));
        names.insert(service);
    }
    names
}

/// Returns every IP address and host name at which clients can reach a Service.
pub(crate) fn service_addresses(service: &Service) -> impl Iterator<Item = String> {
    let assigned = service.spec.iter().flat_map(|it| {
        it.cluster_ip
            .iter()
            .chain(it.cluster_ips.iter().chain(&it.external_ips).flatten())
    });
    let balancers = service
        .status
        .iter()
        .filter_map(|it| it.load_balancer.as_ref()?.ingress.as_ref());
    let external = balancers
        .flatten()
        .flat_map(|it| it.ip.iter().chain(&it.hostname));
    assigned
        .chain(external)
        .filter(|it| !it.is_empty() && *it != "None")
        .cloned()
}
