//! Rules for invalid or expiring certificates, their names, missing or old CAs, client Secrets and
//! client addresses. `status`, `check` and `tls status` run them. A bad certificate has no effect
//! on established connections, so an ensemble can look healthy until its next restart or election.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::RENEWAL_SECONDS;
use crate::ensemble::certificate::TlsSecret;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::client_record::ClientRecord;
use crate::ensemble::certificate::client_secret::ClientSecret;
use crate::ensemble::certificate::date;
use crate::ensemble::certificate::service_names;
use crate::ensemble::certificate::verification::Purpose;
use crate::ensemble::certificate::verification::Rejection;
use crate::ensemble::certificate::verification::verify;
use crate::ensemble::client_addresses;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::security_state::DomainSecrets;
use crate::ensemble::observed::security_state::Handshake;
use crate::ensemble::observed::security_state::StoredCertificates;
use crate::ensemble::settings::access::TLS_SECRET;
use crate::ensemble::suggestion::command;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;
use crate::text::text;

/// The title of the group of these rules, which `tls status` runs.
pub(crate) const TITLE: &str = "TLS and logins";

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies,
    unknown_reason,
};

fn applies(rule: &Rule, seen: &Observed) -> bool {
    let stage = seen
        .ensemble()
        .map(|it| it.security.stage())
        .unwrap_or_default();
    let has_no_clients =
        stored(seen).is_some() && clients(seen).is_empty() && unread_clients(seen).is_none();
    if rule.id == CLIENT_SECRET.id && has_no_clients {
        return false;
    }
    if [CLIENT_SECRET.id, CERTIFICATE_NAMES.id, CLIENT_ADDRESSES.id].contains(&rule.id) {
        return stage.clients.is_on();
    }
    stage.is_on()
}

fn unknown_reason(rule: &Rule, seen: &Observed) -> Option<String> {
    if rule.id == SERVED_CERTIFICATE.id {
        let mut handshakes = seen
            .inspection
            .security()
            .into_iter()
            .flat_map(|it| &it.handshakes);
        return handshakes.find_map(|((_, id), result)| {
            Some(format!("server {id}: {}", result.as_ref().err()?))
        });
    }
    if [CLIENT_SECRET.id, EXPIRING_CERTIFICATE.id].contains(&rule.id) && stored(seen).is_some() {
        return unread_clients(seen);
    }
    if rule.id == CERTIFICATE_NAMES.id
        && stored(seen).is_some()
        && named_certificate(seen).is_none()
    {
        return Some("the certificate is unusable, or the ensemble is being scaled".to_owned());
    }
    let is_known = rule.id == CLIENT_ADDRESSES.id || stored(seen).is_some();
    (!is_known).then(|| "the Secrets could not be read (get secrets)".to_owned())
}

pub(crate) fn stored(seen: &Observed) -> Option<&StoredCertificates> {
    // These commands create and delete the Secrets.
    let is_transient = seen.change.as_ref().is_some_and(|it| {
        matches!(it.aim.verb, Operation::Create | Operation::Delete) && it.is_lease_held(seen.now)
    });
    match &seen.inspection.security()?.certificates {
        Fact::Known(stored) if !is_transient => Some(stored),
        _ => None,
    }
}

/// The time of the observation by the cluster's clock.
fn now(seen: &Observed) -> i64 {
    seen.now + seen.inspection.security().map_or(0, |it| it.clock_offset)
}

fn clients(seen: &Observed) -> &[ClientSecret] {
    seen.inspection
        .security()
        .map_or(&[], |it| &it.clients.found)
}

fn unread_clients(seen: &Observed) -> Option<String> {
    seen.inspection.security()?.clients.unknown_reason()
}

fn domains(seen: &Observed) -> impl Iterator<Item = (TrustDomain, &DomainSecrets)> {
    stored(seen)
        .into_iter()
        .flat_map(|it| it.domains().map(|domain| (domain, it.of(domain))))
}

