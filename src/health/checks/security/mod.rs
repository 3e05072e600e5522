//! Rules for certificates and logins. A bad certificate has no effect on established connections,
//! so an ensemble can look healthy until its next restart or election.

use std::collections::BTreeMap;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::TlsSecret;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::date;
use crate::ensemble::client_addresses;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::security_state::DomainSecrets;
use crate::ensemble::observed::security_state::Handshake;
use crate::ensemble::observed::security_state::StoredCertificates;
use crate::health::checks::users::NO_LOGIN;
use crate::health::finding::Severity;
use crate::health::finding::in_namespace;
use crate::health::rule::Case;
use crate::health::rule::Group;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(crate) const GROUP: Group = Group {
    title: "TLS and logins",
    is_of_status: true,
    is_of_hand_made: false,
    rules: &[
        BAD_CERTIFICATE,
        SERVED_CERTIFICATE,
        EXPIRING_CERTIFICATE,
        CERTIFICATE_NAMES,
        NO_CA,
        OLD_CA,
        CLIENT_ADDRESSES,
        NO_LOGIN,
    ],
};

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    rules: GROUP.rules,
    applies,
    unknown_reason,
};

fn applies(_: &Rule, seen: &Observed) -> bool {
    seen.ensemble().is_some_and(|it| it.security.tls.is_on())
}

fn unknown_reason(rule: &Rule, seen: &Observed) -> Option<String> {
    if rule.id == SERVED_CERTIFICATE.id {
        let mut handshakes = seen
            .security_state()
            .into_iter()
            .flat_map(|it| &it.handshakes);
        return handshakes.find_map(|((_, id), result)| {
            Some(format!("server {id}: {}", result.as_ref().err()?))
        });
    }
    let is_known = rule.id == CLIENT_ADDRESSES.id || stored(seen).is_some();
    (!is_known).then(|| "the Secrets could not be read (get secrets)".to_owned())
}

fn stored(seen: &Observed) -> Option<&StoredCertificates> {
    // These commands create and delete the Secrets.
    let is_transient = seen.change.as_ref().is_some_and(|it| {
        matches!(it.aim.verb, Operation::Create | Operation::Delete) && it.is_lease_held(seen.now)
    });
    match &seen.security_state()?.certificates {
        Fact::Known(stored) if !is_transient => Some(stored),
        _ => None,
    }
}

fn domains(seen: &Observed) -> impl Iterator<Item = (TrustDomain, &DomainSecrets)> {
    stored(seen)
        .into_iter()
        .flat_map(|it| TrustDomain::ALL.map(|domain| (domain, it.of(domain))))
}

fn handshakes(seen: &Observed) -> impl Iterator<Item = (TrustDomain, ServerId, &Handshake)> {
    let all = seen
        .security_state()
        .into_iter()
        .flat_map(|it| &it.handshakes);
    all.filter_map(|((domain, id), result)| Some((*domain, *id, result.as_ref().ok()?)))
}

fn external_name(seen: &Observed) -> Option<&String> {
    seen.ensemble()?.security.tls_secret.as_ref()
}

fn rotate(seen: &Observed, flag: &str) -> String {
    in_namespace(seen, &format!("kubectl zk tls rotate {}{flag}", seen.name))
}

/// Returns the command that replaces a certificate that is still usable.
fn renew(seen: &Observed, secrets: &DomainSecrets) -> String {
    let ca = secrets.ca.as_ref().and_then(TlsSecret::certificate);
    let ca_expires = ca.is_some_and(|it| it.expires_soon(seen.now));
    if secrets.lacks_cross_certificate() || ca_expires && secrets.retains_old_ca() {
        rotate(seen, " --drop-old-ca")
    } else {
        rotate(seen, if ca_expires { " --ca" } else { "" })
    }
}

fn consequence(domain: TrustDomain) -> &'static str {
    match domain {
        TrustDomain::Quorum => "the servers will refuse each other at the next restart or election",
        TrustDomain::Client => "clients cannot connect over TLS",
    }
}

const BAD_CERTIFICATE: Rule = Rule {
    id: "bad-certificate",
    severity: Severity::Critical,
    fine: "the Secrets hold valid certificates",
    sees: &[Source::Intent],
    check: bad_certificate,
};

