//! Tests the rules for certificates and logins, and that each suggested rotation clears its finding.

use super::*;

use crate::cluster::observe::security_state::TlsSecrets;
use crate::ensemble::certificate::DAY_SECONDS;
use crate::ensemble::certificate::client_secret::ClientSecrets;
use crate::ensemble::intent::security_settings::SecuritySettings;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::fixture;
use crate::ensemble::observed::security_state::SecurityState;
use crate::health::checks::GROUPS;
use crate::health::checks::tests::finding_lines;
use crate::health::rule_outcomes::Outcome;
use crate::health::rule_outcomes::review;
use crate::manifest::credential_secrets::required_names;
use crate::plan::certificates::Rotation;
use crate::workflow::credentials::certificate_issuer::Authority;
use crate::workflow::credentials::certificate_rotation::simulate;
use crate::workflow::credentials::tests::NOW;
use crate::workflow::credentials::tests::handshake;
use crate::workflow::credentials::tests::secrets_aged;

fn settings(seen: &mut Observed) -> &mut SecuritySettings {
    let Intent::Known(ensemble) = &mut seen.intent else {
        panic!("no intent")
    };
    &mut ensemble.security
}

fn state(seen: &mut Observed) -> &mut SecurityState {
    seen.inspection.security.as_mut().unwrap()
}

/// A Secret named `own` is that of `--tls-secret`.
fn observe(secrets: &TlsSecrets) -> Observed {
    let mut seen = fixture::ensemble(3, 3);
    seen.now = NOW;
    settings(&mut seen).tls = ClientTls::Both;
    settings(&mut seen).tls_secret = secrets.by_name.keys().find(|it| *it == "own").cloned();
    seen.inspection.security = Some(Box::new(SecurityState {
        certificates: Fact::Known(secrets.certificates(seen.ensemble().unwrap())),
        handshakes: BTreeMap::new(),
        resetting: [].into(),
        clients: ClientSecrets::default(),
        is_thorough: true,
        clock_offset: 0,
    }));
    seen
}

fn serve(seen: &mut Observed, domain: TrustDomain, ids: &[u8], secrets: &TlsSecrets) {
    let stored = secrets.certificates(seen.ensemble().unwrap());
    let served = handshake(stored.of(domain).server.as_ref().unwrap()).unwrap();
    for id in ids {
        state(seen).handshakes.insert(
            (domain, ServerId::try_from(*id).unwrap()),
            Ok(served.clone()),
        );
    }
}

/// Returns the group's findings, without the random part of a CA's name.
fn lines(seen: &Observed) -> Vec<String> {
    let random = regex::Regex::new(r"(CN=zk \w+ CA) \w{8}").unwrap();
    let group = GROUPS.iter().find(|it| it.title == TITLE).unwrap();
    let lines = group.rules.iter().flat_map(|it| finding_lines(it, seen));
    lines
        .map(|it| random.replace_all(&it, "$1").into_owned())
        .collect()
}

/// Runs the first finding's command until there is no finding, and returns all that were reported.
fn follow_fixes(mut secrets: TlsSecrets) -> Vec<String> {
    let mut reported = Vec::new();
    for _ in 0..4 {
        let seen = observe(&secrets);
        let found = lines(&seen);
        let Some(first) = found.first() else {
            return reported;
        };
        let rotation = match first.split_once("[kubectl zk tls rotate zk ").unwrap().1 {
            "--ca -n default]" => Rotation::Authorities,
            "--drop-old-ca -n default]" => Rotation::DropOldCa,
            _ => Rotation::Certificates,
        };
        simulate(seen.ensemble().unwrap(), &mut secrets, rotation, NOW).unwrap();
        reported.extend(found);
    }
    panic!("the fixes do not help: {reported:#?}");
}

fn without(name: &str) -> TlsSecrets {
    let mut secrets = secrets_aged(1);
    secrets.by_name.remove(name).unwrap();
    secrets
}

/// Returns healthy Secrets in which `name` is the client certificate of another ensemble.
fn with_foreign(name: &str, days: i64) -> TlsSecrets {
    let mut secrets = secrets_aged(1);
    let (mut other, ensemble) = (
        secrets_aged(days),
        crate::workflow::credentials::tests::ensemble(),
    );
    other
        .required_names
        .extend(required_names(&ensemble, "default", &[]));
    simulate(
        &ensemble,
        &mut other,
        Rotation::Nothing,
        NOW - days * DAY_SECONDS,
    )
    .unwrap();
    secrets
        .by_name
        .insert(name.to_owned(), other.by_name["zk-client-tls"].clone());
    secrets
}

fn outcomes(seen: &Observed) -> BTreeMap<&'static str, Outcome> {
    let own = review(seen).into_iter().filter(|it| it.group == TITLE);
    own.map(|it| (it.rule.id, it.outcome)).collect()
}