fn handshakes(seen: &Observed) -> impl Iterator<Item = (TrustDomain, ServerId, &Handshake)> {
    let all = seen
        .inspection
        .security()
        .into_iter()
        .flat_map(|it| &it.handshakes);
    all.filter_map(|((domain, id), result)| Some((*domain, *id, result.as_ref().ok()?)))
}

fn external_name(seen: &Observed) -> Option<&String> {
    seen.ensemble()?.security.tls_secret.as_ref()
}

fn rotate(seen: &Observed, flag: &str) -> Text {
    command!("kubectl zk tls rotate {}", seen.name)
        .args(flag.split_whitespace())
        .into()
}

/// Returns the command that replaces a certificate that is still usable.
fn renew(seen: &Observed, secrets: &DomainSecrets) -> Text {
    let ca = secrets.ca.as_ref().and_then(TlsSecret::certificate);
    let ca_expires = ca.is_some_and(|it| it.expires_soon(now(seen)));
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

pub(super) const BAD_CERTIFICATE: Rule = Rule {
    id: "bad-certificate",
    severity: Severity::Critical,
    fine: "the servers' Secrets hold valid certificates",
    sees: &[Source::Intent],
    check: bad_certificate,
};

fn bad_certificate(seen: &Observed) -> Vec<Case> {
    let own = domains(seen).filter_map(|(domain, secrets)| bad_own(seen, domain, secrets));
    own.map(|it| it.with_fix(rotate(seen, "")))
        .chain(bad_external(seen))
        .collect()
}

fn bad_own(seen: &Observed, domain: TrustDomain, secrets: &DomainSecrets) -> Option<Case> {
    let name = domain.server_secret(&seen.name);
    let Some(server) = &secrets.server else {
        return Some(Case::new(format!(
            "Secret {name} is missing: no pod can start"
        )));
    };
    let ca = secrets
        .ca
        .as_ref()
        .filter(|it| domain == TrustDomain::Client && it.ca_problem(now(seen)).is_none());
    let foreign = ca
        .filter(|it| !server.is_issued_by_any(&it.trusted))
        .map(|_| "has a certificate that the client CA did not issue".to_owned());
    let problem = server.mutual_problem(now(seen)).or(foreign)?;
    let case = |effect: &str| Case::new(format!("Secret {name} {problem}: {effect}"));
    Some(if server.damage().is_some() {
        case("running servers keep their last certificate, but a new pod may have none that works")
    } else if domain == TrustDomain::Quorum || external_name(seen).is_none() {
        case(consequence(domain))
    } else if seen.ensemble()?.security.admits_by_certificate() {
        case("the plugin and its backups cannot log in")
    } else {
        case(
            "a pod that cannot load the Secret of --tls-secret has no valid certificate to fall \
             back to",
        )
        .with_severity(Severity::Warning)
    })
}

fn bad_external(seen: &Observed) -> Option<Case> {
    let (name, secret) = (external_name(seen)?, &stored(seen)?.external);
    let critical = |problem: &str, effect: &str, remedy: &str| {
        let what = format!(
            "Secret {name} {problem}: {effect}; {remedy}, or, if all clients trust the ensemble's own CA, switch to it"
        );
        Some(Case::new(what).with_fix(seen.advice(&TLS_SECRET.unset().urgent())))
    };
    let effect = match (seen.has_earlier_tls_script(), secret) {
        (true, None) => "no pod can start",
        (true, _) => {
            "the pods of an earlier plugin version can lose their certificate, at the latest when they restart"
        }
        _ => {
            "running servers keep their last certificate, but a new pod falls back to the plugin's, which clients of your CA reject"
        }
    };
    let Some(secret) = secret else {
        return critical("is missing", effect, "restore it");
    };
    if let Some(why) = &secret.load_problem {
        return critical(&why.to_string(), effect, &why.remedy(name));
    }
    if let Some(why) = secret
        .untidiness
        .filter(|_| seen.has_earlier_tls_script() && !seen.updating)
    {
        return Some(
            Case::new(format!("Secret {name} {why}: {effect}"))
                .with_fix(command!("kubectl zk update {}", seen.name)),
        );
    }
    let why = secret.rejection(now(seen))?;
    if why.is_fatal() {
        return critical(&why.to_string(), why.consequence(), &why.remedy(name));
    }
    // Clients usually have the root of a public or company CA from elsewhere.
    let rejects = |it: &ClientSecret| {
        verify(
            &secret.chain,
            Some(&it.contents.trusted),
            Purpose::Server,
            now(seen),
        )
        .is_some()
    };
    let is_latent = why.lacks_only_root() && !clients(seen).iter().any(rejects);
    let what = format!(
        "Secret {name} {why}: {}; {}",
        why.consequence(),
        why.remedy(name)
    );
    Some(Case::new(what).with_severity(if is_latent {
        latent(seen)
    } else {
        Severity::Warning
    }))
}

/// The severity of a fault that may affect none of this ensemble's clients. It does not make
/// `status` call the ensemble degraded.
fn latent(seen: &Observed) -> Severity {
    if seen.inspection.security().is_some_and(|it| it.is_thorough) {
        Severity::Warning
    } else {
        Severity::Info
    }
}

pub(super) const SERVED_CERTIFICATE: Rule = Rule {
    id: "served-certificate",
    severity: Severity::Critical,
    fine: "every server presents a valid certificate",
    sees: &[Source::Intent, Source::Answers],
    check: served_certificate,
};

fn served_certificate(seen: &Observed) -> Vec<Case> {
    let mut cases = served_cases(seen, |domain, it| {
        served_to_members(seen, &it.certificate).filter(|_| domain == TrustDomain::Quorum)
    });
    cases.extend(failing_client_ports(seen));
    cases
}

pub(crate) fn failing_client_ports(seen: &Observed) -> Vec<Case> {
    let mut cases = served_cases(seen, |domain, it| {
        served_to_clients(seen, it).filter(|_| domain == TrustDomain::Client)
    });
    if let Some(ids) = seen.inspection.security().map(|it| &it.resetting)
        && let Some(first) = ids.first()
    {
        let what = format!(
            "handshakes fail at the TLS client port of {}: {}",
            servers(ids.iter().copied()),
            consequence(TrustDomain::Client)
        );
        let logs = command!("kubectl zk logs {} --id {}", seen.name, first);
        cases.push(Case::new(what).about(ids.clone()).with_fix(logs));
    }
    cases
}

fn served_to_members(seen: &Observed, certificate: &Certificate) -> Option<String> {
    let peers = handshakes(seen).filter(|(domain, ..)| *domain == TrustDomain::Quorum);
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
    let problem = certificate.validity_problem(now(seen)).or(untrusted)?;
    Some(format!("{problem}: {}", consequence(TrustDomain::Quorum)))
}

fn served_to_clients(seen: &Observed, handshake: &Handshake) -> Option<String> {
    let (own, chain) = (&handshake.certificate, handshake.chain());
    let is_fallback = match stored(seen) {
        Some(stored) => stored.is_fallback(own),
        None => own.subject == format!("CN={} servers", seen.name),
    };
    // During an update, some servers rightly present the certificate of the earlier settings.
    if let Some(name) = external_name(seen).filter(|_| is_fallback && !seen.updating) {
        return Some(format!(
            "is the plugin's own instead of that in Secret {name}: clients that trust only your CA cannot connect"
        ));
    }
    let problem = match stored(seen).filter(|_| !seen.updating) {
        Some(stored) => stored.served_problem(&chain, now(seen))?,
        None => {
            verify(&chain, None, Purpose::Server, now(seen))
                .filter(Rejection::is_fatal)?
                .reason
        }
    };
    Some(format!("{problem}: {}", consequence(TrustDomain::Client)))
}

/// Reports each problem of the presented certificates once, with the servers that have it.
fn served_cases(
    seen: &Observed,
    problem: impl Fn(TrustDomain, &Handshake) -> Option<String>,
) -> Vec<Case> {
    let mut problems: BTreeMap<(TrustDomain, String), Vec<ServerId>> = BTreeMap::new();
    for (domain, id, handshake) in handshakes(seen) {
        if let Some(problem) = problem(domain, handshake) {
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
    fine: "no certificate in the ensemble's Secrets is due for renewal",
    sees: &[Source::Intent],
    check: expiring_certificate,
};

fn expiring_certificate(seen: &Observed) -> Vec<Case> {
    let now = now(seen);
    // The lifetime of an external certificate can be short.
    let expiry = |it: &Certificate, is_external: bool| {
        (now <= it.not_after && it.expires_soon(now) && (!is_external || it.is_overdue(now)))
            .then(|| format!("expires on {}", date(it.not_after)))
    };
    let Some(stored) = stored(seen) else {
        return served_cases(seen, |domain, it| {
            expiry(
                &it.certificate,
                domain == TrustDomain::Client && external_name(seen).is_some(),
            )
        });
    };
    let own = domains(seen).filter_map(|(domain, secrets)| {
        let when = expiry(secrets.server.as_ref()?.certificate()?, false)?;
        let what = format!(
            "the certificate in Secret {} {when}",
            domain.server_secret(&seen.name)
        );
        Some(Case::new(what).with_fix(renew(seen, secrets)))
    });
    let path = stored.external.iter().flat_map(TlsSecret::path);
    let external = path.enumerate().filter_map(|(depth, it)| {
        let which = if depth == 0 {
            "certificate"
        } else {
            &format!("CA {}", it.subject)
        };
        Some(Case::new(format!(
            "the {which} in Secret {} {}",
            external_name(seen)?,
            expiry(it, true)?
        )))
    });
    let of_clients = clients(seen).iter().filter_map(|client| {
        let certificate = client.contents.certificate()?;
        let what = format!(
            "the certificate in Secret {} {}",
            client.name,
            expiry(certificate, false)?
        );
        let severity = if certificate.is_overdue(now) {
            Severity::Warning
        } else {
            Severity::Info
        };
        Some(client_case(seen, client, &what).with_severity(severity))
    });
    let unread = recorded_expiry(seen, "expires", now..now + RENEWAL_SECONDS);
    own.chain(external)
        .chain(of_clients)
        .chain(unread)
        .collect()
}

pub(crate) const CLIENT_SECRET: Rule = Rule {
    id: "client-secret",
    severity: Severity::Warning,
    fine: "the Secrets of `tls client` match the servers' certificates",
    sees: &[Source::Intent],
    check: client_secret,
};

fn client_secret(seen: &Observed) -> Vec<Case> {
    let case = |client: &ClientSecret| {
        let problem = stored(seen)?.client_problem(client, now(seen))?;
        let what = format!(
            "Secret {} {problem}: clients cannot connect with it",
            client.name
        );
        let case = client_case(seen, client, &what);
        let trusts_servers = stored(seen)?
            .presented()
            .is_some_and(|it| client.trust_problem(it, now(seen)).is_none());
        Some(if trusts_servers && client.record().namespace.is_some() {
            unless_unused(seen, case)
        } else {
            case
        })
    };
    let unread = recorded_expiry(seen, "expired", 0..now(seen));
    clients(seen)
        .iter()
        .filter_map(case)
        .chain(unread)
        .collect()
}

/// Returns a case for each unreadable Secret whose certificate was issued to expire in this period.
fn recorded_expiry(seen: &Observed, verb: &str, period: Range<i64>) -> Vec<Case> {
    let registry = seen.inspection.registered_secrets.as_ref();
    let case = |record: &ClientRecord| {
        let secret = record.to_string();
        let time = registry?
            .expiry
            .get(&secret)
            .filter(|it| period.contains(it))?;
        let case = Case::new(format!(
            "the certificate in Secret {secret} {verb} on {}; if that Secret is gone, apply the \
             file once as a user who may read it",
            date(*time)
        ))
        .with_fix(record.command(&seen.name));
        seen.inspection
            .security()?
            .clients
            .unread
            .contains(&secret)
            .then(|| unless_unused(seen, case))
    };
    registry
        .iter()
        .flat_map(|it| &it.custom)
        .filter_map(case)
        .collect()
}

/// Clients that must log in with SASL have no use for a certificate of their own.
fn unless_unused(seen: &Observed, mut case: Case) -> Case {
    if seen.ensemble().is_some_and(|it| {
        it.security.require_auth.is_some() && !it.security.admits_by_certificate()
    }) {
        case.what += "; a SASL client that uses only its ca.crt is not affected";
        case.severity = Some(Severity::Info);
    }
    case
}

fn client_case(seen: &Observed, client: &ClientSecret, what: &str) -> Case {
    let renew = client.renewal(&seen.name);
    if !client.is_orphan {
        return Case::new(what).with_fix(renew);
    }
    // A renewal would give a deleted user a valid certificate.
    let delete = command!("kubectl delete secret {}", client.name);
    Case::new(text!(
        "{what}; run `{}` if user {} was deleted, and otherwise `{}`",
        delete,
        client.user,
        renew
    ))
}

pub(super) const CERTIFICATE_NAMES: Rule = Rule {
    id: "certificate-names",
    severity: Severity::Warning,
    fine: "the certificate of the client ports names every Service",
    sees: &[Source::Intent, Source::Services],
    check: certificate_names,
};

fn certificate_names(seen: &Observed) -> Vec<Case> {
    let case = |certificate| {
        if external_name(seen).is_some() {
            let what = service_names::missing(seen.ensemble()?, &seen.namespace, certificate)?;
            if service_names::lacks_all(seen.ensemble()?, &seen.namespace, certificate) {
                return Some(Case::new(what));
            }
            return Some(Case::new(what).with_severity(latent(seen)));
        }
        let secrets = &stored(seen)?.client;
        let missing = Some(secrets.missing_names()).filter(|it| !it.is_empty())?;
        let what = format!(
            "clients reject the servers' certificate if they connect to {}",
            missing.join(", ")
        );
        Some(Case::new(what).with_fix(renew(seen, secrets)))
    };
    Vec::from_iter(named_certificate(seen).and_then(case))
}

/// Returns the certificate of the client ports, unless it is about to be replaced.
fn named_certificate(seen: &Observed) -> Option<&Certificate> {
    let is_usable = bad_certificate(seen)
        .iter()
        .all(|it| it.severity.is_some_and(|it| it != Severity::Critical));
    stored(seen)?
        .presented()?
        .certificate()
        .filter(|_| is_usable && !seen.is_scaling())
}

pub(super) const NO_CA: Rule = Rule {
    id: "no-ca",
    severity: Severity::Warning,
    fine: "every CA can issue certificates",
    sees: &[Source::Intent],
    check: no_ca,
};

fn no_ca(seen: &Observed) -> Vec<Case> {
    let case = |(domain, secrets): (TrustDomain, &DomainSecrets)| {
        let problem = secrets
            .ca
            .as_ref()
            .map_or(Some("is missing".to_owned()), |it| it.ca_problem(now(seen)))?;
        let what = format!(
            "Secret {} {problem}: the next certificate needs a new CA",
            domain.ca_secret(&seen.name)
        );
        Some(Case::new(what).with_fix(rotate(seen, "")))
    };
    domains(seen).filter_map(case).collect()
}

pub(super) const OLD_CA: Rule = Rule {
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
            .filter(|it| it.ca_problem(now(seen)).is_none())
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

pub(super) const CLIENT_ADDRESSES: Rule = Rule {
    id: "client-addresses",
    severity: Severity::Warning,
    fine: "the member list has no outdated client address",
    sees: &[Source::Intent, Source::Members],
    check: outdated_client_addresses,
};

fn outdated_client_addresses(seen: &Observed) -> Vec<Case> {
    let is_outdated =
        seen.ensemble().is_some() && !seen.updating && client_addresses::are_outdated(seen);
    let case = || {
        Case::new("the client addresses in the member list do not suit the servers")
            .with_fix(command!("kubectl zk update {}", seen.name))
    };
    Vec::from_iter(is_outdated.then(case))
}

#[cfg(test)]
mod tests;