fn bad_certificate(seen: &Observed) -> Vec<Case> {
    let missing = |name: &str| format!("Secret {name} is missing: no pod can start");
    let own = domains(seen).filter_map(|(domain, secrets)| {
        let name = domain.server_secret(&seen.name);
        let Some(server) = &secrets.server else {
            return Some(missing(&name));
        };
        let ca = secrets
            .ca
            .as_ref()
            .filter(|it| domain == TrustDomain::Client && it.ca_problem(seen.now).is_none());
        let foreign = ca
            .filter(|it| !server.is_issued_by_any(&it.trusted))
            .map(|_| "has a certificate that the client CA did not issue".to_owned());
        let problem = server.mutual_problem(seen.now).or(foreign)?;
        Some(format!("Secret {name} {problem}: {}", consequence(domain)))
    });
    let external = external_name(seen)
        .zip(stored(seen))
        .and_then(|(name, stored)| {
            let what = match &stored.external {
                None => missing(name),
                Some(secret) => format!(
                    "Secret {name} {}: {}",
                    secret.problem(seen.now)?,
                    consequence(TrustDomain::Client)
                ),
            };
            let fix = in_namespace(
                seen,
                &format!("kubectl zk update {} --unset tls-secret", seen.name),
            );
            Some(
                Case::new(format!(
                    "{what}; restore it, or switch to the ensemble's own CA"
                ))
                .with_fix(fix),
            )
        });
    own.map(|what| Case::new(what).with_fix(rotate(seen, "")))
        .chain(external)
        .collect()
}

const SERVED_CERTIFICATE: Rule = Rule {
    id: "served-certificate",
    severity: Severity::Critical,
    fine: "every server presents a valid certificate",
    sees: &[Source::Intent, Source::Answers],
    check: served_certificate,
};

fn served_certificate(seen: &Observed) -> Vec<Case> {
    served_cases(seen, |domain, certificate| {
        let peers = handshakes(seen)
            .filter(|(other, ..)| domain == TrustDomain::Quorum && *other == domain);
        let rejecting = peers
            .filter(|(.., it)| !it.trusted.is_empty() && !it.trusted.contains(&certificate.issuer));
        let rejecting: Vec<ServerId> = rejecting.map(|(_, id, _)| id).collect();
        let untrusted = (!rejecting.is_empty()).then(|| {
            format!(
                "is from {}, which is not trusted by {}",
                certificate.issuer,
                servers(rejecting.into_iter())
            )
        });
        Some(format!(
            "{}: {}",
            certificate.validity_problem(seen.now).or(untrusted)?,
            consequence(domain)
        ))
    })
}

/// Reports each problem of the presented certificates once, with the servers that have it.
fn served_cases(
    seen: &Observed,
    problem: impl Fn(TrustDomain, &Certificate) -> Option<String>,
) -> Vec<Case> {
    let mut problems: BTreeMap<(TrustDomain, String), Vec<ServerId>> = BTreeMap::new();
    for (domain, id, handshake) in handshakes(seen) {
        if let Some(problem) = problem(domain, &handshake.certificate) {
            problems.entry((domain, problem)).or_default().push(id);
        }
    }
    let case = |((domain, problem), ids): ((TrustDomain, String), Vec<ServerId>)| {
        let is_own = domain == TrustDomain::Quorum || external_name(seen).is_none();
        let what = format!(
            "the certificate on the {} ports of {} {problem}",
            domain.as_str(),
            servers(ids.iter().copied())
        );
        Case::new(what)
            .about(ids)
            .with_fix(is_own.then(|| rotate(seen, "")))
    };
    problems.into_iter().map(case).collect()
}

pub(crate) const EXPIRING_CERTIFICATE: Rule = Rule {
    id: "expiring-certificate",
    severity: Severity::Warning,
    fine: "no certificate expires within 30 days",
    sees: &[Source::Intent],
    check: expiring_certificate,
};

