//! Decides which Secrets a backup reads, and edits the Role of a schedule's jobs to allow that.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::api::rbac::v1::PolicyRule;
use k8s_openapi::api::rbac::v1::Role;

use crate::ensemble::Ensemble;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::manifest::client_secret;
use crate::manifest::identity_secret;

/// What a Secret in a backup is for. The strings are user names.
pub(crate) enum SecretPurpose {
    Ca(TrustDomain),
    Password(String),
    ClientCertificate(String),
    /// A Secret of `tls client --secret-name`, which names its user itself.
    RenamedClientCertificate,
}

/// Returns the Secrets that an encrypted backup includes, by name. `registered` has the names that
/// the identity records. The servers' certificates are left out, because the CAs can reissue them.
pub(crate) fn secrets_to_save(
    ensemble: &Ensemble,
    registered: &BTreeSet<String>,
) -> BTreeMap<String, SecretPurpose> {
    let name = &ensemble.name;
    let purpose = |secret: &str| {
        let ca = TrustDomain::ALL
            .into_iter()
            .find(|it| it.ca_secret(name) == secret);
        let client = secret.strip_prefix(&name.client_certificate_secret(""));
        ca.map(SecretPurpose::Ca)
            .or_else(|| name.user_of_secret(secret).map(SecretPurpose::Password))
            .or_else(|| client.map(|it| SecretPurpose::ClientCertificate(it.to_owned())))
            .or_else(|| {
                (!client_secret::is_reserved(ensemble, secret))
                    .then_some(SecretPurpose::RenamedClientCertificate)
            })
    };
    // No client depends on the quorum's CA, so it is saved only beside theirs.
    let is_needless = |secret: &str| {
        !ensemble.security.tls.is_on() && secret == TrustDomain::Quorum.ca_secret(name)
    };
    identity_secret::required_secrets(ensemble)
        .union(registered)
        .filter(|it| !is_needless(it))
        .filter_map(|it| Some((it.clone(), purpose(it)?)))
        .collect()
}

/// Returns the Secrets that a schedule's jobs must be allowed to read. Jobs that encrypt may read
/// those of TLS and SASL before they exist, so that only a new user changes their Role.
pub(crate) fn job_secrets(
    ensemble: &Ensemble,
    encrypts: bool,
    registered: &BTreeSet<String>,
) -> BTreeSet<String> {
    let (name, mut names) = (&ensemble.name, BTreeSet::new());
    if ensemble.security.quorum_tls.is_on() {
        names.insert(TrustDomain::Quorum.server_secret(name));
    }
    if encrypts || ensemble.security.has_client_credentials() {
        names.extend(TrustDomain::ALL.map(|it| it.server_secret(name)));
        names.insert(name.user_secret(PLUGIN_USER));
    }
    if encrypts {
        names.insert(name.identity());
        names.extend(TrustDomain::ALL.map(|it| it.ca_secret(name)));
        names.extend(secrets_to_save(ensemble, registered).into_keys());
    }
    names
}

/// Returns whether the Role allows reading a Secret.
pub(crate) fn allows(role: &Role, secret: &str) -> bool {
    let has = |list: &[String], word: &str| list.iter().any(|it| it == word || it == "*");
    role.rules.iter().flatten().any(|rule| {
        let names = rule.resource_names.as_deref().unwrap_or_default();
        has(&rule.verbs, "get")
            && has(rule.api_groups.as_deref().unwrap_or_default(), "")
            && has(rule.resources.as_deref().unwrap_or_default(), "secrets")
            && (names.is_empty() || names.iter().any(|it| it == secret))
    })
}

/// Extends the Role so that it allows reading these Secrets, and nothing else that is new.
pub(crate) fn allow(role: &mut Role, secrets: &BTreeSet<String>) {
    let new: Vec<String> = secrets
        .iter()
        .filter(|it| !allows(role, it))
        .cloned()
        .collect();
    // A rule without names would open every Secret.
    if new.is_empty() {
        return;
    }
    let rule_for = |resource_names| PolicyRule {
        api_groups: Some(vec![String::new()]),
        resources: Some(vec!["secrets".to_owned()]),
        resource_names,
        verbs: vec!["get".to_owned()],
        ..PolicyRule::default()
    };
    let rules = role.rules.get_or_insert_default();
    match rules
        .iter_mut()
        .find(|it| **it == rule_for(it.resource_names.clone()))
    {
        Some(it) => it.resource_names.get_or_insert_default().extend(new),
        None => rules.push(rule_for(Some(new))),
    }
}
