//! Asks the running servers whether a backup's CA or password is still theirs.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Secret;

use crate::cluster::observe::user_logins::Logins;
use crate::cluster::observe::user_logins::try_sasl_logins;
use crate::cluster::server::logins::Login;
use crate::engine::Context;
use crate::engine::client_session::open_any_session;
use crate::ensemble::Observed;
use crate::ensemble::certificate::CHAIN_KEY;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::TRUST_KEY;
use crate::ensemble::certificate::TlsSecret;
use crate::ensemble::certificate::to_pem;
use crate::ensemble::observed::security_state::Handshake;
use crate::ensemble::observed::user_logins::AppliedPassword;
use crate::manifest::credential_secrets;
use crate::manifest::identity_secret::PASSWORD;
use crate::manifest::user_records;
use crate::workflow::credentials::acl_rewrite::REQUEST_TIMEOUT;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::acl_usage::AclUsage;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Evidence {
    Confirmed,
    Unconfirmed,
    /// It was replaced or revoked after the backup.
    Outdated,
}

/// Judges a CA by the servers' Secret, or else by their handshakes. The returned Secret lacks a
/// previous CA that was dropped after the backup.
pub(super) fn of_ca(
    saved: &Secret,
    server: Option<&TlsSecret>,
    handshakes: &[&Handshake],
) -> (Evidence, Secret) {
    // The subject of each CA has a random part.
    let subjects = |all: &[Certificate]| all.iter().map(|it| it.subject.clone()).collect();
    let ca = credential_secrets::ca_certificates(saved);
    let server = server.filter(|it| it.damage().is_none());
    let trusted: BTreeSet<String> = match server {
        Some(it) => subjects(&it.trusted),
        None => handshakes
            .iter()
            .flat_map(|it| it.trusted.clone())
            .collect(),
    };
    let is_trusted = ca
        .certificate()
        .is_some_and(|it| trusted.contains(&it.subject));
    let evidence = if trusted == subjects(&ca.trusted) {
        Evidence::Confirmed
    } else if is_trusted && trusted.len() == 1 {
        let own = to_pem(ca.certificate());
        let values = [CHAIN_KEY, TRUST_KEY].map(|key| (key, Some(own.as_str())));
        return (
            Evidence::Confirmed,
            credential_secrets::with_values(saved, &values),
        );
    } else if trusted.is_empty() || is_trusted && server.is_none() {
        // If its successor is lost without a trace, it still serves the clients with older files.
        Evidence::Unconfirmed
    } else {
        Evidence::Outdated
    };
    (evidence, saved.clone())
}

/// A refused SASL login proves nothing, because the server may have started without the Secret.
pub(super) async fn of_password(
    context: &Context<'_>,
    seen: &Observed,
    identity: &Secret,
    acls: &AclUsage,
    (user, saved): (&str, &Secret),
) -> Evidence {
    let loaded = seen
        .ensemble()
        .and_then(|it| it.security.sasl_users.get(user));
    let is_replaced = loaded.is_some_and(|it| *it != credential_secrets::password_revision(saved))
        || user_records::applied_password(identity, user, Some(saved)) == AppliedPassword::Other;
    let is_accepted = if loaded.is_some() {
        let logins = try_sasl_logins(context.cluster, seen, user, saved, Logins::All).await;
        logins.values().any(|it| *it == Ok(true)).then_some(true)
    } else {
        Box::pin(is_in_acl(context, seen, acls, user, saved)).await
    };
    match (is_accepted, is_replaced) {
        (Some(true), false) => Evidence::Confirmed,
        (Some(true), true) | (None, false) => Evidence::Unconfirmed,
        (Some(false), _) | (None, true) => Evidence::Outdated,
    }
}

/// Whether a znode that admitted the password still does. It logs in as the user, because the
/// superuser's password may be lost too.
async fn is_in_acl(
    context: &Context<'_>,
    seen: &Observed,
    acls: &AclUsage,
    user: &str,
    saved: &Secret,
) -> Option<bool> {
    let id = user_records::current_id(user, saved)?;
    // The servers hide the hashes from a client that may not change the ACL.
    let (.., path) = acls
        .entries()
        .find(|it| it.1.id == id && it.1.perms == Acl::ALL)?;
    let mut session = open_any_session(context, seen, &Login::default(), REQUEST_TIMEOUT)
        .await
        .ok()?;
    session
        .auth_digest(user, credential_secrets::text(saved, PASSWORD)?)
        .await
        .ok()?;
    let found = session.get_acl(path).await;
    drop(session.close().await);
    match found {
        Ok((acl, _)) => Some(acl.iter().any(|it| it.id == id)),
        Err(SessionError::Server(Code::NoAuth)) => Some(false),
        Err(_) => None,
    }
}