fn expiring_certificate(seen: &Observed) -> Vec<Case> {
    // cert-manager renews a certificate after two thirds of its lifetime, which can be short.
    let expiry = |it: &Certificate, is_external: bool| {
        let is_overdue =
            !is_external || (it.not_after - seen.now) * 4 < it.not_after - it.not_before;
        (seen.now <= it.not_after && it.expires_soon(seen.now) && is_overdue)
            .then(|| format!("expires on {}", date(it.not_after)))
    };
    let Some(stored) = stored(seen) else {
        return served_cases(seen, |domain, it| {
            expiry(
                it,
                domain == TrustDomain::Client && external_name(seen).is_some(),
            )
        });
    };
    let case = |name: &str, secret: Option<&TlsSecret>, is_external: bool| {
        Some(Case::new(format!(
            "the certificate in Secret {name} {}",
            expiry(secret?.certificate()?, is_external)?
        )))
    };
    let own = domains(seen).filter_map(|(domain, secrets)| {
        Some(
            case(
                &domain.server_secret(&seen.name),
                secrets.server.as_ref(),
                false,
            )?
            .with_fix(renew(seen, secrets)),
        )
    });
    own.chain(external_name(seen).and_then(|name| case(name, stored.external.as_ref(), true)))
        .collect()
}

const CERTIFICATE_NAMES: Rule = Rule {
    id: "certificate-names",
    severity: Severity::Warning,
    fine: "the plugin's certificate has the name and address of every Service",
    sees: &[Source::Intent, Source::Services],
    check: certificate_names,
};

fn certificate_names(seen: &Observed) -> Vec<Case> {
    let is_relevant =
        external_name(seen).is_none() && !seen.is_scaling() && bad_certificate(seen).is_empty();
    let case = |secrets: &DomainSecrets| {
        let missing = Some(secrets.missing_names()).filter(|it| !it.is_empty())?;
        let what = format!(
            "clients reject the servers' certificate if they connect to {}",
            missing.join(", ")
        );
        Some(Case::new(what).with_fix(renew(seen, secrets)))
    };
    Vec::from_iter(
        stored(seen)
            .filter(|_| is_relevant)
            .and_then(|it| case(&it.client)),
    )
}

const NO_CA: Rule = Rule {
    id: "no-ca",
    severity: Severity::Warning,
    fine: "both CAs can issue certificates",
    sees: &[Source::Intent],
    check: no_ca,
};

fn no_ca(seen: &Observed) -> Vec<Case> {
    let case = |(domain, secrets): (TrustDomain, &DomainSecrets)| {
        let problem = secrets
            .ca
            .as_ref()
            .map_or(Some("is missing".to_owned()), |it| it.ca_problem(seen.now))?;
        let what = format!(
            "Secret {} {problem}: the next certificate needs a new CA",
            domain.ca_secret(&seen.name)
        );
        Some(Case::new(what).with_fix(rotate(seen, "")))
    };
    domains(seen).filter_map(case).collect()
}

const OLD_CA: Rule = Rule {
    id: "old-ca",
    severity: Severity::Warning,
    fine: "the servers trust only the current CAs",
    sees: &[Source::Intent],
    check: old_ca,
};

fn old_ca(seen: &Observed) -> Vec<Case> {
    let case = |(domain, secrets): (TrustDomain, &DomainSecrets)| {
        let (ca, server) = secrets
            .ca
            .as_ref()
            .filter(|it| it.ca_problem(seen.now).is_none())
            .zip(secrets.server.as_ref())?;
        if let Some(other) = server.trusted.iter().find(|it| !ca.trusted.contains(it)) {
            let what = format!(
                "Secret {} trusts {}, which is not the ensemble's current CA",
                domain.server_secret(&seen.name),
                other.subject
            );
            return Some(Case::new(what).with_fix(rotate(seen, "")));
        }
        let what = "the servers still accept the old client CA; drop it once every client has new files from `tls client`";
        secrets.retains_old_ca().then(|| {
            Case::new(what)
                .with_fix(rotate(seen, " --drop-old-ca"))
                .with_severity(Severity::Info)
        })
    };
    domains(seen).filter_map(case).collect()
}

const CLIENT_ADDRESSES: Rule = Rule {
    id: "client-addresses",
    severity: Severity::Warning,
    fine: "the member list has the client addresses of the TLS mode",
    sees: &[Source::Intent, Source::Members],
    check: outdated_client_addresses,
};

fn outdated_client_addresses(seen: &Observed) -> Vec<Case> {
    let is_outdated =
        seen.ensemble().is_some() && !seen.updating && client_addresses::are_outdated(seen);
    let case = || {
        Case::new("the member list has the client addresses of another TLS mode").with_fix(
            in_namespace(seen, &format!("kubectl zk update {}", seen.name)),
        )
    };
    Vec::from_iter(is_outdated.then(case))
}

#[cfg(test)]
mod tests;
