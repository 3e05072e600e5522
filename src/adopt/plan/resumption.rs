//! Decides what a later run may change in the settings and the record of an adoption.

use crate::adopt::plan::source_logins::SourceLogins;
use crate::ensemble::Ensemble;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::diff::Naming;
use crate::ensemble::intent::jvm_flags::inherit;

/// Returns the settings to which the flags of a later run apply.
pub(crate) fn settings_at_goal(existing: &Ensemble) -> Ensemble {
    let adoption = existing.adoption_record();
    let mut current = existing.clone();
    current.security = current.security.at_goal();
    if adoption.is_in_progress() {
        current.security.set_stage(adoption.tls_goal());
    }
    current
}

/// Returns the given JVM flags after the source's buffer limit, or `None` if they are set already.
pub(crate) fn jvm_flags(existing: &Ensemble, given: &str) -> Option<String> {
    if existing.jvm_flags.ends_with(given) {
        return None;
    }
    let mut current = existing.jvm_flags.split_whitespace();
    let limit = current.find(|flag| flag.starts_with("-Djute.maxbuffer="));
    Some(inherit(limit.unwrap_or_default(), given))
}

/// Returns the intent with the corrections in `desired`, or the differences that are not allowed.
pub(crate) fn corrected(
    existing: &Ensemble,
    mut desired: Ensemble,
) -> Result<Ensemble, Vec<String>> {
    let (adoption, current) = (existing.adoption_record(), settings_at_goal(existing));
    let Ensemble {
        replicas,
        observers,
        storage,
        labels,
        annotations,
        network_policy,
        security,
        ..
    } = current.clone();
    let allowed = if adoption.is_in_progress() {
        Ensemble {
            replicas,
            observers,
            storage,
            labels,
            annotations,
            network_policy,
            security,
            ..desired.clone()
        }
    } else {
        current
    };
    let refused: Vec<String> = allowed
        .changes(&desired, Naming::User)
        .iter()
        .map(ToString::to_string)
        .collect();
    if refused.is_empty() {
        desired.security.clone_from(&existing.security);
        return Ok(desired);
    }
    Err(refused)
}

/// Updates the record of an earlier run with the source's current Services and owner. Returns
/// `None` if the source has changed so much that the adoption must begin again.
pub(crate) fn refreshed(
    existing: &Ensemble,
    now: Adoption,
    logins: &SourceLogins,
) -> Option<Ensemble> {
    let before = existing.adoption_record();
    let has_users = logins
        .users
        .keys()
        .all(|it| existing.security.sasl_users.contains_key(it));
    if (before.method, before.quorum_sasl, &before.source.servers)
        != (now.method, now.quorum_sasl, &now.source.servers)
        || !has_users
    {
        return None;
    }
    Some(
        existing.with_adoption(Adoption {
            source: now.source,
            pod_names: before
                .pod_names
                .filter(|_| before.has_pinned_names())
                .or(now.pod_names),
            node: now.node,
            ..before
        }),
    )
}