const RETAINED_CA: &str = "old-ca: the servers still accept the old client CA; drop it once every client has new files from `tls client` [kubectl zk tls rotate zk --drop-old-ca -n default]";

#[test]
fn rules_are_listed_only_where_they_apply() {
    let mut seen = observe(&secrets_aged(335));
    assert_eq!(
        outcomes(&seen).into_values().collect::<Vec<_>>(),
        vec![Outcome::Fine; 7]
    );
    *settings(&mut seen) = SecuritySettings::default();
    assert_eq!(outcomes(&seen), BTreeMap::new());
}

#[test]
fn missing_expired_and_foreign_certificates() {
    assert_eq!(
        follow_fixes(without("zk-quorum-tls")),
        [
            "bad-certificate: Secret zk-quorum-tls is missing: no pod can start [kubectl zk tls rotate zk -n default]"
        ]
    );
    assert_eq!(
        follow_fixes(secrets_aged(366)),
        [
            "bad-certificate: Secret zk-client-tls has a certificate that expired on 2027-01-14: clients cannot connect over TLS [kubectl zk tls rotate zk -n default]"
        ]
    );
    assert_eq!(
        follow_fixes(with_foreign("zk-client-tls", 1)),
        [
            "bad-certificate: Secret zk-client-tls has a certificate that the client CA did not issue: clients cannot connect over TLS [kubectl zk tls rotate zk -n default]",
            "old-ca: Secret zk-client-tls trusts CN=zk client CA, which is not the ensemble's current CA [kubectl zk tls rotate zk -n default]",
        ]
    );
    assert_eq!(
        follow_fixes(with_foreign("zk-quorum-tls", 366))[0],
        "bad-certificate: Secret zk-quorum-tls has a certificate that expired on 2027-01-14: the servers will refuse each other at the next restart or election [kubectl zk tls rotate zk -n default]"
    );
}

#[test]
fn an_external_secret() {
    assert_eq!(
        lines(&observe(&with_foreign("own", 340))),
        ["expiring-certificate: the certificate in Secret own expires on 2027-02-09 [-]"]
    );
    assert_eq!(
        lines(&observe(&with_foreign("own", 366))),
        [
            "bad-certificate: Secret own has a certificate that expired on 2027-01-14: clients cannot connect over TLS; store a valid certificate and its issuers in Secret own, or, if all clients trust the ensemble's own CA, switch to it [kubectl zk update zk --unset tls-secret -n default]"
        ]
    );
    let mut seen = observe(&secrets_aged(1));
    settings(&mut seen).tls_secret = Some("own".to_owned());
    assert_eq!(
        lines(&seen),
        [
            "bad-certificate: Secret own is missing: running servers keep their last certificate, but a new pod falls back to the plugin's, which clients of your CA reject; restore it, or, if all clients trust the ensemble's own CA, switch to it [kubectl zk update zk --unset tls-secret -n default]"
        ]
    );
}

#[test]
fn a_short_lived_external_certificate_is_reported_only_when_overdue() {
    for (age, left, findings) in [(8, 4, 0), (10, 2, 1)] {
        let mut seen = observe(&with_foreign("own", 1));
        let Fact::Known(stored) = &mut state(&mut seen).certificates else {
            panic!("no certificates")
        };
        let certificate = &mut stored.external.as_mut().unwrap().chain[0];
        certificate.not_before = NOW - age * DAY_SECONDS;
        certificate.not_after = NOW + left * DAY_SECONDS;
        assert_eq!(lines(&seen).len(), findings, "{left} days left");
    }
}

#[test]
fn presented_certificates() {
    let secrets = secrets_aged(1);
    let mut seen = observe(&secrets);
    for domain in TrustDomain::ALL {
        serve(&mut seen, domain, &[1, 2, 3], &secrets);
    }
    assert_eq!(lines(&seen), [""; 0]);
    serve(&mut seen, TrustDomain::Quorum, &[3], &secrets_aged(1));
    serve(&mut seen, TrustDomain::Client, &[2], &secrets_aged(366));
    let mut found = lines(&seen);
    found.sort();
    assert_eq!(
        found,
        [
            "served-certificate: the certificate on the client ports of server 2 expired on 2027-01-14: clients cannot connect over TLS [kubectl zk tls rotate zk -n default]",
            "served-certificate: the certificate on the quorum ports of server 3 is from CN=zk quorum CA, which is not trusted by servers 1 and 2: the servers will refuse each other at the next restart or election [kubectl zk tls rotate zk -n default]",
            "served-certificate: the certificate on the quorum ports of servers 1 and 2 is from CN=zk quorum CA, which is not trusted by server 3: the servers will refuse each other at the next restart or election [kubectl zk tls rotate zk -n default]",
        ]
    );
}

