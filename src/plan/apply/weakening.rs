//! Finds the changes that need `--weaken-security`.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::intent::network_policy::ALL_NAMESPACES;
use crate::ensemble::intent::network_policy::ClientSource;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::intent::network_policy::parse_cidr;

/// Describes each protection that `current` has and `desired` lacks.
pub(crate) fn weakenings(current: &Ensemble, desired: &Ensemble) -> BTreeSet<&'static str> {
    let (have, want) = (current.security.at_goal(), &desired.security);
    let keeps_policy = current.network_policy && desired.network_policy;
    let is_isolated = |it: &Ensemble| it.network_policy_mode == Some(PolicyMode::Isolated);
    let is_new = |source| !current.allow_from.iter().any(|it| covers(it, source));
    let admits_more = !current.allow_from.is_empty()
        && (desired.allow_from.is_empty() || desired.allow_from.iter().any(is_new));
    let all = [
        (have.tls.is_on() && !want.tls.is_on(), "turns TLS off"),
        (
            want.tls.is_on() && want.tls < have.tls,
            "opens the plaintext port",
        ),
        (have.has_sasl() && !want.has_sasl(), "turns SASL off"),
        (
            have.require_auth.is_some() && want.require_auth.is_none(),
            "admits clients without a login",
        ),
        (
            current.network_policy && !desired.network_policy,
            "removes the NetworkPolicy",
        ),
        (
            keeps_policy && is_isolated(current) && !is_isolated(desired),
            "opens the isolated NetworkPolicy",
        ),
        (keeps_policy && admits_more, "widens allowFrom"),
    ];
    all.into_iter()
        .filter_map(|(applies, text)| applies.then_some(text))
        .collect()
}

/// Whether `wide` admits every client that `narrow` does.
fn covers(wide: &ClientSource, narrow: &ClientSource) -> bool {
    match (wide, narrow) {
        (
            ClientSource::Pods { namespace, labels },
            ClientSource::Pods {
                namespace: other,
                labels: more,
            },
        ) => {
            (namespace == other || namespace.as_deref() == Some(ALL_NAMESPACES))
                && labels
                    .iter()
                    .all(|(key, value)| more.get(key) == Some(value))
        }
        (ClientSource::Cidr(wide), ClientSource::Cidr(narrow)) => {
            wide == narrow
                || parse_cidr(wide)
                    .zip(parse_cidr(narrow))
                    .is_some_and(|(wide, narrow)| wide.contains(&narrow))
        }
        _ => false,
    }
}
