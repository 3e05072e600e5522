//! The rule `rejected-secret`, for a TLS Secret that the plugin finds usable, but that a pod has
//! rejected.

use std::collections::BTreeMap;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Fact;
use crate::ensemble::settings::access::TLS_SECRET;
use crate::ensemble::suggestion::command;
use crate::health::declaration::Change;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(super) const REJECTED_SECRET: Rule = Rule {
    id: "rejected-secret",
    severity: Severity::Warning,
    fine: "the pods' logs show no further problem with a TLS Secret",
    sees: &[Source::Intent],
    check: rejected_secret,
};

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| testing_servers(seen).next().is_some(),
    unknown_reason,
};

/// The reasons that each server's log gives, by the name of the Secret.
fn reports(seen: &Observed) -> impl Iterator<Item = (&ServerId, &BTreeMap<String, String>)> {
    seen.inspection.rejected_secrets.known_items()
}

fn testing_servers(seen: &Observed) -> impl Iterator<Item = ServerId> {
    seen.members.values().filter_map(|member| {
        let security = &member.pod.as_ref()?.security;
        (security.tests_secrets && security.tls.is_on()).then_some(member.id)
    })
}

fn unknown_reason(_: &Rule, seen: &Observed) -> Option<String> {
    let id = testing_servers(seen).find(|id| reports(seen).all(|(read, _)| read != id))?;
    Some(format!(
        "the log of server {id} could not be read (get pods/log)"
    ))
}

/// Returns the servers that reject each Secret for each reason.
fn rejections(seen: &Observed) -> BTreeMap<(&String, &String), Vec<ServerId>> {
    let mut same: BTreeMap<_, Vec<ServerId>> = BTreeMap::new();
    for (id, reasons) in reports(seen) {
        for rejection in reasons {
            same.entry(rejection).or_default().push(*id);
        }
    }
    same
}

/// Only a running pod keeps the certificate that it loaded before.
pub(super) fn harm(seen: &Observed, change: &Change<'_>) -> Vec<Case> {
    let case = |((secret, reason), ids): ((&String, &String), Vec<ServerId>)| {
        let Ensemble { name, security, .. } = change.wanted.or(seen.ensemble())?;
        let fix = if security.tls_secret.as_ref() == Some(secret) {
            seen.cure(&TLS_SECRET.unset())
        } else if TrustDomain::all_secrets(name).any(|own| own == *secret) {
            command!("kubectl zk tls rotate {}", name).into()
        } else {
            return None;
        };
        let who = servers(ids.iter().copied());
        let what = format!(
            "{who} did not load Secret {secret}: {reason}; a new pod would lack the previous \
             certificate, so correct the Secret and wait until the pods load it, or use a \
             certificate of the ensemble's own CA once the clients trust that CA"
        );
        let case = Case::new(what).about(ids).with_fix(fix);
        Some(case.with_severity(Severity::Critical))
    };
    rejections(seen).into_iter().filter_map(case).collect()
}

fn rejected_secret(seen: &Observed) -> Vec<Case> {
    let case = |((secret, reason), ids): ((&String, &String), Vec<ServerId>)| {
        let domain = TrustDomain::ALL
            .into_iter()
            .find(|it| it.server_secret(&seen.name) == *secret);
        let fix = match domain {
            Some(_) => command!("kubectl zk tls rotate {}", seen.name),
            None => command!("kubectl describe secret {}", secret),
        };
        let who = servers(ids.iter().copied());
        let case = Case::new(format!("{who} did not load Secret {secret}: {reason}"));
        (!has_visible_problem(seen, domain)).then(|| case.about(ids).with_fix(fix))
    };
    rejections(seen).into_iter().filter_map(case).collect()
}

/// Whether `bad-certificate` already reports the Secret of a domain, or else that of `--tls-secret`.
fn has_visible_problem(seen: &Observed, domain: Option<TrustDomain>) -> bool {
    let Some(Fact::Known(stored)) = seen.inspection.security().map(|it| &it.certificates) else {
        return false;
    };
    let secret = domain.map_or(&stored.external, |it| &stored.of(it).server);
    secret.as_ref().is_none_or(|it| it.load_problem.is_some())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::intent::tls_stage::ClientTls;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn quotes_the_pods_and_is_unknown_without_a_log() {
        let mut seen = fixture::ensemble(3, 3);
        for pod in seen.members.values_mut().filter_map(|it| it.pod.as_mut()) {
            (pod.security.tests_secrets, pod.security.tls) = (true, ClientTls::Both);
        }
        assert!(finding_lines(&REJECTED_SECRET, &seen).is_empty());
        let reasons = BTreeMap::from([("pub".to_owned(), "Java cannot use it".to_owned())]);
        seen.inspection.rejected_secrets =
            Fact::Known([1, 2].map(|id| (ServerId::any(id), reasons.clone())).into());
        assert_eq!(
            finding_lines(&REJECTED_SECRET, &seen),
            [
                "rejected-secret: servers 1 and 2 did not load Secret pub: Java cannot use it [kubectl describe secret pub -n default]"
            ]
        );
        assert_eq!(
            unknown_reason(&REJECTED_SECRET, &seen).unwrap(),
            "the log of server 3 could not be read (get pods/log)"
        );
    }
}