#[test]
fn expiring_certificates_and_cas() {
    assert_eq!(
        follow_fixes(secrets_aged(336)),
        [
            "expiring-certificate: the certificate in Secret zk-client-tls expires on 2027-02-13 [kubectl zk tls rotate zk -n default]"
        ]
    );
    assert_eq!(
        follow_fixes(secrets_aged(3640))[1..],
        [
            "expiring-certificate: the certificate in Secret zk-client-tls expires on 2027-01-25 [kubectl zk tls rotate zk --ca -n default]",
            RETAINED_CA,
        ]
    );
}

#[test]
fn unreadable_secrets_and_failed_handshakes_are_no_pass() {
    let secrets = secrets_aged(340);
    let mut seen = observe(&secrets);
    state(&mut seen).certificates = Fact::Unknown;
    serve(&mut seen, TrustDomain::Client, &[1, 2], &secrets);
    state(&mut seen).handshakes.insert(
        (TrustDomain::Client, ServerId::try_from(3_u8).unwrap()),
        Err("reset".to_owned()),
    );
    assert_eq!(
        lines(&seen),
        [
            "expiring-certificate: the certificate on the client ports of servers 1 and 2 expires on 2027-02-09 [kubectl zk tls rotate zk -n default]"
        ]
    );
    let outcomes = outcomes(&seen);
    assert_eq!(
        outcomes["served-certificate"],
        Outcome::Unknown("server 3: reset".to_owned())
    );
    for id in ["bad-certificate", "certificate-names", "no-ca", "old-ca"] {
        assert!(matches!(outcomes[id], Outcome::Unknown(_)), "{id}");
    }
}

#[test]
fn an_expired_client_secret() {
    let secrets = secrets_aged(10);
    let mut seen = observe(&secrets);
    let authority = Authority::load(
        &secrets,
        &seen.name,
        TrustDomain::Client,
        NOW - 2 * DAY_SECONDS,
    );
    let issued = authority.unwrap().issue_client("app", 1).unwrap();
    state(&mut seen).clients.found.push(ClientSecret {
        name: "zk-tls-app".to_owned(),
        user: "app".to_owned(),
        contents: TlsSecret::parse(issued.certificate.as_bytes(), issued.key.as_bytes(), b""),
        is_orphan: false,
    });
    assert_eq!(
        lines(&seen),
        [
            "client-secret: Secret zk-tls-app has a certificate that expired on 2027-01-14: clients cannot connect with it [kubectl zk tls client zk app --secret --days 1 -n default]"
        ]
    );
}

#[test]
fn an_unread_client_secret_is_no_pass() {
    let mut seen = observe(&secrets_aged(1));
    state(&mut seen).clients.unread = vec!["zk-tls-app".to_owned()];
    let why = "Secret zk-tls-app could not be read (get secrets)";
    for id in ["client-secret", "expiring-certificate"] {
        assert_eq!(outcomes(&seen)[id], Outcome::Unknown(why.to_owned()));
    }
}

#[test]
fn the_plugins_certificate_is_a_fallback_only_outside_an_update() {
    let secrets = with_foreign("own", 1);
    let mut seen = observe(&secrets);
    serve(&mut seen, TrustDomain::Client, &[2], &secrets);
    let expected = [
        "served-certificate: the certificate on the client ports of server 2 is the plugin's own instead of that in Secret own: clients that trust only your CA cannot connect [-]",
    ];
    assert_eq!(lines(&seen), expected);
    state(&mut seen).certificates = Fact::Unknown;
    assert_eq!(lines(&seen), expected);
    seen.updating = true;
    assert_eq!(lines(&seen), [""; 0]);
}

#[test]
fn a_missing_name() {
    let mut secrets = secrets_aged(1);
    secrets.required_names.insert("203.0.113.7".to_owned());
    assert_eq!(
        follow_fixes(secrets),
        [
            "certificate-names: clients reject the servers' certificate if they connect to 203.0.113.7 [kubectl zk tls rotate zk -n default]"
        ]
    );
}

#[test]
fn a_lost_ca() {
    assert_eq!(
        follow_fixes(without("zk-quorum-ca")),
        [
            "no-ca: Secret zk-quorum-ca is missing: the next certificate needs a new CA [kubectl zk tls rotate zk -n default]"
        ]
    );
    assert_eq!(follow_fixes(without("zk-client-ca"))[1..], [RETAINED_CA]);
}

#[test]
fn client_addresses_of_another_mode() {
    let mut seen = observe(&secrets_aged(1));
    for member in seen.members.values_mut() {
        member.pod.as_mut().unwrap().security.tls = ClientTls::Only;
    }
    assert_eq!(
        lines(&seen),
        [
            "client-addresses: the client addresses in the member list do not suit the servers [kubectl zk update zk -n default]"
        ]
    );
    seen.updating = true;
    assert_eq!(lines(&seen), [""; 0]);
}
